package kafkacluster_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/compare"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) deleteSecret(name string) {
	w.Helper()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &corev1.Secret{})))
}

// While nodes run that trust the cluster's CA, it is never replaced: they would not talk to those that start later.
func TestLostAuthorityIsNotReplaced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	authority := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey]
	w.deleteSecret("orders-ca")
	w.Clock.Step(20 * time.Minute) // what was seen in place is looked at again
	w.Pass("orders")
	if string(testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey]) != string(authority) {
		t.Fatal("a running broker-manager, which has the authority in memory, made another one")
	}

	w.deleteSecret("orders-ca")
	w.RestartManager()
	if _, err := w.TryPass("orders"); err == nil || !strings.Contains(err.Error(), "restore it") {
		t.Fatalf("the pass does not say that the authority is to be restored: %v", err)
	}
	if w.Exists("orders-ca", &corev1.Secret{}) {
		t.Fatal("another authority was made while nodes run that trust the first one")
	}
	blocked := w.Cluster("orders").Status.BlockedBy
	if !slices.ContainsFunc(blocked, func(b v1beta1.BlockedBy) bool { return strings.Contains(b.Message, "restore it") }) {
		t.Errorf("status does not say what to do: %+v", blocked)
	}

	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.RequestRestart("orders-102")
	_, _ = w.TryPass("orders")
	if c := w.Condition("orders", v1beta1.ConditionQuorumAvailable); c.Status != metav1.ConditionTrue {
		t.Errorf("Kafka is not asked with the certificate that there is: %s", c.Message)
	}
	if b := w.BlockedBy("restart of broker 102"); b.Reason != rollout.WaitNoAuthority {
		t.Errorf("a restart does not wait: %+v", b)
	}
}

// Until the CA's Secret is back, a restart of broker-manager loses the CA permanently.
func TestOneDeletedSecretHasAllChecked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	secrets := []string{"orders-ca", "orders-admin", "orders-100-tls", "orders-101-tls"}
	for _, name := range secrets {
		w.deleteSecret(name)
	}
	w.Remove(w.Pod("orders-100"))
	w.Pass("orders")
	w.Pass("orders")
	for _, name := range secrets {
		if !w.Exists(name, &corev1.Secret{}) {
			t.Errorf("Secret %s is still missing", name)
		}
	}
}

// A node's Secret that was deleted or damaged is made again, signed by the same authority, and restarts nothing.
func TestLostCertificateIsIssuedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	pods := w.Pods()
	w.deleteSecret("orders-100-tls")
	damaged := testenv.Get(w.World, "orders-101-tls", &corev1.Secret{})
	damaged.Data[corev1.TLSCertKey] = []byte("no certificate")
	w.Must(w.Client.Update(w, damaged))
	w.Clock.Step(20 * time.Minute) // what was seen in place is looked at again
	w.Pass("orders")
	for _, name := range []string{"orders-100-tls", "orders-101-tls"} {
		data := testenv.Get(w.World, name, &corev1.Secret{}).Data
		if !strings.Contains(string(data[corev1.TLSCertKey]), "BEGIN CERTIFICATE") || !strings.Contains(string(data["keystore.pem"]), "PRIVATE KEY") {
			t.Errorf("%s has no certificate", name)
		}
	}
	for name, uid := range w.Pods() {
		if pods[name] != uid {
			t.Errorf("%s was restarted", name)
		}
	}
}

// A Pod that cannot start without its certificate does not wait until it is looked for again.
func TestNewPodFindsItsCertificate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.deleteSecret("orders-100-tls")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-100", &corev1.Pod{})))
	w.Play()
	w.Pass("orders")
	if !w.Exists("orders-100-tls", &corev1.Secret{}) {
		t.Error("the new Pod of 100 waits for its certificate")
	}
}

// counter counts the Secrets that are read.
type counter struct {
	client.Reader
	secrets int
}

func (c *counter) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if _, ok := obj.(*corev1.Secret); ok {
		c.secrets++
	}
	return c.Reader.Get(ctx, key, obj, opts...)
}

