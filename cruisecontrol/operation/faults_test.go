package operation

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/ccclient"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/disruptionlock"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/test/cruisecontrol"
	"koperator.dev/koperator/test/cruisecontrol/backend"
)

// slow makes the data of a story move for minutes.
func (w *world) slow() { w.kafka.SetBandwidth(2 << 20) }

func (w *world) add(name string, change ...func(*v1beta1.CruiseControlOperationSpec)) {
	w.Helper()
	spec := v1beta1.CruiseControlOperationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{3}}
	for _, c := range change {
		c(&spec)
	}
	w.operation(name, spec)
}

func (w *world) remove(name string, change ...func(*v1beta1.CruiseControlOperationSpec)) {
	w.Helper()
	spec := v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}}
	for _, c := range change {
		c(&spec)
	}
	w.operation(name, spec)
}

func throttled(spec *v1beta1.CruiseControlOperationSpec) {
	spec.ReplicationThrottle = new(resource.MustParse("2Mi"))
}

// moving lets time pass until data moves.
func (w *world) moving(name string) {
	w.Helper()
	w.until(name+" moves data", 10*time.Minute, func() bool {
		op := w.op(name)
		return op.Status.Progress != nil && op.Status.Progress.Phase == "InterBroker"
	})
}

func TestCancel(t *testing.T) {
	cancel := func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true }
	t.Run("after the last move", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.remove("down")
			w.until("the attempt is over", 10*time.Minute, func() bool {
				status := w.op("down").Status
				return status.Phase == v1beta1.OperationSettling && status.Task.Outcome != ""
			})
			w.edit("down", cancel)
			w.phase("down", v1beta1.OperationCancelled, 10*time.Minute)
			if removed, _ := w.cc.Remembered(); len(removed) > 0 {
				t.Errorf("Cruise Control remembers %v", removed)
			}
		})
	})
	t.Run("half-way", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down", throttled)
			w.moving("down")
			w.edit("down", cancel)
			w.phase("down", v1beta1.OperationCancelled, 10*time.Minute)
			if removed, _ := w.cc.Remembered(); len(removed) > 0 {
				t.Errorf("Cruise Control remembers %v", removed)
			}
			w.clean()
		})
	})
	t.Run("while it plans to execute", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down")
			w.phase("down", v1beta1.OperationExecuting, 10*time.Minute)
			w.edit("down", cancel)
			w.phase("down", v1beta1.OperationCancelled, 10*time.Minute)
			time.Sleep(5 * time.Minute)
			if e := w.replicas()[0]; e != 12 {
				t.Errorf("something has moved: %d", e)
			}
			w.clean()
		}, func(c *cruisecontrol.Config) { c.PlanningTime = time.Minute })
	})
	for _, phase := range []v1beta1.OperationPhase{v1beta1.OperationSettling, v1beta1.OperationProposing, v1beta1.OperationAwaitingApproval} {
		t.Run("while "+string(phase), func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.remove("down", manual)
				w.phase("down", phase, 10*time.Minute)
				w.edit("down", cancel)
				w.phase("down", v1beta1.OperationCancelled, time.Minute)
				if len(w.executions()) > 0 {
					t.Error("something was executed")
				}
				w.clean()
			}, func(c *cruisecontrol.Config) { c.PlanningTime = time.Minute })
		})
	}
}

func manual(spec *v1beta1.CruiseControlOperationSpec) {
	spec.Approval = v1beta1.ApprovalManual
}

func TestManualApproval(t *testing.T) {
	approve := func(w *world, name string) {
		hash := w.op(name).Status.Proposal.Hash
		w.edit(name, func(op *v1beta1.CruiseControlOperation) { op.Spec.ApprovedProposal = hash })
	}
	t.Run("the proposal stays", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.add("up", manual)
			w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
			time.Sleep(time.Hour)
			if len(w.executions()) > 0 {
				t.Fatal("executed without approval")
			}
			approve(w, "up")
			w.phase("up", v1beta1.OperationSucceeded, time.Hour)
			w.clean()
		})
	})
	t.Run("the proposal drifts", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.add("up", manual)
			w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
			first := w.op("up").Status.Proposal.Hash
			w.kafka.CreateTopic(w, "new", 100<<20, []int32{0, 1, 2}, []int32{1, 2, 0}, []int32{2, 0, 1}, []int32{2, 0, 1}, []int32{0, 1, 2}, []int32{1, 2, 0})
			time.Sleep(time.Minute)
			approve(w, "up")
			w.until("another proposal waits", 10*time.Minute, func() bool {
				s := w.op("up").Status
				return s.Phase == v1beta1.OperationAwaitingApproval && s.Proposal.Hash != first
			})
			if len(w.executions()) > 0 {
				t.Fatal("executed what was not approved")
			}
			if s := w.op("up").Status.Summary; !strings.Contains(s.Message, "moves 1.5 GiB, and the approved one moves 1.2 GiB") {
				t.Errorf("got %q", s.Message)
			}
			approve(w, "up")
			w.phase("up", v1beta1.OperationSucceeded, time.Hour)
			w.clean()
		})
	})
	t.Run("the proposal moves too much", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.add("up", func(spec *v1beta1.CruiseControlOperationSpec) {
				spec.MaxDataToMove = new(resource.MustParse("500Mi"))
			})
			w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
			approve(w, "up")
			w.phase("up", v1beta1.OperationSucceeded, time.Hour)
			w.clean()
		})
	})
}

