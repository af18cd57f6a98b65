package kafkatopic

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// plan is what has to happen to a topic, and why nothing more does.
type plan struct {
	// isOurs: the topic is managed from now on. Nobody knows that of a topic that differs from its spec before it is taken over.
	isOurs bool
	// create is set for a topic that does not exist.
	create *kafka.NewTopic
	// partitions is the number to grow to, and replicas that of each partition; zero if they are right.
	partitions, replicas int32
	config               kafka.ConfigChange
	// keys are the properties that are ours from now on.
	keys []string
	// lowers: min.insync.replicas is 1 for now, whatever the spec says.
	lowers bool
	// restores: config takes that back, and does nothing else.
	restores bool
	// trouble is why the topic is not as the spec says, and will not be.
	trouble verdict
}

// verdict is what is wrong, as one word and as a sentence.
type verdict struct{ reason, message string }

// changes tells whether we have to change anything in Kafka. The number of replicas is for others to change.
func (p plan) changes() bool {
	return p.create != nil || p.partitions > 0 || len(p.config.Set)+len(p.config.Remove) > 0
}

// ours are the properties of a topic that Koperator has set. A topic that was neither created nor taken over is not managed.
type ours struct {
	isManaged bool
	keys      []string
	// isLowered: Koperator has set min.insync.replicas to 1 for a while, and has to take that back.
	isLowered bool
}

// ours is what is ours when the plan has been carried out.
func (p plan) ours() ours { return ours{isManaged: true, keys: p.keys, isLowered: p.lowers} }

// planFor compares a topic with its spec. actual is nil if it does not exist.
func planFor(name string, spec *v1beta1.KafkaTopicSpec, actual *kafka.Topic, known ours, brokers int32) plan {
	wanted := configOf(spec)
	// What is ours stays ours, so that a deletion waits for us.
	nothing := func(reason, message string) plan {
		p := planToLeave(spec, actual, known, true)
		p.trouble = verdict{reason, message}
		return p
	}
	if spec.ReplicationFactor > brokers {
		return nothing("TooFewBrokers", fmt.Sprintf("%d replicas need as many brokers, and the cluster has %d", spec.ReplicationFactor, brokers))
	}
	if why := whyInvalid(wanted); why != "" {
		return nothing("InvalidConfig", why)
	}
	if actual == nil {
		return plan{
			isOurs: true,
			create: &kafka.NewTopic{Name: name, Partitions: spec.Partitions, ReplicationFactor: int16(spec.ReplicationFactor), Config: wanted},
			keys:   slices.Sorted(maps.Keys(wanted)),
		}
	}
	p := compare(spec, wanted, actual, known.keys)
	if differences := p.differences(spec, actual); !known.isManaged && !spec.Adopt && len(differences) > 0 {
		return plan{trouble: verdict{"TopicExists", fmt.Sprintf("the topic exists already and differs: %s. Correct the spec, or set spec.adopt to true to change the topic",
			strings.Join(differences, ", "))}}
	}
	if p.wouldBlockWriters(wanted, actual, known) {
		wanted[minInSync] = "1"
		if p = compare(spec, wanted, actual, known.keys); p.config.Set[minInSync] != "" {
			p.replicas = 0 // after that
		}
		p.lowers = true
	} else if back := planToLeave(spec, actual, known, false); back.restores {
		// Other properties follow: if Kafka refused one of them, it would refuse this one too.
		p.config, p.keys, p.restores = back.config, back.keys, true
	}
	return p
}

// longestConfig bounds the bytes of spec.config, which the schema cannot do. Kafka does not answer a request with a text of 32 KiB or more,
// so all other topics in it would fail, too.
const longestConfig = 16 << 10

// whyInvalid says why a config is not sent to Kafka.
func whyInvalid(config map[string]string) string {
	for _, key := range kafka.ThrottledReplicas {
		if _, isSet := config[key]; isSet {
			return key + " belongs to whoever moves data: remove it from spec.config"
		}
	}
	length := 0
	for key, value := range config {
		length += len(key) + len(value)
	}
	if length > longestConfig {
		return fmt.Sprintf("spec.config is too long: it has %d bytes, and can have %d", length, longestConfig)
	}
	return ""
}

