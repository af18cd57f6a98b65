package cluster

import (
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// FailoverReleases are the only ones with failover, which sends a request that Kafka means for its own brokers. Run TestRealKafkaContract
// on a release before you add it.
var FailoverReleases = []string{"4.3", "4.4"}

// FailsOver reports whether the spec asks for failover, on a release that has it. The proxies go by this, so that an upgrade changes them once.
func FailsOver(kc *v1beta1.KafkaCluster) bool {
	return FailsOverOn(kc, []string{kc.Spec.Version})
}

// FailsOverOn reports whether spec.failover may send heartbeats to nodes that run these versions of Kafka.
func FailsOverOn(kc *v1beta1.KafkaCluster, versions []string) bool {
	return kc.Spec.Failover != nil && !slices.ContainsFunc(versions, LacksFailover)
}

// LacksFailover reports whether failover is untested with a version of Kafka.
func LacksFailover(version string) bool {
	return !slices.ContainsFunc(FailoverReleases, func(release string) bool { return strings.HasPrefix(version+".", release+".") })
}
