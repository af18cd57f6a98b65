//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// leftAlone is longer than any retry of a full volume takes.
const leftAlone = 5 * time.Minute

func TestFullVolumeWithThreeCombinedNodes(t *testing.T) {
	t.Parallel()
	kc := combinedCluster(t, 0, 1, 2)
	kc.Spec.Config["metadata.log.max.snapshot.interval.ms"] = "10000"
	// When the cluster is deleted, the last node would wait five minutes for a quorum.
	kc.Spec.PodTemplate = withGracePeriod(20 * time.Second)
	c := startFilling(t, kc, dataVolume)
	waitFor(t, patience, "a metadata snapshot", func(ctx context.Context) (string, bool) {
		out, err := c.shell(ctx, "ls /var/lib/kafka/a/kafka-logs/__cluster_metadata-0/*[1-9]*-*.checkpoint")
		return fmt.Sprint(out, err), err == nil
	})
	c.survivesFor(t, leftAlone)
}

func TestFullVolumeWithTwoVolumes(t *testing.T) {
	t.Parallel()
	kc := newCluster("shop", newNamespace(t), []int32{0}, []int32{100, 101})
	kc.Spec.Config = v1beta1.Config{"min.insync.replicas": "2"}
	kc.Spec.NodeGroups[1].MetadataVolume = dataVolume
	kc.Spec.NodeGroups[1].Volumes = []v1beta1.Volume{volume(dataVolume, "256Mi"), volume(extraVolume, smallVolume)}
	startFilling(t, kc, extraVolume).survivesFor(t, leftAlone)
}

