package restoreplanner

import (
	"encoding/json"
	"slices"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Restored is the value of v1beta1.AnnotationRestored.
type Restored struct {
	// At is when the records were back.
	At time.Time `json:"at"`
	// Topic and More were restored into. Topic is empty for the whole cluster.
	Topic string   `json:"topic,omitempty"`
	More  []string `json:"more,omitempty"`
	// Exclude are the topics that a whole cluster was restored without.
	Exclude []string `json:"exclude,omitempty"`
}

// RestoredOf returns a cluster's last successful restore, or the zero value.
func RestoredOf(kc *v1beta1.KafkaCluster) Restored {
	var r Restored
	if json.Unmarshal([]byte(kc.Annotations[v1beta1.AnnotationRestored]), &r) != nil {
		return Restored{}
	}
	return r
}

func (r Restored) String() string {
	text, _ := json.Marshal(r) // it has no type that can fail
	return string(text)
}

// Covers reports whether the restore was asked to fill a topic.
func (r Restored) Covers(topic string) bool {
	if r.Topic != "" {
		return r.Topic == topic || slices.Contains(r.More, topic)
	}
	return !slices.Contains(r.Exclude, topic)
}
