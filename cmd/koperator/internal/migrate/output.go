package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	kfield "k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

func (t *translation) onlyOnce(d *document, what string) {
	if t.written[what] {
		d.refuse("the output would have " + what + " twice")
	}
	t.written[what] = true
}

// write validates the object that f translates to, and adds it to the output.
func (t *translation) write(f *field, kind, namespace, name string, spec any) {
	d := f.doc
	if d.name == "" {
		d.get("metadata", "name").required()
	}
	id := kind + " " + path.Join(namespace, name)
	t.onlyOnce(d, id)
	metadata := map[string]string{"name": name}
	if namespace != "" {
		metadata["namespace"] = namespace
	}
	text, problems, err := t.render(map[string]any{"apiVersion": v1beta1.GroupVersion.String(), "kind": kind, "metadata": metadata, "spec": spec})
	if err != nil {
		d.err = cmp.Or(d.err, fmt.Errorf("writing %s: %w", id, err))
	} else if len(problems) > 0 && t.invalid == nil {
		p := slices.MinFunc(problems, func(a, b *kfield.Error) int { return cmp.Compare(a.Error(), b.Error()) })
		t.invalid = fmt.Errorf("%s: change it, because the new %s would be invalid: %s: %s", sourceOf(f, p.Field), kind, p.Field, cmp.Or(p.Detail, p.ErrorBody()))
	}
	if d.kind != ownCluster { // Its podTemplate can contain scripts.
		reportPlaceholders(f, string(text))
	}
	t.manifests.WriteString("---\n" + string(text))
}

// reportPlaceholders notes each unrendered variable that has reached a manifest.
func reportPlaceholders(f *field, manifest string) {
	if text, _ := f.value.(string); f.handled && placeholder.MatchString(text) && strings.Contains(manifest, text) {
		f.note(Risk, "it is copied as an unrendered template: replace it with its value")
	}
	for _, c := range f.children {
		reportPlaceholders(c, manifest)
	}
}

func (t *translation) render(object any) ([]byte, kfield.ErrorList, error) {
	raw, err := json.Marshal(object)
	if err != nil {
		return nil, nil, err
	}
	problems, err := t.Validate(raw)
	if err != nil {
		return nil, nil, err
	}
	text, err := yaml.JSONToYAML(raw)
	return text, problems, err
}

// addSource records the input of the next item in a list of the new spec, such as listeners.
func (d *document) addSource(list string, f *field) {
	if d.sources == nil {
		d.sources = map[string][]*field{}
	}
	d.sources[list] = append(d.sources[list], f)
}

var listInSpec = regexp.MustCompile(`^spec\.(\w+)(?:\[(\d+)\])?`)

// sourceOf names the input behind a path in the object that f translates to.
func sourceOf(f *field, outputPath string) string {
	sources := []*field{f}
	if found := listInSpec.FindStringSubmatch(outputPath); found != nil && f.doc.sources[found[1]] != nil {
		sources = f.doc.sources[found[1]]
		if i, err := strconv.Atoi(found[2]); err == nil && i < len(sources) {
			sources = sources[i : i+1]
		}
	}
	var names []string
	for i, source := range sources {
		if i > 0 && source.doc == sources[i-1].doc {
			names = append(names, source.path)
		} else {
			names = append(names, strings.TrimSuffix(source.doc.title+": "+source.path, ": "))
		}
	}
	return strings.Join(names, " or ")
}
