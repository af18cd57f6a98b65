package kafkauser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// queues is a cluster with dead letters, and a team that owns pay.
type queues struct {
	*world
	team string
}

func newQueues(t *testing.T) queues {
	q := queues{world: newWorld(t)}
	q.team = q.NewNamespace("pay-")
	q.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}}}
	})
	q.kafka.Edit(func(s *kafkafake.State) { s.Features["share.version"] = kafka.Feature{Finalized: 2} })
	return q
}

// declare gives a user the group pay.workers with some fields, and makes a pass.
func (q queues) declare(name, fields string) {
	q.Helper()
	var c v1beta1.Consumption
	q.Must(yaml.UnmarshalStrict([]byte("{topics: [pay.jobs], group: pay.workers, "+fields+"}"), &c))
	u := &v1beta1.KafkaUser{}
	if q.Client.Get(q, client.ObjectKey{Namespace: q.team, Name: name}, u) == nil {
		u.Spec.Consume = []v1beta1.Consumption{c}
		q.Must(q.Client.Update(q, u))
	} else {
		q.user(name, "", func(u *v1beta1.KafkaUser) {
			u.Namespace = q.team
			u.Spec = v1beta1.KafkaUserSpec{ClusterRef: v1beta1.NamespacedClusterReference{Name: "orders", Namespace: q.Namespace}, Consume: []v1beta1.Consumption{c}}
		})
	}
	q.pass()
}

func (q queues) wantStatus(name, reason, text string) {
	q.Helper()
	u := &v1beta1.KafkaUser{}
	q.Must(q.Client.Get(q, client.ObjectKey{Namespace: q.team, Name: name}, u))
	ready := meta.FindStatusCondition(u.Status.Conditions, v1beta1.ConditionReady)
	if ready.Reason != reason || !strings.Contains(ready.Message, text) {
		q.Errorf("%s is %s: %s, want %s: %s", name, ready.Reason, ready.Message, reason, text)
	}
}

func (q queues) wantSettings(want string) {
	q.Helper()
	configs, err := q.kafka.GroupConfigs(q, []string{"pay.workers"})
	q.Must(err)
	short := strings.NewReplacer("share.", "", "errors.deadletterqueue.", "", "map[", "", "]", "")
	if got := short.Replace(fmt.Sprint(configs["pay.workers"])); got != want {
		q.Errorf("the group has %q, want %q", got, want)
	}
}

func (q queues) access(name string) string {
	users, err := q.kafka.Users(q)
	q.Must(err)
	return lines(users[q.team+"."+name].ACLs)
}

const plainQueue = "auto.offset.reset:earliest isolation.level:read_committed"

func TestAQueuesSettingsFollowItsSpec(t *testing.T) {
	q := newQueues(t)
	q.declare("worker", "type: Share, lockDurationSeconds: 20, deliveryLimit: 3")
	q.wantSettings("auto.offset.reset:earliest delivery.count.limit:3 isolation.level:read_committed record.lock.duration.ms:20000")
	q.wantStatus("worker", "Ready", "")

	byHand := map[string]string{"share.auto.offset.reset": "latest", "share.session.timeout.ms": "50000", "errors.deadletterqueue.topic.name": "dlq.shop.jobs"}
	q.Must(q.kafka.AlterGroupConfigs(q, map[string]kafka.ConfigChange{"pay.workers": {Set: byHand}}))
	q.later(2 * groupsEvery)
	q.wantStatus("worker", "Ready", "it also has share.session.timeout.ms=50000 from Kafka's tools")
	q.restart()
	q.declare("worker", "type: Share")
	q.wantSettings(plainQueue + " session.timeout.ms:50000")
	q.declare("worker", "")
	q.wantSettings("session.timeout.ms:50000")
}

func TestNoWorkerJoinsAQueueThatWouldSkipItsBacklog(t *testing.T) {
	q := newQueues(t)
	q.declare("worker", "type: Share, lockDurationSeconds: 300")
	q.wantStatus("worker", "GroupSettingsRefused", "at most 60000")
	if strings.Contains(q.access("worker"), "GROUP") {
		t.Errorf("it can join:\n%s", q.access("worker"))
	}
	q.declare("worker", "type: Share")
	q.declare("worker", "type: Share, startAt: Latest, lockDurationSeconds: 300")
	if !strings.Contains(q.access("worker"), "may READ GROUP pay.workers") {
		t.Errorf("a mistake has stopped its workers:\n%s", q.access("worker"))
	}
}

