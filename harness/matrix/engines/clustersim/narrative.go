package clustersim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
)

// most is the greatest number of lines in a narrative.
const most = 24

// formatNarrative tells the narrative of a run: what the world did, and the operations that show what went wrong.
func (w *world) formatNarrative(f check.Finding, cited []history.Op) string {
	lines := slices.Clone(w.narrative)
	for _, op := range cited {
		lines = append(lines, line{time.Duration(op.Call), operation(op)})
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var text strings.Builder
	if small := limits.Values(w.plan.Limits); len(small) > 0 {
		fmt.Fprintf(&text, "           (%s)\n", small.Note())
	}
	if left := len(lines) - most; left > 0 {
		lines = lines[left:]
		fmt.Fprintf(&text, "           (%d earlier lines)\n", left)
	}
	for _, l := range lines {
		fmt.Fprintf(&text, "%9.3fs  %s\n", l.at.Seconds(), l.text)
	}
	if f.Verdict == check.Violation && w.failure == nil {
		fmt.Fprintf(&text, "        =>  %s\n", f.Reason)
	}
	return text.String()
}

// operation describes a client's request and the answer it got.
func operation(op history.Op) string {
	text := fmt.Sprintf("client %d: %s", op.Client, describe.Op(op))
	if op.Outcome == history.OK {
		text += fmt.Sprintf(" (at %.3fs)", time.Duration(op.Return).Seconds())
	}
	return text
}
