package cluster

import (
	"cmp"
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// This file resolves the safeguards that are on unless the spec turns them off. The schema stores none of these defaults, so that
// they also apply to a section that is absent.

// DiskBrake returns the brake's settings, or nil if it is off.
func DiskBrake(kc *v1beta1.KafkaCluster) *v1beta1.DiskBrake {
	spec := ptr.Deref(kc.Spec.DiskBrake, v1beta1.DiskBrake{})
	if !ptr.Deref(spec.Enabled, true) {
		return nil
	}
	return &v1beta1.DiskBrake{UsedPercent: cmp.Or(spec.UsedPercent, 85), MinProducerByteRate: resource.NewQuantity(MinProducerRate(kc), resource.BinarySI)}
}

// MinProducerRate is the lowest quota of the disk brake. Storage budgets begin with it too.
func MinProducerRate(kc *v1beta1.KafkaCluster) int64 {
	if spec := kc.Spec.DiskBrake; spec != nil && spec.MinProducerByteRate != nil {
		return spec.MinProducerByteRate.Value()
	}
	return 512 << 10
}

// HasRacks reports whether brokers take a rack from their worker nodes.
func HasRacks(kc *v1beta1.KafkaCluster) bool {
	return kc.Spec.RackAwareness == nil || ptr.Deref(kc.Spec.RackAwareness.Enabled, true)
}

// InsistsOnRacks reports whether brokers take a rack even if some worker nodes have none. A section that only spells out the default,
// or turns follower fetching off, does not ask for that.
func InsistsOnRacks(kc *v1beta1.KafkaCluster) bool {
	spec := kc.Spec.RackAwareness
	if spec == nil {
		return false
	}
	isBare := spec.Enabled == nil && ptr.Deref(spec.FollowerFetching, true)
	return isBare || RackLabel(kc) != corev1.LabelTopologyZone
}

// RackLabel is the label of worker nodes that racks and spreading follow.
func RackLabel(kc *v1beta1.KafkaCluster) string {
	return cmp.Or(ptr.Deref(kc.Spec.RackAwareness, v1beta1.RackAwareness{}).NodeLabel, corev1.LabelTopologyZone)
}

// HasFollowerFetching reports whether consumers can read from a replica in their own rack.
func HasFollowerFetching(kc *v1beta1.KafkaCluster) bool {
	spec := ptr.Deref(kc.Spec.RackAwareness, v1beta1.RackAwareness{})
	return HasRacks(kc) && ptr.Deref(spec.FollowerFetching, true)
}

// MetadataVersionDelay is how long an upgrade of Kafka can be taken back.
func MetadataVersionDelay(kc *v1beta1.KafkaCluster) time.Duration {
	if delay := kc.Spec.MetadataVersionDelay; delay != nil {
		return delay.Duration
	}
	return 168 * time.Hour
}

// MeasuresLag reports whether consumer groups are watched at all.
func MeasuresLag(kc *v1beta1.KafkaCluster) bool {
	return kc.Spec.ConsumerLag == nil || ptr.Deref(kc.Spec.ConsumerLag.Enabled, true)
}

// LagDetails returns the settings of the series for each partition, or nil if the spec does not ask for those.
func LagDetails(kc *v1beta1.KafkaCluster) *v1beta1.ConsumerLag {
	if reflect.DeepEqual(kc.Spec.ConsumerLag, &v1beta1.ConsumerLag{Enabled: new(true)}) {
		return nil
	}
	return kc.Spec.ConsumerLag
}
