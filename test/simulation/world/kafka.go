package world

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

// partitionName names a partition.
type partitionName = kafka.TopicPartition

// Kafka models a cluster's processes and disks. Comments say where each behavior was measured: in a scenario in test/simulation/model, in a
// test against real Kafka, or manually on Kafka 4.3.1.
type Kafka struct {
	*World
	// ID is the cluster id.
	ID string
	// Nodes are the latest processes, by id.
	Nodes      map[int32]*Node
	Partitions []*Partition
	Voters     []Voter
	// RefusedVoters counts the requests for new voters that were refused.
	RefusedVoters int
	// Leader is the active controller, -1 without one.
	Leader int32
	// CrashedAt is when a process that answered last ended by itself, or with its worker node.
	CrashedAt time.Time
	// Stray is called for a broker that runs, knows none of the controllers that do, and needs a new leader.
	Stray func(id int32)
	// Moving is called before Cruise Control gives a partition other replicas, and Assigning before a component does.
	Moving    func(p *Partition, target []int32)
	Assigning func(p *Partition, target []int32)
	// AssigningBy is Assigning with the name of the component.
	AssigningBy func(program string, p *Partition, target []int32)
	// Opening is called for each disk that a process starts on.
	Opening func(d *Disk)
	// MovingWithin is called before a component moves a replica to another log directory.
	MovingWithin func()
	// ReportsSizes makes replicas take up room on their disks. Cruise Control has sizes of its own.
	ReportsSizes bool
	// Cancelling is called before a component cancels a reassignment, and Unvoting before it removes a voter.
	Cancelling func(p *Partition)
	Unvoting   func(id int32)
	// Fencing is called before a component's heartbeat fences a broker.
	Fencing func(p *Program, id int32)
	// Traffic is what clients do, by topic.
	Traffic map[string]Traffic
	// Touching is called when a component changes a topic, and before it deletes one.
	Touching func(program, topic, how string)
	// UsersChangedLate is when a stale leader last changed users. Kafka cannot tell it from the current one.
	UsersChangedLate time.Time
	// Refusing is called when Kafka refuses a component something about a topic.
	Refusing func(program, topic string, why error)

	// watchers are told of changes of brokers and partitions, as by the metadata log.
	watchers []func()
	telling  bool
	probers  []*prober

	brokers map[int32]*broker
	// metadataVersion is the finalized level of metadata.version.
	metadataVersion int16
	// configs are dynamic properties by broker, and by kafka.ClusterWide.
	configs map[int32]map[string]string
	topics  map[string]map[string]string
	users   kafkafake.Users
	// forgets: brokers can lose all passwords when they start.
	forgets bool
	// topicIDs are new for each topic that is created.
	topicIDs map[string][16]byte
	created  int
	// initial are controllers that were formatted as initial voters.
	initial   map[int32]bool
	electing  bool
	electedAt time.Time
	epoch     int32
	// futures are the replicas that are moving to another log directory.
	futures map[futureKey]*future
	// copies is when replicas are copied again.
	copies time.Time
}

// Voter is a controller with the directory that votes (KIP-853).
type Voter struct {
	ID        int32
	Directory string
}

// broker is what the controllers know of a broker.
type broker struct {
	rack string
	// epoch counts its registrations.
	epoch  int64
	fenced bool
	// fencedAt is when it was last fenced, and heardAt when the latest process that has ended gave its last sign of life.
	fencedAt, heardAt time.Time
	// backAt is when it last began to serve, and unsteadyFrom is when it was fenced after it had last served for a while.
	backAt, unsteadyFrom time.Time
}

// steady is for how long a broker has to serve to be thought of as one that does not keep crashing.
const steady = 5 * time.Minute

