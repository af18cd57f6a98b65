package controllers_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/metadatalog"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/internal/testenv/batches"
)

const (
	benchControllers     = 3
	benchFirstController = 1000
	benchTopicsPerBroker = 100
	benchPartitions      = 10
)

func TestMain(m *testing.M) { testenv.Main(m) }

func BenchmarkHundredBrokers(b *testing.B)   { benchmarkCluster(b, 100) }
func BenchmarkFiveHundredNodes(b *testing.B) { benchmarkCluster(b, 500-benchControllers) }

// benchmarkCluster runs broker-manager on a real kube-apiserver, with a cluster of so many brokers and three controllers. Kafka is
// franz-go's fake on an in-memory network; kubelet, scheduler and volume binder are played.
//
// Counts are of broker-manager alone: the others have clients of their own. Times are wall times, and memory is that of
// the whole process, the fake Kafka included.
func benchmarkCluster(b *testing.B, brokers int) {
	newBenchWorld(b, "warm-up", brokers).warmUp(b)
	w := newBenchWorld(b, "brokers", brokers)
	first := w.startManager(b, true)
	b.Run("CRToAllObjects", func(b *testing.B) { w.benchmarkCreation(b, first) })
	b.Run("AllPodsRunningToReady", func(b *testing.B) { w.benchmarkReady(b, first) })
	b.Run("Idle", benchmarkIdle)
	first.stop()

	second := w.startManager(b, false)
	b.Run("FirstPassAfterARestart", func(b *testing.B) { w.benchmarkFirstPass(b, second) })
	b.Run("IdlePass", func(b *testing.B) { w.benchmarkIdlePass(b, second) })
	second.stop()
}

// BenchmarkHundredSmallClusters runs broker-manager with 100 clusters of three brokers and three controllers. They share one mock Kafka.
func BenchmarkHundredSmallClusters(b *testing.B) {
	first := newBenchWorld(b, "small", 3)
	m := first.startManager(b, true)
	defer m.stop()
	for i := range 100 {
		w := *first
		w.key.Namespace = fmt.Sprint("small-cluster-", i)
		w.must(b, w.client.Create(b.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.key.Namespace}}))
		m.cluster.NamespacedName = w.key
		w.create(b, m)
		w.play(b)
		w.await(b, "Ready", func() bool { return meta.IsStatusConditionTrue(w.read(b).Status.Conditions, v1beta1.ConditionReady) })
	}
	benchmarkIdle(b)
}

// benchmarkIdle lets a running broker-manager make its periodic passes.
func benchmarkIdle(b *testing.B) {
	const while = 2 * time.Minute
	defer debug.SetGCPercent(debug.SetGCPercent(40)) // as in the Deployment
	debug.FreeOSMemory()
	before := processorTime(b)
	time.Sleep(while)
	b.ReportMetric(100*(processorTime(b)-before).Seconds()/while.Seconds(), "%-of-a-core")
	b.ReportMetric(residentMegabytes(b), "MB-RSS")
	b.ReportMetric(0, "ns/op")
}

