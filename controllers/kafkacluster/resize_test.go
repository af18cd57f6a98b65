package kafkacluster_test

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/kafkacluster/internal/admission"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/resize"
	"koperator.dev/koperator/internal/testenv"
)

func TestResizeInPlaceUnlessTheMachineStaysBusy(t *testing.T) {
	w := newWorld(t)
	w.StartSized()
	w.Edit("orders", harness.Requests("2", "20Gi", 102))
	w.MustStop("")
	w.MustRequest("orders-102", "2 20Gi")

	pod := w.Pod("orders-102")
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{
			Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonDeferred,
			ObservedGeneration: pod.Generation, LastTransitionTime: metav1.NewTime(w.Clock.Now()),
		})
	})
	w.MustStop("")
	w.Clock.Step(resize.RoomTimeout)
	w.MustStop("orders-102")
}

// Kubelets before 1.34 do not say which generation of the Pod a condition is about.
func TestInfeasibleResizeWithoutAGeneration(t *testing.T) {
	w := newWorld(t)
	w.StartSized()
	w.Edit("orders", harness.Requests("2", "20Gi", 102))
	w.MustStop("")
	pod := w.Pod("orders-102")
	w.ChangeStatus(pod, func() {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{
			Type: corev1.PodResizePending, Status: corev1.ConditionTrue, Reason: corev1.PodReasonInfeasible,
		})
	})
	w.MustStop("orders-102")
}

// withoutResize answers a resize as Kubernetes 1.32 does, by asking the API server for a subresource that it does not have.
func (w *world) withoutResize() {
	w.Reconciler.Client = interceptor.NewClient(w.Program(), interceptor.Funcs{
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption) error {
			return c.SubResource(strings.Replace(name, "resize", "missing", 1)).Patch(ctx, obj, patch, opts...)
		},
	})
}

func TestWithoutResizeNodesRestartOneByOne(t *testing.T) {
	testenv.NeedsAPIServer(t, "its answer about a subresource that it lacks")
	t.Parallel()
	w := newWorld(t)
	w.StartSized()
	w.withoutResize()
	w.Edit("orders", harness.Requests("2", "20Gi", 101, 102))
	for _, name := range []string{"orders-101", "orders-102"} {
		w.MustStop(name)
		w.MustRequest(name, "1 16Gi")
		w.Replace(name)
		w.MustRequest(name, "2 20Gi")
		w.PassElections()
	}
	w.MustStop("")
}

// The quota has to have room for the difference, and not for a second Pod.
func TestWithoutResizeTheQuotaCountsABrokerOnce(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	for memory, stops := range map[string]string{"20Gi": "orders-102", "24Gi": ""} {
		w := newWorld(t)
		w.StartSized()
		w.withoutResize()
		w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
		w.leaveRoom("5Gi")
		w.Edit("orders", harness.Requests("1", memory, 102))
		for range 3 {
			_, _ = w.TryPass("orders")
		}
		said := w.Cluster("orders").Status.Summary.Message
		if got := strings.Join(w.Stopping(), " "); got != stops || strings.Contains(said, "exceeded quota") != (stops == "") {
			t.Errorf("%s: stopping %q, and status says %q", memory, got, said)
		}
	}
}

// A broker that looks for a larger machine in vain gets the corrected amount with another Pod.
func TestWithoutResizeAPendingPodIsReplaced(t *testing.T) {
	testenv.NeedsAPIServer(t, "its answer about a subresource that it lacks")
	t.Parallel()
	w := newWorld(t)
	w.StartSized()
	w.withoutResize()
	w.Edit("orders", harness.Requests("64", "16Gi", 102))
	w.MustStop("orders-102")
	w.Remove(w.Pod("orders-102"))
	w.StopInKafka("orders-102")
	w.Pass("orders")
	w.Unschedulable("orders-102")
	w.Edit("orders", harness.Requests("4", "16Gi", 102))
	for range 4 {
		w.Pass("orders")
	}
	w.MustRequest("orders-102", "4 16Gi")
}

