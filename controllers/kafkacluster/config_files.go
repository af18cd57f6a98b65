package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/properties"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/serverproperties"
)

// fileOrigin is everything that the file of a running node follows from.
type fileOrigin struct {
	objects         reconcile.Versions
	wanted          *blueprint
	steps, departed string
}

// updateFiles makes the files of running nodes say what Kafka was told, for a process that ends and is started again in its
// Pod. A file that differs in more waits for its node's restart.
func (s *scope) updateFiles(ctx context.Context, told map[int32]bool) error {
	var failures []error
	steps := fmt.Sprint(s.steps)
	for _, m := range s.members {
		if !told[kafka.ClusterWide] || !told[m.id] || m.leaving() || m.wanted == nil || m.config == nil || m.notes.intent != m.wanted.intent.Hash() {
			continue
		}
		from := fileOrigin{m.versions, m.wanted, steps, strings.Join(m.departed, " ")}
		if s.memory.files[m.id] == from {
			continue // to render a thousand files in each pass would take a while
		}
		config := desired.ConfigMap(s.cluster, m.node, s.runningConfig(m), m.wanted.intent)
		// Restarts and new voters are planned with the controllers that the Pod names. Its next process has to know them, too.
		known := sets.List(sets.New(m.node.Controllers...).Insert(m.notes.controllers...))
		config.Data[desired.PropertiesKey] = desired.NameControllers(s.cluster, config.Data[desired.PropertiesKey], known)
		if stored := m.config.Data[desired.PodKey]; !m.isResized() && stored != "" && m.config.Annotations[v1beta1.AnnotationIntent] == m.notes.intent {
			config.Data[desired.PodKey] = stored // repair needs resources that the node has run with
		}
		if maps.Equal(config.Data, m.config.Data) {
			s.memory.files[m.id] = from
			continue
		}
		_, err := s.shared.apply.Replace(ctx, config, m.config)
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// runningConfig is the whole configuration that a node runs with once Kafka has been told.
func (s *scope) runningConfig(m *member) []properties.Property {
	config := slices.Clone(m.wanted.properties)
	for key, value := range m.departedConfig() {
		config = slices.DeleteFunc(config, func(p properties.Property) bool { return p.Key == key })
		config = append(config, properties.Property{Key: key, Value: value, Origin: "an earlier spec, until the next restart"})
	}
	for i := range config {
		if step, underWay := s.steps[m.id][config[i].Key]; underWay {
			config[i].Value = step
		}
	}
	return m.withoutRefused(config)
}

// valueInFile is the value of a live property according to the node's ConfigMap; empty if that is not known.
func (m *member) valueInFile(key string) string {
	if m.config == nil {
		return ""
	}
	file, err := properties.Parse(m.config.Data[desired.PropertiesKey])
	if err != nil {
		return ""
	}
	return serverproperties.AtStart(key, file)
}
