package consumerlag

import (
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/common/expfmt"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

var now = time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)

// meter measures a fake Kafka.
type meter struct {
	testing.TB
	*kafkafake.Kafka
	reconciler *Reconciler
	registry   *prometheus.Registry
	kc         *v1beta1.KafkaCluster
	// admin replaces Kafka in measurements.
	admin kafka.Admin
}

func newMeter(t testing.TB, spec v1beta1.ConsumerLag) *meter {
	m := &meter{t, kafkafake.New(), &Reconciler{MaxSeries: 1, Clock: clocktesting.NewFakeClock(now)}, prometheus.NewPedanticRegistry(), &v1beta1.KafkaCluster{}, nil}
	m.admin = m.Kafka
	m.kc.Namespace, m.kc.Name, m.kc.Spec.ConsumerLag = "kafka", "orders", &spec
	m.registry.MustRegister(m.reconciler, m.reconciler.Details())
	m.Edit(func(s *kafkafake.State) {
		s.Brokers = map[int32]kafka.Broker{1: {ID: 1}, 2: {ID: 2, Fenced: true}}
		s.Groups, s.Timestamps, s.TopicConfigs = map[string]*kafka.Group{}, map[kafka.TopicPartition][]int64{}, map[string]map[string]string{}
	})
	return m
}

// steady returns the timestamps of records that arrive at intervals, until some time ago.
func steady(records int, every, until time.Duration) (timestamps []int64) {
	for i := range records {
		timestamps = append(timestamps, now.Add(-until-time.Duration(records-1-i)*every).UnixMilli())
	}
	return timestamps
}

// topic must be called in the order of the names.
func (m *meter) topic(name string, logs ...[]int64) {
	m.Edit(func(s *kafkafake.State) {
		for i, log := range logs {
			s.Partitions = append(s.Partitions, kafka.Partition{Topic: name, Partition: int32(i), Leader: 1, Replicas: []int32{2, 1}, ISR: []int32{1}})
			s.Timestamps[kafka.TopicPartition{Topic: name, Partition: int32(i)}] = log
		}
	})
}

func (m *meter) commit(group, topic string, offsets ...int64) {
	m.Edit(func(s *kafkafake.State) {
		if s.Groups[group] == nil {
			s.Groups[group] = &kafka.Group{Members: 2, Commits: map[string][]kafka.Commit{}}
		}
		for i, offset := range offsets {
			s.Groups[group].Commits[topic] = append(s.Groups[group].Commits[topic], kafka.Commit{Partition: int32(i), Offset: offset})
		}
	})
}

func (m *meter) measure() {
	m.reconciler.measurements.Store(client.ObjectKeyFromObject(m.kc), m.reconciler.measure(m.Context(), m.kc, m.admin))
}

// series measures, and returns the values by series, without the cluster's labels.
func (m *meter) series() map[string]float64 {
	m.measure()
	scrape := httptest.NewRecorder()
	promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{}).ServeHTTP(scrape, httptest.NewRequest(http.MethodGet, "/", nil))
	if scrape.Code != http.StatusOK {
		m.Fatal(scrape.Body.String())
	}
	values := map[string]float64{}
	for line := range strings.Lines(strings.NewReplacer(`kafka_cr="orders",namespace="kafka"`, "…", `name="orders",namespace="kafka"`, "…", `"`, "").Replace(scrape.Body.String())) {
		if name, value, _ := strings.Cut(strings.TrimSpace(line), " "); name != "#" {
			values[name], _ = strconv.ParseFloat(value, 64)
		}
	}
	return values
}

const absent = -99

func (m *meter) expect(want map[string]float64) {
	m.Helper()
	got := m.series()
	for name, value := range want {
		if actual, exists := got[name]; exists == (value == absent) || exists && math.Abs(actual-value) > 0.02*math.Abs(value) {
			m.Errorf("%s: got %v (exists: %t), want %v", name, actual, exists, value)
		}
	}
}