// Partition is one partition.
type Partition struct {
	partitionName
	Leader   int32 // -1 without one
	Replicas []int32
	ISR      []int32
	// Eligible replicas left the ISR when it was at or below min.insync.replicas. Nothing was written since, so they may lead when the ISR is
	// empty (ELR, KIP-966).
	Eligible []int32
	// last is the last known leader. It leads again if no replica is eligible.
	last   int32
	MinISR int
	// Created is when Kafka made it, and Reassigned when its last reassignment ended.
	Created, Reassigned time.Time
	// Lost partitions have no data any more.
	Lost bool
	// before and target are of a reassignment; target is nil without one.
	before, target []int32
}

func newKafka(w *World) *Kafka {
	return &Kafka{
		metadataVersion: kafka.MetadataVersionOf("4.3"),
		World:           w, Nodes: map[int32]*Node{}, Leader: -1, brokers: map[int32]*broker{}, configs: map[int32]map[string]string{},
		topics: map[string]map[string]string{}, topicIDs: map[string][16]byte{}, initial: map[int32]bool{}, Traffic: map[string]Traffic{},
		Moving: func(*Partition, []int32) {}, Assigning: func(*Partition, []int32) {},
		AssigningBy: func(string, *Partition, []int32) {}, Touching: func(string, string, string) {}, Stray: func(int32) {},
		Refusing: func(string, string, error) {}, Cancelling: func(*Partition) {}, Unvoting: func(int32) {},
		Fencing: func(*Program, int32) {}, MovingWithin: func() {}, Opening: func(*Disk) {}, futures: map[futureKey]*future{},
	}
}

// What components do to topics.
const (
	TopicCreated = "created"
	TopicChanged = "changed"
	TopicGrown   = "given more partitions"
	TopicDeleted = "deleted"
)

// Topic is what Kafka has of a topic; false if it does not exist.
func (k *Kafka) Topic(name string) (partitions int, config map[string]string, exists bool) {
	partitions = len(k.PartitionsOf(name))
	return partitions, k.topics[name], partitions > 0
}

// PartitionsOf are those of a topic, in their order. The list is part of Partitions, and valid until that changes.
func (k *Kafka) PartitionsOf(topic string) []*Partition {
	from, _ := slices.BinarySearchFunc(k.Partitions, topic, func(p *Partition, topic string) int { return strings.Compare(p.Topic, topic) })
	to := from
	for to < len(k.Partitions) && k.Partitions[to].Topic == topic {
		to++
	}
	return k.Partitions[from:to]
}

// AddTopic creates a topic with a partition for each list of replicas.
func (k *Kafka) AddTopic(name string, minISR int, replicas ...[]int32) {
	k.topics[name] = map[string]string{"min.insync.replicas": strconv.Itoa(minISR)}
	k.created++
	k.topicIDs[name] = [16]byte{0: 1, 14: byte(k.created >> 8), 15: byte(k.created)}
	k.addPartitions(name, 0, minISR, replicas)
}

func (k *Kafka) addPartitions(name string, from, minISR int, replicas [][]int32) {
	for i, ids := range replicas {
		p := &Partition{partitionName: partitionName{Topic: name, Partition: int32(from + i)}, Leader: ids[0], Replicas: ids, ISR: slices.Clone(ids), MinISR: minISR, Created: k.Now()}
		k.Partitions = append(k.Partitions, p)
		for _, id := range ids {
			if id != p.Leader && !k.Serves(id) {
				p.ISR = without(p.ISR, []int32{id})
			} else if n := k.Nodes[id]; n != nil && n.alive {
				n.place(p.partitionName)
			}
		}
	}
	slices.SortFunc(k.Partitions, func(a, b *Partition) int {
		return cmp.Or(strings.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
}

func (k *Kafka) partition(name partitionName) *Partition {
	i := slices.IndexFunc(k.Partitions, func(p *Partition) bool { return p.partitionName == name })
	if i < 0 {
		return nil
	}
	return k.Partitions[i]
}

// Serves reports whether a broker serves its clients.
func (k *Kafka) Serves(id int32) bool {
	n, b := k.Nodes[id], k.brokers[id]
	return n != nil && n.alive && n.broker && n.open && !n.stopping && b != nil && !b.fenced
}

// Fenced reports whether a broker is registered and fenced, and since when.
func (k *Kafka) Fenced(id int32) (since time.Time, fenced bool) {
	if b := k.brokers[id]; b != nil && b.fenced {
		return b.fencedAt, true
	}
	return time.Time{}, false
}

// ServesSince is when a broker last began to serve.
func (k *Kafka) ServesSince(id int32) time.Time { return k.brokers[id].backAt }

// UnsteadyFrom is since when a broker has not served for a while without a break.
func (k *Kafka) UnsteadyFrom(id int32) time.Time { return k.brokers[id].unsteadyFrom }

// Serving are the brokers that serve, sorted.
func (k *Kafka) Serving() []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(k.brokers)), func(id int32) bool { return !k.Serves(id) })
}

