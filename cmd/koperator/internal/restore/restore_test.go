package restore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/kafka/kafkafake"
	"koperator.dev/koperator/internal/testenv"
)

const (
	planned  = "Plan: 2 brokers, denied []"
	prepared = "Prepare: 2 brokers, denied [GROUP:* TOPIC:*]"
	written  = "Write: 0 brokers, denied [GROUP:* TOPIC:*]"
	finished = "Finish: 2 brokers, denied [GROUP:* TOPIC:*]"
)

var stories = map[string]struct {
	from   v1beta1.BackupDestination
	wanted task.Restore
	tasks  []string
	end    string
}{
	"from S3":    {from: bucket, tasks: []string{planned, prepared, written, written, finished}, end: restored},
	"from a PVC": {from: volume, tasks: []string{planned, prepared, "Serve: 0 brokers, denied [GROUP:* TOPIC:*]", written, written, finished}, end: restored},
	"one topic": {
		from: bucket, wanted: task.Restore{Topic: "payments"},
		tasks: []string{planned, "Prepare: 2 brokers, denied [TOPIC:payments]", "Produce: 2 brokers, denied [TOPIC:payments]"},
		end:   `2 brokers, denied [], held "payments", left [journal]`,
	},
}

// Each story runs without an interruption, and then with one before and after each of its writes.
func TestOrderOfSteps(t *testing.T) {
	for name, story := range stories {
		play := func(t *testing.T, crash *testenv.Crash) *world {
			w := newWorld(t)
			w.from, w.wanted, w.Crash = story.from, story.wanted, crash
			err := w.restore()
			if crash != nil {
				w.Crash, err = nil, nil
				if !isComplete(w) {
					err = w.restore()
				}
				w.ran = slices.Concat([]string{planned}, slices.DeleteFunc(w.ran, func(ran string) bool { return ran == planned }))
			}
			if err != nil || !slices.Equal(w.ran, story.tasks) {
				t.Errorf("%v, after running\n%s", err, strings.Join(w.ran, "\n"))
			}
			w.requireState(story.end)
			return w
		}
		t.Run(name, func(t *testing.T) {
			for at, writes := 0, play(t, nil).Writes; at < len(writes); at += testenv.Stride(t) {
				for _, after := range []bool{false, true} {
					t.Run(fmt.Sprint(writes[at], " after=", after), func(t *testing.T) { play(t, &testenv.Crash{At: at + 1, After: after}) })
				}
			}
		})
	}
}

// isComplete reports whether the journal records the end of a restore.
func isComplete(w *world) (isSo bool) {
	w.Must(w.run(func(r *Restore, ctx context.Context) error {
		err := r.load(ctx)
		isSo = r.state.Running == nil && len(r.state.Held) > 0
		return err
	}))
	return isSo
}

func TestWriterHasItsBrokersVolumeAndUser(t *testing.T) {
	w := newWorld(t)
	w.from, w.failures = volume, map[task.Kind]task.Report{task.Write: {}}
	w.requireError(w.restore(), "has failed: out of memory")
	pod := testenv.Get(w.World, "orders-1", &corev1.Pod{})
	job, err := task.Parse(containerOf(pod).Args[1])
	w.Must(err)
	var claims []string
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			claims = append(claims, v.PersistentVolumeClaim.ClaimName)
		}
	}
	if got := fmt.Sprint(claims, *pod.Spec.SecurityContext.RunAsUser, " ", job.Server); got != "[orders-1-a] 1000 192.0.2.1:8443" {
		t.Errorf("the PVCs, user and server are %s", got)
	}
}

func TestDryRunChangesNothing(t *testing.T) {
	w := newWorld(t)
	w.dryRun = true
	w.Must(w.restore())
	w.requireState(untouched)
	if !slices.Equal(w.ran, []string{planned}) || !strings.Contains(w.out.String(), "The plan.") {
		t.Errorf("ran %q, and said\n%s", w.ran, &w.out)
	}
}

func TestRefusalChangesNothing(t *testing.T) {
	w := newWorld(t)
	w.proposal.Refusals = []string{"topic payments has records"}
	w.requireError(w.restore(), "topic payments has records")
	w.requireState(untouched)

	w.failures = map[task.Kind]task.Report{task.Plan: {Problem: "access denied"}}
	w.requireError(w.restore(), "access denied")
	w.requireState(untouched)
}

func TestLateRefusalAdmitsClientsAndHoldsNothing(t *testing.T) {
	w := newWorld(t)
	w.failures = map[task.Kind]task.Report{task.Prepare: {Reason: task.ReasonRefused, Problem: "topic payments has records"}}
	w.requireError(w.restore(), "topic payments has records")
	w.requireState(untouched)
}

