//go:build e2e && full

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"k8s.io/apimachinery/pkg/runtime"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// The names of the example in docs/repair.md.
const (
	damagedNode  = int32(100)
	damagedPVC   = "orders-100-a"
	damagedTopic = "clicks"
)

// TestUnusableVolume keeps the only node from starting in three ways. MESSAGE names each cause, and the fix of docs/repair.md works.
func TestUnusableVolume(t *testing.T) {
	t.Parallel()
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		c := start(t, oneNode("orders", newNamespace(t), damagedNode))
		c.keepLedger(t, 1, 1)
		return c.series(
			story{"CheckpointIsDamaged", c.checkpointIsDamaged},
			story{"VolumeIsReadOnly", c.volumeIsReadOnly},
			story{"UserIsChanged", c.userIsChanged},
		)
	})
}

func (c *testCluster) checkpointIsDamaged(t *testing.T) {
	cl := c.dial(t)
	createTopic(t, cl, damagedTopic, []int32{damagedNode})
	mustProduce(t, cl, &kgo.Record{Topic: damagedTopic, Value: []byte("1")})
	file := damagedTopic + "-0/leader-epoch-checkpoint"

	c.stopAll(t)
	c.onVolume(t, damagedPVC, "cd kafka-logs; rm .kafka_cleanshutdown; head -c 8 /dev/zero 1<> "+file, "")
	c.resume(t)
	c.waitMessage(t, patience, "the file "+cluster.LogDir(dataVolume)+"/"+file+" is damaged: delete it")

	manualPage{"repair.md", t.TempDir(), c.namespace}.follow(t, "kubectl debug")
	c.waitReady(t, patience)
	requireAll(t, damagedTopic, []int{1}, c.readAll(t, damagedTopic))
}

func (c *testCluster) volumeIsReadOnly(t *testing.T) {
	c.stopAll(t)
	c.onVolume(t, damagedPVC, "mount -o remount,ro $PWD", "")
	c.resume(t)
	c.waitMessage(t, patience, "volume a is read-only")

	c.onVolume(t, damagedPVC, "mount -o remount,rw $PWD", "")
	succeed(t, kube.Delete(t.Context(), c.pod(t, damagedNode)))
}

func (c *testCluster) userIsChanged(t *testing.T) {
	set := func(fields ...string) {
		c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
			spec.PodTemplate = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"securityContext": {%s}}}`, strings.Join(fields, ", "))}
		})
	}
	set(`"runAsUser": 10001`)
	c.waitMessage(t, patience, "the files on volume a belong to another user")
	set(`"runAsUser": 10001`, `"fsGroup": 10001`)
}
