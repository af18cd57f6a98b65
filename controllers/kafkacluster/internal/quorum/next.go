package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/kafka"
)

// Next plans the next change to the voter set.
func Next(facts Facts) Plan {
	if wait := wholeQuorumWaits(facts); wait != nil {
		return Plan{Waits: []Wait{*wait}}
	}
	p := &planner{facts: facts, wanted: map[int32]Controller{}}
	for _, c := range facts.Wanted {
		p.wanted[c.ID] = c
	}
	for _, change := range p.changes() {
		if facts.Static {
			return Plan{Waits: []Wait{{-1, WaitStatic, "the voters of a static quorum cannot change: set spec.adoption.finalized first"}}}
		}
		p.decide(change)
	}
	slices.SortFunc(p.plan.Waits, func(a, b Wait) int { return cmp.Compare(a.ID, b.ID) })
	return p.plan
}

// IsVoterCaughtUp tells whether a voter counts for a majority: it was caught up within the fetch timeout, or leads.
func IsVoterCaughtUp(q *kafka.Quorum, voter kafka.QuorumReplica) bool {
	return voter.ID == q.Leader || isCaughtUp(voter)
}

// IsMajority tells whether so many voters are a majority of all.
func IsMajority(voters, all int) bool { return 2*voters > all }

func isCaughtUp(r kafka.QuorumReplica) bool {
	return r.CaughtUpAgo >= 0 && r.CaughtUpAgo <= fetchTimeout
}

// wholeQuorumWaits is for facts that allow no change at all.
func wholeQuorumWaits(facts Facts) *Wait {
	switch {
	case !facts.Established:
		return &Wait{-1, WaitFirstStart, "the cluster is still bootstrapping, so it keeps its initial voters"}
	case len(facts.Wanted) == 0:
		return &Wait{-1, WaitNoneWanted, "the spec has no controller, so the voter set is left unchanged"}
	case facts.Quorum == nil:
		return &Wait{-1, WaitQuorumUnknown, "the metadata quorum is unreachable, so its voters are unknown"}
	case facts.Quorum.Leader < 0:
		return &Wait{-1, WaitNoLeader, "the metadata quorum has no leader, so the voter set cannot change"}
	}
	return nil
}

type planner struct {
	facts  Facts
	wanted map[int32]Controller
	plan   Plan
}

// change is one change that is due: to add a controller, or to remove a voter.
type change struct {
	rank   int // the lowest comes first
	add    *Controller
	remove *kafka.QuorumReplica
}

// deadAfter is how long a voter must lag to count as dead rather than slow. A voter that seems never to have caught up
// may be healthy, because a newly elected leader knows nothing about its followers.
const deadAfter = nodestate.FollowTimeout

// awaitedFor is the grace period for a restarting voter while some brokers know too few of the other controllers.
const awaitedFor = 10 * time.Minute

// Ranks of changes.
const (
	rankDead = iota
	rankAdd
	rankLive
	rankLeader
)

func (c change) id() int32 {
	if c.add != nil {
		return c.add.ID
	}
	return c.remove.ID
}

// changes are those that are due, in their order.
func (p *planner) changes() []change {
	var due []change
	for i := range p.facts.Quorum.Voters {
		voter := &p.facts.Quorum.Voters[i]
		if rank, isDue := p.removalRank(voter); isDue {
			due = append(due, change{rank: rank, remove: voter})
		}
	}
	for i := range p.facts.Wanted {
		controller := &p.facts.Wanted[i]
		if p.voter(controller.ID) == nil {
			due = append(due, change{rank: rankAdd, add: controller})
		}
	}
	slices.SortStableFunc(due, func(a, b change) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.id(), b.id()))
	})
	return due
}

// removalRank tells whether a voter should go, and how soon.
func (p *planner) removalRank(voter *kafka.QuorumReplica) (rank int, due bool) {
	_, wanted := p.wanted[voter.ID]
	switch {
	case wanted:
		return rankDead, p.isReplaced(voter)
	case voter.ID != p.facts.Quorum.Leader && p.isDead(voter):
		return rankDead, true
	case voter.ID == p.facts.Quorum.Leader:
		return rankLeader, true
	}
	return rankLive, true
}

