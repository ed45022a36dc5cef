package result

import (
	"github.com/fatih/color"

	"zeyrho/harness/matrix"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/colour"
)

// Look is what a cell says, in one of six ways.
type Look int

// The six ways. The first three are as they should be.
const (
	Blank        Look = iota // the question makes no sense here
	Good                     // passed, as it must
	Planned                  // failed, as it must
	Unexpected               // failed, but must not
	LostTeeth                // passed, but must not: the harness no longer detects the bug
	Inconclusive             // did too little, or could not decide
)

// Looks holds the appearance and the meaning of each Look.
var Looks = [...]struct {
	Mark, Meaning string
	Tile          string // its class in the picture
	colour        colour.Ink
}{
	Blank:        {"–", "does not apply to this step", "tile", colour.Ink{color.Faint}},
	Good:         {"✓ pass, safe", "passed; safe: may refuse requests, but no wrong answers or lost data", "good", colour.Kept},
	Planned:      {"✗ fails→NN", "an expected failure, which step NN fixes", "planned", colour.Broken},
	Unexpected:   {"‼ FAILED", "failed unexpectedly", "odd", colour.Ink{color.BgRed, color.FgWhite, color.Bold}},
	LostTeeth:    {"⚠ UNDETECTED", "expected to fail, but the harness no longer detects the bug", "odd", colour.Ink{color.BgYellow, color.FgBlack}},
	Inconclusive: {"? UNDECIDED", "inconclusive: the run did too little, or could not be judged", "odd", colour.Undecided},
}

// Look returns how the cell looks.
func (c Cell) Look() Look {
	fails := c.Expected == string(matrix.Fails)
	switch {
	case c.Expected == string(matrix.NA), c == Cell{}: // the zero Cell: nothing was asked
		return Blank
	case c.OK && fails:
		return Planned
	case c.OK:
		return Good
	case c.Verdict == string(check.Inconclusive):
		return Inconclusive
	case c.Verdict == string(check.Pass):
		return LostTeeth
	}
	return Unexpected
}

// Mark returns what the cell shows: a symbol and a word, so that it can be read without colour.
func (c Cell) Mark() string {
	switch c.Look() {
	case Good:
		return "✓ " + c.Expected
	case Planned:
		return "✗ fails→" + c.FixedBy
	}
	return Looks[c.Look()].Mark
}

// Surprises reports whether the cell has run and has not come out as expected.
func (c Cell) Surprises() bool { return c.Look() > Planned }

// Weaker reports whether the cell is red as planned under the very step that fixes it. Such a cell
// runs a deliberately weaker variant of that step.
func (c Cell) Weaker() bool { return c.Look() == Planned && feature.Step(c.Column) == c.FixedBy }

// Paint gives s the colour of l, if the output is a terminal.
func Paint(l Look, s string) string { return Looks[l].colour.On(s) }
