package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	ofKafka    = "kafka"
	ofOperator = "operator"
	// parallelLogs limits the concurrent log requests, and maxLogBytes the bytes of each.
	parallelLogs = 8
	maxLogBytes  = 16 << 20
)

// operatorLabels select the operator's three components.
var operatorLabels = client.MatchingLabels{"app.kubernetes.io/part-of": "koperator"}

func operatorNamespaceFlag(command *cobra.Command, namespace *string) {
	command.Flags().StringVar(namespace, "operator-namespace", "koperator-system", "Namespace that Koperator is installed in")
}

type logs struct {
	*target
	// set is nil if the target has a cluster.
	set                   *v1beta1.KafkaConnectorSet
	of, operatorNamespace string
	since                 time.Duration
	tail                  int64
	options               corev1.PodLogOptions
	notes                 io.Writer
	// about limits the operator's lines. It is nil for other logs.
	about subjects
	// mu is for all output.
	mu sync.Mutex
}

func logsCommand(k *kubernetes) *cobra.Command {
	l := &logs{options: corev1.PodLogOptions{Timestamps: true}}
	command := &cobra.Command{Use: "logs (CLUSTER [NODE...] | SET)", Example: "  kubectl koperator logs orders 101 --since 10m -n kafka", Short: "Show the logs of a cluster or a KafkaConnectorSet, merged in time order"}
	flags := command.Flags()
	flags.StringVar(&l.of, "of", ofKafka, "Component to show logs for: kafka, envoy, cruise-control or operator")
	flags.BoolVarP(&l.options.Follow, "follow", "f", false, "Stream the logs, continuing across restarts")
	flags.BoolVarP(&l.options.Previous, "previous", "p", false, "Show the logs of crashed containers")
	flags.DurationVar(&l.since, "since", 0, "Show all lines newer than this duration, such as 10m")
	flags.Int64Var(&l.tail, "tail", 100, "Number of recent lines per log, or -1 for all")
	operatorNamespaceFlag(command, &l.operatorNamespace)
	command.MarkFlagsMutuallyExclusive("follow", "previous")
	command.MarkFlagsMutuallyExclusive("since", "tail")
	k.onTarget(command, func(ctx context.Context, t *target) error { return l.show(ctx, t, command.ErrOrStderr()) })
	return k.orOnSet(command, func(ctx context.Context, t *setTarget) error {
		l.set = t.set
		return l.show(ctx, &target{connection: t.connection, out: t.out}, command.ErrOrStderr())
	})
}

func (l *logs) show(ctx context.Context, t *target, notes io.Writer) error {
	l.target = t
	l.notes = notes
	if l.since > 0 {
		l.options.SinceSeconds = new(max(1, int64(l.since.Seconds())))
	} else if l.tail >= 0 {
		l.options.TailLines = &l.tail
	}
	if l.of == ofOperator {
		l.keepToTarget(ctx)
	}
	if l.options.Follow {
		return l.follow(ctx, repeatedly(ctx))
	}
	return l.merge(ctx)
}

// logSource is one run of a container.
type logSource struct {
	pod       client.ObjectKey
	uid       types.UID
	container string
	restarts  int32
	// set is empty unless the Pod belongs to a KafkaConnectorSet.
	set string
}

func (s logSource) String() string { return s.pod.Name + "/" + s.container }

// logSources are the containers that have run, or with previous those that have run before.
func (c *connection) logSources(ctx context.Context, previous bool, options ...client.ListOption) ([]logSource, error) {
	list := &corev1.PodList{}
	if err := c.List(ctx, list, options...); err != nil {
		return nil, fmt.Errorf("listing Pods: %w", err)
	}
	var sources []logSource
	for _, pod := range list.Items {
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if s.LastTerminationState.Terminated != nil || !previous && s.State.Waiting == nil {
				sources = append(sources, logSource{client.ObjectKeyFromObject(&pod), pod.UID, s.Name, s.RestartCount, pod.Labels[v1beta1.LabelConnectorSet]})
			}
		}
	}
	return sources, nil
}

// readLog times out on an unresponsive worker node, unless it is following the log.
func (c *connection) readLog(ctx context.Context, s logSource, options corev1.PodLogOptions, take func(line string)) error {
	core, err := corev1client.NewForConfig(c.config)
	if err != nil {
		return err
	}
	options.Container = s.container
	request := core.Pods(s.pod.Namespace).GetLogs(s.pod.Name, &options)
	if !options.Follow {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, pollTimeout)
		defer cancel()
	}
	stream, err := request.Stream(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, maxLogBytes)
	for size := 0; lines.Scan(); size += len(lines.Bytes()) {
		if size > maxLogBytes && !options.Follow {
			return errors.New("the log is too long and was truncated: request fewer lines with --tail")
		}
		take(lines.Text())
	}
	return lines.Err()
}

