package check

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"zeyrho/harness/rig/history"
)

// Bank returns the checker for a bank. Accounts are the keys that begin with prefix, and they hold
// decimal numbers. Transfers move money between them, so anybody who sees all accounts at once must
// see total. The checker looks at every page that shows all accounts, in the given phases. (Several
// gets are not one instant.)
//
// It does not see money on the wrong account.
func Bank(prefix string, total int64, phases ...string) Checker {
	return func(h *history.History) Finding {
		var good *history.Op // the last page with the right total
		judged := false
		for _, op := range inCallOrder(h.Ops) {
			whole := op.Kind == history.Scan && op.Outcome == history.OK && op.Key == prefix && op.After == "" && !op.More
			if !whole || !slices.Contains(phases, op.Phase) {
				continue
			}
			judged = true
			sum, err := balance(op.Items)
			if err != nil {
				return bankChecker.violation([]int{op.ID}, "%s: %s", describeReply(op), err)
			}
			if sum != total {
				return reportMissingMoney(h, op, sum-total, total, good)
			}
			good = op
		}
		if !judged {
			return bankChecker.inconclusive("no client read all accounts of %s at once", quote(prefix))
		}
		return bankChecker.pass()
	}
}

func balance(items []history.Item) (int64, error) {
	var sum int64
	for _, it := range items {
		n, err := strconv.ParseInt(it.Value, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("the account %s holds %s, which is not an amount", quote(it.Key), quote(it.Value))
		}
		sum += n
	}
	return sum, nil
}

// reportMissingMoney reports a page with the wrong total. It says when the total was last right, and
// names the first write since then that did not go well, if there is one.
func reportMissingMoney(h *history.History, op *history.Op, more, total int64, good *history.Op) Finding {
	what := fmt.Sprintf("%d came from nowhere", more)
	if more < 0 {
		what = fmt.Sprintf("%d was lost", -more)
	}
	ids, since, from := []int{op.ID}, "", int64(-1)
	if good != nil {
		since, from = fmt.Sprintf("; client %d still saw the right total at %s", good.Client, formatInstant(good.Return)), good.Call
		ids = append(ids, good.ID)
	}
	if txn, seen, missing := findHalfDone(h, op, more); txn != nil {
		since = fmt.Sprintf("; client %d's transfer shows in %s, but not in %s", txn.Client, quote(seen), quote(missing)) + since
		ids = append(ids, txn.ID)
	}
	for _, w := range inCallOrder(h.Ops) {
		write := w.Kind == history.Put || w.Kind == history.Delete
		bad := w.Outcome != history.OK || w.Status == history.Conflict
		if write && bad && from < w.Call && w.Call < op.Return && pageCovers(op, w.Key) {
			since += fmt.Sprintf("; the first failed write since then: client %d sent %s at %s (%s)",
				w.Client, describeRequest(w), formatInstant(w.Call), cmp.Or(string(w.Status), string(w.Outcome)))
			ids = append(ids, w.ID)
			break
		}
	}
	return bankChecker.violation(ids, "%s: the accounts hold %d, not %d: %s%s", describeReply(op), total+more, total, what, since)
}

// findHalfDone looks for a transfer between two accounts that explains why a page has that much more than it should:
// the page shows its write to the account seen, and the account missing as the transfer had read it.
func findHalfDone(h *history.History, page *history.Op, more int64) (txn *history.Op, seen, missing string) {
	for _, t := range slices.Backward(inCallOrder(h.Ops)) {
		if t.Kind != history.Txn || t.Call > page.Return || len(t.Writes) != 2 {
			continue
		}
		for i := range t.Writes {
			seen, missing = t.Writes[i].Key, t.Writes[1-i].Key
			showsOne := amountIn(page.Items, seen) == amountIn(t.Writes, seen)
			lacksOther := amountIn(page.Items, missing) == amountIn(t.Items, missing)
			if showsOne && lacksOther && amountIn(t.Writes, seen)-amountIn(t.Items, seen) == more {
				return t, seen, missing
			}
		}
	}
	return nil, "", ""
}

// amountIn returns what items have for an account. One that is absent or deleted holds 0.
func amountIn(items []history.Item, account string) int64 {
	for _, it := range items {
		if it.Key == account {
			n, _ := strconv.ParseInt(it.Value, 10, 64)
			return n
		}
	}
	return 0
}
