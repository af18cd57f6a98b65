# A set and its connectors. The fields whose types it shares have the cases of a KafkaCluster or a KafkaUser.

- rule: required
  at: [/spec, /spec/clusterRef, /spec/version, /spec/connectors/0/name, /spec/connectors/0/class]
  accepted:
  - {name: a value, create: {}}
  refused:
  - {name: none, create: {.: null}}

- rule: metadata.name must start
  at: [""]
  accepted:
  - {name: 48 letters, create: {/metadata/name: '{{repeat 48 "a"}}'}}
  refused:
  - {name: a dot, create: {/metadata/name: a.b}}

- rule: a set cannot move
  at: [""]
  accepted:
  - {name: another version, update: {/spec/version: 4.4.0}}
  refused:
  - {name: another cluster, update: {/spec/clusterRef/name: other}}

- rule: groupID cannot change
  at: [""]
  accepted:
  - {name: the same, create: {spec/groupID: a}, update: {spec/workers: 2}}
  refused:
  - {name: one that is added, update: {spec/groupID: a}}

- rule: offsetsTopic cannot change
  at: [""]
  accepted:
  - {name: the same, create: {spec/offsetsTopic: a}, update: {spec/workers: 2}}
  refused:
  - {name: one that is removed, create: {spec/offsetsTopic: a}, update: {spec/offsetsTopic: null}}

- rule: version must be
  at: [/spec/version]
  accepted:
  - {name: Kafka 4, create: {.: 4.3.1}}
  refused:
  - {name: Kafka 3, create: {.: 3.9.1}}

- rule: maxLength
  at: [/spec/version]
  accepted:
  - {name: a long one, create: {.: 4.100.100}}
  refused:
  - {name: 17, create: {.: '{{repeat 17 "a"}}'}}

- rule: maxLength
  at: [/spec/image]
  accepted:
  - {name: 512, create: {.: '{{repeat 512 "a"}}'}}
  refused:
  - {name: 513, create: {.: '{{repeat 513 "a"}}'}}

- rule: maxLength
  at: [/spec/listener]
  accepted:
  - {name: 15, create: {.: '{{repeat 15 "a"}}'}}
  refused:
  - {name: 16, create: {.: '{{repeat 16 "a"}}'}}

- rule: maxLength
  at: [/spec/groupID, /spec/offsetsTopic]
  accepted:
  - {name: 140, create: {.: '{{repeat 140 "a"}}'}}
  refused:
  - {name: 141, create: {.: '{{repeat 141 "a"}}'}}

- rule: maxLength
  at: [/spec/connectors/0/name]
  accepted:
  - {name: 100, create: {.: '{{repeat 100 "a"}}'}}
  refused:
  - {name: 101, create: {.: '{{repeat 101 "a"}}'}}

- rule: maxLength
  at: [/spec/connectors/0/class]
  accepted:
  - {name: 300, create: {.: '{{repeat 300 "a"}}'}}
  refused:
  - {name: 301, create: {.: '{{repeat 301 "a"}}'}}

- rule: maxLength
  at: [/spec/connectors/0/produce/0, /spec/connectors/0/consume/0]
  accepted:
  - {name: 249, create: {.: '{{repeat 249 "a"}}'}}
  refused:
  - {name: 250, create: {.: '{{repeat 250 "a"}}'}}

- rule: maxLength
  at: [/spec/connectors/0/kafkaClients/0]
  accepted:
  - {name: 128, create: {.: '{{repeat 127 "a"}}.'}}
  refused:
  - {name: 129, create: {.: '{{repeat 128 "a"}}.'}}

- rule: maxItems
  at: [/spec/connectors]
  accepted:
  - {name: 50, create: {.: [{{range $i, $_ := until 50}}{name: c{{$i}}, class: a.B}, {{end}}]}}
  refused:
  - {name: 51, create: {.: [{{range $i, $_ := until 51}}{name: c{{$i}}, class: a.B}, {{end}}]}}

- rule: maxItems
  at: [/spec/plugins]
  accepted:
  - {name: 32, create: {.: [{{range $i, $_ := until 32}}{name: p{{$i}}, image: a}, {{end}}]}}
  refused:
  - {name: 33, create: {.: [{{range $i, $_ := until 33}}{name: p{{$i}}, image: a}, {{end}}]}}

