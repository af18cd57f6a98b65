package main

import (
	"context"
	_ "embed"
	"os"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

//go:embed deny.yaml
var denyPolicies string

// denyByDefault denies all connections that no NetworkPolicy allows, for the first run in a namespace of the demo's own.
func (d *demo) denyByDefault(ctx context.Context) error {
	if owner, err := d.ownerOf(ctx, namespace); owner != us {
		return err
	}
	if _, err := d.cluster(ctx); err == nil || client.IgnoreNotFound(err) != nil {
		return err
	}
	if _, err := d.kubectl(ctx, denyPolicies, "apply", "--namespace", namespace, "-f", "-"); err != nil {
		return err
	}
	d.denies = true
	say("namespace %s denies connections by default, in both directions", namespace)
	return nil
}

// allowByDefault lets people connect with Pods of their own after the demo, also after one that has failed.
func (d *demo) allowByDefault(ctx context.Context) error {
	if owner, err := d.ownerOf(ctx, namespace); owner != us {
		return err
	}
	_, err := d.kubectl(ctx, denyPolicies, "delete", "--ignore-not-found", "--namespace", namespace, "-f", "-")
	return err
}

// restartControllers shows that the quorum survives under these policies. A connection from before them would prove nothing.
func (d *demo) restartControllers(ctx context.Context) error {
	if !d.denies {
		return nil
	}
	heading("Restarting the controllers")
	begin := time.Now()
	controllers := client.MatchingLabels{v1beta1.LabelCluster: clusterName, v1beta1.LabelController: "true"}
	if _, err := d.kubectl(ctx, "", "annotate", "pods", "--namespace", namespace, "--selector",
		labels.Set(controllers).String(), v1beta1.AnnotationRestart+"=demo"); err != nil {
		return err
	}
	say("requested a restart of all controllers, with the annotation %s on their Pods", v1beta1.AnnotationRestart)
	view := newView(os.Stdout, begin, usualRoll)
	view.showsChangesOnly = true
	err := d.await(ctx, "the controllers to restart", func(kc *v1beta1.KafkaCluster) (string, bool) {
		view.show(kc, time.Now())
		pods := &corev1.PodList{}
		if err := d.kube.List(ctx, pods, client.InNamespace(namespace), controllers); err != nil {
			return err.Error(), false
		}
		isPending := func(pod corev1.Pod) bool { return pod.Annotations[v1beta1.AnnotationRestart] != "" }
		return explain(kc), isReady(kc) && kc.Status.Disruption == nil && !slices.ContainsFunc(pods.Items, isPending)
	})
	view.end()
	if err == nil {
		say("the controllers restarted one at a time, %s", seconds(time.Since(begin)))
	}
	return err
}
