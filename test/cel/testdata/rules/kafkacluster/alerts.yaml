# What alerts may change.

- rule: enum
  at: [/spec/alerts/mode]
  accepted:
  - name: Manual
    create: {.: Manual}
  refused:
  - name: another
    create: {.: Always}

- rule: required
  at: [/spec/alerts/upScale/maxBrokers, /spec/alerts/downScale/minBrokers, /spec/alerts/addPvc/maxVolumes, /spec/alerts/resizePvc/maxSize, /spec/alerts/addPvc/maxSize, /spec/alerts/actions/0/name]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: minimum
  at: [/spec/alerts/upScale/maxBrokers, /spec/alerts/downScale/minBrokers, /spec/alerts/addPvc/maxVolumes, /spec/alerts/maxChangesPerDay]
  accepted:
  - name: the least
    create: {.: 1}
  refused:
  - name: less
    create: {.: 0}

- rule: maximum
  at: [/spec/alerts/upScale/maxBrokers, /spec/alerts/downScale/minBrokers, /spec/alerts/addPvc/maxVolumes, /spec/alerts/maxChangesPerDay]
  accepted:
  - name: the most
    create: {.: 1000}
  refused:
  - name: more
    create: {.: 1001}

- rule: must be a number of bytes
  at: [/spec/alerts/resizePvc/maxSize, /spec/alerts/addPvc/maxSize, /spec/alerts/resources/maxMemory]
  accepted:
  - name: a size
    create: {.: 1.5Ti}
  refused:
  - name: no unit
    create: {.: "10"}
  - name: half a byte
    create: {.: 500m}
  - name: zero
    create: {.: '0'}
  - name: a word
    create: {.: large}
  - name: an exponent
    create: {.: '1e99999999'}

- rule: maxLength
  at: [/spec/alerts/resizePvc/maxSize, /spec/alerts/addPvc/maxSize, /spec/alerts/resources/maxMemory]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 20 "1"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 21 "1"}}'}

- rule: must be a number of cores
  at: [/spec/alerts/resources/maxCPU]
  accepted:
  - name: a number
    create: {.: 4}
  - name: millicores
    create: {.: 1500m}
  refused:
  - name: zero
    create: {.: 0}
  - name: an exponent
    create: {.: '1e99999999'}

- rule: maxLength
  at: [/spec/alerts/resources/maxCPU]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 20 "1"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 21 "1"}}'}

- rule: maxLength
  at: [/spec/alerts/upScale/group, /spec/alerts/actions/0/name]
  accepted:
  - name: 40 characters
    create: {.: '{{repeat 40 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 41 "a"}}'}

- rule: must be a duration
  at: [/spec/alerts/cooldown, /spec/alerts/stabilizationWindow]
  accepted:
  - name: a day
    create: {.: 24h}
  - name: none
    create: {.: 0s}
  refused:
  - name: more
    create: {.: 24h1s}
  - name: days
    create: {.: 1d}

- rule: maxLength
  at: [/spec/alerts/cooldown, /spec/alerts/stabilizationWindow]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 10 "1s"}}'}
  refused:
  - name: more
    create: {.: '{{repeat 11 "1s"}}'}

- rule: maxItems
  at: [/spec/alerts/actions]
  accepted:
  - name: the most
    create: {.: [{{range $i, $_ := until 32}}{name: a{{$i}}, job: {}}, {{end}}]}
  refused:
  - name: one more
    create: {.: [{{range $i, $_ := until 33}}{name: a{{$i}}, job: {}}, {{end}}]}

- rule: unique
  at: [/spec/alerts/actions]
  accepted:
  - name: another name
    create: {'-': {name: dump, job: {}}}
  refused:
  - name: the same name
    create: {'-': {name: demote, job: {}}}

- rule: an action needs exactly one
  at: [/spec/alerts/actions/0]
  accepted:
  - name: one
  refused:
  - name: none
    create: {operation: null}
  - name: two
    create: {job: {}}

- rule: the name of an action
  at: [/spec/alerts/actions/0/name]
  accepted:
  - name: a word
    create: {.: demoteBroker}
  refused:
  - name: a built-in command
    create: {.: upScale}
  - name: two words
    create: {.: demote broker}

- rule: minimum
  at: [/spec/alerts/stopBroker/maxBrokers]
  accepted:
  - name: the least
    create: {/spec/alerts/stopBroker: {maxBrokers: 1}}
  refused:
  - name: less
    create: {/spec/alerts/stopBroker: {maxBrokers: 0}}

- rule: maximum
  at: [/spec/alerts/stopBroker/maxBrokers]
  accepted:
  - name: the most
    create: {/spec/alerts/stopBroker: {maxBrokers: 1000}}
  refused:
  - name: more
    create: {/spec/alerts/stopBroker: {maxBrokers: 1001}}

- rule: must be a duration of at least 1m
  at: [/spec/alerts/stopBroker/duration]
  accepted:
  - name: a minute
    create: {/spec/alerts/stopBroker: {duration: 1m}}
  refused:
  - name: less
    create: {/spec/alerts/stopBroker: {duration: 59s}}
  - name: days
    create: {/spec/alerts/stopBroker: {duration: 1d}}

- rule: maxLength
  at: [/spec/alerts/stopBroker/duration]
  accepted:
  - name: 20 characters
    create: {/spec/alerts/stopBroker: {duration: '{{repeat 10 "1m"}}'}}
  refused:
  - name: more
    create: {/spec/alerts/stopBroker: {duration: '{{repeat 11 "1m"}}'}}
