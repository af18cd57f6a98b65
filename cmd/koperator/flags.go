package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// namingFlags maps the flags that name one object to its kind. Such a name has no comma, so a,b is several values, too.
var namingFlags = map[string]string{
	"backup":       "backup",
	"namespace":    "namespace",
	"rack":         "rack",
	"to-namespace": "namespace",
}

// singleValue notices when a flag's value replaces a different one, which pflag would drop silently.
type singleValue struct {
	pflag.Value
	isSet, hasSeveral bool
}

// Set leaves the refusal to refuseSeveralValues, because pflag's errors quote the value, which can be a token.
func (v *singleValue) Set(text string) error {
	previous := v.String()
	if err := v.Value.Set(text); err != nil {
		return err
	}
	if v.isSet && v.String() != previous {
		v.hasSeveral = true
	}
	v.isSet = true
	return nil
}

// dropNoInput prepares a command and those below it for refuseSeveralValues, and makes groups refuse an unknown subcommand.
func dropNoInput(command *cobra.Command) {
	command.LocalFlags().VisitAll(watchValue)
	// Below the root, cobra would print the help and succeed.
	if command.HasParent() && !command.Runnable() {
		command.Args = cobra.NoArgs
		command.RunE = func(command *cobra.Command, _ []string) error { return command.Help() }
	}
	for _, below := range command.Commands() {
		dropNoInput(below)
	}
}

func watchValue(flag *pflag.Flag) {
	_, isList := flag.Value.(pflag.SliceValue)
	if isList || flag.Value.Type() == "stringToString" {
		return
	}
	flag.Value = &singleValue{Value: flag.Value}
	if flag.DefValue == "0s" {
		flag.DefValue = "0" // the help omits a zero default, but knows this spelling only for its own type
	}
}

// refuseSeveralValues names each flag that takes one value and was given several.
func refuseSeveralValues(command *cobra.Command) error {
	var refusals []error
	command.Flags().Visit(func(flag *pflag.Flag) {
		value, isSingle := flag.Value.(*singleValue)
		if !isSingle {
			return
		}
		kind := namingFlags[flag.Name]
		isList := kind != "" && strings.Contains(value.String(), ",")
		if value.hasSeveral || isList {
			refusals = append(refusals, fmt.Errorf("--%s takes one value, but got several: keep one, or run the command once for each %s", flag.Name, cmp.Or(kind, "value")))
		}
	})
	return errors.Join(refusals...)
}
