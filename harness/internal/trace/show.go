package main

import (
	"fmt"
	"io"

	"github.com/fatih/color"

	"zeyrho/harness/internal/tale"
	"zeyrho/harness/internal/text/describe"
)

// show prints the events of one move.
func show(out io.Writer, events []tale.Event) {
	for _, e := range events {
		fmt.Fprint(out, painted(e))
	}
}

// painted returns whole lines, or "" for an event that is not told.
func painted(e tale.Event) string {
	switch e.Kind {
	case tale.Move, tale.Answer:
		return color.New(color.Bold).Sprint(e)
	case tale.Right:
		return color.GreenString("✓ %s must hear %s\n", e.Client, describe.Printable(e.Text))
	case tale.Wrong, tale.Failure:
		return color.RedString("%s", e)
	}
	return e.String()
}
