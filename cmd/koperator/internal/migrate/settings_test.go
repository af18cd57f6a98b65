package migrate

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// outcome is what an input has to lead to. has and lacks refer to the manifests, as JSON without quotes.
type outcome struct {
	input          string
	has, reports   []string
	lacks, conceal string // conceal must not be in the short report
	isRisk         bool
}

func all(texts ...string) []string { return texts }

func checkOutcomes(t *testing.T, options Options, outcomes map[string]outcome) {
	for name, want := range outcomes {
		t.Run(name, func(t *testing.T) {
			got, err := Translate([]File{{"input", []byte(want.input)}}, options)
			if err != nil {
				t.Fatal(err)
			}
			manifests := ""
			for manifest := range strings.SplitSeq(got.Manifests, "\n---\n") {
				raw, _ := yaml.YAMLToJSON([]byte(manifest))
				manifests += strings.ReplaceAll(string(raw), `"`, "") + "\n"
			}
			checkText(t, manifests, want.has, want.lacks)
			checkText(t, got.Report(), want.reports, want.conceal)
			if got.HasRisks() != want.isRisk || strings.Contains(manifests+got.FullReport(), secret) {
				t.Errorf("want a risk: %t, and no secret, got:\n%s%s", want.isRisk, manifests, got.FullReport())
			}
		})
	}
}

func checkText(t *testing.T, text string, parts []string, absent string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
	if absent != "" && strings.Contains(text, absent) {
		t.Errorf("%q is in:\n%s", absent, text)
	}
}

// besideKafka adds fields beside spec.kafka.
func besideKafka(input, fields string) string {
	return strings.Replace(input, "spec: {kafka:", "spec: {"+fields+", kafka:", 1)
}

func withListener(fields string) string {
	return strings.Replace(strimzi("", ""), "type: internal, tls: false", fields, 1)
}

func user(name, spec string) string {
	return "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: " + name + ", labels: {strimzi.io/cluster: shop}}, spec: {" + spec + "}}\n---\n"
}

func TestRetentionOfAnOldChartIsARisk(t *testing.T) {
	const both = "{replicaCount: 3, broker: {replicaCount: 3}, controller: {replicaCount: 0}, "
	checkOutcomes(t, options, map[string]outcome{
		"hours":           {input: both + "logRetentionHours: -1}", reports: all("logRetentionHours", "--chart-version", "log.retention.hours"), isRisk: true},
		"bytes":           {input: both + "logRetentionBytes: _-1}", reports: all("log.retention.bytes"), isRisk: true},
		"topic deletion":  {input: both + "deleteTopicEnable: false}", reports: all("delete.topic.enable"), isRisk: true},
		"Kafka's default": {input: both + "logRetentionHours: 168, deleteTopicEnable: true}"},
		"a known version": {input: chart("30.1.0", both+"logRetentionHours: -1, numPartitions: 4}"), reports: all("numPartitions: chart 24 and later ignore it")},
	})
}

