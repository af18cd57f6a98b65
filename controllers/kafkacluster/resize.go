package kafkacluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/rollout"
	"koperator.dev/koperator/internal/cluster"
)

// roomWithin is how long a machine has to make room for a Pod that grows.
const roomWithin = 5 * time.Minute

// annotationUnfit on a node's ConfigMap names resources that the node could not run with. Its next Pod does not get them.
const annotationUnfit = "kafka.koperator.dev/unfit-resources"

// errUnfit means that another Pod would not run with the wanted resources either.
var errUnfit = errors.New("a restart would not help")

// resizePods changes CPU and memory of Pods in place (KEP-1287). Where Kubernetes cannot do that, it leaves a note that asks for a restart.
func (s *scope) resizePods(ctx context.Context) error {
	var failures []error
	for _, m := range s.members {
		if !m.isResizable() || s.whyPaused(m) != "" {
			continue
		}
		if m.isUnfit() && len(m.pod.Status.ContainerStatuses) == 0 {
			continue // Kubernetes accepts any amount until a kubelet has the Pod, which then never starts
		}
		err := s.resizePod(ctx, m)
		if err = errors.Join(err, s.noteUnfit(ctx, m, err)); err != nil {
			failures = append(failures, fmt.Errorf("%s does not get its resources: %w", m.title(), err))
		}
	}
	return errors.Join(failures...)
}

// noteUnfit keeps the result of a resize for the time when the Pod is gone. Other errors say nothing about the resources.
func (s *scope) noteUnfit(ctx context.Context, m *member, result error) error {
	switch {
	case m.config == nil:
	case errors.Is(result, errUnfit) && !m.isUnfit():
		return s.annotate(ctx, m.config, annotationUnfit, m.wanted.sizes())
	case result == nil && m.config.Annotations[annotationUnfit] != "":
		return s.annotate(ctx, m.config, annotationUnfit, "")
	}
	return nil
}

// isUnfit tells whether a node could not run with the resources in its spec. A note about other amounts is out of date.
func (m *member) isUnfit() bool {
	if m.config == nil || m.wanted == nil || m.leaving() {
		return false
	}
	note := m.config.Annotations[annotationUnfit]
	return note != "" && note == m.wanted.sizes()
}

func (b *blueprint) sizes() string { return amountsOf(b.resources) + ", " + b.heap }

// isResizable includes Pods that do not run: they may have too little memory, or ask for too much. Another heap needs a restart anyway,
// and the present one may not fit into the new memory.
func (m *member) isResizable() bool {
	return !m.leaving() && m.wanted != nil && m.pod != nil && m.pod.DeletionTimestamp.IsZero() && !nodestate.IsOver(m.pod) &&
		m.notes.heap == m.wanted.heap
}

func (s *scope) resizePod(ctx context.Context, m *member) error {
	isAsked, noRoom := hasResources(desired.KafkaOf(m.pod).Resources, m.wanted.resources), s.whyNoRoom(m.pod)
	switch {
	case isAsked && noRoom == nil && m.notes.notResizable != "":
		return s.annotate(ctx, m.pod, v1beta1.AnnotationNotResizable, "")
	case isAsked && noRoom == nil, m.whyNotResized() != "":
		return nil
	case isAsked:
		return s.resizeElsewhere(ctx, m, noRoom)
	case m.shrinksBelowHeap():
		return fmt.Errorf("its heap of %s does not fit into the memory limit, so %w", &m.node.Heap, errUnfit)
	}
	if tooSmall := whyTooSmall(s.nodes[m.machine()], m.wanted.resources); tooSmall != nil {
		return s.resizeElsewhere(ctx, m, tooSmall)
	}
	switch err := s.resizeInPlace(ctx, m); {
	case apierrors.IsForbidden(err): // by a quota, or by an API server that knows that the machine is too small
		return s.resizeElsewhere(ctx, m, err)
	case apierrors.IsInvalid(err), errors.Is(err, errResizePolicy), errors.Is(err, errNoResize):
		return s.resizeByRestart(ctx, m, err)
	default:
		return client.IgnoreNotFound(err)
	}
}

