package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/statuspage"
)

// partitionRow is a partition as the command shows it.
type partitionRow struct {
	Topic     string  `json:"topic"`
	Partition int32   `json:"partition"`
	Leader    int32   `json:"leader"`
	Replicas  []int32 `json:"replicas"`
	ISR       []int32 `json:"isr"`
	// Risk is empty if all replicas are in sync.
	Risk string `json:"risk,omitempty"`
	rank int
}

func partitionsCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "partitions [CLUSTER]",
		Short: "Show partitions at risk, and which broker leads what",
		Long: `Show each partition's leader and replicas, those at risk first, and then how many each broker leads.
A partition is at risk if one of its replicas is out of sync.`,
		Example: `  kubectl koperator partitions orders --at-risk -n kafka
  kubectl koperator partitions orders --leader 101 -n kafka
  kubectl koperator partitions --topic pay.orders -o json`,
		Args: cobra.MaximumNArgs(1),
	}
	format := outputFlag(command)
	atRisk := command.Flags().Bool("at-risk", false, "Show only partitions at risk")
	topics := command.Flags().StringSlice("topic", nil, "Show only this topic. Can be repeated")
	leaders := command.Flags().Int32Slice("leader", nil, "Show only what this broker leads. Can be repeated")
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) error {
		if err := l.useCluster(args); err != nil {
			return err
		}
		all, err := l.readPartitions(ctx, *topics)
		if err != nil && len(args) > 0 && l.kc == nil && l.users == nil {
			return fmt.Errorf("%w\nFor a topic, write --topic %s", err, args[0])
		}
		if err != nil {
			return err
		}
		shown := slices.DeleteFunc(slices.Clone(all), func(p partitionRow) bool {
			isSafe := *atRisk && p.Risk == ""
			isLedByOther := len(*leaders) > 0 && !slices.Contains(*leaders, p.Leader)
			return isSafe || isLedByOther
		})
		if format.value == formatJSON {
			return printJSON(l.out, shown)
		}
		return l.printPartitions(shown, all)
	})
}

// readPartitions returns those of all visible topics if none is named.
func (l *login) readPartitions(ctx context.Context, topics []string) ([]partitionRow, error) {
	clients, err := l.clients(ctx)
	if err != nil {
		return nil, err
	}
	var mu sync.Mutex
	byTopic := map[string][]partitionRow{}
	err = eachClient(clients, func(client *kgo.Client) error {
		found, err := partitionsSeenBy(ctx, kadm.NewClient(client))
		mu.Lock()
		defer mu.Unlock()
		maps.Copy(byTopic, found)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("reading partitions: %w", err)
	}
	visible := slices.Collect(maps.Keys(byTopic))
	if len(topics) == 0 {
		topics = visible
	}
	all := []partitionRow{}
	for _, topic := range slices.Compact(slices.Sorted(slices.Values(topics))) {
		if byTopic[topic] == nil {
			return nil, records.NotFound("topic", topic, visible)
		}
		all = append(all, byTopic[topic]...)
	}
	slices.SortStableFunc(all, func(a, b partitionRow) int { return cmp.Compare(a.rank, b.rank) })
	return all, nil
}

func partitionsSeenBy(ctx context.Context, admin *kadm.Client) (map[string][]partitionRow, error) {
	topics, err := admin.ListTopicsWithInternal(ctx)
	if err != nil {
		return nil, err
	}
	var lacking kadm.TopicsSet
	topics.EachPartition(func(p kadm.PartitionDetail) {
		if p.Leader < 0 || len(p.ISR) < len(p.Replicas) {
			lacking.Add(p.Topic, p.Partition)
		}
	})
	minISR, moving := readRiskFactors(ctx, admin, lacking)
	rows := map[string][]partitionRow{}
	for name, topic := range topics {
		for _, p := range topic.Partitions.Sorted() {
			row := partitionRow{Topic: name, Partition: p.Partition, Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR}
			known := kafka.Partition{Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR, MinISR: minISR[name]}
			row.Risk, row.rank = statuspage.RiskOf(known, moving[name][p.Partition].AddingReplicas)
			rows[name] = append(rows[name], row)
		}
	}
	return rows, nil
}

// readRiskFactors ignores errors: a team may not list reassignments, and without these facts a partition still shows as under-replicated.
func readRiskFactors(ctx context.Context, admin *kadm.Client, lacking kadm.TopicsSet) (map[string]int, kadm.ListPartitionReassignmentsResponses) {
	if len(lacking) == 0 {
		return nil, nil
	}
	minISR := map[string]int{}
	configs, _ := admin.DescribeTopicConfigs(ctx, lacking.Topics()...)
	for _, topic := range configs {
		for _, config := range topic.Configs {
			if config.Key == "min.insync.replicas" {
				minISR[topic.Name], _ = strconv.Atoi(config.MaybeValue())
			}
		}
	}
	moving, _ := admin.ListPartitionReassignments(ctx, lacking)
	return minISR, moving
}

func (l *login) printPartitions(shown, all []partitionRow) error {
	var rows [][]string
	for _, p := range shown {
		rows = append(rows, []string{p.Topic, fmt.Sprint(p.Partition), offsetOf(int64(p.Leader)), joinIDs(p.Replicas), joinIDs(p.ISR), p.Risk})
	}
	if len(rows) == 0 {
		fmt.Fprintf(l.out, "None of the %d partitions matches.\n", len(all))
	} else if err := printTable(l.out, "TOPIC PARTITION LEADER REPLICAS ISR RISK", rows); err != nil {
		return err
	}
	leads, holds, lacks := map[int32]int{}, map[int32]int{}, map[int32]int{}
	for _, p := range all {
		leads[p.Leader]++
		for _, id := range p.Replicas {
			holds[id]++
			if p.Leader < 0 || !slices.Contains(p.ISR, id) {
				lacks[id]++
			}
		}
	}
	rows = nil
	for _, id := range slices.Sorted(maps.Keys(holds)) {
		rows = append(rows, []string{fmt.Sprint(id), fmt.Sprint(leads[id]), fmt.Sprint(holds[id]), fmt.Sprint(lacks[id])})
	}
	fmt.Fprintln(l.out)
	return printTable(l.out, "BROKER LEADS REPLICAS OUT-OF-SYNC", rows)
}

func joinIDs(ids []int32) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ",")
}
