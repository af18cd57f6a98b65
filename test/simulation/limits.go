package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/world"
)

// alertState is the state of the invariants for alerts and adjustments, which follow docs/alerts.md.
type alertState struct {
	causes []*cause
	// effects are the adjustments that have taken effect, unless a user has deleted them.
	effects []effect
	// started holds every operation seen so far by name, because a user can delete one immediately.
	started map[string]*v1beta1.CruiseControlOperation
	// editedAt is when a user last changed the cluster or an adjustment, and outageAt when a broker was last down for long.
	editedAt, outageAt time.Time
	// kept has the brokers that were ever wanted: true if they have been ever since.
	kept map[int32]bool
	// reshapedAt is when an adjustment last gave each node a reason to restart.
	reshapedAt map[int32]time.Time
	// deletedVolumes: at some time, the spec wanted volumes to go with the cluster, and so adjustments too.
	deletedVolumes bool
}

const day = 24 * time.Hour

type effect struct {
	uid    types.UID
	change v1beta1.Change
	cause  *cause
	at     time.Time
}

func (r *run) watchAlerts() {
	r.alertState = alertState{kept: map[int32]bool{}, reshapedAt: map[int32]time.Time{}, started: map[string]*v1beta1.CruiseControlOperation{}}
	r.API.Watch(func(c apiserver.Change) {
		switch obj := c.Latest().(type) {
		case *v1beta1.CruiseControlOperation:
			r.started[obj.Name] = obj
		case *v1beta1.KafkaCluster:
			r.clusterChanges(c)
		case *adjustment:
			r.adjustmentChanges(c)
			r.noteWanted(c)
		}
	})
	if r.scenario.Alerted {
		r.Every(20*time.Second, func() {
			if r.hasOutage(r.wanted(), 2*time.Minute) {
				r.outageAt = r.Now()
			}
		})
	}
}

func (r *run) hasOutage(kc *v1beta1.KafkaCluster, least time.Duration) bool {
	return kc != nil && slices.ContainsFunc(cluster.Brokers(kc), func(id int32) bool {
		since, down := r.Kafka.Fenced(id)
		return down && r.Now().Sub(since) > least
	})
}

// partsOf are the Pods and the PVCs of a spec, with their sizes.
func partsOf(kc *v1beta1.KafkaCluster) map[string]string {
	parts := map[string]string{}
	for _, n := range cluster.Nodes(kc) {
		parts[cluster.PodName(clusterName, n.ID)] = fmt.Sprint(new(cluster.Request(n.Resources, "cpu")), new(cluster.Request(n.Resources, "memory")))
		for _, v := range n.Volumes {
			parts[claimName(n.ID, v.Name)] = v.Size.String()
		}
	}
	return parts
}

func (r *run) noteWanted(c apiserver.Change) {
	if c.Actor == "a person" {
		r.editedAt = r.Now()
	}
	if r.cluster() == nil {
		return
	}
	r.deletedVolumes = r.deletedVolumes || r.cluster().Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes
	controllers := cluster.Controllers(r.cluster()) // reusing a broker's ID for a controller removes that broker
	brokers := slices.DeleteFunc(cluster.Brokers(r.wanted()), func(id int32) bool { return slices.Contains(controllers, id) })
	for id := range r.kept {
		r.kept[id] = r.kept[id] && slices.Contains(brokers, id)
	}
	for _, id := range brokers {
		if _, isKnown := r.kept[id]; !isKnown {
			r.kept[id] = true
		}
	}
}

