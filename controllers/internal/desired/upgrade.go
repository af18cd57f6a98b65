package desired

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/internal/properties"
)

// This file opens the ConfigMaps that v0.8.0 and earlier versions have stored. Their Pod has the start script's text, with some inputs
// spliced into it, and their server.properties lacks brokerDefaults. A node can keep such a ConfigMap for as long as its restart waits.

// earlierScript is in each earlier start script.
const earlierScript = `--initial-controllers "$INITIAL_CONTROLLERS"`

// earlierRevisionVariable had what AnnotationPlainRevision has now.
const earlierRevisionVariable = "PLAIN_USERS_REVISION"

var earlierPlugins = regexp.MustCompile(`export CLASSPATH="\$\{CLASSPATH:\+\$CLASSPATH:\}/opt/kafka/libs/\*:([^"]+)"`)

// Upgrade returns the data of a node's ConfigMap as this version would have stored the same spec, and whether that is other data.
func Upgrade(data map[string]string) (upgraded map[string]string, wasOutdated bool) {
	upgraded = maps.Clone(data)
	if file := data[PropertiesKey]; isOfBroker(file) {
		upgraded[PropertiesKey] = withBrokerDefaults(file)
	}
	if pod, isEarlier := upgradePod(data[PodKey]); isEarlier {
		upgraded[PodKey] = pod
	}
	return upgraded, !maps.Equal(data, upgraded)
}

func isOfBroker(file string) bool {
	return strings.Contains(file, "\ninter.broker.listener.name=")
}

func withBrokerDefaults(file string) string {
	missing := slices.Clone(brokerDefaults)
	if hasNoVote := strings.Contains(file, "\nprocess.roles=broker\n"); hasNoVote {
		missing = append(missing, searchTimeout)
	}
	missing = slices.DeleteFunc(missing, func(p properties.Property) bool { return strings.Contains(file, "\n"+p.Key+"=") })
	if len(missing) == 0 {
		return file
	}
	return file + "\n" + properties.Render("", missing)
}

// upgradePod moves the inputs of an earlier start script into variables. It leaves an unreadable Pod to ReadIntent, which says so.
func upgradePod(stored string) (upgraded string, isEarlier bool) {
	pod := &corev1ac.PodApplyConfiguration{}
	if !strings.Contains(stored, "--initial-controllers") || json.Unmarshal([]byte(stored), pod) != nil || pod.Spec == nil {
		return "", false
	}
	at := slices.IndexFunc(pod.Spec.Containers, hasEarlierScript)
	if at < 0 {
		return "", false
	}
	kafka := &pod.Spec.Containers[at]
	script := kafka.Command[2]
	kafka.Command[2] = scriptPlaceholder
	kafka.Env = slices.DeleteFunc(kafka.Env, func(v corev1ac.EnvVarApplyConfiguration) bool {
		return ptr.Deref(v.Name, "") == earlierRevisionVariable
	})
	if strings.Contains(script, exporterOption) {
		kafka.WithEnv(variable(exporterVariable, exporterOption))
	}
	if plugins := earlierPlugins.FindStringSubmatch(script); plugins != nil {
		kafka.WithEnv(variable(pluginsVariable, plugins[1]))
	}
	intent, err := NewIntent(pod, nil)
	if err != nil {
		return "", false
	}
	return intent.stored, true
}

func hasEarlierScript(c corev1ac.ContainerApplyConfiguration) bool {
	isKafka := c.Name != nil && *c.Name == KafkaContainer
	return isKafka && len(c.Command) == 3 && strings.Contains(c.Command[2], earlierScript)
}
