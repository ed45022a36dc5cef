package nodeoutput

import (
	"slices"
	"strings"

	"zeyrho/harness/util/lazyregexp"
)

var (
	// goCrash matches the first line that a Go program prints when it crashes.
	goCrash = lazyregexp.New(`^(panic|fatal error): `)
	// errorDetail matches a line that Node or Java prints after the line that names an error.
	errorDetail = lazyregexp.New(`^(\s|[}\]]$|Node\.js v\d)`)
)

// FatalErrorIndex returns the index of the line that names the error with which a program's output ends, if
// its details follow that line. Otherwise it returns -1.
func FatalErrorIndex(lines []string) int {
	if i := slices.IndexFunc(lines, goCrash().MatchString); i >= 0 {
		return i
	}
	i := len(lines) - 1
	for i >= 0 && errorDetail().MatchString(lines[i]) {
		i--
	}
	if i < 0 || i == len(lines)-1 || !exceptionLine().MatchString(lines[i]) {
		return -1
	}
	return i
}

// ErrorPattern recognises one kind of fatal error in a program's output.
type ErrorPattern struct{ pattern lazyregexp.Regexp }

// MatchesEndOf reports whether the error with which output ends matches s. What was logged before does not count.
func (s ErrorPattern) MatchesEndOf(output string) bool {
	lines := strings.Split(output, "\n")
	begin := FatalErrorIndex(lines)
	if begin < 0 {
		begin = max(0, len(lines)-2) // Rust adds a note
	}
	return slices.ContainsFunc(lines[begin:], s.pattern().MatchString)
}

// The kinds of fatal error, as the usual languages word them.
var (
	BrokenConnection = ErrorPattern{lazyregexp.New(`(?i)broken ?pipe|connection ?(reset|refused|aborted)|RemoteDisconnected|ConnectException|` +
		`socket hang up|fetch failed|\bE(PIPE|CONNRESET|CONNREFUSED)\b`)}
	FileInTheWay = ErrorPattern{lazyregexp.New(`(?i)\bEEXIST\b|(file|already) ?exists|is locked|lock ?file`)}
	Unparsable   = ErrorPattern{lazyregexp.New(`(?i)unexpected (end|EOF|token)|JSONDecodeError|in JSON at|invalid character|EOF(Error|Exception| while)|UnexpectedEof|UnpicklingError`)}
	Race         = ErrorPattern{lazyregexp.New(`(?i)concurrent ?(map|modification)|changed (size )?during iteration|data race`)}
)
