//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

const postgresPort = 5432

// postgres runs beside the tests. Pods need a password.
type postgres struct {
	dir    string
	server *exec.Cmd
}

func startPostgres(t *testing.T) *postgres {
	t.Helper()
	p := &postgres{dir: t.TempDir()}
	if out, err := p.command(t.Context(), "initdb", "--username=postgres", "--auth=trust", "--no-sync", "--locale=C", "--encoding=UTF8").CombinedOutput(); err != nil {
		t.Fatalf("initdb: %v\n%s\nRun this with `make test-full PART=connectors`", err, out)
	}
	succeed(t, os.WriteFile(filepath.Join(p.dir, "data", "pg_hba.conf"), []byte("host all postgres 127.0.0.1/32 trust\nhost all all all scram-sha-256\n"), 0o600))
	p.start(t)
	t.Cleanup(func() {
		p.stop()
		if t.Failed() {
			t.Logf("PostgreSQL said:\n%s", lastLines(fileText(t, p.dir, "log"), 30))
		}
	})
	return p
}

// command runs in a user namespace, because PostgreSQL refuses to run as root.
func (p *postgres) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	const nobody = 65534
	cmd := exec.CommandContext(ctx, filepath.Join(filepath.Dir(os.Getenv("POSTGRES")), program), args...)
	cmd.Dir = p.dir
	cmd.Env = []string{"PGDATA=" + filepath.Join(p.dir, "data"), "PATH=" + os.Getenv("PATH")}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWUSER, Pdeathsig: syscall.SIGKILL,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: nobody, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: nobody, HostID: os.Getgid(), Size: 1}},
	}
	return cmd
}

func (p *postgres) start(t *testing.T) {
	t.Helper()
	log, err := os.OpenFile(filepath.Join(p.dir, "log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	succeed(t, err)
	defer log.Close()
	p.server = p.command(context.Background(), "postgres", "--listen_addresses=127.0.0.1,"+outsideAddress, fmt.Sprint("--port=", postgresPort),
		"--unix_socket_directories=", "--wal_level=logical", "--fsync=off")
	p.server.Stderr = log
	succeed(t, p.server.Start())
	waitNoError(t, "PostgreSQL to start", func(ctx context.Context) error {
		_, err := p.query(ctx, "postgres", "select 1")
		return err
	})
}

// stop is an immediate shutdown, like a crash.
func (p *postgres) stop() {
	_ = p.server.Process.Signal(syscall.SIGQUIT) // it may have stopped already
	_ = p.server.Wait()
}

func (p *postgres) query(ctx context.Context, database, sql string) (string, error) {
	out, err := p.command(ctx, "psql", "--host=127.0.0.1", "--username=postgres", "--no-psqlrc", "--tuples-only", "--no-align", "--command="+sql, database).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (p *postgres) mustQuery(t *testing.T, database, sql string) string {
	t.Helper()
	out, err := p.query(t.Context(), database, sql)
	succeed(t, err)
	return out
}
