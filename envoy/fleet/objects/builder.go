// Package objects builds the Kubernetes objects of the proxies: Deployments, Services, bootstrap, budgets and policies.
//
// It is pure: the same spec gives the same objects, byte for byte. The template of a Pod does not depend on which brokers
// there are. The golden files in testdata show every object.
package objects

import (
	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/envoy/ir"
)

const (
	// LabelGroup is the group of a fleet. It is empty if the spec has no groups.
	LabelGroup = "kafka.koperator.dev/envoy-group"
	// LabelListener is the listener that a Service is for.
	LabelListener = "kafka.koperator.dev/listener"

	// AnnotationBootstrap is the hash of the files that a proxy was started with.
	AnnotationBootstrap = "kafka.koperator.dev/envoy-bootstrap"
	// AnnotationRevision is the revision of the templates of a fleet, in case the status is lost.
	AnnotationRevision = "kafka.koperator.dev/envoy-template-revision"
	// AnnotationNodeGroups has the node group of each broker behind a Service. It is needed while a broker is being removed,
	// and the spec no longer has it.
	AnnotationNodeGroups = "kafka.koperator.dev/node-groups"
	// AnnotationReach has the present settings of a listener, and the former ones that its clients may still use, when the spec
	// no longer has them.
	AnnotationReach = "kafka.koperator.dev/reach"
	// AnnotationFormerBrokers has the brokers that have moved to other proxies, and that clients may still reach through a Service.
	AnnotationFormerBrokers = "kafka.koperator.dev/former-brokers"
	// AnnotationFormerNodePorts tells that clients may still use the node ports of a Service that has become a load balancer.
	AnnotationFormerNodePorts = "kafka.koperator.dev/former-node-ports"
	// AnnotationFirst tells that clients may begin with the Service of a group, which therefore stays without brokers.
	AnnotationFirst = "kafka.koperator.dev/first-group"
	// AnnotationUnusedSince on a Deployment is since when clients do not need its proxies any more.
	AnnotationUnusedSince = "kafka.koperator.dev/unused-since"
	// AnnotationDeleting is set right before an object is deleted. Taking it off cancels a request that is still on its way.
	AnnotationDeleting = "kafka.koperator.dev/deleting"
	// AnnotationAutoscaled on a Deployment tells that its number of proxies is not Koperator's.
	AnnotationAutoscaled = "kafka.koperator.dev/autoscaled"
	// AnnotationBalancer has the addresses of a load balancer, some of which can be away for a while.
	AnnotationBalancer = "kafka.koperator.dev/load-balancer"
)

// Builder builds the objects of one fleet.
type Builder struct {
	ir.Fleet
	kc    *v1beta1.KafkaCluster
	envoy v1beta1.Envoy
	group v1beta1.EnvoyGroup
}

// Builders returns a Builder for each fleet of a KafkaCluster, the first fleet first.
func Builders(kc *v1beta1.KafkaCluster) []Builder {
	var builders []Builder
	envoy := ir.Envoy(kc)
	for i, fleet := range ir.Fleets(kc) {
		b := Builder{Fleet: fleet, kc: kc, envoy: envoy}
		if fleet.Group != "" {
			b.group = envoy.Groups[i]
		}
		builders = append(builders, b)
	}
	return builders
}

// Retired returns the Builder of a group that the spec no longer has. It knows only what all groups have in common.
func Retired(kc *v1beta1.KafkaCluster, group string) Builder {
	return Builder{Fleet: ir.Fleet{Namespace: kc.Namespace, Cluster: kc.Name, Group: group}, kc: kc, envoy: ir.Envoy(kc)}
}

// labels are on every object of a fleet. LabelName differs from that of brokers, whose Services select by it.
func (b Builder) labels() map[string]string {
	return map[string]string{
		v1beta1.LabelName:      "envoy",
		v1beta1.LabelInstance:  b.Cluster,
		v1beta1.LabelComponent: v1beta1.ComponentEnvoy,
		v1beta1.LabelManagedBy: "koperator",
		v1beta1.LabelCluster:   b.Cluster,
		LabelGroup:             b.Group,
	}
}

// Selector selects the Pods of a fleet. It must never change, because the selector of a Deployment is immutable.
func (b Builder) Selector() map[string]string {
	return map[string]string{
		v1beta1.LabelCluster:   b.Cluster,
		v1beta1.LabelComponent: v1beta1.ComponentEnvoy,
		LabelGroup:             b.Group,
	}
}
