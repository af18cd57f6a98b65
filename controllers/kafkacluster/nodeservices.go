package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/cluster"
)

// applyNodeServices gives each node its Service, deletes those of removed nodes, and returns the addresses to publish.
func (s *repair) applyNodeServices(ctx context.Context) ([]desired.AddressedNode, error) {
	kc := s.snap.Resource
	created, createErr := s.createNodeServices(ctx)
	nodes := make([]desired.AddressedNode, len(s.snap.Nodes))
	for at, n := range s.snap.Nodes {
		nodes[at].Node = n.Spec
		if n.Pod != nil && !nodestate.IsOver(n.Pod) {
			nodes[at].PodIP = n.Pod.Status.PodIP
		}
		service := cmp.Or(s.snap.NodeServices[n.ID], created[cluster.NodeServiceName(kc.Name, n.ID)])
		if service != nil && desired.HasNodeServices(kc) {
			nodes[at].ServiceIP = service.Spec.ClusterIP
		}
	}
	err := errors.Join(createErr, s.api.Each(s.snap.Nodes, func(n *snapshot.Node) error { return s.updateNodeService(ctx, n) }))
	for id, service := range s.snap.NodeServices {
		if s.snap.Node(id) == nil {
			err = errors.Join(err, s.api.Applier.Optional(ctx, false, nil, service, kc))
		}
	}
	return nodes, err
}

// createNodeServices returns the cluster's Services by name if some were missing, because an address must be published before its Pod starts.
func (s *repair) createNodeServices(ctx context.Context) (map[string]*corev1.Service, error) {
	kc := s.snap.Resource
	missing := slices.DeleteFunc(slices.Clone(s.snap.Nodes), func(n *snapshot.Node) bool { return s.snap.NodeServices[n.ID] != nil })
	if len(missing) == 0 || !desired.HasNodeServices(kc) {
		return nil, nil
	}
	existing, err := s.readServices(ctx)
	if err != nil {
		return nil, err
	}
	refusals := make([]error, len(s.snap.Nodes))
	createErr := s.api.Each(missing, func(n *snapshot.Node) error {
		wanted := desired.NodeService(kc, n.Spec, portsOf(n))
		err := s.createService(ctx, wanted, existing[*wanted.Name])
		if apierrors.IsForbidden(err) {
			at, _ := s.snap.Index(n.ID)
			refusals[at] = fmt.Errorf("clients can wait a minute after a restart, until you allow a Service for each node or set nodeServices.enabled to false: %w", err)
			return nil
		}
		return err
	})
	own, err := s.readServices(ctx)
	maps.DeleteFunc(own, func(_ string, service *corev1.Service) bool { return !metav1.IsControlledBy(service, kc) })
	return own, errors.Join(createErr, cmp.Or(refusals...), err)
}

// readServices reads all of the namespace, because the cache has only those with our labels.
func (s *repair) readServices(ctx context.Context) (map[string]*corev1.Service, error) {
	list := &corev1.ServiceList{}
	if err := s.api.Reader.List(ctx, list, client.InNamespace(s.snap.Resource.Namespace)); err != nil {
		return nil, fmt.Errorf("listing Services: %w", err)
	}
	byName := map[string]*corev1.Service{}
	for i := range list.Items {
		byName[list.Items[i].Name] = &list.Items[i]
	}
	return byName, nil
}

// updateNodeService keeps a Service that the spec has turned off until its node is down, because clients may have cached its address.
func (s *repair) updateNodeService(ctx context.Context, n *snapshot.Node) error {
	kc, live := s.snap.Resource, s.snap.NodeServices[n.ID]
	if live == nil {
		return nil
	}
	return s.api.Applier.Optional(ctx, desired.HasNodeServices(kc) || n.State.Serves(), desired.NodeService(kc, n.Spec, portsOf(n)), live, kc)
}

// applyPodsService lists the Pods while the Service of the host names does not.
func (s *repair) applyPodsService(ctx context.Context) error {
	kc := s.snap.Resource
	wanted := desired.PodsService(kc)
	live := inventory.Object[*corev1.Service](s.snap.Cluster, *wanted.Name)
	if live != nil || !desired.HasNodeServices(kc) {
		return s.api.Applier.Optional(ctx, desired.HasNodeServices(kc), wanted, live, kc)
	}
	live, err := kube.Read[corev1.Service](ctx, s.api, s.api.Key(*wanted.Name))
	if err != nil {
		return err
	}
	return s.createService(ctx, wanted, live)
}

// createService leaves alone a user's Service of that name. One that has only lost its labels still has its owner.
func (s *repair) createService(ctx context.Context, wanted *corev1ac.ServiceApplyConfiguration, live *corev1.Service) error {
	if live != nil && !metav1.IsControlledBy(live, s.snap.Resource) {
		return fmt.Errorf("another Service has the name %s: rename or delete it", live.Name)
	}
	_, err := s.api.Applier.Apply(ctx, wanted, live)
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
