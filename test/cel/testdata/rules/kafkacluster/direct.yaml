# Listeners with an address for each broker.

- rule: a broker advertises one address per listener
  at: [/spec/listeners/6]
  accepted:
  - name: direct alone
  refused:
  - name: with external
    create: {external: {domain: a.example.com}}
  - name: with advertisedDomain
    create: {advertisedDomain: a.kafka.svc}

- rule: a listener with direct needs TLS
  at: [/spec/listeners/6]
  accepted:
  - name: with consent
    create: {tls: {enabled: false}, direct/allowWithoutTLS: true}
  refused:
  - name: without
    create: {tls: {enabled: false}}

- rule: a listener cannot change between direct and external
  at: [/spec/listeners/6]
  accepted:
  - name: direct is removed
    update: {direct: null}
  refused:
  - name: to external
    update: {direct: null, external: {domain: a.example.com}}

- rule: required
  at: [/spec/listeners/6/direct/bootstrap, /spec/listeners/6/direct/brokers, /spec/listeners/6/direct/brokers/0/id, /spec/listeners/6/direct/brokers/0/port]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: maxLength
  at: [/spec/listeners/6/direct/bootstrap]
  accepted:
  - name: 1024 characters
    create: {.: '{{repeat 1022 "a"}}:1'}
  refused:
  - name: one more
    create: {.: '{{repeat 1023 "a"}}:1'}

- rule: bootstrap must be HOST:PORT
  at: [/spec/listeners/6/direct/bootstrap]
  accepted:
  - name: several
    create: {.: "a:1,10.0.0.1:31000,[2001:db8::1]:9094"}
  refused:
  - name: no port
    create: {.: kafka.example.com}
  - name: a scheme
    create: {.: "SSL://a:1"}
  - name: a space
    create: {.: "a:1, b:1"}
  - name: a trailing comma
    create: {.: "a:1,"}

- rule: minItems
  at: [/spec/listeners/6/direct/brokers]
  accepted:
  - name: one
  refused:
  - name: none
    create: {.: []}

- rule: maxItems
  at: [/spec/listeners/6/direct/brokers]
  accepted:
  - name: 128
    create: {.: [{{range $i, $_ := until 128}}{id: {{$i}}, port: 1}, {{end}}]}
  refused:
  - name: 129
    create: {.: [{{range $i, $_ := until 129}}{id: {{$i}}, port: 1}, {{end}}]}

- rule: unique
  at: [/spec/listeners/6/direct/brokers]
  accepted:
  - name: another broker
    create: {-: {id: 101, port: 1}}
  refused:
  - name: a broker twice
    create: {-: {id: 100, port: 1}}

- rule: minimum
  at: [/spec/listeners/6/direct/brokers/0/id]
  accepted:
  - name: 0
    create: {.: 0}
  refused:
  - name: -1
    create: {.: -1}

- rule: minimum
  at: [/spec/listeners/6/direct/brokers/0/port]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/listeners/6/direct/brokers/0/port]
  accepted:
  - name: 65535
    create: {.: 65535}
  refused:
  - name: 65536
    create: {.: 65536}

- rule: maxLength
  at: [/spec/listeners/6/direct/brokers/0/host]
  accepted:
  - name: 253 characters
    create: {.: '{{repeat 61 "a"}}.{{repeat 61 "a"}}.{{repeat 61 "a"}}.{{repeat 61 "a"}}.aaaaa'}
  refused:
  - name: one more
    create: {.: '{{repeat 61 "a"}}.{{repeat 61 "a"}}.{{repeat 61 "a"}}.{{repeat 61 "a"}}.aaaaaa'}

- rule: host must be an IP address
  at: [/spec/listeners/6/direct/brokers/0/host]
  accepted:
  - name: IPv6
    create: {.: "2001:db8::1"}
  - name: a worker node's name
    create: {.: worker-1}
  refused:
  - name: with a port
    create: {.: "a.example.com:9094"}
  - name: a mistyped address
    create: {.: 10.0.0.256}
