//go:build shorttimeouts

package timeouts

// speedup spares end-to-end tests the real waits, which the simulation checks on its own clock.
const speedup = 4
