package rollout

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// is a state without a reason.
func is(kind nodestate.Kind) nodestate.State {
	return nodestate.State{Kind: kind, Reason: string(kind), Message: "as told", Stopped: kind == nodestate.Broken}
}

// healthy is a cluster of three controllers and four brokers in which nothing needs a restart.
func healthy() Facts {
	f := Facts{KafkaKnown: true, Quorum: &kafka.Quorum{Leader: 0}}
	for id := range int32(3) {
		f.Nodes = append(f.Nodes, Node{ID: id, Controller: true, State: is(nodestate.Running)})
		f.Quorum.Voters = append(f.Quorum.Voters, kafka.QuorumReplica{ID: id})
	}
	for id := int32(100); id < 104; id++ {
		f.Nodes = append(f.Nodes, Node{ID: id, Broker: true, State: is(nodestate.Running)})
	}
	return f
}

func (f *Facts) node(id int32) *Node {
	i := slices.IndexFunc(f.Nodes, func(n Node) bool { return n.ID == id })
	return &f.Nodes[i]
}

func (f *Facts) partition(leader int32, minISR int, replicas, isr []int32) {
	f.Partitions = append(f.Partitions, kafka.Partition{Topic: "t", Partition: int32(len(f.Partitions)), Leader: leader, MinISR: minISR, Replicas: replicas, ISR: isr})
}

// strand makes broker 100 one that was started with these controllers.
func (f *Facts) strand(controllers ...int32) {
	f.node(100).Urgent, f.node(100).Knows = true, controllers
}

// list is shorter than []int32.
func list(ids ...int32) []int32 { return ids }

