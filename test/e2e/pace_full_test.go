//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

const (
	smallTopic      = "small"
	smallPartitions = 250
)

// TestSmallPartitions drains a broker with 250 nearly empty replicas, and logs how that compares with submitting them all at once.
func TestSmallPartitions(t *testing.T) {
	needMachines(t)
	kc := newCluster("small", newNamespace(t), []int32{0}, []int32{100, 101})
	kc.Spec.Rebalancing, kc.Spec.RackAwareness = &v1beta1.Automation{}, noRacks()
	kc.Spec.Config["min.insync.replicas"], kc.Spec.Config["default.replication.factor"] = "1", "1"
	d := &depot{testCluster: start(t, kc)}
	d.kafka = d.dial(t, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	createTopic(t, d.kafka, smallTopic, slices.Repeat([][]int32{{100}}, smallPartitions)...)
	d.waitAllOn(t, 100)
	var records []*kgo.Record
	for i := range int32(smallPartitions) {
		records = append(records, &kgo.Record{Topic: smallTopic, Partition: i, Value: []byte("record")})
	}
	if err := d.kafka.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	d.reassignAllAtOnce(t, 101) // warms up the JVMs
	d.reassignAllAtOnce(t, 100)
	var operator, baseline time.Duration
	const rounds = 3
	for range rounds {
		drain, atOnce := d.drainSmall(t, 100, 101), d.reassignAllAtOnce(t, 100)
		logSpeed(t, "%d nearly empty replicas: %s with an operation, %s all at once", smallPartitions, seconds(drain), seconds(atOnce))
		operator, baseline = operator+drain, baseline+atOnce
	}
	logSpeed(t, "an operation takes %.2f times as long (target: 2)", operator.Seconds()/baseline.Seconds())
}

func (d *depot) reassignAllAtOnce(t *testing.T, to int32) time.Duration {
	t.Helper()
	var request kadm.AlterPartitionAssignmentsReq
	for i := range int32(smallPartitions) {
		request.Assign(smallTopic, i, []int32{to})
	}
	begin := time.Now()
	responses, err := kadm.NewClient(d.kafka).AlterPartitionAssignments(t.Context(), request)
	if err != nil || responses.Error() != nil {
		t.Fatalf("reassigning: %v, %v", err, responses.Error())
	}
	d.waitAllOn(t, to)
	return time.Since(begin)
}

// drainSmall measures from the creation of an operation to its success.
func (d *depot) drainSmall(t *testing.T, from, to int32) time.Duration {
	t.Helper()
	op := &v1beta1.CruiseControlOperation{Spec: v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{from}}}
	op.GenerateName, op.Namespace, op.Spec.ClusterRef.Name = "drain-", d.namespace, d.name
	watch, begin := d.watchOperations(t), time.Now()
	if err := kube.Create(t.Context(), op); err != nil {
		t.Fatal(err)
	}
	watch.waitPhase(t, 2*time.Minute, op.Name, v1beta1.OperationSucceeded)
	d.waitAllOn(t, to)
	took := time.Since(begin)
	if err := kube.Delete(t.Context(), op); err != nil { // or Koperator would keep the broker empty
		t.Fatal(err)
	}
	waitFor(t, time.Minute, "the broker to be uncordoned", func(ctx context.Context) (string, bool) {
		dirs, err := tryBrokerConfig(ctx, d.kafka, from, "cordoned.log.dirs")
		return fmt.Sprintf("%q, %v", dirs, err), err == nil && dirs == ""
	})
	return took
}

// waitAllOn waits until only one broker has logs of the topic.
func (d *depot) waitAllOn(t *testing.T, id int32) {
	t.Helper()
	waitFor(t, 2*time.Minute, fmt.Sprint("all replicas to be on broker ", id), func(ctx context.Context) (string, bool) {
		dirs, err := kadm.NewClient(d.kafka).DescribeAllLogDirs(ctx, nil)
		logs := map[int32]int{}
		dirs.Each(func(dir kadm.DescribedLogDir) {
			if count := len(dir.Topics[smallTopic]); count > 0 {
				logs[dir.Broker] += count
			}
		})
		return fmt.Sprint(logs, err), err == nil && len(logs) == 1 && logs[id] == smallPartitions
	})
}
