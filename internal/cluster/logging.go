package cluster

import (
	"cmp"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// LogLevels returns the level of each logger that spec.logging names, and of "root" if the spec has that section.
func LogLevels(kc *v1beta1.KafkaCluster) map[string]string {
	logging := kc.Spec.Logging
	if logging == nil {
		return nil
	}
	levels := map[string]string{"root": string(cmp.Or(logging.Root, v1beta1.LogInfo))}
	for logger, level := range logging.Loggers {
		levels[logger] = string(level)
	}
	return levels
}
