package machine

import (
	"cmp"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// rank is how urgent an operation is by its type.
func rank(t v1beta1.OperationType) int {
	switch t {
	case v1beta1.FixOfflineReplicas:
		return 0
	case v1beta1.RemoveBrokers:
		return 1
	case v1beta1.AddBrokers:
		return 2
	case v1beta1.RemoveDisks:
		return 3
	}
	return 4
}

// IsCommitted reports whether an operation may have a task in Cruise Control, or leftovers in Kafka.
func IsCommitted(op *v1beta1.CruiseControlOperation) bool {
	switch op.Status.Phase {
	case v1beta1.OperationSubmitting:
		sent := op.Status.Task != nil && op.Status.Task.IntentAt != nil
		return sent || slices.Contains(op.Finalizers, v1beta1.FinalizerOperation)
	case v1beta1.OperationExecuting, v1beta1.OperationStopping, v1beta1.OperationRecovering, v1beta1.OperationCleaning:
		return true
	case v1beta1.OperationSettling, v1beta1.OperationVerifying:
		return op.Status.Task != nil && op.Status.Task.Outcome != ""
	}
	return false
}

// StepsAside reports whether an operation lets others go first, whatever its rank.
func StepsAside(op *v1beta1.CruiseControlOperation, leavingVolumes []Volume, now time.Time) bool {
	switch {
	case IsCommitted(op):
		return false
	case op.Status.Phase == v1beta1.OperationAwaitingApproval, op.Status.Phase == v1beta1.OperationBackingOff:
		return true
	case refilled(&op.Spec, leavingVolumes) != nil, isOutsideWindow(&op.Status):
		return true
	}
	return op.Status.RetryAt != nil && now.Before(op.Status.RetryAt.Time)
}

// Queue returns a cluster's runnable operations in order. Dry runs bypass the queue.
func Queue(all []v1beta1.CruiseControlOperation, leavingVolumes []Volume, now time.Time) []*v1beta1.CruiseControlOperation {
	var queue []*v1beta1.CruiseControlOperation
	for i := range all {
		op := &all[i]
		if !op.Status.Phase.IsFinished() && !op.Spec.DryRun && !StepsAside(op, leavingVolumes, now) {
			queue = append(queue, op)
		}
	}
	slices.SortStableFunc(queue, before)
	return queue
}

func before(a, b *v1beta1.CruiseControlOperation) int {
	return cmp.Or(
		trueFirst(IsCommitted(a), IsCommitted(b)),
		trueFirst(isCancelled(a), isCancelled(b)),
		cmp.Compare(rank(a.Spec.Type), rank(b.Spec.Type)),
		a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
		cmp.Compare(a.Name, b.Name),
	)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

func isCancelled(op *v1beta1.CruiseControlOperation) bool {
	return op.Spec.Cancel || !op.DeletionTimestamp.IsZero()
}

// interruption says why the running attempt must make way for a FixOfflineReplicas; empty if it need not.
func interruption(f *Facts) string {
	if !isInterruptible(f) {
		return ""
	}
	task := f.Operation.Status.Task
	isRecent := task != nil && task.SubmittedAt != nil && f.Now.Sub(task.SubmittedAt.Time) < interruptionPause
	for _, op := range f.Queue {
		isWaiting := op.Spec.Type == v1beta1.FixOfflineReplicas && op.Status.Phase == v1beta1.OperationQueued && !isCancelled(op)
		// Each interruption discards the running copies, so a recovery that has had its turn must not cause one every few seconds.
		if hasSteppedAside := op.Status.RetryAt != nil; isWaiting && !(hasSteppedAside && isRecent) {
			return "operation " + op.Name + " recovers offline replicas first"
		}
	}
	return ""
}

// isInterruptible is false for an operation that ends quickly, or is a recovery itself, as is the removal of brokers that are down.
func isInterruptible(f *Facts) bool {
	switch spec := &f.Operation.Spec; spec.Type {
	case v1beta1.FixOfflineReplicas, v1beta1.DemoteBrokers:
		return false
	case v1beta1.RemoveBrokers:
		return f.Kafka != nil && slices.ContainsFunc(spec.Brokers, f.Kafka.Serves)
	}
	return true
}
