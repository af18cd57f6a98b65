//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// mysql runs beside the tests, with its default port and binary log.
type mysql struct{ dir string }

func startMySQL(t *testing.T) *mysql {
	t.Helper()
	m := &mysql{dir: t.TempDir()}
	self, err := user.Current()
	succeed(t, err)
	options := []string{"--datadir=" + filepath.Join(m.dir, "data"), "--user=" + self.Username, "--log-error=" + filepath.Join(m.dir, "log"), "--innodb-flush-log-at-trx-commit=0", "--sync-binlog=0"}
	if out, err := m.command(t.Context(), "mysqld", append(options, "--initialize-insecure")...).CombinedOutput(); err != nil {
		t.Fatalf("mysqld: %v\n%s\nRun this with `make test-full PART=connectors`", err, out)
	}
	server := m.command(t.Context(), "mysqld", append(options, "--bind-address="+outsideAddress, "--mysqlx=off", "--skip-name-resolve")...)
	succeed(t, server.Start())
	t.Cleanup(func() {
		_ = server.Wait() // the test's context has killed it
		if t.Failed() {
			t.Logf("MySQL said:\n%s", lastLines(fileText(t, m.dir, "log"), 30))
		}
	})
	waitNoError(t, "MySQL to start", func(ctx context.Context) error {
		_, err := m.query(ctx, "select 1")
		return err
	})
	return m
}

func (m *mysql) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	args = append([]string{"--no-defaults", "--socket=" + filepath.Join(m.dir, "socket")}, args...)
	cmd := exec.CommandContext(ctx, filepath.Join(filepath.Dir(os.Getenv("MYSQLD")), program), args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

func (m *mysql) query(ctx context.Context, sql string) (string, error) {
	out, err := m.command(ctx, "mysql", "--user=root", "--batch", "--skip-column-names", "--execute="+sql).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (m *mysql) mustQuery(t *testing.T, sql string) string {
	t.Helper()
	out, err := m.query(t.Context(), sql)
	succeed(t, err)
	return out
}
