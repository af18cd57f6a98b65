package adopt

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/migrate"
	"koperator.dev/koperator/internal/retention"
	"koperator.dev/koperator/internal/serverproperties"
)

// kafkaDefaults are pinned, because Koperator's own defaults differ.
var kafkaDefaults = map[string]string{"auto.create.topics.enable": "true", "default.replication.factor": "1", "min.insync.replicas": "1"}

var (
	// plumbing matches properties that only served the old operator or its listeners.
	plumbing = regexp.MustCompile(`^(logs\.dir$|sasl\.|config\.providers|cruise\.control\.|ssl\.endpoint\.identification)|\.sasl\.`)
	// throttle matches what a partition reassignment sets temporarily.
	throttle = regexp.MustCompile(`\.throttled\.rate$|^replica\.alter\.log\.dirs\.io`)
	// propertyName does not match the second line of a password, which also parses as a key.
	propertyName = regexp.MustCompile(`^[a-z]+(\.[\w-]+)+$`)
)

// addConfig puts what all brokers share into spec.config, and the rest into spec.nodes.
func (p *plan) addConfig() {
	brokers := mapped(p.old.brokers(), p.configOf)
	common := brokers[0]
	for _, other := range brokers[1:] {
		maps.DeleteFunc(common, func(key string, value v1beta1.ConfigValue) bool {
			own, isSet := other[key]
			if own != value && serverproperties.IsClusterOnly(key) {
				p.refuse("the brokers differ in %s, but Kafka 4 has one value for the cluster: give them the same one first", key)
			}
			return !isSet || own != value
		})
	}
	p.Cluster.Spec.Config = common
	for i, n := range p.old.nodes {
		own := p.configOf(n)
		maps.DeleteFunc(own, func(key string, value v1beta1.ConfigValue) bool {
			shared, isSet := common[key]
			if isSet && n.isBroker() && !serverproperties.IsClusterOnly(key) && p.old.metadata.BrokerConfig(fmt.Sprint(n.id))[key] != "" {
				// Koperator can only remove a broker's own value if the spec has had it.
				p.risk("Brokers have their own dynamic %s, which overrides spec.config until you remove it from spec.nodes", key)
				return false
			}
			return isSet && shared == value || serverproperties.IsClusterOnly(key)
		})
		p.Cluster.Spec.Nodes[i].Config = own
	}
}

func (p *plan) configOf(n *node) v1beta1.Config {
	config, values := v1beta1.Config{}, p.old.effective(n)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		prefix, base := p.renamed(n, key)
		if _, isOwned := serverproperties.Owned(base); isOwned || plumbing.MatchString(base) || !propertyName.MatchString(base) {
			continue
		}
		if why := migrate.Objection(base, values[key]); why != "" {
			p.risk("The property %s is not carried over: %s", key, why)
		} else {
			config[prefix+base] = v1beta1.ConfigValue(values[key])
		}
	}
	return config
}

// effective returns a node's static properties with their dynamic values, which Koperator would otherwise overwrite. It adds a
// broker's other dynamic properties, because that is how Strimzi applies an edit.
func (f *facts) effective(n *node) map[string]string {
	values := map[string]string{}
	if n.isBroker() {
		maps.Copy(values, kafkaDefaults)
		if strings.HasPrefix(f.version, "3.") { // Kafka 4 rejects timestamps over an hour ahead (KIP-1030)
			values["log.message.timestamp.after.max.ms"] = cmp.Or(n.properties["log.message.timestamp.difference.max.ms"], "9223372036854775807")
		}
	}
	maps.Copy(values, n.properties)
	for _, id := range []string{"", fmt.Sprint(n.id)} {
		for key, value := range f.metadata.BrokerConfig(id) {
			isWanted := n.isBroker() && !throttle.MatchString(key) && migrate.Objection(key, value) == ""
			if _, isSet := values[key]; isSet || isWanted {
				values[key] = value
			}
		}
	}
	if n.isBroker() {
		maps.Copy(values, retention.Implied(values)) // an adoption deletes nothing until its manifest names these
	}
	const reauthentication = "connections.max.reauth.ms" // Koperator has a default for each listener
	for _, l := range f.listenersOf(n) {
		if strings.HasPrefix(l.protocol, "SASL") {
			values[listenerPrefix(l.name)+reauthentication] = cmp.Or(n.setting(l, reauthentication), "0")
		}
	}
	return values
}

// renamed splits a key into the new listener's prefix and the rest. Both are empty if the listener is dropped.
func (p *plan) renamed(n *node, key string) (prefix, base string) {
	if !strings.HasPrefix(key, "listener.name.") {
		return "", key
	}
	for _, l := range p.old.listenersOf(n) {
		if rest, found := strings.CutPrefix(key, listenerPrefix(l.name)); found {
			return listenerPrefix(l.newName()), rest
		}
	}
	return "", ""
}
