package operation

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/test/cruisecontrol"
)

// Whatever an operation is for, it plans only when all brokers are there: Cruise Control moves everything off one that is down.
func TestNothingIsPlannedWhileABrokerIsDown(t *testing.T) {
	for name, spec := range map[string]v1beta1.CruiseControlOperationSpec{
		"add":                {Type: v1beta1.AddBrokers, Brokers: []int32{3}},
		"remove":             {Type: v1beta1.RemoveBrokers, Brokers: []int32{0}},
		"rebalance":          {Type: v1beta1.Rebalance},
		"disks":              {Type: v1beta1.RebalanceDisks},
		"remove a disk":      {Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 0, Names: []string{"b"}}}},
		"replication factor": {Type: v1beta1.ChangeReplicationFactor, Topics: &v1beta1.TopicReplication{Names: []string{"t"}, ReplicationFactor: 2}},
		"repair":             {Type: v1beta1.FixOfflineReplicas},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.joins(4)
				if spec.Type == v1beta1.FixOfflineReplicas {
					w.kafka.FailDisk(w, 0, cluster.LogDir("b"))
				}
				w.kafka.StopBroker(w, 1)
				time.Sleep(20 * time.Second)
				w.operation("op", spec)
				time.Sleep(20 * time.Minute)
				if sent := w.executions(); len(sent) > 0 || w.replicas()[1] != 12 {
					t.Errorf("executed %v, broker 1 has %d replicas", sent, w.replicas()[1])
				}
				if s := w.op("op").Status.Summary; s == nil || !strings.Contains(s.Message, "broker 1") {
					t.Errorf("it does not say what it waits for: %+v", s)
				}
				w.kafka.StartBroker(w, 1)
				w.phase("op", v1beta1.OperationSucceeded, time.Hour)
				w.clean()
			})
		})
	}
}

// Only leaders move, so a demotion need not wait for another broker. That one keeps its replicas.
func TestDemotionBesideABrokerThatIsDown(t *testing.T) {
	inBubble(t, func(w *world) {
		w.joins(4)
		w.kafka.CreateTopic(w, "other", 1<<20, []int32{2, 4})
		w.kafka.StopBroker(w, 1)
		time.Sleep(20 * time.Second)
		w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.DemoteBrokers, Brokers: []int32{2}})
		w.phase("op", v1beta1.OperationSucceeded, 10*time.Minute)
		if sent, n := w.executions(), w.replicas()[1]; len(sent) != 1 || n != 12 {
			t.Errorf("executed %v, broker 1 has %d replicas", sent, n)
		}
		w.clean()
	})
}

// People demote before they work on a machine. They have to learn that its broker still leads.
func TestDemotionSaysWhichLeadersStay(t *testing.T) {
	for name, test := range map[string]struct {
		before func(*world)
		want   string
	}{
		"nothing moves": {
			func(w *world) { w.kafka.StopBroker(w, 1) },
			"the demoted brokers still lead 8 partitions: 8 with replicas out of sync, such as t-1 (demote again when they are in sync)",
		},
		"others move": {
			func(w *world) { w.kafka.CreateTopic(w, "single", 1<<20, []int32{2}) },
			"the demoted brokers still lead 1 partition: 1 without a replica on another broker, such as single-0",
		},
		"all move": {func(*world) {}, "done"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				test.before(w)
				time.Sleep(20 * time.Second)
				w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.DemoteBrokers, Brokers: []int32{2}})
				w.phase("op", v1beta1.OperationSucceeded, 10*time.Minute)
				status := w.op("op").Status
				reason := meta.FindStatusCondition(status.Conditions, v1beta1.ConditionComplete).Reason
				if status.Summary.Message != test.want || (reason == "LeadersStay") == (test.want == "done") {
					t.Errorf("got %s: %s", reason, status.Summary.Message)
				}
				w.clean()
			})
		})
	}
}

// joins adds a broker to the spec and to Kafka.
func (w *world) joins(id int32) {
	w.Helper()
	w.addToSpec(id)
	w.kafka.AddBroker(w, id, "b", cluster.LogDir("a"), cluster.LogDir("b"))
}

func (w *world) addToSpec(id int32) {
	w.Helper()
	kc := w.get()
	kc.Spec.NodeGroups[0].IDs = append(kc.Spec.NodeGroups[0].IDs, id)
	w.must(w.api.Update(w, kc))
}

// The only broker of a rack is replaced in one edit. Its removal waits for the new one, and begins as soon as that runs.
func TestRemovalWaitsForTheReplacement(t *testing.T) {
	inBubble(t, func(w *world) {
		w.addToSpec(4)
		w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{1}})
		time.Sleep(3 * time.Minute)
		if s := w.op("op").Status.Summary; w.plans() > 0 || s == nil || !strings.Contains(s.Message, "broker 4") {
			t.Errorf("%d plans were made, and it says %+v", w.plans(), s)
		}
		w.kafka.AddBroker(w, 4, "b", cluster.LogDir("a"), cluster.LogDir("b"))
		w.phase("op", v1beta1.OperationExecuting, 2*time.Minute)
	})
}

