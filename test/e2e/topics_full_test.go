//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// manyTopics are what one `kubectl apply` creates.
const manyTopics = 1000

// catalogue is a cluster with the topics of a team in another namespace.
type catalogue struct {
	*testCluster
	kafka *kgo.Client
	team  string
}

// TestTopicsInFull tells what happens to a team that has all of its topics in Git. It stops broker-manager, so it runs alone.
func TestTopicsInFull(t *testing.T) {
	tell(t, func(t *testing.T) series {
		kc := alone(newCluster("catalogue", newNamespace(t), []int32{0}, []int32{100}))
		kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
		c := &catalogue{testCluster: start(t, kc), team: newNamespace(t)}
		c.kafka = c.dial(t)
		return c.series(
			c.inOrder("ThousandTopics",
				story{"AreApplied", c.thousandTopicsAreApplied},
				story{"KafkaIsAway", c.kafkaIsAway},
				story{"NamespaceIsDeleted", c.namespaceIsDeleted},
				story{"ExportedTopicIsTakenOver", c.exportedTopicIsTakenOver},
			),
			story{"KoperatorIsUninstalledFirst", c.koperatorIsUninstalledFirst},
		).endingWith(c.clusterIsDeleted)
	})
}

func (c *catalogue) thousandTopicsAreApplied(t *testing.T) {
	var manifest strings.Builder
	for i := range manyTopics {
		fmt.Fprintf(&manifest, `
apiVersion: kafka.koperator.dev/v1beta1
kind: KafkaTopic
metadata: {name: payments.t%d, namespace: %s}
spec: {clusterRef: {name: %s, namespace: %s}, config: {retention.ms: 3600000}, deletionPolicy: Delete}
---`, i, c.team, c.name, c.namespace)
	}
	begin := time.Now()
	applyTopics(t, manifest.String())
	logSpeed(t, "kubectl apply took %s", seconds(time.Since(begin)))
	logSpeed(t, "all of %d topics are ready after another %s", manyTopics, seconds(c.waitTopics(t, 10*time.Minute)))
}

func applyTopics(t *testing.T, manifest string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "topics.yaml")
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := kubectl(t.Context(), "apply", "--server-side", "--filename="+file); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// waitTopics waits until all KafkaTopics of the team are ready.
func (c *catalogue) waitTopics(t *testing.T, limit time.Duration) time.Duration {
	t.Helper()
	return waitFor(t, limit, "all topics to be ready", func(ctx context.Context) (string, bool) {
		time.Sleep(time.Second) // listing them all more often would slow down the API server
		topics := &v1beta1.KafkaTopicList{}
		if err := kube.List(ctx, topics, client.InNamespace(c.team)); err != nil {
			return err.Error(), false
		}
		ready, last := 0, ""
		for i := range topics.Items {
			condition := meta.FindStatusCondition(topics.Items[i].Status.Conditions, v1beta1.ConditionReady)
			if condition != nil && condition.Status == metav1.ConditionTrue && condition.ObservedGeneration == topics.Items[i].Generation {
				ready++
			} else if condition != nil {
				last = condition.Message
			}
		}
		return fmt.Sprintf("%d of %d %s", ready, len(topics.Items), last), ready == len(topics.Items) && ready > 0
	})
}

func (c *catalogue) kafkaIsAway(t *testing.T) {
	topic := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Namespace: c.team, Name: "payments.t7"}}
	c.stopAll(t)
	modify(t, topic, func() { topic.Spec.Partitions, topic.Spec.Config = 3, v1beta1.Config{"retention.ms": "7200000"} })
	waitTopicReason(t, topic, "KafkaUnreachable", patience)
	time.Sleep(longerThanAnyInterval)
	c.resume(t)
	c.waitReady(t, patienceOfStart)
	logSpeed(t, "from a cluster that is ready again to all of its topics: %s", seconds(c.waitTopics(t, 5*time.Minute)))
	if waitTopic(t, topic, patience); topic.Status.Partitions != 3 {
		t.Errorf("the topic has %d partitions", topic.Status.Partitions)
	}
}

// Nobody waits for topics that go with their namespace, and their data stays.
func (c *catalogue) namespaceIsDeleted(t *testing.T) {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.team}}
	if err := kube.Delete(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	took := waitFor(t, 10*time.Minute, "the namespace to be gone", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(namespace), namespace)
		return fmt.Sprint(err), apierrors.IsNotFound(err)
	})
	logSpeed(t, "a namespace with %d topics is gone after %s", manyTopics, seconds(took))
	topics, err := kadm.NewClient(c.kafka).ListTopics(t.Context())
	if err != nil || len(topics) < manyTopics {
		t.Errorf("Kafka has %d topics left (%v)", len(topics), err)
	}
}

// plugin runs kubectl koperator.
func plugin(t *testing.T, args ...string) string {
	t.Helper()
	out, err := run(t.Context(), append([]string{filepath.Join(settings.root, "bin", "kubectl-koperator")}, args...)...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func (c *catalogue) exportedTopicIsTakenOver(t *testing.T) {
	topic := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "payments.t8"}}
	applyTopics(t, plugin(t, "export", "topics", c.name, topic.Name, "--namespace="+c.namespace))
	if waitTopic(t, topic, patience); topic.Spec.Config["retention.ms"] != "3600000" {
		t.Errorf("the spec is %+v", topic.Spec)
	}
}

// As in `make uninstall`, broker-manager ends, and then everything is released. The data stays.
func (c *catalogue) koperatorIsUninstalledFirst(t *testing.T) {
	topic := c.createTopic(t, "orphan", v1beta1.KafkaTopicSpec{DeletionPolicy: v1beta1.DeleteTopic})
	withoutManager(t, func() {
		plugin(t, "release", "--force") // the Deployments are still there
		deleteKafkaTopic(t, topic)
	})
	if topics, err := kadm.NewClient(c.kafka).ListTopics(t.Context(), topic.Name); err != nil || !topics.Has(topic.Name) {
		t.Errorf("the topic is gone (%v)", err)
	}
}

// A KafkaTopic whose cluster is gone has nothing to wait for.
func (c *catalogue) clusterIsDeleted(t *testing.T) {
	topic := c.createTopic(t, "last", v1beta1.KafkaTopicSpec{DeletionPolicy: v1beta1.DeleteTopic})
	if err := kube.Delete(t.Context(), c.mustGet(t)); err != nil {
		t.Fatal(err)
	}
	waitFor(t, 5*time.Minute, "the cluster to be gone", func(ctx context.Context) (string, bool) {
		_, err := c.get(ctx)
		return fmt.Sprint(err), apierrors.IsNotFound(err)
	})
	deleteKafkaTopic(t, topic)
}

func deleteKafkaTopic(t *testing.T, topic *v1beta1.KafkaTopic) {
	t.Helper()
	if err := kube.Delete(t.Context(), topic); err != nil {
		t.Fatal(err)
	}
	waitFor(t, patience, "the KafkaTopic to be gone", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(topic), topic)
		return fmt.Sprint(err), apierrors.IsNotFound(err)
	})
}