func TestPlacementIsKept(t *testing.T) {
	apart := func(selector string) string {
		return strimzi("", "template: {pod: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: host, labelSelector: "+selector+"}]}}}}")
	}
	spread := func(action, label string) string {
		return strimzi("template: {pod: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: "+action+", labelSelector: {matchLabels: {"+label+"}}}]}}", "")
	}
	const (
		required = "requiredDuringSchedulingIgnoredDuringExecution:[{labelSelector:{matchLabels:{"
		nodes    = "app.kubernetes.io/name:kafka,kafka.koperator.dev/cluster:shop}}"
		twin     = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: twin, labels: {strimzi.io/cluster: shop}}, spec: {replicas: 1, roles: [controller, broker], storage: {type: ephemeral}}}"
	)
	checkOutcomes(t, options, map[string]outcome{
		"the cluster's label":   {input: apart("{matchLabels: {strimzi.io/cluster: shop}}"), has: all(required + nodes + ",topologyKey:host"), conceal: "affinity"},
		"an expression":         {input: apart("{matchExpressions: [{key: strimzi.io/name, operator: In, values: [shop-kafka]}]}"), has: all(required + nodes)},
		"a role":                {input: apart("{matchLabels: {strimzi.io/broker-role: 'true'}}"), has: all("kafka.koperator.dev/broker:true"), lacks: "strimzi"},
		"a pool":                {input: apart("{matchLabels: {strimzi.io/pool-name: nodes}}"), has: all("app.kubernetes.io/component:broker-controller")},
		"one of two like pools": {input: apart("{matchLabels: {strimzi.io/pool-name: nodes}}") + twin, lacks: "podAntiAffinity", isRisk: true},
		"a label of the Kafka":  {input: strings.Replace(apart("{matchLabels: {team: a}}"), "name: shop", "name: shop, labels: {team: a}", 1), has: all(required + nodes)},
		"another application":   {input: apart("{matchLabels: {app: postgres}}"), has: all(required + "app:postgres}}")},
		"ZooKeeper":             {input: apart("{matchLabels: {strimzi.io/name: shop-zookeeper}}"), lacks: "podAntiAffinity", reports: all("podTemplate"), isRisk: true},
		"the old namespace":     {input: apart("{matchLabels: {strimzi.io/cluster: shop}}, namespaces: [old]"), lacks: "podAntiAffinity", isRisk: true},
		"a spread":              {input: spread("DoNotSchedule", "strimzi.io/cluster: shop"), has: all(nodes + ",maxSkew:1,topologyKey:zone,whenUnsatisfiable:DoNotSchedule")},
		"a lost spread":         {input: spread("DoNotSchedule", "strimzi.io/x: z"), lacks: "maxSkew", isRisk: true},
		"a lost preference":     {input: spread("ScheduleAnyway", "strimzi.io/x: z"), lacks: "maxSkew", reports: all("topologySpreadConstraints[0]")},
		"the chart's preset":    {input: "controller: {podAntiAffinityPreset: hard, topologyKey: rack}", has: all(required + "kafka.koperator.dev/cluster:events,kafka.koperator.dev/controller:true}},topologyKey:rack")},
		"an overridden preset":  {input: "controller: {podAntiAffinityPreset: hard, affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1}]}}}", lacks: "podAntiAffinity"},
		"a preset for workers":  {input: "controller: {nodeAffinityPreset: {type: hard, key: pool, values: [kafka]}}", has: all("nodeSelectorTerms:[{matchExpressions:[{key:pool,operator:In,values:[kafka]}]}]")},
		"a template":            {input: "controller: {topologySpreadConstraints: '{{ include \"spread\" . }}'}", isRisk: true},
		"one broker per node":   {input: inputOf(t, "banzai"), has: all(required + "kafka.koperator.dev/broker:true,kafka.koperator.dev/cluster:ledger}},topologyKey:kubernetes.io/hostname"), isRisk: true},
		"new controllers":       {input: besideKafka(strings.Replace(apart("{matchLabels: {strimzi.io/name: shop-kafka}}"), ", controller]", "]", 1), "zookeeper: {}"), has: all(required + "kafka.koperator.dev/broker:true")},
	})
}

