// Package storage tests volumes that are added, expanded, filled or removed.
package storage

import (
	"testing"

	"koperator.dev/koperator/controllers/kafkacluster/internal/harness"
	"koperator.dev/koperator/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// world adds this suite's helpers to the harness.
type world struct{ *harness.Harness }

func newWorld(t *testing.T) *world { return &world{harness.New(t)} }
