package kafkauser

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/servertime"
	"koperator.dev/koperator/internal/tenancy"
	"koperator.dev/koperator/internal/testenv"
)

const scram = v1beta1.AuthenticationSCRAM

// One file gives working credentials with exactly the rights that it asks for.
func TestNewUsers(t *testing.T) {
	testenv.NeedsAPIServer(t, "this controller's path through a real server")
	w := newWorld(t)
	w.user("billing", "")
	w.user("shipping", scram, func(u *v1beta1.KafkaUser) {
		u.Spec.Quotas = &v1beta1.UserQuotas{RequestPercentage: 50}
	})
	w.pass()
	w.mustBeReady("billing", "shipping")
	secret := w.secretOf("billing")
	leaf := pki.Leaf{CertificatePEM: secret.Data[corev1.TLSCertKey], KeyPEM: secret.Data[corev1.TLSPrivateKeyKey]}
	request := pki.Request{CommonName: tenancy.UserName(w.Namespace, "billing"), Unit: tenancy.UserUnit, Client: true}
	if reason := pki.Check(leaf, w.authority, request, w.Clock.Now()); reason != "" {
		t.Errorf("the certificate: %s", reason.Message())
	}
	if !w.authenticates("shipping", w.secretOf("shipping")) {
		t.Error("the password does not work")
	}
	for _, name := range []string{"billing", "shipping"} {
		if !w.mayWrite(name, "payments") || w.mayWrite(name, "payments2") {
			t.Errorf("%s has other rights than it asks for", name)
		}
	}
	// The Secret is the sign for the application to start.
	changes := w.kafka.Changes()
	if len(changes) != 3 || !strings.HasPrefix(changes[0], "CreateACLs") {
		t.Errorf("Kafka was told %q", changes)
	}

	w.kafka.ResetCalls()
	w.Writes = nil
	w.later(time.Hour)
	w.restart()
	w.pass()
	if len(w.Writes) > 0 || len(w.kafka.Changes()) > 0 {
		t.Errorf("with nothing to do, it wrote %v and told Kafka %v", w.Writes, w.kafka.Changes())
	}
}

func TestRightsChange(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.user("billing-archive", "")
	w.pass()
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.Produce = []v1beta1.TopicPattern{"invoices*"} })
	w.kafka.ResetCalls()
	w.pass()
	if w.mayWrite("billing", "payments") || !w.mayWrite("billing", "invoices-2") || !w.mayWrite("billing-archive", "payments") {
		t.Errorf("other rights than asked for, after %v", w.kafka.Changes())
	}
	if calls := w.kafka.Calls(); len(calls) != 3 || calls[0].Args != w.Namespace+".billing" {
		t.Errorf("one change takes more than it needs: %v", calls)
	}
	// Somebody gives rights by hand.
	w.Must(w.kafka.CreateACLs(w, []kafka.ACL{aclOf(w.Namespace+".billing", v1beta1.ACL{Resource: v1beta1.ResourceTopic, Name: "secrets"}, "Write")}))
	w.later(resyncEvery)
	if w.mayWrite("billing", "secrets") {
		t.Error("rights that the spec does not have stay")
	}
}

// A user that is deleted loses its rights first, since open connections live on. Nobody else loses anything.
func TestDeletedUser(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram, func(u *v1beta1.KafkaUser) { u.Spec.Quotas = &v1beta1.UserQuotas{RequestPercentage: 50} })
	w.user("shipping", scram)
	w.pass()
	secret := w.secretOf("billing")
	w.kafka.ResetCalls()
	w.kafka.SetDown(true)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})))
	w.pass()
	w.mustNotBeReady("billing", "AccessNotEnded", "Kafka")
	w.kafka.SetDown(false)
	w.later(time.Minute)
	if w.Exists("billing", &v1beta1.KafkaUser{}) {
		t.Fatal("it is still there")
	}
	var told []string
	for _, line := range w.kafka.Changes() {
		told = append(told, strings.Split(line, "(")[0])
	}
	if !slices.Equal(told, []string{"DeleteUserACLs", "SetPasswords", "AlterQuotas"}) {
		t.Errorf("Kafka was told %v", told)
	}
	if w.authenticates("billing", secret) || w.mayWrite("billing", "payments") {
		t.Error("it still has access")
	}
	if !w.authenticates("shipping", w.secretOf("shipping")) || !w.mayWrite("shipping", "payments") {
		t.Error("another user has lost its access")
	}
}

// A deletion never hangs for a cluster that does not exist any more.
func TestDeletedWithCluster(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.pass()
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.absent = true
	w.pass()
	w.mustNotBeReady("billing", "ClusterNotFound", "there is no KafkaCluster orders")
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})))
	w.pass()
	if w.Exists("billing", &v1beta1.KafkaUser{}) {
		t.Error("the user cannot be deleted")
	}
}

