package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/simulation/world"
)

const (
	isDeleted   = "is deleted by a person"
	isMadeAgain = "is made again from its manifest"
	isStarted   = "is started by a person"
	isCancelled = "is cancelled"
)

// userActions are user actions other than editing the KafkaCluster.
var userActions = []kind{
	{isDeleted, anObject, func(r *run, e Event) {
		if obj := r.objectOf(e); obj != nil {
			_ = r.As("a person").Delete(background, obj)
		}
	}},
	{"loses a label or an annotation", aNoteOnAClaim, func(r *run, e Event) {
		if claim := r.claim(e.Name).DeepCopy(); claim != nil {
			delete(claim.Labels, e.How)
			delete(claim.Annotations, e.How)
			must(r.As("a person").Update(background, claim))
		}
	}},
	{"loses its status", theCluster, func(r *run, _ Event) {
		if kc := r.cluster().DeepCopy(); kc != nil {
			kc.Status = v1beta1.KafkaClusterStatus{}
			must(r.As("a person").Status().Update(background, kc))
		}
	}},
	{isMadeAgain, aManifest, (*run).makeAgain},
	{"is created", aTopic, (*run).createTopic},
	{isStarted, anOperation, (*run).startOperation},
	{isStarted, anOperation, (*run).startOperation},
	{isCancelled, anUnfinishedOperation, func(r *run, e Event) {
		r.changeOperation(e.Name, func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
	}},
	{"is approved", anUnfinishedOperation, func(r *run, e Event) {
		for _, op := range r.operations() {
			if op.Name == e.Name {
				r.approve(op)
			}
		}
	}},
}

func theCluster(r *run, _ *rand.Rand) (Event, bool) {
	return Event{Name: "the KafkaCluster"}, r.cluster() != nil
}

// deletable are the kinds of objects that users delete by mistake.
var deletable = []client.Object{
	&corev1.Pod{}, &corev1.Pod{}, &corev1.ConfigMap{}, &corev1.Secret{}, &corev1.Service{}, &corev1.PersistentVolumeClaim{}, &policyv1.PodDisruptionBudget{},
	&v1beta1.CruiseControlOperation{},
}

func anObject(r *run, random *rand.Rand) (Event, bool) {
	of, _ := pick(random, deletable)
	obj, ok := pickVictim(r, random, r.API.KindOf(of).All(), func(obj client.Object, id int32) bool { return idOf(obj) == id })
	if !ok || obj.GetDeletionTimestamp() != nil {
		return Event{}, false
	}
	name := obj.GetName()
	if obj.GetNamespace() != key.Namespace {
		name = obj.GetNamespace() + "/" + name
	}
	return Event{Kind: r.API.KindOf(of).Kind, Name: name}, true
}

// aNoteOnAClaim picks a PVC label or annotation for a tool or a restore to drop. The model itself needs the node and volume labels.
func aNoteOnAClaim(r *run, random *rand.Rand) (Event, bool) {
	claim, ok := pick(random, r.API.KindOf(&corev1.PersistentVolumeClaim{}).All())
	if !ok || claim.GetAnnotations()[v1beta1.AnnotationGroup] == "" || r.hasForeignClaim(idOf(claim)) {
		return Event{}, false
	}
	note, _ := pick(random, []string{
		v1beta1.LabelBroker, v1beta1.LabelController, v1beta1.AnnotationClusterID, v1beta1.AnnotationQuorumEstablished, v1beta1.AnnotationAuthorizer,
		v1beta1.AnnotationBrokerVolumes, v1beta1.AnnotationMetadataLog,
	})
	return Event{Kind: "PersistentVolumeClaim", Name: claim.GetName(), How: note}, claim.GetLabels()[note]+claim.GetAnnotations()[note] != ""
}

// objectOf finds the object that an event is about; nil if it is gone.
func (r *run) objectOf(e Event) client.Object {
	for _, obj := range deletable {
		if k := r.API.KindOf(obj); k.Kind == e.Kind {
			return k.Get(keyOf(e.Name))
		}
	}
	return nil
}

// aManifest is the one that the cluster was made from, or an older one: with other disks first, or without some broker.
func aManifest(r *run, random *rand.Rand) (Event, bool) {
	kc := r.cluster()
	if kc == nil || kc.Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes {
		return Event{}, false
	}
	e := Event{Name: "the KafkaCluster"}
	switch random.IntN(3) {
	case 0:
		if ids := slices.Clone(kc.Spec.NodeGroups[1].IDs); len(ids) > 3 {
			i := random.IntN(len(ids))
			e.Set = []Change{changeTo("spec.nodeGroups.1.ids", slices.Delete(ids, i, i+1))}
		}
	case 1:
		disks := slices.Clone(kc.Spec.NodeGroups[1].Volumes)
		slices.Reverse(disks)
		e.Set = []Change{changeTo("spec.nodeGroups.1.volumes", disks)}
	}
	return e, true
}

// makeAgain deletes the KafkaCluster, whose volumes stay, and creates it again.
func (r *run) makeAgain(e Event) {
	kc := r.cluster()
	if kc == nil || kc.Spec.VolumeDeletionPolicy == v1beta1.DeleteVolumes {
		return
	}
	again, err := Edit(kc, e.Set)
	must(err)
	again.ObjectMeta = metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}
	again.Status = v1beta1.KafkaClusterStatus{}
	must(r.As("a person").Delete(background, kc))
	var create func()
	create = func() {
		if r.As("a person").Create(background, again.DeepCopy()) != nil {
			r.After(10*time.Second, create)
		}
	}
	create()
}

