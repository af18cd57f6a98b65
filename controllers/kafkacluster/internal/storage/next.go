package storage

import "fmt"

// Next returns the next step of a volume's removal. Restoring the volume in the spec before the restart undoes
// everything.
//
// A volume is empty if DescribeLogDirs reports no replicas on it, and every replica that the metadata assigns to the
// broker is in another log directory. Both are needed: the metadata does not say which volume holds a replica, and log
// directories omit newly assigned ones. Kafka has no safeguard here: it recreates the replicas of a dropped log
// directory, empty.
//
// An offline log directory reports no replicas, so it counts as empty once they have all been recreated elsewhere.
func Next(f Facts) Step {
	switch {
	case f.Unprovisioned && !f.Mounted:
		return Step{Action: DeletePVC, Code: CodeEmpty}
	case f.Unprovisioned:
		return f.step(LeaveOut, CodeRestart, "was never provisioned, and is removed after broker %d has been restarted without it", f.Broker)
	case f.Metadata:
		return f.keep(CodeMetadataLog, "stays, because it holds the metadata log of node %d: put it back into the spec, or replace the node by one with another id", f.Broker)
	case f.Emptied && f.Mounted:
		return f.step(Wait, CodeNotRunning, "is empty and is deleted when broker %d runs without it", f.Broker)
	case f.Emptied, !f.Mounted && f.isUnused():
		return f.delete()
	}
	if step, stays := f.stays(); stays {
		return step
	}
	return f.step(LeaveOut, CodeRestart, "is empty and is deleted after broker %d has been restarted without it", f.Broker)
}

// isUnused tells whether the broker runs without the volume and has all that it should have.
func (f Facts) isUnused() bool { return f.KafkaKnown && f.LogDirsKnown && !f.LogDir && f.Missing == 0 }

// delete is the last check before the PVC is deleted: the broker must be running without the volume, with all its replicas.
func (f Facts) delete() Step {
	switch {
	case !f.KafkaKnown:
		return f.step(Wait, CodeKafkaUnreachable, "is not deleted until Kafka is reachable for a final check")
	case !f.LogDirsKnown || f.LogDir:
		return f.step(Wait, CodeNotRunning, "is empty and is deleted when broker %d runs without it", f.Broker)
	case f.Missing > 0:
		return f.step(Wait, CodeReplicas, "is not deleted before broker %d has all its replicas on its other volumes (%d missing)", f.Broker, f.Missing)
	}
	return Step{Action: DeletePVC, Code: CodeEmpty}
}

// stays keeps the volume while it has, may have or could receive replicas.
func (f Facts) stays() (step Step, stays bool) {
	switch {
	case !f.KafkaKnown:
		return f.keep(CodeKafkaUnreachable, "stays until Kafka is reachable and reports it empty"), true
	case !f.LogDirsKnown:
		return f.keep(CodeLogDirsUnknown, "stays until broker %d reports what is in its log directories. If it has never run with this volume, and cannot, delete the PVC and the Pod", f.Broker), true
	case f.Mounted && !f.LogDir:
		return f.keep(CodeLogDirsUnknown, "stays until broker %d reports it among its log directories", f.Broker), true
	case f.Failed != "" && f.Missing > 0:
		return f.keep(CodeVolumeFailed, "has failed (%s), and stays until its replicas have been recreated elsewhere (%d left): a CruiseControlOperation of type FixOfflineReplicas does that", f.Failed, f.Missing), true
	case f.Failed != "":
		return Step{}, false
	case f.Replicas > 0:
		return f.keep(CodeReplicas, "stays until its replicas have moved to other volumes or brokers (%d left)", f.Replicas), true
	case f.Missing > 0:
		return f.keep(CodeReplicas, "is empty, and stays until broker %d has all its replicas on its other volumes (%d missing)", f.Broker, f.Missing), true
	case f.CanCordon && !f.Cordoned:
		return f.keep(CodeNotCordoned, "is empty, and stays until Kafka confirms that it places no new replicas there (cordoned.log.dirs)"), true
	}
	return Step{}, false
}

func (f Facts) keep(code, format string, args ...any) Step {
	return f.step(Keep, code, format, args...)
}

func (f Facts) step(action Action, code, format string, args ...any) Step {
	return Step{Action: action, Code: code, Message: fmt.Sprintf("volume %s "+format, append([]any{f.Volume}, args...)...)}
}
