package jmxexporter

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/golden"
)

func TestAlertedSeries(t *testing.T) {
	alerts, err := os.ReadFile("../../config/prometheus/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	names := regexp.MustCompile(`\bkafka_[a-z]+_\w+`).FindAllString(string(alerts), -1)
	slices.Sort(names)
	golden.Compare(t, "alerted.txt", strings.Join(slices.Compact(names), "\n")+"\n")
}

func TestKeepListNeedsTheSourcesOfCopies(t *testing.T) {
	for kept, warns := range map[string]bool{"leaders": true, "leaders|.*leadercount": false, "neither": false} {
		kc := withRules()
		kc.Spec.Metrics.MetricRelabelings = []v1beta1.Relabeling{{Action: "keep", SourceLabels: []string{nameLabel}, Regex: kept}}
		got := contentOf(t, kc, []byte(`{lowercaseOutputName: true, rules: [{pattern: "name=LeaderCount><>Value", name: leaders}]}`), nil).Warnings
		if strings.Contains(strings.Join(got, ""), "drops kafka_server_replicamanager_leadercount, from which your leaders") != warns {
			t.Errorf("keeping %s: got %q", kept, got)
		}
	}
}
