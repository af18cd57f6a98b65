package kafkacluster_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/nodestate"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

// disruption is a row of the gate's table.
type disruption struct {
	// prepare starts a cluster whose next pass carries out the disruption.
	prepare  func(*world)
	happened func(*world) bool
	// Each interference is tried on a new cluster. Those in despite concern stages that the kind skips.
	stoppedBy, despite []interference
}

// interference is an event at some point of the pass that has planned a disruption.
type interference struct {
	name   string
	when   func(w *world, happen func())
	happen func(*world)
	// verify, if set, makes further checks after the pass.
	verify func(*world)
}

func (i interference) then(verify func(*world)) interference {
	i.verify = verify
	return i
}

func TestGate(t *testing.T) {
	t.Parallel()
	for kind, d := range disruptions {
		try := func(prefix string, i interference, want bool) {
			t.Run(kind+"/"+prefix+i.name, func(t *testing.T) {
				t.Parallel()
				d.try(newWorld(t), i, want)
			})
		}
		try("", interference{name: "happens without interference", when: beforePass, happen: func(*world) {}}, true)
		for _, i := range d.stoppedBy {
			try("stopped by ", i, false)
		}
		for _, i := range d.despite {
			try("happens despite ", i, true)
		}
	}
}

func (d disruption) try(w *world, i interference, want bool) {
	if d.prepare(w); d.happened(w) {
		w.Fatal("the disruption has happened before the pass")
	}
	hasInterfered := false
	i.when(w, sync.OnceFunc(func() {
		i.happen(w)
		hasInterfered = true
	}))
	_, err := w.TryPass("orders")
	if !hasInterfered {
		w.Fatalf("the pass has not reached the interference: %v\n%s", err, w.Waits())
	}
	if got := d.happened(w); got != want || want && err != nil {
		w.Fatalf("happened: %t, want %t; error: %v\n%s", got, want, err, w.Waits())
	}
	if i.verify != nil {
		i.verify(w)
	}
}

