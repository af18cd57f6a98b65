package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/cluster"
)

// overridesTimeout keeps a preview quick while Kafka is down.
const overridesTimeout = 20 * time.Second

// isConfigChanged reports whether an existing node gets a new value for a Kafka property.
func isConfigChanged(before, after *v1beta1.KafkaCluster) bool {
	return slices.ContainsFunc(cluster.Nodes(after), func(n cluster.Node) bool {
		old, err := cluster.NodeOf(before, n.ID)
		return err == nil && len(n.Config) > 0 && !slices.Equal(old.Config, n.Config)
	})
}

// overrides warns of the values in Kafka that would override a spec. A user who may not ask Kafka still gets the rest of the preview.
func (d *diff) overrides(ctx context.Context, kc *v1beta1.KafkaCluster) []string {
	warnings, err := d.askForOverrides(ctx, kc)
	if err != nil {
		cause, _, _ := strings.Cut(err.Error(), "\n")
		warnings = append(warnings, "could not check whether values that were set with Kafka's tools override the spec: "+cause)
	}
	return warnings
}

func (d *diff) askForOverrides(ctx context.Context, kc *v1beta1.KafkaCluster) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, overridesTimeout)
	defer cancel()
	admin, err := d.allNodesOf(ctx, kc)
	if err != nil {
		return nil, err
	}
	defer admin.Close()
	return kafkacluster.PreviewOverrides(ctx, d, d.clock, kc, admin)
}