// An approval ends when the spec asks for one again, and covers nothing that was planned while none was needed.
func TestApprovalIsWithdrawn(t *testing.T) {
	mode := func(w *world, mode v1beta1.ApprovalMode, proposal string) {
		w.edit("up", func(op *v1beta1.CruiseControlOperation) { op.Spec.Approval, op.Spec.ApprovedProposal = mode, proposal })
	}
	for name, approvedBefore := range map[string]bool{"no proposal was approved": false, "another proposal was approved": true} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				approved := ""
				if w.add("up", manual); approvedBefore {
					w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
					approved = w.op("up").Status.Proposal.Hash
					w.kafka.CreateTopic(w, "new", 100<<20, []int32{0, 1, 2}, []int32{1, 2, 0}, []int32{2, 0, 1}, []int32{2, 0, 1}, []int32{0, 1, 2}, []int32{1, 2, 0})
					time.Sleep(time.Minute)
				}
				giveBack := w.restartsBrokers()
				mode(w, v1beta1.ApprovalAutomatic, approved)
				w.until("only the Lease is missing", 10*time.Minute, func() bool {
					s := w.op("up").Status.Summary
					return s != nil && strings.Contains(s.Message, "waiting for broker-manager")
				})
				mode(w, v1beta1.ApprovalManual, approved)
				giveBack()
				w.phase("up", v1beta1.OperationAwaitingApproval, 10*time.Minute)
				if len(w.executions()) > 0 {
					t.Error("executed what was not approved")
				}
				w.clean()
			})
		})
	}
}

// restartsBrokers is broker-manager, which has the Lease until it gives it back.
func (w *world) restartsBrokers() (giveBack func()) {
	w.Helper()
	name := types.NamespacedName{Namespace: namespace, Name: "orders"}
	owner := metav1.OwnerReference{APIVersion: v1beta1.GroupVersion.String(), Kind: "KafkaCluster", Name: name.Name, UID: w.get().UID}
	_, err := disruptionlock.Take(w, w.api, disruptionlock.Request{Cluster: name, Holder: disruptionlock.BrokerManager, What: "restart", Owner: owner}, time.Now())
	w.must(err)
	return func() { w.must(disruptionlock.Release(w, w.api, name, disruptionlock.BrokerManager)) }
}

func TestDeadDestination(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.add("up", throttled)
		w.moving("up")
		w.kafka.StopBroker(w, 3)
		time.Sleep(5 * time.Minute)
		w.kafka.StartBroker(w, 3)
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
		if w.replicas()[3] == 0 {
			t.Error("nothing has moved")
		}
		w.clean()
	})
}

