//go:build e2e && full

package e2e

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/internal/cluster"
)

const layoutDir = "test/e2e/testdata/adoption"

// oldLayout is a real Kafka cluster, laid out as another project would do it. That project's operator, chart and image do
// not run: a template in layoutDir has the objects that they would create. Exported names are for the templates.
type oldLayout struct {
	Namespace, Version, Image, ClusterID, Password string
	// Defaults selects the source's default values, which have no TLS and no authorizer.
	Defaults bool

	t       *testing.T
	objects []*unstructured.Unstructured
	// text is the template's output so far.
	text strings.Builder
}

var layoutFuncs = template.FuncMap{
	"list":          func(items ...string) []string { return items },
	"storePassword": func() string { return oldStorePassword },
	"smallJVM": func() string {
		return fmt.Sprintf("{name: KAFKA_HEAP_OPTS, value: -Xms128m -Xmx128m}, {name: KAFKA_JVM_PERFORMANCE_OPTS, value: %q}", strings.Join(smallNode().JVM.Options, " "))
	},
	"crd": func(group, version, kind string) string {
		return fmt.Sprintf(`---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[4]s.%[1]s}
spec:
  group: %[1]s
  scope: Namespaced
  names: {kind: %[3]s, plural: %[4]s}
  versions:
  - {name: %[2]s, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}`,
			group, version, kind, strings.ToLower(kind)+"s")
	},
}

func (l *oldLayout) Authority(organization, name string) (rsaPair, error) {
	return rsaPair{t: l.t}.Issue(organization, name)
}

// Hosts are the DNS names of a Service.
func (l *oldLayout) Hosts(service string) []string {
	name := service + "." + l.Namespace
	return []string{service, name, name + ".svc", name + ".svc.cluster.local"}
}

// layOut creates the objects of a template in a new namespace.
func layOut(t *testing.T, source, version, clusterID string) *oldLayout {
	t.Helper()
	needLocalCluster(t)
	l := &oldLayout{t: t, Version: version, Image: "localhost/kafka:" + version, ClusterID: clusterID, Password: "p" + rand.Text()}
	source, l.Defaults = strings.CutSuffix(source, "-defaults")
	t.Cleanup(l.removeCRDs) // after the namespace's cleanup, which collects the old Pods' logs
	l.Namespace = newNamespace(t)
	l.enforce("baseline")
	file := source + ".yaml.tmpl"
	if err := template.Must(template.New(file).Funcs(layoutFuncs).ParseFiles(filepath.Join(settings.root, layoutDir, file))).Execute(&l.text, l); err != nil {
		t.Fatal(err)
	}
	l.text.WriteString("\n---\n")
	l.createComplete()
	return l
}

// createComplete creates the objects that the template has finished since the last call.
func (l *oldLayout) createComplete() {
	manifests := strings.Split(l.text.String(), "\n---\n")
	for _, manifest := range manifests[1+len(l.objects) : len(manifests)-1] {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(manifest), object); err != nil {
			l.t.Fatalf("%v in:\n%s", err, manifest)
		}
		l.create(object)
	}
}

// Exposed returns the external address of a Service that is earlier in the template.
func (l *oldLayout) Exposed(service string) cluster.Address {
	l.createComplete()
	return exposedAt(l.t, l.Namespace, service)
}

// enforce sets the namespace's Pod Security Standard.
func (l *oldLayout) enforce(level string) {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: l.Namespace}}
	modify(l.t, namespace, func() { namespace.Labels["pod-security.kubernetes.io/enforce"] = level })
}

// create fills in the owners' UIDs, and also writes the status.
func (l *oldLayout) create(object *unstructured.Unstructured) {
	owners, status := object.GetOwnerReferences(), object.Object["status"]
	for i, owner := range owners {
		owners[i].UID = l.object(owner.Kind, owner.Name).GetUID()
	}
	object.SetOwnerReferences(owners)
	object.SetNamespace(l.Namespace)
	// A new CRD, or the namespace's default ServiceAccount, takes a moment.
	waitFor(l.t, time.Minute, object.GetKind()+" "+object.GetName(), func(ctx context.Context) (string, bool) {
		err := client.IgnoreAlreadyExists(kube.Create(ctx, object))
		return fmt.Sprint(err), err == nil
	})
	if status != nil {
		object.Object["status"] = status
		if err := kube.Status().Update(l.t.Context(), object); err != nil {
			l.t.Fatal(err)
		}
	}
	l.objects = append(l.objects, object)
}

