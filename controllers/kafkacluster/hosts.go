package kafkacluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

// OpenShift admits the addresses of Pods and Services only with the permission for "restricted".
// +kubebuilder:rbac:groups="",resources=endpoints,verbs=create;patch;delete
// +kubebuilder:rbac:groups="",resources=endpoints/restricted,verbs=create
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices,verbs=list;watch;create;patch;delete
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices/restricted,verbs=create

// records are the EndpointSlices of one headless Service, by name.
type records struct {
	ours, kubernetes map[string]*discoveryv1.EndpointSlice
}

// publishHosts makes the nodes' host names and aliases resolve, and deletes the Services of aliases that are no longer used.
func (s *repair) publishHosts(ctx context.Context) error {
	if s.snap.AwaitsAdoption() {
		return nil
	}
	published, err := s.readRecords(ctx)
	if err != nil {
		return err
	}
	kc := s.snap.Resource
	name := cluster.HeadlessServiceName(kc.Name)
	live := inventory.Object[*corev1.Service](s.snap.Cluster, name)
	if live == nil { // first, because a quota may have no room for all Services
		if _, err := s.api.Applier.Apply(ctx, desired.NodeHosts(kc, nil).Service, nil); err != nil {
			return err
		}
	}
	services := nodeServices{s.pass}
	nodes, err := services.apply(ctx)
	err = errors.Join(err, s.applyHostService(ctx, desired.NodeHosts(kc, nodes), live, published[name]))

	wanted, existing := desired.AliasServices(kc, nodes, s.snap.OpenPorts()), s.snap.AliasServices()
	for name, alias := range wanted {
		err = errors.Join(err, s.applyAlias(ctx, alias, existing[name], published[name]))
	}
	for name, service := range existing {
		if wanted[name].Service == nil {
			err = errors.Join(err, s.deleteAlias(ctx, service, published[name]))
		}
	}
	return cmp.Or(err, services.applyPodsService(ctx))
}

// readRecords returns them by the name of their Service.
func (s *repair) readRecords(ctx context.Context) (map[string]records, error) {
	key := client.ObjectKeyFromObject(s.snap.Resource)
	slices, err := reconcile.ObjectsOf[*discoveryv1.EndpointSlice](ctx, s.api.Client, &discoveryv1.EndpointSliceList{}, key)
	all := map[string]records{}
	for _, slice := range slices {
		service := slice.Labels[discoveryv1.LabelServiceName]
		if _, isKnown := all[service]; !isKnown {
			all[service] = records{map[string]*discoveryv1.EndpointSlice{}, map[string]*discoveryv1.EndpointSlice{}}
		}
		if slice.Labels[discoveryv1.LabelManagedBy] == v1beta1.GroupVersion.Group {
			all[service].ours[slice.Name] = slice
			continue
		}
		all[service].kubernetes[slice.Name] = slice
	}
	return all, err
}

func (s *repair) applyAlias(ctx context.Context, alias desired.HostService, live *corev1.Service, published records) (err error) {
	kc, name := s.snap.Resource, *alias.Service.Name
	if live == nil {
		if live, err = kube.Read[corev1.Service](ctx, s.api, s.api.Key(name)); err != nil {
			return err
		}
	}
	if live == nil {
		return s.applyHostService(ctx, alias, nil, published)
	}
	if live.Labels[desired.LabelAlias] == "" || live.Labels[v1beta1.LabelCluster] != kc.Name {
		return fmt.Errorf("an alias needs the name of Service %s, which serves something else: delete that Service, or remove the alias", name)
	}
	isHeadless := alias.Service.Spec.ClusterIP != nil
	if isHeadless != (live.Spec.ClusterIP == corev1.ClusterIPNone) { // immutable, so the next pass creates another
		return s.deleteAlias(ctx, live, published)
	}
	return s.applyHostService(ctx, alias, live, published)
}

// deleteAlias deletes the records first, because only the Service says that they belong to an alias.
func (s *repair) deleteAlias(ctx context.Context, service *corev1.Service, published records) error {
	if err := s.deleteRecords(ctx, published.ours); err != nil {
		return err
	}
	return s.api.Applier.Optional(ctx, false, nil, service, s.snap.Resource)
}

// applyHostService never leaves a name without a record, because DNS would cache that. Until ours are published, the Service keeps its
// selector, and each side's records stay until the other's are there.
func (s *repair) applyHostService(ctx context.Context, wanted desired.HostService, live *corev1.Service, published records) error {
	var failures error
	for _, slice := range wanted.EndpointSlices(s.snap.Resource) {
		_, err := s.api.Applier.Apply(ctx, slice, published.ours[*slice.Name])
		failures = errors.Join(failures, err)
		delete(published.ours, *slice.Name)
	}
	if wanted.IsComplete && failures == nil {
		wanted.Service.Spec.Selector = nil
	}
	_, err := s.api.Applier.Apply(ctx, wanted.Service, live)
	if err := errors.Join(failures, err); err != nil || live == nil {
		return err
	}
	hasSelector := wanted.Service.Spec.Selector != nil || len(live.Spec.Selector) > 0
	if hasSelector && len(published.kubernetes) == 0 {
		return nil
	}
	if err := s.deleteRecords(ctx, published.ours); err != nil || hasSelector {
		return err
	}
	if err := s.applyEndpoints(ctx, wanted, live); err != nil {
		return err
	}
	return s.deleteRecords(ctx, published.kubernetes) // Kubernetes leaves them behind with the selector
}

func (s *repair) deleteRecords(ctx context.Context, slices map[string]*discoveryv1.EndpointSlice) error {
	for _, slice := range slices {
		if err := s.api.Client.Delete(ctx, slice, client.Preconditions{UID: &slice.UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting EndpointSlice %s: %w", slice.Name, err)
		}
	}
	return nil
}

// applyEndpoints repeats itself from time to time, because that deprecated kind is not watched.
func (s *repair) applyEndpoints(ctx context.Context, wanted desired.HostService, live *corev1.Service) error {
	what, hosts := "endpoints/"+live.Name, fmt.Sprint(live.ResourceVersion, wanted.Hosts)
	if !s.memory.verified.Has(what, hosts, s.snap.Now) {
		delete(s.memory.verified, what)
		if _, err := s.api.Applier.Apply(ctx, wanted.Endpoints(s.snap.Resource), nil); err != nil {
			return err
		}
		s.memory.verified.Set(what, hosts, s.snap.Now)
	}
	s.Again(s.memory.verified.Left(what, s.snap.Now))
	return nil
}
