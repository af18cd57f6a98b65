package kafkacluster_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/pki"
	"koperator.dev/koperator/internal/testenv"
)

// With the policy Manual, a person restarts the first broker, looks at it, and then restarts the others.
func TestManualRollout(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Cycles(3)
	if got := w.Replaced(before); len(got) > 0 {
		t.Fatalf("%v were restarted, and nobody asked for it", got)
	}
	if b := w.BlockedBy("restart of broker 100"); b.Reason != rollout.WaitManual || !strings.Contains(b.Message, "kubectl annotate pod orders-100 -n "+w.Namespace+" kafka.koperator.dev/restart=yes") {
		t.Errorf("it is not told what to do: %+v", b)
	}
	w.RequestRestart("orders-101")
	w.Cycles(6)
	if got := w.Replaced(before); !slices.Equal(got, []string{"orders-101"}) {
		t.Fatalf("%v were restarted, want orders-101", got)
	}
	// Such restarts can wait for days, and must not hide an outage meanwhile.
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "waits for approval") {
		t.Errorf("kubectl get shows %q for a cluster that is ready", message)
	}
	w.Kafka.SetDown(true)
	w.Pass("orders")
	if message, ready := w.Cluster("orders").Status.Summary.Message, w.Condition("orders", v1beta1.ConditionReady); message != ready.Message {
		t.Errorf("kubectl get shows %q, and not the cause: %s", message, ready.Message)
	}
}

// Repair restores and does not change: an evicted broker takes no configuration that waits for a person.
func TestEvictedBrokerComesBackAsItWas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Replace("orders-100")
	w.EvictByKubelet("orders-101")
	for _, id := range []int32{100, 101} {
		if file := w.File(fmt.Sprintf("orders-%d", id)); file["num.partitions"] == "4" {
			t.Errorf("the change came with the repair of %d", id)
		}
		if reason := w.NodeStatus("orders", id).RestartReason; !strings.Contains(reason, "num.partitions") {
			t.Errorf("the change of %d is forgotten: %q", id, reason)
		}
	}
}

// A node is restarted on request also where nothing has changed, and once.
func TestRestartOnRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.RequestRestart("orders-102")
	w.Cycles(6)
	first := w.Pods()
	if got := w.Replaced(before); !slices.Equal(got, []string{"orders-102"}) {
		t.Fatalf("%v were restarted, want orders-102", got)
	}
	w.Cycles(6)
	if got := w.Replaced(first); len(got) > 0 {
		t.Errorf("%v were restarted once more", got)
	}
}

func TestRolloutWaitsForItsWindow(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	saturday := time.Date(2027, 1, 2, 1, 0, 0, 0, time.UTC)
	w.Clock.SetTime(saturday)
	w.Started()
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		window := v1beta1.Window{Schedule: "0 2 * * 6", Duration: metav1.Duration{Duration: time.Hour}, TimeZone: "UTC"}
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutWindow, Windows: []v1beta1.Window{window}}
		spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4"}
	})
	w.Cycles(2)
	if got := w.Replaced(before); len(got) > 0 {
		t.Fatalf("%v were restarted before the window", got)
	}
	if b := w.BlockedBy("restart of broker 100"); b.Reason != rollout.WaitWindow || !strings.Contains(b.Message, "2027-01-02T02:00:00Z") {
		t.Errorf("it is not told when: %+v", b)
	}
	w.Clock.SetTime(saturday.Add(90 * time.Minute))
	w.Cycles(12)
	if got := w.Replaced(before); len(got) != 3 {
		t.Errorf("%v were restarted in the window, want all brokers: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

// Nothing is changed on what is paused. It is still repaired, and stays as it was.
func TestPausedClusterIsOnlyRepaired(t *testing.T) {
	t.Parallel()
	for name, pause := range map[string]func(*v1beta1.KafkaClusterSpec, bool){
		"cluster": func(spec *v1beta1.KafkaClusterSpec, paused bool) { spec.Paused = paused },
		"node":    func(spec *v1beta1.KafkaClusterSpec, paused bool) { harness.OwnEntry(spec, 100).Paused = paused },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.Started()
			before := w.Pods()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				pause(spec, true)
				spec.NodeGroups[1].Config = v1beta1.Config{"num.partitions": "4", "log.retention.hours": "7"}
			})
			w.Cycles(12)
			if w.Pods()["orders-100"] != before["orders-100"] {
				t.Fatal("a paused broker was restarted")
			}
			if b := w.BlockedBy("restart of broker 100"); b.Reason != nodestate.ReasonPaused || !strings.Contains(b.Message, "paused is true") {
				t.Errorf("it is not told why: %+v", b)
			}
			w.Replace("orders-100")
			if file := w.File("orders-100"); file["num.partitions"] != "" || file["log.retention.hours"] == "7" {
				t.Errorf("the next Pod of a paused broker has another configuration: %v", file)
			}
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { pause(spec, false) })
			w.Cycles(12)
			if file := w.File("orders-100"); file["num.partitions"] != "4" || file["log.retention.hours"] != "7" {
				t.Errorf("the broker does not go on: %+v", w.Cluster("orders").Status.BlockedBy)
			}
		})
	}
}

