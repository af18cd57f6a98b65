package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// BenchmarkCommandsOnHundredBrokers runs the commands that read only Kubernetes, on a real API server. No broker has started.
func BenchmarkCommandsOnHundredBrokers(b *testing.B) {
	var ids []int32
	for id := range int32(100) {
		ids = append(ids, 1000+id)
	}
	w := newOnCall(b, fmt.Sprintf(`{nodeGroups: [{name: all, roles: [controller, broker], ids: [100, 101, 102], volumes: [{name: a, size: 1Gi}]},
		{name: many, roles: [broker], ids: [%s], volumes: [{name: a, size: 1Gi}]}]}`, joinIDs(ids)))
	for range 10 {
		w.pass()
	}
	for _, c := range [][2]string{
		{"status", "status orders"}, {"why", "why orders"}, {"diff", "diff orders"}, {"restart", "restart orders --all --force"},
		{"support-bundle", "support-bundle orders -o FILE"},
	} {
		b.Run(c[0], func(b *testing.B) {
			for b.Loop() {
				w.types(strings.Replace(c[1], "FILE", filepath.Join(b.TempDir(), "bundle.zip"), 1), "", "")
			}
		})
	}
}
