//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	monthOldRecords   = 20
	previousClusterID = "q1Sh-9_ISia_zwGINzRvyQ"
)

// quickRetention only shortens the wait for Kafka's retention checks.
var quickRetention = v1beta1.Config{"log.retention.check.interval.ms": "1000", "log.initial.task.delay.ms": "0"}

// TestDroppedClusterRetention misspells and drops the line that keeps a cluster's records, and then does what MESSAGE says.
func TestDroppedClusterRetention(t *testing.T) {
	t.Parallel()
	kc := oneNode("kept", newNamespace(t), 0)
	maps.Copy(kc.Spec.Config, quickRetention)
	kc.Spec.Config["log.retention.ms"] = "-1"
	c := start(t, kc)
	cl := c.dial(t)
	spreadTopic(t, cl, "ledger", 1, 1)
	for range monthOldRecords {
		record := &kgo.Record{Topic: "ledger", Value: []byte("old"), Timestamp: time.Now().Add(-30 * 24 * time.Hour)}
		succeed(t, cl.ProduceSync(t.Context(), record).FirstErr())
	}

	misspelling := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"config": {"log.retention.ms": null, "retention.ms": -1}}}`))
	if err := kube.Patch(t.Context(), c.mustGet(t), misspelling); !strings.Contains(fmt.Sprint(err), "use log.retention.ms") {
		t.Fatalf("retention.ms is not refused with the right name: %v", err)
	}

	const advice = `add log.retention.ms: "-1" to spec.config`
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { delete(spec.Config, "log.retention.ms") })
	c.waitMessage(t, patience, advice)
	holds(t, 5*time.Second, "the records stay", startsAt(cl, 0, "ledger"))
	c.deletePod(t, 0)
	c.waitReady(t, patience)
	cl = c.dial(t)
	waitFor(t, patience, "the records", startsAt(cl, 0, "ledger"))
	holds(t, 5*time.Second, "the records stay after a restart", startsAt(cl, 0, "ledger"))
	c.waitMessage(t, patience, advice)

	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Config["log.retention.ms"] = "604800000" })
	waitFor(t, patience, "the explicit value to delete the records", startsAt(cl, monthOldRecords, "ledger"))
	c.waitMessageWithout(t, "log.retention.ms")
}

// previousKafka runs on a PVC, compacts by default and has no retention time.
const previousKafka = `
metadata: {name: old-0}
spec:
  terminationGracePeriodSeconds: 60
  securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: data, persistentVolumeClaim: {claimName: data-old-0}}]
  containers:
  - name: kafka
    image: %q
    imagePullPolicy: IfNotPresent
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: data, mountPath: /data}]
    env:
    - {name: KAFKA_HEAP_OPTS, value: -Xmx160m}
    - {name: KAFKA_JVM_PERFORMANCE_OPTS, value: "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"}
    - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 1}
    command:
    - sh
    - -ec
    - |
      printf '%%s\n' log.retention.ms=-1 log.cleanup.policy=compact node.id=0 process.roles=broker,controller log.dirs=/data/logs \
        log.cleaner.dedupe.buffer.size=2097152 listeners=PLAINTEXT://:9092,CONTROLLER://:9090 advertised.listeners=PLAINTEXT://$POD_IP:9092 \
        controller.listener.names=CONTROLLER controller.quorum.voters=0@localhost:9090 > /tmp/server.properties
      /opt/kafka/bin/kafka-storage.sh format -t %s -c /tmp/server.properties --ignore-formatted
      exec /opt/kafka/bin/kafka-server-start.sh /tmp/server.properties
