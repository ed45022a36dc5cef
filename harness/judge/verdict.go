package judge

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
	"zeyrho/harness/util/slicesx"
)

// verdict is the outcome of a test.
type verdict struct {
	placedTest
	rig.Outcome
	runner     *stages.Runner // the runner that ran the test
	result     grade.Result
	finding    check.Finding // the finding that decides; zero if the test could not be run
	skipReason string        // if Skipped, the feature that the store lacks; if Unchecked, why this machine cannot see a sync
	obstacle   string        // what has left the run undecided, or ""; see obstacleOf
	setAside   []verdict     // the earlier runs, which an obstacle had left undecided

	needsPowerFailure bool // it is Unchecked because the power cannot be cut
}

// decideVerdict returns the verdict on one run of a test.
func decideVerdict(test placedTest, out rig.Outcome) verdict {
	v := verdict{placedTest: test, Outcome: out}
	findings := excuseFullDisk(out)
	f := decidingFinding(findings)
	if absent := eventsOf(out.History, stages.Absent); absent != nil && !slices.ContainsFunc(findings, isComplaint) {
		v.result, v.skipReason = grade.Skipped, absent[0].Text
		if absent[0].Node == string(syncprobe.Blind) {
			v.result, v.needsPowerFailure = grade.Unchecked, absent[0].Code == cause.NoPowerFailure
		}
		return v
	}

	if lacking := lackingEvidence(out.History); f.Verdict == check.Pass && lacking != "" {
		f = check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: "no guarantee was broken, but " + lacking}
	}
	f = blameTraceback(f, out.History)
	v.finding = explainOwnLoad(f, out.History)
	switch f.Verdict {
	case check.Pass:
		v.result = grade.Pass
	case check.Violation:
		v.result = grade.Fail
	default:
		v.result = grade.Inconclusive
	}
	return v
}

// isComplaint reports whether f is a violation, or would be one if this machine did not explain it.
func isComplaint(f check.Finding) bool {
	return f.Verdict == check.Violation || f.Cause == cause.Busy || f.Cause == cause.DiskFull
}

// excuseFullDisk returns the findings of a run. If this machine's disk was full, those that it explains give way to one that says so.
func excuseFullDisk(out rig.Outcome) []check.Finding {
	full := slices.IndexFunc(out.History.Events, func(e history.Event) bool { return e.Code == cause.DiskFull })
	if full < 0 || check.All(out.Findings).Verdict == check.Pass {
		return out.Findings
	}
	return append(wrongAnswers(out), check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: out.History.Events[full].Text, Cause: cause.DiskFull})
}

// wrongAnswers returns the violations of a run that a store would not show merely because it cannot run.
func wrongAnswers(out rig.Outcome) []check.Finding {
	endedNode := slices.ContainsFunc(out.History.Events, func(e history.Event) bool { return e.Code == cause.NodeEnded })
	return slices.DeleteFunc(slices.Clone(out.Findings), func(f check.Finding) bool {
		return f.Verdict != check.Violation || endedNode || rig.ComplainsOfOutage(&out.History, f)
	})
}

// blameTraceback returns f, unless setbacks have left the run open and the store printed a traceback during, or just
// before, a request that it never served. That is a violation, if the machine was not too busy.
func blameTraceback(f check.Finding, h history.History) check.Finding {
	gaveUp := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Code == cause.Setbacks })
	if f.Verdict != check.Inconclusive || !gaveUp || f.Cause == cause.DiskFull {
		return f
	}
	tb, found := nodeoutput.FirstTraceback(h)
	i := slices.IndexFunc(h.Ops, func(op history.Op) bool {
		isNear := op.Call-int64(time.Second) < tb.At && tb.At <= op.Return
		return isNear && rig.WaitedInVain(op) && op.Error != check.CutShort
	})
	if !found || i < 0 {
		return f
	}
	op := h.Ops[i]
	waited := time.Duration(op.Return - op.Call).Seconds()
	text := fmt.Sprintf("so many requests failed that the judge ended the test. Around the time of the error below, "+
		"a client sent a %s of %.60q. It gave up after %.1f s.", op.Kind, op.Key, waited)
	return rig.JudgeOverdue(&h, history.Event{At: op.Return, Value: waited, Text: text})
}

const ownLoadAdvice = "Look for a busy loop: one that polls without sleeping, or retries a failed call at once. " +
	"If your command compiles the store at each start, build it beforehand."

