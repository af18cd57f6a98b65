# What concerns the cluster as a whole.

- rule: metadata.name must have at most 40 characters
  at: [""]
  accepted:
  - name: forty characters
    create: {/metadata/name: '{{repeat 40 "a"}}'}
  refused:
  - name: one more
    create: {/metadata/name: '{{repeat 41 "a"}}'}

- rule: metadata.name must start with a letter
  at: [""]
  accepted:
  - name: letters, digits and hyphens
    create: {/metadata/name: a-1}
  refused:
  - name: a digit first
    create: {/metadata/name: 1a}
  - name: a dot, which Kubernetes allows
    create: {/metadata/name: a.b}

- rule: required
  at: [/spec, /spec/version]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: version must be a version of Apache Kafka 4
  at: [/spec/version]
  accepted:
  - name: 4.3.1
    create: {.: 4.3.1}
  - name: another version later
    update: {.: 4.3.2}
  refused:
  - name: Kafka 3
    create: {.: 3.9.1}
  - name: a tag of an image
    create: {.: 4.3.1-jdk21}
  - name: no patch level
    create: {.: "4.3"}
  - name: the latest one
    create: {.: latest}

- rule: maxLength
  at: [/spec/version]
  accepted:
  - name: a long one
    create: {.: 4.100.100, /spec/cruiseControl: null}
  refused:
  - name: a name that is longer than any version
    create: {.: '4.3.1-{{repeat 11 "0"}}'}

- rule: type
  at: [/spec/version]
  accepted:
  - name: a string
    create: {.: 4.3.0}
  refused:
  - name: a number
    create: {.: 4.3}

- rule: maxLength
  at: [/spec/image]
  accepted:
  - name: a name of 512 characters
    create: {.: '{{repeat 512 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 513 "a"}}'}

- rule: certificateAuthority needs either secretName
  at: [/spec/certificateAuthority]
  accepted:
  - name: a Secret
    create: {.: {secretName: my-ca}}
  - name: an issuer
    create: {.: {issuerRef: {name: company}}}
  - name: an issuer in place of a Secret
    create: {.: {secretName: my-ca}}
    update: {.: {issuerRef: {name: company}}}
  refused:
  - name: neither
    create: {.: {}}
  - name: both
    create: {.: {secretName: my-ca, issuerRef: {name: company}}}

- rule: required
  at: [/spec/certificateAuthority/issuerRef/name]
  accepted:
  - name: a value
    create: {/spec/certificateAuthority: {issuerRef: {name: company}}}
  refused:
  - name: none
    create: {/spec/certificateAuthority: {issuerRef: {kind: ClusterIssuer}}}

- rule: minLength
  at: [/spec/certificateAuthority/secretName]
  accepted:
  - name: one letter
    create: {.: a}
  refused:
  - name: an empty name
    create: {.: ""}

- rule: minLength
  at: [/spec/certificateAuthority/issuerRef/name]
  accepted:
  - name: one letter
    create: {/spec/certificateAuthority: {issuerRef: {name: a}}}
  refused:
  - name: an empty name
    create: {/spec/certificateAuthority: {issuerRef: {name: ""}}}

- rule: minLength
  at: [/spec/certificateAuthority/issuerRef/kind]
  accepted:
  - name: one letter
    create: {/spec/certificateAuthority: {issuerRef: {name: a, kind: A}}}
  refused:
  - name: an empty kind
    create: {/spec/certificateAuthority: {issuerRef: {name: a, kind: ""}}}

- rule: minLength
  at: [/spec/certificateAuthority/issuerRef/group]
  accepted:
  - name: one letter
    create: {/spec/certificateAuthority: {issuerRef: {name: a, group: a}}}
  refused:
  - name: an empty group
    create: {/spec/certificateAuthority: {issuerRef: {name: a, group: ""}}}

- rule: maxLength
  at: [/spec/certificateAuthority/issuerRef/name]
  accepted:
  - name: the longest that Kubernetes allows
    create: {/spec/certificateAuthority: {issuerRef: {name: '{{repeat 253 "a"}}'}}}
  refused:
  - name: one more
    create: {/spec/certificateAuthority: {issuerRef: {name: '{{repeat 254 "a"}}'}}}

