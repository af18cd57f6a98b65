//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestConnectAndStreams runs both samples on the older image, which has their jars.
func TestConnectAndStreams(t *testing.T) {
	needLocalCluster(t)
	kc := newPair(t)
	if err := yaml.UnmarshalStrict([]byte("loggers: {kafka.authorizer.logger: DEBUG}"), &kc.Spec.Logging); err != nil {
		t.Fatal(err)
	}
	c := start(t, kc)
	c.pace = 100 * time.Millisecond
	for _, topic := range []string{"exports", "imports", "streams-plaintext-input", "streams-wordcount-output"} {
		spreadTopic(t, c.dial(t), topic, 2, 2)
	}
	// A worker verifies only the topics that exist already, as on its second start.
	c.createTopic(t, "connect.configs", v1beta1.KafkaTopicSpec{Partitions: 1, Config: v1beta1.Config{"cleanup.policy": "compact"}})
	egress := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "applications", Namespace: c.namespace}}
	egress.Spec.PodSelector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: "app", Operator: metav1.LabelSelectorOpExists}}
	egress.Spec.Egress = []networkingv1.NetworkPolicyEgressRule{{}}

	user, config, workers, policy := &v1beta1.KafkaUser{}, &corev1.ConfigMap{}, &appsv1.Deployment{}, &networkingv1.NetworkPolicy{}
	decodeSample(t, "connect.yaml", c.namespace, user, config, workers, policy)
	config.Data["worker.properties"] = regexp.MustCompile(`[0-9.]+\.jar`).ReplaceAllString(config.Data["worker.properties"], settings.oldVersion+".jar") +
		"offset.storage.partitions=2\nplugin.discovery=service_load\n"
	workers.Spec.Replicas = new(int32(1)) // the connectors share a file
	worker := &workers.Spec.Template.Spec.Containers[0]
	worker.Image = settings.oldImage
	worker.Env = append(worker.Env, corev1.EnvVar{Name: "KAFKA_JVM_PERFORMANCE_OPTS", Value: strings.Join(smallNode().JVM.Options, " ")})
	createAll(t, egress, user, config, workers, policy)

	t.Run("Streams", func(t *testing.T) { c.countWords(t, workers.Spec.Template.Spec.DeepCopy()) })
	t.Run("Connect", func(t *testing.T) {
		mustKubectl(t, "rollout", "status", "-n", c.namespace, "deployment/connect", "--timeout=3m")
		c.putConnector(t, "out", `{"connector.class": "FileStreamSink", "topics": "exports", "file": "/tmp/records"}`)
		c.putConnector(t, "in", `{"connector.class": "FileStreamSource", "topic": "imports", "file": "/tmp/records"}`)
		written, copied := c.startTraffic(t, "exports"), readAlong(t.Context(), c.dial(t, kgo.ConsumeTopics("imports")))
		c.requireMinimalACLs(t, user)
		before := c.lives(t)
		c.change(t, func(spec *v1beta1.KafkaClusterSpec) {
			spec.NodeGroups[1].Config = v1beta1.Config{"queued.max.requests": "400"}
		})
		c.waitReady(t, patience)
		if after := c.lives(t); after[100] == before[100] || after[101] == before[101] {
			t.Error("a broker did not restart")
		}
		written.waitForMore(t, patience, "after the rolling restart")
		written.end(t, c)
		waitFor(t, patience, "every record to be copied", func(context.Context) (string, bool) {
			missing := copied.missing(written)
			return fmt.Sprintf("%d are missing", missing), missing == 0
		})
	})
}

