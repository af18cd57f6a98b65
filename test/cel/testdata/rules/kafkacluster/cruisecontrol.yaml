# spec.cruiseControl

- rule: the metrics reporter of Cruise Control 2.5.146 and earlier
  at: [/spec]
  accepted:
  - name: Kafka 4.3
    create: {version: 4.3.9}
  - name: Kafka 4.4 without Cruise Control
    create: {version: 4.4.0, cruiseControl: null}
  - name: Kafka 4.4 without the metrics reporter
    create: {version: 4.4.0, cruiseControl/metricsReporter: {enabled: false}}
  - name: Kafka 4.4 with the next Cruise Control
    create: {version: 4.4.0, cruiseControl/version: 2.5.147, cruiseControl/metricsReporter: {type: Plugin}}
  - name: Kafka 4.10 with Cruise Control 2.6
    create: {version: 4.10.0, cruiseControl/version: 2.6.0, cruiseControl/metricsReporter: {type: Plugin}}
  - name: Kafka 4.4 with Cruise Control 2.10
    create: {version: 4.4.0, cruiseControl/version: 2.10.0, cruiseControl/metricsReporter: {type: Plugin}}
  - name: Kafka 4.4 with Cruise Control 3.1
    create: {version: 4.4.0, cruiseControl/version: 3.1.0, cruiseControl/metricsReporter: {type: Plugin}}
  - name: Kafka 4.4 with a four-digit patch release
    create: {version: 4.4.0, cruiseControl/version: 2.5.1000, cruiseControl/metricsReporter: {type: Plugin}}
  - name: Kafka 4.3 with Cruise Control 3.0
    create: {version: 4.3.1, cruiseControl/version: 3.0.4, cruiseControl/metricsReporter: {type: Plugin}}
  - name: an upgrade of Kafka without Cruise Control
    create: {cruiseControl: null}
    update: {version: 4.4.0}
  - name: an upgrade to Kafka 4.4, with the default reporter
    create: {cruiseControl/metricsReporter: {}}
    update: {version: 4.4.0}
  - name: the built-in reporter
    create: {version: 4.4.0, cruiseControl/metricsReporter: {type: BuiltIn}}
  - name: Cruise Control for a cluster that runs Kafka 4.4
    create: {version: 4.4.0, cruiseControl: null}
    update: {cruiseControl: {image: cruise-control}}
  refused:
  - name: an upgrade to Kafka 4.4 with the plugin's jar
    create: {cruiseControl/metricsReporter: {jar: /reporter.jar}}
    update: {version: 4.4.0}
  - name: Kafka 4.10
    create: {version: 4.10.1, cruiseControl/metricsReporter: {type: Plugin}}
{{- range $version := list "2.5.146" "2.5.139" "3.0.4" "2.5.20" "2.4.999"}}
  - name: the plugin of Cruise Control {{$version}}
    create: {version: 4.4.0, cruiseControl/version: {{$version}}, cruiseControl/metricsReporter: {type: Plugin}}
{{- end}}
  - name: the metrics reporter of another image, for an external Cruise Control
    create: {version: 4.4.0, cruiseControl: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}, metricsReporter: {image: reporter}}}

- rule: enum
  at: [/spec/cruiseControl/metricsReporter/type]
  accepted:
  - name: Plugin
    create: {.: Plugin}
  - name: BuiltIn
    create: {.: BuiltIn}
  refused:
  - name: builtin
    create: {.: builtin}

- rule: cruiseControl needs either an image
  at: [/spec/cruiseControl]
  accepted: &sources
  - name: an image
    create: {.: {image: cruise-control}}
  - name: one that runs already
    create: {.: &external {external: {url: 'https://cc.example.com:9090/kafkacruisecontrol'}, metricsReporter: {enabled: false}}}
  - name: nothing at all
    create: {.: null}
  - name: one that runs already instead of an image, later
    update: {.: *external}
  refused:
  - name: neither
    create: {.: {}}

- rule: image is for a Cruise Control that Koperator runs
  at: [/spec/cruiseControl]
  accepted: *sources
  refused:
  - name: both
    create: {.: {image: cruise-control, external: {url: 'https://cc.example.com/kafkacruisecontrol'}}}
  - name: external too, later
    update: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}}

