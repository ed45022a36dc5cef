package raftrules

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/util/admission"
	"zeyrho/harness/util/poll"
	"zeyrho/harness/util/slicesx"
)

// This file decides which conversations are held, and when: first all side by side, and then alone those that stayed open.

// round holds the outcomes of conversations that were held side by side.
type round struct {
	written    []Result   // one for each rule
	onSnapshot []Result   // likewise; zero for a rule that is asked once
	variants   [][]Result // for each rule, one for each of its variants
	tried      []trial
}

// conversations yields each written conversation, with the rule as it was asked.
func (all round) conversations(asked []rule) iter.Seq2[rule, Result] {
	return func(yield func(rule, Result) bool) {
		for i, r := range asked {
			if !yield(r, all.written[i]) || !yield(r.onSnapshot(), all.onSnapshot[i]) {
				return
			}
			for j, v := range r.variants {
				if !yield(r.as(v), all.variants[i][j]) {
					return
				}
			}
		}
	}
}

func (s *suite) askAll() ([]Result, error) {
	defer s.reportProgress()()
	if failed, err := s.learnDialect(); err != nil || failed != nil {
		return failed, err
	}
	if storm, found := s.findElectionStorm(); found {
		return []Result{storm}, nil
	}
	if s.isMidStage() {
		return s.askRules(s.rulesOfStage(), nil), nil
	}
	return s.askRules(s.rulesOfStage(), s.drawScripts()), nil
}

// givesVotersTime names the rule against elections that follow each other at once.
const givesVotersTime = "a candidate gives the voters time"

// findElectionStorm asks that rule first if the node did not wait before its first election. Dozens of nodes that
// campaign without a pause would take minutes, and show nothing else.
func (s *suite) findElectionStorm() (storm Result, found bool) {
	if s.Stage < 7 || !s.holdsElections || s.electionTimeout >= shortestTimeout {
		return Result{}, false
	}
	r := rules[slices.IndexFunc(rules, func(r rule) bool { return r.name == givesVotersTime })]
	r.hasNoEnding = true
	storm = s.askRule(s.ctx, r)
	return storm, storm.IsCertain()
}

func (s *suite) rulesOfStage() []rule { return slicesx.Filter(rules, s.isTaught) }

// askUntilBroken is a short cut for a store that probably has a mistake. It holds only the written conversations, and
// returns the first that ends with a broken rule.
func (s *suite) askUntilBroken() (first Result, found bool) {
	if failed, err := s.learnDialect(); err != nil || failed != nil {
		return first, false
	}
	ctx, stop := context.WithCancel(s.ctx)
	defer stop()
	var once sync.Once
	var running sync.WaitGroup
	for _, r := range s.rulesOfStage() {
		r.hasNoEnding = true
		running.Go(func() {
			if result := s.askRule(ctx, r); result.Verdict == Broken {
				once.Do(func() { first = result })
				stop()
			}
		})
	}
	running.Wait()
	return first, first.Verdict == Broken
}

func (s *suite) askRules(asked []rule, scripts []script) []Result {
	all := s.askSideBySide(asked, scripts)

	// Many nodes at once can be too much for a small machine. So a rule that stayed open is asked
	// again alone, until it is known which line is the first red one.
	red := false
	for i, r := range asked {
		result := &all.written[i]
		if result.Verdict == Unknown && !red {
			lackedSnapshot := s.snapshot == nil
			*result = s.askRule(s.ctx, r)
			if lackedSnapshot && s.snapshot != nil && !s.hasBrokenRule(asked, all) { // many others needed it
				return s.askRules(asked, scripts)
			}
		}
		if result.Verdict == Broken && s.isAdvice(r, *result) {
			*result = Result{Task: result.Task, Name: r.name, Verdict: Skipped, Observed: "advice: your node " + result.Observed + ". " + r.sentence}
		}
		if result.Verdict == Broken && s.AnyRaft { // its author has no page that says which line to look at next
			result.Brief = "your node " + result.Observed
		}
		red = red || result.Verdict == Broken
	}

	s.mergeVariants(asked, all)
	lines := all.written
	if s.isMidStage() {
		return lines
	}
	if s.Stage >= 6 {
		lines = append(lines, s.summariseOnSnapshot(asked, all))
	}
	if slices.ContainsFunc(lines, isBroken) {
		lines = append(lines, s.summariseTrialsBriefly(all.tried))
	} else {
		lines = append(lines, s.summariseTrials(s.repeatOpenTrials(all.tried)))
	}
	if slices.ContainsFunc(lines, isBroken) {
		return append(lines, s.endingsResult(Skipped, needsRulesAbove))
	}
	return append(lines, s.summariseEndings(asked, all))
}

