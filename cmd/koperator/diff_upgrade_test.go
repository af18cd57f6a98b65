package main

import (
	"net/http"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestUpgradeWarnings(t *testing.T) {
	const (
		old       = `{version: 4.3.1}`
		delayed   = `{version: 4.4.0}`
		undelayed = `{version: 4.4.0, metadataVersionDelay: 0s}`
		pinned    = `{version: 4.4.0, metadataVersion: "4.3"}`
		adopted   = `{version: 4.4.0, adoption: {}}`
		immediate = "metadata.version rises to Kafka 4.4 as soon as all nodes run it; after that, you cannot go back to 4.3"
		inAWeek   = "metadata.version rises to Kafka 4.4 once all nodes have run it for 168h0m0s; after that, you cannot go back to 4.3"
	)
	clusterOf := func(spec string) *v1beta1.KafkaCluster {
		kc := &v1beta1.KafkaCluster{Status: v1beta1.KafkaClusterStatus{MetadataVersion: "4.3"}}
		if err := yaml.UnmarshalStrict([]byte(spec), &kc.Spec); err != nil {
			t.Fatal(err)
		}
		return kc
	}
	for name, c := range map[string]struct{ before, after, want string }{
		"an upgrade without a delay":    {old, undelayed, immediate},
		"an upgrade with a delay":       {old, delayed, inAWeek},
		"an upgrade with a pin":         {old, pinned, ""},
		"a patch release":               {old, `{version: 4.3.2}`, ""},
		"an unknown release":            {old, `{version: 9.0.0}`, ""},
		"the delay is removed":          {delayed, undelayed, immediate},
		"a pin overrides the delay":     {delayed, `{version: 4.4.0, metadataVersionDelay: 168h, metadataVersion: "4.4"}`, immediate},
		"the pin is removed":            {pinned, delayed, inAWeek},
		"another edit during the delay": {delayed, `{version: 4.4.0, metadataVersionDelay: 168h, paused: true}`, ""},
		"going back":                    {delayed, old, ""},
		"an adoption can be reverted":   {`{version: 4.3.1, adoption: {}}`, adopted, ""},
		"an adoption is finalized":      {adopted, `{version: 4.4.0, adoption: {finalized: true}}`, inAWeek},
	} {
		if got := strings.Join(upgradeWarnings(clusterOf(c.before), clusterOf(c.after)), "\n"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDiffWarnsOfAnUpgrade(t *testing.T) {
	w := newOnCall(t, "{}")
	w.start(http.NotFound)
	kc := w.Cluster("orders")
	kc.Status.MetadataVersion = "4.3"
	w.Must(w.Client.Status().Update(w, kc))
	w.types("diff -f -", `apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaCluster
metadata: {name: orders}
spec:
  version: 4.4.0
  nodeGroups: [{name: all, roles: [controller, broker], ids: [100, 101, 102], volumes: [{name: a, size: 1Gi}]}]
`, `3 of 3.*warning: metadata.version rises to Kafka 4.4`)
}

func TestDiffWarnsOfAReleaseThatLosesData(t *testing.T) {
	w := newOnCall(t, "{version: 4.3.1, tieredStorage: {className: com.example.Storage}}")
	w.types("diff orders", "", `warning: Kafka 4.3.1 can delete tiered records .*: set spec.version to 4.3.2`)
}

func TestUpgradeNamesOnlyTheDefaultsThatItTurnsOn(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.DiskBrake, kc.Spec.RackAwareness = &v1beta1.DiskBrake{}, &v1beta1.RackAwareness{Enabled: new(false)}
	got := strings.Join(newDefaults(kc), "\n")
	if !strings.Contains(got, "set rebalancing: {enabled: false}") || strings.Contains(got, "brake") || strings.Contains(got, "rack") {
		t.Errorf("got %s", got)
	}
}
