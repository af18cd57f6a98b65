package kafkacluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/grant"
	"koperator.dev/koperator/internal/reconcile"
)

// Where OwnerReferencesPermissionEnforcement is on, as in OpenShift, only who may delete an object can become its owner.
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=pods/resize,verbs=patch
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=services;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=nodes,verbs=get;list;watch

// inventory is what follows from a KafkaCluster and its objects alone, and not from the time or from Kafka.
type inventory struct {
	// versions identifies all that it follows from.
	versions reconcile.Versions

	members []*member
	// objects are those that belong to no node.
	objects map[objectKey]client.Object
	// staying are the controllers that exist and do not leave.
	staying []int32
	// brokerAddresses and controllerAddresses are where broker-manager asks Kafka.
	brokerAddresses, controllerAddresses []string

	// clusterID, initialControllers and established are what the claims say of the first start of the cluster.
	clusterID          string
	initialControllers string
	established        bool
	// notedLevel is the metadata.version that the claims know of.
	notedLevel int16
	// authorizer is how far Kafka's authorizer is: one of authorizerNotes.
	authorizer string
	// metadataLost: the volumes of all controllers are gone, while brokers still have those that belong to them.
	metadataLost bool
	// formerVolumes are those that brokers had according to the record, by id, where no ConfigMap may tell. asked is that of the record.
	formerVolumes map[int32][]string
	asked         []int32
}

// forPass is a copy for one pass. The pass may set the fields of members, but must not change what they point to. The next pass of the
// same reconciler overwrites them.
func (i inventory) forPass(known *memory) inventory {
	if len(known.members) != len(i.members) {
		known.members = make([]member, len(i.members))
	}
	i.members, i.formerVolumes, i.asked = slices.Clone(i.members), maps.Clone(i.formerVolumes), slices.Clone(i.asked)
	for at, m := range i.members {
		known.members[at], i.members[at] = *m, &known.members[at]
	}
	return i
}

// observe reads all that Kubernetes knows of the cluster, from the cache.
func (r *Reconciler) observe(ctx context.Context, kc *v1beta1.KafkaCluster, known *memory) (*scope, error) {
	s := &scope{
		Reconciler: r,
		cluster:    kc,
		memory:     known,
		now:        r.Clock.Now(),
		revision:   cluster.Revision(kc),
		nodes:      map[string]*corev1.Node{},
		steps:      map[int32]map[string]string{},
	}
	s.shared = r.shared.Of(s.name(), r.newShared)
	objects, err := s.readObjects(ctx)
	if err != nil {
		return nil, err
	}
	s.takeInventory(objects)
	if s.grant, err = grant.Read(ctx, r.Client, s.name()); err != nil {
		return nil, err
	}
	return s, s.readNodes(ctx)
}

// readObjects lists the cluster's objects, kind by kind. They are shared with the cache and never written to.
func (s *scope) readObjects(ctx context.Context) ([]client.Object, error) {
	var kinds [][]client.Object
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.ConfigMapList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{},
		&corev1.ServiceAccountList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{},
	} {
		objects, err := reconcile.ObjectsOf[client.Object](ctx, s.Client, list, s.name())
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, objects)
	}
	return slices.Concat(kinds...), nil
}

// takeInventory sorts the objects, unless a pass has done that with the same ones. Each change wakes both reconcilers, and most other
// passes come only to look at Kafka.
func (s *scope) takeInventory(objects []client.Object) {
	s.versions.Add(objects...)
	s.versions.Add(s.cluster)
	s.versions.AddSpec(s.cluster) // with its adjustments
	last := s.shared.inventory.Load()
	if last == nil || last.versions != s.versions {
		s.findMembers(s.assign(objects))
		last = new(s.inventory)
		s.shared.inventory.Store(last)
	}
	s.inventory = last.forPass(s.memory)
}

// assign gives each node its objects.
func (s *scope) assign(objects []client.Object) map[int32]*member {
	found := make(map[int32]*member, len(s.cluster.Status.Nodes))
	s.objects = map[objectKey]client.Object{}
	for _, obj := range objects {
		id, isNodes := nodeOf(obj)
		if !isNodes {
			s.objects[objectKey{reflect.TypeOf(obj), obj.GetName()}] = obj
			continue
		}
		if _, isPod := obj.(*corev1.Pod); !isPod && s.isLeft(obj) {
			continue
		}
		if found[id] == nil {
			found[id] = s.newMember(id)
		}
		found[id].add(obj, s.memory)
	}
	return found
}