var disruptions = map[string]disruption{
	"Restart of a broker": {
		prepare: func(w *world) {
			w.StartWithTopic(2, 100, 101, 102)
			w.Edit("orders", harness.ConfigOf(102, "num.partitions", "4"))
		},
		happened: stops("orders-102"),
		stoppedBy: []interference{
			specPaused, podDeleted, isrShrinks, pvcDeleted.then(keepsRunning), leaseTaken, voterRemovedFirst,
			{name: "Kafka: a broker crashes during a slow request for configuration", when: duringSlowConfig, happen: func(w *world) { w.Kafka.Crash(101) }},
			{name: "Kafka: the ISR shrinks during the last request", when: duringSlowLastRequest, happen: isrShrinks.happen},
		},
	},
	"Restart of a controller": {
		prepare: func(w *world) {
			w.Started()
			w.Edit("orders", harness.SetConfig("num.partitions", "4"))
		},
		happened: stops("orders-0", "orders-1"),
		stoppedBy: []interference{
			votersDie(2), voterRemovedFirst,
			{name: "Kafka: all answers are slow", when: whileKafkaIsSlow, happen: func(*world) {}, verify: reports("take too long")},
			{name: "Pods: one is deleted during a slow read of the PVCs", when: whileReadingPVCs, happen: func(w *world) {
				w.Must(w.Client.Delete(w, w.Pod("orders-2")))
				w.Clock.Step(10 * time.Second)
			}},
		},
	},
	"RecoveryRestart": {
		prepare: func(w *world) {
			w.Started()
			w.Kafka.Crash(102)
			w.Pass("orders")
			w.Clock.Step(4 * time.Minute)
		},
		happened:  stops("orders-102"),
		stoppedBy: []interference{specPaused, podDeleted, inKafka("the broker recovers", func(w *world) { w.Kafka.Start(102) }), pvcDeleted, voterRemovedFirst},
		despite:   []interference{leaseTaken, leaseHeld.then(countsRepair)},
	},
	"Stop": {
		prepare: func(w *world) {
			w.StartWithTopic(2, 100, 101, 102)
			w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Nodes = []v1beta1.Node{{ID: 102, Stopped: true}} })
		},
		happened:  stops("orders-102"),
		stoppedBy: []interference{specPaused, podDeleted, isrShrinks, pvcDeleted},
		despite:   []interference{leaseHeld},
	},
	"Removal": {
		prepare: func(w *world) {
			w.Started()
			w.Edit("orders", harness.DropNode(102))
		},
		happened: stops("orders-102"),
		stoppedBy: []interference{specPaused, pvcDeleted, leaseTaken, voterRemovedFirst, {
			name: "Kafka: the broker gets a replica", when: whileMarking,
			happen: func(w *world) { w.Kafka.AddTopic("payments", 2, []int32{102, 100}) },
			verify: func(w *world) {
				w.Pass("orders")
				if w.Pass("orders"); w.IsStopped("orders-102") {
					w.Error("a later pass stops the broker")
				}
				reports("until its replicas have moved")(w)
			},
		}},
		despite: []interference{podDeleted},
	},
	"exemption": {
		prepare: func(w *world) {
			w.StartWithTopic(2, 100, 101, 102)
			w.MoveTo("zone-b", "orders-102")
			w.Cordon("zone-b")
		},
		happened: func(w *world) bool { return len(w.Released()) > 0 },
		stoppedBy: []interference{
			specPaused, podDeleted, isrShrinks, pvcDeleted,
			{name: "Pods: one is deleted while the PVCs are read", when: whileReadingPVCs, happen: podDeleted.happen},
		},
		despite: []interference{leaseHeld},
	},
	"VoterRemoval": {
		prepare: func(w *world) {
			w.WithFiveVoters()
			w.Edit("orders", harness.DropNode(4))
		},
		happened: sends("RemoveVoter"),
		// Three of five voters are a majority, and two of four are not.
		stoppedBy: []interference{specPaused, podDeleted, leaseTaken, votersDie(1, 2).then(func(w *world) {
			if left := w.MinAvailable("orders-controllers"); left != 5 {
				w.Errorf("the budget keeps only %d of five controllers", left)
			}
		})},
	},
	"DeadVoterRemoval": {
		prepare: func(w *world) {
			w.Started()
			w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Voters[2].CaughtUpAgo = time.Hour })
			w.Edit("orders", harness.DropNode(2))
		},
		happened: sends("RemoveVoter"),
		// Of three voters, either of two dead ones could restore the majority. Of two, only one can.
		stoppedBy: []interference{specPaused, podDeleted, votersDie(1)},
		despite:   []interference{leaseHeld},
	},
	"LostWorker": {
		prepare: func(w *world) {
			w.StartWithTopic(1, 102, 100)
			w.LoseWorker()
			w.Pass("orders")
			w.Clock.Step(2 * nodestate.WorkerTimeout)
		},
		happened:  func(w *world) bool { return w.ClaimOf(harness.VolumeA).Annotations[v1beta1.AnnotationReplaced] != "" },
		stoppedBy: []interference{specPaused, podDeleted, otherReplicaCrashes, leaseTaken, voterRemovedFirst},
	},
	"DeletedPVC": {
		prepare: func(w *world) {
			kc := w.Orders()
			brokers := &kc.Spec.NodeGroups[1]
			brokers.MetadataVolume, brokers.Volumes = harness.VolumeA, append(brokers.Volumes, harness.VolumeOf(harness.VolumeB, "10Gi"))
			w.Start(kc)
			w.Kafka.AddTopic("payments", 1, []int32{102, 100})
			w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeB)))
			pod := w.Pod("orders-102")
			w.ChangeStatus(pod, func() { pod.Status.Phase, pod.Status.Reason = corev1.PodFailed, "Evicted" })
			w.Kafka.Stop(102)
		},
		happened:  stops("orders-102"),
		stoppedBy: []interference{specPaused, podDeleted, otherReplicaCrashes, pvcDeleted, voterRemovedFirst},
		despite:   []interference{leaseHeld},
	},
	"EmptyStart": {
		prepare: func(w *world) {
			w.StartWithTopic(1, 102, 100)
			w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeA)))
			w.Remove(w.Pod("orders-102"))
			w.Kafka.Crash(102)
			w.FinishClaims()
		},
		happened:  func(w *world) bool { return w.ClaimOf(harness.VolumeA) != nil },
		stoppedBy: []interference{specPaused, podDeleted, otherReplicaCrashes},
		despite:   []interference{leaseHeld, voterRemovedFirst},
	},
}

var (
	specPaused = interference{name: "spec: the cluster is paused", when: (*world).AfterFirstLook, happen: func(w *world) {
		w.Edit("orders", func(spec *v1beta1.KafkaClusterSpec) { spec.Paused = true })
	}}
	podDeleted = interference{name: "Pods: another one is deleted", when: (*world).AfterFirstLook, happen: func(w *world) {
		w.Must(w.Client.Delete(w, w.Pod("orders-101")))
	}}
	pvcDeleted = interference{name: "PVC: it is deleted", when: beforeAskingAgain, happen: func(w *world) {
		w.Must(w.Client.Delete(w, w.ClaimOf(harness.VolumeA)))
	}}
	leaseHeld         = interference{name: "Lease: an operation holds it", when: beforePass, happen: func(w *world) { w.HoldLease("rebalance") }}
	leaseTaken        = interference{name: "Lease: an operation takes it", when: (*world).AfterFirstLook, happen: leaseHeld.happen}
	voterRemovedFirst = interference{
		name: "another disruption: a voter is removed", when: beforePass, happen: func(w *world) { w.Edit("orders", harness.DropNode(2)) },
		verify: func(w *world) {
			if !sends("RemoveVoter")(w) {
				w.Errorf("no voter is removed:\n%s", w.Waits())
			}
		},
	}
	otherReplicaCrashes = inKafka("the other replica crashes", func(w *world) { w.Kafka.Crash(100) })
	isrShrinks          = inKafka("the ISR shrinks", func(w *world) {
		w.Kafka.Edit(func(s *kafkafake.State) { s.Partitions[0].ISR = []int32{100, 102} })
	})
)

