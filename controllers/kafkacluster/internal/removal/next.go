package removal

import "fmt"

// Next returns the next step of a node's removal. Restoring the node in the spec before its Pod is deleted undoes
// everything. Each step rechecks all earlier conditions, so a stopped node runs again if a replica is assigned to it.
//
// A running broker is empty if DescribeLogDirs reports no replicas and the metadata assigns it none. Both are needed:
// the metadata omits future replicas, and log directories omit newly assigned ones.
//
// For a broker that cannot run or has no Pod, whoever deleted it, the metadata alone decides. Kafka must have fenced
// the broker first, since it may be running where Kubernetes cannot see it. Any unassigned replica left on its volumes
// is one that Kafka itself would delete at the next start.
func Next(f Facts) Step {
	// Roles come from labels, which users can edit, so Kafka's view counts too.
	f.Broker, f.Controller = f.Broker || f.Registered || f.Replicas > 0, f.Controller || f.Voter
	if step, waits := voterStep(f); waits {
		return step
	}
	if f.Broker {
		if step, waits := replicaStep(f); waits {
			return step
		}
	}
	switch {
	case f.PodTerminating:
		return Step{Action: Wait, Code: CodeStopping, Message: fmt.Sprintf("node %d is stopping", f.ID)}
	case f.PodExists:
		return Step{Action: DeletePod, Code: CodeEmpty}
	case f.PVCsExist && !f.Emptied:
		return Step{Action: Release, Code: CodeEmpty}
	case f.PVCsExist && !f.KafkaKnown:
		return Step{Action: Wait, Code: CodeKafkaUnreachable, Message: fmt.Sprintf("the volumes of node %d stay until Kafka is reachable", f.ID)}
	case f.Registered && !f.Fenced:
		return Step{Action: Wait, Code: CodeNotFenced, Message: fmt.Sprintf("broker %d has stopped, but Kafka has not fenced it yet", f.ID)}
	case f.Registered:
		return Step{Action: Unregister, Code: CodeEmpty}
	case f.PVCsExist:
		return Step{Action: DeletePVCs, Code: CodeEmpty}
	}
	return Step{Action: Done, Code: CodeEmpty}
}

// voterStep keeps a controller while it is, or may be, a voter.
func voterStep(f Facts) (step Step, waits bool) {
	switch {
	case !f.Controller:
		return Step{}, false
	case !f.QuorumKnown:
		return f.keep(CodeQuorumUnknown, "controller %d stays until the metadata quorum is reachable", f.ID), true
	case f.Voter:
		return f.keep(CodeVoter, "controller %d stays until it has left the metadata quorum", f.ID), true
	}
	return Step{}, false
}

// replicaStep keeps a broker while it has, or may have, replicas.
func replicaStep(f Facts) (step Step, waits bool) {
	switch {
	case !f.KafkaKnown:
		return f.keep(CodeKafkaUnreachable, "broker %d stays until Kafka is reachable and reports it empty", f.ID), true
	case f.Replicas > 0:
		return f.keep(CodeReplicas, "broker %d stays until its replicas have moved to other brokers (%d left)", f.ID, f.Replicas), true
	case f.LogDirReplicas > 0:
		return f.keep(CodeReplicas, "broker %d stays until it has deleted the replicas in its log directories (%d left)", f.ID, f.LogDirReplicas), true
	case f.LastBroker && (f.PodExists || f.PVCsExist):
		return f.keep(CodeLastBroker, "broker %d stays, because it is the last broker of the cluster", f.ID), true
	case !f.PodExists || f.PodTerminating:
		return Step{}, false
	case !f.PodStopped && !f.LogDirsKnown:
		return f.keep(CodeLogDirsUnknown, "broker %d stays until it reports what is in its log directories", f.ID), true
	case f.PodStopped && f.Registered && !f.Fenced:
		return f.keep(CodeNotFenced, "broker %d cannot run, and stays until Kafka has fenced it", f.ID), true
	}
	return Step{}, false
}

// keep keeps the node running, unless it has neither a Pod nor a PVC: a new Pod would start on empty volumes.
func (f Facts) keep(code, format string, args ...any) Step {
	action := Keep
	if !f.PodExists && !f.PVCsExist {
		action = Wait
	}
	return Step{Action: action, Code: code, Message: fmt.Sprintf(format, args...)}
}
