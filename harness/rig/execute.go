package rig

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// Size is how much a run does.
type Size int

// The three sizes. Each sees everything that the smaller sizes see.
const (
	Quick    Size = iota // enough to fill the matrix in a minute
	Thorough             // enough to catch the bugs of the zoo
	Full                 // many seeds and long loads, for whoever has time
)

// The two worlds, as a history's header names them.
const (
	Real = "real" // processes, signals, sockets
	Sim  = "sim"  // a world that the harness makes up: schedules, crash images
)

// Job describes one run of one test.
type Job struct {
	Header  history.Header // names the run, and has its seed
	Dir     string         // for the store's files; it is emptied first
	Env     []string       // added to the harness's own environment for each program
	Size    Size
	Timeout time.Duration

	Patience        time.Duration // the workers' timeout for a request; 0 means ClientTimeout
	Bare            bool          // skip the initial check that the store is empty
	RecordsRequests bool          // every request goes into the history, and not only those of workers
	Simulated       bool          // no store is started, and Dir is left alone

	// Adapter returns what starts the store in this run.
	Adapter func(*Control) Adapter
	// Run makes the history. The store has been started and is empty.
	Run func(*Run)
	// Judge judges the history.
	Judge func(*history.History) []check.Finding
}

// Outcome is the result of a run.
type Outcome struct {
	Findings []check.Finding
	History  history.History
	CPU      time.Duration // processor time used by the run's programs, not counting the harness
	Dir      string        // where a reader's own store left its files, if it broke a guarantee
}

// Execute runs a job and judges it. If the harness itself could not do something, the outcome
// is inconclusive.
func Execute(ctx context.Context, job Job) Outcome {
	ctx, cancel := context.WithTimeoutCause(ctx, job.Timeout, fmt.Errorf("the run took longer than %v", job.Timeout))
	defer cancel()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)

	seed := job.Header.Seed
	r := &Run{
		Ctx: ctx, Seed: seed, Rand: rand.New(rand.NewPCG(seed, 1)), Rec: history.NewRecorder(job.Header), Dir: job.Dir, Size: job.Size,
		job: job, world: real.NewWorld(ctx), giveUp: giveUp,
	}
	r.plotFailed = sync.OnceValue(r.HasViolation)
	r.asides = history.NewRecorderBy(history.Header{}, r.Rec.Now)
	r.asides.Phase(cause.AsidePhase)
	r.requester = newRequester(r)
	r.adapter = job.Adapter(r.control())
	return r.withWatchdog(r.executeAndJudge)
}

func (r *Run) executeAndJudge() Outcome {
	defer r.requester.close()
	began := time.Now()
	r.execute()
	r.world.Close()
	r.recordOwnLoad(time.Since(began))

	out := Outcome{History: r.History(), Dir: r.Dir, CPU: processorTime(r.processes)}
	r.prints.AddTo(&out.History)
	out.Findings = r.job.Judge(&out.History)
	r.adapter.CleanUp(out.Findings)
	return out
}

// HasViolation runs the checkers on what has happened so far.
func (r *Run) HasViolation() bool {
	h := r.History()
	return check.All(r.job.Judge(&h)).Verdict == check.Violation
}

// execute runs the test in a goroutine of its own, which Run.Must can end. It records anything that
// the harness could not do.
func (r *Run) execute() {
	if !r.job.Simulated {
		defer r.watchStarvation()()
	}
	var run sync.WaitGroup
	run.Go(func() {
		if !r.job.Simulated {
			r.start()
		}
		r.job.Run(r)
	})
	run.Wait()
	r.recordCrashes()
	if r.failedAfterSilence() {
		r.adapter.ExamineSilence()
	}
	r.adapter.AfterRun()

	if err := joinDistinct(context.Cause(r.Ctx), r.harnessErr); err != nil {
		e := history.Event{Kind: r.adapter.EventKind(err), Text: err.Error()}
		if e.Kind == history.Trouble && r.setbacks.Load() >= maxSetbacks {
			e.Code = cause.Setbacks
		}
		if errors.Is(err, ErrNotEmpty) {
			e.Code = cause.NotEmpty
		}
		if overdue, ok := errors.AsType[Overdue](err); ok {
			e = overdue.mark(e)
		}
		r.Rec.Event(e)
	}
}

// joinDistinct is errors.Join, but leaves out first if second wraps it.
func joinDistinct(first, second error) error {
	if errors.Is(second, first) {
		return second
	}
	return errors.Join(first, second)
}

// The errors of a run whose store did not answer its first scan with an empty list.
var (
	ErrNotEmpty = errors.New("a new store must be empty")
	ErrNoList   = errors.New("the test began by listing all keys, and got no list")
)

// start opens the store and checks that it is empty.
func (r *Run) start() {
	r.Must(errors.Join(os.RemoveAll(r.Dir), os.MkdirAll(r.Dir, 0o755))) // it may have been tried before
	r.adapter.Open()
	if r.job.Bare {
		return
	}
	r.RunWorker(func(w *Worker) {
		w.Client() // the wait for the list begins once there is somebody to ask for it
		began := time.Now()
		op := w.Scan("", "", 0)
		if op.Outcome == history.OK && len(op.Items) == 0 {
			return
		}
		if op.Outcome == history.OK {
			r.Must(fmt.Errorf("%w, but it lists the key %.60q", ErrNotEmpty, op.Items[0].Key))
		}
		err := fmt.Errorf("%w: %s", ErrNoList, op.Error)
		if unanswered(op) {
			err = Overdue{err, began, time.Now()}
		}
		r.Must(err)
	})
}

// recordCrashes checks every program that was started and records the first that exited when it should
// not have.
func (r *Run) recordCrashes() {
	for _, p := range r.processes {
		if text := r.adapter.UnexpectedExit(p); text != "" {
			r.Rec.Event(history.Event{Kind: history.Crash, Node: p.Name, Text: text})
			return
		}
	}
}