// countWords runs Kafka's WordCountDemo in a Pod like a Connect worker's.
func (c *testCluster) countWords(t *testing.T, spec *corev1.PodSpec) {
	user := &v1beta1.KafkaUser{}
	decodeSample(t, "streams.yaml", c.namespace, user)
	spec.Volumes[1].Secret.SecretName, spec.Containers[0].ReadinessProbe = "wordcount-kafka", nil
	spec.Containers[0].Command[2] = `cat /connect/user/client.properties - > /tmp/streams.properties <<'EOF'
processing.guarantee=exactly_once_v2
commit.interval.ms=1000
repartition.purge.interval.ms=1000
dsl.store.suppliers.class=org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers
EOF
exec /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.streams.examples.wordcount.WordCountDemo /tmp/streams.properties`
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "wordcount", Namespace: c.namespace, Labels: map[string]string{"app": "wordcount"}}, Spec: *spec}
	createAll(t, user, pod)
	cl := c.dial(t, kgo.ConsumeTopics("streams-wordcount-output"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "streams-plaintext-input", Value: []byte("kafka streams kafka")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	counts := map[string]byte{}
	waitFor(t, patience, "the word counts", func(ctx context.Context) (string, bool) {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { counts[string(r.Key)] = r.Value[len(r.Value)-1] })
		return fmt.Sprint(counts), counts["kafka"] == 2 && counts["streams"] == 1
	})
	c.requireMinimalACLs(t, user)
	mustKubectl(t, "delete", "pod", "-n", c.namespace, pod.Name, "--wait=false")
}

// requireMinimalACLs checks in the authorizer's log that a user makes use of each of its ACLs, and is denied nothing.
func (c *testCluster) requireMinimalACLs(t *testing.T, user *v1beta1.KafkaUser) {
	t.Helper()
	principal := "User:" + user.Namespace + "." + user.Name
	filter := kadm.NewACLs().AnyResource().ResourcePatternType(kadm.ACLPatternAny).Allow(principal).AllowHosts().Operations(kadm.OpAny)
	found, err := kadm.NewClient(c.dial(t)).DescribeACLs(t.Context(), filter)
	if err != nil || len(found) != 1 || len(found[0].Described) == 0 {
		t.Fatalf("describing ACLs: %+v, %v", found, err)
	}
	unused := map[string]bool{}
	for _, acl := range found[0].Described {
		kind, name := strings.ReplaceAll(acl.Type.String(), "_", ""), regexp.QuoteMeta(acl.Name)
		if acl.Pattern == kadm.ACLPatternLiteral {
			name += " "
		}
		unused[fmt.Sprintf("%s from host = \\S+ on resource = (?i:%s):LITERAL:%s", acl.Operation, kind, name)] = true
	}
	subject := regexp.QuoteMeta(principal) + " is "
	waitFor(t, patience, user.Name+" to use each ACL", func(context.Context) (string, bool) {
		time.Sleep(3 * time.Second) // the logs are large
		log := mustKubectl(t, "logs", "-n", c.namespace, "-l", v1beta1.LabelNodeID, "--tail=-1")
		if denied := regexp.MustCompile(subject + "Denied.*").FindString(log); denied != "" {
			t.Error(denied)
			return "", true
		}
		for acl := range unused {
			if regexp.MustCompile(subject + "Allowed operation = " + acl).MatchString(log) {
				delete(unused, acl)
			}
		}
		return fmt.Sprint(sorted(unused)), len(unused) == 0
	})
}

func (c *testCluster) putConnector(t *testing.T, name, config string) {
	t.Helper()
	host := mustKubectl(t, "get", "pods", "-n", c.namespace, "-l", "app=connect", "-o", "jsonpath={.items[0].status.podIP}")
	direct := &http.Client{Transport: &http.Transport{}}
	waitFor(t, patience, "the connector "+name, func(ctx context.Context) (string, bool) {
		request, err := http.NewRequestWithContext(ctx, http.MethodPut, "http://"+host+":8083/connectors/"+name+"/config", strings.NewReader(config))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", "application/json")
		response, err := direct.Do(request)
		if err != nil {
			return err.Error(), false
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return string(body), response.StatusCode < http.StatusMultipleChoices
	})
}

func decodeSample(t *testing.T, file, namespace string, objects ...client.Object) {
	t.Helper()
	manifests := regexp.MustCompile(`(?m)^---\n`).Split(fileText(t, settings.root, "config/samples", file), -1) // a block scalar keeps its last line break
	if len(manifests) != len(objects) {
		t.Fatalf("%s has %d manifests, want %d", file, len(manifests), len(objects))
	}
	for i, object := range objects {
		if err := yaml.UnmarshalStrict([]byte(manifests[i]), object); err != nil {
			t.Fatal(err)
		}
		object.SetNamespace(namespace)
	}
}

func createAll(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, object := range objects {
		if err := kube.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
}
