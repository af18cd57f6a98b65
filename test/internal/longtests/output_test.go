package longtests

import (
	"maps"
	"testing"
	"time"
)

func TestOnlyAWholeRunIsAPass(t *testing.T) {
	const pass = "--- PASS: TestBusy (61.50s)\n"
	for name, c := range map[string]struct {
		test      Test
		output    string
		succeeded bool
		outcome   Outcome
		reason    string
	}{
		"pass":          {e2e("TestBusy"), pass, true, Passed, ""},
		"empty match":   {e2e("TestBusy"), "testing: warning: no tests to run\nPASS\n", true, Failed, "no result for TestBusy"},
		"similar name":  {e2e("TestBusy"), "--- PASS: TestBusyInFull (1.00s)\n", true, Failed, "no result for TestBusy"},
		"later failure": {e2e("TestBusy"), pass, false, Failed, "make long-e2e failed"},
		"failed story": {
			e2e("TestBusy"), "--- FAIL: TestBusy (9.00s)\n    --- FAIL: TestBusy/Cluster#01/Crash (1.00s)\n", false, Failed, "TestBusy/Crash",
		},
		"skipped story": {
			e2e("TestBusy"), "=== RUN   TestBusy/Crash\n    a_test.go:3: needs root\n" + pass + "    --- SKIP: TestBusy/Crash (0.00s)\n",
			true, Skipped, "TestBusy/Crash: needs root",
		},
		"story":          {withStory(nil, "TestBusy/Crash"), pass + "    --- PASS: TestBusy/Cluster/Crash (1.00s)\n", true, Passed, ""},
		"unknown story":  {withStory(nil, "TestBusy/Typo"), pass, true, Failed, "no result for TestBusy/Typo"},
		"half a recipe":  {target("two", "TestBu*", "TestRestore"), pass, true, Failed, "no result for TestRestore"},
		"no Go tests":    {target("macos"), "", true, Passed, ""},
		"failed to link": {target("macos"), "", false, Failed, "make full-macos failed"},
	} {
		got := Batch{c.test}.Judge(Run{Output: c.output, Succeeded: c.succeeded})[c.test.Name]
		if got.Outcome != c.outcome || got.Reason != c.reason {
			t.Errorf("%s: got %s %q, want %s %q", name, got.Outcome, got.Reason, c.outcome, c.reason)
		}
	}
}

func TestParallelTestsHaveTheirOwnResults(t *testing.T) {
	batch := Batch{parallel("TestA"), parallel("TestB"), parallel("TestC")}
	got := batch.Judge(Run{Output: "--- PASS: TestA (60.00s)\n--- FAIL: TestB (240.00s)\npanic: nil map\n", Duration: 5 * time.Minute})
	want := Results{
		"TestA": {Outcome: Passed, Duration: 2 * time.Minute},
		"TestB": {Outcome: Failed, Duration: 5 * time.Minute, Reason: "TestB"},
		"TestC": {Outcome: Failed, Duration: time.Minute, Reason: "no result for TestC"},
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
