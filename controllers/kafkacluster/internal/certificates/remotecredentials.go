package certificates

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot"
)

// CopyRemoteCredentials copies the Secret of spec.tieredStorage, and returns the state of the copy.
func (p Pass) CopyRemoteCredentials(ctx context.Context) (desired.RemoteCredentials, error) {
	const what = "remote credentials"
	record := inventory.Object[*corev1.ConfigMap](p.Inputs.Cluster, desired.RemoteCredentialsName(p.Resource.Name))
	state, from := p.RemoteCredentials, desired.CredentialsSource(p.Resource)
	if from == "" {
		return state, p.dropRemoteCredentials(ctx, record)
	}
	known := p.Memory.sources[what]
	if left := known.expires.Sub(p.Now); known.from == from && known.content == fmt.Sprint(state) && 0 < left && left <= AwaitedInterval {
		p.API.Again(left)
		return state, nil
	}
	state, err := p.writeRemoteCredentials(ctx)
	if err == nil {
		_, err = p.API.Applier.Apply(ctx, state.ConfigMap(p.Resource), record)
	}
	if err != nil {
		return p.RemoteCredentials, err
	}
	p.Memory.sources[what] = source{from: from, expires: p.Now.Add(AwaitedInterval), content: fmt.Sprint(state)}
	p.API.Again(AwaitedInterval)
	return state, nil
}

// writeRemoteCredentials copies all values or none, because they only work together.
func (p Pass) writeRemoteCredentials(ctx context.Context) (desired.RemoteCredentials, error) {
	kc := p.Resource
	state := desired.RemoteCredentials{Source: desired.CredentialsSource(kc)}
	original, err := p.API.Secret(ctx, kc.Spec.TieredStorage.SecretName)
	if err != nil {
		return state, err
	}
	existing, err := p.API.Secret(ctx, desired.RemoteCredentialsName(kc.Name))
	if err != nil {
		return state, err
	}
	files, problem := credentialsIn(original, kc)
	state.Problem, state.Version = problem, cmp.Or(existing, &corev1.Secret{}).Annotations[desired.AnnotationCredentialsVersion]
	for _, file := range desired.CredentialFiles(kc) {
		if copied := dataOf(existing)[file]; len(copied) == 0 || problem == "" && !bytes.Equal(copied, files[file]) {
			state.Version = ""
		}
	}
	if problem != "" {
		return state, nil
	}
	state.Version = cmp.Or(state.Version, p.Now.UTC().Format(time.RFC3339Nano)) // a hash would help to guess a weak password
	keepFiles(p.Cluster, files, dataOf(existing))
	return state, p.API.ReplaceSecret(ctx, state.Secret(kc, files), existing)
}

func credentialsIn(secret *corev1.Secret, kc *v1beta1.KafkaCluster) (files map[string][]byte, problem string) {
	name, fileOf := kc.Spec.TieredStorage.SecretName, desired.CredentialFiles(kc)
	if name == desired.RemoteCredentialsName(kc.Name) {
		return nil, fmt.Sprintf("Koperator needs the name %s for its own copy: give your Secret another one", name)
	}
	if secret == nil {
		return nil, fmt.Sprintf("there is no Secret %s: create it in namespace %s, or correct secretName", name, kc.Namespace)
	}
	files = map[string][]byte{}
	for _, key := range slices.Sorted(maps.Keys(fileOf)) {
		value := bytes.TrimRight(secret.Data[key], "\r\n") // from echo or an editor
		if len(value) == 0 {
			return nil, fmt.Sprintf("Secret %s has no value for the key %s: add it, or correct secretConfig", name, key)
		}
		files[fileOf[key]] = value
	}
	return files, ""
}

// dropRemoteCredentials deletes the copy once no broker needs it.
func (p Pass) dropRemoteCredentials(ctx context.Context, record *corev1.ConfigMap) error {
	mayNeed := func(n *snapshot.Node) bool { return n.Config == nil || desired.MountsRemoteCredentials(n.Config.Data) }
	if record == nil || p.Any(mayNeed) {
		return nil
	}
	secret, err := p.API.Secret(ctx, record.Name)
	if secret != nil && metav1.IsControlledBy(secret, p.Resource) {
		err = p.API.Client.Delete(ctx, secret)
	}
	if err == nil {
		err = p.API.Client.Delete(ctx, record.DeepCopy())
	}
	return client.IgnoreNotFound(err)
}
