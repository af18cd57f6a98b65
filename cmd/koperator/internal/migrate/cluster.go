package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

const (
	defaultVersion = "4.4.0"
	defaultSize    = "10Gi"
	maxNodes       = 1000
	maxClusterName = 40
	maxGroupName   = 40
)

// Messages that several sources need.
const (
	newVersion       = "the new cluster runs Kafka " + defaultVersion + ", which requires Kafka 2.1 or later clients"
	newClients       = "clients get new addresses and a new CA, and can do only what a KafkaUser allows"
	alreadyCurrent   = "it already has the current format: apply it as it is"
	alwaysPersistent = "every volume is a PersistentVolumeClaim"
	ownListeners     = "nodes talk to each other on Koperator's own listeners, with mutual TLS"
	noTieredStorage  = "without a plugin for tiered storage, all records have to fit on the volumes"
	oneVolume        = "a controller has only the volume with the metadata log"
	noResources      = "the old defaults for CPU and memory no longer apply: set resources"
)

// recentKafka matches 4.2, the oldest release that Koperator accepts without a warning, and later ones.
var recentKafka = regexp.MustCompile(`^4\.([2-9]|\d\d)\.\d+`)

func versionOf(f *field) string {
	if version := recentKafka.FindString(f.text()); version != "" {
		return version
	}
	f.note(Changed, newVersion)
	return defaultVersion
}

// otherDefaults are where Koperator differs from Kafka, whose defaults all three sources keep.
var otherDefaults = []struct {
	key         string
	fromBrokers int
	effect      string
}{
	{"auto.create.topics.enable", 1, "clients no longer create topics by using them"},
	{"default.replication.factor", 2, "by default, topics have up to three replicas instead of one, and need more disk"},
	{"min.insync.replicas", 3, "a topic with two replicas refuses writes with acks=all while one of them is down"},
}

func (t *translation) writeCluster(d *document, spec v1beta1.KafkaClusterSpec) {
	kc := &v1beta1.KafkaCluster{Spec: spec}
	brokers := cluster.Brokers(kc)
	if len(brokers) == 0 {
		d.refuse("it has no brokers: if it has KafkaNodePools, add them to the input")
		return
	}
	for _, n := range cluster.Nodes(kc) {
		if slices.ContainsFunc(spec.NodeGroups, func(g v1beta1.NodeGroup) bool { return g.Name == n.Group && g.JVM == nil }) {
			d.note(Changed, fmt.Sprintf("the group %s gets Koperator's default heap, %s: compare it with the old one, and set jvm.heap", n.Group, &n.Heap))
		}
	}
	if len(cluster.Controllers(kc)) == 0 {
		d.note(Changed, "the group kraft-controllers replaces ZooKeeper: set its resources, its StorageClass and where it runs")
		spec.NodeGroups = append(spec.NodeGroups, controllersFor(brokers))
	}
	useFollowerFetching(&spec)
	spec.Listeners = withLoginListener(d, spec.Listeners)
	assignBrokerPorts(spec.Listeners, int32(len(brokers)))
	for _, other := range otherDefaults {
		if spec.Config[other.key] == "" && len(brokers) >= other.fromBrokers {
			d.note(Changed, other.effect+", unless you set "+other.key)
		}
	}
	d.note(Changed, newClients)
	h := t.beside(d, d.name)
	t.logins.addListeners(h, spec.Listeners)
	t.write(d.field, "KafkaCluster", h.namespace, h.cluster.Name, spec)
}

func controllersFor(brokers []int32) v1beta1.NodeGroup {
	first := (slices.Max(brokers)/maxNodes + 1) * maxNodes
	return v1beta1.NodeGroup{
		Name: "kraft-controllers", Roles: []v1beta1.Role{v1beta1.RoleController}, IDs: []int32{first, first + 1, first + 2},
		Volumes: []v1beta1.Volume{{Name: "metadata", Size: new(resource.MustParse(defaultSize))}},
	}
}

func idsOf(first int32, replicas *field, byDefault int32) []int32 {
	count := replicas.number(byDefault)
	if count < 0 || count > maxNodes {
		replicas.refuse(fmt.Sprint("must be between 0 and ", maxNodes))
		return nil
	}
	var ids []int32
	for i := range count {
		ids = append(ids, first+i)
	}
	return ids
}

// rolesOf reads a list of roles.
func rolesOf(items []*field) []v1beta1.Role {
	var roles []v1beta1.Role
	for _, f := range items {
		roles = append(roles, v1beta1.Role(f.oneOf("broker", "controller")))
	}
	slices.Sort(roles)
	return slices.Compact(roles)
}

