package simulation

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pods"
)

// quiet is how long all must be well before a scenario is over. Kafka notices after nine seconds that a broker is gone.
const quiet = 15 * time.Second

// Witness is an observer that polls a cluster and reports what happened to it. It uses only the Kafka and Kubernetes APIs, so it works on
// both the model and a real cluster. It ignores durations, which depend on the hardware.
type Witness struct {
	Kafka      kafka.Admin
	Kubernetes client.Reader
	Cluster    client.ObjectKey

	// nodes are all that have ever had a Pod, and wanted those of the spec.
	nodes  map[int32]*observation
	wanted []int32
	// fewest is the smallest number of replicas in sync that a partition of a topic has had, and leaderless who had no leader.
	fewest     map[string]int
	leaderless map[string]bool
	// brokers are registered: those of the first look, and of the last one.
	first, brokers map[int32]kafka.Broker
	// partitions are those of the last look.
	partitions []kafka.Partition

	// wellSince is since when all has been well; zero if it is not.
	now, wellSince time.Time
}

// observation is what was seen of a node.
type observation struct {
	// started is how many containers each of its Pods has started, and before how many of them when it was first seen.
	started map[types.UID]int32
	before  int32
	// ready is what its Pod is now, and waits why its container does not run.
	ready bool
	waits string
	// readySince is from the last look that found it ready.
	readySince time.Time
	// wasNotReady and wasFenced remember.
	wasNotReady, wasFenced bool
}

// Look looks once.
func (w *Witness) Look(ctx context.Context, now time.Time) {
	if w.nodes == nil {
		w.nodes, w.fewest, w.leaderless = map[int32]*observation{}, map[string]int{}, map[string]bool{}
	}
	w.now = now
	settled, podsAreWell, kafkaIsWell := w.lookAtSpec(ctx), w.lookAtPods(ctx), w.lookAtKafka(ctx)
	switch {
	case !settled || !podsAreWell || !kafkaIsWell:
		w.wellSince = time.Time{}
	case w.wellSince.IsZero():
		w.wellSince = now
	}
}

// WellFor is how long all has been well.
func (w *Witness) WellFor() time.Duration {
	if w.wellSince.IsZero() {
		return 0
	}
	return w.now.Sub(w.wellSince)
}

// lookAtSpec reports whether Koperator has nothing left to do.
func (w *Witness) lookAtSpec(ctx context.Context) (settled bool) {
	kc := &v1beta1.KafkaCluster{}
	if w.Kubernetes.Get(ctx, w.Cluster, kc) != nil {
		return false
	}
	w.wanted = nil
	for _, node := range cluster.Nodes(kc) {
		w.wanted = append(w.wanted, node.ID)
	}
	slices.Sort(w.wanted)
	return kc.Status.ObservedGeneration == kc.Generation && len(kc.Status.Nodes) == len(w.wanted) &&
		meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionReady)
}

func (w *Witness) lookAtPods(ctx context.Context) (well bool) {
	pods := &corev1.PodList{}
	ours := client.MatchingLabels{v1beta1.LabelCluster: w.Cluster.Name}
	if w.Kubernetes.List(ctx, pods, client.InNamespace(w.Cluster.Namespace), ours, client.HasLabels{v1beta1.LabelNodeID}) != nil {
		return false
	}
	for _, s := range w.nodes {
		s.ready, s.waits = false, "it has no Pod"
	}
	for i := range pods.Items {
		w.lookAtPod(&pods.Items[i])
	}
	well = true
	for _, id := range w.wanted {
		s := w.nodes[id]
		if s != nil && !s.ready {
			s.wasNotReady = true
		}
		well = well && s != nil && s.ready
	}
	return well
}

func (w *Witness) lookAtPod(pod *corev1.Pod) {
	id, err := strconv.Atoi(pod.Labels[v1beta1.LabelNodeID])
	if err != nil {
		return
	}
	s, started := w.nodes[int32(id)], startedIn(pod)
	if s == nil {
		s = &observation{before: started, started: map[types.UID]int32{}}
		w.nodes[int32(id)] = s
	}
	s.started[pod.UID] = started
	s.ready, s.waits = isReady(pod), whyNot(pod)
	if !s.ready {
		return
	}
	// A look at Kafka can take longer than a restart.
	since := pods.ReadySince(pod)
	becameReadyAgain := !s.readySince.IsZero() && !s.readySince.Equal(since)
	s.wasNotReady = s.wasNotReady || becameReadyAgain
	s.readySince = since
}

