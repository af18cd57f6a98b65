package kafkacluster

import (
	"strings"

	"koperator.dev/koperator/internal/cluster"
)

// withCruiseControl adds a failure of Cruise Control to the message of `kubectl get`. Kafka itself stays Ready without Cruise Control.
func (s *scope) withCruiseControl(message string) string {
	failure := cluster.CruiseControlFailure(s.cluster)
	if failure == "" {
		return message
	}
	return shorten(strings.TrimPrefix(message+"; "+failure, "; "))
}
