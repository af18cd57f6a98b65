package balance

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/deployment"
	"koperator.dev/koperator/cruisecontrol/internal/plan"
	"koperator.dev/koperator/internal/ccclient"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/testenv"
	"koperator.dev/koperator/test/cruisecontrol"
)

var managed = []client.Object{
	&corev1.ServiceAccount{}, &corev1.Service{}, &corev1.ConfigMap{}, &appsv1.Deployment{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{},
}

// A new cluster gets its Cruise Control with all that belongs to it, once there are certificates and topics.
func TestCruiseControlIsMade(t *testing.T) {
	testenv.NeedsAPIServer(t, "this controller's path through a real server")
	w := newWorld(t)
	w.standIn.Configure(func(c *cruisecontrol.Config) { c.LoadingTime = 2 * time.Minute })
	w.Must(w.Client.Create(w, w.orders()))
	w.pass()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonKafka, "")
	if w.Exists(name, &appsv1.Deployment{}) {
		t.Fatal("Cruise Control is started before there are its certificates and topics")
	}

	w.playBrokers()
	w.Clock.Step(time.Minute)
	w.pass()
	for _, kind := range managed {
		if !w.Exists(name, kind) {
			t.Errorf("there is no %T", kind)
		} else if !metav1.IsControlledBy(kind, w.cluster()) {
			t.Errorf("%T does not go with the KafkaCluster", kind)
		}
	}
	if topics := w.kafka.Changes(); len(topics) != 3 || !strings.Contains(topics[0], "__CruiseControlMetrics") {
		t.Errorf("Kafka was told %v, want the three topics of Cruise Control", topics)
	}
	api := testenv.Get(w.World, cluster.CruiseControlAPISecretName(orders), &corev1.Secret{})
	for _, key := range []string{"username", "password", "ca.crt", "tls.crt", "tls.key", deployment.APIKeystoreKey, deployment.KeystorePasswordKey, deployment.CredentialsKey} {
		if len(api.Data[key]) == 0 {
			t.Errorf("the Secret of the REST API has no %s", key)
		}
	}

	w.playDeployment()
	w.pass()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonLoading, "")
	w.Clock.Step(2 * time.Minute)
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, reasonReady, "")
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionTrue, reasonPlaced, "")
	status := w.cluster().Status.CruiseControl
	if status.Phase != v1beta1.CruiseControlReady || status.Instance == "" || status.MonitoredPercent == nil {
		t.Errorf("status says %+v", status)
	}
	w.settle()
}

// One question may remain without an answer.
func TestCruiseControlDoesNotAnswer(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.standIn.Kill()
	w.Clock.Step(time.Minute)
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, reasonReady, "")
	w.Clock.Step(time.Minute)
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonUnreachable, "requests to Cruise Control fail (Unreachable)")
}

// An exit code does not tell what Cruise Control has refused.
func TestConditionHasTheLastWordsOfCruiseControl(t *testing.T) {
	w := newWorld(t)
	w.started()
	pod := testenv.Get(w.World, name+"-1", &corev1.Pod{})
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "ConfigException: Invalid value x\n\tat Main.main(Main.java:35)\n"}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, LastTerminationState: ended}}
	w.Must(w.Client.Status().Update(w, pod))
	w.pass()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonPodFailing, "exit code 1 (ConfigException: Invalid value x)")

	w.standIn.Kill()
	pod.Status.ContainerStatuses[0].ContainerID = "containerd://next"
	pod.Status.ContainerStatuses[0].State.Running = &corev1.ContainerStateRunning{}
	w.Must(w.Client.Status().Update(w, pod))
	w.pass()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonPodFailing, "exit code 1")
}

