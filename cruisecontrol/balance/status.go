package balance

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/reconcile"
)

// writeStatus writes our part at the end of a pass, if it has changed.
func (s *scope) writeStatus(ctx context.Context) error {
	before, after := reconcile.CruiseControlPart.Of(s.kc), s.status()
	setMetrics(nameOf(s.kc), after, s.isRestartPending())
	if compare.Equal(before, after) {
		return nil
	}
	if err := reconcile.CruiseControlPart.Write(ctx, s.Client, s.Reader, s.kc, after); err != nil {
		return s.AgainAfterConflict(err)
	}
	s.announce(before, after)
	return nil
}

// status is our part after this pass.
func (s *scope) status() *v1beta1.KafkaClusterStatus {
	if s.isBuiltIn() {
		return s.builtInStatus()
	}
	after := &v1beta1.KafkaClusterStatus{Conditions: reconcile.CruiseControlPart.Of(s.kc).Conditions}
	s.setReady(&after.Conditions)
	s.setBalanced(&after.Conditions)
	s.setPlaced(&after.Conditions)
	after.CruiseControl = s.cruiseControlStatus()
	return after
}

// builtInStatus has no condition CruiseControlReady, so DataPlaced reports what has failed.
func (s *scope) builtInStatus() *v1beta1.KafkaClusterStatus {
	after := &v1beta1.KafkaClusterStatus{Conditions: reconcile.CruiseControlPart.Of(s.kc).Conditions, CruiseControl: s.cruiseControlStatus()}
	meta.RemoveStatusCondition(&after.Conditions, v1beta1.ConditionCruiseControlReady)
	s.setBalanced(&after.Conditions)
	if len(s.Failures) > 0 {
		s.setCondition(&after.Conditions, v1beta1.ConditionDataPlaced, metav1.ConditionFalse, reconcile.Explain(reasonFailed, s.Failures...))
	} else {
		s.setPlaced(&after.Conditions)
	}
	return after
}

func (s *scope) cruiseControlStatus() *v1beta1.CruiseControlStatus {
	status := &v1beta1.CruiseControlStatus{Phase: s.phase(), Instance: s.processes.Instance()}
	if monitor := s.answer.Monitor; monitor != nil && status.Phase != v1beta1.CruiseControlNotReady && status.Phase != v1beta1.CruiseControlLoading {
		percent := int32(monitor.MonitoringCoveragePct)
		status.MonitoredPercent = &percent
	}
	if !s.nextRebalance.IsZero() {
		status.NextRebalance = &metav1.Time{Time: s.nextRebalance}
	}
	for _, op := range s.operations {
		status.AwaitsUser = cmp.Or(status.AwaitsUser, reconcile.Shorten(advice.OperationAwaitsUser(op), reconcile.MaxMessage))
		switch phase := op.Status.Phase; phase {
		case "", v1beta1.OperationPending, v1beta1.OperationQueued:
			status.Queued++
		default:
			if !phase.IsFinished() {
				status.Operation, status.Stalled = op.Name, cmp.Or(status.Stalled, stallOf(op))
			}
		}
	}
	return status
}

// stallOf is empty for an operation that advances.
func stallOf(op *v1beta1.CruiseControlOperation) string {
	stalled := meta.FindStatusCondition(op.Status.Conditions, v1beta1.ConditionStalled)
	if stalled == nil || stalled.Status != metav1.ConditionTrue {
		return ""
	}
	return reconcile.Shorten("operation "+op.Name+" has stalled: "+stalled.Message, reconcile.MaxMessage)
}

func (s *scope) phase() v1beta1.CruiseControlPhase {
	switch {
	case s.isBuiltIn() && s.session == nil:
		return v1beta1.CruiseControlNotReady
	case s.isBuiltIn() && s.isBusy():
		return v1beta1.CruiseControlBusy
	case s.isBuiltIn():
		return v1beta1.CruiseControlReady
	case s.processes.Instance() == "" || s.answer.At.IsZero():
		return v1beta1.CruiseControlNotReady
	case isExecuting(s.answer.Executor):
		return v1beta1.CruiseControlBusy
	case s.loadProblem().Reason != "":
		return v1beta1.CruiseControlLoading
	}
	return v1beta1.CruiseControlReady
}
