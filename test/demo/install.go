package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv/jvm"
	"koperator.dev/koperator/test/monitoring"
)

// install installs all of Koperator.
func (d *demo) install(ctx context.Context) error {
	return d.installSome(ctx, "", d.images...)
}

// installFirst installs everything but the Pods of the components that only later chapters need.
func (d *demo) installFirst(ctx context.Context) error {
	return d.installSome(ctx, fmt.Sprintf("%s notin (%s,%s)", nameLabel, cruiseControlManager, envoyManager), d.imageOf(brokerManager))
}

func (d *demo) installLater(program string) step {
	return func(ctx context.Context) error {
		p := d.imageOf(program)
		if err := p.awaitBuild(ctx); err != nil {
			return err
		}
		return d.installSome(ctx, nameLabel+"="+program, p)
	}
}

const nameLabel = "app.kubernetes.io/name"

func (d *demo) imageOf(program string) *programImage {
	return d.images[slices.IndexFunc(d.images, func(p *programImage) bool { return p.program == program })]
}

// installSome applies the objects of config/default that a label selector matches, and waits until the programs run. A Koperator
// that is there already and not of a demo is left alone and used.
func (d *demo) installSome(ctx context.Context, selector string, programs ...*programImage) error {
	owner, err := d.ownerOf(ctx, systemNamespace)
	if err != nil {
		return err
	}
	var names []string
	for _, p := range programs {
		names = append(names, p.program)
	}
	if owner == somebody {
		say("using the %s that is already installed", strings.Join(names, ", "))
		return nil
	}
	begin := time.Now()
	images, err := d.kustomizeImages()
	if err != nil {
		return err
	}
	overlay, err := d.writeOverlay("install", images+"patches:\n"+monitoring.ExporterPatch(), "config/default")
	if err != nil {
		return err
	}
	if _, err := d.kubectl(ctx, "", "apply", "-k", overlay, "--selector="+selector); err != nil {
		return err
	}
	if _, err := d.kubectl(ctx, "", "wait", "--for=condition=Established", "--timeout=60s", "crd/kafkaclusters.kafka.koperator.dev"); err != nil {
		return err
	}
	for _, name := range names {
		if err := await(ctx, 2*time.Minute, name, d.runs(name)); err != nil {
			return err
		}
	}
	say("installed %s (config/default), %s", strings.Join(names, ", "), seconds(time.Since(begin)))
	return nil
}

// kustomizeImages names the images that are known. Only those of later chapters may be missing, and only if they will be built.
func (d *demo) kustomizeImages() (string, error) {
	var fields []string
	for _, p := range d.images {
		if p.isBuiltLater() {
			continue
		}
		if err := d.requireImage(p.variable, p.image); err != nil {
			return "", err
		}
		fields = append(fields, fmt.Sprintf("{name: koperator/%s, %s}", p.program, imageFields(p.image)))
	}
	return "images: [" + strings.Join(fields, ", ") + "]\n", nil
}

type owner int

const (
	nobody owner = iota // it does not exist
	us
	somebody
)

func (d *demo) ownerOf(ctx context.Context, name string) (owner, error) {
	ns := &corev1.Namespace{}
	err := d.kube.Get(ctx, client.ObjectKey{Name: name}, ns)
	switch {
	case apierrors.IsNotFound(err):
		return nobody, nil
	case err != nil:
		return nobody, fmt.Errorf("looking for namespace %s: %w", name, err)
	case ns.Labels[label] != "":
		return us, nil
	}
	return somebody, nil
}

// writeOverlay makes a kustomization over others of the repository, below bin/ because kustomize reads nothing from
// outside of it by an absolute path. All that it makes is marked as ours.
func (d *demo) writeOverlay(name, more string, resources ...string) (string, error) {
	dir := filepath.Join(d.root, "bin", "demo", name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("making a folder: %w", err)
	}
	content := "labels: [{pairs: {" + label + ": \"true\"}}]\nresources:\n"
	for _, resource := range resources {
		content += "- ../../../" + resource + "\n"
	}
	return dir, os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(content+more+"\n"), 0o644)
}

