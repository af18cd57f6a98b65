package kafkatopic

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"strconv"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Kubernetes cannot take a deletion back, and applying the same manifest again leaves no trace. So a user who has reverted a mistaken
// prune looks like one who is waiting, and a deletion runs unconfirmed only while it is recent and its KafkaTopic is unchanged.

// patience is how long after the request a topic may be deleted unconfirmed. Clients that are removed together with it have 90 seconds:
// enough for a Pod's grace period and a consumer's session timeout, which are followed by two samples.
const patience = 5 * quiet

// manifest identifies a version of a KafkaTopic.
type manifest struct {
	Generation int64 `json:"generation"`
	// Hash covers the spec, the labels and the user's annotations.
	Hash string `json:"hash"`
}

// manifestOf is the zero value for a KafkaTopic that deletes nothing, which saves a write for each edit.
func manifestOf(t *v1beta1.KafkaTopic) manifest {
	if t.Spec.DeletionPolicy != v1beta1.DeleteTopic {
		return manifest{}
	}
	annotations := maps.Clone(t.Annotations)
	for _, own := range []string{v1beta1.AnnotationTopicConfig, v1beta1.AnnotationConfirmDeletion, v1beta1.AnnotationConfirmLoss} {
		delete(annotations, own)
	}
	spec, _ := json.Marshal(t.Spec) // it has no type that can fail
	hash := fnv.New64a()
	fmt.Fprintln(hash, string(spec), t.Labels, annotations)
	return manifest{Generation: t.Generation, Hash: strconv.FormatUint(hash.Sum64(), 36)}
}

// whyUnconfirmed says why a deletion needs the user's confirmation; empty if it does not. before is the KafkaTopic as it was last seen
// before the request.
func whyUnconfirmed(deleted *v1beta1.KafkaTopic, before manifest, now time.Time) string {
	if now.Sub(deleted.DeletionTimestamp.Time).Abs() >= patience { // clocks can differ
		return fmt.Sprintf("it has been pending for over %s", patience)
	}
	if before == (manifest{}) {
		return "Koperator cannot tell whether the KafkaTopic has been applied again"
	}
	current := manifestOf(deleted)
	wasEditedBack := current.Generation > before.Generation+1 // the request itself counts as one
	if current.Hash != before.Hash || wasEditedBack {
		return "the KafkaTopic has been changed"
	}
	return ""
}

// howToDecide tells the user how to end a blocked deletion, either way.
func (t *topic) howToDecide() string {
	keep := fmt.Sprintf(`kubectl patch kafkatopic %s -n %s --type merge -p '{"spec":{"deletionPolicy":"Retain"}}'`, t.Name, t.Namespace)
	return fmt.Sprintf("Applying the manifest again does not cancel the deletion. To keep the topic, first run `%s`. To delete it with its records, run `%s`",
		keep, t.consentToDelete().command())
}
