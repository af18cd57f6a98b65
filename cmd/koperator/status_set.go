package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// readSets returns nothing for a user who may read only clusters, or for an older Koperator.
func (c *connection) readSets(ctx context.Context) (views []view, _ error) {
	list := &v1beta1.KafkaConnectorSetList{}
	err := c.List(ctx, list, client.InNamespace(c.namespace))
	if apierrors.IsForbidden(err) || meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading KafkaConnectorSets: %w", err)
	}
	for i := range list.Items {
		views = append(views, c.viewOfSet(ctx, &list.Items[i]))
	}
	return views, nil
}

func (c *connection) viewOfSet(ctx context.Context, set *v1beta1.KafkaConnectorSet) view {
	pods := &corev1.PodList{}
	err := c.List(ctx, pods, objectsOf(set)...)
	status := statusOfSet(set, pods.Items)
	if err != nil {
		status.add("not shown: %v", err)
	}
	return func(time.Time) tree { return status }
}

// statusOfSet has a line for each connector, and for each worker with a problem.
func statusOfSet(set *v1beta1.KafkaConnectorSet, pods []corev1.Pod) tree {
	state, _, _ := strings.Cut(readiness(set.Status.Conditions, set.Generation), ":") // the message has its own line
	root := tree{text: fmt.Sprintf("%s: Kafka Connect %s, %s", set.Name, set.Spec.Version, state)}
	if ready := readyOfSet(set); ready.Message != "" {
		root.add("%s", strings.TrimPrefix(ready.Reason+": "+ready.Message, v1beta1.ConditionReady+": "))
	}
	workers := root.add("workers: %s ready", outOf(set.Status.ReadyWorkers))
	for _, pod := range pods {
		if problem := podProblem(&pod); problem != "" {
			workers.add("Pod %s: %s", pod.Name, problem)
		}
	}
	connectors := root.add("connectors: %s ready", outOf(set.Status.ReadyConnectors))
	for _, c := range set.Status.Connectors {
		connectors.below = append(connectors.below, statusOfConnector(c))
	}
	return root
}

func statusOfConnector(c v1beta1.ConnectorStatus) tree {
	line := tree{text: c.Name + ": " + c.Reason}
	if c.Tasks != "" {
		line.text += fmt.Sprintf(", %s tasks running", outOf(c.Tasks))
	}
	if c.Message != "" {
		line.add("%s", c.Message)
	}
	if c.Restarts > 0 {
		line.add("automatic restarts: %d", c.Restarts)
	}
	return line
}

// outOf spells out a count such as 1/2.
func outOf(count string) string { return strings.Replace(cmp.Or(count, "none"), "/", " of ", 1) }

// readyOfSet returns the condition Ready, or an empty one if it only repeats a connector's message.
func readyOfSet(set *v1beta1.KafkaConnectorSet) metav1.Condition {
	ready := cmp.Or(meta.FindStatusCondition(set.Status.Conditions, v1beta1.ConditionReady), &metav1.Condition{})
	for _, c := range set.Status.Connectors {
		if strings.HasPrefix(ready.Message, c.Name+": ") {
			return metav1.Condition{}
		}
	}
	return *ready
}
