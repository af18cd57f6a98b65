package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv"
)

// newTeam has a namespace without a cluster, as broker-manager leaves it.
func newTeam(t *testing.T) *onCall {
	w := newOnCall(t, "{}")
	w.World = testenv.New(t)
	for name, spec := range map[string]string{"billing": "consume: [{topics: [pay.orders], group: pay.billing}]", "checkout": "produce: [pay.orders]"} {
		u := &v1beta1.KafkaUser{}
		w.create(u, "{metadata: {name: %s}, spec: {clusterRef: {name: orders, namespace: kafka}, %s}}", name, spec)
		w.ChangeStatus(u, func() {
			u.Status.Binding = &v1beta1.BindingReference{Name: name + "-kafka"}
			u.Status.Images = &v1beta1.ToolImages{Relay: "relay"}
			u.Status.Prefixes = &v1beta1.NamespacePrefixes{Owns: []string{"pay."}}
		})
	}
	w.create(&v1beta1.KafkaTopic{}, "{metadata: {name: refunds}, spec: {name: pay.refunds, partitions: 1, clusterRef: {name: orders, namespace: kafka}}}")
	return w
}

// The Secrets are missing, so a command that has chosen its user names it.
func TestATeamsCommandChoosesAUserThatMayDoIt(t *testing.T) {
	w := newTeam(t)
	w.types("consume pay.orders", "", `Error: reading the credentials of KafkaUser billing`)
	w.types("produce pay.orders x", "", `Error: reading the credentials of KafkaUser checkout`)
	w.types("consume pay.orders --kafka-user ku/checkout", "", `Error: reading the credentials of KafkaUser checkout`)
	w.types("truncate pay.orders", "", `Error: KafkaUser billing may not delete.*operations: \[Delete\]`)
	w.types("consume pay.order", "", `Error: .*users have: pay.orders`)
	w.types("consume shop.orders", "", `Error: .*owns pay\.\*`)
	w.types("groups --kafka-user nobody", "", `Error: no KafkaUser.*billing \(cluster orders\), checkout`)
	w.types("run kafka-topics.sh", "", `Error: put the tool after two hyphens`)
	w.types("seek pay.billing --to noon", "", `Error: --to takes earliest`)
	w.types("truncate pay.orders --before=", "", `Error: --before: "" is not a time`)
	w.types("groups -o yaml", "", `Error: .*use text or json`)

	other := &v1beta1.KafkaUser{}
	w.create(other, "{metadata: {name: staging}, spec: {clusterRef: {name: staging, namespace: kafka}, produce: [pay.orders]}}")
	w.ChangeStatus(other, func() { other.Status = testenv.Get(w.World, "checkout", &v1beta1.KafkaUser{}).Status })
	w.types("produce pay.orders x", "", `Error: .*several clusters.*kafka/orders, kafka/staging`)
	w.types("produce pay.orders x --kafka-cluster staging", "", `Error: reading the credentials of KafkaUser staging`)
}

func TestWhyATeamIsDenied(t *testing.T) {
	w := newTeam(t)
	w.types("why ku/billing", "", `owns pay\.\*.*may Read DescribeConfigs: Topic pay.orders.*may not read topic pay.refunds.*- \{topics: \["pay.refunds"\], group: "pay.billing"\}`)
	w.types("why kafkauser/billing consume pay.orders join pay.billing", "", `may read topic pay.orders.*may use group pay.billing`)
	w.types("why ku/billing produce pay.orders", "", `produce:.*- "pay.orders".*Error: the answer is no`)
	w.types("why ku/billing eat pay.orders", "", `Error: .*The verbs are consume`)
	w.types("why kt/pay.refunds", "", `KafkaTopic refunds.*may not write to topic pay.refunds`)
	w.types("why billing", "", `Error: .*write ku/NAME`)
	w.create(&v1beta1.KafkaUser{}, "{metadata: {name: typo}, spec: {clusterRef: {name: order}, produce: [pay.orders]}}")
	w.types("why ku/typo", "", `^KafkaUser typo: waiting for Koperator\n$`)
	w.types("why ku/biling", "", `Error: there is no KafkaUser "biling". Did you mean one of these: billing`)
}

