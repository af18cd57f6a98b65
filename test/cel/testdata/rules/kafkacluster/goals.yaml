- rule: maxItems
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/additionalGoals]
  accepted:
  - name: both goals
    create: {.: [TopicDistribution, TrafficDistribution]}
  refused:
  - name: three
    create: {.: [TopicDistribution, TrafficDistribution, TopicDistribution]}

- rule: unique
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/additionalGoals]
  accepted:
  - name: both goals
    create: {.: [TopicDistribution, TrafficDistribution]}
  refused:
  - name: one twice
    create: {.: [TopicDistribution, TopicDistribution]}

- rule: maxLength
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/additionalGoals/0]
  accepted:
  - name: a known goal
    create: {.: TrafficDistribution}
  refused:
  - name: a long name
    create: {.: '{{repeat 33 "a"}}'}

- rule: enum
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/additionalGoals/0]
  accepted:
  - name: a known goal
    create: {.: TrafficDistribution}
  refused:
  - name: a goal of Cruise Control
    create: {.: RackAwareGoal}
