package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/judge/stages/heldwrites"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// wrapWidth is where the text below a verdict is wrapped.
const wrapWidth = 74

func wrap(text string) []string { return plain.Wrap(text, wrapWidth) }

// findingSentence presents a finding to somebody who knows HTTP statuses but not our terms. Any lines after
// the first are shown verbatim.
func findingSentence(f check.Finding, out rig.Outcome) string {
	text := f.Reason
	switch f.Checker {
	case cause.CrashChecker, guide.ScriptChecker:
		return text
	case cause.HarnessChecker:
		return rewordErrors(text, out.History)
	case cause.OverdueChecker:
		text = rewordErrors(text, out.History)
	case raftwatch.Checker:
		text += "."
	case cause.HelloChecker, cause.NumbersChecker, cause.TxnChecker, cause.TxnsChecker, fixture.Checker: // these quote a request and its answer
		return "\n" + rewordErrors(text, out.History)
	case cause.LivenessChecker:
		text = rewordErrors(text+describeLatency(out.History), out.History)
	case cause.AnsweredChecker:
		return rewordErrors(describe.Unpadded(text), out.History)
	default:
		if involvesConflict(f, out.History) {
			text += " (a conflict is the answer 412, or 404 to a conditional DELETE)"
		}
	}
	return raftwatch.Heading(f.Checker) + ": " + text
}

// involvesConflict reports whether an operation that shows f met a conflict, or may have been due one
// according to the model.
func involvesConflict(f check.Finding, h history.History) bool {
	return slices.ContainsFunc(check.Cited(h, f), func(op history.Op) bool {
		return op.Status == history.Conflict || f.Checker == cause.ModelChecker && op.If != nil
	})
}

// describeLatency says why clients got too little done after healing: how long an answer took, and the last error.
// It is formatted to end a sentence.
func describeLatency(h history.History) (text string) {
	var took []time.Duration
	var failed history.Op
	for _, op := range h.Ops {
		switch {
		case op.Phase != check.Liveness, op.Error == check.CutShort:
		case op.Outcome == history.OK:
			took = append(took, time.Duration(op.Return-op.Call))
		default:
			failed = op
		}
	}

	if len(took) > 0 {
		slices.Sort(took)
		text = fmt.Sprintf(". A typical answer took %v, and the slowest %v", took[len(took)/2].Round(time.Millisecond), slices.Max(took).Round(time.Millisecond))
	}
	if failed.Error != "" {
		text += ". The last error: " + describe.Excerpt(whyFailed(failed))
	}
	return text
}

// explainVerdict describes what a checker saw, the usual cause, the messages that led to it, and what to do
// next. A planned failure is left to the next stage to explain.
func (t *options) explainVerdict(test placedTest, f check.Finding, out rig.Outcome, file string) string {
	if test.failsByDesign {
		return indent(describe.WrapFirst(findingSentence(f, out), wrapWidth))
	}
	parts := t.describeViolation(test, f, out)
	switch {
	case f.Verdict != check.Violation:
	case test.Kind == stages.Script && brokeRule(f):
		parts = append(slices.Insert(parts, 0, narrativeLines(out.History)), lastMessages(f, out.History))
	case test.Kind == stages.Script:
		parts = slices.Insert(parts, 0, narrativeLines(out.History))
	case !failedInCommand(f, out.History):
		parts = append(parts, tallyMessages(f, out.History), lastMessages(f, out.History))
	}
	return indent(append(parts, t.nextSteps(test, f, out, file))...)
}

// failedInCommand reports whether f comes from the code that carries out a client's command: a traceback says so, or
// a lone client's transaction got a wrong answer. The nodes' messages would then only lead away from it.
func failedInCommand(f check.Finding, h history.History) bool {
	if f.Checker == cause.TxnsChecker && !rig.ComplainsOfOutage(&h, f) {
		return true
	}
	tb, found := nodeoutput.FirstTraceback(h)
	needsMessages := brokeRule(f) || f.Cause == cause.CrashPoint || slices.Contains(wrongDataCheckers, f.Checker)
	return found && tb.ServesClient && !needsMessages
}

const inTheEnding = "This happened in the final check. After its own requests and faults, every test restarts the running nodes from their disks and checks everything again."

// describeViolation returns the paragraphs about what a checker saw, and its usual cause. Some may be empty.
func (t *options) describeViolation(test placedTest, f check.Finding, out rig.Outcome) [][]string {
	said := findingSentence(f, out)
	parts := [][]string{describe.WrapFirst(said, wrapWidth), rafttrace.Refusals(out.History)}
	if brokeRule(f) {
		parts = append(parts, describeConsequence(out))
	}
	_, whySequel := test.SequelThatShows(f, out.History)
	parts = append(parts, wrap(heldwrites.CaseOf(f, out.History)), wrap(whySequel))
	if fixture.ReachedEnding(out.History) && test.Kind != stages.Script && f.Verdict == check.Violation { // a script's narrative says so
		parts = append(parts, wrap(inTheEnding))
	}
	if tb, found := nodeoutput.FirstTraceback(out.History); found && !strings.Contains(said, tb.Error) {
		parts = append(parts, tb.Quote())
	}
	parts = append(parts, slicesx.Map(textsOf(out.History, probeKinds...), wrap)...)
	if f.Verdict != check.Violation {
		return parts
	}
	parts = append(parts, quoteLosses(f, out.History))
	return append(parts, slicesx.Map(t.advise(test, f, out), wrap)...)
}