// object returns an object as it was created.
func (l *oldLayout) object(kind, name string) *unstructured.Unstructured {
	i := slices.IndexFunc(l.objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == kind && o.GetName() == name })
	if i < 0 {
		l.t.Fatalf("the layout has no %s %s", kind, name)
	}
	return l.objects[i].DeepCopy()
}

// removeCRDs keeps names such as kafkatopic unambiguous for other tests.
func (l *oldLayout) removeCRDs() {
	for _, object := range l.objects {
		if object.GetKind() == "CustomResourceDefinition" && !(l.t.Failed() && settings.keep) {
			if err := kube.Delete(context.Background(), object); err != nil {
				l.t.Error(err)
			}
		}
	}
}

// uninstall deletes what a user or Helm has created, by name. The garbage collector deletes what those objects own.
func (l *oldLayout) uninstall() {
	for _, object := range l.objects {
		if len(object.GetOwnerReferences()) > 0 || slices.Contains([]string{"CustomResourceDefinition", "PersistentVolumeClaim"}, object.GetKind()) {
			continue
		}
		if strings.HasSuffix(object.GetName(), "-external") { // docs/adoption.md says how to keep them
			continue
		}
		if err := kube.Delete(l.t.Context(), object); client.IgnoreNotFound(err) != nil {
			l.t.Fatal(err)
		}
	}
	l.enforce("restricted")
}

// runStrimziDouble is a test double of Strimzi's cluster operator. It confirms a pause and, like the original, recreates
// the Pods of a StrimziPodSet even while paused.
func (l *oldLayout) runStrimziDouble() {
	kafka, podSet := l.object("Kafka", "my-cluster"), l.object("StrimziPodSet", "my-cluster-dual-role")
	var running wait.Group
	l.t.Cleanup(running.Wait)
	running.Start(func() {
		wait.UntilWithContext(l.t.Context(), func(ctx context.Context) {
			if err := errors.Join(confirmPause(ctx, kafka), createPodsOf(ctx, podSet)); err != nil && ctx.Err() == nil {
				l.t.Logf("the test double of Strimzi will retry: %v", err)
			}
		}, time.Second)
	})
}

func confirmPause(ctx context.Context, kafka *unstructured.Unstructured) error {
	err := kube.Get(ctx, client.ObjectKeyFromObject(kafka), kafka)
	if err != nil || kafka.GetAnnotations()["strimzi.io/pause-reconciliation"] != "true" {
		return client.IgnoreNotFound(err)
	}
	// A paused Kafka keeps little of its status.
	paused := `{"status": {"conditions": [{"type": "ReconciliationPaused", "status": "True"}], "kafkaVersion": null, "kafkaMetadataVersion": null, "kafkaNodePools": null}}`
	return kube.Status().Patch(ctx, kafka, client.RawPatch(types.MergePatchType, []byte(paused)))
}

func createPodsOf(ctx context.Context, podSet *unstructured.Unstructured) error {
	if err := kube.Get(ctx, client.ObjectKeyFromObject(podSet), podSet); err != nil || podSet.GetDeletionTimestamp() != nil {
		return client.IgnoreNotFound(err)
	}
	pods, _, err := unstructured.NestedSlice(podSet.Object, "spec", "pods")
	for _, fields := range pods {
		pod := &unstructured.Unstructured{Object: fields.(map[string]any)}
		pod.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(podSet, podSet.GroupVersionKind())})
		err = errors.Join(err, client.IgnoreAlreadyExists(kube.Create(ctx, pod)))
	}
	return err
}