// The disks of a deleted cluster remember its users, and the claims who was deleted meanwhile.
func TestDeletedWhileClusterIsGone(t *testing.T) {
	w := newWorld(t)
	w.pvc(100)
	for _, name := range []string{"billing", "reborn", "shipping"} {
		w.user(name, scram)
	}
	w.pass()
	byHand := kafka.ACL{User: "john.doe", Resource: kmsg.ACLResourceTypeTopic, Name: "payments", Operation: kmsg.ACLOperationWrite, Host: kafka.AnyHost}
	w.Must(w.kafka.CreateACLs(w, []kafka.ACL{byHand}))
	billing, reborn := w.secretOf("billing"), w.secretOf("reborn")

	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.absent = true
	w.pass()
	for _, name := range []string{"billing", "reborn"} {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &v1beta1.KafkaUser{})))
		w.pass()
	}
	w.Must(w.Client.Delete(w, reborn)) // as the garbage collector does
	w.restart()
	w.user("reborn", scram)
	w.createCluster()
	w.pass()
	w.absent = false
	w.later(time.Hour)

	if w.authenticates("billing", billing) || w.mayWrite("billing", "payments") {
		t.Error("billing is deleted, and has its access again")
	}
	if w.authenticates("reborn", reborn) || !w.authenticates("reborn", w.secretOf("reborn")) || !w.mayWrite("reborn", "payments") {
		t.Error("the new user has other access than its Secret says")
	}
	if !w.authenticates("shipping", w.secretOf("shipping")) || !w.mayWrite("shipping", "payments") {
		t.Error("shipping has lost its access")
	}
	if users, err := w.kafka.Users(w, byHand.User); err != nil || len(users[byHand.User].ACLs) != 1 {
		t.Errorf("somebody who never was a KafkaUser has %v, %v", users, err)
	}
	if pvc := testenv.Get(w.World, "orders-100-a", &corev1.PersistentVolumeClaim{}); pvc.Annotations[v1beta1.AnnotationDeletedUsers] != "" {
		t.Errorf("still to be done: %s", pvc.Annotations[v1beta1.AnnotationDeletedUsers])
	}
}

// A principal can have blanks: a certificate says O=Acme Inc, say.
func TestDeletedPrincipalWithBlanks(t *testing.T) {
	w := newWorld(t)
	w.pvc(100)
	const principal, other = "CN=billing,O=Acme Inc", "Inc"
	w.user("billing", v1beta1.AuthenticationNone, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = principal })
	w.pass()
	w.Must(w.kafka.CreateACLs(w, []kafka.ACL{{User: other, Resource: kmsg.ACLResourceTypeTopic, Name: "payments", Operation: kmsg.ACLOperationWrite, Host: kafka.AnyHost}}))
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.pass()
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})))
	w.pass()
	w.createCluster()
	w.pass()
	users, err := w.kafka.Users(w)
	w.Must(err)
	if len(users[principal].ACLs) > 0 || len(users[other].ACLs) == 0 {
		t.Errorf("of the deleted user and somebody else, Kafka knows %v", users)
	}
}

// However many are deleted while their cluster is gone, it can come back: its claims have room for other notes.
func TestTooManyAreDeletedWhileClusterIsGone(t *testing.T) {
	w := newWorld(t)
	w.pvc(100)
	w.user("billing", "")
	w.pass()
	pvc := testenv.Get(w.World, "orders-100-a", &corev1.PersistentVolumeClaim{})
	pvc.Annotations = map[string]string{v1beta1.AnnotationDeletedUsers: strings.Repeat("x", maxRevocationBytes)}
	w.Must(w.Client.Update(w, pvc))
	w.Must(w.Client.Delete(w, w.Cluster("orders")))
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})))
	if _, err := w.r.Reconcile(w, w.request()); err == nil {
		t.Error("nobody learns of it")
	}
	w.mustNotBeReady("billing", "AccessNotEnded", "exceed the annotation size limit")
	w.createCluster()
	w.pass()
	if w.Exists("billing", &v1beta1.KafkaUser{}) || w.mayWrite("billing", "payments") {
		t.Error("the user stays, or its access does")
	}
}

// The whole namespace of a cluster goes, while applications in other namespaces have users of it.
func TestDeletedAfterNamespaceOfCluster(t *testing.T) {
	w := newWorld(t)
	user := w.user("billing", "", func(u *v1beta1.KafkaUser) {
		u.Spec.ClusterRef.Namespace, u.Finalizers = "gone", []string{v1beta1.FinalizerUser}
	})
	w.r.ServerClock = servertime.New(w.r.Client)
	w.Must(w.Client.Delete(w, user))
	if _, err := w.r.Reconcile(w, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: "gone", Name: "orders"}}); err != nil || w.Exists("billing", user) {
		t.Errorf("the user cannot be deleted: %v", err)
	}
}

// Nor for Kafka, if the whole namespace goes.
func TestDeletedWithNamespace(t *testing.T) {
	testenv.NeedsAPIServer(t, "a terminating namespace")
	w := newWorld(t)
	w.pvc(100)
	team := w.NewNamespace("payments-")
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	user := w.user("billing", "", func(u *v1beta1.KafkaUser) {
		u.Namespace, u.Spec.ClusterRef.Namespace, u.Spec.Produce = team, w.Namespace, []v1beta1.TopicPattern{"payments.in"}
	})
	w.pass()
	w.kafka.SetDown(true)
	w.Must(w.Client.Delete(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: team}}))
	w.Must(w.Client.Delete(w, user))
	w.pass()
	if err := w.Client.Get(w, client.ObjectKeyFromObject(user), user); client.IgnoreNotFound(err) != nil || err == nil {
		t.Errorf("the user holds up the deletion of its namespace: %v", err)
	}
	w.kafka.SetDown(false)
	w.pass()
	if users, err := w.kafka.Users(w); err != nil || len(withoutMarks(users[team+".billing"])) > 0 {
		t.Errorf("it is gone, and Kafka knows %v, %v", users, err)
	}
}

