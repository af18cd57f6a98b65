//go:build e2e && full

package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
)

// tieredManifest takes the root directory from the Secret, because this backend would not notice a wrong password.
const tieredManifest = `
plugins:
- {name: aiven, image: "localhost/tiered-storage:test"}
tieredStorage:
  plugin: aiven
  className: io.aiven.kafka.tieredstorage.RemoteStorageManager
  config:
    chunk.size: 262144
    storage.backend.class: io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage
  secretName: store
  secretConfig: {storage.root: root, storage.aws.secret.access.key: password}
`

const (
	// tieredVersion is what the manual recommends for a plugin before 1.2. Maven Central has only 1.0.0.
	tieredVersion = "4.3.2"
	tieredTopic   = "history"
	tieredRecords = 2000
	// tieredTail is more than the active segment, and a tenth of the topic.
	tieredTail = 2 << 20
)

func tieredValue(offset int64) []byte { return bytes.Repeat(fmt.Appendf(nil, "%09d,", offset), 1000) }

type tiered struct {
	*testCluster
	spec            *v1beta1.KafkaClusterSpec
	topic           *v1beta1.KafkaTopic
	store, password string
}

// TestTieredStorage runs Aiven's plugin from an image without a shell, with a shared directory as the remote storage.
func TestTieredStorage(t *testing.T) {
	needLocalCluster(t)
	needMachines(t)
	c := startTiered(t)
	for _, s := range []story{
		{"SegmentsAreOffloaded", c.offload},
		{"MetricsAreExported", c.exportMetrics},
		{"ConsumersReadInTheirZone", c.readInZone},
		{"NewBrokerCopiesOnlyTheTail", c.replaceBroker},
		{"TopicIsBackedUpAndRestored", c.backUpAndRestore},
		{"CredentialsStayInSecrets", c.searchPassword},
		{"MistakesStopAtTheFirstBroker", c.makeMistakes},
		{"SwitchingOffWaitsForTopics", c.switchOff},
	} {
		if !t.Run(s.name, s.tell) {
			return
		}
	}
}

func startTiered(t *testing.T) *tiered {
	c := &tiered{store: t.TempDir(), password: rand.Text()}
	kc := newCluster("tiered", newNamespace(t), []int32{0}, []int32{100, 101})
	kc.Spec.Version = tieredVersion
	kc.Spec.Image = "localhost/kafka:" + tieredVersion
	succeed(t, yaml.UnmarshalStrict([]byte(tieredManifest), &kc.Spec))
	kc.Spec.Plugins = append(kc.Spec.Plugins, v1beta1.Plugin{Name: "library", Image: kc.Spec.Plugins[0].Image, Path: "/plugins/bucket4j*.jar"})
	kc.Spec.Config = v1beta1.Config{
		// Every node loads this class at startup, and never uses it. Only the plugin "library" has it.
		"sasl.login.class": "io.github.bucket4j.Bucket",

		"remote.log.manager.task.interval.ms": "2000", "log.retention.check.interval.ms": "2000",
		"rlmm.config.remote.log.metadata.topic.num.partitions": "3",
	}
	kc.Spec.JVM.Heap = new(resource.MustParse("192Mi"))
	kc.Spec.Metrics = &v1beta1.Metrics{}
	kc.Spec.NodeGroups[1].PodTemplate = &runtime.RawExtension{Raw: []byte(`{"spec": {
		"containers": [{"name": "kafka", "env": [{"name": "CLASSPATH", "value": "/mine/*"}], "volumeMounts": [{"name": "store", "mountPath": "/store"}]}],
		"volumes": [{"name": "store", "persistentVolumeClaim": {"claimName": "store"}}]}}`)}
	named := metav1.ObjectMeta{Name: "store", Namespace: kc.Namespace}
	shareDirectory(t, c.store, named)
	succeed(t, kube.Create(t.Context(), &corev1.Secret{ObjectMeta: named, StringData: map[string]string{"root": "/store\n", "password": c.password}}))
	c.spec, c.testCluster = &kc.Spec, start(t, kc)
	return c
}

