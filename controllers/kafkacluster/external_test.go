package kafkacluster_test

import (
	"crypto/x509"
	"encoding/pem"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// namesOf are the names that the certificate in a Secret is for.
func (w *world) namesOf(secret string) []string {
	w.Helper()
	block, _ := pem.Decode(testenv.Get(w.World, secret, &corev1.Secret{}).Data[corev1.TLSCertKey])
	certificate, err := x509.ParseCertificate(block.Bytes)
	w.Must(err)
	return certificate.DNSNames
}

// A broker is told its address outside when it starts, and only then: its first start waits for it. Controllers do not.
func TestFirstStartWaitsForExternalAddress(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Listeners = append(kc.Spec.Listeners, harness.ExternalListenerOf("public", 9094))
	w.Create(kc)
	w.Pass("orders")
	w.Pass("orders")
	for _, name := range []string{"orders-0", "orders-100"} {
		if exists := w.Exists(name, &corev1.Pod{}); exists != (name == "orders-0") {
			t.Errorf("Pod %s exists: %v", name, exists)
		}
	}
	if b := w.BlockedBy("broker 100"); b.Reason != "ExternalAddress" || !strings.Contains(b.Message, "a short wait is normal. If it lasts, check envoy-manager") {
		t.Errorf("status does not say what broker 100 waits for: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.Envoy = harness.NewEnvoyManager()
	w.Envoy.Brokers, w.Envoy.Accepted = []int32{100}, nil
	w.PlayEnvoyManager()
	w.Pass("orders")
	if !w.Exists("orders-100", &corev1.Pod{}) || w.Exists("orders-101", &corev1.Pod{}) {
		t.Error("wanted a Pod for broker 100, which has an address, and none for 101")
	}
	if properties := w.Properties("orders-100"); !strings.Contains(properties, "PUBLIC://broker-100.public.example.com:9094") {
		t.Errorf("broker 100 does not advertise its address: %s", properties)
	}
	for _, name := range []string{"broker-100.public.example.com", "bootstrap.public.example.com"} {
		if names := w.namesOf("orders-100-tls"); !slices.Contains(names, name) {
			t.Errorf("the certificate of broker 100 is not for %s: %v", name, names)
		}
	}
}

// The condition of envoy-manager decides, with its own words, whether the cluster is Ready.
func TestReadyNeedsExternalAccess(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Envoy.Accepted = nil
	w.PlayEnvoyManager()
	w.PassUntilIdle("orders")
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse || ready.Message != "as the test says" {
		t.Errorf("Ready is %s: %s", ready.Status, ready.Message)
	}
	if message := w.Cluster("orders").Status.Summary.Message; message != "as the test says" {
		t.Errorf("kubectl get shows %q and not the cause", message)
	}
}

// Status is lost while brokers run: none is restarted, no certificate is replaced by one with fewer names, and a Pod that
// is lost at the same time comes back at once, telling its clients what it told them before.
func TestLostAddressesRestartNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	before, secret := w.Pods(), testenv.Get(w.World, "orders-101-tls", &corev1.Secret{}).ResourceVersion
	w.Envoy = nil
	w.DropStatus("orders")
	w.Remove(w.Pod("orders-100"))
	w.deleteSecret("orders-102-tls")
	w.RestartManager() // and nothing is remembered
	w.Pass("orders")
	for name, uid := range w.Pods() {
		if before[name] != uid && name != "orders-100" {
			t.Errorf("Pod %s is another one", name)
		}
	}
	if !w.Exists("orders-100", &corev1.Pod{}) || !strings.Contains(w.Properties("orders-100"), "PUBLIC://broker-100.public.example.com:9094") {
		t.Error("the lost Pod waits for its address to be allocated again")
	}
	if now := testenv.Get(w.World, "orders-101-tls", &corev1.Secret{}).ResourceVersion; now != secret {
		t.Error("the certificate of broker 101 was replaced")
	}
	if names := w.namesOf("orders-102-tls"); !slices.Contains(names, "broker-102.public.example.com") {
		t.Errorf("the lost certificate of broker 102 comes back for other names: %v", names)
	}
	w.Play()
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse {
		t.Error("the cluster is Ready though nobody knows whether clients outside reach it")
	}

	w.Envoy = harness.NewEnvoyManager()
	w.PlayEnvoyManager()
	w.PassUntilIdle("orders")
	if summary := w.Cluster("orders").Status.Summary; summary.Rollout != "" || len(w.Stopping()) > 0 {
		t.Errorf("waits for a restart: %q, stopping: %v", summary.Rollout, w.Stopping())
	}
	if names := w.namesOf("orders-102-tls"); !slices.Contains(names, "bootstrap.public.example.com") {
		t.Errorf("the certificate of broker 102 lacks what clients start from: %v", names)
	}
}

// A ConfigMap that does not say what a broker runs with says nothing of what it told its clients.
func TestLostAddressesAndConfigMapRestartNothing(t *testing.T) {
	for name, lose := range map[string]func(*world, *corev1.ConfigMap) error{
		"deleted": func(w *world, config *corev1.ConfigMap) error { return w.Client.Delete(w, config) },
		"edited": func(w *world, config *corev1.ConfigMap) error {
			config.Data["server.properties"] = "advertised.listeners=PUBLIC://elsewhere.example.com:9094\n"
			return w.Client.Update(w, config)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.StartExternal()
			before := w.Pods()
			w.Envoy = nil
			w.DropStatus("orders")
			w.Must(lose(w, testenv.Get(w.World, "orders-100", &corev1.ConfigMap{})))
			w.Clock.Step(2 * harness.Patience)
			for range 4 {
				w.Pass("orders")
				w.Play()
			}
			for name, uid := range w.Pods() {
				if before[name] != uid {
					t.Errorf("Pod %s is another one", name)
				}
			}
		})
	}
}

// What envoy-manager does not do stops nothing else: without it, a changed property is rolled out, a minute late.
func TestRolloutWithoutEnvoyManager(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Envoy = nil
	w.DropStatus("orders")
	w.Edit("orders", harness.ConfigOf(101, "num.partitions", "4"))
	if stopping := w.PassUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped before envoy-manager has looked at the spec", stopping)
	}
	if b := w.BlockedBy("restart of broker 101"); b.Reason != "ExternalAccess" || !strings.Contains(b.Message, "envoy-manager has not processed the current spec") {
		t.Errorf("status does not say what the rollout waits for: %+v", b)
	}
	w.Clock.Step(harness.Patience + time.Second)
	if order := w.Roll(); !slices.Equal(order, []string{"orders-101"}) {
		t.Errorf("restarted %v", order)
	}
	if properties := w.Properties("orders-101"); !strings.Contains(properties, "num.partitions=4") || !strings.Contains(properties, "PUBLIC://broker-101.public.example.com:9094") {
		t.Errorf("broker 101 runs with: %s", properties)
	}
}

