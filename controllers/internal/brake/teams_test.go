package brake

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/usage"
)

// team writes to one partition, with several users that each want the same rate.
type team struct {
	name          string
	users, wanted int64
	// isForeign means that its users are no KafkaUsers.
	isForeign bool
}

func admitted(name string) v1beta1.KafkaUserStatus {
	return v1beta1.KafkaUserStatus{Username: name, Binding: &v1beta1.BindingReference{}}
}

// share lets teams fill a volume of 1,000 GiB for an hour. It returns the lowest share of its demand that each team got, in percent.
// A team's quota takes effect a step late.
func share(freeGiB int64, teams ...team) (lowest map[string]int64, v Volume, last *v1beta1.DiskBrakeStatus) {
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(512<<10, resource.BinarySI)}
	kc, dir, lowest := &v1beta1.KafkaCluster{}, kafka.LogDir{Path: cluster.LogDir("a")}, map[string]int64{}
	var users []*v1beta1.KafkaUser
	w := Writers{Writes: usage.Writes{}}
	for _, t := range teams {
		kc.Spec.AllowedNamespaces = append(kc.Spec.AllowedNamespaces, v1beta1.AllowedNamespaces{Owns: []v1beta1.NamePrefix{v1beta1.NamePrefix(t.name + ".")}})
		dir.Partitions, w.Partitions = append(dir.Partitions, kafka.TopicPartition{Topic: t.name + ".t"}), append(w.Partitions, kafka.Partition{Topic: t.name + ".t"})
		if lowest[t.name] = 100; !t.isForeign {
			users = append(users, &v1beta1.KafkaUser{
				Spec: v1beta1.KafkaUserSpec{Produce: []v1beta1.TopicPattern{v1beta1.TopicPattern(t.name + ".t")}}, Status: admitted(t.name + ".app"),
			})
		}
	}
	w.Owners, w.Dirs = usage.OwnersOf(kc, nil, users), map[int32][]kafka.LogDir{100: {dir}}
	gauge, now := Gauge{}, time.Unix(0, 0)
	v = Volume{Broker: 100, Name: "a", Size: 1000 << 30, Free: freeGiB << 30}
	for range time.Hour / Step {
		v.Writes = 0
		for i, t := range teams {
			rate := Limit(float64(t.wanted), last.Rate())
			if at := slices.IndexFunc(w.Throttled, func(h v1beta1.ThrottledWriters) bool { return h.Topics == t.name+".*" }); at >= 0 {
				rate = Limit(rate, w.Throttled[at].ProducerByteRate)
			}
			w.Writes[dir.Partitions[i]], lowest[t.name] = t.users*int64(rate), min(lowest[t.name], 100*int64(rate)/t.wanted)
			v.Writes += t.users * int64(rate)
		}
		v.Free, v.Logs, now = v.Free-v.Writes*stepSeconds, v.Logs+v.Writes*stepSeconds, now.Add(Step)
		gauge.See([]Volume{v}, nil, now)
		w.Throttled = last.HeaviestWriters()
		last = gauge.Next(spec, last.Rate(), w)
	}
	return lowest, v, last
}

func TestHeaviestWritersAreThrottledFirst(t *testing.T) {
	quiet := team{name: "quiet", users: 1, wanted: 5 << 20}
	for name, c := range map[string]struct {
		floods    []team
		isSpared  bool
		wantNamed string
	}{
		"one user floods":                {[]team{{name: "a", users: 1, wanted: 300 << 20}}, true, "[a.app]"},
		"each user is below the others":  {[]team{{name: "a", users: 20, wanted: 4 << 20}}, true, "[a.app]"},
		"two teams flood":                {[]team{{name: "a", users: 5, wanted: 40 << 20}, {name: "b", users: 5, wanted: 20 << 20}}, true, "[a.app b.app]"},
		"the minimum is too much":        {[]team{{name: "a", users: 100, wanted: 4 << 20}}, false, "[a.app]"},
		"the flood is from no KafkaUser": {[]team{{name: "a", users: 20, wanted: 8 << 20, isForeign: true}}, false, "[]"},
	} {
		lowest, v, last := share(160, append(c.floods, quiet)...)
		var named []string
		for _, w := range last.HeaviestWriters() {
			named = append(named, w.Users...)
		}
		slices.Sort(named)
		if isSpared := lowest[quiet.name] == 100; isSpared != c.isSpared || fmt.Sprint(named) != c.wantNamed || c.isSpared && v.percent() > 95 {
			t.Errorf("%s: the teams got at least %v percent, %s, and the status is %+v", name, lowest, v, last)
		}
	}
}

func TestAVolumeThatRunsOutSparesNobody(t *testing.T) {
	quiet := team{name: "quiet", users: 1, wanted: 3 << 20}
	for freeGiB, wantSpared := range map[int64]bool{19: false, 40: true} {
		_, v, last := share(freeGiB, team{name: "a", users: 1, wanted: 8 << 20}, team{name: "b", users: 1, wanted: 12 << 20}, quiet)
		if isSpared := last.Rate() >= quiet.wanted; isSpared != wantSpared {
			t.Errorf("with %d GiB free at first, %s, and the status is %+v", freeGiB, v, last)
		}
	}
}