func TestListenerSettingsAreWrittenOrNamed(t *testing.T) {
	checkOutcomes(t, options, map[string]outcome{
		"a load balancer": {
			input: withListener(`type: loadbalancer, tls: true, configuration: {brokerCertChainAndKey: {secretName: a}, allocateLoadBalancerNodePorts: false,
  ipFamilyPolicy: PreferDualStack, bootstrap: {labels: {a: b}}, brokers: [{broker: 0, advertisedHost: b0.example.com}], maxConnections: 5}`),
			has: all("serviceTemplate:{metadata:{labels:{a:b}},spec:{allocateLoadBalancerNodePorts:false,ipFamilyPolicy:PreferDualStack}}"),
			reports: all("brokerCertChainAndKey.secretName: left out", "tls.certificate", "brokers[0].advertisedHost", "external.brokers",
				"docs/adoption.md#external-clients", "maxConnections: left out"),
			conceal: "no counterpart", isRisk: true,
		},
		"node ports":          {input: withListener("type: nodeport, tls: true, configuration: {preferredNodePortAddressType: InternalIP}"), has: all("nodeAddressType:InternalIP"), isRisk: true},
		"host names of nodes": {input: withListener("type: nodeport, tls: true, configuration: {preferredNodePortAddressType: Hostname}"), lacks: "nodeAddressType", reports: all("nodeAddressType"), isRisk: true},
		"the chart's Service": {input: "externalAccess: {enabled: true, controller: {service: {labels: {a: b}, allocateLoadBalancerNodePorts: true}}}", has: all("serviceTemplate:{metadata:{labels:{a:b}}}"), isRisk: true},
		"an open cluster":     {input: withListener("type: loadbalancer, tls: false"), reports: all("authorization.allowAll", "external.allowWithoutTLS", "docs/security.md#securing-an-open-cluster"), lacks: "allow", isRisk: true},
	})
}

func TestMetadataAndLoggingAreKept(t *testing.T) {
	checkOutcomes(t, options, map[string]outcome{
		"PVCs": {
			input: strimzi("template: {persistentVolumeClaim: {metadata: {labels: {backup: 'true'}, annotations: {a: b, token: hunter2}}}}", ""),
			has:   all("volumes:[{metadata:{annotations:{a:b},labels:{backup:true}}"), reports: all("annotations.token: it may be a secret"),
		},
		"Pods": {
			input: strimzi("", "template: {pod: {hostAliases: [{ip: 10.0.0.1}], metadata: {annotations: {sidecar.istio.io/inject: 'false', prometheus.io/scrape: 'true', note: hunter2}}}}"),
			has:   all("annotations:{sidecar.istio.io/inject:false}", "hostAliases:[{ip:10.0.0.1}]"), reports: all("annotations.note: ", "podTemplate"),
		},
		"a user's Secret": {input: user("a", "authentication: {type: tls}, template: {secret: {metadata: {labels: {a: b}}}}"), has: all("secretTemplate:{labels:{a:b}}")},
		"the chart": {
			input: "{commonLabels: {a: b, c: '{{ .Release.Name }}'}, controller: {podAnnotations: {linkerd.io/inject: disabled}, persistence: {labels: {backup: daily}}}}",
			has:   all("commonMetadata:{labels:{a:b}}", "linkerd.io/inject:disabled", "metadata:{labels:{backup:daily}}"), reports: all("commonLabels.c: "),
		},
		"Log4j 1": {
			input: strimzi("logging: {type: inline, loggers: {kafka.root.logger.level: warn, log4j.logger.kafka.controller: 'DEBUG, CONSOLE', log4j.appender.a: b}}", ""),
			has:   all("logging:{loggers:{kafka.controller:DEBUG},root:WARN}"), reports: all("log4j.appender.a: "),
		},
		"Log4j 2": {
			input: strimzi("logging: {type: inline, loggers: {rootLogger.level: ERROR, logger.a.name: kafka.log, logger.a.level: TRACE, logger.b.level: INFO}}", ""),
			has:   all("logging:{loggers:{kafka.log:TRACE},root:ERROR}"), reports: all("logger.b.level: "),
		},
	})
}

