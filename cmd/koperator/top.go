package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/top"
	"koperator.dev/koperator/internal/usage"
)

const (
	sampleInterval = 5 * time.Second
	// ownersAge spares the API server from listing all KafkaTopics for each sample.
	ownersAge = time.Minute
)

func topCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:     "top CLUSTER",
		Example: "  kubectl koperator top orders --limit 5 -n kafka",
		Short:   "Show the namespaces, topics and users that write, read and store the most",
		Long: `Show the namespaces, topics and users that write, read and store the most, and who is throttled.

It measures for five seconds, and needs no Prometheus. STORED counts all replicas. The rates of
users need spec.metrics.users, and READ for topics needs spec.metrics.topics.`,
	}
	var options top.Options
	command.Flags().StringVar(&options.Order, "sort-by", top.Orders[0], "Column to sort by: "+strings.Join(top.Orders, ", "))
	command.Flags().IntVar(&options.Limit, "limit", 10, "Rows in each table, or 0 for all")
	watch := command.Flags().BoolP("watch", "w", false, "Measure again every five seconds")
	k.onTarget(command, func(ctx context.Context, t *target) error {
		if options.Order = strings.ToLower(options.Order); !slices.Contains(top.Orders, options.Order) {
			return fmt.Errorf("--sort-by must be one of %s", strings.Join(top.Orders, ", "))
		}
		if options.Limit < 0 {
			return errors.New("--limit must be 0 or more")
		}
		admin, err := t.kafkaOf(ctx, t.kc)
		if err != nil {
			return err
		}
		m := &monitor{target: t, admin: admin, options: options, sampler: top.Sampler{Secrets: t, Dialer: t.forwarder, Clock: t.clock}}
		ticker := clock.RealClock{}.NewTicker(sampleInterval)
		defer ticker.Stop()
		return m.run(ctx, *watch, ticker.C())
	})
	command.Args = cobra.ExactArgs(1)
	return command
}

// monitor keeps what one sample leaves for the next.
type monitor struct {
	*target
	admin   kafka.Admin
	options top.Options
	sampler top.Sampler

	owners    *usage.Owners
	ownersAt  time.Time
	ownersErr error
}

// run shows every sample but the first. A watch survives an outage.
func (m *monitor) run(ctx context.Context, isWatch bool, ticks <-chan time.Time) error {
	if _, err := m.measure(ctx); err != nil {
		return err
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticks:
		}
		report, err := m.measure(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case !isWatch && err != nil:
			return err
		case !isWatch:
			return printReport(m.out, report)
		case err != nil:
			report = top.Report{Notes: []string{"Cannot measure: " + err.Error()}}
		}
		startFrame(m.out, m.clock.Now())
		if err := printReport(m.out, report); err != nil {
			return err
		}
	}
}

func (m *monitor) measure(ctx context.Context) (top.Report, error) {
	kc, err := reconcile.ReadCluster(ctx, m, client.ObjectKeyFromObject(m.kc))
	if err != nil {
		return top.Report{}, err
	}
	m.kc = kc
	var listing sync.WaitGroup
	defer listing.Wait()
	listing.Go(func() { m.readOwners(ctx) })
	described, err := m.admin.Describe(ctx)
	if err != nil {
		return top.Report{}, err
	}
	sample, dirs, err := m.sampler.Sample(ctx, kc, m.admin, &described)
	if len(dirs) == 0 {
		return top.Report{}, cmp.Or(err, errors.New("no broker is running"))
	}
	sample.Err = cmp.Or(err, sample.Err)
	listing.Wait()
	report := top.ReportOn(kc, m.owners, sample, m.options)
	if m.ownersErr != nil {
		report.Notes = append(report.Notes, "The names of namespaces and users need their KafkaTopics and KafkaUsers: "+m.ownersErr.Error())
	}
	return report, nil
}

func (m *monitor) readOwners(ctx context.Context) {
	if m.owners == nil || m.clock.Since(m.ownersAt) >= ownersAge {
		m.owners, m.ownersErr = reconcile.OwnersOf(ctx, m, m.kc)
		m.ownersAt = m.clock.Now()
	}
}

// startFrame clears a terminal.
func startFrame(out io.Writer, now time.Time) {
	if isTerminal(out) {
		fmt.Fprint(out, "\x1b[H\x1b[J")
	}
	fmt.Fprintln(out, now.Format(time.TimeOnly))
}

func printReport(out io.Writer, report top.Report) error {
	var text strings.Builder
	for _, table := range report.Tables {
		columns := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
		for _, row := range slices.Concat([][]string{table.Header}, table.Rows) {
			fmt.Fprintln(columns, strings.Join(row, "\t"))
		}
		if err := columns.Flush(); err != nil {
			return err
		}
		if table.Omitted > 0 {
			fmt.Fprintf(&text, "and %d more\n", table.Omitted)
		}
		text.WriteString("\n")
	}
	text.WriteString(strings.Join(report.Notes, "\n"))
	for line := range strings.Lines(text.String()) {
		if _, err := fmt.Fprintln(out, printable(strings.TrimRight(line, " \n"))); err != nil {
			return err
		}
	}
	return nil
}
