package main

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/connect"
)

// bundle collects diagnostics. A failing cluster may not provide them all, so missing parts are listed, and are not errors.
type bundle struct {
	*target
	// set is nil if the target has a cluster.
	set                     *v1beta1.KafkaConnectorSet
	file, operatorNamespace string
	tail                    int64
	unchecked               bool

	objects []unstructured.Unstructured
	// secrets is nil if some could not be read.
	secrets []*corev1.Secret
	workers []connect.WorkerSecrets
	scrub   scrubber

	mu      sync.Mutex
	archive *zip.Writer
	missing []string
}

func bundleCommand(k *kubernetes) *cobra.Command {
	b := &bundle{}
	command := k.onTarget(&cobra.Command{
		Use:     "support-bundle (CLUSTER | SET)",
		Example: "  kubectl koperator support-bundle orders -n kafka",
		Short:   "Collect diagnostics in a ZIP file, with secrets redacted",
		Long: `Collect diagnostics in a ZIP file: resources, Events, logs, partitions and the quorum.
For a KafkaConnectorSet, collect only its own resources, Events and logs, all from its namespace.

The command reads Secrets only to redact their values from the bundle. It uploads nothing.`,
	}, func(ctx context.Context, t *target) error {
		b.target = t
		return b.run(ctx)
	})
	command.Args = cobra.ExactArgs(1)
	command.Flags().StringVarP(&b.file, "output", "o", "", "File to create (default NAME-TIME.zip)")
	command.Flags().Int64Var(&b.tail, "tail", 5000, "Number of recent lines per log, or 0 to omit logs")
	command.Flags().BoolVar(&b.unchecked, "unchecked", false, "Write the bundle even without permission to read Secrets. Their values may then appear in logs and messages")
	operatorNamespaceFlag(command, &b.operatorNamespace)
	return k.orOnSet(command, func(ctx context.Context, t *setTarget) error {
		b.target, b.set = &target{connection: t.connection, out: t.out}, t.set
		return b.run(ctx)
	})
}

// subject is the name of the cluster or the set.
func (b *bundle) subject() string {
	if b.set != nil {
		return b.set.Name
	}
	return b.kc.Name
}

