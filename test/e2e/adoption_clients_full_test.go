//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// oldClient is an application that was configured for the old cluster, and is never reconfigured or restarted. It
// produces to the topic with its name, and consumes it in the group with its name.
type oldClient struct {
	name     string
	options  []kgo.Opt
	producer *kgo.Client
	traffic  *traffic
	reader   *reader
	// brokers are the addresses that the old cluster advertised.
	brokers kadm.BrokerDetails
	// parked are the offsets of a group without members.
	parked kadm.Offsets
}

func (l *oldLayout) secret(name, key string) []byte {
	secret := &corev1.Secret{}
	if err := kube.Get(l.t.Context(), client.ObjectKey{Namespace: l.Namespace, Name: name}, secret); err != nil {
		l.t.Fatal(err)
	}
	return secret.Data[key]
}

// keyPair reads PREFIX.crt and PREFIX.key from a Secret.
func (l *oldLayout) keyPair(secret, prefix string) tls.Certificate {
	pair, err := tls.X509KeyPair(l.secret(secret, prefix+".crt"), l.secret(secret, prefix+".key"))
	if err != nil {
		l.t.Fatal(err)
	}
	return pair
}

// trusting makes a client trust only the CA in a Secret.
func (l *oldLayout) trusting(secret string, own ...tls.Certificate) kgo.Opt {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(l.secret(secret, "ca.crt"))
	return kgo.Dialer(dialPodTLS(&tls.Config{RootCAs: roots, Certificates: own}))
}

func (l *oldLayout) seed(service string, port int) kgo.Opt {
	return kgo.SeedBrokers(fmt.Sprintf("%s.%s.svc.cluster.local:%d", service, l.Namespace, port))
}

func (l *oldLayout) scramLogin(user string) kgo.Opt {
	return kgo.SASL(scram.Auth{User: user, Pass: l.Password}.AsSha512Mechanism())
}

// dialEagerly makes a client that retries often, so that its longest wait is Kafka's downtime and not its own backoff.
func dialEagerly(t *testing.T, options []kgo.Opt, more ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(slices.Concat([]kgo.Opt{
		kgo.RetryBackoffFn(func(int) time.Duration { return 500 * time.Millisecond }), kgo.MetadataMinAge(500 * time.Millisecond),
		kgo.RequestTimeoutOverhead(5 * time.Second), kgo.ProduceRequestTimeout(5 * time.Second),
		kgo.UnknownTopicRetries(-1), kgo.AlwaysRetryEOF(), kgo.DisableClientMetrics(),
	}, options, more)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

func waitNoError(t *testing.T, what string, try func(ctx context.Context) error) {
	t.Helper()
	waitFor(t, patience, what, func(ctx context.Context) (string, bool) {
		err := try(ctx)
		return fmt.Sprint(err), err == nil
	})
}

func (a *adoptee) addSCRAMUser(t *testing.T, user string) {
	t.Helper()
	waitNoError(t, "the password of "+user, func(ctx context.Context) error {
		altered, err := kadm.NewClient(a.oldAdmin).AlterUserSCRAMs(ctx, nil,
			[]kadm.UpsertSCRAM{{User: user, Mechanism: kadm.ScramSha512, Iterations: 4096, Password: a.old.Password}})
		return errors.Join(err, altered.Error())
	})
}

// allow creates the ACLs that the layouts' KafkaUsers describe.
func (a *adoptee) allow(t *testing.T, principal, prefix string) {
	t.Helper()
	for _, acls := range []*kadm.ACLBuilder{
		kadm.NewACLs().Groups("*").ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead),
		kadm.NewACLs().Topics(prefix).ResourcePatternType(kadm.ACLPatternPrefixed).Operations(kadm.OpDescribe, kadm.OpRead, kadm.OpWrite),
	} {
		acls.Allow("User:" + principal)
		waitNoError(t, "the ACLs of "+principal, func(ctx context.Context) error {
			results, err := kadm.NewClient(a.oldAdmin).CreateACLs(ctx, acls)
			for _, result := range results {
				err = errors.Join(err, result.Err)
			}
			return err
		})
	}
}

func (a *adoptee) startClient(t *testing.T, principal string, options ...kgo.Opt) {
	t.Helper()
	name := strings.TrimPrefix(principal, "CN=")
	if !a.old.Defaults {
		a.allow(t, principal, name)
	}
	a.startClientOn(t, name, options...)
}

// startClientOn starts a client that is already allowed to use a topic.
func (a *adoptee) startClientOn(t *testing.T, topic string, options ...kgo.Opt) {
	t.Helper()
	c := &oldClient{name: topic, options: options}
	spreadTopic(t, a.oldAdmin, c.name, 3, int16(a.oldBrokers))
	c.producer, c.traffic = dialEagerly(t, options, producing(c.name)...), newTraffic(t, c.name)
	admin := kadm.NewClient(c.producer)
	waitNoError(t, "all leaders to accept "+topic, func(ctx context.Context) error {
		ends, err := admin.ListEndOffsets(ctx, c.name)
		return errors.Join(err, ends.Error())
	})
	c.traffic.begin(c.producer, 100*time.Millisecond)
	c.reader = readAlong(t.Context(), dialEagerly(t, options, kgo.ConsumeTopics(c.name), kgo.ConsumerGroup(c.name)))
	c.catchUp(t)
	for partition := range int32(3) {
		c.parked.AddOffset(c.name, partition, int64(10+partition), -1)
	}
	waitNoError(t, "offsets to be committed", func(ctx context.Context) (err error) {
		c.brokers, err = admin.ListBrokers(ctx)
		return errors.Join(err, admin.CommitAllOffsets(ctx, c.name+"-parked", c.parked))
	})
	a.clients = append(a.clients, c)
}

// catchUp waits until the client has produced and consumed further records, and all earlier ones. It returns the longest
// time that a record has waited since the last call.
func (c *oldClient) catchUp(t *testing.T) time.Duration {
	t.Helper()
	wanted := c.traffic.count() + int(c.producer.BufferedProduceRecords()) + 40
	waitNoError(t, c.name+" to produce and consume", func(context.Context) error {
		if err := c.traffic.failure(); err != nil {
			t.Fatalf("Kafka refused records of %s: %s", c.name, shorten(err.Error()))
		}
		return c.reader.hasFirst(wanted)
	})
	return c.traffic.takeWorst()
}

func (r *reader) hasFirst(count int) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for number := range count {
		if !r.found[number] {
			return errors.Join(fmt.Errorf("record %d of %d is missing", number, count), r.failed)
		}
	}
	return nil
}

