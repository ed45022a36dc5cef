package clustersim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// checkers returns the checkers that can judge a run, by name.
func (w *world) checkers() map[string]check.Checker {
	all, p := simcheck.ByName(), w.plan
	there := slicesx.Count(w.hosts, func(h *host) bool { return !h.gone && !h.absent })
	all["undisturbed"] = check.Only(w.undisturbed, check.Answered("start", "warm-up", check.Quiet))
	all["liveness"] = w.liveness
	all["replicas"] = check.Agree(there)
	all["convergence"] = check.Converge(there, agreement)
	all["gap"] = check.Only(simcheck.Fresh, check.Gap("faults", cmp.Or(p.Gap.time(), 2*time.Second)))
	all["enough"] = check.Coverage(check.Need{OK: p.Work.Rate})
	return all
}

// record adds the checkers' findings to the history.
func (w *world) record(findings []check.Finding) {
	for _, f := range findings {
		e := history.Event{Kind: history.Seen, Node: f.Checker, Text: describe.AsGuaranteed}
		if f.Checker == cause.AnsweredChecker {
			e.Node = "undisturbed"
		}
		switch f.Verdict {
		case check.Violation:
			e.Kind, e.Text = history.Broken, f.Reason
		case check.Inconclusive:
			e.Kind, e.Text = history.Trouble, f.Checker+": "+f.Reason
		}
		if w.failure != nil {
			e.Node, e.Code, e.Text = simcheck.Inside, f.Checker, f.Checker+": "+f.Reason
		}
		w.event(e)
	}
}

// checkerNames returns the names of the promises by which p is judged.
func (p *Plan) checkerNames() []string {
	if s, err := Find(p.Scenario); err == nil {
		return s.CheckerNames(p.Column)
	}
	return standardCheckers
}

// judge runs the scenario's checkers on the history, unless a broken promise has already ended the
// run.
func (w *world) judge(h *history.History) []check.Finding {
	if w.failure != nil {
		return []check.Finding{*w.failure}
	}
	names := w.plan.checkerNames()
	w.goodput(h)
	w.pace(h)
	w.checkLeaderChurn()
	all := w.checkers()
	var checkers []check.Checker
	for _, name := range append(slices.Clone(names), "enough") {
		if c := all[name]; c != nil {
			checkers = append(checkers, c)
		}
	}
	w.addFinding(evidence, true, "") // a lack of it would have ended the run
	findings := append(check.Judge(h, checkers...), check.Finding{Checker: simcheck.Inside, Verdict: check.Pass})
	for _, f := range w.findings {
		if slices.Contains(names, f.Checker) {
			findings = append(findings, f)
		}
	}
	for i := range findings {
		if f := &findings[i]; w.plan.Work.Script != nil && slices.Contains(asked, f.Checker) {
			*f = check.Finding{Checker: f.Checker, Verdict: check.Pass} // the plan was cut down
		}
	}
	return w.lastWord(findings)
}

// lastWord adds the findings that matter only if no other promise is broken. A cluster that is
// broken in another way seldom comes to rest, and the other way says more.
func (w *world) lastWord(findings []check.Finding) []check.Finding {
	if check.All(findings).Verdict == check.Violation {
		return findings
	}
	if w.restless != "" {
		w.fail("at rest", "%s", w.restless)
		return []check.Finding{*w.failure}
	}
	if why := w.untriggered(); why != "" {
		return append(findings, check.Finding{Checker: "coverage", Verdict: check.Inconclusive, Reason: why})
	}
	return findings
}

// undisturbed reports whether op was called well before the faults began, or after they began; the
// checker picks the quiet phases among those.
func (w *world) undisturbed(op history.Op) bool {
	long := 100 * time.Millisecond
	if op.Kind == history.Txn { // a transaction makes several requests and may sleep between them
		long = 400 * time.Millisecond
	}
	return op.Call < int64(w.begun-long) || op.Call > int64(w.begun)
}

// addFinding records the world's own verdict on a promise.
func (w *world) addFinding(checker string, ok bool, format string, args ...any) {
	f := check.Finding{Checker: checker, Verdict: check.Pass}
	if !ok {
		f.Verdict, f.Reason = check.Violation, fmt.Sprintf(format, args...)
	}
	w.findings = append(w.findings, f)
}
