package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// previewTimeout keeps a sick cluster from delaying its own relief.
const previewTimeout = 10 * time.Second

// previewStop shows what clients will have left. It is only advice: broker-manager decides, on fresh facts.
func (s *service) previewStop(ctx context.Context) tree {
	shown, stops := tree{text: fmt.Sprintf("stop %s of %s", formatNodes(s.request.Nodes), s.kc.Name)}, cluster.StopsByNode(s.kc)
	if d := s.request.Duration; d != nil {
		shown.text += fmt.Sprint(" for ", d.Duration)
	}
	isGone := func(id int32) bool { return slices.Contains(s.request.Nodes, id) || stops[id] != nil }
	countRunning := func(ids []int32) int {
		return len(slices.DeleteFunc(slices.Clone(ids), func(id int32) bool { return isGone(id) || s.statusOfNode(id).Phase != v1beta1.NodeRunning }))
	}
	brokers, controllers := cluster.Brokers(s.kc), cluster.Controllers(s.kc)
	shown.add("%d of %d brokers and %d of %d controllers stay in service", countRunning(brokers), len(brokers), countRunning(controllers), len(controllers))
	losesQuorum := slices.ContainsFunc(controllers, isGone) && 2*countRunning(controllers) <= len(controllers)
	if losesQuorum {
		shown.add("the quorum would lose its majority: the stop waits until enough other controllers run")
	}
	described, err := s.describeKafka(ctx)
	if err != nil {
		shown.add("could not ask Kafka for the partitions: %v", err)
		return shown
	}
	for _, line := range whatIsLeft(described.Partitions, s.request.Nodes) {
		shown.add("%s", line)
	}
	if d := s.kc.Status.Disruption; d != nil && len(described.Reassignments) > 0 {
		shown.add("%s is moving data, and gives way", d.Holder)
	}
	return shown
}

// describeKafka asks the controllers, because the broker that it would otherwise ask may be the slow one.
func (s *service) describeKafka(ctx context.Context) (kafka.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, previewTimeout)
	defer cancel()
	admin, err := s.allNodesOf(ctx, s.kc)
	if err != nil {
		return kafka.Cluster{}, err
	}
	defer admin.Close()
	return admin.Describe(ctx)
}

// whatIsLeft sorts the partitions that lose an in-sync replica by what remains.
func whatIsLeft(partitions []kafka.Partition, stopped []int32) (lines []string) {
	outcomes := []string{
		"stay writable, and can lose another replica",
		"stay writable, but cannot lose another replica",
		"have no more replicas than min.insync.replicas, and become unavailable: the stop needs --allow-unprotected",
		"would fall below min.insync.replicas: the stop waits for them",
	}
	counts, examples := make([]int, len(outcomes)), make([]string, len(outcomes))
	for _, p := range partitions {
		left := len(slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return slices.Contains(stopped, id) }))
		if left == len(p.ISR) {
			continue
		}
		least := max(p.MinISR, 1)
		outcome := slices.Index([]bool{left > least, left == least, len(p.Replicas) <= least, true}, true)
		if counts[outcome]++; examples[outcome] == "" {
			examples[outcome] = fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		}
	}
	for i, outcome := range outcomes {
		if counts[i] > 0 {
			lines = append(lines, fmt.Sprintf("%d partitions, such as %s, %s", counts[i], examples[i], outcome))
		}
	}
	if lines == nil {
		return []string{"no partition loses an in-sync replica"}
	}
	return lines
}
