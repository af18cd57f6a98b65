//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const pulseTopic = "pulse"

// repository has what a team keeps outside Kubernetes, and the applications that outlive its clusters.
type repository struct {
	*testCluster
	backup *v1beta1.KafkaBackup
	// file has the saved Secrets and all manifests.
	file    string
	books   *books
	billing binding
	// invoices is the number of the first invoice that the group has not read.
	invoices int
	pulse    *pulse
}

// commit adds a KafkaRestore to the running cluster, and saves everything in its namespace that a user has created.
func (r *repository) commit(t *testing.T) {
	r.createTopic(t, pulseTopic, v1beta1.KafkaTopicSpec{Partitions: 1})
	r.pulse = startPulse(t, r.testCluster)
	lives := r.lives(t)
	r.waitRestore(t, r.standingRestore(t), v1beta1.RestoreSkipped)
	r.requireSameLives(t, lives)
	r.file = writeManifests(t, r.manifests(t))
}

// manifests returns the saved Secrets, and everything in the namespace that a user has created.
func (c *testCluster) manifests(t *testing.T) string {
	t.Helper()
	in := "--namespace=" + c.namespace
	return manifestsOf(t, "namespaces", "--field-selector=metadata.name="+c.namespace) +
		manifestsOf(t, in, "rolebindings") + manifestsOf(t, in, "networkpolicy/locked-down", "networkpolicy/"+s3Secret, "secret/"+s3Secret) +
		plugin(t, "export", "secrets", c.name, in) + "\n" +
		manifestsOf(t, in, "kafkaclusters,kafkatopics,kafkausers,kafkabackups,kafkarestores", "--selector=!"+v1beta1.LabelBackup)
}

func writeManifests(t *testing.T, text string) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "all.yaml")
	succeed(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

// manifestsOf returns what kubectl get finds, without anything that Kubernetes or Koperator has added.
func manifestsOf(t *testing.T, args ...string) (text string) {
	t.Helper()
	list := &unstructured.UnstructuredList{}
	succeed(t, list.UnmarshalJSON([]byte(mustKubectl(t, append([]string{"get", "-o=json"}, args...)...))))
	for _, item := range list.Items {
		delete(item.Object, "status")
		item.Object["metadata"] = map[string]any{"name": item.GetName(), "namespace": item.GetNamespace(), "labels": item.GetLabels()}
		manifest, err := yaml.Marshal(item.Object)
		succeed(t, err)
		text += "---\n" + string(manifest)
	}
	return text
}

// recoverNamespace deletes the namespace and its volumes under a running producer, and recovers with one kubectl apply.
func (r *repository) recoverNamespace(t *testing.T) {
	const unread = 120
	r.billing.writeInvoices(t, r.invoices, r.invoices+unread)
	backedUp := r.pulse.count()
	waitCheckpoint(t, r.backup)
	histories := len(r.backup.Status.EarlierHistories)
	mustKubectl(t, "delete", "namespace", r.namespace, "--wait=false")
	waitNamespaceGone(t, r.namespace)
	succeed(t, purgeVolumes(t.Context(), r.namespace))
	lastBefore := r.pulse.count()
	firstRead := r.billing.keepJoining(t)

	began := time.Now()
	mustKubectl(t, "apply", "--filename="+r.file)
	restore := &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace, Name: r.name}}
	r.waitRestore(t, restore, v1beta1.RestoreSucceeded)
	logSpeed(t, "from kubectl apply to a restored cluster: %s", seconds(time.Since(began)))
	t.Log("\n" + restore.Status.Plan.Description)
	if !strings.Contains(restore.Status.Plan.Description, "the same CA") {
		t.Error("the plan does not recognize the CA")
	}

	if got := firstRead(); got < r.invoices || got >= r.invoices+invoicePartitions {
		t.Errorf("the retrying consumer began with invoice %d, want %d", got, r.invoices)
	}
	r.billing.readInvoices(t, invoiceGroup, r.invoices, r.invoices+unread)
	r.invoices += unread
	r.pulse.requireContinued(t, r.testCluster, backedUp, lastBefore)
	r.ledger.verify(t, r.testCluster)
	r.books.continueIn(t, r.testCluster)
	r.waitMessage(t, patience, "--release-retention")
	waitBackup(t, r.backup, v1beta1.ConditionReady, "earlierHistories")
	if got := r.backup.Status.EarlierHistories; len(got) != histories+1 {
		t.Errorf("the earlier histories are %+v", got)
	}
}

