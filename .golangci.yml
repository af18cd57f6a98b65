# golangci-lint, built from go.tools.mod: make lint
version: "2"

run:
  tests: true
  build-tags: [e2e, full]

linters:
  default: none
  enable:
  - copyloopvar
  - depguard
  - errcheck
  - errorlint
  - forbidigo
  - funlen
  - gocritic
  - gocyclo
  - govet
  - ineffassign
  - misspell
  - nolintlint
  - revive
  - staticcheck
  - unconvert
  - unparam
  - unused
  - usestdlibvars
  settings:
    # Who may import whom: cmd -> controllers, envoy, cruisecontrol -> internal -> apis.
    depguard:
      rules:
        apis:
          list-mode: strict
          files: ["**/apis/**/*.go", "!**/applyconfiguration/**"]
          allow: [$gostd, k8s.io/api, k8s.io/apimachinery]
        # Shared code imports no component.
        internal:
          files: ["${config-path}/internal/**"]
          deny:
          - {pkg: koperator.dev/koperator/cmd, desc: nothing imports cmd}
          - {pkg: koperator.dev/koperator/controllers, desc: internal knows no program}
          - {pkg: koperator.dev/koperator/cruisecontrol, desc: internal knows no program}
          - {pkg: koperator.dev/koperator/envoy, desc: internal knows no program}
        # Planners and builders are functions of their arguments: no client, context, clock (see forbidigo) or I/O.
        # A new package in these directories is pure unless it is listed as doing I/O.
        pure:
          list-mode: strict
          files:
          - "${config-path}/{controllers,cruisecontrol,envoy}/internal/*/**"
          - "${config-path}/{controllers,cruisecontrol,envoy}/*/internal/*/**"
          - "${config-path}/internal/*/**"
          - "${config-path}/cmd/koperator/internal/{access,migrate,yamlfile}/**"
          - "!$test"
          # These packages do I/O. Add each to `deny` below, too.
          - "!${config-path}/controllers/internal/{reclaim,tenants,tokenkeys}/*.go"
          - "!${config-path}/controllers/kafkacluster/internal/{admission,brokerconfig,certificates,gate,harness,kube,pvcs,resize}/*.go"
          - "!${config-path}/cruisecontrol/internal/session/*.go"
          - "!${config-path}/envoy/internal/drain/*.go"
          - "!${config-path}/internal/{apply,ccclient,connect/rest,disruptionlock,nodeaccess,reconcile,relay,servertime,serving,statuspage,top}/*.go"
          - "!${config-path}/internal/backup/{archive,kafkaclient,restore,runner,store,taskpod,worker}/*.go"
          - "!${config-path}/internal/{kafka,testenv}/**"
          - "!${config-path}/internal/backup/batch/records.go" # for the codecs of the Kafka client
          # These have their own rules.
          - "!${config-path}/envoy/{fleet/internal/gateway,internal/translate,internal/xds}/*.go"
          allow:
          - $gostd
          - github.com/go-logr/logr # only for the discarding logger that component-helpers takes
          - github.com/robfig/cron/v3
          - github.com/twmb/franz-go/pkg/kmsg
          - go.yaml.in/yaml
          - golang.org/x/text
          - k8s.io/api
          - k8s.io/apimachinery
          - k8s.io/client-go/applyconfigurations
          - k8s.io/component-helpers/scheduling
          - k8s.io/utils/ptr
          - sigs.k8s.io/json
          - sigs.k8s.io/yaml
          - software.sslmate.com/src/go-pkcs12
          - koperator.dev/koperator/apis
          - koperator.dev/koperator/internal
          - koperator.dev/koperator/cmd/koperator/internal/yamlfile
          - koperator.dev/koperator/controllers/internal
          - koperator.dev/koperator/controllers/failover/internal
          - koperator.dev/koperator/controllers/kafkabackup/internal
          - koperator.dev/koperator/controllers/kafkacluster/internal
          - koperator.dev/koperator/controllers/kafkaconnect/internal
          - koperator.dev/koperator/cruisecontrol/internal
          - koperator.dev/koperator/cruisecontrol/operation/internal
          - koperator.dev/koperator/envoy/internal
          deny: &io
          - {pkg: context$, desc: a planner or builder gets facts and does no I/O}
          - {pkg: os$, desc: a planner or builder gets facts and does no I/O}
          - {pkg: os/, desc: a planner or builder gets facts and does no I/O}
          - {pkg: log, desc: "a planner returns reasons, and its caller logs"}
          - {pkg: net/http, desc: a planner or builder gets facts and does no I/O}
          # Allowed for their value types: envoy/internal/xds, and internal's ccclient, disruptionlock, kafka and reconcile.
          - {pkg: koperator.dev/koperator/controllers/internal/reclaim, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/internal/tenants, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/internal/tokenkeys, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/admission, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/brokerconfig, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/certificates, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/gate, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/kube, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/pvcs, desc: it does I/O}
          - {pkg: koperator.dev/koperator/controllers/kafkacluster/internal/resize, desc: it does I/O}
          - {pkg: koperator.dev/koperator/cruisecontrol/internal/session, desc: it does I/O}
          - {pkg: koperator.dev/koperator/envoy/internal/drain, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/apply, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/archive, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/kafkaclient, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/restore, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/runner, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/store, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/taskpod, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/backup/worker, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/connect/rest, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/nodeaccess, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/relay, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/servertime, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/serving, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/statuspage, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/testenv, desc: it does I/O}
          - {pkg: koperator.dev/koperator/internal/top, desc: it does I/O}
        # Pure, but uses the Gateway API and controller-runtime's Object interface.
        gateway:
          list-mode: lax
          files: ["${config-path}/envoy/fleet/internal/gateway/*.go", "!$test"]
          deny: *io
        # The only place that builds Envoy's own messages; pure as the others.
        translate:
          list-mode: strict
          files: ["**/envoy/internal/translate/**", "!$test"]
          allow:
          - $gostd
          - github.com/envoyproxy/go-control-plane
          - google.golang.org/protobuf
          - koperator.dev/koperator/apis
          - koperator.dev/koperator/internal/cluster
          - koperator.dev/koperator/envoy/internal/ir
          - koperator.dev/koperator/envoy/internal/translate
          deny: *io
        # The xDS server knows no Kubernetes.
        xds:
          list-mode: strict
          files: ["**/envoy/internal/xds/**", "!$test"]
          allow:
          - $gostd
          - github.com/envoyproxy/go-control-plane
          - github.com/go-logr/logr
          - github.com/prometheus/client_golang
          - google.golang.org/genproto/googleapis/rpc/status
          - google.golang.org/grpc
          - google.golang.org/protobuf
          - k8s.io/utils/clock
          - sigs.k8s.io/controller-runtime/pkg/metrics
          - koperator.dev/koperator/envoy/internal/translate
          - koperator.dev/koperator/envoy/internal/xds
        # The port to Kafka knows no Kubernetes.
        kafka:
          list-mode: strict
          files: ["**/internal/kafka/**", "!$test"]
          allow: [$gostd, github.com/twmb/franz-go, koperator.dev/koperator/internal/kafka]
        # The client of Cruise Control knows no Kubernetes.
        cruisecontrol-client:
          list-mode: strict
          files: ["**/internal/ccclient/**", "!$test"]
          allow: [$gostd, github.com/cenkalti/backoff/v7, github.com/go-resty/resty/v2, k8s.io/utils/clock]
        # An operation's lifecycle knows no engine, and neither engine knows the other.
        lifecycle:
          files: ["${config-path}/cruisecontrol/operation/internal/{lifecycle,steps}/*.go"]
          deny:
          - {pkg: koperator.dev/koperator/internal/ccclient, desc: only package remote knows Cruise Control}
          - {pkg: koperator.dev/koperator/cruisecontrol/operation/internal/builtin, desc: use lifecycle.Engine}
          - {pkg: koperator.dev/koperator/cruisecontrol/operation/internal/remote, desc: use lifecycle.Engine}
          - {pkg: koperator.dev/koperator/cruisecontrol/internal/rebalancer, desc: only package builtin runs the rebalancer}
        builtin-engine:
          files: ["${config-path}/cruisecontrol/operation/internal/builtin/*.go"]
          deny:
          - {pkg: koperator.dev/koperator/internal/ccclient, desc: only package remote knows Cruise Control}
          - {pkg: koperator.dev/koperator/cruisecontrol/operation/internal/remote, desc: shared code belongs in steps}
        remote-engine:
          files: ["${config-path}/cruisecontrol/operation/internal/remote/*.go"]
          deny:
          - {pkg: koperator.dev/koperator/cruisecontrol/operation/internal/builtin, desc: shared code belongs in steps}
          - {pkg: koperator.dev/koperator/cruisecontrol/internal/rebalancer, desc: only package builtin runs the rebalancer}
        controllers:
          files: ["**/controllers/**"]
          deny:
          - {pkg: koperator.dev/koperator/cmd, desc: nothing imports cmd}
          - {pkg: koperator.dev/koperator/envoy, desc: programs meet in the API server only}
          - {pkg: koperator.dev/koperator/cruisecontrol, desc: programs meet in the API server only}
        envoy:
          files: ["**/envoy/**"]
          deny:
          - {pkg: koperator.dev/koperator/cmd, desc: nothing imports cmd}
          - {pkg: koperator.dev/koperator/controllers, desc: programs meet in the API server only}
          - {pkg: koperator.dev/koperator/cruisecontrol, desc: programs meet in the API server only}
        cruisecontrol:
          files: ["**/cruisecontrol/**"]
          deny:
          - {pkg: koperator.dev/koperator/cmd, desc: nothing imports cmd}
          - {pkg: koperator.dev/koperator/controllers, desc: programs meet in the API server only}
          - {pkg: koperator.dev/koperator/envoy, desc: programs meet in the API server only}
    forbidigo:
      analyze-types: true
      forbid:
      - {pattern: '^time\.(Now|Since|Until|After|Sleep|NewTimer|NewTicker|Tick)$', msg: "take the time as an argument, or from a clock that tests can set"}
      - {pattern: '^context\.(Background|TODO)$', msg: use the context of the caller}
      - {pattern: '^fmt\.Print(|f|ln)$', msg: programs log}
      - {pattern: '^os\.Exit$', msg: return an error to main}
    funlen:
      lines: 100
      statements: 60
      ignore-comments: true
    errorlint:
      # An error that is only mentioned beside the one that is wrapped.
      errorf: false
    gocyclo:
      min-complexity: 20
    gocritic:
      enable-all: false
      disabled-checks: [commentFormatting, exitAfterDefer, ifElseChain, singleCaseSwitch]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
      - name: blank-imports
      - name: context-as-argument
      - name: dot-imports
      - name: error-naming
      - name: error-return
      - name: error-strings
      - name: errorf
      - name: exported
        arguments: [disableStutteringCheck]
      - name: increment-decrement
      - name: indent-error-flow
      - name: range
      - name: receiver-naming
      - name: redefines-builtin-id
      - name: superfluous-else
      - name: unreachable-code
      - name: var-declaration
    staticcheck:
      checks: [all, -ST1000, -ST1003, -ST1020, -ST1021, -ST1022, -QF1001, -QF1008]
  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
    # Tests are stories and tables, long and with their own clock; they may stop.
    - path: (_test\.go$|/internal/harness/)
      linters: [errorlint, forbidigo, funlen, gocyclo, unparam]
    # The clock and printing are forbidden to what Koperator's programs are made of.
    - path-except: ^(controllers|envoy|cruisecontrol|cmd|internal)/
      linters: [forbidigo]
    - path: ^(cmd/[^/]+/main\.go|internal/kafka/|internal/testenv/)
      linters: [forbidigo]
    # The API's comments are the manual; elsewhere one comment can do for a group.
    - path-except: ^apis/
      linters: [revive]
      text: "^exported: "

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [koperator.dev/koperator]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false