func (b *bundle) run(ctx context.Context) error {
	name := cmp.Or(b.file, b.subject()+b.clock.Now().UTC().Format("-20060102-150405.zip"))
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	b.archive = zip.NewWriter(file)
	if err := errors.Join(b.fill(ctx), ctx.Err(), b.archive.Close(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	report := tree{text: fmt.Sprintf("wrote %s. It contains topic, user and worker node names: review it before you share it", name)}
	report.addEach("missing: ", b.missing)
	_, err = fmt.Fprint(b.out, report)
	return err
}

func (b *bundle) fill(ctx context.Context) error {
	if err := b.collect(ctx); err != nil {
		return err
	}
	r := &redactor{names: b.publicNames(), values: sets.New[string]()}
	if err := b.readSecrets(ctx, r); err != nil && b.unchecked {
		b.note("redaction of Secret values", err)
	} else if err != nil {
		// Omitting the logs is not enough: Pods, Events and the status quote them.
		return fmt.Errorf("reading Secrets to redact their values (--unchecked skips this): %w", err)
	}
	if err := b.checkWorkers(r); err != nil {
		return err
	}
	for _, obj := range b.objects {
		r.strip(obj.Object, obj.GetKind() == "KafkaCluster" || obj.GetKind() == kindOfSets)
	}
	b.scrub = r.scrubber()
	err := errors.Join(b.addObjects(), b.addSummary(ctx), b.addKafka(ctx), b.addLogs(ctx, false), b.addLogs(ctx, true))
	return errors.Join(err, b.add("missing.txt", b.scrub(strings.Join(b.missing, "\n"))))
}

func (b *bundle) publicNames() sets.Set[string] {
	names := b.valuesAt("metadata", "annotations", v1beta1.AnnotationInitialControllers).Insert(b.subject(), b.namespace, b.operatorNamespace, "kafka")
	if b.set != nil {
		return names.Insert(b.set.Spec.ClusterRef.Name)
	}
	return names.Insert(b.kc.Status.ClusterID)
}

func (b *bundle) note(what string, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil && !meta.IsNoMatchError(err) {
		b.missing = append(b.missing, fmt.Sprintf("%s: %v", what, err))
	}
}

func (b *bundle) add(name, text string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	file, err := b.archive.CreateHeader(&zip.FileHeader{Name: path.Join(b.subject(), name), Method: zip.Deflate, Modified: b.clock.Now()})
	if err == nil {
		_, err = io.WriteString(file, printable(text))
	}
	return err
}

const kindOfSets = "KafkaConnectorSet"

// places select the cluster's objects, the operator's, and those of the sets collected so far. A set's bundle has only its own.
func (b *bundle) places() [][]client.ListOption {
	if b.set != nil {
		return [][]client.ListOption{objectsOf(b.set)}
	}
	places := [][]client.ListOption{
		{client.InNamespace(b.namespace), client.MatchingLabels{v1beta1.LabelCluster: b.kc.Name}},
		{client.InNamespace(b.operatorNamespace), operatorLabels},
	}
	for _, obj := range b.objects {
		if obj.GetKind() == kindOfSets {
			places = append(places, objectsOf(&v1beta1.KafkaConnectorSet{ObjectMeta: metav1.ObjectMeta{Namespace: obj.GetNamespace(), Name: obj.GetName()}}))
		}
	}
	return places
}

// labeledKinds are found by their labels.
var labeledKinds = []string{
	"v1/Pod", "v1/PersistentVolumeClaim", "v1/ConfigMap", "v1/Service", "apps/v1/Deployment", "apps/v1/ReplicaSet", "batch/v1/Job", "discovery.k8s.io/v1/EndpointSlice",
	"policy/v1/PodDisruptionBudget", "networking.k8s.io/v1/NetworkPolicy", "coordination.k8s.io/v1/Lease",
}

// collect fails only if the KafkaCluster is unreadable, because secrets in its spec could then not be redacted elsewhere.
func (b *bundle) collect(ctx context.Context) error {
	if b.set != nil {
		return b.collectSet(ctx)
	}
	ours := v1beta1.GroupVersion.String() + "/"
	if err := b.take(ctx, ours+"KafkaCluster", nil, client.InNamespace(b.namespace), client.MatchingFields{"metadata.name": b.kc.Name}); err != nil {
		return fmt.Errorf("reading KafkaCluster: %w", err)
	}
	for _, kind := range []string{"CruiseControlOperation", "KafkaAdjustment", "KafkaBackup", kindOfSets, "KafkaRestore", "KafkaTopic", "KafkaUser"} {
		if err := b.take(ctx, ours+kind, b.refersToCluster); err != nil {
			b.note(kind+" in other namespaces", err)
			b.note(kind, b.take(ctx, ours+kind, b.refersToCluster, client.InNamespace(b.namespace)))
		}
	}
	b.collectLabeled(ctx)
	for kind, field := range map[string]string{"v1/Node": "nodeName", "v1/PersistentVolume": "volumeName", "storage.k8s.io/v1/StorageClass": "storageClassName"} {
		used := b.valuesAt("spec", field)
		b.note(kind, b.take(ctx, kind, func(obj unstructured.Unstructured) bool { return used.Has(obj.GetName()) }))
	}
	b.collectEvents(ctx, metav1.NamespaceDefault) // which holds the worker nodes' Events
	return nil
}

func (b *bundle) collectLabeled(ctx context.Context) {
	for _, place := range b.places() {
		for _, kind := range labeledKinds {
			b.note(kind, b.take(ctx, kind, nil, place...))
		}
	}
}

// collectEvents looks in the namespaces of the collected objects, and in others.
func (b *bundle) collectEvents(ctx context.Context, others ...string) {
	collected := sets.New[client.ObjectKey]()
	for _, obj := range b.objects {
		collected.Insert(client.ObjectKeyFromObject(&obj))
	}
	isAboutUs := func(event unstructured.Unstructured) bool {
		return collected.Has(client.ObjectKey{Namespace: textAt(event, "involvedObject", "namespace"), Name: textAt(event, "involvedObject", "name")})
	}
	for namespace := range b.valuesAt("metadata", "namespace").Insert(others...) {
		b.note("Events", b.take(ctx, "v1/Event", isAboutUs, client.InNamespace(namespace)))
	}
}

// take collects the objects of a kind that matter; all if matters is nil.
func (b *bundle) take(ctx context.Context, kind string, matters func(unstructured.Unstructured) bool, options ...client.ListOption) error {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(schema.FromAPIVersionAndKind(path.Dir(kind), path.Base(kind)+"List"))
	err := b.List(ctx, list, options...)
	for _, obj := range list.Items {
		if matters == nil || matters(obj) {
			b.objects = append(b.objects, obj)
		}
	}
	return err
}

func (b *bundle) refersToCluster(obj unstructured.Unstructured) bool {
	return textAt(obj, "spec", "clusterRef", "name") == b.kc.Name && cmp.Or(textAt(obj, "spec", "clusterRef", "namespace"), obj.GetNamespace()) == b.namespace
}

func textAt(obj unstructured.Unstructured, fields ...string) string {
	text, _, _ := unstructured.NestedString(obj.Object, fields...)
	return text
}

func (b *bundle) valuesAt(fields ...string) sets.Set[string] {
	values := sets.New[string]()
	for _, obj := range b.objects {
		values.Insert(textAt(obj, fields...))
	}
	return values.Delete("")
}

// readSecrets reads the cluster's Secrets, its users' Secrets, and any that a collected object refers to.
func (b *bundle) readSecrets(ctx context.Context, r *redactor) error {
	named, withUsers := sets.New[client.ObjectKey](), sets.New[string]()
	for _, obj := range b.objects {
		if obj.GetKind() == "KafkaUser" {
			withUsers.Insert(obj.GetNamespace())
		}
		for _, name := range secretsIn("", obj.Object) {
			if obj.GetNamespace() != "" && name != "" {
				named.Insert(client.ObjectKey{Namespace: obj.GetNamespace(), Name: name})
			}
		}
	}
	places := b.places()[:1]
	for namespace := range withUsers {
		places = append(places, []client.ListOption{client.InNamespace(namespace), client.HasLabels{v1beta1.LabelUser}})
	}
	var failure error
	found := []*corev1.Secret{}
	for _, place := range places {
		list := &corev1.SecretList{}
		failure = cmp.Or(failure, b.List(ctx, list, place...))
		for _, secret := range list.Items {
			found = append(found, &secret)
			named.Delete(client.ObjectKeyFromObject(&secret))
		}
	}
	for key := range named {
		secret := &corev1.Secret{}
		failure = cmp.Or(failure, client.IgnoreNotFound(b.Get(ctx, key, secret)))
		found = append(found, secret) // without a name if it is gone
	}
	for _, secret := range found {
		r.learnSecret(secret)
	}
	if failure == nil {
		b.secrets = found
	}
	return failure
}

var secretReference = regexp.MustCompile(`\.(?:secretName|(?:secret|secretRef|secretKeyRef)\.name)$`)

// secretsIn are the names of the Secrets that a field refers to.
func secretsIn(field string, value any) (names []string) {
	switch v := value.(type) {
	case string:
		if secretReference.MatchString(field) {
			return []string{v}
		}
	case map[string]any:
		for key, child := range v {
			names = append(names, secretsIn(field+"."+key, child)...)
		}
	case []any:
		for _, item := range v {
			names = append(names, secretsIn(field, item)...)
		}
	}
	return names
}

// addObjects writes a file for each kind.
func (b *bundle) addObjects() error {
	byKind := map[string][]any{}
	for _, obj := range b.objects {
		kind := obj.GetKind()
		byKind[kind] = append(byKind[kind], b.scrub.object(obj.Object))
	}
	var failures []error
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		text, err := yaml.Marshal(byKind[kind])
		failures = append(failures, err, b.add("resources/"+kind+".yaml", string(text)))
	}
	return errors.Join(failures...)
}

func (b *bundle) addSummary(ctx context.Context) error {
	if b.set != nil {
		return b.addSetSummary(ctx)
	}
	var text strings.Builder
	b.note("status", b.showStatus(ctx, []string{b.kc.Name}, &text))
	text.WriteString("\nWhy:\n")
	b.note("why", (&target{connection: b.connection, kc: b.kc, out: &text}).why(ctx))
	return b.add("status.txt", b.scrub(text.String()))
}

// addKafka adds what Kafka itself says of brokers, partitions and the quorum.
func (b *bundle) addKafka(ctx context.Context) error {
	if b.set != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	admin, err := b.kafkaOf(ctx, b.kc)
	if err != nil {
		b.note("partitions and quorum", err)
		return nil
	}
	defer admin.Close()
	described, err := admin.Describe(ctx)
	b.note("partitions", err)
	quorum, err := admin.Quorum(ctx)
	b.note("quorum", err)
	text, err := yaml.Marshal(map[string]any{"cluster": described, "quorum": quorum})
	b.note("partitions and quorum", err)
	return b.add("kafka.yaml", b.scrub(string(text)))
}

func (b *bundle) addLogs(ctx context.Context, previous bool) error {
	if b.tail == 0 {
		return nil
	}
	var sources []logSource
	for _, place := range b.places() {
		found, err := b.logSources(ctx, previous, place...)
		b.note("logs", err)
		sources = append(sources, found...)
	}
	return eachLog(sources, func(s logSource) error {
		name := "logs/" + s.String()
		if previous {
			name += ".previous"
		}
		if reason := b.whyOmitted(s, previous); reason != nil {
			b.note(name, reason)
			return nil
		}
		var text strings.Builder
		b.note(name, b.readLog(ctx, s, corev1.PodLogOptions{Previous: previous, Timestamps: true, TailLines: &b.tail}, func(line string) { text.WriteString(line + "\n") }))
		return b.add(name+".log", b.scrub(text.String()))
	})
}
