package builtin

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cruisecontrol/internal/rebalancer"
	"koperator.dev/koperator/cruisecontrol/operation/internal/decision"
	"koperator.dev/koperator/cruisecontrol/operation/internal/steps"
	"koperator.dev/koperator/internal/placement"
)

// uncordonTime is how long broker-manager may take to uncordon a broker or volume that was just put back into the spec.
const uncordonTime = 30 * time.Second

// rebalancerFacts returns the rebalancer's input. A manually drained broker receives replicas only if the operation names it.
func rebalancerFacts(s *decision.State) rebalancer.Facts {
	f := rebalancer.Facts{Kafka: s.Kafka, LogDirs: s.LogDirs, Volumes: s.Cluster.Volumes, Traffic: s.Traffic}
	for _, id := range s.Cluster.Destinations {
		if !slices.Contains(s.Emptied, id) || slices.Contains(s.Spec().Brokers, id) || slices.Contains(s.Spec().DestinationBrokers, id) {
			f.Destinations = append(f.Destinations, id)
		}
	}
	for _, id := range sets.List(sets.KeySet(s.Kafka.Brokers).Insert(s.Cluster.Destinations...)) {
		if !s.Kafka.Serves(id) && !s.IsExpected(id) {
			f.Failed = append(f.Failed, id)
		}
	}
	return f
}

func awaitDeletion(s *decision.State) *decision.Decision {
	if s.Cluster.Ending {
		return decision.Wait(decision.WhileBusy, "the KafkaCluster is being deleted")
	}
	return nil
}

// refuseUnknownBroker fails on a mistyped ID, instead of waiting for that broker.
func refuseUnknownBroker(s *decision.State) *decision.Decision {
	f := rebalancerFacts(s)
	for _, id := range slices.Concat(s.VolumeBrokers(), s.Spec().Brokers, s.Spec().DestinationBrokers) {
		if !mayBeGone(s) && !f.Knows(id) {
			return refuse(s, placement.UnknownBroker, fmt.Sprintf("the cluster has no broker %d: create the operation with the ID of an existing broker", id))
		}
	}
	return nil
}

// mayBeGone reports whether the operation's brokers and volumes are known to have existed.
func mayBeGone(s *decision.State) bool {
	origin := s.Operation.Labels[v1beta1.LabelOrigin]
	return origin != "" && origin != v1beta1.OriginAlerts || len(s.Status.History) > 0
}

func refuse(s *decision.State, reason placement.Reason, message string) *decision.Decision {
	return steps.Refuse(s, string(reason), message)
}

// awaitQuiet waits for whatever would make a proposal wrong or outdated.
func awaitQuiet(s *decision.State) *decision.Decision {
	switch brokers := steps.AwaitBrokers(s.Facts, steps.Hints{}); {
	case !s.Spec().DryRun && len(s.Kafka.Reassignments) > 0:
		return steps.WaitForReassignments(s, decision.WhileEnding)
	case !s.LeaseHolder.IsFree():
		d := steps.WaitForLease(s.LeaseHolder)
		d.After = min(max(s.Now.Sub(s.LeaseHolder.Since), decision.WhileMoving), d.After) // most holders release it quickly
		return d
	case brokers != nil:
		return stepAside(brokers.Message)
	}
	return steps.AwaitReplacement(s.Facts)
}

func stepAside(why string) *decision.Decision {
	return decision.Decision{Message: why}.Aside(v1beta1.OperationQueued, decision.WhileBusy)
}

