package kafkacluster_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// A broker that leaves gets nothing new, and everything again when it is put back. What others set stays.
func TestLeavingBrokerIsCordoned(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].Config = v1beta1.Config{"num.io.threads": "9"}
	})
	kc := w.Cluster("orders")
	w.Kafka.AddTopic("payments", 1, []int32{102, 100})
	w.Kafka.Edit(func(s *kafkafake.State) {
		s.Configs[102] = map[string]string{"leader.replication.throttled.rate": "1000"}
	})
	w.PassUntilIdle("orders")
	before := w.DynamicConfig(102)
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(3)
	want := maps.Clone(before)
	want[harness.CordonedLogDirs] = "*"
	if got := w.DynamicConfig(102); !maps.Equal(got, want) {
		t.Errorf("broker 102 has %v, want %v", got, want)
	}
	if got := w.DynamicConfig(101); got[harness.CordonedLogDirs] != "" {
		t.Errorf("broker 101 is cordoned, too: %v", got)
	}
	w.RestartManager()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups = kc.Spec.NodeGroups })
	w.Cycles(3)
	if got := w.DynamicConfig(102); !maps.Equal(got, before) {
		t.Errorf("broker 102 has %v, want %v", got, before)
	}
}

// Kafka before 4.3 knows no cordon, and 4.3 refuses it before its metadata.version was raised: the broker drains without,
// and everything else is set.
func TestDrainingWithoutCordon(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*world){
		"Kafka 4.2": func(w *world) {
			pod := w.Pod("orders-102")
			pod.Labels[v1beta1.LabelVersion] = "4.2.1"
			w.Must(w.Client.Update(w, pod))
		},
		"metadata.version of 4.2": func(w *world) {
			w.Kafka.Inject(kafkafake.Fault{Method: "AlterDynamicConfig", Err: fmt.Errorf("%w (it requires metadata.version >= 4.3-IV0)", kerr.InvalidConfig)})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.WithSecondVolume()
			w.Place(harness.VolumeB)
			prepare(w)
			w.SetVolumes(102)
			w.Cycles(2)
			if refused := w.BlockedBy("cordon of broker 102").Reason == "CordonRefused"; refused != (name != "Kafka 4.2") {
				t.Errorf("blocked by %+v", w.Cluster("orders").Status.BlockedBy)
			}
			w.Place(harness.VolumeA)
			w.Cycles(6)
			if w.ClaimOf(harness.VolumeB) != nil {
				t.Errorf("the volume does not go: %+v", w.Cluster("orders").Status.BlockedBy)
			}
			if got := w.DynamicConfig(102)[harness.CordonedLogDirs]; got != "" {
				t.Errorf("cordoned: %q", got)
			}
		})
	}
}

// A broker that drains is repaired, and its certificate stays.
func TestDrainingBrokerLives(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Kafka.AddTopic("payments", 1, []int32{102, 100})
	certificate := testenv.Get(w.World, "orders-102-tls", &corev1.Secret{}).Data[corev1.TLSCertKey]
	w.Edit("orders", harness.DropNode(102))
	w.Cycles(2)
	w.Remove(w.Pod("orders-102"))
	w.Cycles(2)
	if !nodestate.IsReady(w.Pod("orders-102")) || string(testenv.Get(w.World, "orders-102-tls", &corev1.Secret{}).Data[corev1.TLSCertKey]) != string(certificate) {
		t.Error("the broker does not live on")
	}
}

// With the built-in engine, only cruisecontrol-manager gets a certificate, and no broker restarts.
func TestCertificateOfTheBuiltInEngine(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pod("orders-102").UID
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rebalancing = &v1beta1.Automation{} })
	w.Cycles(3)
	if !w.Exists(cluster.CruiseControlManagerSecretName("orders"), &corev1.Secret{}) || w.Exists(cluster.CruiseControlClientSecretName("orders"), &corev1.Secret{}) {
		t.Error("want a certificate for cruisecontrol-manager, and none for Cruise Control")
	}
	if blocked := w.Cluster("orders").Status.BlockedBy; w.Pod("orders-102").UID != before || len(blocked) > 0 {
		t.Errorf("brokers restart: %+v", blocked)
	}
}

// Cruise Control and the program that uses it get certificates of their own, and nobody does without a Cruise Control.
func TestCertificatesOfCruiseControl(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	names := []string{cluster.CruiseControlClientSecretName("orders"), cluster.CruiseControlManagerSecretName("orders")}
	if w.Exists(names[0], &corev1.Secret{}) || !w.Exists(names[1], &corev1.Secret{}) {
		t.Errorf("without a Cruise Control, only %s should exist", names[1])
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{
			External:        &v1beta1.ExternalCruiseControl{URL: "https://cruise-control.example.com/kafkacruisecontrol"},
			MetricsReporter: &v1beta1.MetricsReporter{Enabled: new(false)},
		}
	})
	w.Pass("orders")
	for _, name := range names {
		secret := testenv.Get(w.World, name, &corev1.Secret{})
		for _, key := range []string{corev1.TLSCertKey, corev1.TLSPrivateKeyKey, desired.KeystoreKey, desired.AuthorityKey} {
			if len(secret.Data[key]) == 0 {
				t.Errorf("%s has no %s", name, key)
			}
		}
	}
}