// Once the Pod is gone, nothing says whether Koperator has stopped it, or has only meant to.
func TestPausedBrokerComesBackAsItWas(t *testing.T) {
	t.Parallel()
	for name, restart := range map[string]func(*world){
		"its restart has begun":     func(w *world) { w.MustStop("orders-102") },
		"its restart has not begun": func(w *world) { w.failToStop() },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
			restart(w)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
			w.Remove(w.Pod("orders-102"))
			if w.Pass("orders"); !w.Exists("orders-102", &corev1.Pod{}) || w.File("orders-102")["num.partitions"] == "4" {
				t.Fatal("a paused broker gets no Pod, or another configuration")
			}
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = false })
			if w.Roll(); w.File("orders-102")["num.partitions"] != "4" {
				t.Error("the change does not follow after the pause")
			}
		})
	}
}

// The broker has its change, and has not run with it yet.
func TestPausedBrokerKeepsTheChangeThatItHas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.MustStop("orders-102")
	w.Remove(w.Pod("orders-102"))
	w.Repair()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "6"))
	w.Remove(w.Pod("orders-102"))
	if w.Repair(); !w.Exists("orders-102", &corev1.Pod{}) || w.File("orders-102")["num.partitions"] != "4" {
		t.Error("a paused broker gets no Pod, or another configuration")
	}
}

// pauseWhileAVolumeGoes ends the Pod of a broker that is stopped to lose a volume. It returns the claim from before that.
func (w *world) pauseWhileAVolumeGoes() *corev1.PersistentVolumeClaim {
	w.Helper()
	w.WithSecondVolume()
	w.Place(harness.VolumeA)
	w.SetVolumes(102)
	before := w.ClaimOf(harness.VolumeB)
	w.MustStop("orders-102")
	if w.ClaimOf(harness.VolumeB).Annotations[v1beta1.AnnotationReleased] == "" {
		w.Fatal("the volume is not released")
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	w.Remove(w.Pod("orders-102"))
	return before
}

// admit lets a policy of the API server decide on new Pods.
func (w *world) admit(policy func(*corev1.Pod) error) {
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, obj client.Object, options ...client.CreateOption) error {
			if pod, ok := obj.(*corev1.Pod); ok {
				if err := policy(pod); err != nil {
					return err
				}
			}
			return c.Create(ctx, obj, options...)
		},
	})
}

// The broker gets its volume back during the pause, and Kafka can then put replicas on it.
func TestPauseTakesBackTheReleaseOfAVolume(t *testing.T) {
	t.Parallel()
	for name, lags := range map[string]bool{"the cache has the mark": false, "the cache lags": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			before, program := w.pauseWhileAVolumeGoes(), w.Reconciler.Client
			if lags {
				w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
				w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
					List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
						err := c.List(ctx, list, options...)
						if claims, ok := list.(*corev1.PersistentVolumeClaimList); ok && err == nil {
							claims.Items[slices.IndexFunc(claims.Items, func(c corev1.PersistentVolumeClaim) bool { return c.UID == before.UID })] = *before
						}
						return err
					},
				})
				w.Repair()
				w.Reconciler.Client = program
			}
			if w.Repair(); !harness.Mounts(w.Pod("orders-102"), harness.VolumeB) {
				t.Fatal("the broker does not come back as it was")
			}
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = false })
			w.Remove(w.Pod("orders-102"))
			if w.Repair(); !harness.Mounts(w.Pod("orders-102"), harness.VolumeB) {
				t.Error("the broker starts without a volume that nobody has found empty since")
			}
		})
	}
}

// Without the mark, the only Pod that is allowed could not be made any more.
func TestVolumeStaysReleasedIfItsPodIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.pauseWhileAVolumeGoes()
	failure := error(apierrors.NewServiceUnavailable("for a moment"))
	w.admit(func(pod *corev1.Pod) error {
		if harness.Mounts(pod, harness.VolumeB) {
			return harness.ErrPolicy
		}
		return failure
	})
	_, _ = w.TryPass("orders")
	failure = nil
	if _, err := w.TryPass("orders"); !w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("the broker stays down: %v", err)
	}
}

