package harness

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/testenv"
)

func (h *Harness) Pod(name string) *corev1.Pod {
	h.Helper()
	return testenv.Get(h.World, name, &corev1.Pod{})
}

// Pods are the names and UIDs of the Pods that are not terminating.
func (h *Harness) Pods() map[string]types.UID {
	h.Helper()
	list := &corev1.PodList{}
	h.Must(h.Client.List(h, list, client.InNamespace(h.Namespace)))
	pods := map[string]types.UID{}
	for i := range list.Items {
		if list.Items[i].DeletionTimestamp.IsZero() {
			pods[list.Items[i].Name] = list.Items[i].UID
		}
	}
	return pods
}

// IsStopped reports whether a Pod is terminating or gone.
func (h *Harness) IsStopped(name string) bool { return h.Pods()[name] == "" }

// Released are the nodes that may be evicted although the disruption budget is exhausted.
func (h *Harness) Released() []string {
	h.Helper()
	var names []string
	for _, name := range []string{"orders-0", "orders-1", "orders-2", "orders-100", "orders-101", "orders-102"} {
		if pod := h.Pod(name); pod.Labels[v1beta1.LabelReleased] != "" {
			names = append(names, name)
		}
	}
	return names
}

func ImagesOf(pod *corev1.Pod) string {
	var images []string
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		images = append(images, c.Image)
	}
	return strings.Join(images, " ")
}

// Replaced are the Pods that are others than before.
func (h *Harness) Replaced(before map[string]types.UID) []string {
	h.Helper()
	var names []string
	for name, uid := range h.Pods() {
		if before[name] != uid {
			names = append(names, name)
		}
	}
	return slices.Sorted(slices.Values(names))
}

func (h *Harness) MustRequest(name, want string) {
	h.Helper()
	has := desired.KafkaOf(h.Pod(name)).Resources.Requests
	if got := has.Cpu().String() + " " + has.Memory().String(); got != want {
		h.Errorf("%s requests %s, want %s", name, got, want)
	}
}

func (h *Harness) MustStop(want string) {
	h.Helper()
	h.PassUntilIdle("orders")
	if got := strings.Join(h.Stopping(), " "); got != want {
		h.Fatalf("stopping %q, want %q: %+v", got, want, h.Cluster("orders").Status.BlockedBy)
	}
}

// Stopping are the nodes whose Pods are on their way out.
func (h *Harness) Stopping() []string {
	h.Helper()
	var names []string
	for _, id := range []int{0, 1, 2, 100, 101, 102} {
		name := fmt.Sprintf("orders-%d", id)
		pod := &corev1.Pod{}
		if h.Exists(name, pod) && !pod.DeletionTimestamp.IsZero() {
			names = append(names, name)
		}
	}
	return names
}

func IDOf(name string) int32 {
	var id int32
	_, _ = fmt.Sscanf(name[strings.LastIndex(name, "-")+1:], "%d", &id)
	return id
}

const InitialControllers = "INITIAL_CONTROLLERS"

func Environment(pod *corev1.Pod, name string) string {
	for _, variable := range pod.Spec.Containers[0].Env {
		if variable.Name == name {
			return testenv.ValueOf(variable, pod)
		}
	}
	return ""
}
