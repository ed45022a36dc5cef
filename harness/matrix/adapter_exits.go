package matrix

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/stacktrace"
)

// This file judges how our programs end.

// UnexpectedExit recognises the last words of a Go program that panicked or hit a fatal error. A server
// outlives the panic of a handler, but that counts too. And a node of a cluster must not give up by
// itself.
func (a *adapter) UnexpectedExit(p *real.Process) string {
	if text := firstPanic(p.Stderr()); text != "" {
		return "crashed" + text
	}
	if p.Ended() && p.Exit().Code == 1 && a.isNode(p) {
		lines := strings.Split(strings.TrimSpace(p.Stderr()), "\n")
		return "exited by itself: " + lines[len(lines)-1]
	}
	return ""
}

// isNode reports whether p is, or was, a node of one of the run's clusters.
func (a *adapter) isNode(p *real.Process) bool { return slices.Contains(a.nodeNames, p.Name) }

// panicLine matches the first line of a panic, as the runtime prints it or as a server logs it.
var panicLine = regexp.MustCompile(`(?m)^(panic: |fatal error: ).*|http: (panic) serving \S+(: .*?)(\\n|$)`)

// firstPanic describes the first panic in what a program has printed, as in " in node.(*Log).From,
// log.go:95: panic: index out of range". It returns "" if there is none.
func firstPanic(stderr string) string {
	m := panicLine.FindStringSubmatchIndex(stderr)
	if m == nil {
		return ""
	}
	line := stderr[m[0]:m[1]]
	if logged := m[4] >= 0; logged {
		line = "panic" + stderr[m[6]:m[7]]
	}
	return stacktrace.In(stderr[m[0]:]) + ": " + line
}

// driverPanic is the error of a driver that a step's panic has taken down.
type driverPanic string

func (p driverPanic) Error() string { return "the store crashed" + string(p) }

func (a *adapter) EventKind(err error) string {
	if _, ok := errors.AsType[driverPanic](err); ok {
		return history.Crash
	}
	return history.Trouble
}

// stopsWhenAsked sends SIGTERM to a program, and records under checker whether it ends. Only a
// program that ends by itself reports what make coverage counts.
func stopsWhenAsked(r *rig.Run, checker string, p *real.Process) {
	if p.Ended() {
		return
	}
	r.Must(p.Terminate())
	exit, err := r.AwaitExit(p)
	r.ExpectAwaited(checker, err, "at the end of the run, %s was asked to stop and %v%s", p.Name, exit, describe.ErrorSuffix(err))
}