// A listener that is new has no addresses yet. Running brokers go on without it, and restart once, when they have them.
func TestNewListenerOpensWithItsAddresses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners = append(spec.Listeners, harness.ExternalListenerOf("partners", 9095))
	})
	w.PlayEnvoyManager()
	if stopping := w.PassUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped, and has no address on the listener", stopping)
	}
	if b := w.BlockedBy("new listener"); b.Reason != "ExternalAddress" || !strings.Contains(b.Message, "100, 101, 102") {
		t.Errorf("status does not say what the listener waits for: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	for _, kind := range []string{v1beta1.ConditionReady, v1beta1.ConditionConfigurationApplied} {
		if c := w.Condition("orders", kind); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "partners") {
			t.Errorf("%s is %s: %s", kind, c.Status, c.Message)
		}
	}

	w.Envoy.Listeners = append(w.Envoy.Listeners, "partners")
	w.PlayEnvoyManager()
	if order := w.Roll(); !slices.Equal(order, []string{"orders-100", "orders-101", "orders-102"}) {
		t.Errorf("restarted %v", order)
	}
	if properties := w.Properties("orders-100"); !strings.Contains(properties, "PARTNERS://broker-100.partners.example.com:9094") {
		t.Errorf("broker 100 does not advertise the listener: %s", properties)
	}
	w.PassUntilIdle("orders")
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("Ready is %s: %s", ready.Status, ready.Message)
	}
}

// An address that changes is a reason for a restart like any other, of brokers alone, and one at a time.
func TestChangedAddressIsRolledOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Envoy.Port = 443
	w.PlayEnvoyManager()
	w.Pass("orders")
	if reason := w.NodeStatus("orders", 102).RestartReason; !strings.Contains(reason, "broker-102.public.example.com:9094 -> ") || !strings.Contains(reason, "broker-102.public.example.com:443") {
		t.Errorf("the reason does not name the address: %q", reason)
	}
	if order := w.Roll(); !slices.Equal(order, []string{"orders-100", "orders-101", "orders-102"}) {
		t.Errorf("restarted %v", order)
	}
}

// Clients use the names that a broker had before until they have learnt the new ones. The certificate is for both.
func TestCertificateKeepsFormerNames(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Clock.Step(time.Hour)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[len(spec.Listeners)-1].External.Domain = "new.example.com"
	})
	w.PlayEnvoyManager()
	w.Pass("orders")
	names := w.namesOf("orders-100-tls")
	for _, name := range []string{"broker-100.public.example.com", "broker-100.new.example.com", "bootstrap.public.example.com", "bootstrap.new.example.com"} {
		if !slices.Contains(names, name) {
			t.Errorf("%s is not in the certificate: %q", name, names)
		}
	}
}