// Two teams cannot reach each other's topics, groups, names and principals.
func TestTenants(t *testing.T) {
	w := newWorld(t)
	payments, cards := w.NewNamespace("payments-"), w.NewNamespace("cards-")
	in := func(namespace string, prefixes ...v1beta1.NamePrefix) v1beta1.AllowedNamespaces {
		selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{corev1.LabelMetadataName: v1beta1.LabelValue(namespace)}}
		return v1beta1.AllowedNamespaces{Selector: selector, Owns: prefixes}
	}
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{in(payments, "payments."), in(cards, "cards.")}
	})
	create := func(namespace, name string, change func(*v1beta1.KafkaUserSpec)) *v1beta1.KafkaUser {
		return w.user(name, "", func(u *v1beta1.KafkaUser) {
			u.Namespace, u.Spec.ClusterRef.Namespace = namespace, w.Namespace
			change(&u.Spec)
		})
	}
	thief := create(payments, "thief", func(spec *v1beta1.KafkaUserSpec) {
		spec.Produce = []v1beta1.TopicPattern{"payments.in", "cards.in", "*"}
		spec.Consume = []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{"cards.*"}, Group: "cards.billing"}}
		spec.ACLs = []v1beta1.ACL{
			{Resource: v1beta1.ResourceCluster, Operations: []v1beta1.ACLOperation{"Alter"}},
			{Resource: v1beta1.ResourceTransactionalID, Name: "cards.t", Operations: []v1beta1.ACLOperation{"All"}},
			{Resource: v1beta1.ResourceDelegationToken, Name: "*", Operations: []v1beta1.ACLOperation{"Describe"}},
		}
	})
	impostor := create(payments, "impostor", func(spec *v1beta1.KafkaUserSpec) {
		spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Principal: cards + ".billing"}
	})
	create(cards, "billing", func(spec *v1beta1.KafkaUserSpec) { spec.Produce = []v1beta1.TopicPattern{"cards.in"} })
	w.pass()

	users, err := w.kafka.Users(w)
	w.Must(err)
	for name, want := range map[string]string{
		payments + ".thief": "may WRITE TOPIC payments.in",
		cards + ".billing":  "may WRITE TOPIC cards.in",
	} {
		if acls := users[name].ACLs; len(acls) != 2 || acls[0].Name != acls[1].Name || !strings.Contains(lines(acls), name+" "+want) {
			t.Errorf("%s: %v", name, acls)
		}
	}
	if len(users) != 2 {
		t.Errorf("Kafka knows %v", users)
	}
	for user, want := range map[*v1beta1.KafkaUser]string{
		thief:    "may not grant ACLs on: Topic cards.in, Topic *, Topic cards.*, Group cards.billing, Cluster, TransactionalID cards.t, DelegationToken *.",
		impostor: "can choose a principal",
	} {
		w.Must(w.Client.Get(w, client.ObjectKeyFromObject(user), user))
		if conditions := user.Status.Conditions; len(conditions) != 1 || !strings.Contains(conditions[0].Message, want) {
			t.Errorf("%s: %+v", user.Name, conditions)
		}
	}

	// Whoever is not admitted any more has no rights any more, whether its namespace has changed or the cluster.
	namespace := &corev1.Namespace{}
	w.Must(w.Client.Get(w, client.ObjectKey{Name: cards}, namespace))
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.AllowedNamespaces[1].Selector.MatchLabels["team"] = "cards" })
	w.pass()
	if users, err = w.kafka.Users(w); err != nil || len(users[cards+".billing"].ACLs) != 0 {
		t.Errorf("without the label, Kafka knows %v, %v", users, err)
	}
	namespace.Labels["team"] = "cards"
	w.Must(w.Client.Update(w, namespace))
	w.later(2 * tenants.LookEvery)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) { spec.AllowedNamespaces = spec.AllowedNamespaces[1:] })
	w.pass()
	users, err = w.kafka.Users(w)
	w.Must(err)
	if len(users[payments+".thief"].ACLs) != 0 || len(users[cards+".billing"].ACLs) != 2 {
		t.Errorf("Kafka knows %v", users)
	}
}

// Somebody takes the label of a namespace away, and puts it back a moment later.
func TestLabelIsMissingForAMoment(t *testing.T) {
	w := newWorld(t)
	team := w.NewNamespace("payments-")
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{"team": "payments"}}
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Selector: selector, Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	namespace := &corev1.Namespace{}
	w.Must(w.Client.Get(w, client.ObjectKey{Name: team}, namespace))
	afterLabel := func(value string) {
		t.Helper()
		namespace.Labels["team"] = value
		w.Must(w.Client.Update(w, namespace))
		w.Clock.Step(tenants.LookEvery)
		w.pass()
	}
	mustWrite := func(when string, want ...string) {
		t.Helper()
		users, err := w.kafka.Users(w)
		w.Must(err)
		var topics []string
		for _, entry := range users[team+".billing"].ACLs {
			topics = append(topics, entry.Name)
		}
		if slices.Sort(topics); !slices.Equal(slices.Compact(topics), want) || len(want) > 0 && len(users[team+".billing"].Quotas) != 1 {
			t.Errorf("%s, billing may write to %v, want %v, with quotas %v", when, topics, want, users[team+".billing"].Quotas)
		}
	}
	billing := w.user("billing", "", func(u *v1beta1.KafkaUser) {
		u.Namespace, u.Spec.ClusterRef.Namespace, u.Spec.Produce = team, w.Namespace, []v1beta1.TopicPattern{"payments.in"}
		u.Spec.Quotas = &v1beta1.UserQuotas{RequestPercentage: 50}
	})
	afterLabel("payments")
	mustWrite("with the label", "payments.in")
	afterLabel("payment")
	w.Must(w.Client.Get(w, client.ObjectKeyFromObject(billing), billing))
	billing.Spec.Produce = append(billing.Spec.Produce, "payments.out")
	w.Must(w.Client.Update(w, billing))
	w.pass()
	mustWrite("with a wrong label", "payments.in")
	afterLabel("payments")
	mustWrite("with the label again", "payments.in", "payments.out")
	afterLabel("cards")
	afterLabel("cards")
	mustWrite("with another label for good")
}

