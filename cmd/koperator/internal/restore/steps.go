package restore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/networkpolicy"
	"koperator.dev/koperator/internal/reconcile"
)

func (r *Restore) selector() labels.Set { return labels.Set{labelRestore: r.Cluster} }

// clusterPod builds a Pod that the cluster's NetworkPolicy admits as one of Koperator's own, and that is deleted with the cluster.
func (r *Restore) clusterPod(ctx context.Context, name string, job task.Task) (*corev1.Pod, error) {
	o := task.Options{Cluster: r.kc, KafkaSecret: cluster.AdminSecretName(r.Cluster)}
	if job.Kind == task.Write && job.Server == "" {
		o.KafkaSecret = ""
	}
	for _, id := range cluster.Brokers(r.kc) {
		job.Seeds = append(job.Seeds, fmt.Sprintf("%s:%d", cluster.NodeHost(r.kc, id), cluster.ReplicationPort))
	}
	job.Seeds = job.Seeds[:min(len(job.Seeds), 5)]
	pod, err := r.pod(ctx, name, job, o)
	if err != nil {
		return nil, err
	}
	pod.Labels = labels.Merge(pod.Labels, labels.Set{labelRestore: r.Cluster, v1beta1.LabelCluster: r.Cluster, v1beta1.LabelClient: "true"})
	pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: r.Cluster, UID: r.kc.UID}}
	return pod, nil
}

// task returns a step that runs one task.
func (r *Restore) task(kind task.Kind) func(context.Context) error {
	return func(ctx context.Context) error {
		pod, err := r.clusterPod(ctx, r.Cluster+"-restore", task.Task{Kind: kind, Restore: r.state.Running.Restore})
		if err != nil {
			return err
		}
		_, err = r.run(ctx, pod)
		return err
	}
}

// denials keep out every client but the super users.
func (a *attempt) denials() []kafka.ACL {
	deny := func(resource kmsg.ACLResourceType, name string) kafka.ACL {
		return kafka.ACL{User: "*", Resource: resource, Name: name, Operation: kmsg.ACLOperationAll, Host: kafka.AnyHost, Denies: true}
	}
	if a.Topic != "" {
		return []kafka.ACL{deny(kmsg.ACLResourceTypeTopic, a.Into)}
	}
	return []kafka.ACL{deny(kmsg.ACLResourceTypeTopic, kafka.AnyName), deny(kmsg.ACLResourceTypeGroup, kafka.AnyName)}
}

// withKafka connects for one use, because port forwarding does not survive the cluster's restart.
func (r *Restore) withKafka(ctx context.Context, use func(context.Context, kafka.Admin) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	admin, err := r.Kafka(ctx, r.kc)
	if err != nil {
		return err
	}
	return use(ctx, admin)
}

func (r *Restore) prepare(ctx context.Context) error {
	err := r.withKafka(ctx, func(ctx context.Context, admin kafka.Admin) error {
		if _, err := admin.Users(ctx, "*"); errors.Is(err, kafka.ErrNoAuthorizer) || ignoresACLs(r.kc) {
			r.Say("  the cluster does not enforce ACLs: keep clients away yourself until the restore is complete")
			return nil
		}
		return admin.CreateACLs(ctx, r.state.Running.denials())
	})
	if err != nil {
		return fmt.Errorf("denying clients: %w", err)
	}
	if err := r.annotateHeld(ctx); err != nil {
		return err
	}
	if into := r.state.Running.Into; into != "" {
		if err := r.annotate(ctx, v1beta1.AnnotationRestoring, &into); err != nil {
			return err
		}
	}
	return r.task(task.Prepare)(ctx)
}

func (r *Restore) admit(ctx context.Context) error {
	if err := errors.Join(r.removePods(ctx), r.removeNetworkPolicy(ctx)); err != nil {
		return err
	}
	return r.withKafka(ctx, func(ctx context.Context, admin kafka.Admin) error {
		if err := r.endSuspension(ctx, admin); err != nil {
			return err
		}
		if _, err := admin.Users(ctx, "*"); errors.Is(err, kafka.ErrNoAuthorizer) || ignoresACLs(r.kc) {
			return nil
		}
		return admin.DeleteACLs(ctx, r.state.Running.denials())
	})
}

