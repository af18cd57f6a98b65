//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// mirrorMakerCopies runs the sample with the cluster as its own source.
func (b *busy) mirrorMakerCopies(t *testing.T) {
	const records = 50
	cl, admin := b.dial(t), kadm.NewClient(b.dial(t))
	spreadTopic(t, cl, "exports", 1, 3)
	for i := range records {
		succeed(t, cl.ProduceSync(t.Context(), &kgo.Record{Topic: "exports", Value: fmt.Append(nil, i)}).FirstErr())
	}
	committed := kadm.Offsets{}
	committed.AddOffset("exports", 0, records, -1)
	waitNoError(t, "a commit", func(ctx context.Context) error { return admin.CommitAllOffsets(ctx, "billing", committed) })

	reads := []v1beta1.ACLOperation{v1beta1.OperationRead, v1beta1.OperationDescribeConfigs}
	source := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: b.namespace, Name: "source"}, Spec: v1beta1.KafkaUserSpec{
		ClusterRef: v1beta1.NamespacedClusterReference{Name: b.name},
		ACLs: []v1beta1.ACL{
			{Resource: v1beta1.ResourceTopic, Name: "exports", Operations: reads},
			{Resource: v1beta1.ResourceGroup, Name: "*", Operations: []v1beta1.ACLOperation{v1beta1.OperationDescribe}},
		},
	}}
	set := &v1beta1.KafkaConnectorSet{}
	decodeSample(t, "mirror-maker.yaml", b.namespace, set)
	b.runOnTestImage(t, set)
	set.Spec.Connectors[1].Config["emit.checkpoints.interval.seconds"] = "5"
	set.Spec.Connectors[1].Config["sync.group.offsets.interval.seconds"] = "5"
	createAll(t, source, set)
	t.Cleanup(func() { collectSet(t, set) })
	waitSetReady(t, set)
	waitFor(t, patience, "the records and the group's offset", func(ctx context.Context) (string, bool) {
		ends, _ := admin.ListEndOffsets(ctx, "source.exports")
		end, _ := ends.Lookup("source.exports", 0)
		offsets, _ := admin.FetchOffsets(ctx, "billing")
		translated, _ := offsets.Lookup("source.exports", 0)
		return fmt.Sprintf("%d records, offset %d", end.Offset, translated.At), end.Offset == records && translated.At > 0
	})
	waitSetReady(t, set)
}
