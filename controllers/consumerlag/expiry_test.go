package consumerlag

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

const (
	retention     = 72 * time.Hour
	usedSeries    = "koperator_consumer_group_retention_used_ratio{group=g,…,topic=a}"
	expiredSeries = "koperator_consumer_group_expired_records{group=g,…,topic=a}"
)

// withLog has one partition with three days of retention, and a group that has stopped reading it.
func withLog(t *testing.T, log []int64, commit int64) *meter {
	m := newMeter(t, v1beta1.ConsumerLag{})
	m.topic("a", log)
	m.commit("g", "a", commit)
	m.Edit(func(s *kafkafake.State) {
		s.TopicConfigs["a"] = map[string]string{"cleanup.policy": "delete", "retention.ms": "259200000"}
	})
	return m
}

func (m *meter) wait(d time.Duration) { m.reconciler.Clock.(*clocktesting.FakeClock).Step(d) }

func TestRatioPassesTheThresholdWithItsRecord(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		var log []int64
		for range 1 + random.IntN(5) {
			log = append(log, steady(10+random.IntN(5000), time.Millisecond, time.Duration(random.Int64N(int64(retention/2))))...)
		}
		slices.Sort(log)
		commit := random.IntN(len(log) - 1)
		m := withLog(t, log, int64(commit))
		for range 200 {
			m.wait(23 * time.Minute)
			truth, got := float64(m.reconciler.now().Sub(time.UnixMilli(log[commit])))/float64(retention), m.series()[usedSeries]
			if isLate, isEarly := truth > 0.76 && got <= 0.75, truth < 0.75 && got > 0.76; isLate || isEarly {
				t.Fatalf("seed %d: the ratio is %.3f, but the record has used %.3f", seed, got, truth)
			}
		}
	}
}

func TestExpiredRecordsStayVisible(t *testing.T) {
	log := steady(5000, time.Millisecond, retention-10*time.Minute)
	m := withLog(t, log, 3500)
	m.expect(map[string]float64{expiredSeries: 0})
	clear(log)
	m.expect(map[string]float64{expiredSeries: 1500, usedSeries: 0})

	withLog(t, log, 4999).expect(map[string]float64{expiredSeries: 0}) // a transaction's marker
}

// hooked is a fake Kafka that tells a test about two requests, once they are answered.
type hooked struct {
	*kafkafake.Kafka
	afterGroups func()
	afterLookup func(timestamp int64)
}

func (h hooked) Groups(ctx context.Context, isChosen func(string) bool) (map[string]*kafka.Group, error) {
	if h.afterGroups != nil {
		defer h.afterGroups()
	}
	return h.Kafka.Groups(ctx, isChosen)
}

func (h hooked) OffsetsAt(ctx context.Context, partitions []kafka.Partition, timestamp int64) (map[kafka.TopicPartition]kafka.Mark, error) {
	if h.afterLookup != nil && timestamp > 0 {
		defer h.afterLookup(timestamp)
	}
	return h.Kafka.OffsetsAt(ctx, partitions, timestamp)
}

// Kafka Streams deletes the records of its repartition topics right after each commit.
func TestRecordsDeletedDuringAMeasurementAreNotExpired(t *testing.T) {
	log := steady(100, time.Second, 0)
	m := withLog(t, log, 50)
	m.admin = hooked{Kafka: m.Kafka, afterGroups: func() { clear(log) }}
	m.expect(map[string]float64{expiredSeries: 0})
}

func TestAbandonedGroupRarelyReadsTheRemoteTier(t *testing.T) {
	const localRetention = 4 * time.Hour
	m, remoteReads := withLog(t, steady(4200, time.Minute, 0), 600), 0
	m.measure()
	m.admin = hooked{Kafka: m.Kafka, afterLookup: func(timestamp int64) {
		if m.reconciler.now().Sub(time.UnixMilli(timestamp)) > localRetention {
			remoteReads++
		}
	}}
	for range time.Hour / interval {
		m.wait(interval)
		m.measure()
	}
	m.expect(map[string]float64{usedSeries: 61.0 / 72})
	if remoteReads > 10 {
		t.Errorf("%d reads in an hour", remoteReads)
	}
}

func TestAgeFollowsAChangedLog(t *testing.T) {
	recent := steady(10, time.Millisecond, 47*time.Hour)
	for name, changed := range map[string][]int64{"recreated": recent, "trimmed": append(make([]int64, 90), recent...)} {
		t.Run(name, func(t *testing.T) {
			m := withLog(t, steady(100, time.Millisecond, 50*time.Hour), 0)
			m.expect(map[string]float64{usedSeries: 50.0 / 72})
			m.Edit(func(s *kafkafake.State) { s.Timestamps[kafka.TopicPartition{Topic: "a"}] = changed })
			m.expect(map[string]float64{usedSeries: 47.0 / 72})
		})
	}
}

func TestUncommittedPartitionsAreMinusOne(t *testing.T) {
	m := newMeter(t, v1beta1.ConsumerLag{})
	m.topic("a", steady(10, time.Second, 0), steady(10, time.Second, 0))
	m.commit("g", "a", 7)
	m.expect(map[string]float64{
		"kafka_consumergroup_lag{consumergroup=g,…,partition=0,topic=a}":            3,
		"kafka_consumergroup_lag{consumergroup=g,…,partition=1,topic=a}":            -1,
		"kafka_consumergroup_current_offset{consumergroup=g,…,partition=1,topic=a}": -1,
		"kafka_consumergroup_lag_sum{consumergroup=g,…,topic=a}":                    3,
	})
}

func TestExpiryIsReportedByDefault(t *testing.T) {
	m := withLog(t, steady(100, time.Second, 50*time.Hour), 10)
	m.kc.Spec.ConsumerLag = &v1beta1.ConsumerLag{Enabled: new(true)} // the default, spelled out
	m.Edit(func(s *kafkafake.State) { s.Lags = []kafka.Lag{{Group: "g", Topic: "a", Records: 90}} })
	warning := func() string { return m.reconciler.Warning(client.ObjectKeyFromObject(m.kc)) }
	m.expect(map[string]float64{usedSeries: 0.685, "kafka_consumergroup_lag_sum{consumergroup=g,…,topic=a}": absent})
	if warning() != "" {
		t.Errorf("too early: %s", warning())
	}
	m.wait(6 * time.Hour)
	if m.measure(); !strings.Contains(warning(), `group "g" has not read records of topic a`) {
		t.Errorf("the warning is %q", warning())
	}
}
