package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/records"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/statuspage"
)

// lagTimeout is short, because the status must stay quick while a broker hangs.
const lagTimeout = 3 * time.Second

// showLag follows the status with the groups that lag most. Only Kafka knows them, so it skips a cluster that does not answer.
func (c *connection) showLag(ctx context.Context, names []string, out io.Writer) error {
	clusters := &v1beta1.KafkaClusterList{}
	_ = c.List(ctx, clusters, client.InNamespace(c.namespace)) // the status has reported an error
	for i := range clusters.Items {
		kc := &clusters.Items[i]
		isChosen := len(names) == 0 || kc.Name == names[0]
		if !isChosen || !meta.IsStatusConditionTrue(kc.Status.Conditions, v1beta1.ConditionKafkaReachable) {
			continue
		}
		lags, err := c.readLags(ctx, kc)
		if root := lagTree(kc.Name, lags, err); len(root.below) > 0 {
			if _, err := fmt.Fprint(out, root); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *connection) readLags(ctx context.Context, kc *v1beta1.KafkaCluster) ([]kafka.Lag, error) {
	ctx, cancel := context.WithTimeout(ctx, lagTimeout)
	defer cancel()
	admin, err := c.kafkaOf(ctx, kc)
	if err != nil {
		return nil, err
	}
	return admin.Lags(ctx)
}

func lagTree(cluster string, lags []kafka.Lag, failure error) tree {
	const most = 3
	root := tree{text: cluster + ": groups that lag most"}
	lagging := statuspage.Lagging(lags)
	for _, lag := range lagging[:min(len(lagging), most)] {
		root.add("%s: %d records of %s", records.Show([]byte(lag.Group)), lag.Records, lag.Topic)
	}
	if failure != nil {
		root.add("not shown: %v", failure)
	}
	return root
}
