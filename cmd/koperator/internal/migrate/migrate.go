// Package migrate converts Strimzi and Banzai Cloud Koperator resources, Bitnami chart values, and Koperator's own first format.
// It parses each document into a tree of fields, marks those that it translates, validates the output, and reports every field
// that is changed or unread. A keyTable has the consequence of each unread one. It does no I/O.
package migrate

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	kfield "k8s.io/apimachinery/pkg/util/validation/field"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// File is YAML or JSON, with any number of documents.
type File struct {
	Name    string
	Content []byte
}

// Options are what the input does not say.
type Options struct {
	// Namespace is where clusters go, with the topics and users of their namespaces. By default they stay where they are.
	Namespace string
	// BitnamiRelease names the cluster that is made of Helm's values. Without it, values are refused.
	BitnamiRelease string
	// ValuesKey is the dotted path of the Kafka chart's values in a parent chart's, or "." for the top level. By default it is detected.
	ValuesKey string
	// ChartVersion is the version of Bitnami's chart. By default it comes from the Flux or Argo CD object, or is guessed.
	ChartVersion string
	// KeepUsernames lets SCRAM users keep their names in Kafka, instead of NAMESPACE.NAME.
	KeepUsernames bool
	// Connect translates Strimzi's KafkaConnects and KafkaConnectors. By default they stay with Strimzi.
	Connect bool
	// Validate checks a JSON manifest as the API server would.
	Validate func(manifest []byte) (kfield.ErrorList, error)
	// TopicObjectName makes a metadata.name for a topic whose own name Kubernetes would refuse.
	TopicObjectName func(topic string) string
}

// Result is a translation.
type Result struct {
	Manifests string
	Notes     []Note
}

const (
	bitnamiValues = "values"
	strimziKafka  = "kafka.strimzi.io/Kafka"
	ownCluster    = "kafka.koperator.dev/KafkaCluster"
	strimziPool   = "kafka.strimzi.io/KafkaNodePool"
	strimziTopic  = "kafka.strimzi.io/KafkaTopic"
	strimziUser   = "kafka.strimzi.io/KafkaUser"

	strimziRebalance = "kafka.strimzi.io/KafkaRebalance"
	strimziConnect   = "kafka.strimzi.io/KafkaConnect"
	strimziConnector = "kafka.strimzi.io/KafkaConnector"
)

const staysWithStrimzi = "it still uses the old cluster. Strimzi can run it against the new one: see docs/adoption.md#kafka-connect-and-mirrormaker-with-strimzi"

// otherStrimziKinds says what to do with the kinds that are not translated.
var otherStrimziKinds = map[string]string{
	"kafka.strimzi.io/KafkaConnectS2I":  staysWithStrimzi,
	"kafka.strimzi.io/KafkaMirrorMaker": staysWithStrimzi, "kafka.strimzi.io/KafkaMirrorMaker2": staysWithStrimzi, "kafka.strimzi.io/KafkaBridge": staysWithStrimzi,
	strimziRebalance:                "run kubectl koperator rebalance on the new cluster, with the throttle in " + throttleField + ": see docs/rebalancing.md",
	"access.strimzi.io/KafkaAccess": "each KafkaUser's Secret has the connection settings: see docs/clients.md",
}

// document is one object of the input.
type document struct {
	*field
	kind, title     string
	name, namespace string
	chart           int // for values, the chart's major version, or 0 if the input does not state it
	isSuperUser     bool
	notes           []Note
	sources         map[string][]*field // see addSource
	err             error
}

type translation struct {
	Options
	documents   []*document
	manifests   strings.Builder
	written     map[string]bool
	origins     map[string]string // the old namespace of each cluster that moves to Namespace
	oldNames    map[string]string // the old name of each new cluster
	valuesFiles []any
	logins      logins
	invalid     error // the first validation failure; a document's own error is more precise
}

