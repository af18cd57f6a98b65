package inventory

import (
	"strconv"

	"koperator.dev/koperator/controllers/internal/desired"
)

func (c *Cluster) readPlainRevision() {
	for _, stored := range c.annotations(desired.AnnotationPlainRevision) {
		revision, _ := strconv.Atoi(stored)
		c.PlainRevision = max(c.PlainRevision, revision)
	}
}
