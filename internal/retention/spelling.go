package retention

import (
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/internal/serverproperties"
)

// mostTypos is how many letters of a name may be wrong. The properties of plugins differ by whole words.
const mostTypos = 2

// Misspelling returns the property that decides deletion and that key was meant to be; empty if key is right, or is something else.
func (scope Scope) Misspelling(key string) string {
	if scope.has(key) {
		return ""
	}
	meant := ""
	fewest := mostTypos + 1
	for _, s := range settings {
		names := scope.names(s)
		if len(names) == 0 {
			continue
		}
		for _, name := range slices.Concat(names, s.broker) {
			typos := min(distance(skeleton(key), skeleton(name)), distance(key, name))
			if typos >= fewest {
				continue
			}
			fewest = typos
			meant = name
			if !slices.Contains(names, name) {
				meant = names[0]
			}
		}
	}
	return meant
}

// MisspellingAdvice says what to write instead of a misspelt key; empty if Misspelling is. It names the unit, because the same number in
// a smaller one would delete records.
func (scope Scope) MisspellingAdvice(key string) string {
	meant := scope.Misspelling(key)
	if meant == "" {
		return ""
	}
	unit := meant[strings.LastIndex(meant, ".")+1:]
	isSameUnit := strings.HasSuffix(strings.Join(words(key), "."), "."+unit)
	if isSameUnit || unit == "policy" {
		return "use " + meant
	}
	if unit == "ms" {
		unit = "milliseconds"
	}
	return "use " + meant + ", in " + unit
}

func (scope Scope) has(key string) bool {
	if scope == Broker {
		return serverproperties.Classify(key) != serverproperties.Unknown
	}
	return slices.ContainsFunc(settings, func(s setting) bool { return s.topic == key })
}

func words(key string) []string {
	return strings.FieldsFunc(strings.ToLower(key), func(r rune) bool { return strings.ContainsRune("._- ", r) })
}

var (
	prefixes    = regexp.MustCompile(`^(kafka)?(cfg)?(topic)?(logs?)?(cleaner)?`)
	unknownTime = regexp.MustCompile(`ion(time|period)?(millis|milliseconds|secs?|seconds?|days?|weeks?)?$`)
	unknownSize = regexp.MustCompile(`ion(size|[kmg]i?b)$`)
)

// skeleton removes from a name what people get wrong without a typo: case, separators, prefixes, and units that Kafka does not have.
func skeleton(key string) string {
	name := prefixes.ReplaceAllString(strings.Join(words(key), ""), "")
	name = unknownTime.ReplaceAllString(name, "ionms")
	return unknownSize.ReplaceAllString(name, "ionbytes")
}

// distance is the Levenshtein distance.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replaced := diagonal
			if a[i] != b[j] {
				replaced++
			}
			diagonal = row[j+1]
			row[j+1] = min(replaced, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
