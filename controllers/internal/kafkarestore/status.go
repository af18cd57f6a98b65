package kafkarestore

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/restores"
	"koperator.dev/koperator/internal/gauges"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/semantic"
)

var (
	table gauges.Table

	blockedMetric = table.Gauge("koperator_restore_blocked",
		"1 while a KafkaRestore has failed or needs help, and 0 otherwise. name is that of its KafkaCluster.", "namespace", "name", "restore")
)

func init() { metrics.Registry.MustRegister(&table) }

func (s *scope) setMetrics() {
	var series gauges.Series
	for _, r := range s.restores {
		blocked := 0.0
		if meta.IsStatusConditionFalse(r.Status.Conditions, v1beta1.ConditionReady) {
			blocked = 1
		}
		series.Add(blockedMetric, blocked, r.Name)
	}
	table.Set(s.name, series)
}

// reportAll gives every unfinished restore the same problem.
func (s *scope) reportAll(ctx context.Context, reason, message string) (err error) {
	for i := range s.restores {
		r := &s.restores[i]
		if restores.HasEnded(r) {
			continue
		}
		state := restores.State{}
		if !r.Status.Phase.IsFinal() {
			state.Phase = r.Status.Phase
		}
		err = errors.Join(err, s.report(ctx, r, state.Blocked(reason, message)))
	}
	return err
}

func (s *scope) report(ctx context.Context, r *v1beta1.KafkaRestore, state restores.State) error {
	var checked string
	if s.isChecked[r.Name] {
		checked = s.incarnation
	}
	changed := r.DeepCopy()
	changed.Status = restores.Status(r, state, checked, s.now)
	if semantic.Equal(changed.Status, r.Status) {
		return nil
	}
	if err := s.Client.Status().Patch(ctx, changed, client.MergeFromWithOptions(r, client.MergeFromWithOptimisticLock{}), fieldOwner); err != nil {
		return fmt.Errorf("writing the status of KafkaRestore %s: %w", r.Name, err)
	}
	if reconcile.IsNewReason(r.Status.Conditions, v1beta1.ConditionReady, state.Reason) {
		s.pace.Changed(s.now)
	}
	for _, condition := range changed.Status.Conditions {
		reconcile.Events{Recorder: s.Recorder, Regarding: r}.Announce(r.Status.Conditions, condition, reconcile.EventPolicy{})
	}
	*r = *changed
	return nil
}
