package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/quorum"
)

// Next plans the next restarts.
//
// Nodes that hang come first, because they serve nobody. Controllers come before brokers and the active controller after the
// others, each alone. The first broker with a new configuration goes alone, too. Then as many brokers of one rack stop together as
// their partitions allow.
//
// Nodes without a process are none of this: whoever repairs makes their next Pod from the wanted configuration at once.
func Next(facts Facts) Plan {
	p := newPlanner(facts)
	p.sweep()
	slices.SortStableFunc(p.candidates, func(a, b *state) int { return a.healingRank() - b.healingRank() })
	for _, c := range p.candidates {
		p.decide(c)
	}
	p.chooseBrokers()
	p.finish()
	return p.plan
}

// planner is one pass.
type planner struct {
	Facts
	index index
	// states are those of Nodes, in the same order.
	states []state
	// candidates are the nodes that need a restart, in the order in which they get it.
	candidates []*state
	// onTheWay is the first node that the others wait for, because it is on its way back, and behind the first that catches up.
	onTheWay, behind *Node
	// serves: at least one broker does.
	serves bool
	// proven are the configurations that a broker runs with.
	proven map[string]bool
	// holder is the candidate that is restarted, or that later phases wait for.
	holder *state
	// ready are the brokers that may stop, each for itself.
	ready []*state
	// chosen are those that are restarted.
	chosen []*state

	plan Plan
}

// state is what a pass finds out about a node.
type state struct {
	*Node
	place int
	phase phase
	// wait is why it is not restarted now.
	wait *Wait

	// blocked are the partitions that its stop would harm, and code is why the first of them is.
	blocked tally
	code    string
	// unprotected is the number of partitions that nobody can keep writable while it is stopped.
	unprotected int
	// heals: a partition has no leader, because this broker has lost its disk for a while. Kafka looks for it at its next start.
	heals bool
}

// phase orders nodes: those of a phase come before those of the next.
type phase int

const (
	hanging phase = iota
	otherControllers
	activeController
	brokers
)

func newPlanner(facts Facts) *planner {
	p := &planner{Facts: facts, index: newIndex(facts.Nodes), states: make([]state, len(facts.Nodes)), proven: map[string]bool{}}
	for i := range facts.Nodes {
		node := &facts.Nodes[i]
		s := &p.states[i]
		*s = state{Node: node, place: i, phase: p.phaseOf(node)}
		if node.Reason != "" && !node.State.Stopped {
			p.candidates = append(p.candidates, s)
		}
		if p.onTheWay == nil && node.State.Returns() {
			p.onTheWay = node
		}
		if node.isCatchingUp() && (p.behind == nil || node.ID < p.behind.ID) {
			p.behind = node
		}
		p.serves = p.serves || node.Broker && node.State.Serves()
		if node.State.Kind == nodestate.Running && node.Has != "" {
			p.proven[node.Has] = true
		}
	}
	slices.SortFunc(p.candidates, func(a, b *state) int {
		return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.inSyncRank(), b.inSyncRank()), cmp.Compare(a.ID, b.ID))
	})
	return p
}

// isCatchingUp tells a broker that is back and catches up from one that nobody waits for. One that needs a restart
// itself is not waited for: it may lag for the very reason that its restart takes away.
func (n *Node) isCatchingUp() bool { return n.State.Kind == nodestate.CatchingUp && n.Reason == "" }

// inSyncRank puts brokers first that are out of sync anyway.
func (s *state) inSyncRank() int {
	if s.State.Kind == nodestate.CatchingUp {
		return 0
	}
	return 1
}

// healingRank puts brokers first whose restart may bring a partition back.
func (s *state) healingRank() int {
	if s.heals {
		return 0
	}
	return 1
}

func (p *planner) phaseOf(node *Node) phase {
	switch {
	case node.State.Kind == nodestate.Hanging:
		return hanging
	case !node.Controller:
		return brokers
	case p.Quorum != nil && p.Quorum.Leader == node.ID:
		return activeController
	}
	return otherControllers
}

