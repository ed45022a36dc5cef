// Package saved answers: what does an editor add to the text that you type?
//
// Some put a byte order mark in front. Some end each line with "\r\n", leave the last line without
// an end, or add blank lines after it. You see none of that, so none of it may matter: whatever
// reads a script, a file, a JSON body or a list goes through this package.
//
// Keys and values never do. They are bytes, and every byte counts.
package saved

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
)

// Mark is the byte order mark, in UTF-8.
const Mark = "\ufeff"

// ErrUTF16 is the error for text that was saved as UTF-16.
var ErrUTF16 = errors.New("it is in UTF-16, which is not read; save it as UTF-8 (in PowerShell, with Set-Content -Encoding utf8)")

// Unmarked returns text without its byte order mark, or ErrUTF16. That is enough for JSON, to which
// line endings are white space.
func Unmarked(text []byte) ([]byte, error) {
	if isUTF16(text) {
		return nil, ErrUTF16
	}
	return bytes.TrimPrefix(text, []byte(Mark)), nil
}

// isUTF16 reports whether text begins with a byte order mark of UTF-16, or with two ASCII
// characters that take two bytes each.
func isUTF16(text []byte) bool {
	if bytes.HasPrefix(text, []byte("\xff\xfe")) || bytes.HasPrefix(text, []byte("\xfe\xff")) {
		return true
	}
	if len(text) < 4 {
		return false
	}
	littleEndian := text[0] != 0 && text[1] == 0 && text[2] != 0 && text[3] == 0
	bigEndian := text[0] == 0 && text[1] != 0 && text[2] == 0 && text[3] != 0
	return littleEndian || bigEndian
}

// Line returns a line without its ending, if it has one.
func Line(line []byte) []byte {
	return bytes.TrimRight(bytes.TrimSuffix(line, []byte("\n")), "\r")
}

// Text returns text without a byte order mark and without blank lines at the end. Every line ends
// with "\n" and keeps its number. The only error is ErrUTF16.
func Text(text []byte) ([]byte, error) {
	text, err := Unmarked(text)
	if err != nil {
		return nil, err
	}

	plain := make([]byte, 0, len(text)+1)
	end := 0 // the end of the last line that is not blank
	for line := range bytes.Lines(text) {
		plain = append(plain, Line(line)...)
		plain = append(plain, '\n')
		if len(bytes.TrimSpace(line)) > 0 {
			end = len(plain)
		}
	}
	return plain[:end], nil
}

// ReadFile returns the Text of a file. Its errors name the file.
func ReadFile(name string) ([]byte, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	text, err = Text(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// List splits a list such as "a,b" at its commas. It removes the white space around each item,
// because a flag's value may come from a file. An empty item stays, so that the caller can refuse it.
func List(text string) []string {
	items := strings.Split(strings.TrimPrefix(text, Mark), ",")
	for i, item := range items {
		items[i] = strings.TrimSpace(item)
	}
	return items
}
