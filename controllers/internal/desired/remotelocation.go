package desired

import (
	"regexp"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/properties"
)

// RemoteLocation has the properties that say where tiered storage keeps its records.
type RemoteLocation map[string]string

var (
	// Plugins choose their own names, so these patterns go by the words that they use.
	locationWord = regexp.MustCompile(`(?i)[._](bucket|container|prefix|endpoint|backend|account[._]?name|root|dir|directory|path|url|uri|defaultfs)([._]|$)`)
	otherWord    = regexp.MustCompile(`(?i)cache|credential|proxy|sts|token|keytab|(key|trust)store|[._](ssl|tls|style|mask|timeout|tmp|temp)([._]|$)`)
)

func remoteLocationIn(config map[string]string) RemoteLocation {
	location := RemoteLocation{}
	for key, value := range config {
		isPlugins := strings.HasPrefix(key, storageManagerPrefix)
		locates := isPlugins && locationWord.MatchString(key) && !otherWord.MatchString(key)
		value = strings.TrimSpace(value)
		if value == "" {
			continue
		}
		if locates || key == storageManagerClass {
			location[key] = value
		}
	}
	return location
}

// WantedRemoteLocation returns the location that the spec gives a broker; empty without tiered storage.
func WantedRemoteLocation(kc *v1beta1.KafkaCluster, node *Node) RemoteLocation {
	if !WantsTieredStorage(kc, node) {
		return nil
	}
	return remoteLocationIn(properties.Values(append(tieredProperties(kc, node), node.Config...)))
}

// StoredRemoteLocation returns the location in a broker's ConfigMap; empty without tiered storage.
func StoredRemoteLocation(configMap map[string]string) RemoteLocation {
	if !HasProperty(configMap, tieredProperty) {
		return nil
	}
	config, _ := properties.Parse(configMap[PropertiesKey]) // an unreadable file has no location
	return remoteLocationIn(config)
}