// decide restarts a candidate that goes alone, if nothing holds it back, or says why it waits.
func (p *planner) decide(c *state) {
	for _, check := range checksOf(c) {
		if code, message := check(p, c); code != "" {
			c.wait = &Wait{ID: c.ID, Code: code, Message: message}
			if p.holder == nil && p.holdsLaterPhases(c, code) {
				p.holder = c
			}
			return
		}
	}
	isHarmless := c.phase == hanging || c.isHopeless()
	if c.phase == brokers && !isHarmless && !c.heals {
		p.ready = append(p.ready, c)
		return
	}
	p.chosen = []*state{c}
	p.plan.Harmless, p.plan.Heals = isHarmless, c.heals
	p.plan.QuorumUnprotected = c.Controller && !p.plan.Harmless && !p.keepsMajority(c)
	p.holder = c
}

// finish writes the plan.
func (p *planner) finish() {
	for _, c := range p.chosen {
		p.plan.Restart = append(p.plan.Restart, Step{ID: c.ID, Reason: c.Reason, AsItWas: p.staysAsItWas(c), Unprotected: c.unprotected})
	}
	for _, c := range p.candidates {
		switch {
		case slices.Contains(p.chosen, c):
		case c.wait != nil:
			p.plan.Waits = append(p.plan.Waits, *c.wait)
		default:
			p.plan.Waits = append(p.plan.Waits, Wait{ID: c.ID, Code: WaitQueued, Message: p.titles() + " first"})
		}
	}
}

// staysAsItWas tells whether a node that cannot wait is restarted without a change that has broken another one, or that another one may
// just be starting with.
func (p *planner) staysAsItWas(c *state) bool {
	isHanging := c.phase == hanging
	return isHanging && p.onTheWay != nil || c.Expires && p.unreached() != nil || (isHanging || c.Urgent) && FirstFailed(p.Nodes, c.Node) != nil
}

// titles names the nodes that are restarted.
func (p *planner) titles() string {
	if len(p.chosen) == 1 {
		return p.chosen[0].title() + " is restarted"
	}
	var ids []string
	for _, c := range p.chosen {
		ids = append(ids, fmt.Sprint(c.ID))
	}
	return "brokers " + strings.Join(ids, ", ") + " are restarted"
}

// holdsLaterPhases tells whether a controller that waits is worth waiting for: it will be restarted soon. What waits for
// a broken node may wait for ever, and stops nobody else.
func (p *planner) holdsLaterPhases(c *state, code string) bool {
	switch {
	case !c.Controller || !c.State.Serves() && !c.State.Returns():
		return false
	case code == WaitQuorumMajority:
		return p.missingVotersReturn(c)
	}
	return code == WaitJoining
}

// check is one thing that can hold a candidate back: its code and a sentence, both empty if it does not.
type check func(*planner, *state) (code, message string)

var (
	checks = []check{
		isStopping, isHeld, isLastKnown, isStarting, isKafkaUnreachable, hasNoQuorumLeader, isAddressPending, getsFailedChange,
		isOtherOnTheWay, isOtherCatchingUp, mayCountDead, isOtherUnreached, losesQuorumMajority, comesAfterControllers, harmsPartition,
		isAnotherChosen,
	}
	// A broker that hangs serves nobody, so that its restart harms nobody. Others would wait for it.
	checksOfHanging = []check{isHeld, hasNoQuorumLeader, isAnotherChosen, isRestartTried, takesMajority}
	// Nobody waits for a node that may never start with its configuration.
	checksOfHopeless = []check{isHeld, isAnotherChosen, takesMajority}
)

func checksOf(c *state) []check {
	switch {
	case c.phase == hanging:
		return checksOfHanging
	case c.isHopeless():
		return checksOfHopeless
	}
	return checks
}

