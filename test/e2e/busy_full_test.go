//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// leadersReturnWithin counts from when a broker has caught up.
const leadersReturnWithin = 30 * time.Second

// TestBusyInFull restarts and fills a busy cluster with three controllers. It only logs its SPEED figures, which depend on the machine.
func TestBusyInFull(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
			spec.NodeGroups[0].IDs, spec.RackAwareness = ordersControllers, noRacks()
			spec.NodeGroups[1].Volumes = []v1beta1.Volume{volume(dataVolume, roomyVolume)}
		})
		return b.testCluster.series(
			story{"RollingRestart", b.roll},
			story{"Crash", b.crashBroker},
			story{"BrokerIsAwayBehindTheBrake", b.brokerIsAwayBehindTheBrake},
			story{"TopicTriplesDuringItsMove", b.topicTriplesDuringItsMove},
		).endingWith(b.clients.leave)
	})
}

// roll restarts only the brokers, which are what producers notice.
func (b *busy) roll(t *testing.T) {
	before := b.lives(t)
	b.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{restartingProperty: "400"}
	})
	for _, id := range ordersBrokers {
		b.waitRestarted(t, id, before[id])
	}
	b.requireLeadersBack(t, "a rolling restart")
}

func (b *busy) crashBroker(t *testing.T) {
	pod := b.pod(t, 101)
	killProcess(t, pod, "kafka", "kafka.Kafka")
	b.waitRestarted(t, 101, lifeOf(pod))
	b.requireLeadersBack(t, "a crash")
}

// requireLeadersBack waits for full ISRs, and fails unless the preferred leaders then return in time.
func (b *busy) requireLeadersBack(t *testing.T, after string) {
	t.Helper()
	b.clients.waitWritable(t, patience, "full ISRs", b.allPartitions(hasFullISR))
	took := b.clients.waitWritable(t, leadersReturnWithin, "the preferred leaders", b.allPartitions(func(p kmsg.MetadataResponseTopicPartition) bool {
		return p.Leader == p.Replicas[0]
	}))
	for _, s := range b.clients.streams { // include the records that met the election
		waitForPending(t, s.traffic)
	}
	logSpeed(t, "%s: leaders were back %s after the ISRs; the slowest record took %s", after, seconds(took), seconds(b.clients.takeWorst(t)))
}

func hasFullISR(p kmsg.MetadataResponseTopicPartition) bool { return len(p.ISR) == len(p.Replicas) }

func (b *busy) allPartitions(are func(kmsg.MetadataResponseTopicPartition) bool) look {
	return func(ctx context.Context) (string, bool) {
		metadata, err := describeTopics(ctx, b.kafka)
		if err != nil {
			return err.Error(), false
		}
		others := 0
		for _, topic := range metadata.Topics {
			others += len(slices.DeleteFunc(topic.Partitions, are))
		}
		return fmt.Sprintf("%d partitions lack them", others), others == 0
	}
}

// waitForPending waits until each producer has written a few more records, and no earlier one is unacknowledged.
func waitForPending(t *testing.T, producers ...*traffic) {
	t.Helper()
	enough := map[*traffic]int{}
	for _, tr := range producers {
		enough[tr] = tr.count() + hotPartitions
	}
	for _, tr := range producers {
		waitFor(t, patience, "the pending records of "+tr.topic, func(context.Context) (string, bool) {
			tr.mu.Lock()
			defer tr.mu.Unlock()
			numbers := sorted(tr.acked)
			return fmt.Sprintf("some are unacknowledged (%v)", tr.failed), len(numbers) >= enough[tr] && numbers[len(numbers)-1] == len(numbers)-1
		})
	}
}
