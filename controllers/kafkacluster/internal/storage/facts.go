package storage

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// FactsOf returns the facts about a removed volume. dirs is nil if the broker has not answered.
func FactsOf(c *snapshot.Cluster, n *snapshot.Node, v *inventory.Volume, dirs []kafka.LogDir, canCordon bool) Facts {
	f := Facts{
		Broker: n.ID, Volume: v.Name, Metadata: v.Name == n.MetadataVolume, Unprovisioned: v.Condition == inventory.Unprovisioned,
		Emptied: v.Intent == inventory.Emptied, KafkaKnown: c.Kafka != nil, LogDirsKnown: dirs != nil, CanCordon: canCordon,
	}
	f.Mounted = v.Mounted || f.Unprovisioned && v.LastPVC != "" // if it were deleted between two Pods, it would count as Missing
	if !f.KafkaKnown || !f.LogDirsKnown {
		return f
	}
	elsewhere := sets.New[kafka.TopicPartition]()
	for _, dir := range dirs {
		if dir.Path == cluster.LogDir(v.Name) {
			f.LogDir, f.Replicas, f.Cordoned = true, dir.Replicas, dir.Cordoned
			if dir.Err != nil {
				f.Failed = dir.Err.Error()
			}
		} else if dir.Err == nil {
			elsewhere.Insert(dir.Partitions...)
		}
	}
	for p := range c.PartitionsOn(n.ID) {
		if !elsewhere.Has(kafka.TopicPartition{Topic: p.Topic, Partition: p.Partition}) {
			f.Missing++
		}
	}
	return f
}
