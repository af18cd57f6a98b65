package inventory

// AnnotationStopAllowed is on the ConfigMap of a node whose stop has passed the gate. While a stop waits, a lost Pod is still replaced.
const AnnotationStopAllowed = "kafka.koperator.dev/stop-allowed"

// IsOutOfService reports whether a node has been stopped on request. Its Pod may still be terminating. Without a ConfigMap the node is new,
// or was stopped before that was lost.
func (n *Node) IsOutOfService() bool {
	if n.Stop == nil || n.HasLivePod() {
		return false
	}
	return n.Config == nil || n.ConfigAnnotation(AnnotationStopAllowed) != ""
}