// whyTooSmall finds a request that exceeds the whole Kubernetes node. Only recent API servers check that, and without in-place resize
// no kubelet reports it before the Pod is stopped.
func whyTooSmall(node *corev1.Node, wanted corev1.ResourceRequirements) error {
	if node == nil {
		return nil
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		request := cluster.Request(wanted, name)
		if allocatable, isKnown := node.Status.Allocatable[name]; isKnown && request.Cmp(allocatable) > 0 {
			return fmt.Errorf("it requests %s %s, and node %s has only %s allocatable", &request, name, node.Name, &allocatable)
		}
	}
	return nil
}

func (m *member) shrinksBelowHeap() bool {
	limit, has := m.wanted.resources.Limits.Memory(), desired.KafkaOf(m.pod).Resources.Limits.Memory()
	return !limit.IsZero() && limit.Cmp(m.node.Heap) <= 0 && (has.IsZero() || limit.Cmp(*has) < 0)
}

// errResizePolicy means that the kubelet would restart Kafka for a resize: on all nodes at once, without the gate.
var errResizePolicy = errors.New("its resizePolicy is RestartContainer")

// errNoResize means that the API server has no subresource pods/resize, which is on by default since Kubernetes 1.33.
var errNoResize = errors.New("this version of Kubernetes cannot resize Pods in place")

// restartsFor tells whether the kubelet restarts a container to give it these resources.
func restartsFor(c *corev1.Container, want corev1.ResourceRequirements) bool {
	return slices.ContainsFunc(c.ResizePolicy, func(p corev1.ContainerResizePolicy) bool {
		changes := func(have, want corev1.ResourceList) bool {
			amount, isSet := want[p.ResourceName]
			return isSet && !amount.Equal(have[p.ResourceName])
		}
		return p.RestartPolicy == corev1.RestartContainer && (changes(c.Resources.Requests, want.Requests) || changes(c.Resources.Limits, want.Limits))
	})
}

func (s *scope) resizeInPlace(ctx context.Context, m *member) error {
	if restartsFor(desired.KafkaOf(m.pod), m.wanted.resources) {
		return cmp.Or(s.patchResources(ctx, m, client.DryRunAll), errResizePolicy) // the machine may be too small as well
	}
	if err := s.patchResources(ctx, m); err != nil {
		return fmt.Errorf("resizing in place: %w", err)
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeNormal, "Resized", "Resize", "changing CPU and memory of %s in place", m.title())
	return nil
}

func (s *scope) patchResources(ctx context.Context, m *member, options ...client.SubResourcePatchOption) error {
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"containers": []any{
		map[string]any{"name": desired.KafkaContainer, "resources": m.wanted.resources},
	}}})
	if err != nil {
		return fmt.Errorf("marshalling resources: %w", err)
	}
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name = m.pod.Namespace, m.pod.Name
	err = s.Client.SubResource("resize").Patch(ctx, pod, client.RawPatch(types.StrategicMergePatchType, patch), options...)
	if isUnknownPath(err) {
		return errNoResize
	}
	return err
}

// isUnknownPath tells a missing subresource from a missing object, which the API server names in its answer.
func isUnknownPath(err error) bool {
	var status apierrors.APIStatus
	if !apierrors.IsNotFound(err) || !errors.As(err, &status) {
		return false
	}
	details := status.Status().Details
	return details == nil || details.Name == "" || apierrors.IsUnexpectedServerError(err)
}

// isResized tells whether the kubelet has given Kafka the wanted resources.
func (m *member) isResized() bool {
	return m.pod != nil && slices.ContainsFunc(m.pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == desired.KafkaContainer && hasResources(*cmp.Or(c.Resources, &desired.KafkaOf(m.pod).Resources), m.wanted.resources)
	})
}

// whyNoRoom is why the kubelet does not give a Pod what it asks for; nil if it does, or may do so soon.
func (s *scope) whyNoRoom(pod *corev1.Pod) error {
	for _, c := range pod.Status.Conditions {
		isStale := c.ObservedGeneration != 0 && c.ObservedGeneration < pod.Generation // kubelets before 1.34 leave it at 0
		if c.Type != corev1.PodResizePending || c.Status != corev1.ConditionTrue || isStale {
			continue
		}
		if left := roomWithin - s.now.Sub(c.LastTransitionTime.Time); c.Reason == corev1.PodReasonDeferred && left > 0 {
			s.Again(left)
			return nil
		}
		return errors.New(c.Message)
	}
	return nil
}

