package describe

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"zeyrho/harness/util/plain"
)

// This file quotes a store that may have said anything, at any length.

// maxBytes is how many bytes of a text are quoted.
const maxBytes = 300

// Excerpt returns text as one short line, which a terminal shows and does not obey.
func Excerpt(text string) string {
	more := ""
	if len(text) > maxBytes {
		text, more = strings.ToValidUTF8(text[:maxBytes], ""), fmt.Sprintf("… (%d bytes)", len(text))
	}
	return strings.ReplaceAll(plain.Printable(text), "\n", `\n`) + more
}

// ErrorExcerpt returns err itself if its text is such a line already, or if it is nil. Otherwise it returns
// a new error with that line.
func ErrorExcerpt(err error) error {
	if err == nil || Excerpt(err.Error()) == err.Error() {
		return err
	}
	return errors.New(Excerpt(err.Error()))
}

// QuotedExcerpt returns text in Go's quotes, shortened if it is too long to read.
func QuotedExcerpt(text string) string { return QuoteStart(text, 160, 60) }

// ValueExcerpt returns the start of a stored value, in quotes.
func ValueExcerpt(value string) string { return QuoteStart(value, 24, 24) }

// QuoteStart returns text in Go's quotes. If it has more than longestWhole bytes, only the first kept are shown.
func QuoteStart(text string, longestWhole, kept int) string {
	if len(text) > longestWhole {
		return fmt.Sprintf("%q… (%d bytes)", text[:kept], len(text))
	}
	return strconv.Quote(text)
}

// WordExcerpt quotes word for a shell, if it needs quoting. It shortens a long word to its beginning.
func WordExcerpt(word string) string {
	if len(word) > 200 {
		return Word(word[:40]+"…") + fmt.Sprintf(" (%d bytes)", len(word))
	}
	return Word(word)
}

// ErrorSuffix formats err for the end of a sentence. It returns "" if err is nil.
func ErrorSuffix(err error) string {
	if err == nil {
		return ""
	}
	return ": " + err.Error()
}
