package kafkacluster

import (
	"context"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/internal/cluster"
)

// keepPlugin corrects the annotation in memory, because the first pass after an upgrade must already render the brokers as they are.
func (p *pass) keepPlugin() {
	kc := p.api.Cluster
	kept := inventory.KeptPlugin(kc, p.objects)
	p.isKeptPluginStale = kc.Annotations[cluster.AnnotationKeptPlugin] != kept
	if p.isKeptPluginStale {
		p.api.Cluster = cluster.WithKeptPlugin(kc, kept)
	}
}

// recordKeptPlugin tells cruisecontrol-manager whether the brokers still report their load.
func (s *repair) recordKeptPlugin(ctx context.Context) error {
	if !s.isKeptPluginStale {
		return nil
	}
	kc := s.api.Cluster
	return s.api.Annotate(ctx, kc, cluster.AnnotationKeptPlugin, kc.Annotations[cluster.AnnotationKeptPlugin])
}