// startedIn counts the containers that a Pod has started.
func startedIn(pod *corev1.Pod) int32 {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == "kafka" && (c.State.Waiting == nil || c.LastTerminationState.Terminated != nil) {
			return c.RestartCount + 1
		}
	}
	return 0
}

func isReady(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// whyNot says why the container of a Pod does not run; empty if it does.
func whyNot(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return c.Reason
		}
	}
	for _, c := range pod.Status.ContainerStatuses {
		// Between two crashes, the real kubelet shows at times that it waits, and at times how the last one ended.
		if c.State.Waiting != nil && c.State.Waiting.Reason != "CrashLoopBackOff" {
			return c.State.Waiting.Reason
		}
	}
	return ""
}

func (w *Witness) lookAtKafka(ctx context.Context) (well bool) {
	described, err := w.Kafka.Describe(ctx)
	if err != nil {
		return false
	}
	if w.first == nil {
		w.first = described.Brokers
	}
	w.brokers, well = described.Brokers, true
	for id, b := range described.Brokers {
		if s := w.nodes[id]; s != nil && b.Fenced {
			s.wasFenced, well = true, false
		}
	}
	for _, p := range described.Partitions {
		if fewest, known := w.fewest[p.Topic]; !known || len(p.ISR) < fewest {
			w.fewest[p.Topic] = len(p.ISR)
		}
		if p.Leader < 0 {
			w.leaderless[p.Topic] = true
		}
		well = well && p.Leader >= 0 && len(p.ISR) == len(p.Replicas)
	}
	w.partitions = described.Partitions
	return well
}

// Tell returns every deviation from an undisturbed cluster. lost are the topics that have lost records.
func (w *Witness) Tell(ctx context.Context, lost []string) []string {
	scenario := []string{}
	say := func(is bool, format string, args ...any) {
		if is {
			scenario = append(scenario, fmt.Sprintf(format, args...))
		}
	}
	for _, id := range slices.Sorted(maps.Keys(w.nodes)) {
		s := w.nodes[id]
		_, was := w.first[id]
		_, is := w.brokers[id]
		if is && !was {
			say(true, "%d becomes a broker", id)
			continue
		}
		starts := -s.before
		for _, count := range s.started {
			starts += count
		}
		say(s.wasNotReady, "%d is not ready for a while", id)
		say(s.wasFenced, "%d is fenced for a while", id)
		say(len(s.started) > 1, "%d gets another Pod", id)
		say(starts == 1, "%d starts again", id)
		say(starts > 1, "%d starts %d times", id, starts)
		say(was && !is, "%d is no broker any more", id)
	}
	for _, topic := range Topics {
		fewest := w.fewest[topic.Name]
		say(w.leaderless[topic.Name], "%s has no leader for a while", topic.Name)
		say(fewest < len(topic.Replicas[0]), "%s has %d in sync for a while", topic.Name, fewest)
		say(slices.Contains(lost, topic.Name), "%s loses records", topic.Name)
	}
	return append(scenario, w.tellEnd(ctx)...)
}

// tellEnd says what is not well in the end.
func (w *Witness) tellEnd(ctx context.Context) []string {
	var scenario []string
	for _, id := range w.wanted {
		switch s := w.nodes[id]; {
		case s.waits != "":
			scenario = append(scenario, fmt.Sprintf("in the end, %d waits: %s", id, s.waits))
		case !s.ready:
			scenario = append(scenario, fmt.Sprintf("in the end, %d is not ready", id))
		case w.brokers[id].Fenced:
			scenario = append(scenario, fmt.Sprintf("in the end, %d is fenced", id))
		}
	}
	for _, p := range w.partitions {
		if p.Leader < 0 {
			scenario = append(scenario, fmt.Sprintf("in the end, %s-%d has no leader", p.Topic, p.Partition))
		}
	}
	if quorum, err := w.Kafka.Quorum(ctx); err != nil || quorum.Leader < 0 {
		scenario = append(scenario, "in the end, no controller is active")
	}
	return scenario
}