- rule: maxLength
  at: [/spec/certificateAuthority/issuerRef/kind]
  accepted:
  - name: the longest that Kubernetes allows
    create: {/spec/certificateAuthority: {issuerRef: {name: a, kind: '{{repeat 63 "a"}}'}}}
  refused:
  - name: one more
    create: {/spec/certificateAuthority: {issuerRef: {name: a, kind: '{{repeat 64 "a"}}'}}}

- rule: maxLength
  at: [/spec/certificateAuthority/issuerRef/group]
  accepted:
  - name: the longest that Kubernetes allows
    create: {/spec/certificateAuthority: {issuerRef: {name: a, group: '{{repeat 253 "a"}}'}}}
  refused:
  - name: one more
    create: {/spec/certificateAuthority: {issuerRef: {name: a, group: '{{repeat 254 "a"}}'}}}

- rule: maxLength
  at: [/spec/certificateAuthority/secretName]
  accepted:
  - name: the longest that Kubernetes allows
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: enum
  at: [/spec/imagePullPolicy]
  accepted:
  - name: Never
    create: {.: Never}
  refused:
  - name: something else
    create: {.: Sometimes}
    says: '"Always", "IfNotPresent", "Never"'

- rule: maxItems
  at: [/spec/imagePullSecrets]
  accepted:
  - name: sixteen
    create: {.: [{{range $i, $_ := until 16}}{name: s{{$i}}}, {{end}}]}
  refused:
  - name: seventeen
    create: {.: [{{range $i, $_ := until 17}}{name: s{{$i}}}, {{end}}]}

- rule: unique
  at: [/spec/imagePullSecrets]
  accepted:
  - name: two secrets
    create: {.: [{name: a}, {name: b}]}
  refused:
  - name: one secret twice
    create: {.: [{name: a}, {name: a}]}

- rule: enum
  at: [/spec/spreading]
  accepted:
  - {name: Preferred, create: {.: Preferred}}
  refused:
  - {name: the word of the scheduler, create: {.: DoNotSchedule}, says: '"Required", "Preferred"'}

- rule: enum
  at: [/spec/volumeDeletionPolicy]
  accepted:
  - name: Delete
    create: {.: Delete}
  - name: another policy later
    update: {.: Delete}
  refused:
  - name: something else
    create: {.: Recycle}
    says: '"Retain", "Delete"'

- rule: maxLength
  at: [/spec/rackAwareness/nodeLabel]
  accepted:
  - name: the longest that Kubernetes allows
    create: {.: '{{repeat 253 "a"}}/b{{repeat 61 "a"}}c'}
  refused:
  - name: a longer one
    create: {.: '{{repeat 253 "a"}}/b{{repeat 62 "a"}}c'}

- rule: nodeLabel must be the key of a label
  at: [/spec/rackAwareness/nodeLabel]
  accepted:
  - name: the usual one
    create: {.: topology.kubernetes.io/zone}
  - name: one without a prefix
    create: {.: rack}
  refused:
  - name: none
    create: {.: ""}
  - name: a label with its value
    create: {.: rack=a}
  - name: a path
    create: {.: topology/kubernetes/zone}

- rule: unknown
  at: [/spec, /spec/nodes/1, /spec/nodeGroups/1, /spec/listeners/0]
  accepted:
  - name: the known fields
  refused:
  - name: a field that is mistyped
    create: {podtemplate: {}}
    says: podtemplate

- rule: type
  at: [/spec/podTemplate, /spec/nodeGroups/1/podTemplate, /spec/nodes/0/podTemplate]
  accepted:
  - name: whatever a Pod can have
    create: {.: {metadata: {labels: {a: b}}, spec: {priorityClassName: high, tolerations: [{operator: Exists}]}}}
  refused:
  - name: a string
    create: {.: high}
    says: object

- rule: metadataVersionDelay must be a duration
  at: [/spec/metadataVersionDelay]
  accepted:
  - name: a week
    create: {.: 168h}
  refused:
  - name: days
    create: {.: 7d}

- rule: maxLength
  at: [/spec/metadataVersionDelay]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 10 "1s"}}'}
  refused:
  - name: 22 characters
    create: {.: '{{repeat 11 "1s"}}'}
