// Package nextpod decides what repair does about the Pod of a node. It is pure, and needs neither Kafka nor any other node.
//
// Repair restores a node and does not change it: another configuration may be the one that breaks nodes, or may wait for a window. So a
// lost Pod returns as it was, unless an inventory.Attempt says otherwise. A Pod in which nothing runs is replaced if another one may do
// better, because the kubelet can take five minutes to retry. The first matching rule decides.
package nextpod

import (
	"fmt"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/blueprint"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/scheduling"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
)

// Action is what to do about a node's Pod.
type Action string

// The actions.
const (
	Wait           Action = "Wait"
	Keep           Action = "Keep"
	CreateFromSpec Action = "CreateFromSpec"
	CreateAsItWas  Action = "CreateAsItWas"
	// Replace deletes a Pod in which nothing runs.
	Replace Action = "Replace"
	// Finish force-deletes a terminating Pod if its worker is gone.
	Finish Action = "Finish"
)

// Decision is an action with its reason.
type Decision struct {
	Action Action
	Why    string
	// Attempt, if it exists, is stored first, so that the next Pod follows the spec.
	Attempt inventory.Attempt
	// DryRun means that the attempt is dropped if the API server would refuse that Pod, because there would be no way back. With
	// KeepIfRefused, the current Pod then stays too.
	DryRun, KeepIfRefused bool
}

// Planner decides for the nodes of one snapshot.
type Planner struct {
	survey rollout.Survey
	// nodes are only needed, and set, if one of them is broken.
	nodes []rollout.Node
}

// New returns the planner for a snapshot.
func New(c *snapshot.Cluster) *Planner {
	p := &Planner{survey: rollout.Survey{Cluster: c}}
	if c.Any(func(n *snapshot.Node) bool { return n.State.Kind == nodestate.Broken }) {
		p.nodes = p.survey.Facts().Nodes
	}
	return p
}

// Decide returns what to do about the Pod of a node.
func (p *Planner) Decide(n *snapshot.Node) (d Decision) {
	switch {
	case n.Pod == nil:
		d.Action, d.Why = p.withoutPod(n)
		if d.Action == CreateFromSpec && !n.HasPVCs() {
			d.Action, d.Why = Wait, "its PVCs do not exist yet"
		}
	case n.HasLivePod():
		if d.Action, d.Why = p.withPod(n); d.Action == Replace && p.takesChange(n) {
			p.addChange(&d, n)
		}
	case n.WhyDiskAtRisk() != "":
		d.Action, d.Why = Wait, "a user can save its disk until Kubernetes ends the Pod"
	default:
		d = Decision{Action: Finish, Why: "its Pod is terminating", Attempt: p.requestedAttempt(n), DryRun: true}
	}
	return d
}

func (p *Planner) withoutPod(n *snapshot.Node) (Action, string) {
	switch idle, isInitialVoter := p.survey.WhyIdle(n), p.survey.IsInitialVoter(n.Node); {
	case idle.Reason != "":
		return Wait, idle.Message
	case n.Wanted == nil && (n.Config == nil || isInitialVoter): // no ConfigMap says how an initial voter is formatted
		return Wait, "its first start needs a usable spec"
	case n.Wanted == nil:
		return CreateAsItWas, "it has no usable spec"
	case n.Config == nil || isInitialVoter:
		return CreateFromSpec, "it has no previous configuration"
	case isChangeDecided(n):
		return CreateFromSpec, "it was stopped for a change"
	case needsRestoredVolume(n):
		return CreateFromSpec, "without its restored volume, Kafka would recreate those replicas empty"
	case p.hasMissedChange(n):
		return CreateFromSpec, "it was out of service while the spec changed"
	case !n.Matches(n.ConfigAnnotation(v1beta1.AnnotationIntent)):
		return CreateAsItWas, "its change has not passed the gate"
	case n.Paused != "" && len(n.DynamicChanges()) > 0:
		return CreateAsItWas, n.Paused
	}
	return CreateFromSpec, "it matches its spec"
}

func needsRestoredVolume(n *snapshot.Node) bool {
	return slices.ContainsFunc(n.VolumesIn(inventory.Restored), func(v *inventory.Volume) bool { return !n.CanDrop(v) })
}

// hasMissedChange reports whether a node that starts after a stop would be the last without its changes. Otherwise it takes its turn in the rollout.
func (p *Planner) hasMissedChange(n *snapshot.Node) bool {
	if n.ConfigAnnotation(inventory.AnnotationStopAllowed) == "" || !p.mayChange(n) {
		return false
	}
	return !p.survey.Any(func(other *snapshot.Node) bool { return other.HasLivePod() && other.Difference != "" })
}

