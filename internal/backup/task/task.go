// Package task is the contract with the Pods that back up and restore. Each runs `broker-manager backup TASK`, where TASK is JSON, and
// reports in its log. So they need no access to the API server, and whoever started them needs none to the destination.
package task

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/cluster"
)

// Command is the subcommand of broker-manager.
const Command = "backup"

// Kind is what a Pod does.
type Kind string

const (
	// Copy is a KafkaBackup's worker.
	Copy   Kind = "Copy"
	Verify Kind = "Verify"
	// Plan chooses the checkpoint of a restore, and changes nothing.
	Plan Kind = "Plan"
	// Inspect reads the latest checkpoint for a restore that waits for a disaster. It does not use Kafka.
	Inspect Kind = "Inspect"
	// Prepare creates the topics.
	Prepare Kind = "Prepare"
	// Serve offers a PVC's files to the Write tasks.
	Serve Kind = "Serve"
	// Write stages the records on the volumes of one stopped broker, where Kafka does not see them.
	Write Kind = "Write"
	// Install gives them to Kafka, once all brokers have theirs.
	Install Kind = "Install"
	// Discard deletes what an abandoned Write has staged.
	Discard Kind = "Discard"
	// Finish restores groups, ACLs and quotas.
	Finish Kind = "Finish"
	// Produce restores some topics and their groups, in place of Write and Finish.
	Produce Kind = "Produce"
)

// Task contains no secret.
type Task struct {
	Kind        Kind
	Destination v1beta1.BackupDestination
	Worker      Worker  `json:",omitzero"`
	Restore     Restore `json:",omitzero"`
	// Seeds are the brokers to restore into. A worker finds its own in its Secret.
	Seeds []string `json:",omitempty"`
	// Server is the address of the Serve task, if the Pod does not mount the destination.
	Server string `json:",omitempty"`
	// LogDirs are those of the broker to write.
	LogDirs []string `json:",omitempty"`
}

// Worker is one of Count workers. The first also writes the checkpoints.
type Worker struct {
	Namespace, Name     string
	Index, Count        int
	Topics              Selection
	Interval, Retention time.Duration
	// Keep is a time that a KafkaRestore is restoring, so that its checkpoint must not expire.
	Keep time.Time `json:",omitzero"`
	// HistoryRetention is how long an earlier history is kept after its last checkpoint, or zero for no limit.
	HistoryRetention time.Duration `json:",omitempty"`
	Verification     Verification  `json:",omitzero"`
	// Suspects are files to check at once.
	Suspects Suspects `json:",omitempty"`
}

// Verification is zero for a worker that verifies nothing. MaxRate is in bytes per second, or zero for no limit.
type Verification struct {
	Every   time.Duration
	MaxRate int64 `json:",omitempty"`
}

// Restore says what to restore.
type Restore struct {
	// ID is the same in all attempts at one restore.
	ID string
	// Time is the wanted time, or zero for the latest. After Plan, it is that of the checkpoint.
	Time time.Time `json:",omitzero"`
	// Topic is the first topic to restore, under the name Into. It is empty for the whole cluster.
	Topic, Into string `json:",omitempty"`
	// More are the other topics, which keep their names.
	More []string `json:",omitempty"`
	// Later has the checkpoint of each topic that Plan has found a later one for than Time, because another was deleted earlier.
	Later map[string]time.Time `json:",omitempty"`
	// Exclude are the topics that a whole cluster is restored without.
	Exclude []string `json:",omitempty"`
}

// Sources are the topics to restore, or none for the whole cluster.
func (r Restore) Sources() []string {
	if r.Topic == "" {
		return nil
	}
	return append([]string{r.Topic}, r.More...)
}

// Targets are the names that Sources get.
func (r Restore) Targets() []string {
	if r.Topic == "" {
		return nil
	}
	return append([]string{r.TargetOf(r.Topic)}, r.More...)
}

// TargetOf is the name that a topic gets.
func (r Restore) TargetOf(topic string) string {
	if topic == r.Topic {
		return cmp.Or(r.Into, topic)
	}
	return topic
}

// Includes reports whether a topic of the backup is to be restored, unless it is excluded.
func (r Restore) Includes(topic string) bool {
	return r.Topic == "" || topic == r.Topic || slices.Contains(r.More, topic)
}

// LocationOf identifies a destination, whatever the credentials are.
func LocationOf(d v1beta1.BackupDestination) string {
	switch {
	case d.S3 != nil:
		return "s3://" + path.Join(d.S3.Bucket, string(d.S3.Prefix))
	case d.Volume != nil:
		return "pvc://" + path.Join(d.Volume.ClaimName, string(d.Volume.Path))
	}
	return ""
}

// Selection has the patterns of spec.topics and spec.excludeTopics.
type Selection struct {
	Include, Exclude []v1beta1.TopicGlob `json:",omitempty"`
}

// Has reports whether a topic is selected.
func (s Selection) Has(topic string) bool {
	matches := func(glob v1beta1.TopicGlob) bool {
		isMatch, _ := path.Match(string(glob), topic) // a glob has no special character but '*'
		return isMatch
	}
	isIncluded := len(s.Include) == 0 || slices.ContainsFunc(s.Include, matches)
	return isIncluded && !slices.ContainsFunc(s.Exclude, matches) && !isInternal(topic)
}

// isInternal reports whether a topic is meaningless in another cluster.
func isInternal(topic string) bool {
	kafkas := []string{"__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata"}
	return slices.Contains(kafkas, topic) || topic == cluster.MetricsTopic || strings.HasPrefix(topic, cluster.SamplesTopicPrefix)
}

// Argument returns the task as a container's argument, in which Kubernetes would expand $(NAME).
func (t Task) Argument() string {
	text, _ := json.Marshal(t) // it has no type that can fail
	return strings.ReplaceAll(string(text), "$", `\u0024`)
}

// Parse is the inverse of Argument. It refuses unknown fields, because ignoring one of a newer plugin could restore the wrong data.
func Parse(argument string) (t Task, _ error) {
	decoder := json.NewDecoder(strings.NewReader(argument))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&t); err != nil {
		return t, fmt.Errorf("reading the task: %w. Use the kubectl plugin and the image of the same release as broker-manager", err)
	}
	return t, nil
}
