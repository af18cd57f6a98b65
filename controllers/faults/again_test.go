package faults

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// The cluster is made again over its retained disks from a manifest that lacks a broker.
func TestRecreatedWithoutABroker(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("single-copy", 1, []int32{102})
	w.recreate(func(kc *v1beta1.KafkaCluster) { drop(102)(&kc.Spec) })
	w.kafka.Crash(102)
	for range 8 {
		w.pass()
		w.play()
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.Config = v1beta1.Config{"num.partitions": "4"} })
	for range 8 {
		w.pass()
		w.play()
		w.clock.SetTime(w.clock.Now().Add(time.Minute))
	}
	if w.pod("orders-102") == nil {
		t.Errorf("broker 102 never runs, and nobody else is restarted:\n%s", w.waits())
	}
	w.kafka.Start(102)
	w.roll(20)
	for _, name := range []string{"orders-100", "orders-101"} {
		if property(w.file(name), "num.partitions") != "4" {
			t.Errorf("the rollout does not reach %s:\n%s", name, w.waits())
		}
	}
}

// A rollout stops no broker whose claim somebody has deleted, and the status raises the alarm.
func TestDeletedClaimsOfBrokersHoldTheRollout(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.AddTopic("single-copy", 1, []int32{100}, []int32{101}, []int32{102})
	w.protectClaims()
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, claims))
	before := map[string]string{}
	for i := range claims.Items {
		before[claims.Items[i].Name] = string(claims.Items[i].UID)
		if claims.Items[i].Labels[v1beta1.LabelBroker] == "true" {
			w.must(w.client.Delete(w, &claims.Items[i]))
		}
	}
	w.edit(func(s *v1beta1.KafkaClusterSpec) { s.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"} })
	w.roll(40)
	w.must(w.client.List(w, claims))
	for i := range claims.Items {
		if uid := before[claims.Items[i].Name]; uid != string(claims.Items[i].UID) {
			t.Errorf("%s is another, blank disk now", claims.Items[i].Name)
		}
	}
	if c := meta.FindStatusCondition(w.cluster().Status.Conditions, v1beta1.ConditionStorageReady); c.Status != metav1.ConditionFalse || c.Reason != "ClaimTerminating" {
		t.Errorf("there is no alarm: %+v", c)
	}
}
