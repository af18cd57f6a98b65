//go:build e2e

package kafka_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// TestRealKafkaMovesReplicas checks what the built-in engine relies on: log directories of new and existing replicas, and elections.
func TestRealKafkaMovesReplicas(t *testing.T) {
	k := realkafka.New(t)
	k.AddController(1000, true)
	dirs := k.AddBroker(1, "a", 2).Dirs
	k.AddBroker(2, "b", 1)
	for _, id := range []int32{1000, 1, 2} {
		k.Start(id)
	}
	ctx, cfg := t.Context(), k.Config(1, 2)
	admin, client := k.Admin(cfg), k.Client(cfg, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	first, second := kafka.TopicPartition{Topic: "t"}, kafka.TopicPartition{Topic: "t", Partition: 1}
	partition := func(tp kafka.TopicPartition) kafka.Partition {
		cluster, err := admin.Describe(ctx)
		if all := partitionsOf(must(t, cluster, err), tp.Topic); len(all) == 2 {
			return all[tp.Partition]
		}
		return kafka.Partition{}
	}
	assign := func(replicas ...int32) {
		t.Helper()
		must(t, 0, admin.Reassign(ctx, map[kafka.TopicPartition][]int32{first: replicas, second: replicas}))
		k.Eventually("the reassignment ends", time.Minute, func() bool {
			return slices.Equal(partition(first).Replicas, replicas) && slices.Equal(partition(second).Replicas, replicas) &&
				len(partition(first).ISR) == len(replicas) && len(partition(second).ISR) == len(replicas)
		})
	}
	dir := func(path string) kafka.LogDir {
		all, err := admin.LogDirs(ctx, []int32{1})
		must(t, 0, err)
		return all[1][slices.IndexFunc(all[1], func(d kafka.LogDir) bool { return d.Path == path })]
	}
	move := func(tp kafka.TopicPartition, path string) error {
		return admin.MoveReplicas(ctx, 1, map[kafka.TopicPartition]string{tp: path})
	}

	_, err := kadm.NewClient(client).CreateTopic(ctx, 2, 1, nil, "t")
	must(t, 0, err)
	assign(2)
	k.Eventually("broker 1 is empty", time.Minute, func() bool { return dir(dirs[0]).Replicas+dir(dirs[1]).Replicas == 0 })
	for range 16 {
		value := make([]byte, 500<<10)
		_, _ = rand.Read(value)
		must(t, 0, client.ProduceSync(ctx, &kgo.Record{Topic: "t", Value: value}).FirstErr())
	}

	// By itself, Kafka would put one replica into each directory.
	must(t, 0, errors.Join(move(first, dirs[1]), move(second, dirs[1])))
	assign(2, 1)
	if chosen := dir(dirs[1]); len(chosen.Partitions) != 2 {
		t.Errorf("the directory that was chosen for the new replicas has %v", chosen.Partitions)
	}

	assign(1, 2)
	must(t, 0, admin.ElectLeaders(ctx, []kafka.TopicPartition{first, {Topic: "deleted"}}))
	k.Eventually("broker 1 leads", time.Minute, func() bool { return partition(first).Leader == 1 })
	if leader := partition(second).Leader; leader != 2 {
		t.Errorf("a partition that was not named has the leader %d", leader)
	}
	must(t, 0, admin.ElectLeaders(ctx, []kafka.TopicPartition{first}))

	const throttle = "replica.alter.log.dirs.io.max.bytes.per.second"
	must(t, 0, admin.AlterDynamicConfig(ctx, 1, map[string]string{throttle: "1024"}, nil))
	k.Eventually("the throttle is set", time.Minute, func() bool {
		config, err := admin.DynamicConfig(ctx, 1)
		return err == nil && config[throttle] != ""
	})
	must(t, 0, move(first, dirs[0]))
	k.Eventually("the move has copied something", time.Minute, func() bool { return dir(dirs[0]).Incoming[first] > 0 })
	must(t, 0, move(first, dirs[1]))
	if cancelled := dir(dirs[0]); cancelled.Replicas != 0 {
		t.Errorf("a cancelled move has left %+v", cancelled)
	}

	must(t, 0, admin.AlterDynamicConfig(ctx, 1, nil, []string{throttle}))
	must(t, 0, move(first, dirs[0]))
	k.Eventually("the replica has moved", time.Minute, func() bool {
		return slices.Equal(dir(dirs[0]).Partitions, []kafka.TopicPartition{first}) && dir(dirs[1]).Replicas == 1
	})
	if err := move(first, "/elsewhere"); !errors.Is(err, kerr.LogDirNotFound) {
		t.Errorf("moving to an unknown directory: %v", err)
	}
}
