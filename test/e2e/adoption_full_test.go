//go:build e2e && full

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// TestAdoptStrimzi adopts a static quorum with two volumes for each node. Two reverts that would delete records are refused, and
// the third succeeds. The second adoption is killed twice, and resumes.
func TestAdoptStrimzi(t *testing.T) {
	const bootstrap, ca = "my-cluster-kafka-bootstrap", "my-cluster-cluster-ca-cert"
	old := layOut(t, "strimzi", "4.3.1", "q1Sh-9_ISia_zwGINzRvyQ")
	old.runStrimziDouble()
	a := waitAdoptee(t, old, "my-cluster", 3, old.seed(bootstrap, 9091), old.trusting(ca, old.keyPair("my-cluster-cluster-operator-certs", "cluster-operator")))
	a.addSCRAMUser(t, "orders")
	a.startClient(t, "orders", old.seed(bootstrap, 9094), old.trusting(ca), old.scramLogin("orders"))
	a.startClient(t, "CN=payments", old.seed(bootstrap, 9093), old.trusting(ca, old.keyPair("payments", "user")))
	a.startClientOn(t, "orders-outside", old.externalSeed("my-cluster-kafka-outside-bootstrap"), old.trustingAs(ca, bootstrap), old.scramLogin("orders"))

	podSet := old.object("StrimziPodSet", "my-cluster-dual-role")
	a.kubectl(t, "delete", "strimzipodsets", podSet.GetName(), "--cascade=foreground")
	podSet.SetResourceVersion("")
	old.create(podSet)
	restart := a.verifyClients(t)
	a.waitOldCluster(t)

	a.followRefusal(t, "kubectl annotate kafkas.kafka.strimzi.io ")
	a.kubectl(t, "wait", "kafkas.kafka.strimzi.io/my-cluster", "--for=condition=ReconciliationPaused")

	logDowntime(t, a.adopt(t), restart)
	a.tryLosingReverts(t)
	a.revert(t)
	a.killAdoption(t, "an old Pod to stop", func(pod corev1.Pod) bool { return kafkaStatus(&pod) != nil && pod.DeletionTimestamp != nil })
	a.killAdoption(t, "a new Pod", func(pod corev1.Pod) bool { return pod.Labels[v1beta1.LabelCluster] != "" })
	a.adopt(t)
	a.finalize(t, 2, 2)
	a.replaceNodeZero(t, 1, 2)
}

// TestAdoptBitnami adopts a dynamic quorum, reverts that, and adopts it again.
func TestAdoptBitnami(t *testing.T) {
	// The chart's IDs are 22 random letters and digits, which is rarely the canonical form of a UUID.
	old := layOut(t, "bitnami", "4.0.0", "Zt4mK8wQx2LbN7cVr5HdJ3")
	login := plain.Auth{User: "inter_broker_user", Pass: string(old.secret("kafka-user-passwords", "inter-broker-password"))}
	a := waitAdoptee(t, old, "kafka", 3, old.seed("kafka-controller-headless", 9094), kgo.SASL(login.AsMechanism()))
	a.startClient(t, "orders", old.seed("kafka", 9092), old.trusting("kafka-tls"), old.scramLogin("orders"))
	a.startClientOn(t, "orders-outside", old.externalSeed("kafka-controller-1-external"), old.scramLogin("orders"))

	a.kubectl(t, "scale", "statefulset/kafka-controller", "--replicas=0")
	a.kubectl(t, "wait", "pods", "--all", "--for=delete", "--timeout="+patience.String())
	a.kubectl(t, "scale", "statefulset/kafka-controller", "--replicas=3")
	restart := a.verifyClients(t)
	a.waitOldCluster(t)

	logDowntime(t, a.adopt(t), restart)
	a.revert(t)
	a.adopt(t)
	a.finalize(t, 2, 0)
	a.replaceNodeZero(t, 1, 2)
}

