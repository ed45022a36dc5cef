package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/colour"
	"zeyrho/harness/util/slicesx"
)

// contextOps is how many of the last operations on its key are shown with one that is blamed.
const contextOps = 4

// conflictingOps returns the clients' operations that a violation is about: the answer that cannot be true,
// those that contradict it, and the last few on the same key. It returns nil if no operation is to blame.
func conflictingOps(r wasmsim.Result) []string {
	ids := r.DecidingFinding().Ops
	if len(ids) == 0 {
		return nil
	}
	blamed := r.History.Ops[ids[0]]

	var lines []string
	room := contextOps
	for _, op := range slices.Backward(r.History.Ops) {
		switch {
		case op.ID == blamed.ID:
			lines = append(lines, colour.Broken.On("✗ "+opLine(op)))
		case slices.Contains(ids, op.ID):
			lines = append(lines, "  "+opLine(op))
		case room > 0 && op.Outcome != history.Fail && op.Call <= blamed.Return && sharesKey(op, blamed):
			lines = append(lines, "  "+opLine(op))
			room--
		}
	}
	slices.Reverse(lines)
	return append([]string{"The conflicting operations, with their start and end times:"}, lines...)
}

// sharesKey reports whether op uses a key of other, or writes a key that other scans.
func sharesKey(op, other history.Op) bool {
	return slices.ContainsFunc(keysOf(op), func(key string) bool {
		if other.Kind == history.Scan {
			return op.Kind != history.Get && strings.HasPrefix(key, other.Key)
		}
		return slices.Contains(keysOf(other), key)
	})
}

func keysOf(op history.Op) []string {
	keys := slicesx.Map(op.Writes, func(written history.Item) string { return written.Key })
	if op.Kind != history.Txn && op.Kind != history.Scan {
		keys = append(keys, op.Key)
	}
	return keys
}

// lateCopies returns the last copies of clients' writes that arrived before the violation, if a client's
// answer has shown it.
func lateCopies(r wasmsim.Result) []string {
	if r.DecidingFinding().Checker == raftwatch.Checker {
		return nil
	}
	return lastEvents(r, wasmsim.LateCopyCode, "The last writes that arrived twice, and must count only once:")
}

// lastRequests returns the operator's last requests before a violation. A search shows only the end of the
// narrative, and they may have come long before that.
func lastRequests(r wasmsim.Result) []string {
	return lastEvents(r, wasmsim.RequestCode, "The operator's last requests (request ⇒ status):")
}

// lastEvents returns a heading and the last events with a code before the violation, or nil if there are none.
func lastEvents(r wasmsim.Result, code, heading string) (lines []string) {
	f := r.DecidingFinding()
	if f.Verdict != check.Violation {
		return nil
	}
	end := cmp.Or(rafttrace.EndOf(*r.History, f.Ops), int64(r.Simulated))
	for _, e := range r.History.Events {
		if e.Code == code && e.At <= end {
			lines = append(lines, fmt.Sprintf("  %6.3f s  %s %s", time.Duration(e.At).Seconds(), e.Node, e.Text))
		}
	}
	if lines == nil {
		return nil
	}
	return append([]string{heading}, lines[max(0, len(lines)-contextOps):]...)
}

func opLine(op history.Op) string {
	answered := "     ?"
	if op.Outcome != history.Unknown {
		answered = fmt.Sprintf("%6.3f", time.Duration(op.Return).Seconds())
	}
	return fmt.Sprintf("%6.3f to %s s  client %d  %s", time.Duration(op.Call).Seconds(), answered, op.Client, describe.Unpadded(describe.Op(op)))
}
