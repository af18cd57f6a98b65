package main

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/pods"
)

func whyCommand(k *kubernetes) *cobra.Command {
	command := k.onTarget(&cobra.Command{
		Use:   "why (CLUSTER [NODE...] | SET | ku/USER [VERB NAME]... | kt/TOPIC)",
		Short: "Trace a blocked node or a denied client to the cause",
		Long: `Trace a blocked or failing node to the root cause: another Kafka node, an operation, a Pod,
a PVC, a worker node or an Event. Without a node, show all nodes that are blocked or down.

For a KafkaConnectorSet, show what is wrong with each connector and worker.

For a KafkaUser or a KafkaTopic, show who may do what, and the lines that would allow more. The
verbs are ` + strings.Join(access.Verbs(), ", ") + ".",
		Example: "  kubectl koperator why orders 100\n  kubectl koperator why orders-100\n  kubectl koperator why kopcs/cdc\n  kubectl koperator why ku/billing consume pay.orders",
	}, func(ctx context.Context, t *target) error { return t.why(ctx) })
	k.orOnSet(command, func(ctx context.Context, t *setTarget) error { return t.why(ctx) })
	return k.orOnUserOrTopic(command)
}

// inquiry traces what blocks each node. Read errors become lines of the output.
type inquiry struct {
	*target
	status statusTree
	// seen are the nodes that have been explained. Nodes can wait for each other.
	seen sets.Set[int32]
}

func (t *target) why(ctx context.Context) error {
	q := &inquiry{target: t, status: statusTree{kc: t.kc, now: t.clock.Now()}, seen: sets.New[int32]()}
	q.status.explain = func(line *tree, b v1beta1.BlockedBy) { q.follow(ctx, line, b) }
	root := tree{text: t.kc.Name}
	if !cluster.IsObserved(t.kc) {
		root.add("broker-manager has not processed the spec yet. If this persists: kubectl koperator logs %s --of operator", t.kc.Name)
	}
	q.addUnfinished(ctx, &root)
	q.status.addBlocked(&root, q.status.blocked(nil))
	ids := t.ids
	if len(ids) == 0 {
		ids = slices.DeleteFunc(t.allIDs(), q.isWell)
		q.addCluster(ctx, &root)
	}
	for _, id := range ids {
		if !q.seen.Has(id) {
			q.addNode(ctx, &root, id)
		}
	}
	if len(root.below) == 0 {
		root.add("nothing is blocked")
	}
	q.addWarning(&root)
	_, err := fmt.Fprint(t.out, root)
	return err
}

// addUnfinished adds the procedures that have begun, and the restores that wait to.
func (q *inquiry) addUnfinished(ctx context.Context, root *tree) {
	for _, text := range []string{advice.UnfinishedRecovery(q.kc), advice.UnfinishedRestore(q.kc), advice.HeldRetention(q.kc)} {
		if text != "" {
			root.add("%s", text)
		}
	}
	list := &v1beta1.KafkaRestoreList{}
	_ = q.List(ctx, list, client.InNamespace(q.namespace)) // the lines above name a running one
	for _, r := range list.Items {
		ready := meta.FindStatusCondition(r.Status.Conditions, v1beta1.ConditionReady)
		isUnfinished := ready != nil && ready.Status != metav1.ConditionTrue
		if r.Spec.ClusterRef.Name == q.kc.Name && isUnfinished {
			root.add("KafkaRestore %s (%s): %s", r.Name, r.Status.Phase, ready.Message)
		}
	}
}

// addWarning adds the MESSAGE of a cluster that is ready and not blocked, unless another line has it.
func (q *inquiry) addWarning(root *tree) {
	status := q.kc.Status
	isWell := meta.IsStatusConditionTrue(status.Conditions, v1beta1.ConditionReady) && len(status.BlockedBy) == 0
	if message := ptr.Deref(status.Summary, v1beta1.ClusterSummary{}).Message; isWell && !strings.Contains(root.String(), message) {
		root.add("warning: %s", message)
	}
}

