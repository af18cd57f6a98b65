package scripts

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const underCgroupV2 = "test/cgroup-v2.sh bash -c 'echo ran $0; exit 7' 'one word'"

func TestCgroupV2IsMountedPrivately(t *testing.T) {
	m := newMachine(t)
	m.mock("unshare", `echo unshare $1 $2; while [ "${1#--}" != "$1" ]; do shift; done; exec "$@"`)
	m.mock("mount", `echo mount "$@"`)
	m.expect(underCgroupV2, "unshare --mount --map-current-user mount --types cgroup2", "/sys/fs/cgroup ran one word exit 7")
	m.mock("findmnt", "echo /sys/fs/cgroup/unified")
	m.expect(underCgroupV2, "mount --bind /sys/fs/cgroup/unified", "ran one word exit 7")
}

func TestCgroupV2OfTheHostIsUsed(t *testing.T) {
	m := newMachine(t)
	m.write("sys/fs/cgroup/cgroup.controllers", "memory")
	m.expect(underCgroupV2, "ran one word exit 7")
}

func TestCgroupV2SaysWhyItIsNotTested(t *testing.T) {
	for reason, change := range map[string]func(machine){
		"needs Linux":             func(m machine) { m.mock("uname", "echo Darwin") },
		"hides the root cgroup":   func(m machine) { m.write("sys/fs/cgroup/cgroup.type", "domain") },
		"Operation not permitted": func(m machine) { m.mock("unshare", "echo Operation not permitted; exit 1") },
	} {
		m := newMachine(t)
		change(m)
		m.expect(underCgroupV2, "NOT TESTED", reason, "exit 0")
		m.expect("CI=true "+underCgroupV2, reason, "no test may be left out", "exit 1")
	}
}

// go test passes if -run matches nothing.
func TestCgroupV2SelectsTestsThatExist(t *testing.T) {
	makefile := read(t, repository+"/test/host.mk")
	var sources strings.Builder
	for _, folder := range regexp.MustCompile(`\./\S+`).FindAllString(makefile, -1) {
		files, _ := filepath.Glob(filepath.Join(repository, folder, "*_test.go"))
		for _, file := range files {
			sources.WriteString(read(t, file))
		}
	}
	for _, test := range regexp.MustCompile(`Test[A-Z]\w+`).FindAllString(makefile, -1) {
		if !strings.Contains(sources.String(), "func "+test+"(") {
			t.Errorf("test/host.mk names %s, which none of its packages has", test)
		}
	}
}