// planToLeave changes nothing, except that it takes back a min.insync.replicas that we have lowered. If it can, it waits for the copies
// that have begun, because the topic would accept no writes until then.
func planToLeave(spec *v1beta1.KafkaTopicSpec, actual *kafka.Topic, known ours, canWait bool) plan {
	p := plan{isOurs: known.isManaged, keys: known.keys}
	value := configOf(spec)[minInSync]
	number, err := strconv.ParseInt(value, 10, 32)
	switch {
	case !known.isLowered || actual == nil || actual.Config[minInSync] != "1" || value == "1":
	case actual.IsCopying && canWait:
		p.lowers = true
	case err == nil && number > 0 && len(value) <= longestConfig:
		p.config.Set, p.restores = map[string]string{minInSync: value}, true
	default:
		p.config.Remove, p.restores = []string{minInSync}, true
		p.keys = slices.DeleteFunc(slices.Clone(p.keys), func(key string) bool { return key == minInSync })
	}
	return p
}

const minInSync = kafka.MinInSyncReplicas

// wouldBlockWriters tells whether a topic with one replica gets more. Kafka counts them from the beginning: with a min.insync.replicas of 2,
// which does not matter to a single replica, it would accept no write until the first copy is complete. What somebody else has set stays.
func (p plan) wouldBlockWriters(wanted map[string]string, actual *kafka.Topic, known ours) bool {
	_, isSet := actual.Config[minInSync]
	_, isWanted := wanted[minInSync]
	grows := p.replicas > 1 || known.isManaged && actual.IsCopying // copies go on when the spec changes, or begin just then
	return grows && actual.Replicas == 1 && (!isSet || isWanted || slices.Contains(known.keys, minInSync))
}

func compare(spec *v1beta1.KafkaTopicSpec, wanted map[string]string, actual *kafka.Topic, known []string) plan {
	p := plan{isOurs: true, keys: slices.Sorted(maps.Keys(wanted))}
	switch {
	case spec.Partitions > actual.Partitions:
		p.partitions = spec.Partitions
	case spec.Partitions > 0 && spec.Partitions < actual.Partitions:
		p.trouble = verdict{"PartitionsCannotShrink", fmt.Sprintf("the topic has %d partitions, and Kafka cannot remove any: set spec.partitions to %d, or create another topic", actual.Partitions, actual.Partitions)}
	}
	if spec.ReplicationFactor > 0 && otherFactor(actual, spec.ReplicationFactor) > 0 {
		p.replicas = spec.ReplicationFactor
	}
	for key, value := range wanted {
		if has, isSet := actual.Config[key]; !isSet || has != value {
			if p.config.Set == nil {
				p.config.Set = map[string]string{}
			}
			p.config.Set[key] = value
		}
	}
	for _, key := range known {
		_, isWanted := wanted[key]
		if _, isSet := actual.Config[key]; isSet && !isWanted {
			p.config.Remove = append(p.config.Remove, key)
		}
	}
	return p
}

// otherFactor is how many replicas a partition has that does not have the wanted number; zero if all have it. A change can have stopped
// half-way.
func otherFactor(actual *kafka.Topic, wanted int32) int32 {
	switch {
	case actual.Replicas != wanted:
		return actual.Replicas
	case actual.MostReplicas != wanted:
		return actual.MostReplicas
	}
	return 0
}

// differences are what a plan would change of a topic, in the words of the spec.
func (p plan) differences(spec *v1beta1.KafkaTopicSpec, actual *kafka.Topic) []string {
	var all []string
	if spec.Partitions > 0 && spec.Partitions != actual.Partitions {
		all = append(all, fmt.Sprintf("partitions is %d and not %d", actual.Partitions, spec.Partitions))
	}
	if p.replicas > 0 {
		all = append(all, fmt.Sprintf("replicationFactor is %d and not %d", otherFactor(actual, p.replicas), p.replicas))
	}
	for _, key := range slices.Sorted(maps.Keys(p.config.Set)) {
		all = append(all, fmt.Sprintf("%s is %s and not %s", key, cmp.Or(actual.Config[key], "not set"), p.config.Set[key]))
	}
	return all
}

func configOf(spec *v1beta1.KafkaTopicSpec) map[string]string {
	config := make(map[string]string, len(spec.Config))
	for key, value := range spec.Config {
		config[key] = strings.TrimSpace(string(value))
	}
	return config
}
