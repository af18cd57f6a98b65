package metadatalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"unique"

	"github.com/twmb/franz-go/pkg/kbin"
)

// The records that an image is made of, as Kafka 4.0 to 4.4 write them. Kafka raises the version of a record for fields that
// readers must know, and adds tagged fields for those that they may skip.
const (
	registerBroker     = 0
	unregisterBroker   = 1
	topicRecord        = 2
	partitionRecord    = 3
	configRecord       = 4
	partitionChange    = 5
	fenceBroker        = 7
	unfenceBroker      = 8
	removeTopic        = 9
	featureLevel       = 12
	registrationChange = 17
	noOp               = 20
	beginTransaction   = 23
	endTransaction     = 24
	abortTransaction   = 25
	clearELR           = 28
)

// ignored are the records that say nothing about brokers, topics and their configs.
var ignored = map[uint32]bool{
	10: true, // DelegationTokenRecord
	11: true, // UserScramCredentialRecord
	14: true, // ClientQuotaRecord
	15: true, // ProducerIdsRecord
	18: true, // AccessControlEntryRecord
	19: true, // RemoveAccessControlEntryRecord
	20: true, // NoOpRecord
	21: true, // ZkMigrationStateRecord
	22: true, // RemoveUserScramCredentialRecord
	26: true, // RemoveDelegationTokenRecord
	27: true, // RegisterControllerRecord
	29: true, // UnregisterControllerRecord
}

// kind is how one type of record is applied, up to the newest version that is known.
type kind struct {
	newest uint32
	apply  func(i *Image, r *kbin.Reader, version uint32) error
}

var kinds = map[uint32]kind{
	registerBroker:     {4, (*Image).registerBroker},
	unregisterBroker:   {0, (*Image).unregisterBroker},
	registrationChange: {3, (*Image).changeRegistration},
	fenceBroker:        {0, func(i *Image, r *kbin.Reader, _ uint32) error { return i.fence(r, true) }},
	unfenceBroker:      {0, func(i *Image, r *kbin.Reader, _ uint32) error { return i.fence(r, false) }},
	topicRecord:        {0, (*Image).createTopic},
	removeTopic:        {0, (*Image).removeTopic},
	partitionRecord:    {2, (*Image).setPartition},
	partitionChange:    {2, (*Image).changePartition},
	clearELR:           {0, (*Image).clearEligible},
	configRecord:       {0, (*Image).setConfig},
	featureLevel:       {0, (*Image).setFeature},
}

func (i *Image) registerBroker(r *kbin.Reader, version uint32) error {
	id := r.Int32()
	if version >= 2 {
		r.Bool() // is migrating from ZooKeeper
	}
	r.Uuid() // of its process
	b := Broker{Epoch: r.Int64()}
	for range r.CompactArrayLen() {
		r.Span(int(r.Uvarint()) - 1) // the listener's name
		b.Endpoints = append(b.Endpoints, Endpoint{Host: r.CompactString(), Port: int32(r.Uint16())})
		r.Int16() // security protocol
		tagged(r, nil)
	}
	for range r.CompactArrayLen() {
		r.Span(int(r.Uvarint()) - 1) // a feature, and the versions of it that the broker knows
		r.Span(4)
		tagged(r, nil)
	}
	if rack := r.CompactNullableString(); rack != nil {
		b.Rack = *rack
	}
	b.Fenced = r.Bool()
	if version >= 1 {
		r.Bool() // is shutting down
	}
	tagged(r, func(tag uint32, field *kbin.Reader) {
		if tag == 0 {
			b.Directories = uuids(field)
		}
	})
	i.Brokers[id] = b
	return nil
}

func (i *Image) unregisterBroker(r *kbin.Reader, _ uint32) error {
	id := r.Int32()
	r.Int64() // epoch
	tagged(r, nil)
	delete(i.Brokers, id)
	return nil
}