func inKafka(name string, happen func(*world)) interference {
	return interference{name: "Kafka: " + name, when: beforeAskingAgain, happen: happen}
}

func votersDie(ids ...int) interference {
	return inKafka("other voters die", func(w *world) {
		for _, id := range ids {
			w.Kafka.Edit(func(s *kafkafake.State) { s.Quorum.Voters[id].CaughtUpAgo = time.Minute })
		}
	})
}

func sends(method string) func(*world) bool {
	return func(w *world) bool {
		return slices.ContainsFunc(w.Kafka.Calls(), func(call kafkafake.Call) bool { return call.Method == method })
	}
}

func keepsRunning(w *world) {
	for range 2 {
		w.Clock.Step(harness.StopAgainAfter)
		w.Pass("orders")
	}
	if got := w.Stopping(); len(got) > 0 {
		w.Errorf("a later pass stops %v", got)
	}
}

func countsRepair(w *world) {
	if got := testenv.Scrape(w.TB, w.Namespace, `restarts_total.*why="Repair"} [1-9]`); len(got) != 1 {
		w.Error("the restart is not counted as a repair")
	}
}

func beforePass(_ *world, happen func()) { happen() }

func beforeAskingAgain(w *world, happen func()) {
	w.beforeRequests(func(method string, count int) {
		if method == "Describe" && count == 2 {
			happen()
		}
	})
}

func duringSlowLastRequest(w *world, happen func()) {
	w.beforeRequests(func(method string, count int) {
		if method == "Quorum" && count == 2 {
			w.Clock.Step(9 * time.Second)
			happen()
		}
	})
}

func whileKafkaIsSlow(w *world, happen func()) {
	w.beforeRequests(func(method string, _ int) {
		if method != "DynamicConfig" {
			w.Clock.Step(9 * time.Second)
			happen()
		}
	})
}

func duringSlowConfig(w *world, happen func()) {
	w.Edit("orders", harness.ConfigOf(100, "log.cleaner.threads", "2"))
	w.beforeRequests(func(method string, _ int) {
		if method == "DynamicConfig" {
			w.Clock.Step(10 * time.Second)
			happen()
		}
	})
}

func whileMarking(w *world, happen func()) {
	w.Intercept(interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if body, _ := patch.Data(obj); strings.Contains(string(body), v1beta1.AnnotationStopping) {
				happen()
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
}

func whileReadingPVCs(w *world, happen func()) {
	w.Reconciler.Reader = interceptor.NewClient(w.Client, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			if _, isPVC := obj.(*corev1.PersistentVolumeClaim); isPVC {
				happen()
			}
			return c.Get(ctx, key, obj, opts...)
		},
	})
}

// beforeRequests calls hook before the requests of hookedAdmin, which it counts by method, from 1.
func (w *world) beforeRequests(hook func(method string, count int)) {
	var mu sync.Mutex
	counts := map[string]int{}
	w.Ask = func(admin kafka.Admin) kafka.Admin {
		return hookedAdmin{admin, func(method string) {
			mu.Lock()
			defer mu.Unlock()
			counts[method]++
			hook(method, counts[method])
		}}
	}
}

type hookedAdmin struct {
	kafka.Admin
	before func(method string)
}

func (a hookedAdmin) Describe(ctx context.Context) (kafka.Cluster, error) {
	a.before("Describe")
	return a.Admin.Describe(ctx)
}

func (a hookedAdmin) Quorum(ctx context.Context) (kafka.Quorum, error) {
	a.before("Quorum")
	return a.Admin.Quorum(ctx)
}

func (a hookedAdmin) DynamicConfig(ctx context.Context, node int32) (map[string]string, error) {
	a.before("DynamicConfig")
	return a.Admin.DynamicConfig(ctx, node)
}

func stops(pods ...string) func(*world) bool {
	return func(w *world) bool { return slices.ContainsFunc(pods, w.IsStopped) }
}

func reports(text string) func(*world) {
	return func(w *world) { w.MustReport(text) }
}