// endSuspension gives a single topic the properties that would have changed its records' timestamps.
func (r *Restore) endSuspension(ctx context.Context, admin kafka.Admin) error {
	a := r.state.Running
	if a.Topic == "" {
		return nil
	}
	if len(a.Suspended) > 0 {
		if err := admin.AlterTopicConfigs(ctx, map[string]kafka.ConfigChange{a.Into: changeTo(a.Suspended)}); err != nil {
			return fmt.Errorf("configuring topic %s: %w", a.Into, err)
		}
	}
	return r.annotate(ctx, v1beta1.AnnotationRestoring, nil)
}

func ignoresACLs(kc *v1beta1.KafkaCluster) bool {
	if kc.Spec.Authorization == nil || kc.Spec.Authorization.Authorizer == nil {
		return false
	}
	return !kc.Spec.Authorization.Authorizer.SupportsACLs
}

func (r *Restore) patchCluster(ctx context.Context, changes map[string]any) error {
	patch, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	return r.Client.Patch(ctx, r.kc.DeepCopy(), client.RawPatch(types.MergePatchType, patch))
}

// annotate removes the annotation for nil.
func (r *Restore) annotate(ctx context.Context, key string, value *string) error {
	return r.patchCluster(ctx, map[string]any{"metadata": map[string]any{"annotations": map[string]any{key: value}}})
}

// setStopped removes spec.stopped for nil.
func (r *Restore) setStopped(ctx context.Context, stopped *bool) error {
	return r.patchCluster(ctx, map[string]any{"spec": map[string]any{"stopped": stopped}})
}

func (r *Restore) start(ctx context.Context) error {
	if err := r.removePods(ctx); err != nil {
		return err
	}
	if err := r.setStopped(ctx, nil); err != nil {
		return err
	}
	return r.Await(ctx, func() (string, error) {
		kc, err := reconcile.ReadCluster(ctx, r.Client, r.key(r.Cluster))
		if err != nil {
			return "", err
		}
		return notReady(kc), nil
	})
}

func (r *Restore) removePods(ctx context.Context) error {
	return r.Await(ctx, func() (string, error) {
		list := &corev1.PodList{}
		if err := r.Client.List(ctx, list, client.InNamespace(r.Namespace), client.MatchingLabels(r.selector())); err != nil {
			return "", err
		}
		var left string
		for _, pod := range list.Items {
			if err := r.remove(ctx, &pod); err != nil {
				return "", err
			}
			left = "the restore's Pods to stop"
		}
		return left, nil
	})
}

// applyNetworkPolicy lets the restore's Pods reach each other and the brokers.
func (r *Restore) applyNetworkPolicy(ctx context.Context) error {
	if !networkpolicy.IsEnabled(r.kc) {
		return nil
	}
	fromEachOther := networkingv1ac.NetworkPolicyIngressRule().WithPorts(networkpolicy.Port(task.ServerPort)).WithFrom(networkpolicy.Pods(r.selector()))
	spec := networkingv1ac.NetworkPolicySpec().WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(r.selector())).
		WithPolicyTypes(networkingv1.PolicyTypeIngress).WithIngress(fromEachOther)
	owner := metav1ac.OwnerReference().WithAPIVersion(v1beta1.GroupVersion.String()).WithKind("KafkaCluster").WithName(r.Cluster).WithUID(r.kc.UID)
	policy := networkingv1ac.NetworkPolicy(r.policyName(), r.Namespace).WithLabels(r.selector()).WithOwnerReferences(owner).
		WithSpec(networkpolicy.RestrictEgress(spec, r.kc, networkpolicy.ToCluster(r.kc)))
	return r.Client.Apply(ctx, policy, client.FieldOwner("kubectl-koperator"), client.ForceOwnership)
}

func (r *Restore) policyName() string { return r.Cluster + "-koperator-restore" }

// removeNetworkPolicy also works after Ctrl+C.
func (r *Restore) removeNetworkPolicy(ctx context.Context) error {
	if !networkpolicy.IsEnabled(r.kc) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	return client.IgnoreNotFound(r.Client.Delete(ctx, &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: r.policyName()}}))
}