// Without Kafka, Cruise Control would only crash.
func TestCruiseControlStopsWithItsCluster(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	w.setPhase(w.operations()[0], v1beta1.OperationExecuting) // so that another change waits
	for _, isStopped := range []bool{true, false} {
		w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped, spec.CruiseControl.Image = isStopped, "another:1" })
		w.live()
		if replicas := *testenv.Get(w.World, name, &appsv1.Deployment{}).Spec.Replicas; (replicas == 0) != isStopped {
			t.Errorf("Cruise Control has %d replicas, and spec.stopped is %v", replicas, isStopped)
		}
	}
	if told := w.Told("CruiseControlRestarted"); len(told) > 0 {
		t.Errorf("a stop is told as a restart: %v", told)
	}
}

func TestCruiseControlStartsWithAnotherImage(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.live()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped, spec.CruiseControl.Image = false, "another:1" })
	w.live()
	if told := w.Told("CruiseControlRestarted"); len(told) > 0 {
		t.Errorf("a start is told as a restart: %v", told)
	}
}

// With Recreate, as v0.2.0 has it, the next Pod would wait for ever for one on a dead machine. The Deployment changes without a restart.
func TestNextPodDoesNotWaitForOneThatCannotEnd(t *testing.T) {
	testenv.NeedsAPIServer(t, "managed fields")
	w := newWorld(t)
	w.started()
	earlier, err := appsv1ac.ExtractDeployment(testenv.Get(w.World, name, &appsv1.Deployment{}), v1beta1.OwnerCruiseControl)
	w.Must(err)
	earlier.Spec.WithStrategy(appsv1ac.DeploymentStrategy().WithType(appsv1.RecreateDeploymentStrategyType))
	w.Must(w.Client.Apply(w, earlier, client.FieldOwner(v1beta1.OwnerCruiseControl)))
	before := testenv.Get(w.World, name, &appsv1.Deployment{})

	w.restart()
	w.pass()
	after := testenv.Get(w.World, name, &appsv1.Deployment{})
	if rolls := after.Spec.Strategy.RollingUpdate; rolls == nil || rolls.MaxSurge.String() != "0" {
		t.Errorf("the strategy is %+v", after.Spec.Strategy)
	}
	if !equality.Semantic.DeepEqual(before.Spec.Template, after.Spec.Template) {
		t.Error("Cruise Control restarts")
	}
}

// Nothing is written when nothing has changed; what somebody has broken is mended.
func TestDriftIsMended(t *testing.T) {
	testenv.NeedsAPIServer(t, "defaults and managed fields")
	w := newWorld(t)
	w.started()
	w.settle()
	for range 3 {
		w.Clock.Step(time.Minute)
		before := len(w.Writes)
		w.pass()
		if len(w.Writes) != before {
			t.Fatalf("a pass without a change writes %v", w.Writes[before:])
		}
	}
	password := testenv.Get(w.World, cluster.CruiseControlAPISecretName(orders), &corev1.Secret{}).Data["password"]
	for _, kind := range managed {
		w.Must(w.Client.Delete(w, testenv.Get(w.World, name, kind)))
	}
	w.live()
	w.live()
	for _, kind := range managed {
		if !w.Exists(name, kind) {
			t.Errorf("%T is not made again", kind)
		}
	}
	if again := testenv.Get(w.World, cluster.CruiseControlAPISecretName(orders), &corev1.Secret{}).Data["password"]; string(again) != string(password) {
		t.Error("there is another password")
	}
}

