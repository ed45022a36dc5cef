package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/colour"
	"zeyrho/harness/util/progress"
)

// invocation is one use of the command.
type invocation struct {
	options
	wasmsim.Differences
	pool        *wasmsim.Pool
	progressBar *progress.Bar
	out         io.Writer
}

// simulate compiles the store and runs it. It returns the exit status.
func (o options) simulate(ctx context.Context, out io.Writer) (int, error) {
	bar := progress.New(o.seeds)
	defer bar.Clear()
	defer bar.Narrate(os.Stderr)()

	bar.Show(0, "compiling your store")
	compiled, err := wasmsim.Compile(ctx, o.folder, o.cache)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	return o.runCompiled(ctx, compiled, bar, out)
}

// runCompiled runs the seeds that o asks for. It returns the exit status.
func (o options) runCompiled(ctx context.Context, compiled wasmsim.Compiled, bar *progress.Bar, out io.Writer) (int, error) {
	s := invocation{options: o, Differences: compiled.Differences, pool: wasmsim.NewPool(compiled, o.workers), progressBar: bar, out: out}
	defer s.pool.Close()

	if o.seed != 0 {
		return s.runSeed(ctx)
	}
	return s.searchSeeds(ctx)
}

func (s invocation) job(seed uint64) wasmsim.Job {
	return wasmsim.Job{Stage: s.stage, Challenge: s.challenge, Part: s.part, Seed: seed, DiskOnly: s.diskOnly, Env: s.env}
}

// guaranteesSubject names whose guarantees the store must keep.
func (s invocation) guaranteesSubject() string {
	stage := fmt.Sprintf("stage %02d", s.stage)
	switch {
	case s.part != "":
		return stage + " and of the part " + s.part
	case s.challenge != "":
		return stage + " and of the challenge " + s.challenge
	}
	return stage
}

func (s invocation) printLine(format string, args ...any) {
	s.progressBar.Above(s.out, fmt.Sprintf(format, args...))
}

// totals sums up the runs that have passed.
type totals struct {
	passedRuns, idleRuns int // idle runs did too little to count
	faults               int
	opsServed, messages  int
	simulatedTime        time.Duration
	whyRulesUnchecked    string // why messages could not be read
	unknownRuntime       bool
	worstMeasurements    []wasmsim.Measurement // the worst measurement of each kind
}

func (t *totals) add(r wasmsim.Result) {
	if r.DidTooLittle() {
		t.idleRuns++
		return
	}
	t.passedRuns++
	t.whyRulesUnchecked = cmp.Or(t.whyRulesUnchecked, r.WhyRulesUnchecked)
	t.unknownRuntime = t.unknownRuntime || r.UnknownRuntime
	t.faults += r.FaultsInjected
	t.opsServed += r.OpsServed
	t.messages += r.Messages
	t.simulatedTime += r.Simulated
	for _, f := range r.Measurements {
		if i := slices.IndexFunc(t.worstMeasurements, func(seen wasmsim.Measurement) bool { return seen.Format == f.Format }); i < 0 {
			t.worstMeasurements = append(t.worstMeasurements, f)
		} else {
			t.worstMeasurements[i].Value = max(t.worstMeasurements[i].Value, f.Value)
		}
	}
}

// searchSeeds tries seeds until enough have passed, or one has not.
func (s invocation) searchSeeds(ctx context.Context) (int, error) {
	var t totals
	var stopped *wasmsim.Result
	extraSeeds := max(s.seeds, 10) // they replace runs that do too little

	s.progressBar.Show(0, "seeds")
	err := s.pool.RunEach(ctx, s.seeds+extraSeeds, func(i int) wasmsim.Job { return s.job(uint64(i + 1)) }, func(r wasmsim.Result) bool {
		if r.DecidingFinding().Verdict != check.Pass {
			stopped = &r
			return false
		}
		t.add(r)
		s.progressBar.Show(t.passedRuns, "seeds")
		return t.passedRuns < s.seeds
	})

	switch {
	case err != nil:
		return cmdline.ExitUsage, err
	case stopped != nil:
		return s.explainFailure(ctx, *stopped)
	case t.passedRuns < s.seeds:
		s.printLine("%s", colour.Undecided.On(fmt.Sprintf("? No verdict: with %d of %d seeds, your store answered almost nothing during the faults,", t.idleRuns, t.idleRuns+t.passedRuns)))
		s.printLine("  or, in stage 08, no transfer succeeded.")
		s.printLine("  It may take too long to elect a leader, or to start. To watch one run: %s", s.replayCommand(1))
		return cmdline.ExitInconclusive, nil
	}

	s.printLine("%s", colour.Kept.On(fmt.Sprintf("✓ Your store passed the tests of %s with %s.", s.guaranteesSubject(), describe.Plural(t.passedRuns, "seed"))))
	for _, line := range slices.Concat(s.untestedEdits(), s.runtimeWarning(t.unknownRuntime)) {
		s.printLine("  %s", line)
	}
	s.printLine("  %.0f simulated seconds, %d faults, %d operations, %d messages", t.simulatedTime.Seconds(), t.faults, t.opsServed, t.messages)
	for _, f := range t.worstMeasurements {
		s.printLine("  %v (in the worst seed)", f)
	}
	if t.whyRulesUnchecked != "" {
		s.printLine("  Only its answers were judged, not its messages: %s.", t.whyRulesUnchecked)
	}
	if t.idleRuns > 0 {
		s.printLine("  It also passed %s whose faults left it almost no time to serve clients.", describe.Plural(t.idleRuns, "other seed"))
	}
	return cmdline.ExitOK, nil
}