func (p *Planner) withPod(n *snapshot.Node) (Action, string) {
	switch {
	case !n.State.Stopped:
		return Keep, "Kafka may be running"
	case n.WhyDiskAtRisk() != "" || p.survey.WhyVolumeLost(n.Node) != "":
		return Keep, "only a rebuild may abandon its data"
	case nodestate.IsOver(n.Pod):
		return Replace, fmt.Sprintf("it has ended (%s %s)", n.Pod.Status.Reason, n.Pod.Status.Message)
	case n.State.Kind != nodestate.Broken:
		return Keep, "it is starting"
	case p.hasWaitedForSpread(n):
		return Replace, "no worker node with room keeps the spread even, so it may now share one"
	case p.whyMoreRoom(n) != "":
		return Replace, p.whyMoreRoom(n)
	case n.Running.FoundBlank && n.FormattedLogDirs(n.Running.Volumes) == "":
		return Replace, "it may now start on an empty volume"
	case n.Wanted == nil && n.Paused == "" && awaitsReplacedPVC(n):
		return Replace, "it has other PVCs now"
	case p.takesChange(n):
		return Replace, n.Difference
	case n.Running.RestartRequested && n.Paused == "":
		return Replace, rollout.Requested
	}
	return Keep, "another Pod would do no better"
}

func (p *Planner) hasWaitedForSpread(n *snapshot.Node) bool {
	until := scheduling.WaitsForSpread(n.Pod)
	return !until.IsZero() && !p.survey.Now.Before(until)
}

// whyMoreRoom says why another Pod would do better with the volumes of a broken node. A container that waits for room notices growth by
// itself, but one in the kubelet's back-off can take minutes.
func (p *Planner) whyMoreRoom(n *snapshot.Node) string {
	isCrashing := n.State.Reason == nodestate.ReasonCrashing
	switch isBackingOff := isCrashing || n.State.Reason == nodestate.ReasonVolumeFull && !nodestate.HasProcess(n.Pod); {
	case isBackingOff && n.HasGrown():
		return "a volume has grown"
	case slices.ContainsFunc(n.FullVolumes(), n.GainsRoom):
		return "a full volume gets room with its next Pod"
	}
	return n.WhyRemount(p.survey.Now)
}

// isChangeDecided reports whether an attempt gives the next Pod what the spec says. A pause overrules it, unless the node cannot return as
// it was: the attempt is stored before the Pod stops, so it does not prove that the restart began before the pause.
func isChangeDecided(n *snapshot.Node) bool {
	if !n.Attempt.Exists() || n.Paused == "" {
		return n.Attempt.Exists()
	}
	_, err := desired.ReadIntent(n.Config.Data)
	return err != nil
}

func awaitsReplacedPVC(n *snapshot.Node) bool {
	isReplaced := func(v *inventory.Volume) bool { return v.LastPVC != "" && v.LastPVC != v.PVCName }
	return n.Config != nil && n.Pod.Spec.NodeName == "" && slices.ContainsFunc(n.Claimed, isReplaced)
}

// takesChange reports whether a node that does not run gets another configuration with its next Pod.
func (p *Planner) takesChange(n *snapshot.Node) bool {
	switch {
	case n.Difference == "":
		return false
	case p.survey.IsInitialVoter(n.Node):
		return true
	case nodestate.IsOver(n.Pod) && nodestate.HasRun(n.Pod), n.Running.FoundBlank, n.State.Reason == nodestate.ReasonVolumeFull && len(n.Drained) == 0 && !n.Running.RestartRequested:
		return false // its configuration is not why it stopped
	case n.Pod.Spec.NodeName == "" && p.awaitsPolicy(n) && !mayFitElsewhere(n):
		return false // when a stopped cluster starts, all of its Pods may be unschedulable at once
	}
	return p.mayChange(n)
}

func (p *Planner) awaitsPolicy(n *snapshot.Node) bool {
	return p.survey.PolicyHold(n).Reason != "" && !n.Running.RestartRequested
}

// mayFitElsewhere reports whether the scheduler may place the spec's Pod although it cannot place the current one.
func mayFitElsewhere(n *snapshot.Node) bool {
	needsOtherSize := n.ResizesByRestart || !n.IsResizable() && !n.Sizing.FitsIn(desired.KafkaOf(n.Pod).Resources)
	return needsOtherSize || n.Difference == blueprint.UnknownDifference || slices.ContainsFunc(n.Changes, desired.AffectsScheduling)
}

// mayChange reports whether a node that cannot run as it was may try the spec. A change that has broken another node would only cost one more.
func (p *Planner) mayChange(n *snapshot.Node) bool {
	if at, _ := p.survey.Index(n.ID); p.nodes != nil && rollout.FirstFailed(p.nodes, &p.nodes[at]) != nil {
		return false
	}
	return n.HasPVCs() && n.Paused == "" && p.survey.WhyKafkaTooOld(n) == ""
}

// MayFallBackToSpec reports whether a node may get the spec's Pod after the API server has refused its previous one.
func (p *Planner) MayFallBackToSpec(n *snapshot.Node) bool {
	// An attempt says nothing about dynamic properties.
	wasStoppedForIt := n.HasPVCs() && n.Attempt.Configuration == n.NextConfiguration() && len(n.DynamicChanges()) == 0
	return n.Wanted != nil && (p.mayChange(n) || wasStoppedForIt)
}

// MayReturnAsItWas reports whether a node that has a ConfigMap may get its previous Pod after the API server has refused the spec's.
func (p *Planner) MayReturnAsItWas(n *snapshot.Node) bool {
	return !p.survey.IsInitialVoter(n.Node) && !needsRestoredVolume(n)
}
