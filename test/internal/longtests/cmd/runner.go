package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"koperator.dev/koperator/test/internal/cputime"
	"koperator.dev/koperator/test/internal/longtests"
)

type runner struct {
	out     io.Writer
	cluster sharedCluster
	// recorded is what the file had at the start. current is what this run has found, or has not had to repeat.
	recorded, current longtests.Results
}

func newRunner(recorded longtests.Results, out io.Writer) *runner {
	return &runner{out: out, cluster: sharedCluster{out: out}, recorded: recorded, current: longtests.Results{}}
}

// run continues after a failure, and ends with a table.
func (r *runner) run(ctx context.Context, tests []longtests.Test, budget time.Duration) error {
	since, err := resumePoint()
	if err != nil {
		return err
	}
	var queue []longtests.Test
	for _, test := range tests {
		last := r.recorded[test.Name]
		if hasPassedSince(last, since) {
			r.current[test.Name] = last
			continue
		}
		queue = append(queue, test)
	}
	err = r.runQueue(ctx, queue, budget)
	return errors.Join(err, r.report(tests))
}

func (r *runner) runQueue(ctx context.Context, queue []longtests.Test, budget time.Duration) error {
	defer r.cluster.stop()
	for begin := time.Now(); len(queue) > 0; {
		left := budget - time.Since(begin)
		batch := r.recorded.Next(queue, left)
		if len(batch) == 0 {
			fmt.Fprintf(r.out, "\nNone of the remaining %d tests fits into %.0f minutes. The next, %s, needs %.0f.\n",
				len(queue), max(left, 0).Minutes(), queue[0].Name, r.recorded.Estimate(queue[0]).Minutes())
			return nil
		}
		if err := r.runBatch(ctx, batch); err != nil {
			return err
		}
		if ctx.Err() != nil {
			return errors.New("interrupted: add RESUME=1 to continue")
		}
		queue = longtests.Without(queue, batch)
	}
	return nil
}

func (r *runner) runBatch(ctx context.Context, batch longtests.Batch) error {
	fmt.Fprintf(r.out, "\n==> %s\n", strings.Join(longtests.Names(batch), ", "))
	commit, err := testedCommit()
	if err != nil {
		fmt.Fprintf(r.out, "The result will not be recorded: %v.\n", err)
	}
	before := cputime.Read()
	run, err := r.runMake(batch)
	if err != nil {
		return err
	}
	after := cputime.Read()
	if now, _ := testedCommit(); now != commit {
		fmt.Fprintln(r.out, "The result is not recorded: the checkout changed while the test ran.")
		commit = ""
	}
	wasInterrupted := ctx.Err() != nil
	results := batch.Judge(run)
	for _, test := range batch {
		result := results[test.Name]
		if wasInterrupted && result.Outcome != longtests.Passed {
			continue
		}
		result.Commit, result.Date, result.CPU = commit, after.At, after.UseSince(before).String()
		if err := r.keep(test, result); err != nil {
			return err
		}
	}
	if !run.Succeeded {
		r.cluster.stop() // a node or the operator may be broken
	}
	return nil
}

func (r *runner) keep(test longtests.Test, result longtests.Result) error {
	if test.Part == "" {
		result.Commit = ""
	}
	r.current[test.Name] = result
	if result.Commit == "" {
		return nil
	}
	return record(test.Name, result)
}

// runMake keeps the log and the artifacts in a new directory, which no later test touches.
func (r *runner) runMake(batch longtests.Batch) (longtests.Run, error) {
	arguments := append([]string{"--no-print-directory"}, batch.MakeArguments()...)
	if batch.SharesCluster() {
		r.cluster.use()
		arguments = append(arguments, "KEEP=1")
	} else {
		r.cluster.stop()
	}
	begin := time.Now()
	dir := filepath.Join(os.Getenv("LOGS"), begin.Format("20060102-150405.000-")+batch[0].Name)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return longtests.Run{}, err
	}
	log, err := os.Create(filepath.Join(dir, "test.log"))
	if err != nil {
		return longtests.Run{}, err
	}
	var output strings.Builder
	everywhere := io.MultiWriter(&output, log, r.out)
	cmd := exec.Command(cmp.Or(os.Getenv("MAKE"), "make"), append(arguments, "E2E_ARTIFACTS="+filepath.Join(dir, "artifacts"))...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, everywhere, everywhere
	if err := cmd.Start(); err != nil {
		return longtests.Run{}, errors.Join(err, log.Close())
	}
	err = cmd.Wait()
	return longtests.Run{Output: output.String(), Succeeded: err == nil, Duration: time.Since(begin)}, log.Close()
}

// report returns an error if a test has run without passing.
func (r *runner) report(tests []longtests.Test) error {
	table := tabwriter.NewWriter(r.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nTEST\tRESULT\tTIME\tCPU\tCOMMIT\t")
	var failure error
	for _, test := range tests {
		result, hasRun := r.current[test.Name]
		if !hasRun {
			fmt.Fprintf(table, "%s\tnot run\t\t\t\t\n", test.Name)
			continue
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n",
			test.Name, result.Outcome, result.Duration.Round(time.Second), result.CPU, cmp.Or(result.Commit, "not recorded"), result.Reason)
		// Only the local cluster can inject some faults.
		isExpectedSkip := result.Outcome == longtests.Skipped && os.Getenv("CONTEXT") != ""
		if result.Outcome != longtests.Passed && !isExpectedSkip {
			failure = errors.New("not all tests have passed: RESUME=1 skips those that have on this commit, and SINCE=commit also after a fix")
		}
	}
	fmt.Fprintf(table, "Logs and artifacts are in %s.\n", os.Getenv("LOGS"))
	return errors.Join(table.Flush(), failure)
}