// Of two new brokers, one is late. If the other were filled meanwhile, the removal would move the same data again.
func TestRemovalKeepsItsPlaceWhileItWaitsForTheReplacement(t *testing.T) {
	inBubble(t, func(w *world) {
		w.addToSpec(4)
		w.remove("removal")
		w.add("fill")
		time.Sleep(5 * time.Minute)
		if len(w.executions()) > 0 {
			t.Errorf("data moves before the removal: %s", w.describe())
		}
	})
}

// Two brokers leave and two come in one edit. The removal goes first, and gives the replicas straight to the new brokers: each is the
// only one of its rack. Nothing is left for the fill to move.
func TestSeveralBrokersAreReplacedAtOnce(t *testing.T) {
	for name, isLate := range map[string]bool{"both start at once": false, "one is late": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				kc := w.get()
				kc.Spec.NodeGroups[0].IDs = []int32{0, 3, 4, 5}
				w.must(w.api.Update(w, kc))
				w.kafka.AddBroker(w, 4, "b", cluster.LogDir("a"), cluster.LogDir("b"))
				w.add("fill", func(spec *v1beta1.CruiseControlOperationSpec) { spec.Brokers = []int32{4, 5} })
				w.remove("removal", func(spec *v1beta1.CruiseControlOperationSpec) { spec.Brokers = []int32{1, 2} })
				if isLate {
					w.says("removal", "broker 5")
				}
				w.kafka.AddBroker(w, 5, "c", cluster.LogDir("a"), cluster.LogDir("b"))

				w.phase("removal", v1beta1.OperationSucceeded, time.Hour)
				placed := w.replicas()
				if sent := w.executions(); len(sent) != 1 || !strings.Contains(sent[0], string(w.op("removal").UID)) || placed[4] != 12 || placed[5] != 12 {
					t.Errorf("executed %v, and the brokers have these replicas: %v", sent, placed)
				}
				w.phase("fill", v1beta1.OperationSucceeded, time.Hour)
				if got := w.replicas(); !maps.Equal(got, placed) {
					t.Errorf("data has moved again: from %v to %v", placed, got)
				}
				w.clean()
			})
		})
	}
}

// Of two brokers that leave, one is empty and has gone already. The other one is emptied all the same.
func TestOneOfTheRemovedBrokersIsGone(t *testing.T) {
	inBubble(t, func(w *world) {
		w.remove("op", func(spec *v1beta1.CruiseControlOperationSpec) { spec.Brokers = []int32{0, 4} })
		w.phase("op", v1beta1.OperationSucceeded, time.Hour)
		if w.replicas()[0] > 0 || len(w.executions()) != 1 {
			t.Errorf("replicas %v, executions %v", w.replicas(), w.executions())
		}
	})
}

// A new broker that never starts does not keep another one from leaving.
func TestRemovalDoesNotWaitForEver(t *testing.T) {
	inBubble(t, func(w *world) {
		w.addToSpec(4)
		w.remove("op")
		w.phase("op", v1beta1.OperationExecuting, 12*time.Minute)
	})
}

// A broker that stays away is given up after a while. One that keeps crashing is away all the time.
func TestBrokerIsGivenUp(t *testing.T) {
	for name, crashes := range map[string]bool{"it stays away": false, "it keeps crashing": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.joins(4)
				kc := w.get()
				kc.Spec.CruiseControl.Automation = &v1beta1.Automation{FixOfflineReplicas: &v1beta1.FixOfflineReplicasAutomation{After: &metav1.Duration{Duration: time.Hour}}}
				w.must(w.api.Update(w, kc))
				w.kafka.StopBroker(w, 1)
				w.add("op")
				for range 11 {
					time.Sleep(5 * time.Minute)
					if crashes {
						w.kafka.StartBroker(w, 1)
						time.Sleep(11 * time.Second)
						w.kafka.StopBroker(w, 1)
					}
				}
				if w.replicas()[1] != 12 {
					t.Error("the broker was given up within an hour")
				}
				w.phase("op", v1beta1.OperationSucceeded, time.Hour)
				if w.replicas()[1] != 0 {
					t.Error("its replicas are still offline")
				}
				w.clean()
			})
		})
	}
}

// A broker crashes every four minutes, and a plan takes as long. Once it was given up, it holds up nobody.
func TestBrokerKeepsCrashing(t *testing.T) {
	inBubble(t, func(w *world) {
		w.joins(4)
		ctx, calm := context.WithCancel(w)
		defer calm()
		go func() {
			for up := true; ctx.Err() == nil; up = !up {
				pause := 40 * time.Second
				if up {
					pause = 4 * time.Minute
				}
				select {
				case <-ctx.Done():
				case <-time.After(pause):
					if up {
						w.kafka.StopBroker(w, 2)
					} else {
						w.kafka.StartBroker(w, 2)
					}
				}
			}
		}()
		w.add("up")
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
	}, func(c *cruisecontrol.Config) { c.PlanningTime = 4 * time.Minute })
}

