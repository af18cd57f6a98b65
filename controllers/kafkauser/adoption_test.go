package kafkauser

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// adoptedWorld has a revertible adoption. Kafka knows the user app, whose password is also in the Secret vault.
func adoptedWorld(t *testing.T, mechanisms ...kafka.Mechanism) *world {
	w := newWorld(t)
	w.pvc(100)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Adoption = &v1beta1.Adoption{Quorum: v1beta1.StaticQuorum, ACLsEnforced: true}
	})
	for _, m := range mechanisms {
		w.Must(w.kafka.SetPasswords(w, []kafka.Password{{User: "app", Mechanism: m, Password: "old"}}))
	}
	for _, topic := range []string{"payments", "legacy"} {
		w.Must(w.kafka.CreateACLs(w, []kafka.ACL{{User: "app", Resource: kmsg.ACLResourceTypeTopic, Name: topic, Operation: kmsg.ACLOperationWrite, Host: kafka.AnyHost}}))
	}
	w.Must(w.kafka.AlterQuotas(w, map[string]kafka.QuotaChange{"app": {Set: map[string]float64{kafka.ConsumerByteRate: 1000}}}))
	w.write("vault", map[string][]byte{passwordKey: []byte("old")})
	w.kafka.ResetCalls()
	return w
}

func asApp(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = "app" }

func fromVault(u *v1beta1.KafkaUser) {
	u.Spec.Authentication.Password = &v1beta1.PasswordSource{SecretName: "vault"}
}

func finalize(spec *v1beta1.KafkaClusterSpec) { spec.Adoption.Finalized = true }

// mustAccept checks under which mechanisms a password of app works.
func (w *world) mustAccept(password string, want ...kafka.Mechanism) {
	w.Helper()
	var got []kafka.Mechanism
	w.kafka.Edit(func(s *kafkafake.State) {
		got = slices.DeleteFunc(slices.Clone(allMechanisms), func(m kafka.Mechanism) bool { return !s.Users.LogIn("app", m, password) })
	})
	if !slices.Equal(got, want) {
		w.Errorf("the password %s works under %v, want %v", password, got, want)
	}
}

func (w *world) appMustHave(acls, quotas int) {
	w.Helper()
	users, err := w.kafka.Users(w, "app")
	w.Must(err)
	if app := users["app"]; len(app.ACLs) != acls || len(app.Quotas) != quotas {
		w.Errorf("got %+v, want %d ACLs and %d quotas", app, acls, quotas)
	}
}

func (w *world) mustDeleteAtOnce(user *v1beta1.KafkaUser) {
	w.Helper()
	w.Must(w.Client.Delete(w, user))
	w.pass()
	if w.Exists(user.Name, &v1beta1.KafkaUser{}) {
		w.Errorf("the deletion of %s hangs", user.Name)
	}
}

func TestAdoptedPasswordKeepsWorking(t *testing.T) {
	for _, had := range [][]kafka.Mechanism{{kafka.SHA256}, {kafka.SHA512}, allMechanisms} {
		t.Run(fmt.Sprint(had), func(t *testing.T) {
			w := adoptedWorld(t, had...)
			w.user("billing", scram, asApp, fromVault)
			w.pass()
			w.mustBeReady("billing")
			if calls := fmt.Sprint(w.kafka.Changes()); strings.Contains(calls, "DeleteACLs") || strings.Contains(calls, "WRITE") || strings.Contains(calls, "unknown") {
				t.Errorf("access was interrupted: %s", calls)
			}
			w.kafka.ResetCalls()
			w.Clock.Step(2 * usualOverlap)
			w.pass()
			if calls := w.kafka.Changes(); len(calls) > 0 {
				t.Errorf("a settled user causes %v", calls)
			}
			w.mustAccept("old", allMechanisms...)

			w.Must(w.kafka.SetPasswords(w, []kafka.Password{{User: "app", Mechanism: kafka.SHA256}}))
			w.later(time.Minute)
			w.mustAccept("old", allMechanisms...)

			w.write("vault", map[string][]byte{passwordKey: []byte("new")})
			w.later(time.Minute)
			w.mustAccept("new", allMechanisms...)
		})
	}
}

func TestExternalIdentityKeepsItsPassword(t *testing.T) {
	w := adoptedWorld(t, kafka.SHA256)
	w.user("billing", v1beta1.AuthenticationNone, asApp)
	w.pass()
	w.Clock.Step(2 * usualOverlap)
	w.pass()
	w.mustBeReady("billing")
	w.mustAccept("old", kafka.SHA256)
}

func TestGeneratedPasswordReplacesNoExistingOne(t *testing.T) {
	w := adoptedWorld(t, allMechanisms...)
	w.editCluster(finalize)
	user := w.user("billing", scram, asApp)
	w.later(2 * resyncEvery)
	w.mustNotBeReady("billing", "PasswordMissing", "already has a password")
	w.mustDeleteAtOnce(user)
	if calls := w.kafka.Changes(); len(calls) > 0 {
		t.Errorf("a refused user causes %v", calls)
	}
}

