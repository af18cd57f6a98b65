package usage

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/tenancy"
)

// Owners tells whose a topic is. It goes by KafkaTopics and KafkaUsers, because Koperator may not list namespaces.
type Owners struct {
	tenancy.Prefixes
	Users []*v1beta1.KafkaUser

	kc   *v1beta1.KafkaCluster
	home string
	// byTopic and byPrefix have no entry for the cluster's own namespace, which can also manage a team's topics.
	byTopic, byPrefix map[string]string
	// declared are the topics that have a KafkaTopic in any namespace.
	declared map[string]bool
}

// OwnersOf takes the resources of one cluster.
func OwnersOf(kc *v1beta1.KafkaCluster, topics []*v1beta1.KafkaTopic, users []*v1beta1.KafkaUser) *Owners {
	o := &Owners{Prefixes: tenancy.PrefixesOf(kc), kc: kc, home: kc.Namespace, Users: users, byTopic: map[string]string{}, byPrefix: map[string]string{}}
	o.declared = make(map[string]bool, len(topics))
	for _, t := range topics {
		o.declared[t.Status.TopicName] = true
		if t.Namespace != o.home && ptr.Deref(t.Status.Managed, false) {
			o.byTopic[t.Status.TopicName] = t.Namespace
			o.claim(t.Status.TopicName, t.Namespace)
		}
	}
	managed := o.byPrefix
	o.byPrefix = map[string]string{}
	for _, u := range users {
		if u.Namespace == o.home {
			continue
		}
		for _, written := range o.writtenBy(u) {
			o.claim(written.Name, u.Namespace)
		}
	}
	maps.Copy(o.byPrefix, managed) // a KafkaUser may ask for what it is not granted
	return o
}

// HasResource reports whether a KafkaTopic names a topic.
func (o *Owners) HasResource(topic string) bool { return o.declared[topic] }

// claim gives a prefix that several namespaces share to the first by name.
func (o *Owners) claim(topic, namespace string) {
	if prefix := o.Of(topic); prefix != "" {
		o.byPrefix[prefix] = min(cmp.Or(o.byPrefix[prefix], namespace), namespace)
	}
}

// Namespace returns that of a topic's KafkaTopic, or else one that uses its prefix, or else the prefix as a pattern. A topic without a prefix
// belongs to the cluster's namespace.
func (o *Owners) Namespace(topic string) string {
	prefix := o.Of(topic)
	if prefix == "" {
		return o.home
	}
	return cmp.Or(o.byTopic[topic], o.byPrefix[prefix], prefix+"*")
}

// Writers returns the names of the KafkaUsers that write to a Group, or to one topic, sorted.
func (o *Owners) Writers(topics tenancy.Pattern) []string { return o.writersAmong(o.Users, topics) }

// Throttleable returns the Writers that can get a quota of their own.
func (o *Owners) Throttleable(topics tenancy.Pattern) []string {
	return o.writersAmong(slices.DeleteFunc(slices.Clone(o.Users), func(u *v1beta1.KafkaUser) bool { return !CanThrottle(o.kc, u) }), topics)
}

// CanThrottle is false for a user that may have a producer quota from before an adoption. That stays until the adoption is finalized, and so
// would a throttle.
func CanThrottle(kc *v1beta1.KafkaCluster, u *v1beta1.KafkaUser) bool {
	isInherited := cluster.IsRevertible(kc) && u.Spec.Authentication != nil && u.Spec.Authentication.Principal != ""
	hasOwnQuota := u.Spec.Quotas != nil && u.Spec.Quotas.ProducerByteRate != nil
	return !isInherited || hasOwnQuota
}

func (o *Owners) writersAmong(users []*v1beta1.KafkaUser, topics tenancy.Pattern) (names []string) {
	for _, u := range users {
		if slices.ContainsFunc(o.writtenBy(u), func(written tenancy.Pattern) bool { return o.Reaches(written, topics) }) {
			names = append(names, u.Status.Username)
		}
	}
	slices.Sort(names)
	return names
}

// writtenBy leaves out what a user certainly is not granted.
func (o *Owners) writtenBy(u *v1beta1.KafkaUser) []tenancy.Pattern {
	if u.Status.Username == "" || u.Status.Binding == nil {
		return nil
	}
	return slices.DeleteFunc(WrittenBy(&u.Spec), func(p tenancy.Pattern) bool { return u.Namespace != o.home && o.Of(p.Name) == "" })
}

// WrittenBy returns the topics that a KafkaUser asks to write to.
func WrittenBy(spec *v1beta1.KafkaUserSpec) (topics []tenancy.Pattern) {
	for _, acl := range tenancy.Grants(spec) {
		writes := slices.Contains(acl.Operations, v1beta1.OperationWrite) || slices.Contains(acl.Operations, v1beta1.OperationAll)
		if writes && acl.Resource == v1beta1.ResourceTopic && acl.Permission != v1beta1.DenyOperations {
			topics = append(topics, tenancy.ParsePattern(acl.Name))
		}
	}
	return topics
}
