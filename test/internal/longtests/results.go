package longtests

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ResultsFile has a row for each test of the tiers.
const ResultsFile = "test/results.tsv"

const header = "name\tpart\tresult\tcommit\tdate\tseconds\tcpu\treason"

// Outcome is how a test ended. The lower it is, the sooner the test should run again.
type Outcome int

const (
	NeverRun Outcome = iota
	Failed
	Skipped
	Passed
)

var outcomeNames = []string{"never run", "failed", "skipped", "passed"}

func (o Outcome) String() string { return outcomeNames[o] }

// Result is the last run of a test.
type Result struct {
	Outcome Outcome
	Commit  string
	Date    time.Time
	// Duration includes building, and starting Kubernetes.
	Duration time.Duration
	// CPU is how busy the machine was, such as "85%".
	CPU string
	// Reason says why the test did not pass.
	Reason string
}

// Results are keyed by the test's name.
type Results map[string]Result

func ParseResults(text string) (Results, error) {
	results := Results{}
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line == header {
			continue
		}
		fields := strings.Split(line, "\t")
		result, err := parseResult(fields)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w; restore the line from Git, or delete it", ResultsFile, i+1, err)
		}
		// A merge can leave two rows.
		if result.Date.After(results[fields[0]].Date) {
			results[fields[0]] = result
		}
	}
	return results, nil
}

func parseResult(fields []string) (Result, error) {
	if len(fields) < 3 || !slices.Contains(outcomeNames, fields[2]) {
		return Result{}, errors.New("the third column is not a result")
	}
	outcome := Outcome(slices.Index(outcomeNames, fields[2]))
	if outcome == NeverRun {
		return Result{}, nil
	}
	if len(fields) < 7 {
		return Result{}, errors.New("columns are missing")
	}
	date, dateErr := time.Parse(time.RFC3339, fields[4])
	seconds, secondsErr := strconv.Atoi(fields[5])
	return Result{
		Outcome: outcome, Commit: fields[3], Date: date, Duration: time.Duration(seconds) * time.Second,
		CPU: fields[6], Reason: strings.Join(fields[7:], " "),
	}, errors.Join(dateErr, secondsErr)
}

// Format returns the content of ResultsFile. Tests that no longer exist are left out.
func (r Results) Format() string {
	lines := []string{header}
	for _, test := range All() {
		result := r[test.Name]
		run := make([]string, 5)
		if result.Outcome != NeverRun {
			run = []string{
				result.Commit, result.Date.UTC().Format(time.RFC3339), strconv.Itoa(int(result.Duration.Seconds())),
				result.CPU, strings.Join(strings.Fields(result.Reason), " "),
			}
		}
		lines = append(lines, strings.Join(append([]string{test.Name, test.Part, result.Outcome.String()}, run...), "\t"))
	}
	return strings.Join(lines, "\n") + "\n"
}

// Status lists the tests that have not passed, counts all, and names the oldest pass.
func (r Results) Status(tests []Test) string {
	var text strings.Builder
	counts := map[Outcome]int{}
	oldestPass := "none"
	for _, test := range r.StalestFirst(tests) {
		result := r[test.Name]
		counts[result.Outcome]++
		switch {
		case result.Outcome != Passed:
			fmt.Fprintln(&text, strings.TrimSpace(fmt.Sprintf("%-10s %-14s %s  %s", result.Outcome, test.Part, test.Name, result.Reason)))
		case counts[Passed] == 1:
			oldestPass = fmt.Sprintf("%s, on %s at commit %s", test.Name, result.Date.Format(time.DateOnly), result.Commit)
		}
	}
	fmt.Fprintf(&text, "%d passed, %d failed, %d skipped, %d never run\n", counts[Passed], counts[Failed], counts[Skipped], counts[NeverRun])
	fmt.Fprintf(&text, "Oldest pass: %s\n", oldestPass)
	return text.String()
}
