package brake

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/usage"
)

const (
	seeds   = 40
	brokers = 3
	// watched is the broker whose volume is nearly full. The others have room.
	watched = 0
	// retentionSteps is Kafka's log.retention.check.interval.ms.
	retentionSteps = int(5 * time.Minute / Step)
	stepSeconds    = int64(Step / time.Second)
)

// model is a cluster whose brokers all store every partition, and whose producers vary by a quarter from step to step.
type model struct {
	*rand.Rand
	users, demand int64 // demand is the mean of all users together, per second
	size, others  int64 // of the watched volume's disk
	shared        Share
	retains       bool

	partitions []kafka.Partition
	logs       [brokers][]int64
	// behind is what the watched broker has yet to fetch, at up to fetchRate.
	behind    []int64
	fetchRate int64
	isAway    bool

	meter usage.Meter
	gauge Gauge
	steps int
	rate  int64
}

// newModel has a volume that is 86% full. load is the demand as a multiple of the growth at which it would last an hour.
func newModel(seed uint64, load float64) *model {
	m := &model{Rand: rand.New(rand.NewPCG(seed, 0))}
	m.size, m.users = 1<<40<<m.IntN(3), []int64{1, 10, 100}[m.IntN(3)]
	m.demand = int64(load * 0.14 * float64(m.size) / horizon.Seconds())
	m.fetchRate = m.demand * (3 + m.Int64N(10))
	count := brokers * (1 + m.Int64N(4))
	for range count {
		m.addPartition(m.size*86/100/count, 0)
	}
	return m
}

// addPartition gives each replica another size, as their segments differ.
func (m *model) addPartition(bytes, behind int64) {
	m.partitions = append(m.partitions, kafka.Partition{Topic: "t", Partition: int32(len(m.partitions))})
	m.behind = append(m.behind, behind)
	for id := range m.logs {
		m.logs[id] = append(m.logs[id], bytes+int64(id)<<32)
	}
	m.logs[watched][len(m.partitions)-1] -= behind
}

func (m *model) free() int64 {
	free := m.size - m.others
	for _, bytes := range m.logs[watched] {
		free -= bytes
	}
	return free
}

// step runs until the brake's next decision, and returns the share of their demand that producers could write.
func (m *model) step() float64 {
	m.elect()
	wanted := int64(float64(m.demand) * (0.75 + m.Float64()/2))
	allowed := m.produce(wanted)
	m.replicate()
	m.expire()
	m.decide()
	return float64(allowed) / float64(wanted)
}

func (m *model) elect() {
	for i := range m.partitions {
		p := &m.partitions[i]
		p.Leader, p.ISR = p.Partition%brokers, []int32{1, 2}
		if !m.isAway && m.behind[i] == 0 {
			p.ISR = append(p.ISR, watched)
		} else if p.Leader == watched {
			p.Leader = 1 + p.Partition/brokers%2
		}
	}
}

// produce applies the quota to each user on each leader.
func (m *model) produce(wanted int64) (allowed int64) {
	var led [brokers]int64
	for _, p := range m.partitions {
		led[p.Leader]++
	}
	for i, p := range m.partitions {
		written := wanted / int64(len(m.partitions))
		if m.rate > 0 {
			written = min(written, m.users*m.rate/led[p.Leader])
		}
		allowed += written
		m.logs[1][i] += written * stepSeconds
		m.logs[2][i] += written * stepSeconds
		m.behind[i] += written * stepSeconds
	}
	return allowed
}

func (m *model) replicate() {
	if m.isAway {
		return
	}
	left := m.fetchRate * stepSeconds
	for i, p := range m.partitions {
		fetched := m.behind[i]
		if !slices.Contains(p.ISR, watched) {
			fetched = min(fetched, left)
			left -= fetched
		}
		m.behind[i], m.logs[watched][i] = m.behind[i]-fetched, m.logs[watched][i]+fetched
	}
}

// expire lets each broker, in another step, delete what the mean demand writes.
func (m *model) expire() {
	for id := range m.logs {
		if !m.retains || (m.steps+7*id)%retentionSteps != retentionSteps-1 {
			continue
		}
		for i := range m.logs[id] {
			m.logs[id][i] -= m.demand * stepSeconds * int64(retentionSteps) / int64(len(m.partitions))
		}
	}
}

