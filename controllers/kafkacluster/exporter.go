package kafkacluster

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/internal/reconcile"
)

// usesExporter tells whether a node runs the JMX exporter, or will. After spec.metrics is removed, a node has it until its restart.
func (s *scope) usesExporter() bool {
	if s.cluster.Spec.Metrics != nil {
		return true
	}
	var configs reconcile.Versions
	for _, m := range s.members {
		configs.Add(m.config)
	}
	return s.memory.exports.Of(configs.String(), func() bool {
		return slices.ContainsFunc(s.members, func(m *member) bool { return m.config != nil && desired.HasExporter(m.config.Data) })
	})
}

// prepareExporter writes the Secret of the JMX exporter. Nodes do not start without it.
func (s *scope) prepareExporter(ctx context.Context) error {
	if !s.usesExporter() {
		return nil
	}
	name, hash := jmxexporter.SecretName(s.cluster.Name), fmt.Sprint(s.cluster.Spec.Metrics)
	isAwaited := slices.ContainsFunc(s.members, func(m *member) bool { return m.wantsPod() && !m.notes.isReady })
	if isAwaited {
		s.Again(lookAgain)
	}
	if s.doubt(name, !isAwaited); s.memory.isVerified(name, hash, s.now) {
		return nil
	}
	if err := s.writeExporterSecret(ctx, name); err != nil {
		return err
	}
	s.memory.verify(name, hash, s.now)
	return nil
}

func (s *scope) writeExporterSecret(ctx context.Context, name string) error {
	now, err := s.ServerClock.At(s.now)
	if err != nil {
		return err
	}
	existing, err := s.secret(ctx, name)
	if err != nil {
		return err
	}
	var data map[string][]byte
	if existing != nil {
		data = existing.Data
	}
	if data, err = jmxexporter.SecretData(s.cluster, data, now, rand.Reader); err != nil {
		return err
	}
	return s.applySecret(ctx, desired.ExporterSecret(s.cluster, data), existing)
}

// +kubebuilder:rbac:groups=monitoring.coreos.com,roleName=koperator-broker-manager-secrets,resources=podmonitors,verbs=create;patch;delete

// applyPodMonitor tells the Prometheus operator about the cluster, if it is installed. A failure is a warning, because Kafka is not
// affected.
func (s *scope) applyPodMonitor(ctx context.Context) error {
	const what = "PodMonitor"
	hash := fmt.Sprint(s.cluster.Spec.Metrics)
	if !s.usesExporter() || s.memory.isVerified(what, hash, s.now) {
		return nil
	}
	var err error
	if monitor := jmxexporter.PodMonitor(s.cluster); s.cluster.Spec.Metrics == nil {
		err = s.Client.Delete(ctx, monitor)
	} else {
		err = s.shared.apply.Unstructured(ctx, monitor)
	}
	if client.IgnoreNotFound(err) == nil || meta.IsNoMatchError(err) {
		s.memory.verify(what, hash, s.now)
	} else {
		s.warnings = append(s.warnings, "spec.metrics: "+err.Error())
	}
	return nil
}
