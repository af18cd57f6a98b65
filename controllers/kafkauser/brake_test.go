package kafkauser

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/internal/kafka"
)

func TestOwnQuotasFollowTheBrake(t *testing.T) {
	w := newWorld(t)
	for name, rate := range map[string]int64{"fast": 9000, "slow": 2000} {
		w.user(name, "", func(u *v1beta1.KafkaUser) {
			u.Spec.Quotas = &v1beta1.UserQuotas{ProducerByteRate: resource.NewQuantity(rate, resource.DecimalSI)}
		})
	}
	w.pass()
	for _, step := range []struct {
		name   string
		rate   int64
		status *v1beta1.DiskBrakeStatus
		fast   float64
	}{
		{"applied", 4000, &v1beta1.DiskBrakeStatus{ProducerByteRate: 4000}, 4000},
		{"status is deleted", 4000, nil, 4000},
		{"released", 0, nil, 9000},
	} {
		quotas, err := w.kafka.Quotas(w)
		w.Must(err)
		w.Must(w.kafka.AlterQuotas(w, brake.Changes(quotas, step.rate, false)))
		kc := w.Cluster("orders")
		w.ChangeStatus(kc, func() { kc.Status.DiskBrake = step.status })
		w.pass()
		quotas, err = w.kafka.Quotas(w)
		w.Must(err)
		if quotas[w.Namespace+".fast"][kafka.ProducerByteRate] != step.fast || quotas[w.Namespace+".slow"][kafka.ProducerByteRate] != 2000 {
			t.Errorf("%s: the quotas are %v", step.name, quotas)
		}
	}
}