func TestNamesAndLabelsOfKafkaExporter(t *testing.T) {
	m := newMeter(t, v1beta1.ConsumerLag{GroupExcludeRegex: "^console", TopicRegex: "pay", Labels: map[string]v1beta1.LabelValue{"team": "a"}})
	m.topic("audit", steady(1, time.Second, 0))
	m.topic("payments", steady(10, time.Second, 0), append(make([]int64, 6), steady(4, time.Second, 0)...))
	m.commit("billing", "payments", 7, 2)
	m.commit("billing", "audit", 0)
	m.commit("console-1", "payments", 0)
	m.commit("\xff", "payments", 0)
	const first, second = "partition=0,team=a,topic=payments}", "partition=1,team=a,topic=payments}"
	m.expect(map[string]float64{
		"kafka_consumergroup_lag{consumergroup=billing,…," + first:                        3,
		"kafka_consumergroup_lag{consumergroup=billing,…," + second:                       4, // four more are deleted
		"kafka_consumergroup_current_offset{consumergroup=billing,…," + second:            2,
		"kafka_consumergroup_lag_sum{consumergroup=billing,…,team=a,topic=payments}":      7,
		"kafka_consumergroup_members{consumergroup=billing,…,team=a}":                     2,
		"kafka_topic_partitions{…,team=a,topic=payments}":                                 2,
		"kafka_topic_partition_oldest_offset{…," + second:                                 6,
		"kafka_topic_partition_current_offset{…," + second:                                10,
		"kafka_topic_partition_leader_is_preferred{…," + first:                            0,
		"kafka_topic_partition_under_replicated_partition{…," + first:                     1,
		"kafka_brokers{…,team=a}":                                                         1,
		"koperator_consumer_group_lag_complete{…}":                                        1,
		"kafka_consumergroup_lag{consumergroup=console-1,…," + first:                      absent,
		"kafka_consumergroup_lag{consumergroup=billing,…,partition=0,team=a,topic=audit}": absent,
	})

	m.Edit(func(s *kafkafake.State) { s.Partitions[2].Leader = -1 })
	m.expect(map[string]float64{
		"kafka_consumergroup_lag{consumergroup=billing,…," + first:                   3,
		"kafka_topic_partition_leader{…," + second:                                   -1,
		"kafka_consumergroup_lag_sum{consumergroup=billing,…,team=a,topic=payments}": absent,
	})
	m.kc.Spec.ConsumerLag.GroupRegex = "*"
	m.expect(map[string]float64{"koperator_consumer_group_lag_complete{…}": 0, "kafka_brokers{…,team=a}": absent})
}

func TestLagInSeconds(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for name, c := range map[string]struct {
		log     []int64
		commit  int64
		seconds float64
		probes  int
	}{
		"caught up with an idle topic":  {steady(10, time.Second, time.Hour), 10, 0, 0},
		"keeping up":                    {steady(1000, 10*time.Millisecond, 0), 800, 2, 1},
		"paused for a minute":           {steady(3000, 100*time.Millisecond, 0), 2400, 60, 5},
		"one record after a quiet week": {append(steady(5, time.Second, week), steady(1, 0, 10*time.Second)...), 5, 10, 3},
		"a week behind":                 {steady(10000, week/5000, 0), 5000, week.Seconds(), 19},
		"behind the deleted records":    {append(make([]int64, 90), steady(10, time.Minute, 0)...), 3, 540, 9},
		"a producer's clock is ahead":   {steady(3, time.Second, -time.Hour), 0, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMeter(t, v1beta1.ConsumerLag{})
			m.topic("a", c.log)
			m.commit("g", "a", c.commit)
			m.expect(map[string]float64{"koperator_consumer_group_lag_seconds{group=g,…,topic=a}": c.seconds})
			if probes := strings.Count(fmt.Sprint(m.Calls()), "OffsetsAt") - 2; probes != c.probes {
				t.Errorf("%d probes, want %d", probes, c.probes)
			}
		})
	}
}

func TestRetentionUsed(t *testing.T) {
	for _, c := range []struct {
		policy, ms, bytes string
		commit            int64
		want              float64
	}{
		{"delete", "100000", "-1", 20, 0.79},
		{"compact,delete", "-1", "1000", 50, 0.25},
		{"compact", "100000", "1000", 20, 0},
		{"delete", "9223372036854775807", "-1", 20, 0},
		{"delete", "1", "-1", 99, 0}, // the last offset can be a transaction's marker
	} {
		m := newMeter(t, v1beta1.ConsumerLag{})
		m.topic("a", steady(100, time.Second, time.Millisecond))
		m.commit("g", "a", c.commit)
		m.Edit(func(s *kafkafake.State) {
			s.TopicConfigs["a"] = map[string]string{"cleanup.policy": c.policy, "retention.ms": c.ms, "retention.bytes": c.bytes}
			s.LogDirs = map[int32][]kafka.LogDir{1: {{Partitions: []kafka.TopicPartition{{Topic: "a"}}, Sizes: []int64{500}}}}
		})
		m.expect(map[string]float64{"koperator_consumer_group_retention_used_ratio{group=g,…,topic=a}": c.want})
	}
}

