package clustersim

import (
	"fmt"

	"zeyrho/harness/rig/history"
)

// fail ends the run because an invariant is broken. If the plan keeps going, it only notes the first breach.
func (g *invariants) fail(invariant, format string, args ...any) {
	switch {
	case !g.w.plan.KeepGoing:
		g.w.fail(invariant, format, args...)
	case !g.w.breached:
		g.w.breached = true
		text := fmt.Sprintf("invariant “%s” violated, and the run continues: %s", invariant, fmt.Sprintf(format, args...))
		g.w.tell("%s", text)
		g.w.event(history.Event{Kind: history.Note, Text: text})
	}
}

// keepUp records what the operator must know about a node. After a breach, the checks that usually
// do so may stop halfway.
func (g *invariants) keepUp(h *host) {
	if !g.w.breached {
		return
	}
	s := g.of(h)
	s.known, s.reign = h.process.Term, h.process.Term
	h.leads = h.process.Leads
	g.most = max(g.most, h.process.CommitIndex)
}