// shareDirectory creates a PVC for a directory of this machine, which all nodes of the local cluster see.
func shareDirectory(t *testing.T, dir string, claim metav1.ObjectMeta) {
	succeed(t, os.Chmod(dir, 0o777))
	size, modes := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: claim.Namespace}, Spec: corev1.PersistentVolumeSpec{
		Capacity: size, AccessModes: modes, PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: dir}},
	}}
	succeed(t, kube.Create(t.Context(), pv))
	t.Cleanup(func() { succeed(t, kube.Delete(context.Background(), pv)) })
	succeed(t, kube.Create(t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: claim, Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size}, StorageClassName: new(""), VolumeName: pv.Name,
	}}))
}

func (c *tiered) remoteSegments(t *testing.T) int {
	segments, err := filepath.Glob(c.store + "/" + tieredTopic + "-*/0/*.log")
	succeed(t, err)
	return len(segments)
}

func (c *tiered) localBytes(t *testing.T, cl *kgo.Client, id int32) (size int64) {
	logDirs(t, cl, id).EachPartition(func(p kadm.DescribedLogDirPartition) {
		if p.Topic == tieredTopic {
			size += p.Size
		}
	})
	return size
}

func (c *tiered) offload(t *testing.T) {
	c.topic = c.createTopic(t, tieredTopic, v1beta1.KafkaTopicSpec{Partitions: 1, Config: v1beta1.Config{
		"remote.storage.enable": "true", "segment.bytes": "1048576", "local.retention.bytes": "524288",
	}})
	cl := c.dial(t, kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(200_000))
	var records []*kgo.Record
	for offset := range int64(tieredRecords) {
		records = append(records, &kgo.Record{Topic: tieredTopic, Value: tieredValue(offset)})
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	succeed(t, cl.ProduceSync(ctx, records...).FirstErr())
	waitFor(t, patience, "segments to be only remote", func(context.Context) (string, bool) {
		local, remote := max(c.localBytes(t, cl, 100), c.localBytes(t, cl, 101)), c.remoteSegments(t)
		return fmt.Sprintf("%d local bytes, %d remote segments", local, remote), local < tieredTail && remote >= 19
	})
	c.readAll(t)
}

// backUpAndRestore copies records that only the remote tier has, and restores them into a cluster without one.
func (c *tiered) backUpAndRestore(t *testing.T) {
	s3 := startS3(t)
	s3.admit(t, c.namespace, s3.secretKey)
	backup := c.backUp(t, 1, s3.destination("tiered"))
	waitBackup(t, backup, v1beta1.ConditionReady, "")
	requireUsable(t, backup)
	local := start(t, oneNode("local", c.namespace, 0))
	local.restore(t, "--backup="+backup.Name)
	(&tiered{testCluster: local}).readAll(t)
	mustKubectl(t, "delete", "--namespace="+c.namespace, "kafkabackup/"+backup.Name, "kafkacluster/"+local.name)
}

func (c *tiered) readAll(t *testing.T, options ...kgo.Opt) {
	t.Helper()
	cl := c.dial(t, append(options, kgo.ConsumeTopics(tieredTopic))...)
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	for next := int64(0); next < tieredRecords; {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil { // such as a broker that is still loading the segments' metadata
			t.Logf("at offset %d: %v", next, err)
			succeed(t, ctx.Err())
		}
		for _, r := range fetches.Records() {
			if r.Offset != next || !bytes.Equal(r.Value, tieredValue(next)) {
				t.Fatalf("got %.10q at offset %d, want record %d", r.Value, r.Offset, next)
			}
			next++
		}
	}
}

// exportMetrics looks for the tiered storage metrics that the rules and dashboards use.
func (c *tiered) exportMetrics(t *testing.T) {
	used := map[string]bool{}
	for _, file := range []string{"prometheus/rules.yaml", "grafana/cluster.json", "grafana/broker.json", "grafana/topic.json"} {
		text, err := os.ReadFile(filepath.Join(settings.root, "config", file))
		succeed(t, err)
		for _, metric := range regexp.MustCompile(`kafka_\w*remote_?(copy|fetch|delete|log)\w*`).FindAllString(string(text), -1) {
			used[metric] = true
		}
	}
	if t.Logf("looking for %v", sorted(used)); len(used) == 0 {
		t.Fatal("no rule or panel is about tiered storage")
	}
	exported := c.scrape(t, 100) + c.scrape(t, 101)
	for metric := range used {
		if !regexp.MustCompile(`(?m)^` + metric + `[ {]`).MatchString(exported) {
			t.Errorf("no broker exports %s", metric)
		}
	}
}

func (c *testCluster) scrape(t *testing.T, id int32) string {
	secret := &corev1.Secret{}
	succeed(t, kube.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: jmxexporter.SecretName(c.name)}, secret))
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: secret.Name}
	config.RootCAs.AppendCertsFromPEM(secret.Data["ca.crt"])
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+podAddress(c.pod(t, id), jmxexporter.Port)+"/metrics", nil)
	succeed(t, err)
	request.SetBasicAuth(string(secret.Data["username"]), string(secret.Data["password"]))
	answer, err := (&http.Client{Timeout: patience, Transport: &http.Transport{TLSClientConfig: config}}).Do(request)
	succeed(t, err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	succeed(t, err)
	return string(text)
}

