package judge

import (
	"slices"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/rig/history"
)

const hintLongRecord = "Can your store read such a long record at startup? Some readers stop at a limit, as Go's bufio.Scanner does at 64 KiB, " +
	"and say so only if you check their error."

// withSizeHint adds to the usual hint for a lost write, if that write was large or came after a large one.
func withSizeHint(usual string, f check.Finding, h history.History) string {
	i := slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Kind == history.Put && slices.Contains(f.Ops, op.ID) })
	if f.Checker != cause.DurabilityChecker || i < 0 {
		return usual
	}
	lost := h.Ops[i]
	switch {
	case isLargeWrite(lost):
		return guide.Before("The value is large. "+hintLongRecord, usual)
	case slices.ContainsFunc(h.Ops, func(op history.Op) bool { return isLargeWrite(op) && op.Return < lost.Call }):
		return usual + " A large value was written earlier. " + hintLongRecord
	}
	return usual
}

func isLargeWrite(op history.Op) bool {
	return op.Kind == history.Put && op.Status == history.Done && len(op.Value) >= edgecase.UsualBuffer
}
