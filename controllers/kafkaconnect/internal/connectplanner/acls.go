package connectplanner

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	v1beta1ac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/tenancy"
)

const (
	read, write    = v1beta1.OperationRead, v1beta1.OperationWrite
	create, remove = v1beta1.ACLOperation("Create"), v1beta1.ACLOperation("Delete")
	everything     = v1beta1.ACLOperation("All")
	// maxACLs is the limit in a KafkaUser's schema.
	maxACLs = 256
)

var topicPattern = regexp.MustCompile(`^([a-zA-Z0-9._-]+\*?|\*)$`)

func allow(resource v1beta1.ResourceType, name string, operations ...v1beta1.ACLOperation) v1beta1.ACL {
	return v1beta1.ACL{Resource: resource, Name: name, Operations: operations}
}

// storageACL includes DescribeConfigs, without which a worker does not check that the topic is compacted.
func storageACL(topic string) v1beta1.ACL {
	return allow(v1beta1.ResourceTopic, topic, create, read, write, v1beta1.OperationDescribeConfigs)
}

func workerACLs(set *v1beta1.KafkaConnectorSet) []v1beta1.ACL {
	group := connect.Group(set)
	acls := []v1beta1.ACL{allow(v1beta1.ResourceGroup, group, read), storageACL(configsTopic(set)), storageACL(offsetsTopic(set)), storageACL(statusTopic(set))}
	exactlyOnce := strings.ToLower(string(set.Spec.Config["exactly.once.source.support"]))
	if exactlyOnce == "" || exactlyOnce == "disabled" {
		return acls
	}
	return append(acls, allow(v1beta1.ResourceTransactionalID, group+"-*", write), allow(v1beta1.ResourceTransactionalID, tenancy.ConnectLeaderPrefix+group, write))
}

func connectorACLs(c v1beta1.Connector, isSource bool) (acls []v1beta1.ACL) {
	for _, topic := range c.Produce {
		acls = append(acls, allow(v1beta1.ResourceTopic, string(topic), create, write))
	}
	for _, topic := range c.Consume {
		acls = append(acls, allow(v1beta1.ResourceTopic, string(topic), read))
	}
	if topic := c.Config["offsets.storage.topic"]; topic != "" {
		acls = append(acls, storageACL(string(topic)))
	}
	// MirrorMaker is a source that has the property topics.
	if isSource && len(c.Produce) > 0 {
		return acls
	}
	if len(c.Consume) == 0 {
		for _, topic := range splitList(c.Config[topicsProperty]) {
			acls = append(acls, allow(v1beta1.ResourceTopic, topic, read))
		}
	}
	if topic := strings.TrimSpace(string(c.Config[deadLettersProperty])); topic != "" {
		acls = append(acls, allow(v1beta1.ResourceTopic, topic, create, write))
	}
	return acls
}

