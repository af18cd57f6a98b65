# spec.authorization, and tls and authentication of listeners

- rule: maxItems
  at: [/spec/authorization/superUsers]
  accepted:
  - name: 64
    create: {.: [{{range $i, $_ := until 64}}"User:u{{$i}}", {{end}}]}
  refused:
  - name: 65
    create: {.: [{{range $i, $_ := until 65}}"User:u{{$i}}", {{end}}]}

- rule: unique
  at: [/spec/authorization/superUsers]
  accepted:
  - name: two
    create: {.: [User:a, User:b]}
  refused:
  - name: one twice
    create: {.: [User:a, User:a]}

- rule: maxLength
  at: [/spec/authorization/superUsers/0]
  accepted:
  - name: 300 characters
    create: {.: 'User:{{repeat 295 "a"}}'}
  refused:
  - name: one more
    create: {.: 'User:{{repeat 296 "a"}}'}

- rule: a principal is User:NAME
  at: [/spec/authorization/superUsers/0]
  accepted:
  - name: a KafkaUser
    create: {.: User:payments.admin}
  - name: the subject of a certificate
    create: {.: "User:CN=boss,O=shop"}
  refused:
  - name: without its type
    create: {.: payments.admin}
  - name: two in one
    create: {.: User:a;User:b}
  - name: one that could be Koperator's own
    create: {.: "User: koperator-cruise-control"}

- rule: a listener with external needs TLS
  at: [/spec/listeners/2]
  accepted:
  - name: a certificate of one's own
    create: {tls: {certificate: {secretName: mine}}}
  refused:
  - name: plain text
    create: {tls: {enabled: false}}

- rule: type TLS needs encryption
  at: [/spec/listeners/1]
  accepted:
  - name: with encryption
    create: {authentication: {type: TLS}}
  - name: plain text without authentication
    create: {tls: {enabled: false}}
  refused:
  - name: plain text
    create: {tls: {enabled: false}, authentication: {type: TLS}}

