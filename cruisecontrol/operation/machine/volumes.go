package machine

import (
	"maps"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// awaitsVolumes holds back a rebalance until all volumes of its destinations work. Cruise Control still counts the room of a failed volume,
// and would overfill the others of that broker. The brokers list all their replicas in the answer, so they are asked only just before a plan.
func (m *machine) awaitsVolumes() bool {
	if m.spec().Type != v1beta1.Rebalance || m.spec().DryRun {
		return false
	}
	switch a, ok := answered[ReadLogDirs](m); {
	case !ok:
		m.do(ReadLogDirs{slices.DeleteFunc(m.destinations(), func(id int32) bool { return !m.Kafka.Serves(id) })})
	case m.awaitsRepair(a):
		m.no(v1beta1.ConditionSettled, "VolumeFailed", "%s", m.message)
		m.stepAside(repairPause)
	case a.Err != nil:
		m.say("waiting until all brokers say that their volumes work: %v", a.Err)
		m.no(v1beta1.ConditionSettled, "VolumesUnknown", "%s", m.message)
		m.stepAside(whileWaiting)
	default:
		return false
	}
	return true
}

// awaitsRepair tells whether a broker reports a failed volume.
func (m *machine) awaitsRepair(a Answer) bool {
	for _, id := range slices.Sorted(maps.Keys(a.LogDirs)) {
		for _, dir := range a.LogDirs[id] {
			if dir.Err != nil {
				m.say("the volume with %s has failed on broker %d: repair it and restart the broker, or remove the volume from the spec", dir.Path, id)
				return true
			}
		}
	}
	return false
}