// splitList reads a property as Kafka does.
func splitList(value v1beta1.ConfigValue) (items []string) {
	for item := range strings.SplitSeq(string(value), ",") {
		if item := strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

func (in Inputs) checkGrantable(acls []v1beta1.ACL) Problem {
	i := slices.IndexFunc(acls, func(acl v1beta1.ACL) bool { return !in.Rights.MayGrant(acl) })
	if i < 0 {
		return Problem{}
	}
	return reconcile.Problemf(ReasonNotAllowed, "namespace %s may not use the %s, because it %s: use one of its prefixes, or ask the owner of the KafkaCluster %s for another",
		in.Set.Namespace, strings.TrimSpace(strings.ToLower(string(acls[i].Resource))+" "+acls[i].Name), in.Rights.Describe(), in.Cluster.Name)
}

// CheckAccess says why the workers cannot have their own group and topics.
func (in Inputs) CheckAccess() Problem {
	if !in.Rights.Admitted {
		return reconcile.Problemf(ReasonNotAllowed, "the KafkaCluster %s does not admit namespace %s: add it to its spec.allowedNamespaces", in.Cluster.Name, in.Set.Namespace)
	}
	if group := connect.Group(in.Set); !in.Rights.Owns(tenancy.Pattern{Name: group}) {
		return reconcile.Problemf(ReasonNotAllowed, "namespace %s does not own the group %s: delete this set, and create it with a groupID within the namespace's prefixes", in.Set.Namespace, group)
	}
	return in.checkGrantable(workerACLs(in.Set))
}

// User has the ACLs that the namespace may grant, so that one connector's mistake does not keep the user from being ready. It also has
// those in kept, which a connector may need until its new properties are in effect.
func (in Inputs) User(connectors []Wanted, kept []v1beta1.ACL) (*v1beta1ac.KafkaUserApplyConfiguration, Problem) {
	listener, err := cluster.ClientListener(in.Cluster, in.Set.Spec.Listener)
	if err != nil {
		return nil, Problem{Reason: ReasonNoListener, Message: err.Error()}
	}
	acls := slices.Concat(workerACLs(in.Set), in.Set.Spec.ACLs)
	for _, c := range connectors {
		acls = append(acls, c.acls...)
	}
	acls = in.mergeGrantable(acls)
	if len(acls) > maxACLs {
		return nil, reconcile.Problemf(ReasonInvalidSpec, "the connectors need %d ACLs, and %d are possible: use prefixes such as orders.* in produce and consume", len(acls), maxACLs)
	}
	if withKept := in.mergeGrantable(slices.Concat(acls, kept)); len(withKept) <= maxACLs {
		acls = withKept
	}
	spec := v1beta1ac.KafkaUserSpec().
		WithClusterRef(v1beta1ac.NamespacedClusterReference().WithName(in.Cluster.Name).WithNamespace(in.Cluster.Namespace)).
		WithAuthentication(v1beta1ac.UserAuthentication().WithType(cluster.AuthenticationOf(listener)).WithListener(listener.Name)).
		WithSecretName(clientKey(in.Set).Name)
	for _, acl := range acls {
		spec.WithACLs(configurationOf(acl))
	}
	if q := in.Set.Spec.Quotas; q != nil {
		spec.WithQuotas(quotasOf(q))
	}
	user := v1beta1ac.KafkaUser(connect.Name(in.Set), in.Set.Namespace).WithLabels(labelsOf(in.Set)).WithOwnerReferences(ownerOf(in.Set)).WithSpec(spec)
	return user, in.checkGrantable(in.Set.Spec.ACLs).About("spec.acls")
}

// mergeGrantable returns one sorted entry for each resource.
func (in Inputs) mergeGrantable(acls []v1beta1.ACL) (merged []v1beta1.ACL) {
	compare := func(a, b v1beta1.ACL) int {
		return cmp.Or(cmp.Compare(a.Resource, b.Resource), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Host, b.Host), cmp.Compare(a.Permission, b.Permission))
	}
	for _, acl := range acls {
		isMalformed := acl.Resource == v1beta1.ResourceTopic && !topicPattern.MatchString(acl.Name)
		if isMalformed || !in.Rights.MayGrant(acl) {
			continue
		}
		i, exists := slices.BinarySearchFunc(merged, acl, compare)
		if !exists {
			merged = slices.Insert(merged, i, acl)
		}
		operations := slices.Concat(merged[i].Operations, acl.Operations)
		slices.Sort(operations)
		merged[i].Operations = slices.Compact(operations)
	}
	return merged
}

func configurationOf(acl v1beta1.ACL) *v1beta1ac.ACLApplyConfiguration {
	c := v1beta1ac.ACL().WithResource(acl.Resource).WithOperations(acl.Operations...)
	if acl.Name != "" {
		c.WithName(acl.Name)
	}
	if acl.Host != "" {
		c.WithHost(acl.Host)
	}
	if acl.Permission != "" {
		c.WithPermission(acl.Permission)
	}
	return c
}

func quotasOf(q *v1beta1.UserQuotas) *v1beta1ac.UserQuotasApplyConfiguration {
	quotas := &v1beta1ac.UserQuotasApplyConfiguration{ProducerByteRate: q.ProducerByteRate, ConsumerByteRate: q.ConsumerByteRate}
	if q.RequestPercentage != 0 {
		quotas.WithRequestPercentage(q.RequestPercentage)
	}
	if q.ControllerMutationRate != 0 {
		quotas.WithControllerMutationRate(q.ControllerMutationRate)
	}
	return quotas
}