// anOperation picks an operation for a user to create.
func anOperation(r *run, random *rand.Rand) (Event, bool) {
	kc := r.cluster()
	if kc == nil {
		return Event{}, false
	}
	broker, ok := pick(random, cluster.Brokers(kc))
	types := []v1beta1.OperationType{v1beta1.AddBrokers, v1beta1.RemoveBrokers, v1beta1.DemoteBrokers, v1beta1.Rebalance, v1beta1.Rebalance, v1beta1.RebalanceDisks, v1beta1.FixOfflineReplicas, v1beta1.ChangeReplicationFactor}
	kind, _ := pick(random, types)
	e := Event{Kind: "CruiseControlOperation", Name: fmt.Sprintf("by-hand-%d", len(r.scenario.Events)), Set: []Change{changeTo("spec.type", kind)}}
	switch kind {
	case v1beta1.AddBrokers, v1beta1.RemoveBrokers, v1beta1.DemoteBrokers:
		e.Set = append(e.Set, changeTo("spec.brokers", []int32{broker}))
	case v1beta1.ChangeReplicationFactor:
		e.Set = append(e.Set, changeTo("spec.topics", map[string]any{"names": []string{"logs"}, "replicationFactor": 1 + random.IntN(3)}))
	}
	for _, detail := range []Change{changeTo("spec.replicationThrottle", "5Mi"), changeTo("spec.approval", "Manual"), changeTo("spec.dryRun", true), changeTo("spec.maxDataToMove", "500Mi")} {
		if random.IntN(4) == 0 {
			e.Set = append(e.Set, detail)
		}
	}
	return e, ok
}

func (r *run) startOperation(e Event) {
	op := &v1beta1.CruiseControlOperation{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: e.Name}}
	op.Spec.ClusterRef.Name = key.Name
	op, err := Edit(op, e.Set)
	if err == nil {
		err = r.As("a person").Create(background, op)
	}
	if err != nil {
		r.Log("the operation is refused: %v", err)
	}
}

func (r *run) operations() []*v1beta1.CruiseControlOperation {
	var all []*v1beta1.CruiseControlOperation
	for _, obj := range r.API.KindOf(&v1beta1.CruiseControlOperation{}).All() {
		all = append(all, obj.(*v1beta1.CruiseControlOperation))
	}
	return all
}

func anUnfinishedOperation(r *run, random *rand.Rand) (Event, bool) {
	op, ok := pick(random, slices.DeleteFunc(r.operations(), func(op *v1beta1.CruiseControlOperation) bool { return op.Status.Phase.IsFinished() }))
	if !ok {
		return Event{}, false
	}
	return Event{Kind: "CruiseControlOperation", Name: op.Name}, true
}

func (r *run) changeOperation(name string, change func(*v1beta1.CruiseControlOperation)) {
	op := &v1beta1.CruiseControlOperation{}
	if r.As("a person").Get(background, world.Key(name), op) != nil {
		return
	}
	change(op)
	if err := r.As("a person").Update(background, op); err != nil {
		r.Log("the change of %s is refused: %v", name, err)
	}
}

// approve approves an operation's current proposal.
func (r *run) approve(op *v1beta1.CruiseControlOperation) {
	if op.Status.Phase != v1beta1.OperationAwaitingApproval || op.Status.Proposal == nil {
		return
	}
	r.approved[op.Name], r.moved[op.Name] = int(op.Status.Proposal.ReplicaMovements), nil
	r.changeOperation(op.Name, func(changed *v1beta1.CruiseControlOperation) { changed.Spec.ApprovedProposal = op.Status.Proposal.Hash })
}

// tryAgain deletes operations that have ended so: Koperator does not repeat those by itself.
func (r *run) tryAgain(phases ...v1beta1.OperationPhase) {
	for _, op := range r.operations() {
		if slices.Contains(phases, op.Status.Phase) {
			_ = r.As("a person").Delete(background, op)
		}
	}
}