// Each case is about node 100, or the one named, which needs a restart. want is the code of its wait, or "" for its
// restart.
var cases = []struct {
	name  string
	node  int32
	given func(*Facts)
	want  string
}{
	{name: "a partition keeps min.insync.replicas", given: func(f *Facts) {
		f.partition(100, 2, list(100, 101, 102), list(100, 101, 102))
	}},
	{name: "two voters wait for a third controller", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.Quorum.Voters = f.Quorum.Voters[:2]
	}},
	{name: "two voters do not wait for a controller that leaves", node: 1, given: func(f *Facts) {
		f.Quorum.Voters, f.node(2).Leaving = f.Quorum.Voters[:2], true
	}},
	{name: "a partition would fall below min.insync.replicas", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(102).State = is(nodestate.Broken) // so that nobody waits for it to catch up
		f.partition(100, 2, list(100, 101, 102), list(100, 101))
	}},
	{name: "min.insync.replicas of zero still keeps one", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(100, 0, list(100, 101), list(100))
	}},
	{name: "a partition is below min.insync.replicas already and needs this broker", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State, f.node(102).State = is(nodestate.Broken), is(nodestate.Broken)
		f.partition(100, 2, list(100, 101, 102), list(100))
	}},
	{name: "a partition is below min.insync.replicas already and has nothing of this broker", given: func(f *Facts) {
		f.node(102).State = is(nodestate.Broken)
		f.partition(101, 2, list(100, 101, 102), list(101))
	}},
	{name: "replication factor 1", given: func(f *Facts) {
		f.partition(100, 1, list(100), list(100))
	}},
	{name: "replication factor below min.insync.replicas", given: func(f *Facts) {
		f.partition(100, 2, list(100), list(100))
	}},
	{name: "replication factor is min.insync.replicas, and one replica is missing", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(100, 2, list(100, 101), list(100))
	}},
	{name: "replication factor 1, being moved", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(100, 1, list(100, 101), list(100))
	}},
	{name: "an in-sync replica whose Pod is gone does not count", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(100, 2, list(100, 101, 102), list(100, 101, 102))
	}},
	{name: "an in-sync replica that Kafka has fenced does not count", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Hanging)
		f.partition(100, 2, list(100, 101, 102), list(100, 101, 102))
	}},
	{name: "an in-sync replica that is no node of ours counts", given: func(f *Facts) {
		f.partition(100, 1, list(100, 7), list(100, 7))
	}},
	{name: "a leaderless partition, in sync with this broker", want: WaitNoLeader, given: func(f *Facts) {
		f.partition(-1, 1, list(100), list(100))
	}},
	{name: "a leaderless partition without anybody in sync", want: WaitNoLeader, given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(-1, 2, list(100, 101), nil)
	}},
	{name: "a leaderless partition that waits for another broker", given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(-1, 2, list(100, 101), nil)
		f.Partitions[len(f.Partitions)-1].Eligible = list(101)
	}},
	{name: "a disk is tried again, and a partition on another one is protected", want: WaitUnprotected, given: func(f *Facts) {
		f.Protect, f.node(100).Urgent, f.node(100).TriesDisk = true, true, true
		f.partition(100, 1, list(100), list(100))
	}},
	{name: "a leaderless partition that is in sync with another broker", given: func(f *Facts) {
		f.node(101).State = is(nodestate.Broken)
		f.partition(-1, 1, list(100, 101), list(101))
	}},
	{name: "a leaderless partition of a fenced broker, whose restart brings it back", given: func(f *Facts) {
		f.node(100).State = is(nodestate.Hanging)
		f.partition(-1, 1, list(100), list(100))
	}},
	{name: "a leaderless partition on a failed disk of this broker", given: func(f *Facts) {
		f.partition(-1, 1, list(100), list(100))
		f.Partitions[0].Offline = list(100)
	}},
	{name: "a leaderless partition that is being added to this broker", given: func(f *Facts) {
		f.partition(-1, 1, list(100, 101), nil)
		f.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "t"}, Adding: list(100)}}
	}},
	{name: "a broker that hangs, while another catches up and has what it needs", given: func(f *Facts) {
		f.node(100).State, f.node(102).State = is(nodestate.Hanging), is(nodestate.CatchingUp)
		f.partition(-1, 2, list(100, 102), list(100))
	}},
	{name: "a broker that hangs, while another starts", given: func(f *Facts) {
		f.node(100).State, f.node(102).State = is(nodestate.Hanging), is(nodestate.Starting)
	}},
	{name: "a broker that hangs like all others, while the first of them is restarted", want: WaitRestartInProgress, given: func(f *Facts) {
		for id := int32(100); id < 103; id++ {
			f.node(id).State = is(nodestate.Hanging)
		}
		f.node(103).State = is(nodestate.Starting)
	}},
	{name: "a broker that hangs like all others of its rack, while the first of them is restarted", want: WaitRestartInProgress, given: func(f *Facts) {
		f.node(100).State, f.node(101).State = is(nodestate.Hanging), is(nodestate.Starting)
		f.node(100).Rack, f.node(101).Rack = "a", "a"
	}},
	{name: "a broker that hangs, while one of another rack starts", given: func(f *Facts) {
		f.node(100).State, f.node(101).State = is(nodestate.Hanging), is(nodestate.Starting)
		f.node(100).Rack, f.node(101).Rack = "a", "b"
	}},
	{name: "a broker that hangs, and whose data would be lost", want: "ClaimTerminating", given: func(f *Facts) {
		f.node(100).State, f.node(100).Held = is(nodestate.Hanging), reconcile.Problem{Reason: "ClaimTerminating", Message: "its claim is being deleted"}
	}},
	{name: "another broker catches up", want: WaitCatchingUp, given: func(f *Facts) {
		f.node(102).State = is(nodestate.CatchingUp)
		f.partition(101, 1, list(101, 102), list(101))
	}},
	{name: "another broker catches up and needs a restart itself", given: func(f *Facts) {
		f.node(102).Reason, f.node(102).State = "new image", is(nodestate.CatchingUp)
		f.node(102).Held = reconcile.Problem{Reason: "Paused", Message: "as told"}
		f.partition(101, 1, list(101, 102), list(101))
	}},
	{name: "another broker has a failed log directory", given: func(f *Facts) {
		f.node(102).State = is(nodestate.Broken)
		f.partition(101, 1, list(101, 102), list(101))
	}},
	{name: "another broker is fenced, and no partition needs it", given: func(f *Facts) {
		f.node(102).State = is(nodestate.Hanging)
		f.partition(101, 1, list(101, 102), list(101))
	}},
	{name: "another broker is not reached from outside yet", want: WaitExternalAccess, given: func(f *Facts) {
		f.node(101).Unreached = "2 proxies do not know its address yet"
	}},
	{name: "another broker is not reached from outside and needs a restart itself", given: func(f *Facts) {
		f.node(101).Unreached, f.node(101).Reason = "2 proxies do not know its address yet", "new image"
	}},
	{name: "another broker is not reached from outside and is fenced, too", given: func(f *Facts) {
		f.node(101).Unreached, f.node(101).State = "2 proxies do not know its address yet", is(nodestate.Hanging)
	}},
	{name: "the addresses of brokers may still change", want: WaitExternalAccess, given: func(f *Facts) {
		f.AddressesPending = "envoy-manager has not processed the current spec yet"
	}},
	{name: "another broker has no Pod", want: WaitRestartInProgress, given: func(f *Facts) {
		f.node(102).State = nodestate.State{Kind: nodestate.Starting, Stopped: true}
	}},
	{name: "another broker crash-loops", given: func(f *Facts) { f.node(102).State = is(nodestate.Broken) }},
	{name: "another broker stops", want: WaitRestartInProgress, given: func(f *Facts) { f.node(102).State = is(nodestate.Stopping) }},
	{name: "another broker is on a lost Node", given: func(f *Facts) { f.node(102).State = is(nodestate.Lost) }},
	{name: "another broker starts", want: WaitRestartInProgress, given: func(f *Facts) { f.node(102).State = is(nodestate.Starting) }},
	{name: "a controller starts", want: WaitRestartInProgress, given: func(f *Facts) { f.node(1).State = is(nodestate.Starting) }},
	{name: "a broker that is not ready", want: WaitJoining, given: func(f *Facts) { f.node(100).State = is(nodestate.Starting) }},
	{name: "a broker that does not start with what has been corrected since", given: func(f *Facts) {
		f.node(100).State, f.node(100).Has, f.node(100).Next, f.node(100).Untried = is(nodestate.Starting), "wrong", "corrected", true
	}},
	{name: "such a broker that is not ready yet, but which a partition needs already", want: WaitJoining, given: func(f *Facts) {
		f.node(100).State, f.node(100).Has, f.node(100).Next, f.node(100).Untried = is(nodestate.Starting), "wrong", "corrected", true
		f.partition(100, 2, list(100, 101, 102), list(100, 101))
	}},
	{name: "such a broker that a partition needs, and that never gets ready", given: func(f *Facts) {
		f.node(100).State, f.node(100).Has, f.node(100).Next, f.node(100).Untried = nodestate.State{Kind: nodestate.Broken}, "wrong", "corrected", true
		f.partition(100, 2, list(100, 101, 102), list(100, 101))
	}},
	{name: "a broker that starts with what it ran with before", want: WaitJoining, given: func(f *Facts) {
		f.node(100).State, f.node(100).Has, f.node(100).Next = is(nodestate.Starting), "before", "new"
	}},
	{name: "a broker that has started for long, and may still recover its logs", want: WaitJoining, given: func(f *Facts) {
		f.node(100).State = nodestate.State{Kind: nodestate.Broken}
	}},
	{name: "a broker that has started for long, and knows no controller", given: func(f *Facts) {
		f.node(100).State, f.node(100).Stranded, f.node(100).Urgent = nodestate.State{Kind: nodestate.Broken}, true, true
	}},
	{name: "a broker that would get a change that has broken another, and one more", want: WaitFirstFailed, given: func(f *Facts) {
		f.node(100).Next, f.node(100).Changes = "its own", "num.partitions,spec.nodeSelector.disks"
		f.node(101).State, f.node(101).Has, f.node(101).Attempt = is(nodestate.Broken), "new", "spec.nodeSelector.disks"
	}},
	{name: "a broker whose new configuration has broken another", want: WaitFirstFailed, given: func(f *Facts) {
		f.node(100).Next = "new"
		f.node(101).State, f.node(101).Has, f.node(101).Attempt = is(nodestate.Broken), "new", "new image"
	}},
	{name: "a broker whose new configuration has broken another, and which a third one runs with", given: func(f *Facts) {
		f.node(100).Next, f.node(102).Has = "new", "new"
		f.node(101).State, f.node(101).Has, f.node(101).Attempt = is(nodestate.Broken), "new", "new image"
	}},
	{name: "a broker whose new configuration has broken two others, and which a fourth one runs with", want: WaitFirstFailed, given: func(f *Facts) {
		f.node(100).Next, f.node(102).Has = "new", "new"
		f.node(101).State, f.node(101).Has, f.node(101).Attempt = is(nodestate.Broken), "new", "new image"
		f.Nodes = append(f.Nodes, Node{ID: 110, Broker: true, State: is(nodestate.Broken), Has: "new", Attempt: "new image"})
	}},
	{name: "a broker, while one that was broken before gets the same configuration", given: func(f *Facts) {
		f.node(100).Next = "new"
		f.node(101).State, f.node(101).Has = is(nodestate.Broken), "new"
	}},
	{name: "a broker that stops already", want: WaitStopping, given: func(f *Facts) { f.node(100).State = is(nodestate.Stopping) }},
	{name: "the quorum is unknown", want: WaitNoQuorumLeader, given: func(f *Facts) { f.Quorum = nil }},
	{name: "the quorum has no leader", want: WaitNoQuorumLeader, given: func(f *Facts) { f.Quorum.Leader = -1 }},
	{name: "Kafka is unreachable", want: WaitKafkaUnreachable, given: func(f *Facts) { f.KafkaKnown = false }},
	{name: "a controller needs a restart too", want: WaitControllersFirst, given: func(f *Facts) { f.node(1).Reason = "new image" }},
	{name: "a controller that starts needs a restart too", want: WaitRestartInProgress, given: func(f *Facts) {
		f.node(1).Reason, f.node(1).State = "new image", is(nodestate.Starting)
	}},
	{name: "a broken controller needs a restart too", given: func(f *Facts) {
		f.node(1).Reason, f.node(1).State = "new image", nodestate.State{Kind: nodestate.Broken}
	}},
	{name: "a controller waits for one that lags", want: WaitControllersFirst, given: func(f *Facts) {
		f.node(1).Reason = "new image"
		f.Quorum.Voters[2].CaughtUpAgo = time.Minute
	}},
	{name: "a controller waits for one that is broken", given: func(f *Facts) {
		f.node(1).Reason = "new image"
		f.node(2).State = is(nodestate.Broken)
	}},
	{name: "a controller, while a broker catches up", node: 1, given: func(f *Facts) {
		f.partition(101, 1, list(101, 102), list(101))
	}},
	{name: "a controller, while another lags", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.Quorum.Voters[2].CaughtUpAgo = 2*time.Second + 1
	}},
	{name: "a controller, while another has never caught up", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.Quorum.Voters[2].CaughtUpAgo = -1
	}},
	{name: "a controller, while another is just within the fetch timeout", node: 1, given: func(f *Facts) {
		f.Quorum.Voters[2].CaughtUpAgo = 2 * time.Second
	}},
	{name: "a controller, while another has just lost its Pod", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.node(2).State = is(nodestate.Broken)
	}},
	{name: "a controller that lags itself", node: 1, given: func(f *Facts) {
		f.Quorum.Voters[1].CaughtUpAgo = time.Minute
	}},
	{name: "a controller that does not vote, while voters lag", node: 3, given: func(f *Facts) {
		f.Nodes = append(f.Nodes, Node{ID: 3, Controller: true, State: is(nodestate.Running)})
		f.Quorum.Voters[1].CaughtUpAgo, f.Quorum.Voters[2].CaughtUpAgo = time.Minute, time.Minute
	}},
	{name: "one of two voters, of three controllers", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.Quorum.Voters = f.Quorum.Voters[:2]
	}},
	{name: "the active controller, while another starts to need a restart", node: 0, want: WaitActiveControllerLast, given: func(f *Facts) {
		f.node(2).Reason = "new image"
	}},
	{name: "a controller that soon cannot connect any more, while another is gone for good", node: 1, given: func(f *Facts) {
		f.node(1).Expires = true
		f.node(2).State = is(nodestate.Broken)
	}},
	{name: "a controller that soon cannot connect any more, while another comes back", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.node(1).Expires = true
		f.Quorum.Voters[2].CaughtUpAgo = time.Minute
	}},
	{name: "a broker that soon cannot connect any more, while another is gone for good", given: func(f *Facts) {
		f.node(100).Expires, f.node(102).State = true, is(nodestate.Broken)
		f.partition(100, 2, list(100, 101, 102), list(100, 101))
	}},
	{name: "a broker that soon cannot connect any more, while another catches up", want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(100).Expires = true
		f.partition(100, 2, list(100, 101, 102), list(100, 101))
	}},
	{name: "a broker that soon cannot connect any more, while another has a broken sidecar", given: func(f *Facts) {
		f.node(100).Expires, f.node(101).Unreached = true, "its container agent is not ready"
	}},
	{name: "a broker that soon cannot connect any more, while one that shares nothing with it never catches up", given: func(f *Facts) {
		f.node(100).Expires, f.node(103).State = true, is(nodestate.CatchingUp)
	}},
	{name: "a broker that soon cannot connect any more and is the last in sync", given: func(f *Facts) {
		f.node(100).Expires, f.node(101).State = true, is(nodestate.Broken)
		f.partition(100, 1, list(100, 101), list(100))
	}},
	{name: "a combined node that a partition needs", node: 1, want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.node(1).Broker = true
		f.node(101).State = is(nodestate.Broken)
		f.partition(1, 1, list(1, 101), list(1))
	}},
	{name: "a combined node that the quorum needs", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.node(1).Broker = true
		f.Quorum.Voters[2].CaughtUpAgo = time.Minute
	}},
	{name: "a combined node whose broker hangs, and whose vote the quorum needs", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.node(1).Broker, f.node(1).State = true, is(nodestate.Hanging)
		f.node(2).State = is(nodestate.Broken)
	}},
	{name: "a combined node whose broker hangs, and whose vote is late anyway", node: 1, given: func(f *Facts) {
		f.node(1).Broker, f.node(1).State = true, is(nodestate.Hanging)
		f.Quorum.Voters[1].CaughtUpAgo, f.Quorum.Voters[2].CaughtUpAgo = time.Minute, time.Minute
	}},
	{name: "a combined node that starts with what has been corrected since, and whose vote the quorum needs", node: 1, want: WaitQuorumMajority, given: func(f *Facts) {
		f.node(1).Broker, f.node(1).State, f.node(1).Has, f.node(1).Next, f.node(1).Untried = true, is(nodestate.Starting), "wrong", "corrected", true
		f.node(2).State = is(nodestate.Broken)
	}},
	{name: "the last controller that a broker knows", node: 1, want: WaitLastKnown, given: func(f *Facts) { f.strand(1, 7, 8) }},
	{name: "one of two controllers that a broker knows", node: 1, given: func(f *Facts) { f.strand(1, 2, 8) }},
	{name: "the last controller that a broker knows, and that is behind", node: 1, given: func(f *Facts) {
		f.strand(1, 7, 8)
		f.Quorum.Voters[1].CaughtUpAgo = time.Minute
	}},
	{name: "the last controller that a broker knows, and that soon cannot connect any more", node: 1, given: func(f *Facts) {
		f.strand(1, 7, 8)
		f.node(1).Expires = true
	}},
	{name: "the last controller that a broker knows, and that has lost a disk", node: 1, given: func(f *Facts) {
		f.strand(1, 7, 8)
		f.node(1).Broker, f.node(1).Impaired = true, true
	}},
	{name: "the last controller that a broken broker knows", node: 1, given: func(f *Facts) {
		f.strand(1, 7, 8)
		f.node(100).State = is(nodestate.Broken)
	}},
	{name: "the last controller that a broker knows, of two", node: 1, given: func(f *Facts) {
		f.strand(1, 7, 8)
		f.Nodes, f.Quorum.Voters = slices.Delete(f.Nodes, 2, 3), f.Quorum.Voters[:2]
	}},
	{name: "a broker with a large id", node: 2000000000, want: WaitMinInSyncReplicas, given: func(f *Facts) {
		f.Nodes = append(f.Nodes, Node{ID: 2000000000, Broker: true, State: is(nodestate.Running)})
		f.node(101).State = is(nodestate.Broken)
		f.partition(2000000000, 1, list(2000000000, 101), list(2000000000))
	}},
}

