- Mon 13:05 create orders-rebalance-hn3xt-goals (violated: DiskUsageDistributionGoal).
- Mon 13:10 Rebalancing: violated: DiskUsageDistributionGoal; operation orders-rebalance-hn3xt-goals evens out the load (Executing).
- Mon 13:15 NotChecked: Cruise Control has yet to check its goals.
- Mon 13:20 RebalanceDidNotHelp: violated: DiskUsageDistributionGoal; operation orders-rebalance-hn3xt-goals has not changed that, so no other rebalance starts until another goal is violated; to try again all the same, delete that operation.
When a person deletes the operation:
- Mon 14:05 create orders-rebalance-hn3zh-goals (violated: DiskUsageDistributionGoal).
- Mon 14:10 Rebalancing: violated: DiskUsageDistributionGoal; operation orders-rebalance-hn3zh-goals evens out the load (Executing).
- Mon 14:15 NotChecked: Cruise Control has yet to check its goals.
- Mon 14:20 RebalanceDidNotHelp: violated: DiskUsageDistributionGoal; operation orders-rebalance-hn3zh-goals has not changed that, so no other rebalance starts until another goal is violated; to try again all the same, delete that operation.
