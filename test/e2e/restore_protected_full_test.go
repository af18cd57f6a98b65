//go:build e2e && full

package e2e

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
)

const (
	// Both topics have one replica. entryTopic begins with 1,000 records.
	entryTopic, auditTopic = "entries", "audit"
	entryPartitions        = 2

	timePattern = `(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z)`
	timeAdvice  = `set spec\.time \(--time\) to ` + timePattern
)

// protected is a cluster with a backup in S3, whose manifests are in Git.
type protected struct {
	*testCluster
	s3      *s3Server
	prefix  string
	backup  *v1beta1.KafkaBackup
	standby *v1beta1.KafkaRestore
	books   *books
	// pulse has what the Java producer saw acknowledged, and refusals counts its authorization errors.
	pulse       *pulse
	refusals    atomic.Int64
	credentials binding
	// The first backedUp records of pulse must return. The others up to beforeDisaster may be lost.
	backedUp, beforeDisaster int
}

// protect starts a cluster with empty topics and a backup. It has no KafkaRestore yet.
func protect(t *testing.T, s3 *s3Server, kc *v1beta1.KafkaCluster) *protected {
	t.Helper()
	p := &protected{testCluster: start(t, kc), s3: s3, prefix: "kafka/" + rand.String(8), pulse: &pulse{}}
	p.books = &books{committed: map[string][]*kgo.Record{}}
	last := slices.Max(kc.Spec.NodeGroups[0].IDs)
	createTopic(t, p.dial(t), entryTopic, slices.Repeat([][]int32{{last}}, entryPartitions)...)
	p.createTopic(t, entryTopic, v1beta1.KafkaTopicSpec{Partitions: entryPartitions, ReplicationFactor: 1})
	p.createTopic(t, auditTopic, v1beta1.KafkaTopicSpec{Partitions: 1, ReplicationFactor: 1})
	p.createTopic(t, pulseTopic, v1beta1.KafkaTopicSpec{Partitions: 1})

	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: pulseTopic}, Spec: v1beta1.KafkaUserSpec{
		ClusterRef: v1beta1.NamespacedClusterReference{Name: p.name}, Produce: []v1beta1.TopicPattern{pulseTopic},
	}}
	createAll(t, user)
	s3.admit(t, p.namespace, s3.secretKey)
	p.backup = p.backUp(t, 1, s3.destination(v1beta1.BackupPath(p.prefix)))
	waitUser(t, user)
	var err error
	p.credentials, err = bindingOf(t.Context(), user)
	succeed(t, err)
	return p
}

// write adds records to a topic, and to those that a restore must bring back.
func (p *protected) write(t *testing.T, topic string, count int) {
	t.Helper()
	cl, partitions := p.strictProducer(t), len(p.logBounds(t, topic))
	defer cl.Close()
	p.books.committed[topic] = append(p.books.committed[topic], p.books.write(t, cl, topic, partitions, count/partitions)...)
}

// checkpoint waits until the backup has everything that was written so far.
func (p *protected) checkpoint(t *testing.T) time.Time {
	t.Helper()
	p.backedUp = p.pulse.count()
	return waitCheckpoint(t, p.backup)
}

// startProducer runs Kafka's own producer until the test ends. It is idempotent, never gives up, and keeps its first credentials.
func (p *protected) startProducer(t *testing.T) (stop func()) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "client.properties")
	succeed(t, os.WriteFile(file, slices.Concat(p.credentials["client.properties"], []byte("\nretries=2147483647\n")), 0o600))
	producer := startTool(t, "VerifiableProducer", p.sawProducer, "--bootstrap-server", string(p.credentials["bootstrapServers"]),
		"--command-config", file, "--topic", pulseTopic, "--throughput", "5")
	return func() {
		_ = producer.cmd.Process.Kill()
		<-producer.ended
	}
}

// keepProducing returns once the Java producer has written a record.
func (p *protected) keepProducing(t *testing.T) (stop func()) {
	t.Helper()
	next := p.pulse.count() + 1
	stop = p.startProducer(t)
	p.pulse.waitFor(t, next)
	return stop
}

func (p *protected) sawProducer(line []byte) {
	var event struct {
		Name, Value, Exception string
		Offset                 int64
	}
	if err := json.Unmarshal(line, &event); err != nil {
		return
	}
	if strings.HasSuffix(event.Exception, "AuthorizationException") {
		p.refusals.Add(1)
	}
	if event.Name != "producer_send_success" {
		return
	}
	p.pulse.mu.Lock()
	defer p.pulse.mu.Unlock()
	p.pulse.acked = append(p.pulse.acked, &kgo.Record{Offset: event.Offset, Value: []byte(event.Value)})
}