// The heap that the broker runs with would not fit into the new memory.
func TestResizeWithAnotherHeapIsARestart(t *testing.T) {
	w := newWorld(t)
	w.StartSized()
	w.Edit("orders", harness.Requests("1", "4Gi", 102))
	w.MustStop("orders-102")
	w.MustRequest("orders-102", "1 16Gi")
}

// Only the first broker looks for a larger machine in vain, and it gets the corrected amount.
func TestResizeBeyondEveryMachine(t *testing.T) {
	w := newWorld(t)
	w.StartSized()
	w.Edit("orders", harness.Requests("64", "16Gi", 101, 102))
	w.MustStop("orders-101")
	w.Remove(w.Pod("orders-101"))
	w.Pass("orders")
	w.MustRequest("orders-101", "64 16Gi")
	w.Unschedulable("orders-101")
	w.MustStop("")

	w.Edit("orders", harness.Requests("4", "16Gi", 101, 102))
	w.MustStop("")
	w.MustRequest("orders-101", "4 16Gi")
	w.MustRequest("orders-102", "4 16Gi")
}

func TestResizeStopsNoBrokerThatCouldNotComeBack(t *testing.T) {
	testenv.NeedsAPIServer(t, "Pod validation")
	w := newWorld(t)
	w.StartSized()
	w.LocalVolume(corev1.LabelHostname, w.Node("zone-a"))
	for cpu, want := range map[string]string{"64": "volume a keeps it on", "6": "must be less than or equal to cpu limit"} {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			harness.Requests(cpu, "16Gi", 102)(spec)
			if cpu == "6" {
				harness.OwnEntry(spec, 102).Resources.Limits[corev1.ResourceCPU] = resource.MustParse("5")
			}
		})
		_, err := w.TryPass("orders")
		if said := w.Cluster("orders").Status.Summary.Message; !strings.Contains(said, want) || len(w.Stopping()) > 0 {
			t.Errorf("%s CPUs: stopping %v, and status says %q (%v)", cpu, w.Stopping(), said, err)
		}
	}
}

// Drivers of local volumes have labels of their own for a machine.
func TestBrokerComesBackWithoutWhatItsMachineLacks(t *testing.T) {
	for _, label := range []string{corev1.LabelHostname, "topology.topolvm.io/node"} {
		t.Run(label, func(t *testing.T) {
			w := newWorld(t)
			w.StartSized()
			w.LocalVolume(label, w.Node("zone-a"))
			mustStay := func() {
				t.Helper()
				for range 3 {
					_, _ = w.TryPass("orders") // it fails, and says why
				}
				if len(w.Stopping()) > 0 {
					t.Fatalf("stopping %v", w.Stopping())
				}
				w.MustRequest("orders-102", "4 16Gi")
			}
			w.Edit("orders", harness.Requests("4", "16Gi", 102))
			mustStay()
			w.Play()
			w.Pass("orders")
			w.Edit("orders", harness.Requests("64", "16Gi", 102))
			mustStay()
			w.Remove(w.Pod("orders-102"))
			w.RestartManager()
			mustStay()
			w.Play()
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				harness.OwnEntry(spec, 102).Config = v1beta1.Config{"queued.max.requests": "600"}
			})
			mustStay()
			w.Edit("orders", harness.Requests("2", "16Gi", 102))
			w.MustStop("orders-102")
		})
	}
}

func TestOneBrokerAtATimeLooksForALargerMachine(t *testing.T) {
	w := newWorld(t)
	w.StartSized()
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{MaxUnavailable: new(intstr.FromInt32(3))}
	})
	w.Edit("orders", harness.Requests("64", "16Gi", 101, 102))
	w.MustStop("orders-101")
}

