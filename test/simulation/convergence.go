package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/test/simulation/world"
)

// unsettled says what is not as the spec wants it; empty if everything is.
func (r *run) unsettled() string {
	kc := r.wanted()
	if kc == nil {
		return "there is no KafkaCluster"
	}
	for _, find := range []func(*v1beta1.KafkaCluster) string{r.notReady, r.notRunning, r.leftNodes, r.notInSync, r.leftBehind, r.leftRemoved, r.notRead, r.notGuarded, r.notServed, r.notAsWanted, r.leftLowered, r.offsetsLackReplicas, r.wronglyBraked, r.notAdjusted, r.notQuiet} {
		if problem := find(kc); problem != "" {
			return problem
		}
	}
	return ""
}

// hasLostQuorum reports whether half of the voters have lost their disks, which is unrecoverable.
func (r *run) hasLostQuorum() bool {
	lost := 0
	for _, voter := range r.Kafka.Voters {
		if !r.Kubernetes.HasDisk(voter) && len(r.givenUp) > 0 || r.isTrapped(voter.ID) {
			lost++
		}
	}
	return lost > 0 && 2*lost >= len(r.Kafka.Voters)
}

// isTrapped reports whether a node never starts in its Pod, and would lose a disk with it.
func (r *run) isTrapped(id int32) bool {
	pod := r.podOf(id)
	return pod != nil && r.Kubernetes.IsStuck(pod.UID) && r.hasLostClaim(pod, r.Elapsed())
}

func (r *run) notReady(kc *v1beta1.KafkaCluster) string {
	ready := meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionReady)
	switch {
	case ready == nil:
		return "there is no condition Ready"
	case ready.Status != metav1.ConditionTrue:
		return "the cluster is not Ready: " + ready.Message
	case kc.Status.ObservedGeneration != kc.Generation:
		return "nobody has looked at the spec"
	}
	for _, b := range kc.Status.BlockedBy {
		isHeld := b.Reason == "ClaimTerminating" || b.Reason == "RestartNeeded" && b.Node != nil && waitsFor(kc, *b.Node, "ClaimTerminating")
		if c := r.check("the cluster settles: nothing is blocked"); !c.excused(claimTerminating, isHeld) { // this needs manual action
			return fmt.Sprintf("%s is blocked: %s: %s", b.Action, b.Reason, b.Message)
		}
	}
	return ""
}

// notQuiet: a cluster to which nothing has happened yet has no message, and no pass over it keeps failing.
func (r *run) notQuiet(kc *v1beta1.KafkaCluster) string {
	if !r.ready.IsZero() {
		return ""
	}
	if summary := kc.Status.Summary; summary != nil && summary.Message != "" {
		return "the cluster has a message: " + summary.Message
	}
	for _, p := range r.Programs {
		if failing := p.Failing(); len(failing) > 0 {
			return fmt.Sprintf("passes of %s fail: %s", p.Name, strings.Join(failing, ", "))
		}
	}
	return ""
}

func (r *run) notRunning(kc *v1beta1.KafkaCluster) string {
	for _, node := range cluster.Nodes(kc) {
		c, n := r.check("the cluster settles: nodes run"), r.Kafka.Nodes[node.ID]
		switch {
		case !n.Runs():
			return fmt.Sprintf("node %d does not run", node.ID)
		case n.IsBroker() != node.IsBroker() || n.IsController() != node.IsController():
			return fmt.Sprintf("node %d has another role", node.ID)
		case node.IsBroker() && !r.Kafka.Serves(node.ID):
			return fmt.Sprintf("broker %d is fenced", node.ID)
		case r.Kafka.DynamicConfig(node.ID)["cordoned.log.dirs"] != "" && !c.excused(claimTerminating, waitsFor(kc, node.ID, "ClaimTerminating")):
			return fmt.Sprintf("broker %d is cordoned", node.ID)
		}
	}
	return ""
}

func (r *run) leftNodes(kc *v1beta1.KafkaCluster) string {
	wanted := map[int32]bool{}
	for _, node := range cluster.Nodes(kc) {
		wanted[node.ID] = true
	}
	for _, n := range kc.Status.Nodes {
		if !wanted[n.ID] {
			return fmt.Sprintf("node %d is still there: %s", n.ID, n.Phase)
		}
		if c := r.check("the cluster settles: no restart is pending"); n.RestartReason != "" && !c.excused(claimTerminating, waitsFor(kc, n.ID, "ClaimTerminating")) {
			return fmt.Sprintf("node %d has to be restarted: %s", n.ID, n.RestartReason)
		}
	}
	return ""
}

