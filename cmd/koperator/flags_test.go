package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func allCommands(command *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{command}
	for _, below := range command.Commands() {
		all = append(all, allCommands(below)...)
	}
	return all
}

// parseOnly checks a command line, and runs nothing. It returns the text of the error, if any.
func parseOnly(args ...string) string {
	root := newCommand()
	for _, command := range allCommands(root) {
		if !command.HasSubCommands() {
			command.RunE = func(*cobra.Command, []string) error { return nil }
		}
	}
	root.SetArgs(args)
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	if err := root.Execute(); err != nil {
		return err.Error()
	}
	return ""
}

func wordsOf(command *cobra.Command) []string {
	if !command.HasParent() {
		return nil
	}
	return append(wordsOf(command.Parent()), command.Name())
}

// shortestLine has as many arguments as the command needs.
func shortestLine(command *cobra.Command) []string {
	var args []string
	for command.ValidateArgs(args) != nil {
		args = append(args, "x")
	}
	return slices.Concat(wordsOf(command), args)
}

func twoValuesOf(flag *pflag.Flag) (first, second string) {
	switch flag.Value.Type() {
	case "bool":
		return "true", "false"
	case "duration":
		return "1s", "2s"
	case "stringToString":
		return "a=1", "b=2"
	case "format":
		return "text", "json"
	}
	return "1", "2"
}

func TestNoRepeatedFlagIsDropped(t *testing.T) {
	checked := 0
	for _, command := range allCommands(newCommand()) {
		if command.HasSubCommands() {
			continue
		}
		check := func(flag *pflag.Flag) {
			checked++
			first, second := twoValuesOf(flag)
			long := "--" + flag.Name
			other := long
			if flag.Shorthand != "" {
				other = "-" + flag.Shorthand
			}
			isRefused := func(again string) bool {
				return strings.Contains(parseOnly(append(shortestLine(command), long+"="+first, other+"="+again)...), long+" takes one value")
			}
			_, isList := flag.Value.(pflag.SliceValue)
			if isList = isList || flag.Value.Type() == "stringToString"; isRefused(second) == isList {
				t.Errorf("%s with two values of %s: refused is %t", command.CommandPath(), long, isList)
			}
			if isRefused(first) {
				t.Errorf("%s refuses the same value of %s twice", command.CommandPath(), long)
			}
		}
		command.LocalFlags().VisitAll(check)
		command.InheritedFlags().VisitAll(check)
	}
	if checked < 400 {
		t.Errorf("only %d flags were checked", checked)
	}
}

func TestRefusalsOfSeveralValues(t *testing.T) {
	const several = "--%s takes one value, but got several: keep one, or run the command once for each %s"
	for line, want := range map[string]string{
		"restore orders --topic a --topic b":                   "",
		"restore orders --backup a --backup b --backup b":      fmt.Sprintf(several, "backup", "backup"),
		"restore orders --backup a,b":                          fmt.Sprintf(several, "backup", "backup"),
		"-n a status -n b":                                     fmt.Sprintf(several, "namespace", "namespace"),
		"status -n a,b":                                        fmt.Sprintf(several, "namespace", "namespace"),
		"status --token secret --token other":                  fmt.Sprintf(several, "token", "value"),
		"stop orders 1 --for 1m --for 60s":                     "",
		"unset orders --topic a,b --topic c retention.ms":      "",
		"unset orders --kafka-user CN=a,O=b --client-id c key": "",
	} {
		if got := parseOnly(strings.Fields(line)...); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestNoSurplusArgumentIsDropped(t *testing.T) {
	for _, command := range allCommands(newCommand()) {
		if strings.Contains(command.Use, "...") {
			continue
		}
		// The usage names the command and each argument, so its words are at least one too many.
		surplus := slices.Repeat([]string{"x"}, len(strings.Fields(command.Use)))
		if parseOnly(slices.Concat(wordsOf(command), surplus)...) == "" {
			t.Errorf("%s takes %d arguments", command.UseLine(), len(surplus))
		}
	}
}

func TestHelpOmitsZeroDefaults(t *testing.T) {
	for _, command := range allCommands(newCommand()) {
		for _, zero := range []string{"0", "0s", "false", `""`} {
			if strings.Contains(command.UsageString(), "(default "+zero+")") {
				t.Errorf("the help of %s has the default %s", command.CommandPath(), zero)
			}
		}
	}
}
