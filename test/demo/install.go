package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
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
	"koperator.dev/koperator/test/monitoring"
)

// install installs Koperator with kustomize, as README says, and waits until it runs. One that is there already and not
// of a demo is left alone and used.
func (d *demo) install(ctx context.Context) error {
	owner, err := d.ownerOf(ctx, systemNamespace)
	if err != nil {
		return err
	}
	if owner == somebody {
		say("using the Koperator that is already installed")
		return nil
	}
	begin := time.Now()
	var fields, names []string
	for _, p := range d.images {
		if err := d.requireImage(p.variable, p.image); err != nil {
			return err
		}
		fields = append(fields, fmt.Sprintf("{name: koperator/%s, %s}", p.program, imageFields(p.image)))
		names = append(names, p.image)
	}
	overlay, err := d.writeOverlay("install", "images: ["+strings.Join(fields, ", ")+"]\npatches:\n"+monitoring.ExporterPatch(), "config/default")
	if err != nil {
		return err
	}
	if _, err := d.kubectl(ctx, "", "apply", "-k", overlay); err != nil {
		return err
	}
	if _, err := d.kubectl(ctx, "", "wait", "--for=condition=Established", "--timeout=60s", "crd/kafkaclusters.kafka.koperator.dev"); err != nil {
		return err
	}
	for _, p := range d.images {
		if err := await(ctx, 2*time.Minute, p.program, d.runs(p.program)); err != nil {
			return err
		}
	}
	say("Koperator is installed (config/default): %s, %s", strings.Join(names, ", "), seconds(time.Since(begin)))
	return nil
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
		return fmt.Sprintf("%d of %d replicas are available; kubectl -n %s describe pods says more", status.AvailableReplicas, wanted, systemNamespace), false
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

// fitToZones turns rack awareness off if no worker node has a zone, because brokers would wait for one.
func (d *demo) fitToZones(ctx context.Context, kc *unstructured.Unstructured) error {
	nodes := &corev1.NodeList{}
	if err := d.kube.List(ctx, nodes, client.HasLabels{corev1.LabelTopologyZone}); err != nil {
		return fmt.Errorf("listing worker nodes: %w", err)
	}
	if len(nodes.Items) == 0 {
		say("left out: rack awareness, because no worker node has the label %s", corev1.LabelTopologyZone)
		unstructured.RemoveNestedField(kc.Object, "spec", "rackAwareness")
	}
	return nil
}

var versionTag = regexp.MustCompile(`:(4\.\d+\.\d+)$`)

// applyCluster applies the sample, with the image that this cluster has. One that is there already may have been changed
// by whoever plays with it, and stays as it is.
func (d *demo) applyCluster(ctx context.Context) error {
	const sample = "config/samples/kafkacluster.yaml"
	err := d.kube.Get(ctx, clusterKey, &v1beta1.KafkaCluster{})
	if err == nil {
		say("KafkaCluster %s/%s already exists, and is left unchanged", namespace, clusterName)
		return nil
	}
	if !apierrors.IsNotFound(err) {
		return fmt.Errorf("looking for the KafkaCluster: %w", err)
	}
	content, err := os.ReadFile(filepath.Join(d.root, sample))
	if err != nil {
		return fmt.Errorf("reading the sample: %w", err)
	}
	kc := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(content, &kc.Object); err != nil {
		return fmt.Errorf("reading the sample: %w", err)
	}
	spec := kc.Object["spec"].(map[string]any)
	spec["image"] = d.kafkaImage
	if tag := versionTag.FindStringSubmatch(d.kafkaImage); tag != nil {
		spec["version"] = tag[1]
	}
	egress := unstructured.SetNestedField(kc.Object, d.denies, "spec", "networkPolicies", "egress")
	if err := errors.Join(egress, d.addExternalListeners(kc), d.addRebalancing(kc), addMetrics(kc), d.fitToZones(ctx, kc)); err != nil {
		return err
	}
	kc.SetName(clusterName)
	kc.SetNamespace(namespace)
	kc.SetLabels(map[string]string{label: "true"})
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
