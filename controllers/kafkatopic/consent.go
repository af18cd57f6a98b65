package kafkatopic

import (
	"fmt"
	"strconv"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// consent is an annotation with which a user allows one thing. Its value names that thing, so it allows nothing later if it stays in Git.
// Koperator never removes it, because a GitOps tool would put it back.
type consent struct {
	on                *v1beta1.KafkaTopic
	annotation, value string
}

func (t *topic) consentToDelete() consent {
	return consent{t.KafkaTopic, v1beta1.AnnotationConfirmDeletion, t.name}
}

func (t *topic) consentToPartitions() consent {
	return consent{t.KafkaTopic, v1beta1.AnnotationConfirmPartitions, strconv.Itoa(int(t.Spec.Partitions))}
}

func (t *topic) consentToLoss(l loss) consent {
	return consent{t.KafkaTopic, v1beta1.AnnotationConfirmLoss, stamp(l.time())}
}

func (c consent) isGiven() bool { return c.on.Annotations[c.annotation] == c.value }

// command gives the consent.
func (c consent) command() string {
	return fmt.Sprintf("kubectl annotate kafkatopic %s -n %s --overwrite %s=%s", c.on.Name, c.on.Namespace, c.annotation, c.value)
}
