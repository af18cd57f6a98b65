package kafkauser

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
)

func TestEachChangeIsLoggedOnce(t *testing.T) {
	w := newWorld(t)
	w.user("billing", scram)
	w.pass()
	first := w.secretOf("billing")
	w.Must(w.Client.Delete(w, first))
	w.later(time.Hour)
	w.edit("billing", func(u *v1beta1.KafkaUser) {
		u.Spec.Produce, u.Spec.Quotas = []v1beta1.TopicPattern{"refunds"}, &v1beta1.UserQuotas{ProducerByteRate: new(resource.MustParse("10Mi"))}
	})
	w.pass()
	w.edit("billing", func(u *v1beta1.KafkaUser) { u.Spec.Quotas = nil })
	w.edit("billing", rotated(0, new(int32(0))))
	w.later(time.Hour)
	for _, pattern := range []string{
		`PasswordsChanged.*billing: set SCRAM-SHA-512`, `PasswordsChanged.*billing: set SCRAM-SHA-256, because its Secret was deleted`,
		`PasswordsChanged.*billing: revoked SCRAM-SHA-512`, `ACLsCreated.*billing may WRITE TOPIC refunds`, `ACLsDeleted.*billing may WRITE TOPIC payments`,
		`QuotasChanged.*billing: producer_byte_rate=10485760`, `QuotasChanged.*billing: removed producer_byte_rate`,
	} {
		if lines := logtest.Lines(`"`+w.Namespace+`"`, pattern); len(lines) != 1 {
			t.Errorf("%s: got %q", pattern, lines)
		}
	}
	if told := w.Told("CredentialsRenewed"); len(told) != 1 {
		t.Errorf("the Events about the replaced Secret are %q", told)
	}
	if leaks := logtest.Lines(passwordIn(first).password + "|" + passwordIn(w.secretOf("billing")).password); len(leaks) > 0 {
		t.Errorf("a password is in the log: %q", leaks)
	}
}
