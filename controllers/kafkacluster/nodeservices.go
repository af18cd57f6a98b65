package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
)

// nodeServices writes the Services that give the nodes their addresses.
type nodeServices struct{ *pass }

// apply gives each node its Service, deletes those of removed nodes, and returns the addresses to publish.
func (s nodeServices) apply(ctx context.Context) ([]desired.AddressedNode, error) {
	kc := s.snap.Resource
	nodes := make([]desired.AddressedNode, len(s.snap.Nodes))
	refusals := make([]error, len(s.snap.Nodes))
	err := s.api.Each(s.snap.Nodes, func(n *snapshot.Node) error {
		at, _ := s.snap.Index(n.ID)
		nodes[at].Node = n.Spec
		if n.Pod != nil && !nodestate.IsOver(n.Pod) {
			nodes[at].PodIP = n.Pod.Status.PodIP
		}
		service, err := s.applyNodeService(ctx, n)
		if service != nil && desired.HasNodeServices(kc) {
			nodes[at].ServiceIP = service.Spec.ClusterIP
		}
		if apierrors.IsForbidden(err) {
			refusals[at] = fmt.Errorf("clients can wait a minute after a restart, until you allow a Service for each node or set nodeServices.enabled to false: %w", err)
			return nil
		}
		return err
	})
	err = errors.Join(err, cmp.Or(refusals...))
	for id, service := range s.snap.NodeServices {
		if s.snap.Node(id) == nil {
			err = errors.Join(err, s.api.Applier.Optional(ctx, false, nil, service, kc))
		}
	}
	return nodes, err
}

// applyNodeService keeps a Service that the spec has turned off until its node is down, because clients may have cached its address.
func (s nodeServices) applyNodeService(ctx context.Context, n *snapshot.Node) (*corev1.Service, error) {
	kc := s.snap.Resource
	wanted := desired.NodeService(kc, n.Spec, portsOf(n))
	if live := s.snap.NodeServices[n.ID]; live != nil {
		return live, s.api.Applier.Optional(ctx, desired.HasNodeServices(kc) || n.State.Serves(), wanted, live, kc)
	}
	if !desired.HasNodeServices(kc) {
		return nil, nil
	}
	if err := s.createService(ctx, wanted); err != nil {
		return nil, err
	}
	return kube.Read[corev1.Service](ctx, s.api, s.api.Key(*wanted.Name)) // for its address, which must be published before the Pod starts
}

// applyPodsService lists the Pods while the Service of the host names does not.
func (s nodeServices) applyPodsService(ctx context.Context) error {
	kc := s.snap.Resource
	wanted := desired.PodsService(kc)
	live := inventory.Object[*corev1.Service](s.snap.Cluster, *wanted.Name)
	if live == nil && desired.HasNodeServices(kc) {
		return s.createService(ctx, wanted)
	}
	return s.api.Applier.Optional(ctx, desired.HasNodeServices(kc), wanted, live, kc)
}

// createService leaves alone a user's Service of that name. One that has only lost its labels still has its owner.
func (s nodeServices) createService(ctx context.Context, wanted *corev1ac.ServiceApplyConfiguration) error {
	live, err := kube.Read[corev1.Service](ctx, s.api, s.api.Key(*wanted.Name))
	if err != nil {
		return err
	}
	if live != nil && !metav1.IsControlledBy(live, s.snap.Resource) {
		return fmt.Errorf("another Service has the name %s: rename or delete it", live.Name)
	}
	_, err = s.api.Applier.Apply(ctx, wanted, live)
	return err
}

// portsOf returns the ports of a node's current Pod and of its next one.
func portsOf(n *snapshot.Node) (ports []int32) {
	if n.Wanted != nil {
		ports = desired.DeclaredPorts(n.Wanted.Pod)
	}
	for _, address := range n.Running.Listeners {
		ports = append(ports, address.Port)
	}
	return ports
}
