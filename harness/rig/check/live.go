package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Live returns the checker for recovery: within the given time after the phase Liveness begins, the
// given number of clients must complete at least n operations each.
//
// After an unknown outcome a client carries on under a new number, whose count starts from zero. So
// ask for as many clients as the run has workers.
func Live(clients, n int, within time.Duration) Checker {
	return func(h *history.History) Finding {
		begin, end, ok := phaseBounds(h, Liveness)
		if !ok {
			return livenessChecker.inconclusive("the run has no phase %q", Liveness)
		}
		done := make(map[int]int)
		for _, op := range h.Ops {
			if op.Phase != Liveness {
				continue
			}
			done[op.Client] += 0
			if op.Outcome == history.OK && op.Return-begin <= int64(within) {
				done[op.Client]++
			}
		}
		enough, slow := 0, -1
		for client, k := range done {
			if k >= n {
				enough++
			} else if slow < 0 || k < done[slow] || k == done[slow] && client < slow {
				slow = client
			}
		}
		if enough >= clients {
			return livenessChecker.pass()
		}
		who := ""
		if slow >= 0 {
			who = fmt.Sprintf("; client %d completed %d", slow, done[slow])
		}
		f := livenessChecker.violation(nil, "within %s of healing (at %s), %d of %s completed %s each%s%s",
			within, formatInstant(begin), enough, describe.Plural(clients, "client"), describe.Plural(n, "operation"), who, explainStandstill(h, begin))
		return f.during([2]int64{begin, min(end, begin+int64(within))})
	}
}

// explainStandstill returns what a history says about why clients were not served: the last error that any
// of them got since begin, and the notes that were made under the name Liveness.
func explainStandstill(h *history.History, begin int64) (text string) {
	var last *history.Op
	for i := range h.Ops {
		op := &h.Ops[i]
		if ended := max(op.Call, op.Return); op.Error != "" && op.Phase != Quiet && ended >= begin {
			last, begin = op, ended
		}
	}
	if last != nil {
		text = fmt.Sprintf(". The last error, at client %d: %.200s", last.Client, last.Error)
	}

	for _, e := range h.Events {
		if e.Kind == history.Note && e.Node == Liveness {
			text += ". " + strings.TrimSuffix(e.Text, ".")
		}
	}
	return text
}

// phaseBounds returns when a phase began and ended. It ends with the next phase, or
// with the last thing that happened in the run.
func phaseBounds(h *history.History, name string) (begin, end int64, ok bool) {
	for _, op := range h.Ops {
		end = max(end, op.Call)
		if op.Outcome != history.Unknown {
			end = max(end, op.Return)
		}
	}
	for _, e := range h.Events {
		end = max(end, e.At)
	}
	for _, e := range h.Events {
		switch {
		case e.Kind != history.Phase:
		case ok:
			return begin, e.At, true
		case e.Text == name:
			begin, ok = e.At, true
		}
	}
	return begin, end, ok
}

// Gap returns the checker for availability: during the named phase, no more than bound may pass
// without an ok answer to some client.
func Gap(name string, bound time.Duration) Checker {
	return func(h *history.History) Finding {
		begin, end, ok := phaseBounds(h, name)
		if !ok {
			return gap.inconclusive("the run has no phase %q", name)
		}
		var answered []*history.Op
		for i := range h.Ops {
			if op := &h.Ops[i]; op.Outcome == history.OK && begin <= op.Return && op.Return <= end {
				answered = append(answered, op)
			}
		}
		slices.SortStableFunc(answered, func(a, b *history.Op) int { return cmp.Compare(a.Return, b.Return) })
		answered = append(answered, &history.Op{ID: -1, Return: end}) // a sentinel for the end of the phase
		from, since, longest := begin, int64(0), int64(-1)
		var first *history.Op // the first answer after the longest gap
		var tooLong [][2]int64
		for _, op := range answered {
			if op.Return-from > int64(bound) {
				tooLong = append(tooLong, [2]int64{from, op.Return})
			}
			if op.Return-from > longest {
				longest, since, first = op.Return-from, from, op
			}
			from = op.Return
		}
		if longest <= int64(bound) {
			return gap.pass()
		}
		text := fmt.Sprintf("in the phase %q no client got an answer for %s, starting at %s; the limit is %s",
			name, time.Duration(longest), formatInstant(since), bound)
		if first.ID < 0 {
			return gap.violation(nil, "%s; it lasted until the phase ended", text).during(tooLong...)
		}
		return gap.violation([]int{first.ID}, "%s; client %d was the first to get one again, after waiting for %s",
			text, first.Client, time.Duration(first.Return-first.Call)).during(tooLong...)
	}
}
