package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"

	"zeyrho/harness/lab/player/probe"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/lab/termname"
	"zeyrho/harness/util/plain"
)

const (
	width    = 80
	margin   = "    "
	maxLines = 40 // how many lines of one call are shown; a loop may have no end
)

// call is one run of a function, or its part between two events.
type call struct {
	label string // see probe.Label
	lines []probe.Run
}

// calls prints the events of one move, with the code that has led to each.
type calls struct {
	out         io.Writer
	program     *probe.Program
	wanted      []string // the labels of the functions whose lines are shown
	terms       termname.Set
	namesOthers bool
	isBrief     bool // whether a call is left out if any node has been seen to decide the same

	node          string          // whose turn it is; "" if there are no nodes
	waiting       []call          // since the last printed line
	paths         map[string]bool // each way through a function that a node has been seen to take
	hasShownLines bool
}

// show prints a move. Time passes in hundreds of turns, so where a move has several, a turn without an
// event shows only a wanted function, and only if the node has taken a new path through it.
func (c *calls) show(move []storyrun.Event) {
	c.paths = map[string]bool{}
	hasOneTurn := len(storyrun.Only(move, storyrun.Turn)) <= 2 // its beginning and its end
	for i, e := range move {
		switch e.Kind {
		case storyrun.Call:
			c.waiting = append(c.waiting, call{label: e.Text})
		case storyrun.Line:
			c.add(c.program.RunAt(move[i:]))
		case storyrun.Turn:
			if !hasOneTurn {
				c.waiting = slices.DeleteFunc(c.waiting, c.isRoutine)
			}
			c.flush()
			c.node = e.Text
		case storyrun.Ended:
			c.waiting = nil // the test has closed its store, which is no part of the story
		default:
			if text := painted(e); text != "" {
				c.flush()
				fmt.Fprint(c.out, text)
			}
		}
	}
	c.flush()
}

// add adds a line to the latest call of its function.
func (c *calls) add(line probe.Run) {
	for i := len(c.waiting) - 1; i >= 0; i-- {
		if c.waiting[i].label == line.Function {
			c.waiting[i].lines = append(c.waiting[i].lines, line)
			return
		}
	}
	c.waiting = append(c.waiting, call{line.Function, []probe.Run{line}})
}

func (c *calls) isRoutine(k call) bool {
	return !slices.Contains(c.wanted, k.label) || c.paths[c.pathOf(k)]
}

func (c *calls) pathOf(k call) string {
	path := k.label
	if !c.isBrief {
		path += c.node
	}
	for _, line := range k.lines {
		path += fmt.Sprint(" ", line.Line, c.isBrief && strings.HasSuffix(line.Results(), "false"))
	}
	return path
}

// flush prints the waiting calls.
func (c *calls) flush() {
	var others []string
	for _, k := range c.waiting {
		switch {
		case c.isBrief && c.isRoutine(k):
		case slices.Contains(c.wanted, k.label):
			c.printNames(others)
			c.printLines(k)
			others = nil
		case c.namesOthers && k.hasActed() && !slices.Contains(others, k.summary()):
			others = append(others, k.summary())
		}
	}
	c.printNames(others)
	c.waiting = nil
}

func (c *calls) printNames(names []string) {
	if len(names) == 0 {
		return
	}
	lines := plain.Wrap(c.node+" runs "+strings.Join(names, ", "), width-2*len(margin))
	color.New(color.Faint).Fprintln(c.out, margin+strings.Join(lines, "\n"+margin+"   "))
}

func (c *calls) printLines(k call) {
	c.paths[c.pathOf(k)], c.hasShownLines = true, true
	name, place, _ := strings.Cut(k.label, " ")
	color.New(color.Faint).Fprintf(c.out, "%s%s, %s\n", margin, strings.TrimSpace(c.node+" runs "+name), place)

	// The fields of a literal report on their own, but share a line.
	lines := slices.CompactFunc(k.lines, func(a, b probe.Run) bool { return a.Line == b.Line && a.Number != b.Number })
	for _, line := range lines[:min(len(lines), maxLines)] {
		fmt.Fprint(c.out, describeLine(line, c.terms))
	}
	if len(lines) > maxLines {
		fmt.Fprintf(c.out, "%s   … and %d more\n", margin, len(lines)-maxLines)
	}
}

// negated finds what a condition negates.
var negated = regexp.MustCompile(`!([^=].*?)( \{|:)( //.*)?$`)

// describeLine returns a line of code with its values, which go below it if they do not fit next to it.
func describeLine(line probe.Run, terms termname.Set) string {
	code := plain.Printable(fmt.Sprintf("%s%5d  %s", margin, line.Line, line.Source))
	values := plain.Printable(terms.Shorten(line.String()))
	if line.IsNegated() { // the values are those of what follows the "!"
		if m := negated.FindStringSubmatch(line.Source); m != nil && (values == "true" || values == "false") {
			values = m[1] + " is " + values
		}
		values = strings.TrimPrefix(values+line.Consequence(), ", so ")
	}
	switch {
	case values == "":
		return code + "\n"
	case utf8.RuneCountInString(code+"  // "+values) > width:
		code += "\n" + margin + "       "
	}
	return code + color.CyanString("  // %s", values) + "\n"
}

// hasActed reports whether the call has done more than find that it has nothing to do.
func (k call) hasActed() bool {
	return slices.ContainsFunc(k.lines, func(line probe.Run) bool { return !line.IsTest })
}

// summary returns the function's name and, if it has answered a question, the answer.
func (k call) summary() string {
	name, _, _ := strings.Cut(k.label, " ")
	last := k.lines[len(k.lines)-1]
	if strings.HasPrefix(last.Source, "return ") {
		for _, answer := range []string{last.Results(), strings.TrimPrefix(last.Source, "return ")} {
			if answer == "true" || answer == "false" {
				return name + "=" + answer
			}
		}
	}
	return name
}
