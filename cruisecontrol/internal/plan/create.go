package plan

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	// maxName is the longest name that can also be the value of a label.
	maxName = 63
	// maxTargets is how many brokers, or brokers with volumes, the API allows in one operation.
	maxTargets = 1000
)

// demand is the work that operations of one type should do now.
type demand struct {
	kind    v1beta1.OperationType
	targets []target
	// along are targets that need no operation themselves, but are included in any operation for their broker.
	along []target
	why   string
	// isRepeated keeps the demand until Kafka reports it done, instead of running it once.
	isRepeated bool
	// hold says why a new operation must wait; empty if it need not.
	hold func(*view) hold
}

// fulfil creates one operation for all targets that no other operation takes care of.
func (w demand) fulfil(v *view, h history) (d decision) {
	var left []target
	for _, t := range w.targets {
		if op := h.covering(w.kind, t); op != nil {
			d.report(op)
		} else {
			left = append(left, t)
		}
	}
	if w.isRepeated {
		var blockers history
		left, blockers = w.withoutFailed(h, left)
		for _, op := range blockers {
			d.report(op)
		}
	}
	if len(left) == 0 {
		return d
	}
	if along := onBrokersOf(left, w.along); len(along) > 0 {
		left = append(left, along...)
		sortTargets(left)
	}
	why := w.why + ": " + named(left)
	if w.hold != nil {
		if held := w.hold(v); held.Exists() {
			d.wait(held.Reason, "%s; %s", why, held.Message)
			d.Again = held.left
			return d
		}
	}
	if field, isOn := switchOf(v.Cluster, w.kind); !isOn {
		d.wait(ReasonAutomationOff, "%s; %s.%s is false, so create the operation yourself: %s", why, automationName(v.Cluster), field, hint(v.Cluster, w.kind, left))
		return d
	}
	if len(left) > maxTargets { // the volumes of a broker stay together
		next := left[maxTargets].broker
		left = slices.DeleteFunc(left[:maxTargets], func(t target) bool { return t.broker == next })
	}
	op := newOperation(v.Facts, nextName(v.Cluster, h, w.kind, left), v1beta1.OriginPlanner, unlessPending(v.Cluster, specFor(v.Cluster, w.kind, left)))
	op.Annotations[v1beta1.AnnotationTargets] = formatTargets(left)
	d.create(op, left, w.why+": "+named(left))
	return d
}

// withoutFailed drops the targets of a failed or cancelled operation, which would only fail again. They are retried once some of that
// operation's targets are no longer wanted.
func (w demand) withoutFailed(h history, targets []target) (left []target, blockers history) {
	wanted, seen := map[target]bool{}, map[*operation]bool{}
	for _, t := range slices.Concat(w.targets, w.along) {
		wanted[t.incarnation()] = true
	}
	isUnwanted := func(t target) bool { return !wanted[t.incarnation()] }
	for _, t := range targets {
		last := h.last(w.kind, t)
		if !seen[last] && !last.allowsAnother() && !slices.ContainsFunc(last.targets, isUnwanted) && !h.hasMoreCapacityNow(last) {
			blockers = append(blockers, last)
		}
		if seen[last] = true; !slices.Contains(blockers, last) {
			left = append(left, t)
		}
	}
	return left, blockers
}

func newOperation(f Facts, name, origin string, spec v1beta1.CruiseControlOperationSpec) *v1beta1.CruiseControlOperation {
	kc, last := f.Cluster, 0
	for _, op := range f.Operations {
		last = max(last, sequenceOf(op))
	}
	return &v1beta1.CruiseControlOperation{
		TypeMeta: metav1.TypeMeta{APIVersion: v1beta1.GroupVersion.String(), Kind: "CruiseControlOperation"},
		ObjectMeta: metav1.ObjectMeta{
			Name: name, Namespace: kc.Namespace,
			Labels: map[string]string{v1beta1.LabelCluster: kc.Name, v1beta1.LabelOrigin: origin, v1beta1.LabelManagedBy: "koperator"},
			Annotations: map[string]string{
				v1beta1.AnnotationSequence: strconv.Itoa(last + 1), v1beta1.AnnotationConsent: consentOf(&spec),
				v1beta1.AnnotationInheritedThrottle: inheritedThrottle(spec.ReplicationThrottle),
			},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: kc.Name, UID: kc.UID, Controller: new(true),
			}},
		},
		Spec: spec,
	}
}

