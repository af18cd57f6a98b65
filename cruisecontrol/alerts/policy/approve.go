package policy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/plan"
	"koperator.dev/koperator/internal/cluster"
)

// Defaults of spec.alerts.
const (
	defaultCooldown      = 30 * time.Minute
	defaultStabilization = 10 * time.Minute
	defaultChangesPerDay = 10
)

// askAgain is the time between two looks at Kafka or at the Pods, whose changes no watch shows.
const askAgain = 30 * time.Second

// review is the question whether to approve one adjustment.
type review struct {
	*decider
	a      *v1beta1.KafkaAdjustment
	change v1beta1.Change
	limits *v1beta1.Alerts
	// result is the cluster as it would be, once fits has passed.
	result *v1beta1.KafkaCluster
}

// checks must all pass before an adjustment is approved. The first verdict is the one that people see.
var checks = []func(*review) *Verdict{
	(*review).isUnresolved,
	(*review).isUnanswered,
	(*review).fits,
	(*review).isFiring,
	(*review).isAllowed,
	(*review).isUncontested,
	(*review).isCooledDown,
	(*review).isInBudget,
	(*review).isNotPaused,
	(*review).hasRunningNode,
	(*review).isStable,
	(*review).isAtRest,
	(*review).suitsKafka,
	(*review).isAutomatic,
	(*review).hasStablePods,
}

// judge approves an adjustment, or says why not.
func (d *decider) judge(a *v1beta1.KafkaAdjustment) *Verdict {
	r := &review{decider: d, a: a, change: a.Spec.Change, limits: d.Cluster.Spec.Alerts}
	if a.Spec.Cause == nil {
		return cmp.Or(r.fits(), r.awaitsPerson())
	}
	for _, check := range checks {
		if verdict := check(r); verdict != nil {
			return verdict
		}
	}
	return d.takeEffect(a)
}

// lastChange is the latest adjustment of the same target that counts, and when it took effect; zero if there is none.
func (r *review) lastChange(counts func(v1beta1.Change) bool) (name string, at time.Time) {
	target := targetOf(r.a)
	for _, other := range r.Adjustments {
		if since := timeOf(other, v1beta1.AnnotationInEffectSince); other.Spec.Approved && since.After(at) && targetOf(other) == target && counts(other.Spec.Change) {
			name, at = other.Name, since
		}
	}
	return name, at
}

// isUnresolved ends a proposal whose alert has fired again and resolved. If the gap was short, nobody reports the first end.
func (r *review) isUnresolved() *Verdict {
	own := r.a.Spec.Cause
	for _, other := range r.Adjustments {
		isLater := other.Spec.Cause != nil && other.Spec.Cause.Fingerprint == own.Fingerprint && other.Spec.Cause.StartsAt.After(own.StartsAt.Time)
		if isLater && other.Annotations[v1beta1.AnnotationEndedBecause] == alertResolved && timeOf(other, v1beta1.AnnotationEndedAt).After(own.StartsAt.Time) {
			end(r.a, v1beta1.AdjustmentWithdrawn, r.Now, alertResolved)
			return ended(r.a)
		}
	}
	return nil
}

// isUnanswered ends a proposal whose alert began before a change that answers it. Three brokers that are overloaded together ask for
// one more broker, not for three.
func (r *review) isUnanswered() *Verdict {
	isDone := has(r.adjusted, r.change)
	name, at := r.lastChange(func(made v1beta1.Change) bool { return isDone || answers(made, r.change) })
	if name == "" || r.a.Spec.Cause.StartsAt.After(at) && !isDone && !r.isEcho() {
		return nil
	}
	end(r.a, v1beta1.AdjustmentWithdrawn, r.Now, "answered by "+name)
	return ended(r.a)
}

// echoWithin is how much later another replica of Prometheus can begin to fire the same alert.
const echoWithin = 2 * time.Minute

// isEcho tells whether an alert has added or removed a broker a moment ago, when it came from another replica of Prometheus.
func (r *review) isEcho() bool {
	own := r.a.Spec.Cause
	return (r.change.AddNode != nil || r.change.RemoveNode != nil) && slices.ContainsFunc(r.Adjustments, func(other *v1beta1.KafkaAdjustment) bool {
		cause := other.Spec.Cause
		return other.Spec.Approved && cause != nil && cause.Fingerprint == own.Fingerprint && own.StartsAt.Sub(cause.StartsAt.Time).Abs() < echoWithin
	})
}

