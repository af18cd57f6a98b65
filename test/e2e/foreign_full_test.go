//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	slowRate   = 128 << 10
	clickBytes = 4 << 20
)

// TestForeignLimits sets throttles and quotas that outrank Koperator's, and runs the commands that the messages give.
func TestForeignLimits(t *testing.T) {
	t.Parallel()
	needMachines(t)
	kc := alone(newCluster("limits", newNamespace(t), []int32{0}, []int32{100, 101}))
	kc.Spec.RackAwareness = noRacks()
	kc.Spec.Rebalancing = &v1beta1.Automation{OperationPace: v1beta1.OperationPace{ReplicationThrottle: resource.NewQuantity(slowRate, resource.BinarySI)}}
	d := &depot{testCluster: start(t, kc)}
	d.kafka = d.dial(t, kgo.ProducerBatchMaxBytes(32<<10))
	topic := d.createTopic(t, "clicks", v1beta1.KafkaTopicSpec{Partitions: 1, ReplicationFactor: 1})
	t.Run("Quota", d.clientQuotaIsReported)
	t.Run("Throttle", func(t *testing.T) { d.forgottenRatesBlockTheMove(t, topic) })
	t.Run("BlockedRemoval", func(t *testing.T) { d.blockedRemovalHoldsUpNoConfig(t, topic) })
}

// paste runs the command at the end of a message.
func paste(t *testing.T, message string) {
	t.Helper()
	t.Log(message)
	_, command, found := strings.Cut(message, " run ")
	if !found {
		t.Fatalf("no command in %q", message)
	}
	manualPage{file: "a status message", dir: t.TempDir()}.run(t, command)
}

func (d *depot) forgottenRatesBlockTheMove(t *testing.T, topic *v1beta1.KafkaTopic) {
	var records []*kgo.Record
	for range clickBytes >> 10 {
		value := make([]byte, 1<<10)
		for i := range value {
			value[i] = byte(rand.Uint32()) // incompressible
		}
		records = append(records, &kgo.Record{Topic: topic.Name, Value: value})
	}
	if err := d.kafka.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	// As kafka-reassign-partitions.sh --throttle leaves them without --verify.
	rates := []kadm.AlterConfig{{Name: "leader.replication.throttled.rate", Value: new("50000000")}, {Name: "follower.replication.throttled.rate", Value: new("50000000")}}
	if _, err := kadm.NewClient(d.kafka).AlterBrokerConfigs(t.Context(), rates, 100, 101); err != nil {
		t.Fatal(err)
	}
	waitFor(t, time.Minute, "the brokers to have the rates", func(ctx context.Context) (string, bool) {
		first, _ := tryBrokerConfig(ctx, d.kafka, 100, rates[0].Name)
		second, err := tryBrokerConfig(ctx, d.kafka, 101, rates[0].Name)
		return fmt.Sprint(first, second, err), first == *rates[0].Value && second == first
	})
	watch := d.watchOperations(t)
	modify(t, topic, func() { topic.Spec.ReplicationFactor = 2 })
	op := watch.wait(t, patience, v1beta1.ChangeReplicationFactor, "to name the rates", func(op *v1beta1.CruiseControlOperation) bool {
		return op.Status.Summary != nil && strings.Contains(op.Status.Summary.Message, "broker 100 has follower.replication.throttled.rate=50000000")
	})
	if c := meta.FindStatusCondition(op.Status.Conditions, v1beta1.ConditionExecuting); c == nil || c.Reason != "ForeignThrottle" {
		t.Errorf("got %+v", op.Status.Conditions)
	}
	paste(t, op.Status.Summary.Message)
	op = watch.waitPhase(t, 2*patience, op.Name, v1beta1.OperationSucceeded)
	took := op.Status.CompletionTime.Sub(op.Status.Task.ExecutingSince.Time)
	logSpeed(t, "4 MiB at 128 KiB/s: %s", seconds(took))
	if took < clickBytes/slowRate*time.Second/2 { // the first fetch, of 1 MiB, is free
		t.Error("the copy was faster than its throttle")
	}
}

func (d *depot) clientQuotaIsReported(t *testing.T) {
	user := &v1beta1.KafkaUser{Spec: v1beta1.KafkaUserSpec{ClusterRef: v1beta1.NamespacedClusterReference{Name: d.name}}}
	user.Name, user.Namespace = "app", d.namespace
	user.Spec.Quotas = &v1beta1.UserQuotas{ProducerByteRate: resource.NewQuantity(1<<20, resource.BinarySI)}
	if err := kube.Create(t.Context(), user); err != nil {
		t.Fatal(err)
	}
	waitUser(t, user)
	var entries []kadm.AlterClientQuotaEntry
	for _, id := range []*string{nil, new("night job")} {
		entries = append(entries, kadm.AlterClientQuotaEntry{
			Entity: kadm.ClientQuotaEntity{{Type: "user", Name: new(user.Status.Username)}, {Type: "client-id", Name: id}},
			Ops:    []kadm.AlterClientQuotaOp{{Key: "producer_byte_rate", Value: 5e7}},
		})
	}
	if _, err := kadm.NewClient(d.kafka).AlterClientQuotas(t.Context(), entries); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"producer_byte_rate=50000000 for the default client ID", `for client ID "night job"`} {
		paste(t, waitUserMessage(t, user, func(message string) bool { return strings.Contains(message, want) }))
	}
	waitUserMessage(t, user, func(message string) bool { return message == "" })
}

// waitUserMessage keeps changing the user's quota, so that Koperator does not wait for its next check.
func waitUserMessage(t *testing.T, user *v1beta1.KafkaUser, is func(string) bool) (message string) {
	t.Helper()
	waitFor(t, time.Minute, "the user's message", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(user), user); err != nil {
			return err.Error(), false
		}
		message = meta.FindStatusCondition(user.Status.Conditions, v1beta1.ConditionReady).Message
		if is(message) {
			return message, true
		}
		user.Spec.Quotas.RequestPercentage++
		return fmt.Sprint(message, kube.Update(ctx, user)), false
	})
	return message
}

func (d *depot) blockedRemovalHoldsUpNoConfig(t *testing.T, topic *v1beta1.KafkaTopic) {
	waitTopic(t, topic, patience)
	d.removeBrokers(t, 101)
	waitTopicReason(t, topic, "TooFewBrokers", patience)
	modify(t, topic, func() { topic.Spec.Config = v1beta1.Config{"retention.ms": "-1"} })
	waitFor(t, time.Minute, "the topic to get its retention", func(ctx context.Context) (string, bool) {
		value, err := topicConfig(ctx, kadm.NewClient(d.kafka), topic.Name, "retention.ms")
		return fmt.Sprint(value, err), value == "-1"
	})
}
