package kafkatopic

import (
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/testenv"
)

func (w *world) topic(name string) *v1beta1.KafkaTopic {
	w.Helper()
	return testenv.Get(w.World, name, &v1beta1.KafkaTopic{})
}

func (w *world) message(name string) string {
	w.Helper()
	return meta.FindStatusCondition(w.topic(name).Status.Conditions, v1beta1.ConditionReady).Message
}

var annotateCommand = regexp.MustCompile("`kubectl annotate kafkatopic (\\S+) -n (\\S+) --overwrite (\\S+?)=(\\S+)`")

// confirm does what the command in a KafkaTopic's message does.
func (w *world) confirm(name string) {
	w.Helper()
	words := annotateCommand.FindStringSubmatch(w.message(name))
	if words == nil || words[2] != w.Namespace {
		w.Fatalf("the message has no command that confirms: %s", w.message(name))
	}
	w.edit(words[1], func(k *v1beta1.KafkaTopic) { metav1.SetMetaDataAnnotation(&k.ObjectMeta, words[3], words[4]) })
}

// downgrade gives a KafkaTopic the annotation and the status that v0.8.0 has written.
func (w *world) downgrade(name string) {
	w.Helper()
	w.edit(name, func(k *v1beta1.KafkaTopic) {
		k.Annotations[v1beta1.AnnotationTopicConfig] = string(k.UID) + " " + strings.Join(k.Status.ManagedConfig, ",")
	})
	topic := w.topic(name)
	topic.Status.TopicID = ""
	topic.Status.InheritedReplicationFactor = 0
	w.Must(w.Client.Status().Update(w, topic))
	w.restart()
}

func (w *world) deleteStatus(name string) {
	w.Helper()
	topic := w.topic(name)
	topic.Status = v1beta1.KafkaTopicStatus{}
	w.Must(w.Client.Status().Update(w, topic))
}

func (w *world) editCluster(change func(*v1beta1.KafkaCluster)) {
	w.Helper()
	kc := w.Cluster("orders")
	change(kc)
	w.Must(w.Client.Update(w, kc))
}

// rest also runs the passes that a write or a change in Kafka would start.
func (w *world) rest() {
	w.Helper()
	for range 3 {
		w.pass()
	}
}

// expectIdle requires that a pass writes nothing, and asks Kafka only for its topics and partitions.
func (w *world) expectIdle() {
	w.Helper()
	w.kafka.ResetCalls()
	w.Writes = nil
	w.pass()
	for _, call := range w.kafka.Calls() {
		if call.Method != "Topics" && call.Method != "Describe" {
			w.Errorf("an idle pass calls %v", call)
		}
	}
	if len(w.Writes) > 0 {
		w.Errorf("an idle pass writes %v", w.Writes)
	}
}

func TestRecordOfPreviousRelease(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]ownership{
		"1f ":                            {IsManaged: true},
		"1f retention.ms,segment.ms":     {IsManaged: true, Keys: []string{retentionMs, "segment.ms"}},
		"1f min.insync.replicas lowered": {IsManaged: true, IsLowered: true, Keys: []string{minInSync}},
	} {
		if got := parseRecord(text); got.UID != "1f" || !got.equal(record{ownership: want}) {
			t.Errorf("%q is read as %+v", text, got)
		}
	}
}