func waitNamespaceGone(t *testing.T, name string) {
	t.Helper()
	waitFor(t, 2*patience, "namespace "+name+" to be gone", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKey{Name: name}, &corev1.Namespace{})
		return fmt.Sprint("it exists, or: ", err), apierrors.IsNotFound(err)
	})
}

// keepJoining restarts a consumer after each error, until it gets a record. The result waits for that record's number. It commits nothing.
func (b binding) keepJoining(t *testing.T) func() int {
	first := make(chan int, 1)
	go func() {
		for t.Context().Err() == nil {
			cl := b.client(t, kgo.ConsumerGroup(invoiceGroup), kgo.ConsumeTopics(invoiceTopic), kgo.DisableAutoCommit())
			ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
			records := cl.PollFetches(ctx).Records()
			cancel()
			cl.Close()
			if len(records) > 0 {
				number, _ := strconv.Atoi(string(records[0].Value))
				first <- number
				return
			}
			time.Sleep(500 * time.Millisecond)
		}
	}()
	return func() int {
		waitFor(t, patience, "the retrying consumer", func(context.Context) (string, bool) { return "no record", len(first) > 0 })
		return <-first
	}
}

// pulse is a producer that restarts after each error, always with the password that it began with.
type pulse struct {
	mu    sync.Mutex
	acked []*kgo.Record
}

func startPulse(t *testing.T, c *testCluster) *pulse {
	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: pulseTopic}, Spec: v1beta1.KafkaUserSpec{
		ClusterRef:     v1beta1.NamespacedClusterReference{Name: c.name},
		Authentication: &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationSCRAM},
		Produce:        []v1beta1.TopicPattern{pulseTopic},
	}}
	createAll(t, user)
	waitUser(t, user)
	credentials, err := bindingOf(t.Context(), user)
	succeed(t, err)
	p := &pulse{}
	go func() {
		for t.Context().Err() == nil {
			p.produce(t.Context(), credentials.client(t, kgo.DisableIdempotentWrite()))
			time.Sleep(300 * time.Millisecond)
		}
	}()
	p.waitFor(t, 1)
	return p
}

func (p *pulse) produce(ctx context.Context, cl *kgo.Client) {
	defer cl.Close()
	for {
		attempt, cancel := context.WithTimeout(ctx, 3*time.Second)
		record, err := cl.ProduceSync(attempt, &kgo.Record{Topic: pulseTopic, Value: fmt.Append(nil, time.Now().UnixNano())}).First()
		cancel()
		if err != nil {
			return
		}
		p.mu.Lock()
		p.acked = append(p.acked, record)
		p.mu.Unlock()
		time.Sleep(100 * time.Millisecond)
	}
}

func (p *pulse) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.acked)
}

func (p *pulse) waitFor(t *testing.T, count int) {
	t.Helper()
	waitFor(t, patience, "the retrying producer", func(context.Context) (string, bool) { return fmt.Sprint(p.count(), " records"), p.count() >= count })
}

// requireContinued forgets the records between the last checkpoint and the disaster. All others must be at their offsets.
func (p *pulse) requireContinued(t *testing.T, c *testCluster, backedUp, lastBefore int) {
	t.Helper()
	p.waitFor(t, lastBefore+10)
	p.mu.Lock()
	p.acked = slices.Delete(p.acked, backedUp, lastBefore)
	acked := slices.Clone(p.acked)
	p.mu.Unlock()
	values := map[int64]string{}
	for _, r := range c.readCommitted(t, pulseTopic) {
		values[r.Offset] = string(r.Value)
	}
	for i, r := range acked {
		if values[r.Offset] != string(r.Value) {
			t.Fatalf("record %d is not at its offset %d. %d were backed up", i, r.Offset, backedUp)
		}
	}
	t.Logf("%d backed-up and %d new records of the retrying producer are at their offsets", backedUp, len(acked)-backedUp)
}
