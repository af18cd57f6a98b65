package adopt

import (
	"cmp"
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/cmd/koperator/internal/migrate"
)

// addTopics translates this namespace's old KafkaTopics. They lack spec.adopt, so Koperator only reports a topic that differs from its spec.
func (p *plan) addTopics() {
	unmanaged := sets.New[string]()
	for _, topic := range p.old.metadata.Topics {
		if !strings.HasPrefix(topic.Name, "__") {
			unmanaged.Insert(topic.Name)
		}
	}
	for _, old := range filtered(p.old.topics, func(o object) bool { return o.GetNamespace() == p.options.Namespace }) {
		topic, err := p.topicOf(&old)
		if err != nil {
			p.change("KafkaTopic %s is not translated: %v", old.GetName(), err)
		} else if name := cmp.Or(topic.Spec.Name, topic.Name); unmanaged.Has(name) {
			unmanaged.Delete(name)
			p.Topics = append(p.Topics, topic)
		}
	}
	if len(unmanaged) > 0 {
		p.change("These topics keep their data, but get no KafkaTopic until you run kubectl koperator export topics: %s", abridged(sets.List(unmanaged)))
	}
}

func (p *plan) topicOf(old *object) (*v1beta1.KafkaTopic, error) {
	content, err := old.MarshalJSON()
	if err != nil {
		return nil, err
	}
	result, err := migrate.Translate([]migrate.File{{Name: old.GetName(), Content: content}}, p.options.Migrate)
	if err != nil {
		return nil, err
	}
	for _, note := range result.Notes {
		if note.Kind == migrate.Risk || strings.HasPrefix(note.Path, "spec.config") {
			return nil, errors.New(note.Path + ": " + note.Message)
		}
	}
	topic := &v1beta1.KafkaTopic{}
	err = yaml.Unmarshal([]byte(result.Manifests), topic)
	topic.Spec.ClusterRef = v1beta1.NamespacedClusterReference{Name: p.Cluster.Name}
	return topic, err
}