// A policy of the API server forbids the image that the broker had. Koperator has stopped it for an allowed one.
func TestPausedBrokerTakesItsChangeIfItMust(t *testing.T) {
	t.Parallel()
	const allowed = "mirror.example/kafka:4.3.1"
	w := newWorld(t)
	w.Started()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.OwnEntry(spec, 102).PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec":{"containers":[{"name":"kafka","image":"` + allowed + `"}]}}`)}
	})
	w.admit(func(pod *corev1.Pod) error {
		if pod.Spec.Containers[0].Image != allowed {
			return harness.ErrPolicy
		}
		return nil
	})
	w.MustStop("orders-102")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	w.Remove(w.Pod("orders-102"))
	if _, err := w.TryPass("orders"); !w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("the broker stays down: %v", err)
	}
}

// A Pod can take minutes to stop. What is edited meanwhile, during a pause, is no part of the restart that has begun.
func TestPauseKeepsALaterChangeFromARestart(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"num.partitions", "log.retention.ms"} { // the second one is live
		t.Run(key, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
			if w.PassUntilIdle("orders"); !slices.Equal(w.Stopping(), []string{"orders-102"}) {
				t.Fatalf("the broker is not restarted: %+v", w.Cluster("orders").Status.BlockedBy)
			}
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { harness.OwnEntry(spec, 102).Config[key] = "6" })
			w.Remove(w.Pod("orders-102"))
			if w.Pass("orders"); !w.Exists("orders-102", &corev1.Pod{}) || w.File("orders-102")[key] == "6" {
				t.Error("a paused broker gets no Pod, or what was edited during the pause")
			}
		})
	}
}

// The broker fails before its restart has begun, and its Pod is deleted during a pause.
func TestPauseKeepsAChangeFromABrokerThatHasFailed(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(*world){
		"it keeps crashing":       func(w *world) { w.CrashLoop(w.Pod("orders-102")) },
		"it has just been fenced": func(*world) {},
		"it hangs, and repair ends that": func(w *world) {
			w.Pass("orders")
			w.Clock.Step(4 * time.Minute)
			w.MustStop("orders-102")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.Started()
			w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
			w.failToStop()
			w.Kafka.Crash(102)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
			fail(w)
			w.PassUntilIdle("orders")
			w.Remove(w.Pod("orders-102"))
			if w.Pass("orders"); !w.Exists("orders-102", &corev1.Pod{}) || w.File("orders-102")["num.partitions"] == "4" {
				t.Error("a paused broker gets no Pod, or another configuration")
			}
		})
	}
}

// A cluster that is stopped keeps its volumes and goes on with them.
func TestStoppedClusterKeepsItsVolumes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	claim := testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{}).UID
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = true })
	w.Pass("orders")
	if got := w.Stopping(); !slices.Equal(got, []string{"orders-100", "orders-101", "orders-102"}) {
		t.Errorf("%v stop first, want the brokers", got)
	}
	for range 3 {
		w.Play()
		w.Pass("orders")
	}
	if left := w.Pods(); len(left) > 0 {
		t.Fatalf("%v still run", slices.Sorted(maps.Keys(left)))
	}
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "spec.stopped is true") {
		t.Errorf("it is not told why nothing runs: %s", message)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
	w.Pass("orders")
	w.Play()
	w.PassUntilIdle("orders")
	if w.Condition("orders", v1beta1.ConditionReady).Status != metav1.ConditionTrue || testenv.Get(w.World, harness.Claim102, &corev1.PersistentVolumeClaim{}).UID != claim {
		t.Errorf("the cluster does not go on: %+v", w.Cluster("orders").Status)
	}
}