// lastSource is the broker that a consumer has last got records from.
type lastSource struct{ atomic.Int32 }

func (s *lastSource) OnFetchBatchRead(broker kgo.BrokerMetadata, _ string, _ int32, _ kgo.FetchBatchMetrics) {
	s.Store(broker.NodeID)
}

// readInZone tries both replicas, of which only one leads.
func (c *tiered) readInZone(t *testing.T) {
	for _, id := range []int32{100, 101} {
		source, rack := &lastSource{}, brokerStatus(c.mustGet(t), id).Rack
		if c.readAll(t, kgo.Rack(rack), kgo.WithHooks(source)); source.Load() != id {
			t.Errorf("a consumer in %s has read from broker %d, want %d", rack, source.Load(), id)
		}
	}
}

func (c *tiered) replaceBroker(t *testing.T) {
	// From now on, a broker keeps all that it copies.
	modify(t, c.topic, func() { delete(c.topic.Spec.Config, "local.retention.bytes") })
	waitTopic(t, c.topic, patience)
	before := c.lives(t)
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.NodeGroups[1].IDs = []int32{101, 102} })
	c.waitReady(t, patienceOfStart)
	c.requireGone(t, 100)
	c.requireSameLives(t, before, 100)
	copied := c.localBytes(t, c.dial(t), 102)
	if t.Logf("broker 102 has copied %d of %d bytes", copied, tieredRecords*len(tieredValue(0))); copied == 0 || copied >= tieredTail {
		t.Error("that is not the local tail")
	}
	c.readAll(t, kgo.Rack(brokerStatus(c.mustGet(t), 102).Rack))
}

func (c *tiered) searchPassword(t *testing.T) {
	places := c.objects(t)
	for _, namespace := range []string{c.namespace, managerNamespace} {
		for _, pod := range strings.Fields(mustKubectl(t, "get", "pods", "--namespace="+namespace, "--output=name")) {
			places["the log of "+pod] = []byte(mustKubectl(t, "logs", pod, "--namespace="+namespace, "--all-containers"))
		}
	}
	configs, err := kadm.NewClient(c.dial(t)).DescribeBrokerConfigs(t.Context(), 102)
	succeed(t, err)
	for _, config := range configs[0].Configs {
		places["the property "+config.Key] = []byte(config.MaybeValue())
	}
	for place, content := range places {
		for _, trace := range tracesOf("password", []byte(c.password)) {
			if bytes.Contains(content, []byte(trace)) {
				t.Errorf("%s contains the password", place)
			}
		}
	}
}

