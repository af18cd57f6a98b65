package brake

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/internal/usage"
)

// floodTopics lets topics write to a volume of 10 GiB for an hour, at rates that no quota lowers. It returns the stopped ones.
func floodTopics(usedPercent int64, rates map[string]int64) (stopped []string, v Volume) {
	spec, dir := cluster.DiskBrake(&v1beta1.KafkaCluster{}), kafka.LogDir{Path: cluster.LogDir("a")}
	w := Writers{Writes: usage.Writes{}}
	for topic := range rates {
		dir.Partitions = append(dir.Partitions, kafka.TopicPartition{Topic: topic})
		w.Partitions = append(w.Partitions, kafka.Partition{Topic: topic, Replicas: []int32{100}})
	}
	w.Dirs = map[int32][]kafka.LogDir{100: {dir}}
	gauge, now := Gauge{}, time.Unix(0, 0)
	v = Volume{Broker: 100, Name: "a", Size: 10 << 30, Free: (100 - usedPercent) * (10 << 30) / 100}
	for range time.Hour / Step {
		v.Writes = 0
		clear(w.Writes)
		for topic, rate := range rates {
			if !slices.Contains(stopped, topic) {
				w.Writes[kafka.TopicPartition{Topic: topic}] = rate
				v.Writes += rate
			}
		}
		v.Free, v.Logs, now = v.Free-v.Writes*stepSeconds, v.Logs+v.Writes*stepSeconds, now.Add(Step)
		gauge.See([]Volume{v}, nil, now)
		stopped = gauge.Stops(spec, stopped, w)
	}
	return stopped, v
}

func TestOnlyTheHeaviestTopicsAreStopped(t *testing.T) {
	for name, c := range map[string]struct {
		rates map[string]int64
		want  string
	}{
		"a flood":              {map[string]int64{"flood": 40 << 20, "quiet": 10 << 10}, "[flood]"},
		"a slow leak":          {map[string]int64{"leak": 2 << 20, "quiet": 10 << 10}, "[leak]"},
		"two floods":           {map[string]int64{"a": 30 << 20, "b": 30 << 20, "quiet": 10 << 10}, "[a b]"},
		"a volume that lasts":  {map[string]int64{"a": 200 << 10}, "[]"},
		"offsets are the most": {map[string]int64{"__consumer_offsets": 300 << 10}, "[]"},
	} {
		stopped, v := floodTopics(80, c.rates)
		if fmt.Sprint(stopped) != c.want || v.Free <= 0 {
			t.Errorf("%s: %v are stopped, and %s", name, stopped, v)
		}
	}
}

