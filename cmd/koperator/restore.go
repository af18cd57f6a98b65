package main

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/backupclient"
)

type restoreOptions struct {
	backupSource
	topics, exclude               []string
	time, into                    string
	dryRun, yes, release, abandon bool
}

func restoreCommand(k *kubernetes) *cobra.Command {
	var o restoreOptions
	command := &cobra.Command{
		Use:   "restore CLUSTER",
		Short: "Restore a backup into an empty cluster, or topics into a running cluster",
		Long: `Restore a backup into an empty cluster, or topics into a running cluster.

The command shows its plan first. A whole cluster stops once, its records keep their offsets, and
its groups continue where they were. Single topics get new offsets, and their groups resume at the
same record. Records that exist are never overwritten.

The command creates a KafkaRestore, which continues if the command is interrupted. Run the command
again to follow it. See docs/restore.md.`,
		Example: `  kubectl koperator restore orders --from s3://kafka-backups/orders --secret backup-s3 -n kafka
  kubectl koperator restore orders --backup orders --topic payments --topic refunds -n kafka
  kubectl koperator restore orders --release-retention -n kafka`,
		Args: cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error { return o.run(command, k, args[0]) },
	}
	o.addFlags(command)
	f := command.Flags()
	f.StringVar(&o.backup, "backup", "", "The KafkaBackup to restore from, in the cluster's namespace")
	f.StringVar(&o.time, "time", "", "Restore the last checkpoint at or before this time, such as 2027-03-01T14:05:00Z. Defaults to the latest, and for a deleted topic to the last that has it")
	f.StringArrayVar(&o.topics, "topic", nil, "Restore only this topic and the positions of its groups. Can be repeated")
	f.StringVar(&o.into, "into", "", "Name of the new or empty topic that --topic is restored into. Defaults to the same name")
	f.StringSliceVar(&o.exclude, "exclude-topic", nil, "Restore the cluster without this topic, for example because its copy is damaged. Can be repeated")
	f.BoolVar(&o.release, "release-retention", false, "Let retention apply to the restored topics again")
	f.BoolVar(&o.abandon, "abandon", false, "Give up an unfinished restore, and admit clients again")
	f.BoolVar(&o.dryRun, "dry-run", false, "Only show the plan. A temporary Pod reads the backup")
	f.BoolVarP(&o.yes, "yes", "y", false, "Skip the confirmation prompt")
	command.MarkFlagsMutuallyExclusive("topic", "exclude-topic")
	for _, other := range []string{"backup", "from", "time", "topic", "exclude-topic"} {
		command.MarkFlagsMutuallyExclusive("release-retention", "abandon", other)
	}
	return command
}

func (o *restoreOptions) run(command *cobra.Command, k *kubernetes, name string) error {
	// An unset shell variable must not turn one topic into the whole cluster, or a time into the latest.
	if err := refuseEmpty(command, "time", "topic", "into"); err != nil {
		return err
	}
	if len(o.topics) > 0 { // unlike a slice flag, this keeps an empty name, so that it is refused
		o.topics = strings.Split(strings.Join(o.topics, ","), ",")
	}
	at, err := backupclient.ParseTime(o.time)
	if err := errors.Join(err, backupclient.CheckTopics(o.topics, o.into)); err != nil {
		return err
	}
	c, err := k.connect()
	if err != nil {
		return err
	}
	ctx := command.Context()
	r := backupclient.Restore{Client: c.Client, Clock: c.clock, Cluster: c.key(name), IsUnattended: o.yes}
	r.Runner, err = o.runner(command)
	if err != nil {
		return err
	}
	r.DryRun = o.dryRun
	r.Confirm = func() bool { return o.yes || confirm(ctx, command.InOrStdin(), r.Log) }
	if err := c.checkPermissions(ctx, restorePermissions(c.namespace)); err != nil {
		return err
	}
	switch {
	case o.release:
		return r.ReleaseRetention(ctx)
	case o.abandon:
		return r.Abandon(ctx)
	}
	backup, err := o.locate(ctx, c)
	if err != nil {
		return err
	}
	return r.Restore(ctx, o.spec(backup.Destination, at))
}

func (o *restoreOptions) spec(destination v1beta1.BackupDestination, at time.Time) v1beta1.KafkaRestoreSpec {
	spec := v1beta1.KafkaRestoreSpec{
		From: v1beta1.RestoreSource{BackupName: o.backup}, Into: v1beta1.RestoredTopic(o.into), Image: o.image,
	}
	for _, topic := range sets.List(sets.New(o.topics...)) {
		spec.Topics = append(spec.Topics, v1beta1.RestoredTopic(topic))
	}
	if len(spec.Topics) == 1 {
		spec.Topic = spec.Topics[0]
		spec.Topics = nil
	}
	if o.backup == "" {
		spec.From.Destination = &destination
	}
	if !at.IsZero() {
		spec.Time = at.UTC().Format(time.RFC3339Nano)
	}
	for _, topic := range sets.List(sets.New(o.exclude...)) {
		spec.ExcludeTopics = append(spec.ExcludeTopics, v1beta1.RestoredTopic(topic))
	}
	return spec
}

func restorePermissions(namespace string) []authorizationv1.ResourceAttributes {
	type on = authorizationv1.ResourceAttributes
	return slices.Concat(
		withVerbs("get patch", on{Namespace: namespace, Group: v1beta1.GroupVersion.Group, Resource: "kafkaclusters"}),
		withVerbs("get list create patch delete", on{Namespace: namespace, Group: v1beta1.GroupVersion.Group, Resource: "kafkarestores"}),
	)
}