// answers tells whether one change of a target makes another needless. An alert that was answered never acts, however long it fires.
func answers(made, wanted v1beta1.Change) bool {
	switch {
	case wanted.GrowVolume != nil:
		return isWithin(&wanted.GrowVolume.Size, &made.GrowVolume.Size)
	case wanted.Resources != nil:
		return (wanted.Resources.CPU == nil || made.Resources.CPU != nil) && (wanted.Resources.Memory == nil || made.Resources.Memory != nil)
	}
	return wanted.AddNode == nil || made.AddNode != nil
}

// isUncontested keeps all brokers while another alert asks for more.
func (r *review) isUncontested() *Verdict {
	for _, other := range r.Adjustments {
		if r.change.RemoveNode != nil && other.Spec.AddNode != nil && IsOpen(other) && r.isBefore(timeOf(other, v1beta1.AnnotationFiringUntil)) {
			return proposed("Contested", "the alert of %s asks for more brokers", other.Name)
		}
	}
	return nil
}

func (r *review) fits() *Verdict {
	if cluster.IsOneOff(r.change) {
		if _, err := objectFor(r.Cluster, r.a); err != nil {
			return misfit(err)
		}
	}
	approved := *r.a
	approved.Spec.Approved = true
	result, misfits := cluster.Adjust(r.adjusted, []*v1beta1.KafkaAdjustment{&approved})
	if r.result = result; misfits[r.a.Name] != nil {
		return misfit(misfits[r.a.Name])
	}
	return nil
}

// isFiring covers an alert whose end was never reported.
func (r *review) isFiring() *Verdict {
	if r.isBefore(timeOf(r.a, v1beta1.AnnotationFiringUntil)) {
		return nil
	}
	return Refused("NotFiring", "the alert was not repeated, so it may be resolved")
}

func (r *review) isAllowed() *Verdict {
	if r.limits == nil {
		return Refused("NotAllowed", "alerts change nothing without spec.alerts")
	}
	command := r.a.Spec.Cause.Command
	if _, err := actionOf(r.Cluster, command); err == nil {
		if r.change.RemoveNode == nil || r.limits.DownScale == nil {
			return nil // whoever wrote the template has set its limits
		}
		command = downScale // one template can remove broker after broker
	}
	switch isListed, exceeded := r.limit(command); {
	case !isListed:
		return Refused("NotAllowed", "spec.alerts does not list %s", command)
	case exceeded != "":
		return Refused("LimitReached", "spec.alerts.%s.%s", command, exceeded)
	}
	return nil
}

// limit finds the limits of a built-in command, and names the one that the change exceeds.
func (r *review) limit(command string) (isListed bool, exceeded string) {
	c, l, brokers := r.change, r.limits, int32(len(cluster.Brokers(r.result)))
	switch {
	case command == upScale && l.UpScale != nil && c.AddNode != nil:
		return true, cmp.Or(unless(brokers <= l.UpScale.MaxBrokers, "maxBrokers", l.UpScale.MaxBrokers),
			unless(cmp.Or(l.UpScale.Group, c.AddNode.Group) == c.AddNode.Group, "group", l.UpScale.Group))
	case command == downScale && l.DownScale != nil && c.RemoveNode != nil:
		return true, unless(brokers >= l.DownScale.MinBrokers, "minBrokers", l.DownScale.MinBrokers)
	case command == resizePvc && l.ResizePvc != nil && c.GrowVolume != nil:
		return true, unless(isWithin(&c.GrowVolume.Size, &l.ResizePvc.MaxSize), "maxSize", &l.ResizePvc.MaxSize)
	case command == addPvc && l.AddPvc != nil && c.AddVolume != nil:
		node, _ := cluster.NodeOf(r.result, c.AddVolume.Node)
		return true, cmp.Or(unless(isWithin(&c.AddVolume.Size, &l.AddPvc.MaxSize), "maxSize", &l.AddPvc.MaxSize),
			unless(len(node.Volumes) <= int(l.AddPvc.MaxVolumes), "maxVolumes", l.AddPvc.MaxVolumes))
	case command == resources && l.Resources != nil && c.Resources != nil:
		return true, cmp.Or(unless(isWithin(c.Resources.CPU, l.Resources.MaxCPU), "maxCPU", l.Resources.MaxCPU),
			unless(isWithin(c.Resources.Memory, l.Resources.MaxMemory), "maxMemory", l.Resources.MaxMemory))
	}
	return command == rebalance && l.Rebalance != nil && c.Rebalance != nil, ""
}

