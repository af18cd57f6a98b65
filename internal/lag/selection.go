// Package lag works out how far consumer groups are behind, in records and in time, and turns that into series. It is pure.
package lag

import (
	"cmp"
	"fmt"
	"regexp"
	"unicode/utf8"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/kafka"
)

// LongestGroup limits what a client can put into a label. Kafka allows 32 KiB.
const LongestGroup = 255

// Selection is the groups and topics that spec.consumerLag chooses.
type Selection struct{ groups, topics filter }

// filter has either names, or expressions. It has no exclusion if exclude is nil.
type filter struct {
	names            map[string]bool
	include, exclude *regexp.Regexp
}

// SelectLagging chooses the groups and topics that have unread records.
func SelectLagging(lags []kafka.Lag) Selection {
	s := Selection{filter{names: map[string]bool{}}, filter{names: map[string]bool{}}}
	for _, l := range lags {
		if l.Records > 0 {
			s.groups.names[l.Group], s.topics.names[l.Topic] = true, true
		}
	}
	return s
}

// IsEmpty reports whether nothing can match.
func (s Selection) IsEmpty() bool { return s.topics.include == nil && len(s.topics.names) == 0 }

// Select compiles the regular expressions.
func Select(spec *v1beta1.ConsumerLag) (Selection, error) {
	groups, groupErr := newFilter("group", spec.GroupRegex, spec.GroupExcludeRegex)
	topics, topicErr := newFilter("topic", spec.TopicRegex, spec.TopicExcludeRegex)
	return Selection{groups, topics}, cmp.Or(groupErr, topicErr)
}

func newFilter(kind, include, exclude string) (f filter, err error) {
	const advice = "spec.consumerLag exports nothing until you correct %s%s: %w"
	if f.include, err = regexp.Compile(include); err != nil {
		return f, fmt.Errorf(advice, kind, "Regex", err)
	}
	if exclude == "" {
		return f, nil
	}
	if f.exclude, err = regexp.Compile(exclude); err != nil {
		return f, fmt.Errorf(advice, kind, "ExcludeRegex", err)
	}
	return f, nil
}

func (f filter) matches(name string) bool {
	if f.names != nil {
		return f.names[name]
	}
	isExcluded := f.exclude != nil && f.exclude.MatchString(name)
	return !isExcluded && f.include.MatchString(name)
}

// HasGroup is false for a name that does not fit into a label.
func (s Selection) HasGroup(name string) bool {
	return len(name) <= LongestGroup && utf8.ValidString(name) && s.groups.matches(name)
}

// HasTopic reports whether a topic is chosen.
func (s Selection) HasTopic(name string) bool { return s.topics.matches(name) }
