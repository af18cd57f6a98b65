package operation

import (
	"strconv"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

var bystander = backend.TopicPartition{Topic: "bystander"}

// overload starts an unthrottled removal at 5 MiB/s, beside which a replica falls behind.
func (w *world) overload() {
	w.useBuiltIn()
	w.kafka.SetBandwidth(5 << 20)
	w.kafka.CreateTopic(w, bystander.Topic, 0, []int32{1, 2})
	w.remove("down", func(spec *operationSpec) { spec.Concurrency = &v1beta1.OperationConcurrency{PerBroker: 1} })
	w.moving("down")
	w.kafka.Lag(w, bystander, true)
}

func (w *world) followerRate() int {
	rate, _ := strconv.Atoi(w.kafka.Configs(w)[backend.Resource{}][backend.FollowerRate])
	return rate
}

func TestBackoffLastsWhileOtherReplicasLag(t *testing.T) {
	inBubble(t, func(w *world) {
		w.overload()
		w.until("the speed is halved", 30*time.Second, func() bool { return w.followerRate() > 0 && w.followerRate() <= 5<<19 })
		w.kafka.Lag(w, bystander, false)
		w.says("down", "because other replicas fell behind")
		w.throttle("down", "1Mi")
		w.until("the user's lower limit applies", 5*time.Second, func() bool { return w.followerRate() == 1<<20 })
		w.throttle("down", "1Gi")
		w.until("the backoff applies again", 5*time.Second, func() bool { return w.followerRate() > 1<<20 && w.followerRate() < 5<<20 })
		w.throttle("down", "")
		w.until("the limit is lifted while data moves", 7*time.Minute, func() bool { return len(w.kafka.Configs(w)) == 0 && w.replicas()[0] > 0 })
	})
}

func TestBackoffIsCleanedUpAfterARestart(t *testing.T) {
	inBubble(t, func(w *world) {
		w.overload()
		w.until("it backs off", 30*time.Second, func() bool { return w.followerRate() > 0 })
		w.killManager()
		w.edit("down", func(op *operation) { op.Spec.Cancel = true })
		w.startManager()
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		w.clean()
	})
}

func TestBackoffDefersToAnotherClientsThrottle(t *testing.T) {
	inBubble(t, func(w *world) {
		w.must(w.kafka.AlterConfig(w, backend.Resource{}, map[string]string{backend.FollowerRate: "7"}, nil))
		w.overload()
		w.until("further moves start", 100*time.Second, func() bool { return w.replicas()[0] <= 10 })
		if configs := w.kafka.Configs(w); len(configs) != 1 || w.followerRate() != 7 {
			t.Errorf("got %v", configs)
		}
	})
}