// The kubelet would restart all brokers at the same moment.
func TestResizeThatRestartsTheContainerPassesTheGate(t *testing.T) {
	w := newWorld(t)
	w.StartSized(func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(
			`{"spec":{"containers":[{"name":"kafka","resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}}`)}
	})
	w.Edit("orders", harness.Requests("2", "16Gi", 101, 102))
	w.MustStop("")
	w.Edit("orders", harness.Requests("2", "20Gi", 101, 102))
	w.PassUntilIdle("orders")
	w.MustRequest("orders-102", "2 16Gi")
	w.MustStop("orders-101")
}

// All brokers would run out of memory together.
func TestMemoryDoesNotShrinkBelowTheHeap(t *testing.T) {
	limit := func(memory string) func(*v1beta1.KafkaClusterSpec) {
		return func(spec *v1beta1.KafkaClusterSpec) {
			harness.Requests("1", memory, 102)(spec)
			node := harness.OwnEntry(spec, 102)
			node.Resources.Limits[corev1.ResourceMemory], node.JVM = resource.MustParse(memory), &v1beta1.JVM{Heap: new(resource.MustParse("5Gi"))}
		}
	}
	w := newWorld(t)
	w.StartSized(limit("16Gi"))
	w.Edit("orders", limit("8Gi"))
	w.MustStop("")
	w.Edit("orders", limit("4Gi"))
	_, err := w.TryPass("orders")
	if said := w.Cluster("orders").Status.Summary.Message; !strings.Contains(said, "heap of 5Gi") {
		t.Errorf("status says %q (%v)", said, err)
	}
	w.MustRequest("orders-102", "1 8Gi")
}

// Without a limit there is none that the new one could be smaller than.
func TestFirstMemoryLimitIsNotBelowTheHeap(t *testing.T) {
	w := newWorld(t)
	w.StartSized(func(spec *v1beta1.KafkaClusterSpec) {
		harness.OwnEntry(spec, 102).JVM = &v1beta1.JVM{Heap: new(resource.MustParse("5Gi"))}
	})
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "4Gi", 102)(spec)
		harness.OwnEntry(spec, 102).Resources.Limits[corev1.ResourceMemory] = resource.MustParse("4Gi")
	})
	_, _ = w.TryPass("orders")
	w.MustRequest("orders-102", "1 16Gi")
	if stopping := w.Stopping(); len(stopping) > 0 {
		t.Errorf("%v is stopped for a Pod that has no room for its heap", stopping)
	}
}

// The quota has accepted the difference. It counts the Pod that is only tried beside the one that it would replace.
func TestQuotaDoesNotCountABrokerTwice(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	w := newWorld(t)
	w.StartSized(func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(
			`{"spec":{"containers":[{"name":"kafka","resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}}`)}
	})
	w.ExhaustQuota(corev1.ResourcePods, "6")
	w.Edit("orders", harness.Requests("1", "20Gi", 102))
	w.PassUntilIdle("orders")
	w.MustStop("orders-102")
}

// More memory changes the default heap, so that no resize asks the quota before the restart.
func TestNobodyStopsForMemoryBeyondTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.Edit("orders", harness.Requests("1", "8Gi", 102))
	w.MustStop("")
	if b := w.BlockedBy("restart of broker 102"); !strings.Contains(b.Message, "exceeded quota") {
		t.Errorf("status says %+v", b)
	}
}

// The broker comes back with the resources that it had.
func TestUnfitResourcesHoldUpNoUrgentRestart(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	w := newWorld(t)
	w.StartSized()
	w.ExhaustQuota(corev1.ResourceRequestsCPU, "10")
	w.Edit("orders", harness.Requests("2", "16Gi", 101))
	w.FailDisk(false)
	for i := 0; i < 5 && len(w.Stopping()) == 0; i++ {
		_, _ = w.TryPass("orders") // the resize fails
		w.Clock.Step(5 * time.Minute)
	}
	if got := strings.Join(w.Stopping(), " "); got != "orders-101" {
		t.Errorf("stopping %q: %+v", got, w.Cluster("orders").Status.BlockedBy)
	}
}

