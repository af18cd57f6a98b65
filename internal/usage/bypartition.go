package usage

import "koperator.dev/koperator/internal/kafka"

// byPartition holds a slice for each topic. With 100,000 partitions, a map of partitions spends its time on CPU cache misses.
type byPartition[T any] map[string][]T

// get returns the zero value for a partition that has none.
func (b byPartition[T]) get(name kafka.TopicPartition) (value T) {
	if values := b[name.Topic]; int(name.Partition) < len(values) {
		return values[name.Partition]
	}
	return value
}

// at makes room for a partition's value. The pointer is valid until the next call.
func (b byPartition[T]) at(name kafka.TopicPartition) *T {
	values := b[name.Topic]
	if missing := int(name.Partition) + 1 - len(values); missing > 0 {
		values = append(values, make([]T, missing)...)
		b[name.Topic] = values
	}
	return &values[name.Partition]
}