func TestNext(t *testing.T) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			if c.node == 0 && c.want != WaitActiveControllerLast {
				c.node = 100
			}
			facts := healthy()
			c.given(&facts)
			facts.node(c.node).Reason = "new image"
			plan := Next(facts)
			if err := ruleBroken(facts, plan); err != nil {
				t.Error(err)
			}
			restarted := len(plan.Restart) == 1 && plan.Restart[0].ID == c.node
			if restarted != (c.want == "") {
				t.Errorf("restarted: %t; plan: %+v", restarted, plan)
			}
			for _, w := range plan.Waits {
				if w.ID == c.node && w.Code != c.want {
					t.Errorf("waits for %s (%s), want %q", w.Code, w.Message, c.want)
				}
			}
		})
	}
}

// Another broker may be starting with a change that breaks it. One that hangs is useful again without that change.
func TestBrokerThatHangsIsTheLastToGetAChange(t *testing.T) {
	facts := healthy()
	facts.node(100).State, facts.node(100).Reason = is(nodestate.Hanging), "fenced"
	if plan := Next(facts); len(plan.Restart) != 1 || plan.Restart[0].AsItWas {
		t.Errorf("everybody else runs: %+v", plan)
	}
	facts.node(102).State = is(nodestate.Starting)
	if plan := Next(facts); len(plan.Restart) != 1 || !plan.Restart[0].AsItWas {
		t.Errorf("another broker starts: %+v", plan)
	}
}