func TestLimitKeepsTotalsAndTheLargestLags(t *testing.T) {
	m := newMeter(t, v1beta1.ConsumerLag{MaxSeries: 17})
	m.topic("a", steady(10, time.Second, 0), steady(10, time.Second, 0))
	m.commit("ahead", "a", 9, 9)
	m.commit("behind", "a", 1, 1)
	m.expect(map[string]float64{
		"kafka_consumergroup_lag_sum{consumergroup=ahead,…,topic=a}":          2,
		"kafka_consumergroup_lag{consumergroup=behind,…,partition=1,topic=a}": 9,
		"kafka_consumergroup_lag{consumergroup=ahead,…,partition=0,topic=a}":  absent,
		"koperator_consumer_lag_series_over_limit{…}":                         4 + 15,
	})
}

// partial is a fake Kafka that leaves parts of an answer out without an error, as a real one does for a leader that has changed.
type partial struct {
	*kafkafake.Kafka
	lacksConfigs bool
}

func (p partial) OffsetsAt(ctx context.Context, partitions []kafka.Partition, timestamp int64) (map[kafka.TopicPartition]kafka.Mark, error) {
	if timestamp > 0 && !p.lacksConfigs {
		partitions = nil
	}
	return p.Kafka.OffsetsAt(ctx, partitions, timestamp)
}

func (p partial) EffectiveConfigs(ctx context.Context, topics []string, names ...string) (map[string]map[string]string, error) {
	if p.lacksConfigs {
		topics = nil
	}
	return p.Kafka.EffectiveConfigs(ctx, topics, names...)
}

func TestUnknownExpiryIsNotComplete(t *testing.T) {
	for _, lacksConfigs := range []bool{false, true} {
		m := newMeter(t, v1beta1.ConsumerLag{})
		m.topic("a", steady(10, time.Second, 0))
		m.commit("g", "a", 1)
		if m.reconciler.measure(t.Context(), m.kc, partial{m.Kafka, lacksConfigs}).isComplete {
			t.Errorf("it is complete (retention unknown: %t)", lacksConfigs)
		}
	}
}

// BenchmarkDetails measures and scrapes 1,000 groups with 100 commits each, on 10,000 partitions. Kafka is a fake, so the requests
// themselves are not counted.
func BenchmarkDetails(b *testing.B) {
	for _, limit := range []int32{defaultMaxSeries, 300_000} {
		b.Run(fmt.Sprint(limit, " series"), func(b *testing.B) {
			m, logs, offsets := newMeter(b, v1beta1.ConsumerLag{MaxSeries: limit}), make([][]int64, 100), make([]int64, 100)
			log := steady(100, time.Second, 0)
			for i := range logs {
				logs[i], offsets[i] = log, int64(i)
			}
			for topic := range 100 {
				name := fmt.Sprintf("topic-%03d", topic)
				m.topic(name, logs...)
				for group := range 10 {
					m.commit(fmt.Sprint(name, "-group-", group), name, offsets...)
				}
			}
			m.registry = prometheus.NewRegistry()
			m.registry.MustRegister(m.reconciler.Details())
			idle, peak := liveHeap(), uint64(0)
			for b.Loop() {
				m.measure()
				families, err := m.registry.Gather()
				if err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				peak = max(peak, liveHeap()-idle)
				b.StartTimer()
				for _, family := range families {
					_, _ = expfmt.MetricFamilyToText(io.Discard, family)
				}
			}
			b.ReportMetric(float64(peak)/1e6, "MB-live")
			b.ReportMetric(100*b.Elapsed().Seconds()/float64(b.N)/interval.Seconds(), "%core")
		})
	}
}

func liveHeap() uint64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
