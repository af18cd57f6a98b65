package harness

import (
	"context"
	"errors"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
)

// DropStatus deletes the whole status, as a restored backup would.
func (h *Harness) DropStatus(name string) {
	h.Helper()
	kc := h.Cluster(name)
	kc.Status = v1beta1.KafkaClusterStatus{}
	h.Must(h.Client.Status().Update(h, kc))
}

// RefuseImage plays a kubelet that cannot get Kafka's image.
func (h *Harness) RefuseImage(name, reason, message string) *corev1.Pod {
	h.Helper()
	pod := h.Pod(name)
	h.ChangeStatus(pod, func() {
		pod.Status.Conditions = nil
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: desired.KafkaContainer, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}},
		}}
	})
	h.StopInKafka(name)
	return pod
}

// Strip removes a label or an annotation from some claims, or from all.
func (h *Harness) Strip(key string, names ...string) {
	h.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	h.Must(h.Client.List(h, claims, client.InNamespace(h.Namespace)))
	for i := range claims.Items {
		if claim := &claims.Items[i]; len(names) == 0 || slices.Contains(names, claim.Name) {
			delete(claim.Labels, key)
			delete(claim.Annotations, key)
			h.Must(h.Client.Update(h, claim))
		}
	}
}

var ErrTimedOut = errors.New("timeout")

// FreezeCache makes the Reconciler's cache return the same list for one kind.
func (h *Harness) FreezeCache(frozen client.ObjectList) {
	h.Intercept(interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if reflect.TypeOf(list) != reflect.TypeOf(frozen) {
				return c.List(ctx, list, opts...)
			}
			reflect.ValueOf(list).Elem().Set(reflect.ValueOf(frozen.DeepCopyObject()).Elem())
			return nil
		},
	})
}

var ErrPolicy = apierrors.NewForbidden(corev1.Resource("pods"), "orders-102", errors.New("a policy forbids it"))

// Unschedulable finds no machine for a Pod.
func (h *Harness) Unschedulable(name string) {
	h.Helper()
	pod := h.Pod(name)
	h.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes are available"}}
	})
}

// StaleCluster is a cache that does not know yet that the KafkaCluster has been changed or deleted.
type StaleCluster struct {
	client.Client
	Cluster *v1beta1.KafkaCluster
}

func (c StaleCluster) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if kc, isCluster := obj.(*v1beta1.KafkaCluster); isCluster {
		c.Cluster.DeepCopyInto(kc)
		return nil
	}
	return c.Client.Get(ctx, key, obj, options...)
}

// EvictByKubelet ends the processes of a Pod, as a kubelet does that runs out of memory, and lets the next Pod run.
func (h *Harness) EvictByKubelet(name string) {
	h.Helper()
	pod := h.Pod(name)
	pod.Status.Phase, pod.Status.Reason = corev1.PodFailed, "Evicted"
	h.Must(h.Client.Status().Update(h, pod))
	h.Pass("orders") // deletes it
	h.Pass("orders") // makes it again
	h.Play()
	h.PassUntilIdle("orders")
}

// CrashLoop makes a Pod end again and again.
func (h *Harness) CrashLoop(pod *corev1.Pod) {
	h.Helper()
	h.ChangeStatus(pod, func() {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(h.Clock.Now())}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name:                 desired.KafkaContainer,
			RestartCount:         7,
			State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "org.apache.kafka.common.config.ConfigException: no"}},
		}}
	})
}

// LimitVolumes has the API server refuse volumes above 10Gi.
func (h *Harness) LimitVolumes() {
	h.Helper()
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "volumes", Namespace: h.Namespace}}
	limits.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypePersistentVolumeClaim, Max: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")}}}
	h.Must(h.Client.Create(h, limits))
}

// ComesBackCrashing ends the Pod of a broker that is stopping, and lets the next one crash.
func (h *Harness) ComesBackCrashing(id int32) {
	h.Helper()
	name := cluster.PodName("orders", id)
	h.Kafka.Stop(id)
	h.Remove(h.Pod(name))
	h.Pass("orders")
	h.Crashing = name
	h.Play()
}

func (h *Harness) ExhaustQuota(name corev1.ResourceName, amount string) {
	h.Helper()
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team", Namespace: h.Namespace}}
	quota.Spec.Hard = corev1.ResourceList{name: resource.MustParse(amount)}
	h.Must(h.Client.Create(h, quota))
	h.ChangeStatus(quota, func() { quota.Status.Hard, quota.Status.Used = quota.Spec.Hard, quota.Spec.Hard })
}
