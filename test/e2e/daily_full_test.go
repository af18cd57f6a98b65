//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// terminal is a person's shell, in which k runs the plugin.
type terminal struct {
	namespace string
	// as is a Kubernetes user, or empty for the administrator.
	as string
}

func (s terminal) command(ctx context.Context, script string) *exec.Cmd {
	alias := fmt.Sprintf(`k() { %s --as=%s -n %s "$@"; }; `, filepath.Join(settings.root, "bin", "kubectl-koperator"), s.as, s.namespace)
	return exec.CommandContext(ctx, "bash", "-o", "pipefail", "-c", alias+script)
}

// types runs a script, whose output has to match a pattern. It may fail only if the pattern has "Error".
func (s terminal) types(t *testing.T, script, pattern string) string {
	t.Helper()
	began := time.Now()
	out, err := s.command(t.Context(), script).CombinedOutput()
	t.Logf("$ %s (%s)\n%s", script, seconds(time.Since(began)), lastLines(string(out), 12))
	if (err != nil) != strings.Contains(pattern, "Error") || !regexp.MustCompile("(?s)"+pattern).Match(out) {
		t.Fatalf("want %s, got %v", pattern, err)
	}
	return string(out)
}

func (s terminal) waitsFor(t *testing.T, script, pattern string) {
	t.Helper()
	waitFor(t, patience, script+" to show "+pattern, func(ctx context.Context) (string, bool) {
		out, _ := s.command(ctx, script).CombinedOutput()
		return string(out), regexp.MustCompile("(?s)" + pattern).Match(out)
	})
}

// keepsRunning starts the plugin, and returns what presses Ctrl+C.
func (s terminal) keepsRunning(t *testing.T, args ...string) (stop func()) {
	cmd := exec.Command(filepath.Join(settings.root, "bin", "kubectl-koperator"), append([]string{"--as=" + s.as, "-n", s.namespace}, args...)...)
	_, err := cmd.StdinPipe()
	succeed(t, err)
	cmd.Stdout, cmd.Stderr = io.Discard, t.Output()
	succeed(t, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		_ = cmd.Wait()
	})
	t.Cleanup(stop)
	return stop
}

// team owns the prefix NAME. in a cluster, and has only the role edit in its own namespace.
type team struct {
	terminal
	name string
}

func newTeam(t *testing.T, kc *v1beta1.KafkaCluster, name string) team {
	namespace := newNamespace(t)
	selector := v1beta1.NamespaceSelector{MatchLabels: map[string]v1beta1.LabelValue{corev1.LabelMetadataName: v1beta1.LabelValue(namespace)}}
	kc.Spec.AllowedNamespaces = append(kc.Spec.AllowedNamespaces, v1beta1.AllowedNamespaces{Selector: selector, Owns: []v1beta1.NamePrefix{v1beta1.NamePrefix(name + ".")}})
	mustKubectl(t, "create", "rolebinding", name, "--namespace="+namespace, "--clusterrole=edit", "--user="+name)
	allowEgress(t, namespace, v1beta1.LabelManagedBy, "kubectl-koperator")
	return team{terminal{namespace, name}, name}
}

// declare creates NAME.orders with three partitions, and a user that writes and reads it.
func (m team) declare(t *testing.T, c *testCluster, by v1beta1.AuthenticationType) {
	ref, topic := v1beta1.NamespacedClusterReference{Name: c.name, Namespace: c.namespace}, m.name+".orders"
	orders := &v1beta1.KafkaTopic{ObjectMeta: metav1.ObjectMeta{Namespace: m.namespace, Name: topic}, Spec: v1beta1.KafkaTopicSpec{ClusterRef: ref, Partitions: 3}}
	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Namespace: m.namespace, Name: "billing"}, Spec: v1beta1.KafkaUserSpec{
		ClusterRef: ref, Authentication: &v1beta1.UserAuthentication{Type: by}, Produce: []v1beta1.TopicPattern{v1beta1.TopicPattern(topic)},
		Consume: []v1beta1.Consumption{{Topics: []v1beta1.TopicPattern{v1beta1.TopicPattern(topic)}, Group: m.name + ".billing"}},
	}}
	succeed(t, kube.Create(t.Context(), orders))
	succeed(t, kube.Create(t.Context(), user))
	waitTopic(t, orders, patience)
	waitUser(t, user)
}

