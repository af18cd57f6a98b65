// Package groupsettings decides which properties the groups of KafkaUsers get, and what each user is told about them. It is pure.
package groupsettings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/tenancy"
)

// Kafka's properties of a group.
const (
	startAt         = "share.auto.offset.reset"
	isolation       = "share.isolation.level"
	lockDuration    = "share.record.lock.duration.ms"
	deliveryLimit   = "share.delivery.count.limit"
	deadLetterTopic = "errors.deadletterqueue.topic.name"
	copiesRecord    = "errors.deadletterqueue.copy.record.enable"
)

// fieldOf names the field of each property that has one.
var fieldOf = map[string]string{startAt: "startAt", lockDuration: "lockDurationSeconds", deliveryLimit: "deliveryLimit", deadLetterTopic: "deadLetterTopic"}

// User is a KafkaUser with the rights of its namespace.
type User struct {
	*v1beta1.KafkaUser
	Rights tenancy.Rights
}

func (u User) String() string { return u.Namespace + "/" + u.Name }

func (u User) owns(name string) bool { return u.Rights.Owns(tenancy.Pattern{Name: name}) }

// declaration is an entry of spec.consume that says something about its group.
type declaration struct {
	by User
	v1beta1.Consumption
}

// IsConcerned reports whether a user declares a group, or has done so.
func IsConcerned(u *v1beta1.KafkaUser) bool {
	return len(u.Status.Groups) > 0 || slices.ContainsFunc(u.Spec.Consume, declares)
}

func declares(c v1beta1.Consumption) bool { return c.Type != "" || len(c.Config) > 0 }

// declarationsOf lists them by group, those of the oldest user first. It leaves out the groups of other namespaces.
func declarationsOf(users []User) map[string][]declaration {
	users = slices.SortedFunc(slices.Values(users), func(a, b User) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.String(), b.String()))
	})
	all := map[string][]declaration{}
	for _, u := range users {
		for _, c := range u.Spec.Consume {
			if declares(c) && u.owns(c.Group) && !tenancy.ParsePattern(c.Group).Prefixed {
				all[c.Group] = append(all[c.Group], declaration{u, c})
			}
		}
	}
	return all
}

// properties differ from Kafka's defaults where those lose jobs or deliver aborted ones.
func (d declaration) properties() map[string]string {
	all := map[string]string{}
	if d.Type == v1beta1.GroupShare {
		all[startAt] = strings.ToLower(cmp.Or(d.StartAt, "earliest"))
		all[isolation] = "read_committed"
	}
	if d.LockDurationSeconds > 0 {
		all[lockDuration] = fmt.Sprint(d.LockDurationSeconds * 1000)
	}
	if d.DeliveryLimit > 0 {
		all[deliveryLimit] = fmt.Sprint(d.DeliveryLimit)
	}
	if d.DeadLetterTopic != "" {
		all[deadLetterTopic] = d.DeadLetterTopic
		all[copiesRecord] = "true"
	}
	for key, value := range d.Config {
		if fieldOf[key] == "" {
			all[key] = string(value)
		}
	}
	return all
}

// misplaced describes a property in config that has a field. The dead-letter topic must not get past its checks that way.
func (d declaration) misplaced() string {
	for _, key := range slices.Sorted(maps.Keys(d.Config)) {
		if field := fieldOf[key]; field != "" {
			return fmt.Sprintf("its config has %s, which is ignored there: use the field %s", key, field)
		}
	}
	return ""
}

// differenceTo names the first setting on which two declarations disagree.
func (d declaration) differenceTo(other declaration) string {
	hasTypes := d.Type != "" && other.Type != ""
	if hasTypes && d.Type != other.Type {
		return "type"
	}
	own, others := d.properties(), other.properties()
	for _, key := range slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(own)), maps.Keys(others)))) {
		if own[key] != others[key] {
			return cmp.Or(fieldOf[key], key)
		}
	}
	return ""
}

// Questions are the groups and topics that Plan needs facts about.
func Questions(users []User) (groups, topics []string) {
	for group, declarations := range declarationsOf(users) {
		groups = append(groups, group)
		if topic := declarations[0].DeadLetterTopic; topic != "" {
			topics = append(topics, topic)
		}
	}
	for _, u := range users {
		for _, set := range u.Status.Groups {
			groups = append(groups, set.Name)
		}
	}
	slices.Sort(groups)
	slices.Sort(topics)
	return slices.Compact(groups), slices.Compact(topics)
}
