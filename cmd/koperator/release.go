package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

func releaseCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:     "release",
		Example: "  kubectl koperator release -n kafka",
		Short:   "Remove Koperator's finalizers after uninstalling it",
		Long: `Remove Koperator's finalizers after uninstalling it.

Without the operator, finalizers block the deletion of its resources and their namespaces.
The command covers all namespaces unless you specify one. Kafka keeps running.
Deleting a KafkaUser without the operator does not revoke its access to Kafka.`,
		Args: cobra.NoArgs,
	}
	force := command.Flags().Bool("force", false, "Proceed even if Koperator is still installed")
	command.RunE = func(command *cobra.Command, _ []string) error {
		c, err := k.connect()
		if err != nil {
			return err
		}
		if !*force {
			if err := c.checkUninstalled(command.Context()); err != nil {
				return fmt.Errorf("%w. Nothing was changed; --force releases anyway, and --namespace limits that to one namespace", err)
			}
		}
		c.namespace = *k.Namespace // not that of the context
		return c.release(command.Context(), command.OutOrStdout())
	}
	return command
}

// checkUninstalled protects deletions that a Koperator would finish, even if it is merely down.
func (c *connection) checkUninstalled(ctx context.Context) error {
	deployments := &appsv1.DeploymentList{}
	if err := c.List(ctx, deployments, operatorLabels); err != nil {
		return fmt.Errorf("checking that Koperator is uninstalled: %w", err)
	}
	for _, deployment := range deployments.Items {
		if deployment.DeletionTimestamp.IsZero() {
			return fmt.Errorf("%s is still installed in namespace %s", deployment.Name, deployment.Namespace)
		}
	}
	return nil
}

// release removes Koperator's finalizers, and leaves those of others.
func (c *connection) release(ctx context.Context, out io.Writer) error {
	var failures []error
	for _, kind := range []string{"KafkaTopic", "KafkaUser", "KafkaConnectorSet", "CruiseControlOperation", "KafkaRestore", "KafkaCluster"} {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(v1beta1.GroupVersion.WithKind(kind + "List"))
		// A deleted CRD remains only while finalizers block its objects.
		if err := c.List(ctx, list, client.InNamespace(c.namespace)); client.IgnoreNotFound(err) != nil && !apimeta.IsNoMatchError(err) {
			failures = append(failures, fmt.Errorf("listing %ss: %w", kind, err))
		}
		for _, obj := range list.Items {
			obj.SetGroupVersionKind(v1beta1.GroupVersion.WithKind(kind))
			failures = append(failures, c.releaseObject(ctx, &obj, out))
		}
	}
	return errors.Join(failures...)
}

func (c *connection) releaseObject(ctx context.Context, obj *metav1.PartialObjectMetadata, out io.Writer) error {
	before := obj.DeepCopy()
	others := slices.DeleteFunc(slices.Clone(obj.GetFinalizers()), func(name string) bool { return strings.HasPrefix(name, v1beta1.GroupVersion.Group+"/") })
	if len(others) == len(obj.GetFinalizers()) {
		return nil
	}
	obj.SetFinalizers(others)
	if err := c.Patch(ctx, obj, reconcile.UnlessChanged(before)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("releasing %s in namespace %s: %w", obj.GetName(), obj.GetNamespace(), err)
	}
	_, err := fmt.Fprintf(out, "%s %s/%s no longer waits for Koperator\n", before.Kind, before.Namespace, before.Name)
	return err
}
