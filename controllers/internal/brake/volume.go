package brake

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/usage"
)

// Volume is how full a volume of a broker is, in bytes.
type Volume struct {
	Broker int32
	Name   string
	// Size and Free are those of its file system.
	Size, Free int64
	// Logs is the size of its replicas. Growth is measured on them, because Free also follows other files and XFS's preallocation.
	Logs int64
	// Writes is what producers write to its partitions, per second.
	Writes int64
	// Shared is the zero value if the volume has a file system of its own.
	Shared Share

	seen time.Time
	// intake is by how much Logs grows per second, whatever the cause.
	intake int64
	// growth is the part of that which producers cause, in the last sample and in the one before.
	growth [2]int64
}

// Share describes a volume that is a directory on a disk with other files.
type Share struct {
	Worker string
	// Claimed is the size of its PVC, which nothing enforces.
	Claimed int64
}

// VolumeOf describes a working log directory of a broker.
func VolumeOf(n *inventory.Node, dir *kafka.LogDir, writes usage.Writes) Volume {
	v := Volume{Broker: n.ID, Name: cluster.VolumeOfLogDir(dir.Path), Size: dir.TotalBytes, Free: dir.UsableBytes, Logs: dir.Bytes, Writes: writes.To(dir)}
	if known := n.Volume(v.Name); known != nil && known.SharesDisk(v.Size) {
		v.Shared = Share{Worker: n.WorkerName(), Claimed: new(known.Requested()).Value()}
	}
	return v
}

func (v Volume) String() string {
	if !v.isShared() {
		return fmt.Sprintf("volume %s of broker %d is %d%% full", v.Name, v.Broker, v.percent())
	}
	free := fmt.Sprintf("%d GiB", v.Free>>30)
	if v.Free < 2<<30 {
		free = fmt.Sprintf("%d MiB", v.Free>>20)
	}
	return fmt.Sprintf("volume %s of broker %d shares a disk of worker node %s that has %s free", v.Name, v.Broker, v.Shared.Worker, free)
}

// HowToMakeRoom is the advice that works for this volume.
func (v Volume) HowToMakeRoom() string {
	if v.isShared() {
		return "free space on that disk"
	}
	return "raise its size"
}

func (v Volume) isShared() bool { return v.Shared != Share{} }

// budget is the growth at which the volume lasts until the horizon.
func (v Volume) budget() int64 { return v.Free / int64(horizon.Seconds()) }

func (v Volume) fillsSoon() bool { return v.growth[0] > v.budget() }

// timeLeft continues String for a volume that producers fill within the hour.
func (v Volume) timeLeft() string {
	if !v.fillsSoon() {
		return ""
	}
	seconds := v.Free / v.growth[0]
	if seconds < 120 {
		return fmt.Sprintf(" and fills in %d seconds", seconds)
	}
	return fmt.Sprintf(" and fills in %d minutes", seconds/60)
}

// isRunningOut leaves no time for patience.
func (v Volume) isRunningOut() bool {
	return v.percent() >= runningOutPercent || v.Free < v.intake*int64(runningOutWithin.Seconds())
}

// isNearBudget is false if twice the rate would leave a margin. It uses two samples, because throttled producers write in bursts.
func (v Volume) isNearBudget() bool { return 4*slices.Max(v.growth[:]) > v.budget() }

// diskPercent is how full the file system is.
func (v Volume) diskPercent() int32 { return percentUsed(v.Size, v.Free) }

// percent is how full the volume is. On a shared disk, other files count only once they take the room that the PVC has claimed.
func (v Volume) percent() int32 {
	if !v.isShared() {
		return v.diskPercent()
	}
	others := max(v.Size-v.Free-v.Logs, 0)
	return percentUsed(min(max(v.Size-others, v.Shared.Claimed), v.Size), v.Free)
}

func percentUsed(size, free int64) int32 { return int32(100 * (size - free) / max(size, 1)) }

func byName(a, b Volume) int {
	return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Name, b.Name))
}
