package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// ageCluster removes the authorizer, as if an earlier Koperator version had created the cluster. Nodes restart from their edited
// ConfigMaps. It waits until the PVCs record that state, because a cluster without the record enforces ACLs.
func (r *run) ageCluster() {
	r.Programs[0].Stop()
	for _, obj := range r.API.KindOf(&corev1.PersistentVolumeClaim{}).All() {
		claim := obj.(*corev1.PersistentVolumeClaim).DeepCopy()
		delete(claim.Annotations, v1beta1.AnnotationAuthorizer)
		must(r.As("a person").Update(background, claim))
	}
	nodes := cluster.Nodes(r.cluster())
	for _, n := range nodes {
		r.dropProperties(n.ID, "authorizer.class.name", "super.users", "ssl.principal.mapping.rules")
		r.deletePod(n.ID)
	}
	r.Run(time.Hour, func() bool {
		return !slices.ContainsFunc(nodes, func(n cluster.Node) bool { return r.podOf(n.ID) != nil })
	})
	r.Kafka.DeleteRules()
	r.mayAll = true
	r.Programs[0].Start()
	r.Run(time.Hour, func() bool {
		return r.notRunning(r.cluster()) == "" && r.claim(claimName(0, "metadata")).Annotations[v1beta1.AnnotationAuthorizer] != ""
	})
}

func (r *run) dropProperties(id int32, names ...string) {
	const file = "server.properties"
	config := &corev1.ConfigMap{}
	must(r.As("a person").Get(background, keyOf(cluster.PodName(clusterName, id)), config))
	config.Data[file] = strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(config.Data[file])), func(line string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(line, name+"=") })
	}), "")
	must(r.As("a person").Update(background, config))
}

// getsAuthorizer reports whether a node still has to restart with the authorizer. Until then, users get no ACLs and need none.
func (r *run) getsAuthorizer(kc *v1beta1.KafkaCluster) bool {
	return r.scenario.Unguarded && slices.ContainsFunc(cluster.Nodes(kc), func(node cluster.Node) bool {
		n := r.Kafka.Nodes[node.ID]
		return n != nil && !n.AsksForRules()
	})
}

// endTransition approves the deletion of the allow-all ACLs when the status asks for it.
func (r *run) endTransition() {
	if kc := r.cluster(); kc != nil && conditionOf(kc.Status.Conditions, v1beta1.ConditionAuthorizationEnforced).Reason == "EverybodyAllowed" {
		r.edit(Event{Set: []Change{changeTo("spec.authorization", map[string]any{"removeTransitionRules": true})}})
	}
}

// checkAuthorizer checks that enabling the authorizer refuses no client before a user approves, and that otherwise clients without ACLs are denied.
func (r *run) checkAuthorizer() {
	for _, id := range slices.Sorted(maps.Keys(r.Kafka.Nodes)) {
		switch n := r.Kafka.Nodes[id]; {
		case !n.Runs():
		case r.mayAll:
			if c := r.check("nobody is refused while a cluster gets its authorizer"); !n.LetsStrangersWrite() {
				c.breaks("node %d refuses clients without ACLs", id)
			}
		default:
			if c := r.check("what no rule allows is denied"); n.LetsStrangersWrite() &&
				!c.excused("the cluster began without an authorizer", r.scenario.Unguarded) && !c.excused("a user set allowAll", r.wasOpened) {
				c.breaks("node %d allows it", id)
			}
		}
	}
}

func allowsAll(kc *v1beta1.KafkaCluster) bool {
	return kc.Spec.Authorization != nil && kc.Spec.Authorization.AllowAll
}

// notGuarded requires that every node denies whatever no ACL allows, unless allowAll is still set.
func (r *run) notGuarded(kc *v1beta1.KafkaCluster) string {
	for _, node := range cluster.Nodes(kc) {
		c := r.check("the cluster settles: ACLs are enforced")
		if n := r.Kafka.Nodes[node.ID]; (n.LetsStrangersWrite() && !allowsAll(kc) || !n.AsksForRules()) &&
			!c.excused(claimTerminating, isBlockedFor(kc, "ClaimTerminating")) {
			return fmt.Sprintf("node %d allows what no ACL allows", node.ID)
		}
	}
	return ""
}
