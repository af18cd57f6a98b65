package fleet

import (
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

// ExternalDNS reads only one of these: the first since v0.22.0, and the second before.
const (
	newHostNames = "external-dns.kubernetes.io/hostname"
	oldHostNames = "external-dns.alpha.kubernetes.io/hostname"
)

// An upgrade of ExternalDNS changes no record, whoever has chosen the names.
func TestAllVersionsOfExternalDNSFindTheNames(t *testing.T) {
	w := newWorld(t)
	w.Must(w.Client.Create(w, w.orders()))
	const ours, mine = "*.orders.example.com", "mine.example.com"
	for name, test := range map[string]struct {
		annotations      map[string]string
		template         string
		wantNew, wantOld string
	}{
		"Koperator's names":       {wantNew: ours, wantOld: ours},
		"the user's, the old way": {annotations: map[string]string{oldHostNames: mine}, wantNew: mine, wantOld: mine},
		"the user's, the new way": {template: fmt.Sprintf("%q: %q", newHostNames, mine), wantNew: mine, wantOld: mine},
		"the user sets both":      {annotations: map[string]string{newHostNames: ours, oldHostNames: ""}, wantNew: ours},
		"the user wants none":     {annotations: map[string]string{oldHostNames: ""}},
		"a template removes them": {template: fmt.Sprintf("%q: null", oldHostNames)},
	} {
		w.edit(func(spec *v1beta1.KafkaClusterSpec) {
			access := spec.Listeners[1].External
			access.Service = &v1beta1.ExternalService{Annotations: test.annotations}
			access.ServiceTemplate = &runtime.RawExtension{Raw: []byte(`{"metadata": {"annotations": {` + test.template + `}}}`)}
		})
		w.settle(orders)
		got := testenv.Get(w.World, "orders-external-public", &corev1.Service{}).Annotations
		if got[newHostNames] != test.wantNew || got[oldHostNames] != test.wantOld {
			t.Errorf("%s: a new ExternalDNS finds %q, and an old one %q", name, got[newHostNames], got[oldHostNames])
		}
	}
}

// behindSlowBalancer runs a cluster with the group a, whose load balancers need a quarter of an hour to find a proxy. Its proxies have
// just become ready.
func (w *world) behindSlowBalancer() {
	w.Helper()
	kc := w.orders()
	kc.Spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a"}}, Drain: &v1beta1.EnvoyDrain{DeregistrationSeconds: new(int32(900))}}
	w.Must(w.Client.Create(w, kc))
	w.startGroup("a", address)
	w.play(orders)
}

// startGroup makes the proxies of a group ready at this moment, and gives its load balancers an address.
func (w *world) startGroup(group, address string) {
	w.Helper()
	w.settle(orders)
	w.playProxies()
	for _, proxy := range w.proxies() {
		if strings.HasPrefix(proxy.Name, "orders-envoy-"+group) {
			proxy.Status.Conditions[0].LastTransitionTime = metav1.NewTime(w.Clock.Now())
			w.Must(w.Client.Status().Update(w, proxy))
		}
	}
	for _, listener := range []string{sni, byPort} {
		w.setIngress(testenv.Get(w.World, "orders-external-"+listener+"-"+group, &corev1.Service{}), address)
	}
	w.settle(orders)
}

// after lets some time pass.
func (w *world) after(d time.Duration) {
	w.Helper()
	w.Clock.Step(d)
	w.play(orders)
}

// Names and addresses move when the new load balancer has had the time that the spec gives it.
func TestMoveWaitsForASlowLoadBalancer(t *testing.T) {
	w := newWorld(t)
	w.behindSlowBalancer()
	w.after(time.Hour)
	told, names := w.told(byPort), w.namesOn("orders-external-public-a")
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Envoy.Groups[0].Name = "b" })
	w.startGroup("b", "192.0.2.20")
	w.after(13 * time.Minute)
	if got, gotNames := w.told(byPort), w.namesOn("orders-external-public-b"); got != told || gotNames != "" {
		t.Errorf("the load balancer knows no proxy yet, and has the addresses %s and the names %q", got, gotNames)
	}
	w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionFalse, reasonNoAddress, "deregistrationSeconds")
	w.after(2 * time.Minute)
	if got, gotNames := w.told(byPort), w.namesOn("orders-external-public-b"); got != strings.ReplaceAll(told, address, "192.0.2.20") || gotNames != names {
		t.Errorf("the load balancer has had its time, and has the addresses %s and the names %q", got, gotNames)
	}
}