// DynamicConfig are the dynamic properties of a broker, or of all (kafka.ClusterWide).
func (k *Kafka) DynamicConfig(id int32) map[string]string { return k.configs[id] }

func (k *Kafka) isVoter(n *Node) bool { return slices.Contains(k.Voters, Voter{n.ID, n.directory}) }

// LiveVoters are the voters that run with the directory that votes.
func (k *Kafka) LiveVoters() []int32 {
	var live []int32
	for _, v := range k.Voters {
		if n := k.Nodes[v.ID]; n != nil && n.alive && n.open && !n.stopping && !n.isFrozen && n.directory == v.Directory {
			live = append(live, v.ID)
		}
	}
	return live
}

// CanLose reports whether the voters that run elsewhere are a majority.
func (k *Kafka) CanLose(m *Machine) bool {
	return 2*len(slices.DeleteFunc(k.LiveVoters(), func(id int32) bool { return k.Nodes[id].pod.Machine == m })) > len(k.Voters)
}

// HasMajority reports whether enough voters run to elect a leader.
func (k *Kafka) HasMajority() bool { return 2*len(k.LiveVoters()) > len(k.Voters) }

// elect finds a leader, a moment later, if a majority of the voters runs (scenarios every-controller-is-killed and quorum-is-lost).
func (k *Kafka) elect() {
	if !k.HasMajority() {
		k.Leader = -1
		return
	}
	if k.electing || k.Leader >= 0 && slices.Contains(k.LiveVoters(), k.Leader) {
		return
	}
	k.electing = true
	k.After(k.Between(500*time.Millisecond, 4*time.Second), func() {
		k.electing = false
		if !k.HasMajority() {
			return
		}
		live := k.LiveVoters()
		k.Leader, k.electedAt, k.epoch = live[k.Number(len(live))], k.Now(), k.epoch+1
		k.Log("controller %d leads", k.Leader)
		k.tell()
		k.After(sessionTimeout, k.checkSessions)
	})
}

// sessionTimeout is broker.session.timeout.ms: a broker that was killed is fenced after 9.4 s (Kafka 4.3.1).
const sessionTimeout = 9 * time.Second

// checkSessions fences the brokers of which a new leader has heard nothing.
func (k *Kafka) checkSessions() {
	if k.Leader < 0 {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(k.brokers)) {
		n := k.Nodes[id]
		if n == nil || !n.alive || n.hangs {
			k.fence(id)
		} else if n.broker && n.open && !n.stopping && !n.findsLeader() {
			k.Log("broker %d does not find the leader", id)
			k.Stray(id)
			k.fence(id)
			k.After(5*time.Second, n.join)
		}
	}
}

// fence takes a broker out of all in-sync replicas, and gives its partitions other leaders.
func (k *Kafka) fence(id int32) {
	k.tell()
	b := k.brokers[id]
	if b == nil || b.fenced {
		return
	}
	b.fenced, b.fencedAt = true, k.Now()
	if k.Now().Sub(b.backAt) >= steady {
		b.unsteadyFrom = k.Now()
	}
	for _, p := range k.Partitions {
		if slices.Contains(p.Replicas, id) {
			p.leave(id)
			k.lead(p)
		}
	}
}

