package targetplan_test

import (
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/ledger"
	"koperator.dev/koperator/internal/backup/targetplan"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
)

type config = map[string]string

var defaults = config{"cleanup.policy": "delete", "retention.ms": "1000", "retention.bytes": "-1"}

func topic(name string, own, inherited config) format.Topic {
	effective := maps.Clone(defaults)
	maps.Copy(effective, inherited)
	return format.Topic{Name: name, ID: name, ReplicationFactor: 3, Config: own, Effective: effective, Partitions: []format.Partition{{End: 10}, {End: 20}}}
}

func target(existing ...format.Topic) targetplan.Target {
	t := targetplan.Target{Brokers: 2, Defaults: defaults, Topics: map[string]format.Topic{}, Volumes: []targetplan.Volume{{Broker: 100, Path: "/a", Total: 1000, Usable: 600}, {Total: 1000, Usable: 10}}}
	for _, topic := range existing {
		t.Topics[topic.Name] = topic
	}
	return t
}

func checkpoint(topics ...format.Topic) *format.Checkpoint { return &format.Checkpoint{Topics: topics} }

func TestTopicSettings(t *testing.T) {
	for name, c := range map[string]struct {
		own, inherited, existing config
		want, held               config
	}{
		"default retention":      {want: config{"retention.ms": "-1"}, held: config{"a": ""}},
		"the old cluster's":      {inherited: config{"retention.ms": "5", "retention.bytes": "7"}, want: config{"retention.ms": "-1", "retention.bytes": "7"}, held: config{"a": "5"}},
		"unlimited":              {inherited: config{"retention.ms": "-1"}, want: config{"retention.ms": "-1"}},
		"compacted":              {inherited: config{"cleanup.policy": "compact"}, want: config{"cleanup.policy": "compact"}},
		"a KafkaTopic was first": {own: config{"a": "1", "b": "1"}, existing: config{"b": "2", "retention.ms": "9"}, want: config{"a": "1", "retention.ms": "-1"}, held: config{"a": "9"}},
		"tiered and throttled": {
			own:  config{"remote.storage.enable": "true", "local.retention.ms": "1", "leader.replication.throttled.replicas": "*", "message.timestamp.type": "LogAppendTime"},
			want: config{"message.timestamp.type": "LogAppendTime", "retention.ms": "-1"}, held: config{"a": ""},
		},
	} {
		into, request := target(), task.Restore{}
		if c.existing != nil {
			into = target(format.Topic{Name: "a", ReplicationFactor: 2, Config: c.existing, Partitions: make([]format.Partition, 1)})
		}
		p := targetplan.New(checkpoint(topic("a", c.own, c.inherited)), request, nil, into)
		if got := p.Topics[0]; !maps.Equal(got.Config, c.want) || !maps.Equal(p.Held, c.held) || got.ReplicationFactor != 2 || len(p.Refusals) > 0 {
			t.Errorf("%s: %d replicas with %v, holding %v, refusing %v", name, got.ReplicationFactor, got.Config, p.Held, p.Refusals)
		}
	}
}

func TestAProducedTopicAcceptsAnyTimestampUntilItIsComplete(t *testing.T) {
	const kind, before, after, unlimited = "message.timestamp.type", "message.timestamp.before.max.ms", "message.timestamp.after.max.ms", "9223372036854775807"
	recreated := format.Topic{Name: "a", Config: config{kind: "LogAppendTime"}, Partitions: make([]format.Partition, 2)}
	p := targetplan.New(checkpoint(topic("a", config{after: "7"}, nil)), task.Restore{Topic: "a", Into: "a"}, nil, target(recreated))
	if got := p.Topics[0].Config; !maps.Equal(got, config{kind: "CreateTime", before: unlimited, after: unlimited, "retention.ms": "-1", "max.message.bytes": "1073741824"}) {
		t.Errorf("meanwhile: %v", got)
	}
	if !maps.Equal(p.Suspended[p.Topics[0].Name], config{kind: "LogAppendTime", before: "", after: "7", "max.message.bytes": ""}) {
		t.Errorf("afterwards: %v", p.Suspended)
	}
}

