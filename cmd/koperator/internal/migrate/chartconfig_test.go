package migrate

import (
	"strings"
	"testing"
)

func TestChartVersionOption(t *testing.T) {
	files, stated := []File{{"input", []byte("extraConfig: log.retention.hours=2")}}, options
	for version, isApplied := range map[string]bool{"31": true, "kafka-31.5.0": true, "v32.4.3": false} {
		stated.ChartVersion = version
		if got, err := Translate(files, stated); err != nil || got.HasRisks() || strings.Contains(got.Manifests, "retention") != isApplied {
			t.Errorf("%s: got %v, and:\n%s%s", version, err, got.Manifests, got.Report())
		}
	}
	for _, stated.ChartVersion = range []string{"4.0.0", "latest"} {
		if _, err := Translate(files, stated); err == nil || !strings.Contains(err.Error(), "CHART column") {
			t.Errorf("%s: got %v", stated.ChartVersion, err)
		}
	}
}

func TestChartAuthorization(t *testing.T) {
	const (
		users    = "sasl: {client: {users: [ops]}}\n"
		standard = users + `overrideConfiguration: {authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer,
  allow.everyone.if.no.acl.found: "false", super.users: "User:ops"}`
	)
	options := options
	options.ChartVersion, options.Namespace = "32.4.3", "kafka"
	checkOutcomes(t, options, map[string]outcome{
		"Koperator's own settings": {input: standard, has: all("superUsers:[User:kafka.ops]"), conceal: "no ACLs"},
		"a stranger":               {input: users + `config: {super.users: "User:admin; User:ops;"}`, has: all("superUsers:[User:kafka.ops]"), reports: all("User:admin")},
		"an override":              {input: users + "config: {super.users: 'User:ops'}\noverrideConfiguration: {super.users: 'User:admin'}", lacks: "superUsers", reports: all("no ACLs")},
		"only on some nodes":       {input: users + "broker: {replicaCount: 3, config: {super.users: 'User:ops'}}", lacks: "superUsers", reports: all("super.users")},
		"another authorizer":       {input: "config: {authorizer.class.name: com.example.Authorizer}", isRisk: true},
		"open without ACLs":        {input: "config: {allow.everyone.if.no.acl.found: true}", isRisk: true},
		"a fixed node port": {
			input:   withListener("type: nodeport, tls: true, configuration: {bootstrap: {nodePort: 32100}}"),
			reports: all("external.serviceTemplate"), isRisk: true,
		},
	})
	options.KeepUsernames = true
	checkOutcomes(t, options, map[string]outcome{"a kept name": {input: standard, has: all("superUsers:[User:ops]")}})
	options.KeepUsernames, options.Namespace = false, ""
	checkOutcomes(t, options, map[string]outcome{"no namespace": {input: standard, lacks: "superUsers", reports: all("--namespace")}})
}

func TestKeepListThatSilencesAlerts(t *testing.T) {
	checkOutcomes(t, options, map[string]outcome{"it is kept and reported": {
		input: "metrics: {jmx: {enabled: true}, serviceMonitor: {enabled: true, metricRelabelings: [{action: keep, sourceLabels: [__name__], regex: shop_.*}]}}",
		has:   all("regex:shop_.*"), reports: all("Koperator's alerts need"),
	}})
}
