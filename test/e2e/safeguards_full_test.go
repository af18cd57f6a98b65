//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// roomyVolume keeps production's ratio for the disk brake: just past brakeLimit, what is left lasts for more than an hour of the
// producers' writes, but not for an hour of catching up.
const (
	roomyVolume = "3Gi"
	brakeLimit  = 25
)

// The brake is engaged, and takes nothing from producers. Nor does it when a broker catches up at three times their rate.
func (b *busy) brokerIsAwayBehindTheBrake(t *testing.T) {
	const away = int32(101)
	for _, id := range ordersBrokers {
		dir := logDirs(t, b.kafka, id)[cluster.LogDir(dataVolume)]
		ballast := dir.TotalBytes*(brakeLimit+1)/100 - (dir.TotalBytes - dir.UsableBytes)
		b.onVolume(t, cluster.ClaimName(b.name, id, dataVolume), fmt.Sprint("fallocate -l ", ballast, " ballast"), "")
	}
	spreadTopic(t, b.kafka, floodTopic, 6, 3)
	producer := b.startFlood(t, "flood", nil)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.DiskBrake = &v1beta1.DiskBrake{UsedPercent: brakeLimit, MinProducerByteRate: new(resource.MustParse("16Ki"))}
	})
	rate := func() int64 { return b.mustGet(t).Status.DiskBrake.Rate() }
	b.clients.waitWritable(t, 2*time.Minute, "the brake", func(context.Context) (string, bool) { return "it is released", rate() > 0 })
	before, written, begin := rate(), producer.written.Load(), time.Now()
	unbraked := func(what string, see look) time.Duration {
		return b.clients.waitWritable(t, patience, what, func(ctx context.Context) (string, bool) {
			if now := rate(); now < before {
				t.Fatalf("waiting for %s: the brake has gone from %d to %d bytes per second", what, before, now)
			}
			return see(ctx)
		})
	}
	until := func(end time.Time) look {
		return func(context.Context) (string, bool) { return "", time.Now().After(end) }
	}

	liftThrottle, pod := b.throttleCatchUp(t, away, 3*floodRate), b.pod(t, away)
	cordonNode(t, pod.Spec.NodeName, true)
	defer cordonNode(t, pod.Spec.NodeName, false)
	succeed(t, kube.Delete(t.Context(), pod.DeepCopy()))
	unbraked("two minutes to pass", until(time.Now().Add(2*time.Minute)))
	cordonNode(t, pod.Spec.NodeName, false)
	b.waitRestarted(t, away, lifeOf(pod))
	if took := unbraked("the broker to catch up", b.allPartitions(hasFullISR)); took < 30*time.Second {
		t.Errorf("the broker has caught up in %s, which is too fast for the brake to notice", seconds(took))
	}
	unbraked("the brake's next step", until(time.Now().Add(20*time.Second)))

	speed := float64(producer.written.Load()-written) / time.Since(begin).Seconds()
	logSpeed(t, "behind a brake of %d KiB/s, the producer wrote %.0f of %d KiB/s", before>>10, speed/1024, floodRate>>10)
	if speed < 0.95*floodRate || producer.failed.Load() > 0 {
		t.Errorf("the producer was slowed, and %d of its records have failed", producer.failed.Load())
	}
	liftThrottle()
	b.requireLeadersBack(t, "an absence of two minutes")
	producer.stop()
	deleteTopic(t, b.kafka, floodTopic)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.DiskBrake = nil })
	waitFor(t, time.Minute, "the brake's release", func(context.Context) (string, bool) { return "it is engaged", rate() == 0 })
}

// throttleCatchUp limits how fast a broker fetches the flood's topic, as its network would.
func (b *busy) throttleCatchUp(t *testing.T, id int32, rate int) (lift func()) {
	admin := kadm.NewClient(b.kafka)
	alter := func(op kadm.IncrementalOp) {
		_, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Op: op, Name: "follower.replication.throttled.rate", Value: new(fmt.Sprint(rate))}}, id)
		succeed(t, err)
		_, err = admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Op: op, Name: "follower.replication.throttled.replicas", Value: new("*")}}, floodTopic)
		succeed(t, err)
	}
	alter(kadm.SetConfig)
	return func() { alter(kadm.DeleteConfig) }
}

// A broker is replaced by one whose volume fits the topic, but not three times as much. The move gives way, and ends once there is room.
func (b *busy) topicTriplesDuringItsMove(t *testing.T) {
	const leaving, receiver = int32(102), int32(103)
	throttleTo := func(rate int64) {
		b.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing.ReplicationThrottle.Set(rate) })
	}
	b.load(t, cargoTopic)
	throttleTo(4 * busyThrottle)
	watch := b.watchOperations(t)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].IDs = []int32{100, 101, receiver}
		spec.Nodes = []v1beta1.Node{{ID: receiver, Volumes: []v1beta1.Volume{volume(dataVolume, "96Mi")}}}
	})
	b.waitForReceiver(t)
	b.load(t, cargoTopic)
	b.load(t, cargoTopic)
	throttleTo(16 * busyThrottle)

	lives, fullest := b.lives(t), int64(0)
	hasRoom := func() {
		dir := logDirs(t, b.kafka, receiver)[cluster.LogDir(dataVolume)]
		if dir.Err != nil || dir.UsableBytes < dir.TotalBytes/20 {
			t.Fatalf("the move has filled the volume: %d of %d bytes are free (%v)", dir.UsableBytes, dir.TotalBytes, dir.Err)
		}
		fullest = max(fullest, 100-100*dir.UsableBytes/dir.TotalBytes)
	}
	b.clients.waitWritable(t, patience, "the move to give way", func(context.Context) (seen string, done bool) {
		hasRoom()
		op, seen := watch.find(func(op *v1beta1.CruiseControlOperation) bool {
			return strings.Contains(stepOf(op).message, "full after the running copies") || strings.Contains(stepOf(op).message, "room")
		})
		return seen, op != nil
	})
	holds(t, 15*time.Second, "that the broker keeps its replicas", func(ctx context.Context) (string, bool) {
		hasRoom()
		return b.isDraining(leaving)(ctx)
	})
	t.Logf("the volume was at most %d%% full", fullest)

	b.changeNode(t, receiver, func(n *v1beta1.Node) { n.Volumes = []v1beta1.Volume{volume(dataVolume, "512Mi")} })
	throttleTo(64 * busyThrottle)
	b.finish(t, watch, v1beta1.RemoveBrokers)
	watch.requireNoMessage(t, "INVALID_REPLICA_ASSIGNMENT") // while the removal backs off, an AddBrokers runs beside the cordoned broker
	b.requireGone(t, leaving)
	b.requireSameLives(t, lives, leaving)
	b.requireLoads(t, cargoTopic, 3)
}
