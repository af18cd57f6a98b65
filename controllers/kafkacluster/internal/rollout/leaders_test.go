package rollout

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

func TestReturningLeaders(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*snapshottest.Cluster)
		// The brokers became ready an hour ago.
		within time.Duration
		want   int
	}{
		"caught up":                 {func(*snapshottest.Cluster) {}, 2 * time.Hour, 1},
		"older than the operation":  {func(*snapshottest.Cluster) {}, time.Minute, 0},
		"lags in another partition": {func(c *snapshottest.Cluster) { c.Kafka.Partitions[1].ISR = []int32{100} }, 2 * time.Hour, 0},
		"stopping":                  {func(c *snapshottest.Cluster) { c.Terminate(c.Pods[101]) }, 2 * time.Hour, 0},
		"paused":                    {func(c *snapshottest.Cluster) { c.Resource.Spec.Paused = true }, 2 * time.Hour, 0},
		"turned off": {func(c *snapshottest.Cluster) {
			c.Resource.Spec.Config = v1beta1.Config{"auto.leader.rebalance.enable": "False"}
		}, 2 * time.Hour, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := snapshottest.Running(t, snapshottest.Orders())
			c.AddTopic("payments", 1, 101, 100)
			c.AddTopic("refunds", 1, 100, 101)
			c.Kafka.Partitions[0].Leader = 100
			test.change(c)
			if got := (&Survey{Cluster: c.Snapshot()}).ReturningLeaders(c.Now.Add(-test.within)); len(got) != test.want {
				t.Errorf("got %v, want %d partitions", got, test.want)
			}
		})
	}
}
