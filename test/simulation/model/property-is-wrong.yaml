events:
- {at: 0s, what: is edited, set: [{path: spec.nodes.5.config, value: {client.quota.callback.class: com.example.missing}}]}
lasts: 75s
outcome:
- 102 is not ready for a while
- 102 is fenced for a while
- 102 gets another Pod
- 102 starts 4 times
- payments has 2 in sync for a while
- single has no leader for a while
- single has 0 in sync for a while
- in the end, 102 is not ready
- in the end, single-2 has no leader
