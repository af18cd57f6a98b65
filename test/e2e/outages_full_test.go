//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// outages is a cluster in which broker 101 keeps failing. It shares its partitions only with broker 100.
type outages struct{ *depot }

type partitionState = kmsg.MetadataResponseTopicPartition

const (
	outageTopic = "archive"
	// outageLimit is fixOfflineReplicas.after.
	outageLimit = time.Minute
)

// TestOutages has brokers that seem lost, and are not.
func TestOutages(t *testing.T) {
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := alone(newCluster("outages", newNamespace(t), []int32{0}, []int32{100, 101, 102}))
		kc.Spec.Config["replication.quota.window.num"] = "120" // a throttle lets one fetch through in that many seconds
		kc.Spec.Rebalancing = &v1beta1.Automation{
			OperationPace:      v1beta1.OperationPace{ReplicationThrottle: new(resource.MustParse("64Ki"))},
			FixOfflineReplicas: &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: outageLimit}},
		}
		o := outages{&depot{testCluster: start(t, kc)}}
		o.kafka = o.dial(t, kgo.ProducerBatchCompression(kgo.NoCompression()))
		createTopic(t, o.kafka, outageTopic, []int32{101, 100})
		o.write(t)
		return o.testCluster.series(
			story{"RecoveringBrokerKeepsItsReplicas", o.recoverSlowly},
			story{"EvacuationEndsWhenTheBrokerReturns", o.returnLate},
			story{"DrainWaitsForAStuckReplica", o.drainBesideStuckReplica},
		)
	})
}

// write produces 50 MiB, which takes 13 minutes to copy.
func (o outages) write(t *testing.T) {
	for range 100 {
		succeed(t, o.kafka.ProduceSync(t.Context(), &kgo.Record{Topic: outageTopic, Value: make([]byte, 512<<10)}).FirstErr())
	}
}

func (o outages) pid(t *testing.T) int {
	pids, err := processesOf(o.pod(t, 101), "kafka", "kafka.Kafka")
	if len(pids) != 1 {
		t.Fatalf("broker 101 has the processes %v: %v", pids, err)
	}
	return pids[0]
}

func (o outages) partition(t *testing.T, is func(partitionState) bool) look {
	broker := o.dialAt(t, []string{o.address(100, clientPort)}).SeedBrokers()[0]
	return func(ctx context.Context) (string, bool) {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: new(outageTopic)}}
		answer, err := request.RequestWith(ctx, broker)
		if err != nil || len(answer.Topics[0].Partitions) == 0 {
			return fmt.Sprint("no partition: ", err), false
		}
		p := answer.Topics[0].Partitions[0]
		return fmt.Sprintf("leader %d, replicas %v, ISR %v", p.Leader, p.Replicas, p.ISR), is(p)
	}
}

func staysInPlace(p partitionState) bool { return slices.Equal(p.Replicas, []int32{101, 100}) }

// recoverSlowly replaces a file that log recovery reads with a named pipe, which blocks it like a slow disk.
func (o outages) recoverSlowly(t *testing.T) {
	dir, err := os.OpenRoot(fmt.Sprintf("/proc/%d/root%s/%s-0", o.pid(t), cluster.LogDir(dataVolume), outageTopic))
	succeed(t, err)
	defer dir.Close()
	const file = "leader-epoch-checkpoint"
	content, err := dir.ReadFile(file)
	succeed(t, err)
	succeed(t, dir.Rename(file, "saved"))
	succeed(t, syscall.Mkfifo(dir.Name()+"/"+file, 0o644))
	pipe, err := dir.OpenFile(file, os.O_RDWR, 0)
	succeed(t, err)
	killProcess(t, o.pod(t, 101), "kafka", "kafka.Kafka")
	t.Run("WhileItRecovers", func(t *testing.T) {
		holds(t, 2*outageLimit, "the replicas to stay", o.partition(t, staysInPlace))
		waitFor(t, time.Minute, "the status to say why", func(context.Context) (string, bool) {
			placed := conditionOf(o.mustGet(t), v1beta1.ConditionDataPlaced)
			return placed.Message, placed.Reason == "ReplicasOffline"
		})
	})
	succeed(t, dir.Rename("saved", file))
	_, err = pipe.Write(content)
	succeed(t, errors.Join(err, pipe.Close()))
	waitFor(t, patience, "broker 101 to catch up", o.partition(t, func(p partitionState) bool { return slices.Contains(p.ISR, 101) }))
	took := waitFor(t, 30*time.Second, "broker 101 to lead", o.partition(t, func(p partitionState) bool { return p.Leader == 101 }))
	logSpeed(t, "from the ISR to leadership: %s", seconds(took))
}

// whileFrozen stops broker 101 until it is fenced, and do has returned.
func (o outages) whileFrozen(t *testing.T, do func()) {
	pid := o.pid(t)
	succeed(t, syscall.Kill(pid, syscall.SIGSTOP))
	defer func() { succeed(t, syscall.Kill(pid, syscall.SIGCONT)) }()
	waitFor(t, patience, "broker 101 to be fenced", o.partition(t, func(p partitionState) bool { return !slices.Contains(p.ISR, 101) }))
	do()
}

func (o outages) returnLate(t *testing.T) {
	o.whileFrozen(t, func() {
		waitFor(t, patience, "the evacuation", o.partition(t, func(p partitionState) bool { return slices.Contains(p.Replicas, 102) }))
	})
	// Kafka only drops the new replica, so the one that was to leave remains last (PartitionReassignmentRevert).
	isReverted := func(p partitionState) bool { return slices.Equal(p.Replicas, []int32{100, 101}) }
	took := waitFor(t, time.Minute, "the move to be cancelled", o.partition(t, isReverted))
	logSpeed(t, "from the return to the cancellation: %s", seconds(took))
	o.waitPlaced(t, patience)
}

// The drain continues after half an hour, which the eviction planner's tests step through.
func (o outages) drainBesideStuckReplica(t *testing.T) {
	admin := kadm.NewClient(o.kafka)
	_, err := admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "leader.replication.throttled.rate", Value: new("1")}}, 100)
	succeed(t, err)
	_, err = admin.AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "leader.replication.throttled.replicas", Value: new("*")}}, outageTopic)
	succeed(t, err)
	o.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing.FixOfflineReplicas.Enabled = new(false) })
	o.whileFrozen(t, func() { o.write(t) })
	worker := o.pod(t, 102).Spec.NodeName
	runKubectl(t, "cordon", worker)
	defer runKubectl(t, "uncordon", worker)
	isEvictable := func() bool { return o.pod(t, 102).Labels[v1beta1.LabelReleased] != "" }
	waitFor(t, patience, "the drain to wait", func(context.Context) (string, bool) {
		wait, _ := blocked(o.mustGet(t), 102)
		return wait.Message, wait.Reason == "CatchingUp" && !isEvictable()
	})
	holds(t, time.Second, "the replica to be stuck still", o.partition(t, func(p partitionState) bool { return !slices.Contains(p.ISR, 101) }))
}