// Cruise Control plans anew when it is to execute something. If a broker has gone down meanwhile, it would be emptied.
func TestBrokerGoesDownBeforeTheExecution(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.joins(4)
		w.add("up")
		w.phase("up", v1beta1.OperationExecuting, time.Hour)
		w.kafka.StopBroker(w, 1)
		w.phase("up", v1beta1.OperationStopping, 5*time.Minute)
		w.until("it waits", 10*time.Minute, func() bool { return strings.Contains(w.op("up").Status.Summary.Message, "waiting for broker 1") })
		if n := w.replicas()[1]; n != 12 {
			t.Errorf("broker 1 has %d replicas", n)
		}
		w.clean()
		w.kafka.StartBroker(w, 1)
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
		if s := w.op("up").Status; s.Retries != 0 || w.replicas()[1] == 0 {
			t.Errorf("%d retries, %v", s.Retries, w.replicas())
		}
		w.clean()
	}, func(c *cruisecontrol.Config) { c.PlanningTime = 40 * time.Second })
}

// A broker goes down that has no part in what moves. The same execution goes on to its end.
func TestExecutionGoesOnWhileAnotherBrokerIsDown(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.joins(4)
		w.kafka.CreateTopic(w, "other", 200<<20, []int32{2, 4})
		w.remove("down", throttled, func(spec *v1beta1.CruiseControlOperationSpec) { spec.DestinationBrokers = []int32{3} })
		w.moving("down")
		w.kafka.StopBroker(w, 4)
		time.Sleep(30 * time.Second)
		w.throttle("down", "3Mi") // so that it asks Kafka, and sees that the broker is down
		time.Sleep(2 * time.Minute)
		if phase := w.op("down").Status.Phase; phase != v1beta1.OperationExecuting {
			w.Fatalf("it is %s\n%s", phase, w.describe())
		}
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		if sent, n := w.executions(), w.replicas(); len(sent) != 1 || n[0] != 0 || n[4] != 1 {
			t.Errorf("executed %v, replicas %v", sent, n)
		}
		w.clean()
	})
}

// What is executed is compared with what was approved, and stopped if it is more.
func TestMoreIsExecutedThanWasApproved(t *testing.T) {
	for name, change := range map[string]func(*v1beta1.CruiseControlOperationSpec){
		"by a person": manual,
		"by maxDataToMove": func(spec *v1beta1.CruiseControlOperationSpec) {
			spec.MaxDataToMove = new(resource.MustParse("1900Mi"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.add("up", change)
				if w.op("up").Spec.Approval == v1beta1.ApprovalManual {
					w.phase("up", v1beta1.OperationAwaitingApproval, time.Hour)
					w.edit("up", func(op *v1beta1.CruiseControlOperation) { op.Spec.ApprovedProposal = op.Status.Proposal.Hash })
				}
				w.phase("up", v1beta1.OperationExecuting, time.Hour)
				w.kafka.CreateTopic(w, "new", 400<<20, []int32{0, 1, 2}, []int32{1, 2, 0}, []int32{2, 0, 1}, []int32{2, 0, 1}, []int32{0, 1, 2}, []int32{1, 2, 0})
				w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
				if n := w.replicas()[3]; n != 0 {
					t.Errorf("%d replicas have moved", n)
				}
				w.clean()
				w.edit("up", func(op *v1beta1.CruiseControlOperation) { op.Spec.ApprovedProposal = op.Status.Proposal.Hash })
				w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
				w.clean()
			}, func(c *cruisecontrol.Config) { c.PlanningTime = 40 * time.Second })
		})
	}
}

// Cruise Control is taken out of the spec while data moves. Kafka alone is enough to clean up, and nobody waits for the operation
// any more. It goes on when there is a Cruise Control again.
func TestCruiseControlIsRemoved(t *testing.T) {
	for _, phase := range []v1beta1.OperationPhase{v1beta1.OperationExecuting, v1beta1.OperationStopping, v1beta1.OperationSettling} {
		t.Run("while "+string(phase), func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.remove("down", throttled)
				w.moving("down")
				if phase == v1beta1.OperationStopping {
					w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
				}
				w.phase("down", phase, 3*time.Hour)
				kc := w.get()
				kc.Spec.CruiseControl = nil
				w.must(w.api.Update(w, kc))
				time.Sleep(20 * time.Second)
				w.cc.Kill()
				w.noInstance()
				if phase == v1beta1.OperationExecuting { // the built-in engine takes over
					w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
				}
				w.until("all is given back", time.Minute, func() bool { return len(w.op("down").Finalizers) == 0 })
				w.clean()
			})
		})
	}
}

// The external Cruise Control knows nothing of the spec, and goes on with its execution.
func TestExternalCruiseControlIsReplaced(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		external := w.startExternal()
		w.use(external)
		w.remove("down", throttled)
		w.moving("down")
		w.use(w.cluster().Spec.CruiseControl)
		w.nextInstance()
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.requireGrant("restore spec.cruiseControl.external")
		w.use(external)
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		time.Sleep(5 * time.Minute) // for the next batch, if there is one
		w.clean()
	})
}