`

// TestAdoptionKeepsOldRecords adopts a cluster with a manifest that names no retention, and then does what MESSAGE says.
func TestAdoptionKeepsOldRecords(t *testing.T) {
	t.Parallel()
	needLocalCluster(t)
	kc := oneNode("adopted", newNamespace(t), 0)
	old := startPreviousKafka(t, kc.Namespace)

	maps.Copy(kc.Spec.Config, quickRetention)
	kc.Spec.Adoption = &v1beta1.Adoption{ClusterID: previousClusterID, Quorum: v1beta1.StaticQuorum}
	kc.Spec.Nodes = []v1beta1.Node{{ID: 0, Volumes: []v1beta1.Volume{{Name: dataVolume, Existing: &v1beta1.ExistingVolume{ClaimName: "data-old-0"}}}}}
	c := create(t, kc)
	c.waitMessage(t, patience, "Pod old-0 mounts its PVC")
	succeed(t, kube.Delete(t.Context(), old))
	const advice = "copy log.cleanup.policy and log.retention.ms from the previous cluster"
	c.waitReason(t, patienceOfStart, v1beta1.ConditionAuthorizationEnforced, "EverybodyAllowed") // its restart has begun
	c.waitMessage(t, patienceOfStart, advice)
	c.waitReady(t, patienceOfStart)
	cl := c.dial(t)
	waitFor(t, patience, "the records", startsAt(cl, 0, "ledger", "prices"))

	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Adoption.Finalized = true })
	holds(t, 10*time.Second, "the records stay", startsAt(cl, 0, "ledger", "prices"))
	if level := finalizedLevels(t, cl)["kraft.version"]; level != 0 {
		t.Fatalf("the adoption was finalized without a retention: kraft.version is %d", level)
	}

	before := c.pod(t, 0).UID
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config["log.retention.ms"] = "-1"
		spec.Config["log.cleanup.policy"] = "compact"
	})
	waitFor(t, patienceOfStart, "the restart that finalizes", func(ctx context.Context) (string, bool) {
		state, isReady := c.isReady(ctx)
		pod := c.podList(t)[0]
		return state, isReady && pod != nil && pod.UID != before && podIsReady(pod)
	})
	cl = c.dial(t)
	waitFor(t, patience, "the records", startsAt(cl, 0, "ledger", "prices"))
	holds(t, 5*time.Second, "the records stay", startsAt(cl, 0, "ledger", "prices"))
	if level := finalizedLevels(t, cl)["kraft.version"]; level != 1 {
		t.Errorf("kraft.version is %d", level)
	}
	c.waitMessageWithout(t, "from the previous cluster")
}

// startPreviousKafka writes month-old records. Only the cleanup policy keeps those of "prices", and only the retention time those of "ledger".
func startPreviousKafka(t *testing.T, namespace string) *corev1.Pod {
	pvc := &corev1.PersistentVolumeClaim{}
	succeed(t, yaml.UnmarshalStrict([]byte("{metadata: {name: data-old-0}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}}"), pvc))
	pvc.Namespace = namespace
	succeed(t, kube.Create(t.Context(), pvc))
	pod := &corev1.Pod{}
	succeed(t, yaml.UnmarshalStrict(fmt.Appendf(nil, previousKafka, settings.image, previousClusterID), pod))
	pod.Namespace = namespace
	waitFor(t, time.Minute, "the namespace's ServiceAccount", func(ctx context.Context) (string, bool) {
		err := kube.Create(ctx, pod)
		return fmt.Sprint(err), err == nil
	})
	waitFor(t, patienceOfStart, "the previous Kafka", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(pod), pod)
		return describePod(pod), err == nil && podIsReady(pod)
	})

	cl, err := kgo.NewClient(kgo.SeedBrokers(podAddress(pod, 9092)), kgo.Dialer(dialPod))
	succeed(t, err)
	defer cl.Close()
	for topic, config := range map[string]map[string]*string{"ledger": {"cleanup.policy": new("delete")}, "prices": {"retention.ms": new("1000")}} {
		_, err := kadm.NewClient(cl).CreateTopic(t.Context(), 1, 1, config, topic)
		succeed(t, err)
		for i := range monthOldRecords {
			record := &kgo.Record{Topic: topic, Key: fmt.Append(nil, i), Value: []byte("old"), Timestamp: time.Now().Add(-30 * 24 * time.Hour)}
			succeed(t, cl.ProduceSync(t.Context(), record).FirstErr())
		}
	}
	return pod
}

// startsAt looks at the first offset of topics with one partition of monthOldRecords.
func startsAt(cl *kgo.Client, offset int64, topics ...string) look {
	return func(ctx context.Context) (string, bool) {
		admin := kadm.NewClient(cl)
		starts, errOfStarts := admin.ListStartOffsets(ctx, topics...)
		ends, errOfEnds := admin.ListEndOffsets(ctx, topics...)
		state := fmt.Sprint(starts, errOfStarts, ends, errOfEnds)
		for _, topic := range topics {
			first, isListed := starts.Lookup(topic, 0)
			if !isListed || first.Err != nil || first.Offset != offset || ends[topic][0].Offset != monthOldRecords {
				return state, false
			}
		}
		return state, true
	}
}

func (c *testCluster) waitMessageWithout(t *testing.T, text string) {
	t.Helper()
	waitFor(t, patience, "MESSAGE to stop saying: "+text, func(context.Context) (string, bool) {
		message := ptr.Deref(c.mustGet(t).Status.Summary, v1beta1.ClusterSummary{}).Message
		return message, !strings.Contains(message, text)
	})
}