// The ten minutes of the former proxies begin when the names have moved. No broker restarts for that, so nothing else holds them.
func TestFormerProxiesOutlastASlowLoadBalancer(t *testing.T) {
	for name, groups := range map[string][]v1beta1.EnvoyGroup{
		"the group is renamed": {{Name: "b"}},
		"one broker moves":     {{Name: "a"}, {Name: "b", Brokers: []int32{101}}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.behindSlowBalancer()
			w.after(time.Hour)
			w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Envoy.Groups = groups })
			w.startGroup("b", "192.0.2.20")
			w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Listeners = spec.Listeners[:2] })
			leads := func() bool {
				return w.Exists("orders-envoy-a", &appsv1.Deployment{}) &&
					strings.Contains(endpointsOf(w.first, w.Namespace+"/orders-envoy-a"), "/public/broker-101.orders.example.com@")
			}
			for _, minutes := range []time.Duration{0, 15, 8} {
				w.after(minutes * time.Minute)
			}
			if !leads() {
				t.Error("eight minutes after its name has moved, the former proxies do not lead to the broker")
			}
			if w.after(2 * time.Minute); leads() {
				t.Error("the former proxies lead to the broker for ever")
			}
		})
	}
}

// Without other proxies that serve the clients, waiting would help nobody.
func TestOnlyAMoveWaitsForASlowLoadBalancer(t *testing.T) {
	w := newWorld(t)
	w.behindSlowBalancer()
	w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionTrue, reasonAsWanted, "")
	if names := w.namesOn("orders-external-public-a"); !strings.Contains(names, "bootstrap.") || !strings.Contains(names, "broker-101.") {
		t.Errorf("a new cluster has the names %q", names)
	}
	want := strings.ReplaceAll(w.told(byPort), address, "192.0.2.9")
	w.setIngress(testenv.Get(w.World, "orders-external-ports-a", &corev1.Service{}), "192.0.2.9")
	w.settle(orders)
	if got := w.told(byPort); got != want {
		t.Errorf("the load balancer is replaced, and the addresses are %s", got)
	}

	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Envoy.Groups[0].Name = "b" })
	w.startGroup("b", "192.0.2.20")
	for _, proxy := range []string{"orders-envoy-a-0", "orders-envoy-a-1"} {
		w.setReady(testenv.Get(w.World, proxy, &corev1.Pod{}), false)
	}
	w.settle(orders)
	if got := w.told(byPort); got != strings.ReplaceAll(want, "192.0.2.9", "192.0.2.20") {
		t.Errorf("the former proxies have failed, and the addresses are %s", got)
	}
}

// A restart can wait for a window or a person. Until then clients do not reach a broker whose load balancer was replaced.
func TestConditionSaysThatALoadBalancerIsGone(t *testing.T) {
	for name, replace := range map[string]corev1.LoadBalancerIngress{"an IP address": {IP: "192.0.2.8"}, "a host name": {Hostname: "lb.example.net"}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Must(w.Client.Create(w, w.orders()))
			w.settle(orders)
			w.setBalancer(replace)
			w.play(orders)
			w.setBalancer(corev1.LoadBalancerIngress{IP: "192.0.2.9"})
			w.restartBroker(100)
			w.play(orders)
			w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionFalse, "AddressLost", "no load balancer has the address of brokers 101, 102")
			w.restartBroker(101)
			w.restartBroker(102)
			w.play(orders)
			w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionTrue, reasonAsWanted, "")
		})
	}
}

// setBalancer sets what the load balancer of the listener with a port for each broker reports.
func (w *world) setBalancer(ingress corev1.LoadBalancerIngress) {
	w.Helper()
	service := testenv.Get(w.World, "orders-external-ports", &corev1.Service{})
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{ingress}
	w.Must(w.Client.Status().Update(w, service))
	w.settle(orders)
}

