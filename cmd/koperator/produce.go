package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/records"
)

func produceCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "produce TOPIC [VALUE]",
		Short: "Write records to a topic",
		Long: `Write one record with the given value, or else one for each line of standard input that is not
empty. With --input json, each line is a record as consume -o json prints it. Only its key,
headers and value are used.`,
		Example: `  kubectl koperator produce pay.orders --key k1 '{"amount": 12}'
  kubectl koperator produce pay.orders --header source=test < orders.txt
  echo '{"key": "k1", "value": null}' | kubectl koperator produce pay.accounts --input json`,
		Args: cobra.RangeArgs(1, 2),
	}
	key := command.Flags().StringP("key", "k", "", "Key of the records")
	headers := command.Flags().StringArrayP("header", "H", nil, "Header of the records, as NAME=VALUE")
	partition := partitionFlag(command, "Write to this partition. By default, the key chooses it as in the Java client")
	input := oneOfFlag(command, "input", "i", "Format of each line", "text", formatJSON)
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) error {
		template, err := recordTemplate(command.Flags().Changed("key"), *key, *headers)
		if err != nil {
			return err
		}
		all, err := l.recordsToWrite(args[1:], input.value == formatJSON)
		if err != nil {
			return err
		}
		topic, err := l.openTopic(ctx, access.Produce.On(args[0]), *partition, records.ProducerOptions(*partition)...)
		if err != nil {
			return err
		}
		written, err := topic.Write(ctx, withTemplate(all, template))
		l.reportWritten(args[0], written)
		return err
	})
}

func recordTemplate(hasKey bool, key string, headers []string) (*kgo.Record, error) {
	template := &kgo.Record{}
	if hasKey {
		template.Key = []byte(key)
	}
	for _, header := range headers {
		name, value, isPair := strings.Cut(header, "=")
		if !isPair || name == "" {
			return nil, fmt.Errorf("--header %q is not NAME=VALUE", header)
		}
		template.Headers = append(template.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
	}
	return template, nil
}

func (l *login) recordsToWrite(values []string, isJSON bool) (iter.Seq2[*kgo.Record, error], error) {
	if len(values) > 0 && isJSON {
		return nil, errors.New("--input json is for standard input: remove it to write this value as it is")
	}
	if len(values) > 0 {
		return func(yield func(*kgo.Record, error) bool) { yield(&kgo.Record{Value: []byte(values[0])}, nil) }, nil
	}
	if isTerminal(l.in) {
		l.note("Type one record on each line, and end with Ctrl+D.")
	}
	return records.Lines(l.in, isJSON), nil
}

// withTemplate adds the template's headers, and its key where a record has none.
func withTemplate(all iter.Seq2[*kgo.Record, error], template *kgo.Record) iter.Seq2[*kgo.Record, error] {
	return func(yield func(*kgo.Record, error) bool) {
		for record, err := range all {
			if err == nil {
				record.Headers = append(record.Headers, template.Headers...)
			}
			if err == nil && record.Key == nil {
				record.Key = template.Key
			}
			if !yield(record, err) {
				return
			}
		}
	}
}

func (l *login) reportWritten(topic string, written records.Written) {
	if written.Count == 1 {
		fmt.Fprintf(l.out, "Wrote 1 record to %s, at offset %d of partition %d.\n", topic, written.Last.Offset, written.Last.Partition)
		return
	}
	fmt.Fprintf(l.out, "Wrote %d records to %s.\n", written.Count, topic)
}