// tell tells the watchers, a moment later and once for all that happens until then.
func (k *Kafka) tell() {
	if k.telling {
		return
	}
	k.telling = true
	k.After(300*time.Millisecond, func() {
		k.telling = false
		for _, watcher := range k.watchers {
			watcher()
		}
	})
}

// setISR changes who is in sync, and with it who is eligible.
func (p *Partition) setISR(isr []int32) {
	left := without(append(slices.Clone(p.Eligible), without(p.ISR, p.Eligible)...), isr)
	p.ISR, p.Eligible = isr, nil
	if len(isr) < min(p.MinISR, len(p.Replicas)) {
		p.Eligible = left
	}
}

// leave takes a replica out of the in-sync ones.
func (p *Partition) leave(id int32) { p.setISR(without(p.ISR, []int32{id})) }

// distrust takes out a replica that may have lost the end of its log: its process did not stop by itself.
func (p *Partition) distrust(id int32) {
	p.leave(id)
	p.Eligible = without(p.Eligible, []int32{id})
}

// holders are the replicas of which one must return: each has everything that was acknowledged.
func (p *Partition) holders() []int32 {
	if len(p.ISR)+len(p.Eligible) == 0 {
		return []int32{p.last}
	}
	return slices.Concat(p.ISR, p.Eligible)
}

// lead keeps the leader if it can lead, or takes the first replica that can (PartitionChangeBuilder in Kafka; measured by the scenarios
// first-of-all-returns and broker-is-killed).
func (k *Kafka) lead(p *Partition) {
	k.tell()
	if slices.Contains(p.ISR, p.Leader) && k.HasReplica(p.Leader, p) {
		return
	}
	if p.Leader >= 0 {
		p.last, p.Leader = p.Leader, -1
	}
	among := p.ISR
	if len(among) == 0 {
		among = p.holders()
	}
	for _, id := range p.Replicas {
		if slices.Contains(among, id) && k.HasReplica(id, p) {
			p.Leader = id
			if len(p.ISR) == 0 {
				p.setISR([]int32{id})
			}
			return
		}
	}
}

// ElectUnclean lets replicas lead that are out of sync where a broker has left a partition without a leader, as
// kafka-leader-election.sh does with --election-type UNCLEAN (electAnyLeader of PartitionChangeBuilder in Kafka).
func (k *Kafka) ElectUnclean(without int32) {
	for _, p := range k.Partitions {
		if p.Leader >= 0 || !slices.Contains(p.Replicas, without) {
			continue
		}
		if at := slices.IndexFunc(p.Replicas, func(id int32) bool { return k.HasReplica(id, p) }); at >= 0 {
			p.setISR([]int32{p.Replicas[at]})
			p.Eligible = nil
			k.lead(p)
		}
	}
}

// ElectLastLeader lets the last leader of a partition lead again, if it can (TestRealKafkaWaitsForAFormerReplica in internal/kafka).
func (k *Kafka) ElectLastLeader(p *Partition) {
	if k.HasReplica(p.last, p) {
		p.ISR, p.Eligible = []int32{p.last}, nil
		k.lead(p)
	}
}

// HasReplica reports whether a broker serves and has a partition on a working disk.
func (k *Kafka) HasReplica(id int32, p *Partition) bool {
	return k.Serves(id) && k.Nodes[id].has(p.partitionName)
}

// Offline are the replicas of a partition whose broker is fenced, or whose disk has failed. One that has just died counts as online until
// it is fenced (KRaftMetadataCache in Kafka).
func (k *Kafka) Offline(p *Partition) []int32 {
	offline := []int32{}
	for _, id := range p.Replicas {
		if b := k.brokers[id]; b == nil || b.fenced || k.Nodes[id].isOffline(p.partitionName) {
			offline = append(offline, id)
		}
	}
	return offline
}

