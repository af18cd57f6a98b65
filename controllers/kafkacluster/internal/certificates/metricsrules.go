package certificates

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// ExporterFacts are what follows from spec.metrics, besides the exporter's Secret.
type ExporterFacts struct {
	// RecordingRules is a rule file for Prometheus, or nil.
	RecordingRules  []byte
	Warnings, Notes []string
	// OmittedUsers is empty if spec.metrics.users is within its limit.
	OmittedUsers string
}

// Exporter is nil until the exporter's Secret has been checked.
func (s *Store) Exporter() *ExporterFacts { return s.exporter.Load() }

// customRules is what was last read for spec.metrics.rules.
type customRules struct {
	from   v1beta1.MetricsRules
	readAt time.Time
	// text is nil if there is a problem.
	text             []byte
	version, problem string
}

// customRules polls the user's ConfigMap, which is not in the cache.
func (p Pass) customRules(ctx context.Context) customRules {
	metrics := p.Resource.Spec.Metrics
	if metrics == nil || metrics.Rules == nil {
		return customRules{}
	}
	p.API.Again(SourceInterval)
	if last := p.Memory.customRules; last.from == *metrics.Rules && p.Now.Sub(last.readAt).Abs() < SourceInterval {
		return last
	}
	read, configMap := customRules{from: *metrics.Rules, readAt: p.Now}, &corev1.ConfigMap{}
	switch err := p.API.Reader.Get(ctx, p.API.Key(read.from.ConfigMapName), configMap); {
	case apierrors.IsNotFound(err):
		read.problem = fmt.Sprintf("ConfigMap %s does not exist: create it in this namespace", read.from.ConfigMapName)
	case err != nil:
		read.problem = fmt.Sprintf("ConfigMap %s cannot be read: %v", read.from.ConfigMapName, err)
	default:
		read.version = configMap.ResourceVersion
		read.text, read.problem = rulesIn(configMap, read.from.Key)
	}
	p.Memory.customRules = read
	return read
}

func rulesIn(configMap *corev1.ConfigMap, key string) (text []byte, problem string) {
	keys := slices.Sorted(maps.Keys(configMap.Data))
	if key == "" && len(keys) == 1 {
		key = keys[0]
	}
	if !slices.Contains(keys, key) {
		return nil, fmt.Sprintf("set key to one of those in ConfigMap %s: [%s]", configMap.Name, strings.Join(keys, ", "))
	}
	return []byte(configMap.Data[key]), ""
}
