// Package longtests knows the long tests, decides which to run next, and judges their output. The program in cmd does the I/O.
package longtests

import (
	"slices"
	"strings"
)

// Test is the smallest unit that can be scheduled. The stories of an end-to-end test share a cluster, so they are one Test.
type Test struct {
	Name string
	// Part is empty for a test outside the tiers, whose result is not recorded.
	Part string
	// Make has the target of test/long.mk that runs the test, and its variables.
	Make []string
	// Needs are the targets that an end-to-end test needs first.
	Needs []string
	// GoTests are glob patterns. Each must match a Go test that has passed, and none that was skipped.
	GoTests []string
	// IsParallel is true if the Go test calls t.Parallel, and its cluster is small.
	IsParallel bool
}

const e2eTarget = "long-e2e"

// e2e is a test of test/e2e.
func e2e(name string, needs ...string) Test {
	return Test{Name: name, Make: []string{e2eTarget}, Needs: needs, GoTests: []string{name}}
}

func parallel(name string, needs ...string) Test {
	test := e2e(name, needs...)
	test.IsParallel = true
	return test
}

// target is a test with a recipe of its own.
func target(name string, goTests ...string) Test {
	return Test{Name: name, Make: []string{"full-" + name}, GoTests: goTests}
}

func upgrade(version, commit string) Test {
	return Test{Name: "upgrade-" + version, Make: []string{"full-upgrade", "FROM=" + commit}, GoTests: []string{"TestUpgrade"}}
}

func (t Test) with(variable string) Test {
	t.Make = append(t.Make, variable)
	return t
}

// Batch is the tests that one make command runs.
type Batch []Test

// SharesCluster tells whether the batch can use the Kubernetes of the batch before.
func (b Batch) SharesCluster() bool { return b[0].Make[0] == e2eTarget }

func (b Batch) MakeArguments() []string {
	arguments := slices.Clone(b[0].Make)
	if !b.SharesCluster() {
		return arguments
	}
	var needs []string
	for _, test := range b {
		needs = append(needs, test.Needs...)
	}
	return append(arguments, "TESTS="+strings.Join(Names(b), "|"), "NEEDS="+strings.Join(needs, " "))
}

func Names(tests []Test) []string {
	var names []string
	for _, test := range tests {
		names = append(names, test.Name)
	}
	return names
}
