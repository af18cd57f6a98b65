package kafkacluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/logtest"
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
	w.PassAndPlay(5)
	if got := w.Replaced(before); len(got) > 0 {
		t.Errorf("a duplicate address starts %v", got)
	}
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "102 and 103 have the same address") {
		t.Errorf("got %s %q", c.Status, c.Message)
	}
	editDirect(func(d *v1beta1.DirectAccess) { d.Brokers[3].Port = 31003 })
	w.PassAndPlay(5)
	if got := w.Replaced(before); len(got) != 1 || got[0] != "orders-103" {
		t.Errorf("the new Pods are %v", got)
	}
}

func TestDirectAddressWithoutAServiceIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc, direct := w.Orders(), &v1beta1.DirectAccess{Bootstrap: "192.0.2.100:9094"}
	var service *corev1.Service
	assign := func(ip string) {
		w.ChangeStatus(service, func() { service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: ip}} })
	}
	for _, id := range []int32{100, 101, 102} {
		service = &corev1.Service{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("outside-", id), Namespace: w.Namespace},
			Spec: corev1.ServiceSpec{
				Type: corev1.ServiceTypeLoadBalancer, Ports: []corev1.ServicePort{{Port: 9094}},
				Selector: map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: fmt.Sprint(id)},
			},
		}
		w.Must(w.Client.Create(w, service))
		assign(fmt.Sprint("192.0.2.", id))
		direct.Brokers = append(direct.Brokers, v1beta1.DirectAddress{ID: id, Host: fmt.Sprint("192.0.2.", id), Port: 9094})
	}
	kc.Spec.Listeners = []v1beta1.Listener{{Name: "outside", Port: 9094, Direct: direct}}
	w.Start(kc)
	w.mustSayAfter(0, "^AllNodesRunning AsWanted $")
	if next := w.Pass("orders").RequeueAfter; next > 30*time.Second {
		t.Errorf("the next look at the Services is in %s", next)
	}
	assign("192.0.2.7")
	w.mustSayAfter(30*time.Second, "^AllNodesRunning .*broker 102 .*192.0.2.102:9094.* outside-102 has 192.0.2.7:9094")
	w.Must(w.Client.Delete(w, service))
	w.mustSayAfter(30*time.Second, "^AllNodesRunning .*no Service routes to broker 102")
	if lines := logtest.Lines(`"`+w.Namespace+`"`, "no Service routes"); len(lines) != 1 {
		t.Errorf("a warning that follows another is logged as %q", lines)
	}
}