// Who has no process is none of the planner's: its next Pod is made from the wanted configuration at once.
func TestNodesWithoutAProcessAreLeftToRepair(t *testing.T) {
	facts := healthy()
	facts.node(100).State, facts.node(100).Reason = is(nodestate.Broken), "corrected"
	if plan := Next(facts); len(plan.Restart)+len(plan.Waits) > 0 {
		t.Errorf("got %+v", plan)
	}
}

// With all brokers down, Kafka is unreachable for its partitions. A controller has none, and its correction may bring them back.
func TestControllersAreCorrectedWhileBrokersAreDown(t *testing.T) {
	facts := healthy()
	facts.KafkaKnown = false
	for id := range int32(3) {
		facts.node(id).Reason = "corrected"
	}
	for id := int32(100); id < 104; id++ {
		facts.node(id).State = is(nodestate.Broken)
	}
	if plan := Next(facts); len(plan.Restart) != 1 || plan.Restart[0].ID != 1 {
		t.Errorf("got %+v", plan)
	}
}

// inRacks is a cluster of so many brokers in three racks, all of which need a restart. Each partition has a replica in each rack.
func inRacks(count, maxUnavailable int) Facts {
	f := Facts{KafkaKnown: true, Quorum: &kafka.Quorum{Leader: 0, Voters: []kafka.QuorumReplica{{ID: 0}}}, MaxUnavailable: maxUnavailable}
	f.Nodes = append(f.Nodes, Node{ID: 0, Controller: true, State: is(nodestate.Running)})
	for i := range int32(count) {
		f.Nodes = append(f.Nodes, Node{
			ID: 100 + i, Broker: true, Rack: string('a' + i%3), State: is(nodestate.Running), Reason: "new image", Has: "old", Next: "new",
		})
	}
	for i := range int32(10 * count) {
		first := i % int32(count)
		replicas := list(100+first, 100+(first+1)%int32(count), 100+(first+2)%int32(count))
		f.partition(replicas[0], 2, replicas, replicas)
	}
	return f
}

