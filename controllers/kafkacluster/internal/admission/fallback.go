package admission

import (
	"encoding/json"
	"fmt"
	"time"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/reconcile"
)

// AnnotationRefusedChange is on a Pod that was created as it was, because the API server refused the one that its node was stopped for.
const AnnotationRefusedChange = "kafka.koperator.dev/refused-change"

// retryAfter spaces the restarts for a Pod that was predicted to fit into the quotas, and did not.
const retryAfter = time.Hour

// longestRefusal bounds what a webhook can put into the annotation.
const longestRefusal = 500

// refusedChange is the value of AnnotationRefusedChange.
type refusedChange struct {
	// Intent identifies the refused Pod, together with its Sizes.
	Intent  string    `json:"intent"`
	Sizes   string    `json:"sizes"`
	At      time.Time `json:"at"`
	Message string    `json:"message"`
}

// RefusedChange returns the annotation that records the refusal of the spec's Pod.
func RefusedChange(n *snapshot.Node, refused error, now time.Time) map[string]string {
	change := refusedChange{Intent: n.Wanted.Intent.Hash(), Sizes: n.Wanted.Sizes(), At: now.UTC(), Message: reconcile.Shorten(refused.Error(), longestRefusal)}
	text, _ := json.Marshal(change) // strings cannot fail
	return map[string]string{AnnotationRefusedChange: string(text)}
}

// whyRefusedBefore keeps a wrong prediction from stopping a node again and again.
func whyRefusedBefore(n *snapshot.Node, now time.Time) string {
	var change refusedChange
	if json.Unmarshal([]byte(n.Pod.Annotations[AnnotationRefusedChange]), &change) != nil || n.Running.RestartRequested {
		return ""
	}
	isSamePod := change.Intent == n.Wanted.Intent.Hash() && change.Sizes == n.Wanted.Sizes()
	retry := change.At.Add(retryAfter)
	if !isSamePod || !now.Before(retry) {
		return ""
	}
	return fmt.Sprintf("the previous Pod has returned after this refusal: %s. Raise the quota, or ask for less. The next try is at %s, or when you request a restart",
		change.Message, retry.Format(time.RFC3339))
}