// askSideBySide holds all conversations, as many at once as the machine can serve.
func (s *suite) askSideBySide(asked []rule, scripts []script) round {
	all := round{written: make([]Result, len(asked)), onSnapshot: make([]Result, len(asked)), variants: make([][]Result, len(asked))}
	repeats, stopRepeats := context.WithCancel(s.ctx) // they would only show the same mistake again
	defer stopRepeats()

	var running sync.WaitGroup
	running.Go(func() { all.tried = s.tryScripts(s.ctx, scripts) })
	running.Go(func() { s.sampleSnapshotUnjudged(asked) })
	time.Sleep(admission.Pace) // the longer conversations queue first: the random ones, and then the later rules
	for i, r := range slices.Backward(asked) {
		r.hasNoEnding = r.waitsLong || s.isMidStage() || !s.circumstancesOf(r).endsWithRestart
		running.Go(func() {
			all.written[i] = s.askRule(s.ctx, r)
			if mayBeAdvice := s.AnyRaft && r.isHabit != nil; all.written[i].IsCertain() && !mayBeAdvice {
				stopRepeats()
			}
		})
		all.variants[i] = make([]Result, len(r.variants))
		for j, v := range r.variants {
			running.Go(func() { all.variants[i][j] = s.askRule(repeats, r.as(v)) })
		}
		if s.Stage >= 6 && !r.askedOnce && !s.isMidStage() {
			running.Go(func() { all.onSnapshot[i] = s.askRule(repeats, r.onSnapshot()) })
		}
	}
	running.Wait()
	return all
}

// askRule holds the conversation about r, again if it could not be told. If every attempt meets the same obstacle,
// on a machine that is not busy, the rule cannot be asked of this design.
func (s *suite) askRule(ctx context.Context, r rule) Result {
	if r.takesSnapshot {
		defer s.endSampling()
	}
	var result Result
	watchTime := initialWatchTime
	obstacles := map[string]int{}
	for range maxAttempts {
		c := s.newConversation(ctx)
		c.skipsQueue, c.yieldsSamples = r.takesSnapshot || r.waitsLong, r.takesSnapshot
		c.drawn, c.watchTime = s.circumstancesOf(r), watchTime
		if r.clusterSize != 0 {
			c.clusterSize = r.clusterSize
			c.recordNote(c.followerID(), "is one of %s nodes", map[int]string{2: "two", 4: "four", 5: "five"}[r.clusterSize])
		}
		c.run(r.script)
		result, watchTime = c.result(r), c.watchTime
		if c.mayTellMore() && c.obstacle != "" && !c.node.Starved(c.started, time.Now()) {
			obstacles[c.obstacle]++
		}
		if obstacles[c.obstacle] == maxAttempts {
			result.Verdict, result.Observed = Skipped, c.obstacle
		}
		if result.Verdict == Kept && c.watch != nil {
			result.ending = c.holdEnding(r)
		}
		c.close()
		if !c.mayTellMore() || ctx.Err() != nil {
			break
		}
	}
	return result
}