// steps is how many steps it takes to restart all brokers.
func (f *Facts) steps(t *testing.T) int {
	t.Helper()
	for step := 1; ; step++ {
		plan := Next(*f)
		if err := ruleBroken(*f, plan); err != nil {
			t.Fatal(err)
		}
		if len(plan.Restart) == 0 {
			t.Fatalf("step %d restarts nobody: %+v", step, plan.Waits[0])
		}
		for _, s := range plan.Restart {
			n := f.node(s.ID)
			n.Has, n.Reason = n.Next, ""
		}
		if !slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.Reason != "" }) {
			return step
		}
	}
}

// The figures are those of the issue that asked for it: a quarter of the brokers may be away.
func TestBrokersOfOneRackStopTogether(t *testing.T) {
	for count, most := range map[int]int{9: 4, 30: 8, 100: 8} {
		facts := inRacks(count, max(count/4, 3))
		if got := facts.steps(t); got > most {
			t.Errorf("%d brokers take %d steps, want at most %d", count, got, most)
		}
	}
}

// A broker that does not find a new controller is fenced at the end of its session. If another one had stopped meanwhile, two would be away.
func TestBrokersWaitForANewController(t *testing.T) {
	for _, voters := range [][]int32{nil, {100, 101, 102, 103}} {
		facts := inRacks(9, 3)
		facts.MayCountDead = true
		for _, id := range voters {
			facts.node(id).Controller = true
			facts.Quorum.Voters = append(facts.Quorum.Voters, kafka.QuorumReplica{ID: id})
		}
		if plan := Next(facts); len(plan.Restart) > 0 || len(plan.Waits) != 9 {
			t.Errorf("while the brokers %v vote too: got %+v", voters, plan)
		}
	}
}