// Lesson 19: Cruise Control is not restarted by a change of the very scaling that it works for. It is when it is idle.
func TestNothingIsRolledWhileItIsBusy(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	w.Told("")
	before := testenv.Get(w.World, name, &appsv1.Deployment{}).Generation
	rolled := func() bool { return testenv.Get(w.World, name, &appsv1.Deployment{}).Generation != before }

	op := w.operations()[0]
	w.setPhase(op, v1beta1.OperationExecuting)
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		addBroker(104)(spec)
		spec.Nodes = []v1beta1.Node{{ID: 104, Volumes: []v1beta1.Volume{volume(volumeA, "20Gi")}}}
	})
	for range 3 {
		w.live()
	}
	if rolled() {
		t.Fatal("Cruise Control is restarted while it works for an operation")
	}
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, reasonBusy, "Cruise Control is working on operation "+op.Name)
	if allowed := testenv.Get(w.World, name, &policyv1.PodDisruptionBudget{}).Spec.MaxUnavailable.IntValue(); allowed != 0 {
		t.Error("a drain of its node may evict it while it works for an operation")
	}
	config := testenv.Get(w.World, name, &corev1.ConfigMap{}).Data[deployment.CapacityKey]
	if strings.Contains(config, "104") {
		t.Error("its files are changed though it runs on with the old ones")
	}

	w.setPhase(op, v1beta1.OperationSucceeded)
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = []kafka.Reassignment{{Replicas: []int32{100}}} })
	w.live()
	if rolled() {
		t.Fatal("Cruise Control is restarted while Kafka moves a partition")
	}
	w.kafka.Edit(func(s *kafkafake.State) { s.Reassignments = nil })

	opened, err := w.sessions.For(w, w.cluster())
	w.Must(err)
	_, err = opened.CruiseControl().RemoveBroker(w, ccclient.Execute("somebody-else"), ccclient.RemoveBrokerParameters{BrokerIDs: []int32{102}})
	w.Must(err)
	w.Clock.Step(3 * time.Second)
	w.live()
	if rolled() {
		t.Fatal("Cruise Control is restarted while it executes a plan of somebody else's")
	}
	if phase := w.cluster().Status.CruiseControl.Phase; phase != v1beta1.CruiseControlBusy {
		t.Errorf("its phase is %s", phase)
	}
	for range 30 {
		w.Clock.Step(10 * time.Second)
		w.standIn.Advance()
	}
	w.live()
	if !rolled() {
		t.Fatal("Cruise Control is not restarted though it is idle")
	}
	if len(w.Told("CruiseControlRestarted")) != 1 {
		t.Error("nobody is told of the restart, or more than once")
	}
}

// Somebody has copied the Pod. The first process goes on with its operation.
func TestNothingIsRolledBesideASecondPod(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	w.setPhase(w.operations()[0], v1beta1.OperationExecuting)
	before := testenv.Get(w.World, name, &appsv1.Deployment{}).Generation
	pods := &corev1.PodList{}
	w.Must(w.Client.List(w, pods, client.InNamespace(w.Namespace)))
	first := pods.Items[0]
	second := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "copy", Namespace: w.Namespace, Labels: first.Labels}, Spec: first.Spec}
	w.Must(w.Client.Create(w, second))
	second.Status = first.Status
	w.Must(w.Client.Status().Update(w, second))
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl.Image += "-next" })
	w.pass()
	if testenv.Get(w.World, name, &appsv1.Deployment{}).Generation != before {
		t.Error("Cruise Control is restarted while it works for an operation")
	}
}

// A certificate is renewed in time, and Cruise Control gets it when it is idle.
func TestCertificateIsRenewed(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.settle()
	secret := func() *corev1.Secret {
		return testenv.Get(w.World, cluster.CruiseControlAPISecretName(orders), &corev1.Secret{})
	}
	before, generation := secret(), testenv.Get(w.World, name, &appsv1.Deployment{}).Generation
	w.standIn.Kill() // it would simulate each second of the year
	w.Clock.Step(300 * 24 * time.Hour)
	w.Must(w.standIn.Restart())
	w.live()
	w.live()
	after := secret()
	if string(before.Data["tls.crt"]) == string(after.Data["tls.crt"]) || string(before.Data["ca.crt"]) != string(after.Data["ca.crt"]) {
		t.Error("want a new certificate of the same authority")
	}
	if testenv.Get(w.World, name, &appsv1.Deployment{}).Generation == generation {
		t.Error("Cruise Control is not restarted with it")
	}
}

