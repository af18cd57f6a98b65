package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/monitoring"
)

// show prints the cluster as a user sees it, and what to try next.
func (d *demo) show(ctx context.Context) error {
	commands := []string{
		"-n kafka get kc " + clusterName,
		"-n kafka get pods -o wide -L kafka.koperator.dev/controller,kafka.koperator.dev/broker",
		"-n kafka get cco",
	}
	if monitoring.HasImages() {
		commands = append(commands, "-n kafka get ka")
	}
	for _, args := range commands {
		out, err := d.kubectl(ctx, "", strings.Fields(args)...)
		if err != nil {
			return err
		}
		fmt.Printf("$ kubectl %s\n%s\n", args, out)
	}
	fmt.Println(nextSteps())
	return nil
}

// pods are the Pods of the demo with what tells one life of a process from the next.
type pods map[string]string

func (d *demo) snapshot(ctx context.Context) (pods, error) {
	list := &corev1.PodList{}
	if err := d.kube.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels{v1beta1.LabelCluster: clusterName}); err != nil {
		return nil, fmt.Errorf("listing the Pods of the demo: %w", err)
	}
	found := pods{}
	for i := range list.Items {
		pod := &list.Items[i]
		restarts := int32(0)
		for _, status := range pod.Status.ContainerStatuses {
			restarts += status.RestartCount
		}
		found[pod.Name] = fmt.Sprintf("%s, %d restarts", pod.UID, restarts)
	}
	return found, nil
}

// compare tells whether this run has restarted anything that ran before it.
func (d *demo) compare(ctx context.Context, before pods) error {
	after, err := d.snapshot(ctx)
	if err != nil {
		return err
	}
	var changed []string
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if before[name] != after[name] {
			changed = append(changed, name)
		}
	}
	took := minutes(time.Since(d.begin))
	switch {
	case len(before) == 0:
		fmt.Printf("The demo took %s.\n", took)
	case len(changed) > 0:
		fmt.Printf("The demo took %s. Restarted since the last one: %s\n", took, strings.Join(changed, ", "))
	default:
		fmt.Printf("The demo took %s. None of the %d Pods was restarted.\n", took, len(before))
	}
	return nil
}
