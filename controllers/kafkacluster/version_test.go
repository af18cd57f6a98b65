package kafkacluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// metadata.version follows when all nodes run with the new version, and not before. It can be held back.
func TestMetadataVersionFollows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version = "4.3.2" })
	w.Cycles(3)
	if changes := w.Kafka.Changes(); slices.ContainsFunc(changes, isUpgrade) {
		t.Fatalf("metadata.version was raised during the rollout: %v", changes)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersion = "4.2" })
	w.Cycles(30)
	if changes := w.Kafka.Changes(); slices.ContainsFunc(changes, isUpgrade) {
		t.Fatalf("metadata.version was raised though it is held back: %v", changes)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.MetadataVersion, spec.MetadataVersionDelay = "", &metav1.Duration{}
	})
	w.Cycles(2)
	if changes := w.Kafka.Changes(); !slices.Contains(changes, "UpgradeFeatures(metadata.version=30)") {
		t.Errorf("metadata.version is not raised: %v, %+v", changes, w.Cluster("orders").Status.BlockedBy)
	}
}

func TestFeaturesFollowMetadataVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.MetadataVersion = kafka.MetadataVersionOf("4.1")
		s.Features["share.version"], s.Features["group.version"] = kafka.Feature{Supported: 1}, kafka.Feature{Supported: 1}
	})
	expect := func(release, want string) {
		t.Helper()
		w.Kafka.ResetCalls()
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersion = release })
		w.Cycles(2)
		if got := slices.DeleteFunc(w.Kafka.Changes(), func(call string) bool { return !isUpgrade(call) }); strings.Join(got, ";") != want {
			t.Errorf("metadataVersion %q: got %v, want %s", release, got, want)
		}
	}
	expect("4.1", "")
	expect("4.2", "UpgradeFeatures(metadata.version=29, share.version=1)")
	w.Kafka.Edit(func(s *kafkafake.State) { s.Features["share.version"] = kafka.Feature{Supported: 1} }) // a user disables it
	expect("4.2", "")
	expect("4.3", "UpgradeFeatures(metadata.version=30)")
}

// Who sets metadataVersion too late would believe that there is a way back.
func TestMetadataVersionWithoutEffectIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	w.Cycle()
	for release, want := range map[string]string{"4.2": "holds nothing back", "4.99": "does not know", "4.3": ""} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersion = release })
		w.Cycle()
		said := meta.FindStatusCondition(w.Cluster("orders").Status.Conditions, v1beta1.ConditionSpecAccepted)
		if !strings.Contains(said.Message, want) || (said.Reason == "AcceptedWithWarnings") != (want != "") {
			t.Errorf("%s: %+v", release, said)
		}
	}
}

func withoutDelay(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersionDelay = &metav1.Duration{} }

func isUpgrade(call string) bool { return strings.HasPrefix(call, "UpgradeFeature") }

// An older Kafka cannot read the log of a newer one. No node is restarted to find that out.
func TestImpossibleDowngradeIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version = "4.2.1" })
	w.Cycles(4)
	if got := w.Replaced(before); len(got) > 0 {
		t.Errorf("%v were restarted", got)
	}
	if b := w.BlockedBy("restart of controller 1"); b.Reason != snapshot.ReasonVersion || !strings.Contains(b.Message, "4.2.1 cannot read") {
		t.Errorf("it is not told why: %+v", b)
	}
	w.Replace("orders-102") // its machine reboots
	if got := w.Pod("orders-102").Labels[v1beta1.LabelVersion]; got != "4.3.1" {
		t.Errorf("a broker that lost its Pod is started with Kafka %s", got)
	}
}

// Kafka does not tell its metadata.version while the metadata log cannot be read. What it has told before is still true.
func TestMetadataVersionIsNotForgotten(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version = "4.2.1" })
	w.Cycle()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = 0 })
	w.Cycles(3)
	if got := w.Replaced(before); len(got) > 0 {
		t.Errorf("%v were restarted with a version that cannot read the log", got)
	}
}

// Kafka never lowers metadata.version, so one that is held back has to be there when the cluster is formatted.
func TestNewClusterIsFormattedWithItsMetadataVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.MetadataVersion = "4.2"
	w.Start(kc)
	if harness.Environment(w.Pod("orders-0"), "FIRST_METADATA_VERSION") != "4.2" {
		t.Error("the first controllers are formatted with the newest metadata.version")
	}
	before := w.Pods()
	for _, release := range []string{"4.2", "4.3", ""} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersion = release })
		w.Cycles(2)
		if got := w.Replaced(before); len(got) > 0 {
			t.Errorf("%v were restarted with metadataVersion %q", got, release)
		}
	}
}