func (r *run) clusterChanges(c apiserver.Change) {
	kc := r.cluster()
	if c.Actor == "a person" {
		r.noteWanted(c)
		return
	}
	switch spec := r.check("no program writes the spec"); {
	case kc == nil:
	case kc.Generation != c.Old.GetGeneration():
		spec.breaks("%s does", c.Actor)
	case r.scenario.Alerted && kc.Status.ObservedGeneration == kc.Generation: // an older status may be about a stray PVC with the id of a new broker
		kept := r.check("a broker that is wanted all along is never drained")
		for i := range kc.Status.Nodes {
			if n := &kc.Status.Nodes[i]; n.Phase == v1beta1.NodeDraining && r.kept[n.ID] {
				kept.breaks("broker %d is", n.ID)
			}
		}
	}
}

func (r *run) causeOf(a *adjustment) *cause {
	for _, c := range r.causes {
		if said := a.Spec.Cause; said != nil && said.Fingerprint == c.Fingerprint && said.StartsAt.Unix() == c.StartsAt.Unix() {
			return c
		}
	}
	return nil
}

// inFlight is how old the facts can be that cruisecontrol-manager acts on now.
func (r *run) inFlight() time.Duration { return time.Second + r.Programs[1].HeldUp() }

// isOvertaken reports whether a user's edit overtook a request in flight.
func (r *run) isOvertaken() bool { return r.Now().Sub(r.editedAt) < r.inFlight() }

// confirms: an alert is confirmed only when it is stored.
func (r *run) confirms(c *cause, resolved bool) {
	stored := r.adjustments(func(a *adjustment) bool { return r.causeOf(a) == c })
	if once := r.check("an alert that is confirmed is stored, once"); len(stored) != 1 && !once.excused(editInFlight, r.isOvertaken()) {
		once.breaks("%s has %d adjustments", c.Name(), len(stored))
	}
	c.isKnownOver = c.isKnownOver || resolved
}

func (r *run) adjustmentChanges(c apiserver.Change) {
	a := c.Latest().(*adjustment)
	old, _ := c.Old.(*adjustment)
	old = cmp.Or(old, &adjustment{})
	isOurs := c.Actor == world.CruiseControlManager
	isApproval := isOurs && a.Spec.Approved && !old.Spec.Approved
	r.noteShape(a, c.New == nil)
	if c.New == nil {
		r.forget(c.Actor, a)
		return
	}
	switch final := r.check("the end of an adjustment is final"); {
	case hasEnded(old) && (old.Labels[v1beta1.LabelEnded] != a.Labels[v1beta1.LabelEnded] || isApproval):
		final.breaks("%s was %s", nameOf(a), old.Labels[v1beta1.LabelEnded])
	case r.cluster() == nil:
	default:
		if isOurs && c.Old == nil {
			r.checkStep(a)
		}
		if isApproval {
			r.checkApproval(a)
		} else if hasEnded(a) && !hasEnded(old) {
			r.checkEnd(a)
		}
	}
	if since := v1beta1.AnnotationInEffectSince; isApproval || old.Annotations[since] == "" && a.Annotations[since] != "" {
		r.effects = append(r.effects, effect{a.UID, a.Spec.Change, r.causeOf(a), r.Now()})
	}
}

func (r *run) checkStep(a *adjustment) {
	if c := r.check("a step that would pass its limit is shortened"); !c.excused(editInFlight, r.isOvertaken()) && r.overshoots(a) {
		c.breaks("%s asks for %s", nameOf(a), &a.Spec.GrowVolume.Size)
	}
}

func (r *run) checkEnd(a *adjustment) {
	if c := r.check("no adjustment ends without a reason"); !c.excused(editInFlight, r.isOvertaken()) && !r.mayEnd(a) {
		c.breaks("%s is %s: %s", nameOf(a), a.Labels[v1beta1.LabelEnded], a.Annotations[v1beta1.AnnotationEndedBecause])
	}
}

// checkApproval counts the invariants of forbids and delays as one, and names the specific invariant only when it is broken.
func (r *run) checkApproval(a *adjustment) {
	if r.check("alerts are approved only within their rules").excused(editInFlight, r.isOvertaken()) {
		return
	}
	before := with(r.cluster(), r.adjustments(func(other *adjustment) bool { return applies(other) && other.UID != a.UID })...)
	if rule := cmp.Or(r.forbids(before, a), r.delays(before, a)); rule != "" {
		r.check(rule).breaks("%s is approved", nameOf(a))
	}
}

