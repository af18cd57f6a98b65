package cleanup

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"koperator.dev/koperator/test/cluster/internal/layout"
	"koperator.dev/koperator/test/cluster/internal/netns"
)

const isolatedVariable = "KOPERATOR_TEST_ISOLATED"

// isolated runs the test again in a mount namespace of its own, with an empty /run and /var/lib, and a cluster in them.
func isolated(t *testing.T, test func(layout.Cluster)) {
	if os.Getenv(isolatedVariable) == "" {
		runIsolated(t)
		return
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		t.Skipf("this machine allows no mounts in a user namespace: %v", err)
	}
	must(t, unix.Mount("tmpfs", "/run", "tmpfs", 0, ""))
	must(t, unix.Mount("tmpfs", "/var/lib", "tmpfs", 0, ""))
	cluster := layout.Cluster{Name: "test-of-cleanup"}
	must(t, os.MkdirAll(cluster.Dir(), 0o755))
	for _, machine := range cluster.Machines() {
		must(t, netns.Create(cluster.Namespace(machine)))
	}
	test(cluster)
}

func runIsolated(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), isolatedVariable+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  unix.CLONE_NEWUSER | unix.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	output, err := cmd.CombinedOutput()
	switch {
	case cmd.ProcessState == nil:
		t.Skipf("this machine allows no user namespace: %v", err)
	case err != nil:
		t.Fatalf("%v:\n%s", err, output)
	case bytes.Contains(output, []byte("--- SKIP")):
		t.Skipf("%s", output)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func mustClear(t *testing.T, cluster layout.Cluster) {
	t.Helper()
	must(t, Clear(cluster))
	left, err := Find(cluster)
	if err != nil || len(left) > 0 {
		t.Fatalf("%v is left: %v", left, err)
	}
}

func TestClearAfterAnotherProgramAddsANamespace(t *testing.T) {
	isolated(t, func(cluster layout.Cluster) {
		// This is how "ip netns add" prepares the folder.
		dir := netns.Path("")
		must(t, unix.Mount(dir, dir, "", unix.MS_BIND|unix.MS_REC, ""))
		must(t, unix.Mount("", dir, "", unix.MS_SHARED|unix.MS_REC, ""))
		must(t, netns.Create("other"))

		// A node loses power, and comes back.
		must(t, netns.Delete(cluster.Namespace("node1")))
		must(t, netns.Create(cluster.Namespace("node1")))

		mustClear(t, cluster)
		mounts, err := os.ReadFile("/proc/self/mounts")
		must(t, err)
		if bytes.Contains(mounts, []byte(cluster.Name)) || !bytes.Contains(mounts, []byte(netns.Path("other"))) {
			t.Errorf("want only the other program's namespace in:\n%s", mounts)
		}
	})
}

func TestFailedClearKeepsTheFolder(t *testing.T) {
	isolated(t, func(cluster layout.Cluster) {
		dir := netns.Path("")
		must(t, unix.Mount(dir, dir, "", unix.MS_BIND|unix.MS_REC, ""))
		must(t, unix.Mount("", dir, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY, ""))
		if err := Clear(cluster); !errors.Is(err, unix.EROFS) {
			t.Fatalf("got %v", err)
		}
		_, err := os.Stat(cluster.Dir())
		must(t, err)

		must(t, unix.Unmount(dir, unix.MNT_DETACH))
		mustClear(t, cluster)
	})
}
