- rule: minimum
  at: [/spec/addNode/count]
  accepted:
  - name: "1"
    create: {/spec/rebalance: null, /spec/addNode: {node: 1, group: brokers, count: 1}}
  refused:
  - name: "0"
    create: {/spec/rebalance: null, /spec/addNode: {node: 1, group: brokers, count: 0}}

- rule: maximum
  at: [/spec/addNode/count]
  accepted:
  - name: "1000"
    create: {/spec/rebalance: null, /spec/addNode: {node: 1, group: brokers, count: 1000}}
  refused:
  - name: "1001"
    create: {/spec/rebalance: null, /spec/addNode: {node: 1, group: brokers, count: 1001}}