// overshoots reports whether an alert asks for more than maxSize for a volume that could still grow. It would be refused, and the volume fill up.
func (r *run) overshoots(a *adjustment) bool {
	v, limits := a.Spec.GrowVolume, ptr.Deref(r.cluster().Spec.Alerts, v1beta1.Alerts{}).ResizePvc
	if v == nil || limits == nil || a.Spec.Cause == nil || !exceeds(&v.Size, &limits.MaxSize) {
		return false
	}
	claim := r.claim(claimName(v.Node, v.Name))
	return claim != nil && exceeds(&limits.MaxSize, claim.Status.Capacity.Storage())
}

// noteShape: a node restarts for another volume, and may for less memory. It does not for a larger volume, or for more resources,
// unless it had requested none: Kubernetes cannot change the class of quality of service in place.
func (r *run) noteShape(a *adjustment, isGone bool) {
	switch c := a.Spec.Change; {
	case !a.Spec.Approved:
	case c.AddVolume != nil:
		r.reshapedAt[c.AddVolume.Node] = r.Now()
	case c.Resources != nil && (isGone || requestsNothing(r.podOf(c.Resources.Node))):
		r.reshapedAt[c.Resources.Node] = r.Now()
	}
}

func requestsNothing(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	requests := pod.Spec.Containers[0].Resources.Requests
	return requests.Cpu().IsZero() && requests.Memory().IsZero() // nothing else counts for that class
}

// forget checks that only users delete adjustments that apply, are user-written, or count toward the budget. The alert can then act again.
func (r *run) forget(actor string, a *adjustment) {
	counts := slices.ContainsFunc(r.effects, func(e effect) bool { return e.uid == a.UID && r.Now().Sub(e.at) < day-r.leeway() })
	if c := r.check("adjustments stay"); actor != "a person" && (applies(a) || a.Spec.Cause == nil || counts) &&
		!c.excused("it was garbage-collected under volumeDeletionPolicy: Delete", r.deletedVolumes && actor != world.CruiseControlManager && actor != world.BrokerManager) {
		c.breaks("%s deletes %s", actor, nameOf(a))
	}
	r.effects = slices.DeleteFunc(r.effects, func(e effect) bool { return e.uid == a.UID })
	if c := r.causeOf(a); c != nil {
		c.isKnownOver = false
	}
}

// changedAt is when the thing last changed that an adjustment is about.
func (r *run) changedAt(a *adjustment) time.Time {
	for _, e := range slices.Backward(r.effects) {
		if e.isAbout(a) {
			return e.at
		}
	}
	return time.Time{}
}

// matters reports whether the cluster would be another one with an adjustment that does not apply now.
func (r *run) matters(a *adjustment) bool {
	return cluster.IsOneOff(a.Spec.Change) || !maps.Equal(partsOf(r.wanted()), partsOf(with(r.cluster(), append(r.adjustments(applies), a)...)))
}

func (r *run) mayEnd(a *adjustment) bool {
	if a.Spec.Approved && cluster.IsOneOff(a.Spec.Change) {
		return r.hasStarted(a) || cannotStart(r.cluster(), a)
	}
	c := r.causeOf(a)
	return !r.matters(a) || !a.Spec.Approved && c != nil && (c.isOver || r.changedAt(a).Add(r.leeway()).After(c.StartsAt) || r.isEcho(a, c))
}

// isEcho reports whether an alert that asks to add or remove a broker may be one that has done so, from another replica of Prometheus.
func (r *run) isEcho(a *adjustment, c *cause) bool {
	return (a.Spec.AddNode != nil || a.Spec.RemoveNode != nil) && slices.ContainsFunc(r.effects, func(e effect) bool {
		return e.cause != nil && e.cause.Fingerprint == c.Fingerprint && c.StartsAt.Sub(e.cause.StartsAt).Abs() < 2*time.Minute+r.leeway()
	})
}

