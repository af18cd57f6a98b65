// Package debian unpacks packages of one Debian release, on any machine with apt. It needs no root and installs nothing.
package debian

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"koperator.dev/koperator/test/cluster/internal/lock"
)

// Release is Debian 13.
const Release = "trixie"

// releaseKey is "Debian Stable Release Key (13/trixie)", 41587F7DB8C774BCCF131416762F67A0B2C39DE4. Other distributions lack it.
//
//go:embed release-key.asc
var releaseKey []byte

// settings keep the machine's proxy, and replace its sources, state and hooks.
const settings = `#clear APT::Update;
#clear APT::Architectures;
#clear APT::Default-Release;
APT { Architecture "%[2]s"; Install-Recommends "false"; };
Acquire { GzipIndexes "false"; Retries "3"; };
Dir::Etc { SourceList "%[1]s/sources.list"; SourceParts "/dev/null"; Preferences "/dev/null"; PreferencesParts "/dev/null"; };
Dir::State "%[1]s" { Lists "lists"; status "/dev/null"; };
Dir::Cache "%[1]s" { pkgcache "pkgcache.bin"; };
Debug::NoLocking "true";
`

// Available reports whether this machine can unpack packages.
func Available() bool {
	_, apt := exec.LookPath("apt-get")
	_, dpkg := exec.LookPath("dpkg-deb")
	return apt == nil && dpkg == nil
}

// Unpack extracts packages into dir.
func Unpack(ctx context.Context, dir string, packages ...string) error {
	return unpack(ctx, dir, append([]string{"download"}, packages...))
}

// UnpackWithDependencies also extracts everything that the packages depend on.
func UnpackWithDependencies(ctx context.Context, dir string, packages ...string) error {
	return unpack(ctx, dir, append([]string{"install", "--download-only", "--yes"}, packages...))
}

func unpack(ctx context.Context, dir string, aptArguments []string) error {
	if !Available() {
		return errors.New("unpacking Debian packages needs apt-get and dpkg-deb: see `make doctor`")
	}
	work, err := os.MkdirTemp("", "koperator-debian-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := download(ctx, work, aptArguments); err != nil {
		return err
	}
	packages, err := filepath.Glob(filepath.Join(work, "*.deb"))
	for _, file := range packages {
		err = errors.Join(err, run(ctx, "", "dpkg-deb", "--extract", file, dir))
	}
	return err
}

// download keeps the package lists in the user's cache, so that only the first call fetches them.
func download(ctx context.Context, work string, aptArguments []string) error {
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	state := filepath.Join(cache, "koperator", "debian-"+Release)
	if err := os.MkdirAll(filepath.Join(state, "lists", "partial"), 0o755); err != nil {
		return err
	}
	release, err := lock.Acquire(state, func() {})
	if err != nil {
		return err
	}
	defer release()
	// As root, apt checks signatures as another user, who cannot read root's cache.
	key, config := filepath.Join(work, "key.asc"), filepath.Join(work, "apt.conf")
	source := fmt.Appendf(nil, "deb [signed-by=%s target=Packages] http://deb.debian.org/debian %s main\n", key, Release)
	if err := errors.Join(
		os.Chmod(work, 0o755),
		os.Mkdir(filepath.Join(work, "partial"), 0o755),
		os.WriteFile(key, releaseKey, 0o644),
		os.WriteFile(config, fmt.Appendf(nil, settings, state, runtime.GOARCH), 0o644),
		os.WriteFile(filepath.Join(state, "sources.list"), source, 0o644),
	); err != nil {
		return err
	}
	apt := func(arguments ...string) error {
		return run(ctx, work, "apt-get", append([]string{"-q", "-c", config, "-o", "Dir::Cache::Archives=" + work}, arguments...)...)
	}
	if apt(aptArguments...) == nil {
		return nil
	}
	// The lists are missing, or name versions that a point release has replaced.
	if err := apt("update", "--error-on=any"); err != nil {
		return err
	}
	return apt(aptArguments...)
}

func run(ctx context.Context, dir, program string, arguments ...string) error {
	cmd := exec.CommandContext(ctx, program, arguments...)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("running %s: %w\n%s", cmd, err, output)
	}
	return nil
}
