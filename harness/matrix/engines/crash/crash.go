// Package crash tests crash recovery exhaustively: it restarts step 04 from every point at which it could have
// crashed.
//
// It runs a workload on the engine of step 04 and a simulated disk. Whenever the disk has changed,
// it tries out the ways in which the process could end there. One is a power failure, with every
// legal fate of the unsynced data (or many of them, if there are too many). The other is a kill,
// after which everything written is still there.
//
// Each time, the store is restarted on what is left. It must hold a prefix of the log of requests,
// at least as long as it promised. Its sessions must be those of that prefix. Then it must carry on
// and survive another power failure.
//
// The same is done with disks that fail, rot or lie. Nothing in here is real, and the same plan
// always gives the same report.
package crash

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/ddmin"
	"zeyrho/harness/util/stacktrace"
)

// Options say what to try.
type Options struct {
	What   string // power, errors, rot or lying-sync
	Sync   string // batch, interval or never
	Seed   uint64
	States int  // stop after about this many crashes
	Shrink bool // cut a failing plan down to the part that matters
}

// Report is the result of a run: what was tried and what went wrong.
type Report struct {
	Seed    uint64         `json:"seed"`
	Verdict check.Verdict  `json:"verdict"`
	States  int            `json:"states"` // how many disks the store was restarted on
	Seen    map[string]int `json:"seen"`   // how often other things happened
	Hash    uint64         `json:"hash"`   // a hash of every operation on every disk

	Checker   string `json:"checker,omitempty"` // the promise that was broken
	Reason    string `json:"reason,omitempty"`  // how, in a sentence
	Narrative string `json:"story,omitempty"`   // what led to it
	Plan      *Plan  `json:"plan,omitempty"`    // a plan that reproduces it
}

// Tally sums up a run in which nothing went wrong.
func (r *Report) Tally() string {
	text := fmt.Sprintf("%d crash states", r.States)
	if lost, counted := r.Seen[lossy]; counted {
		text = fmt.Sprintf("%d of %s lose an acknowledged write", lost, text)
	}
	var others []string
	for _, what := range slices.Sorted(maps.Keys(r.Seen)) {
		if what != lossy {
			others = append(others, fmt.Sprintf("%d %s", r.Seen[what], what))
		}
	}
	if others == nil {
		return text
	}
	return text + "; also seen: " + strings.Join(others, ", ")
}

// The keys of Report.Seen.
const (
	tornEnds  = "torn ends cut off"
	newFiles  = "new files"
	lostNames = "names lost"
	wentOn    = "times the store went on after an error"
	stopped   = "times an error stopped it"
	lossy     = "times acknowledged requests were lost, as this policy allows"
	ambiguous = "times the end of the last file was damaged, which looks exactly like a torn write"
)

// experiments lists what can be tried. A run proves nothing unless it has seen everything that its
// experiment needs.
var experiments = map[string]struct {
	try   func(*experiment)
	needs []string
}{
	"power":      {(*experiment).power, []string{tornEnds, newFiles, lostNames}},
	"errors":     {(*experiment).errors, []string{wentOn, stopped}},
	"rot":        {(*experiment).rot, nil},
	"lying-sync": {(*experiment).lies, nil},
}

// Run tries one workload after another, until it has tried enough crashes or a promise is broken.
func Run(o Options) (*Report, error) {
	r := newReport(o.Seed)
	for seed := o.Seed; seed == o.Seed || r.Verdict == check.Pass && r.States < o.States; seed += 1 << 32 {
		p := draw(o.What, o.Sync, seed)
		if err := p.check(); err != nil {
			return nil, err
		}
		r.try(p)
	}
	if r.Checker == "recovery" && o.What == "power" {
		// A store that cannot recover usually fails before its first client has come, and that narrative does
		// not show what is at stake. So look for the same failure in a single crash after an acknowledged write.
		r = vary(r, func(p *Plan) { p.Late, p.Once = true, true })
	}
	if r.Verdict == check.Violation && o.Shrink {
		r = shrink(r)
	}
	for _, what := range experiments[o.What].needs {
		if r.Verdict == check.Pass && r.Seen[what] == 0 {
			r.Verdict, r.Checker, r.Reason = check.Inconclusive, "coverage", "too little happened: there were no "+what
		}
	}
	return r, nil
}

// Replay tries the plan of a report again.
func Replay(p Plan) (*Report, error) {
	if err := cmp.Or(p.check(), p.Limits.Settable()); err != nil {
		return nil, err
	}
	r := newReport(p.Seed)
	r.try(p)
	return r, nil
}

func newReport(seed uint64) *Report {
	return &Report{Seed: seed, Verdict: check.Pass, Seen: map[string]int{}}
}

// broken is what a process panics with when a promise is broken, in the middle of whatever the
// store was doing. That way nobody has to pass an error up, and the narrative is still intact.
type broken struct{ checker, reason string }

// zeros matches the padding in file names.
var zeros = regexp.MustCompile(`0{8,}(\d)`)

// try tries a plan, up to the first broken promise. A panic in the store counts as one.
func (r *Report) try(p Plan) {
	t := &experiment{Report: r, given: p, plan: p}
	defer func() {
		what := recover()
		if what == nil {
			return
		}
		b, ok := what.(broken)
		if !ok {
			b = broken{"crash", fmt.Sprintf("the store panics%s: %v", stacktrace.Here(), what)}
		}
		t.violate(b, t.now.retell())
	}()
	p.Limits.Set()
	experiments[p.What].try(t)
}

// violate records that the plan has broken a promise.
func (t *experiment) violate(b broken, narrative []string) {
	t.Verdict, t.Checker, t.Reason, t.Plan = check.Violation, b.checker, b.reason, new(t.given)
	lines := slices.Concat(t.given.small(), narrative, []string{describe.Conclusion + b.reason, ""})
	t.Narrative = zeros.ReplaceAllString(strings.Join(lines, "\n"), "…$1")
}

// vary replays a changed copy of r's plan. It returns r itself unless that breaks the same promise.
func vary(r *Report, change func(*Plan)) *Report {
	p := *r.Plan
	p.Requests, p.Limits = slices.Clone(p.Requests), maps.Clone(p.Limits)
	change(&p)
	got, err := Replay(p)
	if err != nil || got.Checker != r.Checker {
		return r
	}
	return got
}

// shrink looks for the smallest plan that breaks the same promise.
func shrink(r *Report) *Report {
	try := func(change func(*Plan)) bool {
		before := r
		r = vary(r, change)
		return r != before
	}
	try(func(p *Plan) { p.Once = true })
	try(func(p *Plan) { p.Segment = oneFile })
	try(func(p *Plan) { p.Sessions = 0 })
	for _, name := range slices.Sorted(maps.Keys(r.Plan.Limits)) {
		try(func(p *Plan) { delete(p.Limits, name) })
	}
	ddmin.Reduce(func() int { return len(r.Plan.Requests) }, func(c ddmin.Chunk) bool {
		return try(func(p *Plan) { p.Requests = slices.Delete(p.Requests, c.From, c.To) })
	})
	for i := range r.Plan.Requests {
		for _, simplify := range simpler {
			try(func(p *Plan) { simplify(&p.Requests[i]) })
		}
	}
	return r
}