// Our Cruise Control goes on with its execution until its Pod has ended.
func TestCruiseControlIsReplacedByAnExternalOne(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		external := w.startExternal()
		w.remove("down", throttled)
		w.moving("down")
		w.use(external)
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.requireGrant("Pod orders-cruise-control")
		w.cc.Kill()
		w.noInstance()
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		w.clean()
	})
}

// The external Cruise Control has never had the task, so its silence holds up nothing.
func TestCruiseControlIsReplacedByASilentOne(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		w.remove("down", throttled)
		w.moving("down")
		w.use(externalAt("127.0.0.1:9080"))
		w.cc.Kill()
		w.noInstance()
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.phase("down", v1beta1.OperationCancelled, 10*time.Minute)
		if !w.isGrantFree() {
			t.Error("the operation keeps the Lease")
		}
	})
}

// A Pod has reported a restart late: the process that has the task is not the one that it was meant for.
func TestCruiseControlIsReplacedAfterALateReport(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		external, started := w.startExternal(), time.Now()
		w.remove("down", throttled)
		w.moving("down")
		w.nextInstanceSince(started)
		w.use(external)
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.requireGrant("Pod orders-cruise-control")
	})
}

func (w *world) startExternal() *v1beta1.CruiseControl {
	const address = "127.0.0.1:9080"
	w.startCruiseControl(address)
	return externalAt(address)
}

func externalAt(address string) *v1beta1.CruiseControl {
	return &v1beta1.CruiseControl{External: &v1beta1.ExternalCruiseControl{URL: "http://" + address}, MetricsReporter: &v1beta1.MetricsReporter{Enabled: new(false)}}
}

func (w *world) use(cruiseControl *v1beta1.CruiseControl) {
	w.Helper()
	kc := w.get()
	kc.Spec.CruiseControl = cruiseControl
	w.must(w.api.Update(w, kc))
}

// requireGrant checks that operation down still has the Lease after a while, and says why.
func (w *world) requireGrant(why string) {
	w.Helper()
	time.Sleep(10 * time.Minute)
	if s := w.op("down").Status; w.isGrantFree() || !strings.Contains(s.Summary.Message, why) {
		left, _ := w.cc.Leftovers(w)
		w.Fatalf("the operation is %s: %s; there is %v", s.Phase, s.Summary.Message, left)
	}
}

// The only copy of some partitions is on a volume that has failed. Nobody can copy them, and nobody should wait for that for ever.
func TestOnlyCopyIsOnAFailedVolume(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.CreateTopic(w, "single", 1<<20, []int32{0}, []int32{0}, []int32{0}, []int32{0})
		time.Sleep(20 * time.Second)
		w.kafka.FailDisk(w, 0, cluster.LogDir("b"))
		w.operation("fix", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("fix", v1beta1.OperationFailed, 2*time.Hour)
		if s := w.op("fix").Status.Summary; !strings.Contains(s.Message, "the only copy of single-") {
			t.Errorf("got %q", s.Message)
		}
		w.until("all is given back", time.Minute, func() bool { return len(w.op("fix").Finalizers) == 0 })
	})
}

// Nobody can copy a single replica that is offline, however often Cruise Control is asked.
func TestRepairOfSingleReplicasEndsAtOnce(t *testing.T) {
	for want, fail := range map[string]func(*world){
		"the only copy of single-0 is on a failed volume of broker 3":    func(w *world) { w.kafka.FailDisk(w, 3, cluster.LogDir("a")) },
		"the only copy of single-0 is on broker 3, which is not running": func(w *world) { w.kafka.StopBroker(w, 3) },
	} {
		t.Run(want, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.kafka.CreateTopic(w, "single", 1<<20, []int32{3})
				fail(w)
				w.operation("fix", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
				w.phase("fix", v1beta1.OperationFailed, 2*time.Hour)
				if s := w.op("fix").Status; s.Summary.Message != want || s.Retries > 0 {
					t.Errorf("after %d retries: %s", s.Retries, s.Summary.Message)
				}
				w.until("all is given back", time.Minute, func() bool { return len(w.op("fix").Finalizers) == 0 })
				w.clean()
			})
		})
	}
}

