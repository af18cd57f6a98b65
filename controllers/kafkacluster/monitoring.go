package kafkacluster

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/controllers/kafkacluster/internal/report"
	"koperator.dev/koperator/internal/jmxexporter"
)

// +kubebuilder:rbac:groups=monitoring.coreos.com,roleName=koperator-broker-manager-secrets,resources=podmonitors;prometheusrules,verbs=create;patch;delete

// applyPodMonitor tells the Prometheus operator about the cluster, if it is installed. A failure does not affect Kafka, and is a warning.
func (s *change) applyPodMonitor(ctx context.Context) error {
	kc, secrets := s.snap.Resource, s.secrets()
	if !secrets.UsesExporter() {
		return nil
	}
	s.applyMonitoring(ctx, jmxexporter.PodMonitor(kc))
	if kc.Spec.Metrics != nil && kc.Spec.Metrics.Rules != nil {
		s.api.Again(certificates.SourceInterval)
	}
	exporter := secrets.Store.Exporter()
	if exporter == nil {
		return nil
	}
	for _, warning := range exporter.Warnings {
		s.results.Warnings = append(s.results.Warnings, "spec.metrics.rules: "+warning)
	}
	for _, note := range exporter.Notes {
		s.results.Warnings = append(s.results.Warnings, report.NotePrefix+"spec.metrics.rules: "+note)
	}
	if exporter.OmittedUsers != "" {
		s.results.Warnings = append(s.results.Warnings, report.NotePrefix+exporter.OmittedUsers)
	}
	// A cluster that has had no recording rules may have a user's PrometheusRule of that name.
	rule := jmxexporter.PrometheusRule(kc, exporter.RecordingRules)
	if _, wasApplied := s.memory.verified[rule.GetKind()]; wasApplied || exporter.RecordingRules != nil {
		s.applyMonitoring(ctx, rule)
	}
	return nil
}

// applyMonitoring deletes an object that has no spec.
func (s *change) applyMonitoring(ctx context.Context, o *unstructured.Unstructured) {
	kind, content := o.GetKind(), fmt.Sprint(o.GetLabels(), o.Object["spec"])
	if s.memory.verified.Has(kind, content, s.snap.Now) {
		return
	}
	var err error
	if o.Object["spec"] == nil {
		err = s.api.Client.Delete(ctx, o)
	} else {
		err = s.api.Applier.Unstructured(ctx, o)
	}
	if client.IgnoreNotFound(err) != nil && !meta.IsNoMatchError(err) {
		s.results.Warnings = append(s.results.Warnings, "spec.metrics: "+err.Error())
		return
	}
	s.memory.verified.Set(kind, content, s.snap.Now)
}
