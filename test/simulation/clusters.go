package simulation

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

var (
	noCruiseControl = changeTo("spec.cruiseControl", nil)
	noRacks         = changeTo("spec.rackAwareness", map[string]any{"enabled": false})
	manualApproval  = changeTo("spec.cruiseControl.automation", map[string]any{"approval": "Manual", "replicationThrottle": "10Mi"})
)

// variants are changes to the initial spec, for clusters of other shapes.
var variants = []Change{
	noCruiseControl,
	noRacks,
	manualApproval,
	changeTo("spec.cruiseControl.automation", map[string]any{"replicationThrottle": "1Mi"}),
	changeTo("spec.nodeGroups.0.roles", []string{"controller", "broker"}),
	changeTo("spec.listeners.1.external", map[string]any{"mode": "PortPerBroker", "brokerPorts": map[string]any{"first": 9200}}),
	changeTo("spec.listeners.1.external", map[string]any{"mode": "PortPerBroker", "brokerPorts": map[string]any{"first": 9200}, "service": map[string]any{"type": "NodePort"}}),
}

// changeTo is the change of a field. Without a value, the field is removed.
func changeTo(path string, value any) Change {
	if value == nil {
		return Change{Path: path}
	}
	text, err := json.Marshal(value)
	must(err)
	return Change{Path: path, Value: text}
}

// beginning returns a scenario without events. Zero brokers means a random number.
func beginning(seed uint64, brokers int, random *rand.Rand) Story {
	s := Story{Seed: seed, Brokers: brokers, Outside: random.IntN(2) == 0, Tenants: random.IntN(2) == 0}
	if brokers == 0 {
		s.Brokers = 3 + max(0, random.IntN(8)-4)
	}
	s.Certified = seed%4 == 3 // without a draw, so that other runs stay as they were
	if random.IntN(2) == 0 {
		s.Begins = append(s.Begins, variants[random.IntN(len(variants))])
	}
	if s.isAboutTopics() { // replicas change in three ways: by Cruise Control at once, after an approval, or without it
		switch random.IntN(3) {
		case 0:
			s.Begins = []Change{manualApproval}
		case 1:
			s.Begins, s.Brokers = []Change{noCruiseControl}, cmp.Or(brokers, 4+random.IntN(2)) // some share a rack
		}
		if random.IntN(2) == 0 {
			s.Begins = append(s.Begins, changeTo("spec.config", map[string]any{"num.partitions": "3"}))
		}
	}
	if seed%3 == 2 {
		s.Begins = append(s.Begins, changeTo("spec.diskBrake", map[string]any{"enabled": false}))
	}
	if seed%5%2 == 0 {
		s.Begins = append(s.Begins, withFailover)
	}
	if s.Alerted = seed%3 == 2; s.Alerted && random.IntN(2) == 0 {
		s.Begins = append(s.Begins, policies[random.IntN(len(policies))])
	}
	s.Local = !s.Tenants && !s.Alerted && random.IntN(2) == 0
	if !s.Alerted && seed%5 > 1 { // a Pod without any is not resized in place
		s.Begins = append(s.Begins, resources("1", "2Gi"))
	}
	s.Unguarded = seed%7 == 5
	if usesBuiltIn(seed) {
		return s.WithBuiltIn()
	}
	return s
}

// isAboutTopics reports whether a random run focuses on topics.
func (s Story) isAboutTopics() bool { return s.Tenants && s.Seed%3 == 1 }

