// Package monitoring runs Prometheus and Alertmanager beside a KafkaCluster, for the demo and the end-to-end tests. They use the scrape
// configuration and the rules of config/prometheus, and send the alerts of their namespace to cruisecontrol-manager.
package monitoring

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Variables of the environment that name the images.
const (
	prometheusImage   = "PROMETHEUS_IMAGE"
	alertmanagerImage = "ALERTMANAGER_IMAGE"
	exporterImage     = "JMX_EXPORTER_IMAGE"
)

// HasImages tells whether the environment names all images.
func HasImages() bool {
	return os.Getenv(prometheusImage) != "" && os.Getenv(alertmanagerImage) != "" && os.Getenv(exporterImage) != ""
}

// Metrics is the spec.metrics that the KafkaCluster needs.
func Metrics() *v1beta1.Metrics {
	return &v1beta1.Metrics{Topics: []string{"*"}}
}

// ExporterPatch is an entry for the patches of a kustomization. It makes the environment's exporter image the default, as a release does.
func ExporterPatch() string {
	var patches strings.Builder
	for _, program := range []string{"broker-manager", "cruisecontrol-manager"} {
		fmt.Fprintf(&patches, `- target: {kind: Deployment, name: %[1]s}
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: %[1]s}
    spec: {template: {spec: {containers: [{name: %[1]s, env: [{name: RELATED_IMAGE_JMX_EXPORTER, value: %[2]q}]}]}}}
`, program, os.Getenv(exporterImage))
	}
	return patches.String()
}

// Stack is Prometheus and Alertmanager in the namespace of one KafkaCluster. Prometheus scrapes and evaluates every five seconds.
type Stack struct {
	Client    client.Client
	Clientset kubernetes.Interface
	// Root is the folder of the repository.
	Root               string
	Namespace, Cluster string
	// Rules are added to those of config/prometheus. One with the same name replaces the rule there, for example with a shorter window.
	Rules []Rule
	// Alertmanagers is how many there are, by default one. They do not know each other, so each one posts every alert.
	Alertmanagers int
}

// Apply creates or changes the stack, which goes with its namespace. Prometheus starts once the KafkaCluster exists. Other rules restart
// it, and it forgets what it has seen.
func (s *Stack) Apply(ctx context.Context) error {
	namespace := &corev1.Namespace{}
	if err := s.Client.Get(ctx, client.ObjectKey{Name: s.Namespace}, namespace); err != nil {
		return fmt.Errorf("reading namespace %s: %w", s.Namespace, err)
	}
	manifests, err := s.manifests(ctx)
	if err != nil {
		return err
	}
	for manifest := range strings.SplitSeq(manifests, "\n---\n") {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(manifest+"\n"), obj); err != nil {
			return fmt.Errorf("reading objects.yaml: %w", err)
		}
		obj.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "v1", Kind: "Namespace", Name: namespace.Name, UID: namespace.UID}})
		if err := s.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner("monitoring"), client.ForceOwnership); err != nil {
			return fmt.Errorf("applying %s %s: %w", obj.GetKind(), obj.GetName(), err)
		}
	}
	return nil
}

//go:embed objects.yaml
var objectsText string

var objects = template.Must(template.New("objects").Funcs(template.FuncMap{"json": toJSON}).Parse(objectsText))

func toJSON(value any) (string, error) {
	text, err := json.Marshal(value)
	return string(text), err
}

type program struct {
	Name, Image, Hash string
	Port, Replicas    int
	Args              []string
}

func (s *Stack) manifests(ctx context.Context) (string, error) {
	authorities, authoritiesErr := s.authorities(ctx)
	config, configErr := s.config()
	rules, rulesErr := s.ruleFile()
	if err := errors.Join(authoritiesErr, configErr, rulesErr); err != nil {
		return "", err
	}
	var text strings.Builder
	err := objects.Execute(&text, map[string]any{
		"Namespace": s.Namespace, "Cluster": s.Cluster, "Authorities": authorities, "Config": config, "RuleFile": rules,
		"Bindings": map[string]string{s.Namespace + "-prometheus": "prometheus", "koperator-metrics-reader": "prometheus", "koperator-alert-sender": "alertmanager"},
		"Programs": []program{{
			Name: "prometheus", Image: os.Getenv(prometheusImage), Port: 9090, Replicas: 1, Hash: fmt.Sprintf("%x", sha256.Sum256([]byte(config+rules))),
			Args: []string{"--config.file=/config/prometheus.yaml", "--storage.tsdb.path=/data", "--rules.alert.resend-delay=10s"},
		}, {
			Name: "alertmanager", Image: os.Getenv(alertmanagerImage), Port: 9093, Replicas: max(s.Alertmanagers, 1),
			Args: []string{"--config.file=/config/alertmanager.yaml", "--storage.path=/data", "--cluster.listen-address="},
		}},
	})
	return text.String(), err
}

// authorities are the CAs of Koperator's programs, by file name. Each program makes its own soon after its first start.
func (s *Stack) authorities(ctx context.Context) (map[string]string, error) {
	files := map[string]string{}
	for _, name := range []string{"broker-manager", "envoy-manager", "cruisecontrol-manager"} {
		published := &corev1.ConfigMap{}
		err := wait.PollUntilContextTimeout(ctx, time.Second, time.Minute, true, func(ctx context.Context) (bool, error) {
			err := s.Client.Get(ctx, client.ObjectKey{Namespace: "koperator-system", Name: name + "-ca"}, published)
			return err == nil, client.IgnoreNotFound(err)
		})
		if err != nil {
			return nil, fmt.Errorf("reading the CA of %s: %w", name, err)
		}
		files[name+".crt"] = published.Data["ca.crt"]
	}
	return files, nil
}

const settings = `global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [rules.yaml]
alerting:
  alertmanagers:
  - kubernetes_sd_configs:
    - role: pod
      namespaces: {own_namespace: true}
      selectors: [{role: pod, label: "app.kubernetes.io/name=alertmanager"}]
`

func (s *Stack) config() (string, error) {
	jobs, err := os.ReadFile(filepath.Join(s.Root, "config", "prometheus", "scrape_configs.yaml"))
	return settings + strings.NewReplacer("orders", s.Cluster, "[kafka]", "["+s.Namespace+"]").Replace(string(jobs)), err
}