// isHopeless tells a node that may start for ever: with a configuration that it has never run with, and that has been corrected since, or
// without controllers that it knows. One that a partition needs has joined the cluster, and its Pod is about to be ready.
func (s *state) isHopeless() bool {
	isCorrected := s.Untried && s.Has != s.Next
	return s.State.Kind == nodestate.Starting && isCorrected && s.blocked.count == 0 || s.State.Kind == nodestate.Broken && (isCorrected || s.Stranded)
}

func isStopping(_ *planner, c *state) (code, message string) {
	if c.State.Kind != nodestate.Stopping {
		return "", ""
	}
	return WaitStopping, fmt.Sprintf("%s is stopping and comes back with the wanted configuration", c.title())
}

func isHeld(_ *planner, c *state) (code, message string) { return c.Held.Code, c.Held.Message }

// isLastKnown holds the last controller back that a broker knows: without it, the broker would not find the next leader. Such a broker is
// restarted soon. Only a healthy controller waits, because the broker may wait for one that is not.
func isLastKnown(p *planner, c *state) (code, message string) {
	if !c.Controller || p.Quorum == nil || len(p.Quorum.Voters) < 3 { // a smaller quorum has no leader without it
		return "", ""
	}
	if !quorum.HasCaughtUp(p.Quorum, c.ID) || !c.State.Serves() || c.Expires || c.Impaired {
		return "", ""
	}
	isOther := func(id int32) bool {
		other := p.state(id)
		return other != nil && other != c && other.Controller && other.State.Serves()
	}
	for i := range p.Nodes {
		b := &p.Nodes[i]
		if !b.Controller && b.Urgent && b.State.Serves() && slices.Contains(b.Knows, c.ID) && !slices.ContainsFunc(b.Knows, isOther) {
			return WaitLastKnown, b.title() + " knows no other controller, and is restarted first"
		}
	}
	return "", ""
}

// isStarting protects a node that may be recovering its logs: stopping it would only make it start over.
func isStarting(_ *planner, c *state) (code, message string) {
	if c.State.Serves() {
		return "", ""
	}
	return WaitJoining, fmt.Sprintf("%s is not ready and may be recovering its logs", c.title())
}

// isKafkaUnreachable holds brokers alone back: a controller's stop takes no replica away.
func isKafkaUnreachable(p *planner, c *state) (code, message string) {
	if p.KafkaKnown || !c.Broker {
		return "", ""
	}
	return WaitKafkaUnreachable, "Kafka cannot be asked whether a restart is safe"
}

func hasNoQuorumLeader(p *planner, _ *state) (code, message string) {
	switch {
	case p.Quorum == nil:
		return WaitNoQuorumLeader, "the metadata quorum cannot be asked whether a restart is safe"
	case p.Quorum.Leader < 0:
		return WaitNoQuorumLeader, "the metadata quorum has no leader"
	}
	return "", ""
}

// isAddressPending holds brokers alone back: nobody outside is told where controllers are.
func isAddressPending(p *planner, c *state) (code, message string) {
	if !c.Broker || p.AddressesPending == "" {
		return "", ""
	}
	return WaitExternalAccess, p.AddressesPending
}

// getsFailedChange holds nobody back who stops working without a restart: that one leaves the change out.
func getsFailedChange(p *planner, c *state) (code, message string) {
	first := FirstFailed(p.Nodes, c.Node)
	if first == nil || c.Urgent {
		return "", ""
	}
	return WaitFirstFailed, fmt.Sprintf("%s does not run since the same change (%s)", first.title(), first.State.Reason)
}

