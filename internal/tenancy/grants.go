package tenancy

import (
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Grants returns the ACLs that a KafkaUser asks for, with produce and consume spelled out.
func Grants(spec *v1beta1.KafkaUserSpec) []v1beta1.ACL {
	var acls []v1beta1.ACL
	for _, topic := range spec.Produce {
		acls = append(acls, allow(v1beta1.ResourceTopic, string(topic), v1beta1.OperationWrite, v1beta1.OperationDescribeConfigs))
	}
	for _, consumption := range spec.Consume {
		acls = append(acls, grantsOf(consumption)...)
	}
	return append(acls, spec.ACLs...)
}

func grantsOf(c v1beta1.Consumption) []v1beta1.ACL {
	var acls []v1beta1.ACL
	for _, topic := range c.Topics {
		acls = append(acls, allow(v1beta1.ResourceTopic, string(topic), v1beta1.OperationRead, v1beta1.OperationDescribeConfigs))
	}
	acls = append(acls, allow(v1beta1.ResourceGroup, c.Group, v1beta1.OperationRead))
	if c.Type == v1beta1.GroupShare || c.Type == v1beta1.GroupStreams {
		acls = append(acls, allow(v1beta1.ResourceGroup, c.Group, v1beta1.OperationDescribeConfigs))
	}
	if c.DeadLetterTopic != "" {
		acls = append(acls, allow(v1beta1.ResourceTopic, c.DeadLetterTopic, v1beta1.OperationRead, v1beta1.OperationDescribeConfigs))
	}
	if c.Type != v1beta1.GroupStreams {
		return acls
	}
	// Delete lets Streams purge the records of a repartition topic that it has processed.
	internal := c.Group + "-*"
	return append(acls,
		allow(v1beta1.ResourceTopic, internal, v1beta1.OperationCreate, v1beta1.OperationRead, v1beta1.OperationWrite, v1beta1.OperationDelete, v1beta1.OperationDescribeConfigs),
		allow(v1beta1.ResourceTransactionalID, internal, v1beta1.OperationWrite),
	)
}

func allow(resource v1beta1.ResourceType, name string, operations ...v1beta1.ACLOperation) v1beta1.ACL {
	return v1beta1.ACL{Resource: resource, Name: name, Operations: operations}
}

// Denials returns the ACLs that limit what a team has granted itself. A team may not alter its groups' properties, because Kafka writes
// dead letters into any topic that a group names, and checks no permission.
func (r Rights) Denials(granted []v1beta1.ACL) []v1beta1.ACL {
	altersGroup := func(acl v1beta1.ACL) bool {
		alters := slices.Contains(acl.Operations, v1beta1.OperationAlterConfigs) || slices.Contains(acl.Operations, v1beta1.OperationAll)
		return alters && acl.Resource == v1beta1.ResourceGroup && acl.Permission != v1beta1.DenyOperations && r.MayGrant(acl)
	}
	if r.Everything || !slices.ContainsFunc(granted, altersGroup) {
		return nil
	}
	denial := allow(v1beta1.ResourceGroup, "*", v1beta1.OperationAlterConfigs)
	denial.Permission = v1beta1.DenyOperations
	return []v1beta1.ACL{denial}
}

// Matches reports whether a name is one that the pattern stands for.
func (p Pattern) Matches(name string) bool {
	if p.Prefixed {
		return strings.HasPrefix(name, p.Name)
	}
	return name == p.Name
}

// Published returns the rights for the status of a KafkaUser. It names another team's prefix only where that limits this namespace.
func (r Rights) Published() *v1beta1.NamespacePrefixes {
	if r.Everything {
		return nil
	}
	own := slices.Concat(r.owns, r.reads)
	isUnrelated := func(other string) bool {
		isNested := slices.ContainsFunc(own, func(prefix string) bool { return len(other) > len(prefix) && strings.HasPrefix(other, prefix) })
		takesDeadLetters := slices.ContainsFunc(r.owns, func(prefix string) bool {
			return strings.HasPrefix(other, DeadLetterPrefix+prefix) || strings.HasPrefix(DeadLetterPrefix+prefix, other)
		})
		return !isNested && !takesDeadLetters
	}
	return &v1beta1.NamespacePrefixes{Owns: distinct(r.owns), Reads: distinct(r.reads), Except: distinct(slices.DeleteFunc(slices.Clone(r.others), isUnrelated))}
}

// RightsIn reads back what Published has returned.
func RightsIn(prefixes *v1beta1.NamespacePrefixes) Rights {
	if prefixes == nil {
		return Rights{Admitted: true, Everything: true}
	}
	return Rights{Admitted: true, owns: prefixes.Owns, reads: prefixes.Reads, others: prefixes.Except}
}

// Describe lists the prefixes for a refusal, because a team cannot read spec.allowedNamespaces.
func (r Rights) Describe() string {
	published := r.Published()
	if published == nil {
		return "may use every name"
	}
	text := "owns no prefix"
	if len(published.Owns) > 0 {
		text = "owns " + listPrefixes(published.Owns)
	}
	if len(published.Reads) > 0 {
		text += " and may read " + listPrefixes(published.Reads)
	}
	if len(published.Except) > 0 {
		text += ", except " + listPrefixes(published.Except)
	}
	return text
}

func listPrefixes(prefixes []string) string { return strings.Join(prefixes, "*, ") + "*" }

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