func TestStopsLeaveOtherDenialsAlone(t *testing.T) {
	flood := tenancy.Pattern{Name: "flood"}
	mark, denial := stopACLs(flood)
	for name, c := range map[string]struct {
		marks, denials []kafka.ACL
		wanted         []tenancy.Pattern
		want           ACLChanges
	}{
		"a new stop":               {wanted: []tenancy.Pattern{flood}, want: ACLChanges{Mark: []kafka.ACL{mark}, Deny: []kafka.ACL{denial}}},
		"a crash after the mark":   {marks: []kafka.ACL{mark}, wanted: []tenancy.Pattern{flood}, want: ACLChanges{Deny: []kafka.ACL{denial}}},
		"a release":                {marks: []kafka.ACL{mark}, denials: []kafka.ACL{denial}, want: ACLChanges{Allow: []kafka.ACL{denial}, Unmark: []kafka.ACL{mark}}},
		"a user's own denial":      {denials: []kafka.ACL{denial}},
		"that denial is not taken": {denials: []kafka.ACL{denial}, wanted: []tenancy.Pattern{flood}},
	} {
		users := map[string]kafka.User{desired.BrakeUser: {ACLs: c.marks}, Everyone: {ACLs: c.denials}}
		if got := StopChanges(users, c.wanted); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestBudgetStopsATeamThatKeepsGrowing(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"pay."}, MaxStorage: resource.NewQuantity(1000, resource.DecimalSI)}}
	var status []v1beta1.StorageBudgetStatus
	use := func(used int64, steps int, want string) {
		t.Helper()
		for range steps {
			status = NextBudgets(kc, status, Sample{
				Topics: map[string]usage.Use{"pay.a": {Stored: used - 1}, "pay.b": {Stored: 1}}, Partitions: []kafka.Partition{{Topic: "pay.a", Leader: 1}},
				Writes: usage.Writes{{Topic: "pay.a"}: 8 << 20}, Owners: usage.OwnersOf(kc, nil, nil),
			})
		}
		if isStopped := fmt.Sprint(StoppedPrefixes(kc, status)) == "[pay.* dlq.pay.*]"; isStopped != (want == "stopped") {
			t.Fatalf("with %d bytes, got %+v, want it %s", used, status, want)
		}
	}
	use(1600, 20, "throttled") // as after the budget was lowered
	use(1700, 1, "stopped")
	use(1490, 1, "stopped")
	use(1400, 1, "throttled")
	if advice := tenancy.StorageBudget(status[0]).Advice(); !strings.Contains(advice, "The largest: pay.a (no KafkaTopic), pay.b") {
		t.Errorf("the advice is %q", advice)
	}
}

func TestBrakeRaisesNoQuotaOfAClientID(t *testing.T) {
	k := kafkafake.New()
	k.Edit(func(s *kafkafake.State) {
		s.Users.ClientQuotas = kafka.ClientQuotas{}
		s.Users.ClientQuotas.Set(kafka.NoUser, "slow", rateKey, 1000)
		s.Users.ClientQuotas.Set(kafka.NoUser, "fast", rateKey, 9000)
		s.Users.ClientQuotas.Set(kafka.NoUser, "own", rateKey, 1000)
		s.Users.ClientQuotas.Set(kafka.DefaultUser, "own", rateKey, 700)
	})
	for _, step := range []struct {
		rate int64
		want string
	}{{5000, "1000 0 700"}, {500, "0 0 700"}, {10_000, "1000 9000 700"}, {0, "0 0 700"}} {
		have, _ := k.ClientQuotas(t.Context())
		if err := k.AlterClientQuotas(t.Context(), ClientChanges(have, step.rate)...); err != nil {
			t.Fatal(err)
		}
		have, _ = k.ClientQuotas(t.Context())
		copies := have[kafka.DefaultUser]
		if got := fmt.Sprint(copies["slow"][rateKey], copies["fast"][rateKey], copies["own"][rateKey]); got != step.want {
			t.Errorf("at %d, the default user has %s, want %s", step.rate, got, step.want)
		}
	}
}

func TestOperatorIsExemptFromDefaultRequestQuotas(t *testing.T) {
	changes := map[string]kafka.QuotaChange{}
	ExemptionChanges(kafka.Quotas{kafka.DefaultUser: {kafka.ControllerMutationRate: 1}}, changes)
	if got := changes[desired.AdminUser].Set; got[kafka.ControllerMutationRate] != unlimited || len(got) != 1 {
		t.Errorf("got %v", changes)
	}
}

func TestTimeLeftFollowsCloseSamples(t *testing.T) {
	gauge, now := Gauge{}, time.Unix(0, 0)
	gauge.See([]Volume{{Size: 1000 << 20, Free: 130 << 20, Logs: 870 << 20}}, nil, now)
	gauge.See([]Volume{{Size: 1000 << 20, Free: 100 << 20, Logs: 900 << 20, Writes: 10 << 20}}, nil, now.Add(closestLook))
	if got := gauge.Next(cluster.DiskBrake(&v1beta1.KafkaCluster{}), 8<<20, Writers{}).Message; !strings.Contains(got, "fills in 10 seconds") {
		t.Errorf("got %q", got)
	}
}
