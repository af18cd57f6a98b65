package brokerconfig

import (
	"slices"

	"koperator.dev/koperator/controllers/internal/snapshot"
	"koperator.dev/koperator/internal/kafka"
)

// needsOnlyFiles reports whether a line stands for an adopted cluster's unknown one, and every broker has it in its file. A dynamic value
// would replace one that the previous cluster has set, and would stay in effect if the adoption is reverted.
func (d *dynamic) needsOnlyFiles(key, value string) bool {
	if !d.Kept.IsAdopted(key) || slices.Contains(d.record.Owned(kafka.ClusterWide), key) {
		return false
	}
	return !d.Any(func(n *snapshot.Node) bool { return n.Broker && n.Config != nil && valueInFile(n, key) != value })
}
