# What a topic should be.

- rule: a topic's name has at most 249 characters
  at: [""]
  accepted:
  - name: a long one with a name in Kafka
    create: {/metadata/name: '{{repeat 250 "a"}}'}
  - name: 249
    create: {/metadata/name: '{{repeat 249 "a"}}', /spec/name: null}
  refused:
  - name: 250
    create: {/metadata/name: '{{repeat 250 "a"}}', /spec/name: null}

- rule: required
  at: [/spec]
  accepted:
  - name: a spec
  refused:
  - name: none
    create: {.: null}

- rule: required
  at: [/spec/clusterRef, /spec/clusterRef/name]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minLength
  at: [/spec/clusterRef/name, /spec/name]
  accepted:
  - name: one character
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/clusterRef/name]
  accepted:
  - name: 253
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {.: '{{repeat 254 "a"}}'}

- rule: maxLength
  at: [/spec/clusterRef/namespace]
  accepted:
  - name: 63
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: 64
    create: {.: '{{repeat 64 "a"}}'}

- rule: a topic cannot move to another cluster
  at: [""]
  accepted:
  - name: the same
    update: {spec/clusterRef: {name: orders, namespace: kafka}}
  refused:
  - name: another one
    update: {spec/clusterRef/name: others}

- rule: maxLength
  at: [/spec/name]
  accepted:
  - name: 249
    create: {.: '{{repeat 249 "a"}}'}
  refused:
  - name: 250
    create: {.: '{{repeat 250 "a"}}'}

- rule: the name of a topic has only letters
  at: [/spec/name]
  accepted:
  - name: everything that Kafka allows
    create: {.: a.B_c-1}
  refused:
  - name: a space
    create: {.: a b}
  - name: a name that Kafka would take for a folder
    create: {.: ..}

- rule: Kafka cannot rename a topic
  at: [""]
  accepted:
  - name: the same
    update: {spec/name: payments.Orders_v2}
  - name: the default, spelled out
    create: {metadata/name: clicks, spec/name: null}
    update: {spec/name: clicks}
  refused:
  - name: another one
    update: {spec/name: payments.Orders_v3}
  - name: none
    update: {spec/name: null}

- rule: minimum
  at: [/spec/partitions, /spec/replicationFactor]
  accepted:
  - name: one
    create: {.: 1}
  refused:
  - name: none
    create: {.: 0}

- rule: maximum
  at: [/spec/partitions]
  accepted:
  - name: 9000
    create: {.: 9000}
  refused:
  - name: one more
    create: {.: 9001}

- rule: maximum
  at: [/spec/replicationFactor]
  accepted:
  - name: 16
    create: {.: 16}
  refused:
  - name: one more
    create: {.: 17}

- rule: maxProperties
  at: [/spec/config]
  accepted:
  - name: 64
    create: {.: { {{range $i, $_ := until 64}}k{{$i}}: 1, {{end}} }}
  refused:
  - name: 65
    create: {.: { {{range $i, $_ := until 65}}k{{$i}}: 1, {{end}} }}

- rule: enum
  at: [/spec/deletionPolicy]
  accepted:
  - name: Retain
    create: {.: Retain}
  refused:
  - name: another word
    create: {.: Keep}