// isDead reports whether a voter has lagged for too long to be worth waiting for.
func (p *planner) isDead(voter *kafka.QuorumReplica) bool {
	lags := max(voter.CaughtUpAgo, p.facts.Unheard[voter.ID])
	isAwaited := len(p.facts.Unaware) > 0 && slices.Contains(p.facts.Returning, voter.ID) && lags < awaitedFor
	return lags > deadAfter && !isAwaited
}

// isReplaced reports whether a wanted controller has lost its voting directory: the voter lags, and the same controller
// has caught up as an observer with another directory ID. Until then, the original directory may still return.
func (p *planner) isReplaced(voter *kafka.QuorumReplica) bool {
	if p.caughtUp(*voter) || !p.wanted[voter.ID].Ready {
		return false
	}
	observer := p.observer(voter.ID)
	return observer != nil && observer.DirectoryID != voter.DirectoryID && isCaughtUp(*observer)
}

// decide makes the change, if it is the first that can be made, or says why it waits.
func (p *planner) decide(c change) {
	code, message := "", ""
	if c.add != nil {
		code, message = p.addingWaits(*c.add)
	} else {
		code, message = p.removingWaits(c)
	}
	if code == "" && (p.plan.Add != nil || p.plan.Remove != nil) {
		code, message = WaitQueued, fmt.Sprintf("controller %d is waiting for another change to the voter set", c.id())
	}
	if code != "" {
		p.plan.Waits = append(p.plan.Waits, Wait{ID: c.id(), Code: code, Message: message})
		return
	}
	if c.add != nil {
		p.add(*c.add)
	} else {
		p.remove(c)
	}
}

func (p *planner) add(c Controller) {
	p.plan.Add = &kafka.Voter{ID: c.ID, DirectoryID: p.observer(c.ID).DirectoryID, Host: c.Host, Port: c.Port}
	p.plan.Reason = fmt.Sprintf("controller %d is in the spec and has caught up", c.ID)
}

func (p *planner) remove(c change) {
	p.plan.Remove = &RemoveVoter{ID: c.remove.ID, DirectoryID: c.remove.DirectoryID, Dead: !p.caughtUp(*c.remove)}
	p.plan.Reason = fmt.Sprintf("controller %d is no longer in the spec", c.id())
	if _, wanted := p.wanted[c.id()]; wanted {
		p.plan.Reason = fmt.Sprintf("controller %d has lost the directory %s and has caught up with another one", c.id(), c.remove.DirectoryID)
	}
}

// addingWaits says why a controller cannot become a voter yet.
func (p *planner) addingWaits(c Controller) (code, message string) {
	observer := p.observer(c.ID)
	switch {
	case !c.Ready:
		return WaitNotReady, fmt.Sprintf("controller %d becomes a voter once its Pod is ready", c.ID)
	case observer == nil:
		return WaitNotObserving, fmt.Sprintf("controller %d becomes a voter once it fetches the metadata log from the leader", c.ID)
	case !isCaughtUp(*observer):
		return WaitLagging, fmt.Sprintf("controller %d becomes a voter once it has caught up: it is %d records behind", c.ID, observer.Lag)
	}
	if broker := p.cutOffBy(c); broker != "" {
		return WaitBrokers, fmt.Sprintf("controller %d becomes a voter once %s has been restarted with the new controller list", c.ID, broker)
	}
	return p.majorityWaits(fmt.Sprintf("controller %d is not added", c.ID), p.countCaughtUp(change{rank: rankAdd})+1, len(p.facts.Quorum.Voters)+1)
}

// removingWaits says why a voter cannot be removed yet.
func (p *planner) removingWaits(c change) (code, message string) {
	left := len(p.facts.Quorum.Voters) - 1
	if left == 0 {
		return WaitLastVoter, fmt.Sprintf("controller %d is the last voter: another controller must become a voter first", c.id())
	}
	hasSuccessor := slices.ContainsFunc(p.facts.Wanted, func(w Controller) bool { return p.voter(w.ID) != nil })
	if c.rank != rankDead && (left < len(p.wanted) || !hasSuccessor) {
		return WaitReplacement, fmt.Sprintf("controller %d stays a voter until all controllers in the spec are voters (missing: %s)", c.id(), p.missing())
	}
	if c.rank != rankDead && len(p.facts.Unaware) > 0 {
		return WaitBrokers, fmt.Sprintf("controller %d stays a voter until %s has been restarted with the new controller list", c.id(), p.facts.Unaware[0].Title)
	}
	return p.majorityWaits(fmt.Sprintf("voter %d is not removed", c.id()), p.countCaughtUp(c), left)
}