// probeKinds holds the kinds of event that say what the judge's own requests have shown, after a wait in vain.
var probeKinds = []string{cause.OneConnection, cause.Silent, cause.LateUnknown}

// describeConsequence describes what else went wrong in a run in which a rule was broken, if anything did.
func describeConsequence(out rig.Outcome) []string {
	f := decidingFinding(slices.DeleteFunc(slices.Clone(out.Findings), brokeRule))
	if f.Verdict != check.Violation {
		return nil
	}
	said := findingSentence(f, out)
	if !strings.HasPrefix(said, "\n") {
		said = guide.WithoutQuote(said)
	}
	return describe.WrapFirst("In the same run, "+said, wrapWidth)
}

// stallCheckers holds the checkers that object when a cluster makes no progress.
var stallCheckers = []string{cause.OverdueChecker, cause.LivenessChecker, cause.QuorumChecker, cause.CatchUpChecker}

// tallyMessages sums up what the nodes of a stalled cluster have sent, or returns nil.
func tallyMessages(f check.Finding, h history.History) []string {
	stalled := slices.Contains(stallCheckers, f.Checker) || f.Cause == cause.Unavailable
	if !stalled || !rulesChecked(h) {
		return nil
	}
	return rafttrace.Tally(h)
}

// lastMessages returns the messages before a violation, or nil if none were read.
func lastMessages(f check.Finding, h history.History) []string {
	if f.Cause == cause.CrashPoint { // the judge has played the other nodes
		h.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool { return lossRank(e) >= 0 })
		return raftrules.Transcript("The messages after the restart", h.Events)
	}
	heading := "The last relevant messages (request ⇒ reply)"
	if _, rule, broken := rafttrace.BreachIndexes(h.Events); broken {
		heading = h.Events[rule].To + "'s last relevant messages (request ⇒ reply)"
	}
	return raftrules.WithHeading(heading, rafttrace.Lines(h, rafttrace.Options{Until: rafttrace.EndOf(h, f.Ops)}))
}

// nextSteps explains how to repeat a run and where to look at it.
func (t *options) nextSteps(test placedTest, f check.Finding, out rig.Outcome, file string) []string {
	lines := []string{"Rerun:    " + t.commandFor(test.Name), "Files:    " + cmdline.Near(out.Dir), "History:  " + file}
	if drawn := fixture.Drawn(out.History); drawn != "" {
		lines = slices.Insert(lines, 1, "Drawn:    "+drawn+" (maybe unrelated)")
	}
	if f.Verdict == check.Violation {
		lines = append(lines, "Page:     "+historyPagePath(file)+"  (open it in a browser)")
	}
	if blamed := check.Cited(out.History, f); len(blamed) > 0 && f.Checker == cause.LinearizabilityChecker {
		key := describe.WordExcerpt(blamed[0].Key)
		lines = append(lines, fmt.Sprintf("Draw it:  %s judge -html %s -key %s %s",
			cmp.Or(t.host.Harness, cmdline.Harness()), describe.Word(cmdline.Output("key.html")), key, describe.Word(file)))
	}
	return lines
}

// historyPagePath returns where the page of a history belongs.
func historyPagePath(file string) string { return strings.TrimSuffix(file, ".jsonl") + ".html" }

// indent joins paragraphs below a verdict. Empty ones are left out.
func indent(paragraphs ...[]string) string {
	var text strings.Builder
	for _, lines := range paragraphs {
		if len(lines) > 0 {
			text.WriteString("\n        " + strings.Join(lines, "\n        ") + "\n")
		}
	}
	return text.String()
}

// commandFor returns the command that repeats a test or some tasks with this run's seed. "" means all tests.
func (t *options) commandFor(only string) string {
	typed, flags := t.typedCommand, t.testFlags()
	if settings := t.messageMap.String(); settings != "" {
		typed += " MAP=" + settings
	}
	if t.lastRules != (stageTask{}) {
		only = t.lastRules.String()
	}
	if only != "" {
		typed += " ONLY=" + only
		flags = append(flags, "-scenario", only)
	} else if t.level > 0 {
		flags = append(flags, "-level", fmt.Sprint(t.level))
	}
	if t.typedCommand != "" {
		return typed + t.seedVariable()
	}
	args := slices.Concat(flags, []string{"-seed", fmt.Sprint(t.seed), "--"}, t.command)
	return cmdline.Harness() + " try " + strings.Join(slicesx.Map(args, describe.Word), " ")
}

// testFlags returns the flags that say which tests there are, and where the store and its files are.
func (t *options) testFlags() (words []string) {
	if t.cluster {
		words = append(words, "-cluster")
	}
	if t.anyRaft {
		words = append(words, "-raft")
	}
	words = append(words, cmdline.Optional("-map", t.messageMap.String())...)
	if t.challenge != "" {
		words = append(words, "-challenge", t.challenge)
	} else if t.part != "" {
		words = append(words, "-part", t.part)
	} else if t.step > 0 {
		words = append(words, "-stage", fmt.Sprint(t.step))
	}
	return slices.Concat(words, cmdline.Optional("-beside", t.referencePath), cmdline.Optional("-dir", t.dataDir), cmdline.Optional("-in", t.workDir))
}