// A partition with several replicas can get a leader again, and then there is something to repair.
func TestRepairTriesAgainForAPartitionWithoutALeader(t *testing.T) {
	inBubble(t, func(w *world) {
		w.joins(4)
		w.kafka.CreateTopic(w, "pair", 1<<20, []int32{3, 4})
		w.kafka.FailDisk(w, 3, cluster.LogDir("a"))
		w.kafka.FailDisk(w, 4, cluster.LogDir("a")) // the last one in sync
		w.operation("fix", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("fix", v1beta1.OperationBackingOff, 10*time.Minute)
		if message := w.op("fix").Status.Summary.Message; !strings.Contains(message, "pair-0 is on a failed volume of broker 4") || strings.Contains(message, "java") {
			t.Errorf("got %q", message)
		}
	})
}

// A broker is removed that is down, and has the only copy of a partition. Everything else moves, and the operation waits for that copy,
// however long it takes.
func TestOnlyCopyIsOnARemovedBroker(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.CreateTopic(w, "single", 1<<20, []int32{0})
		w.kafka.StopBroker(w, 0)
		w.remove("down")
		w.until("all else has moved", time.Hour, func() bool { return w.replicas()[0] == 1 })
		time.Sleep(2 * time.Hour)
		if s := w.op("down").Status; s.Phase.IsFinished() || !strings.Contains(s.Summary.Message, "single-0") || len(w.executions()) != 1 {
			t.Errorf("%s: %s, executed %v", s.Phase, s.Summary.Message, w.executions())
		}
		w.clean()
		w.kafka.StartBroker(w, 0)
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// A broker that has just emptied a volume goes down for long. The broker may itself wait for others that cannot begin before the operation
// gives back the Lease.
func TestBrokerGoesDownAfterItsVolumeIsEmpty(t *testing.T) {
	for name, runsWithout := range map[string]bool{"it comes back": false, "it comes back without the volume": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.operation("disk", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 0, Names: []string{"b"}}}})
				w.phase("disk", v1beta1.OperationExecuting, time.Hour)
				w.until("its task is done", time.Hour, func() bool { return w.op("disk").Status.Task.Outcome != "" })
				w.kafka.StopBroker(w, 0)
				time.Sleep(10 * time.Minute)
				w.clean()
				if runsWithout {
					w.kafka.RemoveDisk(w, 0, cluster.LogDir("b"))
				}
				w.kafka.StartBroker(w, 0)
				w.phase("disk", v1beta1.OperationSucceeded, time.Hour)
				w.clean()
			})
		})
	}
}

// Cruise Control ends while data moves, and does not come back: it may wait for a broker that waits for the operation. Kafka is enough to
// clean up, and the operation can also be deleted.
func TestCruiseControlStaysAway(t *testing.T) {
	for name, isDeleted := range map[string]bool{"the operation waits": false, "the operation is deleted": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.remove("down", throttled)
				w.moving("down")
				w.cc.Kill()
				w.noInstance()
				if isDeleted {
					w.must(w.api.Delete(w, w.op("down")))
				}
				w.until("all is given back", time.Hour, func() bool { return w.op("down") == nil || len(w.op("down").Finalizers) == 0 })
				w.clean()
				if isDeleted {
					return
				}
				w.killCruiseControl(time.Hour)
				w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
				w.clean()
			})
		})
	}
}

// Whoever switches the repair off decides when other brokers get the replicas of one that is down. Until then, nothing else does it.
func TestRepairIsLeftToAPerson(t *testing.T) {
	inBubble(t, func(w *world) {
		w.joins(4)
		kc := w.get()
		kc.Spec.CruiseControl.Automation = &v1beta1.Automation{FixOfflineReplicas: &v1beta1.FixOfflineReplicasAutomation{Enabled: new(false)}}
		w.must(w.api.Update(w, kc))
		w.kafka.StopBroker(w, 1)
		w.operation("rebalance", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
		time.Sleep(3 * time.Hour)
		if n := w.replicas()[1]; n != 12 {
			t.Fatalf("broker 1 has %d replicas", n)
		}
		w.operation("repair", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("repair", v1beta1.OperationSucceeded, 3*time.Hour)
		w.phase("rebalance", v1beta1.OperationSucceeded, 3*time.Hour)
		w.clean()
	})
}

// A new broker that cannot start yet has nothing to lose, and holds up nobody.
func TestNewBrokerDoesNotStart(t *testing.T) {
	inBubble(t, func(w *world) {
		kc := w.get()
		kc.Spec.NodeGroups[0].IDs = append(kc.Spec.NodeGroups[0].IDs, 4)
		w.must(w.api.Update(w, kc))
		w.kafka.FailDisk(w, 0, cluster.LogDir("b"))
		w.operation("repair", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("repair", v1beta1.OperationSucceeded, 10*time.Minute)
	})
}

// Cruise Control changes no replication factor while any replica is offline. Nobody asks it in vain, not even for a dry run.
func TestReplicationFactorWaitsForOfflineReplicas(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.StopBroker(w, 1)
		w.operation("factor", v1beta1.CruiseControlOperationSpec{
			Type: v1beta1.ChangeReplicationFactor, DryRun: true, Topics: &v1beta1.TopicReplication{Names: []string{"t"}, ReplicationFactor: 2},
		})
		time.Sleep(20 * time.Minute)
		if s := w.op("factor").Status.Summary; w.plans() > 0 || !strings.Contains(s.Message, "t-0 on broker 1") {
			t.Errorf("%d plans, %q", w.plans(), s.Message)
		}
		w.kafka.StartBroker(w, 1)
		w.phase("factor", v1beta1.OperationProposalOnly, 10*time.Minute)
	})
}

func TestEmptiedBrokerStaysEmpty(t *testing.T) {
	rebalance := v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance}
	t.Run("after the operation", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.remove("down")
			w.phase("down", v1beta1.OperationSucceeded, time.Hour)
			w.killCruiseControl(time.Minute)
			w.operation("even", rebalance)
			w.phase("even", v1beta1.OperationSucceeded, time.Hour)
			if n := w.replicas()[0]; n != 0 {
				t.Errorf("it has %d replicas", n)
			}
		})
	})
	t.Run("between two attempts", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down")
			w.moving("down")
			w.kafka.CreateTopic(w, "new", 1<<20, []int32{0, 1, 2})
			w.operation("even", rebalance)
			w.phase("down", v1beta1.OperationBackingOff, 3*time.Hour)
			w.until("both are done", 5*time.Hour, func() bool {
				if n := w.replicas()[0]; n > 1 {
					t.Fatalf("it has %d replicas", n)
				}
				return w.op("down").Status.Phase.IsFinished() && w.op("even").Status.Phase.IsFinished()
			})
		})
	})
}