// withGracePeriod is a podTemplate that limits how long Kafka may take to stop.
func withGracePeriod(grace time.Duration) *runtime.RawExtension {
	return &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"terminationGracePeriodSeconds": %.0f}}`, grace.Seconds())}
}

// shell runs a command in the container of node 0.
func (c *filling) shell(ctx context.Context, command string) (string, error) {
	return kubectl(ctx, "exec", "--namespace", c.namespace, c.name+"-0", "--", "sh", "-c", command)
}

// The steps of docs/storage.md for a volume that cannot grow, while a producer keeps trying. It has the same user as a restore.
func TestReserveIsReleased(t *testing.T) {
	t.Parallel()
	c := startFilling(t, combinedCluster(t, 0), dataVolume)
	topic := c.createTopic(t, fillingTopic, v1beta1.KafkaTopicSpec{Partitions: 1})
	waitTopic(t, topic, patience)
	c.fill(t)
	c.checkMessage(t)
	producer := &flood{}
	go producer.produce(t.Context(), floodRate, c.dial(t, kgo.DefaultProduceTopic(fillingTopic), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MaxBufferedBytes(floodRate), kgo.ProducerBatchMaxBytes(4*floodRecord)))
	if _, err := kubectl(t.Context(), "annotate", "pvc", "--namespace", c.namespace, c.name+"-0-a", "kafka.koperator.dev/release-reserve=yes"); err != nil {
		t.Fatal(err)
	}
	c.waitRecovered(t)
	holds(t, 45*time.Second, "Kafka to run on the reserve", c.isReady) // without the throttle, the reserve lasts for 21 seconds
	t.Logf("%d KiB were written; MESSAGE: %s", producer.written.Load()>>10, c.mustGet(t).Status.Summary.Message)

	modify(t, topic, func() { topic.Spec.Config = v1beta1.Config{"retention.ms": "5000", "segment.ms": "5000"} })
	waitFor(t, patienceOfStart, "the reserve to be back, and the throttle gone", func(ctx context.Context) (string, bool) {
		kc := c.mustGet(t)
		if !isReady(kc) || kc.Status.DiskBrake != nil {
			return describe(kc), false
		}
		_, err := c.shell(ctx, "test -s /var/lib/kafka/a/.koperator-reserve")
		return fmt.Sprint(err), err == nil
	})
	c.waitRecovered(t)
	c.requireRecords(t, idleTopic)
}

// The only disk of a broker is full: the cluster says which one, the other broker goes on, and with a larger disk the
// broker is back with everything that it ever acknowledged.
func TestDiskIsFull(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	const small, other = int32(101), int32(100)
	spec := alone(newCluster("tight", namespace, []int32{0}, []int32{other, small}))
	spec.Spec.Nodes = []v1beta1.Node{{ID: small, Volumes: []v1beta1.Volume{volume(dataVolume, "32Mi")}}}
	c := start(t, spec)
	cl := c.dial(t)
	createTopic(t, cl, "elsewhere", []int32{other})
	createTopic(t, cl, "fills", []int32{small})
	tr := c.startTraffic(t, "elsewhere")

	acknowledged := c.fill(t, "fills")
	t.Logf("%d records of 100 KiB were acknowledged before the disk was full", len(acknowledged))
	status := c.waitBroker(t, small, 2*time.Minute, "reported as full", func(status v1beta1.NodeStatus) bool {
		healthy := healthOf(status)
		return healthy.Status == metav1.ConditionFalse && healthy.Reason == "VolumeFull"
	})
	t.Logf("%d: phase %s, %s: %s", small, status.Phase, healthOf(status).Reason, healthOf(status).Message)
	c.waitEvent(t, "the full disk", func(e *eventsv1.Event) bool {
		return e.Type == corev1.EventTypeWarning && strings.Contains(e.Note, fmt.Sprint(small))
	})
	kc := c.mustGet(t)
	if ready := conditionOf(kc, v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse {
		t.Errorf("the cluster is Ready with a full disk: %s", ready.Message)
	}
	if other := brokerStatus(kc, other); other.Phase != v1beta1.NodeRunning {
		t.Errorf("the other broker is %s", other.Phase)
	}
	tr.waitForMore(t, 10*time.Second, "with the other broker's disk full")

	c.changeNode(t, small, func(n *v1beta1.Node) { n.Volumes = []v1beta1.Volume{volume(dataVolume, "256Mi")} })
	took := c.waitReady(t, 6*time.Minute)
	t.Logf("from the larger size to Ready: %s", seconds(took))
	requireAll(t, "fills", acknowledged, c.readAll(t, "fills"))
	tr.end(t, c)
}

// A broker gets more CPU and memory while it runs.
func TestBrokerGrows(t *testing.T) {
	t.Parallel()
	const id = int32(100)
	c := start(t, alone(newCluster("grows", newNamespace(t), []int32{0}, []int32{id})))
	lives := c.lives(t)
	more := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("450Mi")}
	c.changeNode(t, id, func(n *v1beta1.Node) { n.Resources = &corev1.ResourceRequirements{Requests: more} })
	waitFor(t, patience, "the kubelet to resize the Pod", func(context.Context) (string, bool) {
		has := ptr.Deref(kafkaStatus(c.pod(t, id)).Resources, corev1.ResourceRequirements{}).Requests
		return fmt.Sprint(has.Cpu(), has.Memory()), has.Cpu().Equal(*more.Cpu()) && has.Memory().Equal(*more.Memory())
	})
	c.requireSameLives(t, lives)
}

// A broker's second volume is full, and the broker writes there again soon after it has grown.
func TestSecondVolumeGrows(t *testing.T) {
	t.Parallel()
	const id = int32(100)
	kc := alone(newCluster("grows", newNamespace(t), []int32{0}, []int32{id}))
	kc.Spec.Nodes = []v1beta1.Node{{ID: id, Volumes: []v1beta1.Volume{volume(extraVolume, "32Mi")}}}
	c := start(t, kc)
	createTopic(t, c.dial(t), "fills", []int32{id}, []int32{id}) // one partition on each volume
	acknowledged := c.fill(t, "fills")
	c.waitBroker(t, id, patience, "reported without its disk", func(status v1beta1.NodeStatus) bool { return healthOf(status).Reason == "DiskFailed" })
	grown := time.Now()
	c.changeNode(t, id, func(n *v1beta1.Node) { n.Volumes = []v1beta1.Volume{volume(extraVolume, "256Mi")} })
	c.waitEvent(t, "the restart", func(e *eventsv1.Event) bool { return e.Reason == "Restarting" && strings.Contains(e.Note, "has grown") })
	c.waitBroker(t, id, 2*patience, "healthy", func(status v1beta1.NodeStatus) bool { return len(status.Conditions) == 0 })
	logSpeed(t, "from the larger size to a healthy broker: %s", seconds(time.Since(grown)))
	requireAll(t, "fills", acknowledged, c.readAll(t, "fills"))
}

// fill writes until nothing is acknowledged any more, and says what was.
func (c *testCluster) fill(t *testing.T, topic string) []int {
	t.Helper()
	// An idempotent producer never gives up a record that the broker may have written, and this broker does not come back.
	cl := c.dial(t, kgo.DefaultProduceTopic(topic), kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordDeliveryTimeout(20*time.Second),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableIdempotentWrite())
	defer cl.Close()
	padding := strings.Repeat("0", 100<<10)
	var acknowledged []int
	for number := 1; number < 1000; number++ {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		// The number at the end of 100 KiB of zeros is still that number.
		text := strconv.Itoa(number)
		err := cl.ProduceSync(ctx, kgo.StringRecord(padding[len(text):]+text)).FirstErr()
		cancel()
		if err != nil {
			t.Logf("record %d: %v", number, err)
			return acknowledged
		}
		acknowledged = append(acknowledged, number)
	}
	t.Fatal("the disk was never full")
	return nil
}
