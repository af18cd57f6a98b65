//go:build e2e

package kafka_test

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// A replica stays eligible (KIP-966) if it leaves a partition that has too few in sync. If the others crash then, Kafka waits for it in vain.
func TestRealKafkaWaitsForAFormerReplica(t *testing.T) {
	k := realkafka.New(t)
	k.AddController(0, true)
	k.Start(0)
	for id := int32(1); id <= 3; id++ {
		k.AddBroker(id, "a", 1)
		k.Start(id)
	}
	admin, tools := k.Admin(k.Config(1, 2, 3)), k.Client(k.Config(2, 3))
	var c kafka.Cluster
	await := func(what string, is func(kafka.Partition) bool) {
		t.Helper()
		k.Eventually(what, 2*time.Minute, func() bool {
			var err error
			c, err = admin.Describe(t.Context())
			return err == nil && len(c.Partitions) == 1 && is(c.Partitions[0])
		})
	}
	reassign := func(replicas ...int32) {
		t.Helper()
		must(t, 0, admin.Reassign(t.Context(), map[kafka.TopicPartition][]int32{{Topic: "t"}: replicas}))
		await("the replicas are as wanted", func(p kafka.Partition) bool { return slices.Equal(p.Replicas, replicas) })
	}
	must(t, 0, admin.CreateTopics(t.Context(), kafka.NewTopic{Name: "t", Partitions: 1, ReplicationFactor: 2, Config: map[string]string{kafka.MinInSyncReplicas: "2"}}))
	await("the topic exists", func(kafka.Partition) bool { return true })
	reassign(1, 2)

	k.Stop(2, syscall.SIGKILL)
	await("broker 2 is out of sync", func(p kafka.Partition) bool { return slices.Equal(p.ISR, []int32{1}) })
	reassign(2, 3)
	k.Stop(3, syscall.SIGKILL)
	await("nobody leads", func(p kafka.Partition) bool { return p.Leader < 0 })
	k.Start(2)
	k.Start(3)
	await("both are back", func(kafka.Partition) bool { return c.Serves(2) && c.Serves(3) })
	k.Stop(1, syscall.SIGTERM)
	must(t, 0, admin.UnregisterBroker(t.Context(), 1))
	await("broker 1 is gone", func(kafka.Partition) bool { return len(c.Brokers) == 2 })
	if p := c.Partitions[0]; !p.AwaitsFormerReplica() {
		t.Fatalf("Kafka does not wait for broker 1 any more: %+v", p)
	}

	// The way out, as in docs/runbooks.md.
	request := kmsg.NewPtrDescribeTopicPartitionsRequest()
	request.Topics = []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: "t"}}
	described, err := request.RequestWith(t.Context(), tools)
	must(t, 0, err)
	if last := described.Topics[0].Partitions[0].LastKnownELR; !slices.Equal(last, []int32{3}) {
		t.Fatalf("Kafka names %v as the last leader", last)
	}
	reassign(3, 2)
	_, err = kadm.NewClient(tools).ElectLeaders(t.Context(), kadm.ElectLiveReplica, kadm.TopicsSet{"t": {0: {}}})
	must(t, 0, err)
	await("broker 3 leads", func(p kafka.Partition) bool { return p.Leader == 3 })
}
