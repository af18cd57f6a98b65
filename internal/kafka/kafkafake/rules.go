package kafkafake

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
)

// The simulation's model of Kafka shares these rules.

// readOnly are properties that Kafka refuses to change without a restart, as far as tests may want to try.
var readOnly = []string{
	"advertised.listeners", "auto.create.topics.enable", "broker.rack", "broker.session.timeout.ms",
	"controller.quorum.bootstrap.servers", "default.replication.factor", "inter.broker.listener.name", "log.dirs", "node.id",
	"num.partitions", "process.roles", "remote.log.manager.thread.pool.size", "ssl.principal.mapping.rules",
}

// CheckDynamicConfig refuses changes that Kafka does not allow at this level.
func CheckDynamicConfig(node int32, set map[string]string, remove []string) error {
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if err := checkProperty(node, name); err != nil {
			return err
		}
	}
	if node == kafka.ClusterWide && slices.Contains(remove, minISR) {
		return fmt.Errorf("%w (Cluster-level min.insync.replicas cannot be removed while ELR is enabled.)", kerr.InvalidConfig)
	}
	return nil
}

func checkProperty(node int32, name string) error {
	switch {
	case slices.Contains(readOnly, name):
		return fmt.Errorf("%w (Cannot update these configs dynamically: [%s])", kerr.InvalidRequest, name)
	case strings.HasPrefix(name, "ssl.keystore.") || strings.HasPrefix(name, "ssl.truststore."):
		return fmt.Errorf("%w (These security configs can be dynamically updated only per-listener using the listener prefix: [%s])", kerr.InvalidRequest, name)
	case name == minISR && node != kafka.ClusterWide:
		return fmt.Errorf("%w (Broker-level min.insync.replicas cannot be altered while ELR is enabled.)", kerr.InvalidConfig)
	case node == kafka.ClusterWide && (name == cordonedLogDirs || name == "listeners" || strings.HasPrefix(name, "listener.name.")):
		return fmt.Errorf("%w (Cannot update these configs at default cluster level, broker id must be specified: [%s])", kerr.InvalidRequest, name)
	}
	return nil
}

// CheckTopicConfig refuses unknown properties, which here are those without a dot.
func CheckTopicConfig(config map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(config)) {
		if !strings.Contains(name, ".") {
			return kafka.Answer{Code: kerr.InvalidConfig, Reason: fmt.Sprintf("Unknown topic config name: %s", name)}
		}
	}
	return nil
}

// CheckTopicName refuses a name that collides with an existing one.
func CheckTopicName(name, existing string) error {
	switch {
	case name == existing:
		return kafka.Answer{Code: kerr.TopicAlreadyExists, Reason: fmt.Sprintf("Topic '%s' already exists.", name)}
	case strings.ReplaceAll(existing, ".", "_") == strings.ReplaceAll(name, ".", "_"):
		return kafka.Answer{Code: kerr.InvalidTopicException, Reason: fmt.Sprintf("Topic '%s' collides with existing topic: %s", name, existing)}
	}
	return nil
}

// CheckAssignment refuses duplicate and unregistered brokers.
func CheckAssignment[B any](replicas []int32, registered map[int32]B) error {
	for i, id := range replicas {
		if _, isRegistered := registered[id]; !isRegistered || slices.Contains(replicas[:i], id) {
			return kerr.InvalidReplicaAssignment
		}
	}
	return nil
}

// Place chooses the replicas of a new partition. It uses fenced brokers only if the others are too few.
func Place(partition, replicas int, serving, fenced []int32) []int32 {
	first := partition % len(serving)
	all := slices.Concat(serving[first:], serving[:first], fenced)
	return slices.Clip(all[:min(replicas, len(all))])
}
