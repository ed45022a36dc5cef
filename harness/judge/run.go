package judge

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/colour"
	"zeyrho/harness/util/progress"
)

// judgeRun runs the tests against a store, and prints the verdicts.
type judgeRun struct {
	*options
	progressBar        *progress.Bar
	quotedTraceback    bool // a traceback has been quoted below a green line
	saidSyncsUnchecked bool // it has been said that this machine cannot see a sync

	foundationWait time.Duration // 0 means usualFoundationWait

	// runLock guards runner and oneAtATime. First attempts share it. A retry holds it exclusively, so that
	// nothing else loads the machine.
	runLock    sync.RWMutex
	runner     *stages.Runner // lacks the instruments that have kept the store from starting
	oneAtATime bool           // the store fails if several copies start at once, so no two runs may overlap

	mu            sync.Mutex
	finishedCount int    // how many verdicts are in
	nextTest      string // the test whose verdict comes next

	showedCount atomic.Bool // a test has said how far it has come
}

// runTests prints the verdicts in order, up to the first broken guarantee. It returns the exit status for
// the worst of them.
func (j *judgeRun) runTests(ctx context.Context, tests []placedTest) (status int, err error) {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	verdicts := j.startTests(ctx, &running, tests)

	var all verdictList
	var previous placedTest
	for i, test := range tests {
		if !test.failsByDesign {
			j.printHeadings(test, previous)
		}
		j.showNext(i, test.Name)
		v, ok := awaitVerdict(ctx, verdicts[i])
		if !ok {
			return cmdline.ExitUsage, ctx.Err()
		}
		if test.failsByDesign { // its heading depends on its verdict
			if v.finding.Verdict != check.Violation {
				test.heading = aboveUnbroken
			}
			j.printHeadings(test, previous)
		}
		previous = test
		isHang := hangHints[v.finding.Cause] != "" || v.finding.Cause == cause.StalledStart // the reader has waited long, and no other test would say more
		if j.endsRun(v) && !isHang {
			v = j.leadWithEarliest(ctx, v, tests[i+1:], verdicts[i+1:])
		}
		if err := j.printVerdict(v); err != nil {
			return cmdline.ExitUsage, err
		}
		if v.result == grade.Pass {
			if err := j.rememberGreen(v.placedTest); err != nil {
				return cmdline.ExitUsage, err
			}
		}
		if !test.failsByDesign {
			all = append(all, v)
		}
		if j.endsRun(v) {
			if j.anyRaft && v.result == grade.Fail {
				j.progressBar.Above(j.out, strings.Join(v.describeBugs(), "\n"))
			}
			return all.status(), nil
		}
	}
	running.Wait() // the simulator needs the processors
	return j.conclude(ctx, all)
}

func (j *judgeRun) printHeadings(test, previous placedTest) {
	for _, line := range test.headingsAbove(previous) {
		j.progressBar.Above(j.out, line)
	}
}

// usualFoundationWait is how long a ✗ is held back for the foundations. A reader is waiting for it.
const usualFoundationWait = 4 * time.Second

// leadWithEarliest returns the verdict to explain in place of red: the ✗ of the earliest stage among the remaining
// foundations that end in time, unless it seems only to have tripped over new code. If there is one, it says so.
// Otherwise it returns red.
func (j *judgeRun) leadWithEarliest(ctx context.Context, red verdict, remaining []placedTest, verdicts []chan verdict) verdict {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(j.foundationWait, usualFoundationWait))
	defer cancel()
	lead := red
	for i, test := range remaining {
		if !test.isFoundation() || test.level >= lead.level {
			continue
		}
		j.showWaiting(program.Notice{Text: "failed; checking the earlier test " + test.Name})
		v, ok := awaitVerdict(ctx, verdicts[i])
		if ok && v.result == grade.Fail && !j.suspect(test, v.finding, v.History).pointsToNewCode() {
			lead = v
		}
	}
	if lead.level < red.level {
		j.progressBar.Above(j.out, fmt.Sprintf("   … %s failed, and so did a test from an earlier stage, which may show the same bug more simply.\n%s", red.Name, lead.heading))
	}
	return lead
}

// awaitVerdict returns a verdict that is already in, or that comes before ctx ends.
func awaitVerdict(ctx context.Context, from <-chan verdict) (v verdict, ok bool) {
	if len(from) > 0 {
		return <-from, true
	}
	select {
	case v = <-from:
		return v, true
	case <-ctx.Done():
		return v, false
	}
}

// startTests runs the tests in the background and returns a channel for each verdict. A verdict that ends the run
// calls off all later tests at once, so that no earlier test has to wait for them. Their channels stay empty.
// Only the foundations go on.
func (j *judgeRun) startTests(ctx context.Context, running *sync.WaitGroup, tests []placedTest) []chan verdict {
	verdicts := make([]chan verdict, len(tests))
	judges := make([]func(), len(tests))
	wholeRun := ctx
	for i, test := range tests {
		wanted := ctx
		if test.isFoundation() {
			wanted = wholeRun
		}
		laterWanted, callOffLater := context.WithCancel(ctx)
		ctx = laterWanted

		verdicts[i] = make(chan verdict, 1)
		judges[i] = func() {
			if wanted.Err() != nil {
				return
			}
			v := j.judgeTest(wanted, test)
			if wanted.Err() != nil {
				os.RemoveAll(v.Dir) // nobody will hear of this run
				return
			}
			if j.endsRun(v) {
				callOffLater()
			}
			verdicts[i] <- v
		}
	}
	running.Go(func() { newSchedule(tests).run(wholeRun, judges, j.awaitRetries) })
	return verdicts
}

