package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/golden"
)

func TestStatus(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/status/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		kc := &v1beta1.KafkaCluster{}
		var operations []v1beta1.CruiseControlOperation
		var adjustments []*v1beta1.KafkaAdjustment
		var topics []v1beta1.KafkaTopic
		for _, document := range strings.Split(string(text), "---\n") {
			var obj any = kc
			switch {
			case strings.Contains(document, "kind: KafkaAdjustment\n"):
				adjustments = append(adjustments, &v1beta1.KafkaAdjustment{})
				obj = adjustments[len(adjustments)-1]
			case strings.Contains(document, "kind: KafkaTopic\n"):
				topics = append(topics, v1beta1.KafkaTopic{})
				obj = &topics[len(topics)-1]
			case strings.Contains(document, "kind: CruiseControlOperation\n"):
				operations = append(operations, v1beta1.CruiseControlOperation{})
				obj = &operations[len(operations)-1]
			}
			if err := yaml.UnmarshalStrict([]byte(document), obj); err != nil {
				t.Fatalf("%s: %v", file, err)
			}
		}
		now := time.Date(2027, 1, 12, 10, 0, 0, 0, time.UTC)
		golden.Compare(t, strings.TrimSuffix(file, ".yaml")+".txt", statusOf(kc, adjustments, operations, topics, now).String())
	}
}

// The plugin reads what the user may read.
func TestStatusOfWhatExists(t *testing.T) {
	w := newWorld(t)
	w.allow("jane", readKafka)
	jane := w.as("jane")
	var out bytes.Buffer
	w.Must(jane.showStatus(w, nil, &out))
	if want := "orders: Kafka 4.3.1, waiting for Koperator\n└─ all: 0 of 3 nodes running\n"; !strings.HasPrefix(out.String(), want) {
		t.Errorf("got %s, want %s", out.String(), want)
	}
	if err := jane.showStatus(w, []string{"order"}, &out); err == nil || !strings.Contains(err.Error(), "no such KafkaCluster") {
		t.Errorf("got %v", err)
	}
}

func TestStatusSaysThatProducersAreSlowedDown(t *testing.T) {
	kc := &v1beta1.KafkaCluster{Status: v1beta1.KafkaClusterStatus{DiskBrake: &v1beta1.DiskBrakeStatus{Message: "volume a is 90% full"}}}
	if got := statusOf(kc, nil, nil, nil, time.Time{}).String(); !strings.Contains(got, "disk brake: volume a is 90% full") {
		t.Errorf("got:\n%s", got)
	}
}

func TestStatusSaysHowLongAnUpgradeCanBeUndone(t *testing.T) {
	rises := metav1.Date(2027, 1, 12, 17, 0, 0, 0, time.UTC)
	kc := &v1beta1.KafkaCluster{Status: v1beta1.KafkaClusterStatus{MetadataVersion: "4.3", MetadataVersionRisesAt: &rises}}
	if got := statusOf(kc, nil, nil, nil, time.Time{}).String(); !strings.Contains(got, "you can go back to Kafka 4.3 until 2027-01-12T17:00:00Z") {
		t.Errorf("got:\n%s", got)
	}
}
