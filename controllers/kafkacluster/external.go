package kafkacluster

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pods"
)

// patience is how long a rollout waits for envoy-manager to process a new spec, and for the proxies to know the new address
// of a broker. After that the rollout continues, and envoy-manager reports the problem (ExternalAccessDegraded).
const patience = time.Minute

// whatToLookAt ends messages about addresses that are not there.
const whatToLookAt = "see the condition " + v1beta1.ConditionExternalAccessReady + ", and whether envoy-manager runs"

// findAddresses completes the addresses that a broker advertises to clients outside. envoy-manager allocates them in
// status, which can get lost: a broker that was started before keeps the addresses and listeners that it was started with.
// Only its first start waits for them, because Kafka reads them at its start.
func (s *scope) findAddresses(m *member) {
	missing := m.node.Unaddressed(s.cluster)
	if len(missing) == 0 {
		return
	}
	m.namesIncomplete = true
	started := m.startedWith()
	if started == nil && m.leaving() {
		return // nobody gives it an address any more, and its data has to move
	}
	if started == nil {
		m.awaits = fmt.Sprintf("it has no external address on %s yet, which envoy-manager allocates; %s", strings.Join(missing, ", "), whatToLookAt)
		return
	}
	m.node = m.node.WithFormerAddresses(s.cluster, started)
	m.unaddressed = m.node.Unaddressed(s.cluster)
}

// startedWith is what a node was started with; nil if that is unknown.
func (m *member) startedWith() *desired.Intent {
	if m.config == nil {
		return nil
	}
	intent, err := desired.ReadIntent(m.config.Data)
	if err != nil || m.pod != nil && intent.Hash() != m.notes.intent {
		return nil
	}
	return intent
}

// sharedAddresses finds brokers with the same address in the spec. The schema cannot check this, because comparing all of
// them would cost too much.
func sharedAddresses(kc *v1beta1.KafkaCluster) []string {
	var problems []string
	for _, l := range kc.Spec.Listeners {
		if l.External == nil {
			continue
		}
		has := map[string]int32{}
		for _, b := range l.External.Brokers {
			address := ownAddress(l.External.Mode, b)
			if other, taken := has[address]; taken && address != "" {
				problems = append(problems, fmt.Sprintf("spec.listeners[%s].external.brokers: %d and %d have the same address, %s: give each its own", l.Name, other, b.ID, address))
			}
			has[address] = b.ID
		}
	}
	return problems
}

// ownAddress is what distinguishes a broker from the others: its host, or its host and port if there is a port for each
// broker.
func ownAddress(mode v1beta1.ExternalMode, b v1beta1.ExternalBrokerOverride) string {
	switch {
	case mode != v1beta1.ExternalPortPerBroker:
		return b.Host
	case b.Host == "" || b.Port == 0:
		return ""
	}
	return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
}

// hiddenSources warns if allowedSources would be compared with the addresses of Kubernetes Nodes instead of clients. We
// cannot see whether the network preserves client addresses in another way.
func hiddenSources(kc *v1beta1.KafkaCluster) []string {
	var warnings []string
	for _, l := range kc.Spec.Listeners {
		if l.External == nil || len(l.External.AllowedSources) == 0 || l.External.ProxyProtocol || l.External.Service == nil {
			continue
		}
		service := l.External.Service
		if service.Type != v1beta1.ExternalClusterIP && service.ExternalTrafficPolicy != string(corev1.ServiceExternalTrafficPolicyLocal) {
			warnings = append(warnings, fmt.Sprintf("listener %s: proxies see the addresses of Kubernetes Nodes, and allowedSources is about clients: set externalTrafficPolicy: Local, or proxyProtocol where the load balancer sends the clients' addresses", l.Name))
		}
	}
	return warnings
}

// reportUnaddressed reports the listeners that running brokers have not opened yet.
func (s *scope) reportUnaddressed() {
	for _, l := range s.cluster.Spec.Listeners {
		var ids []string
		for _, m := range s.members {
			if slices.Contains(m.unaddressed, l.Name) {
				ids = append(ids, strconv.Itoa(int(m.id)))
			}
		}
		if len(ids) > 0 {
			s.wait(nil, actionOpenListener, nodestate.ReasonExternalAddress, "brokers %s run without the listener %s until envoy-manager has allocated their addresses; %s", strings.Join(ids, ", "), l.Name, whatToLookAt)
		}
	}
}

// whyAddressesPending says why the addresses that brokers tell clients outside may change any moment: a restart might have to
// be repeated.
func (s *scope) whyAddressesPending() string {
	condition := s.externalAccess()
	if condition == nil || condition.ObservedGeneration >= s.cluster.Generation {
		return ""
	}
	if s.memory.unseen.generation != s.cluster.Generation {
		s.memory.unseen = unseen{generation: s.cluster.Generation, since: s.now}
	}
	if s.now.Sub(s.memory.unseen.since) > patience {
		return ""
	}
	return "envoy-manager has not processed the current spec yet, and may give brokers other addresses"
}