// A broker that is removed gets one operation, whoever looks how often; put back, it is cancelled.
func TestBrokerRemovedAndPutBack(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	for range 3 {
		w.restart()
		w.live()
	}
	operations := w.operations()
	if len(operations) != 1 || operations[0].Spec.Type != v1beta1.RemoveBrokers || !slices.Equal(operations[0].Spec.Brokers, []int32{102}) {
		t.Fatalf("there are %d operations: %+v", len(operations), operations)
	}
	op := operations[0]
	if op.Labels[v1beta1.LabelOrigin] != v1beta1.OriginPlanner || op.Labels[v1beta1.LabelCluster] != orders || !metav1.IsControlledBy(op, w.cluster()) {
		t.Errorf("nobody can tell whose operation it is: %+v", op.ObjectMeta)
	}
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionFalse, plan.ReasonMoving, op.Name)
	if len(w.Told("OperationCreated")) != 1 {
		t.Error("nobody is told of the operation, or more than once")
	}

	w.setPhase(op, v1beta1.OperationExecuting, func(s *v1beta1.CruiseControlOperationStatus) {
		s.Progress = &v1beta1.OperationProgress{PartitionsFinished: 1, PartitionsTotal: 3}
	})
	w.edit(addBroker(102))
	w.live()
	op = testenv.Get(w.World, op.Name, &v1beta1.CruiseControlOperation{})
	if !op.Spec.Cancel || op.Annotations[v1beta1.AnnotationWithdrawn] == "" {
		t.Error("the operation goes on though its broker is back in the spec")
	}
	w.live()
	w.setPhase(op, v1beta1.OperationCancelled)
	w.live()
	operations = w.operations()
	if len(operations) != 2 || operations[0].Spec.Type != v1beta1.AddBrokers || !slices.Equal(operations[0].Spec.Brokers, []int32{102}) {
		t.Errorf("what was moved is not moved back: %+v", operations)
	}
}

// An operation that has not begun is deleted when it is not wanted any more.
func TestOperationThatHasNotBegun(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	w.edit(addBroker(102))
	w.live()
	if operations := w.operations(); len(operations) != 0 {
		t.Errorf("there is still %s", operations[0].Name)
	}
	w.live()
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionTrue, reasonPlaced, "")
}

// Lesson 2: a KafkaCluster that is restored from Git has no status, and broker 102 is not in it. Nothing is deleted and nothing
// is removed until broker-manager has found it.
func TestRestoredWithoutStatus(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	kc := w.cluster()
	kc.Status = v1beta1.KafkaClusterStatus{}
	w.Must(w.Client.Status().Update(w, kc))
	w.restart()
	w.Writes = nil
	w.Clock.Step(time.Minute)
	w.pass()
	if w.Wrote("create") || w.Wrote("delete") || w.Wrote("patch") {
		t.Errorf("without a status there is written: %v", w.Writes)
	}
}

// What needs a person is said with what to do.
func TestWhatNeedsAPerson(t *testing.T) {
	w := newWorld(t)
	w.started()
	off := false
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl.Automation.RemoveBrokers = &off })
	w.edit(dropBroker(102))
	w.live()
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionFalse, plan.ReasonAutomationOff, "type: RemoveBrokers, brokers: [102]")

	on := true
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl.Automation.RemoveBrokers = &on })
	w.live()
	w.setPhase(w.operations()[0], v1beta1.OperationFailed, func(s *v1beta1.CruiseControlOperationStatus) {
		s.Task = &v1beta1.OperationTask{Attempt: 1, ErrorMessage: "[RackAwareGoal] Insufficient number of racks"}
	})
	w.Told("")
	w.live()
	w.live()
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionFalse, plan.ReasonFailed, "[RackAwareGoal] Insufficient number of racks")
	if len(w.operations()) != 1 || len(w.Told(plan.ReasonFailed)) != 1 {
		t.Error("it is tried again by itself, or not told just once")
	}
}