// What brokers advertise from an earlier spec still works.
func TestFormerAddressIsNotLost(t *testing.T) {
	for name, before := range map[string]func(*v1beta1.KafkaClusterSpec){
		"a domain": func(spec *v1beta1.KafkaClusterSpec) { spec.Listeners[2].External.Domain = "kafka.example.com" },
		"a host of its own": func(spec *v1beta1.KafkaClusterSpec) {
			spec.Listeners[2].External.Brokers = []v1beta1.ExternalBrokerOverride{{ID: 100, Host: "198.51.100.1"}}
		},
		"the name of the Service": func(spec *v1beta1.KafkaClusterSpec) {
			spec.Listeners[2].External.Service = &v1beta1.ExternalService{Type: v1beta1.ExternalClusterIP}
		},
		"the load balancer of another group": func(spec *v1beta1.KafkaClusterSpec) {
			spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a"}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			kc := w.orders()
			before(&kc.Spec)
			w.Must(w.Client.Create(w, kc))
			w.play(orders)
			w.restartBroker(100)
			w.edit(func(spec *v1beta1.KafkaClusterSpec) { *spec = w.orders().Spec })
			w.settle(orders)
			w.setBalancer(corev1.LoadBalancerIngress{IP: "192.0.2.9"})
			w.play(orders)
			if got := w.broker100(byPort).Host; got != "192.0.2.9" {
				t.Errorf("the broker is to advertise %s", got)
			}
			w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionTrue, reasonAsWanted, "")
		})
	}
}

// A load balancer has only so many ports. Data would move to a new broker that no client reaches.
func TestNewBrokerWaitsForItsPortOnTheLoadBalancer(t *testing.T) {
	w := newWorld(t)
	w.started()
	before := w.told(byPort)
	list := func(ports ...corev1.PortStatus) {
		w.Helper()
		for i := range ports {
			ports[i].Protocol = corev1.ProtocolTCP
		}
		w.setBalancer(corev1.LoadBalancerIngress{IP: address, Ports: ports})
		w.acceptAll()
		w.settle(orders)
	}
	list(corev1.PortStatus{Port: 9095})
	w.edit(addBroker(103))
	for _, port := range []corev1.PortStatus{{Port: 9095}, {Port: 9203, Error: new("example.com/TooManyPorts")}} {
		list(port)
		if got := w.told(byPort); got != before+" 103=:0/9203" {
			t.Errorf("the load balancer lists port %d, and the addresses are %s", port.Port, got)
		}
		w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionFalse, reasonNoAddress,
			"the load balancer of Service orders-external-ports has not opened a port for broker 103")
	}
	for _, port := range []int32{9203, 9095} { // the broker keeps what it has got
		list(corev1.PortStatus{Port: port})
		if got := w.told(byPort); got != before+" 103=192.0.2.1:9203" {
			t.Errorf("the load balancer lists port %d, and the addresses are %s", port, got)
		}
		w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionTrue, reasonAsWanted, "")
	}
}

// A broker that moves has data. It keeps the address that works until the other load balancer has its port.
func TestMovedBrokerWaitsForItsPortOnTheLoadBalancer(t *testing.T) {
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a"}, {Name: "b", Brokers: []int32{102}}}}
	w.Must(w.Client.Create(w, kc))
	w.play(orders)
	list := func(ports ...int32) {
		ingress := corev1.LoadBalancerIngress{IP: "192.0.2.20"}
		for _, port := range ports {
			ingress.Ports = append(ingress.Ports, corev1.PortStatus{Port: port, Protocol: corev1.ProtocolTCP})
		}
		service := testenv.Get(w.World, "orders-external-ports-b", &corev1.Service{})
		service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{ingress}
		w.Must(w.Client.Status().Update(w, service))
		w.after(time.Hour)
	}
	list(9095, 9202)
	w.restartBroker(102)
	before := w.told(byPort)
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Envoy.Groups[1].Brokers = []int32{101, 102} })
	w.play(orders)
	if got := w.told(byPort); got != before {
		t.Errorf("the port is closed, and the addresses are %s", got)
	}
	w.requireCondition(v1beta1.ConditionExternalAccessReady, metav1.ConditionFalse, reasonNoAddress, "has not opened a port for broker 101")
	list(9095, 9201, 9202)
	if got := w.told(byPort); !strings.Contains(got, "101=192.0.2.20:9201") {
		t.Errorf("the port is open, and the addresses are %s", got)
	}
}