// TestAdoptBitnamiDefaults keeps a client with PLAIN and no TLS working, also while Koperator enables the authorizer.
func TestAdoptBitnamiDefaults(t *testing.T) {
	old := layOut(t, "bitnami-defaults", "4.0.0", "Zt4mK8wQx2LbN7cVr5HdJ3")
	options := []kgo.Opt{old.seed("kafka", 9092), kgo.SASL(plain.Auth{User: "orders", Pass: old.Password}.AsMechanism())}
	a := waitAdoptee(t, old, "kafka", 3, options...)
	a.startClient(t, "orders", options...)

	a.adopt(t)
	a.waitAllReady(t, "kafkausers", &v1beta1.KafkaUserList{}, 2)
}

// tryLosingReverts expects two refusals, and applies the fix that each names.
func (a *adoptee) tryLosingReverts(t *testing.T) {
	t.Helper()
	before := a.podList(t)
	refusal := func(pattern string) string {
		messages, err := a.command(t.Context(), t, "--revert")
		found := regexp.MustCompile(pattern).FindString(messages)
		if err == nil || found == "" || strings.Contains(messages, "No controller's metadata log") {
			t.Fatalf("want a refusal that is based on Kafka's metadata and says %q, got %v", pattern, err)
		}
		return found
	}
	patchKafka := func(spec string) {
		a.kubectl(t, "patch", "kafkas.kafka.strimzi.io", a.name, "--type=merge", `--patch={"spec":`+spec+`}`)
	}
	a.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Config["log.retention.ms"] = "-1" })
	waitFor(t, time.Minute, "a dry run to notice the new retention", func(context.Context) (string, bool) {
		messages, err := a.command(t.Context(), t, "--revert", "--dry-run")
		return messages, err != nil
	})
	refusal("log.retention.ms from -1 to 604800000.*spec.kafka.config")
	patchKafka(`{"kafka":{"config":{"log.retention.ms":-1}}}`)

	watched, topic := &corev1.Namespace{}, a.old.object("KafkaTopic", "orders")
	watched.Name = a.namespace + "-topics"
	topic.SetNamespace(watched.Name)
	topic.SetResourceVersion("")
	topic.SetFinalizers([]string{"strimzi.io/topic-operator"})
	if err := errors.Join(kube.Create(t.Context(), watched), kube.Create(t.Context(), topic), kube.Delete(t.Context(), topic), kube.Delete(t.Context(), watched)); err != nil {
		t.Fatal(err)
	}
	patchKafka(`{"entityOperator":{"topicOperator":{"watchedNamespace":"` + watched.Name + `"}}}`)
	if _, err := run(t.Context(), "sh", "-c", refusal("kubectl patch kafkatopics.kafka.strimzi.io orders -n "+watched.Name+" .*")); err != nil {
		t.Fatal(err)
	}
	if !maps.EqualFunc(before, a.podList(t), func(was, is *corev1.Pod) bool { return was.UID == is.UID && is.DeletionTimestamp == nil }) {
		t.Fatal("a refused revert has stopped a Pod")
	}
}

// TestAdoptBanzaicloud adopts Kafka 3.9 from the older Koperator, whose KafkaCluster owns the PVCs and whose Pods run as root. Its revert
// goes back from Kafka 4 to 3.9.
func TestAdoptBanzaicloud(t *testing.T) {
	const bootstrap, ca = "kafka-headless", "kafka-server-certificate"
	old := layOut(t, "banzaicloud", "3.9.1", "n3Vb0c7QTe-1kXo9_dLw2A")
	a := waitAdoptee(t, old, "kafka", 1, old.seed(bootstrap, 29092), old.trusting(ca, old.keyPair("kafka-controller", "tls")))
	a.addSCRAMUser(t, "orders")
	a.startClient(t, "orders", old.seed(bootstrap, 29094), old.trusting(ca), old.scramLogin("orders"))
	a.startClient(t, "CN=payments", old.seed(bootstrap, 29092), old.trusting(ca, old.keyPair("payments", "tls")))

	a.followRefusal(t, "kubectl scale deployment ")
	a.kubectl(t, "wait", "pods", "--selector=app.kubernetes.io/name=kafka-operator", "--for=delete", "--timeout="+patience.String())
	a.followRefusal(t, "kubectl patch pvc ")

	a.adopt(t)
	a.revert(t)
	a.adopt(t)
	a.finalize(t, 1, 2)
	a.replaceNodeZero(t)
}

