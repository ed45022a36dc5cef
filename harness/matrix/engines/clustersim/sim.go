// Package clustersim is the deterministic simulator for our steps 05 to 08, which runs the matrix's simulated cells. It
// is not behind make sim-N, which tests a reader's store; see judge/wasmsim.
//
// It is a world in one thread. The nodes are the steps' own, opened by the same function that their
// programs call. The world supplies the rest: the network, the disks, the clients, the operator,
// and a clock that is only a number.
//
// A run is a function of a plan, which is data: a workload, some faults, and the seed of
// everything random. So anything seen once can be seen again as often as you like, and cut down
// until only the part that matters is left.
//
// A run has phases: start and check that the store is empty; warm up; inject faults; heal; check
// that the store carries on; read everything once more; take away a minority (see second_act.go).
// The answers that clients got are judged afterwards,
// by the same checkers that judge real clusters. The nodes' inner workings are judged
// as they happen; see invariants.
package clustersim

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/slicesx"
)

// Report is the result of a run.
type Report struct {
	Scenario  string          `json:"scenario"`
	Column    string          `json:"column"`
	Seed      uint64          `json:"seed"`
	Verdict   check.Verdict   `json:"verdict"`
	Checker   string          `json:"checker,omitempty"` // the promise that is broken
	Reason    string          `json:"reason,omitempty"`  // how, in a sentence
	Findings  []check.Finding `json:"findings"`
	Narrative string          `json:"story,omitempty"`
	Hash      string          `json:"hash"`     // a hash of everything that happened
	Seconds   float64         `json:"seconds"`  // simulated time
	Coverage  map[string]int  `json:"coverage"` // how often each kind of event occurred
	Plan      *Plan           `json:"plan,omitempty"`

	History *history.History `json:"-"`

	begun time.Duration // when the faults began
	shown time.Duration // when the promise was broken; 0 if there is no single such moment
	done  []int         // how many operations each client has begun
}

// Run carries out a plan and judges the result. If detailed is set, the history includes every
// message and every change in a node's position.
func Run(p Plan, detailed bool) (*Report, error) {
	if err := p.check(); err != nil {
		return nil, err
	}
	if err := limits.Values(p.Limits).Settable(); err != nil {
		return nil, fmt.Errorf("sim: limits: %w", err)
	}
	w := newWorld(&p, detailed)
	r := &Report{Scenario: p.Scenario, Column: p.Column, Seed: p.Seed, Plan: &p}
	if where := w.watch(w.run); where != "" {
		r.spun(where)
		return r, nil
	}
	w.finish(r)
	return r, nil
}

// finish judges a run whose first act is over, and completes its report.
func (w *world) finish(r *Report) {
	h := w.rec.History()
	phases := slices.Clip(h.Events)
	h.Events = append(phases, w.events...)
	r.Findings = w.judge(&h)
	if check.All(r.Findings).Verdict == check.Pass && !w.breached {
		if where := w.watch(w.playSecondAct); where != "" {
			r.spun(where)
			return
		}
		if w.failure != nil {
			r.Findings = []check.Finding{*w.failure}
		}
	}

	for _, g := range w.groups {
		for _, h := range g.all {
			w.trace.add(h.disk.Hash())
		}
	}
	w.trace.add(uint64(w.now))
	r.Hash, r.Seconds = fmt.Sprintf("%016x", uint64(w.trace)), w.now.Seconds()
	r.Coverage, r.History = w.coverage, &h
	w.record(r.Findings)
	h.Events = append(phases, w.events...)
	decisive := check.All(r.Findings)
	r.Verdict, r.Checker, r.Reason = decisive.Verdict, decisive.Checker, decisive.Reason
	cited := slicesx.Filter(h.Ops, func(op history.Op) bool { return slices.Contains(decisive.Ops, op.ID) })
	r.Narrative = w.formatNarrative(decisive, cited)
	r.begun = w.begun
	if w.failure != nil {
		r.shown = w.now
	}
	for _, op := range cited {
		r.shown = max(r.shown, time.Duration(op.Return))
	}
	for _, c := range w.clients {
		r.done = append(r.done, c.i)
		c.quit()
	}
}
