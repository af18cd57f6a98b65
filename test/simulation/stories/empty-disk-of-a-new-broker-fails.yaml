alerted: true
begins:
- path: spec.cruiseControl.automation
  value:
    approval: Manual
    replicationThrottle: 10Mi
- path: spec.diskBrake
  value: {}
brokers: 5
events:
- at: 36m24.632817061s
  how: upScale addPvc
  node: 104
  what: has alerts that are never repeated
- at: 48m55.550242664s
  for: 25.547664048s
  kind: PersistentVolumeClaim
  name: orders-105-b
  what: has a disk that fails
seed: 2612451001037
