//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/jvm"
)

// TestUsers gives a team of another namespace two users: one with a certificate, and one with a password. Clients that know nothing but
// their Secrets write and read what they may, and nothing else.
func TestUsers(t *testing.T) {
	t.Parallel()
	kc := alone(newCluster("users", newNamespace(t), []int32{0}, []int32{100}))
	kc.Spec.JVM.Options = jvm.WithDefaultCiphers()
	kc.Spec.Listeners = append(kc.Spec.Listeners, scramListener())
	kc.Spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
	team := newNamespace(t)
	c := start(t, kc)
	admin := c.dial(t)
	for _, topic := range []string{"payments.in", "secrets"} {
		spreadTopic(t, admin, topic, 1, 1)
	}
	create := func(name string, by v1beta1.AuthenticationType) *v1beta1.KafkaUser {
		user := &v1beta1.KafkaUser{}
		user.Name, user.Namespace = name, team
		user.Spec = v1beta1.KafkaUserSpec{
			ClusterRef: v1beta1.NamespacedClusterReference{Name: kc.Name, Namespace: kc.Namespace}, Authentication: &v1beta1.UserAuthentication{Type: by},
			Produce: []v1beta1.TopicPattern{"payments.in"},
			Consume: []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"payments.in"}, Group: "payments." + name}},
		}
		if err := kube.Create(t.Context(), user); err != nil {
			t.Fatal(err)
		}
		return user
	}
	other := create("other", v1beta1.AuthenticationSCRAM)
	waitUser(t, other)
	for _, user := range []*v1beta1.KafkaUser{create("certificate", v1beta1.AuthenticationTLS), create("password", v1beta1.AuthenticationSCRAM)} {
		waitUser(t, user)
		application := dialAs(t, user, kgo.ConsumerGroup("payments."+user.Name), kgo.ConsumeTopics("payments.in"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		took := waitFor(t, patience, "the broker to know its rights", func(ctx context.Context) (string, bool) {
			err := application.ProduceSync(ctx, &kgo.Record{Topic: "payments.in", Value: []byte(user.Name)}).FirstErr()
			return fmt.Sprint(err), err == nil
		})
		logSpeed(t, "from a KafkaUser that is ready to its first record: %s", seconds(took))
		if err := application.ProduceSync(t.Context(), &kgo.Record{Topic: "secrets", Value: []byte(user.Name)}).FirstErr(); !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("%s writes to another topic: %v", user.Name, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		if fetched := application.PollFetches(ctx); fetched.NumRecords() == 0 {
			t.Errorf("%s cannot read: %v", user.Name, fetched.Err())
		}
		cancel()
		requireOwnPassword(t, user, other)

		modify(t, user, func() { user.Spec.Produce = nil })
		took = waitRefused(t, application, "payments.in")
		logSpeed(t, "from the removal of a right to its end on an open connection: %s", seconds(took))
		if took > time.Second {
			t.Logf("this is more than the second that is aimed at")
		}
		modify(t, user, func() { user.Spec.Produce = []v1beta1.TopicPattern{"payments.in"} })
		waitFor(t, patience, "the right to be back", func(ctx context.Context) (string, bool) {
			err := application.ProduceSync(ctx, &kgo.Record{Topic: "payments.in"}).FirstErr()
			return fmt.Sprint(err), err == nil
		})
		if err := kube.Delete(t.Context(), user); err != nil {
			t.Fatal(err)
		}
		waitRefused(t, application, "payments.in")
	}
}

// waitRefused waits until a client may not write any more.
func waitRefused(t *testing.T, cl *kgo.Client, topic string) time.Duration {
	t.Helper()
	return waitFor(t, patience, "the end of its right to write", func(ctx context.Context) (string, bool) {
		err := cl.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
		return "it still writes", errors.Is(err, kerr.TopicAuthorizationFailed)
	})
}

// requireOwnPassword fails if a password lets in anybody but its owner.
func requireOwnPassword(t *testing.T, user, other *v1beta1.KafkaUser) {
	t.Helper()
	secret, err := bindingOf(t.Context(), user)
	if err != nil {
		t.Fatal(err)
	}
	impostor := maps.Clone(secret)
	if impostor["username"] = []byte(other.Namespace + "." + other.Name); len(secret["password"]) == 0 {
		return
	}
	ping := func(b binding) error {
		ctx, cancel := context.WithTimeout(t.Context(), patienceOfKafka)
		defer cancel()
		return b.client(t).Ping(ctx)
	}
	if err := ping(secret); err != nil {
		t.Errorf("%s cannot log in: %v", user.Name, err)
	}
	if err := ping(impostor); !errors.Is(err, kerr.SaslAuthenticationFailed) {
		t.Errorf("%s logs in as %s: %v", user.Name, other.Name, err)
	}
}

func waitUser(t *testing.T, user *v1beta1.KafkaUser) {
	t.Helper()
	waitFor(t, patience, "user "+user.Name+" to be ready", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(user), user); err != nil {
			return err.Error(), false
		}
		ready := ptr.Deref(meta.FindStatusCondition(user.Status.Conditions, v1beta1.ConditionReady), metav1.Condition{})
		return ready.Reason + ": " + ready.Message, ready.Status == metav1.ConditionTrue && ready.Reason == "Ready"
	})
}

// dialAs makes a client from the Secret of a user alone.
func dialAs(t *testing.T, user *v1beta1.KafkaUser, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	secret, err := bindingOf(t.Context(), user)
	if err != nil {
		t.Fatal(err)
	}
	return secret.client(t, options...)
}

// binding is what is in the Secret of a user.
type binding map[string][]byte

func bindingOf(ctx context.Context, user *v1beta1.KafkaUser) (binding, error) {
	secret := &corev1.Secret{}
	err := kube.Get(ctx, client.ObjectKey{Namespace: user.Namespace, Name: user.Status.Binding.Name}, secret)
	return secret.Data, err
}

func (b binding) client(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	options = append(options, kgo.SeedBrokers(string(b["bootstrapServers"])), kgo.Dialer(b.dial))
	if len(b["password"]) > 0 {
		options = append(options, kgo.SASL(b.scram()))
	}
	cl, err := kgo.NewClient(append(options, kgo.DisableClientMetrics())...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// dial connects to a broker with the certificate, if there is one.
func (b binding) dial(ctx context.Context, network, address string) (net.Conn, error) {
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(b["ca.crt"])
	if len(b["tls.crt"]) > 0 {
		pair, err := tls.X509KeyPair(b["tls.crt"], b["tls.key"])
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return dialPodTLS(config)(ctx, network, address)
}

// scram logs in with the password.
func (b binding) scram() sasl.Mechanism {
	auth := scram.Auth{User: string(b["username"]), Pass: string(b["password"])}
	if string(b["saslMechanism"]) == "SCRAM-SHA-256" {
		return auth.AsSha256Mechanism()
	}
	return auth.AsSha512Mechanism()
}
