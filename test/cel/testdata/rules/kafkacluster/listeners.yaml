# spec.listeners

- rule: maxItems
  at: [/spec/listeners]
  accepted:
  - name: 16
    create: {.: [{{range $i, $_ := until 16}}{name: l{{$i}}, port: 20{{printf "%02d" $i}}}, {{end}}]}
  - name: none
    create: {.: []}
  refused:
  - name: 17
    create: {.: [{{range $i, $_ := until 17}}{name: l{{$i}}, port: 20{{printf "%02d" $i}}}, {{end}}]}

- rule: unique
  at: [/spec/listeners]
  accepted:
  - name: another name
    create: {-: {name: third, port: 9095}}
  refused:
  - name: a name twice
    create: {-: {name: internal, port: 9095}}
    says: internal

- rule: two listeners have the same port
  at: [/spec]
  accepted:
  - name: another port
    create: {/spec/listeners/-: {name: third, port: 9095}}
  - name: two listeners that swap their ports
    update: {/spec/listeners/0/port: 9094, /spec/listeners/1/port: 9093}
  refused:
  - name: a port twice
    create: {/spec/listeners/-: {name: third, port: 9093}}
  - name: a port twice, later
    update: {/spec/listeners/1/port: 9093}

- rule: required
  at: [/spec/listeners/1/name, /spec/listeners/1/port]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: maxLength
  at: [/spec/listeners/1/name]
  accepted:
  - name: fifteen characters, as many as the name of a port in Kubernetes has
    create: {.: '{{repeat 15 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 16 "a"}}'}

- rule: name must start with a letter
  at: [/spec/listeners/1/name]
  accepted:
  - name: letters, digits and hyphens
    create: {.: tls-2}
  refused:
  - name: upper case, as in Kafka
    create: {.: INTERNAL}
  - name: a digit first
    create: {.: 2nd}
  - name: nothing
    create: {.: ""}

- rule: Koperator uses the listener names controller and replication
  at: [/spec/listeners/1/name]
  accepted:
  - name: a name that only begins like one
    create: {.: controllers}
  refused:
  - name: controller
    create: {.: controller}
  - name: replication
    create: {.: replication}

- rule: minimum
  at: [/spec/listeners/1/port]
  accepted:
  - name: 1024
    create: {.: 1024}
  refused:
  - name: 1023, which only root can open
    create: {.: 1023}
    says: "1024"

- rule: maximum
  at: [/spec/listeners/1/port]
  accepted:
  - name: 65535
    create: {.: 65535}
  refused:
  - name: one more
    create: {.: 65536}
    says: "65535"

- rule: Koperator uses the ports 9090 and 9091
  at: [/spec/listeners/1/port]
  accepted:
  - name: 9092
    create: {.: 9092}
  refused:
  - name: 9090
    create: {.: 9090}
  - name: 9091
    create: {.: 9091}

- rule: a listener without TLS cannot get external
  at: [/spec/listeners/1]
  accepted:
  - name: one with TLS
    update: {external: {domain: second.example.com}}
  refused:
  - name: TLS and external in one edit
    create: {tls: {enabled: false}}
    update: {tls: {enabled: true}, external: {domain: second.example.com}}
