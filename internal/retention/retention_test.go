package retention

import (
	"maps"
	"strings"
	"testing"
)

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
		{"local.retention.ms", "9", "-2", false},
		{"log.cleanup.policy", "compact", "delete", true},
		{"log.cleanup.policy", "delete", "compact", true},
		{"log.cleanup.policy", "compact", "", true},
		{"log.cleanup.policy", "delete, compact", "compact,delete", false},
		{"cleanup.policy", "compact,delete", "delete", false},
		{"log.retention.check.interval.ms", "9", "5", false},
		{"num.io.threads", "9", "5", false},
	} {
		if got := MayDelete(c.key, c.from, c.to); got != c.want {
			t.Errorf("%s from %q to %q: got %t", c.key, c.from, c.to, got)
		}
	}
}

func config(lines string) map[string]string {
	all := map[string]string{}
	for line := range strings.FieldsSeq(lines) {
		key, value, _ := strings.Cut(line, "=")
		all[key] = value
	}
	return all
}

func TestKept(t *testing.T) {
	for name, c := range map[string]struct {
		scope                            Scope
		previous, named, inherited, want string
	}{
		"a dropped line":            {Broker, "log.retention.ms=-1 num.io.threads=9", "", "", "log.retention.ms=-1"},
		"a misspelt line":           {Broker, "log.retention.ms=-1", "retention.ms=-1", "", "log.retention.ms=-1"},
		"an explicit value":         {Broker, "log.retention.ms=-1", "log.retention.ms=5", "", ""},
		"the same value":            {Broker, "log.retention.ms=-1", "log.retention.ms=-1", "", ""},
		"another unit":              {Broker, "log.retention.ms=-1", "log.retention.hours=1", "", ""},
		"an overridden unit":        {Broker, "log.retention.ms=-1 log.retention.hours=1", "log.retention.hours=1", "", "log.retention.ms=-1"},
		"more hours than a week":    {Broker, "log.retention.hours=169", "", "", "log.retention.hours=169"},
		"a week":                    {Broker, "log.retention.hours=168", "", "", ""},
		"a size limit":              {Broker, "log.retention.bytes=9", "", "", ""},
		"offsets":                   {Broker, "offsets.retention.minutes=600000", "", "", "offsets.retention.minutes=600000"},
		"tombstones":                {Topic, "delete.retention.ms=86400001", "", "", "delete.retention.ms=86400001"},
		"an empty policy":           {Broker, "log.cleanup.policy=", "", "", "log.cleanup.policy="},
		"a broker that keeps more":  {Topic, "retention.ms=999999999", "", "log.retention.hours=-1", ""},
		"a broker that keeps less":  {Topic, "retention.ms=7200000", "", "log.retention.hours=1", "retention.ms=7200000"},
		"a broker's name":           {Topic, "retention.ms=-1", "log.retention.ms=-1", "", "retention.ms=-1"},
		"compaction":                {Topic, "cleanup.policy=compact min.compaction.lag.ms=9", "", "", "cleanup.policy=compact min.compaction.lag.ms=9"},
		"one of two policies":       {Topic, "cleanup.policy=compact,delete", "", "", ""},
		"a broker that compacts":    {Topic, "cleanup.policy=delete", "", "log.cleanup.policy=compact", "cleanup.policy=delete"},
		"copies of remote segments": {Topic, "local.retention.ms=9", "", "log.local.retention.ms=5", ""},
	} {
		if got := c.scope.Kept(config(c.previous), config(c.named), config(c.inherited)); !maps.Equal(got, config(c.want)) {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}

func TestMisspellingAdvice(t *testing.T) {
	for scope, cases := range map[Scope]map[string]string{
		Broker: {
			"retention.ms": "use log.retention.ms", "log.retension.ms": "use log.retention.ms", "lgo.retention.ms": "use log.retention.ms",
			"KAFKA_LOG_RETENTION_HOURS": "use log.retention.hours", "logRetentionBytes": "use log.retention.bytes, in bytes",
			"log.retention.days": "use log.retention.ms, in milliseconds", "log.retention.hour": "use log.retention.hours, in hours",
			"cleanup.policy": "use log.cleanup.policy", "delete.retention.ms": "use log.cleaner.delete.retention.ms",
			"offset.retention.minutes": "use offsets.retention.minutes",
			"log.retention.ms":         "", "log.retention.check.interval.ms": "", "rlmm.config.remote.log.metadata.topic.retention.ms": "",
		},
		Topic: {
			"log.retention.ms": "use retention.ms", "retention.hours": "use retention.ms, in milliseconds", "Cleanup.Policy": "use cleanup.policy",
			"retention.ms": "", "max.compaction.lag.ms": "", "segment.ms": "", "offsets.retention.minutes": "",
		},
	} {
		for key, want := range cases {
			if got := scope.MisspellingAdvice(key); got != want {
				t.Errorf("%s: got %q, want %q", key, got, want)
			}
		}
	}
}

func TestImplied(t *testing.T) {
	for old, want := range map[string]string{
		"log.retention.bytes=9":                          "log.retention.hours=168 log.cleanup.policy=delete",
		"log.retention.minutes=9":                        "log.cleanup.policy=delete",
		"log.retention.ms=-1 log.cleanup.policy=compact": "",
	} {
		if got := Implied(config(old)); !maps.Equal(got, config(want)) {
			t.Errorf("%s: got %v, want %s", old, got, want)
		}
	}
}
