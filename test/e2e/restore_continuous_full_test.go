//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
)

const (
	firstPrefix = "kafka/first"
	// The group has read the first invoicesRead of invoicesWritten at the checkpoint.
	invoicesRead, invoicesWritten = 600, 1000
	// hotRetention is the retention.ms of the hot topics. Only declaredTopic has a KafkaTopic in the restored cluster.
	hotRetention                   = "30000"
	declaredTopic, undeclaredTopic = "busy-clicks", "busy-views"
)

// disaster is what outlives the first cluster: its backup, and what the checks need to know.
type disaster struct {
	s3        *s3Server
	namespace string
	books     *books
	ledger    *ledger
	streams   []*stream
	// at is the --time of the restores, just before a topic was deleted.
	at string
	// before and after are the offsets of the streams' topics, read on both sides of that checkpoint.
	before, after map[string]map[int32]offsetRange
}

// TestContinuousBackup backs up a busy cluster to S3, and restores a lost topic. It then loses the namespace twice, and recovers by
// applying the same files. Last, the plugin restores an early checkpoint into a smaller cluster.
func TestContinuousBackup(t *testing.T) {
	needLocalCluster(t)
	d := &disaster{s3: startS3(t)}
	if t.Run("Original", d.original) {
		t.Run("Restored", d.restored)
	}
}

// original ends with the deletion of its namespace, which newNamespace has arranged.
func (d *disaster) original(t *testing.T) {
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
		withTransactions(spec, 3)
		spec.Config["log.cleaner.backoff.ms"] = "1000"
		spec.Listeners = append(spec.Listeners, scramListener())
		spec.PodTemplate = withGracePeriod(time.Minute) // a broker without controllers would take five minutes to stop
	})
	d.namespace, d.ledger, d.streams, d.books = b.namespace, b.ledger, b.clients.streams, keepBooks(t, b.testCluster, 3)
	b.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
	billing := b.invoiceUser(t, b.namespace, v1beta1.AuthenticationTLS)
	billing.writeInvoices(t, 0, invoicesRead)
	billing.readInvoices(t, invoiceGroup, 0, invoicesRead)
	billing.writeInvoices(t, invoicesRead, invoicesWritten)

	lives, secret := b.lives(t), d.s3.admit(t, b.namespace, "wrong")
	backup := b.backUp(t, 2, d.s3.destination(firstPrefix))
	b.inOrder("Backup",
		story{"CredentialsAreCorrected", func(t *testing.T) {
			waitBackup(t, backup, task.ReasonDestination, "S3 rejects the credentials")
			modify(t, secret, func() { secret.Data["AWS_SECRET_ACCESS_KEY"] = []byte(d.s3.secretKey) })
			// The kubelet refreshes a mounted Secret when its Pod changes, and otherwise after a minute or more.
			mustKubectl(t, "annotate", "pods", "--namespace="+b.namespace, "--selector="+v1beta1.LabelBackup, "example.com/refresh=now")
			waitBackup(t, backup, v1beta1.ConditionReady, "")
			b.waitReady(t, patience)
			b.requireSameLives(t, lives)
		}},
		story{"BrokersRestart", func(t *testing.T) {
			killWorker(t, backup, 1)
			b.roll(t)
		}},
		story{"TopicIsDeleted", func(t *testing.T) {
			open := d.books.leaveOpen(t, b.testCluster)
			killWorker(t, backup, 0)
			d.before = d.streamOffsets(t, b.testCluster)
			d.at = "--time=" + waitCheckpoint(t, backup).UTC().Format(time.RFC3339)
			d.after = d.streamOffsets(t, b.testCluster)

			// Later checkpoints have all this, and no restore may.
			succeed(t, open.EndTransaction(t.Context(), kgo.TryCommit))
			billing.writeInvoices(t, invoicesWritten, invoicesWritten+100)
			billing.readInvoices(t, invoiceGroup, invoicesRead, invoicesWritten+100)
			deleteTopic(t, b.kafka, paymentTopic)
			waitCheckpoint(t, backup)
			requireUsable(t, backup)
		}},
		story{"TopicIsRestored", func(t *testing.T) { d.restoreTopic(t, b.testCluster, backup) }},
	).tell(t)
	if !t.Failed() {
		d.recoverFromGit(t, b, &repository{testCluster: b.testCluster, backup: backup, billing: billing, invoices: invoicesWritten + 100})
	}
}

