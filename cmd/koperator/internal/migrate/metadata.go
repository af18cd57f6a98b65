package migrate

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// metadataOf translates labels and annotations. It returns nil if none remain.
func metadataOf(labels, annotations *field) *v1beta1.Metadata {
	m := &v1beta1.Metadata{Labels: labelsOf(labels), Annotations: copyEntries[v1beta1.AnnotationValue](annotations, againstAnnotation)}
	if len(m.Labels)+len(m.Annotations) == 0 {
		return nil
	}
	return m
}

func labelsOf(f *field) map[string]v1beta1.LabelValue {
	return copyEntries[v1beta1.LabelValue](f, againstLabel)
}

// copyEntries copies the entries against which there is no objection, and reports the others.
func copyEntries[V ~string](f *field, objection func(key, value string) string) map[string]V {
	if !f.isMap() {
		if f.exists() {
			f.skip(LeftOut, "it is not a map: render it if it is a template")
		}
		return nil
	}
	copied := map[string]V{}
	for _, entry := range f.entries() {
		if why := objection(entry.key, entry.peek()); why != "" {
			entry.skip(LeftOut, why)
		} else if entry.value != nil {
			copied[entry.key] = V(entry.text())
		}
	}
	return copied
}

func againstLabel(key, value string) string {
	if len(validation.IsQualifiedName(key))+len(validation.IsValidLabelValue(value)) > 0 {
		return "it is a template, or not a valid Kubernetes label"
	}
	return ""
}

func againstAnnotation(key, value string) string {
	if secretive.MatchString(key + value) {
		return "it may be a secret"
	}
	if placeholder.MatchString(value) || len(validation.IsQualifiedName(key)) > 0 {
		return "it is a template, or not a valid Kubernetes annotation"
	}
	return ""
}

// againstPodAnnotation admits only switches. Other values can be an agent's credentials, or name the old ports and volumes.
func againstPodAnnotation(key, value string) string {
	if strings.HasPrefix(key, "prometheus.io/") {
		return "metrics need TLS and a password: see docs/monitoring.md"
	}
	if !slices.Contains([]string{"true", "false", "enabled", "disabled"}, value) {
		return mayHaveSecrets
	}
	return againstAnnotation(key, value)
}

// addDNS copies the settings for name resolution.
func (p *pod) addDNS(policy, config, hostAliases *field) {
	policy.decodeRendered(&p.spec.DNSPolicy)
	config.decodeRendered(&p.spec.DNSConfig)
	hostAliases.decodeRendered(&p.spec.HostAliases)
}

func (f *field) decodeRendered(into any) {
	if f.contains(isTemplate) {
		f.leaveOut("it is a template: add its value to podTemplate")
		return
	}
	f.decode(into)
}

func isTemplate(f *field) bool {
	text, _ := f.value.(string)
	return placeholder.MatchString(text)
}