// A volume fails while it is being filled, and its broker runs on. Neither Cruise Control nor Kafka gives such a move up, and the repair
// would wait behind it.
func TestVolumeOfADestinationFails(t *testing.T) {
	for name, restarts := range map[string]bool{"Cruise Control runs on": false, "Cruise Control restarts": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.joins(4)
				w.add("up", throttled)
				w.moving("up")
				w.kafka.FailDisk(w, 3, cluster.LogDir("a"))
				w.kafka.FailDisk(w, 1, cluster.LogDir("a")) // so that there is something to repair when the move is cancelled
				if restarts {
					w.killCruiseControl(30 * time.Second)
				}
				w.operation("repair", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
				w.phase("repair", v1beta1.OperationSucceeded, time.Hour)
				if sent := w.executions(); len(sent) != 2 || !strings.Contains(sent[1], string(w.op("repair").UID)) {
					t.Errorf("the repair does not come next: %v", sent)
				}
				w.phase("up", v1beta1.OperationSucceeded, time.Hour)
				w.clean()
			})
		})
	}
}

// A volume fails while it is being emptied. The copy on the other volume cannot be finished before the broker restarts, which needs the Lease.
func TestVolumeFailsWhileItIsEmptied(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.operation("disk", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 0, Names: []string{"b"}}}})
		w.until("data moves", 10*time.Minute, func() bool {
			p := w.op("disk").Status.Progress
			return p != nil && p.Phase == "IntraBroker"
		})
		w.kafka.FailDisk(w, 0, cluster.LogDir("b"))
		w.until("all is given back", 10*time.Minute, func() bool { return len(w.op("disk").Finalizers) == 0 })
		w.clean()
	})
}

// Cruise Control may measure for long. The operation says what it waits for, and does not blame a correct configuration.
// Cruise Control refuses some questions about capacity if it knows brokers by the entry "-1" alone.
func TestCruiseControlStaysNotReady(t *testing.T) {
	inBubble(t, func(w *world) {
		w.add("up")
		time.Sleep(20 * time.Minute)
		s := w.op("up").Status
		c := meta.FindStatusCondition(s.Conditions, v1beta1.ConditionMonitorReady)
		if c == nil || c.Status != metav1.ConditionFalse || c.Reason != "NotReady" || s.Retries != 0 ||
			!strings.Contains(s.Summary.Message, "waiting until Cruise Control has enough load samples: ") || strings.Contains(s.Summary.Message, "configuration") {
			t.Errorf("it does not say what it waits for\n%s", w.describe())
		}
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	}, defaultCapacity(t, 100_000), func(c *cruisecontrol.Config) { c.NoSamples, c.PartitionMetricsWindow = true, 30*time.Minute })
}

// The replicas of a failed volume were made again elsewhere. To Cruise Control, its broker now looks half empty.
func TestNoRebalanceBesideAFailedVolume(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance, Approval: v1beta1.ApprovalManual})
		w.phase("op", v1beta1.OperationAwaitingApproval, 10*time.Minute)
		w.kafka.FailDisk(w, 3, cluster.LogDir("b"))
		w.edit("op", func(op *v1beta1.CruiseControlOperation) { op.Spec.ApprovedProposal = op.Status.Proposal.Hash })
		time.Sleep(8 * time.Minute)
		w.requireHeld("op", "has failed on broker 3")
		w.faults.mu.Lock()
		if asked := w.faults.asked; len(asked) > 3*4 {
			t.Errorf("four brokers were asked more than three times: %v", asked)
		}
		w.faults.mu.Unlock()

		w.operation("others", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance, DestinationBrokers: []int32{0, 1, 2}})
		w.phase("others", v1beta1.OperationSucceeded, 10*time.Minute)
		w.kafka.RemoveDisk(w, 3, cluster.LogDir("b"))
		w.phase("op", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Only brokers in doubt are asked about their volumes.
func TestFailedVolumeIsFoundByTheStatusOrByItsReplicas(t *testing.T) {
	for name, broker := range map[string]v1beta1.NodeStatus{
		"an empty volume":        {ID: 3, Conditions: []metav1.Condition{{Type: v1beta1.ConditionNodeHealthy, Status: metav1.ConditionFalse, Reason: "DiskFailed", LastTransitionTime: metav1.Now()}}},
		"broker-manager is down": {ID: 0},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				kc := w.get()
				broker.Phase = v1beta1.NodeRunning
				kc.Status.Nodes = []v1beta1.NodeStatus{broker}
				w.must(w.api.Status().Update(w, kc))
				w.kafka.FailDisk(w, broker.ID, cluster.LogDir("b"))
				w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
				time.Sleep(8 * time.Minute)
				w.requireHeld("op", fmt.Sprintf("has failed on broker %d", broker.ID))
			})
		})
	}
}