// resizeElsewhere asks for a restart of a node whose machine has no room, unless the node cannot run on any other.
func (s *scope) resizeElsewhere(ctx context.Context, m *member, why error) error {
	for _, name := range m.claimed() {
		volume, err := s.boundVolume(ctx, m.claims[name])
		if err != nil {
			return err
		}
		if volume != nil && isTiedTo(volume, m.machine()) {
			return fmt.Errorf("volume %s keeps it on Kubernetes Node %s, so %w: %w", name, m.machine(), errUnfit, why)
		}
	}
	return s.resizeByRestart(ctx, m, why)
}

// isTiedTo tells whether a volume is local to a machine. Drivers such as TopoLVM name the machine in a label of their own.
func isTiedTo(volume *corev1.PersistentVolume, machine string) bool {
	if affinity := volume.Spec.NodeAffinity; affinity != nil && affinity.Required != nil {
		for _, term := range affinity.Required.NodeSelectorTerms {
			if slices.ContainsFunc(term.MatchExpressions, func(r corev1.NodeSelectorRequirement) bool { return slices.Contains(r.Values, machine) }) {
				return true
			}
		}
	}
	return len(machinesOf(volume)) > 0
}

// resizeByRestart asks for a restart, unless the next Pod would be refused, or be no better.
func (s *scope) resizeByRestart(ctx context.Context, m *member, why error) error {
	// A webhook that has changed the resources of this Pod would change those of the next one, too.
	if made, err := desired.Original(m.pod); err != nil || hasResources(desired.KafkaOf(made).Resources, m.wanted.resources) {
		return errors.Join(why, err)
	}
	fitsQuota := errors.Is(why, errResizePolicy) || hasResources(desired.KafkaOf(m.pod).Resources, m.wanted.resources) // the resize was admitted
	err := s.tryPod(ctx, m, m.wanted.pod)
	if errors.Is(why, errNoResize) && exceedsQuota(err) { // no resize has asked the quota for the difference
		_, err = s.tryNextPod(ctx, m)
	}
	switch {
	case fitsQuota && exceedsQuota(err):
	case refusal(err) != "":
		return fmt.Errorf("%w: %w", errUnfit, err)
	case client.IgnoreAlreadyExists(err) != nil:
		return fmt.Errorf("trying another Pod: %w", err)
	}
	if err := s.annotate(ctx, m.pod, v1beta1.AnnotationNotResizable, amountsOf(m.wanted.resources)); err != nil {
		return err
	}
	s.eventWith(s.podOf(m.id), corev1.EventTypeNormal, "NotResizable", "Resize", "%s needs a restart to change its CPU and memory: %v", m.title(), why)
	return nil
}

// whyNotResized says that a node needs another Pod to get its CPU and memory. A note about other amounts is out of date.
func (m *member) whyNotResized() string {
	if m.pod == nil || m.wanted == nil {
		return ""
	}
	if note := m.notes.notResizable; note == "" || note != amountsOf(m.wanted.resources) {
		return ""
	}
	return "Kubernetes cannot change its CPU and memory in place"
}

// whyNoMachine keeps a node from looking for a larger machine while another node finds none.
func (s *scope) whyNoMachine(m *member) rollout.Hold {
	if m.whyNotResized() == "" {
		return rollout.Hold{}
	}
	for _, other := range s.members {
		if other.state.Reason == nodestate.ReasonUnschedulable {
			return rollout.Hold{Code: rollout.WaitFirstFailed, Message: fmt.Sprintf("%s finds no machine, and the same could happen with these resources", other.title())}
		}
	}
	return rollout.Hold{}
}

func amountsOf(r corev1.ResourceRequirements) string {
	return fmt.Sprintf("cpu %s/%s, memory %s/%s", r.Requests.Cpu(), r.Limits.Cpu(), r.Requests.Memory(), r.Limits.Memory())
}

// hasResources tells whether a container has the wanted resources. It may have more, because the API server adds defaults.
func hasResources(have, want corev1.ResourceRequirements) bool {
	return hasQuantities(have.Requests, want.Requests) && hasQuantities(have.Limits, want.Limits)
}

func hasQuantities(have, want corev1.ResourceList) bool {
	for name, quantity := range want {
		if existing, ok := have[name]; !ok || !existing.Equal(quantity) {
			return false
		}
	}
	return true
}
