package kafkauser

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/tenants"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func TestUserWaitsUntilARestoreHasCheckedTheCluster(t *testing.T) {
	w := newWorld(t)
	restore := &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "rescue"}}
	restore.Spec.ClusterRef.Name, restore.Spec.From.BackupName = "orders", "orders"
	w.Must(w.Client.Create(w, restore))
	w.user("shop", "")
	w.pass()
	w.mustNotBeReady("shop", tenants.ReasonAwaitingRestore, "KafkaRestore rescue")
	if w.mayWrite("shop", "payments") {
		t.Error("the user has its ACLs")
	}
	w.ChangeStatus(restore, func() { restore.Status.ObservedCluster = cluster.Incarnation(w.Cluster("orders")) })
	w.later(time.Second)
	w.mustBeReady("shop")
}

func TestUserIsAdmittedAsSoonAsTheBackupIsFoundEmpty(t *testing.T) {
	w := newWorld(t)
	backup := &v1beta1.KafkaBackup{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "nightly"}}
	backup.Spec.ClusterRef.Name = "orders"
	backup.Spec.Destination.Volume = &v1beta1.VolumeDestination{ClaimName: "copies"}
	w.Must(w.Client.Create(w, backup))
	w.user("shop", "")
	w.pass()
	for range 5 { // its retries grow rare
		w.later(time.Minute)
	}
	w.mustNotBeReady("shop", tenants.ReasonAwaitingRestore, "KafkaBackup nightly")
	kc := w.Cluster("orders")
	metav1.SetMetaDataAnnotation(&kc.ObjectMeta, v1beta1.AnnotationBackupCheck, cluster.BackupCheck{Of: cluster.Incarnation(kc)}.String())
	w.Must(w.Client.Update(w, kc))
	w.pass()
	w.mustBeReady("shop")
}

func TestSavedPasswordWorksInANewCluster(t *testing.T) {
	w := newWorld(t)
	user := w.user("billing", scram)
	w.pass()
	saved := w.secretOf("billing")
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Finalizers = nil })
	w.Must(w.Client.Delete(w, user))
	saved.OwnerReferences = nil
	w.Must(w.Client.Update(w, saved))
	w.kafka = kafkafake.New()
	w.kafka.AddBrokers(100, 101)
	w.restart()
	w.user("billing", scram)
	w.pass()
	w.later(time.Minute)
	w.mustBeReady("billing")
	if !w.authenticates("billing", saved) {
		t.Error("the saved password does not work")
	}
}

func TestSavedSecretOfAnotherNamespace(t *testing.T) {
	for _, by := range []v1beta1.AuthenticationType{scram, v1beta1.AuthenticationTLS} {
		w := newWorld(t)
		saved := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "shop-kafka", Labels: map[string]string{v1beta1.LabelUser: "shop"}},
			Type:       bindingType, Data: map[string][]byte{usernameKey: []byte("production.shop"), passwordKey: []byte("saved")},
		}
		w.Must(w.Client.Create(w, saved))
		w.user("shop", by)
		w.later(time.Minute)
		w.mustNotBeReady("shop", "SecretNotOurs", "was saved from namespace production")
		w.mustNotBeReady("shop", "SecretNotOurs", "delete the Secret")
		w.Must(w.Client.Delete(w, saved))
		w.later(time.Minute)
		w.mustBeReady("shop")
		if by == scram && !w.authenticates("shop", w.secretOf("shop")) {
			t.Error("the new password does not work")
		}
		if !w.mayWrite("shop", "payments") {
			t.Error("the user lacks its ACLs")
		}
	}
}
