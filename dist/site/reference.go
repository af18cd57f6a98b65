package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

type schema = apiextensionsv1.JSONSchemaProps

// reference describes a CRD in Markdown: a section for each object, with its fields and its validation rules.
func reference(manifest []byte) (string, error) {
	var crd apiextensionsv1.CustomResourceDefinition
	if err := yaml.Unmarshal(manifest, &crd); err != nil {
		return "", fmt.Errorf("reading a CRD: %w", err)
	}
	var out strings.Builder
	for _, version := range crd.Spec.Versions {
		fmt.Fprintf(&out, "# %s API\n\n`apiVersion: %s/%s`, short name `%s`\n\n",
			crd.Spec.Names.Kind, crd.Spec.Group, version.Name, strings.Join(crd.Spec.Names.ShortNames, "`, `"))
		root := version.Schema.OpenAPIV3Schema
		delete(root.Properties, "apiVersion")
		delete(root.Properties, "kind")
		writeObject(&out, "", *root)
	}
	return out.String(), nil
}

// eachField visits every CRD's root, under the name of its kind, and all fields below it. It joins the errors.
func eachField(repository fs.FS, visit func(crd, field string, s schema) error) error {
	return eachFile(repository, crdFolder, func(name string) error {
		manifest, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(manifest, &crd); err != nil {
			return fmt.Errorf("reading %s: %w", name, err)
		}
		var faults []error
		var walk func(at string, s schema)
		walk = func(at string, s schema) {
			faults = append(faults, visit(name, cmp.Or(at, crd.Spec.Names.Kind), s))
			fields := element(s).Properties
			for _, field := range slices.Sorted(maps.Keys(fields)) {
				walk(strings.TrimPrefix(at+"."+field, "."), fields[field])
			}
		}
		for _, version := range crd.Spec.Versions {
			walk("", *version.Schema.OpenAPIV3Schema)
		}
		return errors.Join(faults...)
	})
}

func writeObject(out *strings.Builder, at string, s schema) {
	object := element(s)
	names := slices.Sorted(maps.Keys(object.Properties))
	fmt.Fprintf(out, "%s\n\n| field | description |\n|---|---|\n", prose(cmp.Or(s.Description, object.Description)))
	rules := rulesOf("", s)
	var below strings.Builder
	for _, name := range names {
		field, label := object.Properties[name], "`"+name+"`"
		if len(element(field).Properties) > 0 {
			label = fmt.Sprintf("[%s](#%s)", label, at+name)
			fmt.Fprintf(&below, "%s %s {#%[2]s}\n\n", strings.Repeat("#", min(2+strings.Count(at, "."), 4)), at+name)
			writeObject(&below, at+name+".", field)
		} else {
			rules += rulesOf(label+": ", field)
		}
		kind := typeOf(field)
		if slices.Contains(object.Required, name) {
			kind += ", **required**"
		}
		fmt.Fprintf(out, "| %s <br><small>%s</small> | %s <br><small>%s</small> |\n", label, kind, prose(field.Description), limits(field))
	}
	if rules != "" {
		rules = "**Rules**\n\n" + rules
	}
	fmt.Fprintf(out, "\n%s%s", rules, &below)
}

// entry returns the schema of the entries of a list or a map, and nil for other types.
func entry(s schema) *schema {
	switch {
	case s.Items != nil:
		return s.Items.Schema
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.Schema
	}
	return nil
}

// element looks through lists and maps.
func element(s schema) schema {
	if e := entry(s); e != nil {
		return element(*e)
	}
	return s
}

func typeOf(s schema) string {
	switch {
	case s.Items != nil:
		return "list of " + typeOf(*entry(s))
	case entry(s) != nil:
		return "map of " + typeOf(*entry(s))
	case s.XIntOrString:
		return "integer or string"
	case s.Format == "date-time":
		return "time"
	}
	return cmp.Or(s.Type, "any")
}

// rulesOf shows the message of each rule, which unfolds to its expression.
func rulesOf(label string, s schema) (text string) {
	for _, rule := range s.XValidations {
		text += fmt.Sprintf("??? rule \"%s%s\"\n\n    `%s`\n\n", label, prose(cmp.Or(rule.Message, rule.Rule)), oneLine(rule.Rule))
	}
	if e := entry(s); e != nil {
		text += rulesOf(label, *e)
	}
	return text
}

func limits(s schema) (text string) {
	if s.Default != nil {
		text += "Default: " + literal(*s.Default) + ". "
	}
	var values []string
	for _, value := range s.Enum {
		values = append(values, literal(value))
	}
	if values != nil {
		text += "One of " + strings.Join(values, ", ") + ". "
	}
	text += bounds("Value", s.Minimum, s.Maximum) + bounds("Length", s.MinLength, s.MaxLength) +
		bounds("Entries", cmp.Or(s.MinItems, s.MinProperties), cmp.Or(s.MaxItems, s.MaxProperties))
	if s.Pattern != "" {
		text += "Pattern: `" + s.Pattern + "`. "
	}
	if len(s.XListMapKeys) > 0 {
		text += "Merged by `" + strings.Join(s.XListMapKeys, "`, `") + "`. "
	}
	if e := entry(s); e != nil && limits(*e) != "" {
		text += "Each entry: " + limits(*e)
	}
	return text
}

func bounds[N int64 | float64](what string, least, most *N) string {
	number := func(n *N) string { return strconv.FormatFloat(float64(*n), 'f', -1, 64) }
	switch {
	case least != nil && most != nil:
		return fmt.Sprintf("%s: %s to %s. ", what, number(least), number(most))
	case least != nil:
		return fmt.Sprintf("%s: at least %s. ", what, number(least))
	case most != nil:
		return fmt.Sprintf("%s: at most %s. ", what, number(most))
	}
	return ""
}

func literal(value apiextensionsv1.JSON) string {
	return "`" + cmp.Or(strings.Trim(string(value.Raw), `"`), `""`) + "`"
}

var markup = strings.NewReplacer("<", "&lt;", "&", "&amp;", "|", "&#124;", `\`, `\\`, "*", `\*`, "_", `\_`, "[", `\[`, "{", `\{`)

// prose keeps the plain text of a comment from being read as Markdown, except for `code`.
func prose(text string) string {
	parts := strings.Split(oneLine(text), "`")
	for i := 0; i < len(parts); i += 2 {
		parts[i] = markup.Replace(parts[i])
	}
	return strings.Join(parts, "`")
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
