package kafkacluster

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/internal/semantic"
	"koperator.dev/koperator/internal/testenv"
)

func externalListenerOf(name string, port int32) v1beta1.Listener {
	return v1beta1.Listener{
		Name: name, Port: port,
		External: &v1beta1.ExternalAccess{Mode: v1beta1.ExternalSNI, Domain: name + ".example.com"},
	}
}

// envoyManager is what plays envoy-manager, as far as broker-manager sees it: what it writes into status under its own name.
type envoyManager struct {
	// listeners that it serves, and the port that clients are told for all of them.
	listeners []string
	port      int32
	// brokers that have an address, and those of them whose endpoints the proxies have accepted.
	brokers, accepted []int32
	proxies           int32
	// stuckFor is how long one of the proxies has accepted nothing.
	stuckFor time.Duration
	// elsewhere are proxies of other groups, which lead to none of the brokers.
	elsewhere int32
	// seen is the generation of the spec that it has looked at; the present one if it is 0.
	seen int64
}

var allBrokers = []int32{100, 101, 102}

func newEnvoyManager() *envoyManager {
	return &envoyManager{listeners: []string{"public"}, port: 9094, brokers: allBrokers, accepted: allBrokers, proxies: 2}
}

// tell writes what envoy-manager would. It is ready when the proxies have accepted all brokers.
func (w *world) tell() {
	w.Helper()
	e := w.envoy
	kc := w.Cluster("orders")
	condition := metav1.Condition{
		Type: v1beta1.ConditionExternalAccessReady, Status: metav1.ConditionTrue, Reason: "Testing", Message: "as the test says",
		LastTransitionTime: metav1.NewTime(w.Clock.Now().Truncate(time.Second)), ObservedGeneration: e.seen,
	}
	if len(e.accepted) < len(allBrokers) {
		condition.Status = metav1.ConditionFalse
	}
	if e.seen == 0 {
		condition.ObservedGeneration = kc.Generation
	}
	status := &v1beta1.KafkaClusterStatus{Conditions: []metav1.Condition{condition}}
	for _, name := range e.listeners {
		at := slices.IndexFunc(kc.Spec.Listeners, func(l v1beta1.Listener) bool { return l.Name == name })
		status.ExternalListeners = append(status.ExternalListeners, w.tellListener(kc.Spec.Listeners[at]))
	}
	wanted := &kafkaac.KafkaClusterStatusApplyConfiguration{}
	w.Must(semantic.Convert(status, wanted))
	w.Must(w.Client.Status().Apply(w, kafkaac.KafkaCluster("orders", w.Namespace).WithStatus(wanted), client.FieldOwner(v1beta1.OwnerEnvoy), client.ForceOwnership))
}

func (w *world) tellListener(l v1beta1.Listener) v1beta1.ExternalListenerStatus {
	w.Helper()
	domain := l.External.Domain
	told := v1beta1.ExternalListenerStatus{Name: l.Name, Bootstrap: fmt.Sprintf("bootstrap.%s:%d", domain, w.envoy.port), Proxies: w.envoy.proxies + w.envoy.elsewhere}
	for _, id := range w.envoy.brokers {
		b := v1beta1.ExternalBrokerStatus{ID: id, Host: fmt.Sprintf("broker-%d.%s", id, domain), Port: w.envoy.port}
		pod := &corev1.Pod{}
		if w.Exists(fmt.Sprintf("orders-%d", id), pod) && pod.Status.PodIP != "" {
			b.Endpoint = fmt.Sprintf("%s:%d", pod.Status.PodIP, l.Port)
		}
		if slices.Contains(w.envoy.accepted, id) {
			b.AcceptedBy = w.envoy.proxies
		}
		if w.envoy.stuckFor > 0 {
			b.AcceptedBy--
		}
		if b.AcceptedBy < max(w.envoy.proxies, 1) {
			b.PendingSince = &metav1.Time{Time: w.Clock.Now().Truncate(time.Second)}
		}
		told.Brokers = append(told.Brokers, b)
	}
	if last := told.Brokers; w.envoy.stuckFor > 0 {
		last[len(last)-1].PendingSince = &metav1.Time{Time: w.Clock.Now().Add(-w.envoy.stuckFor).Truncate(time.Second)}
	}
	return told
}

// reached is orders with an external listener, all of it running and reached from outside.
func (w *world) reached() {
	w.Helper()
	kc := w.orders()
	kc.Spec.Listeners = append(kc.Spec.Listeners, externalListenerOf("public", 9094))
	w.create(kc)
	w.envoy = newEnvoyManager()
	w.tell()
	w.pass("orders") // claims
	w.pass("orders") // Pods
	w.play()
	w.kafka.AddBrokers(allBrokers...)
	w.kafka.AddVoters(0, 1, 2)
	w.passUntilIdle("orders")
	if ready := w.condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		w.Fatalf("not ready: %+v", ready)
	}
}

