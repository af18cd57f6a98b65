package alerts

import (
	"math"
	"slices"
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

func newWorldWithRacks(t *testing.T) *world {
	w := newWorld(t)
	w.racks = map[int32]string{100: "a", 101: "b", 102: "c"}
	w.edit("rackAwareness: {}, alerts: {upScale: {perRack: true, maxBrokers: 9}}")
	return w
}

// addGroup adds a group like the existing brokers.
func (w *world) addGroup(name string, ids ...int32) {
	kc := w.Cluster(orders)
	group := kc.Spec.NodeGroups[1]
	group.Name, group.IDs = name, ids
	kc.Spec.NodeGroups = append(kc.Spec.NodeGroups, group)
	w.Must(w.Client.Update(w, kc))
	w.settle()
}

func TestPerRackUpScale(t *testing.T) {
	edit := func(spec string) func(*world) { return func(w *world) { w.edit(spec) } }
	for name, test := range map[string]struct {
		given func(*world)
		want  string
		added int
	}{
		"three racks":  {func(*world) {}, "add brokers 103 to 105: InEffect", 3},
		"no racks":     {func(w *world) { w.racks = nil }, "add broker 103: InEffect", 1},
		"disabled":     {edit("alerts: {upScale: {perRack: false}}"), "add broker 103: InEffect", 1},
		"capped":       {edit("alerts: {upScale: {maxBrokers: 5}}"), "add brokers 103 to 104: InEffect", 2},
		"at the limit": {edit("alerts: {upScale: {maxBrokers: 3}}"), "Refused: spec.alerts.upScale.maxBrokers is 3", 0},
		"other group":  {func(w *world) { w.racks[104] = "d"; w.addGroup("other", 104) }, "add brokers 105 to 107: InEffect", 3},
		"empty group":  {func(w *world) { w.addGroup("extra"); w.edit("alerts: {upScale: {group: extra}}") }, "add brokers 103 to 105: InEffect", 3},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldWithRacks(t)
			test.given(w)
			w.after(time.Hour)
			before := len(cluster.Brokers(w.adjusted()))
			w.require(w.send(w.overload()), test.want)
			if added := len(cluster.Brokers(w.adjusted())) - before; added != test.added {
				t.Errorf("added %d brokers, want %d", added, test.added)
			}
		})
	}
}

func TestPerRackAdjustmentLastsUntilEachBrokerIsInTheSpecOrRemoved(t *testing.T) {
	w := newWorldWithRacks(t)
	w.down = 105
	a := w.send(w.overload())
	w.after(time.Hour)
	w.require(a, "node 105 is failed")
	w.down = 0
	w.setBrokers(100, 101, 102, 103)
	w.after(time.Hour)
	w.requireBrokers(100, 101, 102, 103, 104, 105)
	w.send(w.alert(onCluster+", brokerId: '105'", "command: downScale"))
	w.after(48 * time.Hour)
	w.requireBrokers(100, 101, 102, 103, 104)
	w.setBrokers(100, 101, 102, 103, 104)
	w.after(48 * time.Hour)
	w.requireBrokers(100, 101, 102, 103, 104)
	w.requireAdjustments(0)
}

func TestPerRackProposalIsRefusedOnceDisabled(t *testing.T) {
	w := newWorldWithRacks(t)
	w.edit("alerts: {mode: Manual}")
	a := w.send(w.overload())
	w.edit("alerts: {mode: Automatic, upScale: {perRack: false}}")
	w.require(a, "Refused: spec.alerts.upScale.perRack is not set")
}

func TestPerRackAdjustmentWithAnUnusableID(t *testing.T) {
	w := newWorldWithRacks(t)
	a, kc := w.adjustmentOf(w.send(w.overload())), w.Cluster(orders)
	require := func(want ...int32) {
		t.Helper()
		adjusted, misfits := cluster.Adjust(kc, []*v1beta1.KafkaAdjustment{a})
		if got := cluster.Brokers(adjusted); !slices.Equal(got, want) || misfits[a.Name] == nil {
			t.Errorf("got brokers %v and error %v, want %v and an error", got, misfits[a.Name], want)
		}
	}
	kc.Spec.NodeGroups[0].IDs = []int32{0, 104}
	require(100, 101, 102, 103, 105) // these two hold data
	delete(a.Annotations, v1beta1.AnnotationInEffectSince)
	require(100, 101, 102)
	a.Spec.AddNode.Node = math.MaxInt32
	require(100, 101, 102)
}
