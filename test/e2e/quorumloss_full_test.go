//go:build e2e && full

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/metadatalog"
)

// quorumLoss is a busy cluster whose controllers 0, 1 and 2 keep their metadata on one volume.
type quorumLoss struct {
	*customers
	volume string
}

// Two dedicated controllers lose their volumes, and then all three. The second recovery is killed twice.
func TestQuorumLossDedicated(t *testing.T) {
	q := newQuorumLoss(t, newCluster("vault", newNamespace(t), []int32{0, 1, 2}, []int32{100, 101, 102}), metadataVolume)
	q.replaceController(t, 0)

	began := time.Now()
	q.stopAll(t)
	q.resume(t)
	q.waitReady(t, patience)
	plain := time.Since(began)
	q.waitInSync(t)

	q.loseQuorum(t, 1, 2)
	began = time.Now()
	q.recoverQuorum(t, "--yes", "The quorum is recovered", false)
	q.waitReady(t, patience)
	took := time.Since(began)
	if logSpeed(t, "a plain stop and start: %s; the recovery: %s", seconds(plain), seconds(took)); took > 3*plain {
		t.Error("the recovery took more than three times as long")
	}
	q.requireIntact(t)

	q.loseQuorum(t, 0, 1, 2)
	q.recoverQuorum(t, "--yes", "Copying the log", true)
	q.recoverQuorum(t, "--yes", "Rebuilding the controllers", true)
	q.recoverQuorum(t, "--yes", "The quorum is recovered", false)
	q.waitReady(t, patience)
	q.requireIntact(t)
	q.replaceController(t, 1)
	q.end(t)
}

// Two of three combined nodes lose their volumes. The survivor is in every ISR, so it has every acknowledged record.
func TestQuorumLossCombined(t *testing.T) {
	kc := combined(newCluster("vault", newNamespace(t), nil, []int32{0, 1, 2}))
	kc.Spec.PodTemplate = withGracePeriod(time.Minute) // when the cluster is deleted, the last node may wait five minutes for a quorum
	q := newQuorumLoss(t, kc, dataVolume)
	q.recoverQuorum(t, "--yes", "the quorum has a leader", false)
	q.replaceController(t, 0)
	createTopic(t, q.kafka, "single", []int32{1})
	waitInSync(t, q.kafka, "single")
	retired := q.voters(t)[2]

	q.loseQuorum(t, 1, 2)
	idempotent := q.streams[1]
	beforeStop := idempotent.acknowledgedSoFar()
	q.recoverQuorum(t, "--dry-run", "ALL RECORDS of partitions that have no replica left: single-0", false)
	q.recoverQuorum(t, "--yes", "The quorum is recovered", false)
	q.waitReady(t, patience)
	q.requireIntact(t)
	waitInSync(t, q.kafka, "single")
	afterStart := slices.Max(idempotent.acknowledgedSoFar())

	// To the start script, this is the old volume coming back.
	q.shell(t, 2, "sed -i s/^directory.id=.*/directory.id="+retired.Base64()+"/ meta.properties")
	killProcess(t, q.pod(t, 2), cluster.KafkaContainer, "kafka.Kafka")
	q.waitBroker(t, 2, patience, "refused", func(s v1beta1.NodeStatus) bool { return strings.Contains(healthOf(s).Message, "second quorum") })
	q.replaceController(t, 2)

	// The survivor appended batches that it could not acknowledge. Its producer snapshots have only the last one, so after any restart
	// the retries of the others are duplicated. No other record may be.
	idempotent.isIdempotent = false
	q.end(t)
	found := q.readAll(t, idempotent.topic)
	maps.DeleteFunc(found, func(number, _ int) bool { return number < afterStart && !slices.Contains(beforeStop, number) })
	requireOnce(t, idempotent.topic, found)
}

func (tr *traffic) acknowledgedSoFar() []int {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return sorted(tr.acked)
}

const (
	unmanagedUser = "auditor"
	unmanagedPort = 9094
)

func newQuorumLoss(t *testing.T, kc *v1beta1.KafkaCluster, volume string) *quorumLoss {
	needLocalCluster(t)
	kc.Spec.Config["metadata.log.max.record.bytes.between.snapshots"] = "8192"
	kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: "scram", Port: unmanagedPort, Authentication: &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationSCRAM}})
	c := startBusy(t, kc, 3, 3)
	c.pace, c.plannedOutage = time.Second, 2*patience
	q := &quorumLoss{c.keepBusy(t, "busy"), volume}
	q.inspector.end(t)

	// Koperator would recreate the password and the ACLs of a KafkaUser, and so hide their loss.
	admin, offsets := kadm.NewClient(q.kafka), kadm.Offsets{}
	_, err := admin.AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: unmanagedUser, Password: t.Name(), Mechanism: kadm.ScramSha512, Iterations: 4096}})
	succeed(t, err)
	_, err = admin.CreateACLs(t.Context(), kadm.NewACLs().Allow("User:"+unmanagedUser).AllowHosts("*").Topics(c.ledger.topic).Groups(unmanagedUser).
		ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpRead))
	succeed(t, err)
	offsets.AddOffset(c.ledger.topic, 0, 42, -1)
	succeed(t, admin.CommitAllOffsets(t.Context(), unmanagedUser, offsets))
	q.requireIntact(t)
	return q
}

