package lifecycle

import (
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/operation/internal/decision"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// This file compares Kafka with an operation's goal. Each function describes what it finds, and returns "" if all is well.

// whyGoalIsUnmet describes the first difference between Kafka and the operation's goal.
func whyGoalIsUnmet(f *decision.Facts) string {
	switch f.Spec().Type {
	case v1beta1.RemoveBrokers:
		return checkRemoval(f)
	case v1beta1.AddBrokers:
		return checkAddition(f)
	case v1beta1.DemoteBrokers:
		return checkDemotion(f)
	case v1beta1.RemoveDisks:
		return checkVolumes(f)
	case v1beta1.FixOfflineReplicas:
		return checkRecovery(f)
	case v1beta1.ChangeReplicationFactor:
		return checkReplication(f)
	}
	return ""
}

// checkRemoval looks for replicas, leaderless partitions included, and for reassignments that name the brokers.
func checkRemoval(f *decision.Facts) string {
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		for _, id := range f.Spec().Brokers {
			if slices.Contains(p.Replicas, id) || p.Leader == id {
				return fmt.Sprintf("broker %d still has a replica of %s-%d", id, p.Topic, p.Partition)
			}
		}
	}
	for i := range f.Kafka.Reassignments {
		r := &f.Kafka.Reassignments[i]
		for _, id := range f.Spec().Brokers {
			if slices.Contains(r.Replicas, id) {
				return fmt.Sprintf("%s, which is on broker %d, is being reassigned", r, id)
			}
		}
	}
	return ""
}

func checkAddition(f *decision.Facts) string {
	if i := slices.IndexFunc(f.Spec().Brokers, f.IsDown); i >= 0 {
		return fmt.Sprintf("broker %d is not running", f.Spec().Brokers[i])
	}
	return ""
}

// checkDemotion looks for a partition that another broker could lead.
func checkDemotion(f *decision.Facts) string {
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		another := slices.ContainsFunc(p.ISR, func(id int32) bool { return !slices.Contains(f.Spec().Brokers, id) })
		if slices.Contains(f.Spec().Brokers, p.Leader) && another && len(p.ISR) == len(p.Replicas) {
			return fmt.Sprintf("broker %d still leads %s-%d", p.Leader, p.Topic, p.Partition)
		}
	}
	return ""
}

// checkVolumes looks for current and future replicas on the volumes. A volume with an error cannot be verified.
func checkVolumes(f *decision.Facts) string {
	for _, volumes := range f.Spec().Volumes {
		dirs, read := f.LogDirs[volumes.Broker]
		if !read {
			return fmt.Sprintf("broker %d does not report its log directories: %v", volumes.Broker, f.LogDirsError)
		}
		for _, name := range volumes.Names {
			if missing := checkVolume(volumes.Broker, name, dirs); missing != "" {
				return missing
			}
		}
	}
	return ""
}

func checkVolume(broker int32, name string, dirs []kafka.LogDir) string {
	i := slices.IndexFunc(dirs, func(d kafka.LogDir) bool { return d.Path == cluster.LogDir(name) })
	switch {
	case i < 0:
		return "" // the broker runs without it already
	case dirs[i].Err != nil:
		return fmt.Sprintf("broker %d cannot list the replicas on volume %s: %v", broker, name, dirs[i].Err)
	case dirs[i].Replicas > 0:
		return fmt.Sprintf("broker %d still has %d replicas on volume %s", broker, dirs[i].Replicas, name)
	}
	return ""
}

// checkRecovery reports leaderless partitions last: they cannot be copied, and recover only with their volume.
func checkRecovery(f *decision.Facts) string {
	missing := ""
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		lost := slices.IndexFunc(p.Offline, func(id int32) bool { return !f.YieldsTo(id) })
		if lost < 0 {
			continue
		}
		if p.Leader >= 0 {
			return fmt.Sprintf("the replica of %s-%d on broker %d is offline", p.Topic, p.Partition, p.Offline[lost])
		}
		missing = whereOnlyCopyIs(f, p)
	}
	return missing
}

// whereOnlyCopyIs names the broker that a leaderless partition is waiting for. The other replicas lack records, so the user must
// recover this broker rather than one of them.
func whereOnlyCopyIs(f *decision.Facts, p *kafka.Partition) string {
	complete := p.ISR // this component does not read the eligible leader replicas
	if len(complete) == 0 {
		complete = p.Offline
	}
	switch {
	case len(complete) > 1:
		return fmt.Sprintf("%s-%d has no leader, and its replicas on brokers %v are offline: any of them may be the only complete copy", p.Topic, p.Partition, complete)
	case !f.Kafka.Serves(complete[0]):
		return fmt.Sprintf("the only copy of %s-%d is on broker %d, which is not running", p.Topic, p.Partition, complete[0])
	}
	return fmt.Sprintf("the only copy of %s-%d is on a failed volume of broker %d", p.Topic, p.Partition, complete[0])
}

func checkReplication(f *decision.Facts) string {
	isNamed, factor := f.NamedTopics(), int(f.Spec().Topics.ReplicationFactor)
	if p := f.Partition(func(p *kafka.Partition) bool { return len(p.Replicas) != factor && isNamed(p.Topic) }); p != nil {
		return fmt.Sprintf("%s-%d has %d replicas", p.Topic, p.Partition, len(p.Replicas))
	}
	return ""
}

// whyNotAsPlanned describes a partition that is not where the proposal puts it.
func whyNotAsPlanned(f *decision.Facts) string {
	switch kind, hasMoves := f.Spec().Type, f.Record != nil && len(f.Record.Moves) > 0; {
	case !hasMoves && (kind == v1beta1.RemoveDisks || kind == v1beta1.RemoveBrokers || kind == v1beta1.FixOfflineReplicas):
		return "" // whyGoalIsUnmet proves these
	case !hasMoves, kind == v1beta1.RebalanceDisks:
		return "it is not known how much of the proposal was executed"
	}
	wanted := decision.Targets(f.Record.Moves)
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		target, planned := wanted[decision.NameOf(p)]
		if planned && !decision.SameSet(target, p.Replicas) {
			return fmt.Sprintf("%s-%d is on %v, and the proposal moves it to %v", p.Topic, p.Partition, p.Replicas, target)
		}
	}
	return ""
}

// describeStayingLeaders says which partitions the brokers still lead after a successful demotion, and why.
func describeStayingLeaders(f *decision.Facts) string {
	if f.Spec().Type != v1beta1.DemoteBrokers {
		return ""
	}
	isOther := func(id int32) bool { return !slices.Contains(f.Spec().Brokers, id) }
	var behind, alone []*kafka.Partition
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		if isOther(p.Leader) {
			continue
		}
		if slices.ContainsFunc(p.Replicas, isOther) {
			behind = append(behind, p)
		} else {
			alone = append(alone, p)
		}
	}
	var why []string
	if len(behind) > 0 {
		why = append(why, fmt.Sprintf("%d with replicas out of sync, such as %s-%d (demote again when they are in sync)", len(behind), behind[0].Topic, behind[0].Partition))
	}
	if len(alone) > 0 {
		why = append(why, fmt.Sprintf("%d without a replica on another broker, such as %s-%d", len(alone), alone[0].Topic, alone[0].Partition))
	}
	switch count := len(behind) + len(alone); count {
	case 0:
		return ""
	case 1:
		return "the demoted brokers still lead 1 partition: " + why[0]
	default:
		return fmt.Sprintf("the demoted brokers still lead %d partitions: %s", count, strings.Join(why, "; "))
	}
}