// addCluster adds what is wrong apart from nodes.
func (q *inquiry) addCluster(ctx context.Context, root *tree) {
	ready := meta.FindStatusCondition(q.kc.Status.Conditions, v1beta1.ConditionReady)
	isNotReady := ready != nil && ready.Status != metav1.ConditionTrue
	isExplained := isNotReady && cluster.IsRestoring(q.kc) && ready.Message == advice.UnfinishedRestore(q.kc)
	if isNotReady && !isExplained {
		root.add("%s", readiness(q.kc.Status.Conditions, ready.ObservedGeneration))
	}
	if brake := q.kc.Status.DiskBrake; brake != nil {
		root.add("%s", brake.Message)
	}
	q.addOperations(ctx, root, func(*v1beta1.CruiseControlOperation) bool { return true })
}

func (q *inquiry) isWell(id int32) bool {
	plain, said := statusTree{kc: q.kc}, tree{}
	plain.addNode(&said, q.statusOfNode(id))
	return len(said.below) == 0
}

func (q *inquiry) addNode(ctx context.Context, t *tree, id int32) {
	if q.seen.Has(id) {
		t.add("node %d: see above", id)
		return
	}
	q.seen.Insert(id)
	branch := q.status.node(q.statusOfNode(id))
	if q.statusOfNode(id).Phase != v1beta1.NodeStopped {
		q.addPod(ctx, &branch, cluster.PodName(q.kc.Name, id))
	}
	q.addPVCs(ctx, &branch, id)
	if len(branch.below) == 0 {
		branch.text += ", nothing is known to block it"
	}
	t.below = append(t.below, branch)
}

// follow adds the operations and the other nodes that a change waits for.
func (q *inquiry) follow(ctx context.Context, line *tree, b v1beta1.BlockedBy) {
	switch d := q.kc.Status.Disruption; {
	case b.Reason == "Disruption" && d != nil:
		q.addOperations(ctx, line, func(op *v1beta1.CruiseControlOperation) bool { return op.Name == d.Holder })
		return
	case b.Node != nil && strings.HasPrefix(b.Action, "Remove"):
		q.addOperations(ctx, line, func(op *v1beta1.CruiseControlOperation) bool { return concerns(op, *b.Node) })
		q.addCruiseControl(ctx, line)
	}
	for _, id := range q.blockers(b) {
		if !ptr.Equal(b.Node, &id) && cluster.StatusOf(&q.kc.Status, id) != nil {
			q.addNode(ctx, line, id)
		}
	}
}

func concerns(op *v1beta1.CruiseControlOperation, id int32) bool {
	return slices.Contains(op.Spec.Brokers, id) || slices.ContainsFunc(op.Spec.Volumes, func(v v1beta1.BrokerVolumes) bool { return v.Broker == id })
}

// These find nodes in the messages of broker-manager. Status has no field for them.
var (
	namedNodes    = regexp.MustCompile(`\b(?:brokers?|controller|not up:|stopped:) (\d[\d, ]*)`)
	namedReplicas = regexp.MustCompile(`\(replicas ([\d,]+)`)
	namedInSync   = regexp.MustCompile(`, in sync ([\d,]+)`)
)

func (q *inquiry) blockers(b v1beta1.BlockedBy) []int32 {
	isHealthy := func(id int32) bool { return len(q.statusOfNode(id).Conditions) == 0 }
	hasQuorum := q.kc.Status.Quorum != nil && q.kc.Status.Quorum.Leader != nil
	switch {
	case !hasQuorum && slices.Contains([]string{"Starting", "StillStarting", "Fenced", "NoQuorumLeader", "KafkaUnreachable"}, b.Reason):
		return slices.DeleteFunc(cluster.Controllers(q.kc), isHealthy)
	case b.Reason == "KafkaUnreachable" || b.Reason == "NoLeader":
		return slices.DeleteFunc(cluster.Brokers(q.kc), isHealthy)
	case b.Action == "Start": // the message can be from Kafka's log
		return nil
	}
	behind := idsIn(b.Message, namedReplicas).Difference(idsIn(b.Message, namedInSync))
	return sets.List(idsIn(b.Message, namedNodes).Union(behind))
}