// warmUp makes a cluster that nobody measures. An API server that has just started is slow while its heap grows, and the plain client,
// which comes second, would find it warm.
func (w *benchWorld) warmUp(b *testing.B) {
	m := w.startManager(b, true)
	w.create(b, m)
	m.stop()
	kc := w.cluster()
	w.must(b, w.client.Patch(b.Context(), kc, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	w.must(b, w.client.Delete(b.Context(), kc))
}

// create measures from the answer to `kubectl apply` to the last object that the cluster needs.
func (w *benchWorld) create(b *testing.B, m *benchManager) time.Duration {
	kc := w.cluster()
	w.must(b, w.client.Create(b.Context(), kc))
	begin := time.Now()
	w.kafka.ids.Store(w.key.String(), desired.ClusterID(string(kc.UID)))
	nodes := w.brokers + benchControllers
	w.await(b, "all objects", func() bool {
		return m.count(b, &corev1.PodList{}) == nodes && m.count(b, &corev1.PersistentVolumeClaimList{}) == nodes &&
			m.count(b, &corev1.ConfigMapList{}) >= nodes
	})
	return time.Since(begin)
}

func (w *benchWorld) benchmarkCreation(b *testing.B, m *benchManager) {
	took := w.create(b, m)
	b.ReportMetric(took.Seconds(), "s")
	b.ReportMetric(took.Seconds()/w.writeAgain(b, "applied", w.sameWrite).Seconds(), "times-the-same-writes")
	b.ReportMetric(took.Seconds()/w.writeAgain(b, "created", w.plainCreate).Seconds(), "times-plain-creates")
	b.ReportMetric(0, "ns/op")
	m.calls.report(b, 1)
}

// plainCreate is the cheapest way to make an object. Its fields then cannot be removed by a server-side apply.
func (w *benchWorld) plainCreate(b *testing.B, obj client.Object) func() error {
	return func() error { return w.client.Create(b.Context(), obj) }
}

// sameWrite creates Pods and applies everything else, as broker-manager does.
func (w *benchWorld) sameWrite(b *testing.B, obj client.Object) func() error {
	if _, isPod := obj.(*corev1.Pod); isPod {
		return w.plainCreate(b, obj)
	}
	kind, err := w.client.GroupVersionKindFor(obj)
	w.must(b, err)
	obj.GetObjectKind().SetGroupVersionKind(kind)
	body, err := json.Marshal(obj)
	w.must(b, err)
	return func() error {
		return w.client.Patch(b.Context(), obj, client.RawPatch(types.ApplyPatchType, body), client.FieldOwner("plain"), client.ForceOwnership)
	}
}

// writeAgain is how long a plain client needs that sends the same objects side by side, from requests that are prepared.
func (w *benchWorld) writeAgain(b *testing.B, how string, prepare func(*testing.B, client.Object) func() error) time.Duration {
	b.Helper()
	namespace := w.key.Namespace + "-" + how
	w.must(b, w.client.Create(b.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}))
	w.must(b, w.client.Create(b.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: cluster.ServiceAccountName(w.key.Name)}}))
	var writes []func() error
	for _, list := range []client.ObjectList{&corev1.SecretList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{}, &corev1.PodList{}} {
		w.must(b, w.client.List(b.Context(), list, client.InNamespace(w.key.Namespace), client.HasLabels{v1beta1.LabelCluster}))
		w.must(b, meta.EachListItem(list, func(item runtime.Object) error {
			obj, _ := item.(client.Object)
			obj.SetNamespace(namespace)
			obj.SetResourceVersion("")
			obj.SetUID("")
			obj.SetOwnerReferences(nil)
			obj.SetManagedFields(nil)
			writes = append(writes, prepare(b, obj))
			return nil
		}))
	}
	var all errgroup.Group
	all.SetLimit(16)
	begin := time.Now()
	for _, write := range writes {
		all.Go(write)
	}
	w.must(b, all.Wait())
	return time.Since(begin)
}

// benchmarkReady is from the last Pod running to the KafkaCluster being Ready.
func (w *benchWorld) benchmarkReady(b *testing.B, m *benchManager) {
	m.calls.reset()
	w.play(b)
	begin := time.Now()
	w.await(b, "Ready", func() bool { return meta.IsStatusConditionTrue(w.read(b).Status.Conditions, v1beta1.ConditionReady) })
	b.ReportMetric(time.Since(begin).Seconds(), "s")
	b.ReportMetric(0, "ns/op")
	m.calls.report(b, 1)
	b.ReportMetric(residentMegabytes(b), "MB-RSS")
}

