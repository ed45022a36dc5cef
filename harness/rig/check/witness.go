package check

import "zeyrho/harness/rig/history"

// Unseen is what Witness has to say if the assertion was never made.
const Unseen = "the run ended before this check"

// Witness returns the checker for an assertion: something that the harness checked during the run
// and recorded in the history under name. An event of kind [history.Seen] means the promise was
// kept, and [history.Broken] that it was not. If nobody looked, the verdict is inconclusive.
func Witness(name string) Checker {
	return func(h *history.History) Finding {
		f := Finding{Checker: name, Verdict: Inconclusive, Reason: Unseen}
		for _, e := range h.Events {
			switch {
			case e.Node != name:
			case e.Kind == history.Broken:
				return Finding{Checker: name, Verdict: Violation, Reason: e.Text, Cause: e.Code}
			case e.Kind == history.Seen:
				f = Finding{Checker: name, Verdict: Pass}
			}
		}
		return f
	}
}
