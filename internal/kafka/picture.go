package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"koperator.dev/koperator/internal/kafka/metadatalog"
)

// answered is the cache key of a Describe result.
type answered struct {
	revision
	minISR int
}

// cluster converts the image, and caches the result until something changes.
func (l *metadataLog) cluster(ctx context.Context) Cluster {
	now := answered{l.revision(), l.defaultMinISR(ctx)}
	if now != l.answerOf {
		l.answer, l.answerOf = clusterFromImage(l.replica.Image, now.minISR), now
		l.answer.ID = l.clusterID
		l.router.serve(l.replica.Brokers)
	}
	l.answer.LastChange = l.replica.LastChange
	return l.answer
}

// clusterFromImage converts an image to a Cluster that shares its slices. minISR is the default min.insync.replicas, or 0 if
// unknown.
func clusterFromImage(image *metadatalog.Image, minISR int) Cluster {
	cluster := Cluster{Brokers: make(map[int32]Broker, len(image.Brokers)), MetadataVersion: image.Features[FeatureMetadata]}
	for id, b := range image.Brokers {
		cluster.Brokers[id] = Broker{ID: id, Fenced: b.Fenced, Rack: b.Rack, WorkingLogDirs: len(b.Directories)}
	}
	topics := slices.SortedFunc(maps.Values(image.Topics), func(a, b *metadatalog.Topic) int { return strings.Compare(a.Name, b.Name) })
	count := 0
	for _, t := range topics {
		count += len(t.Partitions)
	}
	cluster.Partitions = make([]Partition, 0, count)
	for _, t := range topics {
		own := configuredMinISR(image.TopicConfig(t.Name))
		for i := range t.Partitions {
			p := &t.Partitions[i]
			out := Partition{
				Topic: t.Name, Partition: p.Number, Leader: p.Leader, Replicas: p.Replicas, ISR: p.ISR,
				Offline: offline(image.Brokers, p), MinISR: effectiveMinISR(own, minISR, len(p.Replicas)),
			}
			if p.Rare != nil {
				out.Eligible = p.Rare.Eligible
				cluster.Reassignments = append(cluster.Reassignments, reassignments(t.Name, p)...)
			}
			cluster.Partitions = append(cluster.Partitions, out)
		}
	}
	return cluster
}

// reassignments is that of the partition, if there is one.
func reassignments(topic string, p *metadatalog.Partition) []Reassignment {
	if len(p.Rare.Adding)+len(p.Rare.Removing) == 0 {
		return nil
	}
	return []Reassignment{{
		TopicPartition: TopicPartition{Topic: topic, Partition: p.Number},
		Replicas:       p.Replicas, Adding: p.Rare.Adding, Removing: p.Rare.Removing,
	}}
}

// effectiveMinISR returns the topic's own value, or else the default. If both are unknown, it assumes all replicas but
// one, so that no broker is stopped while another is down.
func effectiveMinISR(own, byDefault, replicas int) int {
	switch {
	case own > 0:
		return own
	case byDefault > 0:
		return byDefault
	}
	return max(replicas-1, 1)
}

// configuredMinISR is 0 if config does not set it.
func configuredMinISR(config map[string]string) int {
	value, err := strconv.Atoi(config[MinInSyncReplicas])
	if err != nil {
		return 0
	}
	return value
}

// offline returns the replicas on brokers and in directories that do not serve.
func offline(brokers map[int32]metadatalog.Broker, p *metadatalog.Partition) []int32 {
	var ids []int32
	for i, id := range p.Replicas {
		b, registered := brokers[id]
		if !registered || b.Fenced || i < len(p.Directories) && !b.Serves(p.Directories[i]) {
			ids = append(ids, id)
		}
	}
	return ids
}

const (
	// staticTimeout bounds the request for the brokers' default, so that Describe succeeds without it.
	staticTimeout = 2 * time.Second
	// staticRetry is the retry interval while the default is unknown.
	staticRetry = 10 * time.Second
)

// staticMinISR is min.insync.replicas from the brokers' own files, or Kafka's default: no log has it.
type staticMinISR struct {
	value int // 0: not known
	due   time.Time
}

// defaultMinISR is the dynamic default of the cluster, which is always there with eligible leader replicas (KIP-966). Without
// it, the brokers are asked for their static one, once a minute; the last answer counts while none of them answers.
func (l *metadataLog) defaultMinISR(ctx context.Context) int {
	if value := configuredMinISR(l.replica.BrokerConfig("")); value > 0 {
		return value
	}
	if time.Now().Before(l.static.due) || !anyUnfenced(l.replica.Brokers) {
		return l.static.value
	}
	ctx, cancel := context.WithTimeout(ctx, staticTimeout)
	defer cancel()
	if value, err := l.router.staticMinISR(ctx); err == nil {
		l.static.value = value
	}
	l.static.due = time.Now().Add(minISRAge)
	if l.static.value == 0 {
		l.static.due = time.Now().Add(staticRetry)
	}
	return l.static.value
}

func anyUnfenced(brokers map[int32]metadatalog.Broker) bool {
	for _, b := range brokers {
		if !b.Fenced {
			return true
		}
	}
	return false
}

// staticMinISR asks any broker for its own default, whatever is set dynamically.
func (rt *router) staticMinISR(ctx context.Context) (int, error) {
	var value int
	err := rt.onBroker(ctx, repeatAlways, func(ctx context.Context, _ *session, b broker) error {
		req := describeConfigRequest(b.id)
		req.Resources[0].ConfigNames, req.IncludeSynonyms = []string{MinInSyncReplicas}, true
		resp, err := b.request(ctx, req)
		if err != nil {
			return err
		}
		value, err = staticValue(resp.(*kmsg.DescribeConfigsResponse))
		return err
	})
	return value, err
}

// staticValue finds the first value that is not dynamic: Kafka sorts them by precedence.
func staticValue(answer *kmsg.DescribeConfigsResponse) (int, error) {
	for _, r := range answer.Resources {
		if err := kafkaError(r.ErrorCode, r.ErrorMessage); err != nil {
			return 0, err
		}
		for _, c := range r.Configs {
			for _, s := range c.ConfigSynonyms {
				if s.Value != nil && (s.Source == kmsg.ConfigSourceStaticBrokerConfig || s.Source == kmsg.ConfigSourceDefaultConfig) {
					return strconv.Atoi(*s.Value)
				}
			}
		}
	}
	return 0, fmt.Errorf("response without %s", MinInSyncReplicas)
}
