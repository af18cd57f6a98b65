package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/toolpod"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/nodeaccess"
)

const (
	// waitForTool keeps the Pod running for as long as the tool, so that it also ends if the workstation is gone. It passes SIGTERM on.
	waitForTool = `trap 'kill -TERM -1; while [ -e /tmp/running ]; do sleep 0.2; done; exit' TERM; sleep 60 & wait; while [ -e /tmp/running ]; do sleep 5 & wait; done`
	// runTool takes the content of a properties file, and then the tool's command line.
	runTool = `touch /tmp/running; trap 'rm /tmp/running' EXIT; trap : TERM; printf '%s\n' "$1" > ` + adminProperties + `; shift
[ -x "$1" ] || { echo "Kafka has no such tool. It has:" $(cd /opt/kafka/bin && ls kafka-*.sh) >&2; exit 127; }
LOG_DIR=/tmp KAFKA_HEAP_OPTS=-Xmx384m "$@"`
	adminProperties = "/tmp/client.properties"
	adminSettings   = `security.protocol=SSL
ssl.keystore.type=PEM
ssl.keystore.location=` + toolpod.SecretDir + `/keystore.pem
ssl.truststore.type=PEM
ssl.truststore.location=` + toolpod.SecretDir + `/ca.crt`
)

func runCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "run [CLUSTER] -- TOOL [ARGUMENT...]",
		Short: "Run one of Kafka's own tools with the right credentials",
		Long: `Run one of Kafka's own tools in a temporary Pod. The command adds --bootstrap-server and
--command-config. Where a tool wants a file, give it /dev/stdin.`,
		Example: `  kubectl koperator run orders -n kafka -- kafka-topics.sh --list
  kubectl koperator run orders -n kafka -- kafka-metadata-quorum.sh describe --status
  kubectl koperator run --kafka-user billing -- kafka-topics.sh --describe --topic pay.orders`,
		Args: cobra.MinimumNArgs(1),
	}
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) error {
		dash := command.ArgsLenAtDash()
		if dash < 0 || dash > 1 || dash == len(args) {
			return errors.New("put the tool after two hyphens: kubectl koperator run orders -- kafka-topics.sh --list")
		}
		if !toolName.MatchString(args[dash]) {
			return fmt.Errorf("%q is not one of Kafka's tools, such as kafka-topics.sh", args[dash])
		}
		if err := l.useCluster(args[:dash]); err != nil {
			return err
		}
		return l.runTool(ctx, args[dash], args[dash+1:])
	})
}

var toolName = regexp.MustCompile(`^kafka-[a-z0-9-]+(\.sh)?$`)

// toolSetup is the Pod that a tool runs in, and how it finds Kafka.
type toolSetup struct {
	pod                   toolpod.Spec
	bootstrap, properties string
}

func (l *login) runTool(ctx context.Context, tool string, args []string) (err error) {
	if err := l.choose(ctx); err != nil {
		return err
	}
	setup := toolSetup{pod: toolpod.Spec{
		Name: "kafka-tool", Namespace: l.namespace, Command: []string{"bash", "-c", waitForTool}, Memory: "640Mi", Labels: map[string]string{},
	}}
	maps.Copy(setup.pod.Labels, l.podLabels)
	if l.kc != nil {
		err = l.setUpAdmin(ctx, &setup)
	} else {
		err = l.setUpUser(ctx, &setup)
	}
	if err != nil {
		return err
	}
	pod, err := toolpod.Runner{Client: l.Client, Clock: l.clock, Note: l.note}.Start(ctx, setup.pod)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pod.Remove()) }()
	command := append([]string{"bash", "-c", runTool, "tool", adminSettings}, setup.commandLine(tool, args)...)
	if err := l.streamTool(ctx, pod, command); err != nil {
		return fmt.Errorf("running %s: %w", tool, err)
	}
	return nil
}

