//go:build e2e

package kafka_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/realkafka"
)

// TestRealKafkaMetadataLog compares what the metadata log says with what a broker says, while everything changes.
func TestRealKafkaMetadataLog(t *testing.T) {
	k := realkafka.New(t)
	k.AddController(1000, true)
	// A snapshot after every few changes.
	k.Configure(k.Nodes[1000], "metadata.log.max.record.bytes.between.snapshots=3000\n")
	disk := k.AddBroker(1, "a", 2).Dirs[1]
	k.AddBroker(2, "b", 1)
	for _, id := range []int32{1000, 1, 2} {
		k.Start(id)
	}
	l := newLogStory(t, k)
	topic := func(name string, partitions int32, replicas int16, config map[string]string) func() error {
		return func() error {
			return l.admin.CreateTopics(t.Context(), kafka.NewTopic{Name: name, Partitions: partitions, ReplicationFactor: replicas, Config: config})
		}
	}
	for _, step := range []struct {
		what string
		do   func() error
	}{
		{"a topic", topic("a", 3, 2, map[string]string{"min.insync.replicas": "2"})},
		{"another topic", topic("b", 1, 1, nil)},
		{"more partitions", func() error { return second(l.plain.CreatePartitions(t.Context(), 2, "b")) }},
		{"a default for the cluster", func() error {
			return l.admin.AlterDynamicConfig(t.Context(), kafka.ClusterWide, map[string]string{"min.insync.replicas": "2"}, nil)
		}},
		{"a topic's config is removed", func() error {
			return l.admin.AlterTopicConfigs(t.Context(), map[string]kafka.ConfigChange{"a": {Remove: []string{"min.insync.replicas"}}})
		}},
		{"a reassignment", func() error { return l.reassign("a", 3) }},
		{"a topic is deleted", func() error { return second(l.plain.DeleteTopic(t.Context(), "b")) }},
		{"a topic of this name again", topic("b", 2, 1, map[string]string{"min.insync.replicas": "1"})},
		{"a broker is killed", func() error { k.Stop(2, syscall.SIGKILL); return nil }},
		{"it is fenced", func() error { return l.until(func(c kafka.Cluster) bool { return c.Brokers[2].Fenced }) }},
		{"a reassignment that waits for it", func() error { return l.reassign("b", 2) }},
		{"the broker is back", func() error { k.Start(2); return nil }},
		{"the controller restarts", func() error { k.Stop(1000, syscall.SIGTERM); k.Start(1000); return nil }},
		{"a disk fails", func() error {
			return errors.Join(os.Rename(disk, disk+"-away"), os.WriteFile(disk, nil, 0o600), l.untilWorking(1))
		}},
		{"its broker starts without it", func() error { k.Stop(1, syscall.SIGTERM); k.Start(1); return l.untilWorking(1) }},
		{"its broker starts with it", func() error {
			k.Stop(1, syscall.SIGTERM)
			err := errors.Join(os.Remove(disk), os.Rename(disk+"-away", disk))
			k.Start(1)
			return errors.Join(err, l.untilWorking(2))
		}},
		{"many topics", func() error {
			names := make([]string, 500)
			for i := range names {
				names[i] = fmt.Sprintf("many-%d", i)
			}
			return second(l.plain.CreateTopics(t.Context(), 3, 2, nil, names...))
		}},
	} {
		start := time.Now()
		if err := step.do(); err != nil {
			t.Fatalf("%s: %v", step.what, err)
		}
		l.matches(step.what, start)
	}
	l.tells(topic("news", 1, 1, nil))
	if snapshots, _ := filepath.Glob(filepath.Join(k.Nodes[1000].Dirs[0], "__cluster_metadata-0", "*.checkpoint")); len(snapshots) < 2 {
		t.Errorf("no snapshot was made: %v", snapshots)
	}
}

// logStory has an Admin that follows the log, and somebody else.
type logStory struct {
	t       *testing.T
	k       *realkafka.Kafka
	cfg     kafka.Config
	admin   kafka.Admin
	plain   *kadm.Client
	changes chan time.Time
}

func newLogStory(t *testing.T, k *realkafka.Kafka) *logStory {
	l := &logStory{t: t, k: k, changes: make(chan time.Time, 1000)}
	l.cfg = k.Config(1, 2)
	l.plain = kadm.NewClient(k.Client(l.cfg))
	withHook := l.cfg
	withHook.OnChange = func() { l.changes <- time.Now() }
	l.admin = k.Admin(withHook)
	return l
}

// reassign moves all partitions of a topic to broker 2 alone.
func (l *logStory) reassign(topic string, partitions int32) error {
	var req kadm.AlterPartitionAssignmentsReq
	for p := range partitions {
		req.Assign(topic, p, []int32{2})
	}
	resp, err := l.plain.AlterPartitionAssignments(l.t.Context(), req)
	if err != nil {
		return err
	}
	return resp.Error()
}

func (l *logStory) until(done func(kafka.Cluster) bool) error {
	ctx, cancel := context.WithTimeout(l.t.Context(), 20*time.Second)
	defer cancel()
	for {
		c, err := l.admin.Describe(ctx)
		if err != nil || done(c) {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// untilWorking waits until broker 1 serves with so many log directories.
func (l *logStory) untilWorking(dirs int) error {
	return l.until(func(c kafka.Cluster) bool { return c.Serves(1) && c.Brokers[1].WorkingLogDirs == dirs })
}

// matches waits until the broker says what the log says to a reader that has followed it, and to one that begins with a
// snapshot.
func (l *logStory) matches(what string, start time.Time) {
	l.t.Helper()
	withoutControllers := l.cfg
	withoutControllers.Controllers = nil
	var log string
	l.k.Eventually(what, 30*time.Second, func() bool {
		log = l.describe(l.admin)
		return l.describeAnew(l.cfg) == log && l.describeAnew(withoutControllers) == log
	})
	l.t.Logf("%s, after %v: %.600s", what, time.Since(start).Round(time.Millisecond), log)
}

// tells measures how long a change takes to reach OnChange.
func (l *logStory) tells(change func() error) {
	l.t.Helper()
	time.Sleep(time.Second)
	for len(l.changes) > 0 {
		<-l.changes
	}
	must(l.t, 0, change())
	start := time.Now()
	select {
	case <-l.changes:
		l.t.Logf("told after %v", time.Since(start).Round(time.Millisecond))
	case <-time.After(2 * time.Second):
		l.t.Error("nobody is told of a change")
	}
}

// describe leaves out what only the log says.
func (l *logStory) describe(admin kafka.Admin) string {
	c, err := admin.Describe(l.t.Context())
	c.MetadataVersion, c.LastChange, c.FromBroker, c.Partitions, c.Brokers = 0, 0, true, slices.Clone(c.Partitions), maps.Clone(c.Brokers)
	for id, b := range c.Brokers {
		b.WorkingLogDirs = 0
		c.Brokers[id] = b
	}
	for i := range c.Partitions {
		c.Partitions[i].Eligible = nil
	}
	return fmt.Sprintf("%+v %v", c, err)
}

// describeAnew asks with an Admin that remembers nothing.
func (l *logStory) describeAnew(cfg kafka.Config) string {
	admin, err := kafka.New(cfg)
	must(l.t, 0, err)
	defer admin.Close()
	return l.describe(admin)
}
