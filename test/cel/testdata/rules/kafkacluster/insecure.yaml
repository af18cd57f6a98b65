# PLAIN users, and the settings that are insecure on purpose

- rule: PLAIN needs TLS
  at: [/spec/listeners/1]
  accepted:
  - name: with TLS
    create: {authentication: {type: SCRAM, plain: {secretName: a}}}
  - name: the risk accepted
    create: {tls: {enabled: false}, authentication: {type: SCRAM, plain: {secretName: a, allowWithoutTLS: true}}}
  refused:
  - name: without TLS
    create: {tls: {enabled: false}, authentication: {type: SCRAM, plain: {secretName: a}}}

- rule: plain adds PLAIN to a SCRAM listener
  at: [/spec/listeners/1/authentication]
  accepted:
  - name: SCRAM
    create: {.: {type: SCRAM, plain: {secretName: a}}}
  refused:
  - name: None
    create: {.: {type: None, plain: {secretName: a}}}

- rule: required
  at: [/spec/listeners/1/authentication/plain/secretName]
  accepted:
  - name: a name
    create: {/spec/listeners/1/authentication/type: SCRAM, .: a}
  refused:
  - name: none
    create: {/spec/listeners/1/authentication/type: SCRAM, .: null}

- rule: minLength
  at: [/spec/listeners/1/authentication/plain/secretName]
  accepted:
  - name: one character
    create: {/spec/listeners/1/authentication/type: SCRAM, .: a}
  refused:
  - name: nothing
    create: {/spec/listeners/1/authentication/type: SCRAM, .: ""}

- rule: maxLength
  at: [/spec/listeners/1/authentication/plain/secretName]
  accepted:
  - name: 253 characters
    create: {/spec/listeners/1/authentication/type: SCRAM, .: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {/spec/listeners/1/authentication/type: SCRAM, .: '{{repeat 254 "a"}}'}

- rule: a listener with external needs TLS
  at: [/spec/listeners/3]
  accepted:
  - name: the risk accepted, and a later edit
    create: {tls: {enabled: false}, external/allowWithoutTLS: true}
    update: {external/accessLog: true}
  refused:
  - name: the risk not accepted
    create: {tls: {enabled: false}}
  - name: mode SNI
    create: {tls: {enabled: false}, external: {domain: open.example.com, allowWithoutTLS: true}}

- rule: allowAll works through ACLs
  at: [/spec/authorization]
  accepted:
  - name: Kafka's authorizer
    create: {allowAll: true}
  - name: an authorizer with ACLs
    create: {allowAll: true, authorizer: {className: a.B, supportsACLs: true}}
  refused:
  - name: an authorizer without ACLs
    create: {allowAll: true, authorizer: {className: a.B}}

- rule: allowAll would leave the previous cluster open
  at: [/spec]
  accepted:
  - name: a cluster that was open
    create: {authorization/allowAll: true, adoption: {quorum: Static, aclsEnforced: false}}
  - name: a finalized adoption
    create: {authorization/allowAll: true, adoption: {quorum: Static, aclsEnforced: true, finalized: true}}
  refused:
  - name: a cluster that enforced ACLs
    create: {authorization/allowAll: true, adoption: {quorum: Static, aclsEnforced: true}}
