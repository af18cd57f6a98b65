# What is copied, and by how many workers.

- rule: metadata.name must have at most 48
  at: [""]
  accepted:
  - name: 48
    create: {/metadata/name: '{{repeat 48 "a"}}'}
  refused:
  - name: 49
    create: {/metadata/name: '{{repeat 49 "a"}}'}

- rule: required
  at: [/spec, /spec/clusterRef, /spec/clusterRef/name, /spec/destination]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: a backup cannot move
  at: [""]
  accepted:
  - name: another destination
    update: {/spec/destination/s3/prefix: other}
  refused:
  - name: another cluster
    update: {spec/clusterRef/name: other}

- rule: minLength
  at: [/spec/clusterRef/name]
  accepted:
  - name: one letter
    create: {.: a}
  refused:
  - name: empty
    create: {.: ""}

- rule: maxLength
  at: [/spec/clusterRef/name]
  accepted:
  - name: 253
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {.: '{{repeat 254 "a"}}'}

- rule: unknown
  at: [/spec/clusterRef]
  accepted:
  - name: a name
  refused:
  - name: another namespace
    create: {namespace: other}

- rule: minItems
  at: [/spec/topics]
  accepted:
  - name: one
  refused:
  - name: an empty list, which could mean all or none
    create: {.: []}

- rule: maxItems
  at: [/spec/topics, /spec/excludeTopics]
  accepted:
  - name: 100
    create: {.: [{{range $i, $_ := until 100}}t{{$i}}, {{end}}]}
  refused:
  - name: 101
    create: {.: [{{range $i, $_ := until 101}}t{{$i}}, {{end}}]}

- rule: unique
  at: [/spec/topics, /spec/excludeTopics]
  accepted:
  - name: two
    create: {.: [a, b]}
  refused:
  - name: one twice
    create: {.: [a, a]}

- rule: maxLength
  at: [/spec/topics/0, /spec/excludeTopics/0]
  accepted:
  - name: 249
    create: {.: '{{repeat 249 "a"}}'}
  refused:
  - name: 250
    create: {.: '{{repeat 250 "a"}}'}

- rule: a topic pattern has only
  at: [/spec/topics/0, /spec/excludeTopics/0]
  accepted:
  - name: a name
    create: {.: payments.Orders_v2}
  - name: all
    create: {.: "*"}
  - name: a prefix
    create: {.: "orders-*"}
  - name: a prefix that ends with a dot
    create: {.: "shop.*"}
  - name: the middle
    create: {.: "*.events.*"}
  refused:
  - name: empty
    create: {.: ""}
  - name: all as a regular expression
    create: {.: ".*"}
  - name: a prefix as a regular expression
    create: {.: "orders-.*"}
  - name: the same with an underscore
    create: {.: "orders_.*"}
  - name: an anchor
    create: {.: "^orders"}
  - name: alternatives
    create: {.: "orders|payments"}
  - name: a class
    create: {.: "orders[0-9]"}
  - name: a list
    create: {.: "orders, payments"}

- rule: minimum
  at: [/spec/retentionDays, /spec/verification/everyDays]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/retentionDays, /spec/verification/everyDays]
  accepted:
  - name: 366
    create: {.: 366}
  refused:
  - name: 367
    create: {.: 367}

- rule: type
  at: [/spec/retentionDays]
  accepted:
  - name: a number
    create: {.: 30}
  refused:
  - name: a unit
    create: {.: 30d}

- rule: minimum
  at: [/spec/intervalSeconds]
  accepted:
  - name: 5
    create: {.: 5}
  refused:
  - name: 4
    create: {.: 4}

- rule: maximum
  at: [/spec/intervalSeconds]
  accepted:
  - name: 900
    create: {.: 900}
  refused:
  - name: 901
    create: {.: 901}

- rule: minimum
  at: [/spec/workers]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/workers]
  accepted:
  - name: 32
    create: {.: 32}
  refused:
  - name: 33
    create: {.: 33}

- rule: only one worker
  at: [/spec]
  accepted:
  - name: a PVC
    create: {/spec/destination: {volume: {claimName: backup}}}
  - name: a PVC and one worker
    create: {/spec/destination: {volume: {claimName: backup}}, workers: 1}
  - name: S3 and two
    create: {workers: 2}
  refused:
  - name: a PVC and two
    create: {/spec/destination: {volume: {claimName: backup}}, workers: 2}

- rule: consumerByteRate must be
  at: [/spec/consumerByteRate]
  accepted:
  - name: a quantity
    create: {.: 20Mi}
  - name: a number
    create: {.: 1024}
  refused:
  - name: too few
    create: {.: 1023}
  - name: milli
    create: {.: 20m}
  - name: MB
    create: {.: 20MB}
  - name: a rate
    create: {.: 20Mi/s}
  - name: an exponent
    create: {.: "1e9"}

- rule: maxLength
  at: [/spec/consumerByteRate, /spec/verification/maxByteRate]
  accepted:
  - name: 20
    create: {.: '{{repeat 20 "1"}}'}
  refused:
  - name: 21
    create: {.: '{{repeat 21 "1"}}'}

- rule: maxLength
  at: [/spec/listener]
  accepted:
  - name: 15
    create: {.: '{{repeat 15 "a"}}'}
  refused:
  - name: 16
    create: {.: '{{repeat 16 "a"}}'}

- rule: minimum
  at: [/spec/earlierHistoryRetentionDays]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/earlierHistoryRetentionDays]
  accepted:
  - name: 3660
    create: {.: 3660}
  refused:
  - name: 3661
    create: {.: 3661}

- rule: maxByteRate must be
  at: [/spec/verification/maxByteRate]
  accepted:
  - name: a quantity
    create: {.: 1Mi}
  - name: a number
    create: {.: 1048576}
  refused:
  - name: no unit
    create: {.: 20}
  - name: milli
    create: {.: 20m}
  - name: MB
    create: {.: 20MB}
  - name: an exponent
    create: {.: "1e9"}