// A Secret that is not ours is neither written nor deleted.
func TestForeignSecret(t *testing.T) {
	w := newWorld(t)
	foreign := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "billing-kafka", Namespace: w.Namespace}, Data: map[string][]byte{"a": []byte("b")}}
	w.Must(w.Client.Create(w, foreign))
	w.user("billing", scram)
	w.user("shipping", scram)
	w.later(time.Minute)
	w.mustBeReady("shipping")
	w.mustNotBeReady("billing", "SecretNotOurs", "choose another name in spec.secretName")
	if secret := w.secretOf("billing"); secret.ResourceVersion != foreign.ResourceVersion {
		t.Errorf("it was changed: %v", secret)
	}
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.SecretName = "mine" })
	w.pass()
	w.mustBeReady("billing")
	mine := testenv.Get(w.World, "mine", &corev1.Secret{})
	if !w.authenticates("billing", mine) {
		t.Error("its password does not work")
	}
	// With another name, the credentials stay.
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.SecretName = "other" })
	w.pass()
	if other := testenv.Get(w.World, "other", &corev1.Secret{}); string(other.Data[passwordKey]) != string(mine.Data[passwordKey]) || w.Exists("mine", mine) {
		t.Error("the Secret has not moved")
	}
}

// The condition shows the command that is missing.
func TestForbiddenSecrets(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.r.Client = forbidden{w.r.Client}
	w.pass()
	w.mustNotBeReady("billing", "SecretsForbidden", "kubectl create rolebinding broker-manager-secrets --namespace="+w.Namespace+
		" --clusterrole=koperator-broker-manager-secrets --serviceaccount=koperator-system:broker-manager")
	w.mustNotBeReady("billing", "SecretsForbidden", "no role allows it") // it can be a quota or a policy, too
}

// `kubectl replace` takes the finalizer away, and leaves the generation as it is.
func TestReplacedAndThenDeleted(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.pass()
	secret, before := w.secretOf("billing"), testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Finalizers = nil })
	if !userMatters(before, testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})) {
		t.Error("no pass begins")
	}
	w.pass()
	w.Must(w.Client.Delete(w, before))
	w.pass()
	if w.authenticates("billing", secret) || w.mayWrite("billing", "payments") {
		t.Error("it still has access")
	}
}

// A restore gives objects other UIDs, and drops their owners.
func TestRestoredUserKeepsItsSecret(t *testing.T) {
	w := newWorld(t)
	user := w.user("billing", scram)
	w.pass()
	before := w.secretOf("billing")
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Finalizers = nil })
	w.Must(w.Client.Delete(w, user))
	before.OwnerReferences = nil
	w.Must(w.Client.Update(w, before))
	w.restart()
	user = w.user("billing", scram)
	w.later(time.Minute)
	w.mustBeReady("billing")
	after := w.secretOf("billing")
	if !metav1.IsControlledBy(after, user) || !w.authenticates("billing", before) || string(after.Data[passwordKey]) != string(before.Data[passwordKey]) {
		t.Error("the Secret was not adopted as it is")
	}
}

// Somebody restores a wrong copy of the CA. The cluster refuses it, and every client that got it would be locked out.
func TestRefusedAuthorityIssuesNothing(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.pass()
	before := w.secretOf("billing")
	w.write("orders-admin", map[string][]byte{corev1.TLSCertKey: before.Data[corev1.TLSCertKey]})
	old, err := pki.NewAuthority("orders", w.Clock.Now(), rand.Reader)
	w.Must(err)
	w.write("orders-ca", pki.Succession{Signer: old}.Data())
	for range 2 {
		w.Clock.Step(2 * resyncEvery)
		_, _ = w.r.Reconcile(w, w.request())
	}
	if !reflect.DeepEqual(w.secretOf("billing").Data, before.Data) {
		t.Error("the user trusts a CA that no node has")
	}
	w.mustNotBeReady("billing", "ClusterNotReady", "does not use")
}

// One user whom Kafka refuses is no trouble for the others.
func TestOneBadUser(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.user("shipping", scram)
	w.kafka.Inject(kafkafake.Fault{Method: "CreateACLs", AfterEffect: true, Err: kafka.Refusals{w.Namespace + ".billing": kerr.InvalidRequest}})
	w.pass()
	w.mustNotBeReady("billing", "RefusedByKafka", "INVALID_REQUEST")
	w.mustBeReady("shipping")
	if w.Exists("billing-kafka", &corev1.Secret{}) {
		t.Error("there is a Secret for a user without its rights")
	}
}

// Whatever is interrupted, everybody has working credentials in the end.
func TestCrashes(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.Crash = crash
		w.user("billing", scram)
		w.user("shipping", "")
		_, _ = w.r.Reconcile(w, w.request())
		w.restart()
		w.edit("billing", func(u *v1beta1.KafkaUser) { u.Annotations = map[string]string{v1beta1.AnnotationRotate: "now"} })
		_, _ = w.r.Reconcile(w, w.request())
		w.Crash = nil
		w.restart()
		w.later(time.Minute)
		w.mustBeReady("billing", "shipping")
		if !w.authenticates("billing", w.secretOf("billing")) {
			t.Error("the password does not work")
		}
		return ""
	})
}

// A broker can lose all passwords when it starts.
func TestBrokerLosesPasswords(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.broker(100)
	w.pass()
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.Forget(100) })
	w.pass()
	if w.authenticates("billing", w.secretOf("billing")) {
		t.Fatal("nothing is lost")
	}
	pod := testenv.Get(w.World, "orders-100", &corev1.Pod{})
	w.ChangeStatus(pod, func() { pod.Status.ContainerStatuses[0].ContainerID = "containerd://second" })
	w.pass()
	if !w.authenticates("billing", w.secretOf("billing")) {
		t.Error("the broker has started, and does not know the password")
	}
}