// loseNamespace deletes the namespace and its volumes, and returns the file that brings it back.
func (p *protected) loseNamespace(t *testing.T) (file string) {
	t.Helper()
	file = writeManifests(t, p.manifests(t))
	mustKubectl(t, "delete", "namespace", p.namespace, "--wait=false")
	mustKubectl(t, "delete", "pods", "--all", "--namespace="+p.namespace, "--grace-period=1", "--wait=false")
	waitNamespaceGone(t, p.namespace)
	succeed(t, purgeVolumes(t.Context(), p.namespace))
	p.beforeDisaster = p.pulse.count()
	return file
}

func apply(t *testing.T, file string) {
	t.Helper()
	mustKubectl(t, "apply", "--filename="+file)
}

// waitStandby waits until a condition of the KafkaRestore's current spec is as wanted.
func (p *protected) waitStandby(t *testing.T, kind, what string, is func(metav1.Condition) bool) (condition metav1.Condition) {
	t.Helper()
	waitFor(t, patience, fmt.Sprintf("the restore's %s condition to be %s", kind, what), func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(p.standby), p.standby); err != nil {
			return err.Error(), false
		}
		condition = restoreCondition(p.standby, kind)
		seen := fmt.Sprintf("%s, %s, %s: %s", p.standby.Status.Phase, condition.Status, condition.Reason, condition.Message)
		return seen, condition.ObservedGeneration == p.standby.Generation && is(condition)
	})
	t.Logf("%s is %s, %s: %s\n%s", kind, condition.Status, condition.Reason, condition.Message,
		mustKubectl(t, "get", "kafkarestores", "--namespace="+p.namespace))
	return condition
}

// waitAdvice returns the Ready condition of a restore that needs help, and fails if the restore ends instead.
func (p *protected) waitAdvice(t *testing.T) metav1.Condition {
	t.Helper()
	ready := p.waitStandby(t, v1beta1.ConditionReady, "False", func(ready metav1.Condition) bool {
		// Nobody can act on these while the cluster starts.
		isPassing := slices.Contains([]string{"ClusterNotFound", "ClusterNotReady", "BackupNotFound", "Error"}, ready.Reason)
		return p.standby.Status.Phase.IsFinal() || ready.Status == metav1.ConditionFalse && !isPassing
	})
	if ready.Status != metav1.ConditionFalse {
		t.Fatalf("the restore is %s, and has not asked for help", p.standby.Status.Phase)
	}
	return ready
}

// advised waits until the restore needs help for a reason, and returns what the pattern's group matches in its message.
func (p *protected) advised(t *testing.T, reason, pattern string) string {
	t.Helper()
	ready := p.waitAdvice(t)
	if ready.Reason != reason {
		t.Fatalf("the reason is %s, want %s", ready.Reason, reason)
	}
	return extract(t, ready.Message, pattern)
}

// extract returns the first match of a pattern's group.
func extract(t *testing.T, text, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		t.Fatalf("%s is missing from: %s", pattern, text)
	}
	return match[1]
}

func (p *protected) edit(t *testing.T, change func(*v1beta1.KafkaRestoreSpec)) {
	t.Helper()
	modify(t, p.standby, func() { change(&p.standby.Spec) })
}

// requireDenied fails if the new cluster has accepted a record of the producer.
func (p *protected) requireDenied(t *testing.T) {
	t.Helper()
	if accepted := p.pulse.count() - p.beforeDisaster; accepted > 0 {
		t.Fatalf("the cluster has accepted %d records before it is restored", accepted)
	}
}

// waitRefused is requireDenied for a cluster that runs, so the producer must reach it first.
func (p *protected) waitRefused(t *testing.T) {
	t.Helper()
	before := p.refusals.Load()
	waitFor(t, patience, "Kafka to refuse the producer", func(context.Context) (string, bool) {
		p.requireDenied(t)
		return "no authorization error", p.refusals.Load() > before
	})
}

func (p *protected) waitRestored(t *testing.T) {
	t.Helper()
	p.waitRestore(t, p.standby, v1beta1.RestoreSucceeded)
	t.Log("\n" + p.standby.Status.Plan.Description)
}

