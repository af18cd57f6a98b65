# spec.envoy

- rule: nodeGroups of a group of proxies must name entries
  at: [/spec]
  accepted:
  - name: another group
    create: {envoy/groups/0/nodeGroups: [larger]}
  refused:
  - name: one that is not there
    create: {envoy/groups/0/nodeGroups: [missing]}

- rule: maxItems
  at: [/spec/envoy/groups]
  accepted:
  - name: 16
    create: {.: [{{range $i, $_ := until 16}}{name: g{{$i}}}, {{end}}]}
  refused:
  - name: 17
    create: {.: [{{range $i, $_ := until 17}}{name: g{{$i}}}, {{end}}]}

- rule: unique
  at: [/spec/envoy/groups]
  accepted:
  - name: another name
    create: {-: {name: zone-c}}
  refused:
  - name: a name twice
    create: {-: {name: zone-a}}

- rule: required
  at: [/spec/envoy/groups/0/name]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minimum
  at: [/spec/envoy/replicas, /spec/envoy/groups/0/replicas]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/envoy/replicas, /spec/envoy/groups/0/replicas]
  accepted:
  - name: 100
    create: {.: 100}
  refused:
  - name: 101
    create: {.: 101}

- rule: maxItems
  at: [/spec/envoy/groups/0/nodeGroups]
  accepted:
  - name: one
    create: {.: [default]}
  refused:
  - name: 33
    create: {.: [{{range $i, $_ := until 33}}g{{$i}}, {{end}}]}

- rule: unique
  at: [/spec/envoy/groups/0/nodeGroups]
  accepted:
  - name: another one
    create: {-: combined}
  refused:
  - name: one twice
    create: {-: default}

- rule: maxLength
  at: [/spec/envoy/groups/0/nodeGroups/0]
  accepted:
  - name: a name
    create: {.: combined}
  refused:
  - name: 41 characters
    create: {.: '{{repeat 41 "a"}}'}

- rule: maxItems
  at: [/spec/envoy/groups/0/brokers]
  accepted:
  - name: 1000
    create: {.: [{{range $i, $_ := until 1000}}{{$i}}, {{end}}]}
  refused:
  - name: 1001
    create: {.: [{{range $i, $_ := until 1001}}{{$i}}, {{end}}]}

- rule: unique
  at: [/spec/envoy/groups/0/brokers]
  accepted:
  - name: another one
    create: {-: 101}
  refused:
  - name: one twice
    create: {-: 100}

- rule: minimum
  at: [/spec/envoy/groups/0/brokers/0]
  accepted:
  - name: 0
    create: {.: 0}
  refused:
  - name: -1
    create: {.: -1}

- rule: two groups of proxies have the same entry in nodeGroups
  at: [/spec]
  accepted:
  - name: another group of brokers
    create: {envoy/groups/1/nodeGroups: [larger, combined]}
  refused:
  - name: the same
    create: {envoy/groups/1/nodeGroups: [larger, default]}

- rule: two groups of proxies have the same id in brokers
  at: [/spec]
  accepted:
  - name: another broker, of the other's group of brokers
    create: {envoy/groups/1/brokers: [101]}
  - name: brokers that are not there yet
    create: {envoy/groups/1/brokers: [500, 501]}
  refused:
  - name: the same
    create: {envoy/groups/1/brokers: [101, 100]}
  - name: the same in a third one
    create: {envoy/groups/-: {name: zone-c, brokers: [100]}}

- rule: the first group of proxies must stay first
  at: [/spec]
  accepted:
  - name: without a domain
    create: {listeners/3/external/service/type: LoadBalancer}
    update: {envoy/groups/0/name: zone-b, envoy/groups/1/name: zone-a}
  - name: a group that was removed comes back
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer, envoy/groups: [{name: zone-b}]}
    update: {envoy/groups: [{name: zone-a}, {name: zone-b}]}
  - name: another group at the end
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer}
    update: {envoy/groups/-: {name: zone-c}}
  refused:
  - name: another order
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer}
    update: {envoy/groups/0/name: zone-b, envoy/groups/1/name: zone-a}