// streamTool stays connected while an interrupted tool shuts down, so that a consumer commits only records that were printed.
func (l *login) streamTool(ctx context.Context, pod toolpod.Pod, command []string) error {
	signal.Ignore(syscall.SIGPIPE) // it would end the plugin before the Pod is removed
	interrupted, interrupt := context.WithCancel(ctx)
	defer interrupt()
	streaming, disconnect := context.WithCancel(context.WithoutCancel(ctx))
	defer disconnect()
	stop := context.AfterFunc(interrupted, func() {
		_ = pod.Remove() // the caller tries again, and reports an error
		time.AfterFunc(toolpod.Grace, disconnect)
	})
	defer stop()
	out := l.out
	if isTerminal(out) { // a tool may print records
		out = printableWriter{out}
	}
	streams := remotecommand.StreamOptions{Stdin: l.in, Stdout: closableOutput{out, interrupt}, Stderr: l.notes}
	return l.stream(streaming, pod.Name, toolpod.Container, streams, command)
}

// closableOutput reports that its reader has gone, as head does, and discards the rest.
type closableOutput struct {
	io.Writer
	onClosed func()
}

func (o closableOutput) Write(data []byte) (int, error) {
	if _, err := o.Writer.Write(data); err != nil {
		o.onClosed()
	}
	return len(data), nil
}

// commandLine puts the connection's flags before a subcommand, where every tool but kafka-cluster.sh wants them.
func (s toolSetup) commandLine(tool string, args []string) []string {
	tool = strings.TrimSuffix(tool, ".sh") + ".sh"
	has := func(prefix string) bool {
		return slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, prefix) })
	}
	var flags []string
	if !has("--bootstrap-") {
		flags = append(flags, "--bootstrap-server", s.bootstrap)
	}
	if !has("--command-config") {
		flags = append(flags, "--command-config", s.properties)
	}
	path := []string{"/opt/kafka/bin/" + tool}
	if tool == "kafka-cluster.sh" {
		return slices.Concat(path, args, flags)
	}
	return slices.Concat(path, flags, args)
}

// setUpAdmin takes the image of a running node, and the labels that the cluster's NetworkPolicies admit.
func (l *login) setUpAdmin(ctx context.Context, setup *toolSetup) error {
	config, err := nodeaccess.AdminConfig(ctx, l, l.kc)
	if err != nil {
		return fmt.Errorf("%w\nWithout the administrator's Secret, add --kafka-user", err)
	}
	nodes := &corev1.PodList{}
	if err := l.List(ctx, nodes, client.InNamespace(l.namespace), client.MatchingLabels{v1beta1.LabelCluster: l.kc.Name}, client.HasLabels{v1beta1.LabelNodeID}); err != nil {
		return fmt.Errorf("listing Pods: %w", err)
	}
	for _, pod := range nodes.Items {
		for _, container := range pod.Spec.Containers {
			if container.Name == cluster.KafkaContainer && pod.Status.Phase == corev1.PodRunning {
				setup.pod.Image = container.Image
			}
		}
	}
	if setup.pod.Image == "" {
		return fmt.Errorf("no node is running: kubectl koperator why %s -n %s", l.kc.Name, l.namespace)
	}
	setup.pod.Secret = cluster.AdminSecretName(l.kc.Name)
	setup.pod.Cluster = l.kc
	setup.pod.Labels[v1beta1.LabelCluster] = l.kc.Name
	setup.pod.Labels[v1beta1.LabelClient] = "true"
	setup.bootstrap = strings.Join(config.Seeds[:min(len(config.Seeds), 5)], ",")
	setup.properties = adminProperties
	return nil
}

// setUpUser does not guess among several users, because it cannot know what the tool needs.
func (l *login) setUpUser(ctx context.Context, setup *toolSetup) error {
	if len(l.users) > 1 {
		var names []string
		for _, u := range l.users {
			names = append(names, u.Name)
		}
		return fmt.Errorf("add --kafka-user before the two hyphens, with one of %s", strings.Join(names, ", "))
	}
	u, secret := l.users[0], &corev1.Secret{}
	if err := l.Get(ctx, l.key(u.Status.Binding.Name), secret); err != nil {
		return fmt.Errorf("reading the credentials of KafkaUser %s: %w", u.Name, err)
	}
	setup.pod.Image = u.Status.Images.Kafka
	setup.pod.Secret = secret.Name
	setup.bootstrap = string(secret.Data["bootstrapServers"])
	setup.properties = toolpod.SecretDir + "/client.properties"
	return nil
}
