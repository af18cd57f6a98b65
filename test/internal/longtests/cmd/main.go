// This command runs the long tests and keeps their results. make starts it in the repository's root, and passes its variables in
// the environment. test/README.md describes them.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"koperator.dev/koperator/test/internal/longtests"
)

func main() {
	// Ctrl-C also reaches the running test, which still reports while it cleans up. No other test starts.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := execute(ctx, strings.Join(os.Args[1:], " "), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func execute(ctx context.Context, command string, out io.Writer) error {
	results, err := readResults()
	if err != nil {
		return err
	}
	switch command {
	case "release", "nightly", "full":
		return runTier(ctx, command, results, out)
	case "stale":
		return runStale(ctx, results, out)
	case "status":
		return printStatus(results, out)
	case "generate":
		return writeResults(results)
	case "check":
		return checkTable(results)
	}
	return errors.New("the commands are release, nightly, full, stale, status, generate and check")
}

func selectTests(tier string) ([]longtests.Test, error) {
	names := strings.Fields(strings.ReplaceAll(os.Getenv("PART"), ",", " "))
	if len(names) == 0 {
		names = []string{tier}
	}
	return longtests.Selection{Names: names, Story: os.Getenv("STORY"), Layout: os.Getenv("LAYOUT"), From: os.Getenv("FROM")}.Tests()
}

func runTier(ctx context.Context, tier string, results longtests.Results, out io.Writer) error {
	if os.Getenv("PART") == "list" {
		for _, part := range longtests.Tiers[tier] {
			fmt.Fprintf(out, "  %-16s %s\n", part.Name, part.About)
		}
		return nil
	}
	tests, err := selectTests(tier)
	if err != nil {
		return err
	}
	return newRunner(results, out).run(ctx, tests, math.MaxInt64)
}

func runStale(ctx context.Context, results longtests.Results, out io.Writer) error {
	minutes, err := strconv.ParseUint(os.Getenv("MINUTES"), 10, 16)
	if err != nil {
		return errors.New("set MINUTES to a whole number below 65536, for example: make test-stale MINUTES=120")
	}
	tests, err := selectTests("full")
	if err != nil {
		return err
	}
	return newRunner(results, out).run(ctx, results.StalestFirst(tests), time.Duration(minutes)*time.Minute)
}

func printStatus(results longtests.Results, out io.Writer) error {
	tests, err := selectTests("full")
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(out, results.Status(tests))
	return err
}