// A schedule creates a rebalance each time, says when the next one is due, and creates none twice.
func TestRebalanceIsScheduled(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl.Automation.Rebalance = &v1beta1.RebalanceAutomation{Schedule: "0 * * * *"}
	})
	w.live()
	next := w.cluster().Status.CruiseControl.NextRebalance
	if next == nil || !next.Time.Equal(w.Clock.Now().Truncate(time.Hour).Add(time.Hour)) {
		t.Fatalf("the next rebalance is due at %v", next)
	}
	w.Clock.SetTime(next.Time)
	for range 2 {
		w.live()
		w.restart()
		w.live()
	}
	operations := w.operations()
	if len(operations) != 1 || operations[0].Spec.Type != v1beta1.Rebalance || operations[0].Labels[v1beta1.LabelOrigin] != v1beta1.OriginSchedule {
		t.Fatalf("there are %+v", operations)
	}
	if next := w.cluster().Status.CruiseControl.NextRebalance; !next.Time.After(w.Clock.Now()) {
		t.Errorf("the next rebalance was due at %s", next)
	}
	w.Clock.Step(time.Hour)
	w.live()
	if len(w.operations()) != 1 || len(w.Told("RebalanceSkipped")) != 1 {
		t.Error("nobody is told that a rebalance was skipped, or it was not")
	}

	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl.Automation.Rebalance.TimeZone = "Europe/Nowhere"
	})
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonSpec, `there is no time zone "Europe/Nowhere"`)
}

// Whoever brings Cruise Control back does not want the rebalances that were due meanwhile.
func TestRebalancesWithoutCruiseControl(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl.Automation.Rebalance = &v1beta1.RebalanceAutomation{Schedule: "0 * * * *"}
	})
	w.live()
	kept := w.cluster().Spec.CruiseControl
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = nil })
	w.live()
	w.Clock.SetTime(w.Clock.Now().Truncate(time.Hour).Add(150 * time.Minute))
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = kept })
	w.live()
	w.live()
	if operations := w.operations(); len(operations) != 0 {
		t.Errorf("there is %s", operations[0].Name)
	}
}

// A property that Koperator refuses is reported, and Cruise Control runs on without it.
func TestConfigIsRefused(t *testing.T) {
	w := newWorld(t)
	w.started()
	before := testenv.Get(w.World, name, &appsv1.Deployment{}).Generation
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl.Config = v1beta1.Config{"prometheus.password": "s3cret"}
	})
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonSpec, `remove "prometheus.password" from spec.cruiseControl.config`)
	if testenv.Get(w.World, name, &appsv1.Deployment{}).Generation != before {
		t.Error("Cruise Control is restarted")
	}
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl.Config = nil })
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, reasonReady, "")
}

// Finished operations are deleted in time, even if their cluster does not exist any more.
func TestOperationsExpire(t *testing.T) {
	w := newWorld(t)
	w.started()
	for _, cluster := range []string{orders, "gone"} {
		op := &v1beta1.CruiseControlOperation{ObjectMeta: metav1.ObjectMeta{Name: cluster, Namespace: w.Namespace}}
		op.Spec = v1beta1.CruiseControlOperationSpec{ClusterRef: v1beta1.ClusterReference{Name: cluster}, Type: v1beta1.Rebalance, TTLSecondsAfterFinished: new(int32(60))}
		w.Must(w.Client.Create(w, op))
		w.setPhase(op, v1beta1.OperationSucceeded, func(s *v1beta1.CruiseControlOperationStatus) { s.CompletionTime = &metav1.Time{Time: w.Clock.Now()} })
		result, err := w.reconciler.Reconcile(w, ctrl.Request{NamespacedName: w.Key(cluster)})
		w.Must(err)
		if result.RequeueAfter > time.Minute || !w.Exists(cluster, op) {
			t.Errorf("%s is deleted at once, or looked at again after %s", cluster, result.RequeueAfter)
		}
		w.Clock.Step(time.Minute)
		_, err = w.reconciler.Reconcile(w, ctrl.Request{NamespacedName: w.Key(cluster)})
		w.Must(err)
		if w.Exists(cluster, op) {
			t.Errorf("%s is still there after its time", cluster)
		}
	}
}

