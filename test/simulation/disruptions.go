package simulation

import (
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/test/simulation/apiserver"
	"koperator.dev/koperator/test/simulation/world"
)

// disruptions is the state of the invariants for operations and the disruption Lease.
type disruptions struct {
	// idleSince is when the Lease holder became unable to move data.
	idleSince time.Time
	// offlineSince is since when a broker that serves has had offline replicas, and offlineUntil when one last had some.
	offlineSince, offlineUntil time.Time
	// emptied are the brokers that were emptied, or that an operation began to empty while its cluster went.
	emptied map[int32]bool
}

const oneAtATime = "one disruption at a time"

func (r *run) watchDisruptions() {
	r.emptied = map[int32]bool{}
	r.API.Watch(func(c apiserver.Change) {
		switch obj := c.New.(type) {
		case *v1beta1.CruiseControlOperation:
			old, _ := c.Old.(*v1beta1.CruiseControlOperation)
			r.noteTimes(obj)
			r.operationChanges(c.Actor, old, obj)
		case *corev1.PersistentVolumeClaim:
			if obj.DeletionTimestamp != nil {
				r.emptied[idOf(obj)] = true
			}
		case *appsv1.Deployment:
			old, _ := c.Old.(*appsv1.Deployment)
			isWanted := obj.Name == cluster.CruiseControlName(clusterName) && *obj.Spec.Replicas > 0 // it stops with its cluster
			if old != nil && isWanted && !equality.Semantic.DeepEqual(old.Spec.Template, obj.Spec.Template) {
				r.restartsCruiseControl()
			}
		}
	})
	r.Every(20*time.Second, r.checkLeaseIsReleased)
	r.Every(20*time.Second, r.noteOffline)
}

func (r *run) holder() string {
	g, err := disruptionlock.Read(background, r.As("a person"), key)
	must(err)
	return g.Holder
}

// executing is an operation that its engine works on; nil if there is none.
func (r *run) executing() *v1beta1.CruiseControlOperation {
	for _, op := range r.operations() {
		if op.Status.Phase == v1beta1.OperationExecuting && r.engineRuns(op) {
			return op
		}
	}
	return nil
}

// checkStopHoldsLease checks that broker-manager stops a healthy broker only while it holds the Lease. The holder may be waiting for an unhealthy
// one.
func (r *run) checkStopHoldsLease(pod *corev1.Pod) {
	id := idOf(pod)
	isSound := r.Kafka.Serves(id) && r.Kafka.Nodes[id].Answers() && !r.Kafka.Nodes[id].HasFailedDisk() && r.Now().Sub(r.Kafka.ServesSince(id)) > kubernetesNotices
	c, holder := r.check(oneAtATime), r.holder()
	if holder != disruptionlock.BrokerManager && !c.excused("the broker is unhealthy or has just started", !isSound) && !c.excused(requestDelayed, r.Programs[0].HeldUp() > 0) {
		c.breaks("broker %d is stopped while %q holds the Lease", id, holder)
	}
}

// checkMoveHoldsLease checks that an engine reassigns replicas only while its operation holds the Lease.
func (r *run) checkMoveHoldsLease() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	c := r.check(oneAtATime)
	op, holder := r.executing(), r.holder()
	if op == nil || holder == op.Name {
		return
	}
	isInherited := !op.CreationTimestamp.After(kc.CreationTimestamp.Time) && r.Now().Sub(kc.CreationTimestamp.Time) < patience
	if !c.excused("the Lease was deleted with the previous KafkaCluster", isInherited) {
		c.breaks("%s moves data while %q holds the Lease", op.Name, holder)
	}
}

// checkLeaseIsReleased checks that a stuck operation releases the Lease.
func (r *run) checkLeaseIsReleased() {
	holder := r.holder()
	op, _ := r.API.KindOf(&v1beta1.CruiseControlOperation{}).Get(world.Key(holder)).(*v1beta1.CruiseControlOperation)
	isStuck := !r.engineRuns(op) || r.Kafka.IsStuck()
	c := r.check("an operation that cannot go on gives the grant back")
	if holder == "" || holder == disruptionlock.BrokerManager || !isStuck || r.Kafka.IsCopying() || c.excused(rebalancerDisturbed, r.Programs[1].CalmFor() == 0) {
		r.idleSince = time.Time{}
		return
	}
	if r.idleSince.IsZero() {
		r.idleSince = r.Now()
	}
	limit := 15 * time.Minute
	if r.engineRuns(op) {
		limit = patience + 15*time.Minute // a broker is given that long to come back
	}
	if c.isOverdue(r.idleSince, limit) {
		c.breaks("%s has had it for %s", holder, limit)
	}
}