func TestUpgradeIsTakenBackDuringAPass(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", withoutDelay)
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.AfterFirstLook(func() { w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version = "4.2.1" }) })
	_, _ = w.TryPass("orders")
	if changes := w.Kafka.Changes(); slices.ContainsFunc(changes, isUpgrade) {
		t.Errorf("Kafka was told %v", changes)
	}
}

type remembersController struct{ kafka.Admin }

func (remembersController) UpgradeFeatures(context.Context, kafka.Levels) error {
	return errors.New("Invalid update version 30 for feature metadata.version. Controller 7 only supports versions 7-29")
}

func TestFormerControllerHoldsMetadataVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", withoutDelay)
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.Ask = func(admin kafka.Admin) kafka.Admin { return remembersController{admin} }
	w.Pass("orders")
	if b := w.BlockedBy("upgrade of metadata.version"); !strings.Contains(b.Message, "add a controller with the id 7") {
		t.Errorf("got %+v", w.Cluster("orders").Status.BlockedBy)
	}
}

func TestOldKafkaGetsAWarning(t *testing.T) {
	t.Parallel()
	for version, warns := range map[string]bool{"4.0.1": true, "4.1.2": true, "4.2.0": false, "4.4.0": false} {
		w := newWorld(t)
		kc := w.Orders()
		kc.Spec.Version = version
		w.Create(kc)
		w.Pass("orders")
		if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != "True" || strings.Contains(c.Message, "KAFKA-19354") != warns {
			t.Errorf("Kafka %s: %+v", version, c)
		}
	}
}

// Only the volumes are left of the cluster that has raised metadata.version.
func TestOlderManifestStartsNoNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	w.Pass("orders")
	again := w.Orders()
	again.Spec.Version = "4.2.1"
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.Cycles(4)
	w.Create(again)
	w.Cycles(3)
	if blocked := fmt.Sprint(w.Cluster("orders").Status.BlockedBy); len(w.Pods()) > 0 || !strings.Contains(blocked, "4.2.1 cannot read") {
		t.Errorf("there are the Pods %v, and it is blocked by %s", w.Pods(), blocked)
	}
}

// The volumes are restored from snapshots that were taken before an upgrade.
func TestRestoreFromBeforeAnUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	w.Pass("orders")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.Cycles(4)
	claims := &corev1.PersistentVolumeClaimList{}
	w.Must(w.Client.List(w, claims, client.InNamespace(w.Namespace)))
	for i := range claims.Items {
		if claim := &claims.Items[i]; claim.Annotations[v1beta1.AnnotationMetadataVersion] != "" {
			claim.Annotations[v1beta1.AnnotationMetadataVersion] = "29"
			w.Must(w.Client.Update(w, claim))
		}
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.Must(w.Client.DeleteAllOf(w, &corev1.ConfigMap{}, client.InNamespace(w.Namespace), client.HasLabels{v1beta1.LabelNodeID}))
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version, spec.Stopped = "4.2.1", false })
	w.Clock.Step(time.Hour)
	if w.Cycles(4); len(w.Pods()) == 0 {
		t.Errorf("no node starts: %s", w.Cluster("orders").Status.Summary.Message)
	}
}

func TestMetadataVersionDelay(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.3") })
	after := func(wait time.Duration, version, wantRelease, wantMessage string) {
		t.Helper()
		w.Clock.Step(wait)
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Version = version })
		w.Cycles(30)
		status := w.Cluster("orders").Status
		if status.MetadataVersion != wantRelease || !strings.Contains(status.Summary.Message, wantMessage) || (status.MetadataVersionRisesAt == nil) != (wantMessage == "") {
			t.Fatalf("on %s, metadata.version is that of %s, and rises at %v: %s", version, status.MetadataVersion, status.MetadataVersionRisesAt, status.Summary.Message)
		}
	}
	const wayBack = "you can go back to Kafka 4.3 until"
	after(0, "4.4.0", "4.3", wayBack)
	after(40*time.Hour, "4.3.1", "4.3", "")
	after(0, "4.4.0", "4.3", wayBack)
	w.RestartManager()
	w.DropStatus("orders")
	after(160*time.Hour, "4.4.1", "4.3", wayBack)
	after(8*time.Hour, "4.4.1", "4.4", "")
}
