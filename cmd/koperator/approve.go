package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/statuspage"
)

func approveCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "approve (operation | adjustment) NAME",
		Short: "Review and approve an operation or adjustment",
		Long: `Show what a CruiseControlOperation or KafkaAdjustment would do, then approve it.

Name it as you would for kubectl: KIND NAME or KIND/NAME.
To approve a rolling restart under the Manual policy, use "restart CLUSTER --pending".`,
		Example: "  kubectl koperator approve operation orders-rebalance-x7k2p\n  kubectl koperator approve ka/orders-a7906bde3f",
		Args:    cobra.MaximumNArgs(2),
	}
	yes := command.Flags().BoolP("yes", "y", false, "Skip the confirmation prompt")
	command.RunE = func(command *cobra.Command, args []string) error {
		kind, name, err := kindAndName(args)
		if err != nil {
			return err
		}
		c, err := k.connect()
		if err != nil {
			return err
		}
		ctx, out := command.Context(), command.OutOrStdout()
		return c.approve(ctx, kind, name, out, func() bool { return *yes || confirm(ctx, command.InOrStdin(), out) })
	}
	return command
}

func kindAndName(args []string) (kind, name string, err error) {
	parts := strings.Split(strings.Join(args, "/"), "/")
	if len(parts) != 2 || slices.Contains(parts, "") {
		return "", "", errors.New(`name one object with its kind, as "operation NAME" or "adjustment NAME": kubectl get cco,ka lists them`)
	}
	return parts[0], parts[1], nil
}

func (c *connection) approve(ctx context.Context, kind, name string, out io.Writer, isConfirmed func() bool) error {
	a, err := c.approvalOf(ctx, kind, name)
	if err != nil {
		return err
	}
	fmt.Fprint(out, a.shown)
	if !isConfirmed() {
		return errors.New("not approved")
	}
	if err := c.patchIfUnchanged(ctx, a.of, a.step); err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, "approved")
	return err
}

func confirm(ctx context.Context, in io.Reader, out io.Writer) bool {
	fmt.Fprint(out, "Approve? [y/N] ")
	answers := make(chan string, 1)
	go func() { // Ctrl+C does not end a read
		line, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answers:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}

// approval is what the user is shown, and the patch that approves exactly that.
type approval struct {
	of    client.Object
	shown string
	step  patchStep
}

func (c *connection) approvalOf(ctx context.Context, kind, name string) (*approval, error) {
	switch {
	case operationKind.match(kind):
		return c.approvalOfOperation(ctx, name)
	case adjustmentKind.match(kind):
		return c.approvalOfAdjustment(ctx, name)
	}
	return nil, fmt.Errorf("%q cannot be approved: name an operation (cco) or an adjustment (ka)", kind)
}

func (c *connection) approvalOfOperation(ctx context.Context, name string) (*approval, error) {
	op := &v1beta1.CruiseControlOperation{}
	if err := c.Get(ctx, c.key(name), op); err != nil {
		return nil, fmt.Errorf("reading the operation: %w", err)
	}
	p := op.Status.Proposal
	if op.Status.Phase != v1beta1.OperationAwaitingApproval || p == nil {
		return nil, fmt.Errorf("operation %s is not awaiting approval: it is %s", name, cmp.Or(op.Status.Phase, v1beta1.OperationPending))
	}
	return &approval{op, describeProposal(op), patchStep{"add", "/spec/approvedProposal", p.Hash}}, nil
}

func describeProposal(op *v1beta1.CruiseControlOperation) string {
	p := op.Status.Proposal
	shown := tree{text: fmt.Sprintf("operation %s: %s in %s", op.Name, op.Spec.Type, op.Spec.ClusterRef.Name)}
	if len(op.Spec.Brokers) > 0 {
		shown.text += ", " + formatNodes(op.Spec.Brokers)
	}
	for _, v := range op.Spec.Volumes {
		shown.add("drains volumes of node %d: %s", v.Broker, strings.Join(v.Names, ", "))
	}
	if topics := op.Spec.Topics; topics != nil {
		shown.add("replication factor %d for %s", topics.ReplicationFactor, strings.Join(topics.Names, ", "))
	}
	if len(op.Spec.DestinationBrokers) > 0 {
		shown.add("only to %s", formatNodes(op.Spec.DestinationBrokers))
	}
	replicas, bytes := p.ReplicaMovements+p.IntraBrokerReplicaMovements, p.DataToMove+p.IntraBrokerDataToMove
	if replicas == 0 && bytes == 0 && p.LeaderMovements == 0 {
		shown.add("nothing to move")
	} else {
		shown.add("moves %d replicas with %s, and %d leaders", replicas, statuspage.ByteSize(bytes), p.LeaderMovements)
	}
	if len(p.ViolatedGoals) > 0 {
		shown.add("violated goals: %s", strings.Join(p.ViolatedGoals, ", "))
	}
	return shown.String() + statuspage.LoadsOf(op).String()
}

func (c *connection) approvalOfAdjustment(ctx context.Context, name string) (*approval, error) {
	a := &v1beta1.KafkaAdjustment{}
	if err := c.Get(ctx, c.key(name), a); err != nil {
		return nil, fmt.Errorf("reading the adjustment: %w", err)
	}
	if a.Spec.Approved || cluster.HasEnded(a) {
		return nil, fmt.Errorf("adjustment %s is not awaiting approval: it is already approved, or has ended", name)
	}
	change, err := json.Marshal(a.Spec.Change)
	if err != nil {
		return nil, err
	}
	shown := tree{text: fmt.Sprintf("%s: %s", a.Spec.ClusterRef.Name, change)}
	(&statusTree{now: c.clock.Now()}).addAdjustments(&shown, []*v1beta1.KafkaAdjustment{a})
	shown.add("your approval overrides the limits in spec.alerts")
	return &approval{a, shown.String(), patchStep{"add", "/spec/approved", true}}, nil
}
