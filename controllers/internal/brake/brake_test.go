package brake

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func TestSteps(t *testing.T) {
	const down = -1
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(1<<20, resource.BinarySI)}
	// A volume of 100 GiB has so many in use at each look. Rates are in MiB per second.
	for name, c := range map[string]struct {
		begins      int64
		used, rates []int64
	}{
		"fast producers are halved":         {0, []int64{82, 83, 84, 85, 86, 86, 86, 86, 86}, []int64{0, 0, 0, 64, 32, 16, 8, 4, 4}},
		"retention hides no fast producer":  {0, []int64{90, 91, 89}, []int64{0, 0, 64}},
		"nobody is stopped":                 {0, []int64{100, 100, 100, 100}, []int64{0, 0, 1, 1}},
		"a new process takes no hasty step": {64, []int64{90, 90, 90}, []int64{64, 64, 32}},
		"release is well below the limit":   {8, []int64{84, 83, 82, 84}, []int64{8, 8, 0, 0}},
		"only much more room lifts a rate":  {1, []int64{97, 97, 96, 90}, []int64{1, 1, 1, 2}},
		"a stale sample halves nothing":     {4, []int64{88, 89, 90, down, down}, []int64{4, 4, 2, 2, 2}},
		"a broker is down for ten minutes":  {4, append([]int64{90}, slices.Repeat([]int64{down}, 41)...), append(slices.Repeat([]int64{4}, 41), 0)},
	} {
		gauge, now, rate := Gauge{}, time.Unix(0, 0), c.begins<<20
		var rates []int64
		for _, used := range c.used {
			volumes := []Volume{{Broker: 101, Name: "small", Size: 1 << 20, Free: 1 << 19}}
			if used != down {
				volumes = append(volumes, Volume{Broker: 100, Name: "a", Size: 100 << 30, Free: (100 - used) << 30, Logs: used << 30, Writes: 1 << 30})
			}
			gauge.See(volumes, nil, now)
			rate, now = gauge.Next(spec, rate, Writers{}).Rate(), now.Add(Step)
			rates = append(rates, rate>>20)
		}
		if !slices.Equal(rates, c.rates) {
			t.Errorf("%s: got %v, want %v", name, rates, c.rates)
		}
	}
}

// Each of six brokers leads a sixth of what each user writes, and stores half of it.
func TestBrakeFollowsMeasuredGrowth(t *testing.T) {
	const total = 300 << 20
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}
	for _, users := range []int64{1, 10, 100} {
		gauge, now, rate := Gauge{}, time.Unix(0, 0), int64(0)
		v := Volume{Broker: 100, Name: "a", Size: 1 << 40, Free: 16 << 40 / 100}
		for range time.Hour / Step {
			v.Writes = 3 * users * int64(Limit(float64(total/users/6), rate))
			v.Free, v.Logs = v.Free-v.Writes*stepSeconds, v.Logs+v.Writes*stepSeconds
			gauge.See([]Volume{v}, nil, now)
			rate, now = gauge.Next(spec, rate, Writers{}).Rate(), now.Add(Step)
		}
		if v.percent() > 95 || v.percent() < 89 {
			t.Errorf("with %d users, after an hour %s: want it to fill slowly", users, v)
		}
	}
}

func TestPreallocationHidesNoGrowth(t *testing.T) {
	const rate = 1 << 20
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}
	gauge, now := Gauge{}, time.Unix(0, 0)
	for i := range int64(3) {
		gauge.See([]Volume{{Broker: 100, Name: "a", Size: 100 << 30, Free: 10 << 30, Logs: 80<<30 + i<<28, Writes: 1 << 28 / stepSeconds}}, nil, now)
		now = now.Add(Step)
	}
	if got := gauge.Next(spec, rate, Writers{}).Rate(); got != rate/2 {
		t.Errorf("got a rate of %d, want %d: the logs fill the volume in ten minutes", got, rate/2)
	}
}

func TestNewProcessKeepsTheBrakeOfASharedDisk(t *testing.T) {
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}
	gauge := Gauge{}
	gauge.See([]Volume{{Broker: 100, Name: "a", Size: 500 << 30, Free: 48 << 30, Shared: Share{"kind-worker", 1 << 30}}}, nil, time.Unix(0, 0))
	const want = "volume a of broker 100 shares a disk of worker node kind-worker that has 48 GiB free, so producers are throttled to 16Mi bytes " +
		"per second: free space on that disk, or move or delete data"
	if got := gauge.Next(spec, 16<<20, Writers{}); got == nil || got.Message != want {
		t.Errorf("got %+v", got)
	}
}

// The whole cluster was down for an hour, and the broker with the full volume is the last to come back.
func TestBrakeOutlastsAnOutage(t *testing.T) {
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(1<<20, resource.BinarySI)}
	gauge, now := Gauge{}, time.Unix(0, 0)
	gauge.See([]Volume{{Broker: 100, Size: 100, Free: 1}}, nil, now)
	gauge.See(nil, []int32{100}, now.Add(time.Hour))
	if gauge.Next(spec, 1<<20, Writers{}) == nil || gauge.Next(spec, 0, Writers{}) != nil {
		t.Error("the brake moves, although nothing is known")
	}
	gauge.See([]Volume{{Broker: 100, Size: 200, Free: 101}}, nil, now.Add(time.Hour+Step))
	if got := gauge.Next(spec, 1<<20, Writers{}); got != nil {
		t.Errorf("the volume has grown: %+v", got)
	}
}

func TestQuotasOfOthersComeBack(t *testing.T) {
	users := kafkafake.Users{}
	alter := func(changes map[string]kafka.QuotaChange) {
		if err := users.AlterQuotas(changes); err != nil {
			t.Fatal(err)
		}
	}
	byHand := func(user string, rate float64) {
		alter(map[string]kafka.QuotaChange{user: {Set: map[string]float64{rateKey: rate}}})
	}
	step := func(rate int64, want float64) {
		t.Helper()
		alter(Changes(users.Quotas(), rate, false))
		if got := users.Quotas(); got[kafka.DefaultUser][rateKey] != want || len(Changes(got, rate, false)) > 0 {
			t.Errorf("at %d: got %v, want the default %v and no further change", rate, got, want)
		}
	}
	byHand(kafka.DefaultUser, 500)
	byHand(desired.CruiseControlUser, 7000)
	step(800, 500)
	step(400, 400)
	if users.Quotas()[desired.NodeUser][rateKey] != unlimited {
		t.Error("the metrics reporter is slowed down")
	}
	if users.Quotas()[desired.AdminUser][rateKey] != unlimited {
		t.Error("restores are slowed down")
	}
	step(0, 500)
	step(400, 400)
	byHand(kafka.DefaultUser, 900)
	step(200, 200)
	step(0, 900)
	if want := (kafka.Quotas{kafka.DefaultUser: {rateKey: 900}, desired.CruiseControlUser: {rateKey: 7000}}); !reflect.DeepEqual(users.Quotas(), want) {
		t.Errorf("got %v, want %v", users.Quotas(), want)
	}
}
