//go:build e2e && full

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// The metadata log is emptied, as a start on a full disk does it. When broker-manager returns, the status is gone, and the new log is longer
// than the old one.
func TestMetadataLoss(t *testing.T) {
	needLocalCluster(t)
	const reason = "MetadataRolledBack"
	kc := oneNode("shop", newNamespace(t), 0)
	c := start(t, kc)
	topic := c.createTopic(t, "keep", v1beta1.KafkaTopicSpec{Partitions: 1})
	user := &v1beta1.KafkaUser{
		ObjectMeta: metav1.ObjectMeta{Name: "app", Namespace: c.namespace},
		Spec:       v1beta1.KafkaUserSpec{ClusterRef: v1beta1.NamespacedClusterReference{Name: c.name}, Produce: []v1beta1.TopicPattern{"keep"}},
	}
	succeed(t, kube.Create(t.Context(), user))
	waitUser(t, user)

	end := describeQuorum(t, c.dial(t)).HighWatermark
	c.crashOnlyNode(t)
	waitFor(t, patience, "the checkpoint to advance after a mere crash", func(context.Context) (string, bool) {
		return describe(c.mustGet(t)), c.checkpointOffset(t) > end
	})

	withoutManager(t, func() {
		mustKubectl(t, "patch", "kafkacluster", c.name, "--namespace="+c.namespace, "--subresource=status", "--type=merge", `--patch={"status":null}`)
		// Kafka keeps writing to the deleted segment until it is killed.
		mustKubectl(t, "exec", "--namespace="+c.namespace, c.pod(t, 0).Name, "--", "bash", "-ec", `rm "$0"; : > "$0"`,
			cluster.LogDir(dataVolume)+"/__cluster_metadata-0/00000000000000000000.log")
		c.crashOnlyNode(t)
		cl, old := c.dial(t), c.checkpointOffset(t)
		waitFor(t, 5*time.Minute, "the log to regrow", func(context.Context) (string, bool) {
			return fmt.Sprint("not beyond offset ", old), describeQuorum(t, cl).HighWatermark > old
		})
	})
	waitTopicReason(t, topic, reason, 2*patience)
	waitFor(t, patience, "the cluster and the user to report the loss", func(ctx context.Context) (string, bool) {
		succeed(t, kube.Get(ctx, client.ObjectKeyFromObject(user), user))
		ofUser := ptr.Deref(meta.FindStatusCondition(user.Status.Conditions, v1beta1.ConditionReady), metav1.Condition{}).Reason
		kc = c.mustGet(t)
		return ofUser + "; " + describe(kc), ofUser == reason && conditionOf(kc, v1beta1.ConditionReady).Reason == reason
	})
	if topics, err := kadm.NewClient(c.dial(t)).ListTopics(t.Context()); err != nil || topics.Has(topic.Name) {
		t.Fatalf("the topics are %v: %v", topics.Names(), err)
	}

	t.Log(kc.Status.Summary.Message)
	_, command, _ := strings.Cut(kc.Status.Summary.Message, "kubectl ")
	mustKubectl(t, strings.Fields(command)...)
	c.waitReady(t, patience)
	waitTopicReason(t, topic, "TopicWasDeleted", patience)
	waitUser(t, user)
}

// crashOnlyNode kills Kafka, and waits until the kubelet has restarted it.
func (c *testCluster) crashOnlyNode(t *testing.T) {
	t.Helper()
	before := kafkaStatus(c.pod(t, 0))
	killProcess(t, c.pod(t, 0), before.Name, "kafka.Kafka")
	waitFor(t, 4*time.Minute, "Kafka to be back", func(context.Context) (string, bool) {
		pod := c.pod(t, 0)
		return describePod(pod), podIsReady(pod) && kafkaStatus(pod).ContainerID != before.ContainerID
	})
}

func (c *testCluster) checkpointOffset(t *testing.T) int64 {
	t.Helper()
	pvcs := &corev1.PersistentVolumeClaimList{}
	succeed(t, kube.List(t.Context(), pvcs, c.inNamespace(), c.ours()))
	var checkpoint struct{ Offset int64 }
	succeed(t, json.Unmarshal([]byte(pvcs.Items[0].Annotations[v1beta1.AnnotationMetadataCheckpoint]), &checkpoint))
	return checkpoint.Offset
}
