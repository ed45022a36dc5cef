package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/explore"
	"zeyrho/harness/history"
	"zeyrho/steps/01-map/kv"
)

// report is what explore prints, as one line of JSON.
type report struct {
	What      string `json:"what"`
	Verdict   string `json:"verdict"` // pass or violation
	Schedules int    `json:"schedules"`
	Failed    int    `json:"failed"`
	Reason    string `json:"reason,omitempty"`   // what is wrong with the simplest schedule that fails
	Schedule  string `json:"schedule,omitempty"` // that schedule, for -schedule
	Story     string `json:"story,omitempty"`    // and what happens in it
}

// program is a handful of operations by a few tasks on one store.
type program struct {
	name   string
	before []history.Op // done when the tasks begin
	tasks  []func(recorded)
	bounds explore.Bounds
	count  string // what the counter n must be in the end; "" if there is none
}

// system is what a program runs on: code of a step, with locks and memory of the
// explorer's.
type system struct {
	// make makes the store. The view that it returns gives every task its way
	// to the store.
	make func(w *explore.World) (view func() kv.Store)
	// guarded says that the store is a plain map behind a lock. The map has no
	// yield points, so that to use it without the lock shows no harm here; it is
	// a fault all the same.
	guarded bool
}

// runExplore runs all programs for -what under all schedules within bounds, or one of them
// under the schedule that -schedule names.
func runExplore(c config, out io.Writer) error {
	debug.SetGCPercent(1000) // little is alive at any time, and very much is made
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
	r := report{What: c.what, Verdict: "pass"}
	for i, p := range programs {
		if failed[i] != nil {
			return fmt.Errorf("driver: explore %s: %w", p.name, failed[i])
		}
		r.add(p.name, got[i])
	}
	return r.write(c, out)
}

// add adds what came of a program. The first that goes wrong is told.
func (r *report) add(program string, got explore.Report) {
	r.Schedules += got.Schedules
	r.Failed += got.Failed
	if run := got.First; run != nil && r.Verdict == "pass" {
		r.Story = run.Story()
		if run.Err != nil {
			r.Verdict, r.Reason, r.Schedule = "violation", run.Err.Error(), fmt.Sprintf("%s:%s", program, run.Schedule)
		}
	}
}

// write prints the report as JSON for the harness, or as a story for people.
func (r *report) write(c config, out io.Writer) error {
	if c.story {
		fmt.Fprintf(out, "%s%d of %d schedules go wrong", r.Story, r.Failed, r.Schedules)
		if r.Schedule != "" {
			fmt.Fprintf(out, "; this is %s", r.Schedule)
		}
		_, err := fmt.Fprintln(out)
		return err
	}
	err := json.NewEncoder(out).Encode(r)
	if r.Verdict != "pass" {
		return violated("%s: %s", r.Schedule, r.Reason)
	}
	return err
}

// setup makes the program something to explore.
func (p program) setup(sys system) explore.Setup {
	var good []history.Op // what the schedule before has come to: mostly, the next one comes to the same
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
				return fmt.Errorf("the counter should be %s in the end: %s -> %s", p.count, wish(last), answer(last))
			}
			return l.careless
		}
	}
}

// judge returns an error if the answers of a store are not those of a single map, or if it
// refused to do something without a reason.
func judge(h history.History) error {
	for _, op := range h.Ops {
		if op.Outcome == history.Fail {
			return fmt.Errorf("%s was refused: %s", wish(op), op.Error)
		}
	}
	f := check.All(check.Judge(&h, check.Linearizable(time.Minute), check.Versions, check.Scans))
	if f.Verdict != check.Pass {
		return fmt.Errorf("%s: %s", f.Checker, f.Reason)
	}
	return nil
}

// ledger is a recorder whose clock counts milliseconds: one for each time that it is asked.
type ledger struct {
	*history.Recorder
	guarded  bool  // see system
	careless error // the first operation that did not take the lock that it needs
}

// record returns a way to ask s and have it written down, in the story of t too
// if there is one. It looks whether t takes a lock for that.
func (l *ledger) record(t *explore.Task, s kv.Store) recorded {
	do := record(local(s, 0), l.Client())
	if t == nil {
		return do
	}
	return func(ctx context.Context, op history.Op) history.Op {
		t.Logf("%s ...", wish(op))
		writes, reads := t.Locks()
		op = do(ctx, op)
		w, r := t.Locks()
		reading := op.Kind == history.Get || op.Kind == history.Scan
		if l.guarded && l.careless == nil && w == writes && (!reading || r == reads) {
			l.careless = fmt.Errorf("%s used the map without holding the lock for it; another goroutine may be in the map at the same time", wish(op))
		}
		t.Logf("... %s", answer(op))
		return op
	}
}
