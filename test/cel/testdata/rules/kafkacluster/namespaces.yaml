# spec.allowedNamespaces

{{define "first"}}/spec/allowedNamespaces: [{selector: {matchLabels: {team: payments}}, owns: [payments.], reads: [shared.]}]{{end}}

- rule: maxItems
  at: [/spec/allowedNamespaces]
  accepted:
  - name: 512
    create: {.: [{{range $i, $_ := until 512}}{selector: {}, owns: [t{{$i}}.]}, {{end}}]}
  refused:
  - name: 513
    create: {.: [{{range $i, $_ := until 513}}{selector: {}, owns: [t{{$i}}.]}, {{end}}]}

- rule: required
  at: [/spec/allowedNamespaces/0/selector]
  accepted:
  - name: every namespace
    create: { {{template "first"}}, .: {} }
  refused:
  - name: none
    create: { {{template "first"}}, .: null }

- rule: these namespaces could do nothing
  at: [/spec/allowedNamespaces/0]
  accepted:
  - name: only reading
    create: { {{template "first"}}, owns: null }
  refused:
  - name: nothing
    create: { {{template "first"}}, owns: null, reads: null }

- rule: maxItems
  at: [/spec/allowedNamespaces/0/owns, /spec/allowedNamespaces/0/reads]
  accepted:
  - name: 16
    create: { {{template "first"}}, .: [{{range $i, $_ := until 16}}t{{$i}}., {{end}}] }
  refused:
  - name: 17
    create: { {{template "first"}}, .: [{{range $i, $_ := until 17}}t{{$i}}., {{end}}] }

- rule: unique
  at: [/spec/allowedNamespaces/0/owns, /spec/allowedNamespaces/0/reads]
  accepted:
  - name: two
    create: { {{template "first"}}, .: [a., b.] }
  refused:
  - name: one twice
    create: { {{template "first"}}, .: [a., a.] }

- rule: maxLength
  at: [/spec/allowedNamespaces/0/owns/0, /spec/allowedNamespaces/0/reads/0]
  accepted:
  - name: 249
    create: { {{template "first"}}, .: '{{repeat 248 "a"}}.' }
  refused:
  - name: 250
    create: { {{template "first"}}, .: '{{repeat 249 "a"}}.' }

- rule: pattern
  at: [/spec/allowedNamespaces/0/owns/0, /spec/allowedNamespaces/0/reads/0]
  accepted:
  - name: everything that topics can begin with
    create: { {{template "first"}}, .: com.Acme_1- }
  refused:
  - name: an asterisk
    create: { {{template "first"}}, .: 'payments.*.' }

- rule: a prefix must end with
  at: [/spec/allowedNamespaces/0/owns/0, /spec/allowedNamespaces/0/reads/0]
  accepted:
  - name: a hyphen
    create: { {{template "first"}}, .: payments- }
  refused:
  - name: the beginning of other names
    create: { {{template "first"}}, .: payments }
  - name: nothing
    create: { {{template "first"}}, .: "" }

- rule: maxProperties
  at: [/spec/allowedNamespaces/0/selector/matchLabels]
  accepted:
  - name: 16
    create: { {{template "first"}}, .: { {{range $i, $_ := until 16}}l{{$i}}: a, {{end}} } }
  refused:
  - name: 17
    create: { {{template "first"}}, .: { {{range $i, $_ := until 17}}l{{$i}}: a, {{end}} } }

- rule: maxLength
  at: [/spec/allowedNamespaces/0/selector/matchLabels/team]
  accepted:
  - name: 63
    create: { {{template "first"}}, .: '{{repeat 63 "a"}}' }
  refused:
  - name: 64
    create: { {{template "first"}}, .: '{{repeat 64 "a"}}' }

- rule: minimum
  at: [/spec/allowedNamespaces/0/maxPartitions]
  accepted:
  - name: one
    create: { {{template "first"}}, .: 1 }
  refused:
  - name: none
    create: { {{template "first"}}, .: 0 }