// The next Pod would have the new size, although the change waits.
func TestRefusedResizeBarsAnUrgentRestart(t *testing.T) {
	testenv.NeedsAPIServer(t, "a LimitRange")
	w := newWorld(t)
	w.StartSized(func(spec *v1beta1.KafkaClusterSpec) {
		spec.Rollout = &v1beta1.Rollout{Policy: v1beta1.RolloutManual}
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(
			`{"spec":{"containers":[{"name":"kafka","resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}}`)}
	})
	w.Edit("orders", harness.Requests("1", "20Gi", 101))
	w.MustStop("")
	limits := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Name: "pods", Namespace: w.Namespace}}
	limits.Spec.Limits = []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("18Gi")}}}
	w.Must(w.Client.Create(w, limits))
	w.RestartManager() // it forgets that the Pod was admitted
	w.FailDisk(false)
	w.Pass("orders")
	w.Clock.Step(5 * time.Minute)
	w.MustStop("")
}

// The gate holds a change back, because the API server refuses its Pod. Then two brokers wait a minute for new machines.
func TestRefusedChangeCostsNoWaitingBrokerItsPod(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	for name, change := range map[string]func(*world){
		"quota": func(w *world) {
			w.Edit("orders", harness.Requests("1", "32Gi", 101, 102))
		},
		"policy": func(w *world) {
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
				spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"priorityClassName": "no-such-class"}}`)}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.StartSized(harness.Requests("1", "4Gi", 101, 102))
			w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
			w.leaveRoom("12Gi") // enough for the Pods as they were
			change(w)
			w.MustStop("")
			for _, name := range []string{"orders-101", "orders-102"} {
				w.Remove(w.Pod(name))
				w.StopInKafka(name)
				_, _ = w.TryPass("orders")
				w.Unschedulable(name)
				for range 4 {
					_, _ = w.TryPass("orders")
					w.Clock.Step(time.Hour)
				}
				if !w.Exists(name, &corev1.Pod{}) {
					t.Errorf("%s has no Pod: %s", name, w.Cluster("orders").Status.Summary.Message)
				}
			}
		})
	}
}

// leaveRoom plays the controller of quotas.
func (w *world) leaveRoom(memory string) {
	w.Helper()
	quota := &corev1.ResourceQuota{}
	w.Exists("team", quota)
	used := quota.Spec.Hard[corev1.ResourceRequestsMemory].DeepCopy()
	used.Sub(resource.MustParse(memory))
	w.ChangeStatus(quota, func() { quota.Status.Used = corev1.ResourceList{corev1.ResourceRequestsMemory: used} })
}

// With limits as large as its requests, a Pod gets another QoS class. Such a resize is invalid, so it never asks the quota.
func TestGuaranteedMemoryHasToFitTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	for memory, stops := range map[string]string{"9Gi": "orders-102", "10Gi": ""} {
		w := newWorld(t)
		w.StartSized(harness.Requests("1", "4Gi", 102))
		w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
		w.leaveRoom("5Gi")
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
			harness.Requests("1", memory, 102)(spec)
			own := harness.OwnEntry(spec, 102).Resources
			own.Limits = own.Requests
		})
		w.MustStop(stops)
	}
}

// Broker 102 crashes since a rollout. The correction is refused, and somebody asks for the restart.
func TestRefusedCorrectionCostsNoPod(t *testing.T) {
	testenv.NeedsAPIServer(t, "it refuses a PriorityClass that does not exist")
	t.Parallel()
	w := newWorld(t)
	w.Started()
	w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
	w.MustStop("orders-102")
	w.ComesBackCrashing(102)
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {"priorityClassName": "no-such-class"}}`)}
	})
	w.RequestRestart("orders-102")
	_, _ = w.TryPass("orders")
	if len(w.Stopping()) > 0 {
		w.Remove(w.Pod("orders-102"))
	}
	_, _ = w.TryPass("orders")
	if !w.Exists("orders-102", &corev1.Pod{}) {
		t.Errorf("broker 102 has no Pod: %s", w.Cluster("orders").Status.Summary.Message)
	}
}