// The first attempt leaves a password in Kafka, and no Secret.
func TestGeneratedPasswordForAnExplicitPrincipal(t *testing.T) {
	w := adoptedWorld(t)
	user := w.user("billing", scram, asApp)
	w.r.Client = forbidden{w.r.Client}
	w.pass()
	w.restart()
	w.pass()
	w.mustBeReady("billing")
	has := credentialsIn(w.secretOf("billing"))
	w.mustAccept(has.password, has.mechanism)
	w.mustDeleteAtOnce(user)
	w.mustAccept(has.password)
	w.appMustHave(0, 0)
}

func TestAdoptedACLsStayUntilFinalized(t *testing.T) {
	w := adoptedWorld(t, kafka.SHA512)
	w.user("billing", scram, asApp, fromVault)
	w.pass()
	w.appMustHave(3, 1)
	if message := w.ready("billing").Message; !strings.HasSuffix(message, ": app may WRITE TOPIC legacy, consumer_byte_rate") {
		t.Errorf("got %q", message)
	}
	w.editCluster(finalize)
	w.pass()
	w.appMustHave(2, 0)
}

func TestRevertedAdoptionRevokesNothing(t *testing.T) {
	for isFinalized, want := range map[bool]string{false: "", true: "app"} {
		w := adoptedWorld(t, allMechanisms...)
		user := w.user("billing", scram, asApp, fromVault)
		w.pass()
		w.absent = true
		if isFinalized {
			w.editCluster(finalize)
			w.pass()
		}
		w.Must(w.Client.Delete(w, w.Cluster("orders")))
		w.absent = false // the client can outlive the KafkaCluster
		w.restart()
		w.pass()
		w.mustDeleteAtOnce(user)
		w.mustAccept("old", allMechanisms...)
		w.appMustHave(3, 1)
		if got := testenv.Get(w.World, "orders-100-a", &corev1.PersistentVolumeClaim{}).Annotations[v1beta1.AnnotationDeletedUsers]; got != want {
			t.Errorf("finalized %t: the pending revocations are %q, want %q", isFinalized, got, want)
		}
	}
}

func TestSCRAMPrincipalOfAnotherUser(t *testing.T) {
	w := newWorld(t)
	for i, principal := range []string{"CN=orders-admin,O=koperator", "payments.billing", "\n koperator-node", "ANONYMOUS"} {
		name := fmt.Sprint("user-", i)
		w.user(name, scram, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = principal })
		w.pass()
		w.mustNotBeReady(name, "PrincipalNotAllowed", strings.TrimSpace(principal))
	}
	if calls := w.kafka.Changes(); len(calls) > 0 {
		t.Errorf("refused users cause %v", calls)
	}
}

func TestAdoptedUserAwaitsItsNextListener(t *testing.T) {
	w := adoptedWorld(t, allMechanisms...)
	w.user("billing", scram, asApp, fromVault)
	w.pass()
	w.listener("public")
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[2].Authentication = spec.Listeners[1].Authentication
	})
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener = "public" })
	w.pass()
	w.Clock.Step(2 * usualOverlap)
	w.pass()
	w.mustNotBeReady("billing", "ClusterNotReady", "points to the listener scram")
	w.mustAccept("old", allMechanisms...)
}

func TestSubjectPrefersTheListenerWithClientCAs(t *testing.T) {
	listeners := []v1beta1.Listener{{Name: "own"}, {Name: "company", TLS: &v1beta1.ListenerTLS{ClientCAs: &v1beta1.ClientCAs{SecretName: "company"}}}}
	if got := listenerOf(v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Principal: "CN=app"}, listeners); got != 1 {
		t.Errorf("got listener %d", got)
	}
}

func TestTenantCannotTakeOverAnAdoptedUser(t *testing.T) {
	w := adoptedWorld(t)
	team := w.NewNamespace("payments-")
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	w.Must(w.kafka.SetPasswords(w, []kafka.Password{{User: team + ".api", Mechanism: kafka.SHA512, Password: "old"}}))
	w.kafka.ResetCalls()
	user := w.user("api", scram, func(u *v1beta1.KafkaUser) {
		u.Namespace, u.Spec.ClusterRef.Namespace, u.Spec.Produce = team, w.Namespace, nil
	})
	w.pass()
	w.Must(w.Client.Get(w, client.ObjectKeyFromObject(user), user))
	if calls := w.kafka.Changes(); len(calls) > 0 || !strings.Contains(fmt.Sprint(user.Status), "already has a user") {
		t.Errorf("got %v and %+v", calls, user.Status)
	}
}
