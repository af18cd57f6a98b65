package rollout

import "slices"

// Needed are the nodes that nobody may stop, whatever for: a partition would be left with fewer in-sync replicas than
// min.insync.replicas, or the quorum without a majority. All nodes are needed while the quorum has no leader that answers: nobody
// takes a dead broker out of sync then. So are they while a broker knows only one controller: its restart could wait for any of them.
func Needed(facts Facts) map[int32]bool {
	facts.Nodes = slices.Clone(facts.Nodes)
	for i := range facts.Nodes {
		facts.Nodes[i].Reason = "somebody stops it"
	}
	p := newPlanner(facts)
	p.sweep()
	holds := func(s *state, checks ...check) bool {
		return slices.ContainsFunc(checks, func(check check) bool { code, _ := check(p, s); return code != "" })
	}
	isStranded := slices.ContainsFunc(p.states, func(s state) bool { return s.Controller && holds(p.state(s.ID), isLastKnown) })
	needed := map[int32]bool{}
	for i := range p.states {
		s := &p.states[i]
		if isStranded || s.blocked.count > 0 || holds(s, hasNoQuorumLeader, mayCountDead) || s.Controller && holds(s, losesQuorumMajority) {
			needed[s.ID] = true
		}
	}
	return needed
}
