package build

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"koperator.dev/koperator/test/cluster/internal/progress"
)

// mockGo plays `go run setup-envtest use VERSION --bin-dir DIR`, and builds nothing.
const mockGo = `#!/bin/sh
[ "$1" = run ] || exit 0
[ -z "$OFFLINE" ] || exit 1
PATH=/usr/bin:/bin
mkdir -p "$6/k8s/$4" && cd "$6/k8s/$4" && touch etcd kube-apiserver kubectl && chmod 555 . && pwd
`

func TestAPIServerWithoutMicromamba(t *testing.T) {
	for name, test := range map[string]struct{ version, offline, want string }{
		"is downloaded":                     {want: "envtest-1.34-"},
		"has the chosen version":            {version: "1.32", want: "envtest-1.32-"},
		"is built if the download fails":    {offline: "yes", want: "kubernetes-"},
		"is never built in another version": {version: "1.32", offline: "yes"},
	} {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			for variable, value := range map[string]string{"PATH": home, "HOME": home, "XDG_CACHE_HOME": home, VersionVariable: test.version, "OFFLINE": test.offline} {
				t.Setenv(variable, value)
			}
			if err := os.WriteFile(filepath.Join(home, "go"), []byte(mockGo), 0o755); err != nil {
				t.Fatal(err)
			}
			dir, err := APIServer(t.Context(), progress.New(os.Stderr))
			if err == nil {
				_, err = os.Lstat(filepath.Join(dir, "kube-apiserver"))
			}
			if (err != nil) != (test.want == "") || !strings.HasPrefix(filepath.Base(dir), test.want) {
				t.Errorf("got %s, %v", dir, err)
			}
		})
	}
}
