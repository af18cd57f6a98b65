//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// careless is a cluster whose users make ordinary mistakes with their topics, and then do only what the messages say.
type careless struct {
	*testCluster
	kafka  *kgo.Client
	backup *v1beta1.KafkaBackup
}

const backedUpTopic = "receipts"

// TestTopicMistakes tells its stories at once, because most of them wait.
func TestTopicMistakes(t *testing.T) {
	t.Parallel()
	needMachines(t)
	tell(t, func(t *testing.T) series {
		kc := oneNode("orders", newNamespace(t), 0)
		kc.Spec.Config["log.retention.check.interval.ms"] = "2000"
		withTransactions(&kc.Spec, 1)
		c := &careless{testCluster: start(t, kc)}
		c.kafka = c.dial(t)
		c.backup = c.backUpToVolume(t)
		modify(t, c.backup, func() { c.backup.Spec.Topics = []v1beta1.TopicGlob{backedUpTopic} })
		return c.series(together("Mistakes",
			story{"PruneIsReverted", c.pruneIsReverted},
			story{"RetentionLineIsDropped", c.retentionLineIsDropped},
			story{"CompactedTopicGrows", c.compactedTopicGrows},
			story{"TopicIsDeletedInKafka", c.topicIsDeletedInKafka},
		))
	})
}

func (c *careless) pruneIsReverted(t *testing.T) {
	const spec = "partitions: 2, deletionPolicy: Delete"
	topic := c.applyTopic(t, "journal", spec, "Ready")
	c.writeRecords(t, topic.Name, 50, time.Now())
	consumer := c.dial(t, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics(topic.Name))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	succeed(t, consumer.PollFetches(ctx).Err())

	succeed(t, kube.Delete(t.Context(), topic))
	waitTopicReason(t, topic, "InUse", patience)
	c.applyTopic(t, topic.Name, spec, "ConfirmDeletion")
	consumer.LeaveGroup()
	c.runAdvice(t, topic, "kubectl patch")
	c.waitDeleted(t, topic, true)
	c.applyTopic(t, topic.Name, spec, "Ready")
	c.requireRecords(t, topic.Name, 50)

	succeed(t, kube.Delete(t.Context(), topic))
	c.applyTopic(t, topic.Name, spec+", config: {segment.ms: 3600000}", "ConfirmDeletion")
	c.requireRecords(t, topic.Name, 50)
	c.runAdvice(t, topic, "kubectl annotate")
	c.waitDeleted(t, topic, false)
}

func (c *careless) retentionLineIsDropped(t *testing.T) {
	const line = `retention.ms: "-1"`
	monthAgo := time.Now().AddDate(0, 0, -30)
	topic := c.applyTopic(t, "audit", "config: {retention.ms: -1}", "Ready")
	c.writeRecords(t, topic.Name, 20, monthAgo)

	misspelt := c.applyTopic(t, topic.Name, "config: {log.retention.ms: -1}", "InvalidConfig")
	requireTopicMessage(t, misspelt, "use retention.ms")
	dropped := c.applyTopic(t, topic.Name, "", "RetentionKept")
	requireTopicMessage(t, dropped, "add "+line+" to spec.config")
	c.waitForRetention(t, "first-control", monthAgo)
	c.requireRecords(t, topic.Name, 20)
	c.applyTopic(t, topic.Name, "config: {"+line+"}", "Ready")

	deleteKafkaTopic(t, topic)
	c.applyTopic(t, topic.Name, "", "Ready")
	c.waitForRetention(t, "second-control", monthAgo)
	c.requireRecords(t, topic.Name, 20)
}

// waitForRetention waits until Kafka has deleted old records of a new topic that has the cluster's retention.
func (c *careless) waitForRetention(t *testing.T, topic string, old time.Time) {
	t.Helper()
	c.applyTopic(t, topic, "", "Ready")
	c.writeRecords(t, topic, 1, old)
	waitFor(t, patience, "retention to empty "+topic, func(context.Context) (string, bool) {
		bounds := c.logBounds(t, topic)[0]
		return fmt.Sprint(bounds), bounds.start == 1
	})
}

func (c *careless) compactedTopicGrows(t *testing.T) {
	topic := c.applyTopic(t, "accounts", "partitions: 1, config: {cleanup.policy: compact}", "Ready")
	c.writeRecords(t, topic.Name, 10, time.Now())
	for _, count := range []int32{2, 3} {
		spec := fmt.Sprintf("partitions: %d, config: {cleanup.policy: compact, max.message.bytes: 100000%[1]d}", count)
		topic = c.applyTopic(t, topic.Name, spec, "ConfirmPartitions")
		waitFor(t, patience, "the rest of the spec to be applied", func(ctx context.Context) (string, bool) {
			value, err := topicConfig(ctx, kadm.NewClient(c.kafka), topic.Name, "max.message.bytes")
			return fmt.Sprint(value, err), value == fmt.Sprintf("100000%d", count)
		})
		if got := len(c.logBounds(t, topic.Name)); got != int(count-1) {
			t.Fatalf("the topic has %d partitions before the consent to %d", got, count)
		}
		c.runAdvice(t, topic, "kubectl annotate")
		waitTopic(t, topic, patience)
		if topic.Status.Partitions != count {
			t.Errorf("the topic has %d partitions, want %d", topic.Status.Partitions, count)
		}
	}
}

