package restore

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"

	"koperator.dev/koperator/internal/backup/kafkaclient"
	"koperator.dev/koperator/internal/backup/targetplan"
)

// Finish checks the restarted cluster's logs against the checkpoint, and restores everything that is not in them.
func (r *Restore) Finish(ctx context.Context) error {
	if err := r.await(ctx, patience, func() error { return r.checkLogs(ctx) }); err != nil {
		return err
	}
	if err := r.restoreGroups(ctx, targetplan.PositionsOf(r.Checkpoint, r.Restore)); err != nil {
		return err
	}
	existing, err := r.Kafka.Quotas(ctx)
	if err != nil {
		return err
	}
	if err := r.Kafka.SetQuotas(ctx, targetplan.Quotas(r.Checkpoint, existing)); err != nil {
		return err
	}
	newest, err := r.Newest(ctx)
	if err != nil {
		return fmt.Errorf("looking for later Deny ACLs: %w", err)
	}
	return r.Kafka.CreateACLs(ctx, targetplan.ACLs(r.Checkpoint, newest))
}

// checkLogs also hides records that were deleted from the middle of a first batch.
func (r *Restore) checkLogs(ctx context.Context) error {
	m, err := r.readLogs(ctx)
	if err != nil {
		return err
	}
	restored := map[string]kafkaclient.Topic{}
	for _, t := range m.Topics {
		restored[t.Name] = t
	}
	var starts kadm.Offsets
	for _, t := range r.Checkpoint.Topics {
		got := restored[t.Name]
		if len(got.Partitions) < len(t.Partitions) {
			return fmt.Errorf("topic %s has %d partitions instead of %d", t.Name, len(got.Partitions), len(t.Partitions))
		}
		for i, want := range t.Partitions {
			if placed := got.Placement[i]; len(placed.ISR) < len(placed.Replicas) {
				return fmt.Errorf("%s-%d has %d of %d replicas in sync", t.Name, i, len(placed.ISR), len(placed.Replicas))
			}
			if end := got.Partitions[i].End; end < want.End {
				return fmt.Errorf("%s-%d ends at offset %d instead of %d", t.Name, i, end, want.End)
			}
			if got.Partitions[i].Start < want.Start && got.Deletes() {
				starts.AddOffset(t.Name, int32(i), want.Start, -1)
			}
		}
	}
	if len(starts) == 0 {
		return nil
	}
	responses, err := r.Kafka.Admin.DeleteRecords(ctx, starts)
	return errors.Join(err, responses.Error())
}
