package kafkacluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	discoveryv1ac "k8s.io/client-go/applyconfigurations/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

// resolve returns what a DNS server would answer for a host in a headless Service.
func (w *world) resolve(service, host string) (addresses []string) {
	list := &discoveryv1.EndpointSliceList{}
	w.Must(w.Client.List(w, list, client.InNamespace(w.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service}))
	for _, slice := range list.Items {
		for _, e := range slice.Endpoints {
			if e.Hostname == nil || *e.Hostname == host {
				addresses = append(addresses, e.Addresses...)
			}
		}
	}
	return addresses
}

func (w *world) service(name string) *corev1.Service {
	return testenv.Get(w.World, name, &corev1.Service{})
}

func (w *world) requireAddress(host, want string) {
	w.Helper()
	if got := w.resolve("orders-brokers", host); want == "" || !slices.Equal(got, []string{want}) {
		w.Errorf("%s resolves to %v, want %s", host, got, want)
	}
}

// publishPod does what Kubernetes does for a Service with a selector.
func (w *world) publishPod(name string) {
	slice := &discoveryv1.EndpointSlice{
		AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints:   []discoveryv1.Endpoint{{Hostname: &name, Addresses: []string{w.Pod(name).Status.PodIP}}},
	}
	slice.Name, slice.Namespace, slice.Labels = "orders-brokers-x7k2p", w.Namespace, w.service("orders-brokers").Labels
	slice.Labels[discoveryv1.LabelServiceName] = "orders-brokers"
	w.Must(w.Client.Create(w, slice))
}

func TestNodeKeepsItsAddressForLife(t *testing.T) {
	testenv.NeedsAPIServer(t, "the validation of Services and EndpointSlices")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	address := w.service("orders-node-100").Spec.ClusterIP
	w.Replace("orders-100")
	w.requireAddress("orders-100", address)
	own := w.service("orders-node-100").Spec
	for name := range w.Pods() {
		isSelected := labels.SelectorFromSet(own.Selector).Matches(labels.Set(w.Pod(name).Labels))
		if isSelected != (name == "orders-100") || !own.PublishNotReadyAddresses {
			t.Errorf("the Service of broker 100 routes to %s: %t; before a Pod is ready: %t", name, isSelected, own.PublishNotReadyAddresses)
		}
	}
	w.requireAddress("orders-0", w.service("orders-node-0").Spec.ClusterIP)
	if selector := w.service("orders-brokers").Spec.Selector; len(selector) > 0 {
		t.Errorf("Kubernetes publishes the IPs of the Pods %v too", selector)
	}
	if got := fmt.Sprint(testenv.Get(w.World, "orders-brokers", &corev1.Endpoints{}).Subsets); !strings.Contains(got, address) { //nolint:staticcheck // kube-dns reads them
		t.Errorf("the Endpoints are %s", got)
	}
	if got, want := fmt.Sprint(w.Pod("orders-100").Spec.HostAliases), "[{127.0.0.1 [orders-100.orders-brokers."+w.Namespace+".svc]}]"; got != want {
		t.Errorf("the Pod's /etc/hosts has %s, want %s", got, want)
	}

	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-brokers-ipv4", &discoveryv1.EndpointSlice{})))
	w.Edit("orders", harness.AddNodes(1, 103))
	w.Repair()
	w.requireAddress("orders-100", address)
	w.requireAddress("orders-103", w.service("orders-node-103").Spec.ClusterIP)

	w.Edit("orders", harness.DropNode(103))
	for range 6 {
		w.PassAndPlay(1)
		w.FinishClaims()
	}
	if got := w.resolve("orders-brokers", "orders-103"); len(got) > 0 || w.Exists("orders-node-103", &corev1.Service{}) {
		t.Errorf("a removed broker still has its Service, or resolves to %v", got)
	}
}

func TestNodeServiceHasThePortsOfBothPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	previous := w.Started().Spec.Listeners[0].Port
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Listeners[0].Port = 9500
		spec.PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"containers": [{"name": "kafka", "ports": [{"containerPort": 9999}]}]}}`)}
	})
	w.Repair()
	var ports []int32
	for _, port := range w.service("orders-node-100").Spec.Ports {
		ports = append(ports, port.Port)
	}
	if slices.Sort(ports); !slices.Equal(ports, []int32{9091, previous, 9500, 9999}) {
		t.Errorf("the ports are %v", ports)
	}
}

// An upgrade is like turning the field on.
func TestSwitchingAddressesLeavesNoHostWithoutARecord(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.NodeServices = &v1beta1.NodeServices{Enabled: new(false)}
	kc.Spec.Nodes = append(kc.Spec.Nodes, v1beta1.Node{ID: 100, Alias: "old-0.old." + w.Namespace + ".svc"})
	w.Start(kc)
	w.publishPod("orders-100")
	pods := w.Pods()
	w.Intercept(interceptor.Funcs{Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, options ...client.DeleteOption) error {
		err := c.Delete(ctx, obj, options...)
		if len(w.resolve("orders-brokers", "orders-100")) == 0 {
			t.Errorf("deleting %s has left no record", obj.GetName())
		}
		return err
	}})
	if w.Exists("orders-node-100", &corev1.Service{}) {
		t.Error("the field has no effect")
	}

	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeServices = nil })
	w.PassAndPlay(2)
	w.requireAddress("orders-100", w.service("orders-node-100").Spec.ClusterIP)

	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeServices = kc.Spec.NodeServices })
	w.PassAndPlay(2)
	w.publishPod("orders-100")
	w.PassAndPlay(1)
	w.requireAddress("orders-100", w.Pod("orders-100").Status.PodIP)
	if got := w.resolve("old", "old-0"); !slices.Equal(got, []string{w.Pod("orders-100").Status.PodIP}) {
		t.Errorf("an alias resolves to %v", got)
	}
	if w.service("orders-brokers").Spec.Selector == nil || !w.Exists("orders-node-100", &corev1.Service{}) {
		t.Error("Kubernetes does not publish the Pods, or an address that clients have cached is gone")
	}
	if replaced := w.Replaced(pods); len(replaced) > 0 {
		t.Errorf("%v have restarted", replaced)
	}
}

func TestNodesStartWithoutAnAddressOfTheirOwn(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		isRefused func(runtime.ApplyConfiguration) bool
		message   string
	}{
		"a quota of Services": {func(obj runtime.ApplyConfiguration) bool {
			named, _ := obj.(interface{ GetName() *string })
			return *named.GetName() == "orders-node-101"
		}, "nodeServices.enabled"},
		"a policy against EndpointSlices": {func(obj runtime.ApplyConfiguration) bool {
			_, isSlice := obj.(*discoveryv1ac.EndpointSliceApplyConfiguration)
			return isSlice
		}, "EndpointSlice orders-brokers-ipv4"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Intercept(interceptor.Funcs{Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, options ...client.ApplyOption) error {
				if test.isRefused(obj) {
					return apierrors.NewForbidden(corev1.Resource("objects"), "", errors.New(name))
				}
				return c.Apply(ctx, obj, options...)
			}})
			w.Create(w.Orders())
			for range 2 { // PVCs, and then Pods
				if _, err := w.TryPass("orders"); err == nil || !strings.Contains(err.Error(), test.message) {
					t.Errorf("the error is %v", err)
				}
			}
			if w.service("orders-brokers").Spec.Selector == nil || w.IsStopped("orders-101") {
				t.Error("broker 101 has no host name, or no Pod")
			}
		})
	}
}

func TestAnotherServiceKeepsItsName(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"orders-node-100", "orders-pods"} {
		w := newWorld(t)
		selector := map[string]string{v1beta1.LabelCluster: "orders", v1beta1.LabelNodeID: "100"}
		other := &corev1.Service{Spec: corev1.ServiceSpec{Selector: selector, Ports: []corev1.ServicePort{{Name: "kafka", Port: 80}}}}
		other.Name, other.Namespace = name, w.Namespace
		w.Must(w.Client.Create(w, other))
		w.Create(w.Orders())
		if _, err := w.TryPass("orders"); err == nil || w.service(name).ResourceVersion != other.ResourceVersion {
			t.Errorf("%s was taken over: %v", name, err)
		}
	}
}

func TestAQuotaOfServicesLeavesTheHostNames(t *testing.T) {
	t.Parallel()
	const quota = 5
	w := newWorld(t)
	var mu sync.Mutex
	admitted := sets.New[string]()
	w.Intercept(interceptor.Funcs{Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, options ...client.ApplyOption) error {
		mu.Lock()
		defer mu.Unlock()
		if service, isService := obj.(*corev1ac.ServiceApplyConfiguration); isService && !admitted.Has(*service.Name) {
			if len(admitted) == quota {
				return apierrors.NewForbidden(corev1.Resource("services"), *service.Name, errors.New("exceeded quota"))
			}
			admitted.Insert(*service.Name)
		}
		return c.Apply(ctx, obj, options...)
	}})
	w.Create(w.Orders())
	if _, err := w.TryPass("orders"); err == nil || strings.Count(err.Error(), "exceeded quota") != 1 {
		t.Errorf("the error is %v", err)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeServices = &v1beta1.NodeServices{Enabled: new(false)} })
	w.Pass("orders")
	services := &corev1.ServiceList{}
	w.Must(w.Client.List(w, services, client.InNamespace(w.Namespace)))
	if len(services.Items) != 2 || w.service("orders-brokers").Spec.Selector == nil {
		t.Errorf("%d Services are left, or the nodes have no host names", len(services.Items))
	}
}

func TestRecordsFitIntoEndpointSlices(t *testing.T) {
	kc := &v1beta1.KafkaCluster{}
	kc.Name = "orders"
	nodes := []desired.AddressedNode{{Node: &desired.Node{}, ServiceIP: "fd00::1"}}
	for id := range int32(1001) {
		nodes = append(nodes, desired.AddressedNode{Node: &desired.Node{}, ServiceIP: "10.96.0.1"})
		nodes[id+1].ID = id + 1
	}
	var got []string
	for _, slice := range desired.NodeHosts(kc, nodes).EndpointSlices(kc) {
		got = append(got, fmt.Sprint(*slice.Name, " ", len(slice.Endpoints)))
	}
	if want := []string{"orders-brokers-ipv4 1000", "orders-brokers-ipv4-1 1", "orders-brokers-ipv6 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProxiesMayCheckOnlyAPortThatOurPolicyOpens(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NetworkPolicies = &v1beta1.NetworkPolicies{Enabled: new(false)}
	})
	w.Replace("orders-101")
	for pod, want := range map[string]string{"orders-100": "9091", "orders-101": ""} {
		if got := w.Pod(pod).Annotations[v1beta1.AnnotationCheckPort]; got != want {
			t.Errorf("%s names the port %q, want %q", pod, got, want)
		}
	}
}
