package machine

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// verifying asks Kafka whether the operation has reached its aim. A task that Cruise Control has completed proves nothing.
func (m *machine) verifying() {
	if m.cancelled() {
		if !m.cleansAgain() {
			m.endCancelled()
		}
		return
	}
	if m.Kafka == nil {
		m.waitForKafka()
		return
	}
	if m.spec().Type == v1beta1.RemoveDisks && m.stranger() >= 0 {
		m.again(v1beta1.OperationQueued, m.Now) // where it waits for its broker, and nobody waits for it
		return
	}
	if m.spec().Type == v1beta1.RemoveDisks && m.LogDirsError != nil && m.Now.Sub(m.status.ChangedAt.Time) < logDirsTime {
		m.wait(whileBusy, "reading log directories: %v", m.LogDirsError)
		return
	}
	missing := m.missing()
	if missing == "" && m.isUncertain() {
		missing = m.notAsPlanned()
	}
	if missing == "" {
		m.verified()
		return
	}
	m.no(v1beta1.ConditionVerified, "NotMet", "%s", missing)
	switch {
	case m.cleansAgain():
	case m.uncopyable() != nil:
		m.again(v1beta1.OperationQueued, m.Now) // where it waits for a leader
	case m.spec().Type == v1beta1.FixOfflineReplicas && m.task().Outcome == outcomeNothingToDo:
		m.foundNothingToRepair(missing)
	default:
		m.retry(missing)
	}
}

// foundNothingToRepair is for offline replicas that Cruise Control denies: it leaves out partitions without a leader. One with several
// replicas may get a leader again and need the repair then. A single replica never does.
func (m *machine) foundNothingToRepair(missing string) {
	m.task().ErrorMessage = missing
	if m.partition(func(p *kafka.Partition) bool { return len(p.Offline) > 0 && len(p.Replicas) > 1 }) != nil {
		m.tryAgain(missing)
		return
	}
	m.end(v1beta1.OperationFailed, stopHopeless, "%s", missing)
}

// cleansAgain is for an attempt that Cruise Control has completed, and that does not end the operation well. It has to forget the brokers
// now: there may be no other attempt.
func (m *machine) cleansAgain() bool {
	if m.task().Outcome != outcomeCompleted || !m.excludesBrokers() {
		return false
	}
	m.over(outcomeIncomplete, nil)
	return true
}

func (m *machine) verified() {
	reason := "Verified"
	if m.task().Outcome == outcomeRestarted {
		reason = "VerifiedAfterRestart"
	}
	m.yes(v1beta1.ConditionVerified, reason, "Kafka confirms the result")
	if p := m.status.Progress; p != nil {
		p.Percent, p.DataMoved, p.ETASeconds = 100, p.DataTotal, nil
	}
	message := "done"
	if p := m.status.Progress; p != nil && p.DataTotal > 0 {
		message = fmt.Sprintf("done: %s moved", dataSize(p.DataTotal))
	}
	if m.task().Outcome == outcomeNothingToDo && (!m.isBuiltIn() || len(m.status.History) == 0) {
		message = "there was nothing to do"
	}
	if staying := m.leadersThatStay(); staying != "" {
		reason, message = "LeadersStay", staying
		m.yes(v1beta1.ConditionVerified, reason, "%s", message)
	}
	m.end(v1beta1.OperationSucceeded, reason, "%s", message)
}

