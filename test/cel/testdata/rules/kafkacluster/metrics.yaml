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

- rule: required
  at: [/spec/metrics/rules/configMapName]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minLength
  at: [/spec/metrics/rules/configMapName]
  accepted:
  - name: one character
    create: {.: a}
  refused:
  - name: empty
    create: {.: ""}

- rule: maxLength
  at: [/spec/metrics/rules/configMapName, /spec/metrics/rules/key]
  accepted:
  - name: 253 characters
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: maxItems
  at: [/spec/metrics/relabelings, /spec/metrics/metricRelabelings]
  accepted:
  - name: 32
    create: {.: [{{range $i, $_ := until 32}}{targetLabel: a}, {{end}}]}
  refused:
  - name: 33
    create: {.: [{{range $i, $_ := until 33}}{targetLabel: a}, {{end}}]}

- rule: maxItems
  at: [/spec/metrics/relabelings/0/sourceLabels, /spec/metrics/metricRelabelings/0/sourceLabels]
  accepted:
  - name: 16
    create: {.: [{{range $i, $_ := until 16}}a, {{end}}]}
  refused:
  - name: 17
    create: {.: [{{range $i, $_ := until 17}}a, {{end}}]}

- rule: enum
  at: [/spec/metrics/relabelings/0/action, /spec/metrics/metricRelabelings/0/action]
  accepted:
  - name: labelmap
    create: {.: labelmap}
  refused:
  - name: rename
    create: {.: rename}

- rule: maxLength
  at: [/spec/metrics/relabelings/0/sourceLabels/0, /spec/metrics/metricRelabelings/0/sourceLabels/0, /spec/metrics/relabelings/0/targetLabel, /spec/metrics/metricRelabelings/0/targetLabel]
  accepted:
  - name: 256 characters
    create: {.: '{{repeat 256 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 257 "a"}}'}

- rule: maxLength
  at: [/spec/metrics/relabelings/0/separator, /spec/metrics/metricRelabelings/0/separator]
  accepted:
  - name: 16 characters
    create: {.: '{{repeat 16 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 17 "a"}}'}

- rule: maxLength
  at: [/spec/metrics/relabelings/0/regex, /spec/metrics/metricRelabelings/0/regex]
  accepted:
  - name: 4096 characters
    create: {.: '{{repeat 4096 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 4097 "a"}}'}

- rule: maxLength
  at: [/spec/metrics/relabelings/0/replacement, /spec/metrics/metricRelabelings/0/replacement, /spec/consumerLag/groupRegex, /spec/consumerLag/groupExcludeRegex, /spec/consumerLag/topicRegex, /spec/consumerLag/topicExcludeRegex]
  accepted:
  - name: 1024 characters
    create: {.: '{{repeat 1024 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 1025 "a"}}'}

- rule: maxLength
  at: [/spec/consumerLag/labels/team]
  accepted:
  - name: 63 characters
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 64 "a"}}'}

- rule: maxProperties
  at: [/spec/consumerLag/labels]
  accepted:
  - name: 8
    create: {.: { {{range $i, $_ := until 8}}a{{$i}}: b, {{end}}}}
  refused:
  - name: 9
    create: {.: { {{range $i, $_ := until 9}}a{{$i}}: b, {{end}}}}

- rule: a label name must start with a letter
  at: [/spec/consumerLag/labels]
  accepted:
  - name: with underscores
    create: {strimzi_io_cluster: a}
  refused:
  - name: a Kubernetes label
    create: {.: {strimzi.io/cluster: a}}

- rule: Koperator sets the labels
  at: [/spec/consumerLag/labels]
  accepted:
  - name: cluster
    create: {cluster: a}
  refused:
  - name: topic
    create: {topic: a}

- rule: minimum
  at: [/spec/consumerLag/maxSeries]
  accepted:
  - name: 100
    create: {.: 100}
  refused:
  - name: 99
    create: {.: 99}

- rule: maximum
  at: [/spec/consumerLag/maxSeries]
  accepted:
  - name: 500000
    create: {.: 500000}
  refused:
  - name: 500001
    create: {.: 500001}

- rule: set interval to at least scrapeTimeout
  at: [/spec/metrics]
  accepted:
  - name: as long
    create: {interval: 1m, scrapeTimeout: 60s}
  - name: no timeout
    create: {interval: 5s}
  refused:
  - name: shorter
    create: {interval: 1m, scrapeTimeout: 61s}
  - name: no interval
    create: {scrapeTimeout: 45s}

- rule: must be whole minutes or seconds
  at: [/spec/metrics/interval]
  accepted:
  - name: both units
    create: {.: 1m30s}
  refused:
  - name: zero
    create: {.: 0s}
  - name: a fraction
    create: {.: 1.5m}
  - name: too long
    create: {.: 121s}

- rule: maxLength
  at: [/spec/metrics/interval]
  accepted:
  - name: eight characters
    create: {.: 0000001s}
  refused:
  - name: one more
    create: {.: 00000001s}

- rule: must be whole minutes or seconds
  at: [/spec/metrics/scrapeTimeout]
  accepted:
  - name: both units
    create: {.: 1m30s, /spec/metrics/interval: 2m}
  refused:
  - name: zero
    create: {.: 0s, /spec/metrics/interval: 2m}
  - name: a fraction
    create: {.: 1.5m, /spec/metrics/interval: 2m}

- rule: maxLength
  at: [/spec/metrics/scrapeTimeout]
  accepted:
  - name: eight characters
    create: {.: 0000001s, /spec/metrics/interval: 2m}
  refused:
  - name: one more
    create: {.: 00000001s, /spec/metrics/interval: 2m}

- rule: maxItems
  at: [/spec/metrics/users]
  accepted:
  - name: 64
    create: { .: [{{range until 64}}a, {{end}}] }
  refused:
  - name: 65
    create: { .: [{{range until 65}}a, {{end}}] }

- rule: minLength
  at: [/spec/metrics/users/0]
  accepted:
  - name: all
    create: { /spec/metrics/users: ["*"] }
  refused:
  - name: empty
    create: { /spec/metrics/users: [""] }

- rule: maxLength
  at: [/spec/metrics/users/0]
  accepted:
  - name: 512 characters
    create: { /spec/metrics/users: ['{{repeat 512 "a"}}'] }
  refused:
  - name: one more
    create: { /spec/metrics/users: ['{{repeat 513 "a"}}'] }

- rule: minimum
  at: [/spec/metrics/maxUserSeries]
  accepted:
  - name: 100
    create: { .: 100 }
  refused:
  - name: 99
    create: { .: 99 }

- rule: maximum
  at: [/spec/metrics/maxUserSeries]
  accepted:
  - name: a million
    create: { .: 1000000 }
  refused:
  - name: one more
    create: { .: 1000001 }
