package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/compare"
)

// service is one run of stop or start.
type service struct {
	*target
	rack        string
	waits       bool
	isConfirmed func() bool
	// request has the options of a stop.
	request v1beta1.StopNodes
}

func stopCommand(k *kubernetes) *cobra.Command {
	s := &service{}
	command := &cobra.Command{
		Use:   "stop CLUSTER (NODE... | --rack RACK)",
		Short: "Take nodes or a rack out of service, and keep their data",
		Long: `Show what clients will have left, ask for approval, and stop the nodes together. Their volumes and replicas stay.

The stop waits while a partition would fall below min.insync.replicas, or the quorum would lose its majority.
It is a KafkaAdjustment, so the spec does not change, and a GitOps tool does not revert it.`,
		Example: "  kubectl koperator stop orders 101\n  kubectl koperator stop orders --rack eu-west-1a --for 2h",
	}
	yes := command.Flags().BoolP("yes", "y", false, "Skip the confirmation prompt")
	duration := command.Flags().Duration("for", 0, "Start the nodes again after this time, such as 2h")
	command.Flags().BoolVar(&s.request.AllowUnprotectedPartitions, "allow-unprotected", false,
		"Accept that partitions with no more replicas than min.insync.replicas become unavailable")
	s.addFlags(command)
	return k.onTarget(command, func(ctx context.Context, t *target) error {
		s.target, s.isConfirmed = t, func() bool { return *yes || confirm(ctx, command.InOrStdin(), t.out) }
		if command.Flags().Changed("for") {
			s.request.Duration = &metav1.Duration{Duration: duration.Round(time.Second)}
		}
		return s.stop(ctx, repeatedly(ctx))
	})
}

func (s *service) addFlags(command *cobra.Command) {
	command.Flags().StringVar(&s.rack, "rack", "", "Add the brokers of this rack. Dedicated controllers have none, so name them")
	command.Flags().BoolVar(&s.waits, "wait", true, "Follow the nodes until they are done")
}

func (s *service) stop(ctx context.Context, again rounds) error {
	ids, err := s.nodes()
	if err != nil {
		return err
	}
	if d := s.request.Duration; d != nil && d.Duration < time.Minute {
		return errors.New("--for must be at least 1m")
	}
	if err := checkMajority(s.kc, ids); err != nil {
		return err
	}
	s.request.Nodes, s.request.Rack = ids, s.rack
	if !s.isRequested() {
		if err := s.requestStop(ctx); err != nil {
			return err
		}
	}
	return s.follow(ctx, again, ids, progressOfStop, "the stop still applies: to withdraw it, run "+advice.StartCommand(s.kc, ids...))
}

// checkMajority refuses a stop that would wait even if all other controllers ran.
func checkMajority(kc *v1beta1.KafkaCluster, ids []int32) error {
	controllers := cluster.Controllers(kc)
	left := compare.Without(controllers, ids)
	if 2*len(left) > len(controllers) {
		return nil
	}
	return fmt.Errorf("only %d of %d controllers would be left, which is not a majority: stop fewer, or set spec.stopped to true to stop the whole cluster", len(left), len(controllers))
}

// nodes are those that were named, and those of the rack.
func (s *service) nodes() ([]int32, error) {
	if s.rack == "" && len(s.ids) == 0 {
		return nil, errors.New("name the nodes, or a rack with --rack")
	}
	if s.rack == "" {
		return s.ids, nil
	}
	ids, err := cluster.BrokersInRack(s.kc, s.rack)
	return sets.List(sets.New(ids...).Insert(s.ids...)), err
}

// isRequested reports whether running the command again would add nothing.
func (s *service) isRequested() bool {
	return s.request.Duration == nil && slices.ContainsFunc(cluster.Stops(s.kc), func(stop v1beta1.StopRequest) bool {
		return slices.Equal(stop.Nodes, s.request.Nodes) && stop.AllowsUnprotected == s.request.AllowUnprotectedPartitions && !stop.CanEnd
	})
}

func (s *service) requestStop(ctx context.Context) error {
	fmt.Fprint(s.out, s.previewStop(ctx))
	if !s.isConfirmed() {
		return errors.New("not approved")
	}
	a := s.adjustmentFor(s.request)
	review := &authenticationv1.SelfSubjectReview{}
	if err := s.Create(ctx, review); err == nil { // the name is only for the status
		a.Annotations = map[string]string{v1beta1.AnnotationRequestedBy: review.Status.UserInfo.Username}
	}
	if err := s.Create(ctx, a); err != nil {
		return fmt.Errorf("creating the KafkaAdjustment: %w", err)
	}
	fmt.Fprintf(s.out, "created KafkaAdjustment %s; to undo it, run %s\n", a.Name, advice.StartCommand(s.kc, s.request.Nodes...))
	return nil
}

func (s *service) adjustmentFor(stop v1beta1.StopNodes) *v1beta1.KafkaAdjustment {
	return &v1beta1.KafkaAdjustment{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, GenerateName: s.kc.Name + "-stop-"},
		Spec:       v1beta1.KafkaAdjustmentSpec{ClusterRef: v1beta1.ClusterReference{Name: s.kc.Name}, Change: v1beta1.Change{Stop: &stop}, Approved: true},
	}
}

func progressOfStop(kc *v1beta1.KafkaCluster, ids []int32) (line string, isDone bool) {
	if wait := cluster.StopWait(kc, ids); wait != nil {
		return "waiting: " + wait.Message, false
	}
	running := slices.DeleteFunc(slices.Clone(ids), func(id int32) bool {
		node := cluster.StatusOf(&kc.Status, id)
		return node == nil || node.Phase == v1beta1.NodeStopped || node.Phase == v1beta1.NodeDraining && node.NodeName == ""
	})
	if len(running) > 0 {
		return "stopping " + formatNodes(running), false
	}
	return "stopped " + formatNodes(ids), true
}