func (i *Image) fence(r *kbin.Reader, fenced bool) error {
	id, b, err := i.broker(r)
	if err != nil {
		return err
	}
	tagged(r, nil)
	b.Fenced = fenced
	i.Brokers[id] = b
	return nil
}

// changeRegistration replaces fencing.
func (i *Image) changeRegistration(r *kbin.Reader, _ uint32) error {
	id, b, err := i.broker(r)
	if err != nil {
		return err
	}
	tagged(r, func(tag uint32, field *kbin.Reader) {
		switch tag {
		case 0: // 1: fenced, -1: unfenced, 0: as before
			if change := field.Int8(); change != 0 {
				b.Fenced = change > 0
			}
		case 2:
			if directories := uuids(field); len(directories) > 0 {
				b.Directories = directories
			}
		}
	})
	i.Brokers[id] = b
	return nil
}

// broker reads whose registration is meant. Kafka changes no other than the current one.
func (i *Image) broker(r *kbin.Reader) (int32, Broker, error) {
	id, epoch := r.Int32(), r.Int64()
	b, ok := i.Brokers[id]
	if !ok || b.Epoch != epoch {
		return id, b, fmt.Errorf("broker %d is not registered with epoch %d", id, epoch)
	}
	return id, b, nil
}

func (i *Image) createTopic(r *kbin.Reader, _ uint32) error {
	name, id := r.CompactString(), UUID(r.Uuid())
	tagged(r, nil)
	i.Topics[id] = &Topic{Name: name}
	return nil
}

func (i *Image) removeTopic(r *kbin.Reader, _ uint32) error {
	id := UUID(r.Uuid())
	tagged(r, nil)
	t, ok := i.Topics[id]
	if !ok {
		return fmt.Errorf("topic %x does not exist", id)
	}
	delete(i.Topics, id)
	delete(i.configs, resource{topicResource, t.Name})
	return nil
}

func (i *Image) setPartition(r *kbin.Reader, version uint32) error {
	p := Partition{Number: r.Int32()}
	t, err := i.topic(r)
	if err != nil {
		return err
	}
	var rare Rare
	p.Replicas, p.ISR, rare.Removing, rare.Adding = int32s(r), int32s(r), int32s(r), int32s(r)
	p.Leader, p.LeaderEpoch = r.Int32(), r.Int32()
	r.Int32() // partition epoch
	if version >= 1 {
		p.Directories = uuids(r)
	}
	tagged(r, func(tag uint32, field *kbin.Reader) {
		if tag == 1 {
			rare.Eligible = int32s(field)
		}
	})
	p = p.with(rare)
	if at, exists := t.find(p.Number); exists {
		t.Partitions[at] = p
	} else {
		t.Partitions = slices.Insert(t.Partitions, at, p)
	}
	return nil
}

func (i *Image) changePartition(r *kbin.Reader, _ uint32) error {
	number := r.Int32()
	t, err := i.topic(r)
	if err != nil {
		return err
	}
	at, exists := t.find(number)
	if !exists {
		return fmt.Errorf("partition %s-%d does not exist", t.Name, number)
	}
	p := t.Partitions[at]
	var rare Rare
	if p.Rare != nil {
		rare = *p.Rare
	}
	tagged(r, func(tag uint32, field *kbin.Reader) { p.change(&rare, tag, field) })
	t.Partitions[at] = p.with(rare)
	return nil
}

// change applies one field of a PartitionChangeRecord. Those that did not change are left out of it.
func (p *Partition) change(rare *Rare, tag uint32, field *kbin.Reader) {
	switch tag {
	case 0:
		p.ISR = int32s(field)
	case 1:
		p.Leader = field.Int32()
		p.LeaderEpoch++
	case 2:
		p.Replicas = int32s(field)
	case 3:
		rare.Removing = int32s(field)
	case 4:
		rare.Adding = int32s(field)
	case 6:
		rare.Eligible = int32s(field)
	case 8:
		p.Directories = uuids(field)
	}
}

