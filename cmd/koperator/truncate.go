package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/records"
)

var errDeclined = errors.New("nothing was changed: answer y, or add --yes")

func truncateCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "truncate TOPIC",
		Short: "Delete the records of a topic",
		Long: `Delete the records of a topic, after asking. The topic and its settings stay, and so do records
that are written after the question. A KafkaUser needs the operation Delete on the topic.`,
		Example: `  kubectl koperator truncate pay.orders
  kubectl koperator truncate pay.orders --before 2027-03-01`,
		Args: cobra.ExactArgs(1),
	}
	before := command.Flags().String("before", "", "Keep the records from this time on, such as 2d, 09:00 or 2027-03-01T09:00:00Z")
	partition := partitionFlag(command, "Delete only in this partition")
	yes := command.Flags().BoolP("yes", "y", false, "Skip the confirmation prompt")
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) (err error) {
		var at time.Time
		if command.Flags().Changed("before") {
			if at, err = records.ParseTime(*before, l.clock.Now()); err != nil {
				return fmt.Errorf("--before: %w", err)
			}
		}
		topic, err := l.openTopic(ctx, access.Truncate.On(args[0]), *partition)
		if err != nil {
			return err
		}
		return l.truncate(ctx, topic, at, *yes)
	})
}

// truncate deletes everything if before is zero.
func (l *login) truncate(ctx context.Context, topic *records.Topic, before time.Time, isConfirmed bool) error {
	spans, err := topic.Stored(ctx)
	if err != nil {
		return err
	}
	stored, which := spans.Count(), ""
	if !before.IsZero() {
		which = ", those before " + before.Format(time.RFC3339)
		firstKept, err := topic.At(ctx, before)
		if err != nil {
			return err
		}
		for partition, span := range spans {
			spans[partition] = records.Span{From: span.From, To: min(span.To, firstKept[partition])}
		}
	}
	if spans.Count() == 0 {
		_, err := fmt.Fprintf(l.out, "%s has no such records.\n", topic.Topic)
		return err
	}
	fmt.Fprintf(l.out, "This permanently deletes %d of the %d records of %s in cluster %s%s.\n", spans.Count(), stored, topic.Topic, l.cluster(), which)
	if !isConfirmed && !confirm(ctx, l.in, l.out) {
		return errDeclined
	}
	if err := topic.Delete(ctx, spans); err != nil {
		return err
	}
	_, err = fmt.Fprintf(l.out, "Deleted %d records.\n", spans.Count())
	return err
}
