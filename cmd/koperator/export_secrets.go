package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/adopt"
	"koperator.dev/koperator/internal/cluster"
)

func exportSecretsCommand(k *kubernetes) *cobra.Command {
	return &cobra.Command{
		Use:   "secrets CLUSTER",
		Short: "Print the cluster's CA and its users' Secrets, for safekeeping",
		Long: `Print the cluster's CA and its users' Secrets, for safekeeping.

A backup contains no key or password. If you apply these Secrets before a new KafkaCluster, existing
clients connect to it unchanged. For an adopted cluster, they include the certificates and passwords
in CLUSTER-adopted-*. The output gives full access to Kafka, so encrypt it. Export again after users
or their credentials have changed. See docs/restore.md.`,
		Example: "  kubectl koperator export secrets orders -n kafka > secrets.yaml",
		Args:    cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			c, err := k.connect()
			if err != nil {
				return err
			}
			return exportSecrets(command.Context(), c, c.key(args[0]), command.OutOrStdout(), printableWriter{command.ErrOrStderr()})
		},
	}
}

// exportSecrets prints nothing after an error, because a partial export would pass for a whole one.
func exportSecrets(ctx context.Context, reader client.Reader, name client.ObjectKey, out, notes io.Writer) error {
	keys, err := secretsOf(ctx, reader, name, notes)
	if err != nil {
		return err
	}
	var manifests bytes.Buffer
	for _, key := range keys {
		secret := &corev1.Secret{}
		if err := reader.Get(ctx, key, secret); err != nil {
			return fmt.Errorf("reading Secret %s: %w", key, err)
		}
		text, err := yaml.Marshal(portableSecret(secret))
		if err != nil {
			return err
		}
		fmt.Fprintf(&manifests, "---\n%s", text)
	}
	if _, err := manifests.WriteTo(out); err != nil {
		return err
	}
	_, err = fmt.Fprintf(notes, "Exported the CA and %d other Secrets. They give full access to Kafka, so store them encrypted.\n", len(keys)-1)
	return err
}

func secretsOf(ctx context.Context, reader client.Reader, name client.ObjectKey, notes io.Writer) ([]client.ObjectKey, error) {
	kc, users := &v1beta1.KafkaCluster{}, &v1beta1.KafkaUserList{}
	if err := reader.Get(ctx, name, kc); err != nil {
		return nil, fmt.Errorf("reading KafkaCluster in namespace %s: %w", name.Namespace, err)
	}
	scope := client.InNamespace(kc.Namespace)
	if len(kc.Spec.AllowedNamespaces) > 0 {
		scope = metav1.NamespaceAll
	}
	if err := reader.List(ctx, users, scope); err != nil {
		return nil, fmt.Errorf("listing KafkaUsers: %w", err)
	}
	keys := []client.ObjectKey{{Namespace: kc.Namespace, Name: cluster.AuthoritySecretName(kc.Name)}}
	clients := slices.DeleteFunc(users.Items, func(u v1beta1.KafkaUser) bool {
		return u.Spec.ClusterRef.From(u.Namespace) != name || u.Labels[v1beta1.LabelBackup] != ""
	})
	for _, u := range clients {
		if u.Status.Binding == nil {
			fmt.Fprintf(notes, "KafkaUser %s/%s is left out, because it has no Secret yet.\n", u.Namespace, u.Name)
			continue
		}
		keys = append(keys, client.ObjectKey{Namespace: u.Namespace, Name: u.Status.Binding.Name})
	}
	adopted, err := adoptedSecretsOf(kc, clients)
	return append(keys, adopted...), err
}

// adoptedSecretsOf returns the Secrets that adopt has created and a spec still names. Unlike a user's own, they are in no manifest.
func adoptedSecretsOf(kc *v1beta1.KafkaCluster, users []v1beta1.KafkaUser) (keys []client.ObjectKey, _ error) {
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&kc.Spec)
	if err != nil {
		return nil, fmt.Errorf("reading the KafkaCluster's spec: %w", err)
	}
	names := sets.New(secretsIn("", spec)...)
	for _, u := range users {
		by := u.Spec.Authentication
		hasPassword := by != nil && by.Password != nil
		if hasPassword && u.Namespace == kc.Namespace {
			names.Insert(by.Password.SecretName)
		}
	}
	for _, name := range sets.List(names) {
		if strings.HasPrefix(name, adopt.SecretPrefix(kc.Name)) {
			keys = append(keys, client.ObjectKey{Namespace: kc.Namespace, Name: name})
		}
	}
	return keys, nil
}

// portableSecret has no owner, because Kubernetes would delete a Secret whose owner is gone.
func portableSecret(s *corev1.Secret) *corev1ac.SecretApplyConfiguration {
	portable := corev1ac.Secret(s.Name, s.Namespace).WithLabels(s.Labels).WithAnnotations(s.Annotations).WithType(s.Type).WithData(s.Data)
	delete(portable.Annotations, corev1.LastAppliedConfigAnnotation) // it has previous credentials
	return portable
}