func TestMonitoringIsKept(t *testing.T) {
	const jmx = "metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: jmx, key: rules.yaml}}}"
	checkOutcomes(t, options, map[string]outcome{
		"Strimzi": {
			input:   besideKafka(strimzi(jmx, ""), "kafkaExporter: {}"),
			has:     all("rules:{configMapName:jmx,key:rules.yaml}", "consumerLag:{labels:{strimzi_io_cluster:shop}}"),
			reports: all("lowercaseOutputName", "docs/monitoring.md#existing-dashboards-and-alerts"), conceal: "Not translated",
		},
		"Strimzi's reporter": {input: strimzi("metricsConfig: {type: strimziMetricsReporter}", ""), has: all("metrics:{"), lacks: "rules", reports: all("never fire")},
		"the chart's rules":  {input: "metrics: {jmx: {enabled: true}}", has: all("metrics:{}"), reports: all("never fire")},
		"the chart": {
			input: `metrics: {jmx: {enabled: true, existingConfigmap: jmx}, kafka: {enabled: true, extraFlags: {group.filter: a, topic.exclude: b}},
  serviceMonitor: {enabled: true, labels: {release: prom}, metricRelabelings: [{action: Drop, regex: x}]}}`,
			has: all("rules:{configMapName:jmx}", "consumerLag:{groupRegex:a,topicExcludeRegex:b}", "podMonitorLabels:{release:prom}", "metricRelabelings:[{action:drop,regex:x}]"),
		},
		"an unknown step": {
			input: "metrics: {jmx: {enabled: true}, serviceMonitor: {enabled: true, metricRelabelings: [{action: hashmod, modulus: 2}, {action: keep}]}}",
			lacks: "metricRelabelings", reports: all("spec.metrics.metricRelabelings"),
		},
		"disabled metrics": {input: "metrics: {jmx: {enabled: false, existingConfigmap: jmx}}", lacks: "metrics"},
	})
}

const scram = "authentication: {type: scram-sha-512}"

func TestUsersKeepMechanismAndPrivileges(t *testing.T) {
	cluster := strimzi("authorization: {type: simple, superUsers: [ops, CN=admin, CN=ops, token, stranger]}", "")
	users := user("ops", scram) + user("admin", "authentication: {type: tls}") + user("token", "")
	moved := options
	moved.Namespace = "kafka"
	checkOutcomes(t, moved, map[string]outcome{
		"super users": {
			input: users + cluster, has: all("superUsers:[User:kafka.ops,User:kafka.admin,User:token]"), lacks: "principal:ops",
			reports: all("superUsers[2]: no KafkaUser", "superUsers[4]: no KafkaUser", "--keep-usernames", "authentication.principal"), conceal: "has no ACLs",
		},
		"Strimzi's mechanism": {input: user("a", scram), has: all("mechanism:SCRAM-SHA-512")},
		"one mechanism":       {input: "sasl: {enabledMechanisms: 'plain, scram-sha-256'}", has: all("mechanism:SCRAM-SHA-256")},
		"both mechanisms":     {input: "sasl: {enabledMechanisms: 'SCRAM-SHA-256,SCRAM-SHA-512'}", lacks: "mechanism"},
	})
	checkOutcomes(t, options, map[string]outcome{
		"no namespace": {input: users + cluster, has: all("superUsers:[User:token]"), reports: all("superUsers[0]: ", "--namespace")},
	})
}

func TestOnlyConflictingDuplicatesAreRefused(t *testing.T) {
	const other = "{apiVersion: v1, kind: Service, metadata: {name: a, labels: {a: b, a: c}}}"
	checkOutcomes(t, options, map[string]outcome{
		"equal values":      {input: strimzi("config: {num.partitions: 6, num.partitions: 6}", ""), has: all("num.partitions:6")},
		"equal maps":        {input: "{controller: {replicaCount: 1, minId: 4}, controller: {minId: 4, replicaCount: 1}}", has: all("ids:[4]")},
		"another kind":      {input: strimzi("", "") + other, has: all("name:shop")},
		"an item of a list": {input: strimzi("", "") + "{apiVersion: v1, kind: List, items: [" + other + "]}", has: all("name:shop")},
		"inline values":     {input: argo(`source: {chart: kafka, helm: {values: "broker: {minId: 7, minId: 7, replicaCount: 1}"}}`), has: all("ids:[7]")},
	})
	for _, input := range []string{
		strimzi("config: {a.b: 1, a.b: 1,\n a.b: 2}", ""),
		"apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\napiVersion: v1\nkind: Service\n",
		"{apiVersion: v1, kind: List, items: [{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, spec: {partitions: 1, partitions: 2}}]}",
	} {
		if _, err := translated(input); err == nil || !strings.Contains(err.Error(), "a duplicate key") {
			t.Errorf("%s: got %v", input, err)
		}
	}
}

