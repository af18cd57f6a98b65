// Package properties reads and writes the files of java.util.Properties, in which Kafka and Cruise Control are configured.
package properties

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf16"
)

// Property is one property.
type Property struct {
	Key   string
	Value string
	// Origin says in words where it is from, such as spec.nodes[101].config.
	Origin string
}

// Values are the properties by key.
func Values(properties []Property) map[string]string {
	values := make(map[string]string, len(properties))
	for _, p := range properties {
		values[p.Key] = p.Value
	}
	return values
}

// Sorted are the properties of a map, sorted by key.
func Sorted(byKey map[string]Property) []Property {
	return slices.SortedFunc(maps.Values(byKey), func(a, b Property) int { return strings.Compare(a.Key, b.Key) })
}

// Render writes properties in the format of java.util.Properties, sorted by key, each below a comment with its origin,
// and the header as a comment before all of them. Kafka reads its file as ISO 8859-1: everything else is escaped.
func Render(header string, properties []Property) string {
	sorted := slices.Clone(properties)
	slices.SortStableFunc(sorted, func(a, b Property) int { return strings.Compare(a.Key, b.Key) })
	var text strings.Builder
	writeComment(&text, header)
	for _, p := range sorted {
		if text.Len() > 0 {
			text.WriteByte('\n')
		}
		if p.Origin != "" {
			writeComment(&text, "from "+p.Origin)
		}
		writeKey(&text, p.Key)
		text.WriteByte('=')
		writeValue(&text, p.Value)
		text.WriteByte('\n')
	}
	return text.String()
}

func writeComment(text *strings.Builder, comment string) {
	for line := range strings.Lines(strings.ReplaceAll(comment, "\r", "\n")) {
		text.WriteString("# ")
		for _, r := range strings.TrimRight(line, "\n") {
			writeRune(text, r)
		}
		text.WriteByte('\n')
	}
}

func writeKey(text *strings.Builder, key string) {
	for _, r := range key {
		switch r {
		case ' ', ':', '=', '#', '!':
			text.WriteByte('\\')
		}
		escapeRune(text, r)
	}
}

// writeValue escapes a leading space too, which belongs to the separator otherwise.
func writeValue(text *strings.Builder, value string) {
	if strings.HasPrefix(value, " ") {
		text.WriteByte('\\')
	}
	for _, r := range value {
		escapeRune(text, r)
	}
}

func escapeRune(text *strings.Builder, r rune) {
	switch r {
	case '\\':
		text.WriteString(`\\`)
	case '\n':
		text.WriteString(`\n`)
	case '\r':
		text.WriteString(`\r`)
	case '\t':
		text.WriteString(`\t`)
	case '\f':
		text.WriteString(`\f`)
	default:
		writeRune(text, r)
	}
}

// writeRune writes what is not printable ASCII as UTF-16, in Java's notation.
func writeRune(text *strings.Builder, r rune) {
	if r >= ' ' && r <= '~' {
		text.WriteByte(byte(r))
		return
	}
	for _, unit := range utf16.AppendRune(nil, r) {
		fmt.Fprintf(text, `\u%04x`, unit)
	}
}
