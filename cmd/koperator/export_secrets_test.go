package main

import (
	"io"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestExportSecrets(t *testing.T) {
	w := newOnCall(t, "{}")
	user := &v1beta1.KafkaUser{}
	w.create(user, `{metadata: {name: shop}, spec: {clusterRef: {name: orders}}}`)
	w.ChangeStatus(user, func() { user.Status.Binding = &v1beta1.BindingReference{Name: "shop-kafka"} })
	var out strings.Builder
	if err := exportSecrets(w, w.Client, w.Key("orders"), &out, io.Discard); err == nil || out.Len() > 0 {
		t.Errorf("without the user's Secret: %v, and %d bytes", err, out.Len())
	}
	w.create(&corev1.Secret{}, `{metadata: {name: shop-kafka, ownerReferences: [{apiVersion: v1, kind: Pod, name: a, uid: b}]}, data: {password: eA==}}`)
	w.Must(exportSecrets(w, w.Client, w.Key("orders"), &out, io.Discard))
	for part, isWanted := range map[string]bool{"name: orders-ca": true, "password: eA==": true, "kind: Secret": true, "uid:": false, "orders-admin": false} {
		if strings.Contains(out.String(), part) != isWanted {
			t.Errorf("%q is in the output: %t", part, !isWanted)
		}
	}
}