// benchmarkFirstPass is what a new broker-manager costs the API server before it knows that all is as it should be.
func (w *benchWorld) benchmarkFirstPass(b *testing.B, m *benchManager) {
	m.calls.reset()
	for b.Loop() {
		r := m.reconciler
		m.reconciler = &kafkacluster.Reconciler{Client: r.Client, Reader: r.Reader, Recorder: r.Recorder, Clients: r.Clients, Clock: r.Clock, Parallel: r.Parallel}
		m.pass(b)
	}
	b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s")
	b.ReportMetric(0, "ns/op")
	m.calls.report(b, b.N)
}

// benchmarkIdlePass is a pass in which nothing has to be done.
func (w *benchWorld) benchmarkIdlePass(b *testing.B, m *benchManager) {
	defer debug.SetGCPercent(debug.SetGCPercent(40)) // as in the Deployment
	for range 3 {
		m.pass(b)
	}
	m.calls.reset()
	dials, requests := w.kafka.dials.Load(), w.kafka.requests.Load()
	cpu := processorTime(b)
	passes := 0
	for b.Loop() {
		m.pass(b)
		passes++
	}
	cpu = processorTime(b) - cpu
	b.ReportMetric(cpu.Seconds()*1000/float64(passes), "cpu-ms/pass")
	b.ReportMetric(float64(w.kafka.dials.Load()-dials)/float64(passes), "kafka-connections/pass")
	b.ReportMetric(float64(w.kafka.requests.Load()-requests)/float64(passes), "kafka-requests/pass")
	b.ReportMetric(residentMegabytes(b), "MB-RSS")
	m.calls.report(b, passes)
	if kc := w.read(b); !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionReady) {
		b.Errorf("the passes were not those of a cluster that is ready: %+v", kc.Status.Conditions)
	}
	if writes := m.calls.writes(); writes > 0 {
		b.Errorf("%d idle passes wrote %d times to the API server: %v", passes, writes, m.calls.snapshot())
	}
}

// benchWorld is a kube-apiserver, a Kafka, and somebody who plays the rest of Kubernetes.
type benchWorld struct {
	config  *rest.Config
	scheme  *runtime.Scheme
	client  client.Client
	kafka   *benchKafka
	brokers int
	// key is that of the KafkaCluster.
	key client.ObjectKey
}

func newBenchWorld(b *testing.B, name string, brokers int) *benchWorld {
	b.Helper()
	w := &benchWorld{
		config: testenv.APIServer(b), scheme: testenv.Scheme(), kafka: newBenchKafka(b, brokers), brokers: brokers,
		key: client.ObjectKey{Namespace: fmt.Sprintf("%s-%d", name, brokers), Name: "orders"},
	}
	var err error
	w.client, err = client.New(w.config, client.Options{Scheme: w.scheme})
	w.must(b, err)
	w.must(b, w.client.Create(b.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.key.Namespace}}))
	for _, zone := range []string{"zone-a", "zone-b", "zone-c"} {
		w.must(b, client.IgnoreAlreadyExists(w.client.Create(b.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{
			Name: "node-in-" + zone, Labels: map[string]string{corev1.LabelTopologyZone: zone},
		}})))
	}
	return w
}

func (w *benchWorld) must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (w *benchWorld) read(b *testing.B) *v1beta1.KafkaCluster {
	b.Helper()
	kc := &v1beta1.KafkaCluster{}
	w.must(b, w.client.Get(b.Context(), w.key, kc))
	return kc
}

