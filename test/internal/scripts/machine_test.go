// Package scripts tests the Makefile and its scripts, on machines whose commands are mocks.
package scripts

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"koperator.dev/koperator/internal/testenv/assets"
)

const repository = "../../.."

type machine struct {
	*testing.T
	root string
}

// newMachine is an Ubuntu with every package, no container engine, and a user who may use sudo.
func newMachine(t *testing.T) machine {
	assets.SkipIfShort(t, "make and bash")
	m := machine{t, t.TempDir()}
	// Go's test cache only knows the files that the test itself reads.
	for _, pattern := range []string{"Makefile", "test/*.mk", "test/*.sh", "test/demo/*.mk", "test/demo/*.sh"} {
		files, err := filepath.Glob(filepath.Join(repository, pattern))
		m.must(err)
		for _, file := range files {
			read(t, file)
		}
	}
	m.write("etc/os-release", "ID=ubuntu")
	m.write("proc/self/status", "CapBnd:\t000001ffffffffff")
	m.write("usr/lib/cni/ptp", "")
	m.mock("git cc javac apt-get dpkg-deb runc nft iptables ipset losetup findmnt mkfs.xfs kcat kubectl", "")
	m.mock("python3", `[ $1 != -V ] || echo Python 3.15.1`)
	m.mock("mvn", "echo Apache Maven 3.10.3")
	m.mock("go", "echo go version go1.24.4")
	m.mock("java", `echo 'openjdk version "25.0.3"' >&2`)
	m.mock("uname", `echo Linux${1:+ aarch64}`)
	m.mock("id", `if [ $1 = -u ]; then echo 1000; else echo users; fi`)
	m.mock("sudo", `[ $1 = -n ] || "$@"`)
	for name := range strings.FieldsSeq("bash env make grep sed cat cp cut tr tee mkdir rm sleep cksum") {
		path, err := exec.LookPath(name)
		m.must(err)
		m.must(os.Symlink(path, filepath.Join(m.root, "bin", name)))
	}
	return m
}

func (m machine) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m machine) write(name, content string) {
	file := filepath.Join(m.root, name)
	m.must(errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.RemoveAll(file), os.WriteFile(file, []byte(content+"\n"), 0o755)))
}

func (m machine) mock(names, script string) {
	for name := range strings.FieldsSeq(names) {
		m.write("bin/"+name, "#!/bin/sh\n"+script)
	}
}

func (m machine) remove(name string) { m.must(os.Remove(filepath.Join(m.root, "bin", name))) }

// expect runs a command in the repository. Its output, followed by "exit CODE", must contain these texts in order.
func (m machine) expect(command string, texts ...string) {
	m.Helper()
	cmd := exec.Command("bash", "-c", command+"; echo exit $?")
	cmd.Dir, cmd.Env = repository, []string{"PATH=" + m.root + "/bin", "DOCTOR_ROOT=" + m.root, "HOME=" + m.root, "CLUSTER_NAME=mock"}
	output, err := cmd.CombinedOutput()
	m.must(err)
	rest := strings.Join(strings.Fields(string(output)), " ")
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			m.Fatalf("%s: want %q in:\n%s", command, text, output)
		}
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
