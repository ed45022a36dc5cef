// Package colour defines the colours of verdicts in a terminal.
package colour

import "github.com/fatih/color"

// Ink is a colour.
type Ink []color.Attribute

// The colours of the marks ✓, ✗ and ?.
var (
	Kept      = Ink{color.FgGreen}
	Broken    = Ink{color.FgRed}
	Undecided = Ink{color.FgMagenta, color.Bold}
)

// On returns s in this colour. If the output is not a terminal, color.NoColor is set and s stays plain.
func (i Ink) On(s string) string { return color.New(i...).Sprint(s) }

// OfMark returns s in the colour of a mark. With any mark but ✓, ✗ and ?, s stays plain.
func OfMark(mark, s string) string {
	if ink, ok := map[string]Ink{"✓": Kept, "✗": Broken, "?": Undecided}[mark]; ok {
		return ink.On(s)
	}
	return s
}