func unless[T comparable](holds bool, field string, limit T) string {
	var unset T
	switch {
	case holds:
		return ""
	case limit == unset:
		return field + " is not set"
	}
	return fmt.Sprintf("%s is %v", field, limit)
}

func orDefault(d *metav1.Duration, fallback time.Duration) time.Duration {
	return ptr.Deref(d, metav1.Duration{Duration: fallback}).Duration
}

func (r *review) isCooledDown() *Verdict {
	name, at := r.lastChange(func(v1beta1.Change) bool { return true })
	if until := at.Add(orDefault(r.limits.Cooldown, defaultCooldown)); r.isBefore(until) {
		return Refused("Cooldown", "the cooldown after %s lasts until %s", name, format(until))
	}
	return nil
}

func (r *review) isInBudget() *Verdict {
	spent, budget := int32(0), cmp.Or(r.limits.MaxChangesPerDay, defaultChangesPerDay)
	for _, other := range r.Adjustments {
		if other.Spec.Approved && r.isBefore(timeOf(other, v1beta1.AnnotationInEffectSince).Add(day)) {
			spent++
		}
	}
	if spent >= budget {
		return Refused("BudgetSpent", "spec.alerts.maxChangesPerDay is %d, and the last 24 hours had %d", budget, spent)
	}
	return nil
}

func (r *review) isNotPaused() *Verdict {
	if why := r.whyPaused(r.change); why != "" {
		return proposed("Paused", "%s", why)
	}
	return nil
}

// hasRunningNode holds back another volume while the broker is down, or has yet to get the last one.
func (r *review) hasRunningNode() *Verdict {
	if r.change.AddVolume == nil {
		return nil
	}
	status := cluster.StatusOf(&r.Cluster.Status, r.change.AddVolume.Node)
	if status == nil || !cluster.IsObserved(r.adjusted) {
		return unobserved()
	}
	if why := whyNotRunning(status); why != "" && !servesWithoutADisk(status) {
		return proposed("NodeDown", "%s", why)
	}
	isPending := func(v v1beta1.VolumeStatus) bool {
		return v.Phase == v1beta1.VolumePending || v.Phase == v1beta1.VolumeUnmounted
	}
	if i := slices.IndexFunc(status.Volumes, isPending); i >= 0 {
		return proposed("VolumePending", "volume %s of broker %d is still pending", status.Volumes[i].Name, status.ID)
	}
	return nil
}

// servesWithoutADisk can last until a person acts, while the other volumes of the broker fill up.
func servesWithoutADisk(node *v1beta1.NodeStatus) bool {
	trouble := meta.FindStatusCondition(node.Conditions, v1beta1.ConditionNodeHealthy)
	return node.Phase == v1beta1.NodeRunning && trouble != nil && trouble.Reason == v1beta1.ReasonDiskFailed
}

func unobserved() *Verdict {
	return proposed("NotObserved", "broker-manager has not seen the last change yet")
}

// followsLoad tells whether the change is an answer to load, which a broker that is down distorts.
func (r *review) followsLoad() bool { return volumeOf(r.change) == nil && r.change.Run == "" }

// isStable waits until all nodes have been running for a while. If the status is lost, the wait begins again.
func (r *review) isStable() *Verdict {
	if !r.followsLoad() {
		return nil
	}
	ready := meta.FindStatusCondition(r.Cluster.Status.Conditions, v1beta1.ConditionNodesReady)
	switch {
	case ready == nil || !cluster.IsObserved(r.adjusted):
		return unobserved()
	case ready.Status != metav1.ConditionTrue:
		return proposed("NodeDown", "waiting for all nodes to run: %s", ready.Message)
	}
	return r.hasStabilized(ready.LastTransitionTime.Time)
}