// names of the operations of each type.
var names = map[v1beta1.OperationType]string{
	v1beta1.AddBrokers:         "add-brokers",
	v1beta1.RemoveBrokers:      "remove-brokers",
	v1beta1.RemoveDisks:        "remove-disks",
	v1beta1.RebalanceDisks:     "rebalance-disks",
	v1beta1.FixOfflineReplicas: "fix-offline-replicas",
	v1beta1.Rebalance:          "rebalance",

	v1beta1.ChangeReplicationFactor: "change-replication-factor",
}

// nextName is the same in each pass until the cache shows the operation, so that none is created twice. It changes when the last
// operation for any of the targets is deleted, or when there is a new one.
func nextName(kc *v1beta1.KafkaCluster, h history, kind v1beta1.OperationType, targets []target) string {
	before := ""
	for _, op := range h {
		if op.ours && op.Spec.Type == kind && slices.ContainsFunc(targets, func(t target) bool { return op.places[t.place()] }) {
			before = string(op.UID)
		}
	}
	return nameAfter(kc, before, kind, targets)
}

// nameAfter is the name of the operation that follows the one with the UID before, which is empty for the first.
func nameAfter(kc *v1beta1.KafkaCluster, before string, kind v1beta1.OperationType, targets []target) string {
	return hashedName(kc, kind, fmt.Sprintf("%s/%s/%s", kind, formatTargets(targets), before))
}

func hashedName(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType, key string) string {
	sum := sha256.Sum256([]byte(string(kc.UID) + "/" + key))
	return nameWith(kc, kind, hex.EncodeToString(sum[:5]))
}

func nameWith(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType, suffix string) string {
	suffix = "-" + names[kind] + "-" + suffix
	return strings.TrimRight(kc.Name[:min(len(kc.Name), maxName-len(suffix))], "-.") + suffix
}

// specFor builds an operation's spec without the fields that have no effect, which the API rejects: Cruise Control chooses the
// concurrency of RemoveDisks.
func specFor(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType, targets []target) v1beta1.CruiseControlOperationSpec {
	configured := cluster.Automation(kc)
	automation := configured.DeepCopy()
	spec := v1beta1.CruiseControlOperationSpec{
		ClusterRef: v1beta1.ClusterReference{Name: kc.Name}, Type: kind,
		OperationPace: automation.OperationPace, Approval: automation.Approval, MaxDataToMove: automation.MaxDataToMove,
	}
	switch kind {
	case v1beta1.AddBrokers, v1beta1.RemoveBrokers:
		spec.Brokers = brokersOf(targets)
	case v1beta1.RemoveDisks:
		spec.Concurrency = nil
		spec.Volumes = volumesByBroker(targets)
	}
	return spec
}

// unlessPending asks for approval of a move that may have been pending before rebalancing was on by default.
func unlessPending(kc *v1beta1.KafkaCluster, spec v1beta1.CruiseControlOperationSpec) v1beta1.CruiseControlOperationSpec {
	if !cluster.MayMoveUnasked(kc) {
		spec.Approval = v1beta1.ApprovalManual
	}
	return spec
}

func volumesByBroker(targets []target) []v1beta1.BrokerVolumes {
	var volumes []v1beta1.BrokerVolumes
	for _, t := range targets {
		if last := len(volumes) - 1; last >= 0 && volumes[last].Broker == t.broker {
			volumes[last].Names = append(volumes[last].Names, t.volume)
		} else {
			volumes = append(volumes, v1beta1.BrokerVolumes{Broker: t.broker, Names: []string{t.volume}})
		}
	}
	return volumes
}

// hint returns an operation for the user to create, as one line of YAML.
func hint(kc *v1beta1.KafkaCluster, kind v1beta1.OperationType, targets []target) string {
	spec := specFor(kc, kind, targets)
	which := ""
	if len(spec.Brokers) > 0 {
		which = fmt.Sprintf(", brokers: %s", strings.ReplaceAll(fmt.Sprint(spec.Brokers), " ", ", "))
	}
	if len(spec.Volumes) > 0 {
		var volumes []string
		for _, v := range spec.Volumes {
			volumes = append(volumes, fmt.Sprintf("{broker: %d, names: [%s]}", v.Broker, strings.Join(v.Names, ", ")))
		}
		which = fmt.Sprintf(", volumes: [%s]", strings.Join(volumes, ", "))
	}
	return fmt.Sprintf("{apiVersion: %s, kind: CruiseControlOperation, metadata: {generateName: %s-, namespace: %s}, spec: {clusterRef: {name: %s}, type: %s%s}}",
		v1beta1.GroupVersion, kc.Name, kc.Namespace, kc.Name, kind, which)
}
