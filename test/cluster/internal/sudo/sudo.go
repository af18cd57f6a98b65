// Package sudo runs single steps of this program as root, so that builds, downloads and caches stay the user's.
package sudo

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
)

// Needed reports whether this process lacks root.
func Needed() bool { return os.Geteuid() != 0 }

// Run runs this program as root, and waits for it.
func Run(ctx context.Context, arguments ...string) error {
	line, err := commandLine(arguments)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stderr, os.Stderr
	// sudo cannot forward SIGKILL.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd.Run()
}

// Exec replaces this process with this program, run as root.
func Exec(arguments ...string) error {
	line, err := commandLine(arguments)
	if err != nil {
		return err
	}
	return syscall.Exec(line[0], line, os.Environ())
}

func commandLine(arguments []string) ([]string, error) {
	sudo, err := exec.LookPath("sudo")
	if err != nil {
		return nil, errors.New("this step creates namespaces and mounts: install sudo, or run it as root")
	}
	self, err := os.Executable()
	return append([]string{sudo, "--", self}, arguments...), err
}
