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

// Quote returns text in Go's quotes, shortened if it is too long to read.
func Quote(text string) string {
	if len(text) > 160 {
		return fmt.Sprintf("%q… (%d bytes)", text[:60], len(text))
	}
	return fmt.Sprintf("%q", text)
}

// Word quotes word for a shell, if it needs quoting. It shortens a long word to its beginning.
func Word(word string) string {
	if len(word) > 200 {
		return describe.Word(word[:40]+"…") + fmt.Sprintf(" (%d bytes)", len(word))
	}
	return describe.Word(word)
}

// Suffix formats err for the end of a sentence. It returns "" if err is nil.
func Suffix(err error) string {
	if err == nil {
		return ""
	}
	return ": " + err.Error()
}
