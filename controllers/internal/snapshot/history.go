package snapshot

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/reconcile"
)

// History remembers for how long things have been observed. It does lead to restarts, but losing it only delays them. The zero value is
// ready to use.
type History struct {
	fenced, offline, behind, unheard, cutOff reconcile.Timer[int32]
	leader                                   reconcile.Timer[leadership]
	spec                                     reconcile.Timer[int64]
	// leastLag is the smallest lag of each directory of a controller that is behind.
	leastLag map[int32]map[string]int64
	// stalled times each lagging broker since it was missing from the fewest ISRs, and leastMissing is that number.
	stalled      reconcile.Timer[int32]
	leastMissing map[int32]int
	// lostVoters has the final result of probing each process.
	lostVoters reconcile.NodeCache[string, bool]
}

type leadership struct{ id, epoch int32 }

func (h *History) observeNode(c *Cluster, n *Node) {
	if c.Kafka != nil && n.Pod != nil && n.Paused == "" {
		n.OfflineFor = h.offline.Observe(n.ID, n.Offline != nil, c.Now)
	}
	if c.Kafka != nil {
		n.StalledFor = h.stalledFor(c, n)
	}
	if n.Running.Process != "" {
		n.LostVoters, _ = h.lostVoters.Get(n.ID, n.Running.Process)
	}
	if n.CutOff = h.cutOff.Elapsed(n.ID, c.Now) >= cutOffAfter; !c.AskedAt.IsZero() && !h.NeedsProbe(c, n) {
		h.cutOff.Reset(n.ID)
		n.CutOff = false
	}
}

// stalledFor returns for how long a lagging broker has made no progress. A replica that keeps leaving and rejoining its ISR is none.
func (h *History) stalledFor(c *Cluster, n *Node) time.Duration {
	if n.State.Kind != nodestate.CatchingUp {
		delete(h.leastMissing, n.ID)
		return 0
	}
	missing := 0
	for p := range c.PartitionsOn(n.ID) {
		if !slices.Contains(p.ISR, n.ID) {
			missing++
		}
	}
	if h.leastMissing == nil {
		h.leastMissing = map[int32]int{}
	}
	if least, isKnown := h.leastMissing[n.ID]; !isKnown || missing < least {
		h.leastMissing[n.ID] = missing
		h.stalled.Reset(n.ID)
	}
	return h.stalled.Observe(n.ID, true, c.Now)
}

func (h *History) observeCluster(c *Cluster) {
	access := c.ExternalAccess()
	c.SpecUnseen = access != nil && access.ObservedGeneration < c.Resource.Generation
	h.spec.Keep(c.Resource.Generation)
	c.SpecUnseenFor = h.spec.Observe(c.Resource.Generation, c.SpecUnseen, c.Now)
	if c.Quorum == nil {
		clear(h.leastLag) // a controller may follow in the meantime
		h.leader.Keep()
		h.unheard.Keep()
		return
	}
	c.MayCountDead = h.mayCountDead(c)
}

// silentFor returns for how long a controller has neither followed the leader nor come closer. A combined node is judged as a broker.
func (h *History) silentFor(c *Cluster, n *Node) time.Duration {
	if n.Broker || c.Quorum == nil {
		return 0
	}
	if !c.HasLeader() || !nodestate.HasBeenReady(n.Pod) || nodestate.Follows(c.Quorum, n.ID) {
		delete(h.leastLag, n.ID)
		return 0
	}
	if h.leastLag == nil {
		h.leastLag = map[int32]map[string]int64{}
	}
	if h.leastLag[n.ID] == nil {
		h.leastLag[n.ID] = map[string]int64{}
		h.behind.Reset(n.ID)
	}
	for directory, lag := range c.Quorum.LagsOf(n.ID) {
		if least, isKnown := h.leastLag[n.ID][directory]; !isKnown || lag < least {
			h.leastLag[n.ID][directory] = lag
			h.behind.Reset(n.ID)
		}
	}
	return h.behind.Observe(n.ID, true, c.Now)
}

