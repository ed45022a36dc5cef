package main

import (
	"context"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/matrix/engines/explore"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/gctune"
	"zeyrho/steps/01-map/kv"
)

// program is a handful of operations by a few tasks on one store.
type program struct {
	name   string
	before []history.Op // operations done before the tasks begin
	tasks  []func(inproc.Recorded)
	bounds explore.Bounds
	count  string // the value that the counter n must have in the end; "" if there is no counter
}

// system is what a program runs on: a step's code, with the explorer's locks and memory.
type system struct {
	// make creates the store. Each task calls the returned view to get its own access to the store.
	make func(w *explore.World) (view func() kv.Store)
	// guarded means that the store is a plain map behind a lock. The map has no yield points, so
	// using it without the lock does no visible harm here. It is a bug all the same.
	guarded bool
}

// runExplore runs all the programs for -what under every schedule within their bounds. With
// -schedule, it runs one program under that schedule only.
func runExplore(c config, out io.Writer) error {
	gctune.CollectLess(1000) // many allocations, few of them alive at any time
	sys, programs, err := exploration(c.what)
	if err != nil {
		return err
	}
	name, text, _ := strings.Cut(c.schedule, ":")
	schedule, err := explore.ParseSchedule(text)
	if err != nil {
		return fmt.Errorf("driver: %w", err)
	}
	if c.schedule != "" {
		programs = slices.DeleteFunc(programs, func(p program) bool { return p.name != name })
	}
	if len(programs) == 0 {
		return fmt.Errorf("driver: %s has no program %q", c.what, name)
	}
	got, failed := make([]explore.Report, len(programs)), make([]error, len(programs))
	var all sync.WaitGroup
	for i, p := range programs { // they share nothing, so every processor can help
		all.Go(func() {
			if c.schedule == "" {
				got[i], failed[i] = explore.Exhaustive(p.setup(sys), p.bounds)
			} else {
				got[i], failed[i] = explore.Replay(p.setup(sys), schedule)
			}
		})
	}
	all.Wait()
	r := driverout.Explore{What: c.what, Verdict: check.Pass}
	for i, p := range programs {
		if failed[i] != nil {
			return fmt.Errorf("driver: explore %s: %w", p.name, failed[i])
		}
		r.Schedules += got[i].Schedules
		r.Failed += got[i].Failed
		if run := got[i].First; run != nil && r.Verdict == check.Pass { // only the first failure gets its narrative told
			r.Narrative = run.Narrative()
			if run.Err != nil {
				r.Verdict, r.Reason, r.Schedule = check.Violation, run.Err.Error(), fmt.Sprintf("%s:%s", p.name, run.Schedule)
			}
		}
	}
	return writeExplored(r, c, out)
}

// writeExplored prints the report as JSON for the harness, or as a narrative for people.
func writeExplored(r driverout.Explore, c config, out io.Writer) error {
	if c.narrative {
		fmt.Fprintf(out, "%s%d of %d schedules go wrong", r.Narrative, r.Failed, r.Schedules)
		if r.Schedule != "" {
			fmt.Fprintf(out, "; this is %s", r.Schedule)
		}
		_, err := fmt.Fprintln(out)
		return err
	}
	return writeReport(out, r, r.Verdict, r.Schedule, r.Reason)
}

// setup turns the program into something that the explorer can run.
func (p program) setup(sys system) explore.Setup {
	var good []history.Op // the last history that passed; the next schedule usually produces the same
	return func(w *explore.World) func() error {
		view, ctx := sys.make(w), context.Background()
		clock := time.Duration(0)
		l := &ledger{guarded: sys.guarded, Recorder: history.NewRecorderBy(history.Header{}, func() int64 {
			clock += time.Millisecond
			return int64(clock)
		})}
		first := l.record(nil, view())
		for _, op := range p.before {
			first(ctx, op)
		}
		for i, body := range p.tasks {
			store := view()
			w.Process(string(rune('A'+i)), func(t *explore.Task) {
				t.Yield()
				body(l.record(t, store))
			})
		}
		return func() error {
			last := l.record(nil, view())(ctx, history.Op{Kind: history.Scan})
			if h := l.History(); !reflect.DeepEqual(h.Ops, good) {
				if err := judge(h); err != nil {
					return err
				}
				good = h.Ops
			}
			if l.careless == nil && p.count != "" && (len(last.Items) != 1 || last.Items[0].Value != p.count) {
				return fmt.Errorf("the counter should be %s in the end, but a scan finds %s", p.count, describe.Answer(last))
			}
			return l.careless
		}
	}
}

// judge returns an error if no single map could have given the store's answers, or if the store
// refused something for no reason.
func judge(h history.History) error {
	for _, op := range h.Ops {
		if op.Outcome == history.Fail {
			return fmt.Errorf("%s was refused: %s", describe.Request(op), op.Error)
		}
	}
	f := check.All(check.Judge(&h, check.Linearizable(time.Minute), check.Versions, check.Scans))
	if f.Verdict != check.Pass {
		return fmt.Errorf("%s: %s", f.Checker, f.Reason)
	}
	return nil
}

// ledger is a recorder whose clock advances by a millisecond each time it is read.
type ledger struct {
	*history.Recorder
	guarded  bool  // see system
	careless error // the first operation that did not take the lock it needs
}

// record returns a function that asks s and records the operation, in t's narrative too if t is not
// nil. It also checks that t takes a lock for each operation.
func (l *ledger) record(t *explore.Task, s kv.Store) inproc.Recorded {
	do := inproc.Record(inproc.Local(s, 0), l.Client())
	if t == nil {
		return do
	}
	return func(ctx context.Context, op history.Op) history.Op {
		t.Logf("%s ...", describe.Request(op))
		writes, reads := t.Locks()
		op = do(ctx, op)
		w, r := t.Locks()
		reading := op.Kind == history.Get || op.Kind == history.Scan
		if l.guarded && l.careless == nil && w == writes && (!reading || r == reads) {
			l.careless = fmt.Errorf("%s was answered without the lock that it needs: a read needs RLock or Lock, and a write needs Lock even if it is refused", describe.Request(op))
		}
		t.Logf("... %s", describe.Answer(op))
		return op
	}
}
