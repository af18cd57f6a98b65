// Package targetplan decides what a restore creates in its target cluster, what it tells the user, and why it refuses.
package targetplan

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/backup/format"
	"koperator.dev/koperator/internal/backup/task"
	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/reconcile"
	"koperator.dev/koperator/internal/units"
)

// Target is the cluster to restore into.
type Target struct {
	Brokers int
	// Topics are those that exist, with their Config and their partitions' End.
	Topics map[string]format.Topic
	// Defaults are the effective properties of a new topic.
	Defaults map[string]string
	Volumes  []Volume
	// Groups have members or offsets, and Active have members.
	Groups, Active []string
	// CAs are the fingerprints of the CA certificates.
	CAs []string
}

// Volume is a broker's log directory.
type Volume struct {
	Broker        int32
	Path          string
	Total, Usable int64
	Replicas      []kafka.TopicPartition
}

// Topic is a topic to restore.
type Topic struct {
	Source format.Topic
	Name   string
	// Existing is the number of partitions that the target already has, or 0.
	Existing          int
	ReplicationFactor int16
	// Config is what to set before the records are restored.
	Config map[string]string
	// Sizes are the bytes of each partition.
	Sizes []int64
}

// Plan is valid only without refusals.
type Plan struct {
	Topics []Topic
	// Held and Suspended are those of task.Proposal.
	Held            map[string]string
	Suspended       map[string]map[string]string
	Notes, Refusals []string

	checkpoint *format.Checkpoint
	request    task.Restore
	target     Target
	// losses describe what only earlier checkpoints have.
	losses []string
	// revoked and laterDenials are set by AddAccess.
	revoked, laterDenials []format.ACL
}

// DefaultRetention is the retention.ms of a topic that sets none.
func (p *Plan) DefaultRetention() string { return p.target.Defaults[format.RetentionMs] }

// Undo says how to take the plan back before any record is restored.
func (p *Plan) Undo() *task.Undo {
	undo := &task.Undo{Configs: map[string]map[string]string{}}
	for _, t := range p.Topics {
		if t.Existing == 0 {
			undo.Created = append(undo.Created, t.Name)
			continue
		}
		previous := map[string]string{}
		for key := range t.Config {
			previous[key] = p.target.Topics[t.Name].Config[key]
		}
		if len(previous) > 0 {
			undo.Configs[t.Name] = previous
		}
	}
	return undo
}

func wasWritten(t format.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p format.Partition) bool { return p.End > 0 })
}

// HasNoRecords reports whether none of a checkpoint's topics has ever had a record.
func HasNoRecords(c *format.Checkpoint) bool { return !slices.ContainsFunc(c.Topics, wasWritten) }

// CheckLatest refuses to choose the latest checkpoint for the user if it may be that of a cluster that has lost everything. totalLoss is
// the last checkpoint none of whose records has survived, or zero. oldest is the first checkpoint of any history.
func CheckLatest(c *format.Checkpoint, totalLoss, oldest time.Time) error {
	if !totalLoss.IsZero() {
		return fmt.Errorf("all backed-up records were deleted or lost after %s: %s to restore them, or to %s for the latest checkpoint",
			format.Stamp(totalLoss), SetTime(totalLoss), format.Stamp(c.Time))
	}
	if HasNoRecords(c) && oldest.Before(c.Since) {
		return fmt.Errorf("the latest checkpoint has no records, but the backup of an earlier cluster may: set %s to a time from %s on, or to %s for the latest checkpoint",
			timeSetting, format.Stamp(oldest), format.Stamp(c.Time))
	}
	return nil
}

const timeSetting = "spec.time (--time)"

// SetTime advises restoring a checkpoint.
func SetTime(checkpoint time.Time) string {
	return "set " + timeSetting + " to " + format.Stamp(checkpoint)
}