// passUntilStopped makes passes until a node is stopped, if one is.
func (w *world) passUntilStopped() []string {
	w.Helper()
	for range 6 {
		w.pass("orders")
		if stopping := w.stopping(); len(stopping) > 0 {
			return stopping
		}
	}
	return nil
}

func (w *world) properties(name string) string {
	w.Helper()
	return testenv.Get(w.World, name, &corev1.ConfigMap{}).Data["server.properties"]
}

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
	kc := w.orders()
	kc.Spec.Listeners = append(kc.Spec.Listeners, externalListenerOf("public", 9094))
	w.create(kc)
	w.pass("orders")
	w.pass("orders")
	for _, name := range []string{"orders-0", "orders-100"} {
		if exists := w.Exists(name, &corev1.Pod{}); exists != (name == "orders-0") {
			t.Errorf("Pod %s exists: %v", name, exists)
		}
	}
	if b := w.blockedBy("broker 100"); b.Reason != "ExternalAddress" || !strings.Contains(b.Message, "envoy-manager") {
		t.Errorf("status does not say what broker 100 waits for: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	w.envoy = newEnvoyManager()
	w.envoy.brokers, w.envoy.accepted = []int32{100}, nil
	w.tell()
	w.pass("orders")
	if !w.Exists("orders-100", &corev1.Pod{}) || w.Exists("orders-101", &corev1.Pod{}) {
		t.Error("wanted a Pod for broker 100, which has an address, and none for 101")
	}
	if properties := w.properties("orders-100"); !strings.Contains(properties, "PUBLIC://broker-100.public.example.com:9094") {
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
	w.reached()
	w.envoy.accepted = nil
	w.tell()
	w.passUntilIdle("orders")
	if ready := w.condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse || ready.Message != "as the test says" {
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
	w.reached()
	before, secret := w.pods(), testenv.Get(w.World, "orders-101-tls", &corev1.Secret{}).ResourceVersion
	w.envoy = nil
	w.dropStatus("orders")
	w.remove(w.pod("orders-100"))
	w.deleteSecret("orders-102-tls")
	w.restart() // and nothing is remembered
	w.pass("orders")
	for name, uid := range w.pods() {
		if before[name] != uid && name != "orders-100" {
			t.Errorf("Pod %s is another one", name)
		}
	}
	if !w.Exists("orders-100", &corev1.Pod{}) || !strings.Contains(w.properties("orders-100"), "PUBLIC://broker-100.public.example.com:9094") {
		t.Error("the lost Pod waits for its address to be allocated again")
	}
	if now := testenv.Get(w.World, "orders-101-tls", &corev1.Secret{}).ResourceVersion; now != secret {
		t.Error("the certificate of broker 101 was replaced")
	}
	if names := w.namesOf("orders-102-tls"); !slices.Contains(names, "broker-102.public.example.com") {
		t.Errorf("the lost certificate of broker 102 comes back for other names: %v", names)
	}
	w.play()
	if ready := w.condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionFalse {
		t.Error("the cluster is Ready though nobody knows whether clients outside reach it")
	}

	w.envoy = newEnvoyManager()
	w.tell()
	w.passUntilIdle("orders")
	if summary := w.Cluster("orders").Status.Summary; summary.Rollout != "" || len(w.stopping()) > 0 {
		t.Errorf("waits for a restart: %q, stopping: %v", summary.Rollout, w.stopping())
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
			w.reached()
			before := w.pods()
			w.envoy = nil
			w.dropStatus("orders")
			w.Must(lose(w, testenv.Get(w.World, "orders-100", &corev1.ConfigMap{})))
			w.Clock.Step(2 * patience)
			for range 4 {
				w.pass("orders")
				w.play()
			}
			for name, uid := range w.pods() {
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
	w.reached()
	w.envoy = nil
	w.dropStatus("orders")
	w.edit("orders", configOf(101, "num.partitions", "4"))
	if stopping := w.passUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped before envoy-manager has looked at the spec", stopping)
	}
	if b := w.blockedBy("restart of broker 101"); b.Reason != "ExternalAccess" || !strings.Contains(b.Message, "envoy-manager has not processed the current spec") {
		t.Errorf("status does not say what the rollout waits for: %+v", b)
	}
	w.Clock.Step(patience + time.Second)
	if order := w.roll(); !slices.Equal(order, []string{"orders-101"}) {
		t.Errorf("restarted %v", order)
	}
	if properties := w.properties("orders-101"); !strings.Contains(properties, "num.partitions=4") || !strings.Contains(properties, "PUBLIC://broker-101.public.example.com:9094") {
		t.Errorf("broker 101 runs with: %s", properties)
	}
}

// A listener that is new has no addresses yet. Running brokers go on without it, and restart once, when they have them.
func TestNewListenerOpensWithItsAddresses(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners = append(spec.Listeners, externalListenerOf("partners", 9095))
	})
	w.tell()
	if stopping := w.passUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped, and has no address on the listener", stopping)
	}
	if b := w.blockedBy("new listener"); b.Reason != "ExternalAddress" || !strings.Contains(b.Message, "100, 101, 102") {
		t.Errorf("status does not say what the listener waits for: %+v", w.Cluster("orders").Status.BlockedBy)
	}
	for _, kind := range []string{v1beta1.ConditionReady, v1beta1.ConditionConfigurationApplied} {
		if c := w.condition("orders", kind); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "partners") {
			t.Errorf("%s is %s: %s", kind, c.Status, c.Message)
		}
	}

	w.envoy.listeners = append(w.envoy.listeners, "partners")
	w.tell()
	if order := w.roll(); !slices.Equal(order, []string{"orders-100", "orders-101", "orders-102"}) {
		t.Errorf("restarted %v", order)
	}
	if properties := w.properties("orders-100"); !strings.Contains(properties, "PARTNERS://broker-100.partners.example.com:9094") {
		t.Errorf("broker 100 does not advertise the listener: %s", properties)
	}
	w.passUntilIdle("orders")
	if ready := w.condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("Ready is %s: %s", ready.Status, ready.Message)
	}
}