// TestDailyWork does the jobs of docs/applications.md as two teams, and those of docs/kubectl.md as the platform.
func TestDailyWork(t *testing.T) {
	needMachines(t)
	kc := twoBrokers("orders", newNamespace(t))
	kc.Spec.Listeners = append(kc.Spec.Listeners[:1], v1beta1.Listener{Name: "scram", Port: 9095, Authentication: &v1beta1.ListenerAuthentication{Type: v1beta1.AuthenticationSCRAM}})
	pay, shop := newTeam(t, kc, "pay"), newTeam(t, kc, "shop")
	allowEgress(t, kc.Namespace, v1beta1.LabelManagedBy, "kubectl-koperator")
	c := start(t, kc)
	pay.declare(t, c, v1beta1.AuthenticationTLS)
	shop.declare(t, c, v1beta1.AuthenticationSCRAM)
	t.Run("MutualTLS", pay.worksADay)
	t.Run("SCRAM", shop.worksADay)
	t.Run("AnotherTeam", func(t *testing.T) {
		pay.types(t, "k consume shop.orders", `Error: .*owns pay\.\*`)
		pay.types(t, "k consume shop.orders --kafka-user billing", `Error: .*TOPIC_AUTHORIZATION_FAILED.*why ku/billing`)
		pay.types(t, "k seek shop.billing --to earliest -y --kafka-user billing", `Error: there is no group "shop.billing"`)
		pay.types(t, "k groups -n "+c.namespace+" || k consume shop.orders -n "+shop.namespace, `Error: `)
		if out := pay.types(t, "k groups -o json && k partitions", "pay.billing.*pay.orders"); strings.Contains(out, "shop") {
			t.Error("it sees the other team")
		}
	})
	t.Run("Speed", c.comparePluginWithTools)
	t.Run("OnCall", c.onCall)
}

func (m team) worksADay(t *testing.T) {
	types := func(script, pattern string) string {
		t.Helper()
		return m.types(t, strings.ReplaceAll(script, "pay.", m.name+"."), strings.ReplaceAll(pattern, "pay.", m.name+"."))
	}
	types("k produce pay.orders --key k1 --header from=test first", "Wrote 1 record")
	types("seq 20 | k produce pay.orders -p 1", "Wrote 20 records")
	types("k consume pay.orders --last 3 -o value", `^18\n19\n20\n$`)
	types("k consume pay.orders --since 10m", `key=k1 \[from=test\]  first`)
	types("k groups", "No groups")

	stop := m.keepsRunning(t, "run", "--", "kafka-console-consumer.sh", "--topic", m.name+".orders", "--group", m.name+".billing", "--from-beginning")
	m.waitsFor(t, "k groups "+m.name+".billing", `orders +1 +2\d +2\d +0 +- +`+m.namespace+`/kafka-tool-`)
	types("k seek pay.billing --to earliest -y --timeout 1s", `Stop its members: \S+/kafka-tool-.*Error: the group still has members`)
	stop() // the consumer leaves its group, instead of timing out after 45 seconds
	moved := types("k seek pay.billing --to 10m -y --timeout 15s", `repeats 2\d.*To undo this:.*Moved`)
	types("k groups", `pay.billing +classic +Empty +21 +~\d+[sm]`)
	types("k seek pay.billing --by 1 -p 1 -y", `skips 1.*Moved`)
	types("k "+regexp.MustCompile(`seek \S+ --to \S+ -n \S+ --as \S+`).FindString(moved)+" -y", "Moved")
	types("k groups", `pay.billing +classic +Empty +0 `)

	types("(sleep 15; k produce pay.orders -p 1 more) & k run -- kafka-console-consumer --topic pay.orders --partition 1 --offset 0 | head -1; wait", "Wrote 1")
	m.leavesNoTool(t)

	lines := regexp.MustCompile(`\{resource: .*\}`).FindString(types("k truncate pay.orders -y", "Error: .*Add this to its spec"))
	types("k why ku/billing truncate pay.orders", `operations: \[Delete\].*Error`)
	mustKubectl(t, "patch", "kafkauser", "billing", "--as="+m.as, "--namespace="+m.namespace, "--type=merge", "--patch=spec: {acls: ["+lines+"]}")
	types("k truncate pay.orders < /dev/null", "deletes 22 of the 22 records.*Error: nothing was changed")
	m.waitsFor(t, "k truncate "+m.name+".orders -y", "Deleted 22 records")
	types("k consume pay.orders", "No records")
	types("k run -- kafka-topics.sh --describe --topic pay.orders", "PartitionCount: 3")
	m.leavesNoTool(t)
}

