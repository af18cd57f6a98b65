package adopt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

// retentionKeys decide when Kafka deletes records.
var retentionKeys = []struct{ topic, broker string }{
	{"retention.ms", "log.retention.ms"}, {"retention.bytes", "log.retention.bytes"}, {"cleanup.policy", "log.cleanup.policy"},
	{"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"}, {"delete.retention.ms", "log.cleaner.delete.retention.ms"},
}

// retentionOf selects the properties that a revert compares.
func retentionOf(config map[string]string) map[string]string {
	config = merged(config)
	maps.DeleteFunc(config, func(key, _ string) bool {
		return !strings.HasPrefix(key, "log.retention.") && !strings.HasPrefix(key, "log.clean")
	})
	return config
}

// deletesMore compares two limits, or two cleanup policies. A negative limit means none.
func deletesMore(next, current string) bool {
	a, errA := strconv.ParseFloat(strings.TrimSpace(next), 64)
	b, errB := strconv.ParseFloat(strings.TrimSpace(current), 64)
	if errA != nil || errB != nil {
		return !sets.New(split(current, ",")...).HasAll(split(next, ",")...)
	}
	return a >= 0 && (b < 0 || a < b)
}

// dynamicConfig is what Kafka stores in its metadata log, which a revert keeps.
type dynamicConfig interface {
	BrokerConfig(id string) map[string]string
	TopicConfig(name string) map[string]string
}

// declaredConfig estimates the dynamic configuration of a cluster that is down.
type declaredConfig struct {
	cluster *v1beta1.KafkaCluster
	topics  map[string]map[string]string
}

// newDeclaredConfig assumes that a topic without a new KafkaTopic is as the old operator left it.
func newDeclaredConfig(kc *v1beta1.KafkaCluster, oldTopics, newTopics []object) declaredConfig {
	d := declaredConfig{kc, map[string]map[string]string{}}
	for _, o := range slices.Concat(oldTopics, referringTo(kc.Namespace, kc.Name, newTopics)) {
		d.topics[topicName(o)] = configAt(o.Object, "spec", "config")
	}
	return d
}

func (d declaredConfig) BrokerConfig(id string) map[string]string {
	config := nodeConfig(d.cluster, id)
	maps.DeleteFunc(config, func(key, _ string) bool { return !serverproperties.IsLive(key) })
	return config
}

func (d declaredConfig) TopicConfig(name string) map[string]string { return d.topics[name] }

func nodeConfig(kc *v1beta1.KafkaCluster, id string) map[string]string {
	for _, n := range cluster.Nodes(kc) {
		if fmt.Sprint(n.ID) == id {
			return properties.Values(n.Config)
		}
	}
	return nil
}

// shortenedRetention finds the settings with which the old cluster would delete records that Kafka keeps now. They take effect at
// three moments: when the old Pods read their files, when the old KafkaTopics are reconciled, and when the old operator resumes.
func shortenedRetention(j *journal, kc *v1beta1.KafkaCluster, old *source, stored dynamicConfig) (obstacles []string) {
	report := func(where, key, next, current, fix string) {
		if deletesMore(next, current) {
			addOnce(&obstacles, fmt.Sprintf("%s would change %s from %s to %s, which deletes records. Keep them: set %[2]s to %[3]s in %[5]s", where, key, current, next, fix))
		}
	}
	defaults := map[string]sets.Set[string]{} // brokers can differ
	for _, n := range filtered(cluster.Nodes(kc), func(n cluster.Node) bool { return n.IsBroker() }) {
		id := fmt.Sprint(n.ID)
		dynamic, adopted := merged(stored.BrokerConfig(""), stored.BrokerConfig(id)), nodeConfig(j.Cluster, id)
		file, isSaved := j.Retention[n.ID]
		if !isSaved { // an earlier version wrote the journal
			file = adopted
		}
		for _, key := range retentionKeys {
			valueIn := func(layers ...map[string]string) string {
				return serverproperties.AtStart(key.broker, resolved(merged(layers...), adopted))
			}
			current := valueIn(properties.Values(n.Config), dynamic)
			report("the old Pods", key.broker, valueIn(file, dynamic), current, "spec.config of the new KafkaCluster, so that Kafka stores it")
			if old.resource != nil {
				report("the old operator", key.broker, valueIn(old.enforcedConfig(file)), current, old.configField+" of "+kubectlName(old.resource))
			}
			defaults[key.topic] = defaults[key.topic].Union(sets.New(current))
		}
	}
	for _, o := range filtered(old.topics, func(o object) bool { return o.GetAnnotations()["strimzi.io/managed"] != "false" }) {
		next, current := configAt(o.Object, "spec", "config"), stored.TopicConfig(topicName(o))
		for _, key := range retentionKeys {
			for _, fallback := range sets.List(defaults[key.topic]) {
				report("the old operator", key.topic, cmp.Or(next[key.topic], fallback), cmp.Or(current[key.topic], fallback), "spec.config of "+kubectlName(&o))
			}
		}
	}
	return obstacles
}

// resolved replaces references to config providers with the values that the user supplied for the adoption.
func resolved(config, adopted map[string]string) map[string]string {
	for key, value := range config {
		if strings.Contains(value, "${") {
			config[key] = cmp.Or(adopted[key], value)
		}
	}
	return config
}

func topicName(o object) string {
	return cmp.Or(textAt(o.Object, "spec", "topicName"), textAt(o.Object, "spec", "name"), o.GetName())
}

// configAt reads a map of properties, or the text of a properties file.
func configAt(content map[string]any, path ...string) map[string]string {
	fromText, _ := properties.Parse(textAt(content, path...)) // its operator applies nothing of a malformed file
	config := merged(fromText)
	fields, _, _ := unstructured.NestedMap(content, path...)
	for key, value := range fields {
		config[key] = fmt.Sprint(value)
		if list, isList := value.([]any); isList {
			config[key] = strings.Join(mapped(list, func(item any) string { return fmt.Sprint(item) }), ",")
		}
	}
	return config
}

// merged returns a new map, in which later layers win.
func merged(layers ...map[string]string) map[string]string {
	all := map[string]string{}
	for _, layer := range layers {
		maps.Copy(all, layer)
	}
	return all
}
