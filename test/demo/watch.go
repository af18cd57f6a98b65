package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/reconcile"
)

const (
	// These are how long it takes on two cores.
	usualStart = 30 * time.Second
	usualRoll  = time.Minute
	usualMove  = time.Minute
	limit      = 10 * time.Minute
)

var clusterKey = client.ObjectKey{Namespace: namespace, Name: clusterName}

// watchCluster shows how the cluster becomes ready.
func (d *demo) watchCluster(ctx context.Context) error {
	view := newView(os.Stdout, time.Now(), usualStart)
	err := await(ctx, limit, "the KafkaCluster to be ready", func(ctx context.Context) (string, bool) {
		kc, err := reconcile.ReadCluster(ctx, d.kube, clusterKey)
		if err != nil {
			return err.Error(), false
		}
		view.show(kc, time.Now())
		return explain(kc), isReady(kc)
	})
	view.end()
	if err != nil {
		return fmt.Errorf("%w\n\nFor details, run: %s", err, kubectlHint("-n %s get kc,pods,pvc,events", namespace))
	}
	say("the KafkaCluster is ready, %s", seconds(time.Since(view.begin)))
	return nil
}

func isReady(kc *v1beta1.KafkaCluster) bool {
	ready := meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionReady)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == kc.Generation
}

// explain says why a cluster is not ready.
func explain(kc *v1beta1.KafkaCluster) string {
	if ready := meta.FindStatusCondition(kc.Status.Conditions, v1beta1.ConditionReady); ready != nil {
		return ready.Reason + ": " + ready.Message
	}
	return "it has no status yet; broker-manager has not seen it"
}

// view shows a cluster: on a terminal as a table that stays in its place, else as a line for each change.
type view struct {
	out        io.Writer
	begin      time.Time
	usual      time.Duration
	isTerminal bool
	// showsChangesOnly leaves the first state and the routine lines out of a log, where an earlier chapter has shown them.
	showsChangesOnly bool
	// drawn is the number of lines of the table on the terminal.
	drawn int
	seen  map[string]string
}

func newView(out *os.File, begin time.Time, usual time.Duration) *view {
	info, err := out.Stat()
	isTerminal := err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb"
	return &view{out: out, begin: begin, usual: usual, isTerminal: isTerminal, seen: map[string]string{}}
}

func (v *view) show(kc *v1beta1.KafkaCluster, now time.Time) {
	v.print(describe(kc), now)
}

func (v *view) print(lines []line, now time.Time) {
	if v.isTerminal {
		table := []string{v.clock(now)}
		for _, l := range lines {
			table = append(table, wrap(l.text)...)
		}
		v.redraw(table)
		return
	}
	for _, l := range lines {
		before, isKnown := v.seen[l.of]
		v.seen[l.of] = l.state
		isLeftOut := v.showsChangesOnly && (!isKnown || l.isRoutine)
		if before != l.state && !isLeftOut {
			fmt.Fprintf(v.out, "    %6s  %s\n", minutes(now.Sub(v.begin)), l.text)
			lastOutput = time.Now()
		}
	}
}

// wrap breaks a text at spaces, so that redraw knows how many rows it takes. A message often ends with its cause or fix.
func wrap(text string) (rows []string) {
	const width, indent = 110, "  "
	for len(text) > width {
		end := strings.LastIndex(text[:width], " ")
		if end <= len(indent) {
			end = width
		}
		rows = append(rows, text[:end])
		text = indent + strings.TrimSpace(text[end:])
	}
	return append(rows, text)
}

func (v *view) clock(now time.Time) string {
	return fmt.Sprintf("%s (usually %s)", minutes(now.Sub(v.begin)), minutes(v.usual))
}

func (v *view) redraw(lines []string) {
	if v.drawn > 0 {
		fmt.Fprintf(v.out, "\033[%dA", v.drawn)
	}
	for _, line := range lines {
		fmt.Fprintf(v.out, "\033[2K    %s\n", line)
	}
	// A table that has become shorter leaves nothing of the longer one.
	for range v.drawn - len(lines) {
		fmt.Fprint(v.out, "\033[2K\n")
	}
	v.drawn, lastOutput = max(v.drawn, len(lines)), time.Now()
}

func (v *view) end() { v.drawn = 0 }

// line is what is said of a node, or of the cluster. Where nothing can be drawn over, it is said again when the state is
// another one.
type line struct {
	of, state, text string
	// isRoutine marks the counts, and a node that starts without trouble.
	isRoutine bool
}

func describe(kc *v1beta1.KafkaCluster) []line {
	var lines []line
	status := &kc.Status
	for i := range status.Nodes {
		lines = append(lines, describeNode(kc, &status.Nodes[i]))
	}
	text := "waiting for broker-manager"
	if status.Summary != nil {
		text = fmt.Sprintf("controllers %s, brokers %s", status.Summary.Controllers, status.Summary.Brokers)
	}
	return append(lines, line{state: text, text: text, isRoutine: true})
}

func describeNode(kc *v1beta1.KafkaCluster, node *v1beta1.NodeStatus) line {
	name := fmt.Sprintf("%s-%d", kc.Name, node.ID)
	text := fmt.Sprintf("%-10s %-11s %s", name, rolesOf(kc, node.ID), node.Phase)
	state := string(node.Phase)
	if node.NodeName != "" {
		text += " on " + node.NodeName
	}
	if node.Rack != "" {
		text += " in " + node.Rack
	}
	isRoutine := node.Phase == v1beta1.NodePending || node.Phase == v1beta1.NodeJoining
	// That it starts is what everybody expects; anything else is said.
	healthy := meta.FindStatusCondition(node.Conditions, v1beta1.ConditionNodeHealthy)
	if healthy != nil && healthy.Status == metav1.ConditionFalse && healthy.Reason != "Starting" {
		text += ": " + healthy.Message
		state += healthy.Reason
		isRoutine = false
	}
	return line{of: name, state: state, text: text, isRoutine: isRoutine}
}

func rolesOf(kc *v1beta1.KafkaCluster, id int32) string {
	for _, group := range kc.Spec.NodeGroups {
		if slices.Contains(group.IDs, id) {
			var roles []string
			for _, role := range group.Roles {
				roles = append(roles, string(role))
			}
			return strings.Join(roles, ", ")
		}
	}
	return "leaving"
}

// lastOutput lets await show a sign of life after longestSilence.
var lastOutput = time.Now()

const longestSilence = 30 * time.Second

func heading(title string) {
	fmt.Printf("\n\033[1m==> %s\033[0m\n", title)
	lastOutput = time.Now()
}

// say reports a finished step.
func say(format string, args ...any) {
	fmt.Printf("  * "+format+"\n", args...)
	lastOutput = time.Now()
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }

func minutes(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", int(d.Minutes()), int(d.Seconds())%60)
}
