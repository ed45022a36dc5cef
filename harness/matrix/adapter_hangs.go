package matrix

import (
	"context"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/harness/util/stall"
)

// This file finds out where one of our programs hangs.

// hangs is the cause of a finding about a program that has stalled.
const hangs = "hangs"

// IsHang reports whether a finding names a function that is blocked or spins.
func IsHang(f check.Finding) bool {
	const spinsInSimulation = "turns end"
	return f.Verdict == check.Violation && (f.Cause == hangs || f.Cause == spinsInSimulation)
}

// recordHang records a violation. where is what stall.Kind.Describe has said.
func (a *adapter) recordHang(who, where string) {
	a.run.Rec.Event(history.Event{Kind: history.Crash, Node: who, Code: hangs, Text: where})
}

// ExamineSilence looks at every server that can run, unless the cell is meant to fail.
func (a *adapter) ExamineSilence() {
	if a.cell.Expect == Fails || !a.run.HadSetback() {
		return
	}
	var all sync.WaitGroup
	for _, p := range a.run.Processes() {
		if (p.Name == rig.ServerName || a.isNode(p)) && !p.Halted() {
			all.Go(func() { a.examine(p) })
		}
	}
	all.Wait()
}

// examine looks at a server whose clients have given up. It may well be idle, but then nobody may be waiting for a lock.
func (a *adapter) examine(p *real.Process) {
	const patience = 10 * time.Second
	ctx, cancel := context.WithTimeout(a.run.Ctx, patience)
	defer cancel()
	switch (stall.Limits{Sleep: time.Second, CPU: 4 * time.Second}).Await(ctx, p.Pid()) {
	case stall.Spinning:
		a.recordHang(p.Name, stacktrace.Spinning(p.Stacks(patience)))
	case stall.Blocked:
		if where := stacktrace.Locked(p.Stacks(patience)); where != "" {
			a.recordHang(p.Name, where)
		}
	}
}

// driverLimits returns the limits for the driver with these arguments.
func (rn *Runner) driverLimits(args []string) stall.Limits {
	waitsForNodes := slices.Contains(args, "-connect") || slices.Contains(args, "-groups")
	watchesItself := slices.Contains([]string{"sim", "search", "goroutines", "handles"}, args[0])
	switch {
	case waitsForNodes || watchesItself:
		return stall.Limits{}
	case rn.size == rig.Quick && !slices.Contains(args, "-shrink"):
		return stall.ForTests()
	}
	return stall.Limits{Sleep: stall.ForTests().Sleep}
}
