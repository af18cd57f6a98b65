// Package connectors builds a KafkaConnectorSet's objects, decides what to ask of its workers, and judges its connectors' health.
//
// Resolve turns the spec into each connector's properties, or into the problem that keeps it from being applied. PlanWorkers restarts
// outdated workers one at a time. For each connector, History.Next chooses one action, and History.Judge looks past Connect's RUNNING, which it
// also reports while a database is down or records are dropped.
package connectors

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/connect"
)

// Inputs are what a set's objects and properties are made from.
type Inputs struct {
	Set     *v1beta1.KafkaConnectorSet
	Cluster *v1beta1.KafkaCluster
	Rights  cluster.Rights
	// Identity is the data of the set's own Secret.
	Identity map[string][]byte
	// Secrets are those in SecretNames that exist.
	Secrets Secrets
}

// Wanted is a connector as it should be.
type Wanted struct {
	Name     string
	State    connect.State
	IsSource bool
	Config   map[string]string
	// Problem keeps Config from being applied. A connector that exists continues with its previous properties.
	Problem Problem
	// Revision changes with the state, the properties and the Secrets in them.
	Revision string

	acls       []v1beta1.ACL
	references references
}

func outlineOf(c v1beta1.Connector) Wanted {
	state := cmp.Or(c.State, v1beta1.ConnectorRunning)
	return Wanted{Name: c.Name, State: connect.State(strings.ToUpper(string(state))), IsSource: len(c.Produce) > 0}
}

// StateName is State as the spec writes it.
func (w Wanted) StateName() string { return string(w.State[:1]) + strings.ToLower(string(w.State[1:])) }

// Resolve returns the connectors in the order of the spec.
func (in Inputs) Resolve() (all []Wanted) {
	client := in.Secrets.client(in.Set)
	for _, c := range in.Set.Spec.Connectors {
		w := outlineOf(c)
		w.Config, w.references = in.resolveReferences(c.Config)
		w.acls = connectorACLs(in.Set, c)
		w.Problem = cmp.Or(checkProperties(c), w.references.problem, checkTopics(c, w.acls), in.checkGrantable(w.acls))
		in.addDefaults(&w, c, client)
		w.Revision = hashOf(w.State, w.Config, in.versionsOf(w.references.keys))
		all = append(all, w)
	}
	return all
}

const (
	topicsProperty      = "topics"
	regexProperty       = "topics.regex"
	groupProperty       = "consumer.override.group.id"
	deadLettersProperty = "errors.deadletterqueue.topic.name"
	classProperty       = "connector.class"
	// brokersDefault makes Kafka choose a topic's partitions or replication factor.
	brokersDefault = "-1"
)

func (in Inputs) addDefaults(w *Wanted, c v1beta1.Connector, client map[string]string) {
	defaults := map[string]string{"name": c.Name, classProperty: string(c.Class)}
	if w.IsSource {
		// Otherwise a source waits for a missing topic, and with errors.tolerance=all it drops the records for a forbidden one.
		defaults["topic.creation.default.partitions"] = brokersDefault
		defaults["topic.creation.default.replication.factor"] = brokersDefault
	} else {
		defaults[groupProperty] = sinkGroup(in.Set, c)
	}
	if c.Config[deadLettersProperty] != "" {
		defaults["errors.deadletterqueue.topic.replication.factor"] = brokersDefault
	}
	for _, prefix := range c.KafkaClients {
		maps.Copy(defaults, clientProperties(string(prefix), client))
	}
	if len(c.KafkaClients) > 0 {
		w.references.keys = append(w.references.keys, clientKey(in.Set))
	}
	maps.Copy(defaults, w.Config)
	w.Config = defaults
}

// sinkGroup replaces Connect's default, connect-NAME, which no tenant owns and which two sets would share.
func sinkGroup(set *v1beta1.KafkaConnectorSet, c v1beta1.Connector) string {
	return cmp.Or(string(c.Config[groupProperty]), connect.Group(set)+"."+c.Name)
}

// checkProperties refuses those that contradict a field.
func checkProperties(c v1beta1.Connector) Problem {
	if name, isSet := c.Config["name"]; isSet && string(name) != c.Name {
		return problemf(ReasonInvalidSpec, "remove name from config, because it differs from the connector's")
	}
	if class, isSet := c.Config[classProperty]; isSet && string(class) != string(c.Class) {
		return problemf(ReasonInvalidSpec, "remove %s from config, because it differs from class", classProperty)
	}
	return Problem{}
}

// checkTopics makes sure that the connector's ACLs are known.
func checkTopics(c v1beta1.Connector, acls []v1beta1.ACL) Problem {
	isSource := len(c.Produce) > 0
	hasRegex := c.Config[regexProperty] != ""
	if !isSource && !hasRegex && c.Config[topicsProperty] == "" {
		return problemf(ReasonInvalidSpec, "it has no topics: list a source's in produce, or a sink's in the property topics")
	}
	if !isSource && hasRegex && len(c.Consume) == 0 {
		return problemf(ReasonInvalidSpec, "an ACL cannot express topics.regex: list the topics or their prefixes in consume")
	}
	i := slices.IndexFunc(acls, func(acl v1beta1.ACL) bool {
		return acl.Resource == v1beta1.ResourceTopic && !topicPattern.MatchString(acl.Name)
	})
	if i >= 0 {
		return problemf(ReasonInvalidSpec, "%q is not a topic name: separate a sink's topics with commas, or list a source's in produce", acls[i].Name)
	}
	return Problem{}
}

// Problem is a reason and a message for the status. The zero value is none.
type Problem struct{ Reason, Message string }

func problemf(reason, format string, args ...any) Problem {
	return Problem{reason, fmt.Sprintf(format, args...)}
}

// Exists reports whether there is a problem.
func (p Problem) Exists() bool { return p.Reason != "" }

func (p Problem) about(subject string) Problem {
	if !p.Exists() {
		return p
	}
	return Problem{p.Reason, subject + ": " + p.Message}
}
