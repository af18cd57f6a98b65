package reconcile

import (
	"fmt"
	"strings"
)

// List names the first items in a message, and counts the others: "a, b and 3 more".
func List[T any](items []T, most int) string {
	var names []string
	for _, item := range items[:min(len(items), most)] {
		names = append(names, fmt.Sprint(item))
	}
	return strings.Join(names, ", ") + AndMore(len(items)-most)
}

// Abridge replaces the lines after the first with one that counts them.
func Abridge(lines []string, most int) []string {
	if len(lines) <= most {
		return lines
	}
	return append(lines[:most:most], strings.TrimSpace(AndMore(len(lines)-most)))
}

// AndMore returns " and 3 more", or nothing if the count is not positive.
func AndMore(count int) string {
	if count <= 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", count)
}

// Others is AndMore for the end of a sentence: " (and 3 more)".
func Others(count int) string {
	if count <= 0 {
		return ""
	}
	return " (" + strings.TrimSpace(AndMore(count)) + ")"
}