func TestFirstBrokerGoesAlone(t *testing.T) {
	facts := inRacks(9, 3)
	if plan := Next(facts); len(plan.Restart) != 1 {
		t.Errorf("%d brokers get a configuration that nobody runs with: %+v", len(plan.Restart), plan.Restart)
	}
	facts.node(100).Has, facts.node(100).Reason = "new", ""
	if plan := Next(facts); len(plan.Restart) != 3 {
		t.Errorf("%d brokers are restarted together, want 3: %+v", len(plan.Restart), plan)
	}
}

// Partitions count, and not racks alone.
func TestBrokersWithACommonPartitionStopOneAfterTheOther(t *testing.T) {
	facts := inRacks(9, 3)
	facts.node(100).Has, facts.node(100).Reason = "new", ""
	facts.partition(101, 2, list(101, 104, 102), list(101, 104, 102))
	facts.partition(102, 2, list(102, 105, 101), list(102, 105, 101))
	facts.partition(106, 1, list(106, 103), list(106, 103))
	facts.partition(107, 2, list(107, 104), list(107, 104)) // it cannot stay writable, and it stays readable
	for {
		plan := Next(facts)
		if err := ruleBroken(facts, plan); err != nil {
			t.Fatal(err)
		}
		if len(plan.Restart) == 0 {
			return
		}
		for _, s := range plan.Restart {
			facts.node(s.ID).Reason = ""
		}
	}
}

