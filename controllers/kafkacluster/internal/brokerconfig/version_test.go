package brokerconfig

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// With the metadata.version of 4.4, a controller that was removed earlier is unregistered when it blocks an upgrade. A voter never is.
func TestRemovedControllerIsUnregisteredForAnUpgrade(t *testing.T) {
	fake, level := kafkafake.New(), kafka.MetadataVersionOf("4.4")
	fake.Edit(func(s *kafkafake.State) { s.MetadataVersion = level })
	fake.AddVoters(0, 1, 2)
	quorum, err := fake.Quorum(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	in := snapshot.Inputs{Cluster: &inventory.Cluster{}, Answers: snapshot.Answers{Quorum: &quorum}, MetadataVersion: level}
	p := Pass{API: &kube.API{Again: func(time.Duration) {}}, Cluster: snapshot.Take(in, &snapshot.History{}), Admin: fake}
	for id, isUnregistered := range map[int]bool{7: true, 2: false} {
		_, err := p.unblockUpgrade(t.Context(), fmt.Errorf("Controller %d only supports versions 7-33", id))
		if got := strings.Contains(fmt.Sprint(fake.Changes()), fmt.Sprintf("UnregisterController(%d)", id)); got != isUnregistered || (err == nil) != isUnregistered {
			t.Errorf("controller %d: %v, and Kafka was told %v", id, err, fake.Changes())
		}
	}
}

func TestNoUpgradeBeginsWhileAnAdoptionIsRevertible(t *testing.T) {
	for _, isFinalized := range []bool{false, true} {
		c, fake := snapshottest.Running(t, snapshottest.Orders()), kafkafake.New()
		c.Kafka.MetadataVersion = kafka.MetadataVersionOf("4.0")
		p := Pass{Cluster: c.Snapshot(), Admin: fake}
		p.Resource.Spec.Adoption, p.Resource.Spec.MetadataVersion = &v1beta1.Adoption{Finalized: isFinalized}, "4.3"
		fake.SetDown(true) // ends the upgrade at its first request
		if _, err := p.raiseMetadataVersion(t.Context()); (len(fake.Calls()) > 0) != isFinalized {
			t.Errorf("finalized %t: got %v after %v", isFinalized, err, fake.Calls())
		}
	}
}
