package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"koperator.dev/koperator/cmd/koperator/internal/records"
)

const formatJSON = "json"

// oneOf is a flag that takes one of a few words. The first is its default.
type oneOf struct {
	value   string
	allowed []string
}

func oneOfFlag(command *cobra.Command, name, shorthand, usage string, allowed ...string) *oneOf {
	c := &oneOf{allowed[0], allowed}
	command.Flags().VarP(c, name, shorthand, usage+": "+strings.Join(allowed, " or "))
	cobra.CheckErr(command.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(allowed, cobra.ShellCompDirectiveNoFileComp)))
	return c
}

func outputFlag(command *cobra.Command) *oneOf {
	return oneOfFlag(command, "output", "o", "Output format", "text", formatJSON)
}

func (c *oneOf) String() string { return c.value }
func (*oneOf) Type() string     { return "format" }

func (c *oneOf) Set(text string) error {
	text = strings.ToLower(text)
	if !slices.Contains(c.allowed, text) {
		return fmt.Errorf("use %s", strings.Join(c.allowed, " or "))
	}
	c.value = text
	return nil
}

func printJSON(out io.Writer, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, records.EscapeControls(text))
	return err
}

// printTable escapes its cells, because clients choose the names in them.
func printTable(out io.Writer, header string, rows [][]string) error {
	columns := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(columns, strings.ReplaceAll(header, " ", "\t"))
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = "-"
			if cell != "" {
				cells[i] = records.Show([]byte(cell))
			}
		}
		fmt.Fprintln(columns, strings.Join(cells, "\t"))
	}
	return columns.Flush()
}

func isTerminal(stream any) bool {
	file, isFile := stream.(*os.File)
	return isFile && term.IsTerminal(int(file.Fd()))
}