// hasStarted finds the operation or the Job of an adjustment. That of an action must be for the broker in the alert.
func (r *run) hasStarted(a *adjustment) bool {
	if job, ok := r.API.KindOf(&batchv1.Job{}).Get(world.Key(a.Name)).(*batchv1.Job); ok {
		return slices.Contains(job.Spec.Template.Spec.Containers[0].Env, corev1.EnvVar{Name: "ALERT_BROKERID", Value: fmt.Sprint(*r.causeOf(a).node)})
	}
	op, ok := r.started[a.Name]
	return ok && (a.Spec.Run == "" || slices.Equal(op.Spec.Brokers, []int32{*r.causeOf(a).node}))
}

// cannotStart reports whether the spec may lack what an operation or a Job needs.
func cannotStart(kc *v1beta1.KafkaCluster, a *adjustment) bool {
	isEdited := kc.Spec.Alerts == nil || !reflect.DeepEqual(kc.Spec.Alerts.Actions, actions)
	return a.Spec.Run != "" && isEdited
}

// leeway is how wrong cruisecontrol-manager can be about a time: it counts in seconds, by its own clock, and requests take a while.
func (r *run) leeway() time.Duration { return 2*time.Second + r.Programs[1].MostWrong }

// forbids names the invariant that Koperator would break by approving an adjustment, now or later; empty if there is none.
func (r *run) forbids(kc *v1beta1.KafkaCluster, a *adjustment) string {
	c, limits := r.causeOf(a), kc.Spec.Alerts
	switch {
	case c == nil || limits == nil || cmp.Or(limits.Mode, v1beta1.AlertsAutomatic) != v1beta1.AlertsAutomatic:
		return "only people approve what is not automatic"
	case c.isFalse || !c.asksFor(a):
		return "alerts get only what they ask for, and false ones nothing"
	case c.isKnownOver:
		return "a resolved alert changes nothing"
	case r.Now().Sub(c.FiringUntil) > r.leeway():
		return "an expired alert changes nothing"
	case slices.ContainsFunc(r.effects, func(e effect) bool { return e.cause == c }):
		return "one cause acts once"
	case slices.ContainsFunc(r.effects, func(e effect) bool { return e.at.Sub(c.StartsAt) > r.leeway() && e.answers(a) }):
		return "one change answers all alerts that were firing"
	case !isAllowed(with(kc, a), a):
		return "alerts keep to their limits"
	case len(r.effects) >= int(cmp.Or(limits.MaxChangesPerDay, 10)):
		return "alerts keep to their budget"
	}
	return ""
}

// isAbout reports whether an adjustment changes the same thing. For an operation or a Job, each set of labels is a thing of its own.
func (e effect) isAbout(a *adjustment) bool {
	_, changed := describe(e.change)
	_, thing := describe(a.Spec.Change)
	return changed == thing && (a.Spec.Run == "" || e.cause.Fingerprint == a.Spec.Cause.Fingerprint)
}

// answers reports whether an alert has got what another one asks for. One that wants a volume larger still has not.
func (e effect) answers(a *adjustment) bool {
	return e.isAbout(a) && e.cause != nil && e.cause.Command() == a.Spec.Cause.Command &&
		(a.Spec.GrowVolume == nil || !exceeds(&a.Spec.GrowVolume.Size, &e.change.GrowVolume.Size))
}

func (c *cause) asksFor(a *adjustment) bool {
	command, node, hasNode := strings.Cut(nameOf(a), " ")
	return command == cmp.Or(actsLike[c.Command()], c.Command()) && (!hasNode || command == "upScale" || c.node == nil || node == fmt.Sprint(*c.node))
}