func (s *scope) newMember(id int32) *member {
	return &member{id: id, notes: noNotes, secret: desired.NodeSecretName(s.cluster.Name, id)}
}

// isLeft tells what an earlier KafkaCluster has left until the garbage collector comes, in a moment. It says nothing of the present one.
func (s *scope) isLeft(obj client.Object) bool {
	owner := metav1.GetControllerOfNoCopy(obj)
	return owner != nil && owner.UID != s.cluster.UID
}

// nodeOf is the id of the node that an object belongs to. People copy objects with their labels: a Pod or ConfigMap with another name
// and a claim without the name of a volume are none of a node's.
func nodeOf(obj client.Object) (id int32, isNodes bool) {
	if _, isPod := obj.(*corev1.Pod); isPod {
		return cluster.NodeOfPod(obj)
	}
	labels := obj.GetLabels()
	number, err := strconv.ParseInt(labels[v1beta1.LabelNodeID], 10, 32)
	id, isNodes = int32(number), err == nil
	switch obj.(type) {
	case *corev1.ConfigMap:
		isNodes = isNodes && obj.GetName() == desired.ConfigMapName(labels[v1beta1.LabelCluster], id)
	case *corev1.PersistentVolumeClaim:
		isNodes = isNodes && labels[v1beta1.LabelVolume] != ""
	}
	return id, isNodes
}

// add takes an object of the member.
func (m *member) add(obj client.Object, known *memory) {
	m.versions.Add(obj)
	switch o := obj.(type) {
	case *corev1.Pod:
		m.pod, m.notes, m.isMarked = o, known.notesOf(m.id, o), isMarkedToStop(o)
	case *corev1.ConfigMap:
		if m.config = o; m.pod == nil { // Pods are read first
			m.formerPod = known.formerPod(m.id, o)
		}
	case *corev1.PersistentVolumeClaim:
		volume := o.Labels[v1beta1.LabelVolume]
		if m.claims == nil {
			m.claims = map[string]*corev1.PersistentVolumeClaim{}
		}
		other := m.claims[volume]
		if other == nil {
			at, _ := slices.BinarySearch(m.names, volume)
			m.names = slices.Insert(m.names, at, volume)
		}
		switch {
		case other == nil:
			m.claims[volume] = o
		case m.prefers(o, other):
			m.claims[volume], m.copies = o, append(m.copies, other)
		default:
			m.copies = append(m.copies, o)
		}
	}
}

// prefers tells which of two claims with the labels of one volume counts: the one that the node has or had. A node must not
// be given another one because somebody has made a copy. (Pods and ConfigMaps are read before claims.)
func (m *member) prefers(a, b *corev1.PersistentVolumeClaim) bool {
	volume := a.Labels[v1beta1.LabelVolume]
	had, first := m.lastClaim(volume), cluster.ClaimName(a.Labels[v1beta1.LabelCluster], m.id, volume)
	for _, has := range []func(*corev1.PersistentVolumeClaim) bool{
		func(c *corev1.PersistentVolumeClaim) bool { return isMounted(m.pod, c.Name) },
		func(c *corev1.PersistentVolumeClaim) bool { return c.DeletionTimestamp.IsZero() },
		func(c *corev1.PersistentVolumeClaim) bool { return c.Name == had },
		func(c *corev1.PersistentVolumeClaim) bool { return c.Annotations[v1beta1.AnnotationClusterID] != "" },
		func(c *corev1.PersistentVolumeClaim) bool { return c.Name == first },
		func(c *corev1.PersistentVolumeClaim) bool { return isRebuilt(c.Name, first) }, // which the ConfigMap may not name
	} {
		if has(a) != has(b) {
			return has(a)
		}
	}
	return a.Name < b.Name
}

// isRebuilt tells whether a claim has a name that claimName gives after a rebuild. A longer number is the date of a copy.
func isRebuilt(name, first string) bool {
	rest, has := strings.CutPrefix(name, first+"-")
	number, err := strconv.Atoi(rest)
	return has && err == nil && number >= 2 && number < 100
}