func TestCruiseControlDies(t *testing.T) {
	t.Run("while it makes the proposal", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.add("up")
			w.phase("up", v1beta1.OperationProposing, 10*time.Minute)
			w.killCruiseControl(30 * time.Second)
			w.phase("up", v1beta1.OperationSucceeded, time.Hour)
			w.clean()
		}, func(c *cruisecontrol.Config) { c.PlanningTime = 30 * time.Second })
	})
	t.Run("while data moves", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down", throttled)
			w.moving("down")
			w.killCruiseControl(30 * time.Second)
			w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
			if s := w.op("down").Status; s.Restarts != 1 || s.Retries != 0 {
				t.Errorf("charged %d restarts and %d retries", s.Restarts, s.Retries)
			}
			w.clean()
		})
	})
	t.Run("while a large partition moves", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.kafka.SetBandwidth(50 << 10) // 68 minutes for a partition
			w.add("up", allAtOnce)
			w.moving("up")
			time.Sleep(20 * time.Minute)
			w.killCruiseControl(30 * time.Second)
			w.phase("up", v1beta1.OperationSucceeded, 5*time.Hour)
			w.faults.mu.Lock()
			defer w.faults.mu.Unlock()
			if slices.ContainsFunc(w.faults.told, func(s string) bool { return strings.Contains(s, "CancelReassignments") }) {
				t.Error("what has moved for an hour is thrown away")
			}
		})
	})
	t.Run("with its manager", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down", throttled)
			w.moving("down")
			w.killManager()
			w.killCruiseControl(30 * time.Second)
			w.startManager()
			w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
			w.clean()
		})
	})
	t.Run("by a SIGTERM", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down", throttled)
			w.moving("down")
			w.cc.Terminate()
			w.until("it is gone", time.Minute, func() bool { return !w.cc.Alive() })
			w.killCruiseControl(20 * time.Second)
			w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
			w.clean()
		})
	})
	t.Run("again and again", func(t *testing.T) {
		inBubble(t, func(w *world) {
			w.slow()
			w.remove("down")
			for range 2 {
				w.moving("down")
				w.killCruiseControl(10 * time.Second)
				time.Sleep(time.Minute)
				w.phase("down", v1beta1.OperationExecuting, time.Hour)
			}
			w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
			w.clean()
		})
	})
}

// Answers that are late or lost: Cruise Control has got the request, or not.
func TestLostAnswers(t *testing.T) {
	for name, fault := range map[string]cruisecontrol.Fault{
		"slower than the timeout": {Kind: cruisecontrol.FaultSlow, Duration: 45 * time.Second},
		"reset before":            {Kind: cruisecontrol.FaultResetBefore},
		"reset after":             {Kind: cruisecontrol.FaultResetAfter},
		"hangs":                   {Kind: cruisecontrol.FaultHang},
		"bad gateway":             {Kind: cruisecontrol.FaultPage, Status: 502},
		"completed before":        {Kind: cruisecontrol.FaultCompletedBeforeExecution, Duration: 8 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.add("up", throttled)
				w.phase("up", v1beta1.OperationProposing, 10*time.Minute)
				fault.Endpoint = "add_broker"
				w.until("the proposal is made", time.Minute, func() bool { return w.op("up").Status.Proposal != nil || w.op("up").Status.Task.ProposalTaskID != "" })
				w.cc.Inject(fault)
				w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
				w.clean()
			}, func(c *cruisecontrol.Config) { c.PlanningTime = 4 * time.Second })
		})
	}
}

// The answer to the execution breaks off after its headers. Data moves, and so the operation keeps its grant.
func TestAnswerIsCutOff(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		giveBack := w.restartsBrokers()
		w.add("up", throttled)
		w.phase("up", v1beta1.OperationSubmitting, 10*time.Minute)
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultCut, Endpoint: "add_broker"})
		giveBack()
		w.moving("up")
		if op := w.op("up"); op.Status.Phase != v1beta1.OperationExecuting || len(op.Finalizers) == 0 {
			t.Errorf("it is %s, with %v", op.Status.Phase, op.Finalizers)
		}
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
		if n := len(w.executions()); n != 1 {
			t.Errorf("%d executions", n)
		}
		w.clean()
	})
}

// While broker-manager restarts brokers for hours, no plan is made that would be too old in the end.
func TestPlansAreNotMadeInVain(t *testing.T) {
	inBubble(t, func(w *world) {
		giveBack := w.restartsBrokers()
		w.add("up", throttled)
		time.Sleep(6 * time.Hour)
		plans := 0
		for _, r := range w.cc.Requests() {
			if r.Endpoint == "ADD_BROKER" && r.Continues == "" {
				plans++
			}
		}
		if s := w.op("up").Status.Summary; plans > 2 || !strings.Contains(s.Message, "waiting for broker-manager") {
			t.Errorf("%d plans: %s", plans, s.Message)
		}
		giveBack()
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Somebody's request in other letters cuts the list of tasks while the answer to ours is lost.
func TestCutList(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.add("up")
		w.phase("up", v1beta1.OperationProposing, 10*time.Minute)
		w.post("rebalance?dryrun=true&json=true&reason=" + strings.Repeat("%C3%A9", 600))
		w.until("the proposal is made", time.Minute, func() bool { return w.op("up").Status.Task.ProposalTaskID != "" })
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultResetAfter, Endpoint: "add_broker", Times: 2})
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
		w.noLeftovers()
	}, func(c *cruisecontrol.Config) { c.PlanningTime = 4 * time.Second })
}

