package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"sigs.k8s.io/yaml"
)

const bundleImage = "koperator-bundle"

var bundleLabels = map[string]string{
	"operators.operatorframework.io.bundle.mediatype.v1":       "registry+v1",
	"operators.operatorframework.io.bundle.manifests.v1":       "manifests/",
	"operators.operatorframework.io.bundle.metadata.v1":        "metadata/",
	"operators.operatorframework.io.bundle.package.v1":         "koperator",
	"operators.operatorframework.io.bundle.channels.v1":        "alpha",
	"operators.operatorframework.io.bundle.channel.default.v1": "alpha",
}

// bundledKinds go into a bundle as they are. OLM makes Deployments, ServiceAccounts and ClusterRoleBindings from the
// ClusterServiceVersion, and does not support admission policies. Roles must stay out of the ClusterServiceVersion: OLM
// would grant them in all namespaces.
var bundledKinds = []string{
	"ClusterServiceVersion", "CustomResourceDefinition", "ClusterRole", "Role", "RoleBinding", "Service", "PodDisruptionBudget", "NetworkPolicy",
}

// writeBundle turns config/default into a bundle for the Operator Lifecycle Manager, as a folder and as an image.
func (r release) writeBundle(digests map[string]string) error {
	manifest, err := r.manifest("default", digests)
	if err != nil {
		return err
	}
	bundle, err := r.bundle(manifest, digests)
	if err != nil {
		return fmt.Errorf("making the bundle: %w", err)
	}
	if _, err := r.writeIndex(bundleImage, v1.Config{Labels: bundleLabels}, func(string) ([]byte, error) { return bundle.archive("") }); err != nil {
		return fmt.Errorf("making the image of the bundle: %w", err)
	}
	return bundle.write(filepath.Join(r.out, "bundle"))
}

func (r release) bundle(manifest []byte, digests map[string]string) (files, error) {
	objects, err := parse(manifest)
	if err != nil {
		return nil, err
	}
	examples, err := r.examples()
	if err != nil {
		return nil, fmt.Errorf("reading the samples: %w", err)
	}
	documents := map[string]object{"metadata/annotations.yaml": {"annotations": bundleLabels}}
	for _, o := range ofKind(append(objects, r.clusterServiceVersion(objects, digests, examples)), bundledKinds...) {
		delete(field[object](o, "metadata"), "namespace")
		for _, subject := range field[[]any](o, "subjects") {
			delete(subject.(object), "namespace") // that of the RoleBinding applies
		}
		documents["manifests/"+nameOf(o)+"."+strings.ToLower(kindOf(o))+".yaml"] = o
	}
	bundle := files{}
	for file, document := range documents {
		if bundle[file], err = yaml.Marshal(document); err != nil {
			return nil, err
		}
	}
	return bundle, nil
}

// examples returns one sample of each kind as JSON. The OpenShift console prefills its forms with them.
func (r release) examples() (string, error) {
	var examples []object
	for _, sample := range []string{"kafkacluster", "kafkatopic", "kafkauser", "kafkaadjustment", "kafkabackup", "kafkarestore", "kafkaconnectorset", "operation-rebalance"} {
		manifest, err := os.ReadFile(filepath.Join(r.root, "config", "samples", sample+".yaml"))
		if err != nil {
			return "", err
		}
		objects, err := parse(manifest)
		if err != nil {
			return "", err
		}
		examples = append(examples, objects[0])
	}
	text, err := json.Marshal(examples)
	return string(text), err
}

// relatedImages lists what tools copy when they mirror a catalog.
func (r release) relatedImages(digests map[string]string) []object {
	var images []object
	for _, image := range append([]string{exporterImage}, programs...) {
		images = append(images, object{"name": image, "image": r.pinnedName(image, digests)})
	}
	for _, image := range r.upstream {
		name, _, _ := strings.Cut(path.Base(image), ":")
		images = append(images, object{"name": name, "image": image})
	}
	return images
}

// platformLabels declares the images' platforms. Without them, OLM offers the package only on amd64.
func (r release) platformLabels() object {
	labels := object{}
	for _, platform := range r.platforms {
		labels["operatorframework.io/os."+path.Dir(platform)] = "supported"
		labels["operatorframework.io/arch."+path.Base(platform)] = "supported"
	}
	return labels
}

func (r release) clusterServiceVersion(objects []object, digests map[string]string, examples string) object {
	var modes []object
	for _, mode := range []string{"OwnNamespace", "SingleNamespace", "MultiNamespace", "AllNamespaces"} {
		modes = append(modes, object{"type": mode, "supported": mode == "AllNamespaces"})
	}
	return object{
		"apiVersion": "operators.coreos.com/v1alpha1",
		"kind":       "ClusterServiceVersion",
		"metadata": object{"name": "koperator." + r.version, "labels": r.platformLabels(), "annotations": object{
			"alm-examples":  examples,
			"categories":    "Streaming & Messaging",
			"olm.skipRange": "<" + number(r.version),
			"operatorframework.io/suggested-namespace": "koperator-system",
		}},
		"spec": object{
			"displayName":               "Koperator",
			"description":               "Runs Apache Kafka on Kubernetes.",
			"provider":                  object{"name": "Koperator", "url": homepage},
			"version":                   number(r.version),
			"minKubeVersion":            "1.32.0",
			"relatedImages":             r.relatedImages(digests),
			"installModes":              modes,
			"customresourcedefinitions": object{"owned": ownedKinds(objects)},
			"install": object{"strategy": "deployment", "spec": object{
				"deployments":        deployments(objects),
				"clusterPermissions": clusterPermissions(objects),
			}},
		},
	}
}

func ownedKinds(objects []object) []object {
	var owned []object
	for _, crd := range ofKind(objects, "CustomResourceDefinition") {
		for _, version := range field[[]any](crd, "spec.versions") {
			owned = append(owned, object{
				"name": nameOf(crd), "kind": field[string](crd, "spec.names.kind"), "version": field[string](version, "name"),
				"description": field[string](version, "schema.openAPIV3Schema.description"),
			})
		}
	}
	return owned
}

func deployments(objects []object) []object {
	var list []object
	for _, deployment := range ofKind(objects, "Deployment") {
		list = append(list, object{"name": nameOf(deployment), "label": field[object](deployment, "metadata.labels"), "spec": deployment["spec"]})
	}
	return list
}

// clusterPermissions are the rules that ClusterRoleBindings give to each program.
func clusterPermissions(objects []object) []object {
	roles := map[string][]any{"system:auth-delegator": {
		object{"apiGroups": []string{"authentication.k8s.io"}, "resources": []string{"tokenreviews"}, "verbs": []string{"create"}},
		object{"apiGroups": []string{"authorization.k8s.io"}, "resources": []string{"subjectaccessreviews"}, "verbs": []string{"create"}},
	}}
	for _, role := range ofKind(objects, "ClusterRole") {
		roles[nameOf(role)] = field[[]any](role, "rules")
	}
	rules := map[string][]any{}
	for _, binding := range ofKind(objects, "ClusterRoleBinding") {
		role := field[string](binding, "roleRef.name")
		for _, subject := range field[[]any](binding, "subjects") {
			account := field[string](subject, "name")
			rules[account] = append(rules[account], roles[role]...)
		}
	}
	var list []object
	for _, program := range programs {
		list = append(list, object{"serviceAccountName": program, "rules": rules[program]})
	}
	return list
}

func ofKind(objects []object, kinds ...string) []object {
	return slices.DeleteFunc(slices.Clone(objects), func(o object) bool { return !slices.Contains(kinds, kindOf(o)) })
}