// leadersThatStay says what the brokers still lead after a demotion that is verified, and why; empty if nothing.
func (m *machine) leadersThatStay() string {
	if m.spec().Type != v1beta1.DemoteBrokers {
		return ""
	}
	isOther := func(id int32) bool { return !slices.Contains(m.spec().Brokers, id) }
	var behind, alone []*kafka.Partition
	for i := range m.Kafka.Partitions {
		switch p := &m.Kafka.Partitions[i]; {
		case isOther(p.Leader):
		case slices.ContainsFunc(p.Replicas, isOther):
			behind = append(behind, p)
		default:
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

// isUncertain tells whether the attempt did not come to its end, as far as is known.
func (m *machine) isUncertain() bool {
	switch m.task().Outcome {
	case outcomeCompleted, outcomeNothingToDo:
		return false
	}
	return true
}

// missing is what is not yet as it was wanted; empty if all of it is.
func (m *machine) missing() string {
	switch m.spec().Type {
	case v1beta1.RemoveBrokers:
		return m.missingOfRemoval()
	case v1beta1.AddBrokers:
		return m.missingOfAddition()
	case v1beta1.DemoteBrokers:
		return m.missingOfDemotion()
	case v1beta1.RemoveDisks:
		return m.missingOfVolumes()
	case v1beta1.FixOfflineReplicas:
		return m.missingOfRepair()
	case v1beta1.ChangeReplicationFactor:
		return m.missingOfReplication()
	}
	return ""
}

// missingOfRemoval looks for replicas, leaderless partitions included, and for reassignments that name the brokers.
func (m *machine) missingOfRemoval() string {
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		for _, id := range m.spec().Brokers {
			if slices.Contains(p.Replicas, id) || p.Leader == id {
				return fmt.Sprintf("broker %d still has a replica of %s-%d", id, p.Topic, p.Partition)
			}
		}
	}
	for i := range m.Kafka.Reassignments {
		r := &m.Kafka.Reassignments[i]
		for _, id := range m.spec().Brokers {
			if slices.Contains(r.Replicas, id) {
				return fmt.Sprintf("%s, which is on broker %d, is being reassigned", r, id)
			}
		}
	}
	return ""
}

func (m *machine) missingOfAddition() string {
	for _, id := range m.spec().Brokers {
		if !m.Kafka.Serves(id) {
			return fmt.Sprintf("broker %d is not running", id)
		}
	}
	return ""
}

// missingOfDemotion looks for leadership that could be somewhere else.
func (m *machine) missingOfDemotion() string {
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		another := slices.ContainsFunc(p.ISR, func(id int32) bool { return !slices.Contains(m.spec().Brokers, id) })
		if slices.Contains(m.spec().Brokers, p.Leader) && another && len(p.ISR) == len(p.Replicas) {
			return fmt.Sprintf("broker %d still leads %s-%d", p.Leader, p.Topic, p.Partition)
		}
	}
	return ""
}

// missingOfVolumes looks for replicas on the volumes, current and future ones. Of a volume with an error nothing is known.
func (m *machine) missingOfVolumes() string {
	for _, volumes := range m.spec().Volumes {
		dirs, read := m.LogDirs[volumes.Broker]
		if !read {
			return fmt.Sprintf("broker %d does not say what is on its volumes: %v", volumes.Broker, m.LogDirsError)
		}
		for _, name := range volumes.Names {
			if missing := missingOfVolume(volumes.Broker, name, dirs); missing != "" {
				return missing
			}
		}
	}
	return ""
}

func missingOfVolume(broker int32, name string, dirs []kafka.LogDir) string {
	i := slices.IndexFunc(dirs, func(d kafka.LogDir) bool { return d.Path == cluster.LogDir(name) })
	switch {
	case i < 0:
		return "" // the broker runs without it already
	case dirs[i].Err != nil:
		return fmt.Sprintf("broker %d cannot say what is on volume %s: %v", broker, name, dirs[i].Err)
	case dirs[i].Replicas > 0:
		return fmt.Sprintf("broker %d still has %d replicas on volume %s", broker, dirs[i].Replicas, name)
	}
	return ""
}

// missingOfRepair names a partition without a leader last: nobody can copy it, and it comes back with its volume or never.
func (m *machine) missingOfRepair() string {
	missing := ""
	for i := range m.Kafka.Partitions {
		switch p := &m.Kafka.Partitions[i]; {
		case len(p.Offline) == 0:
		case p.Leader >= 0:
			return fmt.Sprintf("the replica of %s-%d on broker %d is offline", p.Topic, p.Partition, p.Offline[0])
		default:
			missing = m.whereOnlyCopyIs(p)
		}
	}
	return missing
}

// whereOnlyCopyIs names the broker that a partition without a leader waits for. The others lack records: a person must not repair one of
// them and give this one up.
func (m *machine) whereOnlyCopyIs(p *kafka.Partition) string {
	complete := p.ISR // this program does not know the eligible replicas
	if len(complete) == 0 {
		complete = p.Offline
	}
	switch {
	case len(complete) > 1:
		return fmt.Sprintf("%s-%d has no leader, and its replicas on brokers %v are offline: any of them may be the only complete copy", p.Topic, p.Partition, complete)
	case !m.Kafka.Serves(complete[0]):
		return fmt.Sprintf("the only copy of %s-%d is on broker %d, which is not running", p.Topic, p.Partition, complete[0])
	}
	return fmt.Sprintf("the only copy of %s-%d is on a volume of broker %d that has failed", p.Topic, p.Partition, complete[0])
}

func (m *machine) missingOfReplication() string {
	isNamed := m.namedTopics()
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		if len(p.Replicas) != int(m.spec().Topics.ReplicationFactor) && isNamed(p.Topic) {
			return fmt.Sprintf("%s-%d has %d replicas", p.Topic, p.Partition, len(p.Replicas))
		}
	}
	return ""
}

// namedTopics tells which topics are to have another number of replicas.
func (m *machine) namedTopics() func(topic string) bool {
	return regexp.MustCompile("^(?:" + TopicPattern(m.spec().Topics.Names) + ")$").MatchString
}

// TopicPattern is a regular expression for names of topics, in which * stands for any characters. The topics of Kafka itself
// begin with __, and only names that begin so too mean them: whoever wants one replica of everything does not want one of
// __transaction_state. Names contain no character that Go and Java quote differently.
func TopicPattern(names []string) string {
	patterns := make([]string, len(names))
	for i, name := range names {
		switch {
		case strings.HasPrefix(name, "*"):
			patterns[i] = `(?:_?|_?[^_].*)` + anyCharacters(name[1:])
		case strings.HasPrefix(name, "_*"):
			patterns[i] = `_(?:[^_].*)?` + anyCharacters(name[2:])
		default:
			patterns[i] = anyCharacters(name)
		}
	}
	return strings.Join(patterns, "|")
}

func anyCharacters(name string) string { return strings.ReplaceAll(regexp.QuoteMeta(name), `\*`, ".*") }

// notAsPlanned is a partition that is not where the plan wanted it.
func (m *machine) notAsPlanned() string {
	if m.Record == nil || len(m.Record.Moves) == 0 {
		switch m.spec().Type {
		case v1beta1.RemoveDisks, v1beta1.RemoveBrokers, v1beta1.FixOfflineReplicas:
			return "" // Kafka has confirmed it
		}
		return "it is not known how much of the proposal was executed"
	}
	if m.spec().Type == v1beta1.RebalanceDisks {
		return "it is not known how much of the proposal was executed"
	}
	wanted := targets(m.Record.Moves)
	for i := range m.Kafka.Partitions {
		p := &m.Kafka.Partitions[i]
		target, planned := wanted[kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}]
		if planned && !sameSet(target, p.Replicas) {
			return fmt.Sprintf("%s-%d is on %v, and the proposal moves it to %v", p.Topic, p.Partition, p.Replicas, target)
		}
	}
	return ""
}
