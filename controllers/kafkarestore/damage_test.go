package kafkarestore

import (
	"testing"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/testenv"
)

func TestDamageReachesTheKafkaBackupOnce(t *testing.T) {
	w := newWorld(t)
	w.createBackup()
	w.create(&v1beta1.KafkaBackup{}, `{metadata: {name: other}, spec: {clusterRef: {name: other}, destination: {s3: {bucket: backups, prefix: other}}}}`)
	w.failures = map[task.Kind]task.Report{task.Write: {Problem: "a wrong checksum", Damaged: []string{"data/a"}}}
	w.apply(bucket)
	w.settle()
	w.Clock.Step(time.Minute)
	w.settle()
	for name, want := range map[string]int{"nightly": 1, "other": 0} {
		if got := task.SuspectsOf(testenv.Get(w.World, name, &v1beta1.KafkaBackup{})); len(got) != want {
			t.Errorf("%s has learned of %v", name, got)
		}
	}
}
