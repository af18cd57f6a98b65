//go:build e2e && full

package e2e

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/jmxexporter"
	"koperator.dev/koperator/test/monitoring"
)

// monitor gives a cluster that is yet to be created its metrics, and starts Prometheus and Alertmanager for it, with more rules.
func monitor(t *testing.T, kc *v1beta1.KafkaCluster, alertmanagers int, rules ...monitoring.Rule) *monitoring.Stack {
	t.Helper()
	needLocalCluster(t)
	kc.Spec.Metrics = monitoring.Metrics()
	stack := &monitoring.Stack{
		Client: kube, Clientset: clientset, Root: settings.root, Namespace: kc.Namespace, Cluster: kc.Name, Rules: rules, Alertmanagers: alertmanagers,
	}
	if err := stack.Apply(t.Context()); err != nil {
		t.Fatal(err)
	}
	return stack
}

// watched is a cluster with a Prometheus.
type watched struct {
	*depot
	prometheus *monitoring.Stack
}

// TestMonitoring runs what config/prometheus and config/grafana contain against a cluster that has a bit of everything.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	tell(t, func(t *testing.T) series {
		kc := depotSpec(newNamespace(t), []int32{100})
		kc.Spec.Config["offsets.topic.num.partitions"] = "1"
		kc.Spec.ConsumerLag = &v1beta1.ConsumerLag{TopicExcludeRegex: "^__"}
		openToOutside(kc)
		kc.Spec.Alerts = &v1beta1.Alerts{ResizePvc: &v1beta1.VolumeLimits{MaxSize: resource.MustParse("1Gi")}}
		w := &watched{prometheus: monitor(t, kc, 2, monitoring.Rule{
			Alert:       "HasCargo",
			Expr:        `max by (namespace, persistentvolumeclaim) (max_over_time(kubelet_volume_stats_used_bytes{persistentvolumeclaim="depot-100-a"}[1h])) > 20e6`,
			Annotations: map[string]string{"command": "resizePvc", "incrementBy": "50%"},
		})}
		w.depot = startDepot(t, kc, 1)
		return w.testCluster.series(
			story{"StrangersGetNoMetrics", w.strangersGetNoMetrics},
			story{"ToolsRunBesideTheAgent", w.toolsRunBesideTheAgent},
			story{"TwoAlertmanagersGrowAVolumeOnce", w.twoAlertmanagersGrowAVolumeOnce},
			story{"PanelsAndRulesHaveData", w.panelsAndRulesHaveData},
			story{"TopicsAreChosenWithoutRestart", w.topicsAreChosenWithoutRestart},
			story{"CustomRulesApplyWithoutRestart", w.customRulesApplyWithoutRestart},
			story{"PausedConsumerLagsInSeconds", w.pausedConsumerLagsInSeconds},
		)
	})
}

