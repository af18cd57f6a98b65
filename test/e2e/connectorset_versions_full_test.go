//go:build e2e && full

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestConnectorSetVersions starts a worker of Kafka 4.2, and changes the settings of the default version's workers while they copy a table.
func TestConnectorSetVersions(t *testing.T) {
	needLocalCluster(t)
	tenant := newNamespace(t)
	b := newBusy(t, func(spec *v1beta1.KafkaClusterSpec) {
		selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{corev1.LabelMetadataName: v1beta1.LabelValue(tenant)}}
		spec.AllowedNamespaces = []v1beta1.AllowedNamespaces{{Selector: selector, Owns: []v1beta1.NamePrefix{"payments."}}}
	})
	t.Run("Kafka42Joins", b.workerOf42Joins)
	p := startPipeline(t, b, tenant)
	t.Run("ExactlyOnceIsTurnedOn", p.exactlyOnceIsTurnedOn)
	t.Run("OneWorkerIsEvictedAtATime", p.oneWorkerIsEvicted)
	t.Run("ExactlyOnceIsTurnedOff", p.exactlyOnceIsTurnedOff)
	p.requireOneSnapshot(t)
	b.clients.leave(t)
}

// workerOf42Joins also checks the log's settings.
func (b *busy) workerOf42Joins(t *testing.T) {
	set := &v1beta1.KafkaConnectorSet{ObjectMeta: metav1.ObjectMeta{Namespace: b.namespace, Name: "older"}}
	b.runOnTestImage(t, set)
	set.Spec.Version, set.Spec.Image = "4.2.1", "localhost/kafka:4.2.1"
	const herder = "org.apache.kafka.connect.runtime.distributed.DistributedHerder"
	set.Spec.Logging = &v1beta1.Logging{Format: "JSON", Root: "ERROR", Loggers: map[string]v1beta1.LogLevel{herder: "DEBUG"}}
	createAll(t, set)
	t.Cleanup(func() { collectSet(t, set) })
	waitSetReady(t, set)

	lines := map[string]int{}
	for line := range strings.Lines(mustKubectl(t, "logs", "-n", set.Namespace, "deployment/older-worker-0", "-c", "connect")) {
		var entry struct{ Level, Logger string }
		if json.Unmarshal([]byte(line), &entry) != nil { // Java's own warnings
			continue
		}
		lines[entry.Level]++
		if entry.Logger != herder && entry.Level != "ERROR" {
			t.Fatalf("the worker has logged %s", line)
		}
	}
	if lines["DEBUG"] == 0 {
		t.Errorf("the log's JSON lines by level are %v", lines)
	}
	mustKubectl(t, "delete", "kopcs", "-n", set.Namespace, set.Name, "--wait=false")
}

// exactlyOnceIsTurnedOn also finds the plugins' jars in a subdirectory, and adds a pull Secret.
func (p *pipeline) exactlyOnceIsTurnedOn(t *testing.T) {
	createAll(t, &corev1.Secret{ObjectMeta: p.named("registry"), Type: corev1.SecretTypeDockerConfigJson, StringData: map[string]string{corev1.DockerConfigJsonKey: `{"auths": {}}`}})
	modify(t, p.set, func() {
		p.set.Spec.Config = v1beta1.Config{"exactly.once.source.support": "enabled"}
		p.set.Spec.Connectors[0].Config["exactly.once.support"] = "required"
		p.set.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "registry"}}
		for i := range p.set.Spec.Plugins {
			p.set.Spec.Plugins[i].Path = "/"
		}
	})
	p.requireSwitch(t, "enabled")
	if secrets := p.workers(t)[0].Spec.ImagePullSecrets; len(secrets) != 1 {
		t.Errorf("a worker's pull Secrets are %v", secrets)
	}
	admin := kadm.NewClient(p.dial(t))
	waitFor(t, patience, "the source to commit a transaction", func(ctx context.Context) (string, bool) {
		all, err := admin.ListTransactions(ctx, nil, []string{"CompleteCommit"})
		_, hasCommitted := all["payments.cdc-billing-0"]
		return fmt.Sprint(all, err), hasCommitted
	})
}

func (p *pipeline) exactlyOnceIsTurnedOff(t *testing.T) {
	modify(t, p.set, func() { delete(p.set.Spec.Connectors[0].Config, "exactly.once.support") })
	waitSetReady(t, p.set)
	modify(t, p.set, func() { p.set.Spec.Config = nil })
	p.requireSwitch(t, "disabled")
}

// requireSwitch waits until both workers have a value of exactly.once.source.support, and watches the way there.
func (p *pipeline) requireSwitch(t *testing.T, to string) {
	wasPreparing := false
	took := waitFor(t, patienceOfStart, "two workers that are "+to, func(context.Context) (string, bool) {
		modes := map[string]int{}
		for _, pod := range p.workers(t) {
			_, rest, isSet := strings.Cut(pod.Annotations["kafka.koperator.dev/worker.properties"], "exactly.once.source.support=")
			if !isSet {
				rest = "disabled"
			}
			modes[strings.Fields(rest)[0]]++
		}
		if modes["disabled"] > 0 && modes["enabled"] > 0 {
			t.Fatal("a disabled worker runs beside an enabled one")
		}
		wasPreparing = wasPreparing || modes["preparing"] > 0
		return fmt.Sprint(modes), modes[to] == 2
	})
	logSpeed(t, "exactly-once was %s after %s", to, seconds(took+waitSetReady(t, p.set)))
	if !wasPreparing {
		t.Error("no worker was preparing")
	}
	p.requireEveryRow(t)
}

func (p *pipeline) oneWorkerIsEvicted(t *testing.T) {
	evict := func(ctx context.Context, pod *corev1.Pod) error {
		return kube.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{})
	}
	workers := p.workers(t)
	waitNoError(t, "the first eviction", func(ctx context.Context) error { return evict(ctx, &workers[0]) })
	if err := evict(t.Context(), &workers[1]); !apierrors.IsTooManyRequests(err) {
		t.Errorf("the second eviction: %v", err)
	}
	waitSet(t, p.set, patience, "^False")
	p.requireEveryRow(t)
}
