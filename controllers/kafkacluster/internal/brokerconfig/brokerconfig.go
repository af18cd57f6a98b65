// Package brokerconfig changes what Kafka accepts without a restart: dynamic properties, cordons, the authorizer's ACLs, metadata.version,
// the min ISR of internal topics, the defaults that follow the number of brokers, and the disk brake.
// Each has a file, and a method of Pass that takes its next step.
//
// Dynamic properties change in this order:
//
//  1. The keys are recorded as Koperator's. No other key is ever altered, so Cruise Control's throttles stay.
//  2. Each node gets its own values, and then the whole cluster. A change that could delete data, or end a broker, is held.
//  3. Each running node's server.properties follows what Kafka has accepted. A node needs some values before it can read the metadata,
//     and ignores all dynamic properties if one of them conflicts with its file.
//
// CheckEffect reports the values that override the spec anyway.
package brokerconfig

import (
	"time"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/controllers/kafkacluster/internal/effective"
	"koperator.dev/koperator/controllers/kafkacluster/internal/kube"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
)

// Pass is one pass over a cluster's configuration. Its methods do nothing while Kafka does not answer.
type Pass struct {
	API *kube.API
	*snapshot.Cluster
	Admin  kafka.Admin
	Memory *Memory
	// AwaitsRestore keeps allowAll from admitting clients before a KafkaRestore has checked the cluster.
	AwaitsRestore bool
}

// Memory is what the package keeps between passes.
type Memory struct {
	verified reconcile.Verified
	// configured has the process of each node that last got its properties.
	configured     reconcile.NodeCache[string, struct{}]
	files          reconcile.NodeCache[fileInputs, struct{}]
	refusedCordons reconcile.NodeCache[string, refusal]
	brake          brakeMemory
	accounts       accounts
	checks         map[int32]*effective.Check
	// clusterWide is the cluster-wide dynamic configuration that FollowGrowth has last read.
	clusterWide map[string]string

	tieringCheckedAt time.Time
}

// NewMemory returns an empty memory.
func NewMemory() *Memory {
	return &Memory{verified: reconcile.Verified{}, checks: map[int32]*effective.Check{}}
}

func (p Pass) mayChange() bool { return p.Kafka != nil && !p.Resource.Spec.Paused }