- rule: a listener is named like another listener and a group of proxies
  at: [/spec]
  accepted:
  - name: there were groups before
    create: {listeners/3/name: public-eu}
    update: {envoy/groups/-: {name: eu}}
  - name: another name
    create: {listeners/3/name: public-eu, envoy/groups: []}
    update: {envoy/groups: [{name: europe}]}
  refused:
  - name: the first group
    create: {listeners/3/name: public-eu, envoy/groups: []}
    update: {envoy/groups: [{name: eu}]}
  - name: the last group
    create: {listeners/3/name: public-eu, envoy/groups: [{name: eu}]}
    update: {envoy/groups: []}

- rule: each group of proxies has its own load balancer
  at: [/spec]
  accepted:
  - name: a load balancer without a domain
    create: {listeners/3/external/service/type: LoadBalancer}
  - name: something of the user's own in front of all
    create: {listeners/3/external/domain: ports.example.com}
  - name: a host for single brokers
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer}
  - name: one group
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer, listeners/3/external/brokers: null, envoy/groups/1: null}
  - name: behind a gateway
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/gateway: {name: shared}, listeners/3/external/service: null, listeners/3/external/brokers: null}
  refused:
  - name: one host name for all
    create: {listeners/3/external/domain: ports.example.com, listeners/3/external/service/type: LoadBalancer, listeners/3/external/brokers: null}

- rule: maxLength
  at: [/spec/envoy/groups/0/name]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 20 "a"}}'}
  refused:
  - name: 21
    create: {.: '{{repeat 21 "a"}}'}

- rule: name must contain only lower-case letters, digits and
  at: [/spec/envoy/groups/0/name]
  accepted:
  - name: all of them
    create: {.: zone-1}
  refused:
  - name: upper case
    create: {.: Zone}
  - name: a hyphen at the end
    create: {.: zone-}
  - name: a dot
    create: {.: zone.a}

- rule: maxProperties
  at: [/spec/envoy/groups/0/nodeSelector]
  accepted:
  - name: 16
    create: {.: { {{range $i, $_ := until 16}}a{{$i}}: b, {{end}} }}
  refused:
  - name: 17
    create: {.: { {{range $i, $_ := until 17}}a{{$i}}: b, {{end}} }}

- rule: the key of a label can have 317 characters
  at: [/spec/envoy/groups/0/nodeSelector]
  accepted:
  - name: the longest
    create: {.: { '{{repeat 317 "a"}}': '{{repeat 63 "b"}}' }}
  refused:
  - name: a longer key
    create: {.: { '{{repeat 318 "a"}}': b }}
  - name: a longer value
    create: {.: { a: '{{repeat 64 "b"}}' }}

- rule: maxLength
  at: [/spec/envoy/image]
  accepted:
  - name: 512 characters
    create: {.: '{{repeat 512 "a"}}'}
  refused:
  - name: 513
    create: {.: '{{repeat 513 "a"}}'}

- rule: enum
  at: [/spec/envoy/imagePullPolicy]
  accepted:
  - name: Never
    create: {.: Never}
  refused:
  - name: Sometimes
    create: {.: Sometimes}
    says: "\"Always\""

- rule: minimum
  at: [/spec/envoy/maxConnections]
  accepted:
  - name: 100
    create: {.: 100}
  refused:
  - name: 99
    create: {.: 99}

- rule: maximum
  at: [/spec/envoy/maxConnections]
  accepted:
  - name: ten million
    create: {.: 10000000}
  refused:
  - name: one more
    create: {.: 10000001}

- rule: pattern
  at: [/spec/envoy/resources/limits/memory, /spec/envoy/resources/requests/memory]
  accepted:
  - name: a quantity
    create: {.: "1Gi"}
  refused:
  - name: no quantity
    create: {.: "a lot"}

- rule: minimum
  at: [/spec/envoy/drain/deregistrationSeconds, /spec/envoy/drain/timeoutSeconds]
  accepted:
  - name: 0
    create: {.: 0}
  refused:
  - name: -1
    create: {.: -1}

- rule: maximum
  at: [/spec/envoy/drain/deregistrationSeconds, /spec/envoy/drain/timeoutSeconds]
  accepted:
  - name: a quarter of an hour
    create: {.: 900}
  refused:
  - name: more
    create: {.: 901}

- rule: type
  at: [/spec/envoy/deploymentTemplate, /spec/listeners/2/external/serviceTemplate]
  accepted:
  - name: whatever the object can have
    create: {.: {metadata: {labels: {a: b}}, spec: {whatever: [1]}}}
  refused:
  - name: a string
    create: {.: high}
    says: object