// logDowntime asserts nothing: on few cores, both times depend mostly on what else the machine does.
func logDowntime(t *testing.T, adoption, restart time.Duration) {
	t.Helper()
	logSpeed(t, "that is %.2f times the %s of a plain stop and start (target: 1.5)", adoption.Seconds()/restart.Seconds(), seconds(restart))
}

// adoptee is a cluster on its way from another project's layout to a KafkaCluster.
type adoptee struct {
	*testCluster
	old         *oldLayout
	oldAdmin    *kgo.Client
	oldBrokers  int
	oldFeatures map[string]int16
	clients     []*oldClient
}

func waitAdoptee(t *testing.T, old *oldLayout, name string, brokers int, admin ...kgo.Opt) *adoptee {
	t.Helper()
	a := &adoptee{testCluster: &testCluster{name: name, namespace: old.Namespace}, old: old, oldAdmin: dialEagerly(t, admin), oldBrokers: brokers}
	a.waitOldCluster(t)
	a.oldFeatures = finalizedLevels(t, a.oldAdmin)
	return a
}

func (a *adoptee) waitOldCluster(t *testing.T) {
	t.Helper()
	waitFor(t, patienceOfStart, "the old cluster", func(ctx context.Context) (string, bool) {
		brokers, err := kadm.NewClient(a.oldAdmin).ListBrokers(ctx)
		return fmt.Sprintf("%d brokers (%v)", len(brokers), err), len(brokers) == a.oldBrokers
	})
	for _, c := range a.clients {
		waitInSync(t, a.oldAdmin, c.name)
	}
	waitFor(t, patience, "the old Pods to be ready", func(context.Context) (string, bool) {
		return "one is not", !a.hasPod(t, func(pod corev1.Pod) bool { return kafkaStatus(&pod) != nil && !podIsReady(&pod) })
	})
}

func (a *adoptee) kubectl(t *testing.T, args ...string) {
	t.Helper()
	mustKubectl(t, append(args, "--namespace="+a.namespace)...)
}

// command runs kubectl koperator adopt, and returns its messages. Without flags, it adopts.
func (a *adoptee) command(ctx context.Context, t *testing.T, flags ...string) (string, error) {
	if len(flags) == 0 {
		page := manualPage{dir: t.TempDir()}
		page.write(t, "patch.yaml", strings.Replace(fileText(t, settings.root, layoutDir, "patch.yaml"), "SMALL_JVM", smallJVM(t), 1))
		flags = []string{"--kafka-version", settings.version, "--image", settings.image, "--patch", filepath.Join(page.dir, "patch.yaml")}
	}
	cmd := exec.CommandContext(ctx, filepath.Join(settings.root, "bin", "kubectl-koperator"),
		append([]string{"adopt", a.name, "--namespace", a.namespace, "--yes"}, flags...)...)
	var manifests, messages strings.Builder
	cmd.Stdout, cmd.Stderr = &manifests, io.MultiWriter(&messages, t.Output())
	err := cmd.Run()
	for _, secret := range []string{a.old.Password, oldStorePassword, "PRIVATE KEY"} {
		if strings.Contains(manifests.String()+messages.String(), secret) {
			t.Errorf("the command printed the secret %q", secret)
		}
	}
	return messages.String(), err
}

func (a *adoptee) mustCommand(t *testing.T, flags ...string) {
	t.Helper()
	if _, err := a.command(t.Context(), t, flags...); err != nil {
		t.Fatalf("adopt %s: %v", flags, err)
	}
}

func (a *adoptee) hasPod(t *testing.T, is func(corev1.Pod) bool) bool {
	t.Helper()
	pods := &corev1.PodList{}
	if err := kube.List(t.Context(), pods, a.inNamespace()); err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(pods.Items, is)
}

// followRefusal expects a refusal, and runs the fix that it prints.
func (a *adoptee) followRefusal(t *testing.T, prefix string) {
	t.Helper()
	messages, err := a.command(t.Context(), t)
	fix := regexp.MustCompile(prefix + ".*").FindString(messages)
	if err == nil || fix == "" {
		t.Fatalf("want a refusal that suggests %q, got %v", prefix, err)
	}
	if _, err := a.get(t.Context()); err == nil || a.hasPod(t, func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil }) {
		t.Fatal("a refused adoption has created the KafkaCluster or stopped a Pod")
	}
	if _, err := run(t.Context(), "sh", "-c", fix); err != nil {
		t.Fatal(err)
	}
}