- rule: Koperator does not configure an external Cruise Control
  at: [/spec/cruiseControl]
  accepted:
  - name: what Koperator does with it
    create: {.: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}, version: 2.5.150, metricsReporter: {image: reporter}, automation: {removeBrokers: false}}}
  refused:
{{- range $value := list "imagePullPolicy: Always" "config: {a: b}" "goals: [RackAwareGoal]" "hardGoals: [RackAwareGoal]" "networkCapacity: {inbound: 1Gi, outbound: 1Gi}" "resources: {}" "podTemplate: {}"}}
  - name: '{{$value}}'
    create: {.: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}, metricsReporter: {enabled: false}, {{$value}}}}
{{- end}}

- rule: with external, the metrics reporter needs an image
  at: [/spec/cruiseControl]
  accepted:
  - name: an image with it
    create: {.: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}, metricsReporter: {image: reporter}}}
  - name: the built-in reporter
    create: {.: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}, metricsReporter: {type: BuiltIn}}}
  - name: no metrics reporter
    create: {.: *external}
  - name: the image of Cruise Control
    create: {metricsReporter: {enabled: true}}
  refused:
  - name: external alone, as brokers have the metrics reporter by default
    create: {.: {external: {url: 'https://cc.example.com/kafkacruisecontrol'}}}

- rule: every entry of hardGoals must also be in goals
  at: [/spec/cruiseControl]
  accepted:
  - name: some of goals
    create: {goals: [RackAwareGoal, DiskCapacityGoal, ReplicaDistributionGoal], hardGoals: [DiskCapacityGoal, RackAwareGoal]}
  - name: goals alone
    create: {hardGoals: null}
  - name: none
    create: {hardGoals: []}
  refused:
  - name: another one
    create: {goals: [RackAwareGoal], hardGoals: [DiskCapacityGoal]}
  - name: hardGoals alone
    create: {goals: null, hardGoals: [DiskCapacityGoal]}

- rule: goals about the network need networkCapacity
  at: [/spec/cruiseControl]
  accepted:
  - name: all goals about the network
    create: {goals: [RackAwareGoal, NetworkInboundCapacityGoal, NetworkOutboundUsageDistributionGoal, PotentialNwOutGoal]}
  - name: no capacities and no such goals
    create: {networkCapacity: null, goals: [RackAwareGoal, LeaderBytesInDistributionGoal]}
  - name: no capacities and the default goals
    create: {networkCapacity: null, goals: null, hardGoals: null}
  refused:
{{- range $goal := list "NetworkInboundCapacityGoal" "NetworkOutboundCapacityGoal" "NetworkInboundUsageDistributionGoal" "NetworkOutboundUsageDistributionGoal" "PotentialNwOutGoal"}}
  - name: {{$goal}}
    create: {networkCapacity: null, goals: [RackAwareGoal, {{$goal}}]}
{{- end}}

- rule: minLength
  at: [/spec/cruiseControl/image]
  accepted:
  - name: a name
    create: {.: a}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/cruiseControl/image, /spec/cruiseControl/metricsReporter/image, /spec/cruiseControl/command/0]
  accepted:
  - name: 512 characters
    create: {/spec/cruiseControl/command: [cruise-control], .: '{{repeat 512 "a"}}'}
  refused:
  - name: one more
    create: {/spec/cruiseControl/command: [cruise-control], .: '{{repeat 513 "a"}}'}

- rule: enum
  at: [/spec/cruiseControl/imagePullPolicy]
  accepted:
  - name: Always
    create: {.: Always}
  - name: IfNotPresent
    create: {.: IfNotPresent}
  - name: Never
    create: {.: Never}
  refused:
  - name: always
    create: {.: always}

- rule: version must be a version of Cruise Control
  at: [/spec/cruiseControl/version]
  accepted:
  - name: another one
    create: {.: 2.5.150}
  - name: none, which is the default
    create: {.: null}
  - name: of the next line
    update: {.: 3.0.0}
  refused:
  - name: a tag of an image
    create: {.: 2.5.146-java17}
  - name: no patch level
    create: {.: "2.5"}
  - name: a zero before a number
    create: {.: 2.5.0146}
  - name: a v before it
    create: {.: v2.5.146}
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/cruiseControl/version]
  accepted:
  - name: a long one
    create: {.: 1000.1000.1000}
  refused:
  - name: a name that is longer than any version
    create: {.: '2.5.146{{repeat 26 "0"}}'}

- rule: maxItems
  at: [/spec/cruiseControl/command]
  accepted:
  - name: 16
    create: {.: [{{range $i, $_ := until 16}}a{{$i}}, {{end}}]}
  refused:
  - name: 17
    create: {.: [{{range $i, $_ := until 17}}a{{$i}}, {{end}}]}