func TestBudgetSteps(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{
		{Owns: []v1beta1.NamePrefix{"pay.", "bank."}, MaxStorage: resource.NewQuantity(1000, resource.DecimalSI)},
		{Owns: []v1beta1.NamePrefix{"pay.eu."}},
		{Owns: []v1beta1.NamePrefix{"bank.", "pay."}, MaxStorage: resource.NewQuantity(500, resource.DecimalSI)},
	}
	var status []v1beta1.StorageBudgetStatus
	for i, step := range []struct {
		used, wantUsed, wantKiB int64
		isFirstSample           bool
	}{
		{used: 790, wantUsed: 790}, {used: 799, wantUsed: 790}, {used: 800, wantUsed: 800}, {used: 799, wantUsed: 800}, {used: 999, wantUsed: 999},
		{used: 1000, wantUsed: 1000, wantKiB: 4096}, {used: 1000, wantUsed: 1000, wantKiB: 4096, isFirstSample: true},
		{used: 1000, wantUsed: 1000, wantKiB: 2048}, {used: 1000, wantUsed: 1000, wantKiB: 1024}, {used: 1000, wantUsed: 1000, wantKiB: 512},
		{used: 1000, wantUsed: 1000, wantKiB: 512}, {used: 1100, wantUsed: 1100, wantKiB: 256}, {used: 1100, wantUsed: 1100, wantKiB: 128},
		{used: 1100, wantUsed: 1100, wantKiB: 128}, {used: 980, wantUsed: 980, wantKiB: 512}, {used: 979, wantUsed: 979},
	} {
		s := Sample{
			Topics:     map[string]usage.Use{"pay.a": {Stored: step.used - 1}, "bank.a": {Stored: 1}, "pay.eu.a": {Stored: 5000}},
			Partitions: []kafka.Partition{{Topic: "pay.a", Leader: 1}, {Topic: "bank.a", Leader: 2}, {Topic: "pay.eu.a", Leader: 1}},
		}
		if !step.isFirstSample {
			s.Writes = usage.Writes{{Topic: "pay.a"}: 8 << 20, {Topic: "bank.a"}: 4 << 20, {Topic: "pay.eu.a"}: 1 << 30}
		}
		status = NextBudgets(kc, status, s)
		if len(status) != 1 || status[0].UsedBytes != step.wantUsed || status[0].ProducerByteRate != step.wantKiB<<10 {
			t.Fatalf("step %d: got %+v, want %+v", i, status, step)
		}
	}
}

// BenchmarkAccounting takes one step for 100 brokers with 3,000 replicas each, and 200 teams with a budget, 50 topics and 10 users each.
func BenchmarkAccounting(b *testing.B) {
	kc, c := &v1beta1.KafkaCluster{}, &kafka.Cluster{}
	var ids []int32
	for id := range int32(100) {
		ids = append(ids, id)
	}
	var dirs map[int32][]kafka.LogDir
	c.Partitions, dirs = kafkafake.Spread(ids, 200, 10_000, 10)
	var topics []*v1beta1.KafkaTopic
	var users []*v1beta1.KafkaUser
	for i := range 10_000 {
		team := fmt.Sprint("team", i%200)
		topics = append(topics, &v1beta1.KafkaTopic{Status: v1beta1.KafkaTopicStatus{TopicName: c.Partitions[10*i].Topic, Managed: new(true)}})
		topics[i].Namespace = team
		if i < 2000 {
			users = append(users, &v1beta1.KafkaUser{Spec: v1beta1.KafkaUserSpec{Produce: []v1beta1.TopicPattern{v1beta1.TopicPattern(team + ".*")}}})
			users[i].Namespace, users[i].Status = team, admitted(fmt.Sprint(team, ".user", i))
		}
		if i < 200 {
			budget := v1beta1.AllowedNamespaces{Owns: []v1beta1.NamePrefix{v1beta1.NamePrefix(team + ".")}, MaxStorage: new(resource.MustParse("2Ti"))}
			kc.Spec.AllowedNamespaces = append(kc.Spec.AllowedNamespaces, budget)
		}
	}
	var meter usage.Meter
	for b.Loop() {
		writes := meter.Read(c.Partitions, dirs, time.Now())
		s := Sample{Topics: meter.Topics(c, writes), Partitions: c.Partitions, Writes: writes}
		kc.Status.StorageBudgets = NextBudgets(kc, kc.Status.StorageBudgets, s)
		if namespaces := usage.Sum(s.Topics, usage.OwnersOf(kc, topics, users).Namespace); len(namespaces) != 200 {
			b.Fatalf("got %d namespaces", len(namespaces))
		}
	}
	b.ReportMetric(100*b.Elapsed().Seconds()/float64(b.N)/Step.Seconds(), "%-of-a-core")
}
