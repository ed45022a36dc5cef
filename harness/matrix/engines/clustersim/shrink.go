package clustersim

import (
	"maps"
	"slices"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/util/ddmin"
)

// tries is the most plans that Shrink carries out.
const tries = 500

// shrinker cuts a plan that breaks a promise down to the parts that break it.
type shrinker struct {
	report *Report // the report of the smallest plan so far
	left   int
}

// Shrink looks for a smaller plan that breaks the same promise as r does: first with fewer faults,
// then fewer clients, then fewer operations. It returns that plan's report.
func Shrink(r *Report) *Report {
	if r.Verdict != check.Violation || r.Checker == spinning { // each try would leave a node that spins
		return r
	}
	s := &shrinker{r, tries}
	s.time()
	s.faults()
	s.plainer()
	if s.scripted() {
		s.clients()
		s.operations()
		s.faults()
	}
	return s.report
}

// accept carries out a changed plan and keeps it if it breaks the same promise.
func (s *shrinker) accept(change func(*Plan)) bool {
	if s.left == 0 {
		return false
	}
	s.left--
	p := s.report.Plan.copy()
	change(&p)
	r, err := Run(p, false)
	if err != nil || r.Verdict != check.Violation || r.Checker != s.report.Checker {
		return false
	}
	s.report = r
	return true
}

// time ends the faults soon after the promise was broken.
func (s *shrinker) time() {
	if s.report.shown > 0 {
		end := max(s.report.shown-s.report.begun, 0)
		s.accept(func(p *Plan) {
			p.Times.Faults = Span(end + 100*time.Millisecond)
			p.dropImpossibleFaults()
		})
	}
}

// remove tries to do without some of n things.
func (s *shrinker) remove(n func() int, without func(p *Plan, from, to int)) {
	ddmin.Reduce(n, func(c ddmin.Chunk) bool { return s.accept(func(p *Plan) { without(p, c.From, c.To) }) })
}

func (s *shrinker) faults() {
	s.remove(func() int { return len(s.report.Plan.Faults) }, func(p *Plan, from, to int) {
		p.Faults = slices.Delete(p.Faults, from, to)
	})
}

// plainer tries the real limits, a smaller cluster, and faults that need not hit an exact moment.
func (s *shrinker) plainer() {
	for _, name := range slices.Sorted(maps.Keys(s.report.Plan.Limits)) {
		s.accept(func(p *Plan) { delete(p.Limits, name) })
	}
	s.accept(func(p *Plan) {
		p.Nodes, p.Acks = 3, min(p.Acks, 2)
		p.dropImpossibleFaults()
	})
	s.accept(func(p *Plan) { p.Segment = 1 << 20 })
	s.accept(func(p *Plan) { p.Work.Size = 0 })
	for i := range s.report.Plan.Faults {
		if s.report.Plan.Faults[i].Op != 0 {
			s.accept(func(p *Plan) { p.Faults[i].Op = 0 })
		}
		if s.report.Plan.Faults[i].When.Delay != 0 {
			s.accept(func(p *Plan) { p.Faults[i].When.Delay = 0 })
		}
	}
}

// asked are the promises that mean something only under the full planned load.
var asked = []string{"liveness", "gap", "goodput", "pace", "coverage"}

// scripted writes down what the clients do, so that it can be cut. It leaves the plan alone if the
// complaint is too few answers: a request that is never made cannot be answered.
func (s *shrinker) scripted() bool {
	if slices.Contains(append(asked, "convergence", "cost"), s.report.Checker) {
		return false
	}
	s.accept(func(p *Plan) { p.Times.Settle, p.Times.Live = Span(500*time.Millisecond), Span(100*time.Millisecond) })
	return s.report.Plan.Work.Script != nil || s.accept(func(p *Plan) {
		script := make([][]Op, p.Work.Clients)
		for i := range script {
			d := newOpGenerator(p, i)
			for n := range s.report.done[i] {
				op, _ := d.op(n)
				script[i] = append(script[i], op)
			}
		}
		p.Work.Script = script
	})
}

// clients removes all the operations of some clients.
func (s *shrinker) clients() {
	busy := func(p *Plan) (all []int) {
		for i, ops := range p.Work.Script {
			if len(ops) > 0 {
				all = append(all, i)
			}
		}
		return all
	}
	s.remove(func() int { return len(busy(s.report.Plan)) }, func(p *Plan, from, to int) {
		for _, i := range busy(p)[from:to] {
			p.Work.Script[i] = nil
		}
	})
}

// operations removes operations, treating all clients' scripts as one list. The remaining
// operations keep their start times.
func (s *shrinker) operations() {
	n := func() (n int) {
		for _, ops := range s.report.Plan.Work.Script {
			n += len(ops)
		}
		return n
	}
	s.remove(n, func(p *Plan, from, to int) {
		at := 0
		for i, ops := range p.Work.Script {
			var kept []Op
			var pause Span
			for _, op := range ops {
				if pause += op.Pause; at < from || at >= to {
					op.Pause, pause = pause, 0
					kept = append(kept, op)
				}
				at++
			}
			p.Work.Script[i] = kept
		}
	})
}
