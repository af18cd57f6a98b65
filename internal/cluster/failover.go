package cluster

import (
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// FailoverReleases are the only ones with failover, which sends a request that Kafka means for its own brokers. Run TestRealKafkaContract
// on a release before you add it.
var FailoverReleases = []string{"4.3", "4.4"}

// FailsOver reports whether spec.failover is in effect.
func FailsOver(kc *v1beta1.KafkaCluster) bool {
	isRelease := func(release string) bool { return strings.HasPrefix(kc.Spec.Version, release+".") }
	return kc.Spec.Failover != nil && slices.ContainsFunc(FailoverReleases, isRelease)
}
