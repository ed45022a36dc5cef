package crash

import (
	"math"

	"zeyrho/harness/rig/memdisk"
)

// experiment tries out everything that can happen to a plan.
type experiment struct {
	*Report
	given Plan     // the plan that a report names
	plan  Plan     // the same, as it is being tried: rot varies its segment
	now   *process // the process that is running
}

// run has a new store carry out the plan.
func (t *experiment) run(visit visitor, faults ...memdisk.Fault) *process {
	l := &process{disk: memdisk.New(), oracle: oracle{settings: t.plan.settings()}}
	l.oracle.cut(0)
	t.live(l, visit, faults, l.carryOut)
	t.Seen[newFiles] += max(0, len(l.disk.Names())-1)
	return l
}

// power cuts the power at every moment, and at every moment of some restarts.
func (t *experiment) power() {
	t.Seen[lossy] += 0 // the tally shows this count even if it stays at 0
	restart := func(l *process, next memdisk.Op) { l.end(next, 6, alone) }
	t.run(func(l *process, next memdisk.Op) {
		if t.plan.Late && len(l.oracle.after(l.oracle.acked)) == 0 {
			return
		}
		l.end(next, 64, func(state int, killed bool) visitor {
			if t.plan.Once || !killed && state%25 != 0 {
				return nil
			}
			return restart
		})
	})
}

// errors makes every operation fail, in every way that suits it, with crashes soon after. Then it
// does the same to the operations of a restart.
func (t *experiment) errors() {
	type end struct {
		*process
		next memdisk.Op
	}
	var ends []end // two in the middle of a commit, and one when all is done
	whole := t.run(func(l *process, next memdisk.Op) {
		if next.Kind == "" || next.Kind == memdisk.Sync && len(ends) < 2 {
			ends = append(ends, end{l.still(), next})
		}
	})
	for _, op := range whole.ops {
		for _, faults := range failures(op.Op) {
			t.run(func(l *process, next memdisk.Op) {
				if next.Kind == "" || next.N > op.N && next.N < op.N+9 {
					l.end(next, 5, alone)
				}
			}, faults...)
		}
	}
	const all = math.MaxInt32
	for _, e := range ends {
		for _, fate := range []memdisk.Fate{nil, {all}, {all, all, all, all}} { // nothing, the length alone, much
			for _, op := range e.lose(e.next, fate, nil).ops {
				for _, faults := range failures(op.Op) {
					e.lose(e.next, fate, nil, faults...)
				}
			}
		}
	}
}

// failures returns the ways in which an operation can fail. A write that failed may be on the disk
// all the same, and the attempt to take it back may fail too.
func failures(op memdisk.Op) (all [][]memdisk.Fault) {
	for _, kind := range []memdisk.FaultKind{memdisk.EIO, memdisk.NoSpace, memdisk.Short, memdisk.FailedSync} {
		if kind.Suits(op.Kind) {
			all = append(all, []memdisk.Fault{{At: op.N, Kind: kind, Keep: op.Size}},
				[]memdisk.Fault{{At: op.N, Kind: kind, Keep: op.Size / 2, Times: 2 + op.N%5}})
		}
	}
	if op.Kind == memdisk.Append {
		all = append(all, []memdisk.Fault{{At: op.N, Kind: memdisk.EIO, Keep: op.Size}, {At: op.N + 2, Kind: memdisk.FailedSync}})
	}
	return all
}

// lies makes the disk say that it has synced when it has not. No store survives that.
func (t *experiment) lies() {
	t.run(func(l *process, next memdisk.Op) {
		if l.engine != nil {
			l.disk.Faults = []memdisk.Fault{{Times: math.MaxInt32, Kind: memdisk.Lie}}
			l.end(next, 16, alone)
		}
	})
}
