//go:build e2e && full

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// A cluster without any replication settings begins with one broker, and grows to three under traffic.
func TestGrowingFromOneBroker(t *testing.T) {
	needLocalCluster(t)
	kc := newCluster("shop", newNamespace(t), []int32{0}, []int32{100})
	kc.Spec.Config = v1beta1.Config{"offsets.topic.num.partitions": "3"}
	c := start(t, kc)
	cl := c.dial(t)
	if minutes := brokerConfig(t, cl, 100, "offsets.retention.minutes"); minutes != "525600" {
		t.Errorf("an idle group keeps its offsets for %s minutes", minutes)
	}
	c.expectFlushedWrites(t)

	early := c.createTopic(t, "early", v1beta1.KafkaTopicSpec{})
	tr := c.startTraffic(t, early.Name)
	waitFor(t, patience, "an offset to be committed", func(ctx context.Context) (string, bool) {
		offsets := kadm.Offsets{}
		offsets.AddOffset(early.Name, 0, 7, -1)
		err := kadm.NewClient(cl).CommitAllOffsets(ctx, "idle", offsets)
		return fmt.Sprint(err), err == nil
	})

	c.addBrokers(t, []int32{101, 102})
	c.waitThreeCopies(t, cl, early.Name, "__consumer_offsets")
	waitFor(t, 5*time.Minute, "the cluster to have nothing to report", func(context.Context) (string, bool) {
		kc := c.mustGet(t)
		return describe(kc), isReady(kc) && kc.Status.Summary.Message == ""
	})
	if interval := brokerConfig(t, cl, 100, "log.flush.interval.messages"); interval == "1" {
		t.Error("three brokers still flush each write")
	}

	c.changeNode(t, 101, func(n *v1beta1.Node) { n.Stopped = true })
	c.waitMessage(t, patience, "101")
	c.changeNode(t, 102, func(n *v1beta1.Node) { n.Stopped = true })
	c.waitMessage(t, patience, "min.insync.replicas is 2")
	tr.waitForMore(t, patience, "while the second stop waits")
	tr.end(t, c)
}

func (c *testCluster) waitThreeCopies(t *testing.T, cl *kgo.Client, topics ...string) {
	t.Helper()
	admin := kadm.NewClient(cl)
	for _, topic := range topics {
		waitFor(t, 8*time.Minute, topic+" to have three replicas, and to need two", func(ctx context.Context) (string, bool) {
			metadata, err := admin.Metadata(ctx, topic)
			if err != nil {
				return err.Error(), false
			}
			for _, p := range metadata.Topics[topic].Partitions {
				if len(p.ISR) != 3 {
					return fmt.Sprint("the ISR is ", p.ISR, "; ", describe(c.mustGet(t))), false
				}
			}
			minISR, err := topicConfig(ctx, admin, topic, "min.insync.replicas")
			return fmt.Sprint("min.insync.replicas is ", minISR, err), minISR == "2"
		})
	}
}

// expectFlushedWrites looks at what a power cut would leave of an acknowledged record. A topic with Kafka's default shows that it can be lost.
func (c *testCluster) expectFlushedWrites(t *testing.T) {
	t.Helper()
	c.createTopic(t, "flushed", v1beta1.KafkaTopicSpec{})
	c.createTopic(t, "cached", v1beta1.KafkaTopicSpec{Config: v1beta1.Config{"flush.messages": "9223372036854775807"}})
	const value = "an acknowledged record"
	writer := c.dial(t, kgo.ProducerBatchCompression(kgo.NoCompression()))
	for _, topic := range []string{"flushed", "cached"} {
		succeed(t, writer.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr())
	}
	logs := c.afterPowerCut(t, 100)
	for topic, want := range map[string]bool{"flushed": true, "cached": false} {
		segment, err := os.ReadFile(filepath.Join(logs, topic+"-0", "00000000000000000000.log"))
		if survives := bytes.Contains(segment, []byte(value)); survives != want {
			t.Errorf("the record of topic %s survives a power cut: %t (%v)", topic, survives, err)
		}
	}
}

// afterPowerCut mounts a copy of a broker's block device, which lacks what is only in the page cache, and returns its log directory.
func (c *testCluster) afterPowerCut(t *testing.T, id int32) string {
	t.Helper()
	mustRun := func(program ...string) string {
		output, err := run(context.WithoutCancel(t.Context()), program...)
		succeed(t, err)
		return strings.TrimSpace(output)
	}
	pod := c.pod(t, id)
	pids, err := processesOf(pod, kafkaStatus(pod).Name, "kafka.Kafka")
	succeed(t, err)
	volumePath, logDir := filepath.Split(cluster.LogDir(dataVolume))
	device := mustRun("findmnt", "--task", fmt.Sprint(pids[0]), "--noheadings", "--nofsroot", "--output=SOURCE", "--mountpoint", filepath.Clean(volumePath))
	image := filepath.Join(t.TempDir(), "disk")
	mustRun("dd", "if="+device, "of="+image, "iflag=direct", "bs=4M", "conv=sparse")
	mounted := t.TempDir()
	mustRun("mount", "-t", "xfs", "-o", "loop,nouuid", image, mounted)
	t.Cleanup(func() { mustRun("umount", mounted) })
	return filepath.Join(mounted, logDir)
}
