package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// glossary maps wording that readers would not search for to the usual term. It lists only what is almost always wrong in this
// manual, so it leaves out "claim" (also part of a JWT), "machine" (also the reader's) and "rules".
var glossary = []struct {
	avoid *regexp.Regexp
	use   string
}{
	{phrase(`rights`), "ACLs or permissions"},
	{phrase(`announce[sd]?`), "advertise"},
	{phrase(`live propert(y|ies)`), "dynamic configuration"},
	{phrase(`moves? of data`), "partition reassignment"},
	{phrase(`blank (volume|disk|one)s?`), "empty volume"},
	{phrase(`spare replicas?`), "replication factor above min.insync.replicas"},
	{phrase(`(gets|loses) its vote`), "joins or leaves the voter set"},
	{phrase(`alerts that act`), "alert-driven autoscaling"},
	{phrase(`laid over`), "overlays"},
	{phrase(`stand-ins?`), "mock or test double"},
	{phrase(`stood still|standstill`), "paused or frozen"},
	{phrase(`images? of (Kafka|Envoy)`), "Kafka image, Envoy image"},
	{phrase(`typing errors?`), "typo"},
	{phrase(`somebody|everybody`), "a user, any client"},
	{phrase(`for ever|for good`), "indefinitely, permanently"},
	{phrase(`anew`), "again"},
}

// phrase matches whole words, also across the line breaks of a paragraph or a YAML comment.
func phrase(words string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)\b(` + strings.ReplaceAll(words, " ", `[\s#]+`) + `)\b`)
}

var (
	proseFiles = []string{"README.md", "CONTRIBUTING.md", "CHANGELOG.md", "docs", "config/samples"}
	// verbatim matches Markdown that quotes names or output: code and link targets.
	verbatim = regexp.MustCompile("(?s:```.*?```)|`[^`]*`|" + `\]\([^)]*\)`)
)

// checkWording finds the glossary's words in the manual, the samples and the descriptions of fields.
func checkWording(repository fs.FS) error {
	inFiles := eachFileIn(repository, proseFiles, func(name string) error {
		// The API pages repeat the descriptions, which are checked below.
		if path.Dir(name) == apiFolder || path.Ext(name) != ".md" && path.Ext(name) != ".yaml" {
			return nil
		}
		content, err := fs.ReadFile(repository, name)
		return errors.Join(err, wordingOf(string(content), func(line int) string { return fmt.Sprintf("%s:%d", name, line) }))
	})
	return errors.Join(inFiles, eachField(repository, func(crd, field string, s schema) error {
		text := s.Description
		if e := entry(s); e != nil {
			text += "\n\n" + e.Description
		}
		return wordingOf(text, func(int) string { return fmt.Sprintf("%s: the description of %s", crd, field) })
	}))
}

func wordingOf(text string, at func(line int) string) error {
	text = verbatim.ReplaceAllStringFunc(text, func(quoted string) string { return "`" + strings.Repeat("\n", strings.Count(quoted, "\n")) })
	var faults []error
	for _, term := range glossary {
		for _, found := range term.avoid.FindAllStringIndex(text, -1) {
			line := 1 + strings.Count(text[:found[0]], "\n")
			faults = append(faults, fmt.Errorf("%s: instead of %q, write %q", at(line), oneLine(text[found[0]:found[1]]), term.use))
		}
	}
	return errors.Join(faults...)
}
