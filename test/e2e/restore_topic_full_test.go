//go:build e2e && full

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestDeletedTopic follows "I deleted a topic an hour ago" in docs/restore.md, after a producer has written to the recreated topic.
func TestDeletedTopic(t *testing.T) {
	t.Parallel()
	needMachines(t)
	const read, deleted, written = 40, 100, 120
	kc := oneNode("orders", newNamespace(t), 0)
	withTransactions(&kc.Spec, 1)
	c := start(t, kc)
	c.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
	billing := c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS)
	backup := c.backUpToVolume(t)

	billing.writeInvoices(t, 0, read)
	billing.readInvoices(t, invoiceGroup, 0, read)
	billing.writeInvoices(t, read, deleted)
	beforeDeletion := waitCheckpoint(t, backup).UTC()
	c.deleteManagedTopic(t, invoiceTopic)
	billing.writeInvoices(t, deleted, written)
	afterLastWrite := waitCheckpoint(t, backup).UTC().Format(time.RFC3339)

	tooLate, err := run(t.Context(), c.restoreCommand("--backup="+backup.Name, "--topic="+invoiceTopic, "--into=probe", "--time="+afterLastWrite, "--dry-run")...)
	if err != nil || !strings.Contains(tooLate, "was recreated after") {
		t.Errorf("the plan does not warn of the recreated topic: %v\n%s", err, tooLate)
	}

	ours := strings.NewReplacer(
		"--topic invoices", "--topic "+invoiceTopic,
		"2027-03-01T14:09:00Z", beforeDeletion.Format(time.RFC3339),
		"2027-03-01T15:10:00Z", afterLastWrite,
		"kubectl koperator", "echo y | kubectl koperator",
	)
	allowEgress(t, c.namespace, v1beta1.LabelManagedBy, "kubectl-koperator")
	page := manualPage{"restore.md", t.TempDir(), c.namespace}
	for _, step := range []string{"--into invoices-recent", "--delete", "14:09:00Z", "--release-retention"} {
		page.run(t, ours.Replace(page.block(t, step)))
	}
	billing.readInvoices(t, invoiceGroup, read, deleted)
	for topic, want := range map[string]int{invoiceTopic: deleted, "invoices-recent": written - deleted} {
		if got := len(c.readCommitted(t, topic)); got != want {
			t.Errorf("%s has %d records, want %d", topic, got, want)
		}
	}
}

// deleteManagedTopic deletes a topic in Kafka, and waits until its KafkaTopic has recreated it.
func (c *testCluster) deleteManagedTopic(t *testing.T, topic string) {
	t.Helper()
	admin := kadm.NewClient(c.dial(t))
	gone, err := admin.DeleteTopic(t.Context(), topic)
	succeed(t, err)
	waitFor(t, patience, topic+" to be recreated", func(ctx context.Context) (string, bool) {
		topics, err := admin.ListTopics(ctx)
		if err != nil {
			return err.Error(), false
		}
		return "it is missing, or has its old ID", topics.Has(topic) && topics[topic].ID != gone.ID
	})
}