func (w *watched) strangersGetNoMetrics(t *testing.T) {
	stranger := &http.Client{Timeout: patience, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for _, login := range []string{"", "prometheus:guess@"} {
		answer, err := stranger.Get("https://" + login + podAddress(w.pod(t, 100), jmxexporter.Port) + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		_ = answer.Body.Close()
		if answer.StatusCode != http.StatusUnauthorized {
			t.Errorf("with the login %q: %s", login, answer.Status)
		}
	}
}

func (w *watched) toolsRunBesideTheAgent(t *testing.T) {
	mustKubectl(t, "exec", "--namespace="+w.namespace, w.pod(t, 100).Name, "--", "/opt/kafka/bin/kafka-storage.sh", "random-uuid")
}

func (w *watched) twoAlertmanagersGrowAVolumeOnce(t *testing.T) {
	waitFor(t, patience, "the alert to arrive twice", func(ctx context.Context) (string, bool) {
		series, err := w.prometheus.Query(ctx, `sum(koperator_alerts_received_total{result="stored"}) >= 2`)
		return fmt.Sprint(err), len(series) > 0
	})
	w.waitAdjustment(t, "HasCargo InEffect since")
	w.waitAdjustment(t, "HasCargo") // there is no second one
	w.requireCapacity(t, 100, "384Mi")
}

func (w *watched) panelsAndRulesHaveData(t *testing.T) {
	w.consumeFromOutside(t)
	w.addBrokers(t, []int32{101})
	w.waitReady(t, patienceOfStart)
	exprs, err := w.prometheus.Expressions()
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d queries of dashboards and metrics of rules", len(exprs))
	defer func() {
		if t.Failed() {
			t.Logf("without data:\n%s", strings.Join(exprs, "\n"))
		}
	}()
	waitFor(t, patience, "data", func(ctx context.Context) (string, bool) {
		exprs, err = w.prometheus.Empty(ctx, exprs)
		return fmt.Sprintf("%d have none (%v): %v", len(exprs), err, exprs), len(exprs) == 0
	})
}

// consumeFromOutside leaves traffic in the proxies, and a group with offsets.
func (w *watched) consumeFromOutside(t *testing.T) {
	w.waitCondition(t, v1beta1.ConditionExternalAccessReady, patience)
	consumer := w.dialAt(t, []string{externalOf(w.mustGet(t), portListener).Bootstrap}, kgo.ConsumerGroup("readers"), kgo.ConsumeTopics(cargoTopic))
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := consumer.PollRecords(ctx, 1).Err(); err != nil {
		t.Fatal(err)
	}
	if err := consumer.CommitUncommittedOffsets(ctx); err != nil {
		t.Fatal(err)
	}
}

func (w *watched) topicsAreChosenWithoutRestart(t *testing.T) {
	const ofBroker = `{brokerId="100", container="kafka"}`
	before := w.lives(t)
	for _, topic := range []string{"chosen", "other"} { // a broker has metrics of a topic once it is used
		defer w.trafficOn(t, topic).end(t, w.testCluster)
	}
	w.change(t, func(spec *v1beta1.KafkaClusterSpec) { spec.Metrics.Topics = []string{"chosen"} })
	waitFor(t, 2*patience, "one topic, and few series", func(ctx context.Context) (string, bool) {
		series, err := w.prometheus.Query(ctx, ofBroker)
		topics := map[string]bool{}
		for _, labels := range series {
			topics[labels["topic"]] = true
		}
		delete(topics, "")
		return fmt.Sprintf("%d series, of the topics %v (%v)", len(series), sorted(topics), err), len(topics) == 1 && topics["chosen"] && len(series) < 350
	})
	w.requireSameLives(t, before)
}

func (w *watched) waitSeries(t *testing.T, expr string) {
	t.Helper()
	waitFor(t, 2*patience, expr, func(ctx context.Context) (string, bool) {
		series, err := w.prometheus.Query(ctx, expr)
		return fmt.Sprint("no series: ", err), len(series) > 0
	})
}

func (w *watched) customRulesApplyWithoutRestart(t *testing.T) {
	before := w.lives(t)
	rules := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "rules"}, Data: map[string]string{"rules.yml": `
lowercaseOutputName: true
rules:
- {pattern: 'kafka.log<type=Log, name=Size, topic=(.+), partition=(.+)><>Value', name: my_log_size, labels: {topic: $1, partition: $2}}
- {pattern: 'name=IdlePercent, networkProcessor=(.+)><>Value', name: my_idle, labels: {thread: $1}, valueFactor: 100}`}}
	if err := kube.Create(t.Context(), rules); err != nil {
		t.Fatal(err)
	}
	w.change(t, func(spec *v1beta1.KafkaClusterSpec) {
		spec.Metrics.Rules = &v1beta1.MetricsRules{ConfigMapName: rules.Name}
	})
	w.waitSeries(t, `my_log_size{topic="`+cargoTopic+`"} and on (pod) kafka_server_replicamanager_leadercount`)

	secret := &corev1.Secret{}
	var file struct {
		Groups []struct{ Rules []struct{ Expr string } }
	}
	if err := kube.Get(t.Context(), client.ObjectKey{Namespace: w.namespace, Name: jmxexporter.SecretName(w.name)}, secret); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(secret.Data["recording-rules.yaml"], &file); err != nil {
		t.Fatal(err)
	}
	w.waitSeries(t, `sum by (thread) (`+file.Groups[0].Rules[0].Expr+`) and on (thread) label_replace(vector(1), "thread", "0", "", "")`)
	w.requireSameLives(t, before)
}

func (w *watched) pausedConsumerLagsInSeconds(t *testing.T) {
	const topic, lag = "paused", `koperator_consumer_group_lag_seconds{group="paused"}`
	defer w.trafficOn(t, topic).end(t, w.testCluster)
	admin := kadm.NewClient(w.dial(t))
	ends, err := admin.ListEndOffsets(t.Context(), topic)
	pausedAt := time.Now()
	if err := errors.Join(err, admin.CommitAllOffsets(t.Context(), "paused", ends.Offsets())); err != nil {
		t.Fatal(err)
	}
	w.waitSeries(t, lag+" > 30")
	// The figure is up to one measurement and one scrape old.
	paused := time.Since(pausedAt).Seconds()
	if series, err := w.prometheus.Query(t.Context(), fmt.Sprintf("%s < %f > %f", lag, paused+5, paused-45)); len(series) == 0 {
		t.Errorf("the lag is not about %.0f seconds (%v)", paused, err)
	}
	w.waitSeries(t, `kafka_consumergroup_lag{consumergroup="paused", topic="paused", partition="0"} > 0`)
}