// isAllowed: a command of the user's own has to be listed, and has no limit but minBrokers.
func isAllowed(after *v1beta1.KafkaCluster, a *adjustment) bool {
	limits := after.Spec.Alerts
	isIt := func(action v1beta1.AlertAction) bool { return action.Name == a.Spec.Cause.Command }
	if !slices.ContainsFunc(actions, isIt) {
		return isWithinLimits(after, a.Spec.Change)
	}
	return slices.ContainsFunc(limits.Actions, isIt) && (a.Spec.RemoveNode == nil || limits.DownScale == nil || isWithinLimits(after, a.Spec.Change))
}

func isWithinLimits(after *v1beta1.KafkaCluster, c v1beta1.Change) bool {
	l, brokers := after.Spec.Alerts, int32(len(cluster.Brokers(after)))
	switch {
	case c.AddNode != nil:
		return l.UpScale != nil && brokers <= l.UpScale.MaxBrokers && slices.Contains([]string{"", c.AddNode.Group}, l.UpScale.Group)
	case c.RemoveNode != nil:
		return l.DownScale != nil && brokers >= l.DownScale.MinBrokers
	case c.GrowVolume != nil:
		return l.ResizePvc != nil && !exceeds(&c.GrowVolume.Size, &l.ResizePvc.MaxSize)
	case c.AddVolume != nil:
		n := nodeIn(after, c.AddVolume.Node)
		return l.AddPvc != nil && n != nil && !exceeds(&c.AddVolume.Size, &l.AddPvc.MaxSize) && len(n.Volumes) <= int(l.AddPvc.MaxVolumes)
	case c.Resources != nil:
		return l.Resources != nil && !exceeds(c.Resources.CPU, l.Resources.MaxCPU) && !exceeds(c.Resources.Memory, l.Resources.MaxMemory)
	}
	return l.Rebalance != nil
}

// delays names the invariant that makes an adjustment wait; empty if there is none.
func (r *run) delays(kc *v1beta1.KafkaCluster, a *adjustment) string {
	limits := ptr.Deref(kc.Spec.Alerts, v1beta1.Alerts{})
	isRecent := func(at time.Time, d *metav1.Duration, byDefault time.Duration) bool {
		return r.Now().Sub(at) < ptr.Deref(d, metav1.Duration{Duration: byDefault}).Duration-r.leeway()
	}
	isBusy := func(op *v1beta1.CruiseControlOperation) bool {
		return isExecuted(op) && r.Now().Sub(op.CreationTimestamp.Time) > time.Second+r.inFlight()
	}
	switch {
	case isRecent(r.changedAt(a), limits.Cooldown, 30*time.Minute):
		return "alerts keep to their cooldown"
	case a.Spec.GrowVolume != nil || a.Spec.AddVolume != nil || a.Spec.Run != "":
		return ""
	case r.hasOutage(kc, kafkaNotices+r.inFlight()) || isRecent(r.outageAt, limits.StabilizationWindow, 10*time.Minute):
		return "nothing is scaled because a broker is down"
	case a.Spec.Resources == nil && slices.ContainsFunc(r.operations(), isBusy):
		return "nothing is scaled while data moves"
	}
	return ""
}

// notAdjusted: what is allowed does happen, and what the spec has taken over is superseded.
func (r *run) notAdjusted(kc *v1beta1.KafkaCluster) string {
	for _, a := range r.adjustments(func(a *adjustment) bool { return !hasEnded(a) }) {
		ready := ptr.Deref(meta.FindStatusCondition(a.Status.Conditions, v1beta1.ConditionReady), metav1.Condition{})
		c := r.check("the cluster settles: adjustments take effect")
		if ready.Reason == "" || isOpen(a) && r.isDue(c, kc, a) || applies(a) && !r.isDone(kc, a) && !c.excused(pausedOrBlocked, isHeld(kc)) {
			return fmt.Sprintf("adjustment %s is %s: %s", nameOf(a), a.Status.Phase, ready.Message)
		}
	}
	if old := r.adjustments(r.hasExpired); len(old) > 0 {
		return fmt.Sprintf("adjustment %s is still there after a day", nameOf(old[0]))
	}
	return ""
}