// A disk that has failed is noticed though nothing else happens, and its replicas are made again elsewhere after a while.
func TestDiskFails(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Offline = []int32{s.Partitions[0].Replicas[0]} })
	w.Clock.Step(time.Minute)
	w.live()
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionFalse, plan.ReasonOffline, "")
	w.Clock.Step(4 * time.Minute)
	w.live()
	if len(w.operations()) > 0 {
		t.Error("it gets no time to come back")
	}
	w.Clock.Step(time.Minute)
	w.live()
	if operations := w.operations(); len(operations) != 1 || operations[0].Spec.Type != v1beta1.FixOfflineReplicas {
		t.Errorf("there are %+v", operations)
	}
}

// The grant of an operation that is gone or over is given back; nobody else's is.
func TestGrantIsGivenBack(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	op := w.operations()[0]
	holder := func() string {
		t.Helper()
		w.live()
		read, err := disruptionlock.Read(w, w.Client, nameOf(w.cluster()))
		w.Must(err)
		return read.Holder
	}
	w.take(op.Name)
	w.setPhase(op, v1beta1.OperationExecuting)
	if holder() != op.Name {
		t.Error("it is taken from an operation that is under way")
	}
	w.setPhase(op, v1beta1.OperationFailed)
	if holder() != "" {
		t.Error("an operation that is over keeps it")
	}
	w.take("gone")
	if holder() != "" {
		t.Error("an operation that does not exist keeps it")
	}
	w.setPhase(op, v1beta1.OperationQueued)
	_, err := disruptionlock.Take(w, w.Client, disruptionlock.Request{Cluster: nameOf(w.cluster()), Holder: op.Name, What: "before the backup"}, op.CreationTimestamp.Add(-time.Hour))
	if w.Must(err); holder() != "" {
		t.Error("a restored operation has it without knowing, and those before it in the queue wait for ever")
	}
	w.take(disruptionlock.BrokerManager)
	if holder() != disruptionlock.BrokerManager {
		t.Error("it is taken from broker-manager")
	}
}

// Cruise Control goes when it is not in the spec any more. What Koperator wanted from it is withdrawn, and can be wanted again.
func TestCruiseControlIsRemoved(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.edit(dropBroker(102))
	w.live()
	op := w.operations()[0]
	w.setPhase(op, v1beta1.OperationExecuting)
	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = nil })
	w.pass()
	if op = w.operations()[0]; op.Spec.Cancel {
		t.Errorf("the built-in engine does not get the operation: %+v", op.Spec)
	}
	for _, kind := range managed {
		if w.Exists(name, kind) {
			t.Errorf("%T is left", kind)
		}
	}
	if w.Exists(cluster.CruiseControlAPISecretName(orders), &corev1.Secret{}) {
		t.Error("the Secret of the REST API is left")
	}
	w.pass()
	status := w.cluster().Status
	if meta.FindStatusCondition(status.Conditions, v1beta1.ConditionCruiseControlReady) != nil || len(status.Nodes) == 0 {
		t.Errorf("status says %+v", status)
	}
	w.settle()
}

// A restore from a backup drops owners. What a person has copied has none either, and stays.
func TestRestoredCruiseControlIsRemoved(t *testing.T) {
	w := newWorld(t)
	w.started()
	for _, kind := range managed {
		obj := testenv.Get(w.World, name, kind.DeepCopyObject().(client.Object))
		obj.SetOwnerReferences(nil)
		w.Must(w.Client.Update(w, obj))
	}
	copied := testenv.Get(w.World, name, &corev1.ConfigMap{})
	copied.ObjectMeta = metav1.ObjectMeta{Namespace: w.Namespace, Name: name + "-copy", Labels: copied.Labels}
	w.Must(w.Client.Create(w, copied))

	w.edit(func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = nil })
	w.pass()
	for _, kind := range managed {
		if w.Exists(name, kind.DeepCopyObject().(client.Object)) {
			t.Errorf("%T is left", kind)
		}
	}
	if w.Exists(cluster.CruiseControlAPISecretName(orders), &corev1.Secret{}) {
		t.Error("the Secret of the REST API is left")
	}
	if !w.Exists(copied.Name, copied) {
		t.Error("the copy is deleted")
	}
}

