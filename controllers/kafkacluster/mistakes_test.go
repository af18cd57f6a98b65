package kafkacluster_test

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tokenkeys"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/companyca"
)

func TestMistakeKeepsTheRunningNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := w.Pods()
	for entry, want := range map[string]string{
		"resources: {requests: {memory: 512m}, limits: {memory: 512m}}":                                  "limits.memory is 512m, which means 0.512 bytes",
		"resources: {requests: {memory: 512m}}":                                                          "requests.memory is 512m",
		"podTemplate: {metadata: {labels: {cost-center: 4711}}}":                                         "put the value in quotes",
		"podTemplate: {spec: {containers: [{name: logs, image: a, resources: {limits: {memory: 64}}}]}}": "container logs",
	} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.Nodes = nil
			w.Must(yaml.UnmarshalStrict([]byte(entry), harness.OwnEntry(spec, 101)))
		})
		w.PassUntilIdle("orders")
		if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, want) {
			t.Errorf("%s: got %s %q, want %s", entry, c.Status, c.Message, want)
		}
	}
	if !maps.Equal(w.Pods(), pods) {
		t.Error("a node was restarted")
	}
}

func TestMistakeThatRunsIsAWarning(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	original := w.Cluster("orders").Spec
	for change, want := range map[string]string{
		"config: {max.request.size: 1, inter.broker.protocol.version: 3.1}":           "inter.broker.protocol.version, max.request.size: Kafka",
		"config: {retention.ms: 1}":                                                   "use log.retention.ms",
		"config: {segment.ms: 1}":                                                     "use log.roll.ms",
		"config: {KAFKA_NUM_PARTITIONS: 1}":                                           "use num.partitions",
		"config: {offsets.topic.replication.factor: 4}":                               "use at most 3, or add brokers",
		"envoy: {resources: {requests: {cpu: 500}}}":                                  "spec.envoy.resources.requests.cpu is 500",
		"rebalancing: {maxDataToMove: 500m}":                                          "spec.rebalancing.maxDataToMove is 500m",
		"nodes: [{id: 101, jvm: {heap: 1Gi}, resources: {requests: {memory: 512m}}}]": "requests.memory is 512m",
	} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			original.DeepCopyInto(spec)
			w.Must(yaml.UnmarshalStrict([]byte("paused: true\n"+change), spec))
		})
		w.Pass("orders")
		if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionTrue || !strings.Contains(c.Message, want) {
			t.Errorf("%s: got %s %q, want %s", change, c.Status, c.Message, want)
		}
	}
}

func TestOnlyCombinedNodesHaveNoMessage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartCombined()
	w.Clock.Step(10 * time.Minute)
	w.PassUntilIdle("orders")
	if status := w.Cluster("orders").Status; status.Summary.Message != "" || len(status.BlockedBy) > 0 {
		t.Errorf("got %q, %v", status.Summary.Message, status.BlockedBy)
	}
}

func TestSuppliedRootRestartsNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc, c := w.Orders(), companyca.New(t, w.Clock.Now())
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "company"}, Data: map[string][]byte{"tls.crt": c.Issuing, "tls.key": c.Key}}
	w.Must(w.Client.Create(w, secret))
	kc.Spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: secret.Name}
	w.Start(kc)
	pods := w.Pods()
	secret.Data["ca.crt"] = slices.Concat(c.Policy, c.Root)
	w.Must(w.Client.Update(w, secret))
	w.RestartManager()
	w.PassUntilIdle("orders")
	stored := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data
	if !bytes.Equal(stored["parents.crt"], secret.Data["ca.crt"]) || !bytes.Equal(stored["ca.crt"], c.Issuing) {
		t.Errorf("got the parents %q, and nodes trust %q", stored["parents.crt"], stored["ca.crt"])
	}
	if !maps.Equal(w.Pods(), pods) {
		t.Error("a node was restarted")
	}
}

func TestIssuerWithPrivateCA(t *testing.T) {
	t.Parallel()
	const keys = `{"keys":[{"kty":"RSA","n":"AQ","e":"AQAB"}]}`
	issuer := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, keys) }))
	defer issuer.Close()
	w := newWorld(t)
	w.Reconciler.TokenKeys = tokenkeys.New(nil).Read
	kc := w.Orders()
	kc.Spec.Listeners[0].Authentication = &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationOAuth, OAuth: &v1beta1.OAuth{Issuer: "i", Audience: "a", JWKSURL: issuer.URL + "/keys"}}
	w.Start(kc)
	pods := w.Pods()
	for name, ca := range map[string][]byte{"empty": {}, "other": companyca.New(t, time.Now()).Root, "right": issuer.Certificate().Raw} {
		w.Must(w.Client.Create(w, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name}, Data: map[string][]byte{"ca.crt": ca}}))
	}
	for _, step := range []struct{ secret, keys, problem string }{
		{"", tokenkeys.None, "set oauth.caSecretName"},
		{"empty", tokenkeys.None, "no certificate in ca.crt of Secret empty"},
		{"right", keys, ""},
		{"other", keys, "unknown authority"},
		{"missing", keys, "there is no Secret missing"},
	} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.Listeners[0].Authentication.OAuth.CASecretName = step.secret
		})
		w.Pass("orders")
		c := w.Condition("orders", v1beta1.ConditionListenersReady)
		if (c.Status == metav1.ConditionTrue) != (step.problem == "") || !strings.Contains(c.Message, step.problem) || !slices.Equal(w.TokenKeys(), []string{step.keys}) {
			t.Errorf("with the Secret %q: got %q, and the keys %s", step.secret, c.Message, w.TokenKeys())
		}
	}
	if !maps.Equal(w.Pods(), pods) {
		t.Error("a node was restarted")
	}
}
