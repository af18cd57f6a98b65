//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const fileSink = `
name: file
class: org.apache.kafka.connect.file.FileStreamSinkConnector
config: {topics: exports, file: /tmp/exports, value.converter: org.apache.kafka.connect.storage.StringConverter}`

// TestAbortedRecordsAreSkipped runs a sink and MirrorMaker, without an isolation level, on an aborted transaction and one more record.
func TestAbortedRecordsAreSkipped(t *testing.T) {
	needLocalCluster(t)
	kc := oneNode("orders", newNamespace(t), 0)
	kc.Spec.Config["transaction.state.log.num.partitions"] = "1"
	c := start(t, kc)
	cl := c.dial(t)
	spreadTopic(t, cl, "exports", 1, 1)
	transactional := c.dial(t, kgo.TransactionalID("payer"))
	waitNoError(t, "a transaction to begin", func(context.Context) error { return transactional.BeginTransaction() })
	succeed(t, transactional.ProduceSync(t.Context(), &kgo.Record{Topic: "exports", Value: []byte("aborted")}).FirstErr())
	succeed(t, transactional.EndTransaction(t.Context(), kgo.TryAbort))
	succeed(t, cl.ProduceSync(t.Context(), &kgo.Record{Topic: "exports", Value: []byte("kept")}).FirstErr())

	set := mirrorAndSink(t, c)
	createAll(t, set)
	t.Cleanup(func() { collectSet(t, set) })
	waitSetReady(t, set)

	t.Run("Sink", func(t *testing.T) {
		var written string
		waitFor(t, patience, "the sink to write the last record", func(ctx context.Context) (string, bool) {
			var err error
			written, err = kubectl(ctx, "exec", "-n", set.Namespace, "deployment/"+set.Name+"-worker-0", "-c", "connect", "--", "cat", "/tmp/exports")
			return fmt.Sprint(written, err), strings.Contains(written, "kept")
		})
		if strings.Contains(written, "aborted") {
			t.Errorf("the sink has written %q", written)
		}
	})
	t.Run("MirrorMaker", func(t *testing.T) {
		copies := c.dial(t, kgo.ConsumeTopics("source.exports"))
		var first []*kgo.Record
		waitFor(t, patience, "the first copy", func(ctx context.Context) (string, bool) {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			first = copies.PollRecords(ctx, 1).Records()
			return "there is none", len(first) > 0
		})
		if string(first[0].Value) != "kept" {
			t.Errorf("MirrorMaker has copied %q", first[0].Value)
		}
	})
}

// mirrorAndSink is the sample's source connector, with the workers' own cluster as its source, and a sink.
func mirrorAndSink(t *testing.T, c *testCluster) *v1beta1.KafkaConnectorSet {
	set := &v1beta1.KafkaConnectorSet{}
	decodeSample(t, "mirror-maker.yaml", c.namespace, set)
	mirror := set.Spec.Connectors[0]
	maps.DeleteFunc(mirror.Config, func(key string, _ v1beta1.ConfigValue) bool {
		return strings.HasPrefix(key, "source.cluster.") && key != "source.cluster.alias"
	})
	mirror.KafkaClients = append(mirror.KafkaClients, "source.cluster.")
	set.Spec.Connectors = []v1beta1.Connector{mirror, connectorOf(t, fileSink)}
	set.Spec.ACLs = append(set.Spec.ACLs, v1beta1.ACL{
		Resource: v1beta1.ResourceTopic, Name: "exports", Operations: []v1beta1.ACLOperation{v1beta1.OperationRead, v1beta1.OperationDescribeConfigs},
	})
	c.runOnTestImage(t, set)
	set.Spec.Config["plugin.path"] = v1beta1.ConfigValue("/opt/kafka/libs/connect-file-" + set.Spec.Version + ".jar")
	return set
}
