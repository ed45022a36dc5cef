package matrix

import (
	"context"
	"fmt"
	"strings"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
)

// The driver runs step 04 on a simulated disk; see package crash.

// crashRun is a number of crash states for the driver to try under one sync policy.
type crashRun struct {
	what   string // the -what flag of the driver's verb crash
	sync   string
	states int
}

// flag returns the policy as step 04's -sync flag spells it. The simulation has no clock, so there
// an interval is three batches.
func (t crashRun) flag() string {
	if t.sync == "interval" {
		return "20ms"
	}
	return t.sync
}

// crashRuns holds the runs that make up each scenario's cell for step 04. Each sync policy is judged
// by what it promises.
var crashRuns = map[string][]crashRun{
	"power-loss":  {{"power", "batch", 6000}, {"power", "interval", 2000}, {"power", "never", 2000}},
	"disk-errors": {{"errors", "batch", 5000}, {"errors", "interval", 2000}},
	"bit-rot":     {{"rot", "batch", 10_000}},
}

// journalCell returns a cell that carries out the scenario's crash runs. Their results are recorded
// under the given checker.
func journalCell(scenario string, e Expect, checker string) Cell {
	return Cell{Column: "04", World: Sim, Expect: e, Checkers: []check.Checker{check.Witness(checker)}, Run: func(r *rig.Run) {
		for _, t := range crashRuns[scenario] {
			if !checkCrashStates(r, t, checker) {
				return
			}
		}
	}}
}

// runCrashStates has the driver carry out t.
func (rn *Runner) runCrashStates(ctx context.Context, t crashRun, seed uint64, more ...string) (driverout.Simulation, error) {
	states := t.states
	if rn.size == rig.Full {
		states *= 40
	}
	return DriverReport[driverout.Simulation](ctx, rn, append([]string{"crash", "-what", t.what, "-sync", t.sync, "-states", fmt.Sprint(states), "-seed", fmt.Sprint(seed)}, more...)...)
}

// Shrink looks for a crash state in which step 04 breaks a scenario's promise, and cuts the plan
// that leads there down to the essentials. If there is no such state, the report's verdict is a
// pass.
func (rn *Runner) Shrink(ctx context.Context, scenario string, seed uint64) (got driverout.Simulation, err error) {
	all := crashRuns[scenario]
	if all == nil {
		return got, fmt.Errorf("%s is not made of plans that can be shrunk; power-loss, disk-errors and bit-rot are", scenario)
	}
	for _, t := range all {
		if got, err = rn.runCrashStates(ctx, t, seed, "-shrink"); err != nil || got.Verdict != check.Pass {
			return got, err
		}
	}
	return got, nil
}

// ReplayPlan runs a plan from Shrink, stored in file, to the letter.
func (rn *Runner) ReplayPlan(ctx context.Context, file string) (driverout.Simulation, error) {
	return DriverReport[driverout.Simulation](ctx, rn, "crash", "-plan", file)
}

// checkCrashStates carries out t and records the result under checker. It reports whether all went well.
func checkCrashStates(r *rig.Run, t crashRun, checker string) (ok bool) {
	got, err := adapterOf(r).runCrashStates(r.Ctx, t, r.Seed)
	r.Must(err)
	switch got.Verdict {
	case check.Inconclusive:
		r.Must(fmt.Errorf("crash states with -sync %s: %s", t.flag(), got.Reason))
	case check.Violation:
		narrative, _, _ := strings.Cut(got.Narrative, describe.Conclusion) // the rest repeats the reason
		for line := range strings.Lines(narrative) {
			r.Note("", "%s", strings.TrimRight(line, "\n"))
		}
		r.Expect(checker, false, "with -sync %s (%s): %s", t.flag(), got.Checker, got.Reason)
		return false
	}
	r.Expect(checker, true, "-sync %s: %s", t.flag(), got.Tally)
	return true
}
