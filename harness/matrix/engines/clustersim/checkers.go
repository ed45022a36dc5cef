package clustersim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/replication"
)

// historyCheckers returns the checkers that need nothing but the history.
func historyCheckers() map[string]check.Checker {
	return map[string]check.Checker{
		"empty":                         check.StartedEmpty,
		"linearizability":               unlessExcused(check.Only(fresh, check.Linearizable(20*time.Second))),
		"linearizability at every node": check.Only(notStale, check.Linearizable(20*time.Second)),
		"durability":                    unlessExcused(check.Only(fresh, check.Durable)),
		seenWrites:                      seenWritesStay,
		"versions":                      unlessExcused(check.Versions),
		"once":                          unlessExcused(check.Once),
		"session":                       unlessExcused(check.Session),
		"scan":                          check.Only(fresh, check.Scans),
		"counter":                       check.Only(fresh, check.Counter("counter")),
		"on-call":                       check.Only(fresh, check.OnCall),
		"isolation":                     check.Only(noMoney, check.Isolation),
		"bank in each transaction":      pages(check.Bank("acct-", 0, "warm-up", "faults", check.Liveness)),
		"bank":                          check.Only(fresh, check.Bank("acct-", 0, "warm-up", "faults", check.Liveness)),
	}
}

// checkers returns the checkers that can judge a run, by name.
func (w *world) checkers() map[string]check.Checker {
	all, p := historyCheckers(), w.plan
	there := slicesx.Count(w.hosts, func(h *host) bool { return !h.gone && !h.absent })
	all["undisturbed"] = check.Only(w.undisturbed, check.Answered("start", "warm-up", check.Quiet))
	all["liveness"] = w.liveness
	all["replicas"] = check.Agree(there)
	all["convergence"] = check.Converge(there, agreement)
	all["gap"] = check.Only(fresh, check.Gap("faults", cmp.Or(p.Gap.time(), 2*time.Second)))
	all["enough"] = check.Coverage(check.Need{OK: p.Work.Rate})
	return all
}

// Checkers returns the checkers for a history recorded in this world. Promises that need more than
// the history were judged during the recording, and those verdicts are read back.
func (s Scenario) Checkers(column string) (checkers []check.Checker) {
	all := historyCheckers()
	for _, name := range s.checkerNames(column) {
		if c := all[name]; c != nil {
			checkers = append(checkers, c)
		} else {
			checkers = append(checkers, check.Witness(name))
		}
	}
	return append(checkers, check.Witness("coverage"), check.Witness(inside))
}

// inside is the name for all the promises made inside a cluster, which no client ever hears about.
const inside = "inside"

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
			e.Node, e.Code, e.Text = inside, f.Checker, f.Checker+": "+f.Reason
		}
		w.event(e)
	}
}

// checkerNames returns the names of the promises by which p is judged.
func (p *Plan) checkerNames() []string {
	if s, err := Find(p.Scenario); err == nil {
		return s.checkerNames(p.Column)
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
	findings := append(check.Judge(h, checkers...), check.Finding{Checker: inside, Verdict: check.Pass})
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

// unlessExcused is for a checker that a lost write can set off. Once the operator has knowingly risked
// writes, only a violation before that moment counts: see world.excuse.
func unlessExcused(c check.Checker) check.Checker {
	c = inEachHistory(c)
	return func(h *history.History) check.Finding {
		f := c(h)
		first := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == excused })
		if f.Verdict != check.Violation || first < 0 {
			return f
		}
		if earlier := c(until(h, h.Events[first].At)); earlier.Verdict == check.Violation {
			return earlier
		}
		return check.Finding{Checker: f.Checker, Verdict: check.Pass}
	}
}

// until returns h as it was at the time end, when some operations had not been answered yet.
func until(h *history.History, end int64) *history.History {
	early := *h
	early.Ops = nil
	for _, op := range h.Ops {
		if op.Call >= end {
			continue
		}
		if op.Return >= end {
			op.Outcome, op.Status, op.Version, op.At = history.Unknown, "", 0, history.Place{}
		}
		early.Ops = append(early.Ops, op)
	}
	return &early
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

// fresh reports whether op is a write, a transaction, or a read that must be up to date.
func fresh(op history.Op) bool { return op.Level == "" || op.Kind == history.Txn }

func notStale(op history.Op) bool { return op.Level != string(replication.Stale) }

// noMoney reports whether op has nothing to do with accounts.
func noMoney(op history.Op) bool {
	return op.Kind != history.Txn || !slices.ContainsFunc(op.Items, func(it history.Item) bool { return strings.HasPrefix(it.Key, "acct-") })
}

// pages shows a checker a page of all accounts for each transaction that has read them.
func pages(c check.Checker) check.Checker {
	return func(h *history.History) check.Finding {
		some := *h
		some.Ops = nil
		for _, op := range h.Ops {
			if noMoney(op) || op.Status != history.Done {
				continue
			}
			there := map[string]history.Item{}
			for _, it := range op.Items {
				if it.Version > 0 {
					there[it.Key] = it
				}
			}
			op.Kind, op.Key, op.Items = history.Scan, "acct-", slices.SortedFunc(maps.Values(there), func(a, b history.Item) int { return strings.Compare(a.Key, b.Key) })
			some.Ops = append(some.Ops, op)
		}
		return c(&some)
	}
}

// addFinding records the world's own verdict on a promise.
func (w *world) addFinding(checker string, ok bool, format string, args ...any) {
	f := check.Finding{Checker: checker, Verdict: check.Pass}
	if !ok {
		f.Verdict, f.Reason = check.Violation, fmt.Sprintf(format, args...)
	}
	w.findings = append(w.findings, f)
}