// FirstFailed finds another node that ran before and does not run since the change that the given one would get; nil if there is none.
// If somebody runs with that configuration, one failure may have another cause. After the second, nobody who serves gets it.
func FirstFailed(nodes []Node, of *Node) *Node {
	var failed []*Node
	isProven := false
	isCorrected := of.Attempt != "" && of.State.Kind == nodestate.Broken // a correction has the names of what it corrects
	if isCorrected && of.Has == of.Next {
		return nil // it has that configuration already: the correction is of something else, such as a live property
	}
	for i := range nodes {
		switch n := &nodes[i]; {
		case n.State.Kind == nodestate.Running && n.Has == of.Next:
			isProven = true
		case n.ID != of.ID && n.Attempt != "" && n.State.Kind == nodestate.Broken && (n.Has == of.Next || !isCorrected && haveCommon(n.Attempt, of.Changes)):
			failed = append(failed, n)
		}
	}
	if isProven {
		failed = slices.DeleteFunc(failed, func(n *Node) bool { return n.Has != of.Next })
	}
	if of.Next == "" || len(failed) == 0 || isProven && (len(failed) == 1 || !of.State.Serves() || of.Has == of.Next) {
		return nil
	}
	return failed[0]
}

// haveCommon reports whether two lists of changes, separated by commas, have one in common.
func haveCommon(some, others string) bool {
	for name := range strings.SplitSeq(some, ",") {
		if slices.Contains(strings.Split(others, ","), name) {
			return true
		}
	}
	return false
}

func isOtherOnTheWay(p *planner, _ *state) (code, message string) {
	if p.onTheWay == nil {
		return "", ""
	}
	return WaitRestartInProgress, fmt.Sprintf("%s is not back yet", p.onTheWay.title())
}

// isRestartTried holds a broker that hangs back while no other one near it serves: they may all be cut off from the controllers, and the
// first one that is restarted shows whether that helps. Near are those of its rack; all, if none serves anywhere.
func isRestartTried(p *planner, c *state) (code, message string) {
	var tried *Node
	for i := range p.Nodes {
		other := &p.Nodes[i]
		isNear := other.Broker && (other.Rack == c.Rack || !p.serves)
		switch {
		case isNear && other.State.Serves():
			return "", ""
		case isNear && other.State.Returns() && tried == nil:
			tried = other
		}
	}
	if tried == nil || !c.Broker {
		return "", ""
	}
	return WaitRestartInProgress, fmt.Sprintf("%s is not back yet", tried.title())
}

// isOtherCatchingUp holds brokers alone back: a controller's stop takes no replica away. A certificate that ends waits only for the
// partitions of its own broker.
func isOtherCatchingUp(p *planner, c *state) (code, message string) {
	if p.behind == nil || !c.Broker || c.Expires {
		return "", ""
	}
	return WaitCatchingUp, fmt.Sprintf("broker %d is back, and %s", p.behind.ID, p.behind.State.Message)
}

// isOtherUnreached holds brokers alone back: no client connects to a controller. A sidecar can fail for ever, and a certificate ends.
func isOtherUnreached(p *planner, c *state) (code, message string) {
	other := p.unreached()
	if other == nil || !c.Broker || c.Expires {
		return "", ""
	}
	return WaitExternalAccess, fmt.Sprintf("%s is back, and %s", other.title(), other.Unreached)
}

// unreached is a node that has been restarted, and that clients do not reach; nil if there is none.
func (p *planner) unreached() *Node {
	for i := range p.Nodes {
		if n := &p.Nodes[i]; n.Unreached != "" && n.State.Serves() && n.Reason == "" {
			return n
		}
	}
	return nil
}

func mayCountDead(p *planner, c *state) (code, message string) {
	if !p.MayCountDead || !c.Broker || c.Controller && len(p.Quorum.Voters) == 1 {
		return "", ""
	}
	return WaitRestartInProgress, "a node has just started or begun to lead the quorum, and Kafka does not know yet which brokers are alive"
}

func isAnotherChosen(p *planner, _ *state) (code, message string) {
	if len(p.chosen) == 0 {
		return "", ""
	}
	return WaitQueued, p.titles() + " first"
}

