package kafkacluster_test

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/servertime"
	"koperator.dev/koperator/internal/testenv"
)

// showAll lets the listeners of all nodes show what is in their Secrets.
func (w *world) showAll() {
	w.Helper()
	for id, port := range map[int32]int32{0: desired.ControllerPort, 1: desired.ControllerPort, 2: desired.ControllerPort, 100: cluster.ReplicationPort, 101: cluster.ReplicationPort, 102: cluster.ReplicationPort} {
		data := testenv.Get(w.World, fmt.Sprintf("orders-%d-tls", id), &corev1.Secret{}).Data
		shown := kafka.Handshake{Certificate: pki.Certificates(data[corev1.TLSCertKey])[0]}
		for _, ca := range pki.Certificates(data["ca.crt"]) {
			shown.Authorities = append(shown.Authorities, ca.RawSubject)
		}
		w.answer(id, port, shown)
	}
}

// answer lets a listener of a node show something.
func (w *world) answer(id, port int32, shown kafka.Handshake) {
	w.Kafka.Edit(func(s *kafkafake.State) {
		if s.Handshakes == nil {
			s.Handshakes = map[string]kafka.Handshake{}
		}
		s.Handshakes[fmt.Sprintf("orders-%d.orders-brokers.%s.svc:%d", id, w.Namespace, port)] = shown
	})
}

func (w *world) certificateOf(id int32) *x509.Certificate {
	w.Helper()
	return pki.Certificates(testenv.Get(w.World, fmt.Sprintf("orders-%d-tls", id), &corev1.Secret{}).Data[corev1.TLSCertKey])[0]
}

// A renewed certificate is no use until the listener shows it. A condition names the brokers that do not.
func TestRenewedCertificateIsReloaded(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.showAll()
	old := w.certificateOf(100)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual} })
	w.Clock.Step(pki.LeafValidity * 3 / 4)
	w.Kafka.ResetCalls()
	w.Pass("orders")
	if w.certificateOf(100).Equal(old) {
		t.Fatal("the certificate is not renewed")
	}
	if calls := fmt.Sprint(w.Kafka.Changes()); !strings.Contains(calls, "listener.name.replication.ssl.keystore.location") {
		t.Errorf("Kafka is not told to read it: %s", calls)
	}
	w.Clock.Step(20 * time.Minute)
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionCertificatesRenewed); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "0, 1, 2, 100, 101, 102") {
		t.Errorf("the condition does not name the nodes: %+v", c)
	}
	w.showAll()
	w.Pass("orders")
	w.Kafka.ResetCalls()
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionCertificatesRenewed); c.Status != metav1.ConditionTrue {
		t.Errorf("all nodes show the new certificate: %+v", c)
	}
	if calls := fmt.Sprint(w.Kafka.Calls()); strings.Contains(calls, "Handshake") {
		t.Errorf("what is known is looked at again: %s", calls)
	}
}

// A CA that cannot be used is named in the status, and everything else goes on with the present one.
func TestGivenAuthority(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: "company-ca"}
	})
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionCertificatesRenewed); c.Reason != "UnusableAuthority" || !strings.Contains(c.Message, "company-ca") {
		t.Errorf("nobody says that there is no such Secret: %+v", c)
	}
	if after := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data; string(after[corev1.TLSCertKey]) != string(before[corev1.TLSCertKey]) {
		t.Error("the CA has changed")
	}
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("the cluster is not ready: %+v", ready)
	}

	given, err := pki.NewAuthority("company", w.Clock.Now(), rand.Reader)
	w.Must(err)
	w.Must(w.Client.Create(w, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "company-ca"},
		Data:       map[string][]byte{corev1.TLSCertKey: given.CertificatePEM, corev1.TLSPrivateKeyKey: given.KeyPEM},
	}))
	w.Clock.Step(20 * time.Minute)
	w.Pass("orders")
	if trusted := testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data["ca.crt"]; !strings.Contains(string(trusted), string(given.CertificatePEM)) {
		t.Error("nobody trusts the given CA")
	}
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionCertificatesRenewed); c.Reason != "RotationPending" {
		t.Errorf("the status does not say what is going on: %+v", c)
	}
}

