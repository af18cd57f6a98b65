package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/test/clients"
	"koperator.dev/koperator/test/internal/portforward"
)

const (
	dataTopic  = topic + "-data"
	floodTopic = topic + "-flood"
	// floodedBroker has all partitions of floodTopic.
	floodedBroker = 100
	largeRecord   = 8000
)

// traffic is what a client in this process does.
type traffic func(context.Context, *kgo.Client) error

// withKafka connects as the administrator through `kubectl port-forward`, which needs no image and works on every Kubernetes.
func (d *demo) withKafka(ctx context.Context, do traffic, options ...kgo.Opt) error {
	kc, err := d.cluster(ctx)
	if err != nil {
		return err
	}
	identity, err := d.administrator(ctx)
	if err != nil {
		return err
	}
	config, err := identity.TLS()
	if err != nil {
		return err
	}
	var seeds []string
	for _, id := range cluster.Brokers(kc) {
		seeds = append(seeds, net.JoinHostPort(cluster.NodeHost(kc, id), strconv.Itoa(clientPort)))
	}
	var forwards portforward.Forwards
	defer forwards.Close()
	options = append(options, kgo.SeedBrokers(seeds...), kgo.Dialer(dialer(&forwards, config)), kgo.DisableClientMetrics(),
		kgo.UnknownTopicRetries(-1), kgo.MetadataMinAge(250*time.Millisecond),
		kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()))
	kafka, err := kgo.NewClient(options...)
	if err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	defer kafka.Close()
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- do(ctx, kafka) }()
	// A producer can outlast its context while a request is in flight.
	advice := "port forwarding may be blocked, or a broker down. For details, run: " + kubectlHint("-n %s get kc,pods", namespace)
	if err := await(ctx, limit, "Kafka's answers", func(context.Context) (string, bool) { return advice, len(done) > 0 }); err != nil {
		return err
	}
	return <-done
}

func dialer(forwards *portforward.Forwards, config *tls.Config) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		local, err := forwards.To(address)
		if err != nil {
			return nil, err
		}
		secure := tls.Dialer{NetDialer: &net.Dialer{Timeout: 30 * time.Second}, Config: config.Clone()}
		secure.Config.ServerName, _, _ = net.SplitHostPort(address)
		conn, err := secure.DialContext(ctx, network, local)
		if err != nil {
			forwards.Forget(address)
		}
		return conn, err
	}
}

// administrator is the certificate that Koperator makes for each cluster.
func (d *demo) administrator(ctx context.Context) (clients.Identity, error) {
	secret := &corev1.Secret{}
	if err := d.kube.Get(ctx, client.ObjectKey{Namespace: namespace, Name: clusterName + "-admin"}, secret); err != nil {
		return nil, fmt.Errorf("reading the administrator's certificate: %w", err)
	}
	return secret.Data, nil
}

// sendRecords makes a topic, writes records and reads them back.
func (d *demo) sendRecords(ctx context.Context) error {
	return d.withKafka(ctx, func(ctx context.Context, kafka *kgo.Client) error {
		if err := awaitBrokers(ctx, kafka); err != nil {
			return err
		}
		if err := createTopic(ctx, kafka, topic, topicPartitions); err != nil {
			return err
		}
		say("topic %s: %d partitions, replication factor 3", topic, topicPartitions)
		unread, err := writeDistinct(ctx, kafka, topic)
		if err != nil {
			return err
		}
		say("wrote %d records over mutual TLS, each acknowledged by all in-sync replicas", records)
		if err := readAll(ctx, kafka, topic, unread); err != nil {
			return err
		}
		say("read the same records back, %s after the demo began", minutes(time.Since(d.begin)))
		return nil
	})
}

// awaitBrokers asks the brokers themselves, because after a reboot the status says Ready until broker-manager is back.
func awaitBrokers(ctx context.Context, kafka *kgo.Client) error {
	explain := sync.OnceFunc(func() {
		say("a broker does not answer yet. After a reboot, the status above is out of date while Kafka starts")
	})
	for _, broker := range kafka.SeedBrokers() {
		err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
			_, err := broker.Request(ctx, kmsg.NewPtrMetadataRequest())
			if err != nil {
				explain()
			}
			return err == nil, nil
		})
		if err != nil {
			return fmt.Errorf("waiting for the brokers: %w", err)
		}
	}
	return nil
}

