//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	idleTopic, fillingTopic = "idle", "filling"
	smallVolume             = "64Mi"
)

// filling is a cluster whose producers fill one volume of each broker.
type filling struct {
	*testCluster
	volume  string
	brokers []int32
	// acknowledged has the numbers of each topic's records.
	acknowledged map[string][]int
}

// The only node fills its volume, and the kubelet restarts it.
func TestFullVolume(t *testing.T) {
	t.Parallel()
	startFilling(t, combinedCluster(t, 0), dataVolume).survivesFor(t, 20*time.Second)
}

func combinedCluster(t *testing.T, ids ...int32) *v1beta1.KafkaCluster {
	kc := combined(newCluster("shop", newNamespace(t), nil, ids))
	kc.Spec.Config = v1beta1.Config{}
	kc.Spec.NodeGroups[0].Volumes = []v1beta1.Volume{volume(dataVolume, smallVolume)}
	return kc
}

// startFilling starts a cluster with two topics, which have a partition on each volume of each broker.
func startFilling(t *testing.T, kc *v1beta1.KafkaCluster, volume string) *filling {
	c := &filling{testCluster: start(t, kc), volume: volume, brokers: cluster.Brokers(kc), acknowledged: map[string][]int{}}
	var assignments [][]int32
	for range kc.Spec.NodeGroups[len(kc.Spec.NodeGroups)-1].Volumes {
		assignments = append(assignments, c.brokers)
	}
	cl := c.dial(t)
	for _, topic := range []string{idleTopic, fillingTopic} {
		createTopic(t, cl, topic, assignments...)
		waitInSync(t, cl, topic)
	}
	if err := c.write(t, idleTopic, 100, 100); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *filling) survivesFor(t *testing.T, alone time.Duration) {
	c.fill(t)
	lives := c.lives(t)
	time.Sleep(alone)
	c.checkMessage(t)
	if c.volume != dataVolume {
		c.requireSameLives(t, lives)
	}
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		volumes := spec.NodeGroups[len(spec.NodeGroups)-1].Volumes
		volumes[len(volumes)-1] = volume(c.volume, "256Mi")
	})
	logSpeed(t, "from the larger size to all replicas in sync: %s", seconds(c.waitRecovered(t)))
	c.requireRecords(t, idleTopic, fillingTopic)
}

// write sends records of a size, one at a time, until one fails.
func (c *filling) write(t *testing.T, topic string, count, size int) error {
	// An idempotent producer never gives up a record that the broker may have written.
	cl := c.dial(t, kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableIdempotentWrite(),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerLinger(0))
	defer cl.Close()
	for range count {
		number := len(c.acknowledged[topic])
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		err := cl.ProduceSync(ctx, kgo.StringRecord(fmt.Sprintf("%0*d", size, number))).FirstErr()
		if cancel(); err != nil {
			return err
		}
		c.acknowledged[topic] = append(c.acknowledged[topic], number)
	}
	return nil
}

// fill ends with small records, because a large one that fails leaves enough room for Kafka to recover its logs.
func (c *filling) fill(t *testing.T) {
	cl := c.dial(t)
	for logDirs(t, cl, c.brokers[0])[cluster.LogDir(c.volume)].UsableBytes > 2<<20 {
		if err := c.write(t, fillingTopic, 4, 256<<10); err != nil {
			t.Fatal(err)
		}
	}
	err := c.write(t, fillingTopic, 50_000, 2<<10)
	if err == nil {
		t.Fatal("the volume was never full")
	}
	t.Logf("%d records were acknowledged, and then: %v", len(c.acknowledged[fillingTopic]), err)
}

// checkMessage lets the test continue, because the records matter more.
func (c *filling) checkMessage(t *testing.T) {
	var message string
	_, err := await(t.Context(), 30*time.Second, "MESSAGE to name the full volume", func(context.Context) (string, bool) {
		message = c.mustGet(t).Status.Summary.Message
		return message, strings.Contains(message, "volume "+c.volume+" of broker") && strings.Contains(message, "is full")
	}, t.Logf)
	if t.Logf("MESSAGE: %s", message); err != nil {
		t.Error(err)
	}
}

func (c *filling) waitRecovered(t *testing.T) time.Duration {
	return waitFor(t, patienceOfStart, "all replicas to be in sync", func(context.Context) (string, bool) {
		kc := c.mustGet(t)
		return describe(kc), isReady(kc) && conditionOf(kc, v1beta1.ConditionReplicasInSync).Status == "True"
	})
}

func (c *filling) requireRecords(t *testing.T, topics ...string) {
	for _, topic := range topics {
		createTopic(t, c.dial(t), topic, c.brokers) // so that a lost topic shows as lost records
		requireAll(t, topic, c.acknowledged[topic], c.readAll(t, topic))
	}
}