- rule: maxItems
  at: [/spec/acls]
  accepted:
  - {name: 64, create: {.: [{{range $i, $_ := until 64}}{resource: Group, name: g{{$i}}, operations: [Read]}, {{end}}]}}
  refused:
  - {name: 65, create: {.: [{{range $i, $_ := until 65}}{resource: Group, name: g{{$i}}, operations: [Read]}, {{end}}]}}

- rule: maxItems
  at: [/spec/connectors/0/produce, /spec/connectors/0/consume]
  accepted:
  - {name: 32, create: {.: [{{range $i, $_ := until 32}}t{{$i}}, {{end}}]}}
  refused:
  - {name: 33, create: {.: [{{range $i, $_ := until 33}}t{{$i}}, {{end}}]}}

- rule: maxItems
  at: [/spec/connectors/0/kafkaClients]
  accepted:
  - {name: 8, create: {.: [{{range $i, $_ := until 8}}p{{$i}}., {{end}}]}}
  refused:
  - {name: 9, create: {.: [{{range $i, $_ := until 9}}p{{$i}}., {{end}}]}}

- rule: maxProperties
  at: [/spec/config]
  accepted:
  - {name: 128, create: {.: { {{range $i, $_ := until 128}}k{{$i}}: v, {{end}} }}}
  refused:
  - {name: 129, create: {.: { {{range $i, $_ := until 129}}k{{$i}}: v, {{end}} }}}

- rule: maxProperties
  at: [/spec/connectors/0/config]
  accepted:
  - {name: 512, create: {.: { {{range $i, $_ := until 512}}k{{$i}}: v, {{end}} }}}
  refused:
  - {name: 513, create: {.: { {{range $i, $_ := until 513}}k{{$i}}: v, {{end}} }}}

- rule: unique
  at: [/spec/connectors]
  accepted:
  - {name: two names, create: {.: [{name: a, class: a.B}, {name: b, class: a.B}]}}
  refused:
  - {name: one twice, create: {.: [{name: a, class: a.B}, {name: a, class: a.C}]}}

- rule: unique
  at: [/spec/connectors/0/produce, /spec/connectors/0/consume, /spec/connectors/0/kafkaClients]
  accepted:
  - {name: two, create: {.: [a., b.]}}
  refused:
  - {name: one twice, create: {.: [a., a.]}}

- rule: minimum
  at: [/spec/workers]
  accepted:
  - {name: 0, create: {.: 0}}
  refused:
  - {name: -1, create: {.: -1}}

- rule: maximum
  at: [/spec/workers]
  accepted:
  - {name: 32, create: {.: 32}}
  refused:
  - {name: 33, create: {.: 33}}

- rule: enum
  at: [/spec/connectors/0/state]
  accepted:
  - {name: Stopped, create: {.: Stopped}}
  refused:
  - {name: Strimzi's spelling, create: {.: stopped}}

- rule: must have only letters
  at: [/spec/groupID, /spec/offsetsTopic]
  accepted:
  - {name: a name, create: {.: Payments.cdc_1-a}}
  refused:
  - {name: a pattern, create: {.: "payments.*"}}

- rule: name must start
  at: [/spec/connectors/0/name]
  accepted:
  - {name: a name, create: {.: Billing.db_1-a}}
  refused:
  - {name: a path, create: {.: a/b}}

- rule: must be the fully qualified
  at: [/spec/connectors/0/class]
  accepted:
  - {name: a class, create: {.: a.B$C}}
  refused:
  - {name: a jar, create: {.: debezium.jar}}

- rule: a topic has only
  at: [/spec/connectors/0/produce/0, /spec/connectors/0/consume/0]
  accepted:
  - {name: a prefix, create: {.: "a.*"}}
  refused:
  - {name: a list, create: {.: "a,b"}}

- rule: a prefix must end
  at: [/spec/connectors/0/kafkaClients/0]
  accepted:
  - {name: with a dot, create: {.: target.cluster.}}
  refused:
  - {name: without one, create: {.: target.cluster}}
