package clustersim

import (
	"fmt"
	"runtime"
	"time"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/stacktrace"
)

// seconds is how long a single event may take on a very busy machine. Most take microseconds.
const seconds = 10

// spinning is the promise that every turn of a node ends.
const spinning = "turns end"

// watch calls run, which carries out events. It returns "" when that ends, or the name of a step's function if a
// node spins in it. It counts the seconds one by one, so that a laptop that was closed for hours
// has missed only one.
func (w *world) watch(run func()) (spins string) {
	ended := make(chan struct{})
	go func() { run(); close(ended) }()
	for last, still := uint64(0), 0; still < seconds; still++ {
		select {
		case <-ended:
			return ""
		case <-time.After(time.Second):
		}
		if now := w.happened.Load(); now != last {
			last, still = now, 0
		}
	}
	stacks := make([]byte, 1<<20)
	stacks = stacks[:runtime.Stack(stacks, true)]
	if place := stacktrace.Of(string(stacks)); place != "" {
		return place
	}
	panic(fmt.Sprintf("the simulator itself hangs:\n%s", stacks))
}

// spun fills in the report of a run that will never end. The spinning node still owns the world.
func (r *Report) spun(where string) {
	f := check.Finding{Checker: spinning, Verdict: check.Violation, Reason: fmt.Sprintf("a node is stuck in an infinite loop in %s", where)}
	r.Verdict, r.Checker, r.Reason, r.Findings = f.Verdict, f.Checker, f.Reason, []check.Finding{f}
	r.History = &history.History{
		Header: history.Header{Scenario: r.Scenario, Column: r.Column, World: "sim", Seed: r.Seed},
		Events: []history.Event{{Kind: history.Broken, Node: simcheck.Inside, Code: f.Checker, Text: f.Checker + ": " + f.Reason}},
	}
}
