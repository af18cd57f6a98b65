package report

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"hash/fnv"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/inventory"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/reconcile"
)

func (r *report) nodeStatus(n *snapshot.Node) v1beta1.NodeStatus {
	status := v1beta1.NodeStatus{ID: n.ID, Phase: r.phaseOf(n), RestartReason: shorten(r.NeedOf(n).Reason), Rack: n.Running.Rack, Version: n.Release()}
	if n.Pod != nil {
		status.NodeName = n.Pod.Spec.NodeName
	}
	if n.Pod == nil && n.IsOutOfService() {
		status.Rack = r.lastRackOf(n.ID)
	}
	for _, v := range n.Volumes {
		volume := volumeStatus(n, v)
		if status.Volumes = append(status.Volumes, volume); v.Name == n.MetadataVolume {
			status.UID = volume.UID // a node lives as long as its metadata volume
		}
	}
	if trouble := cmp.Or(troubleOf(n), r.diskTrouble(n), r.slowTrouble(n)); trouble.Reason != "" {
		status.Conditions = slices.DeleteFunc(slices.Clone(NodeConditions(&r.Resource.Status, n.ID)), func(old metav1.Condition) bool {
			return (old.Reason == nodestate.ReasonStopped) != (trouble.Reason == nodestate.ReasonStopped) // a stop and a start have their own time
		})
		r.set(&status.Conditions, v1beta1.ConditionNodeHealthy, false, trouble)
	}
	return status
}

// lastRackOf lets a user start a rack by its name, also while Kafka is down.
func (r *report) lastRackOf(id int32) string {
	if r.Kafka != nil {
		return r.Kafka.Brokers[id].Rack
	}
	if before := cluster.StatusOf(&r.Resource.Status, id); before != nil {
		return before.Rack
	}
	return ""
}

// NodeConditions returns the conditions of a node in a status. A healthy node has none.
func NodeConditions(status *v1beta1.KafkaClusterStatus, id int32) []metav1.Condition {
	if node := cluster.StatusOf(status, id); node != nil {
		return node.Conditions
	}
	return nil
}

var pendingReasons = []string{nodestate.ReasonUnschedulable, nodestate.ReasonExternalAddress, nodestate.ReasonPaused, nodestate.ReasonStopped}

func (r *report) phaseOf(n *snapshot.Node) v1beta1.NodePhase {
	switch state := n.State; {
	case n.Leaving && n.Broker && !slices.Contains(r.Removing, n.ID):
		return v1beta1.NodeDraining
	case n.Leaving:
		return v1beta1.NodeRemoving
	case n.IsOutOfService() && n.Pod != nil:
		return v1beta1.NodeStopping
	case n.IsOutOfService():
		return v1beta1.NodeStopped
	case state.Serves():
		return v1beta1.NodeRunning
	case state.Kind == nodestate.Stopping:
		return v1beta1.NodeRestarting
	case state.Reason == nodestate.ReasonStillStarting:
		return v1beta1.NodeJoining
	case state.Kind == nodestate.Lost, state.Kind == nodestate.Broken && !slices.Contains(pendingReasons, state.Reason):
		return v1beta1.NodeFailed
	case n.Running.HasProcess:
		return v1beta1.NodeJoining
	}
	return v1beta1.NodePending
}

func troubleOf(n *snapshot.Node) reconcile.Problem {
	const longestChanges = 200 // leaves room for the cause
	switch {
	case n.IsOutOfService():
		return stopTrouble(n)
	case n.Problem != "":
		return reconcile.Problem{Reason: nodestate.ReasonSpec, Message: n.Problem}
	case n.IsUnreachable:
		return reconcile.Problem{Reason: nodestate.ReasonUnreachable, Message: n.State.Message}
	case n.State.Serves() && n.State.Reason != nodestate.ReasonContainer:
		return reconcile.Problem{}
	case n.State.Kind == nodestate.Broken && n.OnTrial() != "":
		return reconcile.Problemf(n.State.Reason, "it has not run since a change of %s: %s", reconcile.Shorten(n.OnTrial(), longestChanges), n.State.Message)
	}
	return reconcile.Problem{Reason: n.State.Reason, Message: n.State.Message}
}