- rule: maximum
  at: [/spec/allowedNamespaces/0/maxPartitions]
  accepted:
  - name: a million
    create: { {{template "first"}}, .: 1000000 }
  refused:
  - name: one more
    create: { {{template "first"}}, .: 1000001 }

- rule: producerByteRate must be a quantity
  at: [/spec/allowedNamespaces/0/defaultQuotas/producerByteRate, /spec/allowedNamespaces/0/maxQuotas/producerByteRate]
  accepted:
  - name: the least
    create: { {{template "first"}}, .: 1Ki }
  refused:
  - name: megabytes without a unit
    create: { {{template "first"}}, .: "50" }

- rule: consumerByteRate must be a quantity
  at: [/spec/allowedNamespaces/0/defaultQuotas/consumerByteRate, /spec/allowedNamespaces/0/maxQuotas/consumerByteRate]
  accepted:
  - name: the least
    create: { {{template "first"}}, .: 1Ki }
  refused:
  - name: megabytes without a unit
    create: { {{template "first"}}, .: "50" }

- rule: maxLength
  at: [/spec/allowedNamespaces/0/defaultQuotas/producerByteRate, /spec/allowedNamespaces/0/defaultQuotas/consumerByteRate, /spec/allowedNamespaces/0/maxQuotas/producerByteRate, /spec/allowedNamespaces/0/maxQuotas/consumerByteRate, /spec/allowedNamespaces/0/maxStorage]
  accepted:
  - name: 15 digits
    create: { {{template "first"}}, .: '{{repeat 15 "1"}}' }
  refused:
  - name: 21 digits
    create: { {{template "first"}}, .: '{{repeat 21 "1"}}' }

- rule: minimum
  at: [/spec/allowedNamespaces/0/defaultQuotas/requestPercentage, /spec/allowedNamespaces/0/defaultQuotas/controllerMutationRate, /spec/allowedNamespaces/0/maxQuotas/requestPercentage, /spec/allowedNamespaces/0/maxQuotas/controllerMutationRate, /spec/allowedNamespaces/0/maxUsers]
  accepted:
  - name: one
    create: { {{template "first"}}, .: 1 }
  refused:
  - name: none
    create: { {{template "first"}}, .: 0 }

- rule: maximum
  at: [/spec/allowedNamespaces/0/defaultQuotas/requestPercentage, /spec/allowedNamespaces/0/defaultQuotas/controllerMutationRate, /spec/allowedNamespaces/0/maxQuotas/requestPercentage, /spec/allowedNamespaces/0/maxQuotas/controllerMutationRate, /spec/allowedNamespaces/0/maxUsers]
  accepted:
  - name: 100000
    create: { {{template "first"}}, .: 100000 }
  refused:
  - name: 100001
    create: { {{template "first"}}, .: 100001 }

- rule: maxStorage must be a quantity
  at: [/spec/allowedNamespaces/0/maxStorage]
  accepted:
  - name: 500Gi
    create: { {{template "first"}}, .: 500Gi }
  - name: decimal
    create: { {{template "first"}}, .: 1.5T }
  - name: a plain number
    create: { {{template "first"}}, .: "1048576" }
  refused:
  - name: gigabytes without a unit
    create: { {{template "first"}}, .: "500" }
  - name: with a B
    create: { {{template "first"}}, .: 500GB }
  - name: milli for mega
    create: { {{template "first"}}, .: 500m }
  - name: too much
    create: { {{template "first"}}, .: 2Pi }

- rule: maxStorage limits the topics
  at: [/spec/allowedNamespaces/0]
  accepted:
  - name: with owns
    create: { {{template "first"}}, maxStorage: 1Gi }
  refused:
  - name: only reading
    create: { {{template "first"}}, maxStorage: 1Gi, owns: null }
