package check

import (
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Once is the checker for retries: a put is applied at most once, however often its client library
// sent it, and a refused put is not applied at all. A put that is applied again gets a new version.
// So Once counts the versions with which a value was seen in a key. There can be no more of them
// than puts of that value that were done, or may have been.
//
// It needs values that are unique, or nearly so, and clients that read. It does not see a second
// application that was overwritten before anybody looked; for increments, Counter sees that.
func Once(h *history.History) Finding {
	h = splitTxns(h)
	puts := make(map[keyValue][]*history.Op, len(h.Ops)/2) // those that were done, or may have been
	refused := make(map[keyValue]*history.Op)              // the last of the others
	for i := range h.Ops {
		op := &h.Ops[i]
		if w := (keyValue{op.Key, op.Value}); op.Kind == history.Put && isRefused(op) {
			refused[w] = op
		} else if op.Kind == history.Put {
			puts[w] = append(puts[w], op)
		}
	}
	seen := make(map[keyValue][]*history.Op, len(h.Ops)/2) // one operation for each version
	counted := make(map[history.Item]bool, len(h.Ops)/2)
	for _, c := range claimsOf(h) {
		it := history.Item{Key: c.Key, Value: c.Value, Version: c.Version}
		if !c.exact || c.delete || counted[it] {
			continue
		}
		counted[it] = true
		w := keyValue{c.Key, c.Value}
		seen[w] = append(seen[w], c.Op)
		if f := checkAppliedOnce(seen[w], puts[w], refused[w]); f.Verdict != Pass {
			return f
		}
	}
	return sessionsChecker.pass()
}

// checkAppliedOnce judges the replies that showed a value, each with a different version, given the puts of
// that value to that key.
func checkAppliedOnce(seen, puts []*history.Op, refused *history.Op) Finding {
	last, allowed := seen[len(seen)-1], len(puts)
	switch {
	case len(seen) <= allowed || allowed == 0 && refused == nil:
		return sessionsChecker.pass() // a value that nobody wrote is for other checkers
	case allowed == 0 && refused.Outcome == history.Fail:
		return sessionsChecker.violation([]int{refused.ID, last.ID}, "%s, although client %d had been told at %s that %s failed: it was refused and applied",
			describeReply(last), refused.Client, formatInstant(refused.Return), describeRequest(refused))
	case allowed == 0:
		return sessionsChecker.violation([]int{refused.ID, last.ID}, "%s, although %s: it was refused and applied", describeReply(last), describeReply(refused))
	case allowed > 1:
		return sessionsChecker.violation([]int{seen[0].ID, last.ID}, "%s, and the same value was seen with %s, although it was put only %d times: a put was applied twice",
			describeReply(last), describe.Plural(len(seen), "version"), allowed)
	}
	return sessionsChecker.violation([]int{puts[0].ID, seen[0].ID, last.ID}, "%s, and %s: the put by client %d was applied twice",
		describeReply(seen[0]), describeReply(last), puts[0].Client)
}