func (m *model) decide() {
	m.steps++
	now, dirs := time.Unix(0, 0).Add(time.Duration(m.steps)*Step), map[int32][]kafka.LogDir{}
	for id, sizes := range m.logs {
		dir := kafka.LogDir{Sizes: sizes}
		for i, bytes := range sizes {
			dir.Partitions, dir.Bytes = append(dir.Partitions, kafka.TopicPartition{Topic: "t", Partition: int32(i)}), dir.Bytes+bytes
		}
		if id != watched || !m.isAway {
			dirs[int32(id)] = []kafka.LogDir{dir}
		}
	}
	writes := m.meter.Read(m.partitions, dirs, now)
	var volumes []Volume
	for id, dir := range dirs {
		v := Volume{Broker: id, Size: 4 * m.size, Free: 3 * m.size, Logs: dir[0].Bytes, Writes: writes.To(&dir[0])}
		if id == watched {
			v.Size, v.Free, v.Shared = m.size, m.free(), m.shared
		}
		volumes = append(volumes, v)
	}
	m.gauge.See(volumes, nil, now)
	m.rate = m.gauge.Next(&v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}, m.rate, Writers{}).Rate()
}

// run returns the least and the mean share of their demand that producers could write.
func (m *model) run(d time.Duration) (least, mean float64) {
	least = 1
	for range d / Step {
		share := m.step()
		least, mean = min(least, share), mean+share/float64(d/Step)
	}
	return least, mean
}

func (m *model) minutes(from, to int) time.Duration {
	return time.Duration(from+m.IntN(to-from+1)) * time.Minute
}

// Retention keeps the volume steady, so producers have no part in any of this growth.
func TestReplicationCostsProducersNothing(t *testing.T) {
	for name, disturb := range map[string]func(*model){
		"a broker catches up": func(m *model) {
			m.isAway = true
			m.run(m.minutes(1, 12))
			m.isAway = false
		},
		"a replica moves in": func(m *model) { m.addPartition(m.size/50, m.size/50) },
		"other files grow": func(m *model) {
			for range 4 {
				m.others += m.size / 200
				m.step()
			}
		},
	} {
		for seed := range uint64(seeds) {
			m := newModel(seed, 0.5)
			m.retains = true
			m.run(m.minutes(2, 10))
			disturb(m)
			if least, _ := m.run(30 * time.Minute); least < 0.999 || m.rate == 0 {
				t.Errorf("%s, seed %d: producers fell to %.0f%% of their demand, and the quota is %d", name, seed, 100*least, m.rate)
			}
		}
	}
}

func TestRestartCostsThrottledProducersNoMore(t *testing.T) {
	for seed := range uint64(seeds) {
		steady, restarted := newModel(seed, 4), newModel(seed, 4)
		for _, m := range []*model{steady, restarted} {
			m.fetchRate = m.demand / 2 // so that catching up takes several steps
			m.run(5 * time.Minute)
			m.isAway = m == restarted
			m.run(2 * time.Minute)
			m.isAway = false
		}
		_, want := steady.run(10 * time.Minute)
		if _, got := restarted.run(10 * time.Minute); got < 0.9*want {
			t.Errorf("seed %d: producers get %.0f%% of their demand, and %.0f%% without the restart", seed, 100*got, 100*want)
		}
	}
}

func TestProducersFillNoVolume(t *testing.T) {
	for name, prepare := range map[string]func(*model){
		"in sync": func(*model) {},
		"always outside the ISR": func(m *model) {
			m.fetchRate, m.behind = m.demand/2, slices.Repeat([]int64{m.size / 1000}, len(m.behind))
		},
		"on a worker's shared disk": func(m *model) { m.shared = Share{Worker: "w", Claimed: 1 << 30} },
	} {
		for seed := range uint64(seeds) {
			m := newModel(seed, 2+float64(seed%7))
			prepare(m)
			before := m.free()
			m.run(time.Hour)
			if left := float64(m.free()) / float64(before); left < 0.25 || left > 0.75 {
				t.Errorf("%s, seed %d: %.0f%% of the free space is left after an hour, want it to fill slowly", name, seed, 100*left)
			}
		}
	}
}

func TestSharedDiskIsBrakedOnlyWhileProducersFillIt(t *testing.T) {
	for seed := range uint64(seeds) {
		m := newModel(seed, 0.05)
		m.shared = Share{Worker: "w", Claimed: 1 << 30}
		for range 40 {
			m.others += m.Int64N(m.size / 400)
			if m.step(); m.rate != 0 {
				t.Fatalf("seed %d: other files have set a quota of %d", seed, m.rate)
			}
		}
		m.demand *= 100
		m.run(time.Minute)
		for range 40 {
			if m.step(); m.rate == 0 {
				t.Fatalf("seed %d: no quota holds back producers that would fill the disk in minutes", seed)
			}
		}
		m.demand /= 100
		if m.run(5 * time.Minute); m.rate != 0 {
			t.Fatalf("seed %d: calm producers still have a quota of %d", seed, m.rate)
		}
	}
}
