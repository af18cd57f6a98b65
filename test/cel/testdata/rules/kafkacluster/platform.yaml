- rule: clusterDomain must be
  at: [/spec/clusterDomain]
  accepted:
  - name: the usual one
    create: {.: cluster.local}
  - name: an empty Helm value
    create: {.: ""}
  refused:
  - name: a final dot
    create: {.: cluster.local.}
  - name: a leading dot
    create: {.: .cluster.local}
  - name: svc
    create: {.: svc.cluster.local}

- rule: maxLength
  at: [/spec/clusterDomain]
  accepted:
  - name: 63 characters
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 64 "a"}}'}

- rule: maxLength
  at: [/spec/listeners/4/authentication/oauth/caSecretName, /spec/nodeGroups/1/volumes/0/volumeAttributesClassName, /spec/nodes/0/volumes/0/volumeAttributesClassName]
  accepted:
  - name: 253 characters
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: minLength
  at: [/spec/nodeGroups/1/volumes/0/volumeAttributesClassName, /spec/nodes/0/volumes/0/volumeAttributesClassName]
  accepted:
  - name: a name
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: pattern
  at: [/spec/allowedNamespaces/0/selector/matchLabels/team]
  accepted:
  - name: a name
    create: {/spec/allowedNamespaces: [{selector: {}, owns: [payments.]}], .: payments}
  refused:
  - name: a wildcard
    create: {/spec/allowedNamespaces: [{selector: {}, owns: [payments.]}], .: pay*}

- rule: pattern
  at: [/spec/metrics/podMonitorLabels/release, /spec/consumerLag/labels/team]
  accepted:
  - name: a name
    create: {.: prometheus}
  refused:
  - name: a space
    create: {.: a b}

{{range $selector := list "podSelector" "namespaceSelector"}}
- rule: pattern
  at: ["/spec/listeners/0/allowedPeers/0/{{$selector}}/matchLabels/team"]
  accepted:
  - name: a name
    create: {/spec/listeners/0/allowedPeers: [{}], .: payments}
  refused:
  - name: a wildcard
    create: {/spec/listeners/0/allowedPeers: [{}], .: pay*}
{{end}}

{{range $at := list "/spec/commonMetadata" "/spec/nodeGroups/1/volumes/0/metadata" "/spec/nodes/0/volumes/0/metadata"}}
- rule: each key must be a name
  at: ["{{$at}}/labels", "{{$at}}/annotations"]
  accepted:
  - name: a prefix
    create: {.: {example.com/Team: a}}
  refused:
  - name: a space
    create: {.: {cost center: a}}
  - name: two slashes
    create: {.: {a/b/c: a}}

- rule: maxProperties
  at: ["{{$at}}/labels", "{{$at}}/annotations"]
  accepted:
  - name: 32 keys
    create: {.: { {{range $i, $_ := until 32}}k{{$i}}: a, {{end}} }}
  refused:
  - name: one more
    create: {.: { {{range $i, $_ := until 33}}k{{$i}}: a, {{end}} }}

- rule: pattern
  at: ["{{$at}}/labels/a"]
  accepted:
  - name: a name
    create: {.: Team_a.1}
  - name: nothing
    create: {.: ""}
  refused:
  - name: an address
    create: {.: team@example.com}

- rule: maxLength
  at: ["{{$at}}/labels/a"]
  accepted:
  - name: 63 characters
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 64 "a"}}'}

- rule: maxLength
  at: ["{{$at}}/annotations/a"]
  accepted:
  - name: 4096 characters
    create: {.: '{{repeat 4096 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 4097 "a"}}'}

{{end}}
