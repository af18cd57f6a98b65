package format

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Checkpoint is a cluster's state at one time, and the unit of restore. It is written once all its records are in objects.
type Checkpoint struct {
	Version int       `json:"version"`
	Owner   Owner     `json:"owner"`
	Time    time.Time `json:"time"`
	// Since is the time of the owner's claim. The checkpoint uses no earlier object.
	Since  time.Time `json:"since,omitzero"`
	Topics []Topic   `json:"topics"`
	Groups []Group   `json:"groups,omitempty"`
	ACLs   []ACL     `json:"acls,omitempty"`
	Quotas []Quota   `json:"quotas,omitempty"`
	// Queues are the share groups, and GroupSettings the properties that are set on groups of any type. Checkpoints of v0.8.0 or
	// earlier have neither, so two fields tell an empty list from an unknown one.
	Queues           []Group                      `json:"queues,omitempty"`
	GroupSettings    map[string]map[string]string `json:"groupSettings,omitempty"`
	HasQueues        bool                         `json:"hasQueues,omitempty"`
	HasGroupSettings bool                         `json:"hasGroupSettings,omitempty"`
	// CAs are the fingerprints of the CA certificates that the cluster trusted.
	CAs []string `json:"cas,omitempty"`
	// MetadataOffset is the high watermark of Kafka's metadata log, or an earlier one.
	MetadataOffset int64 `json:"metadataOffset,omitempty"`
	// IntervalSeconds is the time between two checkpoints, if it is known.
	IntervalSeconds int `json:"intervalSeconds,omitempty"`
	// Progress is for workers. A restore does not need it.
	Progress Progress `json:"progress"`
}

type Topic struct {
	Name              string `json:"name"`
	ID                string `json:"id"`
	ReplicationFactor int16  `json:"replicationFactor"`
	// Config is what is set on the topic itself. Effective has the values of EffectiveKeys, defaults included.
	Config     map[string]string `json:"config,omitempty"`
	Effective  map[string]string `json:"effective,omitempty"`
	Partitions []Partition       `json:"partitions"`
}

// Topic properties that a backup depends on.
const (
	CleanupPolicy     = "cleanup.policy"
	RetentionMs       = "retention.ms"
	RetentionBytes    = "retention.bytes"
	DeleteRetentionMs = "delete.retention.ms"
	MaxMessageBytes   = "max.message.bytes"
	SegmentBytes      = "segment.bytes"
)

// Unlimited is the value of retention.ms or retention.bytes that deletes nothing.
const Unlimited = "-1"

// EffectiveKeys are the properties whose value a restored topic keeps, whatever the new cluster's defaults are.
var EffectiveKeys = []string{CleanupPolicy, RetentionMs, RetentionBytes, DeleteRetentionMs, MaxMessageBytes, SegmentBytes}

// Number returns an effective or own property, or else the fallback.
func (t Topic) Number(key string, fallback int64) int64 {
	for _, text := range []string{t.Effective[key], t.Config[key]} {
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return n
		}
	}
	return fallback
}

func (t Topic) IsCompacted() bool { return strings.Contains(t.Effective[CleanupPolicy], "compact") }

// Deletes reports whether retention applies.
func (t Topic) Deletes() bool { return strings.Contains(t.Effective[CleanupPolicy], "delete") }

// Stream returns the stream that has a partition's records.
func (t Topic) Stream(partition int) Stream {
	return Stream{PartitionID{t.ID, int32(partition)}, t.Partitions[partition].Generation}
}

// Partition is a log from its start offset up to its high watermark.
type Partition struct {
	Generation  int32 `json:"generation"`
	Start       int64 `json:"start"`
	End         int64 `json:"end"`
	LeaderEpoch int32 `json:"leaderEpoch"`
	// Offline means that the partition had no leader, so the log ends where its copy did.
	Offline bool `json:"offline,omitempty"`
}

func (p Partition) IsEmpty() bool { return p.Start >= p.End }

type Group struct {
	Name    string   `json:"name"`
	Offsets []Offset `json:"offsets"`
	// Stale means that the group's coordinator was unavailable, so the offsets are those of an earlier checkpoint.
	Stale bool `json:"stale,omitempty"`
}