func TestUsersThatDisagreeAreTold(t *testing.T) {
	q := newQueues(t)
	q.declare("a-first", "type: Share, deliveryLimit: 3")
	q.declare("reader", "")
	q.declare("second", "type: Share, deliveryLimit: 4")
	q.wantSettings("auto.offset.reset:earliest delivery.count.limit:3 isolation.level:read_committed")
	q.wantStatus("second", "GroupConflict", "/a-first declares another deliveryLimit")
	q.wantStatus("a-first", "Ready", "/second declares another deliveryLimit")
	q.wantStatus("reader", "Ready", "")
	q.declare("a-first", "type: Share, deliveryLimit: 4")
	q.wantStatus("second", "Ready", "")

	q.kafka.Edit(func(s *kafkafake.State) { s.GroupTypes = map[string]string{"pay.workers": "classic"} })
	q.later(2 * groupsEvery)
	q.wantStatus("second", "GroupSettingsRefused", "exists as a classic group")
}

func TestDeadLettersArriveOrTheStatusSaysWhyNot(t *testing.T) {
	q := newQueues(t)
	for fields, want := range map[string]string{
		"deadLetterTopic: pay.jobs.dlq":                              "must begin with dlq.: use dlq.pay.workers",
		"config: {errors.deadletterqueue.topic.name: dlq.shop.jobs}": "use the field deadLetterTopic",
		"deadLetterTopic: dlq.shop.jobs":                             "may not grant ACLs on: Topic dlq.shop.jobs",
	} {
		q.declare("worker", "type: Share, "+fields)
		q.wantSettings(plainQueue)
		u := &v1beta1.KafkaUser{}
		q.Must(q.Client.Get(q, client.ObjectKey{Namespace: q.team, Name: "worker"}, u))
		if ready := meta.FindStatusCondition(u.Status.Conditions, v1beta1.ConditionReady); ready.Reason == "Ready" || !strings.Contains(ready.Message, want) {
			t.Errorf("%s: %+v", fields, ready)
		}
	}
	q.declare("worker", "type: Share, deadLetterTopic: dlq.pay.jobs")
	q.wantStatus("worker", "DeadLettersLost", "create a KafkaTopic")
	q.Must(q.kafka.CreateTopics(q, kafka.NewTopic{Name: "dlq.pay.jobs", Partitions: 1, ReplicationFactor: 1}))
	q.later(time.Minute)
	q.wantStatus("worker", "Ready", "")
	q.wantSettings("copy.record.enable:true topic.name:dlq.pay.jobs " + plainQueue)
	topics, err := q.kafka.TopicConfigs(q, []string{"dlq.pay.jobs"})
	if err != nil || topics["dlq.pay.jobs"]["errors.deadletterqueue.group.enable"] != "true" {
		t.Errorf("the topic has %v: %v", topics, err)
	}
	q.kafka.Edit(func(s *kafkafake.State) { s.Features["share.version"] = kafka.Feature{Finalized: 1} })
	q.later(2 * groupsEvery)
	q.wantStatus("worker", "DeadLettersLost", "4.4 or later")
}

func TestATeamCannotAlterItsGroupsWithKafkasTools(t *testing.T) {
	q := newQueues(t)
	for name, operation := range map[string]v1beta1.ACLOperation{"all": v1beta1.OperationAll, "alter": v1beta1.OperationAlterConfigs} {
		q.user(name, "", func(u *v1beta1.KafkaUser) {
			u.Namespace, u.Spec.ClusterRef.Namespace, u.Spec.Produce = q.team, q.Namespace, nil
			u.Spec.ACLs = []v1beta1.ACL{{Resource: v1beta1.ResourceGroup, Name: "pay.*", Operations: []v1beta1.ACLOperation{operation}}}
		})
		q.pass()
		if !strings.Contains(q.access(name), "may not ALTER_CONFIGS GROUP *") {
			t.Errorf("%s has\n%s", name, q.access(name))
		}
	}
	q.wantStatus("alter", "Ready", "declare a group's settings in spec.consume")
}
