package objects

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/envoy/ir"
)

// Reach is how clients reach a listener: the settings that its names and ports follow from.
type Reach struct {
	v1beta1.ExternalAccess `json:",inline"`
	// UnusedSince is since when no broker advertises these names and ports any more. It is nil while one does.
	UnusedSince *metav1.Time `json:"unusedSince,omitempty"`
}

// ReachOf is how clients reach one of ir.Listeners.
func ReachOf(listener v1beta1.Listener) Reach {
	access := listener.External
	reach := Reach{ExternalAccess: v1beta1.ExternalAccess{Mode: access.Mode, Domain: access.Domain, Port: access.Port, Brokers: access.Brokers, Gateway: access.Gateway}}
	if !ir.IsPortPerBroker(listener) {
		reach.BrokerHost, reach.BootstrapHost = access.BrokerHost, access.BootstrapHost
	}
	return reach
}

// ReachesOf are those that a Service serves, the present one first.
func ReachesOf(service *corev1.Service) []Reach { return decode[[]Reach](service, AnnotationReach) }

// ReachAnnotation keeps the reaches of a listener on a Service.
func ReachAnnotation(reaches []Reach) map[string]string {
	return map[string]string{AnnotationReach: encode(reaches)}
}

// decode reads what is kept in an annotation. It is the zero value if there is nothing, or if somebody has changed it.
func decode[T any](service *corev1.Service, annotation string) T {
	var kept, nothing T
	if json.Unmarshal([]byte(service.Annotations[annotation]), &kept) != nil {
		return nothing
	}
	return kept
}

func encode(kept any) string {
	text, err := json.Marshal(kept)
	if err != nil {
		panic(err) // these types can always be encoded
	}
	return string(text)
}

// FormerBrokersOf are the brokers that have moved to other proxies, and since when none of their clients needs a Service any more.
func FormerBrokersOf(service *corev1.Service) map[int32]*metav1.Time {
	return decode[map[int32]*metav1.Time](service, AnnotationFormerBrokers)
}

// Use tells that clients may use an address of a Service.
type Use struct {
	// UnusedSince is since when clients are told another one. It is nil until then.
	UnusedSince *metav1.Time `json:"unusedSince,omitempty"`
}

// UseOf reads AnnotationFirst or AnnotationFormerNodePorts. It is nil if the Service or the annotation is missing.
func UseOf(service *corev1.Service, annotation string) *Use {
	if service == nil {
		return nil
	}
	return decode[*Use](service, annotation)
}

// Balancer is what a Service keeps of its load balancer, so that brokers do not restart when an address is away for a while.
type Balancer struct {
	// Addresses are those that the load balancer had together with the advertised one.
	Addresses []string `json:"addresses,omitempty"`
	// MissingSince is since when the advertised address is away. It is nil while the load balancer has it.
	MissingSince *metav1.Time `json:"missingSince,omitempty"`
}

// BalancerOf is what a Service has kept.
func BalancerOf(service *corev1.Service) Balancer {
	return decode[Balancer](service, AnnotationBalancer)
}
