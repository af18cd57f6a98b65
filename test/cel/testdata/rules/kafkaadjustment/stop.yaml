{{$is := "/spec/rebalance: null, /spec/stop: {nodes: [1], rack: a, duration: 1h}"}}
- rule: stop needs nodes or a rack
  at: [/spec/stop]
  accepted:
  - name: nodes
    create: { {{$is}}, rack: null}
  - name: a rack
    create: { {{$is}}, nodes: null}
  refused:
  - name: neither
    create: { {{$is}}, nodes: null, rack: null}

- rule: a stop cannot change
  at: [/spec/stop]
  accepted:
  - name: the rack's brokers are added
    create: { {{$is}}, nodes: null}
    update: {nodes: [1, 2]}
  - name: the duration as Go writes it
    create: { {{$is}} }
    update: {duration: 1h0m0s}
  refused:
  - name: other nodes
    create: { {{$is}} }
    update: {nodes: [2]}
  - name: another rack
    create: { {{$is}} }
    update: {rack: b}
  - name: no duration
    create: { {{$is}} }
    update: {duration: null}
  - name: more risk
    create: { {{$is}} }
    update: {allowUnprotectedPartitions: true}

- rule: minItems
  at: [/spec/stop/nodes]
  accepted:
  - name: one
    create: { {{$is}} }
  refused:
  - name: none
    create: { {{$is}}, .: []}

- rule: maxItems
  at: [/spec/stop/nodes]
  accepted:
  - name: the most
    create: { {{$is}}, .: [{{range $i, $_ := until 1000}}{{$i}}, {{end}}]}
  refused:
  - name: one more
    create: { {{$is}}, .: [{{range $i, $_ := until 1001}}{{$i}}, {{end}}]}

- rule: unique
  at: [/spec/stop/nodes]
  accepted:
  - name: two nodes
    create: { {{$is}}, .: [1, 2]}
  refused:
  - name: one twice
    create: { {{$is}}, .: [1, 1]}

- rule: minimum
  at: [/spec/stop/nodes/0]
  accepted:
  - name: the least
    create: { {{$is}}, .: 0}
  refused:
  - name: less
    create: { {{$is}}, .: -1}

- rule: maximum
  at: [/spec/stop/nodes/0]
  accepted:
  - name: the most
    create: { {{$is}}, .: 2147483647}
  refused:
  - name: more
    create: { {{$is}}, .: 2147483648}

- rule: minLength
  at: [/spec/stop/rack]
  accepted:
  - name: one character
    create: { {{$is}} }
  refused:
  - name: nothing
    create: { {{$is}}, .: ""}

- rule: maxLength
  at: [/spec/stop/rack]
  accepted:
  - name: 253 characters
    create: { {{$is}}, .: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: { {{$is}}, .: '{{repeat 254 "a"}}'}

- rule: must be a duration of at least 1m
  at: [/spec/stop/duration]
  accepted:
  - name: a minute
    create: { {{$is}}, .: 60s}
  refused:
  - name: less
    create: { {{$is}}, .: 59s}
  - name: days
    create: { {{$is}}, .: 1d}
  - name: no unit
    create: { {{$is}}, .: "90"}

- rule: maxLength
  at: [/spec/stop/duration]
  accepted:
  - name: 20 characters
    create: { {{$is}}, .: '{{repeat 10 "1m"}}'}
  refused:
  - name: more
    create: { {{$is}}, .: '{{repeat 11 "1m"}}'}
