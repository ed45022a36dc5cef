package rig

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/real"
)

// Size is how much the runs of a Runner do.
type Size int

// The three sizes. Each sees everything that the smaller sizes see.
const (
	Quick    Size = iota // enough to fill the matrix in a minute
	Thorough             // enough to catch the bugs of the zoo
	Full                 // many seeds and long loads, for whoever has time
)

// StepName returns the name of a column's step, which is also the name of its directory.
func StepName(column string) string { return feature.Dir(StepOf(column)) }

// StartsProgram reports whether a cell starts its step's program. From step 04 on, the driver runs
// simulated cells on its own.
func StartsProgram(column, world string) bool { return world != Sim || !feature.Journal.In(column) }

// With returns a runner that starts the same programs with env added to their environment. Closing
// l closes it, too.
func (rn *Runner) With(env ...string) *Runner {
	more := *rn
	more.Env = slices.Concat(rn.Env, env)
	return &more
}

// Close removes what the runs left behind.
func (rn *Runner) Close() error { return os.RemoveAll(rn.Dir) }

// Runner holds the programs under test.
type Runner struct {
	Size     Size
	Brief    bool // see Options
	Adapter  adapter
	Programs map[string]string // program paths by step name, plus "driver"
	Dir      string            // holds the files of runs
	Env      []string          // added to the harness's own environment for each program
	Cpu      *atomic.Int64     // processor time used by programs, in nanoseconds; each run has its own
	Disabled []string          // the judge's instruments that are turned off; see Without
}

// AddCPUTime adds the processor time of a program that has exited.
func (rn *Runner) AddCPUTime(s *os.ProcessState) {
	if s != nil {
		rn.Cpu.Add(int64(s.UserTime() + s.SystemTime()))
	}
}

// execute runs the cell in a goroutine of its own, which Run.must can end. It records anything that
// the harness could not do.
func (r *Run) execute() {
	var run sync.WaitGroup
	run.Go(func() {
		if r.Adapter.Skips(r) {
			return
		}
		if StartsProgram(r.Cell.Column, r.Cell.World) {
			defer r.WatchStarvation()()
			r.Sys = r.NewSystem()
			r.start()
		}
		r.Cell.Run(r)
		r.Adapter.AfterScript(r)
	})
	run.Wait()
	r.recordCrashes()
	r.Adapter.AfterRun(r)
	if err := errors.Join(context.Cause(r.Ctx), r.HarnessErr); err != nil {
		e := history.Event{Kind: r.Adapter.EventKind(err), Text: err.Error()}
		if errors.Is(err, errOldKeys) {
			e.Code = cause.NotEmpty
		}
		if wait, ok := errors.AsType[Overdue](err); ok {
			e.Late, e.Value = true, time.Since(wait.since).Seconds()
		}
		r.Rec.Event(e)
	}
}

// Outcome is the result of a run.
type Outcome struct {
	Findings []check.Finding
	History  history.History
	CPU      time.Duration // processor time used by the run's programs, not counting the harness
	Dir      string        // where a reader's own store left its files, if it broke a promise
	Said     string        // that store's last words, ready to append to a sentence
}

// Execute runs a cell once and judges it. If the harness itself could not do something, the outcome
// is inconclusive.
func (rn *Runner) Execute(ctx context.Context, s Scenario, c Cell, seed uint64) Outcome {
	if c.Expect == NA {
		return Outcome{}
	}
	budget := rn.Adapter.RunTimeout()
	if rn.Size == Full || s.Traits.ListsRules { // each conversation has its own limits, and may first wait its turn
		budget += 9 * time.Minute
	}
	ctx, cancel := context.WithTimeoutCause(ctx, budget, fmt.Errorf("the run took longer than %v", budget))
	defer cancel()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	metered := *rn
	metered.Cpu = new(atomic.Int64)
	r := &Run{
		Runner: &metered, Adapter: rn.Adapter, Ctx: ctx, Cell: c, Seed: seed, World: real.NewWorld(ctx), GiveUp: giveUp,
		Dir:        filepath.Join(rn.Dir, strings.Join(rn.Env, " "), fmt.Sprintf("%s-%s-%s-%d", s.Name, c.Column, c.World, seed)),
		Rec:        history.NewRecorder(history.Header{Scenario: s.Name, Column: c.Column, World: c.World, Seed: seed}),
		Rand:       rand.New(rand.NewPCG(seed, 1)),
		httpClient: http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}},
	}
	return r.withWatchdog(r.executeAndJudge)
}

func (r *Run) executeAndJudge() Outcome {
	defer r.httpClient.CloseIdleConnections()
	r.execute()
	r.World.Close()
	for _, p := range r.Procs {
		r.Runner.AddCPUTime(p.State())
	}
	h := r.Rec.History()
	r.Prints.AddTo(&h)
	if r.DriverOps != nil {
		h.Ops = r.DriverOps
	}
	if r.Findings == nil {
		r.Findings = r.Cell.Judge(&h)
	}
	return Outcome{r.Findings, h, time.Duration(r.Runner.Cpu.Load()), r.Dir, r.Adapter.CleanUp(r)}
}
