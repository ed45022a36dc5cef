package stages

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// This file finds out whether one of the judge's own instruments has kept a reader's store from
// starting. Package cause names them.

// Without returns a runner that turns off one of the instruments that Blame returns.
func (rn *Runner) Without(instrument string) *Runner {
	copied := *rn
	copied.disabled = append(slices.Clone(rn.disabled), instrument)
	return &copied
}

func (rn *Runner) isDisabled(instrument string) bool { return slices.Contains(rn.disabled, instrument) }

// IsFailedStart reports whether e says that the store has not come up.
func IsFailedStart(e history.Event) bool {
	return e.Code == cause.NotStarted || e.Code == cause.NotRestarted
}

// Blame returns the instrument that made a store exit at its start in a run of t, or "" if none did.
// crowded says whether other runs were under way. None may be now.
//
// It repeats only that start, on the very same files. A store that cannot read what a rare crash has
// left behind might well pass a second run, but it fails that start again.
func (rn *Runner) Blame(ctx context.Context, t Test, out rig.Outcome, crowded bool) string {
	i := slices.IndexFunc(out.History.Events, func(e history.Event) bool { return IsFailedStart(e) && !e.Late })
	if i < 0 {
		return ""
	}
	failed := out.History.Events[i]
	crowded = (crowded || t.Topology != nil || t.Kind == Standalone) && !rn.isDisabled(cause.ConcurrentStarts)
	filtered := t.needsPower() && failed.Code == cause.NotStarted && !rn.isDisabled(cause.SyscallFilter)
	if !crowded && !filtered {
		return ""
	}

	dir := filepath.Join(out.Dir, failed.Node)
	switch alone := rn.startsAndStaysUp(ctx, t, dir, 0); {
	case alone && crowded && rn.failsWhenStartedTogether(ctx, t, filepath.Join(out.Dir, "crowd")):
		return cause.ConcurrentStarts
	case !alone && filtered && rn.Without(cause.SyscallFilter).startsAndStaysUp(ctx, t, dir, 0):
		return cause.SyscallFilter
	}
	return ""
}

// failsWhenStartedTogether reports whether the store sometimes fails to start, without any files, if it
// is started several times at once. A failed start may have repaired its files, so a second that works
// proves too little.
func (rn *Runner) failsWhenStartedTogether(ctx context.Context, t Test, dir string) bool {
	const rounds, crowd = 5, 8
	defer os.RemoveAll(dir)
	var failed atomic.Bool
	for round := 0; round < rounds && !failed.Load(); round++ {
		testbed.AtOnce(crowd, func(i int) {
			time.Sleep(time.Duration(i*round) * 10 * time.Millisecond) // one start may have to meet the middle of another
			if !rn.startsAndStaysUp(ctx, t, filepath.Join(dir, fmt.Sprint(round, "-", i)), i) {
				failed.Store(true)
			}
		})
	}
	return failed.Load()
}

// startsAndStaysUp reports whether the server or the node of t whose files are in dir starts, and goes
// on running. Starts that take place at once must differ in number.
func (rn *Runner) startsAndStaysUp(ctx context.Context, t Test, dir string, number int) bool {
	const name = "start"
	run := func(r *rig.Run) {
		a := adapterOf(r)
		s := a.loneServer(filepath.Base(dir))
		s.Dir = dir
		s.Launch()
		if _, err := a.program.Await(r.Ctx, &stateOf(s).Node, s.Process); err != nil {
			a.reportFailedStart(s, err)
		}
		r.Sleep(300 * time.Millisecond) // it may listen first, and read its files then
		r.Expect(name, !s.Process.Ended(), "it must keep running")
	}
	probe := Test{
		Name: name, Run: run, Checkers: []check.Checker{check.Witness(name)},
		Topology: t.Topology, Power: t.needsPower(), Kind: Standalone,
	}
	out := rn.Execute(ctx, probe, uint64(number))
	os.RemoveAll(out.Dir)
	return check.All(out.Findings).Verdict == check.Pass
}

// loneServer returns the server, or the node of that name in a cluster whose other nodes are down. If
// no node has that name, it returns the first.
func (a *adapter) loneServer(name string) *rig.Server {
	if a.test.Topology == nil {
		return a.run.NewServer(name)
	}
	c := a.addCluster()
	a.linkWatched(c)
	return c.Nodes[max(0, slices.IndexFunc(c.Nodes, func(n *rig.Server) bool { return n.Name == name }))]
}
