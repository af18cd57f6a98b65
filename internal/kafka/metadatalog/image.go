// Package metadatalog decodes Kafka's metadata log (__cluster_metadata, KIP-631) into an image of the cluster. It loads a
// snapshot, then applies the committed records in order, and fails on any record that it does not know. It does no I/O.
package metadatalog

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// ErrUnreadable means that the log has something that this package does not understand. What an image says after it may be
// wrong: throw the image away.
var ErrUnreadable = errors.New("the metadata log cannot be decoded")

// UUID is an id of a topic or of a log directory.
type UUID [16]byte

// Image is the state of a cluster after the records that were applied. What its maps and slices hold is replaced and never
// changed, so slices of an image may be kept.
type Image struct {
	Brokers map[int32]Broker
	Topics  map[UUID]*Topic
	// Features are the finalized ones, metadata.version among them.
	Features map[string]int16
	// Changes counts the records that changed the image.
	Changes int
	// Access is nil, except in an image from ReadDirectory.
	Access *Access

	configs map[resource]map[string]string
	// pending are the records of a transaction (KIP-868) that has not ended. They count only when it does.
	pending       [][]byte
	inTransaction bool
}

// Broker is a registered broker.
type Broker struct {
	Epoch     int64
	Fenced    bool
	Rack      string
	Endpoints []Endpoint
	// Directories are the log directories that work. None: it has not said.
	Directories []UUID
}

// Directories that stand for something else than a directory (KIP-858).
var (
	migrating  = UUID{}
	unassigned = UUID{15: 1}
	lost       = UUID{15: 2}
)

// Serves says whether the broker serves replicas from this directory. Without any that it named, it serves from all.
func (b Broker) Serves(directory UUID) bool {
	switch directory {
	case migrating, unassigned:
		return true
	case lost:
		return false
	}
	return len(b.Directories) == 0 || slices.Contains(b.Directories, directory)
}

// Endpoint is where a listener of a broker is reached.
type Endpoint struct {
	Host string
	Port int32
}

// Topic is a topic with its partitions, sorted by number.
type Topic struct {
	Name       string
	Partitions []Partition
}

// Partition is one partition. Its slices are shared with callers, and must not be modified.
type Partition struct {
	Number        int32
	Leader        int32 // -1 without one
	LeaderEpoch   int32
	Replicas, ISR []int32
	// Directories hold the replicas, in their order. None: not known.
	Directories []UUID
	// Rare is nil for a partition that is neither being reassigned nor has eligible leader replicas.
	Rare *Rare
}

// Rare is what few partitions have at a time.
type Rare struct {
	// Adding and Removing are the replicas that come and go with a reassignment (KIP-455).
	Adding, Removing []int32
	// Eligible are out of sync, but have every committed record (KIP-966).
	Eligible []int32
}

// resource is what has a config.
type resource struct {
	kind int8
	name string
}

const (
	topicResource  int8 = 2
	brokerResource int8 = 4
)

// NewImage returns an empty image.
func NewImage() *Image {
	return &Image{
		Brokers: map[int32]Broker{}, Topics: map[UUID]*Topic{}, Features: map[string]int16{}, configs: map[resource]map[string]string{},
	}
}

// TopicConfig are the properties that are set on the topic itself. Do not write to it.
func (i *Image) TopicConfig(topic string) map[string]string {
	return i.configs[resource{topicResource, topic}]
}

// BrokerConfig are the dynamic properties of one broker by its id, or of all of them ("").
func (i *Image) BrokerConfig(broker string) map[string]string {
	return i.configs[resource{brokerResource, broker}]
}

// Apply applies the value of one record.
func (i *Image) Apply(value []byte) error {
	r := &kbin.Reader{Src: value}
	frame, key, version := r.Uvarint(), r.Uvarint(), r.Uvarint()
	if err := r.Complete(); err != nil || frame != 1 {
		return fmt.Errorf("%w: record with frame version %d", ErrUnreadable, frame)
	}
	switch {
	case key == beginTransaction, key == endTransaction, key == abortTransaction:
		return i.transaction(key)
	case i.inTransaction:
		i.pending = append(i.pending, bytes.Clone(value))
		return nil
	case ignored[key]:
		return i.Access.apply(key, version, r)
	}
	return i.apply(key, version, r)
}

func (i *Image) apply(key, version uint32, r *kbin.Reader) error {
	k, ok := kinds[key]
	if !ok || version > k.newest {
		return fmt.Errorf("%w: record of type %d in version %d", ErrUnreadable, key, version)
	}
	err := k.apply(i, r, version)
	if err == nil {
		err = r.Complete()
	}
	if err == nil && len(r.Src) > 0 {
		err = fmt.Errorf("%d bytes more than expected", len(r.Src))
	}
	if err != nil {
		return fmt.Errorf("%w: record of type %d in version %d: %w", ErrUnreadable, key, version, err)
	}
	i.Changes++
	return nil
}

// transaction begins or ends one: its records are applied as a whole or not at all.
func (i *Image) transaction(key uint32) error {
	if i.inTransaction == (key == beginTransaction) {
		return fmt.Errorf("%w: unbalanced transaction markers", ErrUnreadable)
	}
	records := i.pending
	i.inTransaction, i.pending = key == beginTransaction, nil
	if key != endTransaction {
		return nil
	}
	for _, value := range records {
		if err := i.Apply(value); err != nil {
			return err
		}
	}
	return nil
}
