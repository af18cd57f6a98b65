package testenv

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Example is a KafkaCluster that users are shown.
type Example struct {
	// Source is the file and the line, such as README.md:30.
	Source  string
	Cluster *v1beta1.KafkaCluster
}

// Examples reads every complete KafkaCluster in the samples, the README and the docs.
func Examples(t testing.TB) []Example {
	t.Helper()
	var all []Example
	root := os.DirFS(Root())
	for _, place := range []string{"README.md", "docs", "config/samples"} {
		before := len(all)
		err := fs.WalkDir(root, place, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains([]string{".md", ".yaml"}, filepath.Ext(file)) {
				return err
			}
			text, err := fs.ReadFile(root, file)
			if err != nil {
				return err
			}
			found, err := examplesIn(file, strings.Split(string(text), "\n"))
			all = append(all, found...)
			return err
		})
		if err != nil || len(all) == before {
			t.Fatalf("reading the KafkaClusters in %s: found %d, %v", place, len(all)-before, err)
		}
	}
	return all
}

// examplesIn leaves out patches and excerpts, which have no version or no node groups.
func examplesIn(file string, lines []string) ([]Example, error) {
	var found []Example
	for i := range lines {
		manifest := manifestAt(lines[i:])
		if !strings.Contains(manifest, "\nkind: KafkaCluster\n") {
			continue
		}
		example := Example{Source: fmt.Sprintf("%s:%d", file, i+1), Cluster: &v1beta1.KafkaCluster{}}
		if err := yaml.UnmarshalStrict([]byte(manifest), example.Cluster); err != nil {
			return nil, fmt.Errorf("%s: %w", example.Source, err)
		}
		if spec := example.Cluster.Spec; spec.Version != "" && len(spec.NodeGroups) > 0 {
			found = append(found, example)
		}
	}
	return found, nil
}

var hereDocumentEnd = regexp.MustCompile(`^[A-Z]+$`)

// manifestAt returns the manifest that begins at the first line, without its indentation. It ends with its YAML document, its code
// block or its here-document.
func manifestAt(lines []string) string {
	indent, _, isStart := strings.Cut(lines[0], "apiVersion: "+v1beta1.GroupVersion.String())
	if !isStart || strings.TrimSpace(indent) != "" {
		return ""
	}
	var manifest strings.Builder
	for _, line := range lines {
		line, isInside := strings.CutPrefix(line, indent)
		if !isInside && line != "" || line == "---" || hereDocumentEnd.MatchString(line) || strings.HasPrefix(line, "```") {
			break
		}
		manifest.WriteString(line + "\n")
	}
	return manifest.String()
}

// RequireQuiet checks that nothing about a settled cluster would worry its user: no message, nothing blocked, no condition that is false
// or has warnings, and no Warning Event since the World began. The conditions in mayBeFalse are exempt.
func (w *World) RequireQuiet(name string, mayBeFalse ...string) {
	w.Helper()
	status := w.Cluster(name).Status
	if status.Summary != nil && status.Summary.Message != "" {
		w.Errorf("the cluster has the message %q", status.Summary.Message)
	}
	for _, blocked := range status.BlockedBy {
		w.Errorf("%s is blocked (%s): %s", blocked.Action, blocked.Reason, blocked.Message)
	}
	for _, c := range status.Conditions {
		if c.Status == metav1.ConditionFalse && !slices.Contains(mayBeFalse, c.Type) || strings.Contains(c.Reason, "Warnings") {
			w.Errorf("%s is %s (%s): %s", c.Type, c.Status, c.Reason, c.Message)
		}
	}
	for len(w.Events.Events) > 0 {
		if event := <-w.Events.Events; strings.HasPrefix(event, corev1.EventTypeWarning) {
			w.Errorf("Event: %s", event)
		}
	}
}