// A person takes Cruise Control over. It keeps its name and its labels.
func TestCruiseControlThatWasTakenOverStays(t *testing.T) {
	w := newWorld(t)
	w.started()
	theirs := testenv.Get(w.World, name, &appsv1.Deployment{})
	theirs.OwnerReferences = nil
	w.Must(w.Client.Update(w, theirs))
	w.edit(func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{External: &v1beta1.ExternalCruiseControl{URL: w.url}, MetricsReporter: &v1beta1.MetricsReporter{Enabled: new(bool)}}
	})
	w.pass()
	if !w.Exists(name, theirs) {
		t.Error("their Cruise Control is deleted")
	}
}

// Of a Cruise Control that is somebody else's there are operations and a status, and no objects.
func TestExternalCruiseControl(t *testing.T) {
	w := newWorld(t)
	kc := w.orders()
	kc.Spec.CruiseControl = &v1beta1.CruiseControl{External: &v1beta1.ExternalCruiseControl{URL: w.url}, MetricsReporter: &v1beta1.MetricsReporter{Enabled: new(bool)}}
	w.Must(w.Client.Create(w, kc))
	w.playBrokers()
	w.kafka.AddTopic("orders", 1, []int32{100, 101}, []int32{102, 103})
	w.Clock.Step(2 * time.Second)
	w.live()
	w.live()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionTrue, reasonReady, "")
	for _, kind := range managed {
		if w.Exists(name, kind) {
			t.Errorf("there is a %T", kind)
		}
	}
	w.edit(dropBroker(102))
	w.live()
	if len(w.operations()) != 1 {
		t.Error("there is no operation for the broker that was removed")
	}
}

// A KafkaCluster that is being deleted is left to the garbage collector.
func TestClusterIsDeleted(t *testing.T) {
	w := newWorld(t)
	w.started()
	kc := w.cluster()
	kc.Finalizers = []string{v1beta1.FinalizerShutdown}
	w.Must(w.Client.Update(w, kc))
	w.Must(w.Client.Delete(w, kc))
	w.Writes = nil
	w.pass()
	if len(w.Writes) > 0 {
		t.Errorf("there is written: %v", w.Writes)
	}
	kc = w.cluster()
	kc.Finalizers = nil
	w.Must(w.Client.Update(w, kc))
	w.pass()
}

// While Kafka cannot be asked nothing is planned, and everything else goes on; an answer that is lost does no harm.
func TestKafkaFails(t *testing.T) {
	w := newWorld(t)
	w.kafka.Inject(kafkafake.Fault{Method: "CreateTopics", Call: 1, AfterEffect: true})
	w.Must(w.Client.Create(w, w.orders()))
	w.playBrokers()
	w.kafka.AddTopic("orders", 1, []int32{100, 101}, []int32{101, 102}, []int32{102, 100}, []int32{100, 102})
	w.pass()
	w.requireCondition(v1beta1.ConditionCruiseControlReady, metav1.ConditionFalse, reasonKafka, "cannot create Cruise Control's topics yet")
	w.pass()
	if !w.Exists(name, &appsv1.Deployment{}) {
		t.Error("Cruise Control is not started once its topics are there")
	}

	w.kafka.SetDown(true)
	w.edit(dropBroker(102))
	w.Must(w.Client.Delete(w, testenv.Get(w.World, name, &networkingv1.NetworkPolicy{})))
	w.live()
	w.requireCondition(v1beta1.ConditionDataPlaced, metav1.ConditionFalse, plan.ReasonKafkaUnreachable, "")
	if len(w.operations()) > 0 {
		t.Error("an operation is made though nobody knows what is on the broker")
	}
	if !w.Exists(name, &networkingv1.NetworkPolicy{}) {
		t.Error("what was deleted waits for Kafka")
	}
	w.kafka.SetDown(false)
	w.live()
	if len(w.operations()) != 1 {
		t.Error("there is no operation though Kafka answers again")
	}
}