// readClaims finds out what the claims say of the first start of the cluster. Without any claim of a controller, the id of the
// cluster is that of the object's own UID, so that a crash between two claims cannot lead to two ids.
func (s *scope) readClaims() {
	controllers := false
	s.clusterID, controllers = s.idOfControllers()
	for _, m := range s.members {
		for _, claim := range m.claims {
			if id := claim.Annotations[v1beta1.AnnotationClusterID]; id != "" && id != s.clusterID {
				m.foreign = id
				continue
			}
			if voters := claim.Annotations[v1beta1.AnnotationInitialControllers]; voters != "" {
				s.initialControllers = voters
			}
			s.established = s.established || isOfStartedCluster(claim)
			if text := claim.Annotations[v1beta1.AnnotationMetadataVersion]; text != "" {
				level, _ := strconv.ParseInt(text, 10, 16)
				s.notedLevel = max(s.notedLevel, int16(level))
			}
		}
	}
	s.readAuthorizer()
	s.metadataLost = s.established && !controllers
	if s.initialControllers == "" {
		s.initialControllers = desired.InitialControllers(s.cluster, s.clusterID)
	}
}

func isOfStartedCluster(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[v1beta1.AnnotationQuorumEstablished] == "true" || claim.Annotations[v1beta1.AnnotationBrokerVolumes] != ""
}

// idOfControllers is the id of the Kafka cluster that the controllers' volumes belong to. known is false if they have none: then it is that
// of brokers that have run, also under an earlier KafkaCluster, or a new one.
func (s *scope) idOfControllers() (id string, known bool) {
	ofBrokers := ""
	for _, m := range s.members {
		for _, name := range m.claimed() {
			switch id := m.clusterIDOf(name); {
			case id != "" && desired.NamesRole(m.claims[name].Labels, v1beta1.RoleController):
				return id, true
			case ofBrokers == "" && m.config != nil: // a node with foreign volumes never gets one
				ofBrokers = id
			}
		}
	}
	return cmp.Or(ofBrokers, s.idOfPods(), s.idOfRetained(), desired.ClusterID(string(s.cluster.UID))), false
}

// idOfRetained is the id of the Kafka cluster that has run on the volumes of most brokers of the spec; empty if there is none. A few claims
// are leftovers, which hold up only their own nodes.
func (s *scope) idOfRetained() string {
	half, brokers := len(cluster.BrokerGroups(s.cluster))/2, map[string]int{}
	for _, m := range s.members {
		names := m.claimed()
		if m.node == nil || len(names) == 0 || !isOfStartedCluster(m.claims[names[0]]) {
			continue
		}
		id := m.clusterIDOf(names[0])
		if brokers[id]++; brokers[id] > half {
			return id
		}
	}
	return ""
}

// idOfPods is the id of the Kafka cluster that runs, for when all claims have lost their labels; empty if no node does.
func (s *scope) idOfPods() string {
	for _, m := range s.members {
		if m.pod != nil && nodestate.HasProcess(m.pod) && !s.isLeft(m.pod) {
			return desired.ClusterIDOf(m.pod)
		}
	}
	return ""
}

// clusterIDOf is the id of the Kafka cluster that a volume belongs to. If its claim has lost only that note, the node's Pod tells.
func (m *member) clusterIDOf(volume string) string {
	notes := m.claims[volume].Annotations
	if notes[v1beta1.AnnotationClusterID] == "" && notes[v1beta1.AnnotationQuorumEstablished] != "" && m.lastPod() != nil {
		return desired.ClusterIDOf(m.lastPod())
	}
	return notes[v1beta1.AnnotationClusterID]
}

// wouldGuessID tells whether neither the controllers nor the volumes of a node name the cluster that has run on them.
func (s *scope) wouldGuessID(m *member) bool {
	return s.metadataLost && m.lastPod() == nil && slices.ContainsFunc(m.claimed(), func(name string) bool { return m.clusterIDOf(name) == "" })
}

// readNodes reads the Nodes that the cluster's Pods are on. A Node that does not exist is kept as nil.
func (s *scope) readNodes(ctx context.Context) error {
	list := &corev1.NodeList{}
	if err := s.Client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("listing nodes: %w", err)
	}
	for i := range list.Items {
		s.nodes[list.Items[i].Name] = &list.Items[i]
	}
	return nil
}

type objectKey struct {
	kind reflect.Type
	name string
}

// live is the object of a kind and name as the cache has it, nil if it has none.
func live[T client.Object](s *scope, name string) client.Object {
	return s.objects[objectKey{reflect.TypeFor[T](), name}]
}
