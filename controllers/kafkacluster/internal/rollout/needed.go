package rollout

import "slices"

// Needed returns the nodes that must not stop for any reason, because an ISR would fall below min.insync.replicas or the
// quorum would lose its majority. All nodes are needed while the quorum has no reachable leader, since dead brokers then stay
// in the ISR, and while a broker knows only one controller, since any stopped node could block that broker's restart.
func Needed(facts Facts) map[int32]bool {
	facts.Nodes = slices.Clone(facts.Nodes)
	for i := range facts.Nodes {
		facts.Nodes[i].Reason = "a hypothetical stop"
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