// Translate translates files together, because a cluster can be spread over several.
func Translate(files []File, options Options) (Result, error) {
	t := &translation{Options: options, written: map[string]bool{}, origins: map[string]string{}, oldNames: map[string]string{}}
	if t.Namespace != "" && len(validation.IsDNS1123Label(t.Namespace)) > 0 {
		return Result{}, errors.New("--namespace must have at most 63 lower-case letters, digits and '-'")
	}
	t.ChartVersion = strings.TrimPrefix(t.ChartVersion, "kafka-") // as helm list shows it
	if major, _ := majorOf(t.ChartVersion); t.ChartVersion != "" && major < oldestChart {
		return Result{}, errors.New("--chart-version must be the chart's version, 24 or later, such as 32.4.3: see the CHART column of helm list")
	}
	for _, file := range files {
		if err := t.read(file); err != nil {
			return Result{}, fmt.Errorf("reading %s: %w", file.Name, err)
		}
	}
	if t.collectValues(); len(t.documents) == 0 {
		return Result{}, errors.New("the input is empty")
	}
	for _, d := range t.documents {
		if !d.handled {
			t.translate(d)
		}
		warnIfNotApplied(d)
	}
	t.logins.reportUnserved()
	t.logins.reportPowerless()
	return t.result()
}

func (t *translation) result() (Result, error) {
	var notes []Note
	for _, d := range t.documents {
		if d.err != nil {
			return Result{}, d.err
		}
		if d.kind == strimziPool && !strimziOwner(d).handled {
			return Result{}, fmt.Errorf("%s: the input has no Kafka for it in the same namespace", d.title)
		}
		if d.kind == strimziConnector && !d.handled && !strimziOwner(d).handled {
			return Result{}, fmt.Errorf("%s: the input has no KafkaConnect for it in the same namespace", d.title)
		}
		d.reportRest()
		notes = append(notes, d.notes...)
	}
	if t.invalid != nil {
		return Result{}, t.invalid
	}
	return Result{t.manifests.String(), sortedNotes(notes)}, nil
}

func (t *translation) translate(d *document) {
	if d.kind == strimziPool {
		return // it is translated with its Kafka
	}
	switch d.kind {
	case "kafka.banzaicloud.io/KafkaCluster":
		t.banzaiCluster(d)
	case "kafka.banzaicloud.io/KafkaTopic":
		t.banzaiTopic(d)
	case "kafka.banzaicloud.io/KafkaUser":
		t.banzaiUser(d)
	case strimziKafka:
		t.strimziCluster(d)
	case strimziTopic:
		t.strimziTopic(d)
	case strimziUser:
		t.strimziUser(d)
	case strimziConnect, strimziConnector:
		t.strimziConnectOrSkip(d)
	case bitnamiValues:
		t.bitnami(d)
	case ownCluster:
		t.firstCluster(d)
	case "kafka.koperator.dev/CruiseControlOperation":
		skipOperation(d)
	case "kafka.koperator.dev/KafkaTopic", "kafka.koperator.dev/KafkaUser":
		d.skip(LeftOut, alreadyCurrent)
	case fluxRelease, argoApplication:
		d.skip(LeftOut, "if it installs Bitnami's Kafka chart, pass the complete object with --bitnami-release "+d.name+", and --values-key for a parent chart")
	case "argoproj.io/ApplicationSet":
		d.skip(LeftOut, "pass the Application that it generates")
	case "helm.cattle.io/HelmChart", "helm.fluxcd.io/HelmRelease", "helm.crossplane.io/Release":
		d.skip(LeftOut, "pass the output of helm get values, with --bitnami-release")
	case "kustomize.config.k8s.io/Kustomization":
		d.skip(LeftOut, "its patches are not applied: pass the output of kubectl kustomize, or the values of its helmCharts")
	case "networking.k8s.io/NetworkPolicy":
		d.skip(Risk, adviceOn("networkPolicy"))
	default:
		d.skip(LeftOut, cmp.Or(otherStrimziKinds[d.kind], otherKind))
	}
}

// warnIfNotApplied flags a spec that the old operator is not applying. Koperator would, even if it cuts retention or adds ACLs.
func warnIfNotApplied(d *document) {
	if d.handled {
		return
	}
	const message = "this spec may not be in effect: compare it with the old cluster's actual settings"
	for key, usual := range map[string]string{"strimzi.io/managed": "true", "strimzi.io/pause-reconciliation": "false", "managedBy": "koperator"} {
		if f := d.get("metadata", "annotations", key); f.exists() && !strings.EqualFold(f.text(), usual) {
			f.note(Risk, message)
		}
	}
	for _, c := range d.get("status", "conditions").items() {
		if state := c.get("type").peek() + "=" + c.get("status").peek(); state == "Ready=False" || state == "NotReady=True" {
			c.note(Risk, message)
		}
	}
}