// onSnapshot returns r for a node whose log is only a snapshot. Its commits come in the other way than r's, so every run has both.
func (r rule) onSnapshot() rule {
	script := r.script
	r.name += " (on a log that is only a snapshot)"
	r.script = func(c *conversation) {
		c.drawn.commitsLater = !c.drawn.commitsLater
		c.startOnSnapshot()
		script(c)
	}
	return r
}

// needsRulesAbove is why a line that stands for many conversations says nothing.
const needsRulesAbove = "needs the rules above"

// allTasks is the number of such a line.
func (s *suite) allTasks() string { return fmt.Sprintf("%02d.*", min(s.Stage, 7)) }

// onlyOnSnapshot is the advice for a rule that is broken only on a log that is a snapshot.
const onlyOnSnapshot = "Your node follows this rule until it has a snapshot, so look at the code that compacts or replaces its log: " +
	"at the indexes, and at the file that later entries go to."

// summariseOnSnapshot returns one line for all rules on a log that is only a snapshot.
func (s *suite) summariseOnSnapshot(asked []rule, all round) Result {
	line := Result{Task: s.allTasks(), Name: "the same rules, on a log that is only a snapshot", Verdict: Skipped}
	if slices.ContainsFunc(all.written, isBroken) {
		line.Observed = needsRulesAbove
		return line
	}
	if !s.hasWholeSnapshot() {
		line.Observed = "needs a leader that sends its snapshot in one message"
		return line
	}

	line.Verdict = Kept
	var untested []string
	for i, r := range asked {
		result := all.onSnapshot[i]
		if all.written[i].Verdict == Unknown && s.showsMistake(r, result) {
			return result
		}
		if all.written[i].Verdict != Kept { // its own line says why
			continue
		}
		if result.Verdict == Unknown {
			result = s.askRule(s.ctx, r.onSnapshot())
			all.onSnapshot[i] = result
		}
		switch {
		case s.showsMistake(r, result):
			result.Rule = strings.TrimSpace(onlyOnSnapshot + " " + result.Rule)
			return result
		case result.BlocksGreenVerdict(), result.IsExcused() && !line.BlocksGreenVerdict():
			line.Verdict, line.Observed, line.lacksPrerequisite = result.Verdict, r.name+": "+result.Observed, result.lacksPrerequisite
		case result.Verdict != Kept && !r.askedOnce:
			untested = append(untested, "“"+r.name+"”")
		}
	}
	if line.Verdict == Kept && untested != nil {
		line.Verdict, line.Observed = Skipped, "all passed, except these, which could not be tested: "+strings.Join(untested, ", ")
	}
	return line
}

// hasBrokenRule reports whether any conversation of a round has shown a mistake.
func (s *suite) hasBrokenRule(asked []rule, all round) bool {
	for r, result := range all.conversations(asked) {
		if s.showsMistake(r, result) || result.ending != nil && isBroken(*result.ending) {
			return true
		}
	}
	return slices.ContainsFunc(all.tried, isBrokenTrial)
}

func isBroken(r Result) bool { return r.Verdict == Broken }

// showsMistake reports whether the node has broken r in a way that this store may not.
func (s *suite) showsMistake(r rule, result Result) bool {
	return isBroken(result) && !s.isAdvice(r, result)
}

// isAdvice reports whether this store may break r as it has.
func (s *suite) isAdvice(r rule, broken Result) bool {
	return s.AnyRaft && r.isHabit != nil && r.isHabit(s, broken)
}

// progressInterval is how often the conversations are counted for the reader.
const progressInterval = 4 * time.Second

// reportProgress calls s.Progress at each interval, until stop is called.
func (s *suite) reportProgress() (stop func()) {
	ctx, cancel := context.WithCancel(s.ctx)
	var reporter sync.WaitGroup
	reporter.Go(func() {
		for s.Progress != nil && poll.Sleep(ctx, progressInterval) {
			s.Progress(int(s.done.Load()), int(s.begun.Load()))
		}
	})
	return func() {
		cancel()
		reporter.Wait()
	}
}