// A broker is asked once after its start. What it has lost is written again, even if the first attempt fails.
func TestLostPasswordIsNotForgotten(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.broker(100)
	w.broker(101)
	w.pass()
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.Forget(101) })
	pod := testenv.Get(w.World, "orders-101", &corev1.Pod{})
	w.ChangeStatus(pod, func() { pod.Status.ContainerStatuses[0].ContainerID = "containerd://second" })
	reader := w.r.Reader
	w.r.Reader = withoutSecrets{reader}
	w.pass()
	w.r.Reader = reader
	knows := func() bool {
		known, err := w.kafka.Credentials(w, 101)
		w.Must(err)
		return len(known) > 0
	}
	if knows() {
		t.Fatal("nothing is lost")
	}
	if w.later(time.Minute); !knows() {
		t.Error("the broker does not know the password")
	}
}

// The password in the Secret goes on working while the spec cannot be carried out.
func TestLostPasswordOfAUserThatIsNotReady(t *testing.T) {
	for name, change := range map[string]func(*v1beta1.KafkaUser){
		"its own password is missing": func(u *v1beta1.KafkaUser) {
			u.Spec.Authentication.Password = &v1beta1.PasswordSource{SecretName: "vault"}
		},
		"there is no such listener": func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener = "typo" },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.user("billing", scram)
			w.broker(101)
			w.pass()
			w.edit("billing", change)
			w.kafka.Edit(func(s *kafkafake.State) { s.Users.Forget(101) })
			pod := testenv.Get(w.World, "orders-101", &corev1.Pod{})
			w.ChangeStatus(pod, func() { pod.Status.ContainerStatuses[0].ContainerID = "containerd://second" })
			w.pass()
			if known, err := w.kafka.Credentials(w, 101); err != nil || len(known) == 0 {
				t.Errorf("the broker does not know the password (%v)", err)
			}
			w.kafka.ResetCalls()
			if w.later(time.Hour); len(w.kafka.Changes()) > 0 {
				t.Errorf("Kafka is told again: %v", w.kafka.Changes())
			}
		})
	}
}

type withoutSecrets struct{ client.Reader }

func (r withoutSecrets) Get(ctx context.Context, key client.ObjectKey, obj client.Object, options ...client.GetOption) error {
	if _, isSecret := obj.(*corev1.Secret); isSecret {
		return errors.New("the server is busy")
	}
	return r.Reader.Get(ctx, key, obj, options...)
}

func TestClusterIsNotReady(t *testing.T) {
	w := newWorld(t)
	w.absent = true
	w.user("billing", "")
	w.pass()
	w.mustNotBeReady("billing", "KafkaUnreachable", "the cluster is not ready")
	w.absent = false
	w.later(time.Minute)
	w.mustBeReady("billing")
	if got := w.Told("KafkaUnreachable"); len(got) != 1 {
		t.Errorf("told %q", got)
	}
}

// A new broker-manager looks at the users before it has connected to Kafka.
func TestUsersStayReadyWhileBrokerManagerStarts(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.pass()
	w.restart()
	w.absent = true
	w.pass()
	w.mustBeReady("billing")
	w.later(time.Minute)
	w.mustNotBeReady("billing", "KafkaUnreachable", "the cluster is not ready")
}

// While brokers have no authorizer, users get their credentials, and everybody can see that rights are not checked.
func TestNoAuthorizer(t *testing.T) {
	w := newWorld(t)
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.NoAuthorizer = true })
	w.user("billing", scram)
	w.pass()
	w.mustBeReady("billing")
	if c := w.ready("billing"); c.Reason != "RightsNotChecked" {
		t.Errorf("got %+v", c)
	}
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.NoAuthorizer = false })
	w.later(resyncEvery)
	if !w.mayWrite("billing", "payments") {
		t.Error("it has no rights now")
	}
}

// A user of a CA that was replaced gets another certificate.
func TestOtherAuthority(t *testing.T) {
	w := newWorld(t)
	w.user("billing", "")
	w.pass()
	before := w.secretOf("billing")
	other, err := pki.NewAuthority("orders", w.Clock.Now(), rand.Reader)
	w.Must(err)
	secret := testenv.Get(w.World, "orders-ca", &corev1.Secret{})
	secret.Data = map[string][]byte{corev1.TLSCertKey: other.CertificatePEM, corev1.TLSPrivateKeyKey: other.KeyPEM}
	w.Must(w.Client.Update(w, secret))
	w.later(2 * resyncEvery)
	after := w.secretOf("billing")
	if string(after.Data[corev1.TLSCertKey]) == string(before.Data[corev1.TLSCertKey]) || string(after.Data["ca.crt"]) != string(other.CertificatePEM) {
		t.Error("the Secret has the former CA")
	}
}

// Clients trust the CA of the certificate that their listener shows.
func TestGivenCertificate(t *testing.T) {
	w := newWorld(t)
	private, certificate := w.certificateOf("private")
	own, root := string(w.authority.CertificatePEM), string(private.CertificatePEM)
	for name, test := range map[string]struct{ ca, chain, want string }{
		"private":   {ca: root, want: own + root},
		"with-root": {chain: root, want: own + root},
		"public":    {}, // which all systems know
	} {
		w.listener(name)
		w.give(name, test.ca, certificate+test.chain)
		w.show(name, certificate+test.chain)
		w.user(name, v1beta1.AuthenticationTLS, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener, u.Spec.PKCS12 = name, true })
		w.pass()
		w.mustBeReady(name)
		secret := w.secretOf(name)
		if got := string(secret.Data["ca.crt"]); got != test.want {
			t.Errorf("%s: clients trust\n%s", name, got)
		}
		if trusts := strings.Contains(string(secret.Data[propertiesKey]), "ssl.truststore"); trusts != (test.want != "") || len(secret.Data[keystorePKCS12Key]) == 0 {
			t.Errorf("%s: Java clients have the wrong certificates", name)
		}
	}
}