func (t *translation) read(file File) error {
	documents, err := ReadYAML(file.Content)
	if err != nil {
		return err
	}
	for _, content := range documents {
		if err := t.add(content); err != nil {
			return err
		}
	}
	return nil
}

func (t *translation) add(content any) error {
	if content == nil {
		return nil
	}
	object, isObject := content.(map[string]any)
	kind, _ := object["kind"].(string)
	items, hasItems := object["items"].([]any)
	switch {
	case !isObject:
		return errors.New("a document is not an object")
	case hasItems && strings.HasSuffix(kind, "List"):
		for _, item := range items {
			if err := t.add(item); err != nil {
				return err
			}
		}
	case kind != "":
		t.documents = append(t.documents, newResource(kind, object))
	case object["apiVersion"] != nil && (object["metadata"] != nil || object["version"] != nil):
		return errors.New("a document has an apiVersion but no kind: add the kind, or leave the file out if it is a Chart.yaml")
	case object["releases"] != nil || object["helmfiles"] != nil:
		return errors.New("a helmfile is not read: pass the output of helmfile write-values or helm get values, with --bitnami-release and --chart-version")
	case t.BitnamiRelease == "":
		return errors.New("a document has no kind: if it contains Bitnami chart values, add --bitnami-release NAME")
	default:
		t.valuesFiles = append(t.valuesFiles, object)
	}
	return nil
}

func newResource(kind string, object map[string]any) *document {
	d := &document{title: kind}
	d.field = newField(d, "", "", object)
	d.kind = path.Join(path.Dir(d.get("apiVersion").text()), d.get("kind").text())
	metadata := d.get("metadata")
	d.name, d.namespace = metadata.get("name").text(), metadata.get("namespace").text()
	d.title += " " + path.Join(d.namespace, d.name)
	// Fields that Kubernetes and operators write are not user intent.
	for _, key := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields", "finalizers"} {
		metadata.get(key).handled = true
	}
	metadata.get("annotations", "kubectl.kubernetes.io/last-applied-configuration").handled = true
	d.get("status").handled = true
	return d
}

// home is the namespace of a new object, and its cluster.
type home struct {
	namespace string
	cluster   v1beta1.NamespacedClusterReference
}

// beside is the home of an object in the namespace of its cluster.
func (t *translation) beside(d *document, cluster string) home {
	return home{t.newNamespace(d, cluster, d.namespace), v1beta1.NamespacedClusterReference{Name: t.clusterName(d, cluster)}}
}

// newClusterName adapts a name that cannot be part of the brokers' host names.
func newClusterName(old string) string {
	if len(old) > maxClusterName || len(validation.IsDNS1035Label(old)) > 0 {
		return nameOf(old, maxClusterName)
	}
	return old
}

// clusterName also reports a new name, and keeps two clusters from getting the same one.
func (t *translation) clusterName(d *document, old string) string {
	name := newClusterName(old)
	if name != old {
		d.note(Changed, "the new cluster is called "+name+", because its name is part of host names")
	}
	if t.oldNames[name] = cmp.Or(t.oldNames[name], old); t.oldNames[name] != old {
		d.refuse(fmt.Sprintf("the clusters %s and %s would both be called %s: rename one in the input", t.oldNames[name], old, name))
	}
	return name
}

// newNamespace is where a cluster goes. Two with the same name must not become one, or each would get the users of both.
func (t *translation) newNamespace(d *document, cluster, old string) string {
	if t.Namespace == "" || old == "" {
		return cmp.Or(t.Namespace, old)
	}
	if t.origins[cluster] = cmp.Or(t.origins[cluster], old); t.origins[cluster] != old {
		d.refuse(fmt.Sprintf("the input names a cluster %s in both %s and %s: translate one namespace at a time", cluster, t.origins[cluster], old))
	}
	return t.Namespace
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// nameOf makes the name of a cluster, a group, a listener or a user.
func nameOf(text string, longest int) string {
	name := notInName.ReplaceAllString(strings.ToLower(text), "-")
	if name == "" || name[0] < 'a' {
		name = "n" + name
	}
	return strings.TrimRight(name[:min(len(name), longest)], "-")
}
