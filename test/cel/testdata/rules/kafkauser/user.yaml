# The cluster, the authentication and the credentials of a user.

- rule: metadata.name must have at most 63 characters
  at: [""]
  accepted:
  - name: 63
    create: {/metadata/name: '{{repeat 63 "a"}}'}
  refused:
  - name: 64
    create: {/metadata/name: '{{repeat 64 "a"}}'}

- rule: required
  at: [/spec]
  accepted:
  - name: a spec
  refused:
  - name: none
    create: {.: null}

- rule: required
  at: [/spec/clusterRef, /spec/clusterRef/name, /spec/authentication/type]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minLength
  at: [/spec/clusterRef/name]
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
  - name: the same namespace
    create: {.: null}
  refused:
  - name: 64
    create: {.: '{{repeat 64 "a"}}'}

- rule: a user cannot move to another cluster
  at: [""]
  accepted:
  - name: the same
    update: {spec/clusterRef/name: orders}
  refused:
  - name: another name
    update: {spec/clusterRef/name: other}
  - name: another namespace
    update: {spec/clusterRef/namespace: other}

- rule: only credentials that Koperator makes are rotated
  at: [/spec]
  accepted:
  - name: a certificate, by default
    create: {authentication: null}
  - name: a supplied password that ends the overlap of a generated one
    create: {rotation: {overlapDays: 0}, authentication/password: {secretName: vault}}
  - name: a password of one's own that is not rotated
    create: {rotation: null, authentication/password: {secretName: vault}}
  refused:
  - name: a password of one's own
    create: {authentication/password: {secretName: vault}}
  - name: no credentials
    create: {authentication/type: None}

- rule: enum
  at: [/spec/authentication/type]
  accepted:
  - name: a certificate
    create: {.: TLS}
  - name: nothing of ours
    create: {.: None, /spec/rotation: null}
  refused:
  - name: something that Kafka has, but users have not
    create: {.: OAuth}

- rule: only a user with type SCRAM has a password
  at: [/spec/authentication]
  accepted:
  - name: SCRAM
    create: {password: {secretName: vault, key: kafka}, /spec/rotation: null}
  refused:
  - name: TLS
    create: {type: TLS, password: {secretName: vault}, /spec/rotation: null}

- rule: Koperator issues certificates only for the name NAMESPACE.NAME
  at: [/spec/authentication]
  accepted:
  - name: an identity from elsewhere
    create: {type: None, principal: CN=billing, /spec/rotation: null}
  - name: an existing SCRAM user
    create: {type: SCRAM, principal: billing, password: {secretName: vault}, /spec/rotation: null}
  refused:
  - name: a certificate for somebody else
    create: {type: TLS, principal: CN=admin}

- rule: maxLength
  at: [/spec/authentication/listener]
  accepted:
  - name: 15
    create: {.: '{{repeat 15 "a"}}'}
  refused:
  - name: 16
    create: {.: '{{repeat 16 "a"}}'}

- rule: required
  at: [/spec/authentication/password/secretName]
  accepted:
  - name: a name
    create: {.: vault, /spec/rotation: null}
  refused:
  - name: none
    create: {/spec/authentication/password: {key: a}, /spec/rotation: null}

- rule: minLength
  at: [/spec/authentication/password/secretName]
  accepted:
  - name: one character
    create: {.: a, /spec/rotation: null}
  refused:
  - name: nothing
    create: {.: "", /spec/rotation: null}

- rule: maxLength
  at: [/spec/authentication/password/secretName, /spec/authentication/password/key]
  accepted:
  - name: 253
    create: {/spec/authentication/password: {secretName: a}, .: '{{repeat 253 "a"}}', /spec/rotation: null}
  refused:
  - name: 254
    create: {/spec/authentication/password: {secretName: a}, .: '{{repeat 254 "a"}}', /spec/rotation: null}

- rule: maxLength
  at: [/spec/authentication/principal]
  accepted:
  - name: 512
    create: {.: '{{repeat 512 "a"}}', /spec/authentication/type: None, /spec/rotation: null}
  refused:
  - name: 513
    create: {.: '{{repeat 513 "a"}}', /spec/authentication/type: None, /spec/rotation: null}

