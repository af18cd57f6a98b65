# What a user may do.

- rule: maxItems
  at: [/spec/produce]
  accepted:
  - name: 256
    create: {.: [{{range $i, $_ := until 256}}t{{$i}}, {{end}}]}
  refused:
  - name: 257
    create: {.: [{{range $i, $_ := until 257}}t{{$i}}, {{end}}]}

- rule: maxItems
  at: [/spec/consume/0/topics]
  accepted:
  - name: 128
    create: {.: [{{range $i, $_ := until 128}}t{{$i}}, {{end}}]}
  refused:
  - name: 129
    create: {.: [{{range $i, $_ := until 129}}t{{$i}}, {{end}}]}

- rule: minItems
  at: [/spec/consume/0/topics]
  accepted:
  - name: one
    create: {.: [a]}
  refused:
  - name: none
    create: {.: []}

- rule: unique
  at: [/spec/produce, /spec/consume/0/topics]
  accepted:
  - name: two
    create: {.: [a, b]}
  refused:
  - name: one twice
    create: {.: [a, a]}

- rule: maxLength
  at: [/spec/produce/0, /spec/consume/0/topics/0]
  accepted:
  - name: 249, as in Kafka
    create: {.: '{{repeat 249 "a"}}'}
  refused:
  - name: 250
    create: {.: '{{repeat 250 "a"}}'}

- rule: a topic has only letters
  at: [/spec/produce/0, /spec/consume/0/topics/0]
  accepted:
  - name: everything that Kafka allows
    create: {.: a.B_c-1}
  - name: a prefix
    create: {.: payments.*}
  - name: all topics
    create: {.: '*'}
  refused:
  - name: a pattern that Kafka does not have
    create: {.: payments.*.in}
  - name: a space
    create: {.: a b}
  - name: nothing
    create: {.: ""}

- rule: maxItems
  at: [/spec/consume]
  accepted:
  - name: 64
    create: {.: [{{range $i, $_ := until 64}}{topics: [a], group: g{{$i}}}, {{end}}]}
  refused:
  - name: 65
    create: {.: [{{range $i, $_ := until 65}}{topics: [a], group: g{{$i}}}, {{end}}]}

- rule: required
  at: [/spec/consume/0/topics, /spec/consume/0/group, /spec/acls/0/resource, /spec/acls/0/operations]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minLength
  at: [/spec/consume/0/group, /spec/acls/0/name]
  accepted:
  - name: one character
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/consume/0/group, /spec/acls/0/name]
  accepted:
  - name: 255
    create: {.: '{{repeat 255 "a"}}'}
  refused:
  - name: 256
    create: {.: '{{repeat 256 "a"}}'}

- rule: maxItems
  at: [/spec/acls]
  accepted:
  - name: 256
    create: {.: [{{range $i, $_ := until 256}}{resource: Topic, name: t{{$i}}, operations: [Read]}, {{end}}]}
  refused:
  - name: 257
    create: {.: [{{range $i, $_ := until 257}}{resource: Topic, name: t{{$i}}, operations: [Read]}, {{end}}]}

- rule: enum
  at: [/spec/acls/0/resource]
  accepted:
  - name: a group
    create: {.: Group, /spec/acls/0/operations: [Read]}
  refused:
  - name: a kind of resource that does not exist
    create: {.: Queue}

- rule: name is required, except for the resource Cluster
  at: [/spec/acls/0]
  accepted:
  - name: a cluster without a name
    create: {resource: Cluster, name: null, operations: [Alter]}
  - name: all delegation tokens
    create: {resource: DelegationToken, name: '*', operations: [Describe]}
  refused:
  - name: a topic without a name
    create: {name: null}
  - name: a cluster with a name
    create: {resource: Cluster, operations: [Alter]}

- rule: Kafka has no such operation on this resource
  at: [/spec/acls/0]
  accepted:
  - name: all of a topic
    create: {operations: [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs]}
  - name: all of a transactional id
    create: {resource: TransactionalID, operations: [Write, Describe]}
  - name: everything
    create: {resource: Group, operations: [All]}
  refused:
  - name: IdempotentWrite on a topic, which Kafka accepts without an effect
    create: {operations: [IdempotentWrite]}
  - name: writing to a group
    create: {resource: Group, operations: [Read, Write]}

- rule: minItems
  at: [/spec/acls/0/operations]
  accepted:
  - name: one
    create: {.: [Read]}
  refused:
  - name: none
    create: {.: []}

- rule: maxItems
  at: [/spec/acls/0/operations]
  accepted:
  - name: eight
    create: {.: [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs]}
  refused:
  - name: twelve
    create: {.: [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, All, ClusterAction, IdempotentWrite, Read]}

- rule: unique
  at: [/spec/acls/0/operations]
  accepted:
  - name: each once
    create: {.: [Read, Write]}
  refused:
  - name: one twice
    create: {.: [Read, Read]}

- rule: enum
  at: [/spec/acls/0/operations/0]
  accepted:
  - name: one of Kafka's
    create: {.: Write}
  refused:
  - name: as Kafka's tools write it
    create: {.: WRITE}

- rule: enum
  at: [/spec/acls/0/permission]
  accepted:
  - name: Deny
    create: {.: Deny}
  refused:
  - name: lower case
    create: {.: deny}

- rule: maxLength
  at: [/spec/acls/0/host]
  accepted:
  - name: a long address
    create: {.: '2001:0db8:85a3:0000:0000:8a2e:0370:7334'}
  refused:
  - name: 50 characters
    create: {.: '{{repeat 50 "1"}}'}

