//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/cluster"
)

// TestRestoreAfterLoss loses records in Kafka and in the backup of three brokers, and then the namespace. It does only what the
// KafkaRestore says, while a Java producer retries.
func TestRestoreAfterLoss(t *testing.T) {
	needLocalCluster(t)
	s3 := startS3(t)
	tell(t, func(t *testing.T) series {
		kc := patient(combined(newCluster("orders", newNamespace(t), nil, []int32{0, 1, 2})))
		kc.Spec.PodTemplate = withGracePeriod(20 * time.Second) // the last node to stop has no controllers, and would take five minutes
		p := protect(t, s3, kc)
		p.write(t, entryTopic, 1000)
		p.checkpoint(t)
		// Rollback comes first, because it needs a cluster in which only one topic has ever had records.
		return p.series(story{"Rollback", p.rollBack}, story{"DamagedTopicIsExcluded", p.damagedTopicIsExcluded})
	})
}

// rollBack loses the only replica of every record. Neither the next disaster nor the one after it may restore the emptied partitions.
func (p *protected) rollBack(t *testing.T) {
	p.loseVolume(t, 2)
	p.waitTruncation(t)
	p.waitReady(t, patience)
	p.standby = p.standingRestore(t)
	ready := p.waitAdvice(t)
	if ready.Reason == task.ReasonNoBackup {
		t.Error("the restore has found no backup")
	}
	beforeLoss := extract(t, ready.Message, timeAdvice)
	succeed(t, kube.Delete(t.Context(), p.standby))

	p.books.write(t, p.strictProducer(t), entryTopic, entryPartitions, 5)
	p.keepProducing(t)
	p.standby = p.standingRestore(t)
	p.waitRestore(t, p.standby, v1beta1.RestoreSkipped)
	waitCheckpoint(t, p.backup)
	// A longer interval leaves time to stop the next history before its first checkpoint.
	modify(t, p.backup, func() { p.backup.Spec.IntervalSeconds = 20 })
	apply(t, p.loseNamespace(t))
	at := extract(t, p.waitAdvice(t).Message, timeAdvice)
	if at != beforeLoss {
		t.Errorf("the restore advises %s, and advised %s before the disaster", at, beforeLoss)
	}
	p.waitRefused(t)
	p.edit(t, func(spec *v1beta1.KafkaRestoreSpec) { spec.Time = at })
	p.waitRestored(t)
	p.holdFirstCheckpoint(t)
	p.requireRecovered(t)
	p.secondDisasterKeepsTheRollback(t)
}

// loseVolume deletes a node's PVC. Koperator rebuilds the node, and the partitions that it alone had come back empty.
func (p *protected) loseVolume(t *testing.T, id int32) {
	t.Helper()
	in, pod := "--namespace="+p.namespace, p.pod(t, id).Name
	mustKubectl(t, "delete", "pvc", in, "--wait=false", cluster.ClaimName(p.name, id, dataVolume))
	mustKubectl(t, "delete", "pod", in, pod)
	waitFor(t, patience, pod+" to be rebuilt", func(context.Context) (string, bool) {
		next := p.podList(t)[id]
		return "no ready Pod", next != nil && podIsReady(next)
	})
	admin := kadm.NewClient(p.dial(t))
	waitFor(t, patience, "all partitions to have a leader", func(ctx context.Context) (string, bool) {
		topics, err := admin.ListTopics(ctx)
		offline := kadm.TopicsSet{}
		topics.EachPartition(func(d kadm.PartitionDetail) {
			if d.Leader < 0 {
				offline.Add(d.Topic, d.Partition)
			}
		})
		if len(offline) == 0 {
			return fmt.Sprint(err), err == nil
		}
		// Kafka can take five minutes to hold this unclean election.
		_, err = admin.ElectLeaders(ctx, kadm.ElectLiveReplica, offline)
		return fmt.Sprintf("%v have none (%v)", offline.Sorted(), err), false
	})
}

// waitTruncation waits for a checkpoint after the backup has noticed that Kafka lost records.
func (p *protected) waitTruncation(t *testing.T) {
	t.Helper()
	waitBackup(t, p.backup, v1beta1.ConditionReady, "truncated")
	waitCheckpoint(t, p.backup)
}

// holdFirstCheckpoint freezes the worker once it has begun the second history, as a first copy that takes a day would.
func (p *protected) holdFirstCheckpoint(t *testing.T) {
	t.Helper()
	waitFor(t, patience, "the second history", func(context.Context) (string, bool) {
		return "it has no owner", len(p.files(t, format.HistoryDir(2)+format.OwnersDir)) > 0
	})
	p.freezeWorker(t)
	if written := p.files(t, format.HistoryDir(2)+format.CheckpointsDir); len(written) > 0 {
		t.Fatalf("the worker was frozen too late, and has written %v", written)
	}
}

func (p *protected) secondDisasterKeepsTheRollback(t *testing.T) {
	waitFor(t, patience, "the backup to say that new records are unprotected", func(ctx context.Context) (string, bool) {
		if err := kube.Get(ctx, client.ObjectKeyFromObject(p.backup), p.backup); err != nil {
			return err.Error(), false
		}
		since, ready := p.backup.Status.UnprotectedSince, backupCondition(p.backup, v1beta1.ConditionReady)
		return fmt.Sprintf("since %v, %s: %s", since, ready.Reason, ready.Message), since != nil && strings.Contains(ready.Message, "not backed up")
	})
	t.Log("\n" + mustKubectl(t, "get", "kafkabackups", "--namespace="+p.namespace))
	rollback := p.standby.Status.Plan.Checkpoint
	p.edit(t, func(spec *v1beta1.KafkaRestoreSpec) { spec.Time = "" })

	apply(t, p.loseNamespace(t))
	modify(t, p.backup, func() { p.backup.Spec.IntervalSeconds = int32(checkpointEvery.Seconds()) })
	p.waitRestored(t)
	if got := p.standby.Status.Plan.Checkpoint; !got.Equal(&rollback) {
		t.Errorf("the checkpoint of %s was restored, want that of %s", got, rollback)
	}
	p.requireRecovered(t)
	p.resetStandby(t)
}

// damagedTopicIsExcluded fails the writer of one broker. The others have staged their records by then, or soon will.
func (p *protected) damagedTopicIsExcluded(t *testing.T) {
	if p.standby == nil { // Rollback has not run on this cluster
		p.standby = p.standingRestore(t)
	}
	p.keepProducing(t)
	p.write(t, auditTopic, 50)
	p.checkpoint(t)
	p.freezeWorker(t) // or it may find the damage, and heal it
	p.corrupt(t, auditTopic)
	apply(t, p.loseNamespace(t))

	topic := p.advised(t, task.ReasonFailed, `add (\S+) to spec\.excludeTopics`)
	p.requireDenied(t)
	p.edit(t, func(spec *v1beta1.KafkaRestoreSpec) {
		spec.ExcludeTopics = []v1beta1.RestoredTopic{v1beta1.RestoredTopic(topic)}
	})
	p.waitRestored(t)
	delete(p.books.committed, auditTopic)
	p.requireRecovered(t)
}
