package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// sources say which file or kustomization in config/ each manifest is made from.
var sources = map[string]string{
	"install.yaml": "default",
	// A file of its own, so that `kubectl delete -f install.yaml` cannot delete the namespace with the volumes.
	"kafka-namespace.yaml":            "namespaces/kafka",
	"chart/files/default.yaml":        "default",
	"chart/files/egress.yaml":         "components/egress/network_policies.yaml",
	"chart/files/few-namespaces.yaml": "overlays/few-namespaces/nodes.yaml",
	"chart/files/grafana.yaml":        "grafana",
	"chart/files/prometheus.yaml":     "prometheus",
}

// writeManifests pins the image of each program that has a digest.
func (r release) writeManifests(digests map[string]string) error {
	manifests := files{}
	for file, source := range sources {
		content, err := r.manifest(source, digests)
		if err != nil {
			return err
		}
		manifests[file] = fmt.Appendf(nil, "# Generated from config/%s. DO NOT EDIT.\n%s", source, content)
	}
	return manifests.write(r.out)
}

// manifest is a part of config/ with the images of the release.
func (r release) manifest(source string, digests map[string]string) ([]byte, error) {
	content, err := render(filepath.Join(r.root, "config", source))
	if err != nil {
		return nil, fmt.Errorf("rendering config/%s: %w", source, err)
	}
	for _, program := range programs {
		content = bytes.ReplaceAll(content, []byte("image: koperator/"+program+":dev"), []byte("image: "+r.pinnedName(program, digests)))
	}
	return unsetExporter.ReplaceAll(content, []byte("${1}"+r.pinnedName(exporterImage, digests))), nil
}

// unsetExporter matches the variable that config/ leaves empty, because a placeholder there would be pulled from Docker Hub.
var unsetExporter = regexp.MustCompile(`(name: ` + exporterVariable + `\s+value: )""`)

// pinnedName is the name of an image with its digest, if it has one.
func (r release) pinnedName(image string, digests map[string]string) string {
	if digest, ok := digests[image]; ok {
		return r.imageName(image) + "@" + digest
	}
	return r.imageName(image)
}

func render(path string) ([]byte, error) {
	if filepath.Ext(path) == ".yaml" {
		return os.ReadFile(path)
	}
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionLegacy // namespaces and CRDs first, as with kubectl
	objects, err := krusty.MakeKustomizer(options).Run(filesys.MakeFsOnDisk(), path)
	if err != nil {
		return nil, err
	}
	return objects.AsYaml()
}

// copyChart gives the chart in dist/ the version of the release.
func (r release) copyChart() error {
	chart := filepath.Join(r.out, "chart")
	if err := os.CopyFS(chart, os.DirFS(filepath.Join(r.root, "dist", "chart"))); err != nil {
		return fmt.Errorf("copying the chart: %w", err)
	}
	metadata, err := os.ReadFile(filepath.Join(chart, "Chart.yaml"))
	if err != nil {
		return err
	}
	return files{"Chart.yaml": bytes.ReplaceAll(metadata, []byte(number(unreleased)), []byte(number(r.version)))}.write(chart)
}

// number is a version as Helm and OLM write it.
func number(version string) string { return strings.TrimPrefix(version, "v") }
