// Package timeouts has the waits before broker-manager gives up on a process or a worker node.
package timeouts

import "time"

const (
	// Fenced is how long a running broker may stay fenced before it counts as hanging. This excludes log recovery, during which a broker
	// has not opened its port yet.
	Fenced = 3 * time.Minute / speedup
	// Silent is the same for a controller. It leaves time to fetch a large snapshot of the metadata.
	Silent = 5 * time.Minute / speedup
	// Worker is how long a node waits for its worker, which may return under the same name.
	Worker = 10 * time.Minute / speedup
)
