//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestDevelopment uses the development sample with kcat's defaults.
func TestDevelopment(t *testing.T) {
	needLocalCluster(t)
	kc := &v1beta1.KafkaCluster{}
	decodeSample(t, "development.yaml", newNamespace(t), kc)
	small := newCluster("", "", nil, nil).Spec
	kc.Spec.Version, kc.Spec.Image, kc.Spec.NetworkPolicies = small.Version, small.Image, small.NetworkPolicies
	start(t, kc)
	echoWithKcat(t, "dev-bootstrap."+kc.Namespace+".svc:9092", "greetings")
}

func echoWithKcat(t *testing.T, bootstrap, topic string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	const script = `echo hello | kcat -b "$0" -t "$1" -P && kcat -b "$0" -t "$1" -C -e`
	cmd := exec.CommandContext(ctx, "sh", "-c", script, bootstrap, topic)
	cmd.WaitDelay = time.Second
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "hello\n") {
		t.Errorf("kcat -b %s: %v\n%s", bootstrap, err, out)
	}
}

// newPair is the smallest cluster that stays writable through a rolling restart.
func newPair(t *testing.T) *v1beta1.KafkaCluster {
	kc := newCluster("orders", newNamespace(t), []int32{0}, []int32{100, 101})
	kc.Spec.Config = v1beta1.Config{
		"default.replication.factor": "2", "min.insync.replicas": "1",
		"offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2",
	}
	return kc
}

