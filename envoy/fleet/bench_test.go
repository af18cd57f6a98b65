package fleet

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

const benchBrokers = 500

// BenchmarkManyBrokers measures a cluster with 500 brokers, a listener in each mode, and two proxies. As in production, reads
// come from a cache, and writes go to a real kube-apiserver.
func BenchmarkManyBrokers(b *testing.B) {
	w := newWorld(b)
	// The client of the World remembers answers, and would miss what the one with the cache writes.
	direct, err := client.NewWithWatch(testenv.APIServer(b), client.Options{Scheme: testenv.Scheme()})
	w.Must(err)
	w.Client = direct
	kc := w.orders()
	kc.Spec.NodeGroups = kc.Spec.NodeGroups[:2]
	kc.Spec.NodeGroups[1].IDs = nil
	for i := range int32(benchBrokers) {
		addBroker(1000 + i)(&kc.Spec)
	}
	kc.Spec.Listeners[2].External.BrokerPorts = &v1beta1.BrokerPorts{First: 20_000, Count: benchBrokers}
	w.Must(w.Client.Create(w, kc))
	w.first = w.newReplica("first", w.cached())
	w.Must(w.first.authority.Refresh(w))
	w.play(orders)
	if proxies := len(w.proxies()); proxies != 2 {
		b.Fatalf("%d proxies are ready, want 2", proxies)
	}

	b.Run("IdlePassOfTheLeader", func(b *testing.B) {
		for b.Loop() {
			_, err := w.first.leader.Reconcile(w, w.request())
			w.Must(err)
		}
	})
	b.Run("BrokerMoves", func(b *testing.B) {
		pod := w.broker(orders, 1000)
		for i := 0; b.Loop(); i++ {
			b.StopTimer()
			address := fmt.Sprintf("10.200.%d.%d", i/250%250, i%250+1)
			pod.Status.PodIP, pod.Status.PodIPs = address, []corev1.PodIP{{IP: address}}
			w.Must(w.Client.Status().Update(w, pod))
			w.awaitCached(pod)
			b.StartTimer()
			_, err := w.first.publisher.Reconcile(w, w.request())
			w.Must(err)
		}
	})
	b.Run("StatusOfTheLeader", func(b *testing.B) {
		for i := 0; b.Loop(); i++ {
			b.StopTimer()
			w.acceptBy(w.first, w.proxies()[:i%2]...)
			w.Clock.Step(statusInterval)
			b.StartTimer()
			_, err := w.first.leader.Reconcile(w, w.request())
			w.Must(err)
		}
	})
}

// cached is a client with a cache.
func (w *world) cached() client.Client {
	w.Helper()
	ctx, cancel := context.WithCancel(w)
	w.Cleanup(cancel)
	objects, err := cache.New(testenv.APIServer(w.TB), cache.Options{Scheme: testenv.Scheme()})
	w.Must(err)
	for _, obj := range []client.Object{&v1beta1.KafkaCluster{}, &corev1.Pod{}, &corev1.Service{}} {
		_, err := objects.GetInformer(ctx, obj, cache.BlockUntilSynced(false))
		w.Must(err)
	}
	go func() { _ = objects.Start(ctx) }()
	objects.WaitForCacheSync(ctx)
	c, err := client.New(testenv.APIServer(w.TB), client.Options{Scheme: testenv.Scheme(), Cache: &client.CacheOptions{Reader: objects, DisableFor: []client.Object{&corev1.Secret{}}}})
	w.Must(err)
	return c
}

func (w *world) awaitCached(pod *corev1.Pod) {
	w.Helper()
	seen := &corev1.Pod{}
	for seen.Status.PodIP != pod.Status.PodIP {
		w.Must(w.first.leader.Client.Get(w, client.ObjectKeyFromObject(pod), seen))
	}
}