func TestBrokenBrokersLeaveLessRoom(t *testing.T) {
	facts := inRacks(9, 3)
	facts.Partitions = nil
	facts.node(100).Has, facts.node(100).Reason = "new", ""
	facts.node(108).State, facts.node(105).State = is(nodestate.Lost), is(nodestate.Lost)
	if plan := Next(facts); len(plan.Restart) != 1 {
		t.Errorf("got %+v, want one: two are away already", plan.Restart)
	}
}

func TestUnprotectedPartitionsCanWait(t *testing.T) {
	facts := healthy()
	facts.Protect = true
	facts.node(100).Reason = "new image"
	facts.partition(100, 1, list(100), list(100))
	if plan := Next(facts); len(plan.Restart) > 0 || plan.Waits[0].Code != WaitUnprotected {
		t.Errorf("got %+v", plan)
	}
	facts.node(100).Urgent = true
	if plan := Next(facts); len(plan.Restart) != 1 {
		t.Errorf("an urgent restart waits: %+v", plan)
	}
}

// The leader of a partition may come back with the restart of its broker, so that goes first.
func TestRestartThatBringsALeaderBackGoesFirst(t *testing.T) {
	facts := healthy()
	for _, id := range list(1, 100, 102) {
		facts.node(id).Reason = "new image"
	}
	facts.partition(-1, 1, list(102, 101), list(102))
	facts.Partitions[0].Offline = list(102)
	if plan := Next(facts); len(plan.Restart) != 1 || plan.Restart[0].ID != 102 || !plan.Heals {
		t.Errorf("got %+v", plan)
	}
}

// Two brokers have each lost a disk for a while, and each has the last replicas of what is on the other's. Only a user can say which
// partitions do without a leader for a moment.
func TestBrokersThatWaitForEachOthersDisks(t *testing.T) {
	facts := healthy()
	facts.partition(100, 1, list(100, 101), list(100))
	facts.partition(101, 1, list(100, 101), list(101))
	facts.Partitions[0].Offline, facts.Partitions[1].Offline = list(101), list(100)
	facts.node(100).Reason = "a disk has failed"
	if plan := Next(facts); plan.Waits[0].Code != WaitMinInSyncReplicas {
		t.Errorf("broker 101 does not wait for anybody yet: %+v", plan.Waits)
	}
	facts.node(101).Reason = "a disk has failed"
	plan := Next(facts)
	if len(plan.Restart) > 0 || plan.Waits[0].Code != WaitFailedDisks || !strings.Contains(plan.Waits[0].Message, "broker 100 and broker 101") || plan.Waits[1].Code != WaitFailedDisks {
		t.Errorf("nobody is told what to do: %+v", plan)
	}
}

func TestBrokersWhoseVolumesHaveFilledTogether(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*Facts)
		restarts int
	}{
		"partitions refuse writes":  {func(*Facts) {}, 1},
		"all partitions work":       {func(f *Facts) { f.Partitions[0].MinISR, f.Partitions[1].MinISR = 1, 1 }, 0},
		"the spec forbids outages":  {func(f *Facts) { f.Protect = true }, 0},
		"a third broker is lagging": {func(f *Facts) { f.partition(100, 2, list(100, 101, 102), list(100, 101)) }, 0},
	} {
		facts := healthy()
		facts.partition(100, 2, list(100, 101), list(100))
		facts.partition(101, 2, list(100, 101), list(101))
		facts.Partitions[0].Offline, facts.Partitions[1].Offline = list(101), list(100)
		for _, id := range list(100, 101) {
			facts.node(id).Reason, facts.node(id).HasRoomAgain = "a volume has grown", true
		}
		c.change(&facts)
		if plan := Next(facts); len(plan.Restart) != c.restarts {
			t.Errorf("%s: got %+v", name, plan)
		}
	}
}