// restartsCruiseControl: it would forget the operation that it works on.
func (r *run) restartsCruiseControl() {
	c := r.check("Cruise Control is not restarted during an operation")
	if op := r.executing(); op != nil && op.Status.Engine != v1beta1.EngineBuiltIn && !c.excused(requestDelayed, r.Programs[1].HeldUp() > 0) &&
		!c.excused("Cruise Control has just started", r.Cruise.RunsFor() <= 5*time.Minute) {
		c.breaks("%s is being executed", op.Name)
	}
}

func (r *run) operationChanges(actor string, old, op *v1beta1.CruiseControlOperation) {
	if old == nil {
		r.Log("new operation: %s of brokers %v", op.Spec.Type, op.Spec.Brokers)
		if actor == world.CruiseControlManager && op.Spec.Type == v1beta1.FixOfflineReplicas {
			r.repairsInTime()
		}
		return
	}
	if old.Status.Phase == op.Status.Phase {
		return
	}
	r.forgetLostPlan(op)
	if op.Status.Phase == v1beta1.OperationSubmitting && old.Status.Phase == v1beta1.OperationProposing {
		r.isWithinLimit(op)
	}
	if op.Status.Phase == v1beta1.OperationSubmitting {
		r.throttled[op.UID] = op.Spec.ReplicationThrottle != nil && op.Status.Proposal != nil && op.Status.Proposal.ReplicaMovements > 0
	}
	if op.Spec.Type == v1beta1.RemoveBrokers && op.Status.Phase == v1beta1.OperationSucceeded {
		r.hasEmptied(op)
	}
	if op.Status.Phase == v1beta1.OperationExecuting && old.Status.Phase == v1beta1.OperationSubmitting && r.Now().Sub(op.Status.Task.IntentAt.Time).Abs() < time.Minute {
		r.beginsInWindow(op)
	}
	if op.Spec.Type == v1beta1.RemoveBrokers && (op.Status.Phase == v1beta1.OperationSucceeded || r.cluster() == nil) {
		for _, id := range op.Spec.Brokers {
			r.emptied[id] = true
		}
	}
}

// isWithinLimit checks that a dry run moves nothing, and that a user has approved any operation that is Manual or exceeds maxDataToMove.
func (r *run) isWithinLimit(op *v1beta1.CruiseControlOperation) {
	c, most, p := r.check(withinApproval), op.Spec.MaxDataToMove, op.Status.Proposal
	if p != nil && p.DataToMove+p.IntraBrokerDataToMove > 0 && (op.Spec.DryRun || op.Spec.Approval == v1beta1.ApprovalManual && op.Spec.ApprovedProposal == "") {
		c.breaks("%s was only to propose", op.Name)
	}
	if most != nil && p != nil && op.Spec.ApprovedProposal == "" && p.DataToMove+p.IntraBrokerDataToMove > most.Value() {
		c.breaks("%s moves more than %s without an approval", op.Name, most)
	}
}

// noteOffline forgets an outage only when cruisecontrol-manager has had the time to see its end.
func (r *run) noteOffline() {
	hasFailedDisk := slices.ContainsFunc(slices.Collect(maps.Values(r.Kafka.Nodes)), (*world.Node).HasFailedDisk)
	switch {
	case hasFailedDisk && r.offlineSince.IsZero():
		r.offlineSince, r.offlineUntil = r.Now(), r.Now()
	case hasFailedDisk:
		r.offlineUntil = r.Now()
	case min(r.Now().Sub(r.offlineUntil), r.Programs[1].CalmFor()) > 3*time.Minute && r.engineRunsFor() > 3*time.Minute:
		r.offlineSince = time.Time{}
	}
}

// repairsInTime: replicas are created again only after they have had some minutes to come back.
func (r *run) repairsInTime() {
	kc := r.wanted()
	if kc == nil {
		return
	}
	const least = 4 * time.Minute
	isUnsteady := func(id int32) bool { return !r.Kafka.Serves(id) || r.Now().Sub(r.Kafka.ServesSince(id)) < 2*least }
	if c := r.check(staysOnBroker); (r.offlineSince.IsZero() || r.Now().Sub(r.offlineSince) < least) &&
		!c.excused("the spec configures self-healing", cluster.Automation(kc).FixOfflineReplicas != nil) &&
		!c.excused("a broker is down or was recently", slices.ContainsFunc(cluster.Brokers(kc), isUnsteady)) {
		c.breaks("offline replicas are created again at once")
	}
}

// leftRemoved: Cruise Control gives no replicas to brokers that it has begun to empty, until it is told otherwise.
func (r *run) leftRemoved(*v1beta1.KafkaCluster) string {
	for _, id := range r.Cruise.Removed() {
		if !r.emptied[id] {
			return "Cruise Control takes a broker for removed that no operation has emptied"
		}
	}
	return ""
}
