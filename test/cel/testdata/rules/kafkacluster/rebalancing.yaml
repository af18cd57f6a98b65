- rule: rebalancing and cruiseControl.automation are the same settings
  at: [/spec]
  accepted:
  - name: one line
    create: {rebalancing: {}, cruiseControl: null}
  - name: settings without Cruise Control
    create: {rebalancing: {approval: Manual}, cruiseControl: null}
  - name: the settings in cruiseControl.automation
    create: {rebalancing: {}}
  - name: the settings in rebalancing
    create: {rebalancing: {approval: Manual}, cruiseControl/automation: null}
  refused:
{{- range $setting := list "enabled: false" "addBrokers: false" "removeBrokers: false" "rebalanceDisks: false" "removeDisks: false" "approval: Manual" "fixOfflineReplicas: {}" "rebalance: {onGoalViolation: {}}" "replicationThrottle: 1Mi" "concurrency: {perBroker: 1}" "maxDataToMove: 1Gi"}}
  - name: '{{$setting}} in both'
    create: {rebalancing: { {{$setting}} }, cruiseControl/automation: { {{$setting}} }}
{{- end}}
