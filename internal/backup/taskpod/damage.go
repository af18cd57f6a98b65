package taskpod

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
)

// Damage is what a task has failed on.
type Damage struct {
	Namespace   string
	Destination v1beta1.BackupDestination
	// By and Files are those of task.Suspect.
	By    string
	Files []string
}

// Report hands the files to the namespace's KafkaBackups that write to the destination. They then report the damage, and heal it.
func (d Damage) Report(ctx context.Context, c client.Client) error {
	if len(d.Files) == 0 {
		return nil
	}
	list := &v1beta1.KafkaBackupList{}
	if err := c.List(ctx, list, client.InNamespace(d.Namespace)); err != nil {
		return fmt.Errorf("listing KafkaBackups to tell them of the damage: %w", err)
	}
	for i := range list.Items {
		b := &list.Items[i]
		known := task.SuspectsOf(b)
		all := known.With(d.By, d.Files)
		if task.LocationOf(b.Spec.Destination) != task.LocationOf(d.Destination) || slices.Equal(all, known) {
			continue
		}
		patch := client.MergeFrom(b.DeepCopy())
		metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1beta1.AnnotationSuspectFiles, all.String())
		if err := c.Patch(ctx, b, patch, client.FieldOwner(v1beta1.OwnerBroker)); err != nil {
			return fmt.Errorf("telling KafkaBackup %s of the damage: %w", b.Name, err)
		}
	}
	return nil
}
