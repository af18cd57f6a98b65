package kafkacluster

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/semantic"
)

// part is the part of a status that cruisecontrol-manager owns.
type part struct {
	cruiseControl *v1beta1.CruiseControlStatus
	conditions    []metav1.Condition
}

// ownConditions are the types of the conditions of our part.
var ownConditions = []string{v1beta1.ConditionCruiseControlReady, v1beta1.ConditionDataPlaced, v1beta1.ConditionBalanced}

func partOf(status *v1beta1.KafkaClusterStatus) part {
	own := part{cruiseControl: status.CruiseControl}
	for _, kind := range ownConditions {
		if condition := meta.FindStatusCondition(status.Conditions, kind); condition != nil {
			own.conditions = append(own.conditions, *condition)
		}
	}
	return own
}

func (p part) equals(other part) bool {
	return semantic.Equal(p.cruiseControl, other.cruiseControl) && semantic.Equal(p.conditions, other.conditions)
}

// writeStatus writes our part at the end of a pass, if it has changed.
func (s *scope) writeStatus(ctx context.Context) error {
	before, after := partOf(&s.kc.Status), s.status()
	setMetrics(nameOf(s.kc), after, s.isRestartPending())
	if before.equals(after) {
		return nil
	}
	if after.isEmpty() && s.isAlone() {
		s.Again(whileIdle)
		return nil
	}
	if err := s.applyStatus(ctx, after); err != nil {
		return err
	}
	s.announce(before, after)
	return nil
}

func (p part) isEmpty() bool { return p.cruiseControl == nil && len(p.conditions) == 0 }

// isAlone reports whether the status holds nothing but our part. Then our part cannot be removed yet: server-side apply would leave
// null behind, which the API refuses.
func (s *scope) isAlone() bool {
	return semantic.Equal(withoutOurs(s.kc.Status), v1beta1.KafkaClusterStatus{})
}

// withoutOurs returns the other components' part of a status.
func withoutOurs(status v1beta1.KafkaClusterStatus) v1beta1.KafkaClusterStatus {
	status.CruiseControl = nil
	status.Conditions = slices.DeleteFunc(slices.Clone(status.Conditions), func(c metav1.Condition) bool { return slices.Contains(ownConditions, c.Type) })
	return status
}

// applyStatus writes our part. The API server removes fields that we applied before and leave out now.
func (s *scope) applyStatus(ctx context.Context, own part) error {
	wanted := &kafkaac.KafkaClusterStatusApplyConfiguration{}
	if err := semantic.Convert(v1beta1.KafkaClusterStatus{CruiseControl: own.cruiseControl, Conditions: own.conditions}, wanted); err != nil {
		return err
	}
	return s.memory.apply.Status(ctx, kafkaac.KafkaCluster(s.kc.Name, s.kc.Namespace).WithStatus(wanted))
}

// status is our part after this pass.
func (s *scope) status() part {
	if s.isBuiltIn() {
		return s.builtInStatus()
	}
	if s.kc.Spec.CruiseControl == nil && s.missing.reason == "" && len(s.Failures) == 0 {
		return part{}
	}
	after := part{conditions: partOf(&s.kc.Status).conditions}
	s.setReady(&after.conditions)
	s.setBalanced(&after.conditions)
	if s.kc.Spec.CruiseControl == nil {
		meta.RemoveStatusCondition(&after.conditions, v1beta1.ConditionDataPlaced)
		return after
	}
	s.setPlaced(&after.conditions)
	after.cruiseControl = s.cruiseControlStatus()
	return after
}

// builtInStatus has no condition CruiseControlReady, so DataPlaced reports what has failed.
func (s *scope) builtInStatus() part {
	after := part{conditions: partOf(&s.kc.Status).conditions, cruiseControl: s.cruiseControlStatus()}
	meta.RemoveStatusCondition(&after.conditions, v1beta1.ConditionCruiseControlReady)
	s.setBalanced(&after.conditions)
	if len(s.Failures) > 0 {
		s.setCondition(&after.conditions, v1beta1.ConditionDataPlaced, metav1.ConditionFalse, failureOf(s.Failures))
	} else {
		s.setPlaced(&after.conditions)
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
		status.AwaitsUser = cmp.Or(status.AwaitsUser, reconcile.Shorten(cluster.OperationAwaitsUser(op), reconcile.MaxMessage))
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
	case s.loadProblem().reason != "":
		return v1beta1.CruiseControlLoading
	}
	return v1beta1.CruiseControlReady
}
