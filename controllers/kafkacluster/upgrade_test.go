package kafkacluster_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/controllers/kafkacluster"
	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/controllers/kafkacluster/internal/rollout"
	"koperator.dev/koperator/internal/testenv"
)

var (
	anotherCluster = types.NamespacedName{Namespace: "billing", Name: "invoices"}
	allNodes       = []string{"orders-1", "orders-2", "orders-0", "orders-100", "orders-101", "orders-102"}

	scriptInPod    = regexp.MustCompile(`"echo 'broker-manager puts start.sh.*"`)
	defaultsInFile = regexp.MustCompile(`\n# from Koperator: default, .*\n.*\n`)
)

// upgradedFromV080 is a running cluster with the ConfigMaps and intents of v0.8.0, under a new process of broker-manager.
func (w *world) upgradedFromV080(policy v1beta1.RolloutPolicy) {
	w.Helper()
	kc := w.Orders()
	kc.Spec.Rollout = &v1beta1.Rollout{Policy: policy}
	kc.Spec.RackAwareness = &v1beta1.RackAwareness{FollowerFetching: new(false)}
	w.Start(kc)
	w.Strip(desired.AnnotationFittedDefaults)
	for name := range w.Pods() {
		config, pod := testenv.Get(w.World, name, &corev1.ConfigMap{}), w.Pod(name)
		config.Data[desired.PodKey] = scriptInPod.ReplaceAllLiteralString(config.Data[desired.PodKey], `"format --initial-controllers \"$INITIAL_CONTROLLERS\""`)
		config.Data[desired.PropertiesKey] = defaultsInFile.ReplaceAllString(config.Data[desired.PropertiesKey], "")
		intent, err := desired.ReadIntent(config.Data)
		w.Must(err)
		stored, err := intent.Pod()
		w.Must(err)
		maps.Copy(pod.Annotations, stored.Annotations)
		config.Annotations[v1beta1.AnnotationIntent] = intent.Hash()
		w.Must(w.Client.Update(w, config))
		w.Must(w.Client.Update(w, pod))
	}
	w.RestartManager()
}

func (w *world) anotherClusterGetsTheTurn() bool {
	return w.Reconciler.UpgradeTurn().Take(anotherCluster, w.Clock.Now())
}

func TestUpgradeOfKoperatorIsAnnouncedAndRestartsEachNodeOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.upgradedFromV080(v1beta1.RolloutAutomatic)
	preview, err := kafkacluster.PreviewOf(w, w.Client, w.Clock, w.Cluster("orders"))
	w.Must(err)
	for _, n := range preview.Nodes {
		if n.Restart != desired.UpgradeReason || len(n.Differences) != 1 || len(n.Others) > 0 {
			t.Errorf("diff shows %+v", n)
		}
	}
	if order := w.Roll(); !slices.Equal(order, allNodes) {
		t.Fatalf("restarted %v", order)
	}
	w.MustStop("")
	if file := w.File("orders-100"); file["socket.send.buffer.bytes"] != "-1" {
		t.Errorf("the file lacks the defaults: %v", file)
	}
	if !w.anotherClusterGetsTheTurn() {
		t.Error("the cluster keeps the turn")
	}
}

func TestUpgradeOfKoperatorRestartsOneClusterAtATime(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.upgradedFromV080(v1beta1.RolloutAutomatic)
	w.anotherClusterGetsTheTurn()
	w.MustStop("")
	if b := w.BlockedBy("restart of controller 1"); b.Reason != rollout.WaitOtherCluster {
		t.Errorf("it waits for %+v", b)
	}
	if message := w.Cluster("orders").Status.Summary.Message; !strings.Contains(message, "one cluster restarts at a time") {
		t.Errorf("kubectl get shows %q", message)
	}

	w.Reconciler.UpgradeTurn().Release(anotherCluster)
	w.MustStop("orders-1")
	if w.anotherClusterGetsTheTurn() {
		t.Error("another cluster restarts meanwhile")
	}
}

func TestUsersDoNotWaitForOtherClusters(t *testing.T) {
	t.Parallel()
	for want, act := range map[string]func(*world){
		"orders-101": func(w *world) { w.RequestRestart("orders-101") },
		"orders-1":   func(w *world) { w.Edit("orders", harness.ChangeBrokers) },
	} {
		w := newWorld(t)
		w.upgradedFromV080(v1beta1.RolloutAutomatic)
		w.anotherClusterGetsTheTurn()
		w.MustStop("")
		act(w)
		w.MustStop(want)
	}
}

func TestUpgradeOfKoperatorObeysThePolicy(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.upgradedFromV080(v1beta1.RolloutManual)
	w.MustStop("")
	if b := w.BlockedBy("restart of broker 100"); b.Reason != rollout.WaitManual || !w.anotherClusterGetsTheTurn() {
		t.Errorf("it waits for %+v, or has taken the turn", b)
	}

	// A lost Pod returns with today's script and defaults, but without the change that waits.
	w.Edit("orders", harness.ConfigOf(101, "num.partitions", "4"))
	w.Replace("orders-100")
	w.Replace("orders-101")
	w.Pass("orders")
	for _, name := range []string{"orders-100", "orders-101"} {
		pod, file := w.Pod(name), w.File(name)
		hasScript := strings.HasPrefix(desired.KafkaOf(pod).Command[2], "#!/bin/sh\n")
		if !hasScript || !desired.IsGuarded(pod) || file["offsets.retention.minutes"] != "525600" || file["num.partitions"] != "" {
			t.Errorf("%s runs %.40q with %v", name, desired.KafkaOf(pod).Command[2], file)
		}
	}
	for id, want := range map[int32]string{100: "", 101: "num.partitions", 102: desired.UpgradeReason} {
		if got := w.NodeStatus("orders", id).RestartReason; !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("node %d restarts for %q, want %q", id, got, want)
		}
	}
}

// The Pod has four threads as an override, and Kafka at most halves them.
func TestThreadsOfAnOutdatedPodChangeInSteps(t *testing.T) {
	t.Parallel()
	const threads = "num.recovery.threads.per.data.dir"
	w := newWorld(t)
	w.upgradedFromV080(v1beta1.RolloutManual)
	w.Edit("orders", harness.ConfigOf(101, threads, "1"))
	w.Pass("orders")
	if got := w.DynamicConfig(101)[threads]; got != "2" {
		t.Errorf("the first step is to %q", got)
	}
}
