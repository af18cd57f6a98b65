package plan

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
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
	hold func() (code, message string)
}

// fulfil creates one operation for all targets that no other operation takes care of.
func (p *planner) fulfil(w demand) {
	var left []target
	for _, t := range w.targets {
		if op := p.covering(w.kind, t); op != nil {
			p.report(op)
		} else {
			left = append(left, t)
		}
	}
	if w.isRepeated {
		left = p.withoutFailed(w, left)
	}
	if len(left) == 0 {
		return
	}
	if along := onBrokersOf(left, w.along); len(along) > 0 {
		left = append(left, along...)
		sortTargets(left)
	}
	why := w.why + ": " + named(left)
	if w.hold != nil {
		if code, message := w.hold(); code != "" {
			p.wait(code, "%s; %s", why, message)
			return
		}
	}
	if field, isOn := p.switchOf(w.kind); !isOn {
		p.wait(CodeAutomationOff, "%s; %s.%s is false, so create the operation yourself: %s", why, p.automationName(), field, p.hint(w.kind, left))
		return
	}
	if len(left) > maxTargets { // the volumes of a broker stay together
		next := left[maxTargets].broker
		left = slices.DeleteFunc(left[:maxTargets], func(t target) bool { return t.broker == next })
	}
	op := p.operation(p.name(w.kind, left), v1beta1.OriginPlanner, p.spec(w.kind, left))
	op.Annotations[v1beta1.AnnotationTargets] = formatTargets(left)
	p.plan.Create = append(p.plan.Create, Creation{Operation: op, Why: w.why + ": " + named(left)})
	p.wait(CodeMoving, "operation %s %s (%s)", op.Name, purpose(w.kind, left), v1beta1.OperationPending)
}

// withoutFailed drops the targets of a failed or cancelled operation, which would only fail again. They are retried once some of that
// operation's targets are no longer wanted.
func (p *planner) withoutFailed(w demand, targets []target) []target {
	wanted, blocks := map[target]bool{}, map[*operation]bool{}
	for _, t := range slices.Concat(w.targets, w.along) {
		wanted[t.incarnation()] = true
	}
	return slices.DeleteFunc(targets, func(t target) bool {
		last := p.last(w.kind, t)
		if last.allowsAnother() {
			return false
		}
		if _, known := blocks[last]; !known {
			blocks[last] = last.isWithin(wanted) && !p.hasMoreCapacityNow(last)
			switch {
			case !blocks[last]:
			case last.isFinished():
				p.reportFailed(last)
			default:
				p.report(last)
			}
		}
		return blocks[last]
	})
}

// hasMoreCapacityNow reports whether brokers were added after a removal failed, the usual fix for too few racks or too little disk
// space. A removal that a user cancels after it failed stays Failed and is not retried.
func (p *planner) hasMoreCapacityNow(removal *operation) bool {
	if removal.Spec.Type != v1beta1.RemoveBrokers || removal.Status.Phase != v1beta1.OperationFailed || removal.Spec.Cancel {
		return false
	}
	return slices.ContainsFunc(p.operations[slices.Index(p.operations, removal):], func(op *operation) bool {
		return op.Spec.Type == v1beta1.AddBrokers && op.Status.Phase == v1beta1.OperationSucceeded
	})
}

func (p *planner) operation(name, origin string, spec v1beta1.CruiseControlOperationSpec) *v1beta1.CruiseControlOperation {
	kc, last := p.Cluster, 0
	for _, op := range p.Operations {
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
				APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: kc.Name, UID: kc.UID, Controller: ptr.To(true),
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

// name is the same in each pass until the cache shows the operation, so that none is created twice. It changes when the last
// operation for any of the targets is deleted, or when there is a new one.
func (p *planner) name(kind v1beta1.OperationType, targets []target) string {
	before := ""
	for _, op := range p.operations {
		if op.ours && op.Spec.Type == kind && slices.ContainsFunc(targets, func(t target) bool { return op.places[t.place()] }) {
			before = string(op.UID)
		}
	}
	return p.nameAfter(before, kind, targets)
}

// nameAfter is the name of the operation that follows the one with the UID before, which is empty for the first.
func (p *planner) nameAfter(before string, kind v1beta1.OperationType, targets []target) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s/%s", p.Cluster.UID, kind, formatTargets(targets), before))
	return p.nameWith(kind, hex.EncodeToString(sum[:5]))
}

func (p *planner) nameWith(kind v1beta1.OperationType, suffix string) string {
	suffix = "-" + names[kind] + "-" + suffix
	prefix := p.Cluster.Name
	return strings.TrimRight(prefix[:min(len(prefix), maxName-len(suffix))], "-.") + suffix
}

// spec builds an operation's spec without the fields that have no effect, which the API rejects: Cruise Control chooses the
// concurrency of RemoveDisks.
func (p *planner) spec(kind v1beta1.OperationType, targets []target) v1beta1.CruiseControlOperationSpec {
	configured := p.automation()
	automation := configured.DeepCopy()
	spec := v1beta1.CruiseControlOperationSpec{
		ClusterRef: v1beta1.ClusterReference{Name: p.Cluster.Name}, Type: kind,
		OperationPace: automation.OperationPace, Approval: automation.Approval, MaxDataToMove: automation.MaxDataToMove,
	}
	switch kind {
	case v1beta1.AddBrokers, v1beta1.RemoveBrokers:
		for _, t := range targets {
			spec.Brokers = append(spec.Brokers, t.broker)
		}
	case v1beta1.RemoveDisks:
		spec.Concurrency = nil
		spec.Volumes = volumesByBroker(targets)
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
func (p *planner) hint(kind v1beta1.OperationType, targets []target) string {
	spec := p.spec(kind, targets)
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
		v1beta1.GroupVersion, p.Cluster.Name, p.Cluster.Namespace, p.Cluster.Name, kind, which)
}
