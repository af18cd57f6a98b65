package rebalancer

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/placement"
)

// Move is everything that a proposal changes about one partition. Proposals of Cruise Control have only Old and New.
type Move struct {
	kafka.TopicPartition
	// Old and New are its replicas, the preferred leader first.
	Old, New []int32
	// Dirs are log directories by broker: where a new replica is created, or where an existing one moves to.
	Dirs map[int32]string
	// Bytes is the size of one replica when the proposal was made.
	Bytes int64
	// Elect makes the preferred replica the leader afterwards.
	Elect bool
}

// Added returns the brokers that get a replica.
func (m *Move) Added() []int32 { return compare.Without(m.New, m.Old) }

// changesBrokers is false for a move that only changes the order of replicas, the leader or log directories.
func (m *Move) changesBrokers() bool { return !sameSet(m.Old, m.New) }

// changesLeader is also true for a move that only reorders replicas, which decides who leads after the next election.
func (m *Move) changesLeader() bool {
	onlyReorders := !m.changesBrokers() && !slices.Equal(m.Old, m.New)
	return m.Elect || onlyReorders
}

// diskMoves are the brokers whose replica moves to another log directory.
func (m *Move) diskMoves() []int32 {
	return compare.Without(slices.Sorted(maps.Keys(m.Dirs)), m.Added())
}

func sameSet(a, b []int32) bool { return len(a) == len(b) && len(compare.Without(a, b)) == 0 }

// Proposal is what an operation would move.
type Proposal struct {
	Hash string
	// Moves are sorted by partition.
	Moves []Move
	// Unmet are the goals that stay violated.
	Unmet []string
}

// Status is the proposal as the status of an operation shows it.
func (p Proposal) Status() *v1beta1.OperationProposal {
	status := &v1beta1.OperationProposal{Hash: p.Hash, ViolatedGoals: p.Unmet}
	for i := range p.Moves {
		m := &p.Moves[i]
		disks := len(m.diskMoves())
		status.DataToMove += m.Bytes * int64(len(m.Added()))
		status.IntraBrokerReplicaMovements += int32(disks)
		status.IntraBrokerDataToMove += m.Bytes * int64(disks)
		if m.changesBrokers() {
			status.ReplicaMovements++
		}
		if m.changesLeader() {
			status.LeaderMovements++
		}
	}
	return status
}

// Request is what an operation asks for.
type Request struct {
	Spec *v1beta1.CruiseControlOperationSpec
	// IsNamed reports whether spec.topics names a topic.
	IsNamed func(topic string) bool
	// MayBeGone means that the brokers, volumes and topics of the spec are known to have existed. A missing one is then no typo, and
	// needs no work.
	MayBeGone bool
	// IsUrgent accepts a proposal that places only some of the replicas, as FixOfflineReplicas always does.
	IsUrgent bool
}

// Check refuses a spec that this engine cannot run in any cluster.
func Check(spec *v1beta1.CruiseControlOperationSpec) error {
	if len(spec.Goals) > 0 {
		return invalid("goals need Cruise Control: create the operation without goals, or set spec.cruiseControl in the KafkaCluster")
	}
	_, err := excluded(spec)
	return err
}

func invalid(format string, args ...any) error {
	return &placement.Refusal{Reason: placement.InvalidTask, Message: fmt.Sprintf(format, args...)}
}

func excluded(spec *v1beta1.CruiseControlOperationSpec) (func(string) bool, error) {
	if spec.ExcludedTopics == "" {
		return nil, nil
	}
	pattern, err := regexp.Compile(spec.ExcludedTopics)
	if err != nil {
		return nil, invalid("excludedTopics is invalid (%v): create the operation with a regular expression in RE2 syntax, such as logs-.*", err)
	}
	pattern.Longest()
	return func(topic string) bool { return pattern.FindString(topic) == topic }, nil
}

// Propose plans an operation. Its error is a *placement.Refusal.
func Propose(f Facts, r Request) (Proposal, error) {
	task, err := r.task(f)
	if err != nil || r.isObsolete(task) {
		return proposalOf(placement.Plan{}, placement.Cluster{}), err
	}
	model := f.model()
	if task.Type == placement.AddBrokers || task.Type == placement.Rebalance {
		if err := f.checkInSync(); err != nil {
			return Proposal{}, err
		}
		f.pinUnwritable(model)
	}
	plan, err := placement.Make(model, task)
	mayBePartial := task.Type == placement.FixOfflineReplicas || r.IsUrgent
	if err != nil && mayBePartial { // a topic that needs every broker must not block the recovery of others
		task.BestEffort = true
		if partial, _ := placement.Make(model, task); !partial.IsEmpty() {
			plan, err = partial, nil
		}
	}
	if err == nil {
		plan.DiskMoves, err = f.possibleDiskMoves(plan.DiskMoves)
	}
	if task.Type == placement.AddBrokers || task.Type == placement.Rebalance {
		plan.Unmet = append(plan.Unmet, placement.UnevenRacks(model)...)
	}
	return proposalOf(plan, model), err
}

func unavailable(format string, args ...any) error {
	return &placement.Refusal{Reason: placement.BrokerUnavailable, Message: fmt.Sprintf(format, args...)}
}

