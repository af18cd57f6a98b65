//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestRetainAndQuota has one node with records, which neither a quota nor the deletion of its namespace may take away.
func TestRetainAndQuota(t *testing.T) {
	t.Parallel()
	needLocalCluster(t)
	tell(t, func(t *testing.T) series {
		kc := oneNode("orders", newNamespace(t), 0)
		kc.Spec.PodTemplate = withGracePeriod(20 * time.Second)
		kc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("768Mi")}
		c := start(t, kc)
		c.createTopic(t, invoiceTopic, v1beta1.KafkaTopicSpec{Partitions: invoicePartitions})
		app := c.invoiceUser(t, c.namespace, v1beta1.AuthenticationTLS)
		app.writeInvoices(t, 0, 600)
		app.readInvoices(t, invoiceGroup, 0, 600)
		app.writeInvoices(t, 600, 1000)
		return c.series(story{"SidecarBeyondTheQuota", c.sidecarWaitsForTheQuota}, story{"NamespaceIsDeleted", c.namespaceComesBack}).endingWith(c.dataIsPurged)
	})
}

func (c *testCluster) sidecarWaitsForTheQuota(t *testing.T) {
	limit := c.pod(t, 0).Spec.Containers[0].Resources.Limits.Memory().DeepCopy()
	limit.Add(resource.MustParse("32Mi"))
	quota := &corev1.ResourceQuota{Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourceLimitsMemory: limit}}}
	quota.Name = "team"
	quota.Namespace = c.namespace
	succeed(t, kube.Create(t.Context(), quota))
	waitFor(t, patience, "the quota to count the Pod", func(ctx context.Context) (string, bool) {
		err := kube.Get(ctx, client.ObjectKeyFromObject(quota), quota)
		return fmt.Sprint(quota.Status, err), !new(quota.Status.Used[corev1.ResourceLimitsMemory]).IsZero()
	})

	lives := c.lives(t)
	before := c.mustGet(t).Spec.PodTemplate
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.PodTemplate = &runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec": {"containers": [{"name": "shipper", "image": %q, "command": ["sleep", "3600"],
			"resources": {"limits": {"memory": "64Mi"}}, "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}}`, settings.image)}
	})
	c.waitMessage(t, patience, "exceeded quota team")
	for _, command := range []string{"diff", "why"} {
		if out := plugin(t, command, c.name, "--namespace="+c.namespace); !strings.Contains(out, "exceeded quota team") {
			t.Errorf("%s does not name the quota:\n%s", command, out)
		}
	}
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.PodTemplate = before })
	c.waitReady(t, patience)
	succeed(t, kube.Delete(t.Context(), quota))
	c.requireSameLives(t, lives)
}

// namespaceComesBack applies the same manifests, without any saved Secret, and then runs the first command of the message.
func (c *testCluster) namespaceComesBack(t *testing.T) {
	in := "--namespace=" + c.namespace
	id := c.mustGet(t).Status.ClusterID
	file := writeManifests(t, manifestsOf(t, "namespaces", "--field-selector=metadata.name="+c.namespace)+manifestsOf(t, in, "rolebindings")+
		manifestsOf(t, in, "networkpolicies", "--field-selector=metadata.name="+lockedDown(c.namespace).Name)+manifestsOf(t, in, "kafkaclusters,kafkatopics,kafkausers"))
	mustKubectl(t, "delete", "namespace", c.namespace, "--wait=false")
	waitNamespaceGone(t, c.namespace)
	apply(t, file)

	c.requireNoStart(t)
	c.reattach(t)
	app := invoiceCredentials(t, c.namespace)
	app.readInvoices(t, invoiceGroup, 600, 1000)
	app.readInvoices(t, "billing.audit", 0, 1000)
	if now := kafkaClusterID(t, c.dial(t)); now != id {
		t.Errorf("the cluster ID is %s, and was %s", now, id)
	}
}

// reattach follows the message of a cluster that waits beside its retained volumes.
func (c *testCluster) reattach(t *testing.T) {
	t.Helper()
	_, command, _ := strings.Cut(c.waitMessage(t, patience, "To bring it back: "), "kubectl ")
	command, _, _ = strings.Cut(command, ";")
	mustKubectl(t, strings.Fields(command)...)
	c.waitReady(t, patienceOfStart)
}

// startEmpty runs the last command in the message of a cluster that has lost all its PVCs.
func (c *testCluster) startEmpty(t *testing.T) {
	t.Helper()
	message := c.requireNoStart(t)
	mustKubectl(t, strings.Fields(message[strings.LastIndex(message, "kubectl "):])[1:]...)
}

func (c *testCluster) dataIsPurged(t *testing.T) {
	volumes := func(ctx context.Context) (string, error) {
		return kubectl(ctx, "get", "pv", "--selector="+labelVolumeNamespace+"="+c.namespace, "--output=jsonpath={.items[*].status.phase}")
	}
	mustKubectl(t, "delete", "kafkaclusters.kafka.koperator.dev", c.name, "--namespace="+c.namespace)
	mustKubectl(t, "delete", "pvc", "--namespace="+c.namespace, "--selector="+v1beta1.LabelCluster+"="+c.name)
	waitFor(t, patience, "the volume to be released", func(ctx context.Context) (string, bool) {
		phases, err := volumes(ctx)
		return fmt.Sprint(phases, err), strings.TrimSpace(phases) == string(corev1.VolumeReleased)
	})
	manualPage{"storage.md", t.TempDir(), c.namespace}.follow(t, `"persistentVolumeReclaimPolicy": "Delete"`)
	waitFor(t, patience, "the volume to be gone", func(ctx context.Context) (string, bool) {
		phases, err := volumes(ctx)
		return fmt.Sprint(phases, err), err == nil && strings.TrimSpace(phases) == ""
	})
}