// A listener keeps its certificate while the given one is missing or wrong. So its clients keep whom they trust until it shows another one.
func TestClientsTrustWhatTheListenerKeeps(t *testing.T) {
	w := newWorld(t)
	w.listener("given")
	first, certificate := w.certificateOf("first")
	second, next := w.certificateOf("second")
	own, before, after := string(w.authority.CertificatePEM), string(first.CertificatePEM), string(second.CertificatePEM)
	w.give("given", before, certificate)
	w.show("given", certificate)
	w.user("billing", v1beta1.AuthenticationTLS, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener = "given" })
	expect := func(when string, want ...string) {
		w.Helper()
		w.later(2 * resyncEvery)
		if got := pki.Certificates(w.secretOf("billing").Data["ca.crt"]); len(got) != len(want) || !slices.Equal(pki.Fingerprints([]byte(strings.Join(want, ""))), pki.Fingerprints(w.secretOf("billing").Data["ca.crt"])) {
			t.Errorf("%s, clients trust %d authorities, want %d", when, len(got), len(want))
		}
	}
	expect("at first", own, before)
	w.give("given", "", "")
	expect("with an empty Secret", own, before)
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "given", &corev1.Secret{})))
	w.restart()
	expect("without the Secret", own, before)
	w.give("given", after, next)
	expect("with a certificate that the listener does not show yet", own, after, before)
	w.show("given", next)
	expect("at last", own, after)
}

func TestClientsKeepTheirRootsIfTheSecretIsMalformed(t *testing.T) {
	w := newWorld(t)
	w.listener("given")
	private, certificate := w.certificateOf("private")
	root := string(private.CertificatePEM)
	w.give("given", "\ufeff"+root, certificate)
	w.show("given", certificate)
	w.write(cluster.ListenersSecretName("orders"), map[string][]byte{desired.ListenerRoots(&v1beta1.Listener{Name: "given"}): []byte(root)})
	w.user("billing", v1beta1.AuthenticationTLS, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener = "given" })
	w.pass()
	if got := string(w.secretOf("billing").Data["ca.crt"]); !strings.Contains(got, root) {
		t.Errorf("clients trust %q", got)
	}
}

// An application that started with only the CA of the cluster would be locked out when the certificate comes.
func TestFirstSecretWaitsForTheCertificateOfItsListener(t *testing.T) {
	w := newWorld(t)
	w.listener("given")
	w.user("billing", v1beta1.AuthenticationTLS, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Listener = "given" })
	w.pass()
	ready := meta.FindStatusCondition(testenv.Get(w.World, "billing", &v1beta1.KafkaUser{}).Status.Conditions, v1beta1.ConditionReady)
	if w.Exists("billing-kafka", &corev1.Secret{}) || !strings.Contains(ready.Message, "is waiting for its certificate in Secret given") {
		t.Fatalf("the user does not wait: %+v", ready)
	}
	authority, certificate := w.certificateOf("company")
	w.give("given", "", certificate)
	w.later(untilPresented)
	if w.Exists("billing-kafka", &corev1.Secret{}) {
		t.Fatal("the user does not wait until the listener shows a certificate that may be public")
	}
	w.give("given", string(authority.CertificatePEM), certificate)
	w.later(untilPresented)
	w.mustBeReady("billing")
	if !strings.Contains(string(w.secretOf("billing").Data["ca.crt"]), string(authority.CertificatePEM)) {
		t.Error("clients do not trust the company")
	}
}

// A user that moves to such a listener stays where it is until then, however long that takes: its credentials are renewed.
func TestUserMovesWhenTheCertificateOfItsListenerHasCome(t *testing.T) {
	for _, by := range []v1beta1.AuthenticationType{v1beta1.AuthenticationTLS, scram} {
		t.Run(string(by), func(t *testing.T) {
			w := newWorld(t)
			w.listener("given")
			w.user("billing", by, func(u *v1beta1.KafkaUser) { u.Spec.Rotation = &v1beta1.CredentialRotation{EveryDays: 30} })
			w.pass()
			before := w.secretOf("billing")
			w.edit("billing", func(u *v1beta1.KafkaUser) {
				u.Spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationTLS, Listener: "given"}
			})
			w.pass()
			w.mustNotBeReady("billing", "ClusterNotReady", "is waiting for its certificate in Secret given")
			if !reflect.DeepEqual(w.secretOf("billing").Data, before.Data) {
				t.Fatal("the Secret has changed")
			}
			w.Clock.Step(31 * day)
			w.restart()
			w.pass()
			renewed := w.secretOf("billing")
			if string(renewed.Data[bootstrapKey]) != string(before.Data[bootstrapKey]) || reflect.DeepEqual(renewed.Data, before.Data) {
				t.Fatalf("the Secret has no new credentials for its listener, and leads to %s", renewed.Data[bootstrapKey])
			}
			if by == scram && !w.authenticates("billing", renewed) {
				t.Error("the new password does not work")
			}
			authority, certificate := w.certificateOf("company")
			w.give("given", string(authority.CertificatePEM), certificate)
			w.later(untilPresented)
			w.mustBeReady("billing")
			moved := w.secretOf("billing").Data
			if !strings.HasSuffix(string(moved[bootstrapKey]), ":9102") || !strings.Contains(string(moved["ca.crt"]), string(authority.CertificatePEM)) {
				t.Errorf("clients go to %s, or do not trust the company", moved[bootstrapKey])
			}
		})
	}
}