type Offset struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Offset is, for a queue, that of its first unfinished record, or -1 if it has finished none.
	Offset   int64  `json:"offset"`
	Metadata string `json:"metadata,omitempty"`
	// Pending counts a queue's unfinished records.
	Pending int64 `json:"pending,omitempty"`
}

// ACL has the numbers of Kafka's protocol.
type ACL struct {
	Principal    string `json:"principal"`
	Host         string `json:"host"`
	ResourceType int8   `json:"resourceType"`
	ResourceName string `json:"resourceName"`
	PatternType  int8   `json:"patternType"`
	Operation    int8   `json:"operation"`
	Permission   int8   `json:"permission"`
}

type Quota struct {
	// Entity maps user, client-id or ip to a name, or to null for the default.
	Entity map[string]*string `json:"entity"`
	Values map[string]float64 `json:"values"`
}

// Progress sums up the objects up to LastObject, so that a worker need not read them again.
type Progress struct {
	LastObject string `json:"lastObject,omitempty"`
	Copies     []Copy `json:"copies,omitempty"`
	Gaps       []Gap  `json:"gaps,omitempty"`
}

// Copy is the contiguous range that a stream's chunks cover. The fields are those of Chunk.
type Copy struct {
	Stream
	From          int64 `json:"from"`
	To            int64 `json:"to"`
	BatchEpoch    int32 `json:"batchEpoch"`
	LeaderEpoch   int32 `json:"leaderEpoch"`
	CompactedUpTo int64 `json:"compactedUpTo,omitempty"`
	// IsTruncated means that the stream began because Kafka had lost records of the previous one.
	IsTruncated bool `json:"truncated,omitempty"`
	// Size is the bytes of its chunks.
	Size int64 `json:"size,omitempty"`
	// Start and End are the log's offsets in the last checkpoint that refers to the stream.
	Start int64 `json:"start,omitempty"`
	End   int64 `json:"end,omitempty"`
	// Began, Written and Used are Unix times: of the first chunk, the last chunk, and the last checkpoint that refers to the stream.
	Began   int64 `json:"began"`
	Written int64 `json:"written"`
	Used    int64 `json:"used,omitempty"`
}

// Gap is a break in a partition's history.
type Gap struct {
	PartitionID
	Topic  string    `json:"topic,omitempty"`
	Time   time.Time `json:"time"`
	Reason GapReason `json:"reason"`
	// From and To are the offsets that expired.
	From int64 `json:"from,omitempty"`
	To   int64 `json:"to,omitempty"`
}

func (g Gap) String() string {
	topic := g.Topic
	if topic == "" {
		topic = g.TopicID
	}
	what := fmt.Sprintf("offsets %d to %d were deleted before they were copied", g.From, g.To-1)
	if g.Reason == Truncated {
		what = "Kafka truncated the log, so only earlier checkpoints have the lost records"
	}
	return fmt.Sprintf("%s-%d at %s: %s", topic, g.Partition, g.Time.UTC().Format(time.RFC3339), what)
}

// topicName is Kafka's rule. A restore uses the name in a path.
var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

// ReadCheckpoint parses and validates a stored checkpoint.
func ReadCheckpoint(packed []byte) (*Checkpoint, error) {
	c := &Checkpoint{}
	if err := Unpack(packed, c); err != nil {
		return nil, err
	}
	if c.Version < 1 || c.Time.IsZero() {
		return nil, fmt.Errorf("%w: it is not a checkpoint", ErrDamaged)
	}
	for _, t := range c.Topics {
		if !topicName.MatchString(t.Name) || len(t.Partitions) == 0 {
			return nil, fmt.Errorf("%w: topic %q is invalid", ErrDamaged, t.Name)
		}
		for _, p := range t.Partitions {
			if p.Start < 0 || p.End < p.Start {
				return nil, fmt.Errorf("%w: topic %s has invalid offsets", ErrDamaged, t.Name)
			}
		}
	}
	return c, nil
}

// StallLimit is the age of the latest checkpoint from which a backup has stalled. It allows for a rolling restart, and for a worker that
// moves to another worker node.
func StallLimit(interval time.Duration) time.Duration { return 2*time.Minute + 3*interval }