// explainOwnLoad returns f, unless it is inconclusive in a run that the store's own load has held up. Then it says
// so, because running the test again would not help.
func explainOwnLoad(f check.Finding, h history.History) check.Finding {
	load := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == cause.OwnLoad })
	if load < 0 || f.Verdict != check.Inconclusive {
		return f
	}
	reason := fmt.Sprintf("Your store is starving the judge of CPU time: it %s during this test. %s The test is inconclusive because %s",
		h.Events[load].Text, ownLoadAdvice, f.Reason)
	return check.Finding{Checker: cause.HarnessChecker, Verdict: check.Inconclusive, Reason: reason, Cause: cause.OwnLoad}
}

// lackingEvidence says why a run in which nothing went wrong has shown nothing, or returns "". It
// holds for every test. A script that needs more records the moment that did not come about.
func lackingEvidence(h history.History) string {
	isWrite := func(op history.Op) bool { return op.Kind != history.Get && op.Kind != history.Scan }
	isKept := func(op history.Op) bool { return isWrite(op) && op.Outcome == history.OK && op.Status == history.Done }
	if slices.ContainsFunc(h.Ops, isWrite) && !slices.ContainsFunc(h.Ops, isKept) {
		return "your store acknowledged no write, so it had nothing to lose"
	}

	if i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Code == pairwise.TooFew }); i >= 0 {
		if untested := eventsOf(h, cause.Untested); untested != nil {
			return h.Events[i].Text + "; " + untested[0].Text
		}
		return h.Events[i].Text
	}

	faults := eventsOf(h, history.Fault)
	if faults == nil || len(h.Ops) == 0 {
		return ""
	}
	last := faults[len(faults)-1].At
	answered := slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Outcome == history.OK && op.Return >= last })
	seen := slices.ContainsFunc(eventsOf(h, history.Seen), func(e history.Event) bool { return e.At >= last })
	if !answered && !seen {
		return "your store answered nothing after the last fault"
	}
	return ""
}

// eventsOf returns the events of one kind, or nil.
func eventsOf(h history.History, kind string) []history.Event {
	return slicesx.Filter(h.Events, func(e history.Event) bool { return e.Kind == kind })
}

// textsOf returns the texts of the events of some kinds, one kind after another, or nil.
func textsOf(h history.History, kinds ...string) (texts []string) {
	for _, kind := range kinds {
		texts = append(texts, slicesx.Map(eventsOf(h, kind), textOf)...)
	}
	return texts
}

func textOf(e history.Event) string { return e.Text }

// decidingFinding returns the finding to report. A broken rule comes first and then a crash, because they
// explain most others. A script that has failed says more than a rule, because it knows what it was staging.
func decidingFinding(all []check.Finding) check.Finding {
	if slices.ContainsFunc(all, failedScript) {
		all = slices.DeleteFunc(slices.Clone(all), brokeRule)
	}
	if i := slices.IndexFunc(all, brokeRule); i >= 0 {
		return all[i]
	}
	decides := check.All(all)
	for _, f := range all {
		explainsOthers := f.Checker == cause.CrashChecker || f.Checker == cause.HarnessChecker
		if explainsOthers && f.Verdict == decides.Verdict {
			return f
		}
	}
	return decides
}

func failedScript(f check.Finding) bool {
	return f.Checker == guide.ScriptChecker && f.Verdict == check.Violation
}

func brokeRule(f check.Finding) bool {
	return f.Checker == raftwatch.Checker && f.Verdict == check.Violation
}

// verdictList holds the verdicts that count. A planned failure does not.
type verdictList []verdict

func (all verdictList) has(r grade.Result) bool {
	return slices.ContainsFunc(all, func(v verdict) bool { return v.result == r })
}

// ofChallenge returns the verdicts on a challenge's own tests.
func (all verdictList) ofChallenge() verdictList {
	return slicesx.Filter(all, verdict.isChallenge)
}

// status returns the exit status for the worst verdict. A challenge is open until all its tests
// have been run.
func (all verdictList) status() int {
	switch {
	case all.has(grade.Fail):
		return cmdline.ExitViolation
	case all.has(grade.Inconclusive), all.ofChallenge().has(grade.Skipped), all.ofChallenge().has(grade.Unchecked):
		return cmdline.ExitInconclusive
	}
	return cmdline.ExitOK
}