func (s terminal) leavesNoTool(t *testing.T) {
	waitFor(t, patience, "the tools' Pods to go", func(ctx context.Context) (string, bool) {
		jobs, pods, tools := &batchv1.JobList{}, &corev1.PodList{}, client.MatchingLabels{v1beta1.LabelName: "kafka-tool"}
		err := errors.Join(kube.List(ctx, jobs, client.InNamespace(s.namespace), tools), kube.List(ctx, pods, client.InNamespace(s.namespace), tools))
		return fmt.Sprint(namesOf(jobs), namesOf(pods), err), err == nil && len(jobs.Items)+len(pods.Items) == 0
	})
}

func (c *testCluster) onCall(t *testing.T) {
	admin := terminal{namespace: c.namespace}
	admin.types(t, "k produce pay.orders x && k status orders", `groups that lag most.*pay.billing: \d+ records of pay.orders`)
	admin.types(t, "k run orders -- kafka-metadata-quorum.sh describe --status", "LeaderId")
	admin.types(t, "k run orders -- kafka-nothing.sh", "It has: kafka-acls.sh.*Error")
	admin.types(t, "k partitions orders --at-risk", `None of the \d+ partitions.*BROKER`)
	admin.types(t, "k stop orders 11 -y", "")
	admin.waitsFor(t, "k partitions orders --at-risk", `pay.orders +0 +10 +1\d,1\d +10 +At min ISR`)
	admin.leavesNoTool(t)
}

// comparePluginWithTools logs ratios. Kafka's tools run in a Pod that has started already.
func (c *testCluster) comparePluginWithTools(t *testing.T) {
	admin := terminal{namespace: c.namespace}
	admin.types(t, "seq 1000 | k produce pay.orders -p 1", "Wrote 1000")
	defer admin.keepsRunning(t, "run", "--", "kafka-console-producer.sh", "--topic", "shop.orders")()
	exec := fmt.Sprintf("kubectl exec -i -n %s $(kubectl get pods -n %[1]s -l %s=kafka-tool -o name) -- ", c.namespace, v1beta1.LabelName)
	admin.waitsFor(t, exec+"cat /tmp/client.properties", "security.protocol")
	for _, job := range [][2]string{
		{"consume pay.orders --last 5", "kafka-console-consumer.sh --topic pay.orders --partition 1 --offset 1000 --max-messages 5"},
		{"produce pay.orders <<< x", "kafka-console-producer.sh --topic pay.orders <<< x"},
		{"groups", "kafka-consumer-groups.sh --describe --all-groups"},
		{"seek pay.billing --to earliest -y", "kafka-consumer-groups.sh --reset-offsets --group pay.billing --all-topics --to-latest --execute"},
		{"partitions orders", "kafka-topics.sh --describe"},
		{"truncate pay.orders -y", `kafka-delete-records.sh --offset-json-file /dev/stdin <<< '{"partitions": [{"topic": "pay.orders", "partition": 1, "offset": -1}]}'`},
	} {
		began := time.Now()
		admin.types(t, "k "+job[0], "")
		ours := time.Since(began)
		admin.types(t, exec+"env LOG_DIR=/tmp KAFKA_HEAP_OPTS=-Xmx128m /opt/kafka/bin/"+job[1]+" --command-config /tmp/client.properties --bootstrap-server "+c.seeds(t)[0], "")
		theirs := time.Since(began) - ours
		t.Logf("SPEED %s: %s, which is %.2f of Kafka's tool (%s)", job[0], seconds(ours), ours.Seconds()/theirs.Seconds(), seconds(theirs))
	}
}
