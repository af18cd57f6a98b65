package brokerconfig

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/reconcile"
)

// tieredTopicsInterval is how often the configuration of all topics is read while tiered storage is being switched off or moved.
const tieredTopicsInterval = 15 * time.Second

// RecordTiering stores on the controllers' PVCs whether topics may have remote records, so that repair knows without asking Kafka.
func (p Pass) RecordTiering(ctx context.Context) (err error) {
	if p.Tiering == nil {
		return nil
	}
	next := inventory.Tiering{EgressPorts: p.RemoteStoragePorts(), Locations: p.RemoteLocations()}
	isSwitchedOff := p.Any(func(n *snapshot.Node) bool { return !desired.WantsTieredStorage(p.Resource, n.Spec) })
	if isSwitchedOff || p.Relocation.LacksConsent() {
		p.API.Again(tieredTopicsInterval)
		if p.Kafka == nil || p.Tiering.Checked && p.Now.Sub(p.Memory.tieringCheckedAt).Abs() < tieredTopicsInterval {
			return nil
		}
		if next.Topics, err = p.tieredTopics(ctx); err != nil {
			return err
		}
		next.Checked, p.Memory.tieringCheckedAt = true, p.Now
		if isSwitchedOff && next.Topics == "" && p.Count(inventory.HasTieredStorage) == 0 {
			return p.API.AnnotateControllers(ctx, p.Cluster, inventory.AnnotationTiering, "")
		}
	}
	text, err := json.Marshal(next)
	if err != nil {
		return err
	}
	return p.API.AnnotateControllers(ctx, p.Cluster, inventory.AnnotationTiering, string(text))
}

// tieredTopics names the first few, for a message.
func (p Pass) tieredTopics(ctx context.Context) (string, error) {
	const named = 3
	topics := sets.New[string]()
	for i := range p.Kafka.Partitions {
		topics.Insert(p.Kafka.Partitions[i].Topic)
	}
	configs, err := p.Admin.TopicConfigs(ctx, sets.List(topics))
	if err != nil {
		return "", err
	}
	tiered := slices.DeleteFunc(sets.List(topics), func(topic string) bool {
		return !strings.EqualFold(strings.TrimSpace(configs[topic]["remote.storage.enable"]), "true")
	})
	return reconcile.List(tiered, named), nil
}
