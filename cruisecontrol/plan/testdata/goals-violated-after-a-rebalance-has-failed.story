- Mon 13:05 create orders-rebalance-29631665-goals (violated: DiskUsageDistributionGoal).
When the rebalance fails:
- Mon 13:10 Cooldown: violated: DiskUsageDistributionGoal; a rebalance can start at 2026-05-05T13:05:00Z; operation orders-rebalance-29631665-goals has failed.
- Tue 13:05 create orders-rebalance-29633105-goals (violated: DiskUsageDistributionGoal).
- Tue 13:10 Rebalancing: violated: DiskUsageDistributionGoal; operation orders-rebalance-29633105-goals evens out the load (Executing).
- Tue 13:15 NotChecked: Cruise Control has yet to check its goals.
- Tue 13:30 all goals are met.
