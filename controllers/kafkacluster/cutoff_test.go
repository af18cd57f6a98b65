package kafkacluster_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// A broker that serves its clients and does not reach the active controller is restarted, and only that one.
func TestBrokerIsCutOffFromTheControllers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	w.Kafka.Edit(func(s *kafkafake.State) { s.CutOff = map[int32]bool{101: true} })
	w.Start(kc)
	before := w.Pods()
	w.Kafka.ResetCalls()
	w.Pass("orders")
	for _, call := range w.Kafka.Calls() {
		if call.Method == "ReachesController" && call.Args != "101" {
			t.Errorf("broker %s was asked again", call.Args)
		}
	}
	for range 3 {
		w.Clock.Step(harness.CutOffAfter)
		w.Pass("orders")
	}
	w.Kafka.Edit(func(s *kafkafake.State) { s.CutOff = nil })
	for range 5 {
		w.Clock.Step(time.Minute)
		w.Cycles(1)
	}
	for name, uid := range w.Pods() {
		if isRestarted := before[name] != uid; isRestarted != strings.HasSuffix(name, "-101") {
			t.Errorf("%s was restarted: %t", name, isRestarted)
		}
	}
}

// Whom broker-manager itself cannot ask may reach the active controller well.
func TestBrokersThatCannotBeAskedAreNotRestarted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Kafka.Inject(kafkafake.Fault{Method: "ReachesController"})
	w.Start(w.Orders())
	before := w.Pods()
	for range 8 {
		w.Clock.Step(time.Minute)
		w.Cycles(1)
	}
	if after := w.Pods(); !maps.Equal(before, after) {
		t.Errorf("%v were restarted: %v", before, after)
	}
}

// Brokers that have lost the list of voters would be fenced after an election. Each is restarted once, and before the active controller.
func TestBrokersHaveLostTheVoters(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		config v1beta1.Config
		want   []int32
	}{
		"nothing else to do": {want: []int32{101, 102}},
		"during a rollout":   {config: v1beta1.Config{"queued.max.requests": "400"}, want: []int32{1, 2, 100, 101, 102, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Kafka.Inject(kafkafake.Fault{Method: "ReachesController"})
			w.Start(w.Orders())
			w.Kafka.ClearFaults()
			w.Kafka.Edit(func(s *kafkafake.State) { s.VotersLost = map[int32]bool{101: true, 102: true} })
			w.Edit("orders", func(s *v1beta1.KafkaClusterSpec) { s.Config = test.config })
			var restarted []int32
			for range 15 {
				w.Clock.Step(harness.ProbeInterval)
				w.Pass("orders")
				stopping := w.Stopping()
				for _, id := range []int32{0, 1, 2, 100, 101, 102} {
					if slices.Contains(stopping, fmt.Sprintf("orders-%d", id)) {
						restarted = append(restarted, id)
						w.Kafka.Edit(func(s *kafkafake.State) { delete(s.VotersLost, id) })
					}
				}
				w.Cycle()
			}
			if !slices.Equal(restarted, test.want) {
				t.Errorf("restarted %v, want %v", restarted, test.want)
			}
		})
	}
}
