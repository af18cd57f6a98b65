package harness

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/testenv"
)

// Play is the kubelet, the scheduler, the volume binder, and envoy-manager if it runs: claims are bound, Pods are
// scheduled, run and are ready, Pods that are to stop are gone, and where all that is becomes known.
func (h *Harness) Play() {
	h.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	h.Must(h.Client.List(h, claims, client.InNamespace(h.Namespace)))
	for i := range claims.Items {
		claim := &claims.Items[i]
		h.ChangeStatus(claim, func() {
			claim.Status.Phase = corev1.ClaimBound
			claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: claim.Spec.Resources.Requests[corev1.ResourceStorage]}
		})
	}
	pods := &corev1.PodList{}
	h.Must(h.Client.List(h, pods, client.InNamespace(h.Namespace)))
	for i := range pods.Items {
		h.PlayPod(&pods.Items[i])
	}
	if h.Envoy != nil {
		h.PlayEnvoyManager()
	}
}

func (h *Harness) PlayPod(pod *corev1.Pod) {
	h.Helper()
	if !pod.DeletionTimestamp.IsZero() {
		h.Must(client.IgnoreNotFound(h.Client.Delete(h, pod, client.GracePeriodSeconds(0))))
		return
	}
	if pod.Spec.NodeName == "" {
		h.Must(h.Client.SubResource("binding").Create(h, pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: h.Node("zone-a")}}))
		h.Must(h.Client.Get(h, client.ObjectKeyFromObject(pod), pod))
	}
	if pod.Name == h.Crashing {
		h.CrashLoop(pod)
		return
	}
	h.ChangeStatus(pod, func() { h.Run(pod) })
}

// Run is a Pod whose Kafka serves.
func (h *Harness) Run(pod *corev1.Pod) {
	h.Helper()
	if pod.Status.PodIP == "" {
		h.addresses++
		pod.Status.PodIP = fmt.Sprintf("10.0.%d.%d", h.addresses/250, h.addresses%250+1)
		pod.Status.PodIPs = []corev1.PodIP{{IP: pod.Status.PodIP}}
	}
	pod.Status.Phase = corev1.PodRunning
	if !nodestate.IsReady(pod) {
		if id := IDOf(pod.Name); pod.Labels[v1beta1.LabelBroker] == "true" {
			h.Files[id] = h.File(pod.Name)
		}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(h.Clock.Now())}}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.KafkaContainer, ContainerID: "containerd://" + pod.Name, Ready: true, Resources: &desired.KafkaOf(pod).Resources, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
}

// Node makes a Node in a zone; there is one in each.
func (h *Harness) Node(zone string) string {
	h.Helper()
	name := fmt.Sprintf("%s-%s", h.Namespace, zone)
	if !h.Exists(name, &corev1.Node{}) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelTopologyZone: zone}}}
		h.Must(h.Client.Create(h, node))
		// Nodes have no namespace, so each pass of every later test would list it.
		h.Cleanup(func() { h.Must(client.IgnoreNotFound(h.Client.Delete(context.WithoutCancel(h), node))) })
	}
	return name
}

// Remove deletes a Pod as if its kubelet had stopped it.
func (h *Harness) Remove(pod *corev1.Pod) {
	h.Helper()
	h.Must(h.Client.Delete(h, pod, client.GracePeriodSeconds(0)))
}

// MoveTo restarts a node on the machine of a zone.
func (h *Harness) MoveTo(zone, name string) {
	h.Helper()
	h.Remove(h.Pod(name))
	h.Pass("orders")
	h.Must(h.Client.SubResource("binding").Create(h, h.Pod(name), &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: h.Node(zone)}}))
	h.Play()
	h.PassUntilIdle("orders")
}

func (h *Harness) Cordon(zone string) {
	h.Helper()
	node := testenv.Get(h.World, h.Node(zone), &corev1.Node{})
	node.Spec.Unschedulable = true
	h.Must(h.Client.Update(h, node))
}

// FinishClaims is the API server's protection of claims that Pods use, which ends with the Pod.
func (h *Harness) FinishClaims() {
	h.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	h.Must(h.Client.List(h, claims, client.InNamespace(h.Namespace)))
	for i := range claims.Items {
		if claim := &claims.Items[i]; !claim.DeletionTimestamp.IsZero() {
			claim.Finalizers = nil
			h.Must(h.Client.Update(h, claim))
		}
	}
}

// CollectGarbage deletes ConfigMaps whose owner is gone, which nobody else does here.
func (h *Harness) CollectGarbage() {
	h.Helper()
	configs := &corev1.ConfigMapList{}
	h.Must(h.Client.List(h, configs, client.InNamespace(h.Namespace)))
	for i := range configs.Items {
		if len(configs.Items[i].OwnerReferences) > 0 {
			h.Must(h.Client.Delete(h, &configs.Items[i]))
		}
	}
}
