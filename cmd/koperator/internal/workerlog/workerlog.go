// Package workerlog decides whether the log of a Kafka Connect worker can be redacted.
//
// Plugins quote the values of their properties. Redaction can search only for the values that Secrets have now, so a log is safe to
// share only if its Pod has never had any others.
package workerlog

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
	"koperator.dev/koperator/internal/properties"
)

// Worker is a Pod of a set.
type Worker struct {
	Set *v1beta1.KafkaConnectorSet
	Pod *corev1.Pod
	// Secrets are those in the set's namespace that exist, by name. It is nil if they cannot be read, and are then not checked.
	Secrets map[string]*corev1.Secret
}

// Risk says why the worker may have logged a secret that Values lacks. It is empty if there is no such reason.
func (w Worker) Risk() string {
	if provider := w.ownProvider(); provider != "" {
		return fmt.Sprintf("the values of the config provider %s are unknown", provider)
	}
	if w.Secrets == nil {
		return ""
	}
	for _, m := range w.mounts() {
		if risk := w.riskOf(m); risk != "" {
			return risk
		}
	}
	return ""
}

// ownProvider also asks the Pod, which keeps a provider that the spec has lost until it restarts.
func (w Worker) ownProvider() string {
	started, _ := properties.Parse(w.Pod.Annotations[connect.AnnotationProperties]) // Koperator wrote them
	all := string(w.Set.Spec.Config[connect.ProvidersProperty]) + "," + started[connect.ProvidersProperty]
	for name := range strings.SplitSeq(all, ",") {
		name = strings.TrimSpace(name)
		if !slices.Contains([]string{"", connect.DirectoryProvider, connect.FileProvider}, name) {
			return name
		}
	}
	return ""
}

func (w Worker) riskOf(m mount) string {
	secret := w.Secrets[m.secret]
	if secret == nil {
		return fmt.Sprintf("the Secret %s is gone", m.secret)
	}
	value, exists := secret.Data[m.key]
	if !exists && m.key != allKeys {
		return fmt.Sprintf("the key %s of the Secret %s is gone", m.key, m.secret)
	}
	var versions map[string]string
	_ = json.Unmarshal([]byte(w.Pod.Annotations[connect.AnnotationVersions]), &versions) // without them, no key is listed
	version, isListed := versions[m.secret+"/"+m.key]
	identity := w.Secrets[connect.Name(w.Set)]
	switch {
	// Such a key is from the podTemplate, or from an earlier spec whose connector may still have run.
	case !isListed && isWrittenAfter(secret, w.Pod.CreationTimestamp):
		return fmt.Sprintf("the Secret %s may have changed since the Pod started", m.secret)
	case !isListed:
		return ""
	case identity == nil:
		return fmt.Sprintf("the Secret %s is gone", connect.Name(w.Set))
	case version != connect.SecretVersion(identity.Data, value):
		return fmt.Sprintf("the key %s of the Secret %s has changed since the Pod started", m.key, m.secret)
	}
	return ""
}

// isWrittenAfter is also true if the API server's record of the writes is missing.
func isWrittenAfter(secret *corev1.Secret, t metav1.Time) bool {
	if len(secret.ManagedFields) == 0 || t.Before(&secret.CreationTimestamp) {
		return true
	}
	return slices.ContainsFunc(secret.ManagedFields, func(write metav1.ManagedFieldsEntry) bool { return write.Time == nil || t.Before(write.Time) })
}

// Value is one entry of a Secret.
type Value struct{ Key, Text string }

// Values returns what the worker can read of the Secrets now.
func (w Worker) Values() (all []Value) {
	for _, m := range w.mounts() {
		secret := w.Secrets[m.secret]
		if secret == nil {
			continue
		}
		if m.secret == connect.ClientSecretName(w.Set) { // its client.properties are mostly names and addresses
			all = append(all, valuesOf(secret, corev1.BasicAuthPasswordKey, corev1.TLSPrivateKeyKey)...)
		} else if m.key == allKeys {
			all = append(all, valuesOf(secret, slices.Sorted(maps.Keys(secret.Data))...)...)
		} else {
			all = append(all, valuesOf(secret, m.key)...)
		}
	}
	return all
}

func valuesOf(secret *corev1.Secret, keys ...string) (all []Value) {
	for _, key := range keys {
		if value, exists := secret.Data[key]; exists {
			all = append(all, Value{key, string(value)})
		}
	}
	return all
}
