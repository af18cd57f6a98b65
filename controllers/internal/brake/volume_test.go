package brake_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/brake"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// The PVC claims 10 GiB, and its reserve is released.
func TestVolumeOnASharedDisk(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	c.PVC(100, "a").Annotations[inventory.AnnotationReleaseReserve] = "yes"
	n := c.Snapshot().Node(100)
	for name, test := range map[string]struct {
		size, free, logs int64
		warning          string
	}{
		"a disk of its own":             {10 << 30, 1 << 30, 0, "volume a of broker 100 is 90% full: raise its size"},
		"other files leave enough":      {500 << 30, 48 << 30, 72 << 10, ""},
		"other files take what it owns": {500 << 30, 900 << 20, 72 << 10, "volume a of broker 100 shares a disk of worker node worker-100 that has 900 MiB free: free space on that disk"},
		"Kafka has filled the disk":     {500 << 30, 40 << 30, 400 << 30, "volume a of broker 100 shares a disk of worker node worker-100 that has 40 GiB free: free space on that disk"},
		"8 EiB, as on EFS":              {1<<63 - 1, 1<<63 - 1, 20 << 30, ""},
	} {
		v := brake.VolumeOf(n.Node, &kafka.LogDir{Path: cluster.LogDir("a"), TotalBytes: test.size, UsableBytes: test.free, Bytes: test.logs}, nil)
		gauge, warning := brake.Gauge{}, ""
		gauge.See([]brake.Volume{v}, nil, c.Now)
		for _, full := range gauge.NearlyFull() {
			warning = fmt.Sprintf("%s: %s", full, full.HowToMakeRoom())
		}
		if ends := brake.EndsRelease(n.Volume("a"), v); warning != test.warning || ends != (warning == "") {
			t.Errorf("%s: got the warning %q, and the release ends: %t", name, warning, ends)
		}
	}
}

func TestRemovedVolumesHoldNoBrake(t *testing.T) {
	c := snapshottest.Running(t, snapshottest.Orders())
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}
	for name, test := range map[string]struct {
		broker int32
		volume string
		holds  bool
	}{
		"a broker that is down": {100, "a", true},
		"a removed broker":      {199, "a", false},
		"a removed volume":      {100, "old", false},
	} {
		gauge := brake.Gauge{}
		gauge.See([]brake.Volume{{Broker: test.broker, Name: test.volume, Size: 100, Free: 5}}, nil, c.Now)
		gauge.See(nil, nil, c.Now.Add(brake.Step))
		gauge.ForgetRemoved(c.Snapshot().Cluster)
		if got := gauge.Next(spec, 1<<20, brake.Writers{}); (got != nil) != test.holds {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// A released brake would let the producers fill the disk, and engage again.
func TestSharedDiskIsReleasedStepByStep(t *testing.T) {
	spec := &v1beta1.DiskBrake{UsedPercent: 85, MinProducerByteRate: resource.NewQuantity(16<<10, resource.BinarySI)}
	gauge := brake.Gauge{}
	for i := range 3 {
		gauge.See([]brake.Volume{{Name: "a", Size: 500 << 30, Free: 48 << 30, Shared: brake.Share{Worker: "w", Claimed: 1 << 30}}}, nil, time.Unix(int64(15*i), 0))
	}
	if got := gauge.Next(spec, 16<<10, brake.Writers{}).Rate(); got != 32<<10 {
		t.Errorf("the quota is %d", got)
	}
}

func TestRunningOut(t *testing.T) {
	gauge, now := brake.Gauge{}, time.Unix(0, 0)
	for _, copied := range []int64{0, 100} {
		gauge.See([]brake.Volume{
			{Broker: 100, Name: "fast", Size: 1000, Free: 300 - copied, Logs: copied},
			{Broker: 100, Name: "full", Size: 1000, Free: 10},
			{Broker: 100, Name: "steady", Size: 1000, Free: 50},
			{Broker: 101, Name: "other", Size: 1000},
		}, nil, now)
		now = now.Add(time.Minute / 2)
	}
	gauge.See(nil, nil, now) // an offline volume reports no sizes
	if got := gauge.RunningOut(100); !slices.Equal(got, []string{"fast", "full"}) {
		t.Errorf("got %v", got)
	}
}