// requireBooks fails unless a cluster has exactly the records in the books, and each partition ends after its last one.
func (p *protected) requireBooks(t *testing.T, c *testCluster) {
	t.Helper()
	for _, topic := range []string{entryTopic, auditTopic} {
		waitInSync(t, c.dial(t, javaTimeouts...), topic)
		want, ends := p.books.committed[topic], map[int32]int64{}
		for _, r := range want {
			ends[r.Partition] = r.Offset + 1
		}
		for partition, bounds := range c.logBounds(t, topic) {
			if bounds != (offsetRange{0, ends[partition]}) {
				t.Errorf("%s-%d has the offsets %v, want 0 to %d", topic, partition, bounds, ends[partition])
			}
		}
		if len(want) > 0 {
			requireSameRecords(t, topic, c.readCommitted(t, topic), want)
		}
	}
}

// requireRecovered also waits until the Java producer continues behind its restored records.
func (p *protected) requireRecovered(t *testing.T) {
	t.Helper()
	p.requireBooks(t, p.testCluster)
	p.pulse.requireContinued(t, p.testCluster, p.backedUp, p.beforeDisaster)
}

// resetStandby takes the edits of one restore out of Git, and waits until the backup has continued.
func (p *protected) resetStandby(t *testing.T) {
	t.Helper()
	p.edit(t, func(spec *v1beta1.KafkaRestoreSpec) {
		*spec = v1beta1.KafkaRestoreSpec{ClusterRef: spec.ClusterRef, From: spec.From}
	})
	waitBackup(t, p.backup, v1beta1.ConditionReady, "earlierHistories")
	if since := p.backup.Status.UnprotectedSince; since != nil {
		t.Errorf("the backup is ready, but unprotected since %s", since)
	}
}

// freezeWorker keeps the backup from writing, without a change of its spec.
func (p *protected) freezeWorker(t *testing.T) (thaw func()) {
	t.Helper()
	// A new worker writes to the destination before the kubelet reports its container.
	waitFor(t, patience, "the worker's status", func(context.Context) (string, bool) { return "it is not ready", podIsReady(workerPod(t, p.backup, 0)) })
	return freezeProcess(t, workerPod(t, p.backup, 0), task.Container, "")
}

// files returns the keys in a directory of all histories, newest first.
func (p *protected) files(t *testing.T, dir string) []string {
	t.Helper()
	keys := slices.DeleteFunc(sorted(p.s3.objects(t, p.prefix)), func(key string) bool { return !strings.Contains(key, "/"+dir) })
	slices.SortFunc(keys, func(a, b string) int { return strings.Compare(path.Base(b), path.Base(a)) })
	return keys
}

// lastChunk finds the last records of a topic that were uploaded.
func (p *protected) lastChunk(t *testing.T, topic string) (key string, _ format.Chunk) {
	t.Helper()
	topics, err := kadm.NewClient(p.dial(t)).ListTopics(t.Context(), topic)
	succeed(t, err)
	uuid := topics[topic].ID
	id := base64.RawURLEncoding.EncodeToString(uuid[:])
	for _, key := range p.files(t, format.ObjectsDir) {
		object := p.s3.read(t, key)
		chunks, err := format.ReadHeader(object, int64(len(object)))
		succeed(t, err)
		if i := slices.IndexFunc(chunks, func(c format.Chunk) bool { return c.TopicID == id && c.Size > 0 }); i >= 0 {
			return key, chunks[i]
		}
	}
	t.Fatalf("no object has records of %s", topic)
	return "", format.Chunk{}
}

// corrupt flips one bit in the last records of a topic. Only a reader of those records can notice it.
func (p *protected) corrupt(t *testing.T, topic string) {
	t.Helper()
	key, chunk := p.lastChunk(t, topic)
	object := p.s3.read(t, key)
	object[chunk.Position+chunk.Size-20] ^= 1
	p.s3.write(t, key, object)
	t.Logf("corrupted the offsets %d to %d of %s-%d in %s", chunk.From, chunk.To, topic, chunk.Partition, key)
}

func (s *s3Server) read(t *testing.T, key string) []byte {
	t.Helper()
	object, err := s.client.GetObject(t.Context(), s3Bucket, key, minio.GetObjectOptions{})
	succeed(t, err)
	defer object.Close()
	content, err := io.ReadAll(object)
	succeed(t, err)
	return content
}

func (s *s3Server) write(t *testing.T, key string, content []byte) {
	t.Helper()
	_, err := s.client.PutObject(t.Context(), s3Bucket, key, bytes.NewReader(content), int64(len(content)), minio.PutObjectOptions{})
	succeed(t, err)
}

func (s *s3Server) remove(t *testing.T, keys ...string) {
	t.Helper()
	for _, key := range keys {
		succeed(t, s.client.RemoveObject(t.Context(), s3Bucket, key, minio.RemoveObjectOptions{}))
	}
}