// addVolume adds a volume to a group, and returns its name.
func addVolume(g *v1beta1.NodeGroup, size, class *field, byDefault string) string {
	v := v1beta1.Volume{Name: fmt.Sprint("data", len(g.Volumes)), Size: size.quantity()}
	if v.Size == nil {
		size.note(Changed, "the new volume is a PersistentVolumeClaim of "+byDefault)
		v.Size = new(resource.MustParse(byDefault))
	}
	if class.exists() {
		v.StorageClassName = new("")
		if class.text() != "-" { // Charts write - for no class.
			v.StorageClassName = new(objectName(class))
		}
	}
	if g.Volumes = append(g.Volumes, v); len(g.Volumes) > 1 {
		g.MetadataVolume = cmp.Or(g.MetadataVolume, g.Volumes[0].Name)
	}
	return v.Name
}

func objectName(f *field) string {
	name := f.literal()
	if len(validation.IsDNS1123Subdomain(name)) > 0 {
		f.refuse("must be the name of a Kubernetes object: lower-case letters, digits, '-' and '.'")
	}
	return name
}

// addPullSecrets reads lists of names, or of references with a name.
func addPullSecrets(spec *v1beta1.KafkaClusterSpec, lists ...*field) {
	for _, list := range lists {
		for _, f := range list.items() {
			if f.isMap() {
				f = f.get("name")
			}
			if !f.exists() || placeholder.MatchString(f.peek()) {
				continue
			}
			list.note(Changed, "it is now spec.imagePullSecrets: copy the Secrets to the new namespace")
			if ref := (corev1.LocalObjectReference{Name: objectName(f)}); !slices.Contains(spec.ImagePullSecrets, ref) {
				spec.ImagePullSecrets = append(spec.ImagePullSecrets, ref)
			}
		}
	}
}

// rebalancingFor replaces Cruise Control with the built-in engine.
func rebalancingFor(cruiseControl *field, throttle *resource.Quantity) *v1beta1.Automation {
	if !cruiseControl.exists() {
		return nil
	}
	const message = "the built-in engine (spec.rebalancing) replaces Cruise Control, and moves data when brokers are added or removed: see docs/rebalancing.md"
	if tableOf(cruiseControl.doc) == nil {
		cruiseControl.skip(LeftOut, message)
	} else { // The table has rows for its settings.
		cruiseControl.note(Changed, message)
	}
	return &v1beta1.Automation{OperationPace: v1beta1.OperationPace{ReplicationThrottle: throttle}}
}

var maxHeap = regexp.MustCompile(`.*-Xmx(\d{1,12})([kKmMgG]?)\b`)

// heapOf extracts only the heap size, because other JVM options can contain passwords.
func heapOf(options string) *v1beta1.JVM {
	found := maxHeap.FindStringSubmatch(options)
	if found == nil {
		return nil
	}
	unit := map[string]string{"k": "Ki", "m": "Mi", "g": "Gi"}[strings.ToLower(found[2])]
	return &v1beta1.JVM{Heap: new(resource.MustParse(found[1] + unit))}
}

func heapOptions(f *field) *v1beta1.JVM {
	f.replace("only -Xmx is kept, as jvm.heap")
	return heapOf(f.text())
}

// pod collects scheduling settings, for which all three sources use the Kubernetes field names.
type pod struct {
	labels, annotations map[string]string
	spec                corev1ac.PodSpecApplyConfiguration
}

func (p *pod) add(f, labels *field) {
	labels.decodeLabels(&p.labels)
	var tolerations []corev1ac.TolerationApplyConfiguration
	f.get("tolerations").decode(&tolerations)
	p.spec.Tolerations = append(p.spec.Tolerations, tolerations...)
	f.get("nodeSelector").decodeLabels(&p.spec.NodeSelector)
	f.get("priorityClassName").decode(&p.spec.PriorityClassName)
	f.get("schedulerName").decode(&p.spec.SchedulerName)
	f.get("runtimeClassName").decode(&p.spec.RuntimeClassName)
	if affinity := f.get("affinity", "nodeAffinity"); affinity.exists() {
		p.spec.Affinity = corev1ac.Affinity()
		affinity.decode(&p.spec.Affinity.NodeAffinity)
	}
}

// decodeLabels validates labels, because podTemplate has no schema that would.
func (f *field) decodeLabels(into *map[string]string) {
	f.decode(into)
	for _, label := range f.entries() {
		if placeholder.MatchString(label.peek()) {
			label.refuse("is a template: replace it with its value")
		} else if len(validation.IsQualifiedName(label.key))+len(validation.IsValidLabelValue(label.peek())) > 0 {
			label.refuse("is not a valid Kubernetes label")
		}
	}
}

func (p *pod) template() *runtime.RawExtension {
	template := map[string]any{}
	if len(p.labels)+len(p.annotations) > 0 {
		template["metadata"] = metav1ac.ObjectMeta().WithLabels(p.labels).WithAnnotations(p.annotations)
	}
	if !reflect.ValueOf(p.spec).IsZero() {
		template["spec"] = p.spec
	}
	return rawTemplate(template)
}

func rawTemplate(template map[string]any) *runtime.RawExtension {
	if len(template) == 0 {
		return nil
	}
	raw, _ := json.Marshal(template) // All of it came from JSON.
	return &runtime.RawExtension{Raw: raw}
}
