# What is restored. The destination shares the cases of a KafkaBackup.

- rule: required
  at: [/spec, /spec/clusterRef, /spec/clusterRef/name, /spec/from]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: a restore cannot move
  at: [""]
  accepted:
  - name: another time
    update: {/spec/time: "2027-03-01T14:05:00Z"}
  refused:
  - name: another cluster
    update: {spec/clusterRef/name: other}

- rule: minLength
  at: [/spec/clusterRef/name]
  accepted:
  - name: one letter
    create: {.: a}
  refused:
  - name: empty
    create: {.: ""}

- rule: maxLength
  at: [/spec/clusterRef/name]
  accepted:
  - name: 253
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {.: '{{repeat 254 "a"}}'}

- rule: set either backupName
  at: [/spec/from]
  accepted:
  - name: a KafkaBackup
    create: {destination: null, backupName: orders}
  refused:
  - name: neither
    create: {destination: null}
  - name: both
    create: {backupName: orders}

- rule: minLength
  at: [/spec/from/backupName]
  accepted:
  - name: one letter
    create: {/spec/from: {backupName: a}}
  refused:
  - name: empty
    create: {/spec/from: {backupName: ""}}

- rule: maxLength
  at: [/spec/from/backupName]
  accepted:
  - name: 48
    create: {/spec/from: {backupName: '{{repeat 48 "a"}}'}}
  refused:
  - name: 49
    create: {/spec/from: {backupName: '{{repeat 49 "a"}}'}}

- rule: time must be
  at: [/spec/time]
  accepted:
  - name: UTC
    create: {.: "2027-03-01T14:05:00Z"}
  - name: an offset and a fraction
    create: {.: "2027-03-01T15:05:00.5+01:00"}
  refused:
  - name: no zone
    create: {.: "2027-03-01T14:05:00"}
  - name: the day before the month
    create: {.: "2027-13-03T08:00:00Z"}
  - name: a date
    create: {.: "2027-03-01"}
  - name: an unset variable
    create: {.: ""}
  - name: a zero time
    create: {.: "0001-01-01T00:00:00Z"}

- rule: maxLength
  at: [/spec/time]
  accepted:
  - name: 40
    create: {.: '2027-03-01T14:05:00.{{repeat 19 "0"}}Z'}
  refused:
  - name: 41
    create: {.: '2027-03-01T14:05:00.{{repeat 20 "0"}}Z'}

- rule: maxLength
  at: [/spec/topic]
  accepted:
  - name: 249
    create: {.: '{{repeat 249 "a"}}'}
  refused:
  - name: 250
    create: {.: '{{repeat 250 "a"}}'}

- rule: name one topic
  at: [/spec/topic]
  accepted:
  - name: a name
    create: {.: Pay_ments.v-2}
  refused:
  - name: a pattern
    create: {.: "pay*"}
  - name: an unset variable
    create: {.: ""}

- rule: maxLength
  at: [/spec/into]
  accepted:
  - name: 249
    create: {/spec/topic: a, .: '{{repeat 249 "a"}}'}
  refused:
  - name: 250
    create: {/spec/topic: a, .: '{{repeat 250 "a"}}'}

- rule: name one topic
  at: [/spec/into]
  accepted:
  - name: a name
    create: {/spec/topic: a, .: Pay_ments.v-2}
  refused:
  - name: a pattern
    create: {/spec/topic: a, .: "pay*"}
  - name: an unset variable
    create: {/spec/topic: a, .: ""}

- rule: maxLength
  at: [/spec/excludeTopics/0]
  accepted:
  - name: 249
    create: {/spec/excludeTopics: ['{{repeat 249 "a"}}']}
  refused:
  - name: 250
    create: {/spec/excludeTopics: ['{{repeat 250 "a"}}']}

- rule: name one topic
  at: [/spec/excludeTopics/0]
  accepted:
  - name: a name
    create: {/spec/excludeTopics: [Pay_ments.v-2]}
  refused:
  - name: a pattern
    create: {/spec/excludeTopics: ["pay*"]}
  - name: an unset variable
    create: {/spec/excludeTopics: [""]}

- rule: into needs topic
  at: [/spec]
  accepted:
  - name: both
    create: {topic: a, into: b}
  refused:
  - name: only into
    create: {into: b}

- rule: excludeTopics and allowEmpty
  at: [/spec]
  accepted:
  - name: a cluster
    create: {excludeTopics: [a], allowEmpty: true}
  refused:
  - name: excludeTopics
    create: {topic: a, excludeTopics: [b]}
  - name: allowEmpty
    create: {topic: a, allowEmpty: true}

- rule: a restore cannot change
  at: [/spec]
  accepted:
  - name: an exclusion
    update: {excludeTopics: [a]}
  refused:
  - name: a topic
    update: {topic: a}

- rule: unique
  at: [/spec/excludeTopics]
  accepted:
  - name: two
    create: {.: [a, b]}
  refused:
  - name: twice
    create: {.: [a, a]}

- rule: maxLength
  at: [/spec/approvedPlan]
  accepted:
  - name: 32
    create: {.: '{{repeat 32 "a"}}'}
  refused:
  - name: 33
    create: {.: '{{repeat 33 "a"}}'}

- rule: maxLength
  at: [/spec/image]
  accepted:
  - name: 512
    create: {.: '{{repeat 512 "a"}}'}
  refused:
  - name: 513
    create: {.: '{{repeat 513 "a"}}'}

- rule: maxItems
  at: [/spec/excludeTopics]
  accepted:
  - name: 1000
    create: {.: [{{range $i, $_ := until 1000}}t{{$i}}, {{end}}]}
  refused:
  - name: 1001
    create: {.: [{{range $i, $_ := until 1001}}t{{$i}}, {{end}}]}

- rule: minimum
  at: [/spec/maxCheckpointAgeMinutes]
  accepted:
  - name: 1
    create: {.: 1}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/maxCheckpointAgeMinutes]
  accepted:
  - name: 527040
    create: {.: 527040}
  refused:
  - name: 527041
    create: {.: 527041}

- rule: set either topic or topics
  at: [/spec]
  accepted:
  - name: topics
    create: {topics: [a, b]}
  refused:
  - name: both
    create: {topic: a, topics: [b]}

- rule: minItems
  at: [/spec/topics]
  accepted:
  - name: one
    create: {.: [a]}
  refused:
  - name: none
    create: {.: []}

- rule: maxItems
  at: [/spec/topics]
  accepted:
  - name: 100
    create: {.: [{{range $i, $_ := until 100}}t{{$i}}, {{end}}]}
  refused:
  - name: 101
    create: {.: [{{range $i, $_ := until 101}}t{{$i}}, {{end}}]}

- rule: unique
  at: [/spec/topics]
  accepted:
  - name: two
    create: {.: [a, b]}
  refused:
  - name: one twice
    create: {.: [a, a]}

- rule: maxLength
  at: [/spec/topics/0]
  accepted:
  - name: 249
    create: {/spec/topics: ['{{repeat 249 "a"}}']}
  refused:
  - name: 250
    create: {/spec/topics: ['{{repeat 250 "a"}}']}

- rule: name one topic
  at: [/spec/topics/0]
  accepted:
  - name: a name
    create: {/spec/topics: [a.b]}
  refused:
  - name: a pattern
    create: {/spec/topics: [a.*]}
