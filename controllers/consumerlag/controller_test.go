package consumerlag

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

func TestSeriesAreBoundedAndNeverStale(t *testing.T) {
	w := testenv.New(t)
	kc := &v1beta1.KafkaCluster{}
	text, err := os.ReadFile(testenv.Root() + "/config/samples/small.yaml")
	w.Must(err)
	w.Must(yaml.Unmarshal(text, kc))
	kc.Namespace, kc.Name = w.Namespace, "orders"
	w.Must(w.Client.Create(w, kc))

	fake := kafkafake.New()
	fake.AddBrokers(1)
	r := &Reconciler{Client: w.Client, MaxSeries: 2, Clients: &kafka.Pool{New: func(kafka.Config) (kafka.Admin, error) { return fake, nil }}}
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(r)
	expect := func(when string, want ...string) {
		t.Helper()
		result, err := r.Reconcile(w, reconcile.Request{NamespacedName: w.Key("orders")})
		w.Must(err)
		scrape := httptest.NewRecorder()
		promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(scrape, httptest.NewRequest(http.MethodGet, "/", nil))
		short := strings.NewReplacer("koperator_consumer_group_", "", `name="orders",namespace="`+w.Namespace+`"`, "…").Replace(scrape.Body.String())
		if got := regexp.MustCompile(`(?m)^[^#].*`).FindAllString(short, -1); !slices.Equal(got, want) || result.IsZero() != (want == nil) {
			t.Errorf("%s: got %q and %+v, want %q", when, got, result, want)
		}
	}
	expect("before there is a connection", "lag_complete{…} 0", "lag_omitted_series{…} 0")

	_, err = r.Clients.For(w.Key("orders").String(), kafka.Config{})
	w.Must(err)
	fake.Edit(func(s *kafkafake.State) {
		s.Lags = []kafka.Lag{
			{Group: "audit", Topic: "a"}, {Group: "billing", Topic: "b", Records: 7}, {Group: "search", Topic: "a", Records: 900},
			{Group: "\xff", Topic: "a", Records: 1000}, {Group: strings.Repeat("long", 100), Topic: "a", Records: 1000},
		}
	})
	expect("with too many groups", `lag{group="billing",…,topic="b"} 7`, `lag{group="search",…,topic="a"} 900`, "lag_complete{…} 1", "lag_omitted_series{…} 3")
	fake.SetDown(true)
	expect("while Kafka is down", "lag_complete{…} 0", "lag_omitted_series{…} 0")
	kc.Spec.Stopped = true
	w.Must(w.Client.Update(w, kc))
	fake.ResetCalls()
	if expect("while it is stopped", "lag_complete{…} 0", "lag_omitted_series{…} 0"); len(fake.Calls()) > 0 {
		t.Errorf("a stopped cluster is asked: %v", fake.Calls())
	}
	w.Must(w.Client.Delete(w, kc))
	expect("after the cluster")
}
