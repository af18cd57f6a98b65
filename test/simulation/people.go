package simulation

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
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

// people are what people do beside editing the KafkaCluster.
var people = []kind{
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

// deletable are the kinds of objects that people delete by mistake.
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

// aNoteOnAClaim is one that a tool or a restore drops. The world itself needs the labels that name the node and the volume.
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

// anOperation is one that a person wants.
func anOperation(r *run, random *rand.Rand) (Event, bool) {
	kc := r.cluster()
	if kc == nil || !hasEngine(kc) {
		return Event{}, false
	}
	broker, ok := pick(random, cluster.Brokers(kc))
	types := []v1beta1.OperationType{v1beta1.AddBrokers, v1beta1.RemoveBrokers, v1beta1.DemoteBrokers, v1beta1.Rebalance, v1beta1.Rebalance, v1beta1.RebalanceDisks, v1beta1.FixOfflineReplicas, v1beta1.ChangeReplicationFactor}
	kind, _ := pick(random, types)
	e := Event{Kind: "CruiseControlOperation", Name: fmt.Sprintf("by-hand-%d", len(r.story.Events)), Set: []Change{changeTo("spec.type", kind)}}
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

// approve approves the proposal of an operation, as the person sees it.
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

// addVolume begins the advice to put a lost volume back into the spec.
const addVolume = "Restore the claim, or add volume "

// saveData does what the status says about nodes that have lost a volume: others lead if they can, and only then the node starts without
// what was on it.
func (r *run) saveData() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	for _, b := range kc.Status.BlockedBy {
		if b.Node == nil || b.Reason != "VolumeLost" {
			continue
		}
		isHopeless := r.Now().Sub(b.Since.Time) > 15*time.Minute
		switch {
		case strings.Contains(b.Message, "unclean election"):
			r.Kafka.ElectUnclean(*b.Node)
		case (strings.Contains(b.Message, "bring it back first") || strings.Contains(b.Message, "wait for the other nodes")) && !isHopeless:
		case strings.Contains(b.Message, "Bring it back") && isHopeless:
			r.deleteClaims(*b.Node)
		case strings.Contains(b.Message, "add the node to the spec again"):
			r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.ids", append(slices.Clone(kc.Spec.NodeGroups[1].IDs), *b.Node))}})
		case strings.Contains(b.Message, addVolume):
			_, name, _ := strings.Cut(b.Message, addVolume)
			volume := kc.Spec.NodeGroups[1].Volumes[0]
			volume.Name = strings.Fields(name)[0]
			r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.volumes", append(slices.Clone(kc.Spec.NodeGroups[1].Volumes), volume))}})
			return // the others have it, too
		case strings.Contains(b.Message, "remove the annotation "+v1beta1.AnnotationFormatted):
			r.giveUpBlankVolumes(*b.Node)
		case strings.Contains(b.Message, "delete the Pod"):
			r.deletePod(*b.Node)
		case strings.Contains(b.Message, "delete the ConfigMap"):
			_ = r.As("a person").Delete(background, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: cluster.PodName(clusterName, *b.Node)}})
		}
	}
}

// giveUpLostTopics deletes topics with a partition that has ended with its machine, if the status says that something waits for it.
func (r *run) giveUpLostTopics() {
	isUnled := func(t *v1beta1.KafkaTopic) bool { return verdictOf(t).Reason == "NoLeader" }
	if kc := r.cluster(); kc == nil || !strings.Contains(fmt.Sprint(kc.Status.Conditions, kc.Status.BlockedBy), "or delete the topic") && !slices.ContainsFunc(r.topics(), isUnled) {
		return
	}
	if i := slices.IndexFunc(r.Kafka.Partitions, func(p *world.Partition) bool { return p.Lost && p.Leader < 0 }); i >= 0 {
		r.Log("a person gives up the topic %s", r.Kafka.Partitions[i].Topic)
		r.deleteByHand(r.Kafka.Partitions[i].Topic)
	}
}

