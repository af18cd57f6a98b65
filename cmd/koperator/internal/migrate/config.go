package migrate

import (
	"regexp"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/serverproperties"
)

// maxPropertyValue is the limit of the admission policy.
const maxPropertyValue = 8192

var (
	propertyName = regexp.MustCompile(`^(listeners|[a-z]+(\.[\w-]+)+)$`)
	secretive    = regexp.MustCompile(`(?i)passw|secret|token|credential|jaas|(api|access|private).?key|://[^/]*@`)
	plugin       = regexp.MustCompile(`\.class|\.reporters$|\.providers|^remote\.log\.`)
	// notForNewTopics are what Kafka 4 has removed, and throttles, which name the old brokers.
	notForNewTopics = regexp.MustCompile(`^message\.(format\.version|downconversion\.enable|timestamp\.difference\.max\.ms)$|\.throttled\.replicas$`)
)

// properties reads a map, or the text of a properties file. The caller has to translate or report each property.
func (f *field) properties() []*field {
	f.handled = true
	text, isText := f.value.(string)
	if !isText {
		return f.entries()
	}
	parsed, err := properties.Parse(text)
	if err != nil {
		f.refuse("is not a properties file")
	}
	values := map[string]any{}
	for key, value := range parsed {
		if propertyName.MatchString(key) {
			values[key] = strings.TrimSpace(value)
		} else { // perhaps the second line of a secret
			f.note(LeftOut, "it has lines that are not Kafka properties")
		}
	}
	return newField(f.doc, f.key, f.path, values).children
}

// configOf copies the properties against which there is no objection. Later sources win.
func configOf(objection func(key, value string) string, sources ...*field) v1beta1.Config {
	config := v1beta1.Config{}
	for _, source := range sources {
		for _, p := range source.properties() {
			value := p.propertyValue()
			if why := objection(p.key, value); why != "" {
				p.leaveOut(why)
			} else if p.value != nil {
				config[p.key] = v1beta1.ConfigValue(value)
			}
		}
	}
	return config
}

// propertyValue joins a list with commas, as Strimzi's Topic Operator does.
func (f *field) propertyValue() string {
	if _, isList := f.value.([]any); isList {
		return strings.Join(f.texts(), ",")
	}
	return f.text()
}

// forSameImage keeps the properties of plugins, for a cluster that keeps its image.
func forSameImage(key, value string) string {
	if owner, isOwned := serverproperties.Owned(key); isOwned {
		return "Koperator sets it from " + owner
	}
	if len(value) > maxPropertyValue {
		return "its value is too long for config"
	}
	if len(serverproperties.Check(map[string]string{key: value})) > 0 {
		return "its value is a secret, or Kafka 4 would refuse it"
	}
	return withoutSecrets(key, value)
}

func withoutSecrets(key, value string) string {
	if properties.HasLiteralSecret(key, value) {
		return "its value is a secret: see docs/kafkacluster.md#secrets"
	}
	return ""
}

func forCluster(key, value string) string {
	_, isOwned := serverproperties.Owned(key)
	if isOwned || tieredTuning.MatchString(key+"="+value) {
		return forSameImage(key, value)
	}
	switch {
	case strings.HasPrefix(key, "listener.name."), strings.HasPrefix(key, "sasl."):
		return "it belongs to the old listeners: see docs/listeners.md"
	case key == "ssl.endpoint.identification.algorithm":
		return "nodes check each other's host names"
	case serverproperties.Classify(key) == serverproperties.Unknown:
		return "Kafka 4 has no such property: if a plugin needs it, add it to config"
	case plugin.MatchString(key) && !isKafkasClass(value):
		return "it needs a plugin: add it to config once your image includes the plugin"
	case strings.Contains(value, "${"), strings.Contains(value, "{{"):
		return "it refers to a value elsewhere: add that value to config"
	}
	return forSameImage(key, value)
}

func isKafkasClass(value string) bool {
	return strings.HasPrefix(value, "org.apache.kafka.common.") && !strings.Contains(value, ",")
}

func forNodes(key, value string) string {
	if serverproperties.IsClusterOnly(key) {
		return "Kafka 4 has one value for the whole cluster: add it to spec.config"
	}
	return forCluster(key, value)
}

func forTopic(key, value string) string {
	switch {
	case secretive.MatchString(key + value):
		return "it may be a secret"
	case key == "remote.storage.enable" && value != "false":
		return noTieredStorage
	case notForNewTopics.MatchString(key):
		return "it does not apply to a new topic in Kafka 4"
	}
	return ""
}