func TestFewSlots(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		ctx, stop := context.WithCancel(w)
		go func() { // somebody else takes them all from time to time
			for ctx.Err() == nil {
				for range 6 {
					w.read("state?json=true&substates=executor")
				}
				select {
				case <-ctx.Done():
				case <-time.After(7 * time.Second):
				}
			}
		}()
		w.add("up")
		w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
		stop()
		w.noLeftovers()
	}, func(c *cruisecontrol.Config) { c.MaxActiveUserTasks = 5 })
}

func TestForeignExecution(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		c, err := ccclient.New(ccclient.Config{URL: "http://" + ccAddress, Dialer: w.network.DialContext})
		w.must(err)
		defer c.Close()
		_, err = c.AddBroker(w, ccclient.Execute("somebody-else"), ccclient.AddBrokerParameters{BrokerIDs: []int32{3}, PlanParameters: ccclient.PlanParameters{AllowCapacityEstimation: true}})
		w.must(err)
		w.remove("down")
		w.until("it waits", 10*time.Minute, func() bool {
			s := w.op("down").Status
			return s.Summary != nil && strings.Contains(s.Summary.Message, "somebody-else")
		})
		w.edit("down", func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true })
		w.phase("down", v1beta1.OperationCancelled, time.Minute)
		w.remove("again")
		w.phase("again", v1beta1.OperationSucceeded, 3*time.Hour)
		for _, r := range w.cc.Requests() {
			if r.Endpoint == "STOP_PROPOSAL_EXECUTION" {
				t.Error("somebody else's execution was stopped")
			}
		}
		w.clean()
	})
}

func TestForeignReassignment(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		tp := backend.TopicPartition{Topic: "t", Partition: 0}
		w.must(w.kafka.Reassign(w, map[backend.TopicPartition][]int32{tp: {3, 1, 2}}))
		w.remove("down")
		w.until("it waits", 10*time.Minute, func() bool {
			s := w.op("down").Status
			return s.Summary != nil && strings.Contains(s.Summary.Message, "t-0")
		})
		moving, err := w.kafka.Reassignments(w)
		w.must(err)
		if len(moving) != 1 {
			t.Error("somebody else's reassignment was cancelled")
		}
		w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
		w.clean()
	})
}

func TestForeignThrottle(t *testing.T) {
	for name, test := range map[string]struct {
		r        backend.Resource
		property string
	}{
		"of a topic": {backend.Resource{Topic: true, Name: "t"}, backend.FollowerReplicas}, "of all brokers": {backend.Resource{}, backend.FollowerRate},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.must(w.kafka.AlterConfig(w, test.r, map[string]string{test.property: "1:2"}, nil))
				w.add("up", throttled)
				w.until("it waits", 10*time.Minute, func() bool {
					s := w.op("up").Status
					return s.Summary != nil && strings.Contains(s.Summary.Message, "1:2")
				})
				time.Sleep(time.Hour)
				if len(w.executions()) > 0 || w.plans() > 1 {
					t.Errorf("%d proposals, executed %v", w.plans(), w.executions())
				}
				w.must(w.kafka.AlterConfig(w, test.r, nil, []string{test.property}))
				w.phase("up", v1beta1.OperationSucceeded, 3*time.Hour)
				w.clean()
			})
		})
	}
}

// A restore from a backup gives an operation another UID, and no status. An old removal would empty a healthy broker.
func TestRestoredOperationDoesNotRunAgain(t *testing.T) {
	inBubble(t, func(w *world) {
		w.remove("down")
		w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
		time.Sleep(time.Minute)
		backup, plans := w.op("down"), w.plans()
		w.must(w.api.Delete(w, w.op("down")))
		backup.UID, backup.ResourceVersion, backup.Status = "restored", "", v1beta1.CruiseControlOperationStatus{}
		w.must(w.api.Create(w, backup))
		w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
		if c := meta.FindStatusCondition(w.op("down").Status.Conditions, v1beta1.ConditionComplete); c.Reason != "Restored" || w.plans() != plans {
			t.Errorf("it has run again: %+v", c)
		}
		w.clean()
	})
}

// loseStatus deletes the status.
func (w *world) loseStatus(name string) {
	w.Helper()
	w.must(retry.RetryOnConflict(retry.DefaultRetry, func() error {
		op := w.op(name)
		op.Status = v1beta1.CruiseControlOperationStatus{}
		return w.api.Status().Update(w, op)
	}))
}