func idsIn(message string, pattern *regexp.Regexp) sets.Set[int32] {
	ids := sets.New[int32]()
	for _, match := range pattern.FindAllStringSubmatch(message, -1) {
		for number := range strings.FieldsSeq(strings.ReplaceAll(match[1], ",", " ")) {
			if id, err := strconv.ParseInt(number, 10, 32); err == nil {
				ids.Insert(int32(id))
			}
		}
	}
	return ids
}

// list leaves the list empty if it cannot be read, and says so.
func (q *inquiry) list(ctx context.Context, t *tree, list client.ObjectList, options ...client.ListOption) {
	if err := q.List(ctx, list, append(options, client.InNamespace(q.namespace))...); err != nil {
		t.add("not shown: %v", err)
	}
}

func (q *inquiry) addOperations(ctx context.Context, t *tree, matters func(*v1beta1.CruiseControlOperation) bool) {
	list := &v1beta1.CruiseControlOperationList{}
	q.list(ctx, t, list)
	operations := slices.DeleteFunc(list.Items, func(op v1beta1.CruiseControlOperation) bool {
		return op.Spec.ClusterRef.Name != q.kc.Name || !matters(&op)
	})
	q.status.addOperations(t, operations)
	for _, op := range operations {
		if op.Status.Phase == v1beta1.OperationFailed {
			t.add("operation %s has failed: %s", op.Name, ptr.Deref(op.Status.Summary, v1beta1.OperationSummary{}).Message)
		}
	}
}

// addCruiseControl adds why no data moves. An operation that does move data speaks for itself.
func (q *inquiry) addCruiseControl(ctx context.Context, t *tree) {
	placed := meta.FindStatusCondition(q.kc.Status.Conditions, v1beta1.ConditionDataPlaced)
	if placed != nil && placed.Status != metav1.ConditionTrue && placed.Reason != "Moving" {
		t.add("%s", placed.Message)
	}
	list := &corev1.PodList{}
	q.list(ctx, t, list, client.MatchingLabels{v1beta1.LabelCluster: q.kc.Name, v1beta1.LabelComponent: v1beta1.ComponentCruiseControl})
	for _, pod := range list.Items {
		q.addPod(ctx, t, pod.Name)
	}
}

// addPod adds a Pod if it or its worker node has a problem, regardless of the cluster's status.
func (q *inquiry) addPod(ctx context.Context, t *tree, name string) {
	pod := &corev1.Pod{}
	if err := q.Get(ctx, q.key(name), pod); err != nil {
		t.add("Pod %s: %s", name, describeReadError(err))
		return
	}
	q.explainPod(ctx, t, pod)
}

func (q *inquiry) explainPod(ctx context.Context, t *tree, pod *corev1.Pod) {
	problem := podProblem(pod)
	if problem == "" {
		q.addWorkerNode(ctx, t, pod.Spec.NodeName)
		return
	}
	line := t.add("Pod %s: %s", pod.Name, problem)
	q.addEvents(ctx, line, pod)
	q.addWorkerNode(ctx, line, pod.Spec.NodeName)
}

func describeReadError(err error) string {
	if apierrors.IsNotFound(err) {
		return "does not exist"
	}
	return "not shown: " + err.Error()
}

func podProblem(pod *corev1.Pod) string {
	if !pod.DeletionTimestamp.IsZero() {
		return "terminating"
	}
	if slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }) {
		return ""
	}
	return cmp.Or(pods.Trouble(pod), pod.Status.Message, "not ready")
}

func (q *inquiry) addWorkerNode(ctx context.Context, t *tree, name string) {
	if name == "" {
		return
	}
	workerNode := &corev1.Node{}
	if err := q.Get(ctx, client.ObjectKey{Name: name}, workerNode); err != nil {
		t.add("worker node %s: %s", name, describeReadError(err))
		return
	}
	if workerNode.Spec.Unschedulable {
		t.add("worker node %s: cordoned", name)
	}
	for _, c := range workerNode.Status.Conditions {
		isBad := strings.HasSuffix(string(c.Type), "Pressure") || c.Type == corev1.NodeNetworkUnavailable
		if isTrue := c.Status == corev1.ConditionTrue; isBad && isTrue || c.Type == corev1.NodeReady && !isTrue {
			t.add("worker node %s: %s", name, strings.TrimSuffix(fmt.Sprintf("%s is %s: %s", c.Type, c.Status, c.Message), ": "))
		}
	}
}