func (c *tiered) makeMistakes(t *testing.T) {
	type spec = v1beta1.KafkaClusterSpec
	correct := func(s *spec) { s.Plugins, s.TieredStorage = c.spec.DeepCopy().Plugins, c.spec.TieredStorage.DeepCopy() }
	before := c.lives(t)
	for _, mistake := range []struct {
		named string
		make  func(*spec)
	}{
		{"there is no Secret missing", func(s *spec) { s.TieredStorage.SecretName = "missing" }},
		{"localhost/missing:1", func(s *spec) {
			s.Plugins[0].Image, s.Plugins[0].ImagePullPolicy = "localhost/missing:1", corev1.PullNever
		}},
		{"plugin aiven could not be installed: koperator: the image has no jar at /missing", func(s *spec) { s.Plugins[0].Path = "/missing" }},
		{"has the class example.Missing", func(s *spec) { s.TieredStorage.ClassName = "example.Missing" }},
		{"example.Backend", func(s *spec) { s.TieredStorage.Config["storage.backend.class"] = "example.Backend" }},
	} {
		c.change(t, func(s *spec) { correct(s); mistake.make(s) })
		if _, class, isElsewhere := strings.Cut(mistake.named, "example."); isElsewhere { // another plugin or backend would not find the records
			c.acceptLocation(t, "example."+class)
		}
		status := c.waitBroker(t, 101, patience, "reported with "+mistake.named, func(n v1beta1.NodeStatus) bool {
			return strings.Contains(healthOf(n).Message, mistake.named)
		})
		t.Log(healthOf(status).Message)
	}
	c.readAll(t)
	c.change(t, correct)
	c.waitReady(t, patienceOfStart)
	c.requireSameLives(t, before, 101)
}

// acceptLocation checks that the remote records stay readable while a new location waits, and runs the command that accepts it.
func (c *tiered) acceptLocation(t *testing.T, value string) {
	var message string
	waitFor(t, patience, "the request for consent", func(context.Context) (string, bool) {
		message = conditionOf(c.mustGet(t), v1beta1.ConditionSpecAccepted).Message
		return message, strings.Contains(message, `not "`+value+`"`) && strings.Contains(message, tieredTopic)
	})
	c.readAll(t)
	manualPage{file: "a status message", dir: t.TempDir()}.run(t, message[strings.LastIndex(message, "kubectl annotate"):])
}

func (c *tiered) switchOff(t *testing.T) {
	before := c.lives(t)
	c.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Plugins, spec.TieredStorage = spec.Plugins[1:], nil })
	isRefused := func(context.Context) (string, bool) {
		message := conditionOf(c.mustGet(t), v1beta1.ConditionSpecAccepted).Message
		return message, strings.Contains(message, "topics use it ("+tieredTopic+")")
	}
	waitFor(t, patience, "the refusal", isRefused)
	modify(t, c.topic, func() { delete(c.topic.Spec.Config, "remote.storage.enable") })
	waitTopicReason(t, c.topic, "RefusedByKafka", patience)
	if message := meta.FindStatusCondition(c.topic.Status.Conditions, v1beta1.ConditionReady).Message; !strings.Contains(message, "confirm it with") {
		t.Errorf("the topic says: %s", message)
	}
	holds(t, 20*time.Second, "the refusal", isRefused)
	c.readAll(t)
	c.requireSameLives(t, before)

	modify(t, c.topic, func() {
		c.topic.Spec.Config["remote.storage.enable"], c.topic.Spec.Config["remote.log.delete.on.disable"] = "false", "true"
	})
	c.waitReady(t, patienceOfStart)
	if enabled, left := brokerConfig(t, c.dial(t), 102, "remote.log.storage.system.enable"), c.remoteSegments(t); enabled != "false" || left > 0 {
		t.Errorf("remote.log.storage.system.enable is %s, and %d remote segments are left", enabled, left)
	}
}