- rule: types OAuth and Custom need encryption
  at: [/spec/listeners/1]
  accepted:
  - name: SCRAM, whose password nobody can read on the way
    create: {tls: {enabled: false}, authentication: {type: SCRAM}}
  refused:
  - name: tokens in plain text
    create: {tls: {enabled: false}, authentication: {type: OAuth, oauth: {issuer: i, audience: a, jwksURL: https://idp/}}}
  - name: a mechanism that may send passwords
    create: {tls: {enabled: false}, authentication: {type: Custom, custom: {saslMechanism: PLAIN, callbackHandlerClass: a.B}}}

- rule: a listener without encryption has no certificate
  at: [/spec/listeners/1/tls]
  accepted:
  - name: with encryption
    create: {.: {enabled: true, certificate: {secretName: mine}}}
  refused:
  - name: plain text
    create: {.: {enabled: false, certificate: {secretName: mine}}}

- rule: required
  at:
  - /spec/listeners/4/tls/certificate/secretName
  - /spec/listeners/4/authentication/type
  - /spec/listeners/4/authentication/oauth/issuer
  - /spec/listeners/4/authentication/oauth/audience
  - /spec/listeners/4/authentication/oauth/jwksURL
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minLength
  at:
  - /spec/listeners/4/tls/certificate/secretName
  - /spec/listeners/4/authentication/oauth/issuer
  - /spec/listeners/4/authentication/oauth/audience
  accepted:
  - name: one character
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/listeners/4/tls/certificate/secretName]
  accepted:
  - name: 253 characters
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: maxLength
  at: [/spec/listeners/4/authentication/oauth/issuer, /spec/listeners/4/authentication/oauth/audience]
  accepted:
  - name: 500 characters
    create: {.: '{{repeat 500 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 501 "a"}}'}

- rule: maxLength
  at: [/spec/listeners/4/authentication/oauth/jwksURL]
  accepted:
  - name: 500 characters
    create: {.: 'https://idp/{{repeat 488 "a"}}'}
  refused:
  - name: one more
    create: {.: 'https://idp/{{repeat 489 "a"}}'}

- rule: jwksURL must begin with https://
  at: [/spec/listeners/4/authentication/oauth/jwksURL]
  accepted:
  - name: another port
    create: {.: https://idp.example.com:8443/keys}
  refused:
  - name: without TLS
    create: {.: http://idp.example.com/keys}
  - name: a file
    create: {.: file:///etc/passwd}
  - name: no address
    create: {.: keys}

- rule: maxLength
  at: [/spec/listeners/4/authentication/oauth/userClaim]
  accepted:
  - name: 100 characters
    create: {.: '{{repeat 100 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 101 "a"}}'}

- rule: userClaim must be the name of a claim
  at: [/spec/listeners/4/authentication/oauth/userClaim]
  accepted:
  - name: with a namespace
    create: {.: https://example.com/user}
  refused:
  - name: with a blank
    create: {.: client id}

- rule: enum
  at: [/spec/listeners/4/authentication/type]
  accepted:
  - name: SCRAM
    create: {/spec/listeners/4/authentication: {type: SCRAM}}
  refused:
  - name: a mechanism
    create: {/spec/listeners/4/authentication: {type: SCRAM-SHA-512}}

- rule: type OAuth needs oauth
  at: [/spec/listeners/4/authentication]
  accepted:
  - name: both
  refused:
  - name: OAuth alone
    create: {oauth: null}
  - name: with another type
    create: {type: SCRAM}

- rule: type Custom needs custom
  at: [/spec/listeners/4/authentication]
  accepted:
  - name: both
    create: {.: {type: Custom, custom: {saslMechanism: PLAIN, callbackHandlerClass: com.example.Login}}}
  refused:
  - name: Custom alone
    create: {.: {type: Custom}}
  - name: with another type
    create: {.: {type: SCRAM, custom: {saslMechanism: PLAIN, callbackHandlerClass: com.example.Login}}}

- rule: custom needs callbackHandlerClass or jaasConfig
  at: [/spec/listeners/5/authentication/custom]
  accepted:
  - name: a class alone
    create: {jaasConfig: null}
  - name: a Secret alone
    create: {callbackHandlerClass: null}
  refused:
  - name: neither
    create: {.: {saslMechanism: PLAIN}}

- rule: OAUTHBEARER needs callbackHandlerClass
  at: [/spec/listeners/5/authentication/custom]
  accepted:
  - name: a class that checks tokens
    create: {saslMechanism: OAUTHBEARER}
  refused:
  - name: a Secret alone
    create: {saslMechanism: OAUTHBEARER, callbackHandlerClass: null}

- rule: saslMechanism cannot change with a jaasConfig
  at: [/spec/listeners/5/authentication/custom]
  accepted:
  - name: without one
    update: {saslMechanism: OAUTHBEARER, jaasConfig: null}
  refused:
  - name: with one
    update: {saslMechanism: GSSAPI}

- rule: GSSAPI needs jaasConfig
  at: [/spec/listeners/5/authentication/custom]
  accepted:
  - name: a Secret
    create: {saslMechanism: GSSAPI, callbackHandlerClass: null}
  refused:
  - name: a class alone
    create: {saslMechanism: GSSAPI, jaasConfig: null}

- rule: required
  at: [/spec/listeners/5/authentication/custom/saslMechanism, /spec/listeners/5/authentication/custom/jaasConfig/secretName]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: maxLength
  at: [/spec/listeners/5/authentication/custom/saslMechanism]
  accepted:
  - name: 20 characters, as in RFC 4422
    create: {.: '{{repeat 20 "A"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 21 "A"}}'}

- rule: saslMechanism has only capital letters
  at: [/spec/listeners/5/authentication/custom/saslMechanism]
  accepted:
  - name: Kerberos
    create: {.: GSSAPI}
  refused:
  - name: in lower case
    create: {.: plain}
  - name: two
    create: {.: 'PLAIN,GSSAPI'}

- rule: passwords with SCRAM need no configuration
  at: [/spec/listeners/5/authentication/custom/saslMechanism]
  accepted:
  - name: PLAIN
    create: {.: PLAIN}
  refused:
  - name: SCRAM
    create: {.: SCRAM-SHA-512}

- rule: maxLength
  at: [/spec/listeners/5/authentication/custom/callbackHandlerClass]
  accepted:
  - name: 300 characters
    create: {.: '{{repeat 300 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 301 "a"}}'}

- rule: callbackHandlerClass must be the full name of a Java class
  at: [/spec/listeners/5/authentication/custom/callbackHandlerClass]
  accepted:
  - name: a nested one
    create: {.: com.example.Login$Handler}
  refused:
  - name: a file
    create: {.: com/example/Login.class}

- rule: minLength
  at: [/spec/listeners/5/authentication/custom/jaasConfig/secretName]
  accepted:
  - name: one character
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/listeners/5/authentication/custom/jaasConfig/secretName, /spec/listeners/5/authentication/custom/jaasConfig/key]
  accepted:
  - name: 253 characters
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: key must be a key of a Secret
  at: [/spec/listeners/5/authentication/custom/jaasConfig/key]
  accepted:
  - name: as in server.properties
    create: {.: sasl.jaas.config}
  refused:
  - name: a path
    create: {.: ../token}