- rule: required
  at: [/spec/cruiseControl/external/url]
  accepted:
  - name: an address
    create: {/spec/cruiseControl: *external}
  refused:
  - name: none
    create: {/spec/cruiseControl: {external: {secretRef: {name: cc}}, metricsReporter: {enabled: false}}}

- rule: maxLength
  at: [/spec/cruiseControl/external/url]
  accepted:
  - name: 512 characters
    create: {/spec/cruiseControl: {external: {}, metricsReporter: {enabled: false}}, .: 'https://cc.example.com/{{repeat 489 "a"}}'}
  refused:
  - name: one more
    create: {/spec/cruiseControl: {external: {}, metricsReporter: {enabled: false}}, .: 'https://cc.example.com/{{repeat 490 "a"}}'}

- rule: url must be an HTTP address
  at: [/spec/cruiseControl/external/url]
  accepted:
{{- range $url := list "https://cc.example.com:9090/kafkacruisecontrol" "http://cruise-control.tools.svc:9090/kafkacruisecontrol" "https://10.0.0.1/kafkacruisecontrol"}}
  - name: {{$url}}
    create: {/spec/cruiseControl: {external: {}, metricsReporter: {enabled: false}}, .: '{{$url}}'}
{{- end}}
  refused:
{{- range $url := list "cc.example.com:9090" "ftp://cc.example.com" "https://" "/kafkacruisecontrol" "https://cc.example.com/kafkacruisecontrol?json=true" ""}}
  - name: '{{$url}}'
    create: {/spec/cruiseControl: {external: {}, metricsReporter: {enabled: false}}, .: '{{$url}}'}
{{- end}}

- rule: secretRef needs the name of a Secret
  at: [/spec/cruiseControl/external/secretRef]
  accepted:
  - name: a name
    create: {/spec/cruiseControl: *external, .: {name: cc}}
  - name: no Secret
    create: {/spec/cruiseControl: *external}
  refused:
  - name: no name
    create: {/spec/cruiseControl: *external, .: {}}
  - name: an empty name
    create: {/spec/cruiseControl: *external, .: {name: ""}}

- rule: maxItems
  at: [/spec/cruiseControl/goals]
  accepted:
  - name: 32
    create: {.: [RackAwareGoal{{range $i, $_ := until 31}}, G{{repeat $i "a"}}Goal{{end}}]}
  refused:
  - name: 33
    create: {.: [RackAwareGoal{{range $i, $_ := until 32}}, G{{repeat $i "a"}}Goal{{end}}]}

- rule: maxItems
  at: [/spec/cruiseControl/hardGoals]
  accepted:
  - name: all goals
    create: {.: [RackAwareGoal, DiskCapacityGoal, NetworkInboundCapacityGoal]}
  refused:
  - name: 33
    create: {.: [{{range $i, $_ := until 33}}G{{repeat $i "a"}}Goal, {{end}}]}

- rule: unique
  at: [/spec/cruiseControl/goals, /spec/cruiseControl/hardGoals]
  accepted:
  - name: each once
    create: {.: [RackAwareGoal]}
  refused:
  - name: one twice
    create: {-: RackAwareGoal}

- rule: maxLength
  at: [/spec/cruiseControl/goals/0, /spec/cruiseControl/hardGoals/0]
  accepted:
  - name: 64 characters
    create: {/spec/cruiseControl/hardGoals: ['G{{repeat 59 "a"}}Goal'], /spec/cruiseControl/goals: ['G{{repeat 59 "a"}}Goal']}
  refused:
  - name: one more
    create: {/spec/cruiseControl/hardGoals: ['G{{repeat 60 "a"}}Goal'], /spec/cruiseControl/goals: ['G{{repeat 60 "a"}}Goal']}

- rule: a goal must be the name of its class
  at: [/spec/cruiseControl/goals/0, /spec/cruiseControl/hardGoals/0]
  accepted:
  - name: a simple name
    create: {/spec/cruiseControl/hardGoals: [CpuCapacityGoal], /spec/cruiseControl/goals: [CpuCapacityGoal]}
  - name: a goal of one's own
    create: {/spec/cruiseControl/hardGoals: [OurGoal], /spec/cruiseControl/goals: [OurGoal]}
  refused:
{{- range $goal := list "com.linkedin.kafka.cruisecontrol.analyzer.goals.RackAwareGoal" "rackAwareGoal" "RackAware" "RackAwareGoal,CpuCapacityGoal" ""}}
  - name: '"{{$goal}}"'
    create: {/spec/cruiseControl/hardGoals: ['{{$goal}}'], /spec/cruiseControl/goals: ['{{$goal}}']}
{{- end}}

