package kafkauser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func TestWhichQuotaOverrides(t *testing.T) {
	t.Parallel()
	const produce, consume = kafka.ProducerByteRate, kafka.ConsumerByteRate
	type quotas = map[string]float64
	for name, c := range map[string]struct {
		wanted quotas
		brake  int64
		found  kafka.ClientQuotas
		want   string
	}{
		"a client ID": {
			wanted: quotas{produce: 1000}, found: kafka.ClientQuotas{"app": {"night job": {produce: 5e7, consume: 1}}},
			want: `user app has producer_byte_rate=50000000 for client ID "night job", which overrides spec.quotas. To remove it, run ` +
				`kubectl koperator unset orders -n kafka --kafka-user=app --client-id='night job' producer_byte_rate`,
		},
		"the default client ID, with a lower quota": {
			wanted: quotas{consume: 1000}, found: kafka.ClientQuotas{"app": {"": {consume: 10}}}, want: "consumer_byte_rate=10 for the default client ID",
		},
		"another key":                     {wanted: quotas{produce: 1000}, found: kafka.ClientQuotas{"app": {"job": {consume: 10}}}},
		"another user":                    {wanted: quotas{produce: 1000}, found: kafka.ClientQuotas{"other": {"job": {produce: 10}}}},
		"the default user ranks below":    {wanted: quotas{produce: 1000}, brake: 500, found: kafka.ClientQuotas{"": {"job": {produce: 9000}}}},
		"neither a quota nor a brake":     {found: kafka.ClientQuotas{"app": {"job": {produce: 9000}}}},
		"above the brake":                 {brake: 500, found: kafka.ClientQuotas{"app": {"job": {produce: 9000}}}, want: "overrides the disk brake"},
		"below the brake":                 {brake: 500, found: kafka.ClientQuotas{"app": {"job": {produce: 400}}}},
		"the default user, and the brake": {brake: 500, found: kafka.ClientQuotas{"": {"": {produce: 9000}}}}, // reported once, on the cluster
	} {
		kc := &v1beta1.KafkaCluster{}
		kc.Name, kc.Namespace = "orders", "kafka"
		if c.brake > 0 {
			kc.Status.DiskBrake = &v1beta1.DiskBrakeStatus{ProducerByteRate: c.brake}
		}
		if got := whyOverridden(kc, "app", c.wanted, c.found); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func withQuota(u *v1beta1.KafkaUser) {
	u.Spec.Quotas = &v1beta1.UserQuotas{ProducerByteRate: resource.NewQuantity(2048, resource.BinarySI)}
}

func (w *world) setClientQuota(name string) {
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Users.ClientQuotas = kafka.ClientQuotas{w.Namespace + "." + name: {"batch": {kafka.ProducerByteRate: 9000}}}
	})
}

// mustBeOverridden checks a ready user's MESSAGE and condition. Without a text, they must report nothing.
func (w *world) mustBeOverridden(name, text string) {
	w.Helper()
	w.mustBeReady(name)
	conditions := testenv.Get(w.World, name, &v1beta1.KafkaUser{}).Status.Conditions
	message, isReported := w.ready(name).Message, meta.IsStatusConditionFalse(conditions, conditionQuotas)
	if isReported != (text != "") || (message == "") != (text == "") || !strings.Contains(message, text) {
		w.Errorf("%s: got %+v, want %q", name, conditions, text)
	}
}

func TestOverriddenQuotaIsReported(t *testing.T) {
	w := newWorld(t)
	for i := range 12 {
		w.user(fmt.Sprint("app", i), "", withQuota)
	}
	w.pass()
	w.setClientQuota("app1")
	w.kafka.ResetCalls()
	w.later(4 * time.Minute)
	const text = `producer_byte_rate=9000 for client ID "batch", which overrides spec.quotas`
	w.mustBeOverridden("app1", text)
	w.mustBeOverridden("app2", "")
	asked := slices.DeleteFunc(w.kafka.Calls(), func(c kafkafake.Call) bool { return c.Method != "ClientQuotas" })
	if len(asked) != 2 || len(w.kafka.Changes()) > 0 {
		t.Errorf("%d requests in four minutes, and the changes %v", len(asked), w.kafka.Changes())
	}

	w.restart()
	w.kafka.Inject(kafkafake.Fault{Method: "ClientQuotas", Err: kafka.ErrUnreachable})
	w.pass()
	w.mustBeOverridden("app1", text)

	w.kafka.ClearFaults()
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.ClientQuotas = nil })
	w.later(3 * time.Minute)
	w.mustBeOverridden("app1", "")
}

func TestOverriddenQuotaIsReportedAtOnceAfterAChange(t *testing.T) {
	w := newWorld(t)
	w.user("limited", "", withQuota)
	w.user("app", "")
	w.pass()
	w.setClientQuota("app")
	w.edit("app", withQuota)
	w.pass()
	w.mustBeOverridden("app", "overrides spec.quotas")
}

func TestOverriddenBrakeIsReported(t *testing.T) {
	w := newWorld(t)
	w.user("app", "")
	w.setClientQuota("app")
	w.pass()
	w.mustBeOverridden("app", "")
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status.DiskBrake = &v1beta1.DiskBrakeStatus{ProducerByteRate: 4000} })
	w.pass()
	w.mustBeOverridden("app", "overrides the disk brake")
	w.ChangeStatus(kc, func() { kc.Status.DiskBrake = nil })
	w.pass()
	w.mustBeOverridden("app", "")
}

func TestDefaultUserThatOverridesTheBrakeIsReportedOnce(t *testing.T) {
	w := newWorld(t)
	w.user("app", "")
	w.kafka.Edit(func(s *kafkafake.State) {
		s.Users.ClientQuotas = kafka.ClientQuotas{kafka.DefaultUser: {kafka.DefaultClientID: {kafka.ProducerByteRate: 9000}}}
	})
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status.DiskBrake = &v1beta1.DiskBrakeStatus{ProducerByteRate: 4000} })
	w.pass()
	w.later(5 * time.Minute)
	w.mustBeOverridden("app", "")
	var events string
	for len(w.Events.Events) > 0 {
		events += <-w.Events.Events
	}
	if strings.Count(events, "--kafka-user='<default>' --client-id='<default>'") != 1 {
		t.Error(events)
	}
}
