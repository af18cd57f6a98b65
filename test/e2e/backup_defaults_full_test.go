//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
)

const (
	defaultsRecords = 500
	// defaultsPVC and defaultsDir are where backUpToVolume puts the backup of the cluster orders.
	defaultsPVC = "backups"
	defaultsDir = "kafka/orders/"
)

// TestBackupByDefault has a KafkaBackup without verification, and no KafkaRestore in Git. It corrupts the backup, and then starts two
// new clusters beside it. One node runs at a time.
func TestBackupByDefault(t *testing.T) {
	t.Parallel()
	needMachines(t)
	kc := oneNode("orders", newNamespace(t), 0)
	c := &testCluster{name: kc.Name, namespace: kc.Namespace}
	backup := c.backUpToVolume(t) // an empty destination must not keep the cluster from becoming ready
	start(t, kc)
	c.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
	c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS).writeInvoices(t, 0, defaultsRecords)
	waitIntactness(t, backup, metav1.ConditionTrue, "the last verification ended")

	c.restoreFindsDamage(t, backup)
	c.newFileIsCorrupted(t, backup)

	mustKubectl(t, "delete", "kafkabackup", backup.Name, "--namespace="+c.namespace, "--cascade=foreground")
	c.retire(t)
	c.restoredAsAdvised(t, backup.Spec.Destination)
	c.startsEmptyAsAdvised(t, backup.Spec.Destination)
}

func waitIntactness(t *testing.T, backup *v1beta1.KafkaBackup, status metav1.ConditionStatus, text string) {
	t.Helper()
	waitFor(t, patience, fmt.Sprintf("Intact to be %s, and to say %q", status, text), func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(backup), backup); err != nil {
			return err.Error(), false
		}
		intact := backupCondition(backup, v1beta1.ConditionIntact)
		return string(intact.Status) + ": " + intact.Message, intact.Status == status && strings.Contains(intact.Message, text)
	})
}

// writeMarked creates a topic whose records can be found in the backup's files.
func (c *testCluster) writeMarked(t *testing.T, topic string) {
	t.Helper()
	c.createTopic(t, topic, v1beta1.KafkaTopicSpec{Partitions: 1})
	cl := c.strictProducer(t, kgo.ProducerBatchCompression(kgo.NoCompression()))
	defer cl.Close()
	var records []*kgo.Record
	for range defaultsRecords {
		records = append(records, &kgo.Record{Topic: topic, Value: []byte("marker-of-" + topic)})
	}
	mustProduce(t, cl, records...)
}

// overwriteMarked overwrites eight bytes of such a record, as soon as it is copied.
func (c *testCluster) overwriteMarked(t *testing.T, topic string) {
	t.Helper()
	c.onVolume(t, defaultsPVC, fmt.Sprintf(`for try in $(seq 60); do
  found=$(grep -HabFo marker-of-%s %sdata/* | head -n 1)
  [ -z "$found" ] || break
  sleep 1
done
printf XXXXXXXX | dd of="${found%%%%:*}" bs=1 seek="$(echo "$found" | cut -d: -f2)" conv=notrunc`, topic, defaultsDir), "")
}

// requireHealed restores a topic from the first checkpoint that has its new copy.
func (c *testCluster) requireHealed(t *testing.T, backup *v1beta1.KafkaBackup, topic string) {
	t.Helper()
	waitIntactness(t, backup, metav1.ConditionFalse, topic+"-0 (offsets 0 to ")
	waitCheckpoint(t, backup)
	c.restore(t, "--backup="+backup.Name, "--topic="+topic, "--into="+topic+"-again")
	if got := len(c.readCommitted(t, topic+"-again")); got != defaultsRecords {
		t.Errorf("%d records of %s are restored, want %d", got, topic, defaultsRecords)
	}
}

// restoreFindsDamage corrupts a file after the worker has read it, so that only the restore can notice.
func (c *testCluster) restoreFindsDamage(t *testing.T, backup *v1beta1.KafkaBackup) {
	const topic = "older"
	c.writeMarked(t, topic)
	at := waitCheckpoint(t, backup)
	time.Sleep(time.Until(at.Add(6 * checkpointEvery))) // a new file is read within six intervals
	c.overwriteMarked(t, topic)
	waitIntactness(t, backup, metav1.ConditionTrue, "")

	r := &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: topic}, Spec: v1beta1.KafkaRestoreSpec{
		ClusterRef: v1beta1.ClusterReference{Name: c.name}, From: v1beta1.RestoreSource{BackupName: backup.Name}, Topic: topic, Into: "probe",
	}}
	createAll(t, r)
	waitIntactness(t, backup, metav1.ConditionFalse, "is corrupted")
	mustKubectl(t, "delete", "kafkarestore", r.Name, "--namespace="+c.namespace)
	c.requireHealed(t, backup, topic)
}

