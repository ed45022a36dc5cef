package crash

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"zeyrho/harness/matrix/audit/storage"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

// process is one process of the store, from its start on a disk to its end.
type process struct {
	*experiment
	before    *process // the process that left this disk; nil if the disk is new
	disk      *memdisk.Disk
	oracle    oracle
	engine    *durable.Engine // nil until it has opened
	over      bool            // the store has said that it cannot carry on
	hit       bool            // an operation on its disk has failed
	ops       []operation
	narrative []func() string // each line is put into words only if somebody asks
}

// operation is a disk operation, with the number of requests acknowledged by then.
type operation struct {
	memdisk.Op
	acked int
}

// visitor is called before an operation if the disk has changed since the last call. It is called
// once more when a process has nothing left to do, with an Op that has no kind.
type visitor func(l *process, next memdisk.Op)

// live starts the store on l's disk, and calls do if it opens.
func (t *experiment) live(l *process, visit visitor, faults []memdisk.Fault, do func()) {
	outer := t.now
	t.now, l.experiment = l, t
	changed := false
	l.disk.Faults = faults
	l.disk.Before = func(op memdisk.Op) {
		if changed && visit != nil {
			changed = false
			visit(l, op)
		}
		if op.Kind.Changes() || op.Fault != "" {
			l.tell("  %3d  %s", op.N, op.Words())
		}
		if l.over && op.Kind.Changes() {
			l.breaks("the store has failed permanently, but continues to " + op.Words())
		}
		changed = changed || op.Kind.Changes()
		l.hit = l.hit || op.Fault != ""
		l.ops = append(l.ops, operation{op, l.oracle.acked})
	}
	if err := l.open(); err == nil {
		l.lookInside()
		do()
	} else {
		l.must(l.hit, "recovery", "the store does not open again, though nothing is wrong with its disk: %v", err)
	}
	if visit != nil {
		visit(l, memdisk.Op{N: len(l.ops) + 1})
	}
	t.Hash = t.Hash*31 + l.disk.Hash()
	t.now = outer
}

func (l *process) open() (err error) {
	settings := l.oracle.settings
	l.engine, err = durable.OpenEngine(l.disk, durable.Config{
		Sessions: settings.Sessions, Incarnation: settings.Incarnation, Lazy: l.plan.Sync != Batchwise,
		Journal: journal.Config{SegmentSize: l.plan.Segment, ID: 4},
	})
	if err != nil {
		l.engine = nil
		if l.hit { // otherwise it is a broken promise, which ends the narrative with this error
			l.tell("the store does not open: %v", err)
		}
		return err
	}
	if l.before == nil && !l.hit {
		l.narrative = nil // creating a new store is the same every time
	}
	l.tell("the store is open: %v", l.engine.Found())
	if l.engine.Found().Torn != nil {
		l.Seen[tornEnds]++
	}
	return nil
}

// must ends everything if a promise is broken.
func (l *process) must(kept bool, checker, format string, args ...any) {
	if !kept {
		panic(broken{checker, fmt.Sprintf(format, args...)})
	}
}

// lookInside checks the invariants of the engine and its journal. Restarts are so many that only one
// in eight is looked at.
func (l *process) lookInside() {
	if l.before != nil && l.States%8 != 0 {
		return
	}
	if err := storage.Engine(l.engine, l.disk); err != nil {
		l.breaks(err.Error())
	}
}

// breaks records a broken invariant, unless it is not the first. The run goes on: if a client comes to
// harm, that is reported instead, because it makes the better narrative.
func (l *process) breaks(reason string) {
	if l.Verdict == check.Pass {
		l.violate(broken{"inside", reason}, l.retell())
	}
}

// carryOut has the store carry out the plan, batch by batch.
func (l *process) carryOut() {
	for n, rest := 0, l.plan.Requests; len(rest) > 0; n++ {
		size := 1 + slices.IndexFunc(rest[1:], func(q Request) bool { return q.Begins })
		if size == 0 {
			size = len(rest)
		}
		l.commit(rest[:size], n%3 == 2)
		rest = rest[size:]
	}
}

// commit has the store carry out a batch, and sync if that is due. After an error, a client reads
// everything. Whatever it is shown must stay.
func (l *process) commit(batch []Request, due bool) {
	var asked []machine.Request
	for _, q := range batch {
		if l.oracle.add(q) {
			e := l.oracle.log[len(l.oracle.log)-1]
			asked = append(asked, e.Request)
			l.tell("%v", e)
		}
	}
	if len(asked) == 0 {
		return
	}
	defer l.lookInside()
	answers, err := l.engine.Commit(asked)
	if err != nil {
		l.fails(err)
		if !errors.Is(err, kv.ErrUnknown) { // so it has not happened
			l.oracle.cut(len(l.oracle.log) - len(asked))
		}
		l.read(l.oracle.acked)
		return
	}
	l.must(!l.over, "fail-stop", "the store said it may have lost something, but still acknowledges writes")
	err = l.oracle.check(answers)
	l.must(err == nil, "answers", "%v", err)
	l.tell("all requests are acknowledged")
	if l.hit {
		l.Seen[wentOn]++
	}
	l.keep(len(l.oracle.log), false)
	if !due || l.plan.Sync != Interval {
		return
	}
	if err := l.engine.Sync(); err != nil {
		l.fails(err)
		return
	}
	l.tell("the store has synced")
	l.keep(len(l.oracle.log), true)
}

