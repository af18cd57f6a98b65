package kafkacluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
)

// findMembers finds out what each node is made from: what the spec says, or, for one that is leaving, what its group says.
//
// An id can be used again in another role while its former node has data, or while that node is being taken away. The former node
// leaves first, as if the spec did not have the id.
func (s *scope) findMembers(found map[int32]*member) {
	nodes := desired.Nodes(s.cluster)
	for i := range nodes {
		m := found[nodes[i].ID]
		if m == nil {
			m = s.newMember(nodes[i].ID)
			found[m.id] = m
		}
		m.node = &nodes[i]
	}
	s.members = slices.SortedFunc(maps.Values(found), byID)
	s.readClaims()
	s.readRecord()
	for id := range s.formerVolumes {
		if found[id] == nil { // nothing is left of it in Kubernetes, and Kafka may have replicas on it
			s.members = append(s.members, s.newMember(id))
		}
	}
	slices.SortFunc(s.members, byID)
	for _, m := range s.members {
		was := m.formerRoles()
		if len(was) == 0 && s.formerVolumes[m.id] != nil && (m.node == nil || !m.node.IsBroker()) {
			was = []v1beta1.Role{v1beta1.RoleBroker}
		}
		if m.node == nil || len(was) > 0 && !slices.Equal(was, m.node.Roles) || m.isStoppedForGood() {
			s.leave(m, was)
		}
		m.controller, m.broker = m.node.IsController(), m.node.IsBroker()
	}
	s.brokerAddresses, s.controllerAddresses = s.addresses(isBroker, cluster.ReplicationPort), s.addresses(isController, desired.ControllerPort)
	controllers := s.controllers()
	for _, m := range s.members {
		m.node.Controllers, m.node.Authorizer = controllers, s.authorizerOf(m)
		leaves := m.leaves && !s.cluster.Spec.Paused // the voters of a paused cluster stay as they are
		if m.controller && !leaves && (m.pod != nil || m.config != nil) {
			s.staying = append(s.staying, m.id)
		}
	}
}

func byID(a, b *member) int { return cmp.Compare(a.id, b.id) }

// leave makes a member one that is leaving. One whose roles nobody knows could have both, and is treated with the care that either
// needs.
func (s *scope) leave(m *member, roles []v1beta1.Role) {
	if m.node != nil {
		m.successor = strings.Join(rolesInWords(m.node.Roles), " and ")
	}
	if len(roles) == 0 {
		roles = []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
	}
	m.leaves = true
	var volumes []cluster.Volume
	for _, name := range m.claimed() {
		claim := m.claims[name]
		volumes = append(volumes, cluster.Volume{Name: name, Size: claim.Spec.Resources.Requests[corev1.ResourceStorage], StorageClassName: claim.Spec.StorageClassName})
	}
	var isKnown bool
	m.node, isKnown = desired.Former(s.cluster, m.id, m.group(), roles, volumes)
	m.orphaned = !isKnown
}

func rolesInWords(roles []v1beta1.Role) []string {
	var words []string
	for _, role := range roles {
		words = append(words, string(role))
	}
	return words
}

// formerRoles are those that a node was made with, according to its claims, or to its Pod or ConfigMap if it has none. They are empty
// for a new node, and where nobody knows.
func (m *member) formerRoles() []v1beta1.Role {
	sorted := []v1beta1.Role{v1beta1.RoleBroker, v1beta1.RoleController}
	return slices.DeleteFunc(sorted, func(role v1beta1.Role) bool { return !m.hadRole(role) })
}

// hadRole believes any claim: a combined node that seemed to have only one role would be removed.
func (m *member) hadRole(role v1beta1.Role) bool {
	switch {
	case len(m.claims) > 0:
		return slices.ContainsFunc(m.claimed(), func(name string) bool { return desired.NamesRole(m.claims[name].Labels, role) })
	case m.pod != nil:
		return desired.NamesRole(m.pod.Labels, role)
	}
	return m.config != nil && desired.NamesRole(m.config.Labels, role)
}

// group is the entry of spec.nodeGroups that a node was made from; empty if nobody knows.
func (m *member) group() string {
	for _, claim := range m.claims {
		if name := claim.Annotations[v1beta1.AnnotationGroup]; name != "" {
			return name
		}
	}
	return ""
}

// claimed are the names of the volumes that have a claim, sorted.
func (m *member) claimed() []string { return m.names }

// controllers are the ids of all controllers, those that are leaving included: they may be the only ones that vote.
func (s *scope) controllers() []int32 {
	var ids []int32
	for _, m := range s.members {
		if m.controller && (!m.leaves || m.wantsPod()) {
			ids = append(ids, m.id)
		}
	}
	return ids
}

// wantsPod tells whether a node should run: one that is leaving does until Kafka has nothing on it.
func (m *member) wantsPod() bool {
	if !m.leaving() {
		return true
	}
	for _, claim := range m.claims {
		if releasedBy(claim) == "" && claim.DeletionTimestamp.IsZero() {
			return true
		}
	}
	return false
}

// isStoppedForGood tells whether a node was stopped because Kafka had nothing on any of its volumes. The one with its metadata log is
// never released alone.
func (m *member) isStoppedForGood() bool {
	return len(m.claims) > 0 && !slices.ContainsFunc(m.claimed(), func(name string) bool { return !m.isReleased(name) })
}

func (m *member) leaving() bool { return m.leaves }

func isWanted(m *member) bool { return !m.leaving() }

func (m *member) title() string {
	if m.broker {
		return fmt.Sprintf("broker %d", m.id)
	}
	return fmt.Sprintf("controller %d", m.id)
}
