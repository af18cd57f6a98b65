package statuspage

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/serving"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// world has the cluster of testdata/busy.yaml, and a visitor with cookies.
type world struct {
	*testenv.World
	kafka    *kafkafake.Kafka
	page     *Page
	server   *httptest.Server
	ordersAt string
}

func newWorld(t *testing.T) *world {
	testenv.NeedsAPIServer(t, "token reviews and RBAC")
	w := &world{World: testenv.New(t), kafka: busyKafka()}
	w.Clock.SetTime(time.Date(2027, 1, 12, 10, 0, 0, 0, time.UTC))
	text, err := os.ReadFile("testdata/busy.yaml")
	w.Must(err)
	for document := range strings.SplitSeq(string(text), "---\n") {
		obj := &unstructured.Unstructured{}
		w.Must(yaml.Unmarshal([]byte(document), obj))
		obj.SetNamespace(w.Namespace)
		status := obj.Object["status"]
		w.Must(w.Client.Create(w, obj))
		obj.Object["status"] = status
		w.Must(w.Client.Status().Update(w, obj))
	}
	w.page = &Page{
		Reader: w.Client, Clock: w.Clock, Guard: serving.NewGuard(w.Client, w.Clock),
		Kafka: func(context.Context, *v1beta1.KafkaCluster) (kafka.Admin, error) { return w.kafka, nil },
	}
	w.server, w.ordersAt = httptest.NewTLSServer(w.page.Handler()), "?name=orders&namespace="+w.Namespace
	t.Cleanup(w.server.Close)
	w.server.Client().Jar, err = cookiejar.New(nil)
	w.Must(err)
	return w
}

func busyKafka() *kafkafake.Kafka {
	k := kafkafake.New()
	k.AddVoters(0, 1, 2)
	k.AddBrokers(100, 101, 102, 103, 104, 105)
	k.AddTopic("payments", 2, []int32{103, 104, 102}, []int32{100, 101, 102})
	k.AddTopic("scratch", 1, []int32{104}, []int32{105})
	k.AddTopic("sessions", 2, []int32{104, 100})
	k.AddTopic("clicks", 1, []int32{102, 104, 100})
	k.Crash(104)
	k.Edit(func(s *kafkafake.State) {
		s.Partitions = append(s.Partitions, kafka.Partition{Topic: "moving", Leader: 101, Replicas: []int32{101, 105}, ISR: []int32{101}, MinISR: 1})
		s.Reassignments = []kafka.Reassignment{{TopicPartition: kafka.TopicPartition{Topic: "moving"}, Adding: []int32{105}}}
		for id, percents := range map[int32][]int64{100: {92, 64}, 101: {58, 61}, 102: {78, 66}, 103: {55, 49}, 105: {23, 19}} {
			s.LogDirs[id] = nil
			for i, name := range []string{"data", "data2"} {
				s.LogDirs[id] = append(s.LogDirs[id], kafka.LogDir{Path: cluster.LogDir(name), TotalBytes: 500 << 30, UsableBytes: (100 - percents[i]) * 5 << 30})
			}
		}
	})
	return k
}

// screen is what a visitor reads.
type screen struct {
	testing.TB
	status int
	text   string
}

func (w *world) read(response *http.Response, err error) screen {
	w.Helper()
	w.Must(err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	w.Must(err)
	text := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(string(body), ""))
	return screen{w.TB, response.StatusCode, strings.Join(strings.Fields(text), " ")}
}

func (w *world) open(query string) screen {
	return w.read(w.server.Client().Get(w.server.URL + "/" + query))
}

func (w *world) submit(token string) screen {
	return w.read(w.server.Client().PostForm(w.server.URL+"/session"+w.ordersAt, url.Values{"token": {token}}))
}

// signIn opens the cluster as somebody who may get it, and list these resources.
func (w *world) signIn(resources ...string) screen {
	w.Allow("jane", "get", v1beta1.GroupVersion.Group, "kafkaclusters")
	for _, resource := range resources {
		w.Allow("jane", "list", v1beta1.GroupVersion.Group, resource)
	}
	return w.submit(w.Token("jane"))
}

// shows checks the status, and that the texts come in this order.
func (s screen) shows(status int, texts ...string) screen {
	s.Helper()
	rest, found := s.text, false
	for _, text := range texts {
		if _, rest, found = strings.Cut(rest, text); !found || s.status != status {
			s.Fatalf("want %d and %q, got %d: %s", status, text, s.status, s.text)
		}
	}
	return s
}

func (s screen) hides(texts ...string) {
	s.Helper()
	for _, text := range texts {
		if strings.Contains(s.text, text) {
			s.Errorf("%q is on the page: %s", text, s.text)
		}
	}
}

