package main

import (
	"testing"
	"testing/fstest"
)

func repositoryWithLimits(page string) fstest.MapFS {
	list := func(name string) string { return "<!-- limits: " + name + " -->\n- stale\n<!-- end of limits -->\n" }
	return fstest.MapFS{
		"dist/site/" + configFile: {Data: []byte("nav:\n- Overview: index.md\n- Limits: limitations.md\n- Backup: backup.md\n")},
		"docs/index.md":           {Data: []byte("# Koperator\n\nIt is new. <!-- limit: major -->\n")},
		"docs/backup.md":          {Data: []byte(page)},
		limitationsPage:           {Data: []byte(list("major") + list("missing") + list("restriction") + "Handwritten.\n")},
		readmePage:                {Data: []byte("Above.\n" + list("README"))},
	}
}

func TestLimits(t *testing.T) {
	pages, err := limitPages(repositoryWithLimits("# Backup\n\n## What's `copied`?\n\n```sh\n# Not a heading\n\nx <!-- limit: major -->\n```\n" + `
Not a limit.

No [Secrets](restore.md#before), [keys](#s3),
[samples](../config/samples) or [URLs](https://example.com/a). <!-- limit: major, README -->

### S3

- Not a limit.
- No ` + "`[a](b)`" + `
  on Azure. <!-- limit: missing -->
- Not a limit either.
`))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		limitationsPage: `<!-- limits: major -->

- It is new. ([Koperator](index.md))
- No [Secrets](restore.md#before), [keys](backup.md#s3), [samples](../config/samples) or [URLs](https://example.com/a). ([Backup](backup.md#whats-copied))

<!-- end of limits -->
<!-- limits: missing -->

- No ` + "`[a](b)`" + ` on Azure. ([Backup](backup.md#s3))

<!-- end of limits -->
<!-- limits: restriction -->


<!-- end of limits -->
Handwritten.
`,
		readmePage: `Above.
<!-- limits: README -->

- No [Secrets](docs/restore.md#before), [keys](docs/backup.md#s3), [samples](config/samples) or [URLs](https://example.com/a). ([Backup](docs/backup.md#whats-copied))

<!-- end of limits -->
`,
	}
	for name := range want {
		if pages[name] != want[name] {
			t.Errorf("%s is:\n%s\nwant:\n%s", name, pages[name], want[name])
		}
	}
}

func TestNoLimitIsDroppedSilently(t *testing.T) {
	for _, line := range []string{"A typo. <!-- limit: mayor -->", "Only <!-- limit: major --> a part.", "<!-- limit: major -->", "A. <!--limit: major-->"} {
		_, err := limitPages(repositoryWithLimits("# Backup\n\n" + line + "\n"))
		contains(t, err, "docs/backup.md:3: ")
	}
	repository := repositoryWithLimits("# Backup\n")
	repository[readmePage].Data = []byte("The list is gone.\n")
	_, err := limitPages(repository)
	contains(t, err, "README.md lacks <!-- limits: README -->")
}
