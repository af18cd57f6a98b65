package main

import (
	"context"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/advice"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
)

func ordersWithLogging() *v1beta1.KafkaCluster {
	return &v1beta1.KafkaCluster{ObjectMeta: metav1.ObjectMeta{Name: "orders", Namespace: "kafka"}, Spec: v1beta1.KafkaClusterSpec{
		NodeGroups:   []v1beta1.NodeGroup{{Name: "all", Roles: []v1beta1.Role{v1beta1.RoleBroker}, IDs: []int32{100, 101}}},
		NodeTemplate: v1beta1.NodeTemplate{Config: v1beta1.Config{"log.segment.bytes": "2000000"}},
		Logging:      &v1beta1.Logging{Loggers: map[string]v1beta1.LogLevel{"kafka.network.RequestChannel$": "ERROR"}},
	}}
}

// paste splits a command as a shell does, and runs it on a fake Kafka. It reports whether the user was asked, who refuses.
func paste(t *testing.T, k *kafkafake.Kafka, command string) (isAsked bool, err error) {
	t.Helper()
	words, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\0' `+strings.TrimPrefix(command, "kubectl koperator unset orders -n kafka")).Output()
	if err != nil {
		t.Fatal(err)
	}
	u := &unset{target: &target{kc: ordersWithLogging(), out: &strings.Builder{}}, admin: k}
	parsed := u.command()
	if err := parsed.ParseFlags(strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00")); err != nil {
		t.Fatal(err)
	}
	if err := parsed.ValidateFlagGroups(); err != nil {
		return false, err
	}
	if err := u.takeKeys(parsed.Flags().Args()); err != nil {
		return false, err
	}
	for _, node := range u.nodes {
		u.ids = append(u.ids, map[string]int32{"100": 100, "101": 101}[node])
	}
	err = u.run(context.Background(), func() bool { isAsked = true; return false })
	return isAsked, err
}

func changesTo(k *kafkafake.Kafka) (changes []string) {
	for _, call := range k.Calls() {
		if !slices.Contains([]string{"DynamicConfig", "Settings", "TopicConfigs"}, call.Method) {
			changes = append(changes, call.Method+" "+call.Args)
		}
	}
	return changes
}

func TestUnsetDoesWhatMessagesAdvise(t *testing.T) {
	kc := ordersWithLogging()
	for command, want := range map[string]string{
		advice.UnsetCommand(kc, []int32{100, 101}, "num.io.threads", "compression.type"):                    "AlterDynamicConfig 100 -compression.type -num.io.threads; AlterDynamicConfig 101 -num.io.threads",
		advice.UnsetCommand(kc, nil, "compression.type"):                                                    "AlterDynamicConfig cluster -compression.type",
		advice.UnsetCommand(kc, nil, "log.segment.bytes"):                                                   "AlterDynamicConfig cluster log.segment.bytes=2000000", // not the one that a node started with
		advice.UnsetCommand(kc, []int32{100}, "log.segment.bytes"):                                          "AlterDynamicConfig 100 -log.segment.bytes",
		advice.UnsetCommand(kc, nil, "num.io.threads"):                                                      "",
		advice.UnsetLoggersCommand(kc, []int32{101}, "root", "kafka.network.RequestChannel$"):               "SetLogLevels 101 kafka.network.RequestChannel$=ERROR root=INFO",
		advice.UnsetTopicCommand(kc, []string{"-clicks", "views"}, "leader.replication.throttled.replicas"): "AlterTopicConfigs -clicks: -leader.replication.throttled.replicas; AlterTopicConfigs views: -leader.replication.throttled.replicas",
		advice.UnsetQuotaCommand(kc, "CN=app, O=it's", "$(id) `x`", kafka.ProducerByteRate):                 `AlterClientQuotas "CN=app, O=it's" "$(id) ` + "`x`" + `" map[] without producer_byte_rate`,
		advice.UnsetQuotaCommand(kc, kafka.DefaultUser, kafka.DefaultClientID, "request_share"):             `AlterClientQuotas "" "" map[] without request_share`,
	} {
		k := kafkafake.New()
		k.AddBrokers(100, 101)
		k.AddTopic("-clicks", 1, []int32{100})
		k.AddTopic("views", 1, []int32{100})
		k.Edit(func(s *kafkafake.State) {
			s.Configs[100] = map[string]string{"num.io.threads": "4", "compression.type": "lz4", "log.segment.bytes": "5"}
			s.Configs[101] = map[string]string{"num.io.threads": "4"}
			s.Configs[kafka.ClusterWide] = map[string]string{"compression.type": "zstd", "log.segment.bytes": "6"}
			s.TopicConfigs["views"] = map[string]string{"leader.replication.throttled.replicas": "0:100"}
			s.TopicConfigs["-clicks"] = map[string]string{"leader.replication.throttled.replicas": "*"}
		})
		isAsked, err := paste(t, k, command)
		if got := strings.Join(changesTo(k), "; "); got != want || isAsked || err != nil {
			t.Errorf("%s\n got %s (asked: %t, error: %v)\nwant %s", command, got, isAsked, err, want)
		}
	}
}