func (c *testCluster) newFileIsCorrupted(t *testing.T, backup *v1beta1.KafkaBackup) {
	const topic = "newer"
	c.writeMarked(t, topic)
	c.overwriteMarked(t, topic)
	c.requireHealed(t, backup, topic)
}

// retire frees the name of the cluster's user, and its worker node.
func (c *testCluster) retire(t *testing.T) {
	t.Helper()
	mustKubectl(t, "delete", "kafkauser", "billing", "--namespace="+c.namespace, "--cascade=foreground")
	c.stopAll(t)
}

// startHeld applies a cluster, its user and its KafkaBackup, in that order. It returns MESSAGE once the user is refused.
func startHeld(t *testing.T, kc *v1beta1.KafkaCluster, destination v1beta1.BackupDestination) (_ *testCluster, message string) {
	t.Helper()
	c := create(t, kc)
	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "billing"}, Spec: v1beta1.KafkaUserSpec{
		ClusterRef: v1beta1.NamespacedClusterReference{Name: c.name},
		Produce:    []v1beta1.TopicPattern{invoiceTopic},
		Consume:    []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{invoiceTopic}, Group: "billing.*"}},
	}}
	createAll(t, user)
	c.backUp(t, 1, destination)
	const held = "has the records of an earlier cluster"
	c.waitMessage(t, patienceOfStart, held)
	waitFor(t, patience, "the user to be refused", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(user), user)
		ready := meta.FindStatusCondition(user.Status.Conditions, v1beta1.ConditionReady)
		return fmt.Sprint(ready, err), ready != nil && ready.Status == metav1.ConditionFalse && strings.Contains(ready.Message, held)
	})
	return c, c.waitMessage(t, patience, held)
}

func (c *testCluster) runAdvice(t *testing.T, message, pattern string) {
	t.Helper()
	if out, err := run(t.Context(), "sh", "-ec", extract(t, message, pattern)); err != nil {
		t.Fatalf("following %q: %v\n%s", message, err, out)
	}
}

// restoredAsAdvised also has a backup that had stalled: its last upload is ten minutes after its last checkpoint.
func (c *testCluster) restoredAsAdvised(t *testing.T, destination v1beta1.BackupDestination) {
	late := format.ObjectKey(time.Now().Add(10*time.Minute), 0)
	c.onVolume(t, defaultsPVC, fmt.Sprintf(`cd %s; cp -p "$(ls data/* | tail -n 1)" %s`, defaultsDir, late), "")
	next, message := startHeld(t, oneNode("restored", c.namespace, 1), destination)
	next.runAdvice(t, message, `To restore it, run: (.*) ; or`)

	p := &protected{testCluster: next, standby: &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: next.name}}}
	plan := p.advised(t, "CheckpointTooOld", `before the backup stalled.* set spec\.approvedPlan to (\w+)`)
	p.edit(t, func(spec *v1beta1.KafkaRestoreSpec) { spec.ApprovedPlan = plan })
	next.waitRestore(t, p.standby, v1beta1.RestoreSucceeded)
	next.waitReady(t, patience)
	invoiceCredentials(t, c.namespace).readInvoices(t, invoiceGroup, 0, defaultsRecords)
	next.retire(t)
}

func (c *testCluster) startsEmptyAsAdvised(t *testing.T, destination v1beta1.BackupDestination) {
	next, message := startHeld(t, oneNode("empty", c.namespace, 2), destination)
	next.runAdvice(t, message, `without those records, run: (.*)`)
	next.waitReady(t, patience)
	createTopic(t, next.dial(t), invoiceTopic, slices.Repeat([][]int32{{2}}, invoicePartitions)...)
	billing := invoiceCredentials(t, c.namespace)
	billing.writeInvoices(t, 0, invoicePartitions)
	billing.readInvoices(t, invoiceGroup, 0, invoicePartitions)
}
