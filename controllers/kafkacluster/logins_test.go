package kafkacluster_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/certificates"
	"koperator.dev/koperator/internal/testenv"
)

// Brokers start whatever happens to the Secret with the logins of a listener, and a condition says what is wrong with it.
func TestListenerWithLoginsOfOnesOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Listeners[0].Authentication = &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationCustom, Custom: &v1beta1.CustomAuthentication{
		SASLMechanism: "PLAIN", JAASConfig: &v1beta1.JAASConfigSource{SecretName: "ldap", Key: "jaas"},
	}}
	w.Start(kc)
	give := func(login string) {
		w.Helper()
		secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "ldap", Namespace: w.Namespace}, StringData: map[string]string{"jaas": login}}
		if w.Exists("ldap", &corev1.Secret{}) {
			w.Must(w.Client.Update(w, secret))
		} else {
			w.Must(w.Client.Create(w, secret))
		}
	}
	expect := func(login, problem string) {
		w.Helper()
		w.Clock.Step(2 * time.Minute)
		w.Pass("orders")
		if has := string(testenv.Get(w.World, "orders-logins", &corev1.Secret{}).Data["internal"]); has != login {
			w.Errorf("the brokers have %s, want %s", has, login)
		}
		if c := w.Condition("orders", v1beta1.ConditionListenersReady); (c.Status == metav1.ConditionTrue) != (problem == "") || !strings.Contains(c.Message, problem) {
			w.Errorf("got %s %s, want %q", c.Status, c.Message, problem)
		}
	}
	const nobody = "org.apache.kafka.common.security.plain.PlainLoginModule required;"
	expect(nobody, "there is no Secret ldap")
	give("user=alice")
	expect(nobody, "the key jaas of Secret ldap must have one login module")
	give("com.sun.security.auth.module.LdapLoginModule required userProvider=\"ldap://a\";")
	expect(nobody, "com.sun.security.auth.module.LdapLoginModule, with which Kafka does not start")
	const alice = "org.apache.kafka.common.security.plain.PlainLoginModule required\n  user_alice=\"a b\";"
	give(alice + "\n")
	expect(alice, "")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "ldap", &corev1.Secret{})))
	w.Clock.Step(certificates.SourceInterval)
	w.RestartManager()
	expect(alice, "there is no Secret ldap")
}

// A listener leaves the spec. Until the brokers have been restarted for that, they do not start without its logins.
func TestLoginsOfFormerListener(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	custom := &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationCustom, Custom: &v1beta1.CustomAuthentication{
		SASLMechanism: "PLAIN", JAASConfig: &v1beta1.JAASConfigSource{SecretName: "ldap"},
	}}
	kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: "former", Port: 9400, Authentication: custom}, v1beta1.Listener{Name: "staff", Port: 9401, Authentication: custom})
	w.Start(kc)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners = slices.DeleteFunc(spec.Listeners, func(l v1beta1.Listener) bool { return l.Name == "former" })
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
	})
	w.Pass("orders")
	if data := testenv.Get(w.World, "orders-logins", &corev1.Secret{}).Data; len(data["former"]) == 0 || len(data["staff"]) == 0 {
		t.Errorf("brokers do not start again with the logins %v", slices.Collect(maps.Keys(data)))
	}
}

// A broker that crashes before the restart for a renamed listener reads the logins under the former name. They must be the present ones, unless
// those are for another mechanism, with which it would not start.
func TestLoginsOfRenamedListener(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Listeners[0].Authentication = &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationCustom, Custom: &v1beta1.CustomAuthentication{
		SASLMechanism: "PLAIN", JAASConfig: &v1beta1.JAASConfigSource{SecretName: "staff"},
	}}
	const alice = `org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="a"`
	given := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "staff", Namespace: w.Namespace}}
	given.StringData = map[string]string{"sasl.jaas.config": alice + ` user_bob="b";`}
	w.Must(w.Client.Create(w, given))
	w.Start(kc)
	name := "renamed"
	expect := func(login, want string) {
		w.Helper()
		given.StringData = map[string]string{"sasl.jaas.config": login}
		w.Must(w.Client.Update(w, given))
		w.Clock.Step(certificates.SourceInterval)
		w.Pass("orders")
		if data := testenv.Get(w.World, "orders-logins", &corev1.Secret{}).Data; string(data["internal"]) != want || string(data[name]) != login {
			t.Errorf("brokers have the logins %s", data)
		}
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[0].Name, spec.Rollout = name, &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
	})
	expect(alice+";", alice+";")
	name = "kerberos"
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[0].Name, spec.Listeners[0].Authentication.Custom.SASLMechanism = name, "GSSAPI"
	})
	expect("com.sun.security.auth.module.Krb5LoginModule required;", alice+";")
}