// Whoever evicts a Pod asks nobody but the disruption budget, which has to know what depends on the node.
func TestNeededNodes(t *testing.T) {
	facts := healthy()
	facts.partition(100, 2, list(100, 101, 102), list(100, 101, 102))
	facts.partition(103, 1, list(103), list(103))
	if got := Needed(facts); len(got) > 0 {
		t.Errorf("%v are needed, and any one may stop", got)
	}
	facts.Partitions[0].ISR, facts.Partitions[0].Offline = list(100, 101), list(102) // a failed disk
	facts.Quorum.Voters[2].CaughtUpAgo = time.Minute
	if got := slices.Sorted(maps.Keys(Needed(facts))); !slices.Equal(got, list(0, 1, 100, 101)) {
		t.Errorf("%v are needed, want 0, 1, 100 and 101", got)
	}
}

func TestNobodyIsEvictedWhileABrokerKnowsOneController(t *testing.T) {
	facts := healthy()
	facts.strand(1, 7, 8)
	if got := Needed(facts); len(got) != len(facts.Nodes) {
		t.Errorf("only %v are needed", got)
	}
}

// Nobody fences a dead broker then, so it stays in sync. And one that stops cannot register again.
func TestNobodyIsEvictedWhileTheQuorumHasNoLeader(t *testing.T) {
	for _, quorum := range []*kafka.Quorum{nil, {Leader: -1}} {
		facts := healthy()
		facts.Quorum = quorum
		if got := Needed(facts); len(got) != len(facts.Nodes) {
			t.Errorf("only %v are needed with the quorum %v", got, quorum)
		}
	}
}

func TestMessageNamesPartitionAndISR(t *testing.T) {
	facts := healthy()
	facts.node(102).State = is(nodestate.Broken)
	facts.node(100).Reason = "new image"
	facts.partition(100, 1, list(100), list(100))
	facts.partition(100, 2, list(100, 101, 102), list(100, 101))
	facts.partition(100, 2, list(100, 101, 102), list(100, 101))
	plan := Next(facts)
	for _, part := range []string{"t-1", "replicas 100,101,102", "in sync 100,101", "1 more", "min.insync.replicas is 2"} {
		if len(plan.Waits) != 1 || !strings.Contains(plan.Waits[0].Message, part) {
			t.Errorf("waits %+v do not say %q", plan.Waits, part)
		}
	}
}

func TestUnprotectedPartitionsAreCounted(t *testing.T) {
	facts := healthy()
	for range 5 {
		facts.partition(100, 1, list(100), list(100))
	}
	facts.partition(101, 1, list(101), list(101))
	facts.partition(100, 2, list(100, 101), list(100, 101))
	facts.partition(103, 1, list(103), list(103)) // needs no restart
	facts.node(100).Reason, facts.node(101).Reason = "new image", "new image"
	plan := Next(facts)
	if len(plan.Restart) != 1 || plan.Restart[0].ID != 100 || plan.Restart[0].Unprotected != 6 {
		t.Errorf("restart %+v, want 100 with 6 partitions that cannot be kept", plan.Restart)
	}
}

func TestNextLeavesItsFactsAlone(t *testing.T) {
	facts, same := largeCluster(false), largeCluster(false)
	Next(facts)
	if !reflect.DeepEqual(facts.Nodes, same.Nodes) {
		t.Error("the nodes were changed")
	}
	for i := range facts.Partitions {
		if !slices.Equal(facts.Partitions[i].ISR, same.Partitions[i].ISR) {
			t.Fatal("a partition was changed")
		}
	}
}

func TestBrokenNodesDoNotBlockEachOthersCorrection(t *testing.T) {
	broken := Node{State: is(nodestate.Broken), Has: "bad", Next: "corrected", Attempt: "nodeSelector", Changes: "nodeSelector"}
	nodes := []Node{broken, broken}
	nodes[1].ID = 1
	if first := FirstFailed(nodes, &nodes[0]); first != nil {
		t.Errorf("it waits for %+v", first)
	}
	if nodes[1].Has = "corrected"; FirstFailed(nodes, &nodes[0]) == nil {
		t.Error("it gets what the other one does not run with")
	}
	if nodes[0].Has = "corrected"; FirstFailed(nodes, &nodes[0]) != nil {
		t.Error("both wait for each other with the correction of a live property")
	}
}