func (w *benchWorld) await(b *testing.B, what string, done func() bool) {
	b.Helper()
	for deadline := time.Now().Add(3 * time.Minute); !done(); {
		if time.Now().After(deadline) {
			b.Fatalf("waited too long for %s: %+v", what, w.read(b).Status.Conditions)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// play is the kubelet, the scheduler and the volume binder for every Pod and claim that there is.
func (w *benchWorld) play(b *testing.B) {
	b.Helper()
	claims := &corev1.PersistentVolumeClaimList{}
	w.must(b, w.client.List(b.Context(), claims, client.InNamespace(w.key.Namespace)))
	for i := range claims.Items {
		claim := &claims.Items[i]
		claim.Status.Phase = corev1.ClaimBound
		claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: claim.Spec.Resources.Requests[corev1.ResourceStorage]}
		w.must(b, w.client.Status().Update(b.Context(), claim))
	}
	pods := &corev1.PodList{}
	w.must(b, w.client.List(b.Context(), pods, client.InNamespace(w.key.Namespace)))
	for i := range pods.Items {
		w.playPod(b, &pods.Items[i], []string{"zone-a", "zone-b", "zone-c"}[i%3])
	}
}

func (w *benchWorld) playPod(b *testing.B, pod *corev1.Pod, zone string) {
	b.Helper()
	w.must(b, w.client.SubResource("binding").Create(b.Context(), pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: "node-in-" + zone}}))
	before := pod.DeepCopy()
	pod.Status.Phase = corev1.PodRunning
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "kafka", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	w.must(b, w.client.Status().Patch(b.Context(), pod, client.MergeFrom(before)))
}

// benchManager is a broker-manager with a counted connection to the API server.
type benchManager struct {
	reconciler *kafkacluster.Reconciler
	cluster    reconcile.Request
	calls      *apiCalls
	stop       func()
}

// startManager starts a broker-manager. One without a controller only fills its caches: its passes are made by hand.
func (w *benchWorld) startManager(b *testing.B, controller bool) *benchManager {
	b.Helper()
	m := &benchManager{calls: &apiCalls{}, cluster: reconcile.Request{NamespacedName: w.key}}
	counted := rest.CopyConfig(w.config)
	counted.Wrap(m.calls.wrap)
	skipNameValidation := true
	mgr, err := ctrl.NewManager(counted, manager.Options{
		Scheme:     w.scheme,
		Metrics:    metricsserver.Options{BindAddress: "0"},
		Cache:      cacheOptions(),
		Client:     client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Controller: config.Controller{SkipNameValidation: &skipNameValidation},
	})
	w.must(b, err)
	indexed, err := controllers.IndexedClient(b.Context(), mgr)
	w.must(b, err)
	reconciler := &kafkacluster.Reconciler{
		Client: indexed, Reader: mgr.GetAPIReader(), Recorder: mgr.GetEventRecorder("broker-manager"), Clients: w.kafka, Clock: clock.RealClock{}, Parallel: 16,
	}
	m.reconciler = reconciler
	if controller {
		for _, c := range reconciler.Controllers() {
			w.must(b, c.AddTo(mgr))
		}
	} else {
		w.fillCaches(b, mgr)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- mgr.Start(ctx) }()
	m.stop = func() {
		cancel()
		w.must(b, <-done)
	}
	if !mgr.GetCache().WaitForCacheSync(b.Context()) {
		b.Fatal("the caches did not fill")
	}
	return m
}

// fillCaches begins the watches that the controller would begin.
func (w *benchWorld) fillCaches(b *testing.B, mgr manager.Manager) {
	b.Helper()
	for obj := range controllers.CachedObjects() {
		_, err := mgr.GetCache().GetInformer(b.Context(), obj)
		w.must(b, err)
	}
	_, err := mgr.GetCache().GetInformer(b.Context(), &v1beta1.KafkaCluster{})
	w.must(b, err)
}