// AdviceOnDamage says how to restore without the damaged records of some topics. before and after are the nearest checkpoints that
// do not need them, or zero.
func AdviceOnDamage(request task.Restore, topics []string, before, after time.Time) string {
	var ways []string
	if request.Topic == "" && len(topics) > 0 {
		const most = 10
		ways = append(ways, "add "+reconcile.List(topics, most)+" to spec.excludeTopics (--exclude-topic)")
	}
	if !before.IsZero() {
		ways = append(ways, SetTime(before)+" for the last checkpoint before the damage")
	}
	if !after.IsZero() {
		ways = append(ways, SetTime(after)+" for the first checkpoint after the damage")
	}
	if len(ways) == 0 {
		return "Bring the file back if you can, because no other checkpoint does without it"
	}
	return "Bring the file back if you can. Otherwise " + strings.Join(ways, ", or ")
}

// Sources returns the topics of a checkpoint that a request is about.
func Sources(c *format.Checkpoint, request task.Restore) []format.Topic {
	return slices.DeleteFunc(slices.Clone(c.Topics), func(t format.Topic) bool { return !request.Includes(t.Name) })
}

// Exclude removes topics from a checkpoint.
func Exclude(c *format.Checkpoint, names []string) error {
	for _, name := range names {
		if !slices.ContainsFunc(c.Topics, func(t format.Topic) bool { return t.Name == name }) {
			return fmt.Errorf("this checkpoint has no topic %s: correct spec.excludeTopics or --exclude-topic", name)
		}
	}
	c.Topics = slices.DeleteFunc(c.Topics, func(t format.Topic) bool { return slices.Contains(names, t.Name) })
	return nil
}

func New(c *format.Checkpoint, request task.Restore, sizes map[format.Stream]int64, target Target) *Plan {
	p := &Plan{Held: map[string]string{}, Suspended: map[string]map[string]string{}, checkpoint: c, request: request, target: target}
	for _, source := range Sources(c, request) {
		p.addTopic(source, sizes, target)
	}
	p.checkTopics(target)
	p.checkRoom(target)
	p.addNotes()
	return p
}

func (p *Plan) isWholeCluster() bool { return p.request.Topic == "" }

func (p *Plan) refuse(text string, args ...any) {
	p.Refusals = append(p.Refusals, fmt.Sprintf(text, args...))
}

func (p *Plan) addTopic(source format.Topic, sizes map[format.Stream]int64, target Target) {
	t := Topic{Source: source, Name: p.request.TargetOf(source.Name), ReplicationFactor: int16(min(int(source.ReplicationFactor), target.Brokers))}
	for i := range source.Partitions {
		t.Sizes = append(t.Sizes, sizes[source.Stream(i)])
	}
	t.Config = portable(source, target.Defaults)
	existing, exists := target.Topics[t.Name]
	if exists {
		t.Existing, t.ReplicationFactor = len(existing.Partitions), existing.ReplicationFactor
	}
	// What an existing topic sets itself, probably through a KafkaTopic, stays.
	own := maps.Clone(t.Config)
	maps.Copy(own, existing.Config)
	maps.DeleteFunc(t.Config, func(key, _ string) bool { return existing.Config[key] != "" })
	setting := func(key string) string { return cmp.Or(own[key], target.Defaults[key]) }
	if strings.Contains(setting(format.CleanupPolicy), "delete") && setting(format.RetentionMs) != format.Unlimited {
		p.Held[t.Name], t.Config[format.RetentionMs] = own[format.RetentionMs], format.Unlimited
	}
	if !p.isWholeCluster() {
		p.Suspended[t.Name] = map[string]string{}
		for key, value := range AnyRecord {
			p.Suspended[t.Name][key], t.Config[key] = own[key], value
		}
	}
	p.Topics = append(p.Topics, t)
}

// AnyRecord keeps Kafka from rejecting records that are produced again, or replacing their timestamps. They may compress less well now.
var AnyRecord = map[string]string{
	format.MaxMessageBytes:   fmt.Sprint(1 << 30),
	"message.timestamp.type": "CreateTime", "message.timestamp.before.max.ms": fmt.Sprint(math.MaxInt64), "message.timestamp.after.max.ms": fmt.Sprint(math.MaxInt64),
}

// portable returns a topic's own properties without those about the old cluster, and with the old defaults that the target lacks.
func portable(source format.Topic, defaults map[string]string) map[string]string {
	config := map[string]string{}
	for key, value := range source.Config {
		isTiering := strings.HasPrefix(key, "remote.") || strings.HasPrefix(key, "local.retention.")
		if !isTiering && !slices.Contains(kafka.ThrottledReplicas, key) {
			config[key] = value
		}
	}
	for key, value := range source.Effective {
		if value != defaults[key] {
			config[key] = value
		}
	}
	return config
}

