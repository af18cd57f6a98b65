package kafkacluster_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func TestDirectListenerNeedsNoProxy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.Listeners = []v1beta1.Listener{{Name: "outside", Port: 9094, Direct: &v1beta1.DirectAccess{
		Bootstrap: "kafka.example.com:9094",
		Brokers:   []v1beta1.DirectAddress{{ID: 100, Host: "a.example.com", Port: 9094}, {ID: 101, Host: "203.0.113.7", Port: 443}, {ID: 102, Port: 31002}},
	}}}
	w.Start(kc)
	if properties := w.Properties("orders-101"); !strings.Contains(properties, "OUTSIDE://203.0.113.7:443") {
		t.Errorf("broker 101 has:\n%s", properties)
	}

	editDirect := func(change func(*v1beta1.DirectAccess)) {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { change(spec.Listeners[0].Direct) })
	}
	editDirect(func(d *v1beta1.DirectAccess) { d.Brokers[0].Port, d.Brokers[1].Port = 1, 2 })
	if got := w.Roll(); len(got) != 2 {
		t.Errorf("two new addresses restart %v", got)
	}

	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[1].IDs = append(spec.NodeGroups[1].IDs, 103) })
	w.PassAndPlay(3)
	if message := w.Waits(); !w.IsStopped("orders-103") || !strings.Contains(message, "spec.listeners[outside].direct.brokers") {
		t.Errorf("a broker without an address runs, or says %q", message)
	}
	editDirect(func(d *v1beta1.DirectAccess) {
		d.Brokers = append(d.Brokers, v1beta1.DirectAddress{ID: 103, Port: 31002})
	})
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "102 and 103 have the same address") {
		t.Errorf("got %s %q", c.Status, c.Message)
	}
	editDirect(func(d *v1beta1.DirectAccess) { d.Brokers[3].Port = 31003 })
	w.PassAndPlay(5)
	if got := w.Replaced(before); len(got) != 1 || got[0] != "orders-103" {
		t.Errorf("the new Pods are %v", got)
	}
}