// fails records an error from the store. If the store does not know what happened, it must stop for
// good.
func (l *process) fails(err error) {
	l.tell("the store says: %v", err)
	l.must(l.hit, "service", "the store refuses to write, though nothing is wrong with its disk: %v", err)
	if errors.Is(err, kv.ErrUnknown) {
		l.over = true
		l.Seen[stopped]++
	}
}

// keep records that the first n entries must be there from now on.
func (l *process) keep(n int, synced bool) {
	l.oracle.acked = n
	if synced || l.plan.Sync == Batchwise {
		l.oracle.safe = n
	}
}

// read reads everything and returns the number of entries. The first must entries have to be there.
func (l *process) read(must int) int {
	n := int(l.engine.Stats().Last) - 1
	err := l.oracle.compare(n, must, l.engine.Scan(kv.Range{}).Items)
	l.must(err == nil, "durability", "%v", err)
	for _, e := range l.oracle.log[min(l.oracle.acked, n):n] {
		l.tell("a read returns a write that was never acknowledged: %v", e)
	}
	l.keep(n, false)
	return n
}

// end tries the ways in which the process can end just before an operation: a kill, and up to most
// fates of the unsynced data. The function within returns the visitor for the next process.
func (l *process) end(next memdisk.Op, most int, within func(state int, killed bool) visitor) {
	fates, _ := l.disk.Fates(most, rand.New(rand.NewPCG(l.plan.Seed, uint64(l.States))))
	for _, f := range fates {
		l.lose(next, f, within(l.States, false))
	}
	if l.before == nil {
		l.again(l.disk.Clone(), l.oracle.acked, func() string { return "kill -9 " + when(next) }, within(l.States, true), nil)
	}
}

func alone(int, bool) visitor { return nil }

// lose makes the power fail.
func (l *process) lose(next memdisk.Op, f memdisk.Fate, visit visitor, faults ...memdisk.Fault) *process {
	if l.disk.LostNames(f) > 0 {
		l.Seen[lostNames]++
	}
	return l.again(l.disk.After(f), l.oracle.safe, func() string {
		text := "the power fails " + when(next)
		for _, line := range l.disk.Describe(f) {
			text += "\n     " + line
		}
		return text
	}, visit, faults)
}

func when(next memdisk.Op) string {
	if next.Kind == "" {
		return "after the last operation"
	}
	return fmt.Sprintf("before operation %d (%s)", next.N, next.Words())
}

// again restarts the store on what is left. It must hold at least the first must entries. Then the
// clients resend their last requests and write something new, and the power fails once more.
func (l *process) again(d *memdisk.Disk, must int, why func() string, visit visitor, faults []memdisk.Fault) *process {
	l.States++
	told := len(l.narrative)
	l.narrative = append(l.narrative, why)
	next := &process{before: l, disk: d, oracle: l.oracle}
	l.live(next, visit, faults, func() {
		n := next.read(must)
		if n < l.oracle.acked {
			l.Seen[lossy]++
		}
		next.oracle.cut(n)
		err := next.oracle.compareSessions(next.engine)
		next.must(err == nil, "sessions", "%v", err)
		next.keep(n, true) // what a restart has shown must not vanish with the power
		if l.plan.Once || l.before != nil && l.before.before != nil {
			return
		}
		next.commit([]Request{{Client: 0, Do: "again"}, {Client: 1, Do: "again"}, {Client: 2, Do: "again"}}, false)
		next.commit([]Request{{Do: "put", Key: "later", Value: fmt.Sprint("later", n)}}, true)
	})
	if !l.plan.Once && l.before == nil && !next.disk.GaveUpNames() {
		next.lose(memdisk.Op{}, nil, nil)
	}
	l.narrative = l.narrative[:told]
	return next
}

// still returns a copy of the process as it is now, so that it can be ended later.
func (l *process) still() *process {
	c := *l
	c.disk, c.narrative = l.disk.Clone(), slices.Clone(l.narrative)
	return &c
}

func (l *process) tell(format string, args ...any) {
	l.narrative = append(l.narrative, func() string { return fmt.Sprintf(format, args...) })
}

// retell returns the narrative of a process and of those that had the disk before it.
func (l *process) retell() (lines []string) {
	if l == nil {
		return nil
	}
	if l.before != nil {
		lines = append(l.before.retell(), "restart")
	}
	for _, line := range l.narrative {
		lines = append(lines, line())
	}
	return lines
}