// The status can be deleted at any time, and so can the finalizer.
func TestStatusIsDeleted(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.pass()
	user := testenv.Get(w.World, "billing", &v1beta1.KafkaUser{})
	user.Status = v1beta1.KafkaUserStatus{}
	w.Must(w.Client.Status().Update(w, user))
	user.Finalizers = nil
	w.Must(w.Client.Update(w, user))
	w.later(2 * time.Minute)
	w.mustBeReady("billing")
	if !w.authenticates("billing", w.secretOf("billing")) || len(testenv.Get(w.World, "billing", user).Finalizers) != 1 {
		t.Error("its password does not work, or its deletion would not end its access")
	}
}

// A client without authentication, or with a certificate of somebody else's, has rights by its name.
func TestChosenPrincipal(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"first", "second"} {
		w.user(name, v1beta1.AuthenticationNone, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = "CN=payments" })
		w.Clock.Step(time.Second)
	}
	w.user("thief", v1beta1.AuthenticationNone, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = "CN=orders-cruise-control,O=koperator" })
	w.pass()
	w.mustNotBeReady("thief", "PrincipalNotAllowed", "a Koperator component")
	users, err := w.kafka.Users(w)
	w.Must(err)
	if len(users) != 1 || len(users["CN=payments"].ACLs) != 2 {
		t.Errorf("Kafka knows %v", users)
	}
	if a, b := w.ready("first"), w.ready("second"); a.Reason+b.Reason != "ReadyPrincipalTaken" && b.Reason+a.Reason != "ReadyPrincipalTaken" {
		t.Errorf("got %+v and %+v", a, b)
	}
}

// A KafkaUser that may not choose a principal keeps it from nobody, however old it is.
func TestSquattedPrincipal(t *testing.T) {
	choosing := func(namespace string, created int64) *user {
		u := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Name: "public", Namespace: namespace, CreationTimestamp: metav1.Unix(created, 0)}}
		u.Spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Principal: "ANONYMOUS"}
		return &user{KafkaUser: u}
	}
	squatter, rightful := choosing("stranger", 1), choosing("kafka", 2)
	nameUsers([]*user{squatter, rightful}, "kafka")
	if squatter.name != "" || rightful.name != "ANONYMOUS" || rightful.locked {
		t.Errorf("the principal is %q and %q: %s", squatter.name, rightful.name, rightful.problem.Message)
	}
}

// One deleted user whom Kafka refuses keeps the others from nothing.
func TestOneBadDeletion(t *testing.T) {
	w := newWorld(t)
	for _, name := range []string{"billing", "shipping"} {
		w.user(name, scram, func(u *v1beta1.KafkaUser) { u.Spec.Quotas = &v1beta1.UserQuotas{RequestPercentage: 50} })
	}
	w.pass()
	for _, name := range []string{"billing", "shipping"} {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &v1beta1.KafkaUser{})))
	}
	w.kafka.Inject(kafkafake.Fault{Method: "SetPasswords", AfterEffect: true, Err: kafka.Refusals{w.Namespace + ".billing": kerr.InvalidRequest}})
	_, _ = w.r.Reconcile(w, w.request())
	users, err := w.kafka.Users(w)
	w.Must(err)
	if quotas := users[w.Namespace+".shipping"].Quotas; len(quotas) > 0 || w.Exists("shipping", &v1beta1.KafkaUser{}) || !w.Exists("billing", &v1beta1.KafkaUser{}) {
		t.Errorf("shipping has the quotas %v", quotas)
	}
}

// A running cluster gets its authorizer: controllers allow everything as long as there are no rules.
func TestAuthorizerStarts(t *testing.T) {
	w := newWorld(t)
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() {
		kc.Status.Conditions = []metav1.Condition{{Type: v1beta1.ConditionAuthorizationEnforced, Status: metav1.ConditionFalse, Reason: "AuthorizerStarting", LastTransitionTime: metav1.Now()}}
	})
	w.user("billing", scram)
	w.pass()
	if w.mayWrite("billing", "payments") {
		t.Error("a rule closes the topic to everybody else")
	}
	w.ChangeStatus(kc, func() { kc.Status.Conditions[0].Reason = "EverybodyAllowed" })
	w.pass()
	if !w.mayWrite("billing", "payments") {
		t.Error("it has no rights when they are needed")
	}
}

// lagging is a cache that still has a user.
type lagging struct {
	client.Client
	user v1beta1.KafkaUser
}

func (l lagging) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	err := l.Client.List(ctx, list, opts...)
	if users, isUsers := list.(*v1beta1.KafkaUserList); isUsers {
		users.Items = append(users.Items, l.user)
	}
	return err
}

// A user that was deleted before anything was given to it gets nothing: nobody would take it back.
func TestDeletedBeforeTheCacheKnows(t *testing.T) {
	w := newWorld(t)
	user := w.user("shop", v1beta1.AuthenticationNone, func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Principal = "shop" })
	w.Must(w.Client.Delete(w, user))
	upToDate := w.r.Client
	w.r.Client = lagging{upToDate, *user}
	_, _ = w.r.Reconcile(w, w.request())
	w.r.Client = upToDate
	w.user("other", "")
	w.later(time.Hour)
	users, err := w.kafka.Users(w, "shop")
	w.Must(err)
	if acls := users["shop"].ACLs; len(acls) > 0 {
		t.Errorf("it does not exist, and Kafka has %v", acls)
	}
}

// counting counts the namespaces that are asked for, and reads none.
type counting struct {
	client.Reader
	asked *int
}

func (c counting) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	if _, isNamespace := obj.(*corev1.Namespace); isNamespace {
		*c.asked++
		return errors.New("it takes too long")
	}
	return c.Reader.Get(ctx, key, obj, opts...)
}

func TestNamespaceIsAskedForOnce(t *testing.T) {
	w := newWorld(t)
	team := w.NewNamespace("team-")
	for i := range 5 {
		w.user(fmt.Sprint("user-", i), "", func(u *v1beta1.KafkaUser) { u.Namespace, u.Spec.ClusterRef.Namespace = team, w.Namespace })
	}
	asked := 0
	w.r.Reader = counting{w.r.Reader, &asked}
	w.pass()
	if asked != 1 {
		t.Errorf("asked %d times for one namespace", asked)
	}
}

