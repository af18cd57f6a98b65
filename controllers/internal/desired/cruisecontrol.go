package desired

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/util/version"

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
	if kafka, err := version.ParseGeneric(kc.Spec.Version); err == nil && kafka.AtLeast(version.MajorMinor(4, 4)) && reporterImage(kc) != "" {
		warning += "; its metrics reporter is expected to work with Kafka 4.4 from 3.1.0 on: if a broker exits with NoClassDefFoundError, " +
			"set spec.cruiseControl.metricsReporter.type to BuiltIn"
	}
	return []string{warning}
}