// hasExpired reports whether an adjustment changes nothing, and a day has passed since its end and that of its alert.
func (r *run) hasExpired(a *adjustment) bool {
	c := r.causeOf(a)
	endedAt, _ := time.Parse(time.RFC3339, a.Annotations[v1beta1.AnnotationEndedAt])
	return c != nil && !applies(a) && min(r.Now().Sub(c.FiringUntil), r.Now().Sub(endedAt)) > day+r.leeway()
}

// isDue reports whether an open adjustment has to be approved or withdrawn. Whether enough racks and room would stay is left to Koperator.
func (r *run) isDue(due check, kc *v1beta1.KafkaCluster, a *adjustment) bool {
	if c := r.causeOf(a); c != nil && c.isOver {
		return !due.excused("the resolution of the alert never arrived", !c.isKnownOver)
	}
	if a.Spec.RemoveNode != nil && slices.ContainsFunc(r.adjustments(isOpen), func(other *adjustment) bool { return other.Spec.AddNode != nil }) {
		return false
	}
	mayBeRefused := a.Spec.RemoveNode != nil || cannotStart(kc, a)
	return r.forbids(kc, a) == "" && r.matters(a) && !due.excused(pausedOrBlocked, isHeld(kc)) &&
		!due.excused("status: a removal or an action is Refused", mayBeRefused && a.Status.Phase == v1beta1.AdjustmentRefused)
}

const pausedOrBlocked = "something is paused or blocked"

// isHeld reports whether anything is paused or blocked.
func isHeld(kc *v1beta1.KafkaCluster) bool {
	return kc.Spec.Paused || len(kc.Status.BlockedBy) > 0 || slices.ContainsFunc(cluster.Nodes(kc), func(n cluster.Node) bool { return n.Paused })
}

// isDone looks at the Pods and the PVCs themselves. Other checks see to it that the right nodes run.
func (r *run) isDone(kc *v1beta1.KafkaCluster, a *adjustment) bool {
	isComplete := meta.IsStatusConditionTrue(a.Status.Conditions, v1beta1.ConditionReady) || a.Status.Phase == v1beta1.AdjustmentRefused
	switch c := a.Spec.Change; {
	case !isComplete:
		return false
	case c.AddNode != nil:
		return !slices.ContainsFunc(r.cluster().Spec.NodeGroups, func(g v1beta1.NodeGroup) bool {
			return cluster.IsScalable(g) && slices.Contains(g.IDs, c.AddNode.Node)
		})
	case c.AddVolume != nil:
		return r.hasVolume(kc, c.AddVolume.NodeVolume) && partsOf(r.cluster())[claimName(c.AddVolume.Node, c.AddVolume.Name)] == ""
	case c.GrowVolume != nil:
		return r.hasVolume(kc, *c.GrowVolume)
	case c.Resources != nil && r.podOf(c.Resources.Node) != nil:
		requests := r.podOf(c.Resources.Node).Spec.Containers[0].Resources.Requests
		return !exceeds(c.Resources.CPU, requests.Cpu()) && !exceeds(c.Resources.Memory, requests.Memory())
	}
	return true
}

// hasVolume reports whether a volume has its size, if it is wanted at all. A PVC has none until a Pod mounts it.
func (r *run) hasVolume(kc *v1beta1.KafkaCluster, v v1beta1.NodeVolume) bool {
	name := claimName(v.Node, v.Name)
	claim := r.claim(name)
	return partsOf(kc)[name] == "" || claim != nil && !exceeds(&v.Size, claim.Status.Capacity.Storage())
}