// electLastLeader ends the wait of a partition for a replica that is gone, as the status says.
func (r *run) electLastLeader() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	said := fmt.Sprint(kc.Status.Conditions)
	for _, p := range r.Kafka.Partitions {
		if p.Leader < 0 && strings.Contains(said, fmt.Sprintf(" %s-%d has no leader, because", p.Topic, p.Partition)) {
			r.Kafka.ElectLastLeader(p)
		}
	}
}

const authorityName = clusterName + "-ca"

// lacksAuthority tells whether the CA was deleted, and broker-manager has ended before it could write it again.
func (r *run) lacksAuthority() bool {
	return r.backup != nil && r.API.KindOf(r.backup).Get(world.Key(authorityName)) == nil
}

// restoreAuthority does what the status says then.
func (r *run) restoreAuthority() {
	if r.lacksAuthority() && r.cluster() != nil && strings.Contains(fmt.Sprint(r.cluster().Status.BlockedBy), "restore it from a copy") {
		must(r.As("a person").Create(background, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: authorityName}, Data: r.backup.Data}))
	}
}

// killInPlace ends the process of brokers that would lose a disk with their Pod, if they hang, or have to try a disk again. Their kubelet
// starts them again.
func (r *run) killInPlace() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		n := r.Kafka.Nodes[id]
		if n.Runs() && (n.HangsFor() > 0 || n.HasFailedDisk()) && r.cluster() != nil && waitsFor(r.cluster(), id, "ClaimTerminating") {
			n.Crash()
		}
	}
}

// removeThrottles removes what a cluster has left behind that was deleted while data moved: nobody else knows whose throttle that is.
func (r *run) removeThrottles() {
	for _, op := range r.operations() {
		if op.Status.Summary != nil && strings.Contains(op.Status.Summary.Message, "which this operation has not set") {
			r.unthrottle()
		}
	}
}

// useEmptiedBrokers deletes an operation that has emptied a broker, if the status says that a removal needs that broker. An
// adjustment that adds a broker waits for it, too.
func (r *run) useEmptiedBrokers() {
	for _, op := range r.operations() {
		if r.cluster() == nil {
			return
		}
		placed := meta.FindStatusCondition(r.cluster().Status.Conditions, v1beta1.ConditionDataPlaced)
		says := func(what string) bool {
			return placed != nil && strings.Contains(placed.Message, "operation "+op.Name+what)
		}
		if says(" has emptied") || r.story.Alerted && says(" has moved the replicas off") {
			_ = r.As("a person").Delete(background, op)
			r.tryAgain(v1beta1.OperationFailed) // for want of that broker
		}
	}
}

// addBroker follows the advice of the status if an edit has left fewer than three. Without Cruise Control, Kafka's tools would say so.
func (r *run) addBroker() {
	kc := r.cluster()
	if kc == nil || len(cluster.Brokers(r.wanted())) >= 3 || hasEngine(kc) && !strings.Contains(fmt.Sprint(kc.Status.Conditions), "would stay: add brokers") {
		return
	}
	r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.ids", append(slices.Clone(kc.Spec.NodeGroups[1].IDs), 200+int32(kc.Generation)))}})
}

// withoutAddress finds the brokers that clients outside cannot reach.
var withoutAddress = regexp.MustCompile(`has the address of brokers? [\d, ]+`)

// saveStranded replaces a broker that the controllers or clients outside wait for, and that would lose a disk by its restart.
func (r *run) saveStranded() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	ids := slices.Clone(kc.Spec.NodeGroups[1].IDs)
	at := slices.IndexFunc(ids, func(id int32) bool {
		isAwaited := strings.Contains(fmt.Sprint(kc.Status.BlockedBy), fmt.Sprintf("broker %d has been restarted", id)) ||
			strings.Contains(withoutAddress.FindString(fmt.Sprint(kc.Status.Conditions)), fmt.Sprint(id))
		return waitsFor(kc, id, "ClaimTerminating") && isAwaited
	})
	if at >= 0 {
		ids[at] = 200 + int32(kc.Generation)
		r.edit(Event{Set: []Change{changeTo("spec.nodeGroups.1.ids", ids)}})
	}
}

