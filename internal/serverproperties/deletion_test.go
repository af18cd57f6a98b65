package serverproperties

import "testing"

func TestMayDelete(t *testing.T) {
	for _, c := range []struct {
		key, from, to string
		want          bool
	}{
		{"log.retention.ms", "5", "9", false},
		{"log.retention.ms", "9", "5", true},
		{"log.retention.bytes", "9", "-1", false},
		{"retention.bytes", "-1", "9", true},
		{"log.retention.ms", "9", "", true},
		{"log.cleanup.policy", "compact", "delete", true},
		{"log.cleanup.policy", "compact, delete", "compact,delete", false},
		{"num.io.threads", "9", "5", false},
	} {
		if got := MayDelete(c.key, c.from, c.to); got != c.want {
			t.Errorf("%s from %q to %q: got %t", c.key, c.from, c.to, got)
		}
	}
}
