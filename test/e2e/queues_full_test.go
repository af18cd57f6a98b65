//go:build e2e && full

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const queueManifests = `
apiVersion: v1
kind: List
items:
- {apiVersion: kafka.koperator.dev/v1beta1, kind: KafkaTopic, metadata: {name: pay.jobs}, spec: {clusterRef: REF, partitions: 3}}
- {apiVersion: kafka.koperator.dev/v1beta1, kind: KafkaTopic, metadata: {name: dlq.pay.jobs}, spec: {clusterRef: REF, partitions: 1}}
- {apiVersion: kafka.koperator.dev/v1beta1, kind: KafkaTopic, metadata: {name: pay.notes}, spec: {clusterRef: REF, partitions: 1}}
- {apiVersion: kafka.koperator.dev/v1beta1, kind: KafkaTopic, metadata: {name: pay.ledger}, spec: {clusterRef: REF, partitions: 1}}
- apiVersion: kafka.koperator.dev/v1beta1
  kind: KafkaTopic
  metadata: {name: pay.accounts}
  spec: {clusterRef: REF, partitions: 1, config: {cleanup.policy: compact, segment.ms: 1000, min.cleanable.dirty.ratio: 0.01}}
- apiVersion: kafka.koperator.dev/v1beta1
  kind: KafkaUser
  metadata: {name: worker}
  spec:
    clusterRef: REF
    produce: [pay.*]
    consume:
    - {topics: [pay.jobs], group: pay.workers, type: Share, deliveryLimit: 2, lockDurationSeconds: 15, deadLetterTopic: dlq.pay.jobs}
    - {topics: [pay.ledger, pay.accounts], group: pay.billing}
    acls: [{resource: Group, name: pay.*, operations: [All]}]
`

// payments is a team with a queue and an ordinary group.
type payments struct {
	team
	*testCluster
	user   *v1beta1.KafkaUser
	backup *v1beta1.KafkaBackup
}

// TestQueues runs the worker of docs/queues.md through the deletion of its topic, and of its cluster's namespace.
func TestQueues(t *testing.T) {
	needMachines(t)
	s3 := startS3(t)
	kc := patient(combined(newCluster("orders", newNamespace(t), nil, []int32{10, 11, 12})))
	for _, topic := range []string{"offsets.topic", "transaction.state.log", "share.coordinator.state.topic"} {
		kc.Spec.Config[topic+".num.partitions"] = "3"
	}
	kc.Spec.Config["log.cleaner.backoff.ms"] = "1000"
	p := &payments{team: newTeam(t, kc, "pay")}
	p.testCluster = start(t, kc)
	p.applyManifests(t)
	p.fillLedgerAndAccounts(t)
	p.types(t, "k produce pay.notes stays", "Wrote 1") // if all records were deleted, the next restore would ask for a time
	s3.admit(t, kc.Namespace, s3.secretKey)
	p.backup = p.backUp(t, 1, s3.destination("orders"))

	p.types(t, "seq 0 9 | k produce pay.jobs -p 0 && seq 10 19 | k produce pay.jobs -p 2", "Wrote 10") // before the first worker
	p.works(t, 0, 20, 0)
	p.types(t, "k run -- kafka-configs --alter --group pay.workers --add-config errors.deadletterqueue.topic.name=dlq.shop.jobs", "GroupAuthorizationException.*Error")
	p.leaveJobs(t, 20)
	p.types(t, "k groups", `pay.workers +share +Empty +21 `)
	admin := terminal{namespace: kc.Namespace}
	admin.types(t, "k status orders", "pay.workers: 21 records")

	t.Log("The topics are deleted")
	for _, topic := range []string{"pay.jobs", "pay.ledger", "pay.accounts"} {
		p.deleteManagedTopic(t, topic)
	}
	waitCheckpoint(t, p.backup)
	admin.types(t, "k restore orders --backup orders --topic pay.jobs --topic pay.ledger --topic pay.accounts --yes | tee /dev/stderr | grep -c 'before its deletion'", "3")
	p.works(t, 20, 40, 1)
	p.billingResumes(t, "b-4 second-1")

	t.Log("The namespace is deleted")
	p.leaveJobs(t, 40)
	p.waitRestore(t, p.standingRestore(t), v1beta1.RestoreSkipped)
	file := writeManifests(t, p.manifests(t))
	mustKubectl(t, "delete", "namespace", kc.Namespace, "--wait=false")
	waitNamespaceGone(t, kc.Namespace)
	succeed(t, purgeVolumes(t.Context(), kc.Namespace))
	mustKubectl(t, "apply", "--filename="+file)
	restore := &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: kc.Namespace, Name: kc.Name}}
	p.waitRestore(t, restore, v1beta1.RestoreSucceeded)
	t.Log("\n" + restore.Status.Plan.Description)
	waitUser(t, p.user)
	p.works(t, 40, 60, 2)
	p.billingResumes(t, "b-4 second-1")
	p.types(t, "k seek pay.workers --to latest -y", "already there")
	p.waitsFor(t, "k seek pay.workers --by -3 -p 2 -y", "Moved")
	p.types(t, "k groups", `pay.workers +share +Empty +3 `)
}

