//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestAllPVCsAreDeleted prunes every PVC twice. The first time, the retained PersistentVolumes bring all back.
func TestAllPVCsAreDeleted(t *testing.T) {
	t.Parallel()
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := alone(newCluster("orders", newNamespace(t), ordersControllers, []int32{100}))
		kc.Spec.Config["offsets.topic.num.partitions"] = "1"
		kc.Spec.Listeners = append(kc.Spec.Listeners, scramListener())
		kc.Spec.PodTemplate = withGracePeriod(20 * time.Second) // a broker without controllers would take five minutes to stop
		c := start(t, kc)
		c.waitCondition(t, v1beta1.ConditionMetadataIntact, 15*time.Second) // True once there is a checkpoint
		return c.series(story{"WhileItRuns", c.retainedVolumesComeBack}, story{"WhileItIsStopped", c.lossIsAccepted})
	})
}

func (c *testCluster) retainedVolumesComeBack(t *testing.T) {
	spreadTopic(t, c.dial(t), invoiceTopic, invoicePartitions, 1)
	app, id := c.invoiceUser(t, c.namespace, v1beta1.AuthenticationSCRAM), c.mustGet(t).Status.ClusterID
	app.writeInvoices(t, 0, 600)
	app.readInvoices(t, invoiceGroup, 0, 600)
	app.writeInvoices(t, 600, 1000)

	mustKubectl(t, "delete", "pvc", "--all", "--wait=false", "-n", c.namespace)
	mustKubectl(t, "delete", "pods", "--all", "-n", c.namespace)
	c.requireNoStart(t)

	c.reattach(t)
	mustKubectl(t, "annotate", "kafkaclusters.kafka.koperator.dev", c.name, "-n", c.namespace, "kafka.koperator.dev/reattach-volumes-")
	app.readInvoices(t, invoiceGroup, 600, 1000)
	app.readInvoices(t, "billing.audit", 0, 1000)
	if now := kafkaClusterID(t, c.dial(t)); now != id {
		t.Errorf("the cluster ID is %s, and was %s", now, id)
	}
}

func (c *testCluster) lossIsAccepted(t *testing.T) {
	spreadTopic(t, c.dial(t), "lost", 1, 1)
	c.stopAll(t)
	mustKubectl(t, "delete", "pvc", "--all", "-n", c.namespace)
	c.resume(t)

	c.startEmpty(t)
	c.waitReady(t, patienceOfStart)
	if topics, err := kadm.NewClient(c.dial(t)).ListTopics(t.Context()); err != nil || topics.Has("lost") {
		t.Errorf("the empty cluster has the topics %v (%v)", topics.Names(), err)
	}
}

// requireNoStart returns the MESSAGE of a cluster that waits for its volumes. A Pod that was created while its PVC was still terminating
// stays, but cannot be scheduled.
func (c *testCluster) requireNoStart(t *testing.T) string {
	t.Helper()
	message := c.waitMessage(t, patience, "all PVCs are gone")
	isIdle := func(context.Context) (string, bool) {
		claims, pods := c.claims(t), c.podList(t)
		maps.DeleteFunc(pods, func(_ int32, pod *corev1.Pod) bool { return pod.Spec.NodeName == "" })
		return fmt.Sprintf("PVCs %v, scheduled Pods %v", sorted(claims), sorted(pods)), len(claims)+len(pods) == 0
	}
	waitFor(t, time.Minute, "the last PVC and scheduled Pod to be gone", isIdle)
	holds(t, 10*time.Second, "that nothing starts", isIdle)
	return message
}