func (r *run) notInSync(*v1beta1.KafkaCluster) string {
	for _, p := range r.Kafka.Partitions {
		if c := r.check("the cluster settles: replicas are in sync"); (p.Leader < 0 || len(p.ISR) < len(p.Replicas)) && !c.excused("the partition's data is lost", p.Lost) {
			return fmt.Sprintf("%s-%d has replicas %v, of which %v are in sync, and leader %d", p.Topic, p.Partition, p.Replicas, p.ISR, p.Leader)
		}
	}
	return ""
}

// notRead requires that nodes present the certificates in their Secrets, including the custom one.
func (r *run) notRead(kc *v1beta1.KafkaCluster) string {
	for _, node := range cluster.Nodes(kc) {
		secret, _ := r.API.KindOf(&corev1.Secret{}).Get(world.Key(cluster.PodName(clusterName, node.ID) + "-tls")).(*corev1.Secret)
		if secret == nil || !slices.Contains(pki.Fingerprints(secret.Data[corev1.TLSCertKey]), pki.Fingerprint(r.Kafka.Nodes[node.ID].Shows().Certificate)) {
			return fmt.Sprintf("node %d does not show the certificate in its Secret", node.ID)
		}
	}
	return r.whyOld(kc)
}

// wronglyBraked: producers are slowed down if a disk is nearly full and the spec asks for it, and only then. Status says how much.
func (r *run) wronglyBraked(kc *v1beta1.KafkaCluster) string {
	spec, rate, fullest := cluster.DiskBrake(kc), r.Kafka.ProducerQuota("anybody"), r.Kafka.FullestDisk()
	must, may := spec != nil && fullest >= spec.UsedPercent, spec != nil && fullest >= spec.UsedPercent-2
	if rate == 0 && must || rate > 0 && !may || rate != kc.Status.DiskBrake.Rate() {
		return fmt.Sprintf("a disk is %d%% full, the quota of producers is %d, and status says %d", fullest, rate, kc.Status.DiskBrake.Rate())
	}
	for _, user := range r.users() {
		if user.Spec.Quotas == nil || user.Spec.Quotas.ProducerByteRate == nil || !meta.IsStatusConditionTrue(user.Status.Conditions, v1beta1.ConditionReady) {
			continue
		}
		own := user.Spec.Quotas.ProducerByteRate.Value()
		if has := r.Kafka.ProducerQuota(user.Status.Username); has != min(own, cmp.Or(rate, own)) {
			return fmt.Sprintf("%s has the quota %d, while its own is %d and that of the brake %d", user.Status.Username, has, own, rate)
		}
	}
	return ""
}

// leftBehind requires that operations have finished, and left no throttle or Lease behind.
func (r *run) leftBehind(kc *v1beta1.KafkaCluster) string {
	for _, obj := range r.API.KindOf(&v1beta1.CruiseControlOperation{}).All() {
		op := obj.(*v1beta1.CruiseControlOperation)
		c := r.check("the cluster settles: operations finish")
		isOpen := !op.Status.Phase.IsFinished() &&
			!c.excused("status: VolumeFailed, and a disk has failed", r.awaitsFailedDisk(op)) &&
			!c.excused("status: ClaimTerminating blocks the removal of a volume", awaitsVolumeRemoval(kc, op))
		if isOpen || op.Status.Throttle != nil {
			message := ""
			if op.Status.Summary != nil {
				message = op.Status.Summary.Message
			}
			return fmt.Sprintf("operation %s is %s: %s", op.Name, op.Status.Phase, message)
		}
	}
	for _, id := range append(r.Kafka.Serving(), kafka.ClusterWide) {
		if r.Kafka.DynamicConfig(id)["leader.replication.throttled.rate"] != "" {
			return fmt.Sprintf("broker %d is throttled", id)
		}
	}
	g, err := disruptionlock.Read(background, r.As("a person"), key)
	if err != nil || !g.IsFree() {
		return fmt.Sprintf("%s holds the Lease (%v)", g.Holder, err)
	}
	if c := r.check("what others have configured stays"); r.Kafka.DynamicConfig(kafka.ClusterWide)[foreign] == "" {
		c.breaks("%s is gone", foreign)
	}
	c := r.check("Cruise Control is asked properly, and once")
	if violation := r.Cruise.Violation(); violation != "" {
		c.breaks("%s", violation)
	}
	return ""
}