// Some load balancers never update their list of ports. A person who knows better can say so.
func TestBrokerWithItsOwnPortDoesNotWait(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.setBalancer(corev1.LoadBalancerIngress{IP: address, Ports: []corev1.PortStatus{{Port: 9095, Protocol: corev1.ProtocolTCP}}})
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		addBroker(103)(spec)
		spec.Listeners[2].External.Brokers = []v1beta1.ExternalBrokerOverride{{ID: 103, Port: 9203}}
	})
	w.settle(orders)
	if got := w.told(byPort); !strings.HasSuffix(got, " 103=192.0.2.1:9203") {
		t.Errorf("the addresses are %s", got)
	}
}

// A restore from a backup drops the owners, and nothing applies what the spec no longer has.
func TestRestoredServiceHandsOverItsNames(t *testing.T) {
	w := newWorld(t)
	w.renameGroup()
	for name, obj := range map[string]client.Object{"orders-external-public-a": &corev1.Service{}, "orders-envoy-a": &appsv1.Deployment{}} {
		w.Must(w.Client.Get(w, w.Key(name), obj))
		obj.SetOwnerReferences(nil)
		w.Must(w.Client.Update(w, obj))
	}
	w.play(orders)
	w.Clock.Step(time.Minute)
	w.play(orders)
	if names := w.namesOn("orders-external-public-a"); names != "" {
		t.Errorf("the former Service keeps %s", names)
	}
}

func TestMoveToTheFirstGroupWaitsForThePort(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a"}}}
	})
	w.settle(orders)
	ingress := corev1.LoadBalancerIngress{IP: "192.0.2.20"}
	for _, port := range []int32{9095, 9200, 9202} {
		ingress.Ports = append(ingress.Ports, corev1.PortStatus{Port: port, Protocol: corev1.ProtocolTCP})
	}
	service := testenv.Get(w.World, "orders-external-ports-a", &corev1.Service{})
	service.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{ingress}
	w.Must(w.Client.Status().Update(w, service))
	w.play(orders)
	w.after(time.Hour)
	if got := w.told(byPort); !strings.Contains(got, "100=192.0.2.20:9200 101=192.0.2.1:9201") {
		t.Errorf("port 9201 is closed, and the addresses are %s", got)
	}
}

func TestBrokerOfANewGroupWaitsForItsLoadBalancer(t *testing.T) {
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "a"}}}
	w.Must(w.Client.Create(w, kc))
	w.play(orders)
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		addBroker(103)(spec)
		spec.Envoy.Groups = append(spec.Envoy.Groups, v1beta1.EnvoyGroup{Name: "b", Brokers: []int32{103}})
	})
	w.settle(orders)
	w.playProxies()
	if w.settle(orders); strings.Contains(w.told(sni), "broker-103") {
		t.Errorf("it would take partitions that no client reaches: %s", w.told(sni))
	}
	if w.play(orders); !strings.Contains(w.told(sni), "broker-103") {
		t.Errorf("it still waits: %s", w.told(sni))
	}
}

// The group 0 of the cluster orders, and the node 0 of the cluster orders-envoy.
func TestSecretOfAnotherClusterStays(t *testing.T) {
	w := newWorld(t)
	other := w.orders()
	other.Name, other.Spec.Listeners = "orders-envoy", nil
	w.Must(w.Client.Create(w, other))
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "orders-envoy-0-tls"}}
	w.Must(controllerutil.SetControllerReference(other, secret, w.Client.Scheme()))
	w.Must(w.Client.Create(w, secret))
	kc := w.orders()
	kc.Spec.Envoy = &v1beta1.Envoy{Groups: []v1beta1.EnvoyGroup{{Name: "0"}}}
	w.Must(w.Client.Create(w, kc))
	_, _ = w.tryPass(orders) // the Secret is refused
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Envoy, spec.Listeners = nil, spec.Listeners[:1]
	})
	if w.play(orders); w.Exists("orders-envoy-0", &corev1.ServiceAccount{}) || !w.Exists(secret.Name, secret) {
		t.Error("the proxies stay, or the certificate of the node is deleted")
	}
}
