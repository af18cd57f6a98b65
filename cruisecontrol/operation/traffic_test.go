package operation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

var topicT = backend.Resource{Topic: true, Name: "t"}

func withBothEngines(t *testing.T, story func(*world)) {
	t.Run("Cruise Control", func(t *testing.T) { inBubble(t, story) })
	t.Run("built-in", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.useBuiltIn()
			story(w)
		})
	})
}

// throttlesOnlyCopies reports whether topic t lists exactly the replicas that broker 3 has yet to copy, and the sources of the running copies.
func (w *world) throttlesOnlyCopies() bool {
	state, err := w.kafka.Cluster(w)
	w.must(err)
	want := map[string][]string{}
	for _, p := range state.Partitions {
		if slices.Contains(p.ISR, 3) {
			continue
		}
		want[backend.FollowerReplicas] = append(want[backend.FollowerReplicas], fmt.Sprintf("%d:3", p.Partition))
		for _, id := range p.ISR {
			if slices.Contains(p.Replicas, 3) {
				want[backend.LeaderReplicas] = append(want[backend.LeaderReplicas], fmt.Sprintf("%d:%d", p.Partition, id))
			}
		}
	}
	for name, entries := range want {
		if !slices.Equal(slices.Sorted(strings.SplitSeq(w.kafka.Configs(w)[topicT][name], ",")), slices.Sorted(slices.Values(entries))) {
			return false
		}
	}
	return len(want) == 2
}

func TestOnlyCopiesAreThrottled(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.remove("down", throttled)
		w.moving("down")
		w.until("only the copies are listed", 15*time.Second, w.throttlesOnlyCopies)
		w.until("a partition has moved", 5*time.Minute, func() bool { return w.replicas()[0] < 12 })
		w.until("its entries are gone", 30*time.Second, w.throttlesOnlyCopies)
		w.throttle("down", "100Mi")
		w.phase("down", v1beta1.OperationSucceeded, 10*time.Minute)
		w.clean()
	})
}

func TestWildcardOfAnEarlierVersionIsReplaced(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.remove("down", throttled)
		w.moving("down")
		w.killManager()
		record := w.record("down")
		w.must(w.api.Get(w, client.ObjectKeyFromObject(record), record))
		record.Data[recordKey] = regexp.MustCompile(`,\s*"plan": "\w+"`).ReplaceAllString(record.Data[recordKey], "")
		w.must(w.api.Update(w, record))
		w.must(w.kafka.AlterConfig(w, topicT, map[string]string{backend.LeaderReplicas: "*", backend.FollowerReplicas: "*"}, nil))
		w.startManager()
		w.until("only the copies are listed", 5*time.Second, w.throttlesOnlyCopies)
		w.throttle("down", "100Mi")
		w.phase("down", v1beta1.OperationSucceeded, 10*time.Minute)
		w.clean()
	})
}

func TestMovesEndWhenTrafficExceedsTheThrottle(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.remove("down", throttled, allAtOnce)
		w.moving("down")
		w.kafka.Produce(w, "t", 8<<20)
		w.until("all partitions have moved", 130*time.Second, func() bool { return w.replicas()[0] == 0 })
		w.phase("down", v1beta1.OperationSucceeded, 5*time.Minute)
		w.clean()
	})
}

func drainVolume() operationSpec {
	spec := operationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 1, Names: []string{"b"}}}}
	throttled(&spec)
	return spec
}

func TestMovesBetweenVolumesAreThrottled(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.resizeVolumes("100Gi") // the topic outgrows 10Gi during the move
		w.operation("drain", drainVolume())
		w.phase("drain", v1beta1.OperationExecuting, 10*time.Minute)
		time.Sleep(20 * time.Second)
		configs := w.kafka.Configs(w)
		if rates := configs[backend.Resource{}]; len(configs) != 1 || len(rates) != 1 || rates[backend.DiskRate] != "2097152" {
			w.Fatalf("got %v", configs)
		}
		w.kafka.Produce(w, "t", 4<<20)
		w.phase("drain", v1beta1.OperationSucceeded, 15*time.Minute)
		w.clean()
	})
}

func TestProgressFollowsGrowingPartitions(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.slow()
		w.remove("down", allAtOnce)
		w.moving("down")
		w.kafka.Produce(w, "t", 1<<20)
		time.Sleep(2 * time.Minute)
		p, then := w.op("down").Status.Progress, time.Now()
		if p.DataTotal < 12*300<<20 || p.DataMoved < 12*200<<20 || p.ETASeconds == nil {
			w.Fatalf("got %+v", p)
		}
		w.until("all partitions have moved", 5*time.Minute, func() bool { return w.replicas()[0] == 0 })
		if eta := time.Duration(*p.ETASeconds) * time.Second; (eta - time.Since(then)).Abs() > 20*time.Second {
			w.Errorf("the ETA was %s, and it took %s", eta, time.Since(then))
		}
	})
}

func TestCopyThatFallsBehindIsStalled(t *testing.T) {
	withBothEngines(t, func(w *world) {
		isStalled := func() bool {
			return meta.IsStatusConditionTrue(w.op("down").Status.Conditions, v1beta1.ConditionStalled)
		}
		w.slow()
		w.remove("down", allAtOnce, throttled)
		w.moving("down")
		w.kafka.Produce(w, "t", 3<<20)
		w.until("it is stalled", 5*time.Minute, isStalled)
		w.says("down", "the copy of t-0 on broker 3 is not catching up: raise the throttle of 2Mi")
		if eta, series := w.op("down").Status.Summary.ETA, testenv.Scrape(w.TB, namespace, `stalled.*"down".* 1$`); eta != "" || len(series) != 1 {
			w.Errorf("ETA %q, metrics %q", eta, series)
		}
		w.kafka.Produce(w, "t", 0)
		w.until("it catches up", 90*time.Second, func() bool { return !isStalled() })
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		if history := w.op("down").Status.History; len(history) != 1 {
			w.Errorf("got %+v", history)
		}
		w.clean()
	})
}

func TestRecoveryInterruptsARebalance(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.kafka.AddBroker(w, 1, "b", cluster.LogDir("c"))
		w.kafka.CreateTopic(w, "small", 1<<20, []int32{2, 1})
		w.add("up", throttled, func(spec *operationSpec) { spec.ExcludedTopics = "small" })
		w.throttle("up", "64Ki")
		w.moving("up")
		w.kafka.FailDisk(w, 1, cluster.LogDir("c"))
		w.operation("fix", operationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("fix", v1beta1.OperationSucceeded, 5*time.Minute)
		w.throttle("up", "100Mi")
		w.phase("up", v1beta1.OperationSucceeded, 10*time.Minute)
		if s := w.op("up").Status; s.Retries != 0 || len(s.History) != 2 || !strings.Contains(s.History[0].Message, "operation fix") || w.replicas()[3] < 4 {
			w.Errorf("replicas %v\n%s", w.replicas(), w.describe())
		}
		w.clean()
	})
}
