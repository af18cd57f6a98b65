package simulation

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/test/simulation/world"
)

// Model is a short scenario that validates the model. `make test` replays it in the simulation, and `make test-full PART=model` on a local
// cluster with real Kafka. If the outcomes differ, the simulation is wrong.
type Model struct {
	Events []Event `json:"events"`
	// Lasts ends the scenario in the middle of its fault. Without it, the scenario ends when the cluster has recovered.
	Lasts *metav1.Duration `json:"lasts,omitempty"`
	// Outcome is what the observer reports.
	Outcome []string `json:"outcome"`
}

// ClusterName is the name of the KafkaCluster in all scenarios: its Pods are orders-0, orders-100 and so on.
const ClusterName = clusterName

// ReadModels reads all scenarios of a directory, by name.
func ReadModels(folder string) (map[string]Model, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.yaml"))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("finding scenarios in %s: %d files, %w", folder, len(files), err)
	}
	models := map[string]Model{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("reading a scenario: %w", err)
		}
		m := Model{}
		if err := yaml.UnmarshalStrict(text, &m); err != nil {
			return nil, fmt.Errorf("parsing %s: %w", file, err)
		}
		models[strings.TrimSuffix(filepath.Base(file), ".yaml")] = m
	}
	return models, nil
}

// Topic is one that exists when a scenario begins, with a record in each partition.
type Topic struct {
	Name   string
	MinISR int
	// Replicas are those of each partition.
	Replicas [][]int32
}

// Topics are the topics that the observer watches.
var Topics = []Topic{
	{"payments", 2, [][]int32{{100, 101, 102}, {101, 102, 100}, {102, 100, 101}}},
	{"single", 1, [][]int32{{100}, {101}, {102}}},
}

// Places puts one controller and one broker into each zone. So a scenario can name the worker node: a1 has 0 and 100, b1 has 1 and 101, and
// c1 has 2 and 102.
func Places() []v1beta1.Node {
	var nodes []v1beta1.Node
	for _, first := range []int32{0, 100} {
		for i, zone := range []string{"a", "b", "c"} {
			template := fmt.Sprintf(`{"spec":{"nodeSelector":{%q:%q}}}`, corev1.LabelTopologyZone, ZoneOf(zone))
			node := v1beta1.Node{ID: first + int32(i)}
			node.PodTemplate = &runtime.RawExtension{Raw: []byte(template)}
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// ZoneOf is the zone of a worker node.
func ZoneOf(machine string) string { return "zone-" + machine[:1] }

// Replay runs the scenario in the simulation, and returns its outcome.
func (m Model) Replay(seed uint64, o Options) []string {
	r := beginModel(seed, o)
	defer r.Close()
	w := Witness{Kafka: r.Admin(), Kubernetes: r.As("a person"), Cluster: key}
	w.Look(background, r.Now())
	last := time.Duration(0)
	for _, e := range m.Events {
		r.After(e.At.Duration, func() { r.injectIn(e) })
		last = max(last, e.At.Duration)
	}
	began := r.Now()
	r.Every(time.Second, func() { w.Look(background, r.Now()) })
	r.Run(time.Hour, func() bool { return m.IsOver(r.Now().Sub(began), last, &w) })
	var lost []string
	for _, p := range r.Kafka.Partitions {
		if p.Lost {
			lost = append(lost, p.Topic)
		}
	}
	return w.Tell(background, lost)
}

// IsOver reports whether the scenario has ended.
func (m Model) IsOver(lasted, last time.Duration, w *Witness) bool {
	if m.Lasts != nil {
		return lasted >= m.Lasts.Duration
	}
	return lasted > last+quiet && w.WellFor() >= quiet
}

// beginModel models the local cluster, with one worker node in each zone.
func beginModel(seed uint64, o Options) *run {
	r := newRun(Story{Seed: seed, Brokers: 3, Begins: []Change{withFailover}}, o)
	for _, m := range r.Kubernetes.Machines {
		r.Kubernetes.Cordon(m, strings.HasSuffix(m.Name, "2"))
	}
	kc := newCluster(r.scenario)
	kc.Spec.Nodes = Places()
	must(r.As("a person").Create(background, kc))
	r.AddBrokerManager()
	r.AddCruiseControlManager()
	r.settle(2)
	for _, topic := range Topics {
		r.Kafka.AddTopic(topic.Name, topic.MinISR, topic.Replicas...)
	}
	r.settle(2)
	if r.broken != nil {
		panic(r.broken.How)
	}
	return r
}

// inModels are events that only validation scenarios use. They last until the scenario ends them.
var inModels = []kind{
	{"is frozen", nil, func(r *run, e Event) {
		n := r.Kafka.Nodes[*e.Node]
		n.Hang()
		r.After(e.For.Duration, n.Recover)
	}},
	{"is cordoned", nil, func(r *run, e Event) {
		m := r.Kubernetes.Machine(e.Name)
		r.Kubernetes.Cordon(m, true)
		r.After(e.For.Duration, func() { r.Kubernetes.Cordon(m, false) })
	}},
	{"is evicted", nil, func(r *run, e Event) {
		if pod, ok := r.API.KindOf(&corev1.Pod{}).Get(world.Key(e.Name)).(*corev1.Pod); ok {
			r.Kubernetes.AskToEvict(pod)
		}
	}},
}

func (r *run) injectIn(e Event) {
	i := slices.IndexFunc(inModels, func(k kind) bool { return k.what == e.What })
	if i < 0 {
		r.inject(e)
		return
	}
	r.Log("=== %s", e)
	inModels[i].do(r, e)
}