- rule: principal must be the name of one user
  at: [/spec/authentication/principal]
  accepted:
  - name: everybody without authentication
    create: {.: ANONYMOUS, /spec/authentication/type: None, /spec/rotation: null}
  refused:
  - name: everybody
    create: {.: '*', /spec/authentication/type: None, /spec/rotation: null}
  - name: one of Koperator's own names, which begin with a blank
    create: {.: ' koperator-node', /spec/authentication/type: None, /spec/rotation: null}
  - name: as Kafka writes it
    create: {.: 'User:ANONYMOUS', /spec/authentication/type: None, /spec/rotation: null}

- rule: set everyDays to rotate on a schedule
  at: [/spec/rotation]
  accepted:
  - name: no schedule
    create: {everyDays: null, overlapDays: 0}
  refused:
  - name: empty
    create: {everyDays: null, overlapDays: null}

- rule: overlapDays must be smaller than everyDays
  at: [/spec/rotation]
  accepted:
  - name: smaller
    create: {everyDays: 7, overlapDays: 6}
  - name: none
    create: {everyDays: 1, overlapDays: null}
  refused:
  - name: as many
    create: {everyDays: 7, overlapDays: 7}

- rule: minimum
  at: [/spec/rotation/everyDays]
  accepted:
  - name: 1
    create: {.: 1, /spec/rotation/overlapDays: 0}
  refused:
  - name: 0
    create: {.: 0}

- rule: minimum
  at: [/spec/rotation/overlapDays]
  accepted:
  - name: 0
    create: {.: 0}
  refused:
  - name: -1
    create: {.: -1}

- rule: maximum
  at: [/spec/rotation/everyDays]
  accepted:
  - name: a year
    create: {.: 365}
  refused:
  - name: more
    create: {.: 366}

- rule: maximum
  at: [/spec/rotation/overlapDays]
  accepted:
  - name: 364
    create: {.: 364, /spec/rotation/everyDays: 365}
  refused:
  - name: 365
    create: {.: 365, /spec/rotation/everyDays: 365}

- rule: maxLength
  at: [/spec/secretName]
  accepted:
  - name: 253
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {.: '{{repeat 254 "a"}}'}

- rule: secretName must be a name for a Secret
  at: [/spec/secretName]
  accepted:
  - name: dots and hyphens
    create: {.: billing-kafka.v2}
  refused:
  - name: upper case
    create: {.: Billing}

- rule: the principal of a user cannot change
  at: [/spec]
  accepted:
  - name: another authentication
    update: {authentication/type: TLS}
  - name: the default authentication
    update: {authentication: null}
  refused:
  - name: a principal where there was none
    update: {authentication: {type: None, principal: ANONYMOUS}, rotation: null}
  - name: another principal
    create: {authentication: {type: None, principal: ANONYMOUS}, rotation: null}
    update: {authentication/principal: CN=billing}

- rule: enum
  at: [/spec/authentication/mechanism]
  accepted:
  - name: SCRAM-SHA-256
    create: {.: SCRAM-SHA-256, /spec/rotation: null}
  refused:
  - name: Strimzi's spelling
    create: {.: scram-sha-512, /spec/rotation: null}
    says: SCRAM-SHA-512

- rule: only a user with type SCRAM has a mechanism
  at: [/spec/authentication]
  accepted:
  - name: SCRAM
    create: {mechanism: SCRAM-SHA-512, /spec/rotation: null}
  refused:
  - name: TLS
    create: {type: TLS, mechanism: SCRAM-SHA-512, /spec/rotation: null}

- rule: with a fixed mechanism
  at: [/spec]
  accepted:
  - name: no overlap
    create: {authentication/mechanism: SCRAM-SHA-512, rotation/overlapDays: 0}
  refused:
  - name: an overlap
    create: {authentication/mechanism: SCRAM-SHA-512}
  - name: the default overlap
    create: {authentication/mechanism: SCRAM-SHA-512, rotation/overlapDays: null}