func TestProposalComesBackWithTheStatus(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.remove("down", throttled)
		w.moving("down")
		before := w.op("down").Status.Proposal
		w.loseStatus("down")
		time.Sleep(time.Minute)
		if p := w.op("down").Status.Proposal; p == nil || p.Hash != before.Hash || p.DataToMove != before.DataToMove {
			t.Errorf("the proposal is %+v, and was %+v", p, before)
		}
		w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
		w.clean()
	})
}

// Status is deleted a while after the operation was made, and the program dies with it or not.
func TestStatusIsLost(t *testing.T) {
	for _, dies := range []bool{false, true} {
		for _, after := range []time.Duration{1, 13, 16, 20, 30, 60, 120, 400, 520, 545, 600} {
			t.Run(fmt.Sprintf("after %ds, program dies %v", after, dies), func(t *testing.T) {
				inBubble(t, func(w *world) {
					w.slow()
					w.remove("down", throttled)
					time.Sleep(after * time.Second)
					if dies {
						w.killManager()
					}
					w.loseStatus("down")
					if dies {
						w.startManager()
					}
					w.phase("down", v1beta1.OperationSucceeded, 3*time.Hour)
					time.Sleep(time.Minute)
					w.clean()
				}, func(c *cruisecontrol.Config) { c.PlanningTime = 5 * time.Second })
			})
		}
	}
}

// The operation is deleted a while after it was made. It is not gone before nothing of it is left.
func TestOperationIsDeleted(t *testing.T) {
	for _, after := range []time.Duration{1, 13, 16, 20, 30, 60, 120, 400, 520, 545, 600} {
		t.Run(fmt.Sprintf("after %ds", after), func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.slow()
				w.remove("down", throttled)
				time.Sleep(after * time.Second)
				w.must(w.api.Delete(w, w.op("down")))
				w.until("it is gone", 10*time.Minute, func() bool { return w.op("down") == nil })
				w.clean()
				sent := len(w.executions())
				time.Sleep(10 * time.Minute)
				if len(w.executions()) != sent {
					t.Error("executed after it was deleted")
				}
				w.clean()
			}, func(c *cruisecontrol.Config) { c.PlanningTime = 5 * time.Second })
		})
	}
}

// Unsatisfiable is the end, with what to do, and Cruise Control's own words.
func TestUnsatisfiable(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("down", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{1}})
		w.phase("down", v1beta1.OperationFailed, time.Hour)
		if s := w.op("down").Status; !strings.HasPrefix(s.Summary.Message, "there are too few racks: keep a broker in each rack") || !strings.HasSuffix(s.Summary.Message, "Cruise Control reports: [RackAwareGoal] Insufficient number of racks to distribute each replica (Current: 2, Needed: 3).") || s.Task.Attempt != 2 {
			t.Errorf("got attempt %d: %q", s.Task.Attempt, s.Summary.Message)
		}
		w.clean()
	})
}

func TestBrokerJoinsLater(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("up", v1beta1.CruiseControlOperationSpec{Type: v1beta1.AddBrokers, Brokers: []int32{4}})
		time.Sleep(5 * time.Minute)
		w.kafka.AddBroker(w, 4, "b", cluster.LogDir("a"), cluster.LogDir("b"))
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		if s := w.op("up").Status; s.Retries != 0 || w.replicas()[4] == 0 {
			t.Errorf("%d retries, %v", s.Retries, w.replicas())
		}
		w.clean()
	})
}

// An operation for a broker that nobody has heard of waits for a while, and asks for no plan.
func TestBrokerNeverJoins(t *testing.T) {
	for _, kind := range []v1beta1.OperationType{v1beta1.AddBrokers, v1beta1.DemoteBrokers} {
		t.Run(string(kind), func(t *testing.T) {
			inBubble(t, func(w *world) {
				w.operation("op", v1beta1.CruiseControlOperationSpec{Type: kind, Brokers: []int32{4}})
				w.phase("op", v1beta1.OperationFailed, time.Hour)
				if s := w.op("op").Status; !strings.Contains(s.Summary.Message, "broker 4") {
					t.Errorf("got %q", s.Summary.Message)
				}
				for _, r := range w.cc.Requests() {
					if r.Method == http.MethodPost {
						t.Fatalf("a plan was asked for: %v", r)
					}
				}
				w.clean()
			})
		})
	}
}

func TestBrokerIsGoneAlready(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("down", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{99}})
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

