package conformance

import (
	"maps"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/test/cruisecontrol"
)

// shortWindow is the longest partition.metrics.window.ms that these tests allow a real Cruise Control.
const shortWindow = 20 * time.Second

func withShortWindows(c *cruisecontrol.Config) { c.PartitionMetricsWindow = shortWindow }

// windows returns monitoredWindows, and checks that numMonitoredWindows counts them all.
func (t *target) windows() map[string]any {
	t.Helper()
	state := t.ok(get("/state?json=true&substates=monitor&verbose=true")).at("MonitorState").(map[string]any)
	windows := state["monitoredWindows"].(map[string]any)
	if count := number(state, "numMonitoredWindows"); int(count) != len(windows) {
		t.Errorf("numMonitoredWindows is %v, of %v", count, windows)
	}
	return windows
}

func TestWindowsOutlastSilence(t *testing.T) {
	c := newTarget(t, withShortWindows)
	c.mutating()
	c.ready()
	resume := post("/resume_sampling?json=true&reason=%s", token())
	c.ok(post("/pause_sampling?json=true&reason=%s", token()))
	before := c.windows()
	c.sleep(7 * shortWindow)
	if after := c.windows(); !maps.Equal(before, after) {
		t.Errorf("the windows were %v, and are %v", before, after)
	}
	c.ok(post("/rebalance?json=true&dryrun=true&reason=%s", token()))

	c.ok(resume)
	c.until("new windows", func() bool { return !maps.Equal(before, c.windows()) })
	empty := 0
	for _, coverage := range c.windows() {
		if coverage == 0.0 {
			empty++
		}
	}
	if empty == 0 {
		t.Errorf("no window without samples is listed: %v", c.windows())
	}
}

func TestTooManyMovementsFailOnlyTheExecution(t *testing.T) {
	c, broker := prepared(t)
	const request = "/remove_broker?json=true&dryrun=%t&max_partition_movements_in_cluster=1251&brokerid=%d&reason=%s"
	c.ok(post(request, true, broker, token()))
	if r := c.send(post(request, false, broker, token())); !strings.Contains(r.message(), "number of allowed movements in cluster [1250]") {
		t.Errorf("got %d: %s", r.status, r.body)
	}
}
