package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// answer is what one run of the judge says.
type answer struct {
	status   int       // its exit status
	output   string    // its output
	test     string    // the red test, if there is one
	findings []finding // the violations in that test
}

// finding is a violation that a checker has seen.
type finding struct {
	Checker string `json:"checker"`
	Cause   string `json:"cause,omitempty"`
	Late    bool   `json:"late,omitempty"` // it complains only that something did not happen in time
}

// judge runs the program harness, as a reader would.
type judge struct {
	subject mutant.Subject
	program string
	sum     string // the program's checksum
	dir     string // the folder for stores and their runs

	starting sync.Mutex // held for a while by each start of the test rules: see staggerStart
}

// buildJudge builds the judge into dir, so that nothing changes it during a run.
func buildJudge(ctx context.Context, root, dir string, subject mutant.Subject) (*judge, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	programs, err := real.Builder{Root: root, Dir: filepath.Join(dir, "judge")}.Build(ctx, "harness")
	if err != nil {
		return nil, err
	}
	j := &judge{subject: subject, program: programs["harness"], dir: filepath.Join(dir, "stores")}
	code, err := os.ReadFile(j.program)
	if err != nil {
		return nil, err
	}
	j.sum = fmt.Sprintf("%x", sha256.Sum256(code))
	return j, errors.Join(os.RemoveAll(j.dir), os.Mkdir(j.dir, 0o755)) // a run that was killed leaves its stores
}

// build builds a store and returns a function that runs a test against it. done removes its files.
func (j *judge) build(ctx context.Context, source mutant.Source) (ask askFunc, done func(), err error) {
	dir, err := os.MkdirTemp(j.dir, "")
	if err != nil {
		return nil, nil, err
	}
	done = func() { os.RemoveAll(dir) }
	store := filepath.Join(dir, "store")
	if err := mistakes.Source(source).Build(store); err != nil {
		done()
		return nil, nil, err
	}
	return func(test string) (answer, error) { return j.try(ctx, dir, store, test) }, done, nil
}

// try runs the judge once. Each run has a new current folder below dir, since a mutant may write there.
func (j *judge) try(ctx context.Context, dir, store, test string) (answer, error) {
	if test == raftrules.Name {
		j.staggerStart()
	}
	dir, err := os.MkdirTemp(dir, "")
	if err != nil {
		return answer{}, err
	}
	defer os.RemoveAll(dir)
	// The store is compiled already, so it does not get the minutes that a first start may take.
	args := slices.Concat([]string{"try"}, testFlags(j.subject, test), []string{"-start", "30s", "-failfast", "--", store})
	cmd := exec.CommandContext(ctx, j.program, args...)
	cmd.Dir = dir
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it ends its stores
	cmd.WaitDelay = 10 * time.Second
	output, err := cmd.CombinedOutput()

	a := answer{status: cmd.ProcessState.ExitCode(), output: string(output)}
	switch a.status {
	case cmdline.ExitOK, cmdline.ExitInconclusive:
		return a, nil
	case cmdline.ExitViolation:
		a.test, a.findings, err = j.failedTest(filepath.Join(dir, ".build", "runs"))
		return a, err
	}
	return a, fmt.Errorf("harness try: %w\n%s", err, output)
}

// staggerStart keeps the starts of the test rules apart. It keeps the processors busy for its first
// seconds, and then mostly waits. Several at once would all have to be asked again.
func (j *judge) staggerStart() {
	const work = 6 * time.Second // of one processor
	j.starting.Lock()
	time.AfterFunc(work/time.Duration(runtime.NumCPU()), j.starting.Unlock)
}

// failedTest returns the first test whose history in dir shows a violation.
func (j *judge) failedTest(dir string) (name string, found []finding, err error) {
	files, err := fs.Glob(os.DirFS(dir), "*.jsonl")
	if err != nil {
		return "", nil, err
	}
	histories := map[string]history.History{}
	for _, file := range files {
		h, err := cmdline.ReadHistory(filepath.Join(dir, file))
		if err != nil {
			return "", nil, err
		}
		histories[h.Header.Scenario] = h
	}

	for _, q := range tests(j.subject) {
		if h, asked := histories[q.Name]; asked {
			if found := violations(q, h); len(found) > 0 {
				return q.Name, found, nil
			}
		}
	}
	return "", nil, errors.New("the judge is red, but none of its histories shows a violation")
}

// violations returns what the checkers find in h. To learn which findings are only late, it judges h
// again as if the machine had stood still all along: the judge excuses exactly those.
func violations(test stages.Test, h history.History) (all []finding) {
	const wholeRun = time.Hour
	starved := h
	starved.Events = append(slices.Clone(h.Events), history.Event{
		Kind: history.HeldUp, Text: "the harness did not run", At: int64(wholeRun), Value: 2 * wholeRun.Seconds(),
	})
	unexcused := test.Judge(&starved)
	for _, f := range test.Judge(&h) {
		if f.Verdict != check.Violation {
			continue
		}
		notExcused := slices.ContainsFunc(unexcused, func(u check.Finding) bool { return u.Checker == f.Checker && u.Verdict == check.Violation })
		all = append(all, finding{Checker: f.Checker, Cause: f.Cause, Late: !notExcused || f.Cause == cause.RuleOverdue})
	}
	return all
}
