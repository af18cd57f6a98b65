package machine

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/client"
	"koperator.dev/koperator/internal/kafka"
)

func TestTokens(t *testing.T) {
	first, tenth, plan := executionToken("u", 1), executionToken("u", 10), planToken("u", 1, 2)
	for token, want := range map[string]int32{first: 1, tenth: 10, plan: 0, "cco-other-1-x": 0, "cco-u-": 0, "": 0, "cco-u-1-x-x": 0} {
		if got := attemptOf("u", token); got != want {
			t.Errorf("%s: attempt %d, want %d", token, got, want)
		}
	}
	e := &client.ExecutorState{TriggeredTaskReason: first + " (Client: 10.0.0.7, Date: 2030-01-01T00:00:00Z)"}
	if got := tokenOf(e); got != first {
		t.Errorf("got %q", got)
	}
}

func move(partition int32, to ...int32) Move {
	return Move{TopicPartition: kafka.TopicPartition{Topic: "t", Partition: partition}, New: to}
}

func TestDrift(t *testing.T) {
	approved := []Move{move(0, 1, 2), move(1, 1, 2), move(2, 1, 2), move(3, 1, 2)}
	for name, test := range map[string]struct {
		now  []Move
		want float64
	}{
		"the same":        {approved, 0},
		"one more":        {append([]Move{move(9, 1)}, approved...), 25},
		"one less":        {approved[1:], 25},
		"one elsewhere":   {append([]Move{move(0, 3, 2)}, approved[1:]...), 25},
		"nothing is left": {nil, 100},
	} {
		if got := drift(approved, test.now); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

// hundredMoves is a plan in which so many moves have another target.
func hundredMoves(changed int, summary client.Summary) *client.Plan {
	p := &client.Plan{Summary: summary}
	for i := range 100 {
		to := int32(1)
		if i < changed {
			to = 2
		}
		p.Proposals = append(p.Proposals, client.Proposal{TopicPartition: client.TopicPartition{Topic: "t", Partition: int32(i)}, OldReplicas: []int32{0}, NewReplicas: []int32{to}})
	}
	return p
}

// What a person has approved does not creep away with each plan that Cruise Control makes.
func TestApprovalDoesNotCreep(t *testing.T) {
	for what, plan := range map[string]func(percent int) *client.Plan{
		"other moves": func(n int) *client.Plan { return hundredMoves(n, client.Summary{}) },
		"more data":   func(n int) *client.Plan { return hundredMoves(n/4, client.Summary{DataToMoveMB: int64(100 + n)}) },
		"more data between volumes": func(n int) *client.Plan {
			return hundredMoves(n/4, client.Summary{IntraBrokerDataToMoveMB: int64(100 + n)})
		},
	} {
		op := &v1beta1.CruiseControlOperation{}
		op.Spec.Approval, op.Spec.ApprovedProposal = v1beta1.ApprovalManual, plan(0).Hash()
		record := Record{}
		for percent := 0; percent <= 20; percent += 4 {
			m := &machine{Facts: Facts{Operation: op, Record: &record}, status: &v1beta1.CruiseControlOperationStatus{Task: &v1beta1.OperationTask{}}}
			record = m.newRecord()
			record = m.withPlan(record, plan(percent))
			if approved := isTrue(m.status, v1beta1.ConditionApproved); approved != (percent <= maxDrift) {
				t.Errorf("%d %% %s: approved %v", percent, what, approved)
			}
		}
	}
}

// Only what goes where the plan wants it is its own.
func TestOwnReassignments(t *testing.T) {
	r := func(partition int32, replicas, adding, removing []int32) kafka.Reassignment {
		return kafka.Reassignment{TopicPartition: kafka.TopicPartition{Topic: "t", Partition: partition}, Replicas: replicas, Adding: adding, Removing: removing}
	}
	mine := ours([]Move{move(0, 3, 2), move(1, 3, 2)}, []kafka.Reassignment{
		r(0, []int32{3, 1, 2}, []int32{3}, []int32{1}), r(1, []int32{4, 1, 2}, []int32{4}, []int32{1}), r(2, []int32{3, 1, 2}, []int32{3}, []int32{1}),
	})
	if len(mine) != 1 || mine[0].Partition != 0 {
		t.Errorf("got %v", mine)
	}
}

// What somebody has changed since is not ours any more.
func TestThrottleLeft(t *testing.T) {
	record := &Record{Moves: []Move{move(0, 1, 2)}, Throttle: &Throttle{Rate: 1000, Earlier: []int64{900}, Topics: []string{"a", "b"}}}
	left := throttleLeft(&Facts{Operation: &v1beta1.CruiseControlOperation{}, Record: record, Throttles: &Throttles{
		Cluster: map[string]string{LeaderRate: "900", FollowerRate: "1100"},
		Topics:  map[string]map[string]string{"a": {LeaderReplicas: "*", FollowerReplicas: "0:1"}, "c": {LeaderReplicas: "*"}},
	}})
	if left.Count() != 2 || !slices.Equal(left.Rates, []string{LeaderRate}) || len(left.Topics["a"]) != 1 {
		t.Errorf("got %+v", left)
	}
}

func TestQueueOrder(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	op := func(name string, kind v1beta1.OperationType, change ...func(*v1beta1.CruiseControlOperation)) v1beta1.CruiseControlOperation {
		op := v1beta1.CruiseControlOperation{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(now)}, Spec: v1beta1.CruiseControlOperationSpec{Type: kind}}
		for _, c := range change {
			c(&op)
		}
		return op
	}
	phase := func(p v1beta1.OperationPhase) func(*v1beta1.CruiseControlOperation) {
		return func(op *v1beta1.CruiseControlOperation) { op.Status.Phase = p }
	}
	all := []v1beta1.CruiseControlOperation{
		op("younger", v1beta1.Rebalance, func(op *v1beta1.CruiseControlOperation) { op.CreationTimestamp = metav1.NewTime(now.Add(time.Minute)) }),
		op("disk", v1beta1.RemoveDisks),
		op("older", v1beta1.Rebalance),
		op("up", v1beta1.AddBrokers, func(op *v1beta1.CruiseControlOperation) { op.Spec.Brokers = []int32{2} }),
		op("down", v1beta1.RemoveBrokers),
		op("fix", v1beta1.FixOfflineReplicas),
		op("cancelled", v1beta1.Rebalance, func(op *v1beta1.CruiseControlOperation) { op.Spec.Cancel = true }),
		op("moving", v1beta1.Rebalance, phase(v1beta1.OperationExecuting)),
		op("done", v1beta1.Rebalance, phase(v1beta1.OperationSucceeded)),
		op("waits for a person", v1beta1.FixOfflineReplicas, phase(v1beta1.OperationAwaitingApproval)),
		op("backs off", v1beta1.FixOfflineReplicas, phase(v1beta1.OperationBackingOff)),
		op("dry run", v1beta1.FixOfflineReplicas, func(op *v1beta1.CruiseControlOperation) { op.Spec.DryRun = true }),
	}
	want := []string{"moving", "cancelled", "fix", "down", "up", "disk", "older", "younger"}
	queue := Queue(all, nil, now)
	for i, op := range queue {
		if i >= len(want) || op.Name != want[i] {
			t.Fatalf("position %d has %s, want %v", i, op.Name, want)
		}
	}
	if len(queue) != len(want) {
		t.Errorf("%d operations, want %d", len(queue), len(want))
	}
	// While a volume is being emptied, nothing may move data back to it.
	for broker, want := range map[int32][]string{1: {"moving", "fix", "down", "up", "disk"}, 2: {"moving", "fix", "down", "disk"}} {
		var got []string
		for _, op := range Queue(all, []Volume{{broker, "b"}}, now) {
			got = append(got, op.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("while a volume leaves broker %d: %v, want %v", broker, got, want)
		}
	}
}

// Every kind of failure has a reaction, and every one that waits says until what.
func TestEveryFailureHasAReaction(t *testing.T) {
	for _, class := range []client.Class{
		client.NotReady, client.Busy, client.ForeignReassignment, client.Overload, client.TaskLost, client.Unsatisfiable, client.InvalidSpec, client.InvalidRequest,
		client.ConfigError, client.BrokerMissing, client.KafkaDown, client.NothingToDo, client.EmptyRack, client.OfflineReplicas, client.Transient,
		client.Unauthorized, client.Unreachable, client.BrokenAnswer, client.Unknown,
	} {
		known, ok := reactions[class]
		if !ok || known.reaction == waits && (known.next == "" || known.after == 0) {
			t.Errorf("%s: %+v", class, known)
		}
	}
}

func TestSummary(t *testing.T) {
	for d, want := range map[time.Duration]string{40 * time.Second: "40s", 12 * time.Minute: "12m", 90 * time.Minute: "1h30m", 50 * time.Hour: "2d2h"} {
		if got := roughly(d); got != want {
			t.Errorf("%v: %s, want %s", d, got, want)
		}
	}
	if got := dataSize(39 << 20); got != "39.0 MiB" {
		t.Errorf("a small move is shown as %s", got)
	}
	if got := moved(5<<30, 17<<30+800<<20); got != "5.0/17.8 GiB" {
		t.Errorf("got %s", got)
	}
}

// Progress never goes back, goes over all parts, and is not whole before Kafka has said so.
func TestProgress(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{}
	op.Finalizers, op.Status.Phase = []string{v1beta1.FinalizerOperation}, v1beta1.OperationExecuting
	op.Status.Task = &v1beta1.OperationTask{Attempt: 1, UserTaskID: "id", CorrelationID: "x", Instance: "i", IntentAt: &metav1.MicroTime{}, SubmittedAt: &metav1.Time{}, ExecutedProposal: "h"}
	op.Status.Proposal = &v1beta1.OperationProposal{ReplicaMovements: 10, DataToMove: 1000 << 20, LeaderMovements: 10}
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	see := func(e client.ExecutorState) v1beta1.OperationProgress {
		e.TriggeredUserTaskID = "id"
		now = now.Add(10 * time.Second)
		step := Next(Facts{
			Now: now, Operation: op, Cluster: Cluster{Instance: "i"},
			Seen: Seen{At: now, Instance: "i", Executor: &e, Asked: "id", Task: &client.UserTask{Status: client.TaskInExecution}, Complete: true},
		})
		op.Status = step.Status
		return *op.Status.Progress
	}
	inter := func(finished int, mb int64) client.ExecutorState {
		return client.ExecutorState{
			Phase: client.InterBrokerReplicaMovementInProgress, NumTotalPartitionMovements: 12, NumFinishedPartitionMovements: finished, FinishedDataMovement: mb, TotalDataToMove: 1000,
		}
	}
	see(inter(0, 0))
	half := see(inter(6, 500))
	if half.Percent != 49 || half.Rate != 50<<20 || half.ETASeconds == nil || *half.ETASeconds != 10 {
		t.Errorf("half-way: %+v", half)
	}
	if back := see(client.ExecutorState{Phase: client.StoppingExecution}); back.Percent < half.Percent {
		t.Errorf("it went back: %+v", back)
	}
	leaders := see(client.ExecutorState{Phase: client.LeaderMovementInProgress, NumTotalLeadershipMovements: 10, NumFinishedLeadershipMovements: 10})
	if leaders.Percent != 99 || leaders.DataMoved != leaders.DataTotal {
		t.Errorf("leaders: %+v", leaders)
	}
}

// The clock of the new leader is two minutes behind that of the last one. It does not look at the operation all the time.
func TestClockBehind(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	later := now.Add(2 * time.Minute)
	for _, phase := range []v1beta1.OperationPhase{v1beta1.OperationExecuting, v1beta1.OperationStopping} {
		op := &v1beta1.CruiseControlOperation{}
		op.Finalizers, op.Status.Phase = []string{v1beta1.FinalizerOperation}, phase
		op.Status.Task = &v1beta1.OperationTask{
			Attempt: 1, UserTaskID: "id", CorrelationID: "x", Instance: "i", ExecutedProposal: "h",
			IntentAt: microTimeOf(later), SubmittedAt: timeOf(later), CompletedSeenAt: microTimeOf(later), StopAskedAt: microTimeOf(later),
		}
		e := client.ExecutorState{Phase: client.NoTaskInProgress}
		step := Next(Facts{
			Now: now, Operation: op, Cluster: Cluster{Instance: "i"},
			Seen: Seen{At: now, Instance: "i", Executor: &e, Asked: "id", Task: &client.UserTask{Status: client.TaskCompleted}, Complete: true},
		})
		if step.Action == nil && step.After < time.Second {
			t.Errorf("%s: again after %v", phase, step.After)
		}
	}
}

// No attempt begins after the window has closed. The operation lets others go first until the next one opens.
func TestAttemptBeginsOnlyInAWindow(t *testing.T) {
	night := time.Date(2030, 1, 1, 2, 0, 0, 0, time.UTC)
	noon := night.Add(10 * time.Hour)
	for _, phase := range []v1beta1.OperationPhase{
		v1beta1.OperationQueued, v1beta1.OperationWaitingForMonitor, v1beta1.OperationSettling, v1beta1.OperationProposing, v1beta1.OperationSubmitting,
	} {
		all := []v1beta1.CruiseControlOperation{{Spec: v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance}}}
		op := &all[0]
		op.Status.Phase, op.Status.Proposal = phase, &v1beta1.OperationProposal{Hash: "h", ComputedAt: *timeOf(noon)}
		pass := func(now time.Time) Action {
			step := Next(Facts{
				Now: now, Operation: op, Record: &Record{Attempt: 1, Hash: "h"}, Cluster: Cluster{Instance: "i"}, Kafka: &kafka.Cluster{},
				Seen:    Seen{Executor: &client.ExecutorState{Phase: client.NoTaskInProgress}, Monitor: &client.MonitorState{Phase: client.MonitorRunning}},
				Windows: []v1beta1.Window{{Schedule: "0 1 * * *", Duration: metav1.Duration{Duration: 4 * time.Hour}}},
			})
			op.Status = step.Status
			return step.Action
		}
		pass(noon)
		if action := pass(noon); action != nil || op.Status.Phase != v1beta1.OperationQueued || len(Queue(all, nil, noon)) > 0 {
			t.Errorf("%s: at noon the operation is %s, and does %T", phase, op.Status.Phase, action)
			continue
		}
		next := night.Add(24 * time.Hour)
		if pass(next); op.Status.Phase != v1beta1.OperationWaitingForMonitor || len(Queue(all, nil, next)) != 1 {
			t.Errorf("%s: in the next window the operation is %s", phase, op.Status.Phase)
		}
	}
}

// After a crash in between, the task of the old request would be asked for with the new one, which Cruise Control refuses.
func TestTaskIsForgottenBeforeItsRequestChanges(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	op := &v1beta1.CruiseControlOperation{Spec: v1beta1.CruiseControlOperationSpec{Type: v1beta1.Rebalance, DryRun: true}}
	op.Status.ChangedAt, op.Status.Task = microTimeOf(now.Add(-time.Hour)), &v1beta1.OperationTask{Attempt: 1, ProposalTaskID: "old"}
	m := &machine{status: &op.Status, Facts: Facts{
		Now: now, Operation: op, Cluster: Cluster{Destinations: []int32{1, 2}}, Record: &Record{Attempt: 1, Brokers: Brokers{Destinations: []int32{1}}},
		Kafka: &kafka.Cluster{Brokers: map[int32]kafka.Broker{1: {}, 2: {}}},
	}}
	m.proposing()
	if _, keeps := m.step.Action.(KeepRecord); !keeps || !m.step.Durable || m.task().ProposalTaskID != "" {
		t.Errorf("got %+v with the task %q", m.step, m.task().ProposalTaskID)
	}
}

// The answer to a request from before a change would pass for a new proposal, and Cruise Control would execute another one.
func TestProposalFromBeforeAChangeIsNotFetched(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, phase := range []v1beta1.OperationPhase{v1beta1.OperationSettling, v1beta1.OperationProposing} {
		op := &v1beta1.CruiseControlOperation{Spec: v1beta1.CruiseControlOperationSpec{Type: v1beta1.RebalanceDisks}}
		op.Status.Phase, op.Status.Task = phase, &v1beta1.OperationTask{Attempt: 1, ProposalTaskID: "old", ProposingSince: microTimeOf(now.Add(-time.Hour))}
		step := Next(Facts{Now: now, ChangedAt: now.Add(-10 * time.Minute), Operation: op, Record: &Record{Attempt: 1}, Kafka: &kafka.Cluster{}})
		if task := step.Status.Task.ProposalTaskID; task != "" {
			t.Errorf("%s: the operation is %s, with the task %q", phase, step.Status.Phase, task)
		}
	}
}

// The operation would keep the grant for as long as Cruise Control remembers the task.
func TestCompletedTaskEndsWithoutItsPlan(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	op := &v1beta1.CruiseControlOperation{Status: v1beta1.CruiseControlOperationStatus{
		Phase: v1beta1.OperationExecuting, Task: &v1beta1.OperationTask{Attempt: 1, CompletedSeenAt: microTimeOf(now.Add(-time.Minute))},
	}}
	m := &machine{status: &op.Status, Facts: Facts{Now: now, Operation: op, Seen: Seen{At: now, Task: &client.UserTask{Status: client.TaskCompleted}}}}
	m.Answer = &Answer{Err: &client.Error{Class: client.TaskLost}}
	if m.fetched(*m.Answer); op.Status.Phase == v1beta1.OperationExecuting {
		t.Errorf("it still executes: %s", m.message)
	}
}

// The status can say which plan is executed while the record, with the verdict on it, has not been written.
func TestExecutedPlanIsComparedAfterACrash(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{Status: v1beta1.CruiseControlOperationStatus{Task: &v1beta1.OperationTask{Attempt: 1, ExecutedProposal: "more"}}}
	for recorded, want := range map[string]bool{"approved": true, "more": false} {
		m := &machine{status: &op.Status, Facts: Facts{
			Operation: op, Record: &Record{Attempt: 1, Hash: recorded}, Seen: Seen{Task: &client.UserTask{Status: client.TaskInExecution}},
		}}
		if fetches := m.fetchesPlan(); fetches != want {
			t.Errorf("the record has %q, and the plan is fetched: %t", recorded, fetches)
		}
	}
}

// What nobody has approved is cancelled also if Cruise Control ends before it has stopped.
func TestExcessIsNotFinishedAfterARestart(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{Status: v1beta1.CruiseControlOperationStatus{Phase: v1beta1.OperationRecovering, Task: &v1beta1.OperationTask{Attempt: 1}}}
	if step := Next(Facts{Operation: op, Record: &Record{Attempt: 1, Excess: "too much"}}); step.Status.Phase != v1beta1.OperationCleaning {
		t.Errorf("the operation is %s", step.Status.Phase)
	}
}

// Kafka moves nothing any more, and Cruise Control waits for a replica to be in sync. Only one that the plan keeps is a reason to stop.
func TestStalledExecutionIsStoppedForAFailedVolume(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for offline, want := range map[int32]v1beta1.OperationPhase{1: v1beta1.OperationExecuting, 2: v1beta1.OperationStopping} {
		op := &v1beta1.CruiseControlOperation{Status: v1beta1.CruiseControlOperationStatus{
			Phase: v1beta1.OperationExecuting, Progress: &v1beta1.OperationProgress{Phase: "Planning", LastAdvance: timeOf(now.Add(-time.Hour))},
		}}
		m := &machine{status: &op.Status, Facts: Facts{
			Now: now, Operation: op, Record: &Record{Moves: []Move{{Old: []int32{0, 1, 2}, New: []int32{2, 0}}}},
			Seen:  Seen{Executor: &client.ExecutorState{}, Task: &client.UserTask{Status: client.TaskInExecution}},
			Kafka: &kafka.Cluster{Brokers: map[int32]kafka.Broker{0: {}, 1: {}, 2: {}}, Partitions: []kafka.Partition{{Offline: []int32{offline}}}},
		}}
		if m.follow(); op.Status.Phase != want {
			t.Errorf("the replica on broker %d is offline, and the operation is %s", offline, op.Status.Phase)
		}
	}
}

// A plan of RemoveDisks has only numbers, so that two of them seem to have the same moves.
func TestPlanWithoutMovesNeedsItsOwnApproval(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{Spec: v1beta1.CruiseControlOperationSpec{Type: v1beta1.RemoveDisks, ApprovedProposal: "small"}}
	m := &machine{status: &op.Status, Facts: Facts{Operation: op, Record: &Record{Hash: "small"}}}
	if !m.approvedBy("small", nil, 0).ok || m.approvedBy("large", nil, 0).ok {
		t.Error("the approved plan is not executed, or another one is")
	}
}

// An operation without anything to say has no summary: the API server refuses one without fields where there was one.
func TestNoEmptySummary(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{Status: v1beta1.CruiseControlOperationStatus{
		Phase: v1beta1.OperationSettling, Summary: &v1beta1.OperationSummary{Message: "waiting"},
	}}
	m := &machine{Facts: Facts{Operation: op}, status: op.Status.DeepCopy()}
	m.to(v1beta1.OperationProposing)
	if s := m.summary(); s != nil {
		t.Errorf("got %+v", s)
	}
	m.say("Cruise Control is computing the proposal")
	if s := m.summary(); s == nil || s.Message != "Cruise Control is computing the proposal" {
		t.Errorf("got %+v", s)
	}
}

func TestTopicPattern(t *testing.T) {
	pattern := regexp.MustCompile("^(?:" + TopicPattern([]string{"a.b", "payments.*", "*-dlq"}) + ")$")
	for topic, want := range map[string]bool{"a.b": true, "a_b": false, "a.b.c": false, "payments.eu": true, "payments": false, "orders-dlq": true, "orders-dlq-2": false} {
		if pattern.MatchString(topic) != want {
			t.Errorf("%s: want %v", topic, want)
		}
	}
}

// Whoever wants one replica of everything does not want a single copy of Kafka's own topics.
func TestTopicPatternLeavesOutInternalTopics(t *testing.T) {
	for names, want := range map[string][]string{
		"*": {"orders", "_schemas", "_"}, "_*": {"_schemas", "_"}, "__*": {"__consumer_offsets"}, "*s": {"orders", "_schemas"},
	} {
		pattern := regexp.MustCompile("^(?:" + TopicPattern([]string{names}) + ")$")
		for _, topic := range []string{"orders", "_schemas", "_", "__consumer_offsets"} {
			if got := pattern.MatchString(topic); got != slices.Contains(want, topic) {
				t.Errorf("%s matches %s: %v", names, topic, got)
			}
		}
	}
}

// Cruise Control removes the last replicas in the list, also if the others have yet to catch up.
func TestNoGoodCopyIsRemoved(t *testing.T) {
	for factor, waits := range map[int32]bool{1: true, 2: true, 3: false, 4: false} {
		op := &v1beta1.CruiseControlOperation{}
		op.Spec.Type, op.Spec.Topics = v1beta1.ChangeReplicationFactor, &v1beta1.TopicReplication{Names: []string{"t*"}, ReplicationFactor: factor}
		m := &machine{Facts: Facts{Operation: op, Kafka: &kafka.Cluster{Partitions: []kafka.Partition{
			{Topic: "other", Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1}},
			{Topic: "t1", Leader: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 3}},
		}}}, status: &v1beta1.CruiseControlOperationStatus{}}
		if got := m.awaitsBroker(); got != waits {
			t.Errorf("replication factor %d: waits %v, %s", factor, got, m.message)
		}
	}
}

// An upgrade of Koperator stops no execution.
func TestRecordWithoutSizesKeepsItsApproval(t *testing.T) {
	op := &v1beta1.CruiseControlOperation{Spec: v1beta1.CruiseControlOperationSpec{ApprovedProposal: "old"}}
	m := &machine{status: &op.Status, Facts: Facts{Operation: op, Record: &Record{Hash: "old", Moves: movesOf(hundredMoves(0, client.Summary{}))}}}
	if a := m.approvedBy("new", movesOf(hundredMoves(1, client.Summary{})), 500); !a.ok {
		t.Error(a.why)
	}
}

// A person who cannot repair one broker must not give up a partition that another one has, too.
func TestSeveralCopiesAreOffline(t *testing.T) {
	m := &machine{Facts: Facts{Kafka: &kafka.Cluster{Partitions: []kafka.Partition{
		{Topic: "t", Leader: -1, Replicas: []int32{1, 2, 3}, Offline: []int32{1, 2, 3}},
	}}}}
	if got := m.missingOfRepair(); !strings.Contains(got, "[1 2 3] are offline: any of them") {
		t.Errorf("got %q", got)
	}
}