// The API server takes a limit for the request, if that is missing.
func TestMemoryWithoutARequestHasToFitTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("5Gi")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "10Gi", 102)(spec)
		own := harness.OwnEntry(spec, 102).Resources
		own.Limits, own.Requests = own.Requests, nil
	})
	w.MustStop("")
}

// The quota of CPU refuses a second Pod, and has room for the difference. That of memory has not.
func TestOneQuotaHidesNoOther(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "cpu", Namespace: w.Namespace}}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourceRequestsCPU: resource.MustParse("10")}
	w.Must(w.Client.Create(w, quota))
	w.ChangeStatus(quota, func() { quota.Status.Hard, quota.Status.Used = quota.Spec.Hard, quota.Spec.Hard })
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("1Gi")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "10Gi", 102)(spec)
		own := harness.OwnEntry(spec, 102).Resources
		own.Limits = own.Requests
	})
	w.MustStop("")
}

// Broker 100 has grown. Two more brokers gain 4 GiB each.
func TestBrokersDoNotOutgrowTheQuotaTogether(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	for room, stops := range map[string]string{"7Gi": "orders-101", "8Gi": "orders-101 orders-102"} {
		t.Run(room, func(t *testing.T) {
			w := newWorld(t)
			w.StartSized(harness.Requests("1", "4Gi", 101, 102), harness.Requests("1", "8Gi", 100), func(spec *v1beta1.KafkaClusterSpec) {
				spec.Rollout = &v1beta1.Rollout{MaxUnavailable: new(intstr.FromInt32(3))}
			})
			w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
			w.leaveRoom(room)
			w.Edit("orders", harness.Requests("1", "8Gi", 101, 102))
			w.MustStop(stops)
		})
	}
}

// Broker 100 is paused, and so it is the one whose Pod is tried for all. Broker 101 uses up most of the room.
func TestRoomInTheQuotaIsNotRemembered(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 100, 101, 102))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("11Gi")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "10Gi", 100, 101, 102)(spec)
		harness.OwnEntry(spec, 100).Paused = true
	})
	w.MustStop("orders-101")
	w.leaveRoom("15Gi")
	w.Remove(w.Pod("orders-101"))
	w.Pass("orders")
	w.leaveRoom("5Gi")
	w.Play()
	w.PassElections()
	w.MustStop("")
}

// Broker 100 is paused and gains little. That its Pod fits says nothing about broker 101, which gets the same one.
func TestEachGainHasToFitTheQuota(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "7Gi", 100), harness.Requests("1", "4Gi", 101))
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("2Gi")
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "8Gi", 100, 101)(spec)
		harness.OwnEntry(spec, 100).Paused = true
	})
	w.MustStop("")
}

// The quota shrinks while the broker stops. A person pauses the cluster and takes the change back.
func TestPausedBrokerReturnsAfterItsPodWasRefused(t *testing.T) {
	testenv.NeedsAPIServer(t, "a ResourceQuota")
	t.Parallel()
	w := newWorld(t)
	w.StartSized(harness.Requests("1", "4Gi", 102))
	w.Edit("orders", harness.Requests("1", "8Gi", 102))
	w.MustStop("orders-102")
	w.ExhaustQuota(corev1.ResourceRequestsMemory, "40Gi")
	w.leaveRoom("5Gi")
	w.Remove(w.Pod("orders-102"))
	w.StopInKafka("orders-102")
	if _, err := w.TryPass("orders"); !admission.ExceedsQuota(err) {
		t.Errorf("the pass ends with %v", err)
	}
	w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) {
		harness.Requests("1", "4Gi", 102)(spec)
		spec.Paused = true
	})
	w.Pass("orders")
	w.MustRequest("orders-102", "1 4Gi")
}
