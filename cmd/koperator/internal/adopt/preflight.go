package adopt

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// preflight looks for name collisions, and sends the plan's writes as dry runs, through RBAC, validation and webhooks.
func preflight(ctx context.Context, ns namespace, p *plan) {
	check := func(err error) {
		if err != nil {
			p.refuse("%v", err)
		}
	}
	for _, r := range append(operatorObjects(p.Cluster), mapped(p.foundation(), refOf)...) {
		o, err := ns.lookUp(ctx, r)
		if check(err); o != nil && !isOwnedBy(o, p.Cluster) { // the garbage collector is about to delete what an earlier attempt owns
			p.refuse("%s already exists, and Koperator needs its name: delete it if it is unused, or choose another --name", r)
		}
	}
	claims, err := ns.ownClaims(ctx, p.Cluster)
	if check(err); len(claims) > 0 {
		p.refuse("PVC %s is left from an earlier KafkaCluster %s: choose another --name", claims[0].Name, p.Cluster.Name)
	}
	for _, o := range p.applications() {
		err := ns.client.Create(ctx, o.DeepCopyObject().(client.Object), client.DryRunAll)
		if apierrors.IsAlreadyExists(err) {
			p.skip(refOf(o))
		} else {
			check(err)
		}
	}
	dry := takeover{&p.journal, ns.dryRun()}
	if err := dry.ns.create(ctx, p.foundation()...); apierrors.IsInvalid(err) {
		p.refuse("%v. Correct it with --name, --kafka-version or --patch", err)
	} else {
		check(err)
	}
	check(dry.stopWorkloads(ctx, p.Workloads))
	check(dry.ns.delete(ctx, mapped(p.Nodes, savedNode.ref)...))
	check(dry.switchServices(ctx))
	check(dry.ns.patch(ctx, claimRef(p.Claims[0]), "{}"))
}

// skip leaves an existing KafkaTopic or KafkaUser out of the journal, so that a revert does not delete it.
func (p *plan) skip(r ref) {
	p.Topics = filtered(p.Topics, func(t *v1beta1.KafkaTopic) bool { return refOf(t) != r })
	p.Users = filtered(p.Users, func(u *v1beta1.KafkaUser) bool { return refOf(u) != r })
	p.risk("Koperator already has a %s, which is kept. If it refers to this cluster, its spec takes effect", r)
}

func isOwnedBy(o client.Object, kc *v1beta1.KafkaCluster) bool {
	return slices.ContainsFunc(o.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		return ref{owner.APIVersion, owner.Kind, owner.Name} == refOf(kc)
	})
}

// retainedObjects outlive a KafkaCluster, as its PVCs do.
func retainedObjects(kc *v1beta1.KafkaCluster) []ref {
	return []ref{{"v1", "Secret", cluster.AuthoritySecretName(kc.Name)}, {"v1", "ConfigMap", cluster.DynamicConfigMapName(kc.Name)}}
}

// operatorObjects are what Koperator creates for a cluster.
func operatorObjects(kc *v1beta1.KafkaCluster) []ref {
	all := retainedObjects(kc)
	add := func(apiVersion, kind string, names ...func(string) string) {
		for _, name := range names {
			all = append(all, ref{apiVersion, kind, name(kc.Name)})
		}
	}
	add("v1", "Service", cluster.BootstrapServiceName, cluster.HeadlessServiceName, cluster.PodsServiceName)
	add("v1", "ServiceAccount", cluster.ServiceAccountName)
	add("v1", "Secret", cluster.AdminSecretName, cluster.ListenersSecretName, cluster.LoginsSecretName, cluster.CruiseControlManagerSecretName)
	add("policy/v1", "PodDisruptionBudget", cluster.BrokersName, cluster.ControllersName)
	add("networking.k8s.io/v1", "NetworkPolicy", cluster.BrokersName, cluster.ControllersName)
	if kc.Spec.CruiseControl != nil {
		add("apps/v1", "Deployment", cluster.CruiseControlName)
	}
	for _, n := range kc.Spec.Nodes {
		pod := cluster.PodName(kc.Name, n.ID)
		all = append(all, ref{"v1", "Pod", pod}, ref{"v1", "ConfigMap", pod}, ref{"v1", "Secret", cluster.NodeSecretName(kc.Name, n.ID)})
		all = append(all, ref{"v1", "Service", cluster.NodeServiceName(kc.Name, n.ID)})
	}
	return all
}