// propose reads the log directories, makes the proposal, and records it.
func propose(s *decision.State) *decision.Decision {
	a, hasRead := decision.Answered[decision.ReadLogDirs](s)
	if !hasRead && s.MovesData() {
		return decision.Do(decision.ReadLogDirs{Brokers: slices.DeleteFunc(slices.Sorted(maps.Keys(s.Kafka.Brokers)), s.IsDown)})
	}
	f := rebalancerFacts(s)
	f.LogDirs = a.LogDirs
	if d := awaitVolumes(s, f, a.Err); d != nil {
		return d
	}
	proposal, err := proposalFor(s, f)
	if stopped := s.StoppedBroker(); stopped != "" && s.RecoversBesideStop() && len(proposal.Moves) == 0 && !s.Spec().DryRun {
		return stepAside("waiting for " + stopped) // the rest of the replicas may need it
	}
	refusal, isRefused := errors.AsType[*placement.Refusal](err)
	if !isRefused {
		return keep(s, f, proposal)
	}
	lacksCapacity := refusal.Reason == placement.NotEnoughRoom || refusal.Reason == placement.TooFewVolumes
	if refusal.Reason == placement.BrokerUnavailable || lacksCapacity && (s.Cluster.Grows || f.HasUnmountedVolume()) { // the cause will pass
		return stepAside(refusal.Message).Unmet(v1beta1.ConditionProposalReady, string(refusal.Reason))
	}
	return refuse(s, refusal.Reason, refusal.Message)
}

// awaitVolumes waits until all possible destinations have reported their volumes, and briefly for cordoned ones.
func awaitVolumes(s *decision.State, f rebalancer.Facts, err error) *decision.Decision {
	isUnresponsive := func(id int32) bool { return s.Kafka.Serves(id) && f.LogDirs[id] == nil && !s.Removes(id) }
	switch fills := s.Spec().Type == v1beta1.AddBrokers || s.Spec().Type == v1beta1.RebalanceDisks; {
	case err != nil && slices.ContainsFunc(f.Destinations, isUnresponsive):
		return stepAside("waiting until all brokers report their log directories: " + err.Error())
	case fills && f.HasCordonedVolume() && s.Status.StartTime != nil && s.Now.Sub(s.Status.StartTime.Time) < uncordonTime:
		return decision.Wait(decision.WhileMoving, "waiting until all volumes in the spec are uncordoned")
	}
	return nil
}

// proposalFor keeps an approved proposal for as long as it can be executed. A new one would differ as soon as a partition has grown.
func proposalFor(s *decision.State, f rebalancer.Facts) (rebalancer.Proposal, error) {
	if r := s.Record; r != nil && r.Engine == v1beta1.EngineBuiltIn && r.Hash == s.Spec().ApprovedProposal {
		if left := rebalancer.Resume(f, s.Spec(), r.Moves); len(left) > 0 {
			return rebalancer.Proposal{Hash: r.Hash, Moves: left}, nil
		}
	}
	request := rebalancer.Request{Spec: s.Spec(), MayBeGone: mayBeGone(s), IsUrgent: s.RecoversBesideStop()}
	if s.Spec().Topics != nil {
		request.IsNamed = s.NamedTopics()
	}
	return rebalancer.Propose(f, request)
}

// keep shows a proposal in the status, and records it.
func keep(s *decision.State, f rebalancer.Facts, proposal rebalancer.Proposal) *decision.Decision {
	shown := proposal.Status()
	shown.ComputedAt, shown.Report = *decision.TimeOf(s.Now), decision.RecordName(s.Operation.UID)
	shown.Brokers = rebalancer.Loads(f, proposal.Moves)
	steps.NoteProposal(s, shown)
	if len(proposal.Moves) == 0 && !s.Spec().DryRun {
		return &decision.Decision{Phase: v1beta1.OperationVerifying, Outcome: decision.OutcomeNothingToDo}
	}
	record := decision.Record{
		Engine: v1beta1.EngineBuiltIn, Attempt: s.Task().Attempt, Retries: s.Status.Retries, Restarts: s.Status.Restarts, Hash: proposal.Hash, Moves: proposal.Moves,
	}
	if last := s.Record; last != nil {
		record.Throttle, record.MovedBefore = last.Throttle, last.MovedBefore+rebalancer.Next(f, s.Spec(), last.Moves).Bytes.Done
	}
	steps.NoteVerdict(s, verdict(s, &record))
	return decision.Do(decision.KeepRecord{Record: record})
}

// verdict allows no deviation from an approved proposal, because this engine can execute it exactly.
func verdict(s *decision.State, r *decision.Record) steps.Verdict {
	return steps.FinalVerdict(s, r, steps.UserVerdict(s, r.Hash))
}