func (p *payments) applyManifests(t *testing.T) {
	in := "--namespace=" + p.team.namespace
	ref := fmt.Sprintf("{name: orders, namespace: %s}", p.testCluster.namespace)
	mustKubectl(t, "apply", in, "--as=pay", "--filename="+writeManifests(t, strings.ReplaceAll(queueManifests, "REF", ref)))
	mustKubectl(t, "wait", in, "--for=condition=Ready", "--timeout=3m", "--all", "kafkatopics,kafkausers")
	p.user = &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: p.team.namespace, Name: "worker"}}
	waitUser(t, p.user)

	dir := t.TempDir()
	source := regexp.MustCompile("(?s)```java\n(.*?)```").FindStringSubmatch(fileText(t, settings.root, "docs", "queues.md"))[1]
	succeed(t, os.WriteFile(filepath.Join(dir, "Worker.java"), []byte(source), 0o600))
	_, err := run(t.Context(), "javac", "--release", "21", "-proc:none", "-cp", settings.kafkaClient+"/opt/kafka/libs/*", filepath.Join(dir, "Worker.java"))
	succeed(t, err)
	mustKubectl(t, "create", "secret", "generic", "worker-class", in, "--from-file="+dir)
	allowEgress(t, p.team.namespace, "app", "worker")
}

// fillLedgerAndAccounts leaves gaps before the group's positions, so that its old offsets would be wrong in the restored topics.
func (p *payments) fillLedgerAndAccounts(t *testing.T) {
	payer, plain := p.dial(t, kgo.TransactionalID("payer")), p.dial(t)
	for _, name := range []string{"first", "aborted", "second"} {
		succeed(t, payer.BeginTransaction())
		for i := range 3 {
			succeed(t, payer.ProduceSync(t.Context(), &kgo.Record{Topic: "pay.ledger", Value: fmt.Appendf(nil, "%s-%d", name, i)}).FirstErr())
		}
		succeed(t, payer.EndTransaction(t.Context(), name != "aborted"))
	}
	for i, key := range []string{"a", "a", "a", "a", "b", "c", "d"} {
		time.Sleep(400 * time.Millisecond) // so that segments roll
		succeed(t, plain.ProduceSync(t.Context(), &kgo.Record{Topic: "pay.accounts", Key: []byte(key), Value: fmt.Appendf(nil, "%s-%d", key, i)}).FirstErr())
	}
	p.waitsFor(t, "k consume pay.accounts -o value", `^a-3\nb-4\n`)
	var offsets kadm.Offsets
	offsets.AddOffset("pay.ledger", 0, 9, -1)
	offsets.AddOffset("pay.accounts", 0, 4, -1)
	succeed(t, kadm.NewClient(plain).CommitAllOffsets(t.Context(), "pay.billing", offsets))
}

// leaveJobs writes 20 jobs and a poisoned one, and waits until the backup has them. The first time, no worker has finished a job of
// their partition yet.
func (p *payments) leaveJobs(t *testing.T, first int) {
	p.types(t, fmt.Sprintf("(echo poison; seq %d %d) | k produce pay.jobs -p %d", first, first+19, first/40+1), "Wrote 21")
	p.waitsFor(t, "k groups", `pay.workers +share +Empty`)
	waitCheckpoint(t, p.backup)
}

// works runs a worker until the queue is empty. It must get exactly these jobs.
func (p *payments) works(t *testing.T, from, to, deadLetters int) {
	t.Helper()
	pod := &corev1.Pod{}
	succeed(t, yaml.UnmarshalStrict(fmt.Appendf(nil, `
metadata: {generateName: worker-, namespace: %s, labels: {app: worker}}
spec:
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: client, secret: {secretName: worker-kafka}}, {name: class, secret: {secretName: worker-class}}]
  containers:
  - name: java
    image: %s
    command: [java, -Xmx96m, -XX:TieredStopAtLevel=1, -cp, "/opt/kafka/libs/*:/class", Worker]
    resources: {requests: {cpu: 200m}}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: client, mountPath: /etc/kafka-client}, {name: class, mountPath: /class}]`, p.team.namespace, settings.image), pod))
	succeed(t, kube.Create(t.Context(), pod))
	logs := fmt.Sprintf("kubectl logs -n %s %s", pod.Namespace, pod.Name)
	p.waitsFor(t, logs, fmt.Sprintf(`(paid .*){%d}`, to-from))
	p.waitsFor(t, "k groups pay.workers", `pay.workers +share +Stable +0 .*/worker-`)
	if deadLetters > 0 {
		p.waitsFor(t, "k consume dlq.pay.jobs -o value", fmt.Sprintf(`^(poison\n){%d}$`, deadLetters))
	}
	var got []int
	for _, paid := range regexp.MustCompile(`(?m)^paid (\d+)$`).FindAllStringSubmatch(mustKubectl(t, "logs", "--namespace="+pod.Namespace, pod.Name), -1) {
		number, _ := strconv.Atoi(paid[1])
		got = append(got, number)
	}
	slices.Sort(got)
	if len(slices.Compact(slices.Clone(got))) != to-from || got[0] != from || got[len(got)-1] != to-1 {
		t.Fatalf("the worker has done the jobs %v, want %d to %d", got, from, to-1)
	}
	succeed(t, kube.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
}

// billingResumes reads the group's next record of both topics, and commits nothing.
func (p *payments) billingResumes(t *testing.T, want string) {
	t.Helper()
	consumer := dialAs(t, p.user, kgo.ConsumerGroup("pay.billing"), kgo.ConsumeTopics("pay.accounts", "pay.ledger"), kgo.DisableAutoCommit(),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer consumer.Close()
	first := map[string]string{}
	waitFor(t, patience, "a record of each topic", func(ctx context.Context) (string, bool) {
		consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { first[r.Topic] = cmp.Or(first[r.Topic], string(r.Value)) })
		return fmt.Sprint(first), len(first) == 2
	})
	if got := first["pay.accounts"] + " " + first["pay.ledger"]; got != want {
		t.Fatalf("the group resumes at %s, want %s", got, want)
	}
}