func (d *disaster) recoverFromGit(t *testing.T, b *busy, r *repository) {
	// The restored topic has new offsets, and no group.
	r.books = &books{committed: maps.Clone(d.books.committed), written: d.books.written}
	r.books.committed[paymentTopic] = b.readCommitted(t, paymentTopic)
	r.books.committed[trimmedTopic] = slices.Clone(d.books.committed[trimmedTopic])
	commitAuditor(t, kadm.NewClient(b.dial(t)))
	r.commit(t)
	b.clients.leave(t)
	for _, s := range d.streams {
		s.leaveGroup() // its consumer is a super user, which no restore keeps out
	}
	ends := d.streamOffsets(t, b.testCluster)
	var first map[string]string
	for _, name := range []string{"NamespaceIsDeleted", "NamespaceIsDeletedAgain"} {
		first = d.s3.objects(t, firstPrefix+"/data")
		hasPassed := t.Run(name, r.recoverNamespace)
		if !hasPassed {
			return
		}
		for _, s := range d.streams {
			bounds := s.requireAcknowledged(t, b.testCluster)
			if !maps.EqualFunc(bounds, ends[s.topic], func(a, b offsetRange) bool { return a.end == b.end }) {
				t.Errorf("%s has the offsets %v, and had %v", s.topic, bounds, ends[s.topic])
			}
		}
	}
	if now := d.s3.objects(t, firstPrefix+"/data"); len(first) == 0 || !maps.Equal(now, first) {
		t.Errorf("the first history has changed: it had %d objects, and has %d", len(first), len(now))
	}
}

func workerPod(t *testing.T, backup *v1beta1.KafkaBackup, index int) *corev1.Pod {
	t.Helper()
	list := &corev1.PodList{}
	succeed(t, kube.List(t.Context(), list, client.InNamespace(backup.Namespace), client.MatchingLabels{"kafka.koperator.dev/backup-worker": strconv.Itoa(index)}))
	if len(list.Items) != 1 || len(list.Items[0].Status.ContainerStatuses) != 1 {
		t.Fatalf("worker %d does not have one running Pod: %v", index, namesOf(list))
	}
	return &list.Items[0]
}

// killWorker kills a worker's process, and waits until it runs again.
func killWorker(t *testing.T, backup *v1beta1.KafkaBackup, index int) {
	t.Helper()
	pod := workerPod(t, backup, index)
	if restarts := pod.Status.ContainerStatuses[0].RestartCount; restarts > 0 {
		t.Fatalf("%s has crashed %d times by itself", pod.Name, restarts)
	}
	killProcess(t, pod, task.Container, "")
	waitFor(t, patience, pod.Name+" to run again", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil {
			return err.Error(), false
		}
		return describePod(pod), podIsReady(pod) && pod.Status.ContainerStatuses[0].RestartCount > 0
	})
}

// waitCheckpoint returns the time of a checkpoint that has everything written before the call, and nothing written after it.
func waitCheckpoint(t *testing.T, backup *v1beta1.KafkaBackup) (at time.Time) {
	t.Helper()
	// A checkpoint has the time at which it finished reading offsets, so the next one may have begun already.
	earliest := time.Now().Add(checkpointEvery + time.Second)
	waitFor(t, patience, "a new checkpoint", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(backup), backup); err != nil || backup.Status.RecoverableUntil == nil {
			return fmt.Sprintf("no window (%v)", err), false
		}
		ready := backupCondition(backup, v1beta1.ConditionReady)
		at = backup.Status.RecoverableUntil.Time
		// The status rounds the time up.
		return fmt.Sprintf("until %s, %s: %s", at, ready.Reason, ready.Message), ready.Reason == v1beta1.ConditionReady && at.After(earliest) && time.Now().After(at)
	})
	return at
}

func (d *disaster) streamOffsets(t *testing.T, c *testCluster) map[string]map[int32]offsetRange {
	t.Helper()
	offsets := map[string]map[int32]offsetRange{}
	for _, s := range d.streams {
		offsets[s.topic] = c.logBounds(t, s.topic)
	}
	return offsets
}

func (d *disaster) restoreTopic(t *testing.T, c *testCluster, backup *v1beta1.KafkaBackup) {
	lives := c.lives(t)
	logSpeed(t, "a restore of one topic: %s", seconds(c.restore(t, "--backup="+backup.Name, "--topic="+paymentTopic, d.at)))
	var want []*kgo.Record
	next := map[int32]int64{}
	for _, r := range d.books.committed[paymentTopic] {
		renumbered := *r
		renumbered.Offset = next[r.Partition]
		next[r.Partition]++
		want = append(want, &renumbered)
	}
	requireSameRecords(t, paymentTopic, c.readCommitted(t, paymentTopic), want)
	c.requireSameLives(t, lives)
}