// awaitsFailedDisk reports whether an operation waits with the reason VolumeFailed, and a disk really has failed.
func (r *run) awaitsFailedDisk(op *v1beta1.CruiseControlOperation) bool {
	return conditionOf(op.Status.Conditions, v1beta1.ConditionSettled).Reason == "VolumeFailed" &&
		slices.ContainsFunc(slices.Collect(maps.Values(r.Kafka.Nodes)), (*world.Node).HasFailedDisk)
}

// awaitsVolumeRemoval reports whether a queued operation could refill a draining volume whose broker cannot restart without losing a disk.
func awaitsVolumeRemoval(kc *v1beta1.KafkaCluster, op *v1beta1.CruiseControlOperation) bool {
	if op.Status.Phase != v1beta1.OperationQueued {
		return false
	}
	isRebalance := op.Spec.Type == v1beta1.Rebalance || op.Spec.Type == v1beta1.RebalanceDisks
	return slices.ContainsFunc(kc.Status.Nodes, func(n v1beta1.NodeStatus) bool {
		isFilled := op.Spec.Type == v1beta1.AddBrokers && slices.Contains(op.Spec.Brokers, n.ID)
		refills := isRebalance || isFilled
		return refills && isLosingVolume(n) && waitsFor(kc, n.ID, "ClaimTerminating")
	})
}

// isLosingVolume reports whether a broker that can receive data has a volume that is being removed.
func isLosingVolume(n v1beta1.NodeStatus) bool {
	if n.Phase != v1beta1.NodeRunning && n.Phase != v1beta1.NodeRestarting {
		return false
	}
	return slices.ContainsFunc(n.Volumes, func(v v1beta1.VolumeStatus) bool {
		return v.Phase == v1beta1.VolumeDraining || v.Phase == v1beta1.VolumeRemoving
	})
}

// isExplained reports whether the status names a field or value that differs from the initial spec. A user can only correct what the status
// names.
func (r *run) isExplained() bool {
	kc := r.cluster()
	if kc == nil {
		return false
	}
	said := fieldsOf("", contentOf(&kc.Status))
	for _, op := range r.operations() {
		if op.Status.Summary != nil {
			said[op.Name] = op.Status.Summary.Message
		}
	}
	status := strings.Join(slices.Sorted(maps.Values(said)), "\n")
	for _, n := range kc.Status.Nodes {
		if n.RestartReason != "" { // what waits for a restart may be possible
			status = strings.ReplaceAll(status, n.RestartReason, "")
		}
	}
	before, now := fieldsOf("", contentOf(r.initial)), fieldsOf("", contentOf(&kc.Spec))
	for _, field := range slices.Concat(slices.Sorted(maps.Keys(before)), slices.Sorted(maps.Keys(now))) {
		name, value := field[strings.LastIndex(field, "/")+1:], now[field]
		section, _, _ := strings.Cut(field[1:], "/")
		isSelector := strings.Contains(field, "/nodeSelector/") && strings.Contains(status, "node affinity/selector") // the scheduler's words
		if before[field] != value && (isSelector || len(name) > 3 && strings.Contains(status, name) || strings.Contains(status, "spec."+section) || len(value) > 3 && strings.Contains(status, value)) {
			r.Log("the status names %s, or its value %s", field, value)
			return true
		}
	}
	return false
}

// fieldsOf are all fields in an object, with their values as text.
func fieldsOf(path string, value any) map[string]string {
	fields := map[string]string{}
	switch v := value.(type) {
	case map[string]any:
		for name, inner := range v {
			maps.Copy(fields, fieldsOf(path+"/"+name, inner))
		}
	case []any:
		for i, inner := range v {
			place := fmt.Sprint(i)
			if entry, ok := inner.(map[string]any); ok && entry["name"] != nil {
				place = fmt.Sprint(entry["name"])
			}
			maps.Copy(fields, fieldsOf(path+"["+place+"]", inner))
		}
	default:
		fields[path] = fmt.Sprint(v)
	}
	return fields
}