func (q *inquiry) addPVCs(ctx context.Context, t *tree, id int32) {
	list := &corev1.PersistentVolumeClaimList{}
	q.list(ctx, t, list, client.MatchingLabels{v1beta1.LabelCluster: q.kc.Name, v1beta1.LabelNodeID: fmt.Sprint(id)})
	isUnschedulable := slices.ContainsFunc(q.statusOfNode(id).Conditions, func(c metav1.Condition) bool { return c.Reason == corev1.PodReasonUnschedulable })
	for _, pvc := range list.Items {
		if problem := pvcProblem(&pvc); problem != "" {
			q.addEvents(ctx, t.add("PVC %s: %s", pvc.Name, problem), &pvc)
		} else if isUnschedulable {
			q.addVolumeAffinity(ctx, t, &pvc)
		}
	}
}

func pvcProblem(pvc *corev1.PersistentVolumeClaim) string {
	switch has, wants := pvc.Status.Capacity.Storage(), pvc.Spec.Resources.Requests.Storage(); {
	case !pvc.DeletionTimestamp.IsZero():
		return "terminating"
	case pvc.Status.Phase != corev1.ClaimBound:
		return string(cmp.Or(pvc.Status.Phase, corev1.ClaimPending))
	case has.Cmp(*wants) < 0:
		return fmt.Sprintf("has %s of %s", has, wants)
	}
	return ""
}

// addVolumeAffinity adds the node affinity of a PVC's volume, which the scheduler's message omits.
func (q *inquiry) addVolumeAffinity(ctx context.Context, t *tree, pvc *corev1.PersistentVolumeClaim) {
	volume := &corev1.PersistentVolume{}
	if err := q.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, volume); err != nil {
		t.add("volume of PVC %s: %s", pvc.Name, describeReadError(err))
		return
	}
	if volume.Spec.NodeAffinity == nil || volume.Spec.NodeAffinity.Required == nil {
		return
	}
	for _, place := range volume.Spec.NodeAffinity.Required.NodeSelectorTerms {
		for _, need := range place.MatchExpressions {
			line := t.add("PVC %s: its volume needs a worker node with %s %s %v", pvc.Name, need.Key, need.Operator, need.Values)
			if need.Operator == corev1.NodeSelectorOpIn && len(need.Values) == 1 {
				q.addWorkerNodes(ctx, line, client.MatchingLabels{need.Key: need.Values[0]})
			}
		}
	}
}

func (q *inquiry) addWorkerNodes(ctx context.Context, t *tree, with client.MatchingLabels) {
	workerNodes := &corev1.NodeList{}
	switch err := q.List(ctx, workerNodes, with); {
	case err != nil:
		t.add("%s", describeReadError(err))
	case len(workerNodes.Items) == 0:
		t.add("there is no such worker node")
	case len(workerNodes.Items) == 1:
		q.addWorkerNode(ctx, t, workerNodes.Items[0].Name)
	}
}

const maxEvents = 3

// addEvents adds the latest warnings, and the last Event of any type. Those about an earlier object of the same name do not count.
func (q *inquiry) addEvents(ctx context.Context, t *tree, about client.Object) {
	list := &corev1.EventList{}
	q.list(ctx, t, list, client.MatchingFields{"involvedObject.uid": string(about.GetUID())})
	slices.SortStableFunc(list.Items, func(a, b corev1.Event) int { return lastSeen(&b).Compare(lastSeen(&a)) })
	reasons := sets.New[string]()
	for i, e := range list.Items {
		if (i == 0 || e.Type == corev1.EventTypeWarning) && !reasons.Has(e.Reason) && len(reasons) < maxEvents {
			reasons.Insert(e.Reason)
			t.add("Event %s, %s ago: %s", e.Reason, q.status.age(metav1.NewTime(lastSeen(&e))), e.Message)
		}
	}
}

func lastSeen(e *corev1.Event) time.Time {
	if e.Series != nil {
		return e.Series.LastObservedTime.Time
	}
	return cmp.Or(e.LastTimestamp.Time, e.EventTime.Time, e.CreationTimestamp.Time)
}