// What only Koperator can set is refused while it brings the reporter, and stays the user's who has one of his own.
func TestReporterOfTheUser(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Config = v1beta1.Config{"cruise.control.metrics.reporter.bootstrap.servers": "elsewhere:9092"}
	})
	w.Cycles(30)
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionTrue {
		t.Errorf("without spec.cruiseControl: %+v", c)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
	})
	w.Pass("orders")
	if c := w.Condition("orders", v1beta1.ConditionSpecAccepted); c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, "spec.cruiseControl.metricsReporter: remove it") {
		t.Errorf("with spec.cruiseControl: %+v", c)
	}
}

// An image without the reporter stops the rollout at the first broker that gets it, and says what to do.
func TestImageWithoutReporter(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.PlayVolumes()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.CruiseControl = &v1beta1.CruiseControl{Image: "cruise-control"}
	})
	w.Pass("orders")
	if stopping := w.Stopping(); len(stopping) != 1 || stopping[0] != "orders-100" {
		t.Fatalf("%v are stopped", stopping)
	}
	w.Kafka.Stop(100)
	w.Play()
	w.Pass("orders")
	pod := w.Pod("orders-100")
	w.Must(w.Client.SubResource("binding").Create(w, pod, &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: w.Node("zone-a")}}))
	w.Must(w.Client.Get(w, client.ObjectKeyFromObject(pod), pod))
	pod.Status.Phase = corev1.PodPending
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{
		Name:                 desired.ReporterContainer,
		State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
		LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: "koperator: no file of this image matches"}},
	}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: desired.KafkaContainer, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}}}}
	w.Must(w.Client.Status().Update(w, pod))
	for range 3 {
		w.Pass("orders")
	}
	broker := w.NodeStatus("orders", 100)
	if broker.Phase != v1beta1.NodeFailed || !strings.Contains(broker.Conditions[0].Message, "no file of this image matches") {
		t.Errorf("got %+v", broker)
	}
	if stopping := w.Stopping(); len(stopping) > 0 {
		t.Errorf("%v are stopped as well", stopping)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.CruiseControl = nil })
	w.Cycles(6)
	if ready := w.Condition("orders", v1beta1.ConditionReady); ready.Status != metav1.ConditionTrue {
		t.Errorf("the cluster does not heal: %+v", ready)
	}
}

// A removal is taken back, and the record of our properties is lost, while broker-manager is away.
func TestCordonIsLiftedWithoutCauseAndRecord(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("scratch", 1, []int32{102})
	w.Edit("orders", harness.DropNode(102))
	w.Pass("orders")
	if w.DynamicConfig(102)[harness.CordonedLogDirs] == "" {
		t.Fatal("the broker is not cordoned")
	}
	w.Edit("orders", harness.AddNodes(1, 102))
	w.Must(w.Client.Delete(w, testenv.Get(w.World, "orders-dynamic-config", &corev1.ConfigMap{})))
	w.RestartManager()
	w.Pass("orders")
	if got := w.DynamicConfig(102)[harness.CordonedLogDirs]; got != "" {
		t.Errorf("cordoned: %q", got)
	}
}

func TestUntestedCruiseControlGetsAWarning(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kc := w.Orders()
	kc.Spec.CruiseControl = &v1beta1.CruiseControl{Image: "cc", MetricsReporter: &v1beta1.MetricsReporter{Type: v1beta1.MetricsReporterPlugin}}
	w.Create(kc)
	for _, step := range []struct {
		kafka, cruiseControl     string
		isUntested, maybeCrashes bool
	}{{"4.3.1", "2.5.146", false, false}, {"4.3.1", "3.1.0", true, false}, {"4.4.0", "3.1.0", true, true}} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			spec.Version, spec.CruiseControl.Version = step.kafka, step.cruiseControl
		})
		w.Pass("orders")
		c := w.Condition("orders", v1beta1.ConditionSpecAccepted)
		if c.Status != metav1.ConditionTrue || strings.Contains(c.Message, "is untested") != step.isUntested || strings.Contains(c.Message, "NoClassDefFoundError") != step.maybeCrashes {
			t.Errorf("%+v: got %+v", step, c)
		}
	}
}

func TestCordonWaitsForALowerReplicationFactor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.StartWithTopic(1, 100, 101, 102)
	w.Edit("orders", harness.DropNode(102))
	for _, step := range []struct{ reason, cordon string }{{"Moving", "*"}, {"TooFewBrokers", ""}, {"Moving", "*"}} {
		kc := w.Cluster("orders")
		meta.SetStatusCondition(&kc.Status.Conditions, metav1.Condition{Type: v1beta1.ConditionDataPlaced, Status: metav1.ConditionFalse, Reason: step.reason})
		w.Must(w.Client.Status().Update(w, kc))
		w.Cycles(3)
		if got := w.DynamicConfig(102)[harness.CordonedLogDirs]; got != step.cordon {
			t.Errorf("with the reason %s, the cordon is %q", step.reason, got)
		}
	}
}