// The Secret with the CA comes a moment after the cluster that names it, as when both are applied at once. The Pods that wait for their
// first certificates are no reason to ask for a lost CA.
func TestGivenAuthorityComesLater(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.CertificateAuthority = &v1beta1.CertificateAuthority{SecretName: "company-ca"}
	w.Create(kc)
	for range 3 {
		if _, err := w.TryPass("orders"); err == nil || !strings.Contains(err.Error(), "there is no certificate in tls.crt") {
			t.Fatalf("the reason is not that there is no CA: %v", err)
		}
	}
	given, err := pki.NewAuthority("company", w.Clock.Now(), rand.Reader)
	w.Must(err)
	w.Must(w.Client.Create(w, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "company-ca"},
		Data:       map[string][]byte{corev1.TLSCertKey: given.CertificatePEM, corev1.TLSPrivateKeyKey: given.KeyPEM},
	}))
	w.FinishStart(kc)
	if trusts := w.Pod("orders-100").Annotations[v1beta1.AnnotationTrusts]; trusts != given.Fingerprint() {
		t.Errorf("the Pod does not say what its process trusts: %q", trusts)
	}
}

// forgetShown removes notes from the Pod of broker 100.
func (w *world) forgetShown(annotations ...string) {
	w.Helper()
	pod := w.Pod("orders-100")
	for _, annotation := range annotations {
		delete(pod.Annotations, annotation)
	}
	w.Must(w.Client.Update(w, pod))
}

// Somebody removes a note from a Pod. That is no reason to take the CA for a foreign one, which would end all renewals.
func TestNoteOnPodIsLost(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.forgetShown(v1beta1.AnnotationServes)
	w.Clock.Step(20 * time.Minute)
	if _, err := w.TryPass("orders"); err != nil {
		t.Error(err)
	}
}

// Nobody may be able to tell what a listener shows, for whatever reason. Its certificate is renewed all the same before it expires, and the
// restart that brings it comes in time.
func TestCertificateIsRenewedWithoutProof(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.forgetShown(v1beta1.AnnotationServes, v1beta1.AnnotationTrusts) // as on a Pod of an earlier version, and its listeners do not answer
	old := w.certificateOf(100)
	w.Clock.Step(pki.LeafValidity * 7 / 8)
	w.PassUntilIdle("orders")
	if w.certificateOf(100).Equal(old) {
		t.Errorf("the certificate is not renewed, and expires in %s", old.NotAfter.Sub(w.Clock.Now()))
	}
	if reason := w.NodeStatus("orders", 100).RestartReason; !strings.Contains(reason, "expires") {
		t.Errorf("nobody restarts the broker: %q", reason)
	}
}

// Whoever has let broker-manager make a new CA may forget to take the annotation back. The CAs go on to follow one another.
func TestAnnotationForNewAuthorityIsForgotten(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	kc := w.Cluster("orders")
	kc.Annotations = map[string]string{v1beta1.AnnotationNewAuthority: "yes"}
	w.Must(w.Client.Update(w, kc))
	isReplacedAfter := w.askForNextAuthority()
	if !isReplacedAfter(2 * time.Hour) {
		t.Error("the CA is never replaced again")
	}
}

// While Kafka is away, the Secrets of users do not get the next CA. So that time does not count as the hour in which clients learn of it.
func TestNextAuthorityWaitsAfterAnOutage(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	isReplacedAfter := w.askForNextAuthority()
	w.Kafka.SetDown(true)
	if isReplacedAfter(time.Minute) || isReplacedAfter(2*time.Hour) {
		t.Fatal("the next CA signs while Kafka is away")
	}
	w.Kafka.SetDown(false)
	if isReplacedAfter(time.Minute) || isReplacedAfter(59*time.Minute) {
		t.Fatal("clients did not get their hour")
	}
	if !isReplacedAfter(2 * time.Minute) {
		t.Errorf("the CA stays: %+v", w.Condition("orders", v1beta1.ConditionCertificatesRenewed))
	}
}

// Another writer owns a field of the Secret, as after a restore or a rotation, so that applying it changes its version.
func TestRotationAfterTheSecretWasEdited(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.showAll()
	secret := testenv.Get(w.World, "orders-ca", &corev1.Secret{})
	secret.Data["next-since"] = []byte(w.Clock.Now().Add(-48 * time.Hour).UTC().Format(time.RFC3339))
	w.Must(w.Client.Update(w, secret))
	isReplacedAfter := w.askForNextAuthority()
	w.RestartManager()
	if !isReplacedAfter(time.Second) {
		t.Errorf("the CA stays: %s", w.Waits())
	}
}