// fill writes the data that later moves.
func fill(ctx context.Context, kafka *kgo.Client) error {
	const count = 3000
	if err := createTopic(ctx, kafka, dataTopic, 12); err != nil {
		return err
	}
	if err := write(ctx, kafka, dataTopic, count, largeRecord); err != nil {
		return err
	}
	say("wrote %d MB to the 12 partitions of topic %s, so there is data to move", count*largeRecord/1_000_000, dataTopic)
	return nil
}

// flood fills half of one broker's volume.
func flood(ctx context.Context, kafka *kgo.Client) error {
	const count = 28_000
	wanted := kmsg.CreateTopicsRequestTopic{Topic: floodTopic, NumPartitions: -1, ReplicationFactor: -1}
	for partition := range int32(12) {
		wanted.ReplicaAssignment = append(wanted.ReplicaAssignment, kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: partition, Replicas: []int32{floodedBroker}})
	}
	if err := create(ctx, kafka, wanted); err != nil {
		return err
	}
	if err := write(ctx, kafka, floodTopic, count, largeRecord); err != nil {
		return err
	}
	say("wrote %d MB to broker %d, so that the rule %s fires", count*largeRecord/1_000_000, floodedBroker, fillsUp.Alert)
	return nil
}

// rush writes until the rule has fired. One burst could fall between two scrapes of a new counter, and show no increase.
func (d *demo) rush(ctx context.Context, kafka *kgo.Client) error {
	const perSecond = 20_000
	if _, err := kadm.NewClient(kafka).DeleteTopics(ctx, floodTopic); err != nil {
		return fmt.Errorf("deleting topic %s: %w", floodTopic, err)
	}
	say("writing %d records a second to topic %s, until the rule %s fires", perSecond, dataTopic, overloaded.Alert)
	for tick := time.Tick(time.Second); ; <-tick {
		if adjustment, err := d.adjustmentOf(ctx, overloaded); adjustment != nil || err != nil {
			return err
		}
		if err := write(ctx, kafka, dataTopic, perSecond, 1); err != nil {
			return err
		}
	}
}

// writeDistinct returns the values that it has written, which no earlier run has.
func writeDistinct(ctx context.Context, kafka *kgo.Client, topic string) (map[string]bool, error) {
	run, values := time.Now().UTC().Format(time.RFC3339Nano), map[string]bool{}
	var batch []*kgo.Record
	for i := range records {
		value := fmt.Sprintf("%s record %d", run, i)
		values[value] = true
		batch = append(batch, &kgo.Record{Topic: topic, Value: []byte(value)})
	}
	if err := kafka.ProduceSync(ctx, batch...).FirstErr(); err != nil {
		return nil, fmt.Errorf("writing to %s: %w", topic, err)
	}
	return values, nil
}

func readAll(ctx context.Context, kafka *kgo.Client, topic string, unread map[string]bool) error {
	kafka.AddConsumeTopics(topic)
	for len(unread) > 0 {
		fetches := kafka.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("reading %s, with %d of %d records missing: %w", topic, len(unread), records, err)
		}
		fetches.EachRecord(func(r *kgo.Record) { delete(unread, string(r.Value)) })
	}
	return nil
}

func createTopic(ctx context.Context, kafka *kgo.Client, name string, partitions int32) error {
	return create(ctx, kafka, kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: partitions, ReplicationFactor: 3})
}

// create leaves the topic of an earlier run as it is.
func create(ctx context.Context, kafka *kgo.Client, wanted kmsg.CreateTopicsRequestTopic) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, wanted)
	response, err := request.RequestWith(ctx, kafka)
	if err == nil {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
	}
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("creating topic %s: %w", wanted.Topic, err)
	}
	return nil
}

// write sends a few megabytes at a time, because the brokers have small heaps.
func write(ctx context.Context, kafka *kgo.Client, topic string, count, size int) error {
	value, all := make([]byte, size), make([]*kgo.Record, count)
	for i := range all {
		all[i] = &kgo.Record{Topic: topic, Value: value}
	}
	for chunk := range slices.Chunk(all, 4_000_000/size) {
		if err := kafka.ProduceSync(ctx, chunk...).FirstErr(); err != nil {
			return fmt.Errorf("writing to %s: %w", topic, err)
		}
	}
	return nil
}