func TestBusyCluster(t *testing.T) {
	w := newWorld(t)
	w.signIn("kafkaadjustments", "cruisecontroloperations").shows(http.StatusOK,
		"orders Not ready", "Partitions at risk 4 of 7", "2.76 TiB of 4.88 TiB", "0 worker-a1 · active controller",
		"Rack eu-west-1a 100 worker-a2 Running data Resizing 92% of 500 GiB",
		"Rack eu-west-1b", "104 worker-b3 Failed data 500Gi", "4 out of sync", "OOMKilled",
		"scratch-0", "Offline", "sessions-0", "Under min ISR", "payments-0", "At min ISR", "clicks-0", "Under-replicated",
		"Add brokers 105 Executing 42% · 210.0/500.0 GiB moved · 31m left", "Rebalance Succeeded",
		"Restart · node 103 for 4m", "Proposed KafkaOutOfMemory", "waits for approval", "add broker 105 In effect KafkaBrokersOverloaded Request threads",
		"before and after orders-add-105", "Traffic out 100 520 GiB 120 45 → 40 51 MiB/s 70 MiB/s → 52 MiB/s",
	).hides("other-nightly", "moving-0", "scratch-1", "missing")
	w.open("").shows(http.StatusOK, "no KafkaClusters that you may list")
	w.open("?name=gone&namespace="+w.Namespace).shows(http.StatusNotFound, "not found")
}

func TestVisitorsSeeWhatKubectlWouldShowThem(t *testing.T) {
	w, neighbor := newWorld(t), newWorld(t)
	w.open("").shows(http.StatusUnauthorized, "Sign in").hides("orders")
	w.submit("guess").shows(http.StatusUnauthorized, "does not accept your token")
	w.submit(strings.Repeat("x", 2*maxFormBytes)).shows(http.StatusBadRequest, "too long")
	w.submit(w.Token("stranger")).shows(http.StatusForbidden, "may not get kafkaclusters/orders").hides("worker")
	w.open("?name=gone&namespace="+w.Namespace).shows(http.StatusForbidden, "may not get")
	if calls := w.kafka.Calls(); len(calls) > 0 {
		t.Errorf("strangers have caused %v", calls)
	}
	w.signIn("kafkaclusters").shows(http.StatusOK, "may not list cruisecontroloperations", "may not list kafkaadjustments").hides("orders-add-105", "KafkaDiskFillsUp")
	w.open("").shows(http.StatusOK, w.Namespace+" / orders Not ready").hides(neighbor.Namespace)
	w.open(neighbor.ordersAt).shows(http.StatusForbidden, "may not get")
	w.submit("").shows(http.StatusUnauthorized, "Sign in").hides("does not accept")
}

func TestVisitorsShareKafkasAnswersUntilTheyAreOld(t *testing.T) {
	w := newWorld(t)
	w.signIn()
	w.kafka.Crash(103)
	w.kafka.Edit(func(s *kafkafake.State) {
		s.LogDirs[100][1] = kafka.LogDir{Path: cluster.LogDir("data2"), Err: kerr.KafkaStorageError, TotalBytes: -1, UsableBytes: -1}
	})
	w.open(w.ordersAt).shows(http.StatusOK, "103 worker-a3 Running")
	w.Clock.Step(2 * surveyAge)
	w.open(w.ordersAt).shows(http.StatusOK, "data2 offline", "103 worker-a3 Fenced")
	w.kafka.SetDown(true)
	w.Clock.Step(2 * surveyAge)
	w.open(w.ordersAt).shows(http.StatusOK, "kafka cannot be reached", "Partitions at risk unknown", "104 worker-b3 Failed").hides("92%")
}

func TestWithoutStatusAndWithMarkupInAnAlert(t *testing.T) {
	w := newWorld(t)
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() { kc.Status = v1beta1.KafkaClusterStatus{} })
	const markup = "<script>alert(1)</script>"
	w.Must(w.Client.Create(w, &v1beta1.KafkaAdjustment{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "new"},
		Spec: v1beta1.KafkaAdjustmentSpec{
			ClusterRef: v1beta1.ClusterReference{Name: "orders"}, Change: v1beta1.Change{Rebalance: &v1beta1.Enabled{}},
			Cause: &v1beta1.Cause{Command: "rebalance", Summary: markup, StartsAt: metav1.Now()},
		},
	}))
	w.signIn("kafkaadjustments").shows(http.StatusOK, "orders Pending", "105 Pending", "new Pending rebalance "+markup)
}

