package testenv

import (
	"os"
	"strings"
	"sync"
	"testing"

	"koperator.dev/koperator/internal/testenv/assets"
)

// apiVariable set to "real" runs every test on a real kube-apiserver.
const apiVariable = "KOPERATOR_TEST_API"

// needs has the names of the running tests that have called NeedsAPIServer.
var needs sync.Map

// NeedsAPIServer gives a test and its subtests a real kube-apiserver. Call it before New. The reason is for the reader: the in-memory
// server has no admission, quotas, RBAC, watches or managed fields, and neither defaults nor validates Kubernetes' own kinds.
func NeedsAPIServer(t testing.TB, reason string) {
	t.Helper()
	if reason == "" {
		t.Fatal("say why this test needs a real API server")
	}
	assets.SkipIfShort(t, "kube-apiserver")
	needs.Store(t.Name(), true)
}

// HasAPIServer tells whether a test runs on a real kube-apiserver. Benchmarks always do.
func HasAPIServer(t testing.TB) bool {
	if _, isBenchmark := t.(*testing.B); isBenchmark || allAreReal() {
		return true
	}
	name := t.Name()
	for {
		if _, isNeeded := needs.Load(name); isNeeded {
			return true
		}
		end := strings.LastIndex(name, "/")
		if end < 0 {
			return false
		}
		name = name[:end]
	}
}

func allAreReal() bool {
	switch value := os.Getenv(apiVariable); value {
	case "real":
		return true
	case "", "memory":
		return false
	default:
		panic(apiVariable + " must be real or memory, not " + value)
	}
}