func TestRotationIsRetriedAfterAConflict(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.showAll()
	w.askForNextAuthority()
	w.Clock.Step(48 * time.Hour)
	w.Intercept(interceptor.Funcs{Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
		if obj.GetName() == "orders-ca" {
			return apierrors.NewConflict(corev1.Resource("secrets"), obj.GetName(), errors.New("modified"))
		}
		return c.Patch(ctx, obj, patch, opts...)
	}})
	result, err := w.Reconciler.Repair(w, reconcile.Request{NamespacedName: w.Key("orders")})
	if err != nil || result.RequeueAfter != time.Second {
		t.Errorf("the next repair is due after %s: %v", result.RequeueAfter, err)
	}
}

// askForNextAuthority returns a function that lets time pass, and tells whether another CA signs then.
func (w *world) askForNextAuthority() func(time.Duration) bool {
	w.Helper()
	before := testenv.Get(w.World, "orders-ca", &corev1.Secret{})
	before.Annotations = map[string]string{v1beta1.AnnotationRotate: "yes"}
	w.Must(w.Client.Update(w, before))
	return func(d time.Duration) bool {
		w.Clock.Step(d)
		w.Pass("orders")
		return string(testenv.Get(w.World, "orders-ca", &corev1.Secret{}).Data[corev1.TLSCertKey]) != string(before.Data[corev1.TLSCertKey])
	}
}

// withQuota is an API server with a quota for ConfigMaps that is used up.
type withQuota struct{ client.Client }

func (r withQuota) Create(ctx context.Context, obj client.Object, opts ...client.CreateOption) error {
	if _, is := obj.(*corev1.ConfigMap); is {
		return apierrors.NewForbidden(corev1.Resource("configmaps"), obj.GetName(), errors.New("exceeded quota"))
	}
	return r.Client.Create(ctx, obj, opts...)
}

// A quota or a policy that refuses the question for the time keeps no node from getting its certificate.
func TestCertificatesWithoutTheServersTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Reconciler.Client = withQuota{w.Reconciler.Client}
	w.Reconciler.ServerClock = servertime.New(w.Reconciler.Client)
	w.Create(w.Orders())
	_, _ = w.TryPass("orders")
	if !w.Exists("orders-100-tls", &corev1.Secret{}) {
		t.Error("the broker has no certificate")
	}
}

// This follows the procedure in docs/tls.md.
func TestLostCAIsReplacedOnRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-ca", &corev1.Secret{})))
	w.RestartManager()
	_, _ = w.TryPass("orders")
	kc := w.Cluster("orders")
	kc.Annotations = map[string]string{v1beta1.AnnotationNewAuthority: "yes"}
	w.Must(w.Client.Update(w, kc))
	w.Must(w.Client.DeleteAllOf(w, &corev1.Pod{}, client.InNamespace(w.Namespace)))
	for _, name := range w.Stopping() {
		_, _ = w.TryPass("orders")
		w.Remove(w.Pod(name))
	}
	if w.PassAndPlay(5); !w.Exists("orders-ca", &corev1.Secret{}) {
		t.Errorf("all Pods were deleted, and there is no CA:\n%s", w.Waits())
	}
}

// After a restore, the saved Secrets can arrive when the cluster has already made its own CA.
func TestAnOverwrittenCATakesEffectAfterAStop(t *testing.T) {
	t.Parallel()
	w, old := newWorld(t), newWorld(t)
	w.Started()
	old.Started()
	secret := testenv.Get(w.World, "orders-ca", &corev1.Secret{})
	secret.Data = testenv.Get(old.World, "orders-ca", &corev1.Secret{}).Data
	w.Must(w.Client.Update(w, secret))
	w.Clock.Step(20 * time.Minute)
	if _, err := w.TryPass("orders"); err == nil || !strings.Contains(err.Error(), "spec.stopped") {
		t.Fatalf("the pass names no way out: %v", err)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	for range 20 {
		_, _ = w.TryPass("orders")
		for _, name := range w.Stopping() {
			w.Remove(w.Pod(name))
		}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	w.PassAndPlay(5)
	leaf := pki.Certificates(testenv.Get(w.World, "orders-100-tls", &corev1.Secret{}).Data[corev1.TLSCertKey])[0]
	w.Must(leaf.CheckSignatureFrom(pki.Certificates(secret.Data[corev1.TLSCertKey])[0]))
	w.Pod("orders-100")
}
