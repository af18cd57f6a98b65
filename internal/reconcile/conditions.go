package reconcile

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Conditions sets the conditions of one status. It does no I/O, so planners can use it.
type Conditions struct {
	// List starts as a copy of the previous conditions, which keep their transition time until their status changes.
	List       *[]metav1.Condition
	Generation int64
	Now        time.Time
	// MaxMessage overrides the default limit on the length of a message.
	MaxMessage int
}

// Set adds or updates a condition, and returns its entry in the list.
func (c Conditions) Set(kind string, status metav1.ConditionStatus, reason, message string) *metav1.Condition {
	meta.SetStatusCondition(c.List, metav1.Condition{
		Type: kind, Status: status, Reason: reason, Message: Shorten(message, cmp.Or(c.MaxMessage, MaxMessage)), ObservedGeneration: c.Generation,
		// The API server stores whole seconds, so a finer time would look like a change in the next pass.
		LastTransitionTime: metav1.NewTime(c.Now.Truncate(time.Second)),
	})
	return meta.FindStatusCondition(*c.List, kind)
}

// StatusOf converts a bool to a condition status.
func StatusOf(isTrue bool) metav1.ConditionStatus {
	if isTrue {
		return metav1.ConditionTrue
	}
	return metav1.ConditionFalse
}

// IsNewReason reports whether a condition was absent from previous, or had another reason.
func IsNewReason(previous []metav1.Condition, kind, reason string) bool {
	before := meta.FindStatusCondition(previous, kind)
	return before == nil || before.Reason != reason
}
