package longtests

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Run is what a batch's make command did.
type Run struct {
	Output    string
	Succeeded bool
	Duration  time.Duration
}

// goResult is how `go test -v` reported a test or a subtest.
type goResult struct {
	name, lastMessage string
	outcome           Outcome
	duration          time.Duration
}

var (
	startLine    = regexp.MustCompile(`^=== \w+ +(\S+)`)
	messageLine  = regexp.MustCompile(`^ +\w+\.go:\d+: (.*)`)
	resultLine   = regexp.MustCompile(`^ *--- (PASS|FAIL|SKIP): (\S+) \((\d+\.\d+s)\)`)
	clusterLevel = regexp.MustCompile(`/Cluster(#\d+)?/`)
	goOutcomes   = map[string]Outcome{"PASS": Passed, "FAIL": Failed, "SKIP": Skipped}
)

// withoutCluster drops the subtest that stands between most end-to-end tests and their stories.
func withoutCluster(name string) string { return clusterLevel.ReplaceAllString(name, "/") }

func parseOutput(output string) []goResult {
	var results []goResult
	var current string
	messages := map[string]string{}
	for line := range strings.Lines(output) {
		if match := startLine.FindStringSubmatch(line); match != nil {
			current = match[1]
		}
		if match := messageLine.FindStringSubmatch(line); match != nil {
			messages[current] = match[1]
		}
		if match := resultLine.FindStringSubmatch(line); match != nil {
			duration, _ := time.ParseDuration(match[3]) // the pattern admits only valid ones
			results = append(results, goResult{withoutCluster(match[2]), messages[match[2]], goOutcomes[match[1]], duration})
		}
	}
	return results
}

// matching returns the Go tests that match a pattern, with their subtests.
func matching(all []goResult, pattern string) []goResult {
	return slices.DeleteFunc(slices.Clone(all), func(result goResult) bool {
		for name := result.name; name != "."; name = path.Dir(name) {
			if matches, _ := path.Match(pattern, name); matches {
				return false
			}
		}
		return true
	})
}

// Judge returns the outcome, reason and duration of each test of the batch.
func (b Batch) Judge(run Run) Results {
	all := parseOutput(run.Output)
	hasFailedTest := failure(all) != ""
	results := Results{}
	for _, test := range b {
		own, succeeded, duration := all, run.Succeeded, run.Duration
		if len(b) > 1 {
			// A test is not charged with another's failure, or with the time by which another outlasted it.
			own = matching(all, test.Name)
			succeeded = succeeded || hasFailedTest
			duration -= longest(all) - longest(own)
		}
		outcome, reason := judge(test, own, succeeded)
		results[test.Name] = Result{Outcome: outcome, Reason: reason, Duration: duration}
	}
	return results
}

func judge(test Test, own []goResult, succeeded bool) (Outcome, string) {
	if name := failure(own); name != "" {
		return Failed, name
	}
	if !succeeded {
		return Failed, "make " + test.Make[0] + " failed"
	}
	for _, pattern := range test.GoTests {
		found := matching(own, pattern)
		if len(found) == 0 {
			return Failed, "no result for " + pattern
		}
		for _, result := range found {
			if result.outcome == Skipped {
				return Skipped, result.name + ": " + result.lastMessage
			}
		}
	}
	return Passed, ""
}

// failure names the last failed test, which is a story if there is one: Go lists subtests after their parents.
func failure(results []goResult) string {
	for _, result := range slices.Backward(results) {
		if result.outcome == Failed {
			return result.name
		}
	}
	return ""
}

func longest(results []goResult) time.Duration {
	var duration time.Duration
	for _, result := range results {
		duration = max(duration, result.duration)
	}
	return duration
}