func TestNoRebalanceOntoABrokerThatDoesNotAnswer(t *testing.T) {
	inBubble(t, func(w *world) {
		w.hang(3)
		w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
		time.Sleep(8 * time.Minute)
		w.requireHeld("op", "report their log directories as online")
	})
}

// requireHeld checks that nothing was executed, and that an operation says why.
func (w *world) requireHeld(name, why string) {
	w.Helper()
	if sent, message := w.executions(), w.op(name).Status.Summary.Message; len(sent) > 0 || !strings.Contains(message, why) {
		w.Fatalf("executed %v, and %s says: %s", sent, name, message)
	}
}

func TestRemovalWithoutADestinationHoldsUpNobody(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("all", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0, 1, 2, 3}})
		w.operation("op", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
		w.phase("op", v1beta1.OperationSucceeded, 20*time.Minute)
	})
}

// A Cruise Control that does not answer may still begin its next batch. So the operation keeps the Lease, and says how to go on.
func TestCruiseControlStaysSilent(t *testing.T) {
	for name, isReportedLate := range map[string]bool{"while it executes": false, "it had restarted before it got the task": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				before := time.Now()
				w.remove("down", throttled)
				w.moving("down")
				w.cc.Kill() // its Pod still runs
				if isReportedLate {
					w.nextInstanceSince(before)
				}
				time.Sleep(3 * time.Hour)
				if held, err := disruptionlock.Read(w, w.api, clusterOf(w.op("down"))); err != nil || held.Holder != "down" {
					t.Errorf("%q has the Lease: %v", held.Holder, err)
				}
				if message := w.op("down").Status.Summary.Message; !strings.Contains(message, "restart Cruise Control") {
					t.Errorf("it names no way out: %s", message)
				}
				w.killCruiseControl(time.Minute)
				w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
				w.clean()
			})
		})
	}
}

// A Pod reports a restart so late that the new process has the task. Nothing stops it while it does not answer, not a cancel either.
func TestCancelWaitsForACruiseControlThatMayGoOn(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		before := time.Now()
		w.remove("down", throttled)
		w.moving("down")
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultResetBefore, Times: -1})
		w.nextInstanceSince(before)
		w.phase("down", v1beta1.OperationRecovering, time.Minute)
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		time.Sleep(10 * time.Minute)
		if s := w.op("down").Status; w.isGrantFree() || !strings.Contains(s.Summary.Message, "restart Cruise Control") {
			left, _ := w.cc.Leftovers(w)
			t.Fatalf("the operation is %s: %s; there is %v", s.Phase, s.Summary.Message, left)
		}
		w.cc.Kill()
		w.nextInstance() // it is silent too, but cannot have the task
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		w.cc.Heal()
		w.killCruiseControl(time.Minute)
		w.clean()
	})
}

// A Pod reports a restart so late that the new process has the task, and says so.
func TestExecutionThatWasTakenForLostIsStopped(t *testing.T) {
	for name, knowsTask := range map[string]bool{"its task is known": true, "the answer was lost": false} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
				before := time.Now()
				w.remove("down", throttled)
				w.moving("down")
				w.killManager()
				if op := w.op("down"); !knowsTask {
					op.Status.Phase, op.Status.Task.UserTaskID, op.Status.Task.SubmittedAt = v1beta1.OperationSubmitting, "", nil
					w.must(w.api.Status().Update(w, op))
				}
				w.nextInstanceSince(before)
				w.startManager()
				w.phase("down", v1beta1.OperationRecovering, time.Minute)
				w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
				w.phase("down", v1beta1.OperationCancelled, time.Minute)
				time.Sleep(5 * time.Minute) // for the next batch, if there is one
				w.clean()
			})
		})
	}
}

// The task is lost with its process. The next one may never answer, and knows nothing that is worth holding up restarts for.
func TestNextCruiseControlStaysSilent(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		w.remove("down", throttled)
		w.moving("down")
		w.cc.Kill()
		w.nextInstance()
		time.Sleep(7 * time.Minute)
		if w.isGrantFree() {
			t.Error("the Lease is free while Kafka moves the last batch")
		}
		w.until("the Lease is free", time.Hour, w.isGrantFree)
		w.noLeftovers()
		w.killCruiseControl(time.Minute)
		w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
		w.clean()
	})
}