// Topics that are to have another number of replicas get one operation for all of them.
func TestReplicationFactorsChange(t *testing.T) {
	w := newWorld(t)
	w.started()
	for _, name := range []string{"clicks", "views"} {
		topic := &v1beta1.KafkaTopic{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.Namespace},
			Spec:       v1beta1.KafkaTopicSpec{ClusterRef: v1beta1.NamespacedClusterReference{Name: orders}, ReplicationFactor: 2},
		}
		w.Must(w.Client.Create(w, topic))
		topic.Status = v1beta1.KafkaTopicStatus{ObservedGeneration: topic.Generation, TopicName: name, DesiredReplicationFactor: 2}
		w.Must(w.Client.Status().Update(w, topic))
	}
	for range 2 {
		w.live()
		w.restart()
	}
	operations := w.operations()
	if len(operations) != 1 || operations[0].Spec.Type != v1beta1.ChangeReplicationFactor {
		t.Fatalf("there are %+v", operations)
	}
	if topics := operations[0].Spec.Topics; topics.ReplicationFactor != 2 || !slices.Equal(topics.Names, []string{"clicks", "views"}) {
		t.Errorf("the operation is for %+v", topics)
	}
}

// broker-manager restarts a broker with a failed disk every half hour.
func TestDiskIsRepairedThoughItsBrokerRestarts(t *testing.T) {
	w := newWorld(t)
	w.started()
	var id int32
	w.kafka.Edit(func(s *kafkafake.State) {
		id = s.Partitions[0].Replicas[0]
		s.Partitions[0].Offline = []int32{id}
	})
	for minute := range 7 {
		w.kafka.Edit(func(s *kafkafake.State) {
			broker := s.Brokers[id]
			broker.Fenced = minute == 3
			s.Brokers[id] = broker
		})
		w.Clock.Step(time.Minute)
		w.live()
	}
	if operations := w.operations(); len(operations) != 1 {
		t.Errorf("there are %+v", operations)
	}
}

// Who waits for the condition may delete the machine of the broker next.
func TestDataIsNotPlacedBeforeTheRemovalIsSeen(t *testing.T) {
	w := newWorld(t)
	w.started()
	kc := w.cluster()
	dropBroker(102)(&kc.Spec)
	w.Must(w.Client.Update(w, kc))
	w.live()
	for _, c := range w.cluster().Status.Conditions {
		if c.Type == v1beta1.ConditionDataPlaced && c.Status == metav1.ConditionTrue && c.ObservedGeneration == kc.Generation {
			t.Error("the data is said to be placed, and nothing has moved")
		}
	}
}

// The controller of operations shares the session, and sees a broker go while a pass that has not asked Kafka is under way.
func TestBrokerGoesDuringAPass(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.pass()
	all := steps
	defer func() { steps = all }()
	steps = slices.Insert(slices.Clone(all), 0, reconcile.Step[*scope]{Name: "meanwhile", Run: func(s *scope, ctx context.Context) error {
		w.kafka.Crash(101)
		_, err := s.session.Describe(ctx)
		return err
	}})
	w.pass()
	if c := meta.FindStatusCondition(w.cluster().Status.Conditions, v1beta1.ConditionDataPlaced); c.Reason == plan.ReasonKafkaUnreachable {
		t.Error(c.Message)
	}
}

// The volume works again while Kafka cannot be asked, and has only just failed once more.
func TestVolumeFailsAnewAfterAGap(t *testing.T) {
	w := newWorld(t)
	w.started()
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Offline = []int32{100} })
	w.Clock.Step(time.Minute)
	w.live()
	w.kafka.SetDown(true)
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Offline = nil })
	w.Clock.Step(2 * time.Hour)
	w.live()
	w.kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].Offline = []int32{100} })
	w.kafka.SetDown(false)
	w.live()
	if ops := w.operations(); len(ops) > 0 {
		t.Errorf("%s is created at once", ops[0].Name)
	}
}
