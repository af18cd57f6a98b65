// Package tenancy resolves spec.allowedNamespaces: what a namespace may use, its quotas and its storage budgets. It is pure.
package tenancy

import (
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Rights are a namespace's permissions in a Kafka cluster. All multi-tenancy checks go through them.
type Rights struct {
	// Admitted: the namespace can use the cluster at all.
	Admitted bool
	// Everything: it is the cluster's own namespace.
	Everything bool
	Terms

	owns, reads []string
	// others are the prefixes that belong to other namespaces.
	others []string
}

// RightsOf returns the permissions of a namespace with these labels.
func RightsOf(kc *v1beta1.KafkaCluster, namespace string, labels map[string]string) Rights {
	if namespace == kc.Namespace {
		return Rights{Admitted: true, Everything: true}
	}
	var r Rights
	var owning, reading []v1beta1.AllowedNamespaces
	for _, allowed := range kc.Spec.AllowedNamespaces {
		if !selects(allowed.Selector, labels) {
			r.others = append(r.others, texts(allowed.Owns)...)
			continue
		}
		r.Admitted = true
		r.owns = append(r.owns, texts(allowed.Owns)...)
		r.reads = append(r.reads, texts(allowed.Reads)...)
		if len(allowed.Owns) > 0 {
			owning = append(owning, allowed)
		} else {
			reading = append(reading, allowed)
		}
	}
	r.Terms = termsOf(owning, reading)
	return r
}

// Prefixes returns those that the namespace owns, sorted.
func (r Rights) Prefixes() []string { return distinct(r.owns) }

func selects(selector v1beta1.NamespaceSelector, labels map[string]string) bool {
	for key, value := range selector.MatchLabels {
		if actual, has := labels[key]; !has || actual != string(value) {
			return false
		}
	}
	return true
}

func texts(prefixes []v1beta1.NamePrefix) []string {
	var all []string
	for _, prefix := range prefixes {
		all = append(all, string(prefix))
	}
	return all
}

// Pattern stands for one name, or for all names that begin with it.
type Pattern struct {
	Name     string
	Prefixed bool
}

// ParsePattern parses the name of topics, groups and transactional ids in the API: a '*' at the end stands for all names that begin
// with the rest.
func ParsePattern(text string) Pattern {
	prefix, prefixed := strings.CutSuffix(text, "*")
	return Pattern{Name: prefix, Prefixed: prefixed}
}

// String is the pattern as in the API.
func (p Pattern) String() string {
	if p.Prefixed {
		return p.Name + "*"
	}
	return p.Name
}

// Owns tells whether topics, groups and transactional ids belong to the namespace.
func (r Rights) Owns(p Pattern) bool {
	return r.Everything || r.covers(r.owns, p) || r.ownsDeadLetters(p)
}

// DeadLetterPrefix begins the name of every dead-letter topic, unless the cluster has changed Kafka's default (KIP-1191).
const DeadLetterPrefix = "dlq."

// ownsDeadLetters gives dlq.NAME to the owner of NAME, unless the spec gives it to another namespace.
func (r Rights) ownsDeadLetters(p Pattern) bool {
	name, isDeadLetters := strings.CutPrefix(p.Name, DeadLetterPrefix)
	return isDeadLetters && r.covers(r.owns, Pattern{name, p.Prefixed}) && !r.concernsOthers(p, 0, r.owns)
}

// Reads tells whether the namespace can read topics.
func (r Rights) Reads(p Pattern) bool {
	return r.Owns(p) || r.covers(slices.Concat(r.owns, r.reads), p)
}

// MayGrant reports whether the namespace may give a user an ACL. Deny ACLs are always permitted: they affect only that user, and an
// allow ACL must not lose its exceptions.
func (r Rights) MayGrant(acl v1beta1.ACL) bool {
	if acl.Permission == v1beta1.DenyOperations {
		return true
	}
	pattern := ParsePattern(acl.Name)
	switch acl.Resource {
	case v1beta1.ResourceTopic:
		readsShared := onlyReads(acl) && r.Reads(pattern)
		return r.Owns(pattern) || readsShared
	case v1beta1.ResourceGroup:
		return r.Owns(pattern)
	case v1beta1.ResourceTransactionalID:
		return r.Owns(pattern) || r.ownsConnectLeader(pattern)
	}
	return r.Everything
}

var readOperations = []v1beta1.ACLOperation{v1beta1.OperationRead, v1beta1.OperationDescribe, v1beta1.OperationDescribeConfigs}

func onlyReads(acl v1beta1.ACL) bool {
	return !slices.ContainsFunc(acl.Operations, func(o v1beta1.ACLOperation) bool { return !slices.Contains(readOperations, o) })
}

// ConnectLeaderPrefix and a group make the transactional ID of the group's leading Connect worker. No property changes it (KIP-618).
const ConnectLeaderPrefix = "connect-cluster-"

// ownsConnectLeader gives that ID to the group's owner, unless it is within another namespace's prefix.
func (r Rights) ownsConnectLeader(p Pattern) bool {
	group, isLeader := strings.CutPrefix(p.Name, ConnectLeaderPrefix)
	if !isLeader || p.Prefixed {
		return false
	}
	return r.Owns(Pattern{Name: group}) && !r.concernsOthers(p, 0, r.owns)
}

// covers reports whether all names in a pattern begin with one of the prefixes. Prefixes can be nested, and a name
// belongs to the namespaces with the longest match.
func (r Rights) covers(prefixes []string, p Pattern) bool {
	for _, prefix := range prefixes {
		if strings.HasPrefix(p.Name, prefix) && !r.concernsOthers(p, len(prefix), prefixes) {
			return true
		}
	}
	return false
}

func (r Rights) concernsOthers(p Pattern, longerThan int, own []string) bool {
	for _, other := range r.others {
		if len(other) > longerThan && !slices.Contains(own, other) && (strings.HasPrefix(p.Name, other) || p.Prefixed && strings.HasPrefix(other, p.Name)) {
			return true
		}
	}
	return false
}