// mayCountDead is true for one broker session after anything that can hide a crash. Each election starts new sessions, even if the same
// node wins. Kafka can be slow just then, so time counts from the end of one request to the beginning of another.
func (h *History) mayCountDead(c *Cluster) bool {
	term, leader := leadership{c.Quorum.Leader, c.Quorum.Epoch}, c.Node(c.Quorum.Leader)
	h.leader.Keep(term)
	if h.leader.Observe(term, true, c.AnsweredAt) == 0 || leader == nil {
		h.unheard.Keep()
	}
	if leader == nil {
		return false
	}
	session := fencingTime(leader)
	isJustElected := h.leader.Elapsed(term, c.Now) < session
	isJustReady := func(n *Node) bool { return n.Running.IsReady && c.Now.Sub(n.Running.ReadySince).Abs() < session }
	// Behind Linkerd, a broker is ready before it registers again, which is what removes its previous process from the ISR. The crash of a
	// combined node can cause an election before the kubelet reports it.
	mayHideCrash := func(n *Node) bool {
		isRecent := isJustElected || isJustReady(n)
		return isRecent && n.Broker && n.State.Serves() && (n.Controller || nodestate.IsAlwaysReady(n.Pod))
	}
	isOnlyVoterNew := len(c.Quorum.Voters) == 1 && isJustReady(leader) // it begins to lead a moment after it is ready
	return h.hasUnheard(c, session) || isOnlyVoterNew || c.Any(mayHideCrash)
}

// hasUnheard reports whether a broker seems to serve, has never fetched from this leader, and may yet be fenced.
func (h *History) hasUnheard(c *Cluster, session time.Duration) (found bool) {
	heard := make(map[int32]bool, len(c.Nodes))
	for _, replicas := range [][]kafka.QuorumReplica{c.Quorum.Voters, c.Quorum.Observers} {
		for _, r := range replicas {
			heard[r.ID] = heard[r.ID] || r.CaughtUpAgo >= 0
		}
	}
	for _, n := range c.Nodes {
		isUnheard := c.Kafka != nil && n.Broker && n.State.Serves() && !heard[n.ID]
		h.unheard.Observe(n.ID, isUnheard, c.AnsweredAt)
		found = found || isUnheard && h.unheard.Elapsed(n.ID, c.AskedAt) < session
	}
	return found
}

// fencingTime returns how long a controller takes to fence a broker that sends no heartbeats.
func fencingTime(controller *Node) time.Duration {
	const kafkaDefault, margin = 9 * time.Second, 2 * time.Second
	if ms, err := strconv.Atoi(properties.Values(controller.Spec.Config)["broker.session.timeout.ms"]); err == nil {
		return time.Duration(ms)*time.Millisecond + margin
	}
	return kafkaDefault + margin
}

// cutOffAfter is for how long a broker must have failed to reach the active controller.
const cutOffAfter = time.Minute

// NeedsProbe reports whether it is still unknown if a broker's process reaches the active controller.
//
// While a new cluster elects its first leaders, a broker may truncate the start of the metadata log, and then never learns who the voters
// are (in Kafka 4.3.1, KRaftControlRecordStateMachine does not read them again). If it has not found the active controller by then, it
// serves, but new producers get no ID. If it has, it is fenced after the next election. Only a restart helps.
func (h *History) NeedsProbe(c *Cluster, n *Node) bool {
	isServing := n.Broker && n.State.Serves() && n.Running.Process != ""
	return c.HasLeader() && isServing && !h.lostVoters.Has(n.ID, n.Running.Process)
}

// Probed records the result of kafka.Admin.ReachesController. A broker that does not answer may still reach the controller.
func (h *History) Probed(n *Node, reaches bool, err error, now time.Time) {
	h.cutOff.Observe(n.ID, err == nil && !reaches, now)
	if hasLost := errors.Is(err, kafka.ErrVotersLost); hasLost || reaches {
		h.lostVoters.Set(n.ID, n.Running.Process, hasLost)
	}
}