// killAdoption runs the command, and kills it as soon as a Pod matches.
func (a *adoptee) killAdoption(t *testing.T, what string, is func(corev1.Pod) bool) {
	t.Helper()
	ctx, kill := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		_, err := a.command(ctx, t)
		ended <- err
	}()
	defer func() { kill(); t.Logf("the command ended with: %v", <-ended) }()
	waitFor(t, patience, what, func(context.Context) (string, bool) {
		if len(ended) > 0 {
			t.Fatal("the command ended before it could be killed")
		}
		return "none", a.hasPod(t, is)
	})
}

// adopt returns for how long producers were stopped.
func (a *adoptee) adopt(t *testing.T) time.Duration {
	t.Helper()
	a.mustCommand(t)
	stop := a.verifyClients(t)
	logSpeed(t, "the adoption stopped producers for %s", seconds(stop))
	if a.old.Defaults {
		a.kubectl(t, "wait", "kafkaclusters.kafka.koperator.dev/"+a.name, "--timeout="+patienceOfStart.String(),
			`--for=jsonpath={.status.conditions[?(@.type=="AuthorizationEnforced")].reason}=EverybodyAllowed`)
		defer a.verifyClients(t)
	}
	a.waitReady(t, patience)
	for _, c := range a.clients {
		c.reachesOldAddresses(t)
	}
	if features := finalizedLevels(t, a.admin(t)); !maps.Equal(features, a.oldFeatures) {
		t.Errorf("the way back is closed: the feature levels are %v, and were %v", features, a.oldFeatures)
	}
	return stop
}

func (a *adoptee) revert(t *testing.T) {
	t.Helper()
	a.mustCommand(t, "--revert")
	a.waitOldCluster(t)
	if pods := a.podList(t); len(pods) > 0 {
		t.Fatalf("Koperator still runs the nodes %v", sorted(pods))
	}
	logSpeed(t, "the revert stopped producers for %s", seconds(a.verifyClients(t)))
}

// verifyClients returns the longest time that a record has waited since the last call.
func (a *adoptee) verifyClients(t *testing.T) (stop time.Duration) {
	t.Helper()
	for _, c := range a.clients {
		stop = max(stop, c.catchUp(t))
		c.verify(t, a.old)
	}
	return stop
}

func (a *adoptee) admin(t *testing.T) *kgo.Client {
	t.Helper()
	seeds := a.seeds(t)
	for i, seed := range seeds {
		seeds[i] = strings.TrimSuffix(seed, fmt.Sprint(clientPort)) + fmt.Sprint(replicationPort)
	}
	return a.dialAt(t, seeds)
}

func finalizedLevels(t *testing.T, cl *kgo.Client) map[string]int16 {
	t.Helper()
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName, request.ClientSoftwareVersion = "koperator-e2e", "1"
	levels := map[string]int16{}
	for _, feature := range ask[*kmsg.ApiVersionsResponse](t, cl, request).FinalizedFeatures {
		if feature.MaxVersionLevel > 0 {
			levels[feature.Name] = feature.MaxVersionLevel
		}
	}
	return levels
}