- rule: required
  at: [/spec/cruiseControl/networkCapacity/inbound, /spec/cruiseControl/networkCapacity/outbound]
  accepted:
  - name: a value
    create: {.: 1Gi}
  refused:
  - name: none
    create: {.: null}

- rule: maxLength
  at: [/spec/cruiseControl/networkCapacity/inbound, /spec/cruiseControl/networkCapacity/outbound, /spec/cruiseControl/automation/replicationThrottle, /spec/cruiseControl/automation/maxDataToMove]
  accepted:
  - name: bytes
    create: {.: "131072000"}
  refused:
  - name: more digits than any network has
    create: {.: "100000000000000000000"}

- rule: inbound must be a quantity
  at: [/spec/cruiseControl/networkCapacity/inbound]
  accepted: &quantities
  - name: MiB
    create: {.: 125Mi}
  - name: the smallest
    create: {.: 1Ki}
  - name: a plain number
    create: {.: 1048576}
  refused: &noQuantities
  - name: megabytes without a unit
    create: {.: 50}
  - name: a unit that does not exist
    create: {.: 125MB}
  - name: less than a KiB
    create: {.: "1023"}
  - name: less than zero
    create: {.: -1Gi}
  - name: nothing
    create: {.: ""}

- rule: outbound must be a quantity
  at: [/spec/cruiseControl/networkCapacity/outbound]
  accepted: *quantities
  refused: *noQuantities

- rule: replicationThrottle must be a quantity
  at: [/spec/cruiseControl/automation/replicationThrottle]
  accepted: *quantities
  refused: *noQuantities

- rule: maxLength
  at: [/spec/cruiseControl/metricsReporter/jar, /spec/metrics/jar]
  accepted:
  - name: 512 characters
    create: {.: '/{{repeat 507 "a"}}.jar'}
  refused:
  - name: one more
    create: {.: '/{{repeat 508 "a"}}.jar'}