// newUnfinished has a restore whose writers have failed.
func newUnfinished(t *testing.T) *world {
	w := newWorld(t)
	w.wanted.Time, w.failures = checkpoint.Add(time.Minute), map[task.Kind]task.Report{task.Write: {Problem: "the volume is full"}}
	err := w.restore()
	w.requireError(err, "the volume is full")
	w.requireError(err, "run the command again to resume")
	w.failures = nil
	return w
}

const unfinished = `0 brokers, denied [GROUP:* TOPIC:*], held "*", left [orders-0 orders-1 orders-restore NetworkPolicy journal]`

func TestOnlyTheSameRequestResumes(t *testing.T) {
	w := newUnfinished(t)
	for _, w.wanted = range []task.Restore{{Topic: "payments"}, {Exclude: []string{"payments"}}, {Time: checkpoint.Add(time.Hour)}} {
		w.requireError(w.restore(), "is unfinished")
	}
	w.from, w.wanted = volume, task.Restore{}
	w.requireError(w.restore(), "is unfinished")
	w.requireError(w.run((*Restore).ReleaseRetention), "is unfinished")

	w.from, w.dryRun = bucket, true
	for _, w.wanted.Time = range []time.Time{{}, checkpoint.Add(time.Minute), format.RoundUp(checkpoint)} {
		w.Must(w.restore())
	}
	w.requireState(unfinished)
	w.dryRun = false
	w.Must(w.restore())
	w.requireState(restored)
}

func TestAbandon(t *testing.T) {
	w := newUnfinished(t)
	w.dryRun = true
	w.Must(w.run((*Restore).Abandon))
	w.requireState(unfinished)

	w.dryRun = false
	w.Must(w.run((*Restore).Abandon))
	w.requireState(restored)
	w.Must(w.run((*Restore).ReleaseRetention))
	w.requireState(untouched)
}

func TestReleaseRetention(t *testing.T) {
	w := newWorld(t)
	w.proposal.Held = map[string]string{"own": "60000", "default": "", "changed": "60000", "deleted": "60000"}
	for name, retention := range map[string]string{"own": "-1", "default": "-1", "changed": "5", "other": "-1"} {
		w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: name, Partitions: 1, ReplicationFactor: 1, Config: map[string]string{format.RetentionMs: retention}}))
	}
	w.Must(w.restore())
	release := func(want string) {
		t.Helper()
		w.Must(w.run((*Restore).ReleaseRetention))
		configs, err := w.kafka.TopicConfigs(w, []string{"own", "default", "changed", "other"})
		w.Must(err)
		var got []string
		for topic, config := range configs {
			got = append(got, topic+"="+config[format.RetentionMs])
		}
		if slices.Sort(got); strings.Join(got, " ") != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	w.dryRun = true
	release("changed=5 default=-1 other=-1 own=-1")
	w.requireState(restored)
	w.dryRun = false
	release("changed=5 default= other=-1 own=60000")
	w.requireState(untouched)
}

func TestClusterWithoutACLs(t *testing.T) {
	w := newWorld(t)
	w.kafka.Edit(func(s *kafkafake.State) { s.Users.NoAuthorizer = true })
	w.Must(w.restore())
	if !strings.Contains(w.out.String(), "keep clients away yourself") {
		t.Errorf("no warning in\n%s", &w.out)
	}
}

func TestVerifyRemovesItsPod(t *testing.T) {
	w := newWorld(t)
	w.failures = map[task.Kind]task.Report{task.Verify: {Problem: "a checksum is wrong"}}
	w.requireError(w.run(func(r *Restore, ctx context.Context) error { return r.Verify(ctx, nil) }), "a checksum is wrong")
	w.requireState(untouched)
}

func TestSuspendedPropertiesComeBack(t *testing.T) {
	w := newWorld(t)
	w.Must(w.kafka.CreateTopics(w, kafka.NewTopic{Name: "payments", Partitions: 1, ReplicationFactor: 1, Config: map[string]string{
		"message.timestamp.type": "CreateTime", "message.timestamp.after.max.ms": "9223372036854775807",
	}}))
	w.wanted.Topic, w.proposal.Suspended = "payments", map[string]string{"message.timestamp.type": "LogAppendTime", "message.timestamp.after.max.ms": ""}
	w.failures = map[task.Kind]task.Report{task.Produce: {Problem: "interrupted"}}
	w.requireError(w.restore(), "interrupted")
	meanwhile := w.Cluster("orders").Annotations[v1beta1.AnnotationRestoring]
	w.failures = nil
	w.Must(w.restore())
	configs, err := w.kafka.TopicConfigs(w, []string{"payments"})
	w.Must(err)
	if got := fmt.Sprint(meanwhile, configs["payments"], w.Cluster("orders").Annotations[v1beta1.AnnotationRestoring]); got != "paymentsmap[message.timestamp.type:LogAppendTime]" {
		t.Errorf("got %s", got)
	}
}
