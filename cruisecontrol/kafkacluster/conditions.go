package kafkacluster

import (
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	ccclient "koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/cruisecontrol/plan"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pods"
	"koperator.dev/koperator/internal/reconcile"
)

// Reasons of the condition CruiseControlReady. Those of DataPlaced and Balanced are the codes of a plan.
const (
	reasonReady       = "Ready"
	reasonBusy        = "Busy"
	reasonFailed      = cluster.CruiseControlFailed
	reasonForbidden   = cluster.CruiseControlForbidden
	reasonSpec        = cluster.CruiseControlRefused
	reasonPodFailing  = cluster.CruiseControlPodFailing
	reasonKafka       = "KafkaNotReady"
	reasonSecret      = "CertificatePending"
	reasonNotRunning  = "NotRunning"
	reasonUnreachable = "NotAnswering"
	reasonLoading     = "Loading"
	reasonPlaced      = "Placed"
	reasonBalanced    = "GoalsMet"
)

// verdict is the reason and the message of a condition.
type verdict struct{ reason, message string }

// reasoned is an error with a reason for the condition.
type reasoned struct {
	reason string
	error
}

func withReason(reason string, err error) error { return reasoned{reason, err} }

func (r reasoned) Unwrap() error { return r.error }

func (s *scope) setReady(conditions *[]metav1.Condition) {
	if found := s.notReady(); found.reason != "" {
		s.setCondition(conditions, v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, found)
		return
	}
	found := verdict{reason: reasonReady}
	if s.isBusy() {
		found.reason = reasonBusy
	}
	if s.held.Reason != "" {
		found.message = fmt.Sprintf("Cruise Control must restart (%s), but not yet: %s", s.rollout.Reason, s.held.Message)
	}
	s.setCondition(conditions, v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, found)
}

// notReady is the first thing that keeps Cruise Control from planning. Each may be the cause of those after it.
func (s *scope) notReady() verdict {
	switch {
	case len(s.Failures) > 0:
		return failureOf(s.Failures)
	case s.missing.reason != "":
		return s.missing
	case (s.processes.Instance() == "" || s.answer.At.IsZero()) && s.podTrouble() != "":
		return verdict{reasonPodFailing, s.podTrouble()} // also while a crash loop has a process for a moment
	case s.processes.Instance() == "":
		return verdict{reasonNotRunning, s.notRunning()}
	case s.answer.At.IsZero():
		return verdict{reasonUnreachable, s.notAnswering()}
	case !isExecuting(s.answer.Executor) && !canPlan(s.answer.Monitor):
		return verdict{reasonLoading, "Cruise Control is still measuring the load of the brokers"}
	}
	return verdict{}
}

// failureOf prefers a failure with a reason of its own.
func failureOf(failures []error) verdict {
	named := reasoned{reason: reasonFailed, error: failures[0]}
	for _, failure := range failures {
		if errors.As(failure, &named) {
			break
		}
	}
	return verdict{named.reason, named.Error()}
}

func (s *scope) notRunning() string {
	if s.kc.Spec.Stopped {
		return "Cruise Control is stopped with its cluster: spec.stopped is true"
	}
	if err := s.processes.Ambiguity(); err != nil {
		return err.Error()
	}
	return "the Pod of Cruise Control does not run yet"
}

// podTrouble ignores a Pod that is being deleted: its container is meant to end.
func (s *scope) podTrouble() string {
	for _, pod := range s.pods {
		if trouble := pods.Trouble(pod); trouble != "" && pod.DeletionTimestamp.IsZero() && !s.kc.Spec.Stopped {
			return fmt.Sprintf("Pod %s: %s", pod.Name, trouble)
		}
	}
	return ""
}

// notAnswering names only the class of the failure, because its text has ports and times in it, which differ each time.
func (s *scope) notAnswering() string {
	var failure *ccclient.Error
	switch {
	case errors.As(s.unanswered, &failure):
		return fmt.Sprintf("Cruise Control does not answer (%s)", failure.Class)
	case s.unanswered != nil:
		return s.unanswered.Error()
	}
	return "Cruise Control does not answer"
}

// setPlaced says why data is not where the spec wants it.
func (s *scope) setPlaced(conditions *[]metav1.Condition) {
	if len(s.plan.Waits) == 0 {
		if cluster.IsObserved(s.kc) { // only broker-manager tells what leaves. Until then, the condition is about the former generation
			s.setCondition(conditions, v1beta1.ConditionDataPlaced, metav1.ConditionTrue, verdict{reason: reasonPlaced})
		}
		return
	}
	messages := make([]string, len(s.plan.Waits))
	for i, wait := range s.plan.Waits {
		messages[i] = wait.Message
	}
	s.setCondition(conditions, v1beta1.ConditionDataPlaced, metav1.ConditionFalse, verdict{s.plan.Waits[0].Code, strings.Join(messages, "; ")})
}

// setBalanced says which goals are violated, and what happens next, if Koperator does anything about it.
func (s *scope) setBalanced(conditions *[]metav1.Condition) {
	if s.balance == nil {
		meta.RemoveStatusCondition(conditions, v1beta1.ConditionBalanced)
		return
	}
	status, found := metav1.ConditionFalse, verdict{s.balance.Wait.Code, s.balance.Wait.Message}
	switch found.reason {
	case "":
		status, found.reason = metav1.ConditionTrue, reasonBalanced
	case plan.CodeUnchecked:
		status = metav1.ConditionUnknown
	}
	s.setCondition(conditions, v1beta1.ConditionBalanced, status, found)
}

func (s *scope) setCondition(conditions *[]metav1.Condition, kind string, status metav1.ConditionStatus, v verdict) {
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: kind, Status: status, Reason: v.reason, Message: reconcile.Shorten(v.message, reconcile.MaxMessage), ObservedGeneration: s.kc.Generation,
		LastTransitionTime: metav1.NewTime(s.now.Truncate(time.Second)),
	})
}

// announce sends an Event when a condition changes its status or its reason, and not in every pass.
func (s *scope) announce(before, after part) {
	for _, condition := range after.conditions {
		was := meta.FindStatusCondition(before.conditions, condition.Type)
		switch {
		case was != nil && was.Status == condition.Status && was.Reason == condition.Reason:
		case condition.Status == metav1.ConditionFalse && isTransient(condition.Reason):
		case condition.Status == metav1.ConditionFalse:
			s.event(corev1.EventTypeWarning, condition.Reason, condition.Type, "%s is False: %s", condition.Type, condition.Message)
		case condition.Status == metav1.ConditionTrue && was != nil && was.Status != condition.Status:
			s.event(corev1.EventTypeNormal, condition.Type, condition.Type, "%s is True", condition.Type)
		}
	}
}

// isTransient tells whether a reason comes with normal changes and goes by itself.
func isTransient(reason string) bool {
	switch reason {
	case reasonKafka, reasonSecret, reasonNotRunning, reasonUnreachable, reasonLoading,
		plan.CodeNoLeader, plan.CodeMoving, plan.CodeArriving, plan.CodeWithdrawing, plan.CodeVolumesDraining, plan.CodeKafkaUnreachable,
		plan.CodeRebalancing, plan.CodeOtherWork, plan.CodeCooldown, plan.CodeWindow:
		return true
	}
	return false
}