func (q *quorumLoss) requireIntact(t *testing.T) {
	t.Helper()
	q.ledger.verify(t, q.testCluster)
	seeds := []string{q.address(cluster.Brokers(q.mustGet(t))[0], unmanagedPort)}
	user := kadm.NewClient(q.dialAt(t, seeds, kgo.SASL(scram.Auth{User: unmanagedUser, Pass: t.Name()}.AsSha512Mechanism())))
	defer user.Close()
	waitFor(t, patience, "the user's password, ACLs and committed offset", func(ctx context.Context) (string, bool) {
		offsets, err := user.FetchOffsets(ctx, unmanagedUser)
		committed, _ := offsets.Lookup(q.ledger.topic, 0)
		return fmt.Sprint(committed, err), committed.At == 42
	})
	q.waitInSync(t)
}

func (q *quorumLoss) end(t *testing.T) {
	q.requireIntact(t)
	q.inspector = inspect(q.stopped, q.kafka)
	q.inspector.look(t.Context(), q.kafka)
	q.leave(t)
}

// shell runs a script in a node's log directory.
func (q *quorumLoss) shell(t *testing.T, id int32, script string) {
	t.Helper()
	mustKubectl(t, "exec", "--namespace="+q.namespace, q.pod(t, id).Name, "--", "sh", "-ec", "cd "+cluster.LogDir(q.volume)+"; "+script)
}

func (q *quorumLoss) voters(t *testing.T) map[int32]metadatalog.UUID {
	voters := map[int32]metadatalog.UUID{}
	for _, voter := range describeQuorum(t, q.kafka).CurrentVoters {
		voters[voter.ReplicaID] = voter.ReplicaDirectoryID
	}
	return voters
}

// loseVolumes kills nodes at the same moment, and deletes their PVCs.
func (q *quorumLoss) loseVolumes(t *testing.T, ids ...int32) {
	t.Helper()
	var pids []int
	pods := q.podList(t)
	for _, id := range ids {
		succeed(t, kube.DeleteAllOf(t.Context(), &corev1.PersistentVolumeClaim{}, client.InNamespace(q.namespace), client.MatchingLabels{v1beta1.LabelNodeID: fmt.Sprint(id)}))
		running, _ := processesOf(pods[id], cluster.KafkaContainer, "kafka.Kafka") // the node may be down already
		pids = append(pids, running...)
	}
	succeed(t, killAll(pids))
	for _, id := range ids {
		succeed(t, kube.Delete(t.Context(), pods[id], client.GracePeriodSeconds(1)))
	}
	waitFor(t, patience, "the PVCs to be gone", func(ctx context.Context) (string, bool) {
		left, err := kubectl(ctx, "get", "pvc", "--namespace="+q.namespace, "--output=jsonpath={..deletionTimestamp}")
		return fmt.Sprint(left, err), err == nil && strings.TrimSpace(left) == ""
	})
}

func (q *quorumLoss) replaceController(t *testing.T, id int32) {
	t.Helper()
	before := q.voters(t)[id]
	q.loseVolumes(t, id)
	waitFor(t, patience, fmt.Sprintf("controller %d to vote with a new volume", id), func(ctx context.Context) (string, bool) {
		seen, isReady := q.isReady(ctx)
		if !isReady || conditionOf(q.mustGet(t), v1beta1.ConditionReplicasInSync).Status != "True" {
			return seen, false
		}
		voters := q.voters(t)
		return seen, len(voters) == 3 && voters[id] != before
	})
	q.waitInSync(t)
}

func (q *quorumLoss) loseQuorum(t *testing.T, ids ...int32) {
	t.Helper()
	q.shell(t, 0, "ls __cluster_metadata-0/*[1-9]*-*.checkpoint")
	q.loseVolumes(t, ids...)
	waitFor(t, patience, "the status to report the loss", func(context.Context) (string, bool) {
		kc := q.mustGet(t)
		return describe(kc), conditionOf(kc, v1beta1.ConditionQuorumAvailable).Reason == v1beta1.ReasonQuorumLost
	})
	if why, err := q.plugin(t, "why").CombinedOutput(); err != nil || !strings.Contains(string(why), "recover-quorum") {
		t.Errorf("why does not name the command: %v\n%s", err, why)
	}
}

func (q *quorumLoss) plugin(t *testing.T, args ...string) *exec.Cmd {
	return exec.CommandContext(t.Context(), filepath.Join(settings.root, "bin", "kubectl-koperator"), append(args, q.name, "--namespace="+q.namespace)...)
}

// recoverQuorum fails unless the command prints a text. It can kill the command at that point.
func (q *quorumLoss) recoverQuorum(t *testing.T, flag, want string, thenKill bool) {
	t.Helper()
	command, began, isSeen := q.plugin(t, "recover-quorum", flag, "--timeout="+patience.String()), time.Now(), false
	out, err := command.StdoutPipe()
	succeed(t, err)
	command.Stderr = command.Stdout
	succeed(t, command.Start())
	for lines := bufio.NewScanner(out); lines.Scan(); {
		t.Logf("%7s  %s", seconds(time.Since(began)), lines.Text())
		if isSeen = isSeen || strings.Contains(lines.Text(), want); isSeen && thenKill {
			succeed(t, command.Process.Kill())
		}
	}
	if err := command.Wait(); !isSeen {
		t.Fatalf("the command did not print %q: %v", want, err)
	}
}
