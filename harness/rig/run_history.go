package rig

import (
	"cmp"
	"slices"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// This file puts every request of a run into its one history.
//
// The requests that do not come from a worker are kept apart until the history is read. They are not part of the
// load: they must not bring its faults forward, and a node may refuse them in any phase.

// BeginLastLook says that the answers to Send are now those of the phase check.Quiet.
func (r *Run) BeginLastLook() { r.asides.Phase(check.Quiet) }

// History returns what has happened so far.
func (r *Run) History() history.History {
	h := r.Rec.History()
	asides := r.asides.History().Ops
	if len(asides) == 0 {
		return h
	}

	clients := 0
	for _, op := range h.Ops {
		clients = max(clients, op.Client+1)
	}
	for _, op := range asides {
		op.Client += clients
		if op.Outcome != history.OK { // another node was asked next
			op.Phase = cause.AsidePhase
		}
		h.Ops = append(h.Ops, op)
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	for i := range h.Ops {
		h.Ops[i].ID = i
	}
	return h
}