- rule: host must be an IP address
  at: [/spec/acls/0/host]
  accepted:
  - name: IPv6
    create: {.: '::1'}
  - name: a network
    create: {.: 10.0.0.0/8}
  - name: an IPv6 network
    create: {.: '2001:db8::/32'}
  refused:
  - name: a network with too long a prefix
    create: {.: 10.0.0.0/33}
  - name: a name
    create: {.: billing.example.com}

- rule: producerByteRate must be a quantity
  at: [/spec/quotas/producerByteRate]
  accepted:
  - name: the least
    create: {.: 1Ki}
  - name: a plain number
    create: {.: 1048576}
  refused:
  - name: megabytes without a unit
    create: {.: 50}
  - name: nothing
    create: {.: "0"}
  - name: no number
    create: {.: fast}
  - name: a number whose comparison would keep the API server busy for hours
    create: {.: 1e99999999}

- rule: consumerByteRate must be a quantity
  at: [/spec/quotas/consumerByteRate]
  accepted:
  - name: the least
    create: {.: 1Ki}
  - name: a plain number
    create: {.: 1048576}
  refused:
  - name: megabytes without a unit
    create: {.: 50}
  - name: nothing
    create: {.: "0"}

- rule: maxLength
  at: [/spec/quotas/producerByteRate, /spec/quotas/consumerByteRate]
  accepted:
  - name: 18 digits
    create: {.: '{{repeat 18 "1"}}'}
  refused:
  - name: 21 digits
    create: {.: '{{repeat 21 "1"}}'}

- rule: minimum
  at: [/spec/quotas/requestPercentage, /spec/quotas/controllerMutationRate]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/quotas/requestPercentage, /spec/quotas/controllerMutationRate]
  accepted:
  - name: 100000
    create: {.: 100000}
  refused:
  - name: 100001
    create: {.: 100001}

- rule: the name in a Topic ACL
  at: [/spec/acls]
  accepted:
  - name: all
    create: {.: [{resource: Topic, name: "*", operations: [All]}]}
  - name: a prefix
    create: {.: [{resource: Topic, name: eu.*, operations: [All]}]}
  - name: any group
    create: {.: [{resource: Group, name: "a*b c", operations: [All]}]}
  refused:
  - name: a suffix
    create: {.: [{resource: Topic, name: "*.salaries", operations: [All]}]}
  - name: a list
    create: {.: [{resource: Topic, name: "a,b", operations: [All]}]}
  - name: a regular expression
    create: {.: [{resource: Topic, name: "^eu.+", operations: [All]}]}

- rule: enum
  at: [/spec/consume/0/type]
  accepted:
  - name: Consumer
    create: {.: Consumer}
  refused:
  - name: Kafka's spelling
    create: {.: streams}
    says: Streams

- rule: the group of a Streams application is its application.id
  at: [/spec/consume/0]
  accepted:
  - name: an ID
    create: {type: Streams, group: pay.fraud}
  refused:
  - name: a pattern
    create: {type: Streams, group: pay.*}

- rule: startAt, lockDurationSeconds, deliveryLimit and deadLetterTopic are for a queue
  at: [/spec/consume/0]
  accepted:
  - name: a queue
    create: {type: Share, group: workers, deliveryLimit: 3}
  refused:
  - name: no type
    create: {group: workers, deliveryLimit: 3}

- rule: Kafka keeps settings for one group at a time
  at: [/spec/consume/0]
  accepted:
  - name: one group
    create: {type: Share, group: workers}
  refused:
  - name: a pattern
    create: {type: Share, group: workers-*}

- rule: enum
  at: [/spec/consume/0/startAt]
  accepted:
  - name: Latest
    create: {.: Latest, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: Kafka's spelling
    create: {.: latest, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: minimum
  at: [/spec/consume/0/lockDurationSeconds]
  accepted:
  - name: 1
    create: {.: 1, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: 0
    create: {.: 0, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: maximum
  at: [/spec/consume/0/lockDurationSeconds]
  accepted:
  - name: an hour
    create: {.: 3600, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: milliseconds
    create: {.: 30000, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: minimum
  at: [/spec/consume/0/deliveryLimit]
  accepted:
  - name: 2
    create: {.: 2, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: 1
    create: {.: 1, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: maximum
  at: [/spec/consume/0/deliveryLimit]
  accepted:
  - name: 25
    create: {.: 25, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: 26
    create: {.: 26, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: maxLength
  at: [/spec/consume/0/deadLetterTopic]
  accepted:
  - name: 249
    create: {.: '{{repeat 249 "a"}}', /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: 250
    create: {.: '{{repeat 250 "a"}}', /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: pattern
  at: [/spec/consume/0/deadLetterTopic]
  accepted:
  - name: a name
    create: {.: dlq.pay.jobs, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: a prefix
    create: {.: dlq.pay.*, /spec/consume/0/type: Share, /spec/consume/0/group: workers}

- rule: maxProperties
  at: [/spec/consume/0/config]
  accepted:
  - name: 32
    create: {.: { {{range $i, $_ := until 32}}k{{$i}}: 1, {{end}} }, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
  refused:
  - name: 33
    create: {.: { {{range $i, $_ := until 33}}k{{$i}}: 1, {{end}} }, /spec/consume/0/type: Share, /spec/consume/0/group: workers}
