package kafkatopic

import (
	"maps"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/targetplan"
)

const retentionMs = "retention.ms"

// noted returns an annotation that a restore has put on the cluster.
func noted(kc *v1beta1.KafkaCluster, annotation string) string {
	if kc == nil {
		return ""
	}
	return kc.Annotations[annotation]
}

func (t *topic) isRestoredInto(kc *v1beta1.KafkaCluster) bool {
	return slices.Contains(strings.Fields(noted(kc, v1beta1.AnnotationRestoring)), t.name)
}

// holdsRetention reports whether the spec's retention must wait. It would delete the restored records at once.
func (t *topic) holdsRetention(kc *v1beta1.KafkaCluster) bool {
	wanted, isSet := t.Spec.Config[retentionMs]
	if !isSet || wanted == "-1" || t.actual == nil || t.actual.Config[retentionMs] != "-1" {
		return false
	}
	held := strings.Fields(noted(kc, v1beta1.AnnotationRetentionHeld))
	return slices.Contains(held, "*") || slices.Contains(held, t.name)
}

// configDuringRestore returns spec.config with the properties that a restore has set for a while.
func (t *topic) configDuringRestore(kc *v1beta1.KafkaCluster) v1beta1.Config {
	isRestoring := t.actual != nil && t.isRestoredInto(kc)
	if !isRestoring && !t.holdsRetention(kc) {
		return t.Spec.Config
	}
	config := maps.Clone(t.Spec.Config)
	for key := range config {
		actual, isSet := t.actual.Config[key]
		isSuspended := isSet && isRestoring && targetplan.AnyRecord[key] != ""
		isHeld := key == retentionMs && t.holdsRetention(kc)
		if isSuspended || isHeld {
			config[key] = v1beta1.ConfigValue(actual)
		}
	}
	return config
}
