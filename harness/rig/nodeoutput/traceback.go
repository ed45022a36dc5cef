package nodeoutput

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/lazyregexp"
	"zeyrho/harness/util/slicesx"
)

// Traceback is the short form of a traceback or a panic.
type Traceback struct {
	Node  string
	At    int64
	Error string   // the line that names the error
	Lines []string // the error and the innermost frames, in the order in which they were printed

	ServesClient bool // one of its frames, innermost or not, carries out a client's command
}

// FirstTraceback returns the earliest traceback in h that the harness's own faults do not explain.
func FirstTraceback(h history.History) (first Traceback, found bool) {
	byNode := map[string][]history.Event{}
	for _, e := range h.Events {
		if e.Kind == history.Print {
			byNode[e.Node] = append(byNode[e.Node], e)
		}
	}

	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		all := byNode[node]
		if begin, end, has := findTraceback(all, isUnexplained); has && (!found || all[begin].At < first.At) {
			first, found = shortenTraceback(all[begin:end]), true
		}
	}
	return first, found
}

var (
	// A traceback of Python has a heading, then the frames, and the error last.
	pythonHeading = "Traceback (most recent call last):"
	pythonError   = lazyregexp.New(`^[\w.]*[A-Z]\w*[a-z](: .*)?$`)
	pythonChain   = lazyregexp.New(`^(During handling of the above|The above exception was)`)

	// The other languages name the error first.
	goPanic        = lazyregexp.New(`^(panic|fatal error): |http: panic serving `)
	rustPanic      = lazyregexp.New(`^thread '.*' .*panicked at `)
	exceptionLine  = lazyregexp.New(`(Error|Exception)\b`) // JavaScript and Java, if a frame follows
	stackFrameLine = lazyregexp.New(`^\s+at \S.*(\)|:\d+)( \{)?$`)

	// nestedError matches the cause of another error, which belongs to that one's traceback, and
	// nodeLibrary a frame that is Node's own.
	nestedError = lazyregexp.New(`^(\s+\[cause\]|Caused by): `)
	nodeLibrary = lazyregexp.New(`^\s+at (.* \(|async )?node:`)

	// goFileLine matches the second line of a frame of Go, and goLibrary a function that is not the reader's.
	goFileLine = lazyregexp.New(`^\t.*\.(go|s):\d+`)
	goLibrary  = lazyregexp.New(`^(created by |panic\(|(runtime|internal|net|sync)[./])`)

	// clientFrame matches a frame of the pages' functions for a client's command: in Python, in Go, and in JavaScript or Java.
	clientFrame = lazyregexp.New(`, in (execute|respond|apply_once)$|` +
		`^main\.(\(\*\w+\)\.)?(Execute|respond|ApplyOnce)\(|` +
		`^\s+at (async )?(Node\.|Store\.)?(execute|respond|applyOnce)\b`)

	// causedByFault matches the errors that a right store meets when the harness breaks a connection, kills
	// a peer or fills a disk.
	causedByFault = lazyregexp.New(`(?i)broken ?pipe|connection ?(reset|refused|aborted|closed)|RemoteDisconnected|IncompleteRead|` +
		`timed ?out|Timeout(Error|Exception)|ConnectException|ClosedChannel|socket hang up|Error: aborted|fetch failed|not connected|` +
		`\bE(PIPE|CONNRESET|CONNREFUSED|FBIG|NOSPC)\b|file ?too ?large|no space left`)
)

// maxTracebackLines is how many lines of a traceback are looked at.
const maxTracebackLines = 100

// isUnexplained reports whether no injected fault explains the cause of a traceback.
func isUnexplained(cause string) bool { return !causedByFault().MatchString(cause) }

// findTraceback finds the first traceback in one node's lines whose cause is wanted.
func findTraceback(all []history.Event, wanted func(cause string) bool) (begin, end int, found bool) {
	for i := range all {
		near := all[i:min(len(all), i+maxTracebackLines)]
		n, cause := tracebackAtStart(near)
		if n > 0 && wanted(cause) {
			return i, i + n, true
		}
	}
	return 0, 0, false
}

