package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kerr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/relay"
)

// login is how a command of daily work appears to Kafka. In a cluster's namespace, that is the administrator. Anywhere else, it is one of
// the namespace's KafkaUsers, so a team gains no access that its ACLs do not give.
type login struct {
	*connection
	out, notes io.Writer
	in         io.Reader

	clusterName, userName string
	podLabels             map[string]string
	// kubectlFlags choose the Kubernetes cluster, as the user has typed them.
	kubectlFlags []string

	// kc is set for the administrator. Otherwise users are those that may do the job, all of one cluster.
	kc    *v1beta1.KafkaCluster
	users []*v1beta1.KafkaUser
	// relay is the name of its Pod, once it runs.
	relay string
}

// withLogin adds the flags that choose the cluster and the user.
func (k *kubernetes) withLogin(command *cobra.Command, run func(ctx context.Context, l *login, args []string) error) *cobra.Command {
	l := &login{}
	flags := command.Flags()
	flags.StringVar(&l.clusterName, "kafka-cluster", "", "The KafkaCluster, if the namespace uses several: NAME or NAMESPACE/NAME")
	flags.StringVar(&l.userName, "kafka-user", "", "The KafkaUser to act as. Defaults to the administrator in a cluster's namespace, and elsewhere to a user that has the permission")
	flags.StringToStringVar(&l.podLabels, "pod-label", nil, "Label for the Pod that connects to Kafka, if a NetworkPolicy needs one")
	command.RunE = func(command *cobra.Command, args []string) (err error) {
		if l.connection, err = k.connect(); err != nil {
			return err
		}
		for _, name := range []string{"kubeconfig", "context", "cluster", "server", "user", "as"} {
			if flag := flags.Lookup(name); flag.Changed {
				l.kubectlFlags = append(l.kubectlFlags, "--"+name, shellWord(flag.Value.String()))
			}
		}
		l.in = command.InOrStdin()
		l.out = command.OutOrStdout()
		l.notes = command.ErrOrStderr()
		ctx, cancel := context.WithCancel(command.Context())
		defer cancel()
		return l.advise(run(ctx, l, args))
	}
	return command
}

func (l *login) note(text string) { fmt.Fprintln(l.notes, text) }

// advise adds the next step to the errors that any command can meet.
func (l *login) advise(err error) error {
	isDenied := errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed)
	if isDenied && len(l.users) > 0 {
		return fmt.Errorf("%w\nTo see what is missing: kubectl koperator why ku/%s -n %s", err, l.users[0].Name, l.namespace)
	}
	if errors.Is(err, relay.ErrUnreachable) {
		return fmt.Errorf("%w\nIf a NetworkPolicy admits only some Pods, pass their label with --pod-label", err)
	}
	return err
}

// useCluster takes the optional argument CLUSTER.
func (l *login) useCluster(args []string) error {
	if len(args) == 0 {
		return nil
	}
	if l.clusterName != "" && l.clusterName != args[0] {
		return errors.New("the argument and --kafka-cluster name different clusters: keep one")
	}
	l.clusterName = args[0]
	return nil
}

// choose finds out who can do what is needed.
func (l *login) choose(ctx context.Context, needs ...access.Need) error {
	if l.userName == "" {
		if err := l.findCluster(ctx); err != nil || l.kc != nil {
			return err
		}
	}
	candidates, err := l.candidates(ctx)
	if err != nil {
		return err
	}
	l.users = candidates
	if l.userName == "" { // for a named user, Kafka decides
		l.users = access.Allowed(candidates, needs...)
	}
	if len(l.users) == 0 {
		return errors.New(access.Refusal(candidates, needs...))
	}
	var clusters []string
	for _, u := range l.users {
		clusters = append(clusters, u.Spec.ClusterRef.From(u.Namespace).String())
	}
	return refuseSeveralClusters(clusters)
}

func refuseSeveralClusters(names []string) error {
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > 1 {
		return fmt.Errorf("this could mean several clusters: add --kafka-cluster with one of %s", strings.Join(names, ", "))
	}
	return nil
}