// An address that changes is a reason for a restart like any other, of brokers alone, and one at a time.
func TestChangedAddressIsRolledOut(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.envoy.port = 443
	w.tell()
	w.pass("orders")
	if reason := w.nodeStatus("orders", 102).RestartReason; !strings.Contains(reason, "broker-102.public.example.com:9094 -> ") || !strings.Contains(reason, "broker-102.public.example.com:443") {
		t.Errorf("the reason does not name the address: %q", reason)
	}
	if order := w.roll(); !slices.Equal(order, []string{"orders-100", "orders-101", "orders-102"}) {
		t.Errorf("restarted %v", order)
	}
}

// Clients use the names that a broker had before until they have learnt the new ones. The certificate is for both.
func TestCertificateKeepsFormerNames(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.Clock.Step(time.Hour)
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[len(spec.Listeners)-1].External.Domain = "new.example.com"
	})
	w.tell()
	w.pass("orders")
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
		change func(*envoyManager)
		says   string
	}{
		"that are not told its address":        {func(e *envoyManager) { *e = envoyManager{} }, "envoy-manager does not report the listener"},
		"that are told, and have not accepted": {func(e *envoyManager) { e.accepted = []int32{101, 102} }, "not all proxies that route to it have accepted its new address: 0 have"},
		"that are not there":                   {func(e *envoyManager) { e.proxies = 0 }, "not all proxies that route to it have accepted its new address: 0 have"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.reached()
			w.changeTwo()
			if stopping := w.passUntilStopped(); !slices.Equal(stopping, []string{"orders-100"}) {
				t.Fatalf("%v is stopped first", stopping)
			}
			test.change(w.envoy)
			w.stopInKafka("orders-100")
			w.play()
			w.pass("orders")
			w.play()
			w.startInKafka("orders-100")
			if stopping := w.passUntilStopped(); len(stopping) > 0 {
				t.Fatalf("%v is stopped while clients do not reach broker 100", stopping)
			}
			if b := w.blockedBy("restart of broker 101"); b.Reason != "ExternalAccess" || !strings.Contains(b.Message, test.says) {
				t.Errorf("status does not say what the rollout waits for: %+v", b)
			}
			w.Clock.Step(patience + time.Second)
			if stopping := w.passUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
				t.Errorf("a minute later, %v is stopped; wanted: orders-101", stopping)
			}
		})
	}
}

// With several groups of proxies, those of one lead to a broker, and the others are not waited for.
func TestRolloutWaitsForTheBrokersOwnProxies(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.envoy.elsewhere = 2
	w.changeTwo()
	w.passUntilStopped()
	w.stopInKafka("orders-100")
	w.play()
	w.pass("orders")
	w.play()
	w.startInKafka("orders-100")
	w.tell()
	if stopping := w.passUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
		t.Errorf("%v is stopped, wanted orders-101: %+v", stopping, w.blockedBy("restart of broker 101"))
	}
}