func (r *review) hasStabilized(started time.Time) *Verdict {
	if until := started.Add(orDefault(r.limits.StabilizationWindow, defaultStabilization)); r.isBefore(until) {
		return proposed("Stabilizing", "a node has started recently: waiting until %s, in case the alert resolves", format(until))
	}
	return nil
}

// isAtRest lets one move end before the next is decided: it causes load, and it may be the cure.
func (r *review) isAtRest() *Verdict {
	if !r.followsLoad() || r.change.Resources != nil || cluster.Engine(r.Cluster) == "" {
		return nil
	}
	for _, op := range r.Operations {
		if !op.Status.Phase.IsFinished() && !op.Spec.DryRun && !r.overtakes(op) {
			return proposed("DataMoving", "waiting for operation %s", op.Name)
		}
	}
	if why := r.whyNotPlaced(); why != "" && r.change.RemoveNode != nil {
		return proposed("DataMoving", "%s", why)
	}
	return nil
}

// overtakes lets a new broker pass a rebalance or the removal of a volume that steps aside. That one may wait for days, which an overloaded
// cluster does not have.
func (r *review) overtakes(op *v1beta1.CruiseControlOperation) bool {
	canWait := op.Spec.Type == v1beta1.Rebalance || op.Spec.Type == v1beta1.RebalanceDisks || op.Spec.Type == v1beta1.RemoveDisks
	return r.change.AddNode != nil && canWait && r.StepsAside[op.Name]
}

// suitsKafka asks Kafka itself, because the status stands still while broker-manager is away. Only a cluster with an engine lets
// this program in, and only there does data move.
func (r *review) suitsKafka() *Verdict {
	isRemoval := r.change.RemoveNode != nil
	switch hasEngine := cluster.Engine(r.Cluster) != ""; {
	case !hasEngine && isRemoval:
		return misfit(errNoEngine)
	case !hasEngine || !r.followsLoad():
		return nil
	}
	r.isBefore(r.Now.Add(askAgain))
	if r.Kafka == nil {
		r.plan.NeedsKafka = true
		return proposed("KafkaUnreachable", "Kafka does not say whether all brokers run")
	}
	for _, id := range cluster.Brokers(r.adjusted) {
		if !r.Kafka.Serves(id) || isRemoval && r.LogDirs[id] == nil {
			return proposed("NodeDown", "waiting for broker %d to run", id)
		}
	}
	if !isRemoval {
		return nil
	}
	if code, why := plan.WhyTooFewStay(plan.Facts{Cluster: r.result, Kafka: r.Kafka, LogDirs: r.LogDirs}); code != "" {
		return Refused(code, "%s", why)
	}
	return nil
}

// hasStablePods checks what isStable has taken from the status, which stands still while broker-manager is away. It comes last, because
// the Pods are not in the cache.
func (r *review) hasStablePods() *Verdict {
	if !r.followsLoad() {
		return nil
	}
	if r.ReadySince == nil {
		r.plan.NeedsPods = true
		r.isBefore(r.Now.Add(askAgain))
		return proposed("PodsUnknown", "Kubernetes does not say whether all nodes run")
	}
	var latest time.Time
	for _, node := range cluster.Nodes(r.adjusted) {
		name := cluster.PodName(r.Cluster.Name, node.ID)
		since, isReady := r.ReadySince[name]
		if !isReady {
			r.isBefore(r.Now.Add(askAgain))
			return proposed("NodeDown", "waiting for Pod %s to be ready", name)
		}
		if since.After(latest) && since.Before(r.Now.Add(maxSkew)) { // the clock of its machine may have been wrong
			latest = since
		}
	}
	return r.hasStabilized(latest)
}

func (r *review) isAutomatic() *Verdict {
	switch r.limits.Mode {
	case v1beta1.AlertsManual:
		return r.awaitsPerson()
	case v1beta1.AlertsDryRun:
		return proposed("DryRun", "it would be approved, but spec.alerts.mode is DryRun")
	}
	return nil
}

func (r *review) awaitsPerson() *Verdict {
	return proposed("AwaitingApproval", `to approve it: kubectl patch ka -n %s %s --type=merge -p '{"spec":{"approved":true}}'`, r.a.Namespace, r.a.Name)
}
