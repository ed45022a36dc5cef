package main

import (
	"fmt"
	"io"

	"github.com/fatih/color"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/plain"
)

// show prints the events of one move.
func show(out io.Writer, events []storyrun.Event) {
	for _, e := range events {
		fmt.Fprint(out, painted(e))
	}
}

// painted returns whole lines, or "" for an event that is not told.
func painted(e storyrun.Event) string {
	switch e.Kind {
	case storyrun.Move, storyrun.Answer:
		return color.New(color.Bold).Sprint(e)
	case storyrun.Right:
		return color.GreenString("✓ %s must hear %s\n", e.Client, plain.Printable(e.Text))
	case storyrun.Wrong, storyrun.Failure:
		return color.RedString("%s", e)
	}
	return e.String()
}
