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

// Model is a short story about the world alone. It is told in the simulation, by `make test`, and on a local cluster with the
// real Kafka, by `make test-full PART=model`, and has the same outcome on both. Where they disagree, the simulation is wrong.
type Model struct {
	Events []Event `json:"events"`
	// Lasts is how long the story is, for one that ends in the middle of its trouble. The others end when all is well again.
	Lasts *metav1.Duration `json:"lasts,omitempty"`
	// Outcome is what a Witness tells.
	Outcome []string `json:"outcome"`
}

// ClusterName is the name of the KafkaCluster in all stories: its Pods are orders-0, orders-100 and so on.
const ClusterName = clusterName

// ReadModels reads all stories of a folder, by name.
func ReadModels(folder string) (map[string]Model, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.yaml"))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("finding stories in %s: %d files, %w", folder, len(files), err)
	}
	models := map[string]Model{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("reading a story: %w", err)
		}
		m := Model{}
		if err := yaml.UnmarshalStrict(text, &m); err != nil {
			return nil, fmt.Errorf("parsing %s: %w", file, err)
		}
		models[strings.TrimSuffix(filepath.Base(file), ".yaml")] = m
	}
	return models, nil
}

// Topic is one that exists when a story begins, with a record in each partition.
type Topic struct {
	Name   string
	MinISR int
	// Replicas are those of each partition.
	Replicas [][]int32
}

// Topics are those that a Witness looks at.
var Topics = []Topic{
	{"payments", 2, [][]int32{{100, 101, 102}, {101, 102, 100}, {102, 100, 101}}},
	{"single", 1, [][]int32{{100}, {101}, {102}}},
}

// Places puts one controller and one broker into each zone. So a story can name the machine: a1 has 0 and 100, b1 has 1 and 101,
// and c1 has 2 and 102.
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

// ZoneOf is the zone of a machine.
func ZoneOf(machine string) string { return "zone-" + machine[:1] }

// Replay tells the story in the simulation, and returns its outcome.
func (m Model) Replay(seed uint64, o Options) []string {
	r := beginModel(seed, o)
	defer r.Close()
	w := Witness{Kafka: r.Admin(), Kubernetes: r.As("a person"), Cluster: key}
	w.Look(background, r.Now())
	last := time.Duration(0)
	for _, e := range m.Events {
		r.After(e.At.Duration, func() { r.happenIn(e) })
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

// IsOver tells whether a story is told, some time after it began.
func (m Model) IsOver(lasted, last time.Duration, w *Witness) bool {
	if m.Lasts != nil {
		return lasted >= m.Lasts.Duration
	}
	return lasted > last+quiet && w.WellFor() >= quiet
}

// beginModel makes a world like the local cluster: it has one machine in each zone.
func beginModel(seed uint64, o Options) *run {
	r := newRun(Story{Seed: seed, Brokers: 3}, o)
	for _, m := range r.Kubernetes.Machines {
		r.Kubernetes.Cordon(m, strings.HasSuffix(m.Name, "2"))
	}
	kc := newCluster(r.story)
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

// inModels are events that only these stories have: they are over when the story says so.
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

func (r *run) happenIn(e Event) {
	i := slices.IndexFunc(inModels, func(k kind) bool { return k.what == e.What })
	if i < 0 {
		r.happen(e)
		return
	}
	r.Log("=== %s", e)
	inModels[i].do(r, e)
}
