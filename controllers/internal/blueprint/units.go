package blueprint

import (
	"fmt"

	"koperator.dev/koperator/controllers/internal/desired"
	"koperator.dev/koperator/internal/units"
)

// leastHeap is the API's minimum for jvm.heap. A heap that follows from the memory request can be smaller.
const leastHeap = 32 << 20

// checkUnits refuses a Pod that could never start, so that the running one stays.
func (r *rendered) checkUnits() error {
	if desired.InitialHeap(r.Heap) > desired.MaxHeap(r.Heap) {
		return fmt.Errorf("its initial heap exceeds its maximum (%s), so the JVM would not start: set jvm.heap instead of -Xms and -Xmx", r.Heap)
	}
	if err := units.Check(r.Pod.Spec, desired.KafkaContainer); err != nil || desired.MaxHeap(r.Heap) >= leastHeap {
		return err
	}
	return fmt.Errorf("its heap (%s) is too small to start Kafka, and resources.requests.memory is %s: write an amount such as 512Mi or 4Gi", r.Heap, r.Resources.Requests.Memory())
}