func TestUnsetAsksBeforeKafkaMayDeleteRecords(t *testing.T) {
	const retention, week = "log.retention.ms", "604800000"
	for name, c := range map[string]struct {
		flag              string
		file, shared, own map[string]string
		mustAsk           bool
	}{
		"a longer retention follows":         {flag: "--node=100", shared: map[string]string{retention: week}, own: map[string]string{retention: "600000"}},
		"an unlimited retention follows":     {flag: "--node=100", shared: map[string]string{retention: "-1"}, own: map[string]string{retention: week}},
		"a shorter retention follows":        {flag: "--node=100", shared: map[string]string{retention: "600000"}, own: map[string]string{retention: week}, mustAsk: true},
		"an unlimited retention ends":        {flag: "--node=100", shared: map[string]string{retention: week}, own: map[string]string{retention: "-1"}, mustAsk: true},
		"the file has more hours":            {flag: "--cluster-wide", file: map[string]string{"log.retention.hours": "720"}, shared: map[string]string{retention: week}},
		"the file has fewer hours":           {flag: "--cluster-wide", file: map[string]string{"log.retention.hours": "1"}, shared: map[string]string{retention: week}, mustAsk: true},
		"it is unknown what follows":         {flag: "--node=100", own: map[string]string{retention: week}, mustAsk: true},
		"only the second node keeps records": {flag: "--node=101,100", shared: map[string]string{retention: "600000"}, own: map[string]string{retention: week}, mustAsk: true},
	} {
		k := kafkafake.New()
		k.AddBrokers(100, 101)
		k.Edit(func(s *kafkafake.State) {
			s.Files = map[int32]map[string]string{100: c.file, 101: c.file}
			maps.Copy(s.Configs, map[int32]map[string]string{kafka.ClusterWide: c.shared, 100: c.own, 101: {retention: "1"}})
		})
		isAsked, err := paste(t, k, c.flag+" "+retention)
		if isChanged := len(changesTo(k)) > 0; isAsked != c.mustAsk || isChanged == c.mustAsk || (err != nil) != c.mustAsk {
			t.Errorf("%s: asked: %t, changes: %v, error: %v", name, isAsked, changesTo(k), err)
		}
	}
}

func TestUnsetAsksBeforeATopicLosesItsRetention(t *testing.T) {
	k := kafkafake.New()
	k.AddBrokers(100)
	k.AddTopic("clicks", 1, []int32{100})
	k.Edit(func(s *kafkafake.State) { s.TopicConfigs["clicks"] = map[string]string{"retention.ms": "-1"} })
	if isAsked, err := paste(t, k, "--topic=clicks retention.ms"); !isAsked || err == nil || len(changesTo(k)) > 0 {
		t.Errorf("asked: %t, changes: %v, error: %v", isAsked, changesTo(k), err)
	}
}

func TestUnsetRefusesMistakes(t *testing.T) {
	for arguments, want := range map[string]string{
		"num.io.threads": "at least one of the flags",
		"--node=100 --cluster-wide num.io.threads": "none of the others can be",
		"--node= num.io.threads":                   "must not be empty",
		"--node=100 num.io.threads=8":              "without their values",
		"--node=100 cordoned.log.dirs":             "only Koperator sets",
		"--cluster-wide --loggers root":            "--loggers needs --node",
		"--kafka-user=app producer_byte_rate":      "missing [client-id]",
		"--topic=gone retention.ms":                `no topic "gone"`,
	} {
		k := kafkafake.New()
		k.AddBrokers(100)
		if _, err := paste(t, k, arguments); err == nil || !strings.Contains(err.Error(), want) || len(changesTo(k)) > 0 {
			t.Errorf("%s: got %v and %v, want %q", arguments, err, changesTo(k), want)
		}
	}
}