func TestReportNamesLeavesAndOnlyRealRisks(t *testing.T) {
	object := func(apiVersion, kind string) string {
		return "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: a}}\n---\n"
	}
	checkOutcomes(t, options, map[string]outcome{
		"the Entity Operator":  {input: besideKafka(strimzi("", ""), "entityOperator: {template: {pod: {securityContext: {runAsNonRoot: true}}}}"), reports: all("--full-report"), conceal: "entityOperator"},
		"a cluster ACL's name": {input: user("a", "authorization: {acls: [{resource: {type: cluster, name: '*'}, operations: [Describe]}]}"), conceal: "resource.name"},
		"defaults":             {input: "{networkPolicy: {enabled: true, allowExternal: true}, tls: {type: JKS, sslClientAuth: required}, controller: {hostNetwork: false}}", conceal: "Not translated"},
		"not the default":      {input: "controller: {hostNetwork: true}", reports: all("controller.hostNetwork: ")},
		"a CA's default":       {input: besideKafka(strimzi("", ""), "clusterCa: {generateCertificateAuthority: true, validityDays: 365}"), conceal: "clusterCa"},
		"a CA of the user":     {input: besideKafka(strimzi("", ""), "clusterCa: {generateCertificateAuthority: false}"), reports: all("spec.certificateAuthority"), isRisk: true},
		"Cruise Control":       {input: besideKafka(strimzi("", ""), "cruiseControl: {config: {goals: a}, image: b}"), reports: all("cruiseControl.config.goals: "), conceal: "cruiseControl.image"},
		"a typo":               {input: strimzi("templat: {pod: {a: b, c: d}}", ""), reports: all("templat.pod.a: unknown key", "templat.pod.c: unknown key")},
		"a protective typo":    {input: withListener("type: internal, tls: true, authentcation: {type: tls}"), reports: all("authentcation.type: left out: unknown key"), isRisk: true},
		"Kafka Connect":        {input: object("kafka.strimzi.io/v1", "KafkaConnect"), reports: all("docs/adoption.md#kafka-connect-and-mirrormaker-with-strimzi")},
		"a rebalance":          {input: object("kafka.strimzi.io/v1", "KafkaRebalance"), reports: all("docs/rebalancing.md")},
		"unrelated kinds":      {input: object("v1", "Service") + object("v1", "Secret") + object("apps/v1", "Deployment"), reports: all("3 other objects", "Deployment, Secret, Service"), conceal: "Service a"},
	})
}

func TestLoadBalancersKeepTheirTrafficPolicy(t *testing.T) {
	exposed := strings.Replace(strimzi("", ""), "type: internal, tls: false", "type: loadbalancer, tls: true", 1)
	local := strings.Replace(exposed, "tls: true", "tls: true, configuration: {externalTrafficPolicy: Local}", 1)
	checkOutcomes(t, options, map[string]outcome{
		"Strimzi's default": {input: exposed, has: all("externalTrafficPolicy:Cluster"), isRisk: true},
		"Local":             {input: local, has: all("externalTrafficPolicy:Local"), isRisk: true},
		"the chart":         {input: "externalAccess: {enabled: true}", has: all("externalTrafficPolicy:Cluster"), isRisk: true},
	})
}
