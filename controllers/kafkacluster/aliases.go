package kafkacluster

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
)

// +kubebuilder:rbac:groups="",resources=endpoints,verbs=create;patch;delete
// +kubebuilder:rbac:groups=discovery.k8s.io,resources=endpointslices,verbs=create;patch;delete

// applyAliases makes the further host names of a cluster resolve, and deletes the Services of those that are no longer used.
func (s *repair) applyAliases(ctx context.Context) (err error) {
	if s.snap.AwaitsAdoption() {
		return nil
	}
	kc, existing := s.snap.Resource, s.snap.AliasServices()
	var nodes []desired.AliasedNode
	for _, n := range s.snap.Nodes {
		if len(n.Spec.Aliases) > 0 || len(kc.Spec.BootstrapAliases) > 0 {
			node := desired.AliasedNode{Node: n.Spec}
			if n.Pod != nil && !nodestate.IsOver(n.Pod) {
				node.IP = n.Pod.Status.PodIP
			}
			nodes = append(nodes, node)
		}
	}
	if len(nodes)+len(existing) == 0 {
		return nil
	}
	wanted := desired.AliasServices(kc, nodes, s.snap.OpenPorts())
	for name, alias := range wanted {
		err = errors.Join(err, s.applyAlias(ctx, alias, existing[name]))
	}
	for name, service := range existing {
		if wanted[name].Service == nil {
			err = errors.Join(err, s.api.Applier.Optional(ctx, false, nil, service, kc))
		}
	}
	return err
}

func (s *repair) applyAlias(ctx context.Context, alias desired.AliasService, service *corev1.Service) (err error) {
	kc, name := s.snap.Resource, *alias.Service.Name
	if service == nil {
		if service, err = kube.Read[corev1.Service](ctx, s.api, s.api.Key(name)); err != nil {
			return err
		}
	}
	if service != nil && (service.Labels[desired.LabelAlias] == "" || service.Labels[v1beta1.LabelCluster] != kc.Name) {
		return fmt.Errorf("an alias needs the name of Service %s, which serves something else: delete that Service, or remove the alias", name)
	}
	isHeadless := alias.Service.Spec.ClusterIP != nil
	fits := service == nil || isHeadless == (service.Spec.ClusterIP == corev1.ClusterIPNone) // immutable, so the next pass creates another
	if err := s.api.Applier.Optional(ctx, fits, alias.Service, service, kc); err != nil || service == nil || !fits || alias.Hosts == nil {
		return err
	}
	what, hosts := "alias/"+name, fmt.Sprint(service.UID, s.snap.Revision, alias.Hosts)
	if !s.memory.verified.Has(what, hosts, s.snap.Now) {
		delete(s.memory.verified, what)
		if err := s.publishHosts(ctx, alias, service); err != nil {
			return err
		}
		s.memory.verified.Set(what, hosts, s.snap.Now)
	}
	s.Again(s.memory.verified.Left(what, s.snap.Now)) // EndpointSlices are not watched
	return nil
}

func (s *repair) publishHosts(ctx context.Context, alias desired.AliasService, service *corev1.Service) error {
	for i, family := range service.Spec.IPFamilies {
		slice := alias.EndpointSlice(s.snap.Resource, service, family)
		if _, err := s.api.Applier.Apply(ctx, slice, nil); err != nil {
			return err
		}
		if i > 0 {
			continue
		}
		// OpenShift forbids Pod addresses in Endpoints, and does not need them.
		if _, err := s.api.Applier.Apply(ctx, desired.Endpoints(slice), nil); err != nil && !apierrors.IsForbidden(err) {
			return err
		}
	}
	return nil
}