// whyUnreached says why clients outside do not reach a broker at the address of its present Pod, according to
// envoy-manager. It is empty if they do, or if the rollout has waited long enough.
func (s *scope) whyUnreached(m *member) string {
	switch {
	case m.leaving():
		return ""
	case m.state.Reason == nodestate.ReasonContainer:
		return m.state.Message // no Service leads to such a Pod, and the others may get the same container
	case !m.notes.isReady || s.now.Sub(pods.ReadySince(m.pod)) > patience:
		return ""
	}
	for _, l := range s.cluster.Spec.Listeners {
		if _, told := m.node.Addresses[l.Name]; !told {
			continue
		}
		if why := s.whyUnaccepted(l, m); why != "" {
			return fmt.Sprintf("listener %s: %s", l.Name, why)
		}
	}
	return ""
}

// whyUnaccepted looks only at what the proxies know about the present Pod.
func (s *scope) whyUnaccepted(l v1beta1.Listener, m *member) string {
	listener := externalListener(s.cluster, l.Name)
	if listener == nil {
		return "envoy-manager does not report the listener"
	}
	at := slices.IndexFunc(listener.Brokers, func(b v1beta1.ExternalBrokerStatus) bool { return b.ID == m.id })
	switch {
	case at < 0:
		return "envoy-manager does not report the broker"
	case listener.Brokers[at].Endpoint != m.endpoint(l):
		return "the proxies do not know its new address yet"
	case listener.Brokers[at].PendingSince != nil && !s.isHeldUpByStuckProxies(listener, listener.Brokers[at]):
		// Not a matter of listener.Proxies: with several groups of proxies, only one of them leads to the broker.
		return fmt.Sprintf("not all proxies that lead to it have accepted its new address: %d have", listener.Brokers[at].AcceptedBy)
	}
	return ""
}

// endpoint is where a Pod has a listener. Its port in the spec may have changed since the Pod was started.
func (m *member) endpoint(l v1beta1.Listener) string {
	started := m.notes.listeners[cluster.ListenerName(l)]
	return cluster.Address{Host: m.pod.Status.PodIP, Port: cmp.Or(started.Port, l.Port)}.String()
}

// isHeldUpByStuckProxies tells whether all proxies have accepted a broker except those that have not accepted another one for a long
// time. The rollout has already waited for them.
func (s *scope) isHeldUpByStuckProxies(listener *v1beta1.ExternalListenerStatus, broker v1beta1.ExternalBrokerStatus) bool {
	return broker.AcceptedBy > 0 && slices.ContainsFunc(listener.Brokers, func(other v1beta1.ExternalBrokerStatus) bool {
		return other.PendingSince != nil && s.now.Sub(other.PendingSince.Time) > patience && broker.AcceptedBy >= other.AcceptedBy
	})
}

func externalListener(kc *v1beta1.KafkaCluster, name string) *v1beta1.ExternalListenerStatus {
	for i := range kc.Status.ExternalListeners {
		if kc.Status.ExternalListeners[i].Name == name {
			return &kc.Status.ExternalListeners[i]
		}
	}
	return nil
}

// externalAccess is the condition of envoy-manager, or an unknown one if there is none yet. It is nil if there is no
// external listener.
func (s *scope) externalAccess() *metav1.Condition {
	if !desired.HasExternalListeners(s.cluster) {
		return nil
	}
	if c := meta.FindStatusCondition(s.cluster.Status.Conditions, v1beta1.ConditionExternalAccessReady); c != nil {
		return c
	}
	return &metav1.Condition{
		Type: v1beta1.ConditionExternalAccessReady, Status: metav1.ConditionUnknown, Reason: "NotReported",
		Message: "envoy-manager has not reported on the external listeners: see whether it runs",
	}
}

// isExternal tells the conditions that envoy-manager owns.
func isExternal(c metav1.Condition) bool {
	return c.Type == v1beta1.ConditionExternalAccessReady || c.Type == v1beta1.ConditionExternalAccessDegraded
}

// isForeign tells the conditions that other programs own.
func isForeign(c metav1.Condition) bool {
	return isExternal(c) || c.Type == v1beta1.ConditionCruiseControlReady || c.Type == v1beta1.ConditionDataPlaced || c.Type == v1beta1.ConditionBalanced
}

// ownConditions leaves out those of other programs: each is written by its owner alone.
func ownConditions(all []metav1.Condition) []metav1.Condition {
	return slices.DeleteFunc(slices.Clone(all), isForeign)
}

// ownStatus is the part of status that broker-manager writes.
func ownStatus(all *v1beta1.KafkaClusterStatus) *v1beta1.KafkaClusterStatus {
	own := *all
	own.ExternalListeners, own.CruiseControl = nil, nil
	own.Conditions = ownConditions(all.Conditions)
	return &own
}

// externalStatus is the part of status that broker-manager reads and envoy-manager writes.
func externalStatus(all *v1beta1.KafkaClusterStatus) *v1beta1.KafkaClusterStatus {
	return &v1beta1.KafkaClusterStatus{
		ExternalListeners: all.ExternalListeners,
		Conditions:        slices.DeleteFunc(slices.Clone(all.Conditions), func(c metav1.Condition) bool { return !isExternal(c) }),
	}
}