// verify connects again with the old configuration, and finds every record, offset and denial.
func (c *oldClient) verify(t *testing.T, old *oldLayout) {
	t.Helper()
	cl := dialEagerly(t, c.options, kgo.ConsumeTopics(c.name))
	defer cl.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	produced, again := c.traffic.count(), readAlong(ctx, cl)
	waitNoError(t, "every record of "+c.name, func(context.Context) error { return again.hasFirst(produced) })
	if id := kafkaClusterID(t, cl); id != old.ClusterID {
		t.Errorf("the cluster ID is %s, and was %s", id, old.ClusterID)
	}
	var offsets kadm.OffsetResponses
	waitNoError(t, "the offsets of "+c.name, func(ctx context.Context) (err error) {
		offsets, err = kadm.NewClient(cl).FetchOffsets(ctx, c.name+"-parked")
		return err
	})
	c.parked.Each(func(want kadm.Offset) {
		if got, _ := offsets.Lookup(want.Topic, want.Partition); got.At != want.At {
			t.Errorf("the committed offset of %s-%d is %d, and was %d", want.Topic, want.Partition, got.At, want.At)
		}
	})
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("__consumer_offsets")}}
	if err := kerr.ErrorForCode(ask[*kmsg.MetadataResponse](t, cl, request).Topics[0].ErrorCode); errors.Is(err, kerr.TopicAuthorizationFailed) == old.Defaults {
		t.Errorf("%s asked for a topic without an ACL, and got the error %v", c.name, err)
	}
	t.Logf("%s found its %d records and its offsets", c.name, produced)
}

// reachesOldAddresses matters for Java clients before 4.0, which never return to the bootstrap address.
func (c *oldClient) reachesOldAddresses(t *testing.T) {
	t.Helper()
	for _, broker := range c.brokers {
		cl := dialEagerly(t, c.options, kgo.SeedBrokers(fmt.Sprintf("%s:%d", broker.Host, broker.Port)))
		waitNoError(t, broker.Host, cl.Ping)
		cl.Close()
	}
}
