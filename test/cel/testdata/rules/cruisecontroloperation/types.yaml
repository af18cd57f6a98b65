# What each type of operation can be told. The base is a Rebalance with all that it can be told.

- rule: metadata.name must not be broker-manager
  at: [""]
  accepted:
  - name: a name that begins so
    create: {/metadata/name: broker-manager-2}
  refused:
  - name: the name of the program
    create: {/metadata/name: broker-manager}

- rule: required
  at: [/spec]
  accepted:
  - name: a spec
  refused:
  - name: none
    create: {.: null}

- rule: required
  at: [/spec/type, /spec/clusterRef, /spec/clusterRef/name]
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
  - name: 253 characters
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: one more
    create: {.: '{{repeat 254 "a"}}'}

- rule: enum
  at: [/spec/type]
  accepted:
  - name: Rebalance
    create: {.: Rebalance}
  - name: FixOfflineReplicas
    create: {.: FixOfflineReplicas, /spec/destinationBrokers: null}
  - name: AddBrokers
    create: {.: AddBrokers, /spec/destinationBrokers: null, /spec/brokers: [102]}
  - name: RemoveBrokers
    create: {.: RemoveBrokers, /spec/brokers: [102]}
  - name: ChangeReplicationFactor
    create: {.: ChangeReplicationFactor, /spec/destinationBrokers: null, /spec/topics: {names: [orders], replicationFactor: 3}}
  - name: DemoteBrokers
    create: {/spec: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [100]}}
  - name: RebalanceDisks
    create: {/spec: {clusterRef: {name: base}, type: RebalanceDisks}}
  - name: RemoveDisks
    create: {/spec: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}]}}
  refused:
  - name: as in Cruise Control's REST API
    create: {.: rebalance}
  - name: one that Cruise Control does not have
    create: {.: ReassignPartitions}

- rule: AddBrokers, RemoveBrokers and DemoteBrokers need at least one id
  at: [/spec]
  accepted:
  - name: brokers that are added
    create: {type: AddBrokers, brokers: [102, 103], destinationBrokers: null}
  - name: brokers that are removed
    create: {type: RemoveBrokers, brokers: [102]}
  - name: brokers that are demoted
    create: {.: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [102]}}
  refused:
{{- range $type := list "AddBrokers" "RemoveBrokers" "DemoteBrokers"}}
  - name: '{{$type}} without brokers'
    create: {.: {clusterRef: {name: base}, type: {{$type}}}}
  - name: '{{$type}} of no brokers'
    create: {.: {clusterRef: {name: base}, type: {{$type}}, brokers: []}}
{{- end}}
{{- range $type := list "Rebalance" "RebalanceDisks" "FixOfflineReplicas"}}
  - name: '{{$type}} of brokers'
    create: {.: {clusterRef: {name: base}, type: {{$type}}, brokers: [102]}}
{{- end}}

- rule: RemoveDisks needs at least one entry in volumes
  at: [/spec]
  accepted:
  - name: volumes that are emptied
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}]}}
  refused:
  - name: RemoveDisks without volumes
    create: {.: {clusterRef: {name: base}, type: RemoveDisks}}
  - name: RebalanceDisks of volumes
    create: {.: {clusterRef: {name: base}, type: RebalanceDisks, volumes: [{broker: 100, names: [b]}]}}

- rule: ChangeReplicationFactor needs topics
  at: [/spec]
  accepted:
  - name: topics that get another replication factor
    create: {type: ChangeReplicationFactor, topics: {names: [orders], replicationFactor: 3}, destinationBrokers: null}
  refused:
  - name: ChangeReplicationFactor without topics
    create: {type: ChangeReplicationFactor, destinationBrokers: null}
  - name: Rebalance of topics
    create: {topics: {names: [orders], replicationFactor: 3}}

- rule: 'DemoteBrokers, RebalanceDisks and RemoveDisks have goals of their own: remove goals'
  at: [/spec]
  accepted: &plain
  - name: DemoteBrokers without
    create: {.: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [102]}}
  - name: RebalanceDisks without
    create: {.: {clusterRef: {name: base}, type: RebalanceDisks}}
  - name: RemoveDisks without
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}]}}
  refused:
  - name: with DemoteBrokers
    create: {.: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [102], goals: [RackAwareGoal]}}
  - name: with RebalanceDisks
    create: {.: {clusterRef: {name: base}, type: RebalanceDisks, goals: [RackAwareGoal]}}
  - name: with RemoveDisks
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}], goals: [RackAwareGoal]}}

- rule: DemoteBrokers and RemoveDisks affect all topics
  at: [/spec]
  accepted:
  - name: with RebalanceDisks
    create: {.: {clusterRef: {name: base}, type: RebalanceDisks, excludedTopics: a}}
  refused:
  - name: with DemoteBrokers
    create: {.: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [102], excludedTopics: a}}
  - name: with RemoveDisks
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}], excludedTopics: a}}

- rule: only RemoveBrokers and Rebalance take destinationBrokers
  at: [/spec]
  accepted:
  - name: Rebalance
    create: {destinationBrokers: [100]}
  - name: RemoveBrokers
    create: {type: RemoveBrokers, brokers: [102], destinationBrokers: [100]}
  refused:
  - name: AddBrokers
    create: {type: AddBrokers, brokers: [102]}
  - name: FixOfflineReplicas
    create: {type: FixOfflineReplicas}

- rule: a broker that is removed cannot receive replicas
  at: [/spec]
  accepted:
  - name: others
    create: {type: RemoveBrokers, brokers: [102, 103], destinationBrokers: [100, 101]}
  refused:
  - name: one of them
    create: {type: RemoveBrokers, brokers: [102, 103], destinationBrokers: [100, 103]}

- rule: Cruise Control chooses the concurrency of RemoveDisks itself
  at: [/spec]
  accepted:
  - name: without
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}]}}
  refused:
  - name: concurrency
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}], concurrency: {intraBroker: 2}}}

- rule: DemoteBrokers copies no data
  at: [/spec]
  accepted:
  - name: with RebalanceDisks
    create: {.: {clusterRef: {name: base}, type: RebalanceDisks, replicationThrottle: 1Mi}}
  - name: with RemoveDisks
    create: {.: {clusterRef: {name: base}, type: RemoveDisks, volumes: [{broker: 100, names: [b]}], replicationThrottle: 1Mi}}
  refused:
  - name: with DemoteBrokers
    create: {.: {clusterRef: {name: base}, type: DemoteBrokers, brokers: [102], replicationThrottle: 1Mi}}