// endStarts deletes the Pods of nodes that never end starting, as the status says.
func (r *run) endStarts() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if r.cluster() != nil && waitsFor(r.cluster(), id, "StillStarting") {
			r.deletePod(id)
		}
	}
}

// freeDisks restarts one of the brokers that have each lost a disk and wait for each other, as the status says.
func (r *run) freeDisks() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if r.cluster() != nil && waitsFor(r.cluster(), id, "FailedDisks") {
			r.deletePod(id)
			return
		}
	}
}

// takeDisksBack asks for the restart of brokers whose empty disks work again, as the status says.
func (r *run) takeDisksBack() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	for _, n := range kc.Status.Nodes {
		if strings.Contains(fmt.Sprint(n.Conditions), "Repair it and restart the broker") && r.Kafka.Nodes[n.ID].HasRepairedDisk() {
			r.askToRestart(Event{Node: &n.ID})
		}
	}
}

// freeVoters restarts a combined node that hangs, if its restart and the rebuild of another one wait for each other, as the status says.
func (r *run) freeVoters() {
	kc := r.cluster()
	if kc == nil {
		return
	}
	for _, b := range kc.Status.BlockedBy {
		if strings.Contains(b.Message, "needs this broker, delete its Pod") && strings.Contains(fmt.Sprint(kc.Status.BlockedBy), fmt.Sprintf("broker %d has one", *b.Node)) {
			r.deletePod(*b.Node)
			return
		}
	}
}

// restartFrozen restarts controllers that hang while the quorum has no leader, which alone could tell Koperator.
func (r *run) restartFrozen() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		if n := r.Kafka.Nodes[id]; n.IsFrozen() && n.IsController() && !r.Kafka.HasMajority() {
			n.Crash()
		}
	}
}

func (r *run) deleteClaims(id int32) {
	for _, claim := range r.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		if idOf(claim) == id {
			_ = r.As("a person").Delete(background, claim)
		}
	}
}

func (r *run) giveUpBlankVolumes(id int32) {
	for _, claim := range r.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		if idOf(claim) == id {
			r.givenUp[asBroker(claim)] = true
			changed := claim.(*corev1.PersistentVolumeClaim).DeepCopy()
			delete(changed.Annotations, v1beta1.AnnotationFormatted)
			must(r.As("a person").Update(background, changed))
		}
	}
}

func (r *run) deletePod(id int32) {
	_ = r.As("a person").Delete(background, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: cluster.PodName(clusterName, id)}})
}

// lookAfter does what only a person can: it approves what waits for that, moves data where there is no Cruise Control, and saves disks.
func (r *run) lookAfter() {
	if kc := r.wanted(); kc != nil && !hasEngine(kc) && kc.Status.ObservedGeneration == kc.Generation {
		for _, n := range kc.Status.Nodes {
			if n.Phase == v1beta1.NodeDraining {
				r.Kafka.Empty(n.ID, slices.DeleteFunc(cluster.Brokers(kc), func(id int32) bool { return id == n.ID }))
			}
			for _, v := range n.Volumes {
				if v.Phase == v1beta1.VolumeDraining {
					r.Kafka.EmptyLogDir(n.ID, cluster.LogDir(v.Name))
				}
			}
		}
	}
	for _, op := range r.operations() {
		r.approve(op)
	}
	r.tryAgain(v1beta1.OperationCancelled) // which can take long after a person has cancelled it
	r.removeThrottles()
	r.useEmptiedBrokers()
	r.giveUpRack()
	r.restoreAuthority()
	r.saveData()
	r.giveUpLostTopics()
	r.electLastLeader()
	r.killInPlace()
	r.endStarts()
	r.freeDisks()
	r.takeDisksBack()
	r.freeVoters()
	r.restartFrozen()
	r.keepBrokers()
	r.addBroker()
	r.saveStranded()
	r.giveUpWideTopics()
	r.endTransition()
}