// cutOffBy names a broker that could lose the quorum if a controller became a voter.
func (p *planner) cutOffBy(c Controller) string {
	for _, broker := range p.facts.Unaware {
		if !broker.Votes && CutsOff(p.facts.Quorum, c.ID, broker.Knows) {
			return broker.Title
		}
	}
	return ""
}

// CutsOff reports whether adding a voter could cut a broker off from the quorum, because the voters that the broker
// does not know would form a majority. Otherwise, every majority includes a controller that the broker knows.
func CutsOff(q *kafka.Quorum, added int32, knows []int32) bool {
	voters := []int32{added}
	for _, voter := range q.Voters {
		voters = append(voters, voter.ID)
	}
	unknown := slices.DeleteFunc(voters, func(id int32) bool { return slices.Contains(knows, id) })
	return IsMajority(len(unknown), len(q.Voters)+1)
}

func (p *planner) majorityWaits(what string, caughtUp, all int) (code, message string) {
	if IsMajority(caughtUp, all) {
		return "", ""
	}
	return WaitMajority, fmt.Sprintf("%s: only %d of %d voters would be caught up, which is not a majority", what, caughtUp, all)
}

// missing names the wanted controllers that do not vote.
func (p *planner) missing() string {
	var ids []string
	for _, c := range p.facts.Wanted {
		if p.voter(c.ID) == nil {
			ids = append(ids, fmt.Sprint(c.ID))
		}
	}
	return strings.Join(ids, ", ")
}

// countCaughtUp counts the voters that stay and are caught up. For a change that repairs the quorum, one that is half up counts too:
// its restart may wait for that repair.
func (p *planner) countCaughtUp(c change) int {
	count := 0
	for i := range p.facts.Quorum.Voters {
		voter := &p.facts.Quorum.Voters[i]
		helps := c.rank <= rankAdd && p.wanted[voter.ID].HalfUp && IsVoterCaughtUp(p.facts.Quorum, *voter)
		if voter != c.remove && (p.caughtUp(*voter) || helps) {
			count++
		}
	}
	return count
}

// caughtUp tells whether a voter counts. Kafka takes a while to notice that one is gone; its Pod may tell sooner.
func (p *planner) caughtUp(voter kafka.QuorumReplica) bool {
	if c, wanted := p.wanted[voter.ID]; wanted && !c.Ready || slices.Contains(p.facts.Away, voter.ID) {
		return false
	}
	return IsVoterCaughtUp(p.facts.Quorum, voter)
}

func (p *planner) voter(id int32) *kafka.QuorumReplica {
	for i := range p.facts.Quorum.Voters {
		if p.facts.Quorum.Voters[i].ID == id {
			return &p.facts.Quorum.Voters[i]
		}
	}
	return nil
}

// observer returns a controller's observer entry. A reformatted controller may also be listed under its previous
// directory ID, so the entry that caught up most recently wins.
func (p *planner) observer(id int32) *kafka.QuorumReplica {
	var best *kafka.QuorumReplica
	for i := range p.facts.Quorum.Observers {
		o := &p.facts.Quorum.Observers[i]
		if o.ID == id && (best == nil || isFresher(*o, *best)) {
			best = o
		}
	}
	return best
}

func isFresher(a, b kafka.QuorumReplica) bool {
	if (a.CaughtUpAgo < 0) != (b.CaughtUpAgo < 0) {
		return b.CaughtUpAgo < 0
	}
	return a.CaughtUpAgo < b.CaughtUpAgo
}

// HasCaughtUp tells whether a controller votes and has caught up, as far as the quorum itself knows.
func HasCaughtUp(q *kafka.Quorum, id int32) bool {
	return slices.ContainsFunc(q.Voters, func(v kafka.QuorumReplica) bool { return v.ID == id && IsVoterCaughtUp(q, v) })
}
