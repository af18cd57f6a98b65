// Package inventory describes what exists of a Kafka cluster in Kubernetes. It is pure, and knows neither Kafka nor the time.
//
//  1. Each Pod, ConfigMap and PVC is assigned to its node, and its annotations are parsed.
//  2. The PVCs give the cluster's identity, and the ledger of the brokers' volumes.
//  3. A node that the spec lacks, or has with other roles, is leaving.
//  4. Each volume gets an Intent and a Condition.
//
// An inventory never changes, and reconcilers share it. The With methods return amended copies.
package inventory

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/retention"
)

// Cluster is the inventory of one KafkaCluster.
type Cluster struct {
	// Resource has its adjustments and its Kept lines applied, and Revision identifies the resulting spec.
	Resource *v1beta1.KafkaCluster
	Revision string
	// Versions identifies Resource and all objects.
	Versions reconcile.Versions
	// Nodes are sorted by ID, and include those that are leaving.
	Nodes []*Node
	Identity
	// StayingControllers exist already, and remain voters.
	StayingControllers []int32
	// BrokerAddresses and ControllerAddresses are where broker-manager connects to Kafka.
	BrokerAddresses, ControllerAddresses []string
	// Warned are the brokers whose user has been told that deleting their ConfigMap abandons their data.
	Warned []int32
	Kept   retention.KeptDecision
	// Tiering is nil until a broker has served with spec.tieredStorage. Before that, no record can be in remote storage.
	Tiering           *Tiering
	Relocation        Relocation
	RemoteCredentials desired.RemoteCredentials
	// PlainRevision counts the changes to the listeners' PLAIN users.
	PlainRevision int
	// NodeServices are by node ID. One may outlast its node for a moment.
	NodeServices map[int32]*corev1.Service
	// shared are the objects that belong to no node.
	shared map[objectKey]reconcile.Object
}

type objectKey struct {
	kind reflect.Type
	name string
}

// Cache avoids parsing unchanged objects again. The zero value is ready to use, and safe for concurrent use.
type Cache struct {
	last       atomic.Pointer[Cluster]
	running    reconcile.NodeCache[reconcile.Versions, *Running]
	storedPods reconcile.NodeCache[string, *corev1.Pod]
}

// Take returns the inventory of a KafkaCluster and the objects that have its label.
func (cache *Cache) Take(kc *v1beta1.KafkaCluster, objects []reconcile.Object) *Cluster {
	var versions reconcile.Versions
	versions.Add(objects...)
	versions.Add(kc)
	versions.AddSpec(kc)
	if last := cache.last.Load(); last != nil && last.Versions == versions {
		return last
	}
	c := cache.read(kc, objects)
	kept := c.decideKept()
	if kept.KeepsAny() {
		c = cache.read(kept.Overlay(kc), objects)
		c.Revision += kept.Revision()
	}
	c.Kept = kept
	c.Versions = versions
	cache.last.Store(c)
	return c
}

func (cache *Cache) read(kc *v1beta1.KafkaCluster, objects []reconcile.Object) *Cluster {
	c := &Cluster{Resource: kc, Revision: cluster.Revision(kc), NodeServices: map[int32]*corev1.Service{}, shared: map[objectKey]reconcile.Object{}}
	c.assign(objects, cache)
	c.readIdentity()
	c.readLedger()
	stops := cluster.StopsByNode(kc)
	for _, n := range c.Nodes {
		n.settleRoles(kc)
		n.Stop = stops[n.ID]
	}
	controllers, aliases := c.findControllers(), c.AliasServices()
	fitsSegments := c.HasFittedDefaults()
	for _, n := range c.Nodes {
		n.Spec.SmallestVolume = 0
		if fitsSegments {
			n.Spec.SmallestVolume = n.smallestVolume()
		}
		n.Spec.Controllers, n.Spec.Authorizer = controllers, c.Authorizer.phaseOf(n)
		n.Spec.Quorum, n.Spec.Aliases = c.PreviousQuorum, n.findAliases(kc, aliases)
		n.findAddresses(kc)
		c.classifyVolumes(n)
	}
	c.BrokerAddresses, c.ControllerAddresses = c.addresses(IsBroker, cluster.ReplicationPort), c.addresses(IsController, desired.ControllerPort)
	c.readTiering()
	c.findRelocation()
	c.readPlainRevision()
	return c
}

