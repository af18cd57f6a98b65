package main

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
)

// pageAddress matches the path of a page, unless it is part of a URL.
var pageAddress = regexp.MustCompile(`(?:^|[^\w/])(docs/[\w/-]+\.md)`)

// checkAddresses finds messages, alerts and comments that name a page that does not exist.
func checkAddresses(repository fs.FS) error {
	return eachFileIn(repository, slices.Concat(componentFolders, []string{"config"}), func(name string) error {
		content, err := fs.ReadFile(repository, name)
		faults := []error{err}
		for _, match := range pageAddress.FindAllSubmatch(content, -1) {
			if _, err := fs.Stat(repository, string(match[1])); err != nil {
				faults = append(faults, fmt.Errorf("%s: %s does not exist", name, match[1]))
			}
		}
		return errors.Join(faults...)
	})
}
