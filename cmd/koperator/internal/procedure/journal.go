package procedure

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const journalKey = "journal.json.gz"

// Journal stores a command's plan and progress. It uses a Secret, because a plan can contain keys.
type Journal struct {
	Client          client.Client
	Namespace, Name string
	Type            corev1.SecretType
	resourceVersion string
}

// Load reports whether the journal exists.
func (j *Journal) Load(ctx context.Context, into any) (bool, error) {
	secret := &corev1.Secret{}
	if err := j.Client.Get(ctx, client.ObjectKey{Namespace: j.Namespace, Name: j.Name}, secret); err != nil {
		return false, client.IgnoreNotFound(err)
	}
	content, err := gzip.NewReader(bytes.NewReader(secret.Data[journalKey]))
	if err != nil || secret.Type != j.Type || json.NewDecoder(content).Decode(into) != nil {
		return false, fmt.Errorf("the Secret %s is not this command's journal: rename it, or restore it from a backup", j.Name)
	}
	j.resourceVersion = secret.ResourceVersion
	return true, nil
}

// Save fails if another command has written the journal since the last Load or Save.
func (j *Journal) Save(ctx context.Context, value any) (err error) {
	var content bytes.Buffer
	compressor := gzip.NewWriter(&content)
	if err := errors.Join(json.NewEncoder(compressor).Encode(value), compressor.Close()); err != nil {
		return err
	}
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: j.Namespace, Name: j.Name, ResourceVersion: j.resourceVersion},
		Type:       j.Type, Data: map[string][]byte{journalKey: content.Bytes()},
	}
	if j.resourceVersion == "" {
		err = j.Client.Create(ctx, secret)
	} else {
		err = j.Client.Update(ctx, secret)
	}
	if err != nil {
		return fmt.Errorf("saving the journal: %w", err)
	}
	j.resourceVersion = secret.ResourceVersion
	return nil
}
