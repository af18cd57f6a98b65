package kafkaconnect

import (
	"context"
	"fmt"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) scaleTo(workers int32) {
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Workers = &workers })
	w.runFor(30 * time.Second)
}

// requireBudget takes minAvailable, or "none".
func (w *world) requireBudget(want string) {
	w.Helper()
	budget, got := &policyv1.PodDisruptionBudget{}, "none"
	if w.Exists("cdc-workers", budget) {
		got = fmt.Sprint(budget.Spec.MinAvailable)
	}
	if got != want {
		w.Fatalf("the budget is %s, want %s", got, want)
	}
}

func TestTheBudgetLetsOneWorkerGo(t *testing.T) {
	w := newWorld(t)
	for _, step := range []struct {
		workers int32
		want    string
	}{{1, "none"}, {3, "2"}, {2, "1"}, {1, "none"}, {2, "1"}, {0, "none"}} {
		w.scaleTo(step.workers)
		w.requireBudget(step.want)
	}
}

func TestTheBudgetDoesNotCountWorkersThatCannotBeCreated(t *testing.T) {
	w := newWorld(t)
	w.deploy()
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Config = v1beta1.Config{"a": "${secrets:missing:key}"} })
	w.scaleTo(2)
	w.requireBudget("none")
}

func TestTheBudgetGivesWayToAUsersOwn(t *testing.T) {
	w := newWorld(t)
	w.create(&policyv1.PodDisruptionBudget{}, `{metadata: {name: database}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: db}}}}`)
	w.scaleTo(2)
	w.requireBudget("1")
	w.create(&policyv1.PodDisruptionBudget{}, `{metadata: {name: own}, spec: {maxUnavailable: 2, selector: {matchLabels: {app.kubernetes.io/name: kafka-connect}}}}`)
	w.deploy()
	w.requireBudget("none")
}

// withPodMonitors accepts every write of a PodMonitor, and counts the deletions.
type withPodMonitors struct {
	client.Client
	deletions int
}

func (c *withPodMonitors) Apply(ctx context.Context, obj runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	if monitor, isUnstructured := obj.(interface{ GetKind() string }); isUnstructured && monitor.GetKind() == "PodMonitor" {
		return nil
	}
	return c.Client.Apply(ctx, obj, options...)
}

func (c *withPodMonitors) Delete(ctx context.Context, obj client.Object, options ...client.DeleteOption) error {
	if obj.GetObjectKind().GroupVersionKind().Kind == "PodMonitor" {
		c.deletions++
		return nil
	}
	return c.Client.Delete(ctx, obj, options...)
}

func TestThePodMonitorIsDeletedOnce(t *testing.T) {
	w := newWorld(t)
	api := &withPodMonitors{Client: w.r.Client}
	w.r.Client = api
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Metrics = &v1beta1.WorkerMetrics{} })
	w.deploy()
	w.edit(func(spec *v1beta1.KafkaConnectorSetSpec) { spec.Metrics = nil })
	for range 3 {
		w.pass()
		w.Clock.Step(time.Hour)
	}
	if api.deletions != 1 {
		t.Errorf("it was deleted %d times", api.deletions)
	}
}

func TestAnOrphanedBudgetIsTakenBack(t *testing.T) {
	w := newWorld(t)
	w.scaleTo(3)
	b := testenv.Get(w.World, "cdc-workers", &policyv1.PodDisruptionBudget{})
	b.OwnerReferences = nil // delete --cascade=orphan and apply again, or a restore
	w.Must(w.Client.Update(w, b))
	w.r.forget(w.Key("cdc"))
	w.scaleTo(2)
	w.requireBudget("1")
}

func TestTheBudgetFollowsTheClustersSwitch(t *testing.T) {
	w := newWorld(t)
	w.scaleTo(2)
	if policy := testenv.Get(w.World, "cdc-workers", &policyv1.PodDisruptionBudget{}).Spec.UnhealthyPodEvictionPolicy; policy == nil || *policy != policyv1.AlwaysAllow {
		t.Error("a worker that keeps crashing would block a drain")
	}
	kc := &v1beta1.KafkaCluster{}
	w.Must(w.Client.Get(w, client.ObjectKey{Namespace: w.clusterNamespace, Name: "orders"}, kc))
	kc.Spec.DisruptionBudgets = &v1beta1.DisruptionBudgets{Enabled: new(false)}
	w.Must(w.Client.Update(w, kc))
	w.pass()
	if w.Exists("cdc-workers", &policyv1.PodDisruptionBudget{}) {
		t.Error("the set has a budget")
	}
}