// TestHardening starts with every insecure setting, and follows docs/security.md#securing-an-open-cluster while clients write.
func TestHardening(t *testing.T) {
	needLocalCluster(t)
	const topic, password = "payments", " a\" user_eve=\"e\\n\\\r\n\t${koperator:/etc/kafka/logins:old.plain}$1 /* é€🔑 '; #\\"
	kc, withoutTLS := newPair(t), &v1beta1.ListenerTLS{Enabled: new(false)}
	for name, users := range map[string]map[string]string{
		"users": {"alice": password, "9-Bob_.x": "b\n", "payments.admin": "p"},
		"fewer": {"alice": password},
	} {
		createAll(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: kc.Namespace}, StringData: users})
	}
	kc.Spec.Listeners = append(kc.Spec.Listeners,
		v1beta1.Listener{Name: "old", Port: 9092, TLS: withoutTLS, Authentication: &v1beta1.ListenerAuthentication{
			Type: v1beta1.AuthenticationSCRAM, Plain: &v1beta1.PlainAuthentication{SecretName: "users", AllowWithoutTLS: true},
		}},
		v1beta1.Listener{Name: "outside", Port: 9094, TLS: withoutTLS, External: &v1beta1.ExternalAccess{
			Mode: v1beta1.ExternalPortPerBroker, BrokerPorts: &v1beta1.BrokerPorts{First: firstBrokerPort, Count: 2}, AllowWithoutTLS: true,
		}})
	kc.Spec.Envoy = &v1beta1.Envoy{Image: settings.envoyImage, ImagePullPolicy: corev1.PullIfNotPresent}
	kc.Spec.Authorization = &v1beta1.Authorization{AllowAll: true}
	c := start(t, kc)
	c.pace = 50 * time.Millisecond
	if warnings := conditionOf(c.mustGet(t), v1beta1.ConditionSpecAccepted).Message; strings.Count(warnings, "without TLS") != 2 {
		t.Errorf("got %q, want one warning per listener", warnings)
	}
	for _, name := range []string{topic, "external", "greetings"} {
		spreadTopic(t, c.dial(t), name, 2, 2)
	}
	old, outside := []string{c.address(100, 9092), c.address(101, 9092)}, externalOf(c.mustGet(t), "outside").Bootstrap
	plaintext, alice := kgo.Dialer(dialPod), plain.Auth{User: "alice", Pass: password}
	login := func(auth plain.Auth, want error) {
		t.Helper()
		for _, broker := range old {
			if err := c.dialAt(t, []string{broker}, plaintext, kgo.SASL(auth.AsMechanism())).Ping(t.Context()); !errors.Is(err, want) {
				t.Errorf("%q as %q at %s: got %v, want %v", auth.User, auth.Zid, broker, err, want)
			}
		}
	}
	bob := plain.Auth{User: "9-Bob_.x", Pass: "b"}
	login(alice, nil)
	login(bob, nil)
	login(plain.Auth{User: "alice", Pass: " a"}, kerr.SaslAuthenticationFailed)
	login(plain.Auth{User: "payments.admin", Pass: "p"}, kerr.SaslAuthenticationFailed)
	login(plain.Auth{User: "alice", Pass: password, Zid: " koperator-admin"}, kerr.SaslAuthenticationFailed)
	echoWithKcat(t, outside, "greetings")
	legacy := c.startTrafficThrough(t, topic, old, plaintext, kgo.SASL(alice.AsMechanism()))
	external := c.startTrafficThrough(t, "external", []string{outside}, plaintext)

	// Another Secret is read at once, unlike an edit. Its revocation waits for no approval.
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[1].Authentication.Plain.SecretName = "fewer"
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
	})
	c.waitMessage(t, patience, "still accepts the revoked passwords of 9-Bob_.x,")
	c.waitBroker(t, 101, patience, "due for a restart", func(n v1beta1.NodeStatus) bool { return strings.Contains(n.RestartReason, "PLAIN") })
	c.waitReady(t, patience)
	login(bob, kerr.SaslAuthenticationFailed)
	login(alice, nil)
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = kc.Spec.Rollout })

	page := manualPage{"security.md", t.TempDir(), c.namespace}
	page.follow(t, `"secure"`)
	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Name: "billing", Namespace: c.namespace}}
	user.Spec.ClusterRef.Name, user.Spec.Produce = c.name, []v1beta1.TopicPattern{"secured"}
	user.Spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationSCRAM}
	createAll(t, user)
	waitUser(t, user)
	c.waitReady(t, patience)
	var secret binding
	waitFor(t, patience, "the Secret to name the TLS listener", func(ctx context.Context) (string, bool) {
		var err error
		secret, err = bindingOf(ctx, user)
		return fmt.Sprint(err), string(secret["securityProtocol"]) == "SASL_SSL"
	})
	if err := c.dialAt(t, old, plaintext, kgo.SASL(secret.scram())).Ping(t.Context()); err != nil {
		t.Errorf("SCRAM beside PLAIN: %v", err)
	}
	spreadTopic(t, c.dial(t), "secured", 2, 2)
	secured := c.startTrafficThrough(t, "secured", []string{string(secret["bootstrapServers"])}, kgo.Dialer(secret.dial), kgo.SASL(secret.scram()))
	legacy.end(t, c)
	external.end(t, c)
	places := c.objects(t)
	places["the broker's log"] = []byte(mustKubectl(t, "logs", "-n", c.namespace, "orders-100"))
	for place, content := range places {
		if strings.Contains(string(content), "user_eve") {
			t.Errorf("%s contains the password", place)
		}
	}

	lives := c.lives(t)
	page.follow(t, `"allowAll"`)
	waitRefused(t, dialAs(t, user), topic)
	waitFor(t, patience, "the PLAIN user to be denied", func(ctx context.Context) (string, bool) {
		err := c.dialAt(t, old, plaintext, kgo.SASL(alice.AsMechanism()), kgo.DisableIdempotentWrite()).ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
		return fmt.Sprint(err), errors.Is(err, kerr.TopicAuthorizationFailed)
	})
	mustKubectl(t, "delete", "secret", "fewer", "-n", c.namespace)
	c.waitMessage(t, patience, "accepts its PLAIN passwords only until")
	login(alice, nil)
	c.requireSameLives(t, lives)
	// This skips the hour.
	mustKubectl(t, "annotate", "--overwrite", "secret", "orders-logins", "-n", c.namespace, `kafka.koperator.dev/credential-deadlines={"old.plain":"2020-01-01T00:00:00Z"}`)
	c.waitMessage(t, patience, "still accepts the revoked passwords of alice,")
	c.waitMessageWithout(t, "still accepts")
	c.waitReady(t, patience)
	login(alice, kerr.SaslAuthenticationFailed)

	c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners, spec.Envoy = slices.Delete(spec.Listeners, 1, 3), nil
	})
	c.waitReady(t, patience)
	secured.waitForMore(t, patience, "without the old listeners")
	secured.end(t, c)
	if warnings := conditionOf(c.mustGet(t), v1beta1.ConditionSpecAccepted).Message; strings.Contains(warnings, "TLS") {
		t.Errorf("a warning is left: %s", warnings)
	}
}
