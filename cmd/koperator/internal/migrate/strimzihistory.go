package migrate

import (
	"cmp"
	"regexp"
	"strings"
)

const historyServersProperty = "schema.history.internal.kafka.bootstrap.servers"

// historyConnection matches the properties with which Debezium reaches its schema history.
var historyConnection = regexp.MustCompile(`^schema\.history\.internal\.(kafka|producer|consumer)\.(bootstrap\.servers|security\.protocol|(sasl|ssl)\..*)$`)

// strimziClusterAt returns NAMESPACE/NAME of the cluster behind bootstrap servers, or nothing if they are not Strimzi's.
func strimziClusterAt(servers, namespace string) string {
	found := strimziBootstrap.FindStringSubmatch(strings.TrimSpace(servers))
	if found == nil {
		return ""
	}
	return cmp.Or(found[2], namespace) + "/" + found[1]
}

// hasHistoryAtHome reports whether a connector keeps its schema history in the workers' cluster.
func (p connectProperties) hasHistoryAtHome(config *field) bool {
	return p.cluster != "" && strimziClusterAt(config.get(historyServersProperty).peek(), p.namespace) == p.cluster
}