// tracebackAtStart returns the length of the traceback with which lines begin, or 0, and the words that give
// its cause.
func tracebackAtStart(lines []history.Event) (n int, cause string) {
	first := lines[0].Text
	switch {
	case strings.HasSuffix(first, pythonHeading): // another thread may have begun the line
		last := slices.IndexFunc(lines, func(e history.Event) bool { return pythonError().MatchString(e.Text) })
		if last < 0 {
			return 0, ""
		}
		if handled := last+1 < len(lines) && pythonChain().MatchString(lines[last+1].Text); handled {
			return 0, ""
		}
		return last + 1, lines[last].Text
	case goPanic().MatchString(first):
		return min(len(lines), 24), first
	case rustPanic().MatchString(first): // the message is on the next line
		n = min(len(lines), 2)
		return n, first + lines[n-1].Text
	case exceptionLine().MatchString(first) && !stackFrameLine().MatchString(first) && !nestedError().MatchString(first):
		for n = 1; n < len(lines) && stackFrameLine().MatchString(lines[n].Text); n++ {
		}
		if n > 1 {
			return n, first
		}
	}
	return 0, ""
}

// shortenTraceback keeps the error of a traceback, and its innermost frames.
func shortenTraceback(events []history.Event) Traceback {
	lines := slicesx.Map(events, func(e history.Event) string { return e.Text })

	t := Traceback{Node: events[0].Node, At: events[0].At, Error: lines[0]}
	t.ServesClient = slices.ContainsFunc(lines, clientFrame().MatchString)
	switch {
	case strings.HasSuffix(lines[0], pythonHeading):
		t.Error, t.Lines = lines[len(lines)-1], innermostOfPython(lines)
	case goPanic().MatchString(lines[0]):
		t.Lines = innermostOfGo(lines)
	default:
		if own := slices.DeleteFunc(slices.Clone(lines), nodeLibrary().MatchString); len(own) > 1 {
			lines = own
		}
		t.Lines = lines[:min(len(lines), 4)]
	}
	return t
}

// innermostOfPython returns the last two frames and the error. If the error was raised in a library, it
// returns the last two frames outside it.
func innermostOfPython(lines []string) []string {
	var frames [][]string
	for _, line := range lines[1 : len(lines)-1] {
		switch {
		case strings.HasPrefix(line, `  File "`):
			frames = append(frames, []string{line})
		case strings.HasPrefix(line, "    ") && len(frames) > 0 && len(frames[len(frames)-1]) < 3:
			frames[len(frames)-1] = append(frames[len(frames)-1], line)
		}
	}

	own := slices.DeleteFunc(slices.Clone(frames), func(f []string) bool { return strings.Contains(f[0], "/lib/python") })
	if len(own) > 0 {
		frames = own
	}
	return append(slices.Concat(frames[max(0, len(frames)-2):]...), lines[len(lines)-1])
}

// innermostOfGo returns the error and the first two frames outside Go's own packages.
func innermostOfGo(lines []string) []string {
	kept := []string{lines[0]}
	for i := 2; i < len(lines) && len(kept) < 5; i++ {
		if place := goFileLine().FindString(lines[i]); place != "" && !goLibrary().MatchString(lines[i-1]) {
			function, _, _ := strings.CutLast(lines[i-1], "(") // without its arguments
			kept = append(kept, function, place)
		}
	}
	return kept
}

// Quote returns the traceback's lines, below a heading that says who printed it and when.
func (t Traceback) Quote() []string {
	who := strings.Replace(t.Node, "server", "Your store", 1)
	heading := fmt.Sprintf("%s printed this at %.3f s:", who, time.Duration(t.At).Seconds())
	return append([]string{heading}, slicesx.Map(t.Lines, func(line string) string { return "  " + line })...)
}

// HasTraceback reports whether output has a traceback of any kind, even one that FirstTraceback skips.
func HasTraceback(output string) bool {
	lines := slicesx.Map(strings.Split(StripColours(output), "\n"), func(line string) history.Event { return history.Event{Text: line} })
	_, _, found := findTraceback(lines, func(string) bool { return true })
	return found
}
