package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/internal/tale"
	"zeyrho/harness/internal/text/describe"
)

// show prints the events of one move. Time passes in hundreds of turns, so where a move has
// several, those in which a node only runs its functions are left out.
func show(out io.Writer, events []tale.Event) {
	hasOneTurn := len(tale.Only(events, tale.Turn)) <= 2 // its beginning and its end
	c := calls{out: out, placed: map[string]bool{}}
	for _, e := range events {
		switch e.Kind {
		case tale.Call:
			if !slices.Contains(c.waiting, e.Text) {
				c.waiting = append(c.waiting, e.Text)
			}
		case tale.Turn:
			if hasOneTurn {
				c.flush()
			}
			c.node, c.waiting = e.Text, nil
		case tale.Ended:
			c.waiting = nil // the test has closed its store, which is no part of the story
		default:
			c.flush()
			fmt.Fprint(out, painted(e))
		}
	}
	c.flush()
}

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

// calls prints the calls of one move.
type calls struct {
	out     io.Writer
	node    string          // whose turn it is; "" if there are no nodes
	waiting []string        // each function that has run since the last printed line, with its place
	placed  map[string]bool // the functions whose place this move has shown
}

// flush gives each waiting call a line with its place, unless the move has shown them all before.
func (c *calls) flush() {
	faint := color.New(color.Faint)
	hasNews := slices.ContainsFunc(c.waiting, func(call string) bool { return !c.placed[call] })
	var names []string
	for _, call := range c.waiting {
		name, place, _ := strings.Cut(call, " ")
		c.placed[call] = true
		if hasNews {
			faint.Fprintf(c.out, "    %-22s %s\n", strings.TrimSpace(c.node+" "+name), place)
		} else {
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		lines := describe.Wrap(strings.TrimSpace(c.node+" "+strings.Join(names, ", ")), 72)
		faint.Fprintln(c.out, "    "+strings.Join(lines, "\n       "))
	}
	c.waiting = nil
}