// count looks into the cache: whoever asks the API server all the time slows it down.
func (m *benchManager) count(b *testing.B, list client.ObjectList) int {
	b.Helper()
	if err := m.reconciler.Client.List(b.Context(), list, client.InNamespace(m.cluster.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		b.Fatal(err)
	}
	return meta.LenList(list)
}

func (m *benchManager) pass(b *testing.B) {
	b.Helper()
	for _, reconciles := range []reconcile.Func{m.reconciler.Repair, m.reconciler.Change} {
		if _, err := reconciles(b.Context(), m.cluster); err != nil {
			b.Fatal(err)
		}
	}
}

// apiCalls counts requests to the API server by verb and resource. Watches, and the lists that begin them, are not
// counted: they belong to the caches.
type apiCalls struct {
	mu    sync.Mutex
	count map[string]int
}

func (c *apiCalls) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		c.add(r)
		return next.RoundTrip(r)
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func (c *apiCalls) add(r *http.Request) {
	query := r.URL.Query()
	if query.Has("watch") || query.Has("resourceVersion") || query.Has("limit") || !strings.Contains(r.URL.Path, "/namespaces/") {
		return
	}
	verb := r.Method
	if strings.Contains(r.Header.Get("Content-Type"), "apply-patch") {
		verb = "APPLY"
	}
	// .../namespaces/NAMESPACE/RESOURCE/NAME[/SUBRESOURCE]
	_, path, _ := strings.Cut(r.URL.Path, "/namespaces/")
	parts := strings.Split(path, "/")
	what := "namespace"
	if len(parts) > 1 {
		what = parts[1]
	}
	if len(parts) > 3 {
		what += "/" + parts[3]
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.count == nil {
		c.count = map[string]int{}
	}
	c.count[verb+" "+what]++
}

func (c *apiCalls) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count = nil
}

func (c *apiCalls) snapshot() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.count)
}

func (c *apiCalls) writes() int {
	writes := 0
	for call, n := range c.snapshot() {
		if !strings.HasPrefix(call, "GET ") {
			writes += n
		}
	}
	return writes
}

// report makes metrics of the sums, and a log of each verb and resource.
func (c *apiCalls) report(b *testing.B, passes int) {
	b.Helper()
	all := 0
	var lines []string
	counts := c.snapshot()
	for _, call := range slices.Sorted(maps.Keys(counts)) {
		all += counts[call]
		lines = append(lines, fmt.Sprintf("%6d %s", counts[call], call))
	}
	writes := c.writes()
	b.ReportMetric(float64(writes)/float64(passes), "API-writes")
	b.ReportMetric(float64(all-writes)/float64(passes), "API-reads")
	if len(lines) > 0 {
		b.Logf("calls of the API server in %d passes:\n%s", passes, strings.Join(lines, "\n"))
	}
}

// benchKafka is franz-go's fake Kafka with what it lacks, the metadata log above all. It counts connections and requests.
type benchKafka struct {
	brokers   int
	addresses []string
	cluster   *kfake.Cluster
	network   kfake.VirtualNetwork
	pool      kafka.Pool
	ids       sync.Map // of the Kafka clusters, as they are on the volumes
	dials     atomic.Int64
	requests  atomic.Int64
	// records are those of the metadata log.
	records [][]byte
}

func newBenchKafka(b *testing.B, brokers int) *benchKafka {
	b.Helper()
	k := &benchKafka{brokers: brokers}
	ports := make([]int, brokers)
	for i := range ports {
		ports[i] = 9100 + i
	}
	options := []kfake.Opt{kfake.NumBrokers(brokers), kfake.Ports(ports...), kfake.ListenFn(k.network.Listen), kfake.ClusterID("benchmark")}
	k.cluster = kfake.MustCluster(options...)
	b.Cleanup(func() {
		k.pool.Close()
		k.cluster.Close()
	})
	k.addresses = k.cluster.ListenAddrs()
	k.records = metadataRecords(ports)
	k.cluster.Control(k.control)
	return k
}

// metadataRecords register the brokers, and create topics with three replicas.
func metadataRecords(ports []int) [][]byte {
	var records [][]byte
	for id, port := range ports {
		records = append(records, batches.EncodeBroker(int32(id), 1, "", "localhost", uint16(port)), batches.EncodeUnfence(int32(id), 1))
	}
	records = append(records, batches.EncodeConfig(int8(kmsg.ConfigResourceTypeBroker), "", kafka.MinInSyncReplicas, "2"))
	for i := range benchTopicsPerBroker * min(len(ports), 100) {
		id := metadatalog.UUID{1, byte(i), byte(i >> 8)}
		records = append(records, batches.EncodeTopic(fmt.Sprintf("topic-%d", i), id))
		for n := range benchPartitions {
			first := int32((i*benchPartitions + n) % (len(ports) - 2))
			records = append(records, batches.EncodePartition(id, int32(n), first, first+1, first+2))
		}
	}
	return records
}