// changeTwo gives brokers 100 and 101 a change that restarts them.
func (w *world) changeTwo() {
	w.Helper()
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		configOf(100, "num.partitions", "4")(spec)
		configOf(101, "num.partitions", "4")(spec)
	})
	w.tell()
}

// A proxy is stuck for good. The rollout waits for it once, and not after each restart.
func TestRolloutDoesNotWaitAgainForAStuckProxy(t *testing.T) {
	for stuckFor, want := range map[time.Duration][]string{time.Second: nil, patience + time.Minute: {"orders-101"}} {
		t.Run(stuckFor.String(), func(t *testing.T) {
			w := newWorld(t)
			w.reached()
			w.changeTwo()
			w.passUntilStopped()
			w.envoy.stuckFor = stuckFor
			w.stopInKafka("orders-100")
			w.play()
			w.pass("orders")
			w.play()
			w.startInKafka("orders-100")
			w.tell()
			if stopping := w.passUntilStopped(); !slices.Equal(stopping, want) {
				t.Errorf("%v is stopped, wanted %v: %+v", stopping, want, w.blockedBy("restart of broker 101"))
			}
		})
	}
}

// What proxies have accepted for a Pod that is gone does not count.
func TestRolloutWaitsForThePresentEndpoint(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.changeTwo()
	w.passUntilStopped()
	w.envoy = nil // status stays as it is
	w.stopInKafka("orders-100")
	w.play()
	w.pass("orders")
	w.play()
	w.startInKafka("orders-100")
	if stopping := w.passUntilStopped(); len(stopping) > 0 {
		t.Fatalf("%v is stopped while the proxies lead to the Pod that broker 100 had before", stopping)
	}
	if b := w.blockedBy("restart of broker 101"); !strings.Contains(b.Message, "the proxies do not know its new address yet") {
		t.Errorf("status does not say what the rollout waits for: %+v", b)
	}
	w.envoy = newEnvoyManager()
	w.tell()
	if stopping := w.passUntilStopped(); !slices.Equal(stopping, []string{"orders-101"}) {
		t.Errorf("%v is stopped; wanted: orders-101", stopping)
	}
}

// What each program writes into status stays when the other one writes, and only the other one's is worth a pass.
func TestStatusHasTwoWriters(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	before := w.Cluster("orders")
	w.edit("orders", setConfig("num.partitions", "4"))
	w.pass("orders")
	after := w.Cluster("orders")
	if len(after.Status.ExternalListeners) != 1 || w.condition("orders", v1beta1.ConditionExternalAccessReady).Message == "" {
		t.Errorf("broker-manager has taken envoy-manager's part of status away: %+v", after.Status)
	}
	wakes := func(before, after *v1beta1.KafkaCluster) bool {
		return clusterMatters(before, after)
	}
	before.Generation = after.Generation // that the spec has changed is another matter
	if wakes(before, after) {
		t.Error("broker-manager wakes itself up")
	}
	w.envoy.accepted = []int32{100}
	w.tell()
	again := w.Cluster("orders")
	if !wakes(after, again) {
		t.Error("broker-manager sleeps while proxies accept a broker")
	}
	if len(again.Status.Nodes) != 6 {
		t.Errorf("envoy-manager has taken broker-manager's part of status away: %+v", again.Status)
	}
	w.passUntilIdle("orders")
	w.Writes = nil
	w.pass("orders")
	if len(w.Writes) > 0 {
		t.Errorf("a pass that changes nothing writes: %v", w.Writes)
	}
}

// Clients begin with any broker. Those that still use the former bootstrap name find it in the certificate of each, also of one that
// has long restarted, until the last one has.
func TestCertificatesKeepFormerBootstrapNameTogether(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.reached()
	w.Clock.Step(time.Hour)
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[len(spec.Listeners)-1].External.Domain = "new.example.com"
	})
	w.tell()
	if stopping := w.passUntilStopped(); !slices.Equal(stopping, []string{"orders-100"}) {
		t.Fatalf("%v is stopped first", stopping)
	}
	w.edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual} })
	w.stopInKafka("orders-100")
	w.play()
	w.pass("orders")
	w.play()
	w.startInKafka("orders-100")
	w.tell()
	w.passUntilIdle("orders")
	for range 3 {
		w.Clock.Step(time.Hour)
		w.passUntilIdle("orders")
	}
	for _, secret := range []string{"orders-100-tls", "orders-101-tls"} {
		if names := w.namesOf(secret); !slices.Contains(names, "bootstrap.public.example.com") || !slices.Contains(names, "bootstrap.new.example.com") {
			t.Errorf("%s has the names %q", secret, names)
		}
	}
}