// endsRun reports whether a verdict makes the later tests pointless. A sheet needs them all, unless
// the store cannot even be talked to. Any Raft is blamed only once its messages are known to be read rightly.
func (j *judgeRun) endsRun(v verdict) bool {
	if v.failsByDesign {
		return false
	}
	if j.printJSON {
		return v.Traits.Prerequisite && v.result != grade.Pass
	}
	return v.result == grade.Fail || j.anyRaft && v.Traits.Prerequisite && v.result == grade.Inconclusive
}

// printVerdict prints a verdict and keeps the run's history.
func (j *judgeRun) printVerdict(v verdict) error {
	test := v.placedTest
	file := j.historyPath(test)
	os.Remove(historyPagePath(file)) // the page of an earlier run would mislead
	if err := j.printSetAside(v, file); err != nil {
		return err
	}
	switch v.result {
	case grade.Skipped:
		j.progressBar.Above(j.out, fmt.Sprintf("   – %s: skipped, because your store has no %s", test.title(), v.skipReason)+v.explainUnreadable())
		return nil
	case grade.Unchecked:
		j.printSyncsUnchecked(v)
		return nil
	}
	mark := v.result.Mark()
	text := colour.OfMark(mark, fmt.Sprintf("   %s %s: %s", mark, test.title(), test.Asks))
	for _, figure := range textsOf(v.History, stages.Figure) {
		text += "\n     " + figure
	}
	for _, untested := range v.partsNotTested() {
		text += "\n     " + strings.Join(wrap(untested), "\n     ")
	}
	if v.proposesMap() {
		text += "\n" + j.explainProposal(v)
	} else if test.Kind == stages.Rules {
		text += j.ruleLines(test, v, file)
	} else if v.finding.Verdict != check.Pass {
		text += "\n" + j.explainVerdict(test, v.finding, v.Outcome, file)
	} else {
		if remarks := v.mapRemarks(); remarks != nil {
			text += "\n" + indent(remarks)
		}
		if j.onlyScenario != "" {
			text += "\n     History: " + file
		}
		text += j.newTraceback(v.History)
	}
	j.progressBar.Above(j.out, text)

	if v.finding.Verdict == check.Violation && !test.failsByDesign {
		return j.keepFailure(v, file)
	}
	return cmdline.WriteHistory(file, v.History)
}

// historyPath returns the file that keeps the latest run of a test.
func (t *options) historyPath(test placedTest) string {
	return filepath.Join(t.outputPath("runs"), fmt.Sprintf("%s-%s-%d.jsonl", t.historyPrefix, test.Name, t.seed))
}

// printSyncsUnchecked says that fsync cannot be checked here. Unless a test needs more than that, it says so once.
func (j *judgeRun) printSyncsUnchecked(v verdict) {
	var because string
	switch {
	case v.needsPowerFailure:
		because = "power failures cannot be simulated here"
	case v.isChallenge():
		because = "syncs cannot be counted here"
	case j.saidSyncsUnchecked:
		return
	default:
		because = "this machine cannot tell whether a file was synced"
		j.saidSyncsUnchecked = true
	}
	line := fmt.Sprintf("   – %s: not checked, because %s", v.Name, because)
	j.progressBar.Above(j.out, line+"\n"+indent(wrap("The reason: "+v.skipReason+".")))
}

// newTraceback returns the text that follows a green line if the store has printed a traceback. One
// mistake shows in many tests, so only the first traceback of a run is quoted.
func (j *judgeRun) newTraceback(h history.History) string {
	tb, found := nodeoutput.FirstTraceback(h)
	if !found || j.quotedTraceback {
		return ""
	}
	j.quotedTraceback = true
	lines := tb.Quote()
	lines[0] = "No guarantee was broken, but " + strings.Replace(lines[0], "Your", "your", 1)
	return "\n" + indent(lines)
}

// showNext shows that the verdict on the i-th test comes next.
func (j *judgeRun) showNext(i int, name string) {
	j.mu.Lock()
	j.finishedCount, j.nextTest = i, name
	j.mu.Unlock()
	j.showWaiting(program.Notice{})
}

// showWaiting shows what the judge is waiting for.
func (j *judgeRun) showWaiting(n program.Notice) {
	if n.Kind == program.Warning {
		out := j.out
		if j.printJSON {
			out = os.Stderr
		}
		j.progressBar.Above(out, "     "+n.Text)
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.showedCount.CompareAndSwap(false, n.Kind == program.Progress)
	j.progressBar.Show(j.finishedCount, strings.TrimSpace(j.nextTest+"  "+n.Text))
}