// with returns p with what is rare, in the least memory.
func (p Partition) with(rare Rare) Partition {
	p.Rare = nil
	if len(rare.Adding)+len(rare.Removing)+len(rare.Eligible) > 0 {
		p.Rare = &rare
	}
	if slices.Equal(p.ISR, p.Replicas) {
		p.ISR = p.Replicas
	}
	return p
}

// find returns where the partition is, or belongs.
func (t *Topic) find(number int32) (int, bool) {
	return slices.BinarySearchFunc(t.Partitions, number, func(p Partition, n int32) int { return cmp.Compare(p.Number, n) })
}

// topic reads which topic is meant.
func (i *Image) topic(r *kbin.Reader) (*Topic, error) {
	id := UUID(r.Uuid())
	t, ok := i.Topics[id]
	if !ok {
		return nil, fmt.Errorf("topic %x does not exist", id)
	}
	return t, nil
}

// clearEligible forgets the eligible leader replicas of one topic or, without a name, of all.
func (i *Image) clearEligible(r *kbin.Reader, _ uint32) error {
	name := r.CompactString()
	tagged(r, nil)
	for _, t := range i.Topics {
		if name != "" && t.Name != name {
			continue
		}
		for n, p := range t.Partitions {
			if p.Rare != nil {
				t.Partitions[n] = p.with(Rare{Adding: p.Rare.Adding, Removing: p.Rare.Removing})
			}
		}
	}
	return nil
}

func (i *Image) setConfig(r *kbin.Reader, _ uint32) error {
	of := resource{r.Int8(), r.CompactString()}
	name, value := r.CompactString(), r.CompactNullableString()
	tagged(r, nil)
	if of.kind != topicResource && of.kind != brokerResource {
		return nil
	}
	config := maps.Clone(i.configs[of])
	if config == nil {
		config = map[string]string{}
	}
	if value == nil {
		delete(config, name)
	} else {
		// Thousands of topics have the same few.
		config[unique.Make(name).Value()] = unique.Make(*value).Value()
	}
	if i.configs[of] = config; len(config) == 0 {
		delete(i.configs, of)
	}
	return nil
}

// setFeature sets the level of a feature; 0 is that of one that is not in use.
func (i *Image) setFeature(r *kbin.Reader, _ uint32) error {
	name, level := r.CompactString(), r.Int16()
	tagged(r, nil)
	if level == 0 {
		delete(i.Features, name)
	} else {
		i.Features[name] = level
	}
	return nil
}

// tagged reads the tagged fields at the end of a structure. The ones that read does not know are skipped, as Kafka means
// them to be.
func tagged(r *kbin.Reader, read func(tag uint32, field *kbin.Reader)) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		tag := r.Uvarint()
		field := kbin.Reader{Src: r.Span(int(r.Uvarint()))}
		if read == nil || !r.Ok() {
			continue
		}
		if read(tag, &field); !field.Ok() {
			r.Span(-1) // fails r too
		}
	}
}

// int32s reads an array. Its length is believed only as far as there are bytes for it.
func int32s(r *kbin.Reader) []int32 {
	n := int(r.CompactArrayLen())
	if n <= 0 {
		return nil
	}
	elements := kbin.Reader{Src: r.Span(4 * n)}
	if !r.Ok() {
		return nil
	}
	list := make([]int32, n)
	for i := range list {
		list[i] = elements.Int32()
	}
	return list
}

// uuids reads an array as int32s does.
func uuids(r *kbin.Reader) []UUID {
	n := int(r.CompactArrayLen())
	if n <= 0 {
		return nil
	}
	elements := kbin.Reader{Src: r.Span(len(UUID{}) * n)}
	if !r.Ok() {
		return nil
	}
	list := make([]UUID, n)
	for i := range list {
		list[i] = elements.Uuid()
	}
	return list
}