// eachLog processes logs concurrently.
func eachLog(sources []logSource, work func(logSource) error) error {
	var group errgroup.Group
	group.SetLimit(parallelLogs)
	for _, s := range sources {
		group.Go(func() error { return work(s) })
	}
	return group.Wait()
}

// pods selects those that --of names.
func (l *logs) pods() ([]client.ListOption, error) {
	switch {
	case l.of == ofOperator:
		return []client.ListOption{client.InNamespace(l.operatorNamespace), operatorLabels}, nil
	case l.set != nil && l.of == ofKafka:
		return objectsOf(l.set), nil
	case l.set != nil:
		return nil, errors.New("for a KafkaConnectorSet, --of can only be operator")
	}
	options := []client.ListOption{client.InNamespace(l.namespace), client.MatchingLabels{v1beta1.LabelCluster: l.kc.Name}}
	switch l.of {
	case ofKafka:
		return append(options, client.HasLabels{v1beta1.LabelNodeID}), nil
	case v1beta1.ComponentEnvoy, v1beta1.ComponentCruiseControl:
		return append(options, client.MatchingLabels{v1beta1.LabelComponent: l.of}), nil
	}
	return nil, errors.New("--of must be kafka, envoy, cruise-control or operator")
}

func (l *logs) sources(ctx context.Context) ([]logSource, error) {
	options, err := l.pods()
	if err != nil {
		return nil, err
	}
	sources, err := l.logSources(ctx, l.options.Previous, options...)
	return slices.DeleteFunc(sources, func(s logSource) bool {
		return len(l.ids) > 0 && !slices.ContainsFunc(l.ids, func(id int32) bool { return s.pod.Name == cluster.PodName(l.kc.Name, id) })
	}), err
}

type logLine struct {
	at   time.Time
	text string
}

// lineOf replaces the kubelet's time stamp with the name of the container.
func lineOf(s logSource, line string) logLine {
	stamp, text, _ := strings.Cut(line, " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		text = line
	}
	return logLine{at, fmt.Sprintf("%s %s", s, printable(text))}
}

// merge shows the logs that can be read, also if others cannot.
func (l *logs) merge(ctx context.Context) error {
	sources, err := l.sources(ctx)
	if err != nil || len(sources) == 0 {
		return cmp.Or(err, errors.New("no container has such a log"))
	}
	var lines []logLine
	var collected sync.Mutex
	err = eachLog(sources, func(s logSource) error {
		own, err := l.linesOf(ctx, s)
		collected.Lock()
		defer collected.Unlock()
		lines = append(lines, own...)
		if err != nil {
			l.say(l.notes, fmt.Sprintf("%s: %v", s, err))
			return errors.New("some logs are missing")
		}
		return nil
	})
	slices.SortStableFunc(lines, func(a, b logLine) int { return a.at.Compare(b.at) })
	for _, line := range lines {
		l.say(l.out, line.text)
	}
	return err
}

func (l *logs) linesOf(ctx context.Context, s logSource) (lines []logLine, _ error) {
	err := l.readLog(ctx, s, l.options, func(line string) {
		if l.about.includes(line) {
			lines = append(lines, lineOf(s, line))
		}
	})
	if l.about != nil && l.options.TailLines != nil {
		lines = lines[max(0, len(lines)-int(l.tail)):]
	}
	return lines, err
}

func (l *logs) say(to io.Writer, text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	fmt.Fprintln(to, text)
}

// follow reads containers that start later from their first line.
func (l *logs) follow(ctx context.Context, again rounds) error {
	var readers sync.WaitGroup
	defer readers.Wait()
	followed, options := sets.New[logSource](), l.options
	for range again {
		sources, err := l.sources(ctx)
		if err != nil && len(followed) == 0 {
			return err
		}
		for _, s := range slices.DeleteFunc(sources, followed.Has) {
			followed.Insert(s)
			from := options
			readers.Go(func() { l.followOne(ctx, s, from) })
		}
		options.TailLines, options.SinceSeconds = nil, nil
	}
	return nil
}

func (l *logs) followOne(ctx context.Context, s logSource, options corev1.PodLogOptions) {
	err := l.readLog(ctx, s, options, func(line string) {
		if l.about.includes(line) {
			l.say(l.out, lineOf(s, line).text)
		}
	})
	if ctx.Err() == nil {
		l.say(l.notes, fmt.Sprintf("stopped following %s: %v", s, cmp.Or(err, errors.New("its log has ended"))))
	}
}