func TestRefusals(t *testing.T) {
	a, other := topic("a", nil, nil), topic("other", nil, nil)
	for _, c := range []struct {
		request task.Restore
		target  targetplan.Target
		size    int64
		want    string
	}{
		{task.Restore{}, target(), 202, ""},
		{task.Restore{}, target(), 203, "the replicas need 406 B, but the volumes can spare only 405 B"},
		{task.Restore{}, target(other), 0, "the cluster has records in other"},
		{task.Restore{Topic: "a"}, target(other), 0, ""},
		{task.Restore{Topic: "a", Into: "other"}, target(other), 0, "topic other has records"},
		{task.Restore{Topic: "a", Into: "new"}, target(a), 0, ""},
		{task.Restore{Topic: "b"}, target(), 0, "no topic b"},
		{task.Restore{Topic: "recreated"}, target(), 0, "topic recreated is empty"},
	} {
		got := strings.Join(targetplan.New(checkpoint(a, format.Topic{Name: "recreated", Partitions: make([]format.Partition, 1)}), c.request, map[format.Stream]int64{a.Stream(0): c.size}, c.target).Refusals, "; ")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q, want %q", c.request, got, c.want)
		}
	}
	p, volumes := targetplan.New(checkpoint(a), task.Restore{}, map[format.Stream]int64{a.Stream(1): 10}, target()), target().Volumes
	volumes[0].Replicas, volumes[1].Replicas = []kafka.TopicPartition{{Topic: "a", Partition: 1}}, []kafka.TopicPartition{{Topic: "a", Partition: 1}}
	if got := p.Overfull(volumes); len(got) != 1 || !strings.Contains(got[0], "broker 0 need 10 B") {
		t.Errorf("got %v", got)
	}
}

func TestThePlanSaysWhatChanges(t *testing.T) {
	c := checkpoint(topic("a", config{"remote.storage.enable": "true"}, nil), topic("u", config{"retention.ms": "-1"}, nil))
	for request, wanted := range map[*task.Restore][]string{
		{}:                      {"keep their offsets", "fewer replicas than they had: a", "without tiering: a", "and keep it: u", "Retention is held"},
		{Topic: "a", Into: "b"}: {"of a are produced into b", "NEW OFFSETS"},
	} {
		for _, want := range wanted {
			if text := targetplan.New(c, *request, nil, target()).Describe("", ""); !strings.Contains(text, want) {
				t.Errorf("%q is not in:\n%s", want, text)
			}
		}
	}
}

func TestWhatTheOldClusterManagedIsNotRestored(t *testing.T) {
	acl := func(principal, name string) format.ACL {
		return format.ACL{Principal: principal, ResourceType: 2, ResourceName: name, Operation: 2, Permission: 3}
	}
	quota := func(user string, values map[string]float64) format.Quota {
		return format.Quota{Entity: map[string]*string{"user": &user}, Values: values}
	}
	both, reading := map[string]float64{"producer_byte_rate": 1, "consumer_byte_rate": 2}, map[string]float64{"consumer_byte_rate": 2}
	c := checkpoint(topic("a", nil, nil))
	c.ACLs = []format.ACL{acl("User:shop", "*"), acl("User:*", "public"), acl("User:*", "*"), acl("User: koperator-cruise-control", "a")}
	c.ACLs = append(c.ACLs, acl("User:payments.revoked", "a"))
	c.ACLs = append(c.ACLs, format.ACL{Principal: "User:*", Host: "*", ResourceType: 2, ResourceName: "restoring", PatternType: 3, Operation: 2, Permission: 2})
	if got := targetplan.ACLs(c, c); !reflect.DeepEqual(got, c.ACLs[:2]) {
		t.Errorf("ACLs: %+v", got)
	}
	c.Quotas = []format.Quota{quota("shop", both), quota("set already", both)}
	if got := targetplan.Quotas(c, []format.Quota{quota("set already", reading)}); !reflect.DeepEqual(got, c.Quotas[:1]) {
		t.Errorf("quotas: %+v", got)
	}
	c.Quotas[1] = quota(" koperator-brake", both)
	if got := targetplan.Quotas(c, nil); !reflect.DeepEqual(got, []format.Quota{quota("shop", reading)}) {
		t.Errorf("quotas behind the disk brake: %+v", got)
	}
	c.Groups = []format.Group{{Name: "g", Offsets: []format.Offset{{Topic: "a", Offset: 15}, {Topic: "a", Partition: 1, Offset: 15}, {Topic: "a", Partition: 2}, {Topic: "gone"}}}}
	if got := targetplan.PositionsOf(c, task.Restore{}).Groups[0].Offsets; !reflect.DeepEqual(got, []format.Offset{{Topic: "a", Offset: 10}, {Topic: "a", Partition: 1, Offset: 15}}) {
		t.Errorf("offsets: %+v", got)
	}
}

