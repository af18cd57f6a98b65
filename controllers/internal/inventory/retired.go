package inventory

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// RetiredVoters returns the directory IDs that quorum recoveries have replaced.
func (c *Cluster) RetiredVoters() []string {
	return sets.List(sets.New(strings.Fields(strings.Join(c.annotations(v1beta1.AnnotationRetiredVoters), " "))...))
}
