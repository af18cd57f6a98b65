package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/records"
)

const formatValue = "value"

type consumption struct {
	last      int
	since     string
	follows   bool
	partition *int32
	format    *oneOf
}

func partitionFlag(command *cobra.Command, usage string) *int32 {
	partition := command.Flags().Int32P("partition", "p", records.AllPartitions, usage)
	command.Flags().Lookup("partition").DefValue = "0" // the help omits it
	return partition
}

// refuseEmpty keeps an unset shell variable from changing what a command means.
func refuseEmpty(command *cobra.Command, names ...string) error {
	for _, name := range names {
		if flag := command.Flags().Lookup(name); flag.Changed && strings.Trim(flag.Value.String(), "[]") == "" {
			return fmt.Errorf("--%s is empty", name)
		}
	}
	return nil
}

func consumeCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "consume TOPIC",
		Short: "Show the records of a topic",
		Long: `Show the records of a topic: by default the last ten. The command joins no group and commits
nothing. It skips aborted transactions, and escapes binary data.`,
		Example: `  kubectl koperator consume pay.orders --last 5
  kubectl koperator consume pay.orders --since 09:00 -o json
  kubectl koperator consume pay.orders --follow`,
		Args: cobra.ExactArgs(1),
	}
	c := &consumption{partition: partitionFlag(command, "Read only this partition")}
	c.format = oneOfFlag(command, "output", "o", "Output format", "text", formatJSON, formatValue)
	command.Flags().IntVar(&c.last, "last", 10, "Show this many of the newest records")
	command.Flags().StringVar(&c.since, "since", "", "Show all records since a time, such as 15m, 09:00 or 2027-03-01T09:00:00Z, or since earliest")
	command.Flags().BoolVarP(&c.follows, "follow", "f", false, "Then wait for new records")
	command.MarkFlagsMutuallyExclusive("last", "since")
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) error {
		if err := refuseEmpty(command, "since"); err != nil {
			return err
		}
		err := c.run(ctx, l, args[0])
		if c.follows && ctx.Err() != nil {
			return nil
		}
		return err
	})
}

func (c *consumption) run(ctx context.Context, l *login, name string) error {
	if c.last < 0 {
		return errors.New("--last must be 0 or more")
	}
	isFromStart := strings.EqualFold(c.since, "earliest")
	isFromTime := c.since != "" && !isFromStart
	since, err := records.ParseTime(c.since, l.clock.Now())
	if isFromTime && err != nil {
		return fmt.Errorf("--since: %w", err)
	}
	topic, err := l.openTopic(ctx, access.Consume.On(name), *c.partition)
	if err != nil {
		return err
	}
	spans, err := topic.Committed(ctx)
	if err != nil {
		return err
	}
	printer := &recordPrinter{out: bufio.NewWriter(l.out), format: c.format.value, isTerminal: isTerminal(l.out)}
	reader := &records.Reader{Topic: topic, Emit: printer.print, Note: l.note}
	var starts map[int32]int64
	switch {
	case isFromTime:
		starts, err = topic.At(ctx, since)
	case !isFromStart:
		starts, err = c.showLast(ctx, reader, spans)
	}
	if err != nil {
		return err
	}
	for partition, span := range spans {
		span.From = max(span.From, starts[partition])
		if c.follows {
			span.To = records.Endless
		}
		spans[partition] = span
	}
	err = reader.Read(ctx, spans)
	if err == nil && printer.count == 0 {
		l.note("No records.")
	}
	return err
}

// showLast returns the offsets that follow.
func (c *consumption) showLast(ctx context.Context, reader *records.Reader, spans records.Spans) (map[int32]int64, error) {
	ends := map[int32]int64{}
	for partition, span := range spans {
		ends[partition] = span.To
	}
	if c.last == 0 {
		return ends, nil
	}
	return ends, reader.Last(ctx, spans, c.last)
}

func (l *login) openTopic(ctx context.Context, need access.Need, partition int32, options ...kgo.Opt) (*records.Topic, error) {
	client, err := l.client(ctx, need, options...)
	if err != nil {
		return nil, err
	}
	return records.Open(ctx, client, need.Name, partition)
}

type recordPrinter struct {
	out        *bufio.Writer
	format     string
	isTerminal bool
	count      int
}

func (p *recordPrinter) print(all []*kgo.Record) error {
	for _, record := range all {
		line, err := p.line(record)
		if err != nil {
			return err
		}
		fmt.Fprintln(p.out, line)
	}
	p.count += len(all)
	return p.out.Flush()
}

// line gives a value's own bytes only to a file or a pipe.
func (p *recordPrinter) line(record *kgo.Record) (string, error) {
	switch {
	case p.format == formatJSON:
		return records.JSON(record)
	case p.format != formatValue:
		return records.Line(record), nil
	case p.isTerminal:
		return records.Show(record.Value), nil
	}
	return string(record.Value), nil
}
