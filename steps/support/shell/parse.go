package shell

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/support/saved"
)

// A Word is one word of a line.
type Word struct {
	Text   string
	Quoted bool // it was typed in quotes, so it is not a keyword
}

func (w Word) is(keyword string) bool { return !w.Quoted && w.Text == keyword }

// UsageError is returned by a verb that was called with the wrong arguments. It says what
// is wrong; the shell adds the verb's usage.
type UsageError string

func (e UsageError) Error() string { return string(e) }

func misuse(format string, args ...any) error {
	return UsageError(fmt.Sprintf(format, args...))
}

// isBlank reports whether r separates words: it is a tab, or a space of any kind.
func isBlank(r rune) bool { return r == '\t' || unicode.Is(unicode.Zs, r) }

// checkEncoding returns an error if line is not valid UTF-8, or looks like UTF-16.
func checkEncoding(line string) error {
	if !utf8.ValidString(line) {
		return errors.New(`not UTF-8; save the script as UTF-8, or write such a byte like "\xff", in quotes`)
	}
	return saved.Check([]byte(line))
}

// words splits a line into words. A word is either bare (no spaces, tabs or quotes) or a Go
// string in double quotes, which can express any sequence of bytes.
func words(line string) ([]Word, error) {
	var found []Word
	for at := 0; ; {
		at += len(line[at:]) - len(strings.TrimLeftFunc(line[at:], isBlank))
		if at == len(line) {
			return found, nil
		}
		var w Word
		var err error
		if line[at] == '"' {
			w, at, err = quotedWord(line, at)
		} else {
			w, at, err = bareWord(line, at)
		}
		if err != nil {
			return nil, err
		}
		found = append(found, w)
	}
}

// bareWord returns the unquoted word that begins at line[at], and the index at which it ends.
func bareWord(line string, at int) (Word, int, error) {
	end := len(line)
	if i := strings.IndexFunc(line[at:], func(r rune) bool { return isBlank(r) || r == '"' }); i >= 0 {
		end = at + i
	}
	if end < len(line) && line[end] == '"' {
		return Word{}, end, fmt.Errorf(`column %d: a quote inside a word; quote the whole word, with \" inside`, column(line, end))
	}
	if i := strings.IndexFunc(line[at:end], unseen); i >= 0 {
		r, _ := utf8.DecodeRuneInString(line[at+i:])
		if r == '\r' {
			return Word{}, end, fmt.Errorf(`column %d: a line must end with \n, not with a lone \r`, column(line, at+i))
		}
		return Word{}, end, fmt.Errorf(`column %d: %U is invisible and may have been pasted in by accident; remove it, or quote the whole word`, column(line, at+i), r)
	}
	return Word{Text: line[at:end]}, end, nil
}

// unseen reports whether r looks like white space, or like nothing at all: a line separator
// (U+2028), a soft hyphen (U+00AD), a byte order mark (U+FEFF). Joiners do not count,
// because they are part of words and emoji. Nor do the few visible format characters, such
// as the Arabic number sign.
func unseen(r rune) bool {
	blank := unicode.IsSpace(r) || unicode.In(r, unicode.Cc, unicode.Cf, unicode.Other_Default_Ignorable_Code_Point)
	return blank && !unicode.In(r, unicode.Join_Control, unicode.Prepended_Concatenation_Mark)
}

var errOpenQuote = errors.New("missing closing quote")

// quotedWord parses the quoted word that begins at line[at]. It returns the word without its quotes, and the
// index just after the closing quote.
func quotedWord(line string, at int) (Word, int, error) {
	quoted, err := strconv.QuotedPrefix(line[at:])
	if err != nil {
		if _, err := strconv.Unquote(line[at:] + `"`); err == nil {
			return Word{}, at, fmt.Errorf("column %d: %w", column(line, at), errOpenQuote)
		}
		return Word{}, at, fmt.Errorf(`column %d: invalid escape sequence (\\ is a backslash, \n a newline, \xff a byte)`, column(line, at))
	}
	text, _ := strconv.Unquote(quoted) // no error: QuotedPrefix has checked the syntax
	end := at + len(quoted)
	if next, _ := utf8.DecodeRuneInString(line[end:]); end < len(line) && !isBlank(next) {
		return Word{}, end, fmt.Errorf("column %d: put a space after the closing quote", column(line, end))
	}
	return Word{Text: text, Quoted: true}, end, nil
}

// column returns the position of line[at] as a person counts it: in characters, from 1.
func column(line string, at int) int { return utf8.RuneCountInString(line[:at]) + 1 }

// parseGet parses the arguments of the command "get": KEY.
func parseGet(args []Word) (string, error) {
	switch len(args) {
	case 0:
		return "", misuse("get needs a key")
	case 1:
		return args[0].Text, nil
	}
	return "", surplus(args[1])
}

// parsePut parses the arguments of the command "put": KEY VALUE [if VERSION | if absent].
func parsePut(args []Word) (kv.Command, error) {
	if len(args) < 2 {
		return kv.Command{}, misuse("put needs a key and a value")
	}
	return parseIf(kv.Put(args[0].Text, []byte(args[1].Text)), args[2:])
}

// parseDelete parses the arguments of the command "delete": KEY [if VERSION].
func parseDelete(args []Word) (kv.Command, error) {
	if len(args) < 1 {
		return kv.Command{}, misuse("delete needs a key")
	}
	return parseIf(kv.Delete(args[0].Text), args[1:])
}

// parseIf parses an optional "if VERSION" or "if absent" from args, and returns c with that condition.
func parseIf(c kv.Command, args []Word) (kv.Command, error) {
	switch {
	case len(args) == 0:
		return c, nil
	case !args[0].is("if"):
		return c, surplus(args[0])
	case len(args) == 1:
		return c, misuse("if needs a version")
	case len(args) > 2:
		return c, surplus(args[2])
	case args[1].is("absent"):
		return c.IfAbsent(), nil
	}
	v, err := strconv.ParseUint(args[1].Text, 10, 64)
	if err != nil {
		return c, misuse("invalid version %.60q: expected a whole number", args[1].Text)
	}
	return c.IfVersion(kv.Version(v)), nil
}

// parseRange parses the arguments of the command "scan": [PREFIX] [after KEY] [limit NUMBER].
func parseRange(args []Word) (kv.Range, error) {
	var r kv.Range
	if len(args) > 0 && !args[0].is("after") && !args[0].is("limit") {
		r.Prefix, args = args[0].Text, args[1:]
	}
	for ; len(args) > 0; args = args[2:] {
		after, limit := args[0].is("after"), args[0].is("limit")
		switch {
		case !after && !limit:
			return r, surplus(args[0])
		case len(args) == 1 && after:
			return r, misuse("after needs a key")
		case len(args) == 1:
			return r, misuse("limit needs a number")
		case after:
			r.After = args[1].Text
		default:
			n, err := strconv.Atoi(args[1].Text)
			if err != nil || n < 1 {
				return r, misuse("invalid limit %.60q: expected a positive integer", args[1].Text)
			}
			r.Limit = n
		}
	}
	return r, nil
}

func surplus(w Word) error {
	return misuse("unexpected word %.60q; text with spaces goes in double quotes", w.Text)
}