// For makes an Admin of the fake Kafka, whatever addresses and certificates it is asked for with.
func (k *benchKafka) For(key string, c kafka.Config) (kafka.Admin, error) {
	admin, err := k.pool.For(key, kafka.Config{ClientID: c.ClientID, Seeds: k.addresses, Controllers: k.addresses[:1], Dialer: k.dial})
	return benchAdmin{Admin: admin, kafka: k, key: key}, err
}

// benchAdmin says that the fake Kafka is the cluster that the volumes belong to.
type benchAdmin struct {
	kafka.Admin
	kafka *benchKafka
	key   string
}

func (a benchAdmin) Describe(ctx context.Context) (kafka.Cluster, error) {
	cluster, err := a.Admin.Describe(ctx)
	if id, exists := a.kafka.ids.Load(a.key); exists {
		cluster.ID = fmt.Sprint(id)
	}
	return cluster, err
}

func (k *benchKafka) Forget(key string) { k.pool.Forget(key) }

func (k *benchKafka) dial(ctx context.Context, network, address string) (net.Conn, error) {
	k.dials.Add(1)
	return k.network.DialContext(ctx, network, address)
}

// control answers what kfake cannot.
func (k *benchKafka) control(request kmsg.Request) (kmsg.Response, error, bool) { //nolint:revive // kfake fixes the order
	k.cluster.KeepControl()
	k.requests.Add(1)
	switch request := request.(type) {
	case *kmsg.ApiVersionsRequest:
		return everyVersion(request), nil, true
	case *kmsg.FetchRequest:
		return k.fetch(request), nil, true
	case *kmsg.DescribeLogDirsRequest:
		return k.logDirs(request), nil, true
	case *kmsg.DescribeQuorumRequest:
		return k.quorum(request), nil, true
	case *kmsg.DescribeClusterRequest: // about controllers
		response := request.ResponseKind().(*kmsg.DescribeClusterResponse) //nolint:forcetypeassert // it is the kind of its request
		response.ClusterID = "benchmark"
		return response, nil, true
	}
	return nil, nil, false
}

// fetch has the whole metadata log in one batch.
func (k *benchKafka) fetch(request *kmsg.FetchRequest) kmsg.Response {
	partition := kmsg.NewFetchResponseTopicPartition()
	partition.HighWatermark = int64(len(k.records))
	if request.Topics[0].Partitions[0].FetchOffset == 0 {
		partition.RecordBatches = batches.EncodeBatch(0, 0, k.records...)
	}
	topic := kmsg.NewFetchResponseTopic()
	topic.Partitions = append(topic.Partitions, partition)
	response := request.ResponseKind().(*kmsg.FetchResponse) //nolint:forcetypeassert // it is the kind of its request
	response.Topics = append(response.Topics, topic)
	return response
}

// logDirs has a broker's share of the replicas, on a volume that is half full.
func (k *benchKafka) logDirs(request *kmsg.DescribeLogDirsRequest) kmsg.Response {
	dir := kmsg.DescribeLogDirsResponseDir{Dir: cluster.LogDir("a"), TotalBytes: 100 << 30, UsableBytes: 50 << 30}
	for i := range 3 * benchTopicsPerBroker {
		topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: fmt.Sprint("topic-", (int(k.cluster.CurrentNode())*benchTopicsPerBroker+i)%(benchTopicsPerBroker*min(k.brokers, 100)))}
		for n := range int32(benchPartitions) {
			topic.Partitions = append(topic.Partitions, kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: n, Size: 16 << 20})
		}
		dir.Topics = append(dir.Topics, topic)
	}
	return &kmsg.DescribeLogDirsResponse{Version: request.Version, Dirs: []kmsg.DescribeLogDirsResponseDir{dir}}
}

