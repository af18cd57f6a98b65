package migrate

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// writeTopic maps a partition count or replication factor of -1 to the cluster's default.
func (t *translation) writeTopic(f *field, h home, name string, spec v1beta1.KafkaTopicSpec) {
	if strings.HasPrefix(cmp.Or(spec.Name, name), "__") {
		if f.doc.kind != bitnamiValues {
			f = f.doc.field
		}
		f.skip(LeftOut, "topics that begin with __ usually belong to the old cluster and its tools")
		return
	}
	// Of two KafkaTopics for one topic, the one that the old operator ignores could win.
	t.onlyOnce(f.doc, "the topic "+cmp.Or(spec.Name, name)+" of "+path.Join(cmp.Or(h.cluster.Namespace, h.namespace), h.cluster.Name))
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		spec.Name, name = cmp.Or(spec.Name, name), t.TopicObjectName(name)
		if f.doc.kind != bitnamiValues {
			f.doc.get("metadata", "name").note(Changed, "Kubernetes would reject it, so the KafkaTopic is renamed. The topic keeps its name in Kafka")
		}
	}
	if spec.Name == name {
		spec.Name = ""
	}
	spec.ClusterRef, spec.Config = h.cluster, configOf(t.forTopicOf(f.doc), f.get("config"))
	spec.Partitions, spec.ReplicationFactor = max(spec.Partitions, 0), max(spec.ReplicationFactor, 0)
	t.write(f, "KafkaTopic", h.namespace, name, spec)
}

func (t *translation) writeUser(f *field, h home, name string, spec v1beta1.KafkaUserSpec) {
	spec.ClusterRef = h.cluster
	if valid := userObjectName(name); valid != name {
		name = valid
		f.doc.get("metadata", "name").note(Changed, "it is too long or has invalid characters, so the KafkaUser is called "+name)
	}
	reportUsername(f, h.namespace, name, spec.Authentication)
	t.logins.users = append(t.logins.users, userLogin{f, len(spec.ACLs) > 0, loginAt(h, spec.Authentication.Type)})
	t.write(f, "KafkaUser", h.namespace, name, spec)
}

// patternOf writes the name of an ACL's resource, where a * at the end makes a prefix.
func patternOf(f *field, isPrefix bool) string {
	name := f.required().text()
	if isPrefix {
		return name + "*"
	}
	if name != "*" && strings.HasSuffix(name, "*") {
		f.refuse("is a literal name that ends with *, which would become a prefix: correct or remove the ACL")
	}
	return name
}

var (
	topicPattern = regexp.MustCompile(`^([\w.-]+\*?|\*)$`)
	// operationsOn lists the operations that Kafka checks on each resource type.
	operationsOn = map[v1beta1.ResourceType][]v1beta1.ACLOperation{
		"Topic":           {"All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "DescribeConfigs", "AlterConfigs"},
		"Group":           {"All", "Read", "Delete", "Describe", "DescribeConfigs", "AlterConfigs"},
		"Cluster":         {"All", "Create", "Alter", "Describe", "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite"},
		"TransactionalID": {"All", "Write", "Describe"},
	}
)

// addACL leaves out what Kafka stores but never matches, because Koperator rejects it.
func addACL(spec *v1beta1.KafkaUserSpec, f *field, acl v1beta1.ACL) {
	if acl.Resource == v1beta1.ResourceTopic && !topicPattern.MatchString(acl.Name) {
		if acl.Permission == v1beta1.DenyOperations {
			f.skip(Risk, "left out: its name matches no topic, so it denies nothing")
		} else {
			f.skip(LeftOut, "its name matches no topic, so it allows nothing")
		}
		return
	}
	operations := acl.Operations
	acl.Operations = nil
	for _, operation := range operations {
		if slices.Contains(operationsOn[acl.Resource], operation) {
			acl.Operations = append(acl.Operations, operation)
		} else {
			f.note(Changed, fmt.Sprintf("%s is left out, because Kafka has no such operation on a %s", operation, acl.Resource))
		}
	}
	if acl.Permission != v1beta1.DenyOperations && allowsDescribe(operations) && !allowsDescribe(acl.Operations) {
		f.note(Changed, "it also implied Describe: add that operation if the client needs it")
	}
	if len(acl.Operations) > 0 {
		spec.ACLs = append(spec.ACLs, acl)
		f.doc.addSource("acls", f)
	}
}

func allowsDescribe(operations []v1beta1.ACLOperation) bool {
	return slices.ContainsFunc(operations, func(o v1beta1.ACLOperation) bool {
		return slices.Contains([]v1beta1.ACLOperation{"All", "Describe", "Read", "Write", "Delete", "Alter"}, o)
	})
}
