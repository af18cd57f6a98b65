package quorum

import (
	"maps"
	"slices"
	"time"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// FactsOf returns the facts about a quorum that has answered. The timer measures for how long the leader has not heard from each voter.
func FactsOf(c *snapshot.Cluster, unheard *reconcile.Timer[int32]) Facts {
	f := Facts{Established: c.Established, Static: c.PreviousQuorum.IsStatic(), Quorum: c.Quorum, Unheard: map[int32]time.Duration{}}
	for _, voter := range c.Quorum.Voters {
		f.Unheard[voter.ID] = unheard.Observe(voter.ID, voter.CaughtUpAgo < 0, c.Now)
	}
	unheard.Keep(slices.Collect(maps.Keys(f.Unheard))...)
	for _, n := range c.Nodes {
		if isUnaware(c, n) {
			f.Unaware = append(f.Unaware, Broker{Title: n.Title(), Knows: n.Running.Controllers, Votes: n.Controller})
		}
		if n.Controller && !n.Leaving {
			f.Wanted = append(f.Wanted, Controller{ID: n.ID, Host: c.Host(n.ID), Port: desired.ControllerPort, Ready: n.State.Serves(), HalfUp: n.Broker && n.State.IsHalfUp()})
		}
		if n.Controller && n.Leaving && !n.MayVote() {
			f.Away = append(f.Away, n.ID)
		}
		if n.Controller && n.Leaving && n.State.Returns() {
			f.Returning = append(f.Returning, n.ID)
		}
	}
	return f
}

// isUnaware reports whether a broker would not find the quorum without the leaving controllers. A leaving broker without replicas does not
// count: its removal may wait for the quorum, and its restart for the removal.
func isUnaware(c *snapshot.Cluster, n *snapshot.Node) bool {
	if !n.Broker || n.State.Kind == nodestate.Broken || c.WhyStranded(n) == "" {
		return false
	}
	return !n.Leaving || c.Kafka == nil || c.Replicas(n.ID) > 0
}

// MissingVoter returns a controller of the spec that runs but has not voted since its start, or not recently. A controller on an empty
// volume is ready at once, while Kafka still lists its previous directory as the voter.
func MissingVoter(c *snapshot.Cluster) *snapshot.Node {
	for _, n := range c.Nodes {
		if shouldVote := n.Controller && !n.Leaving && n.State.Serves(); !shouldVote || c.Quorum == nil {
			continue
		}
		counts := func(voter kafka.QuorumReplica) bool {
			wasHeard := voter.CaughtUpAgo >= 0 && voter.CaughtUpAgo < c.Now.Sub(n.Running.ReadySince) && nodestate.Follows(c.Quorum, n.ID)
			return voter.ID == n.ID && (IsVoterCaughtUp(c.Quorum, voter) || wasHeard && !c.IsObserver(n.ID))
		}
		if !slices.ContainsFunc(c.Quorum.Voters, counts) {
			return n
		}
	}
	return nil
}