// Somebody has copied the Pod. The first process goes on, and nobody knows which one answers.
func TestSecondCruiseControlEndsNoExecution(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.SetBandwidth(400 << 10) // 8 minutes for a partition
		w.remove("down", throttled)
		w.moving("down")
		second := &corev1.Pod{}
		w.must(w.api.Get(w, client.ObjectKey{Namespace: namespace, Name: "orders-cruise-control"}, second))
		second.Name, second.UID, second.ResourceVersion = "copy", "copy", ""
		status := second.Status.DeepCopy()
		status.ContainerStatuses[0].State.Running.StartedAt = metav1.Now()
		second.Status = corev1.PodStatus{} // or a pass could see it with the start of the first one
		w.must(w.api.Create(w, second))
		second.Status = *status
		w.must(w.api.Status().Update(w, second))
		time.Sleep(10 * time.Minute)
		if s := w.op("down").Status; w.isGrantFree() || s.Phase != v1beta1.OperationExecuting || !strings.Contains(s.Summary.Message, "several Cruise Control Pods are running (orders-cruise-control, copy)") {
			t.Fatalf("the operation is %s: %s", s.Phase, s.Summary.Message)
		}
		w.must(w.api.Delete(w, second))
		w.phase("down", v1beta1.OperationSucceeded, 6*time.Hour)
		if retries := w.op("down").Status.Retries; retries > 0 {
			t.Errorf("it took %d retries", retries)
		}
		w.clean()
	})
}

// Cruise Control loads its samples from Kafka, perhaps from a broker that can be restarted only with the Lease.
func TestCruiseControlLoadsForHours(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.remove("down", throttled)
		w.moving("down")
		w.cc.Configure(func(c *cruisecontrol.Config) { c.LoadingTime = 2 * time.Hour })
		w.killCruiseControl(time.Minute)
		w.until("the Lease is free", time.Hour, w.isGrantFree)
		w.noLeftovers()
		w.phase("down", v1beta1.OperationSucceeded, 5*time.Hour)
		w.clean()
	})
}

func (w *world) isGrantFree() bool {
	held, err := disruptionlock.Read(w, w.api, clusterOf(w.op("down")))
	w.must(err)
	return held.IsFree()
}

// The execution has ended and Kafka is clean. That Cruise Control has yet to forget the broker is no reason to hold up restarts.
func TestCruiseControlDoesNotForget(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.remove("down", throttled)
		w.moving("down")
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultResetBefore, Endpoint: "admin", Times: -1})
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.phase("down", v1beta1.OperationCleaning, time.Hour)
		w.until("the Lease is free", 5*time.Minute, w.isGrantFree)
		w.phase("down", v1beta1.OperationCleaning, time.Second)
		w.cc.Heal()
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		w.clean()
	})
}

// Kafka counts the broker as a member, and it does not say what is on its volumes. Its restart needs the Lease.
func TestBrokerHangsAfterItsVolumeIsEmpty(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("disk", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 0, Names: []string{"b"}}}})
		w.phase("disk", v1beta1.OperationExecuting, time.Hour)
		w.until("its task is done", time.Hour, func() bool { return w.op("disk").Status.Task.Outcome != "" })
		w.hang(0)
		w.until("all is given back", 30*time.Minute, func() bool { return len(w.op("disk").Finalizers) == 0 })
		w.clean()
		w.hang()
		w.phase("disk", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Whoever cancels the repair of a broker wants its replicas to stay. A rebalance would move all of them.
func TestCancelledRepairHoldsBackARebalance(t *testing.T) {
	inBubble(t, func(w *world) {
		w.joins(4)
		w.kafka.StopBroker(w, 1)
		w.operation("repair", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.edit("repair", func(op *v1beta1.CruiseControlOperation) {
			op.Labels = map[string]string{v1beta1.LabelOrigin: v1beta1.OriginPlanner}
			op.Annotations = map[string]string{v1beta1.AnnotationTargets: "1@", v1beta1.AnnotationBrokersDown: "true"}
			op.Spec.Cancel = true
		})
		w.phase("repair", v1beta1.OperationCancelled, time.Minute)
		w.operation("rebalance", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
		time.Sleep(time.Hour)
		if n := w.replicas()[1]; n != 12 {
			t.Fatalf("broker 1 has %d replicas", n)
		}
		w.requireHeld("rebalance", "broker 1")
		w.operation("mine", v1beta1.CruiseControlOperationSpec{Type: v1beta1.FixOfflineReplicas})
		w.phase("mine", v1beta1.OperationSucceeded, time.Hour)
		w.phase("rebalance", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Kafka counts the broker as a member, and it does not say whether replicas still move between its volumes. Its restart needs the Lease.
func TestBrokerHangsAfterItsVolumesAreBalanced(t *testing.T) {
	inBubble(t, func(w *world) {
		w.kafka.AddBroker(w, 1, "b", cluster.LogDir("c"))
		w.operation("disks", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RebalanceDisks})
		w.phase("disks", v1beta1.OperationExecuting, time.Hour)
		w.hang(0)
		w.phase("disks", v1beta1.OperationCleaning, time.Hour)
		isFree := func() bool { return w.grant().IsFree() }
		if time.Sleep(4 * time.Minute); isFree() {
			t.Error("the broker has had no time to answer")
		}
		w.until("the Lease is free", 30*time.Minute, isFree)
		w.hang()
		w.phase("disks", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// hang names the brokers that answer nothing from now on.
func (w *world) hang(ids ...int32) {
	w.faults.mu.Lock()
	defer w.faults.mu.Unlock()
	w.faults.hanging = ids
}
