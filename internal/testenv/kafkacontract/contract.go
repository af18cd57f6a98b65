// Package kafkacontract tests what callers of kafka.Admin rely on. It runs against real Kafka and against each model, so that no controller
// is tested against behavior that Kafka lacks. Run a new case against real Kafka first.
package kafkacontract

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"koperator.dev/koperator/internal/kafka"
)

// Cluster is a healthy cluster with an authorizer, a dynamic quorum, dedicated controllers and at least two brokers.
type Cluster struct {
	kafka.Admin
	// Brokers are all of them, sorted.
	Brokers []int32
	// Stop and Start need not wait until Kafka has noticed.
	Stop, Start func(broker int32)
	// Wait lets time pass. Any change must take effect within maxWaits calls.
	Wait func()
}

const (
	maxWaits = 100
	// unknownNode is the ID of no node.
	unknownNode = 999
)

// Run runs all cases. They use separate topics and users, and the last one unregisters a broker.
func Run(t *testing.T, c Cluster) {
	for _, test := range []struct {
		name string
		run  func(suite)
	}{
		{"creating topics", createsTopics},
		{"adding partitions", addsPartitions},
		{"configuring topics", configuresTopics},
		{"deleting topics", deletesTopics},
		{"unused topics", findsNoUse},
		{"reassigning", reassigns},
		{"configuring brokers", configuresBrokers},
		{"log directories", cordonsLogDirs},
		{"quorum", keepsVoters},
		{"features", keepsFeatures},
		{"ACLs", storesACLs},
		{"passwords", storesPasswords},
		{"quotas", storesQuotas},
		{"restarting a broker", restartsBroker},
		{"fencing a live broker", fencesLiveBroker},
		{"a broker is down", worksWithoutBroker},
		{"vouching for it", vouchesInVain},
		{"unregistering", unregistersBroker},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(suite{t, c}) })
	}
}

type suite struct {
	*testing.T
	Cluster
}

func (s suite) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s suite) fails(err, want error) {
	s.Helper()
	if !errors.Is(err, want) {
		s.Errorf("got the error %v, want %v", err, want)
	}
}

// refuses checks that exactly these parts of a request were refused.
func (s suite) refuses(err error, want kafka.Refusals) {
	s.Helper()
	if got, _ := errors.AsType[kafka.Refusals](err); !maps.EqualFunc(got, want, errors.Is) {
		s.Errorf("got the refusals %v (%v), want %v", map[string]error(got), err, map[string]error(want))
	}
}

// sees waits until a read returns what prints like want. Brokers catch up first, so that a stale answer cannot prove that nothing has changed.
func (s suite) sees(want any, read func() (any, error)) {
	s.Helper()
	for waits := 0; ; waits++ {
		behind, lagErr := s.AwaitBrokers(s.Context(), s.Brokers)
		got, err := read()
		if err = errors.Join(lagErr, err); err == nil && len(behind) == 0 && fmt.Sprint(got) == fmt.Sprint(want) {
			return
		}
		if waits == maxWaits {
			s.Errorf("got %v, want %v (error: %v, lagging brokers: %v)", got, want, err, behind)
			return
		}
		s.Wait()
	}
}

// seesPartition is sees for a property of a topic's first partition.
func (s suite) seesPartition(topic string, want any, property func(kafka.Partition) any) {
	s.Helper()
	s.sees(want, func() (any, error) {
		c, err := s.Describe(s.Context())
		if at := slices.IndexFunc(c.Partitions, func(p kafka.Partition) bool { return p.Topic == topic }); at >= 0 {
			return property(c.Partitions[at]), err
		}
		return "no partition", err
	})
}

func leader(p kafka.Partition) any   { return p.Leader }
func replicas(p kafka.Partition) any { return p.Replicas }
func isr(p kafka.Partition) any      { return slices.Sorted(slices.Values(p.ISR)) }
func minISR(p kafka.Partition) any   { return p.MinISR }

// create creates a topic with one partition on these brokers, led by the first.
func (s suite) create(topic string, brokers ...int32) kafka.TopicPartition {
	s.Helper()
	partition := kafka.TopicPartition{Topic: topic}
	s.must(s.CreateTopics(s.Context(), kafka.NewTopic{Name: topic, Partitions: 1, ReplicationFactor: int16(len(brokers))}))
	s.must(s.Reassign(s.Context(), map[kafka.TopicPartition][]int32{partition: brokers}))
	s.seesPartition(topic, brokers, replicas)
	s.must(s.ElectLeaders(s.Context(), []kafka.TopicPartition{partition}))
	s.seesPartition(topic, brokers[0], leader)
	return partition
}
