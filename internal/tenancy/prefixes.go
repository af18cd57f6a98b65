package tenancy

import (
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// Prefixes are all that namespaces own in a cluster.
type Prefixes map[string]bool

// PrefixesOf reads spec.allowedNamespaces.
func PrefixesOf(kc *v1beta1.KafkaCluster) Prefixes {
	all := Prefixes{}
	for i := range kc.Spec.AllowedNamespaces {
		for _, prefix := range kc.Spec.AllowedNamespaces[i].Owns {
			all[string(prefix)] = true
		}
	}
	return all
}

// Of returns the prefix that a name belongs to, which is the longest, or that of a dead-letter topic's owner. It is empty if there is none.
func (p Prefixes) Of(name string) string {
	for end := len(name); end > 0; end-- {
		if strings.IndexByte(".-_", name[end-1]) >= 0 && p[name[:end]] {
			return name[:end]
		}
	}
	if source, isDeadLetters := strings.CutPrefix(name, DeadLetterPrefix); isDeadLetters && !strings.HasPrefix(source, DeadLetterPrefix) {
		return p.Of(source)
	}
	return ""
}

// Group returns the topics that are throttled together with this one: those of its prefix, or else itself.
func (p Prefixes) Group(topic string) Pattern {
	if prefix := p.Of(topic); prefix != "" {
		return Pattern{Name: prefix, Prefixed: true}
	}
	return Pattern{Name: topic}
}

// Reaches reports whether writing to a pattern counts as writing to a Group. A pattern that spans teams, such as *, belongs to none of them:
// throttling its user for one team would slow what it writes for the others.
func (p Prefixes) Reaches(written, group Pattern) bool {
	covers := written.Name == group.Name || written.Prefixed && strings.HasPrefix(group.Name, written.Name)
	if !group.Prefixed {
		return covers
	}
	own := p.Of(written.Name)
	return own == group.Name || own != "" && covers
}