func losesQuorumMajority(p *planner, c *state) (code, message string) {
	if !c.Controller || p.keepsMajority(c) || p.isMajorityLostAnyway(c) || p.isLastChance(c) {
		return "", ""
	}
	left, missing := p.votersWithout(c)
	return WaitQuorumMajority, fmt.Sprintf("only %d of %d voters would be left and caught up, which is no majority%s",
		left, len(p.Quorum.Voters), p.describeVoters(missing))
}

// takesMajority protects the vote of a node that is not up: the broker of a combined node can hang or start while its controller votes.
// And a controller that seems silent may just have elected the leader.
func takesMajority(p *planner, c *state) (code, message string) {
	if p.Quorum == nil {
		return "", ""
	}
	mayVote := quorum.HasCaughtUp(p.Quorum, c.ID) || c.State.Reason == nodestate.ReasonSilent
	canSpareOne := len(p.Quorum.Voters) > 2 || p.isQuorumGrowing()
	if !mayVote || !canSpareOne {
		return "", ""
	}
	if code, message = losesQuorumMajority(p, c); code != "" && c.Broker && c.phase == hanging && !p.missingVotersReturn(c) {
		message += ". If the repair of the others needs this broker, delete its Pod: the quorum has no leader until it is back"
	}
	return code, message
}

func comesAfterControllers(p *planner, c *state) (code, message string) {
	switch {
	case p.holder == nil || c.phase == p.holder.phase || p.plan.Harmless || p.plan.Heals:
		return "", ""
	case c.phase == activeController:
		return WaitActiveControllerLast, fmt.Sprintf("%s is the active controller and comes after %s", c.title(), p.holder.title())
	}
	return WaitControllersFirst, fmt.Sprintf("%s comes before the brokers", p.holder.title())
}

func harmsPartition(p *planner, c *state) (code, message string) {
	if c.blocked.count == 0 {
		return "", ""
	}
	partition := &p.Partitions[c.blocked.first]
	if other := p.missingBroker(c); other != nil && p.waitsInACircle(c) {
		return WaitFailedDisks, fmt.Sprintf("%s and %s have each lost a disk, and need each other's replicas. When the disk of one works again, delete its Pod: until it is back, %s%s may be unavailable",
			c.title(), other.title(), p.describe(c.blocked.first), c.blocked.more())
	}
	switch c.code {
	case WaitNoLeader:
		return c.code, fmt.Sprintf("%s%s has no leader", p.describe(c.blocked.first), c.blocked.more())
	case WaitUnprotected:
		return c.code, fmt.Sprintf("%s%s has no more replicas than min.insync.replicas: add replicas, or set rollout.unprotectedPartitions to Allow",
			p.describe(c.blocked.first), c.blocked.more())
	}
	return c.code, fmt.Sprintf("%s%s would keep %d of its in-sync replicas without broker %d, but min.insync.replicas is %d%s",
		p.describe(c.blocked.first), c.blocked.more(), p.liveISR(partition, c.ID), c.ID, minISR(partition), p.describeDead(partition))
}

// missingBroker is the one that has lost a disk with another replica of the partition that a broker waits for, and has to be restarted
// itself; nil if there is none.
func (p *planner) missingBroker(c *state) *state {
	if c.blocked.count == 0 {
		return nil
	}
	for _, id := range p.Partitions[c.blocked.first].Offline {
		if other := p.state(id); other != nil && other != c && other.State.Serves() && other.Reason != "" {
			return other
		}
	}
	return nil
}

// waitsInACircle tells whether a broker waits, by way of others, for itself.
func (p *planner) waitsInACircle(c *state) bool {
	next := p.missingBroker(c)
	for range p.states {
		if next == nil || next == c {
			break
		}
		next = p.missingBroker(next)
	}
	return next == c
}

func (n *Node) title() string {
	if n.Broker {
		return fmt.Sprintf("broker %d", n.ID)
	}
	return fmt.Sprintf("controller %d", n.ID)
}
