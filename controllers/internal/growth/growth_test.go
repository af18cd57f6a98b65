package growth

import (
	"fmt"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/internaltopics"
	"koperator.dev/koperator/internal/kafka"
)

// grown is a cluster that has just gone from one broker to three.
func grown() Facts {
	return Facts{
		Cluster:     &kafka.Cluster{Brokers: map[int32]kafka.Broker{0: {}, 1: {}, 2: {}}},
		BrokerCount: 3, Reached: 1, Config: map[string]string{FlushInterval: "1", kafka.MinInSyncReplicas: "1"},
	}
}

func withPartition(leader int32, replicas, isr []int32) func(*Facts) {
	return func(f *Facts) {
		f.Partitions = []kafka.Partition{{Topic: "clicks", Leader: leader, Replicas: replicas, ISR: isr, MinISR: 1}}
	}
}

func TestNext(t *testing.T) {
	const (
		both      = "1 [log.flush.interval.messages min.insync.replicas]"
		onlyFlush = "1 [log.flush.interval.messages]"
		nothing   = "1 []"
	)
	lacking := []internaltopics.Topic{{Factor: 3, Fewest: 1}}
	for name, c := range map[string]struct {
		change        func(*Facts)
		want, problem string
	}{
		"grown":           {func(*Facts) {}, both, ""},
		"single replica":  {withPartition(0, []int32{0}, []int32{0}), "1 [min.insync.replicas]", "topic clicks has a single replica"},
		"two replicas":    {withPartition(0, []int32{0, 1}, []int32{0, 1}), onlyFlush, "topic clicks has 3 replicas"},
		"out of sync":     {withPartition(0, []int32{0, 1, 2}, []int32{0}), onlyFlush, "are in sync"},
		"no leader":       {withPartition(-1, []int32{0}, []int32{0}), nothing, "has its leaders"},
		"fenced broker":   {func(f *Facts) { f.Brokers[2] = kafka.Broker{Fenced: true} }, nothing, "the new brokers run"},
		"internal topics": {func(f *Facts) { f.InternalTopics = lacking }, nothing, "have their replicas"},
		"copying":         {func(f *Facts) { f.Reassignments = make([]kafka.Reassignment, 1) }, nothing, "have their replicas"},
		"done":            {func(f *Facts) { f.Config = map[string]string{kafka.MinInSyncReplicas: "2"} }, "3 []", ""},
		"no value yet":    {func(f *Facts) { f.Config = nil }, nothing, ""},
		"second broker":   {func(f *Facts) { f.BrokerCount = 2 }, onlyFlush, ""},
		"first seen":      {func(f *Facts) { f.Reached = 0 }, "3 []", "to spec.config"},
		"first seen without copies": {func(f *Facts) {
			f.Reached = 0
			f.InternalTopics = lacking
		}, "0 []", "to spec.config"},
		"draining to one": {func(f *Facts) {
			f.Reached = 3
			f.BrokerCount = 1
			f.Config = map[string]string{kafka.MinInSyncReplicas: "2"}
		}, nothing, ""},
		"shrunk to one": {func(f *Facts) {
			f.Brokers = map[int32]kafka.Broker{0: {}}
			f.Reached = 3
			f.BrokerCount = 1
			f.Config = map[string]string{kafka.MinInSyncReplicas: "2"}
		}, onlyFlush, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := grown()
			c.change(&f)
			plan := Next(f)
			if got := fmt.Sprint(plan.Reached, plan.Change.Keys()); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			hasProblem := plan.Problem.Message != ""
			if hasProblem != (c.problem != "") || !strings.Contains(plan.Problem.Message, c.problem) {
				t.Errorf("the problem is %q, want %q", plan.Problem.Message, c.problem)
			}
		})
	}
}
