package kafkauser

import (
	"bytes"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func fixed(mechanism string) func(*v1beta1.KafkaUser) {
	return func(u *v1beta1.KafkaUser) { u.Spec.Authentication.Mechanism = mechanism }
}

func rotateNow(request string) func(*v1beta1.KafkaUser) {
	return func(u *v1beta1.KafkaUser) { u.Annotations = map[string]string{v1beta1.AnnotationRotate: request} }
}

func TestFixedMechanismSurvivesNewPasswords(t *testing.T) {
	for _, mechanism := range []string{"SCRAM-SHA-512", "SCRAM-SHA-256"} {
		w := newWorld(t)
		w.user("billing", scram, fixed(mechanism), rotated(30, new(int32(0))))
		w.pass()
		for name, renew := range map[string]func(){
			"a request":        func() { w.edit("billing", rotateNow("first")) },
			"the schedule":     func() { w.Clock.Step(31 * day) },
			"a deleted Secret": func() { w.Must(w.Client.Delete(w, w.secretOf("billing"))) },
		} {
			before := w.secretOf("billing")
			renew()
			w.later(time.Hour)
			after := w.secretOf("billing")
			if got := string(after.Data[mechanismKey]); got != mechanism || !w.authenticates("billing", after) || w.authenticates("billing", before) {
				t.Errorf("after %s, the mechanism is %s instead of %s, or the wrong password works", name, got, mechanism)
			}
		}
	}
}

func TestFixingTheMechanismKeepsThePassword(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.pass()
	before := w.secretOf("billing")
	w.edit("billing", fixed("SCRAM-SHA-256"))
	w.later(time.Minute)
	after := w.secretOf("billing")
	if string(after.Data[mechanismKey]) != "SCRAM-SHA-256" || !bytes.Equal(before.Data[passwordKey], after.Data[passwordKey]) {
		t.Fatal("the mechanism is the old one, or the password is new")
	}
	expectWorking := func(when string, want map[*corev1.Secret]bool) {
		t.Helper()
		for secret, works := range want {
			if w.authenticates("billing", secret) != works {
				t.Errorf("%s: the password with %s should work: %t", when, secret.Data[mechanismKey], works)
			}
		}
	}
	expectWorking("at first", map[*corev1.Secret]bool{before: true, after: true})

	w.later(6 * day)
	w.edit("billing", rotateNow("leaked"))
	w.later(time.Minute)
	expectWorking("after a rotation during the overlap", map[*corev1.Secret]bool{before: false, after: false, w.secretOf("billing"): true})
	w.later(day)
	expectWorking("after the overlap", map[*corev1.Secret]bool{before: false, w.secretOf("billing"): true})
}
