package main

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	lostTopic = "invoices"
	// restoredAnnotation marks a cluster that has seen a restore: another run of the demo changes nothing.
	restoredAnnotation = "koperator.dev/demo-restored"
)

//go:embed backup.yaml
var backupManifests string

// restoreTopic backs a topic up to a PVC, deletes it, and gets it back.
func (d *demo) restoreTopic(ctx context.Context) error {
	kc, err := d.cluster(ctx)
	if err != nil {
		return err
	}
	if kc.Annotations[restoredAnnotation] != "" {
		say("an earlier run already restored a topic")
		return nil
	}
	begin := time.Now()
	if err := d.removeBackup(ctx); err != nil { // that of an interrupted run
		return err
	}
	if err := d.loseAndRestore(ctx); err != nil {
		return err
	}
	say("all %d records are back, %s after the backup began", records, seconds(time.Since(begin)))
	return d.change(ctx, func(kc *v1beta1.KafkaCluster) {
		metav1.SetMetaDataAnnotation(&kc.ObjectMeta, restoredAnnotation, "true")
		metav1.SetMetaDataAnnotation(&kc.ObjectMeta, v1beta1.AnnotationReleaseRetention, "true")
	})
}

func (d *demo) loseAndRestore(ctx context.Context) error {
	var unread map[string]bool
	err := d.withKafka(ctx, func(ctx context.Context, kafka *kgo.Client) (err error) {
		if err := createTopic(ctx, kafka, lostTopic, topicPartitions); err != nil {
			return err
		}
		unread, err = writeDistinct(ctx, kafka, lostTopic)
		return err
	})
	if err != nil {
		return err
	}
	checkpoint, err := d.backUp(ctx)
	if err != nil {
		return err
	}
	say("a KafkaBackup copied the %d records of topic %s to a PVC", records, lostTopic)
	err = d.withKafka(ctx, func(ctx context.Context, kafka *kgo.Client) error {
		_, err := kadm.NewClient(kafka).DeleteTopic(ctx, lostTopic)
		return err
	})
	if err != nil {
		return fmt.Errorf("deleting topic %s: %w", lostTopic, err)
	}
	say("deleted the topic, and created a KafkaRestore for %s", checkpoint)
	if err := d.restore(ctx, checkpoint); err != nil {
		return err
	}
	return d.withKafka(ctx, func(ctx context.Context, kafka *kgo.Client) error { return readAll(ctx, kafka, lostTopic, unread) })
}

// backUp returns the time of the first checkpoint.
func (d *demo) backUp(ctx context.Context) (string, error) {
	if _, err := d.kubectl(ctx, backupManifests, "apply", "--namespace", namespace, "-f", "-"); err != nil {
		return "", err
	}
	backup := &v1beta1.KafkaBackup{}
	err := await(ctx, limit, "the first checkpoint", func(ctx context.Context) (string, bool) {
		if err := d.kube.Get(ctx, clusterKey, backup); err != nil {
			return err.Error(), false
		}
		return readiness(backup.Status.Conditions).Message, backup.Status.RecoverableUntil != nil
	})
	if err != nil {
		return "", err
	}
	return backup.Status.RecoverableUntil.UTC().Format(time.RFC3339), nil
}

func (d *demo) restore(ctx context.Context, checkpoint string) error {
	r := &v1beta1.KafkaRestore{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: lostTopic, Labels: map[string]string{label: "true"}},
		Spec: v1beta1.KafkaRestoreSpec{
			ClusterRef: v1beta1.ClusterReference{Name: clusterName}, From: v1beta1.RestoreSource{BackupName: clusterName}, Topic: lostTopic, Time: checkpoint,
		},
	}
	if err := d.kube.Create(ctx, r); err != nil {
		return fmt.Errorf("creating the KafkaRestore: %w", err)
	}
	var ready metav1.Condition
	err := await(ctx, limit, "the restore", func(ctx context.Context) (string, bool) {
		if err := d.kube.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
			return err.Error(), false
		}
		previous := ready.Reason
		ready = readiness(r.Status.Conditions)
		if ready.Reason != previous {
			say("%s: %s", r.Status.Phase, ready.Message)
		}
		return ready.Message, r.Status.Phase.IsFinal()
	})
	if err == nil && r.Status.Phase != v1beta1.RestoreSucceeded {
		return fmt.Errorf("the restore has failed: %s", ready.Message)
	}
	return err
}

func readiness(conditions []metav1.Condition) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(conditions, v1beta1.ConditionReady), metav1.Condition{})
}

// removeBackup deletes the demo's KafkaRestore, KafkaBackup and their PVC.
func (d *demo) removeBackup(ctx context.Context) error {
	err := d.kube.List(ctx, &v1beta1.KafkaRestoreList{}, client.InNamespace(namespace))
	if meta.IsNoMatchError(err) { // an earlier version has set up the demo
		return nil
	}
	_, err = d.kubectl(ctx, "", "delete", "kafkarestores,kafkabackups,pvc", "--namespace", namespace, "--selector", label+",!"+v1beta1.LabelCluster)
	return err
}
