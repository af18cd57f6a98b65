package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	limitationsPage = "docs/limitations.md"
	readmePage      = "README.md"
	endOfLimits     = "<!-- end of limits -->"
)

// limitLists names the generated lists of each page.
var limitLists = map[string][]string{limitationsPage: {"major", "missing", "restriction"}, readmePage: {"README"}}

var (
	// limitMarker ends the paragraph or list item that states a limit. The README lists only what limitationsPage lists too.
	limitMarker = regexp.MustCompile(`^(.*\S) <!-- limit: ((?:major|missing|restriction)(?:, README)?) -->$`)
	anyMarker   = regexp.MustCompile(`<!--\s*limit\b`)
	menuEntry   = regexp.MustCompile(`(?m)\S+\.md$`)
	heading     = regexp.MustCompile(`^(#+) (.*)`)
	notInAnchor = regexp.MustCompile(`[^\w -]`)
	// codeOrTarget matches a code span, or a relative link's target as its group.
	codeOrTarget = regexp.MustCompile("`[^`]*`|" + `\]\(([^):\s]+)\)`)
)

// limit is a statement in the section that it limits. Its page is relative to docs/.
type limit struct {
	page, title, anchor, text string
	lists                     []string
}

// limitPages returns the pages that list limits, with their lists collected from the manual in the order of its menu.
func limitPages(repository fs.FS) (map[string]string, error) {
	menu, err := fs.ReadFile(repository, "dist/site/"+configFile)
	if err != nil {
		return nil, err
	}
	var limits []limit
	var faults []error
	for _, page := range menuEntry.FindAllString(string(menu), -1) {
		content, readErr := fs.ReadFile(repository, "docs/"+page)
		found, err := limitsIn(page, string(content))
		limits, faults = append(limits, found...), append(faults, readErr, err)
	}
	pages := map[string]string{}
	for name := range limitLists {
		content, readErr := fs.ReadFile(repository, name)
		pages[name], err = fillLists(name, string(content), limits)
		faults = append(faults, readErr, err)
	}
	return pages, errors.Join(faults...)
}

func limitsIn(page, markdown string) (limits []limit, err error) {
	var title, anchor, paragraph string
	isCode := false
	for i, line := range strings.Split(markdown, "\n") {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "```") {
			isCode, paragraph = !isCode, ""
			continue
		}
		if isCode {
			continue
		}
		line, isItem := strings.CutPrefix(line, "- ")
		if isItem || line == "" {
			paragraph = ""
		}
		section, marked := heading.FindStringSubmatch(line), limitMarker.FindStringSubmatch(line)
		switch {
		case section != nil && section[1] == "#":
			title = section[2]
		case section != nil:
			anchor = "#" + strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(section[2]), ""), " ", "-")
		case marked != nil:
			limits = append(limits, limit{page, title, anchor, paragraph + marked[1], strings.Split(marked[2], ", ")})
			paragraph = ""
		case anyMarker.MatchString(line):
			return nil, fmt.Errorf("docs/%s:%d: this is no valid marker of a limit: see dist/site/README.md", page, i+1)
		case line != "":
			paragraph += line + " "
		}
	}
	return limits, nil
}

func fillLists(name, content string, limits []limit) (string, error) {
	for _, list := range limitLists[name] {
		start := "<!-- limits: " + list + " -->"
		above, rest, _ := strings.Cut(content, start)
		_, below, found := strings.Cut(rest, endOfLimits)
		if !found {
			return "", fmt.Errorf("%s lacks %s, followed by %s", name, start, endOfLimits)
		}
		var items strings.Builder
		for _, l := range limits {
			if slices.Contains(l.lists, list) {
				items.WriteString(l.item(path.Dir(name)))
			}
		}
		content = above + start + "\n\n" + items.String() + "\n" + endOfLimits + below
	}
	return content, nil
}

// item returns the limit as a list item, with links that work from the repository's root or from docs/.
func (l limit) item(folder string) string {
	item := fmt.Sprintf("- %s ([%s](%s))\n", l.text, l.title, path.Base(l.page)+l.anchor)
	return codeOrTarget.ReplaceAllStringFunc(item, func(match string) string {
		target := codeOrTarget.FindStringSubmatch(match)[1]
		if target == "" {
			return match
		}
		if strings.HasPrefix(target, "#") {
			target = path.Base(l.page) + target
		}
		target = path.Join(path.Dir(l.page), target)
		if folder != "docs" {
			target = path.Join("docs", target)
		}
		return "](" + target + ")"
	})
}
