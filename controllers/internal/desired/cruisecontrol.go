package desired

import (
	"cmp"
	"fmt"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// knownCruiseControl is the only version that is known to start with Koperator's configuration.
const knownCruiseControl = cluster.DefaultCruiseControlVersion

// CruiseControlWarnings warn of a version of Cruise Control that is not known to start. The API server refuses those that are known not to.
func CruiseControlWarnings(kc *v1beta1.KafkaCluster) []string {
	cc := kc.Spec.CruiseControl
	if cc == nil || cmp.Or(cc.Version, knownCruiseControl) == knownCruiseControl {
		return nil
	}
	warning := fmt.Sprintf("spec.cruiseControl.version: Cruise Control %s is untested, only %s is known to start", cc.Version, knownCruiseControl)
	if cluster.IsPluginUnproven(kc.Spec.Version) && reporterImage(kc) != "" {
		warning += "; its metrics reporter is not known to work with Kafka 4.4 or later: if a broker exits with NoClassDefFoundError, " +
			"set spec.cruiseControl.metricsReporter.type to BuiltIn"
	}
	return []string{warning}
}
