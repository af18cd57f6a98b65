//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const checkpointEvery = 5 * time.Second

// TestBackupToVolume backs up one node to a PVC, and restores it to two brokers. They run on different worker nodes, so at least one
// cannot mount the PVC. The node then loses its volume, and is restored too.
func TestBackupToVolume(t *testing.T) {
	t.Parallel()
	needMachines(t)
	namespace := newNamespace(t)
	kc := oneNode("single", namespace, 0)
	withTransactions(&kc.Spec, 1)
	kc.Spec.Config["log.cleaner.backoff.ms"] = "1000"
	source := start(t, kc)
	books := keepBooks(t, source, 1)
	books.leaveOpen(t, source)

	lives := source.lives(t)
	backup := source.backUpToVolume(t)

	kc = twoBrokers("restored", namespace)
	group := &kc.Spec.NodeGroups[1]
	group.MetadataVolume = group.Volumes[0].Name
	group.Volumes = append(group.Volumes, volume(extraVolume, "256Mi"))
	group.PodTemplate = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
		{"topologyKey": %q, "labelSelector": {"matchExpressions": [{"key": %q, "operator": "In", "values": ["10", "11"]}]}}]}}}}`, corev1.LabelHostname, v1beta1.LabelNodeID)}
	target := start(t, kc)
	if node := target.pod(t, 10).Spec.NodeName; node == target.pod(t, 11).Spec.NodeName {
		t.Fatalf("both brokers run on %s", node)
	}
	// Kafka alternates between a broker's volumes, so each gets a partition of this topic. The restore must fill an empty topic too.
	spreadTopic(t, target.dial(t), paymentTopic, paymentPartitions, 2)
	waitBackup(t, backup, v1beta1.ConditionReady, "")
	requireUsable(t, backup)
	source.requireSameLives(t, lives)

	logSpeed(t, "a restore from a PVC to two brokers: %s", seconds(target.restore(t, "--backup="+backup.Name)))
	target.waitReady(t, patience)
	books.requireRestored(t, target)
	dirs := logDirs(t, target.dial(t), 10)
	if len(dirs) != 2 {
		t.Errorf("broker 10 has %d log directories, want 2", len(dirs))
	}
	for path, dir := range dirs {
		if dir.Size() == 0 {
			t.Errorf("%s of broker 10 has no records", path)
		}
	}
	source.startOver(t, backup)
	books.requireRestored(t, source)
	books.continueIn(t, target)
}

// startOver loses all volumes of a cluster, which keeps its ID. Its backup must stay as it is, until the cluster is restored from it.
func (c *testCluster) startOver(t *testing.T, backup *v1beta1.KafkaBackup) {
	c.stopAll(t)
	mustKubectl(t, "delete", "pvc", "--namespace="+c.namespace, "--selector="+v1beta1.LabelCluster+"="+c.name)
	c.resume(t)
	c.startEmpty(t)
	c.waitMessage(t, patienceOfStart, "has the records of an earlier cluster")
	c.waitRestore(t, c.standingRestore(t), v1beta1.RestoreSucceeded)
	waitBackup(t, backup, v1beta1.ConditionReady, "earlierHistories")
}

// standingRestore creates the KafkaRestore that would be in Git.
func (c *testCluster) standingRestore(t *testing.T) *v1beta1.KafkaRestore {
	t.Helper()
	r := &v1beta1.KafkaRestore{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: c.name}}
	r.Spec.ClusterRef.Name, r.Spec.From.BackupName = c.name, c.name
	createAll(t, r)
	return r
}

func restoreCondition(r *v1beta1.KafkaRestore, kind string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(r.Status.Conditions, kind), metav1.Condition{})
}

// waitRestore logs what kubectl shows at each step, and fails if a restore ends in another phase.
func (c *testCluster) waitRestore(t *testing.T, r *v1beta1.KafkaRestore, want v1beta1.RestorePhase) {
	t.Helper()
	var reason string
	waitFor(t, patienceOfStart+patience, "the restore to end", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil || len(r.Status.Conditions) == 0 {
			return fmt.Sprint("no status, or: ", err), false
		}
		ready := restoreCondition(r, v1beta1.ConditionReady)
		if ready.Reason != reason {
			reason = ready.Reason
			t.Log("\n" + mustKubectl(t, "get", "kafkarestore", r.Name, "--namespace="+c.namespace))
		}
		return ready.Message, r.Status.Phase.IsFinal()
	})
	if r.Status.Phase != want {
		t.Fatalf("the restore is %s, want %s", r.Status.Phase, want)
	}
}

// twoBrokers is a cluster with the brokers 10 and 11, which stays writable with one.
func twoBrokers(name, namespace string) *v1beta1.KafkaCluster {
	kc := patient(newCluster(name, namespace, []int32{1}, []int32{10, 11}))
	kc.Spec.Config["default.replication.factor"] = "2"
	kc.Spec.Config["offsets.topic.replication.factor"] = "2"
	kc.Spec.Config["min.insync.replicas"] = "1"
	withTransactions(&kc.Spec, 2)
	return kc
}

// backUp creates a KafkaBackup with the cluster's name, and does not wait for it.
func (c *testCluster) backUp(t *testing.T, workers int32, to v1beta1.BackupDestination) *v1beta1.KafkaBackup {
	t.Helper()
	backup := &v1beta1.KafkaBackup{Spec: v1beta1.KafkaBackupSpec{Destination: to, Workers: workers, IntervalSeconds: int32(checkpointEvery.Seconds())}}
	backup.Name, backup.Namespace, backup.Spec.ClusterRef.Name = c.name, c.namespace, c.name
	createAll(t, backup)
	t.Cleanup(func() {
		if t.Failed() {
			logs, err := kubectl(context.Background(), "logs", "--namespace="+c.namespace, "--selector="+v1beta1.LabelBackup+"="+backup.Name, "--prefix", "--tail=30")
			t.Logf("the workers of %s (%v):\n%s", backup.Name, err, logs)
		}
	})
	return backup
}

func (c *testCluster) backUpToVolume(t *testing.T) *v1beta1.KafkaBackup {
	t.Helper()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "backups"}}
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("256Mi")}
	createAll(t, claim)
	return c.backUp(t, 1, v1beta1.BackupDestination{Volume: &v1beta1.VolumeDestination{ClaimName: claim.Name, Path: v1beta1.BackupPath("kafka/" + c.name)}})
}

func backupCondition(backup *v1beta1.KafkaBackup, kind string) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(backup.Status.Conditions, kind), metav1.Condition{})
}

// waitBackup waits until the Ready condition has a reason, and a message that contains a text.
func waitBackup(t *testing.T, backup *v1beta1.KafkaBackup, reason, text string) {
	t.Helper()
	waitFor(t, patience, fmt.Sprintf("backup %s to be %s", backup.Name, reason), func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(backup), backup); err != nil {
			return err.Error(), false
		}
		ready := backupCondition(backup, v1beta1.ConditionReady)
		return ready.Reason + ": " + ready.Message, ready.ObservedGeneration == backup.Generation && ready.Reason == reason && strings.Contains(ready.Message, text)
	})
}

var backupTable = regexp.MustCompile(`^NAME CLUSTER READY INTACT FROM UNTIL LAG SIZE MESSAGE AGE \S+ \S+ True True \S+Z \S+Z \d+s [\d.]+ [KMG]iB \S+$`)

// requireUsable fails unless kubectl shows the window, the lag and the size, the window has no gap, and all checksums are right.
func requireUsable(t *testing.T, backup *v1beta1.KafkaBackup) {
	t.Helper()
	waitIntactness(t, backup, metav1.ConditionTrue, "")
	table := mustKubectl(t, "get", "kafkabackups", backup.Name, "--namespace="+backup.Namespace)
	if t.Log("\n" + table); !backupTable.MatchString(strings.Join(strings.Fields(table), " ")) {
		t.Errorf("the table does not match %s", backupTable)
	}
	if continuous := backupCondition(backup, v1beta1.ConditionContinuous); continuous.Status != metav1.ConditionTrue {
		t.Errorf("the backup is not continuous: %s: %s", continuous.Reason, continuous.Message)
	}
	t.Log(plugin(t, "backup", "verify", backup.Name, "--namespace="+backup.Namespace, "--timeout="+patience.String()))
}

func (c *testCluster) restoreCommand(flags ...string) []string {
	program := filepath.Join(settings.root, "bin", "kubectl-koperator")
	return append([]string{program, "restore", c.name, "--namespace=" + c.namespace, "--yes", "--timeout=" + patience.String()}, flags...)
}

// restore runs the command to its end, and returns how long that took.
func (c *testCluster) restore(t *testing.T, flags ...string) time.Duration {
	t.Helper()
	// --timeout does not bound a task that is running.
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	began := time.Now()
	out, err := run(ctx, c.restoreCommand(flags...)...)
	t.Log(out)
	succeed(t, err)
	return time.Since(began)
}