func newCluster(s Story) *v1beta1.KafkaCluster {
	ids := []int32{}
	for i := range s.Brokers {
		ids = append(ids, firstBroker+int32(i))
	}
	kc := &v1beta1.KafkaCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name},
		Spec: v1beta1.KafkaClusterSpec{
			Version: "4.3.1",
			NodeGroups: []v1beta1.NodeGroup{
				{Name: "controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: []int32{0, 1, 2}, Volumes: volumes("1Gi", "metadata")},
				{Name: "brokers", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: ids, Volumes: volumes("10Gi", "a", "b"), MetadataVolume: "a"},
			},
			Listeners:     []v1beta1.Listener{{Name: "internal", Port: 9093}},
			RackAwareness: &v1beta1.RackAwareness{NodeLabel: "topology.kubernetes.io/zone"},
			CruiseControl: &v1beta1.CruiseControl{Image: cruiseControlImage, Automation: &v1beta1.Automation{Rebalance: &v1beta1.RebalanceAutomation{
				OnGoalViolation: &v1beta1.GoalViolationAutomation{Cooldown: &metav1.Duration{Duration: 10 * time.Minute}},
			}}},
		},
	}
	if s.BuiltIn {
		kc.Spec.Rebalancing, kc.Spec.CruiseControl = kc.Spec.CruiseControl.Automation, nil
	}
	if s.Outside {
		kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: "public", Port: 9094, External: &v1beta1.ExternalAccess{Domain: "shop.example.com"}})
	}
	if s.Alerted {
		allowAlerts(kc)
	}
	kc, err := Edit(kc, s.Begins)
	must(err)
	if s.Certified {
		kc.Spec.Listeners[0].TLS = &v1beta1.ListenerTLS{Certificate: &v1beta1.ListenerCertificate{SecretName: customTLS}}
	}
	if s.Tenants {
		kc.Spec.AllowedNamespaces = allowedTenants
		kc.Spec.Listeners = append(kc.Spec.Listeners, passwords)
	}
	return kc
}

func volumes(size string, names ...string) []v1beta1.Volume {
	var all []v1beta1.Volume
	for _, name := range names {
		all = append(all, v1beta1.Volume{Name: name, Size: new(resource.MustParse(size))})
	}
	return all
}

// firstBroker is the id of the first broker. Controllers have smaller ones.
const firstBroker = 100

// foreign is a dynamic configuration property that Koperator did not set.
const foreign = "log.cleaner.backoff.ms"

// addTopics creates topics that a cluster can have: most with three replicas, of which two must be in sync, and some with fewer.
// Combined nodes get replicas only if the other brokers are too few.
func (r *run) addTopics() {
	hosts := r.initial.NodeGroups[1].IDs
	if len(hosts) < 3 {
		hosts = cluster.Brokers(r.cluster())
	}
	brokers := len(hosts)
	replicas := func(partitions, factor int) [][]int32 {
		var all [][]int32
		for i := range partitions {
			var ids []int32
			for next := range factor {
				ids = append(ids, hosts[(i+next)%brokers])
			}
			all = append(all, ids)
		}
		return all
	}
	r.Kafka.AddTopic("payments", 2, replicas(4*brokers, 3)...)
	r.Kafka.AddTopic("logs", 1, replicas(brokers, 2)...)
	if !r.scenario.Local { // otherwise every rebuild would need a user's consent
		drafts := replicas(brokers, 1)
		if cluster.FailoverInSpec(r.cluster()) == cluster.FailoverOnSilence { // which leaves their brokers to Kafka
			drafts = drafts[brokers-1:]
		}
		r.Kafka.AddTopic("drafts", 1, drafts...)
	}
}

// aTopic picks a topic to create on live brokers.
func aTopic(r *run, random *rand.Rand) (Event, bool) {
	serving := r.Kafka.Serving()
	if len(serving) < 3 {
		return Event{}, false
	}
	var replicas [][]int32
	for range 1 + random.IntN(6) {
		random.Shuffle(len(serving), func(i, j int) { serving[i], serving[j] = serving[j], serving[i] })
		replicas = append(replicas, append([]int32{}, serving[:1+random.IntN(3)]...))
	}
	name := fmt.Sprintf("new-%d", len(r.scenario.Events))
	if len(r.scenario.Events)%3 == 1 {
		name = offsetsTopic
	}
	return Event{Kind: "Topic", Name: name, Set: []Change{changeTo("replicas", replicas)}}, true
}

func (r *run) createTopic(e Event) {
	var replicas [][]int32
	must(json.Unmarshal(e.Set[0].Value, &replicas))
	if e.Name == offsetsTopic {
		r.createOffsets(replicas)
		return
	}
	r.Kafka.AddTopic(e.Name, 1, replicas...)
}