func TestNoticesOfTheBrakeAndOfDeletion(t *testing.T) {
	w := newWorld(t)
	w.signIn().hides("disk brake")
	kc := w.Cluster("orders")
	w.ChangeStatus(kc, func() {
		kc.Status.DiskBrake = &v1beta1.DiskBrakeStatus{ProducerByteRate: 1 << 20, Message: "volume data of broker 100 is 92% full"}
	})
	w.open(w.ordersAt).shows(http.StatusOK, "The disk brake is on: volume data of broker 100 is 92% full")
	w.Allow("jill", "list", v1beta1.GroupVersion.Group, "kafkaclusters")
	w.submit(w.Token("jill"))
	w.open("").shows(http.StatusOK, "The disk brake is on")

	kc = w.Cluster("orders")
	kc.Finalizers = []string{"example.com/wait"}
	w.Must(w.Client.Update(w, kc))
	w.Must(w.Client.Delete(w, kc))
	w.open("").shows(http.StatusOK, "orders Deleting")
}

// crowded adds a hundred namespaces with a cluster each.
type crowded struct{ client.Reader }

func (c crowded) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	err := c.Reader.List(ctx, list, options...)
	if clusters, ok := list.(*v1beta1.KafkaClusterList); ok && (&client.ListOptions{}).ApplyOptions(options).Namespace == "" {
		for i := range 100 {
			clusters.Items = append(clusters.Items, v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Namespace: fmt.Sprint("team-", i), Name: "theirs"}})
		}
	}
	return err
}

func TestVisitorOfOneNamespaceAmongMany(t *testing.T) {
	w, neighbor := newWorld(t), newWorld(t)
	w.page.Reader = crowded{w.Client}
	w.signIn("kafkaclusters")
	w.open("").shows(http.StatusOK, "Choose a namespace").hides("team-")
	w.open("?namespace="+w.Namespace).shows(http.StatusOK, "orders Not ready")
	w.open("?namespace="+neighbor.Namespace).shows(http.StatusOK, "no KafkaClusters that you may list")
}

func TestHeaviestUsers(t *testing.T) {
	w := newWorld(t)
	store := func(bytes int64) {
		w.kafka.Edit(func(s *kafkafake.State) {
			s.LogDirs[103][0].Partitions, s.LogDirs[103][0].Sizes = []kafka.TopicPartition{{Topic: "payments"}}, []int64{bytes}
		})
		w.Clock.Step(surveyAge + time.Second)
	}
	store(0)
	w.signIn().shows(http.StatusOK, "Heaviest users", "Not shown")
	store(11 << 20)
	w.Allow("joe", "get", v1beta1.GroupVersion.Group, "kafkaclusters")
	w.Allow("joe", "list", v1beta1.GroupVersion.Group, "kafkatopics")
	w.Allow("joe", "list", v1beta1.GroupVersion.Group, "kafkausers")
	w.submit(w.Token("joe")).shows(http.StatusOK, "Heaviest users", w.Namespace+" 1 MiB/s", "payments 1 MiB/s - 33 MiB", "spec.metrics.users")
}

func TestBackupsAndLagNeedTheirPermissions(t *testing.T) {
	w := newWorld(t)
	backup := &v1beta1.KafkaBackup{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "nightly"}}
	backup.Spec.ClusterRef.Name = "orders"
	w.Must(yaml.Unmarshal([]byte("volume: {claimName: backups}"), &backup.Spec.Destination))
	w.Must(w.Client.Create(w, backup))
	w.ChangeStatus(backup, func() { backup.Status.RecoverableUntil = &metav1.Time{Time: w.Clock.Now().Add(-30 * time.Second)} })
	w.page.Kafka = func(context.Context, *v1beta1.KafkaCluster) (kafka.Admin, error) { return lagging{w.kafka}, nil }
	w.signIn().hides("nightly", "billing")
	w.Allow("joe", "get", v1beta1.GroupVersion.Group, "kafkaclusters")
	for _, resource := range []string{"kafkabackups", "kafkatopics", "kafkausers"} {
		w.Allow("joe", "list", v1beta1.GroupVersion.Group, resource)
	}
	w.submit(w.Token("joe")).shows(http.StatusOK, "Groups that lag most", "billing payments 70 audit clicks 3", "backup nightly: last checkpoint 30s ago").hides("idle")
}

type lagging struct{ kafka.Admin }

func (lagging) Lags(context.Context) ([]kafka.Lag, error) {
	return []kafka.Lag{{Group: "audit", Topic: "clicks", Records: 3}, {Group: "idle", Topic: "clicks"}, {Group: "billing", Topic: "payments", Records: 70}}, nil
}