func TestQueue(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.operation("even", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance})
		w.moving("even")
		w.operation("disks", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RebalanceDisks})
		w.remove("down")
		w.operation("planned", v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance, DryRun: true})
		for _, name := range []string{"even", "disks", "down"} {
			w.phase(name, v1beta1.OperationSucceeded, 5*time.Hour)
		}
		w.phase("planned", v1beta1.OperationProposalOnly, time.Hour)
		end := func(name string) *metav1.Time { return w.op(name).Status.CompletionTime }
		if !end("even").Before(end("down")) || !end("down").Before(end("disks")) || !end("planned").Before(end("even")) {
			t.Errorf("the order is wrong: %s", w.describe())
		}
		w.clean()
	})
}

// Cruise Control runs out of memory while it plans, and its process exits.
func TestCruiseControlRunsOutOfMemory(t *testing.T) {
	inBubble(t, func(w *world) {
		w.remove("down")
		w.phase("down", v1beta1.OperationProposing, 10*time.Minute)
		w.until("the proposal is made", time.Minute, func() bool { return w.op("down").Status.Task.ProposalTaskID != "" })
		time.Sleep(2 * time.Second)
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultOutOfMemory, Endpoint: "remove_broker"})
		w.phase("down", v1beta1.OperationExecuting, time.Minute)
		w.killCruiseControl(30 * time.Second)
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	}, func(c *cruisecontrol.Config) { c.PlanningTime = 4 * time.Second })
}

// A broker is down. Neither the throttle nor its removal waits for it, and when it is back, nothing is left on it.
func TestThrottleOfADeadBroker(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.add("up", throttled)
		w.moving("up")
		w.kafka.StopBroker(w, 3)
		time.Sleep(time.Minute)
		w.must(w.api.Delete(w, w.op("up")))
		w.until("it is gone", 5*time.Minute, func() bool { return w.op("up") == nil })
		w.clean()
		w.kafka.StartBroker(w, 3)
		time.Sleep(time.Minute)
		w.clean()
	})
}