// imageFields is an image as kustomize takes it.
func imageFields(image string) string {
	if name, digest, ok := strings.Cut(image, "@"); ok {
		return fmt.Sprintf("newName: %q, digest: %q", name, digest)
	}
	if colon := strings.LastIndex(image, ":"); colon > strings.LastIndex(image, "/") {
		return fmt.Sprintf("newName: %q, newTag: %q", image[:colon], image[colon+1:])
	}
	return fmt.Sprintf("newName: %q, newTag: latest", image)
}

// runs looks whether one of Koperator's programs runs.
func (d *demo) runs(program string) func(context.Context) (string, bool) {
	return func(ctx context.Context) (string, bool) {
		deployment := &appsv1.Deployment{}
		if err := d.kube.Get(ctx, client.ObjectKey{Namespace: systemNamespace, Name: program}, deployment); err != nil {
			return err.Error(), false
		}
		status, wanted := deployment.Status, ptr.Deref(deployment.Spec.Replicas, 1)
		if status.ObservedGeneration >= deployment.Generation && status.UpdatedReplicas == wanted && status.AvailableReplicas >= 1 {
			return "", true
		}
		hint := kubectlHint("-n %s describe pods", systemNamespace)
		return fmt.Sprintf("%d of %d replicas are available. For details, run: %s", status.AvailableReplicas, wanted, hint), false
	}
}

// makeNamespace makes the namespace of the demo. In one that is there already only the right to Secrets is added.
func (d *demo) makeNamespace(ctx context.Context) error {
	owner, err := d.ownerOf(ctx, namespace)
	if err != nil {
		return err
	}
	if owner == somebody {
		_, err = d.kubectl(ctx, "", "apply", "-f", "config/namespaces/kafka/role_binding.yaml")
		return err
	}
	overlay, err := d.writeOverlay("namespace", "", "config/namespaces/kafka")
	if err != nil {
		return err
	}
	_, err = d.kubectl(ctx, "", "apply", "-k", overlay)
	return err
}

const sample = "config/samples/kafkacluster.yaml"

var versionTag = regexp.MustCompile(`:(4\.\d+\.\d+)$`)

// applyCluster applies the sample, with the image that this cluster has. One that is there already may have been changed
// by whoever plays with it, and stays as it is.
func (d *demo) applyCluster(ctx context.Context) error {
	err := d.kube.Get(ctx, clusterKey, &v1beta1.KafkaCluster{})
	if err == nil {
		say("KafkaCluster %s/%s already exists, and is left unchanged", namespace, clusterName)
		return nil
	}
	if !apierrors.IsNotFound(err) {
		return fmt.Errorf("looking for the KafkaCluster: %w", err)
	}
	kc, err := d.readSample()
	if err != nil {
		return err
	}
	changed, err := yaml.Marshal(kc.Object)
	if err != nil {
		return fmt.Errorf("writing the sample: %w", err)
	}
	if _, err := d.kubectl(ctx, string(changed), "apply", "-f", "-"); err != nil {
		return err
	}
	say("applied KafkaCluster %s/%s (%s, with image %s)", namespace, clusterName, sample, d.kafkaImage)
	return nil
}

// readSample returns the sample as the demo runs it.
func (d *demo) readSample() (*unstructured.Unstructured, error) {
	content, err := os.ReadFile(filepath.Join(d.root, sample))
	if err != nil {
		return nil, fmt.Errorf("reading the sample: %w", err)
	}
	kc := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(content, &kc.Object); err != nil {
		return nil, fmt.Errorf("reading the sample: %w", err)
	}
	spec := kc.Object["spec"].(map[string]any)
	spec["image"] = d.kafkaImage
	if tag := versionTag.FindStringSubmatch(d.kafkaImage); tag != nil {
		spec["version"] = tag[1]
	}
	egress := unstructured.SetNestedField(kc.Object, d.denies, "spec", "networkPolicies", "egress")
	options := unstructured.SetNestedStringSlice(kc.Object, jvm.Options(), "spec", "jvm", "options")
	// By default, the first consumer group makes 50 partitions, and each reassignment would wait for them.
	offsets := unstructured.SetNestedField(kc.Object, "3", "spec", "config", "offsets.topic.num.partitions")
	kc.SetName(clusterName)
	kc.SetNamespace(namespace)
	kc.SetLabels(map[string]string{label: "true"})
	kc.SetAnnotations(map[string]string{listenersPendingAnnotation: "true"})
	return kc, errors.Join(egress, options, offsets, d.addRebalancing(kc), addMetrics(kc))
}
