// Package rollout decides which nodes may be restarted now, and says why the others wait. It is pure: facts in, a plan
// with reasons out.
//
// Its rules are those of data that must not be lost and of clients that must not notice: brokers stop only while every
// partition keeps min.insync.replicas without them, a controller only while the other voters that are caught up are a
// majority. What counts are partitions and voters, never a number of brokers: one broken broker stops no other.
package rollout

import (
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
)

// Codes of a Wait.
const (
	// WaitStopping: the node's Pod is terminating already; the next one has the wanted configuration.
	WaitStopping = "Stopping"
	// WaitJoining: the node runs and is not ready, perhaps in log recovery. Such a node is never stopped.
	WaitJoining = "Joining"
	// WaitKafkaUnreachable: Kafka could not be asked.
	WaitKafkaUnreachable = "KafkaUnreachable"
	// WaitNoQuorumLeader: the metadata quorum could not be asked, or has no leader: nobody would move leaders away from a
	// broker that stops.
	WaitNoQuorumLeader = "NoQuorumLeader"
	// WaitRestartInProgress: another node is not back yet.
	WaitRestartInProgress = "RestartInProgress"
	// WaitCatchingUp: a broker is back and not in sync with all its partitions yet.
	WaitCatchingUp = "CatchingUp"
	// WaitFirstFailed: the first node that got the same configuration does not run with it.
	WaitFirstFailed = "FirstFailed"
	// WaitExternalAccess: a broker is back, and clients outside the Kubernetes cluster do not reach it yet; or the addresses
	// that brokers tell them may still change.
	WaitExternalAccess = "ExternalAccess"
	// WaitQuorumMajority: the voters left, as far as they are caught up, would be no majority.
	WaitQuorumMajority = "QuorumMajority"
	// WaitControllersFirst: controllers are restarted before brokers.
	WaitControllersFirst = "ControllersFirst"
	// WaitActiveControllerLast: the active controller is restarted after the others.
	WaitActiveControllerLast = "ActiveControllerLast"
	// WaitLastKnown: a broker knows no other controller, and is restarted first.
	WaitLastKnown = "LastKnownController"
	// WaitMinInSyncReplicas: a partition would be left with fewer in-sync replicas than min.insync.replicas.
	WaitMinInSyncReplicas = "MinInSyncReplicas"
	// WaitFailedDisks: brokers that have each lost a disk need each other's replicas.
	WaitFailedDisks = "FailedDisks"
	// WaitUnprotected: nobody can keep a partition writable meanwhile, and the spec wants the restart to wait for that.
	WaitUnprotected = "UnprotectedPartitions"
	// WaitNoLeader: a partition of the broker has no leader, and the broker may hold what it takes to get one.
	WaitNoLeader = "NoLeader"
	// WaitQueued: other nodes are restarted first.
	WaitQueued = "Queued"
)

// Facts are what a plan is made from. They must be younger than the last step that was taken: a plan from facts that do
// not show a restart yet could restart too many nodes.
type Facts struct {
	// Nodes are all nodes that belong to the cluster, those that are being removed included.
	Nodes []Node
	// KafkaKnown: brokers and partitions were described in this pass.
	KafkaKnown bool
	// Partitions of all topics.
	Partitions []kafka.Partition
	// Reassignments are the partitions that get other replicas. What is being added has no data yet.
	Reassignments []kafka.Reassignment
	// Quorum as its leader reports it; nil if it could not be asked.
	Quorum *kafka.Quorum
	// AddressesPending says why the addresses that brokers tell clients outside may change at any moment, as part of a
	// sentence; empty if they do not. Brokers wait for that, so as not to be restarted twice; the caller ends it after a while.
	AddressesPending string
	// MayCountDead: the active controller may count a broker as alive and in sync that is not. That lasts for a broker's session after an
	// election, or after the start of a combined node or of a broker behind Linkerd.
	MayCountDead bool
	// MaxUnavailable is how many brokers may be away at the same time, at least one.
	MaxUnavailable int
	// Protect makes brokers wait that have partitions which nobody can keep writable.
	Protect bool
}

// Node is one node of the cluster.
type Node struct {
	ID int32
	// Controller and Broker are its roles.
	Controller, Broker bool
	// Leaving: the spec does not have it any more.
	Leaving bool
	// Rack of the broker. Those that are restarted together are from one rack.
	Rack  string
	State nodestate.State
	// Reason says why it needs a restart, as part of a sentence; empty if it needs none.
	Reason string
	// Held says why it must not be stopped now, whatever its reason; the zero value if nothing does.
	Held Hold
	// Urgent: without the restart the node stops working soon, so that Facts.Protect does not hold it up.
	Urgent bool
	// TriesDisk: it is urgent for the replicas on a failed disk alone, and Facts.Protect holds it up all the same.
	TriesDisk bool
	// Expires: the last days have begun in which the node can connect to others. Then its restart does not even wait for another
	// node that has been gone all the time.
	Expires bool

	// Has identifies the configuration of its present Pod, and Next that of the next one. Nodes that are configured alike have
	// the same: what one of them does not start with, none will. Empty: unknown.
	Has, Next string
	// Changes names what its restart would change, separated by commas.
	Changes string
	// Attempt names what the restart has changed that gave it its present configuration, if it has not run since.
	Attempt string
	// Untried: it has never run with its present configuration, so that it has nothing to recover.
	Untried bool
	// Stranded: it is broken, and cannot find the controllers with its present configuration.
	Stranded bool
	// Knows are the controllers that it was started with. It asks no others for their leader (KAFKA-19354). A broker that has lost the
	// list of voters knows only the present leader.
	Knows []int32
	// Impaired: it serves, but with a failed disk or cut off from the controllers, so that other brokers may wait for its restart.
	Impaired bool
	// Unreached says why clients outside the Kubernetes cluster do not reach the broker yet, as part of a sentence; empty
	// when they do. Brokers wait for that, so that clients never find most brokers gone; the caller ends it after a while.
	Unreached string
}

// Hold is a reason not to stop a node: its code and a sentence.
type Hold struct{ Code, Message string }

// Plan is what to restart now, and what waits.
type Plan struct {
	// Restart are the nodes that may be stopped together now.
	Restart []Step
	// Harmless: nobody notices the restart, because the node does nothing. It needs nobody's consent.
	Harmless bool
	// Heals: the restart may bring back the leader of a partition, which others may be waiting for.
	Heals bool
	// Waits are the other nodes that need a restart, in the order in which it is intended.
	Waits []Wait
	// QuorumUnprotected: Restart takes the majority from a quorum of one or two voters, which nobody can keep.
	QuorumUnprotected bool
}

// Step is the restart of one node.
type Step struct {
	ID     int32
	Reason string
	// AsItWas: the node cannot wait, and its next configuration has broken another one, or may do so. It is restarted with the one that it has.
	AsItWas bool
	// Unprotected is the number of partitions that nobody can keep writable while this node is stopped.
	Unprotected int
}

// Wait is a node that needs a restart and does not get it now.
type Wait struct {
	ID      int32
	Code    string
	Message string
}