// Reassign gives a partition other replicas. It has the old and the new ones until those that it waits for are in sync (KIP-455;
// TestRealKafka in internal/kafka, "a broker that is fenced").
func (k *Kafka) Reassign(p *Partition, target []int32) { k.ReassignSlowly(p, target, 0) }

// ReassignSlowly is Reassign for a partition that takes so much longer to copy.
func (k *Kafka) ReassignSlowly(p *Partition, target []int32, longer time.Duration) {
	if p.before == nil {
		p.before = p.Replicas
	}
	p.target, p.Replicas = slices.Clone(target), slices.Clone(target)
	for _, id := range p.before {
		if !slices.Contains(target, id) {
			p.Replicas = append(p.Replicas, id)
		}
	}
	// Kafka changes only the order of replicas at once, and never lists that as a reassignment.
	if onlyReorders := len(p.Adding()) == 0 && len(p.target) == len(p.before); onlyReorders {
		p.before, p.target = nil, nil
		k.tell()
		return
	}
	k.tell()
	goal := p.target
	var copying func()
	copying = func() {
		if !slices.Equal(p.target, goal) {
			return // cancelled, or replaced by another one
		}
		if k.copies.After(k.Now()) {
			k.After(min(time.Minute, k.copies.Sub(k.Now())), copying)
			return
		}
		for _, id := range p.awaited() {
			if !k.canCopy(p, id) {
				k.After(10*time.Second, copying)
				return
			}
			k.Nodes[id].place(p.partitionName)
		}
		k.finish(p)
	}
	k.After(longer+k.Between(3*time.Second, 90*time.Second), copying)
}

func (k *Kafka) canCopy(p *Partition, to int32) bool {
	return k.Serves(to) && p.Leader >= 0 && !k.Nodes[to].isOffline(p.partitionName)
}

// IsCopying reports whether a reassignment is on its way to its end.
func (k *Kafka) IsCopying() bool {
	for key := range k.futures {
		if k.Serves(key.broker) {
			return true
		}
	}
	return slices.ContainsFunc(k.Partitions, func(p *Partition) bool { return p.IsMoving() && !k.isStuck(p) })
}

// IsStuck reports whether a reassignment waits for a broker, a disk or a leader.
func (k *Kafka) IsStuck() bool { return slices.ContainsFunc(k.Partitions, k.isStuck) }

func (k *Kafka) isStuck(p *Partition) bool {
	return p.IsMoving() && slices.ContainsFunc(p.awaited(), func(id int32) bool { return !k.canCopy(p, id) })
}

// Factor is how many replicas a partition has when its reassignment, if any, has ended.
func (p *Partition) Factor() int { return cmp.Or(len(p.target), len(p.Replicas)) }

// Present is the number of replicas, without those that are being added.
func (p *Partition) Present() int {
	if len(p.target) > 0 {
		return len(p.before)
	}
	return len(p.Replicas)
}

// IsMoving reports whether the partition is being reassigned.
func (p *Partition) IsMoving() bool { return p.target != nil }

// Target are the replicas that the partition is getting; nil if it is not moving.
func (p *Partition) Target() []int32 { return p.target }

// Adding are the replicas that are being copied.
func (p *Partition) Adding() []int32 { return without(p.target, p.before) }

// GetsFirstCopy reports whether a partition with one replica is getting more.
func (p *Partition) GetsFirstCopy() bool { return len(p.before) == 1 && len(p.target) > 1 }

// awaited are the replicas that must be in sync at the end of a reassignment: those that are added, or all if there will be fewer than
// before. Others may stay offline (PartitionReassignmentReplicas in Kafka).
func (p *Partition) awaited() []int32 {
	if len(p.target) < len(p.before) {
		return p.target
	}
	return p.Adding()
}

// CopyNothing lets no new replica get in sync for a while, as when the network is full.
func (k *Kafka) CopyNothing(d time.Duration) { k.copies = k.Now().Add(d) }