func (l *login) isChosen(cluster client.ObjectKey) bool {
	return l.clusterName == "" || l.clusterName == cluster.Name || l.clusterName == cluster.String()
}

// findCluster leaves kc nil in a team's namespace.
func (l *login) findCluster(ctx context.Context) (err error) {
	list := &v1beta1.KafkaClusterList{}
	if err := l.List(ctx, list, client.InNamespace(l.namespace)); err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("listing KafkaClusters: %w", err)
	}
	var names []string
	for _, kc := range list.Items {
		if l.isChosen(client.ObjectKeyFromObject(&kc)) {
			names = append(names, kc.Name)
		}
	}
	if err := refuseSeveralClusters(names); err != nil || len(names) == 0 {
		return err
	}
	l.kc, err = reconcile.ReadCluster(ctx, l, l.key(names[0]))
	return err
}

// candidates are the namespace's users that the plugin can log in as.
func (l *login) candidates(ctx context.Context) ([]*v1beta1.KafkaUser, error) {
	all, err := l.usersOfNamespace(ctx)
	if err != nil {
		return nil, err
	}
	name, _ := userKind.cut(l.userName)
	chosen := slices.DeleteFunc(slices.Clone(all), func(u *v1beta1.KafkaUser) bool {
		isOther := name != "" && u.Name != name
		return isOther || !l.isChosen(u.Spec.ClusterRef.From(u.Namespace))
	})
	if len(chosen) == 0 {
		return nil, l.whyNoUser(all)
	}
	usable := slices.DeleteFunc(slices.Clone(chosen), func(u *v1beta1.KafkaUser) bool { return whyUnusable(u) != "" })
	if len(usable) == 0 {
		return nil, fmt.Errorf("KafkaUser %s %s", chosen[0].Name, whyUnusable(chosen[0]))
	}
	return usable, nil
}

func (c *connection) usersOfNamespace(ctx context.Context) ([]*v1beta1.KafkaUser, error) {
	list := &v1beta1.KafkaUserList{}
	if err := c.List(ctx, list, client.InNamespace(c.namespace)); err != nil {
		return nil, fmt.Errorf("listing KafkaUsers: %w", err)
	}
	var users []*v1beta1.KafkaUser
	for i := range list.Items {
		users = append(users, &list.Items[i])
	}
	return users, nil
}

func (l *login) whyNoUser(all []*v1beta1.KafkaUser) error {
	if len(all) == 0 && l.clusterName == "" {
		return fmt.Errorf("namespace %s has no KafkaCluster and no KafkaUser: choose another with -n, or create a KafkaUser", l.namespace)
	}
	if len(all) == 0 {
		return fmt.Errorf("namespace %s has no KafkaCluster %s, and no KafkaUser: check the name, or choose another namespace with -n", l.namespace, l.clusterName)
	}
	var existing []string
	for _, u := range all {
		existing = append(existing, fmt.Sprintf("%s (cluster %s)", u.Name, u.Spec.ClusterRef.Name))
	}
	return fmt.Errorf("no KafkaUser in namespace %s fits the user or cluster that you named. It has: %s", l.namespace, reconcile.List(existing, 20))
}

func whyUnusable(u *v1beta1.KafkaUser) string {
	if u.Status.Binding == nil || u.Status.Images == nil {
		return "is " + readiness(u.Status.Conditions, u.Generation)
	}
	if a := u.Spec.Authentication; a != nil && a.Type == v1beta1.AuthenticationNone && a.Principal != "ANONYMOUS" {
		return "has no credentials from Koperator: create one with the authentication type TLS or SCRAM"
	}
	return ""
}

// cluster names the chosen cluster as NAMESPACE/NAME.
func (l *login) cluster() string {
	if l.kc != nil {
		return client.ObjectKeyFromObject(l.kc).String()
	}
	return l.users[0].Spec.ClusterRef.From(l.namespace).String()
}
