package kafkacluster

import (
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
)

// podNotes say what a node was started with. Most steps ask for them, so they are read once for each version of its Pod.
type podNotes struct {
	// intent identifies what the Pod was made from, and configuration what it has in common with others that are configured alike.
	intent, configuration string
	// validUntil is when its certificate expires; zero if the Pod does not say.
	validUntil time.Time
	// controllers are those that it asks for their leader.
	controllers []int32
	// volumes are the names of Kafka's volumes.
	volumes   []string
	listeners map[string]cluster.Address
	rack      string
	// version and heap are those of Kafka, and notResizable are resources that it cannot get in this Pod.
	version, heap, notResizable string
	isReady                     bool
	// awaitsRack: Kafka starts only when its Pod says which one it is.
	awaitsRack bool
	// isRequested: a person has asked for its restart.
	isRequested bool
	// lacksLabels: somebody has taken off one by which the Pod is selected.
	lacksLabels bool
	// isGuarded: it starts only if formattedLogDirs are not blank.
	isGuarded        bool
	formattedLogDirs string
	// serves is what its listeners were last seen to show. trusts are the CAs that it started with, and accepts those of serves.
	serves          shown
	trusts, accepts []string
}

// noNotes are those of a node without a Pod.
var noNotes = &podNotes{}

func notesOf(pod *corev1.Pod) *podNotes {
	notes := &podNotes{
		intent: pod.Annotations[v1beta1.AnnotationIntent], configuration: pod.Annotations[v1beta1.AnnotationConfiguration],
		volumes: desired.VolumesOf(pod), listeners: cluster.ParseListeners(pod.Annotations[v1beta1.AnnotationListeners]),
		rack: pod.Annotations[v1beta1.AnnotationRack], isReady: nodestate.IsReady(pod), awaitsRack: desired.AwaitsRack(pod), serves: servedBy(pod),
		version: pod.Labels[v1beta1.LabelVersion], heap: desired.HeapOf(pod), notResizable: pod.Annotations[v1beta1.AnnotationNotResizable],
		isRequested: pod.Annotations[v1beta1.AnnotationRestart] != "", lacksLabels: len(desired.LostSelectors(pod.Labels)) > 0,
		isGuarded: desired.IsGuarded(pod), formattedLogDirs: pod.Annotations[v1beta1.AnnotationFormattedLogDirs],
	}
	notes.validUntil, _ = time.Parse(time.RFC3339, pod.Annotations[v1beta1.AnnotationCertificate])
	for text := range strings.SplitSeq(pod.Annotations[v1beta1.AnnotationControllers], ",") {
		if id, err := strconv.ParseInt(text, 10, 32); err == nil {
			notes.controllers = append(notes.controllers, int32(id))
		}
	}
	if trusts := pod.Annotations[v1beta1.AnnotationTrusts]; trusts != "" && notes.serves.trusts != "" {
		notes.trusts, notes.accepts = strings.Split(trusts, ","), strings.Split(notes.serves.trusts, ",")
	}
	return notes
}

func (m *memory) notesOf(id int32, pod *corev1.Pod) *podNotes {
	kept := m.podNotes[id]
	notes := kept.Of(pod.ResourceVersion, func() *podNotes { return notesOf(pod) })
	m.podNotes[id] = kept
	return notes
}