func TestAdviceForClients(t *testing.T) {
	c := checkpoint(topic("a", nil, nil))
	into := target()
	into.CAs, into.Groups = []string{"current", "next"}, []string{"billing"}
	for want, cas := range map[string][]string{"the same CA": {"previous", "current"}, "ANOTHER CA": {"other"}, "does not say which CA": nil} {
		c.CAs = cas
		text := targetplan.New(c, task.Restore{}, map[format.Stream]int64{c.Topics[0].Stream(0): 5800 << 30}, into).Describe("", "")
		for _, part := range []string{want, "until they restart: billing", "Delete the local state of Kafka Streams", "about 6h35m to start"} {
			if !strings.Contains(text, part) {
				t.Errorf("%q is not in\n%s", part, text)
			}
		}
	}
}

func TestThePlanNamesWhatItsCheckpointLacks(t *testing.T) {
	at := time.Date(2027, 3, 1, 14, 0, 0, 0, time.UTC)
	losses := []ledger.Loss{
		{Topic: "c", What: "c was deleted", Before: at, IsDeletion: true}, {Topic: "a", What: "a-0 was truncated", Before: at}, {Topic: "b", What: "b was recreated", Before: at},
	}
	for want, request := range map[string]task.Restore{
		"a-0 was truncated after T, b was recreated after T, c was deleted after T": {},
		"a-0 was truncated after T, c was deleted after T":                          {Exclude: []string{"b"}},
		"b was recreated after T":                                                   {Topic: "b"},
		"c was deleted after T":                                                     {Topic: "c"},
		"":                                                                          {Topic: "d"},
	} {
		p := targetplan.New(checkpoint(topic("a", nil, nil), topic("b", nil, nil), topic("d", nil, nil)), request, nil, target())
		p.AddLosses(losses)
		want = strings.ReplaceAll(want, "T", "2027-03-01T14:00:00Z")
		_, listed, _ := strings.Cut(p.Describe("", ""), "spec.time (--time):\n")
		if p.Lacks() != want || strings.Join(strings.Fields(listed), " ") != strings.ReplaceAll(want, ",", "") {
			t.Errorf("got %q and %q, want %q", p.Lacks(), listed, want)
		}
	}
}

func TestTheLatestCheckpointIsNotChosenAfterATotalLoss(t *testing.T) {
	loss, early, late, none := time.Unix(60, 0), time.Unix(30, 0), time.Unix(50, 0), time.Time{}
	full, empty := checkpoint(topic("a", nil, nil)), checkpoint()
	for _, c := range []struct {
		latest       *format.Checkpoint
		loss, oldest time.Time
		want         string
	}{
		{full, none, early, "<nil>"},
		{empty, none, late, "<nil>"},
		{full, loss, late, "to 1970-01-01T00:01:00Z to restore them"},
		{empty, none, early, "to a time from 1970-01-01T00:00:30Z on"},
	} {
		c.latest.Since = time.Unix(40, 0)
		if got := fmt.Sprint(targetplan.CheckLatest(c.latest, c.loss, c.oldest)); !strings.Contains(got, c.want) {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestUndo(t *testing.T) {
	existing := format.Topic{Name: "a", Config: config{"retention.ms": "9", "own": "1"}, Partitions: make([]format.Partition, 1)}
	p := targetplan.New(checkpoint(topic("a", config{"own": "2", "retention.bytes": "7"}, config{"retention.bytes": "7"}), topic("b", nil, nil)), task.Restore{}, nil, target(existing))
	if got := fmt.Sprint(*p.Undo()); got != "{[b] map[a:map[retention.bytes: retention.ms:9]]}" {
		t.Errorf("got %s", got)
	}
}
