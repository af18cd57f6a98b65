package cluster

// DefaultReplication is the replication factor and the min.insync.replicas of a cluster whose configuration sets neither. The factor
// follows the number of brokers up to three, so a fourth broker changes nothing. With two brokers, min.insync.replicas stays 1:
// with 2, the loss of either broker would stop all writes.
func DefaultReplication(brokers int) (factor, minISR int) {
	const most = 3
	if brokers < most {
		return max(brokers, 1), 1
	}
	return most, most - 1
}
