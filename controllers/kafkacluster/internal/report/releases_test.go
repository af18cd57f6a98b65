package report

import (
	"strings"
	"testing"

	"koperator.dev/koperator/controllers/internal/snapshot/snapshottest"
)

// The first warning is the one that MESSAGE shows.
func TestReleaseThatLosesDataIsTheFirstWarning(t *testing.T) {
	kc := snapshottest.Orders()
	kc.Spec.Version = "4.0.0"
	c := snapshottest.Running(t, kc)
	for version, want := range map[string]string{
		"4.0.0": "(KAFKA-18991): set spec.version to 4.0.1",
		"4.0.1": "(KAFKA-18991), and nodes still run it: let them restart with 4.0.1",
	} {
		c.Resource.Spec.Version = version
		if got := Warnings(c.Snapshot()); !strings.HasSuffix(got[0], want) {
			t.Errorf("with Kafka %s, the warnings are %q", version, got)
		}
	}
}