- rule: jar must be the absolute path
  at: [/spec/cruiseControl/metricsReporter/jar, /spec/metrics/jar]
  accepted:
  - name: a file
    create: {.: /libs/cruise-control-metrics-reporter-2.5.146.jar}
  - name: a glob pattern
    create: {.: /libs/*.jar}
  refused:
{{- range $jar := list "libs/a.jar" "/libs/a.zip" "/libs/a b.jar" "/libs/$(id).jar" "/libs/a.jar;id" ""}}
  - name: '"{{$jar}}"'
    create: {.: '{{$jar}}'}
{{- end}}

- rule: enum
  at: [/spec/cruiseControl/automation/approval]
  accepted:
  - name: Automatic
    create: {.: Automatic}
  - name: Manual
    create: {.: Manual}
  refused:
  - name: Never
    create: {.: Never}

- rule: minimum
  at: [/spec/cruiseControl/automation/concurrency/perBroker, /spec/cruiseControl/automation/concurrency/cluster, /spec/cruiseControl/automation/concurrency/intraBroker, /spec/cruiseControl/automation/concurrency/leaders, /spec/cruiseControl/automation/concurrency/leadersPerBroker]
  accepted:
  - name: 1
    create: {.: 1}
  - name: none, which is as in Cruise Control's configuration
    create: {.: null}
  refused:
  - name: 0
    create: {.: 0}

- rule: maximum
  at: [/spec/cruiseControl/automation/concurrency/perBroker, /spec/cruiseControl/automation/concurrency/cluster, /spec/cruiseControl/automation/concurrency/intraBroker]
  accepted:
  - name: 10000
    create: {.: 10000}
  refused:
  - name: 10001
    create: {.: 10001}

- rule: maximum
  at: [/spec/cruiseControl/automation/concurrency/leaders, /spec/cruiseControl/automation/concurrency/leadersPerBroker]
  accepted:
  - name: 100000
    create: {.: 100000}
  refused:
  - name: 100001
    create: {.: 100001}

- rule: maxProperties
  at: [/spec/config, /spec/nodeGroups/1/config, /spec/nodes/0/config, /spec/cruiseControl/config]
  accepted:
  - name: 256
    create: {.: { {{range $i, $_ := until 256}}p{{$i}}: 1, {{end}} }}
  refused:
  - name: 257
    create: {.: { {{range $i, $_ := until 257}}p{{$i}}: 1, {{end}} }}

- rule: maxDataToMove must be a quantity
  at: [/spec/cruiseControl/automation/maxDataToMove]
  accepted:
  - name: GiB
    create: {.: 500Gi}
  - name: zero, so that everything needs approval
    create: {.: "0"}
  refused:
  - name: a unit that does not exist
    create: {.: 500GB}
  - name: less than zero
    create: {.: -1Gi}

- rule: maxLength
  at: [/spec/cruiseControl/automation/fixOfflineReplicas/after]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 19 "0"}}s'}
  refused:
  - name: one more
    create: {.: '{{repeat 20 "0"}}s'}

- rule: after must be a duration
  at: [/spec/cruiseControl/automation/fixOfflineReplicas/after]
  accepted:
  - name: minutes
    create: {.: 30m}
  - name: hours and minutes
    create: {.: 1h30m}
  refused:
{{- range $after := list "30" "1d" "half an hour" "-5m" ""}}
  - name: '"{{$after}}"'
    create: {.: '{{$after}}'}
{{- end}}

- rule: rebalance needs a schedule
  at: [/spec/cruiseControl/automation/rebalance]
  accepted:
  - name: a schedule
    create: {.: {schedule: '@daily'}}
  - name: the goals
    create: {.: {onGoalViolation: {}}}
  - name: both
    create: {.: {schedule: '@daily', onGoalViolation: {cooldown: 6h}}}
  refused:
  - name: neither
    create: {.: {}}
  - name: a time zone alone
    create: {.: {timeZone: Europe/Budapest}}

- rule: maxLength
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/cooldown]
  accepted:
  - name: 20 characters
    create: {.: '{{repeat 19 "0"}}s'}
  refused:
  - name: one more
    create: {.: '{{repeat 20 "0"}}s'}

- rule: cooldown must be a duration
  at: [/spec/cruiseControl/automation/rebalance/onGoalViolation/cooldown]
  accepted:
  - name: hours
    create: {.: 12h}
  refused:
{{- range $cooldown := list "12" "1d" "a day" "-5m" ""}}
  - name: '"{{$cooldown}}"'
    create: {.: '{{$cooldown}}'}
{{- end}}

- rule: minLength
  at: [/spec/cruiseControl/automation/rebalance/schedule]
  accepted:
  - name: a name
    create: {.: '@daily'}
  refused:
  - name: nothing
    create: {.: ""}

- rule: maxLength
  at: [/spec/cruiseControl/automation/rebalance/schedule]
  accepted:
  - name: 128 characters
    create: {.: '{{repeat 59 "0,"}}10 * * * *'}
  refused:
  - name: one more
    create: {.: '{{repeat 60 "0,"}}1 * * * *'}

- rule: schedule must have five fields
  at: [/spec/cruiseControl/automation/rebalance/schedule]
  accepted:
{{- range $cron := list "0 3 * * 6" "*/15 0-6,22,23 * * *" "0 3 1 JAN-MAR,dec MON-FRI" "0 0 ? * SUN" "0  3 * * 6" "@hourly" "@daily" "@midnight" "@weekly" "@monthly" "@yearly" "@annually"}}
  - name: '{{$cron}}'
    create: {.: '{{$cron}}'}
{{- end}}
  refused:
{{- range $cron := list "0 3 * *" "0 0 3 * * 6" "every day" "@every 1h" "@reboot" "TZ=UTC 0 3 * * 6" "CRON_TZ=UTC 0 3 * * 6" " 0 3 * * 6" "0 3 * * 6 " "JAN 3 * * 6" "0 3 L * *"}}
  - name: '"{{$cron}}"'
    create: {.: '{{$cron}}'}
{{- end}}

- rule: maxLength
  at: [/spec/cruiseControl/automation/rebalance/timeZone]
  accepted:
  - name: 64 characters
    create: {.: '{{repeat 64 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 65 "a"}}'}

- rule: timeZone must be a name from the time zone database
  at: [/spec/cruiseControl/automation/rebalance/timeZone]
  accepted:
{{- range $zone := list "UTC" "Europe/Budapest" "America/Argentina/Buenos_Aires" "Etc/GMT+1"}}
  - name: {{$zone}}
    create: {.: {{$zone}}}
{{- end}}
  refused:
{{- range $zone := list "" "Europe Budapest" "../../etc/passwd"}}
  - name: '"{{$zone}}"'
    create: {.: '{{$zone}}'}
{{- end}}
