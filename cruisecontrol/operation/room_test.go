package operation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func (w *world) resizeVolumes(size string) {
	kc, quantity := w.get(), new(resource.MustParse(size))
	kc.Spec.NodeGroups[0].Volumes = []v1beta1.Volume{{Name: "a", Size: quantity}, {Name: "b", Size: quantity}}
	w.must(w.api.Update(w, kc))
}

// fullestVolume returns the most bytes on a volume of a broker.
func (w *world) fullestVolume(id int32) (most int64) {
	state, err := w.kafka.Cluster(w)
	w.must(err)
	for _, broker := range state.Brokers {
		for _, dir := range broker.LogDirs {
			var bytes int64
			for _, size := range dir.Replicas {
				bytes += size
			}
			if broker.ID == id {
				most = max(most, bytes)
			}
		}
	}
	return most
}

// Each volume of broker 3 is to get 1200 of its 2048 MiB. The topic then triples within 200 seconds.
func TestTopicThatTriplesDuringItsMoveFillsNoVolume(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.kafka.SetBandwidth(5 << 19)
		w.resizeVolumes("2Gi")
		w.remove("down", allAtOnce)
		w.moving("down")
		w.kafka.Produce(w, "t", 2<<20)
		var most int64
		var said string
		for range 200 {
			time.Sleep(time.Second)
			most = max(most, w.fullestVolume(3))
			if s := w.op("down").Status; s.Phase == v1beta1.OperationBackingOff {
				said = s.Summary.Message
			}
		}
		w.kafka.Produce(w, "t", 0)
		if most > 2<<30*9/10 || !strings.Contains(said, "of broker 3 would be") || !strings.Contains(said, "expand the volume") {
			w.Fatalf("a volume held %d MiB, and the status said %q\n%s", most>>20, said, w.describe())
		}
		if events := w.describe(); !strings.Contains(events, "event Warning BackingOff") {
			w.Errorf("no Event says so:\n%s", events)
		}
	})
}

func TestMoveThatGaveWayContinuesOnALargerVolume(t *testing.T) {
	inBubble(t, func(w *world) {
		w.useBuiltIn()
		w.kafka.SetBandwidth(5 << 19)
		w.resizeVolumes("2Gi")
		w.remove("down", allAtOnce)
		w.moving("down")
		w.kafka.Produce(w, "t", 2<<20)
		w.phase("down", v1beta1.OperationBackingOff, time.Minute)
		if replicas := w.replicas(); replicas[3] != 0 || !w.grant().IsFree() {
			w.Errorf("replicas %v, and the Lease %+v", replicas, w.grant())
		}
		w.kafka.Produce(w, "t", 0)
		time.Sleep(time.Minute) // the cancelled copies would still be on disk
		w.resizeVolumes("10Gi")
		w.phase("down", v1beta1.OperationSucceeded, 5*time.Minute)
		w.clean()
	})
}

func TestRatesAreLoweredRarely(t *testing.T) {
	withBothEngines(t, func(w *world) {
		w.kafka.SetBandwidth(1 << 20)
		w.remove("down", throttled, allAtOnce)
		w.moving("down")
		w.kafka.Produce(w, "t", 512<<10)
		time.Sleep(time.Minute)
		w.kafka.Produce(w, "t", 0)
		var rates []int
		for range 90 {
			rates = append(rates, w.followerRate())
			time.Sleep(time.Second)
		}
		if distinct := slices.Compact(slices.Clone(rates)); rates[25] != rates[0] || len(distinct) < 2 || len(distinct) > 4 {
			w.Errorf("the rates were %v", distinct)
		}
	})
}
