package jmxexporter

import (
	"cmp"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/pki"
)

// Connect is a Kafka Connect worker. Its agent uses the certificate of the REST API.
const Connect Program = "connect.yaml"

// The entries of ConnectData that the REST API shares.
const (
	KeystoreKey         = keystoreKey
	KeystorePasswordKey = "keystore-password"
)

// ConnectData returns the agent's entries in the workers' Secret. It keeps the current password and key store.
func ConnectData(leaf pki.Leaf, current map[string][]byte, random io.Reader) (map[string][]byte, error) {
	password, err := passwordOf(current, random)
	if err != nil {
		return nil, fmt.Errorf("generating a password: %w", err)
	}
	keystore := current[keystoreKey]
	if len(keystore) == 0 {
		keystore, err = leaf.PKCS12(keystorePassword, random)
	}
	rules, rulesErr := Connect.rules()
	if err := cmp.Or(err, rulesErr); err != nil {
		return nil, err
	}
	c := &Content{Data: map[string][]byte{
		corev1.BasicAuthUsernameKey: []byte(username), corev1.BasicAuthPasswordKey: []byte(password),
		keystoreKey: keystore, KeystorePasswordKey: []byte(keystorePassword),
	}}
	return c.Data, c.addConfiguration(Connect, rules)
}

// AddToWorker is AddTo for a worker, with the Secret that has ConnectData.
func AddToWorker(pod *corev1ac.PodSpecApplyConfiguration, container *corev1ac.ContainerApplyConfiguration, secret string) {
	Connect.add(pod, container, "", defaultJar, secret)
}

// WorkerMonitor returns the spec of a PodMonitor for the workers with these labels.
func WorkerMonitor(secret string, selector map[string]string) map[string]any {
	matchLabels := object{}
	for name, value := range selector {
		matchLabels[name] = value
	}
	e := endpoint(secret, &v1beta1.Metrics{})
	e["relabelings"] = []any{
		object{"action": "replace", "sourceLabels": []any{"__meta_kubernetes_pod_label_kafka_koperator_dev_connector_set"}, "targetLabel": "connector_set"},
	}
	return object{"selector": object{"matchLabels": matchLabels}, "podMetricsEndpoints": []any{e}}
}