// A Secret gets another name, and the process ends before the former one is deleted.
func TestCrashWhileSecretMoves(t *testing.T) {
	testenv.AtEveryCrash(t, func(t *testing.T, crash *testenv.Crash) string {
		w := newWorld(t)
		w.user("billing", scram)
		w.pass()
		w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.SecretName = "other" })
		w.Crash = crash
		_, _ = w.r.Reconcile(w, w.request())
		w.Crash = nil
		w.restart()
		w.later(time.Hour)
		if w.Exists("billing-kafka", &corev1.Secret{}) {
			t.Error("the former Secret stays")
		}
		return ""
	})
}

// The name NAMESPACE.NAME is worth what its KafkaUser may do, and never what somebody else gives to the same name: a team keeps the
// certificate of a KafkaUser that it has deleted.
func TestNameOfAnotherNamespace(t *testing.T) {
	w := newWorld(t)
	team := w.NewNamespace("payments-")
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	w.user("tokens", v1beta1.AuthenticationNone, func(u *v1beta1.KafkaUser) {
		u.Spec.Authentication.Principal, u.Spec.Produce = team+".billing", []v1beta1.TopicPattern{"secrets"}
	})
	thief := w.user("billing", "", func(u *v1beta1.KafkaUser) { u.Namespace, u.Spec.ClusterRef.Namespace = team, w.Namespace })
	w.pass()
	secret := &corev1.Secret{}
	w.Must(w.Client.Get(w, client.ObjectKey{Namespace: team, Name: "billing-kafka"}, secret))
	w.Must(w.Client.Delete(w, thief))
	w.later(time.Hour)
	users, err := w.kafka.Users(w)
	w.Must(err)
	if acls := withoutMarks(users[team+".billing"]); len(acls) > 0 {
		t.Errorf("whoever has kept the certificate has these rights: %v", acls)
	}
	w.mustNotBeReady("tokens", "PrincipalNotAllowed", "the KafkaUser billing in namespace "+team)
}

// A user is ready when all brokers know it. One that was ready stays so.
func TestBrokerIsBehind(t *testing.T) {
	w := newWorld(t)
	w.broker(100)
	w.broker(101)
	w.user("billing", scram)
	w.pass()
	w.kafka.Edit(func(s *kafkafake.State) { s.CutOff = map[int32]bool{101: true} })
	w.user("shipping", scram)
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Annotations = map[string]string{v1beta1.AnnotationRotate: "now"} })
	w.pass()
	w.mustBeReady("billing")
	w.mustNotBeReady("shipping", "BrokersBehind", "broker 101")
	first := w.secretOf("shipping")
	w.kafka.Edit(func(s *kafkafake.State) { s.CutOff = nil })
	w.Clock.Step(time.Second)
	w.pass()
	w.mustBeReady("shipping")
	if !w.authenticates("shipping", first) {
		t.Error("the first password has ended")
	}
}

// Applications start with the restored Secret, before it gets the next password.
func TestRestoredPasswordIsDue(t *testing.T) {
	w := newWorld(t)
	user := w.user("billing", scram, rotated(30, nil))
	w.pass()
	backup := w.secretOf("billing")
	w.Must(w.Client.Delete(w, user))
	w.pass()
	backup.OwnerReferences = nil
	w.Must(w.Client.Update(w, backup))
	w.Clock.Step(31 * day)
	w.user("billing", scram, rotated(30, nil))
	w.later(time.Minute)
	if !w.authenticates("billing", backup) || !w.authenticates("billing", w.secretOf("billing")) {
		t.Error("the restored password or the new one does not work")
	}
	w.later(usualOverlap + time.Minute)
	if w.authenticates("billing", backup) {
		t.Error("the restored password works for ever")
	}
}

func TestUserWithoutAuthenticationGetsNoPassword(t *testing.T) {
	w := newWorld(t)
	w.user("billing", v1beta1.AuthenticationNone)
	w.pass()
	secret := w.secretOf("billing")
	secret.Data[passwordKey], secret.Data[mechanismKey] = []byte("mine"), []byte(kafka.SHA512.String())
	w.Must(w.Client.Update(w, secret))
	w.restart()
	w.later(time.Minute)
	if w.authenticates("billing", secret) {
		t.Error("a password from the Secret works")
	}
}

// A new listener comes first in the list, and the restart that opens it can wait for days.
func TestUserMovesWhenItsListenerIsOpen(t *testing.T) {
	w := newWorld(t)
	w.user("billing", v1beta1.AuthenticationTLS)
	w.pass()
	before := string(w.secretOf("billing").Data[bootstrapKey])
	w.broker(101)
	w.editCluster(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners = append([]v1beta1.Listener{{Name: "next", Port: 9110}}, spec.Listeners...)
	})
	leadsWith := func(listeners string) string {
		pod := testenv.Get(w.World, "orders-101", &corev1.Pod{})
		pod.Annotations = map[string]string{v1beta1.AnnotationListeners: listeners}
		w.Must(w.Client.Update(w, pod))
		w.pass()
		return string(w.secretOf("billing").Data[bootstrapKey])
	}
	if now := leadsWith("INTERNAL://:9092"); now != before {
		t.Errorf("clients are sent to %s, where a broker does not listen", now)
	}
	w.mustNotBeReady("billing", "ClusterNotReady", "is waiting for a rolling restart")
	if now := leadsWith("INTERNAL://:9092,NEXT://:9110"); !strings.HasSuffix(now, ":9110") {
		t.Errorf("clients stay with %s", now)
	}
}
