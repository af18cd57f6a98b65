package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const (
	configFile = "mkdocs.yml"
	crdFolder  = "config/crd/bases"
	apiFolder  = "docs/api"
	// linkedFolder is the part of the site that shows files from outside docs/. They are neither in the menu nor in the search.
	linkedFolder = "repository/"
	notSearched  = "---\nsearch: {exclude: true}\n---\n\n"
)

// codeOrLink matches code, which has to stay as it is, or the start of a relative link with the path as its group.
var codeOrLink = regexp.MustCompile("(?s:```.*?```)|`[^`]*`|" + `\]\(([^):#\s]+)[)#\s]`)

// collector gathers what zensical reads. Pages link to files of the repository, so that their links work in a clone. On the
// site, each of these files becomes a page.
type collector struct {
	repository fs.FS
	sources    map[string]string
}

func collect(repository fs.FS) (map[string]string, error) {
	config, err := fs.ReadFile(repository, "dist/site/"+configFile)
	if err != nil {
		return nil, err
	}
	c := collector{repository, map[string]string{configFile: string(config)}}
	return c.sources, eachFile(repository, "docs", c.add)
}

func eachFileIn(files fs.FS, folders []string, visit func(name string) error) (err error) {
	for _, folder := range folders {
		err = errors.Join(err, eachFile(files, folder, visit))
	}
	return err
}

// eachFile visits all files below a folder, and joins the errors.
func eachFile(files fs.FS, folder string, visit func(name string) error) error {
	var faults []error
	err := fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			faults = append(faults, visit(name))
		}
		return err
	})
	return errors.Join(append(faults, err)...)
}

// place says where a file or a folder of the repository is on the site.
func place(name string) string {
	if inDocs, ok := strings.CutPrefix(name, "docs/"); ok {
		return inDocs
	}
	// zensical leaves out names that begin with a dot, and takes those that end with .md for sources.
	return linkedFolder + strings.ReplaceAll(name, ".", "-") + "/index.md"
}

func (c collector) add(name string) error {
	source := "docs/" + place(name)
	if _, ok := c.sources[source]; ok {
		return nil
	}
	c.sources[source] = "" // pages link to each other
	content, err := c.render(name)
	if strings.HasPrefix(place(name), linkedFolder) {
		content = notSearched + content
	}
	c.sources[source] = content
	return err
}

func (c collector) render(name string) (string, error) {
	if entries, err := fs.ReadDir(c.repository, name); err == nil {
		list := fmt.Sprintf("# %s\n\n", name)
		for _, entry := range entries {
			list += fmt.Sprintf("- [`%s`](%s)\n", entry.Name(), path.Join(path.Base(name), entry.Name()))
		}
		return c.relink(name, list)
	}
	content, err := fs.ReadFile(c.repository, name)
	switch {
	case err != nil:
		return "", err
	case path.Ext(name) == ".md" && path.Dir(name) != apiFolder: // an API page's patterns can look like links
		return c.relink(name, string(content))
	case strings.HasPrefix(name, "docs/"):
		return string(content), nil
	}
	language := "text"
	if path.Ext(name) == ".yaml" {
		language = "yaml"
	}
	return fmt.Sprintf("# %s\n\n`````%s\n%s\n`````\n", name, language, content), nil
}

// relink adds what a page links to, and points the links to those places.
func (c collector) relink(name, markdown string) (string, error) {
	var faults []error
	root := strings.Repeat("../", strings.Count(place(name), "/"))
	markdown = codeOrLink.ReplaceAllStringFunc(markdown, func(match string) string {
		link := codeOrLink.FindStringSubmatch(match)[1]
		if link == "" {
			return match
		}
		target := path.Join(path.Dir(name), link)
		if _, err := fs.Stat(c.repository, target); err != nil {
			faults = append(faults, fmt.Errorf("%s: %s does not exist", name, link))
			return match
		}
		faults = append(faults, c.add(target))
		return strings.Replace(match, link, root+place(target), 1)
	})
	return markdown, errors.Join(faults...)
}
