package check

import (
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
)

// OnCall is the checker for doctors. A doctor on call is a key that begins with "on-call-" and the
// name of a ward. Once somebody has been seen in a ward, no later scan may find it empty.
func OnCall(h *history.History) Finding {
	seen := map[string]*history.Op{}
	for _, op := range inCallOrder(h.Ops) {
		if op.Kind != history.Scan || op.Outcome != history.OK || op.After != "" || !strings.HasPrefix(op.Key, "on-call-") {
			continue
		}
		before, ok := seen[op.Key]
		switch {
		case len(op.Items) > 0 && (!ok || op.Return < before.Return):
			seen[op.Key] = op
		case len(op.Items) == 0 && ok && before.Return < op.Call:
			return onCallChecker.violation(append(lastToGoOffCall(h, op), before.ID, op.ID), "%s, %s, and nobody was on call; the first to be seen there was %s, at %s",
				describeReply(op), describeSendTime(op), quote(before.Items[0].Key), formatInstant(before.Return))
		}
	}
	if len(seen) == 0 {
		return onCallChecker.inconclusive("nobody checked who is on call, or nobody ever was")
	}
	return onCallChecker.pass()
}

// lastToGoOffCall returns the last two transactions that sent somebody home from a ward.
func lastToGoOffCall(h *history.History, empty *history.Op) (ids []int) {
	for _, op := range slices.Backward(inCallOrder(h.Ops)) {
		if len(ids) < 2 && op.Status == history.Done && op.Call < empty.Return && slices.ContainsFunc(op.Writes, func(w history.Item) bool {
			return w.Deleted && strings.HasPrefix(w.Key, empty.Key)
		}) {
			ids = append(ids, op.ID)
		}
	}
	return ids
}