// While nodes start, there are many passes. They do not look for each certificate again and again.
func TestCertificatesOfWaitingPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Create(w.Orders())
	w.Pass("orders") // claims
	w.Pass("orders") // Pods
	reads := &counter{Reader: w.Reconciler.Reader}
	w.Reconciler.Reader = reads
	for range 20 {
		w.Clock.Step(time.Second)
		w.Pass("orders")
	}
	if nodes := len(w.Pods()); reads.secrets > 2*nodes {
		t.Errorf("20 passes read %d Secrets of %d nodes", reads.secrets, nodes)
	}
	w.deleteSecret("orders-100-tls")
	w.Clock.Step(certificates.AwaitedInterval)
	w.Pass("orders")
	if !w.Exists("orders-100-tls", &corev1.Secret{}) {
		t.Error("the Pod of 100 waits for its certificate")
	}
}

// Nobody can have used the certificates of new nodes. They are issued without a look at each Secret, and only once.
func TestCertificatesOfNewNodes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Create(w.Orders())
	reads := &counter{Reader: w.Reconciler.Reader}
	w.Reconciler.Reader = reads
	w.Pass("orders")
	if reads.secrets > 3 {
		t.Errorf("%d Secrets were read: only the cluster's authority and the clients' certificates can be there", reads.secrets)
	}
	issued := testenv.Get(w.World, "orders-100-tls", &corev1.Secret{})
	w.Pass("orders")
	if again := testenv.Get(w.World, issued.Name, &corev1.Secret{}); again.ResourceVersion != issued.ResourceVersion {
		t.Error("the certificate was issued twice")
	}
}

// A cluster is created again before anybody has noticed that the old one is gone. It takes its Secrets over, which would otherwise be
// collected as garbage.
func TestSecretsOfAClusterThatIsCreatedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartedAndDeleted()
	w.Repair()
	again := w.Orders()
	w.Create(again)
	w.Pass("orders")
	if secret := testenv.Get(w.World, "orders-admin", &corev1.Secret{}); !metav1.IsControlledBy(secret, again) {
		t.Errorf("the owners are %+v", secret.OwnerReferences)
	}
}

// Keys are in Secrets only.
func TestNoKeyOutsideSecrets(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.ConfigMapList{}, &v1beta1.KafkaClusterList{}} {
		w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace)))
		w.Must(harness.EachItem(list, func(obj client.Object) {
			text := map[string]any{}
			w.Must(compare.Convert(obj, &text))
			if strings.Contains(strings.ToUpper(fmt.Sprint(text)), "PRIVATE KEY") {
				t.Errorf("%s holds a private key", harness.KindAndName(obj))
			}
		}))
	}
}

func TestAdminSecretIsLookedForEveryTenMinutes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Clock.Step(9 * time.Minute)
	result, err := w.Reconciler.Repair(w, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: w.Namespace, Name: "orders"}})
	if err != nil || result.RequeueAfter > time.Minute {
		t.Errorf("the next look is in %s (%v)", result.RequeueAfter, err)
	}
}

// Kafka refuses a certificate with fewer names unless it is told not to, and then reloads none of its other listeners either.
func TestNamesMayLeaveCertificate(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	if w.File("orders-100")["ssl.allow.san.changes"] != "true" {
		t.Error("the broker refuses a certificate without a former address")
	}
}

// Before 4.3, a mere controller cannot be told to reload (KAFKA-18928). It gets its certificate with its restart.
func TestRenewalBefore43(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Version, kc.Spec.Rollout = "4.2.1", &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
	w.Kafka.Edit(func(s *kafkafake.State) { s.MetadataVersion = kafka.MetadataVersionOf("4.2") })
	w.Start(kc)
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return harness.Refusing{Admin: admin, Key: "listener.name.controller.ssl.keystore.location", At: func(int32) bool { return true }}
	}
	w.Clock.Step(pki.LeafValidity * 3 / 4)
	w.Pass("orders")
}