func TestCompletion(t *testing.T) {
	w := newTeam(t)
	for line, want := range map[string]string{"consume pay.": "pay.orders\npay.refunds\n:", "seek p": "pay.billing\n:", "why k": "kt/refunds\nku/billing\nku/checkout\n:"} {
		var out strings.Builder
		name, typed, _ := strings.Cut(line, " ")
		command := newCommand()
		command.SetArgs([]string{cobra.ShellCompRequestCmd, name, "--kubeconfig", w.kubeconfig, "-n", w.Namespace, typed})
		command.SetOut(&out)
		if err := command.ExecuteContext(w); err != nil || !strings.HasPrefix(out.String(), want) {
			t.Errorf("%s: %v\n%s", line, err, &out)
		}
	}
}

func TestEveryCommandHasAnExample(t *testing.T) {
	for all := newCommand().Commands(); len(all) > 0; all = append(all[1:], all[0].Commands()...) {
		if command := all[0]; !command.HasSubCommands() && !strings.Contains(command.Example, "koperator ") {
			t.Errorf("%s has no example", command.CommandPath())
		}
	}
}

func TestOperatorLogsKeepToTheirCluster(t *testing.T) {
	w := newOnCall(t, "{}")
	w.create(&v1beta1.KafkaTopic{}, "{metadata: {name: ours}, spec: {partitions: 1, clusterRef: {name: orders}}}")
	w.create(&v1beta1.KafkaTopic{}, "{metadata: {name: theirs}, spec: {partitions: 1, clusterRef: {name: other}}}")
	w.start(func(out http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(out, "2027-01-12T10:00:00Z panic: {")
		for _, about := range []string{"KafkaCluster orders", "KafkaTopic ours", "KafkaCluster other", "KafkaTopic theirs", "KafkaCluster other"} {
			kind, name, _ := strings.Cut(about, " ")
			fmt.Fprintf(out, `2027-01-12T10:00:01Z {"kind":%q,"namespace":%q,"name":%q}`+"\n", kind, w.Namespace, name)
		}
	})
	w.patch(w.pod("orders-100"), "metadata: {labels: {app.kubernetes.io/part-of: koperator}}")
	w.types("logs orders --of operator --operator-namespace "+w.Namespace, "", `^[^\n]*panic[^\n]*\n[^\n]*"orders"}\n[^\n]*"ours"}\n$`)
	w.types("logs orders --of operator --tail 1 --operator-namespace "+w.Namespace, "", `^[^\n]*"ours"}\n$`)
}

func TestStatusShowsTheBackupAndTheLag(t *testing.T) {
	w := newOnCall(t, "{}")
	w.create(&v1beta1.KafkaBackup{}, "{metadata: {name: nightly}, spec: {clusterRef: {name: orders}, destination: {volume: {claimName: backups}}}}")
	w.types("status orders", "", `backup nightly: no checkpoint yet`)
	got := lagTree("orders", []kafka.Lag{{Group: "idle", Topic: "a"}, {Group: "slow", Topic: "a", Records: 2}, {Group: "worst\n", Topic: "b", Records: 9}}, nil)
	if want := "orders: groups that lag most\n├─ \"worst\\n\": 9 records of b\n└─ slow: 2 records of a\n"; got.String() != want {
		t.Errorf("got\n%s", got)
	}
}

func TestAMemberIsItsPodUnlessThatSharesTheHostsAddress(t *testing.T) {
	pod := func(name, ip string, onHost bool) corev1.Pod {
		return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "pay", Name: name}, Spec: corev1.PodSpec{HostNetwork: onHost}, Status: corev1.PodStatus{PodIPs: []corev1.PodIP{{IP: ip}}}}
	}
	if got := fmt.Sprint(podsByAddress([]corev1.Pod{pod("billing", "10.0.0.1", false), pod("proxy", "10.0.0.2", true)})); got != "map[10.0.0.1:pay/billing]" {
		t.Error(got)
	}
}

func TestToolsGetTheConnectionWhereTheyWantIt(t *testing.T) {
	setup := toolSetup{bootstrap: "b:1", properties: "p"}
	for line, want := range map[string]string{
		"kafka-features describe":                           "kafka-features.sh --bootstrap-server b:1 --command-config p describe",
		"kafka-cluster.sh cluster-id":                       "kafka-cluster.sh cluster-id --bootstrap-server b:1 --command-config p",
		"kafka-features.sh --bootstrap-controller=c:1 list": "kafka-features.sh --command-config p --bootstrap-controller=c:1 list",
	} {
		words := strings.Fields(line)
		if got := setup.commandLine(words[0], words[1:]); !slices.Equal(got, strings.Fields("/opt/kafka/bin/"+want)) {
			t.Errorf("%s: got %v", line, got)
		}
	}
}
