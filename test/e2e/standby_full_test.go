//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	batchv1 "k8s.io/api/batch/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestStandby follows docs/restore.md: MirrorMaker feeds a standby, the primary stops, and a group resumes where it left off.
func TestStandby(t *testing.T) {
	needLocalCluster(t)
	primary, atPrimary := startInvoiceCluster(t)
	standby, atStandby := startInvoiceCluster(t)
	// Records that have expired are not mirrored, so an untranslated offset would skip 200 invoices.
	atPrimary.writeInvoices(t, 0, 200)
	primary.expireInvoices(t)
	atPrimary.writeInvoices(t, 200, 1000)
	atPrimary.readInvoices(t, invoiceGroup, 200, 1000)

	dir := t.TempDir()
	inPrimary, inStandby := manualPage{"restore.md", dir, primary.namespace}, manualPage{"restore.md", dir, standby.namespace}
	manifest := fileText(t, settings.root, "config/migration/mirror-maker.yaml")
	inStandby.write(t, "mirror-maker.yaml", regexp.MustCompile(`image: .*`).ReplaceAllString(manifest, "image: "+settings.oldImage)) // the one with MirrorMaker
	allowEgress(t, standby.namespace, batchv1.JobNameLabel, "mirror-maker")
	inPrimary.follow(t, "> client.properties")
	inStandby.follow(t, "-f mirror-maker.yaml")
	standby.waitInvoicesCommitted(t, 800)
	atPrimary.writeInvoices(t, 1000, 1400)
	atStandby.readInvoices(t, "billing.audit", 200, 1400)

	inPrimary.follow(t, `"stopped": true`)
	inStandby.follow(t, "delete job mirror-maker")
	atStandby.readInvoices(t, invoiceGroup, 1000, 1400)
	atStandby.writeInvoices(t, 1400, 1600)
	atStandby.readInvoices(t, invoiceGroup, 1400, 1600)
}

// startInvoiceCluster starts one combined node in its own namespace, with the topic and a user.
func startInvoiceCluster(t *testing.T) (*testCluster, binding) {
	t.Helper()
	c := start(t, oneNode("orders", newNamespace(t), 0))
	c.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
	return c, c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS)
}

func (c *testCluster) expireInvoices(t *testing.T) {
	t.Helper()
	cl, ends := c.dial(t), kadm.Offsets{}
	defer cl.Close()
	for partition, end := range endOffsets(t.Context(), t, cl, invoiceTopic) {
		ends.AddOffset(invoiceTopic, partition, end, -1)
	}
	deleted, err := kadm.NewClient(cl).DeleteRecords(t.Context(), ends)
	if err := errors.Join(err, deleted.Error()); err != nil {
		t.Fatal(err)
	}
}

// allowEgress exempts the Pods with a label from the namespace's default-deny policy.
func allowEgress(t *testing.T, namespace, label, value string) {
	t.Helper()
	policy := &networkingv1.NetworkPolicy{}
	policy.Name, policy.Namespace = value, namespace
	policy.Spec.PodSelector.MatchLabels = map[string]string{label: value}
	policy.Spec.Egress = []networkingv1.NetworkPolicyEgressRule{{}}
	if err := kube.Create(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
}

// waitInvoicesCommitted waits until the group's offsets add up to a sum.
func (c *testCluster) waitInvoicesCommitted(t *testing.T, want int64) {
	t.Helper()
	admin := kadm.NewClient(c.dial(t))
	waitFor(t, patienceOfStart, "the translated offsets", func(ctx context.Context) (string, bool) {
		offsets, err := admin.FetchOffsets(ctx, invoiceGroup)
		var sum int64
		offsets.Each(func(o kadm.OffsetResponse) { sum += o.At })
		return fmt.Sprintf("they add up to %d of %d (%v)", sum, want, err), sum == want
	})
}
