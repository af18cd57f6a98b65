//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// A busy cluster keeps the ratios of one that takes 200 MiB/s with a throttle of 50Mi. Records are few and large, because
// requests cost more CPU than bytes.
const (
	busyThrottle        = 64 << 10
	writesPerThrottle   = 4
	hotPartitions       = 6
	hotRecordsPerSecond = 4
	// javaDeliveryTimeout is when Kafka's own producer fails a write by default.
	javaDeliveryTimeout = 2 * time.Minute
)

// keepBusy adds two hot topics to the cold ones of serve. Each has its own user and keeps half a minute of records. Together they
// take several times the cluster's replication throttle.
func (c *testCluster) keepBusy(t *testing.T, story string) *customers {
	t.Helper()
	rate := int64(busyThrottle)
	if r := c.mustGet(t).Spec.Rebalancing; r != nil && r.ReplicationThrottle != nil {
		rate = r.ReplicationThrottle.Value()
	}
	users := []*v1beta1.KafkaUser{c.createHotTopic(t, story+"-clicks"), c.createHotTopic(t, story+"-views")}
	cu := c.serve(t, story)
	for _, user := range users {
		waitUser(t, user)
		secret, err := bindingOf(t.Context(), user)
		if err != nil {
			t.Fatal(err)
		}
		waitInSync(t, cu.kafka, user.Name)
		s := &stream{traffic: newTraffic(t, user.Name), isIdempotent: true, isHot: true}
		s.padding = make([]byte, writesPerThrottle*int(rate)/len(users)/hotRecordsPerSecond)
		s.deliveryTimeout = javaDeliveryTimeout + c.plannedOutage
		cu.begin(t, s, time.Second/hotRecordsPerSecond, kgo.Dialer(secret.dial))
		cu.streams = append(cu.streams, s)
	}
	cu.warmUp(t)
	return cu
}

// createHotTopic creates a KafkaTopic, and a KafkaUser of the same name that may write and read it.
func (c *testCluster) createHotTopic(t *testing.T, name string) *v1beta1.KafkaUser {
	t.Helper()
	topic, user := &v1beta1.KafkaTopic{}, &v1beta1.KafkaUser{}
	topic.Name, topic.Namespace, topic.Spec.ClusterRef.Name = name, c.namespace, c.name
	topic.Spec.Partitions = hotPartitions
	topic.Spec.Config = v1beta1.Config{"retention.ms": "30000", "segment.ms": "5000", "file.delete.delay.ms": "5000"}
	user.Name, user.Namespace, user.Spec.ClusterRef.Name = name, c.namespace, c.name
	user.Spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationTLS}
	user.Spec.Produce = []v1beta1.TopicPattern{v1beta1.TopicPattern(name)}
	user.Spec.Consume = []v1beta1.Consumption{{Topics: user.Spec.Produce, Group: name}}
	if err := errors.Join(kube.Create(t.Context(), topic), kube.Create(t.Context(), user)); err != nil {
		t.Fatal(err)
	}
	return user
}

// waitForRetention waits until every partition of a topic has deleted records, and so has stopped growing.
func (cu *customers) waitForRetention(t *testing.T, topic string) {
	t.Helper()
	waitFor(t, patience, "retention to delete records of "+topic, func(ctx context.Context) (string, bool) {
		starts, err := kadm.NewClient(cu.kafka).ListStartOffsets(ctx, topic)
		trimmed := 0
		starts.Each(func(o kadm.ListedOffset) {
			if o.Offset > 0 {
				trimmed++
			}
		})
		return fmt.Sprintf("%d partitions have (%v)", trimmed, err), trimmed == hotPartitions
	})
}

// endHot stops a hot stream, and fails if a write failed or the consumer group misses a record. A record that expired while the group
// was stalled leaves a gap in the offsets. A lost one leaves none, because Kafka reuses its offset.
func (cu *customers) endHot(t *testing.T, s *stream) {
	t.Helper()
	cu.waitForRetention(t, s.topic)
	s.stop()
	<-s.done
	if err := s.failure(); err != nil {
		t.Errorf("writes to %s failed: %s", s.topic, shorten(err.Error()))
	}
	waitFor(t, time.Minute, "the consumer group of "+s.topic+" to have read everything", func(context.Context) (string, bool) {
		lost := s.reader.missing(s.traffic) - s.reader.countExpired(s.traffic)
		return fmt.Sprintf("%d acknowledged records are LOST", lost), lost == 0
	})
	t.Logf("%s: %d records acknowledged, of which %d expired unread; the slowest took %s", s.topic, s.count(), s.reader.countExpired(s.traffic), seconds(s.takeWorst()))
}

// waitWritable is waitFor, but ends the test as soon as a write fails, a partition is below its minimum ISR, or an in-sync replica is held back.
func (cu *customers) waitWritable(t *testing.T, limit time.Duration, what string, see look) time.Duration {
	t.Helper()
	return waitFor(t, limit, what, func(ctx context.Context) (string, bool) {
		if partitions := cu.inspector.belowMinISR(); len(partitions) > 0 {
			t.Fatalf("waiting for %s: below min.insync.replicas: %q", what, partitions)
		}
		if replicas := cu.inspector.heldBack(); len(replicas) > 0 {
			t.Fatalf("waiting for %s: dropped from the ISR while their brokers were up: %q", what, replicas)
		}
		for _, s := range cu.streams {
			if err := s.failure(); err != nil {
				t.Fatalf("waiting for %s: writes to %s failed: %s", what, s.topic, shorten(err.Error()))
			}
		}
		return see(ctx)
	})
}