func (p *Plan) checkTopics(target Target) {
	hasRecords := func(name string) bool { return wasWritten(target.Topics[name]) }
	var used []string
	for _, name := range slices.Sorted(maps.Keys(target.Topics)) {
		if hasRecords(name) {
			used = append(used, name)
		}
	}
	if p.isWholeCluster() && len(p.Topics) == 0 {
		p.refuse("this checkpoint has no topics: choose an earlier one with %s", timeSetting)
		return
	}
	for _, name := range p.request.Sources() {
		if why := p.whyNothingToRestore(name); why != "" {
			p.refuse("%s", why)
			return
		}
	}
	if !p.isWholeCluster() {
		used = slices.DeleteFunc(used, func(name string) bool { return !slices.Contains(p.request.Targets(), name) })
	}
	if len(used) > 0 {
		p.refuse("%s", HasRecords(p.request, used))
	}
}

// whyNothingToRestore accepts an empty topic beside others that have records, such as a queue's dead letters.
func (p *Plan) whyNothingToRestore(name string) string {
	if !slices.ContainsFunc(p.Topics, func(t Topic) bool { return t.Source.Name == name }) {
		return fmt.Sprintf("this checkpoint has no topic %s: if it was deleted, choose an earlier one with %s. Otherwise check the KafkaBackup's topics and excludeTopics", name, timeSetting)
	}
	if !slices.ContainsFunc(p.Topics, func(t Topic) bool { return holdsRecords(t.Source) }) {
		return fmt.Sprintf("topic %s is empty at this checkpoint: if it was deleted and created again, choose an earlier one with %s", name, timeSetting)
	}
	return ""
}

func holdsRecords(t format.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p format.Partition) bool { return !p.IsEmpty() })
}

// HasRecords is the refusal of a target in which these topics have been written to.
func HasRecords(request task.Restore, topics []string) string {
	if request.Topic != "" {
		return fmt.Sprintf("topic %s has records: choose a new name with spec.into or --into, or save its records, delete the topic and create the restore again. See docs/restore.md#i-deleted-a-topic-an-hour-ago", listOf(topics))
	}
	return fmt.Sprintf("the cluster has records in %s: restore into a KafkaCluster of another name, restore single topics, or stop the clients, delete these topics and create the restore again", listOf(topics))
}

// room leaves a fifth of a volume free for new records, or half of what is free on one that is already fuller.
func (v Volume) room() int64 { return max(v.Usable-v.Total/5, v.Usable/2) }

func (p *Plan) bytes() (once, replicated int64) {
	for _, t := range p.Topics {
		for _, size := range t.Sizes {
			once, replicated = once+size, replicated+size*int64(t.ReplicationFactor)
		}
	}
	return once, replicated
}

func (p *Plan) checkRoom(target Target) {
	var room int64
	for _, v := range target.Volumes {
		room += v.room()
	}
	if _, needed := p.bytes(); needed > room {
		p.refuse("the replicas need %s, but the volumes can spare only %s: grow them, or add brokers", units.FormatBytes(needed), units.FormatBytes(room))
	}
}

// Overfull returns a refusal for each volume that has no room for the replicas that Kafka has placed on it.
func (p *Plan) Overfull(volumes []Volume) (refusals []string) {
	sizes := map[kafka.TopicPartition]int64{}
	for _, t := range p.Topics {
		for i, size := range t.Sizes {
			sizes[kafka.TopicPartition{Topic: t.Name, Partition: int32(i)}] = size
		}
	}
	for _, v := range volumes {
		var needed int64
		for _, replica := range v.Replicas {
			needed += sizes[replica]
		}
		if needed > v.room() {
			refusals = append(refusals, fmt.Sprintf("the replicas in %s of broker %d need %s, but it can spare only %s: grow that volume",
				v.Path, v.Broker, units.FormatBytes(needed), units.FormatBytes(v.room())))
		}
	}
	return refusals
}

// listOf names a few items, and counts the others.
func listOf(names []string) string {
	const most = 5
	return reconcile.List(names, most)
}