// checkInSync waits while brokers catch up with more than a few partitions. The planner does not move those for balance, so a plan
// made just after a broker has returned would leave a new broker empty.
func (f Facts) checkInSync() error {
	var example replica
	lagging := 0
	for i := range f.Kafka.Partitions {
		p := &f.Kafka.Partitions[i]
		isBehind := func(id int32) bool {
			return !slices.Contains(p.ISR, id) && !slices.Contains(p.Offline, id) && f.Kafka.Serves(id)
		}
		if j := slices.IndexFunc(p.Replicas, isBehind); j >= 0 && p.Leader >= 0 {
			example, lagging = replica{nameOf(p), p.Replicas[j]}, lagging+1
		}
	}
	if float64(lagging) <= placement.Tolerance*float64(len(f.Kafka.Partitions)) {
		return nil
	}
	return unavailable("waiting for replicas to rejoin the ISR, such as %s on broker %d", example.TopicPartition, example.broker)
}

// possibleDiskMoves leaves out the brokers with a failed volume, where Kafka starts no move between log directories
// (LogManager.getOrCreateLog). If only those are left, the operation waits.
func (f Facts) possibleDiskMoves(moves []placement.DiskMove) ([]placement.DiskMove, error) {
	possible := slices.DeleteFunc(slices.Clone(moves), func(m placement.DiskMove) bool {
		return slices.ContainsFunc(f.LogDirs[m.Broker], func(dir kafka.LogDir) bool { return dir.Err != nil })
	})
	if len(possible) == 0 && len(moves) > 0 {
		return nil, unavailable("broker %d cannot move replicas between volumes while one has failed: repair it and restart the broker, or remove it from the spec", moves[0].Broker)
	}
	return possible, nil
}

func (r Request) task(f Facts) (task placement.Task, err error) {
	task = placement.Task{
		Type: placement.Type(r.Spec.Type), Brokers: slices.Clone(r.Spec.Brokers), Destinations: r.Spec.DestinationBrokers,
		Dirs: map[int32][]string{}, ReplicationFactors: map[string]int{},
	}
	if r.MayBeGone {
		task.Brokers = slices.DeleteFunc(task.Brokers, func(id int32) bool { return !f.Knows(id) })
	}
	for _, volumes := range r.Spec.Volumes {
		for _, name := range volumes.Names {
			if path := cluster.LogDir(name); !r.MayBeGone || f.dir(volumes.Broker, path) != nil {
				task.Dirs[volumes.Broker] = append(task.Dirs[volumes.Broker], path)
			}
		}
	}
	if topics := r.Spec.Topics; topics != nil {
		for i := range f.Kafka.Partitions {
			if p := &f.Kafka.Partitions[i]; p.Partition == 0 && r.IsNamed(p.Topic) {
				task.ReplicationFactors[p.Topic] = int(topics.ReplicationFactor)
			}
		}
		if len(task.ReplicationFactors) == 0 && !r.MayBeGone {
			return task, invalid("no topic matches topics.names: create the operation with the name of an existing topic")
		}
	}
	task.Excluded, err = excluded(r.Spec)
	return task, err
}

// isObsolete reports whether everything that the spec names is gone.
func (r Request) isObsolete(task placement.Task) bool {
	namesAny := len(r.Spec.Brokers) > 0 || len(r.Spec.Volumes) > 0 || r.Spec.Topics != nil
	return namesAny && len(task.Brokers)+len(task.Dirs)+len(task.ReplicationFactors) == 0
}

// dir is nil if the broker does not report it.
func (f Facts) dir(id int32, path string) *kafka.LogDir {
	if i := slices.IndexFunc(f.LogDirs[id], func(dir kafka.LogDir) bool { return dir.Path == path }); i >= 0 {
		return &f.LogDirs[id][i]
	}
	return nil
}

// proposalOf merges what a plan does with each partition into one Move.
func proposalOf(plan placement.Plan, model placement.Cluster) Proposal {
	changed := map[placement.TopicPartition]*Move{}
	move := func(tp placement.TopicPartition) *Move {
		if changed[tp] == nil {
			changed[tp] = &Move{TopicPartition: kafka.TopicPartition(tp), Dirs: map[int32]string{}}
		}
		return changed[tp]
	}
	for _, m := range plan.Moves {
		move(m.TopicPartition).New = m.To
		for _, added := range m.Added {
			if added.Dir != "" {
				move(m.TopicPartition).Dirs[added.Broker] = added.Dir
			}
		}
	}
	for _, m := range plan.DiskMoves {
		move(m.TopicPartition).Dirs[m.Broker] = m.To
	}
	for _, election := range plan.Elections {
		move(election.TopicPartition).Elect = true
	}
	proposal := Proposal{Unmet: goalsOf(plan.Unmet)}
	for _, p := range model.Partitions {
		if m := changed[p.TopicPartition]; m != nil {
			for _, r := range p.Replicas {
				m.Old = append(m.Old, r.Broker)
			}
			if m.Bytes = p.Bytes; m.New == nil {
				m.New = m.Old
			}
			proposal.Moves = append(proposal.Moves, *m)
		}
	}
	proposal.Hash = proposal.hash()
	return proposal
}

// An approved proposal may grow by a tenth, and by a little in any case: producers keep writing while a user reads it.
const (
	growthFactor = 1.1
	growthBytes  = 1 << 20
)

// hash covers the moves, and their size in steps as large as the allowed growth.
func (p Proposal) hash() string {
	h, status := sha256.New(), p.Status()
	size := float64(status.DataToMove+status.IntraBrokerDataToMove) + growthBytes/(growthFactor-1)
	fmt.Fprintln(h, v1beta1.EngineBuiltIn, int(math.Log(size)/math.Log(growthFactor)))
	for _, m := range p.Moves {
		fmt.Fprintln(h, m.TopicPartition, m.New, m.Dirs, m.Elect)
	}
	return hex.EncodeToString(h.Sum(nil))
}