// Kafka keeps the certificate that it started with, so no policy and no pause may outlast it.
func TestCertificateAsksForARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	before := w.Pods()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual} })
	w.Clock.Step(pki.LeafValidity * 3 / 4)
	w.Cycles(3)
	if reason := w.NodeStatus("orders", 100).RestartReason; !strings.Contains(reason, "certificate") {
		t.Errorf("the restart is not announced: %q", reason)
	}
	if got := w.Replaced(before); len(got) > 0 {
		t.Fatalf("%v were restarted while there is time", got)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	w.Clock.Step(pki.LeafValidity / 5)
	w.Cycles(30)
	if got := w.Replaced(before); len(got) != 6 {
		t.Errorf("%v were restarted before their certificates expire, want all: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
	if reason := w.NodeStatus("orders", 100).RestartReason; reason != "" {
		t.Errorf("another restart is due: %s", reason)
	}
}

// Pods of an older Koperator do not say until when their certificates are valid.
func TestOldPodsAreRestartedForTheirCertificates(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for name := range w.Pods() {
		pod := w.Pod(name)
		delete(pod.Annotations, v1beta1.AnnotationCertificate)
		w.Must(w.Client.Update(w, pod))
	}
	before := w.Pods()
	w.RestartManager()
	w.Clock.Step(pki.LeafValidity * 3 / 4)
	w.Cycles(1)
	w.Clock.Step(pki.LeafValidity / 5)
	w.Cycles(30)
	if got := w.Replaced(before); len(got) != 6 {
		t.Errorf("%v were restarted before their certificates expire, want all: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

func TestCertificateDoesNotWaitForMoreReplicas(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Clock.Step(-pki.LeafValidity * 95 / 100) // so that the restarts are in the time of the API server
	w.Started()
	w.Kafka.AddTopic("scratch", 1, []int32{100}, []int32{101}, []int32{102})
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{UnprotectedPartitions: v1beta1.UnprotectedBlock}
	})
	before := w.Pods()
	w.Clock.Step(pki.LeafValidity * 95 / 100)
	w.Cycles(30)
	if got := w.Replaced(before); len(got) != 6 {
		t.Errorf("%v were restarted before their certificates expire, want all: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

// The Pods of a cluster that starts again often wait for their machines for a while. Only a change that may find them one skips the policy.
func TestHeldChangeStaysHeldWithoutAMachine(t *testing.T) {
	t.Parallel()
	onOtherMachines := func(spec *v1beta1.KafkaClusterSpec) {
		harness.OwnEntry(spec, 102).PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"nodeSelector": {"pool": "kafka"}}}`)}
	}
	for name, test := range map[string]struct {
		change      func(*v1beta1.KafkaClusterSpec)
		isRequested bool
		want        []string
	}{
		"only the version":              {},
		"CPU, which changes in place":   {change: harness.Requests("2", "16Gi", 102)},
		"less memory, and another heap": {change: harness.Requests("1", "4Gi", 102), want: []string{"orders-102"}},
		"other machines":                {change: onOtherMachines, want: []string{"orders-102"}},
		"a person asks":                 {isRequested: true, want: []string{"orders-102"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			w.StartSized()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
				spec.Version, spec.Stopped = "4.3.2", true
			})
			w.Cycles(4)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Stopped = false })
			w.Pass("orders")
			for name := range w.Pods() {
				w.Unschedulable(name)
			}
			if test.change != nil {
				w.Edit("orders", test.change)
			}
			if test.isRequested {
				pod := w.Pod("orders-102")
				pod.Annotations[v1beta1.AnnotationRestart] = "yes"
				w.Must(w.Client.Update(w, pod))
			}
			w.Pass("orders")
			w.Pass("orders")
			changed := slices.DeleteFunc(slices.Sorted(maps.Keys(w.Pods())), func(name string) bool {
				return w.Pod(name).Labels[v1beta1.LabelVersion] != "4.3.2"
			})
			if !slices.Equal(changed, test.want) {
				t.Errorf("%v have the new version, want %v", changed, test.want)
			}
		})
	}
}

// Who waits for the condition must not be told that a property is in force which a pause holds back.
func TestPausedPropertyIsNotApplied(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	for retention, pause := range map[string]func(*v1beta1.KafkaClusterSpec) *bool{
		"1000000": func(spec *v1beta1.KafkaClusterSpec) *bool { return &spec.Paused },
		"2000000": func(spec *v1beta1.KafkaClusterSpec) *bool { return &harness.OwnEntry(spec, 101).Paused },
	} {
		w.Edit("orders", harness.ConfigOf(101, "log.retention.ms", retention))
		for _, isPaused := range []bool{true, false} {
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { *pause(spec) = isPaused })
			w.PassUntilIdle("orders")
			if c := w.Condition("orders", v1beta1.ConditionConfigurationApplied); strings.Contains(c.Message, "broker 101") != isPaused {
				t.Errorf("paused is %t, and the condition %+v", isPaused, c)
			}
		}
	}
}

// A person has asked for one restart. What holds that one up matters more than the others, which wait as they should.
func TestRequestedRestartComesFirstInTheStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Kafka.AddTopic("payments", 2, []int32{100, 101, 102})
	w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100, 102} })
	w.Edit("orders", harness.SetConfig("num.partitions", "4"))
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual} })
	pod := w.Pod("orders-102")
	pod.Annotations[v1beta1.AnnotationRestart] = "yes"
	w.Must(w.Client.Update(w, pod))
	w.Pass("orders")
	if message := w.Cluster("orders").Status.Summary.Message; !strings.HasPrefix(message, "restart of broker 102: payments-0") {
		t.Errorf("it says %q", message)
	}
}
