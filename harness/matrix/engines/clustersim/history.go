package clustersim

import (
	"zeyrho/harness/lab/script"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/node"
)

// event adds an event to the history at the current time and returns its number.
func (w *world) event(e history.Event) int {
	e.At = int64(w.now)
	if e.Node != "" {
		e.Node = w.name + e.Node
	}
	if e.To != "" {
		e.To = w.name + e.To
	}
	w.events = append(w.events, e)
	return len(w.events) - 1
}

// sent adds a message to a detailed history and returns its number. If the history is not detailed,
// it returns -1.
func (w *world) sent(m node.Message) int {
	if !w.detailed {
		return -1
	}
	return w.event(history.Event{Kind: history.Message, Node: m.From.String(), To: m.To.String(), Text: script.WithHeader(m)})
}

// place adds a node's position to a detailed history, if the position has changed.
func (w *world) place(h *host) {
	if !w.detailed {
		return
	}
	if e := h.position(); h.placed.Positions == nil || *e.Positions != *h.placed.Positions || e.Role != h.placed.Role || e.Term != h.placed.Term {
		h.placed = e
		w.event(e)
	}
}

// position returns an event that says how far a node has got.
func (h *host) position() history.Event {
	p := h.process
	return history.Event{
		Kind: history.Position, Node: h.id.String(), Role: p.role(), Term: p.Term.String(),
		Positions: &history.Positions{Written: p.Log.Last().Index, Synced: p.Log.Synced(), Committed: min(p.CommitIndex, p.Log.Synced()), Applied: p.applied().Index},
	}
}
