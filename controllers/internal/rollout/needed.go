package rollout

import "slices"

// Needed are the nodes that nobody may stop, whatever for: a partition would be left with fewer in-sync replicas than
// min.insync.replicas, or the quorum without a majority. Without a quorum that can be asked, all controllers are needed.
func Needed(facts Facts) map[int32]bool {
	facts.Nodes = slices.Clone(facts.Nodes)
	for i := range facts.Nodes {
		facts.Nodes[i].Reason = "somebody stops it"
	}
	p := newPlanner(facts)
	p.sweep()
	needed := map[int32]bool{}
	for i := range p.states {
		s := &p.states[i]
		isUnknown, _ := isControllerNew(p, s)
		isNeeded := s.blocked.count > 0 || isUnknown != ""
		if s.Controller && !isNeeded {
			code, _ := hasNoQuorumLeader(p, s)
			if code == "" {
				code, _ = losesQuorumMajority(p, s)
			}
			isNeeded = code != ""
		}
		if isNeeded {
			needed[s.ID] = true
		}
	}
	return needed
}
