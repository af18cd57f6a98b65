package faults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	networkingac "k8s.io/client-go/applyconfigurations/networking/v1"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	kafkaac "koperator.dev/koperator/apis/kafka/v1beta1/applyconfiguration/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const ns = "shop"

func uidOf(i int) types.UID { return types.UID(fmt.Sprintf("uid-%d", i)) }

type world struct {
	testing.TB
	context.Context
	client client.WithWatch // the API server
	cache  client.Client    // what the reconciler sees and writes through
	kafka  *kafkafake.Kafka
	clock  *clocktesting.FakePassiveClock
	events *events.FakeRecorder
	r      *kafkacluster.Reconciler
	ask    func(kafka.Admin) kafka.Admin
	// refuse makes an apply fail.
	refuse func(obj runtime.ApplyConfiguration) error
}

const kubelet = "test/kubelet"

func newWorld(t *testing.T) *world {
	w := &world{TB: t, Context: t.Context(), kafka: kafkafake.New(), clock: clocktesting.NewFakePassiveClock(time.Now()), events: events.NewFakeRecorder(100_000)}
	uid := 0
	base := fake.NewClientBuilder().WithScheme(testenv.Scheme()).
		WithStatusSubresource(&v1beta1.KafkaCluster{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}).
		Build()
	w.client = interceptor.NewClient(base, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
			uid++
			if obj.GetUID() == "" {
				obj.SetUID(uidOf(uid))
			}
			if _, ok := obj.(*corev1.Pod); ok {
				obj.SetFinalizers([]string{kubelet}) // a Pod goes when its kubelet says so
			}
			return c.Create(ctx, obj, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if w.refuse != nil {
				if err := w.refuse(obj); err != nil {
					return err
				}
			}
			switch wanted := obj.(type) {
			case *networkingac.NetworkPolicyApplyConfiguration:
				return nil // the fake client cannot
			case *kafkaac.KafkaClusterApplyConfiguration:
				kc := &v1beta1.KafkaCluster{}
				if err := c.Get(ctx, client.ObjectKey{Namespace: *wanted.Namespace, Name: *wanted.Name}, kc); err != nil {
					return err
				}
				kc.Finalizers = wanted.Finalizers
				return c.Update(ctx, kc)
			case *corev1ac.PersistentVolumeClaimApplyConfiguration:
				if err := c.Apply(ctx, obj, opts...); err != nil {
					return err
				}
				claim := &corev1.PersistentVolumeClaim{}
				if err := c.Get(ctx, client.ObjectKey{Namespace: *wanted.Namespace, Name: *wanted.Name}, claim); err != nil {
					return err
				}
				if claim.UID == "" {
					uid++
					claim.UID = uidOf(uid)
					return c.Update(ctx, claim)
				}
				return nil
			}
			return c.Apply(ctx, obj, opts...)
		},
		SubResourceApply: func(ctx context.Context, c client.Client, name string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
			wanted := obj.(*kafkaac.KafkaClusterApplyConfiguration)
			kc := &v1beta1.KafkaCluster{}
			if err := c.Get(ctx, client.ObjectKey{Namespace: *wanted.Namespace, Name: *wanted.Name}, kc); err != nil {
				return err
			}
			body, err := json.Marshal(wanted.Status)
			if err != nil {
				return err
			}
			kc.Status = v1beta1.KafkaClusterStatus{}
			if err := json.Unmarshal(body, &kc.Status); err != nil {
				return err
			}
			return c.Status().Update(ctx, kc)
		},
	})
	w.cache = w.client
	w.restart()
	return w
}

func (w *world) restart() {
	w.r = &kafkacluster.Reconciler{Client: w.cache, Reader: w.client, Recorder: w.events, Clients: w, Clock: w.clock}
}

func (w *world) For(string, kafka.Config) (kafka.Admin, error) {
	if w.ask != nil {
		return w.ask(w.kafka), nil
	}
	return w.kafka, nil
}
func (w *world) Forget(string) {}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) try() (reconcile.Result, error) {
	request := reconcile.Request{NamespacedName: client.ObjectKey{Namespace: ns, Name: "orders"}}
	_, withdrawErr := w.r.Withdraw(w, request)
	_, repairErr := w.r.Repair(w, request)
	result, err := w.r.Change(w, request)
	return result, errors.Join(withdrawErr, repairErr, err)
}

func (w *world) pass() {
	w.Helper()
	if _, err := w.try(); err != nil {
		w.Logf("pass: %v", err)
	}
}

func get[T client.Object](w *world, name string, obj T) (T, bool) {
	w.Helper()
	err := w.client.Get(w, client.ObjectKey{Namespace: ns, Name: name}, obj)
	if apierrors.IsNotFound(err) {
		return obj, false
	}
	w.must(err)
	return obj, true
}

func (w *world) cluster() *v1beta1.KafkaCluster {
	kc, _ := get(w, "orders", &v1beta1.KafkaCluster{})
	return kc
}

func (w *world) pod(name string) *corev1.Pod {
	pod, ok := get(w, name, &corev1.Pod{})
	if !ok {
		return nil
	}
	return pod
}

func (w *world) stopping(name string) bool {
	pod := w.pod(name)
	return pod == nil || !pod.DeletionTimestamp.IsZero()
}

