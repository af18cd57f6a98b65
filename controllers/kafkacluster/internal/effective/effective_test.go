package effective

import (
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/reconcile"
)

var orders = &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: "kafka"}}

func values(text string) map[string]string {
	all := map[string]string{}
	for field := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(field, "=")
		all[key] = value
	}
	return all
}

func messages(byNode map[int32][]Difference) string {
	var all []string
	for _, f := range Findings(byNode) {
		all = append(all, f.Message(orders, ""))
	}
	return strings.Join(all, "\n")
}

func TestCompare(t *testing.T) {
	const unset = "kubectl koperator unset orders -n kafka "
	for name, c := range map[string]struct {
		spec, file, shared, own string
		ourShared, ourOwn       []string
		want                    string
	}{
		"the spec's value is in effect": {spec: "log.retention.ms=9", shared: "log.retention.ms=9"},
		"the spec lacks the property":   {spec: "num.io.threads=4", file: "num.io.threads=4", own: "log.retention.ms=9"},
		"a foreign value is the same":   {spec: "log.cleaner.io.max.bytes.per.second=10000000", own: "log.cleaner.io.max.bytes.per.second=1.0E7"},
		"it is the same in other units": {spec: "log.retention.hours=1", shared: "log.retention.ms=3600000"},
		"both have no limit":            {spec: "log.retention.hours=-1", shared: "log.retention.ms=-1"},
		"a restart is pending":          {spec: "num.partitions=3", file: "num.partitions=1"},
		"the spec contradicts itself":   {spec: "log.retention.hours=1 log.retention.ms=9", own: "log.retention.ms=9"},
		"a departed value is ours":      {spec: "log.retention.hours=1", own: "log.retention.ms=9", ourOwn: []string{"log.retention.ms"}},
		"a provider fills in the value": {spec: "compression.type=${env:CODEC}", shared: "compression.type=lz4", ourShared: []string{"compression.type"}},
		"both connection limits apply":  {spec: "max.connections=100", file: "max.connections=100", own: "listener.name.a.max.connections=5"},
		"the spec has the listener's":   {spec: "num.network.threads=3 listener.name.a.num.network.threads=4", own: "num.network.threads=3 listener.name.a.num.network.threads=4"},
		"a node keeps less": {
			spec: "log.retention.ms=2592000000", own: "log.retention.ms=600000", ourShared: []string{"log.retention.ms"},
			want: "log.retention.ms=600000 is in effect on node 100, from per-node dynamic configuration, but the spec says log.retention.ms=2592000000. " +
				"Unless it belongs in spec.nodes[].config, delete it with: " + unset + "--node=100 log.retention.ms",
		},
		"a node keeps more": {
			spec: "log.retention.ms=600000", shared: "log.retention.ms=600000", own: "log.retention.ms=-1", ourShared: []string{"log.retention.ms"},
			want: "or let Kafka delete the records that it keeps with: " + unset + "--node=100 log.retention.ms",
		},
		"a cluster-wide synonym wins": {
			spec: "log.retention.hours=720", file: "log.retention.hours=720", shared: "log.retention.ms=600000",
			want: "from cluster-wide dynamic configuration, but the spec says log.retention.hours=720. Unless it belongs in spec.config, delete it with: " + unset + "--cluster-wide log.retention.ms",
		},
		"the node has not restarted with the longer retention": {
			spec: "log.retention.hours=720", file: "log.retention.hours=1", shared: "log.retention.ms=604800000", want: "let Kafka delete the records",
		},
		"a size limits the spec's time": {
			spec: "log.retention.hours=720", own: "log.retention.bytes=1000",
			want: "log.retention.bytes=1000 is in effect on node 100, from per-node dynamic configuration, and can delete records that the spec's log.retention.hours=720 would keep",
		},
		"a time limits the spec's size": {spec: "log.retention.bytes=1000", shared: "log.retention.ms=5", want: "--cluster-wide log.retention.ms"},
		"the other limit is off":        {spec: "log.retention.bytes=1000", shared: "log.retention.ms=-1"},
		"the other limit is ours":       {spec: "log.retention.bytes=1000", own: "log.retention.ms=5", ourOwn: []string{"log.retention.ms"}},
		"the spec has both limits":      {spec: "log.retention.bytes=1000 log.retention.hours=1", shared: "log.retention.ms=3600000"},
		"a listener's value wins": {
			spec: "ssl.protocol=TLSv1.3", file: "ssl.protocol=TLSv1.3", own: "listener.name.a.ssl.protocol=TLSv1.2", want: "--node=100 listener.name.a.ssl.protocol",
		},
		"a plugin's value may be secret": {spec: "vault.token=ours", own: "vault.token=theirs", want: "vault.token=[hidden] is in effect on node 100, from per-node dynamic configuration, but the spec says vault.token=[hidden]."},
		"Kafka ignores our value": {
			spec: "compression.type=lz4", file: "compression.type=gzip", ourShared: []string{"compression.type"},
			want: "from the server.properties of the last start, but the spec says compression.type=lz4. Look for the cause with: kubectl koperator logs orders 100 -n kafka",
		},
	} {
		w := Wanted{Config: values(c.spec), Managed: map[kafka.Source][]string{kafka.FromCluster: c.ourShared, kafka.FromNode: c.ourOwn}}
		have := kafka.Settings{Properties: kafkafake.InEffect(values(c.file), values(c.shared), values(c.own))}
		if got := messages(map[int32][]Difference{100: Compare(w, have)}); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestFindingsPutRetentionFirstAndFitIntoAMessage(t *testing.T) {
	byNode := map[int32][]Difference{}
	for id := range int32(1000) {
		byNode[100_000+id] = []Difference{
			{Kind: LogLevel, Name: "root", Value: "DEBUG", Want: "INFO"},
			{Kind: Foreign, Key: "compression.type", Name: "compression.type", Source: kafka.FromNode},
			{Kind: Foreign, Key: "log.cleanup.policy", Name: "log.cleanup.policy", Value: strings.Repeat("delete,", 500), Source: kafka.FromNode},
		}
	}
	lines := strings.Split(messages(byNode), "\n")
	for i, ending := range []string{",100029 log.cleanup.policy", ",100029 compression.type", ",100029 --loggers root"} {
		if !strings.HasSuffix(lines[i], ending) || !strings.Contains(lines[i], "and 970 more") || len(lines[i]) > reconcile.MaxMessage-150 {
			t.Errorf("got %d bytes: %s", len(lines[i]), lines[i])
		}
	}
}

func TestCheckReportsWhatLasts(t *testing.T) {
	w := Wanted{Config: values("compression.type=lz4"), LogLevels: values("root=INFO")}
	answer := func(file, own, level string) kafka.Settings {
		return kafka.Settings{Properties: kafkafake.InEffect(values("compression.type="+file), nil, values(own)), LogLevels: values("root=" + level)}
	}
	well, check, now := answer("lz4", "", "INFO"), &Check{}, time.Now()
	for i, step := range []struct {
		after   time.Duration
		process string
		have    kafka.Settings
		err     error
		isDue   bool
		want    string
	}{
		{0, "a", answer("gzip", "", "WARN"), nil, true, ""}, // neither has reached the node yet
		{Interval - time.Second, "a", well, nil, false, ""},
		{time.Second, "a", answer("gzip", "", "INFO"), nil, true, "Look for the cause"},
		{time.Minute, "a", answer("gzip", "", "INFO"), nil, true, "Look for the cause"},
		{time.Minute, "a", well, nil, true, ""},
		{Interval, "a", answer("lz4", "", "DEBUG"), nil, true, "logger root is at DEBUG on node 1, but the spec says INFO"},
		{time.Second, "a", well, nil, false, "logger root"},
		{time.Second, "b", well, nil, true, ""},
		{Interval, "b", answer("gzip", "", "INFO"), nil, true, ""},
		{time.Second, "c", answer("gzip", "", "INFO"), nil, true, ""},
		{Interval, "c", kafka.Settings{}, errors.New("timeout"), true, ""},
		{Interval, "c", kafka.Settings{}, errors.New("timeout"), true, "cannot be read"},
		{time.Minute, "c", answer("lz4", "compression.type=zstd", "INFO"), nil, true, "delete it with"},
		{time.Minute, "c", kafka.Settings{}, errors.New("timeout"), true, "delete it with"},
		{30 * time.Second, "c", well, nil, false, "delete it with"},
		{time.Minute, "c", kafka.Settings{}, errors.New("timeout"), true, "delete it with"},
		{2 * time.Minute, "c", kafka.Settings{}, errors.New("timeout"), true, "cannot be read"},
		{-time.Hour, "c", well, nil, true, ""},
	} {
		now = now.Add(step.after)
		isDue := check.IsDue(w, step.process, now)
		if isDue {
			check.Record(w, step.process, step.have, step.err, now)
		}
		got := messages(map[int32][]Difference{1: check.Reported})
		if isDue != step.isDue || !strings.Contains(got, step.want) || (got == "") != (step.want == "") {
			t.Errorf("step %d: due: %t, reported: %q", i, isDue, got)
		}
	}
	if w.Config["compression.type"] = "zstd"; !check.IsDue(w, "c", now) {
		t.Error("a change of the spec is not checked at once")
	}
	if check.IsDue(Wanted{}, "c", now.Add(time.Hour)) {
		t.Error("a node is asked although there is nothing to compare")
	}
}

func TestLoggerThatIsOffNeedsARestart(t *testing.T) {
	found := Compare(Wanted{LogLevels: values("kafka.log=OFF")}, kafka.Settings{LogLevels: values("kafka.log=INFO")})
	if got := messages(map[int32][]Difference{100: found}); !strings.HasSuffix(got, "kubectl koperator restart orders 100 -n kafka") {
		t.Error(got)
	}
}

func TestValueThatDeletesRecordsComesFirst(t *testing.T) {
	keeping := func(value string) []Difference {
		return []Difference{{Key: "log.retention.hours", Want: "1", Name: "log.retention.ms", Value: value}}
	}
	if first := Findings(map[int32][]Difference{100: keeping("-1"), 101: keeping("10000")})[0]; first.Nodes[0] != 101 {
		t.Errorf("got %+v", first)
	}
}