func (d *disaster) restored(t *testing.T) {
	kc := twoBrokers("phoenix", newNamespace(t))
	kc.Spec.Config["log.retention.check.interval.ms"] = "5000"
	c := start(t, kc)
	d.s3.admit(t, c.namespace, d.s3.secretKey)
	// A GitOps tool applies topics and users together with the cluster.
	declared := c.createTopic(t, declaredTopic, v1beta1.KafkaTopicSpec{Partitions: hotPartitions, Config: v1beta1.Config{"retention.ms": hotRetention}})
	billing := c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS)
	waitNamespaceGone(t, d.namespace)

	var restoredAt time.Time
	c.inOrder("Restore",
		story{"RestoreIsInterrupted", func(t *testing.T) {
			c.requireRefusal(t, "outside the recoverable window", d.s3.flags(firstPrefix, "--time=2020-01-01T00:00:00Z"))
			d.restoreWithInterruptions(t, c)
			c.ledger, restoredAt = d.ledger, time.Now()
			c.requireRefusal(t, "the cluster has records", d.s3.flags(firstPrefix))
			d.books.requireRestored(t, c)
			d.requireStreams(t, c)
		}},
		story{"ClientsContinue", func(t *testing.T) {
			d.books.continueIn(t, c)
			billing.continueWithJava(t)
		}},
		story{"BrokerRestarts", func(t *testing.T) { d.restartBroker(t, c) }},
		story{"RetentionIsReleased", func(t *testing.T) {
			// Kafka first applies retention 30 seconds after its start.
			time.Sleep(time.Until(restoredAt.Add(40 * time.Second)))
			d.releaseRetention(t, c, declared)
		}},
		story{"CopyLeavesTheDestinationAlone", func(t *testing.T) {
			waitBackup(t, c.backUp(t, 1, d.s3.destination(firstPrefix)), task.ReasonTaken, "choose another prefix")
		}},
	).tell(t)
}

// requireRefusal fails unless a restore ends with an error that contains a text, and changes nothing in the KafkaCluster's spec.
func (c *testCluster) requireRefusal(t *testing.T, text string, flags []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	before := c.mustGet(t).Generation
	if out, err := run(ctx, c.restoreCommand(flags...)...); err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("the restore was not refused with %q: %v\n%s", text, err, out)
	}
	if c.mustGet(t).Generation != before {
		t.Error("the refused restore has changed the KafkaCluster")
	}
}

// restoreWithInterruptions kills the command and broker-manager while the volumes are written.
func (d *disaster) restoreWithInterruptions(t *testing.T, c *testCluster) {
	t.Helper()
	began, flags := time.Now(), d.s3.flags(firstPrefix, d.at)
	c.killRestore(t, flags, "a Pod that writes a broker's volume", func(ctx context.Context) bool {
		pod := &corev1.Pod{}
		err := kube.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: cluster.PodName(c.name, 10)}, pod)
		return err == nil && pod.Labels[v1beta1.LabelComponent] == task.Container
	})
	withoutManager(t, func() {
		if why := plugin(t, "why", c.name, "--namespace="+c.namespace); !strings.Contains(why, "clients are denied until a restore ends") {
			t.Errorf("why says:\n%s", why)
		}
	})
	c.restore(t, flags...)
	logSpeed(t, "a restore from S3 to two brokers, interrupted: %s", seconds(time.Since(began)))
}

// killRestore starts or resumes a restore, and kills the command when isDue reports true.
func (c *testCluster) killRestore(t *testing.T, flags []string, what string, isDue func(context.Context) bool) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "output"))
	succeed(t, err)
	defer log.Close()
	args := c.restoreCommand(flags...)
	command := exec.CommandContext(t.Context(), args[0], args[1:]...)
	command.Stdout, command.Stderr = log, log
	succeed(t, command.Start())
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	defer func() { t.Log(fileText(t, log.Name())) }()
	waitFor(t, 2*patience, what, func(ctx context.Context) (string, bool) {
		if len(ended) > 0 {
			t.Fatalf("the restore has ended while waiting for %s: %v", what, <-ended)
		}
		output := fileText(t, log.Name())
		return lastLines(output, 1), isDue(ctx)
	})
	succeed(t, command.Process.Kill())
	t.Logf("the restore has ended: %v", <-ended)
}

// requireStreams fails unless each partition of the busy topics ends at the checkpoint, and has every acknowledged record up to there.
func (d *disaster) requireStreams(t *testing.T, c *testCluster) {
	t.Helper()
	for _, s := range d.streams {
		bounds := s.requireAcknowledged(t, c)
		for partition, before := range d.before[s.topic] {
			got, after := bounds[partition], d.after[s.topic][partition]
			isBetween := before.start <= got.start && got.start <= after.start && before.end <= got.end && got.end <= after.end
			if !isBetween || got.start == got.end {
				t.Errorf("%s-%d has the offsets %v, and had %v before the checkpoint and %v after it", s.topic, partition, got, before, after)
			}
		}
	}
}

