package v1beta1

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// DiskBrake throttles producers while a volume is nearly full. If the volume would fill anyway, Kafka refuses writes to
// the topics that grow fastest.
type DiskBrake struct {
	// Set to false to let producers fill a volume, which stops its broker. Defaults to true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Volume usage, in percent, at which throttling starts. It stops when all broker volumes are more than two points
	// below this value. Defaults to 85.
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=99
	// +kubebuilder:default=85
	// +optional
	UsedPercent int32 `json:"usedPercent,omitempty"`

	// Minimum rate that the brake allows, in bytes per second per user and broker. Defaults to 512Ki, at which a Java
	// producer with default settings still flushes its buffer in time. A lower rate buys more time, but producers may
	// time out.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="type(self) == int ? self >= 16384 && self <= 1073741824 : !self.matches('[eE][-+0-9]') && isQuantity(self) && quantity(self).compareTo(quantity('16Ki')) >= 0 && quantity(self).compareTo(quantity('1Gi')) <= 0",message="minProducerByteRate must be a quantity of bytes per second between 16Ki and 1Gi, such as 512Ki"
	// +kubebuilder:default="512Ki"
	// +optional
	MinProducerByteRate *resource.Quantity `json:"minProducerByteRate,omitempty"`
}

// DiskBrakeStatus reports how much producers are throttled, and why.
type DiskBrakeStatus struct {
	// Bytes per second that each user can write to each broker.
	ProducerByteRate int64 `json:"producerByteRate"`
	// Which volume is nearly full, and what to do.
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message"`
	// The heaviest writers, who are throttled first, and further than the others.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Writers *[]ThrottledWriters `json:"writers,omitempty"` // a pointer keeps this type comparable
	// The first 16 topics to which Kafka refuses writes until their volumes have room again, separated by commas.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	StoppedTopics string `json:"stoppedTopics,omitempty"`
}

// ThrottledWriters are the KafkaUsers that can write to some topics.
type ThrottledWriters struct {
	// A prefix from spec.allowedNamespaces followed by *, or one topic outside of these prefixes.
	// +kubebuilder:validation:MaxLength=250
	Topics string `json:"topics"`
	// The first of these users, by their names in Kafka.
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	// +optional
	Users []string `json:"users,omitempty"`
	// Bytes per second that each of them can write to each broker.
	ProducerByteRate int64 `json:"producerByteRate"`
}

// Rate returns ProducerByteRate, or 0 if the brake is released.
func (s *DiskBrakeStatus) Rate() int64 {
	if s == nil {
		return 0
	}
	return s.ProducerByteRate
}

// HeaviestWriters returns Writers, or nil if the brake is released.
func (s *DiskBrakeStatus) HeaviestWriters() []ThrottledWriters {
	if s == nil || s.Writers == nil {
		return nil
	}
	return *s.Writers
}

// WithWriters returns a copy that has these Writers. A released brake stays nil.
func (s *DiskBrakeStatus) WithWriters(writers []ThrottledWriters) *DiskBrakeStatus {
	if s == nil {
		return nil
	}
	result := *s
	result.Writers = nil
	if len(writers) > 0 {
		result.Writers = &writers
	}
	return &result
}

// Stopped returns the names in StoppedTopics. It accepts nil.
func (s *DiskBrakeStatus) Stopped() []string {
	if s == nil || s.StoppedTopics == "" {
		return nil
	}
	return strings.Split(s.StoppedTopics, ",")
}
