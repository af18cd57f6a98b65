package fleet

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

// event shortens the text, because the API server refuses a longer Event.
func (s *scope) event(kind, reason, action, format string, args ...any) {
	s.Recorder.Eventf(s.kc, nil, kind, reason, action, "%s", reconcile.Shorten(fmt.Sprintf(format, args...), reconcile.MaxMessage))
}

// announce makes Events of the changes in the status.
func (s *scope) announce(before, after ownStatus) {
	for _, listener := range after.listeners {
		s.announceAddresses(listenerStatus(s.kc, listener.Name), listener)
	}
	for _, condition := range after.conditions {
		s.announceCondition(meta.FindStatusCondition(before.conditions, condition.Type), condition)
	}
}

// announceAddresses makes an Event if brokers have to restart, because Kafka cannot change an advertised address while it runs.
func (s *scope) announceAddresses(before, after v1beta1.ExternalListenerStatus) {
	old := map[int32]string{}
	for _, broker := range before.Brokers {
		if broker.Host != "" {
			old[broker.ID] = fmt.Sprintf("%s:%d", broker.Host, broker.Port)
		}
	}
	var changed []int32
	var example string
	for _, broker := range after.Brokers {
		address := fmt.Sprintf("%s:%d", broker.Host, broker.Port)
		if was := old[broker.ID]; was != "" && broker.Host != "" && was != address {
			changed = append(changed, broker.ID)
			example = was + " -> " + address
		}
	}
	if len(changed) > 0 {
		s.event(corev1.EventTypeWarning, "AddressChanged", "Address", "Listener %s: the address of %s has changed (%s). Brokers restart to advertise a new address",
			after.Name, brokers(changed), example)
	}
}

// announceCondition makes an Event when a problem begins, changes its reason, or ends.
func (s *scope) announceCondition(before *metav1.Condition, after metav1.Condition) {
	if before != nil && before.Status == after.Status && before.Reason == after.Reason {
		return
	}
	problem := metav1.ConditionFalse
	if after.Type == v1beta1.ConditionExternalAccessDegraded {
		problem = metav1.ConditionTrue
	}
	switch {
	case after.Status == problem && isTransient(after):
	case after.Status == problem:
		s.event(corev1.EventTypeWarning, after.Reason, after.Type, "%s is %s: %s", after.Type, after.Status, after.Message)
	case before != nil:
		s.event(corev1.EventTypeNormal, after.Type, after.Type, "%s is %s again", after.Type, after.Status)
	}
}

// isTransient tells whether a problem usually comes with a change, and ends without help. Proxies that take too long to accept
// their configuration make the condition Degraded true.
func isTransient(c metav1.Condition) bool {
	return c.Reason == reasonNoProxy || c.Reason == reasonNoAddress || c.Reason == reasonRoutePending ||
		c.Reason == reasonPending && c.Type == v1beta1.ConditionExternalAccessReady
}
