package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/groups"
)

type seeking struct {
	*login
	groups.Seek
	kafka       groups.Kafka
	yes, dryRun bool
	timeout     time.Duration
}

func seekCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "seek GROUP (--to TARGET | --by COUNT)",
		Short: "Move a group, to replay or skip records",
		Long: `Move a group, to replay or skip records. The command shows a preview, waits until you have stopped
the group's members, and prints the command that undoes the move.`,
		Example: `  kubectl koperator seek pay.billing --to 09:00
  kubectl koperator seek pay.billing --by 1 --partition 2
  kubectl koperator seek pay.billing --to earliest --topic pay.orders --dry-run`,
		Args: cobra.ExactArgs(1),
	}
	s, flags := &seeking{}, command.Flags()
	to := flags.String("to", "", "A time such as 15m, 09:00 or 2027-03-01T09:00:00Z, an offset, earliest or latest")
	by := flags.Int64("by", 0, "Skip this many records, or go back by a negative count")
	partition := partitionFlag(command, "Move only in this partition")
	flags.StringSliceVar(&s.Topics, "topic", nil, "Move only in this topic. Can be repeated")
	flags.BoolVarP(&s.yes, "yes", "y", false, "Skip the confirmation prompt")
	flags.BoolVar(&s.dryRun, "dry-run", false, "Only show the preview")
	flags.DurationVar(&s.timeout, "timeout", 10*time.Minute, "How long to wait for the members to stop")
	command.MarkFlagsOneRequired("to", "by")
	command.MarkFlagsMutuallyExclusive("to", "by")
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) (err error) {
		s.login = l
		s.Partition = *partition
		s.By = *by
		if flags.Changed("topic") && len(s.Topics) == 0 {
			return errors.New("--topic is empty")
		}
		if flags.Changed("by") && *by == 0 {
			return errors.New("--by 0 moves nothing: use 1 to skip a record, or -1 to repeat one")
		}
		if flags.Changed("to") {
			if s.Target, err = groups.ParseTarget(*to, l.clock.Now()); err != nil {
				return err
			}
		}
		return s.run(ctx, args[0])
	})
}

func (s *seeking) run(ctx context.Context, name string) error {
	client, err := s.client(ctx, access.Join.On(name))
	if err != nil {
		return err
	}
	s.kafka = groups.New(client)
	g, err := s.kafka.Get(ctx, name)
	if err != nil {
		return err
	}
	moves, err := s.kafka.Plan(ctx, g, s.Seek)
	if err != nil {
		return err
	}
	isChange := slices.ContainsFunc(moves, func(m groups.Move) bool { return m.From != m.To })
	if !isChange {
		_, err := fmt.Fprintln(s.out, "The group is already there.")
		return err
	}
	if err := s.preview(g, moves); err != nil || s.dryRun {
		return err
	}
	if !s.yes && !confirm(ctx, s.in, s.out) {
		return errDeclined
	}
	return s.moveWhenEmpty(ctx, name, moves)
}

func (s *seeking) preview(g *groups.Group, moves []groups.Move) error {
	when := ""
	if !s.Time.IsZero() {
		when = ", to " + s.Time.Format(time.RFC3339)
	}
	fmt.Fprintf(s.out, "This moves group %s in cluster %s%s:\n", printable(g.Name), s.cluster(), when)
	var rows [][]string
	for _, m := range moves {
		rows = append(rows, []string{m.Topic, fmt.Sprint(m.Partition), offsetOf(m.From), fmt.Sprint(m.To), effectOf(m)})
	}
	if err := printTable(s.out, "TOPIC PARTITION FROM TO EFFECT", rows); err != nil {
		return err
	}
	if g.IsShare() {
		fmt.Fprintln(s.out, "A share group forgets which later records it has finished, and gets them again.")
	}
	return nil
}

func effectOf(m groups.Move) string {
	switch {
	case m.From < 0:
		return "starts here"
	case m.Distance < 0:
		return fmt.Sprint("repeats ", -m.Distance)
	case m.Distance > 0:
		return fmt.Sprint("skips ", m.Distance)
	}
	return ""
}

// moveWhenEmpty waits, because a member would overwrite the new positions with its next commit.
func (s *seeking) moveWhenEmpty(ctx context.Context, name string, moves []groups.Move) error {
	deadline, said := s.clock.Now().Add(s.timeout), -1
	return wait.PollUntilContextCancel(ctx, 500*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		g, err := s.kafka.Get(ctx, name)
		if err != nil {
			return false, err
		}
		if len(g.Members) == 0 {
			if err := s.move(ctx, g, moves); !errors.Is(err, groups.ErrNotEmpty) {
				return true, err
			}
		}
		if len(g.Members) > 0 && len(g.Members) != said {
			said = len(g.Members)
			s.findPods(ctx, g)
			s.note("Waiting for the group to be empty. Stop its members: " + labelsOf(g.Members, 10))
		}
		if s.clock.Now().After(deadline) {
			return false, fmt.Errorf("the group still has members after %s, so nothing was changed: stop them, and run the command again", s.timeout)
		}
		return false, nil
	})
}

// move prints the way back first, in case the command is interrupted.
func (s *seeking) move(ctx context.Context, g *groups.Group, previewed []groups.Move) error {
	moves, err := s.Rebase(previewed, g)
	if err != nil {
		return err
	}
	if undo := groups.Undo(moves); undo != "" {
		fmt.Fprintf(s.out, "To undo this:\n  kubectl koperator seek %s --to %s %s\n", shellWord(printable(g.Name)), undo, s.repeatedFlags())
	}
	if err := s.kafka.Move(ctx, g, moves); err != nil {
		return err
	}
	_, err = fmt.Fprintln(s.out, "Moved. Start the group's members again.")
	return err
}

// repeatedFlags let another command reach the same cluster in the same way.
func (l *login) repeatedFlags() string {
	flags := strings.Join(append([]string{"-n", l.namespace}, l.kubectlFlags...), " ")
	if l.clusterName != "" {
		flags += " --kafka-cluster " + l.cluster()
	}
	if l.userName != "" {
		flags += " --kafka-user " + l.users[0].Name
	}
	for key, value := range l.podLabels {
		flags += " --pod-label " + shellWord(key+"="+value)
	}
	return flags
}

var shellSafe = regexp.MustCompile(`^[\w./=-]+$`)

func shellWord(text string) string {
	if shellSafe.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