// finalize closes the way back, and deletes the old resources. The cluster and its KafkaUsers and KafkaTopics must not need them.
func (a *adoptee) finalize(t *testing.T, users, topics int) {
	t.Helper()
	claims, before := a.claims(t), a.lives(t)
	a.mustCommand(t, "--finalize")
	a.old.uninstall()
	waitFor(t, patienceOfStart, "every node to restart", func(ctx context.Context) (string, bool) {
		now := a.lives(t)
		maps.DeleteFunc(before, func(id int32, was life) bool { return now[id].pod != was.pod })
		seen, ready := a.isReady(ctx)
		return seen, ready && len(before) == 0
	})
	admin := a.admin(t)
	if a.oldFeatures["metadata.version"] >= kafka.MetadataVersionOf("4.0") {
		a.skipMetadataVersionDelay(t, admin)
	}
	waitFor(t, patience, "the feature levels to rise", func(context.Context) (string, bool) {
		levels := finalizedLevels(t, admin)
		return fmt.Sprint(levels), levels["kraft.version"] == 1 && levels["metadata.version"] > a.oldFeatures["metadata.version"]
	})
	logSpeed(t, "finalizing stopped producers for %s", seconds(a.verifyClients(t)))
	if now := a.claims(t); !maps.Equal(now, claims) {
		t.Errorf("the PVCs are %v, and were %v", now, claims)
	}
	a.waitAllReady(t, "kafkausers", &v1beta1.KafkaUserList{}, users)
	a.waitAllReady(t, "kafkatopics", &v1beta1.KafkaTopicList{}, topics)
}

// skipMetadataVersionDelay checks that the upgrade of Kafka can still be taken back, and then gives that up.
func (a *adoptee) skipMetadataVersionDelay(t *testing.T, admin *kgo.Client) {
	t.Helper()
	waitFor(t, patience, "the status to say when metadata.version rises", func(context.Context) (string, bool) {
		at := a.mustGet(t).Status.MetadataVersionRisesAt
		return fmt.Sprint(at), at != nil
	})
	if level, old := metadataVersion(t, admin), a.oldFeatures["metadata.version"]; level != old {
		t.Errorf("metadata.version has risen from %d to %d during the delay", old, level)
	}
	a.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.MetadataVersionDelay = &metav1.Duration{} })
}

func (a *adoptee) waitAllReady(t *testing.T, resource string, list client.ObjectList, want int) {
	t.Helper()
	if err := kube.List(t.Context(), list, a.inNamespace()); err != nil || len(namesOf(list)) != want {
		t.Errorf("want %d %s, got %v (%v)", want, resource, namesOf(list), err)
	} else if want > 0 {
		a.kubectl(t, "wait", resource+".kafka.koperator.dev", "--all", "--for=condition=Ready", "--timeout="+patience.String())
	}
}

// replaceNodeZero adds a broker and a controller, and then removes the adopted controller 0. They join its zone, because a removal
// that loses a rack is refused.
func (a *adoptee) replaceNodeZero(t *testing.T, otherVoters ...int32) {
	t.Helper()
	const controller, broker = 10, 110
	a.exposeBroker(t, broker)
	zone := zoneOf(t, a.podList(t)[0])
	a.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		for _, group := range newCluster(a.name, a.namespace, []int32{controller}, []int32{broker}).Spec.NodeGroups {
			group.Name = "new-" + group.Name
			group.PodTemplate = inZone(zone)
			spec.NodeGroups = append(spec.NodeGroups, group)
		}
	})
	a.waitReady(t, patienceOfStart)
	a.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		for i := range spec.NodeGroups {
			spec.NodeGroups[i].IDs = slices.DeleteFunc(spec.NodeGroups[i].IDs, func(id int32) bool { return id == 0 })
		}
		spec.NodeGroups = slices.DeleteFunc(spec.NodeGroups, func(g v1beta1.NodeGroup) bool { return len(g.IDs) == 0 })
		spec.Nodes = slices.DeleteFunc(spec.Nodes, func(n v1beta1.Node) bool { return n.ID == 0 })
	})
	a.waitReady(t, patienceOfStart)

	admin, voters := a.admin(t), map[int32]bool{}
	for _, voter := range describeQuorum(t, admin).CurrentVoters {
		voters[voter.ReplicaID] = true
	}
	if want := slices.Concat(otherVoters, []int32{controller}); !slices.Equal(sorted(voters), want) || a.podList(t)[0] != nil {
		t.Errorf("the voters are %v, want %v; nodes with a Pod: %v", sorted(voters), want, sorted(a.podList(t)))
	}
	for _, c := range a.clients {
		topic := c.name + "-new"
		createTopic(t, admin, topic, slices.Concat([]int32{broker}, otherVoters))
		waitNoError(t, c.name+" to produce to the new broker", func(ctx context.Context) error {
			return c.producer.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
		})
	}
	a.verifyClients(t)
}