func (w *world) edit(change func(*v1beta1.KafkaClusterSpec)) {
	w.Helper()
	kc := w.cluster()
	change(&kc.Spec)
	kc.Generation++
	w.must(w.client.Update(w, kc))
}

func volumeOf(name, size string) v1beta1.Volume {
	return v1beta1.Volume{Name: name, Size: ptr.To(resource.MustParse(size))}
}

func orders(controllers, brokers int32) *v1beta1.KafkaCluster {
	kc := &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: ns, Generation: 1},
		Spec: v1beta1.KafkaClusterSpec{
			Version: "4.3.1",
			NodeGroups: []v1beta1.NodeGroup{
				{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, Volumes: []v1beta1.Volume{volumeOf("metadata", "1Gi")}},
				{Name: "default", Roles: []v1beta1.Role{v1beta1.RoleBroker}, Volumes: []v1beta1.Volume{volumeOf("a", "10Gi")}},
			},
			Listeners:            []v1beta1.Listener{{Name: "internal", Port: 9093}},
			VolumeDeletionPolicy: v1beta1.RetainVolumes,
		},
	}
	for i := range controllers {
		kc.Spec.NodeGroups[0].IDs = append(kc.Spec.NodeGroups[0].IDs, i)
	}
	for i := range brokers {
		kc.Spec.NodeGroups[1].IDs = append(kc.Spec.NodeGroups[1].IDs, 100+i)
	}
	return kc
}

func (w *world) create(kc *v1beta1.KafkaCluster) {
	w.must(w.client.Create(w, kc))
	w.kafka.Edit(func(s *kafkafake.State) { s.ID = desired.ClusterID(string(kc.UID)) })
}

// started is three controllers and three brokers that run.
func (w *world) started() {
	w.Helper()
	w.create(orders(3, 3))
	w.pass()
	w.pass()
	w.play()
	w.kafka.AddBrokers(100, 101, 102)
	w.kafka.AddVoters(0, 1, 2)
	for range 6 {
		w.pass()
		w.play()
	}
	for _, c := range w.cluster().Status.Conditions {
		if c.Type == v1beta1.ConditionReady && c.Status == metav1.ConditionTrue {
			return
		}
	}
	w.Fatalf("not ready: %+v", w.cluster().Status)
}

// play is kubelet, scheduler and volume binder.
func (w *world) play() {
	w.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, claims))
	for i := range claims.Items {
		if claims.Items[i].Status.Phase != corev1.ClaimBound {
			claims.Items[i].Status.Phase = corev1.ClaimBound
			claims.Items[i].Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: claims.Items[i].Spec.Resources.Requests[corev1.ResourceStorage]}
			w.must(w.client.Status().Update(w, &claims.Items[i]))
		}
	}
	pods := &corev1.PodList{}
	w.must(w.client.List(w, pods))
	for i := range pods.Items {
		w.playPod(&pods.Items[i])
	}
}

func (w *world) playPod(pod *corev1.Pod) {
	w.Helper()
	if !pod.DeletionTimestamp.IsZero() {
		pod.Finalizers = nil
		w.must(client.IgnoreNotFound(w.client.Update(w, pod)))
		return
	}
	if pod.Spec.NodeName == "" {
		w.node("node-a")
		pod.Spec.NodeName = "node-a"
		w.must(w.client.Update(w, pod))
	}
	if pod.Status.Phase == corev1.PodRunning {
		return
	}
	pod.Status.Phase, pod.Status.PodIP = corev1.PodRunning, "10.0.0.1"
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(w.clock.Now())}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.KafkaContainer, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	w.must(w.client.Status().Update(w, pod))
}

func (w *world) node(name string) {
	if _, ok := getCluster(w, name, &corev1.Node{}); !ok {
		w.must(w.client.Create(w, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
}

func getCluster[T client.Object](w *world, name string, obj T) (T, bool) {
	err := w.client.Get(w, client.ObjectKey{Name: name}, obj)
	if apierrors.IsNotFound(err) {
		return obj, false
	}
	w.must(err)
	return obj, true
}

func (w *world) claims() []string {
	list := &corev1.PersistentVolumeClaimList{}
	w.must(w.client.List(w, list))
	var names []string
	for i := range list.Items {
		name := list.Items[i].Name
		if !list.Items[i].DeletionTimestamp.IsZero() {
			name += " (terminating)"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

func (w *world) hasClaim(prefix string) bool {
	return slices.ContainsFunc(w.claims(), func(n string) bool { return strings.HasPrefix(n, prefix) && !strings.Contains(n, "(") })
}

func (w *world) waits() string {
	var lines []string
	for _, b := range w.cluster().Status.BlockedBy {
		node := "cluster"
		if b.Node != nil {
			node = fmt.Sprint(*b.Node)
		}
		lines = append(lines, fmt.Sprintf("%s of %s: %s: %s", b.Action, node, b.Reason, b.Message))
	}
	return strings.Join(lines, "\n")
}

func drop(id int32) func(*v1beta1.KafkaClusterSpec) {
	return func(spec *v1beta1.KafkaClusterSpec) {
		for i := range spec.NodeGroups {
			spec.NodeGroups[i].IDs = slices.DeleteFunc(spec.NodeGroups[i].IDs, func(other int32) bool { return other == id })
		}
	}
}