// assign creates a node for each ID in the spec or on an object.
func (c *Cluster) assign(objects []reconcile.Object, cache *Cache) {
	specs := desired.Nodes(c.Resource)
	owned, specOf := make(map[int32][]reconcile.Object, len(specs)), make(map[int32]*desired.Node, len(specs))
	for i := range specs {
		owned[specs[i].ID], specOf[specs[i].ID] = nil, &specs[i]
	}
	for _, obj := range objects {
		id, isNodes := nodeOf(obj)
		if !isNodes {
			c.shared[objectKey{reflect.TypeOf(obj), obj.GetName()}] = obj
			continue
		}
		if service, isService := obj.(*corev1.Service); isService { // it is no reason for a node to exist
			if service.Name == cluster.NodeServiceName(c.Resource.Name, id) {
				c.NodeServices[id] = service
			}
			continue
		}
		if _, isPod := obj.(*corev1.Pod); isPod || !c.IsLeftover(obj) {
			owned[id] = append(owned[id], obj)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(owned)) {
		n := c.newNode(id)
		n.Spec = specOf[id]
		n.take(owned[id], cache)
		c.Nodes = append(c.Nodes, n)
	}
}

func (c *Cluster) newNode(id int32) *Node {
	return &Node{ID: id, Running: notRunning, SecretName: cluster.NodeSecretName(c.Resource.Name, id)}
}

// nodeOf returns the node that an object belongs to. Users copy objects with their labels, so a Pod, ConfigMap or Service must also
// have the node's name, and a PVC must name its volume.
func nodeOf(obj reconcile.Object) (id int32, isNodes bool) {
	if _, isPod := obj.(*corev1.Pod); isPod {
		return cluster.NodeOfPod(obj)
	}
	labels := obj.GetLabels()
	number, err := strconv.ParseInt(labels[v1beta1.LabelNodeID], 10, 32)
	id, isNodes = int32(number), err == nil
	switch obj.(type) {
	case *corev1.ConfigMap:
		isNodes = isNodes && obj.GetName() == desired.ConfigMapName(labels[v1beta1.LabelCluster], id)
	case *corev1.Service:
		isNodes = isNodes && obj.GetName() == cluster.NodeServiceName(labels[v1beta1.LabelCluster], id)
	case *corev1.PersistentVolumeClaim:
		isNodes = isNodes && labels[v1beta1.LabelVolume] != ""
	}
	return id, isNodes
}

// findControllers returns the controllers that nodes bootstrap from. That includes leaving ones, which may be the only voters.
func (c *Cluster) findControllers() (all []int32) {
	for _, n := range c.Nodes {
		if n.Controller && n.NeedsPod() {
			all = append(all, n.ID)
		}
		leaves := n.Leaving && !c.Resource.Spec.Paused // a paused cluster keeps its voters
		if n.Controller && !leaves && (n.Pod != nil || n.Config != nil) {
			c.StayingControllers = append(c.StayingControllers, n.ID)
		}
	}
	return all
}

func (c *Cluster) addresses(which func(*Node) bool, port int32) (all []string) {
	for _, n := range c.Nodes {
		if which(n) {
			all = append(all, cluster.Address{Host: c.Host(n.ID), Port: port}.String())
		}
	}
	return slices.Clip(all)
}

// Host returns the DNS name of a node.
func (c *Cluster) Host(id int32) string {
	return cluster.NodeHost(c.Resource, id)
}

// IsLeftover reports whether an object belongs to an earlier KafkaCluster of the same name, and awaits garbage collection.
func (c *Cluster) IsLeftover(obj metav1.Object) bool {
	owner := metav1.GetControllerOfNoCopy(obj)
	return owner != nil && owner.UID != c.Resource.UID
}

// Index returns the position of a node in Nodes.
func (c *Cluster) Index(id int32) (at int, found bool) {
	return slices.BinarySearchFunc(c.Nodes, id, func(n *Node, id int32) int { return cmp.Compare(n.ID, id) })
}

// Count counts nodes, including those that are leaving.
func (c *Cluster) Count(which func(*Node) bool) (count int) {
	for _, n := range c.Nodes {
		if which(n) {
			count++
		}
	}
	return count
}

// With returns a copy in which these nodes replace those with the same IDs.
func (c *Cluster) With(nodes ...*Node) *Cluster {
	amended := *c
	amended.Nodes = slices.Clone(c.Nodes)
	for _, n := range nodes {
		at, _ := c.Index(n.ID)
		amended.Nodes[at] = n
	}
	return &amended
}

// Object returns an object that belongs to no node, or nil if it does not exist.
func Object[T reconcile.Object](c *Cluster, name string) T {
	obj, _ := c.shared[objectKey{reflect.TypeFor[T](), name}].(T)
	return obj
}

// NodeLabels returns the labels by which the objects of a node are found.
func (c *Cluster) NodeLabels(id int32) map[string]string {
	return map[string]string{v1beta1.LabelCluster: c.Resource.Name, v1beta1.LabelNodeID: fmt.Sprint(id)}
}
