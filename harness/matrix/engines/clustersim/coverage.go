package clustersim

import (
	"cmp"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/08-transactions/twophase"
)

// A run counts what happens in it, so that a scenario's Needs can ask for that. Each kind of fault is
// counted under its own name. This file counts what a name alone does not tell.

func (w *world) count(what string, n int) { w.coverage[what] += n }

// countLoss counts the end of h's process, if it leads and the faults are under way.
func (w *world) countLoss(h *host) {
	if !w.rush || h.process == nil || !h.process.Leads {
		return
	}
	w.count("leaders lost", 1)
	if w.plan.Groups < 2 {
		return
	}
	w.count("leaders lost in group "+cmp.Or(strings.TrimSuffix(w.name, "."), "a"), 1)
	if m := h.process.Machine; m != nil && len(twophase.MapOf(m.Map).Open) > 0 {
		w.count("leaders lost with a prepared transaction", 1)
	}
}

// countCommit counts a transaction that has written something.
func (w *world) countCommit(op history.Op) {
	if op.Outcome != history.OK || len(op.Writes) == 0 {
		return
	}
	w.count("commits", 1)

	var accounts []string
	for _, write := range op.Writes {
		if strings.HasPrefix(write.Key, "acct-") {
			accounts = append(accounts, write.Key)
		}
	}
	if len(accounts) < 2 {
		return
	}
	w.count("money transfers", 1)
	if border := borders[1].From; w.plan.Groups > 1 && slices.Min(accounts) < border && slices.Max(accounts) >= border {
		w.count("money transfers between groups", 1)
	}
}
