// Package excerpt answers: how do you quote a store that may have said anything, at any length?
package excerpt

import (
	"errors"
	"fmt"
	"strings"

	"zeyrho/harness/internal/describe"
)

// maxBytes is how many bytes of a text are quoted.
const maxBytes = 300

// Line returns text as one short line, which a terminal shows and does not obey.
func Line(text string) string {
	more := ""
	if len(text) > maxBytes {
		text, more = strings.ToValidUTF8(text[:maxBytes], ""), fmt.Sprintf("… (%d bytes)", len(text))
	}
	return strings.ReplaceAll(describe.Printable(text), "\n", `\n`) + more
}

// Error returns err itself if its text is such a line already, or if it is nil. Otherwise it returns
// a new error with that line.
func Error(err error) error {
	if err == nil || Line(err.Error()) == err.Error() {
		return err
	}
	return errors.New(Line(err.Error()))
}