// everyVersion says that the broker knows every request.
func everyVersion(request *kmsg.ApiVersionsRequest) kmsg.Response {
	response := request.ResponseKind().(*kmsg.ApiVersionsResponse) //nolint:forcetypeassert // it is the kind of its request
	for key := range int16(kmsg.MaxKey + 1) {
		if known := kmsg.RequestForKey(key); known != nil {
			version := kmsg.NewApiVersionsResponseApiKey()
			version.ApiKey, version.MaxVersion = key, known.MaxVersion()
			response.ApiKeys = append(response.ApiKeys, version)
		}
	}
	return response
}

// quorum has everybody caught up.
func (k *benchKafka) quorum(request *kmsg.DescribeQuorumRequest) kmsg.Response {
	now := time.Now().UnixMilli()
	replica := func(id int) kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
		state := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		state.ReplicaID, state.LogEndOffset, state.LastCaughtUpTimestamp, state.LastFetchTimestamp = int32(id), 100, now, now
		state.ReplicaDirectoryID[15] = byte(id)
		return state
	}
	partition := kmsg.NewDescribeQuorumResponseTopicPartition()
	partition.LeaderID = benchFirstController
	for i := range benchControllers {
		partition.CurrentVoters = append(partition.CurrentVoters, replica(benchFirstController+i))
	}
	partition.Observers = make([]kmsg.DescribeQuorumResponseTopicPartitionReplicaState, 0, k.brokers)
	for i := range k.brokers {
		partition.Observers = append(partition.Observers, replica(i))
	}
	topic := kmsg.NewDescribeQuorumResponseTopic()
	topic.Topic, topic.Partitions = "__cluster_metadata", append(topic.Partitions, partition)
	response := request.ResponseKind().(*kmsg.DescribeQuorumResponse) //nolint:forcetypeassert // it is the kind of its request
	response.Topics = append(response.Topics, topic)
	return response
}

func (w *benchWorld) cluster() *v1beta1.KafkaCluster {
	kc := &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Name: w.key.Name, Namespace: w.key.Namespace}}
	volume := func(name, size string) []v1beta1.Volume {
		return []v1beta1.Volume{{Name: name, Size: new(resource.MustParse(size))}}
	}
	kc.Spec.Version = "4.3.1"
	kc.Spec.Config = v1beta1.Config{"num.partitions": "6"} // so that each node's configuration in effect is checked
	kc.Spec.NodeGroups = []v1beta1.NodeGroup{
		{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, Volumes: volume("metadata", "10Gi")},
		{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, Volumes: volume("a", "100Gi")},
	}
	kc.Spec.Listeners = []v1beta1.Listener{{Name: "internal", Port: 9093}}
	for i := range int32(benchControllers) {
		kc.Spec.NodeGroups[0].IDs = append(kc.Spec.NodeGroups[0].IDs, benchFirstController+i)
	}
	for i := range int32(w.brokers) {
		kc.Spec.NodeGroups[1].IDs = append(kc.Spec.NodeGroups[1].IDs, i)
	}
	return kc
}

// cacheOptions are those of the program.
func cacheOptions() cache.Options {
	return cache.Options{ByObject: controllers.CachedObjects(), DefaultTransform: cache.TransformStripManagedFields()}
}

// residentMegabytes is the memory of this process, garbage left out.
func residentMegabytes(b *testing.B) float64 {
	b.Helper()
	debug.FreeOSMemory()
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		b.Fatal(err)
	}
	for line := range strings.Lines(string(status)) {
		var kilobytes float64
		if _, err := fmt.Sscanf(line, "VmRSS: %f kB", &kilobytes); err == nil {
			return kilobytes / 1024
		}
	}
	b.Fatal("/proc/self/status has no VmRSS")
	return 0
}

// processorTime is what this process has used so far.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