// Brokers that Kafka still counts as members, and that answer nothing, do not keep a throttle from being set and removed.
func TestThrottleOfBrokersThatHang(t *testing.T) {
	inBubble(t, func(w *world) {
		w.hang(0, 1, 2)
		w.add("up", throttled)
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Kafka describes the cluster, but not its config. The operation says so and waits, instead of planning again and again.
func TestThrottlesCannotBeRead(t *testing.T) {
	inBubble(t, func(w *world) {
		w.hang(kafka.ClusterWide)
		w.add("up", throttled)
		w.says("up", "reading throttles")
		time.Sleep(10 * time.Minute)
		if g := w.grant(); w.plans() > 1 || !g.IsFree() {
			t.Errorf("%d plans were made, and %q has the Lease", w.plans(), g.Holder)
		}
		w.hang()
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// Kafka takes no throttle. Restarts of nodes, which may be the cure, get the Lease between two attempts.
func TestThrottleCannotBeSet(t *testing.T) {
	inBubble(t, func(w *world) {
		w.keepFailing("Kafka AlterTopicConfigs")
		w.add("up", throttled)
		w.says("up", "setting the throttle")
		w.until("the Lease is free", 3*time.Minute, func() bool { return w.grant().IsFree() })
		time.Sleep(45 * time.Second)
		if said := w.op("up").Status.Summary.Message; !w.grant().IsFree() || !strings.Contains(said, "setting the throttle") {
			t.Errorf("%q has the Lease, and the operation says %q", w.grant().Holder, said)
		}
		w.keepFailing("")
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// keepFailing names the call that fails from now on.
func (w *world) keepFailing(name string) {
	w.faults.mu.Lock()
	defer w.faults.mu.Unlock()
	w.faults.failing = name
}

// An operation needs no more requests to Kafka in a large cluster than in a small one.
func TestRequestsDoNotGrowWithBrokers(t *testing.T) {
	for _, spec := range []v1beta1.CruiseControlOperationSpec{
		{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, DestinationBrokers: []int32{3}},
		{Type: v1beta1.AddBrokers, Brokers: []int32{3}},
		{Type: v1beta1.DemoteBrokers, Brokers: []int32{0}},
		{Type: v1beta1.RemoveDisks, Volumes: []v1beta1.BrokerVolumes{{Broker: 0, Names: []string{"b"}}}},
		{Type: v1beta1.ChangeReplicationFactor, Topics: &v1beta1.TopicReplication{Names: []string{"t"}, ReplicationFactor: 2}},
		{Type: v1beta1.FixOfflineReplicas},
		// An unrestricted rebalance has more to move in the large cluster. These two have the same work in both.
		{Type: v1beta1.Rebalance, DestinationBrokers: []int32{3}},
		{Type: v1beta1.Rebalance, ExcludedTopics: "t"},
	} {
		t.Run(string(spec.Type), func(t *testing.T) {
			if spec.Type != v1beta1.DemoteBrokers && spec.Type != v1beta1.RemoveDisks {
				throttled(&spec)
			}
			small, large := requestsToKafka(t, spec, 4), requestsToKafka(t, spec, 100)
			t.Logf("%d requests with 4 brokers, and %d with 100", small, large)
			if large > small+small/4 { // how often progress is looked at depends on the moment
				t.Error("there are more requests with more brokers")
			}
		})
	}
}

// requestsToKafka counts those of one operation in a cluster with so many brokers.
func requestsToKafka(t *testing.T, spec v1beta1.CruiseControlOperationSpec, brokers int32) (count int) {
	t.Helper()
	inBubble(t, func(w *world) {
		w.growTo(brokers)
		if spec.Type == v1beta1.FixOfflineReplicas {
			w.kafka.FailDisk(w, 0, cluster.LogDir("b"))
		}
		w.operation("op", spec)
		w.phase("op", v1beta1.OperationSucceeded, time.Hour)
		w.faults.mu.Lock()
		defer w.faults.mu.Unlock()
		count = len(w.faults.asked) + len(slices.DeleteFunc(slices.Clone(w.faults.names), func(name string) bool { return !strings.HasPrefix(name, "Kafka ") }))
	})
	return count
}

// growTo adds empty brokers until there are so many.
func (w *world) growTo(brokers int32) {
	w.Helper()
	var nodes []v1beta1.NodeStatus
	for id := int32(4); id < brokers; id++ {
		w.addToSpec(id)
		w.kafka.AddBroker(w, id, "b", cluster.LogDir("a"), cluster.LogDir("b"))
		nodes = append(nodes, v1beta1.NodeStatus{ID: id, Phase: v1beta1.NodeRunning, Volumes: []v1beta1.VolumeStatus{{Name: "a"}, {Name: "b"}}})
	}
	kc := w.get()
	kc.Status.Nodes = nodes
	w.must(w.api.Status().Update(w, kc))
}

// With a request to each broker, the proposal would expire before the throttle is set, again and again.
func TestThrottleInALargeCluster(t *testing.T) {
	inBubble(t, func(w *world) {
		w.growTo(512)
		w.faults.mu.Lock()
		w.faults.latency = 40 * time.Millisecond
		w.faults.mu.Unlock()
		w.add("up", throttled)
		w.phase("up", v1beta1.OperationSucceeded, 15*time.Minute)
		w.clean()
	})
}

func TestClusterIsDeleted(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.remove("down")
		w.moving("down")
		w.must(w.api.Delete(w, w.get()))
		w.phase("down", v1beta1.OperationFailed, 10*time.Minute)
		w.until("it can be deleted", time.Minute, func() bool { return len(w.op("down").Finalizers) == 0 })
	})
}

// A deleted operation whose Cruise Control runs and never answers is let go when a person says so.
func TestAbandon(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.remove("down")
		w.moving("down")
		w.cc.Kill()
		w.must(w.api.Delete(w, w.op("down")))
		time.Sleep(10 * time.Minute)
		if w.op("down") == nil {
			t.Fatal("it is gone with what it left")
		}
		w.edit("down", func(op *v1beta1.CruiseControlOperation) {
			op.Annotations = map[string]string{v1beta1.AnnotationAbandon: "true"}
		})
		w.until("it is gone", 5*time.Minute, func() bool { return w.op("down") == nil })
	})
}

// Somebody removes the finalizer while data moves, as kubectl replace does. Others still get their turn between two attempts.
func TestFinalizerIsRemoved(t *testing.T) {
	inBubble(t, func(w *world) {
		w.slow()
		w.add("up", throttled)
		w.moving("up")
		w.edit("up", func(op *v1beta1.CruiseControlOperation) { op.Finalizers = nil })
		w.operation("urgent", v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveBrokers, Brokers: []int32{0}})
		w.killCruiseControl(30 * time.Second)
		w.phase("urgent", v1beta1.OperationSucceeded, time.Hour)
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		w.clean()
	})
}

// A failure that may pass is tried again later and later, and not for ever.
func TestRetries(t *testing.T) {
	inBubble(t, func(w *world) {
		w.cc.Inject(cruisecontrol.Fault{Kind: cruisecontrol.FaultPlanningError, Times: -1, Message: "java.util.concurrent.TimeoutException: Failed to retrieve if there are already ongoing partition reassignments."})
		w.add("up")
		w.phase("up", v1beta1.OperationFailed, 2*time.Hour)
		s := w.op("up").Status
		if took := s.CompletionTime.Sub(s.StartTime.Time); s.Retries != 6 || took < 25*time.Minute || took > 40*time.Minute {
			t.Errorf("%d retries in %v", s.Retries, took)
		}
		if !strings.Contains(s.Summary.Message, "Failed to retrieve") {
			t.Errorf("got %q", s.Summary.Message)
		}
		w.clean()
	})
}

// Everything that a spec says arrives.
func TestNothingIsDropped(t *testing.T) {
	inBubble(t, func(w *world) {
		w.operation("down", v1beta1.CruiseControlOperationSpec{
			Type: v1beta1.RemoveBrokers, Brokers: []int32{0}, Goals: []v1beta1.Goal{"RackAwareGoal", "ReplicaCapacityGoal", "DiskCapacityGoal", "ReplicaDistributionGoal"},
			ExcludedTopics: "x.*", DestinationBrokers: []int32{2, 3},
			OperationPace: v1beta1.OperationPace{Concurrency: &v1beta1.OperationConcurrency{PerBroker: 3, Cluster: 30, Leaders: 7, LeadersPerBroker: 2}},
		})
		w.phase("down", v1beta1.OperationSucceeded, time.Hour)
		want := map[string]string{
			"brokerid": "0", "goals": "RackAwareGoal,ReplicaCapacityGoal,DiskCapacityGoal,ReplicaDistributionGoal", "skip_hard_goal_check": "false", "data_from": "VALID_WINDOWS",
			"excluded_topics": "x.*", "destination_broker_ids": "2,3", "exclude_recently_removed_brokers": "true", "exclude_recently_demoted_brokers": "false",
			"use_ready_default_goals": "false", "concurrent_partition_movements_per_broker": "3",
			"max_partition_movements_in_cluster": "30", "concurrent_leader_movements": "7", "broker_concurrent_leader_movements": "2", "allow_capacity_estimation": "true",
		}
		for _, r := range w.cc.Requests() {
			for name, value := range want {
				if r.Endpoint == "REMOVE_BROKER" && r.Get(name) != value {
					t.Errorf("dryrun=%s: %s is %q, want %q", r.Get("dryrun"), name, r.Get(name), value)
				}
			}
		}
		w.clean()
	})
}

// Nobody asks a Cruise Control that there is nothing to do for.
func TestNoPollsWithoutOperations(t *testing.T) {
	inBubble(t, func(w *world) {
		w.add("up")
		w.phase("up", v1beta1.OperationSucceeded, time.Hour)
		time.Sleep(time.Minute)
		asked := len(w.cc.Requests())
		time.Sleep(time.Hour)
		if n := len(w.cc.Requests()) - asked; n > 0 {
			t.Errorf("asked %d times", n)
		}
	})
}

// Cruise Control tells its plan only to the very request that it got. The goals of the spec decide on one of its parameters.
func TestRequestForMoreReplicasStaysTheSame(t *testing.T) {
	setGoal := func(w *world, goal v1beta1.Goal) {
		kc := w.get()
		kc.Spec.CruiseControl.Goals = []v1beta1.Goal{goal, "ReplicaCapacityGoal", "DiskCapacityGoal"}
		w.must(w.api.Update(w, kc))
	}
	for name, meanwhile := range map[string]func(*world){
		"the goals change": func(w *world) { setGoal(w, "RackAwareGoal") },
		"the record is lost": func(w *world) {
			w.killManager()
			w.must(w.api.Delete(w, w.record("op")))
			w.startManager()
		},
	} {
		inBubble(t, func(w *world) {
			setGoal(w, "RackAwareDistributionGoal")
			spec := v1beta1.CruiseControlOperationSpec{Type: v1beta1.ChangeReplicationFactor, Topics: &v1beta1.TopicReplication{Names: []string{"t"}, ReplicationFactor: 2}}
			throttled(&spec)
			w.operation("op", spec)
			w.phase("op", v1beta1.OperationExecuting, time.Hour)
			meanwhile(w)
			w.phase("op", v1beta1.OperationSucceeded, time.Hour)
			if w.op("op").Status.Task.ExecutedProposal == "" {
				t.Errorf("%s, and the plan was not compared with the approved one", name)
			}
		}, func(c *cruisecontrol.Config) { c.PlanningTime = 40 * time.Second })
	}
}
