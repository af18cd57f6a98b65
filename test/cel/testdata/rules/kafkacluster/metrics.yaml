# The JMX exporter.

- rule: metrics use port 9404
  at: [/spec]
  accepted:
  - name: without metrics
    create: {/spec/metrics: null, /spec/listeners/-: {name: metrics, port: 9404}}
  refused:
  - name: the port
    create: {/spec/listeners/-: {name: third, port: 9404}}
  - name: the name
    create: {/spec/listeners/-: {name: metrics, port: 9405}}

- rule: minLength
  at: [/spec/metrics/image]
  accepted:
  - name: one character
    create: {.: a}
  - name: the default
    create: {.: null}
  refused:
  - name: empty
    create: {.: ""}

- rule: maxLength
  at: [/spec/metrics/image]
  accepted:
  - name: 512 characters
    create: {.: '{{repeat 512 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 513 "a"}}'}

- rule: maxLength
  at: [/spec/metrics/topics/0]
  accepted:
  - name: 249 characters
    create: {.: '{{repeat 249 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 250 "a"}}'}

- rule: maxLength
  at: [/spec/metrics/podMonitorLabels/release]
  accepted:
  - name: 63 characters
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 64 "a"}}'}

- rule: pattern
  at: [/spec/metrics/topics/0]
  accepted:
  - name: a prefix
    create: {.: "payments.*"}
  refused:
  - name: a comma, with which the agent would end the JVM
    create: {.: "a,b"}

- rule: maxItems
  at: [/spec/metrics/topics]
  accepted:
  - name: 64
    create: {.: [{{range until 64}}a, {{end}}]}
  refused:
  - name: 65
    create: {.: [{{range until 65}}a, {{end}}]}

- rule: maxProperties
  at: [/spec/metrics/podMonitorLabels]
  accepted:
  - name: 16
    create: {.: { {{range $i, $_ := until 16}}a{{$i}}: b, {{end}} }}
  refused:
  - name: 17
    create: {.: { {{range $i, $_ := until 17}}a{{$i}}: b, {{end}} }}
