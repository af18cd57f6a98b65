// Command sh is the shell in the JMX exporter's image. The init container that copies the agent runs a script with `sh -c`, and needs
// no other command than cp. Unlike a base image, this is built for any platform with Go alone.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"
)

func main() {
	err := run(context.Background(), os.Args[1:])
	if status, ok := errors.AsType[interp.ExitStatus](err); ok {
		os.Exit(int(status))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "sh:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) < 3 || args[0] != "-c" {
		return errors.New("usage: sh -c SCRIPT NAME [ARGUMENT...]")
	}
	script, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(args[1]), args[2])
	if err != nil {
		return err
	}
	shell, err := interp.New(
		interp.StdIO(os.Stdin, os.Stdout, os.Stderr),
		interp.Params(slices.Concat([]string{"--"}, args[3:])...),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return cp }),
	)
	if err != nil {
		return err
	}
	return shell.Run(ctx, script)
}

func cp(_ context.Context, args []string) error {
	if len(args) != 4 || args[0] != "cp" || args[1] != "-f" {
		return fmt.Errorf("%s: the only command in this image is cp -f SOURCE TARGET", strings.Join(args, " "))
	}
	content, err := os.ReadFile(args[2])
	if err != nil {
		return err
	}
	_ = os.Remove(args[3]) // it may be read-only; if it stays, writing reports why
	return os.WriteFile(args[3], content, 0o644)
}