// emptyDiskFailed is what only the metadata log can tell. It is compared with the stored status.
const emptyDiskFailed = "one of its disks has failed, and no replica is left on it. Repair it and restart the broker, or remove the volume from the spec"

// diskTrouble reports a failed disk until Kafka can tell that it works again.
func (r *report) diskTrouble(n *snapshot.Node) reconcile.Problem {
	switch {
	case n.StaysFull() != nil:
		return reconcile.Problemf(v1beta1.ReasonDiskFailed, "volume %s is full, and its replicas are offline: %s", n.StaysFull().Name, n.HowToMakeRoom(n.StaysFull()))
	case r.LacksDisk(n) && r.Logged[n.ID].Disk.Kind != 0:
		return reconcile.Problem{Reason: v1beta1.ReasonDiskFailed, Message: "one of its disks has failed, because " + r.Logged[n.ID].Disk.Advice()}
	case n.Offline != nil:
		message := fmt.Sprintf("one of its disks has failed, with %s-%d on it. If the volume is full, make it larger", n.Offline.Topic, n.Offline.Partition)
		if n.Paused != "" {
			message += ". Kafka tries the disk again only after a restart, which waits while " + n.Paused
		}
		return reconcile.Problem{Reason: v1beta1.ReasonDiskFailed, Message: message}
	case r.LacksDisk(n):
		return reconcile.Problem{Reason: v1beta1.ReasonDiskFailed, Message: emptyDiskFailed}
	}
	if old := meta.FindStatusCondition(NodeConditions(&r.Resource.Status, n.ID), v1beta1.ConditionNodeHealthy); old != nil && old.Reason == v1beta1.ReasonDiskFailed {
		if r.Kafka == nil || old.Message == emptyDiskFailed && r.Kafka.Brokers[n.ID].WorkingLogDirs == 0 {
			return reconcile.Problem{Reason: old.Reason, Message: old.Message}
		}
	}
	return reconcile.Problem{}
}

func volumeStatus(n *snapshot.Node, v *inventory.Volume) v1beta1.VolumeStatus {
	status := v1beta1.VolumeStatus{Name: v.Name, Phase: volumePhase(n, v)}
	if v.PVC == nil {
		return status
	}
	uid := fnv.New32a() // distinguishes the volume from the next one with its name
	_, _ = uid.Write([]byte(v.PVC.UID))
	status.UID = hex.EncodeToString(uid.Sum(nil))
	if capacity, isBound := v.PVC.Status.Capacity[corev1.ResourceStorage]; isBound && (v.Spec == nil || capacity.Cmp(v.Spec.Size) != 0) {
		status.Capacity = capacity.String()
	}
	return status
}

func volumePhase(n *snapshot.Node, v *inventory.Volume) v1beta1.VolumePhase {
	switch {
	case v.Intent == inventory.Wanted && n.LastPod != nil && !slices.Contains(n.LastVolumes, v.Name):
		return v1beta1.VolumeUnmounted
	case v.PVC == nil:
		return v1beta1.VolumePending
	case !n.NeedsPod(), !n.Leaving && v.Intent != inventory.Wanted && n.CanDrop(v):
		return v1beta1.VolumeRemoving
	case v.Intent == inventory.Leaving && v.Name != n.MetadataVolume: // that one stays, so draining it would be in vain
		return v1beta1.VolumeDraining
	case v.PVC.Status.Phase != corev1.ClaimBound:
		return v1beta1.VolumePending
	case v.IsGrowing():
		return v1beta1.VolumeResizing
	}
	return v1beta1.VolumeInUse
}
