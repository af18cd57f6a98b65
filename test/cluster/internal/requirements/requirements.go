// Package requirements finds what a cluster needs from the operating system. test/doctor.sh lists and installs the packages.
package requirements

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Ensure has the doctor script install what is missing.
func Ensure(ctx context.Context, doctor string) error {
	cmd := exec.CommandContext(ctx, doctor, "install", "cluster")
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stderr, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("preparing this machine: %w", err)
	}
	return nil
}

// CNIPlugins returns the directory of the network plugins.
func CNIPlugins() (string, error) {
	plugin, err := find("/usr/lib/cni/ptp", "/opt/cni/bin/ptp", "/usr/libexec/cni/ptp")
	return filepath.Dir(plugin), err
}

// Runc returns the path of the machine's runc, which matches its libseccomp.
func Runc() (string, error) {
	path, err := find("runc", "/usr/sbin/runc", "/sbin/runc")
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

func find(candidates ...string) (string, error) {
	for _, candidate := range candidates {
		if path, err := exec.LookPath(candidate); err == nil {
			return path, nil
		}
	}
	return "", errors.New(candidates[0] + " is missing: see `make doctor`")
}