func (c *careless) topicIsDeletedInKafka(t *testing.T) {
	topic := c.applyTopic(t, backedUpTopic, "partitions: 2", "Ready")
	c.writeRecords(t, topic.Name, 30, time.Now())
	checkpoint := waitCheckpoint(t, c.backup)
	time.Sleep(time.Until(checkpoint.Add(2 * time.Second))) // the advice names a time just before the deletion
	c.deleteManagedTopic(t, topic.Name)
	waitTopicReason(t, topic, "TopicWasDeleted", patience)
	mustKubectl(t, "patch", "kafkatopic", topic.Name, "--namespace="+c.namespace, "--subresource=status", "--type=merge", `--patch={"status":null}`)
	topic = c.applyTopic(t, topic.Name, "partitions: 2", "TopicWasDeleted")
	c.requireRecords(t, topic.Name, 0)

	c.runAdvice(t, topic, "kubectl koperator restore")
	waitTopic(t, topic, patience)
	c.requireRecords(t, topic.Name, 30)
	c.restore(t, "--release-retention")

	c.deleteManagedTopic(t, topic.Name)
	waitTopicReason(t, topic, "TopicWasDeleted", patience)
	c.runAdvice(t, topic, "kubectl annotate")
	waitTopic(t, topic, patience)
}

// applyTopic applies a manifest with some fields of the spec, and returns the KafkaTopic once it has a reason.
func (c *careless) applyTopic(t *testing.T, name, fields, reason string) *v1beta1.KafkaTopic {
	t.Helper()
	page := manualPage{"the manifest", t.TempDir(), c.namespace}
	page.write(t, "topic.yaml", fmt.Sprintf("apiVersion: %s\nkind: KafkaTopic\nmetadata: {name: %s, namespace: %s}\nspec: {clusterRef: {name: %s}, %s}\n",
		v1beta1.GroupVersion, name, c.namespace, c.name, fields))
	page.run(t, "kubectl apply -f topic.yaml")
	topic := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: c.namespace}}
	waitTopicReason(t, topic, reason, patience)
	return topic
}

func requireTopicMessage(t *testing.T, topic *v1beta1.KafkaTopic, text string) string {
	t.Helper()
	succeed(t, kube.Get(t.Context(), client.ObjectKeyFromObject(topic), topic))
	message := meta.FindStatusCondition(topic.Status.Conditions, v1beta1.ConditionReady).Message
	if !strings.Contains(message, text) {
		t.Fatalf("the message of %s lacks %q: %s", topic.Name, text, message)
	}
	return message
}

// runAdvice runs the command in a KafkaTopic's message that begins with some words, and answers its question with yes.
func (c *careless) runAdvice(t *testing.T, topic *v1beta1.KafkaTopic, words string) {
	t.Helper()
	_, rest, _ := strings.Cut(requireTopicMessage(t, topic, "`"+words), "`"+words)
	arguments, _, _ := strings.Cut(rest, "`")
	manualPage{"the message", t.TempDir(), c.namespace}.run(t, words+arguments+" <<< y")
}

func (c *careless) writeRecords(t *testing.T, topic string, count int, at time.Time) {
	t.Helper()
	var records []*kgo.Record
	for i := range count {
		records = append(records, &kgo.Record{Topic: topic, Key: fmt.Append(nil, i), Value: fmt.Append(nil, i), Timestamp: at})
	}
	succeed(t, c.dial(t).ProduceSync(t.Context(), records...).FirstErr())
}

func (c *careless) requireRecords(t *testing.T, topic string, want int) {
	t.Helper()
	if got := len(c.readCommitted(t, topic)); got != want {
		t.Fatalf("%s has %d records, want %d", topic, got, want)
	}
}

func (c *careless) waitDeleted(t *testing.T, topic *v1beta1.KafkaTopic, keepsTopic bool) {
	t.Helper()
	waitFor(t, patience, "the KafkaTopic to be gone", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(topic), &v1beta1.KafkaTopic{})
		topics, listErr := kadm.NewClient(c.kafka).ListTopics(ctx)
		isGone := apierrors.IsNotFound(err) && listErr == nil
		return fmt.Sprint(err, topics.Names(), listErr), isGone && topics.Has(topic.Name) == keepsTopic
	})
}