// A broker that comes back from a restart counts only when all proxies lead to it; but what never happens holds a rollout up
// for a minute and no longer.
func TestRolloutWaitsForProxies(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*harness.EnvoyManager)
		says   string
	}{
		"that are not told its address":        {func(e *harness.EnvoyManager) { *e = harness.EnvoyManager{} }, "envoy-manager does not report the listener"},
		"that are told, and have not accepted": {func(e *harness.EnvoyManager) { e.Accepted = []int32{101, 102} }, "not all proxies that route to it have accepted its new address: 0 have"},
		"that are not there":                   {func(e *harness.EnvoyManager) { e.Proxies = 0 }, "not all proxies that route to it have accepted its new address: 0 have"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.StartExternal()
			w.changeTwo()
			if stopping := w.PassUntilStopped(); !slices.Equal(stopping, []string{"orders-100"}) {
				t.Fatalf("%v is stopped first", stopping)
			}
			test.change(w.Envoy)
			w.StopInKafka("orders-100")
			w.Play()
			w.Pass("orders")
			w.Play()
			w.StartInKafka("orders-100")
			if stopping := w.PassUntilStopped(); len(stopping) > 0 {
				t.Fatalf("%v is stopped while clients do not reach broker 100", stopping)
			}
			if b := w.BlockedBy("restart of broker 101"); b.Reason != "ExternalAccess" || !strings.Contains(b.Message, test.says) {
				t.Errorf("status does not say what the rollout waits for: %+v", b)
			}
			w.Clock.Step(harness.Patience + time.Second)
			if stopping := w.PassUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
				t.Errorf("a minute later, %v is stopped; wanted: orders-101", stopping)
			}
		})
	}
}

// With several groups of proxies, those of one lead to a broker, and the others are not waited for.
func TestRolloutWaitsForTheBrokersOwnProxies(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Envoy.Elsewhere = 2
	w.changeTwo()
	w.PassUntilStopped()
	w.StopInKafka("orders-100")
	w.Play()
	w.Pass("orders")
	w.Play()
	w.StartInKafka("orders-100")
	w.PlayEnvoyManager()
	if stopping := w.PassUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
		t.Errorf("%v is stopped, wanted orders-101: %+v", stopping, w.BlockedBy("restart of broker 101"))
	}
}

// changeTwo gives brokers 100 and 101 a change that restarts them.
func (w *world) changeTwo() {
	w.Helper()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.ConfigOf(100, "num.partitions", "4")(spec)
		harness.ConfigOf(101, "num.partitions", "4")(spec)
	})
	w.PlayEnvoyManager()
}

// A proxy is stuck for good. The rollout waits for it once, and not after each restart.
func TestRolloutDoesNotWaitAgainForAStuckProxy(t *testing.T) {
	for stuckFor, want := range map[time.Duration][]string{time.Second: nil, harness.Patience + time.Minute: {"orders-101"}} {
		t.Run(stuckFor.String(), func(t *testing.T) {
			w := newWorld(t)
			w.StartExternal()
			w.changeTwo()
			w.PassUntilStopped()
			w.Envoy.StuckFor = stuckFor
			w.StopInKafka("orders-100")
			w.Play()
			w.Pass("orders")
			w.Play()
			w.StartInKafka("orders-100")
			w.PlayEnvoyManager()
			if stopping := w.PassUntilStopped(); !slices.Equal(stopping, want) {
				t.Errorf("%v is stopped, wanted %v: %+v", stopping, want, w.BlockedBy("restart of broker 101"))
			}
		})
	}
}

// What proxies have accepted for a Pod that is gone does not count.
func TestRolloutWaitsForThePresentEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.changeTwo()
	w.PassUntilStopped()
	w.Envoy = nil // status stays as it is
	w.StopInKafka("orders-100")
	w.Play()
	w.Pass("orders")
	w.Play()
	w.StartInKafka("orders-100")
	if stopping := w.PassUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped while the proxies lead to the Pod that broker 100 had before", stopping)
	}
	if b := w.BlockedBy("restart of broker 101"); !strings.Contains(b.Message, "the proxies do not know its new address yet") {
		t.Errorf("status does not say what the rollout waits for: %+v", b)
	}
	w.Envoy = harness.NewEnvoyManager()
	w.PlayEnvoyManager()
	if stopping := w.PassUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
		t.Errorf("%v is stopped; wanted: orders-101", stopping)
	}
}

// Clients begin with any broker. Those that still use the former bootstrap name find it in the certificate of each, also of one that
// has long restarted, until the last one has.
func TestCertificatesKeepFormerBootstrapNameTogether(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartExternal()
	w.Clock.Step(time.Hour)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[len(spec.Listeners)-1].External.Domain = "new.example.com"
	})
	w.PlayEnvoyManager()
	if stopping := w.PassUntilStopped(); !slices.Equal(stopping, []string{"orders-100"}) {
		t.Fatalf("%v is stopped first", stopping)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual} })
	w.StopInKafka("orders-100")
	w.Play()
	w.Pass("orders")
	w.Play()
	w.StartInKafka("orders-100")
	w.PlayEnvoyManager()
	w.PassUntilIdle("orders")
	for range 3 {
		w.Clock.Step(time.Hour)
		w.PassUntilIdle("orders")
	}
	for _, secret := range []string{"orders-100-tls", "orders-101-tls"} {
		if names := w.namesOf(secret); !slices.Contains(names, "bootstrap.public.example.com") || !slices.Contains(names, "bootstrap.new.example.com") {
			t.Errorf("%s has the names %q", secret, names)
		}
	}
}
