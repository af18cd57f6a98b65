package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/serverproperties"
)

func unsetCommand(k *kubernetes) *cobra.Command {
	u := &unset{}
	command := u.command()
	command.RunE = func(command *cobra.Command, args []string) error {
		ctx, cancel := context.WithCancel(command.Context())
		defer cancel()
		if err := u.takeKeys(args[1:]); err != nil {
			return err
		}
		c, err := k.connect()
		if err != nil {
			return err
		}
		if u.target, err = c.find(ctx, append(args[:1:1], u.nodes...), command.OutOrStdout()); err != nil {
			return err
		}
		if err := c.checkPermissions(ctx, kafkaPermissions(u.kc)); err != nil {
			return err
		}
		if u.admin, err = c.allNodesOf(ctx, u.kc); err != nil {
			return err
		}
		defer u.admin.Close()
		if err := u.run(ctx, func() bool { return u.yes || confirm(ctx, command.InOrStdin(), u.out) }); err != nil {
			return err
		}
		_, err = fmt.Fprintln(u.out, "The status can take two minutes to show this.")
		return err
	}
	return command
}

func (u *unset) command() *cobra.Command {
	command := &cobra.Command{
		Use:     "unset CLUSTER (--node IDS | --cluster-wide | --topic NAMES | --kafka-user NAME --client-id ID) PROPERTY...",
		Example: "  kubectl koperator unset orders --node 100,101 log.retention.ms -n kafka",
		Short:   "Delete values that were set with Kafka's tools",
		Long: `Delete values that were set with Kafka's tools, so that the spec's values apply.

Koperator never deletes such a value by itself. If one overrides the spec or blocks an operation, the
status shows this command. It asks for confirmation if Kafka may then delete records.`,
		Args: cobra.MinimumNArgs(2),
	}
	f := command.Flags()
	f.StringSliceVar(&u.nodes, "node", nil, "Delete the dynamic properties of these nodes")
	f.BoolVar(&u.loggers, "loggers", false, "With --node: the arguments are loggers, which return to their levels in spec.logging")
	f.BoolVar(&u.clusterWide, "cluster-wide", false, "Delete cluster-wide dynamic properties")
	f.StringSliceVar(&u.topics, "topic", nil, "Delete properties of these topics")
	f.StringVar(&u.user, "kafka-user", "", "Delete quotas of this Kafka user, without the prefix User:, or of "+advice.DefaultEntity)
	f.StringVar(&u.clientID, "client-id", "", "With --kafka-user: the client ID that the quotas are for, or "+advice.DefaultEntity)
	f.BoolVarP(&u.yes, "yes", "y", false, "Skip the confirmation prompt")
	scopes := []string{"node", "cluster-wide", "topic", "kafka-user"}
	command.MarkFlagsOneRequired(scopes...)
	command.MarkFlagsMutuallyExclusive(scopes...)
	command.MarkFlagsRequiredTogether("kafka-user", "client-id")
	return command
}

// unset is one run of the command.
type unset struct {
	*target
	admin kafka.Admin
	keys  []string

	nodes, topics             []string
	loggers, clusterWide, yes bool
	user, clientID            string
}

// takeKeys reads and checks the arguments. As with kafka-configs.sh, commas can separate them.
func (u *unset) takeKeys(arguments []string) error {
	u.keys = strings.Split(strings.Join(arguments, ","), ",")
	if u.loggers && len(u.nodes) == 0 {
		return errors.New("--loggers needs --node, because each node has its own log levels")
	}
	namesQuota := u.user != "" && u.clientID != ""
	hasScope := len(u.nodes) > 0 || u.clusterWide || len(u.topics) > 0 || namesQuota
	if !hasScope {
		return errors.New("--node, --topic, --kafka-user and --client-id must not be empty")
	}
	for _, key := range u.keys {
		if key == "" || strings.ContainsAny(key, "= ") {
			return fmt.Errorf("%q is not a name: list the properties without their values", key)
		}
		if field, isOwned := serverproperties.Owned(key); isOwned {
			return fmt.Errorf("only Koperator sets %s, from %s", key, field)
		}
	}
	return nil
}

func (u *unset) run(ctx context.Context, isConfirmed func() bool) error {
	switch {
	case u.loggers:
		return u.resetLoggers(ctx)
	case u.user != "":
		return u.deleteQuotas(ctx)
	}
	deletions, err := u.findDeletions(ctx)
	if err != nil {
		return err
	}
	return u.deleteAll(deletions, isConfirmed)
}

func (u *unset) resetLoggers(ctx context.Context) error {
	wanted, levels := cluster.LogLevels(u.kc), map[string]string{}
	for _, logger := range u.keys {
		levels[logger] = wanted[logger]
	}
	for _, id := range u.ids {
		if err := u.admin.SetLogLevels(ctx, id, levels); err != nil {
			return err
		}
		fmt.Fprintf(u.out, "node %d: reset %s\n", id, strings.Join(u.keys, ", "))
	}
	return nil
}

func (u *unset) deleteQuotas(ctx context.Context) error {
	orDefault := func(name, byDefault string) string {
		if name == advice.DefaultEntity {
			return byDefault
		}
		return name
	}
	change := kafka.ClientQuotaChange{User: orDefault(u.user, kafka.DefaultUser), ClientID: orDefault(u.clientID, kafka.DefaultClientID)}
	change.Remove = u.keys
	if err := u.admin.AlterClientQuotas(ctx, change); err != nil {
		return err
	}
	_, err := fmt.Fprintf(u.out, "user %q now has no %s for client ID %q\n", u.user, strings.Join(u.keys, ", "), u.clientID)
	return err
}