// requireAcknowledged returns the offsets of a stream's topic, between which every acknowledged record must be in its place.
func (s *stream) requireAcknowledged(t *testing.T, c *testCluster) map[int32]offsetRange {
	t.Helper()
	bounds, values := c.logBounds(t, s.topic), map[position]string{}
	for _, r := range c.readCommitted(t, s.topic) {
		values[position{r.Partition, r.Offset}] = string(r.Value)
	}
	var lost []position
	for number, at := range s.acked {
		if in := bounds[at.partition]; in.start <= at.offset && at.offset < in.end && values[at] != strconv.Itoa(number) {
			lost = append(lost, at)
		}
	}
	if len(lost) > 0 {
		t.Errorf("%d acknowledged records of %s are not at their offsets: %s", len(lost), s.topic, shorten(fmt.Sprint(lost)))
	}
	return bounds
}

// continueWithJava requires Kafka's own consumer to receive exactly the invoices that its group had not read at the checkpoint.
func (b binding) continueWithJava(t *testing.T) {
	t.Helper()
	// The group must also pass from restored records to new ones.
	const end = invoicesWritten + 10
	b.writeInvoices(t, invoicesWritten, end)
	file := filepath.Join(t.TempDir(), "client.properties")
	succeed(t, os.WriteFile(file, b["client.properties"], 0o600))
	a := &application{reader: &reader{found: map[int]bool{}}}
	consumer := startTool(t, "VerifiableConsumer", a.saw, "--bootstrap-server", string(b["bootstrapServers"]), "--command-config", file,
		"--topic", invoiceTopic, "--group-id", invoiceGroup, "--verbose", "--max-messages", strconv.Itoa(end-invoicesRead))
	select {
	case <-consumer.ended:
	case <-time.After(patience):
		t.Error("the consumer has not received enough records")
	}
	a.reader.mu.Lock()
	defer a.reader.mu.Unlock()
	if got := sorted(a.reader.found); len(got) != end-invoicesRead || got[0] != invoicesRead || got[len(got)-1] != end-1 {
		t.Errorf("the group received %d invoices, want those in [%d, %d): %s", len(got), invoicesRead, end, shorten(fmt.Sprint(got)))
	}
}

// restartBroker also moves leadership, so the checks read other replicas than before.
func (d *disaster) restartBroker(t *testing.T, c *testCluster) {
	lives := c.lives(t)
	succeed(t, kube.Delete(t.Context(), c.pod(t, 10)))
	waitFor(t, patience, "broker 10 to be back", func(context.Context) (string, bool) {
		pod := c.podList(t)[10]
		if pod == nil {
			return "no Pod", false
		}
		return describePod(pod), pod.UID != lives[10].pod && podIsReady(pod)
	})
	cl := c.dial(t, javaTimeouts...)
	topics, err := kadm.NewClient(cl).ListTopicsWithInternal(t.Context())
	succeed(t, err)
	for _, topic := range topics.Names() {
		waitInSync(t, cl, topic)
	}
	if restarts := lifeOf(c.pod(t, 10)).restarts; restarts > 0 {
		t.Errorf("broker 10 has crashed %d times", restarts)
	}
	c.requireSameLives(t, lives, 10)
	d.books.requireRestored(t, c)
}

// releaseRetention requires the hot topics to keep their expired records until the command runs, and then to lose them.
func (d *disaster) releaseRetention(t *testing.T, c *testCluster, declared *v1beta1.KafkaTopic) {
	waitTopicReason(t, declared, "RetentionHeld", patience)
	d.requireStreams(t, c)
	c.restore(t, "--release-retention")
	waitTopic(t, declared, patience)
	admin := kadm.NewClient(c.dial(t, javaTimeouts...))
	for _, topic := range []string{declaredTopic, undeclaredTopic} {
		waitFor(t, patience, "retention to delete the records of "+topic, func(ctx context.Context) (string, bool) {
			time.Sleep(time.Second) // logBounds connects again
			retention, err := topicConfig(ctx, admin, topic, "retention.ms")
			bounds := slices.Collect(maps.Values(c.logBounds(t, topic)))
			hasRecords := slices.ContainsFunc(bounds, func(r offsetRange) bool { return r.start < r.end })
			return fmt.Sprintf("retention.ms %s (%v), offsets %v", retention, err, bounds), retention == hotRetention && !hasRecords
		})
	}
}