// runSeed runs one seed and tells its narrative whatever the verdict.
func (s invocation) runSeed(ctx context.Context) (int, error) {
	s.progressBar.Show(0, fmt.Sprint("seed ", s.seed))
	job := s.job(s.seed)
	job.WithHistory = true
	r, err := s.pool.Run(ctx, job)
	switch {
	case err != nil:
		return cmdline.ExitUsage, err
	case r.DecidingFinding().Verdict != check.Pass:
		return s.explainFailure(ctx, r)
	}

	s.printLine("%s", headline(r))
	if err := s.printNarrative(ctx, r, r); err != nil {
		return cmdline.ExitUsage, err
	}
	if r.DidTooLittle() {
		return cmdline.ExitInconclusive, nil
	}
	return cmdline.ExitOK, nil
}

// explainFailure tells the narrative of a run that has not passed and returns the exit status.
func (s invocation) explainFailure(ctx context.Context, first wasmsim.Result) (int, error) {
	if s.NetworkUse != "" && first.Nodes > 1 && first.Messages == 0 {
		return cmdline.ExitInconclusive, wasmsim.UnsupportedError{What: "no node has called rpc, and " + s.NetworkUse + ". " + wasmsim.OnlyRPCReason}
	}
	s.printLine("%s", headline(first)) // shrinking takes a while

	status, shrink := cmdline.ExitViolation, s.shrink
	if first.DecidingFinding().Verdict != check.Violation {
		status, shrink = cmdline.ExitInconclusive, s.rerunWithHistory
	}
	short, err := shrink(ctx, first)
	if err == nil {
		err = s.printNarrative(ctx, first, short)
	}
	if ctx.Err() != nil { // the verdict stands
		s.printLine("\n  Interrupted before the report was ready. Rerun:  %s", s.replayCommand(first.Job.Seed))
		return status, nil
	}
	return status, err
}

func (s invocation) rerunWithHistory(ctx context.Context, r wasmsim.Result) (wasmsim.Result, error) {
	if r.History != nil {
		return r, nil
	}
	r.Job.WithHistory = true
	return s.pool.Run(ctx, r.Job)
}

// shrink returns a run that fails like first, with fewer faults. It notes what it has left out,
// so that it need not search again when the reader has only added a print.
func (s invocation) shrink(ctx context.Context, first wasmsim.Result) (wasmsim.Result, error) {
	cacheFile := filepath.Join(s.cache, fmt.Sprintf("%016x.json", first.Digest))
	job := first.Job
	if text, err := os.ReadFile(cacheFile); err == nil && json.Unmarshal(text, &job.Omissions) == nil {
		job.WithHistory = true
		if short, err := s.pool.Run(ctx, job); err != nil || short.FailsLike(first) {
			return short, err
		}
	}

	first.Job.WithHistory = false
	progress := func(left int) {
		s.progressBar.Show(0, fmt.Sprintf("looking for a shorter run: %d faults left", left))
	}
	progress(len(first.Faults))
	short, err := s.pool.Shrink(ctx, first, progress)
	if err != nil {
		return short, err
	}
	text, _ := json.Marshal(short.Job.Omissions) // strings and numbers always have a JSON form
	if err := os.WriteFile(cacheFile, text, 0o644); err != nil {
		return short, err
	}
	return s.rerunWithHistory(ctx, short)
}