// finish ends a reassignment: the new replicas are in sync, and those that are not wanted any more are deleted.
func (k *Kafka) finish(p *Partition) {
	isr := slices.DeleteFunc(slices.Clone(p.target), func(id int32) bool { return !slices.Contains(p.ISR, id) && !slices.Contains(p.awaited(), id) })
	for _, id := range p.Replicas {
		if !slices.Contains(p.target, id) {
			k.drop(id, p.partitionName)
		}
	}
	p.Replicas, p.before, p.target, p.Reassigned = p.target, nil, nil, k.Now()
	p.setISR(isr)
	k.lead(p)
}

// drop deletes a replica from the disks of a broker.
func (k *Kafka) drop(id int32, name partitionName) {
	delete(k.futures, futureKey{id, name})
	if n := k.Nodes[id]; n != nil {
		for _, d := range n.dirs {
			delete(d.replicas, name)
		}
	}
}

// Cancel ends a reassignment and keeps the replicas of before (TestRealKafka in internal/kafka). Kafka refuses that if none of them
// is in sync, as its source says.
func (k *Kafka) Cancel(p *Partition) bool {
	isr := slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return !slices.Contains(p.before, id) })
	if len(isr) == 0 {
		return false
	}
	for _, id := range p.Replicas {
		if !slices.Contains(p.before, id) {
			k.drop(id, p.partitionName)
		}
	}
	p.Replicas, p.before, p.target = p.before, nil, nil
	p.setISR(isr)
	k.lead(p)
	return true
}

// destroyed is what the loss of a disk means.
func (k *Kafka) destroyed(d *Disk) {
	for _, p := range k.Partitions {
		if d.replicas[p.partitionName] && !p.Lost && !k.survives(p) {
			p.Lost = true
			k.World.Lost("the disk " + d.Claim + " is destroyed, and with it the last in-sync replica of " + p.Topic + "-" + strconv.Itoa(int(p.Partition)))
		}
	}
}

// survives reports whether a replica with everything is left on any disk.
func (k *Kafka) survives(p *Partition) bool {
	for _, obj := range k.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		id, err := strconv.Atoi(obj.GetLabels()[v1beta1.LabelNodeID])
		if d := k.Kubernetes.Disk(obj); err == nil && d != nil && d.replicas[p.partitionName] && slices.Contains(p.holders(), int32(id)) {
			return true
		}
	}
	return false
}

// FailDisk breaks one of the disks of a broker for a while. Its replicas leave the in-sync ones; without the disk with the
// metadata log, the broker ends (KIP-858; that the other disks serve on was measured with Kafka 4.3.1).
func (k *Kafka) FailDisk(d *Disk, broken time.Duration) {
	d.Broken = true
	k.After(broken, func() { d.Broken = false })
	k.takeOffline(d)
}

func (k *Kafka) takeOffline(d *Disk) {
	d.Failed = true
	for _, id := range slices.Sorted(maps.Keys(k.Nodes)) {
		n := k.Nodes[id]
		if !n.alive || !slices.Contains(slices.Collect(maps.Values(n.dirs)), d) {
			continue
		}
		if d.directory == n.directory {
			n.crash("the disk with the metadata log has failed")
			return
		}
		for _, p := range k.Partitions {
			if d.replicas[p.partitionName] && slices.Contains(p.Replicas, n.ID) {
				p.leave(n.ID)
				k.lead(p)
			}
		}
	}
}

// Held says what Kafka has on a disk of a node; empty if nothing.
func (k *Kafka) Held(id int32, d *Disk) string {
	if d == nil {
		return ""
	}
	for _, p := range k.Partitions {
		if d.replicas[p.partitionName] && slices.Contains(p.Replicas, id) {
			return fmt.Sprintf("a replica of %s-%d (replicas %v, in sync %v)", p.Topic, p.Partition, p.Replicas, p.ISR)
		}
	}
	if slices.Contains(k.Voters, Voter{id, d.directory}) {
		return "the log of a voter"
	}
	return ""
}
