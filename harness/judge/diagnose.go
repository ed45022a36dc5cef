package judge

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/edgecase"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/nodeoutput"
)

// This file chooses among the hints of hints.go by what the history of a run shows.

// hintForCrash returns the cause that a store's last words or its files point to, or "".
func hintForCrash(f check.Finding, h history.History) string {
	again := f.Cause == cause.NotRestarted
	_, lastWords, _ := strings.Cut(f.Reason, "\n")
	switch {
	case hangHints[f.Cause] != "":
		return hangHints[f.Cause]
	case nodeoutput.BrokenConnection.MatchesEndOf(lastWords):
		return hintBrokenConnection
	case nodeoutput.Race.MatchesEndOf(lastWords):
		return hintRace
	case again && nodeoutput.FileInTheWay.MatchesEndOf(lastWords):
		return hintAlreadyExists
	case again && hintByLoss(f, h) != "":
		return hintByLoss(f, h)
	case again && wroteToFullDisk(h) && nodeoutput.Unparsable.MatchesEndOf(lastWords):
		return hintTornWrite
	case again && wroteToFullDisk(h):
		return guide.Unproven(hintTornWrite)
	case again && nodeoutput.Unparsable.MatchesEndOf(lastWords):
		return hintUnparsableFile
	}
	return guide.Unproven(hintByLoss(f, h))
}

// hintForServer returns the cause that the run of one server points to, whichever test was run, or "".
func hintForServer(f check.Finding, h history.History) string {
	switch {
	case restartsOf(h) == nil && forgotSession(f, h):
		return hintForgottenSession
	case restartsOf(h) == nil: // all other hints speak of one
		return ""
	case f.Checker == cause.DurabilityChecker && wroteToFullDisk(h):
		return guide.Unproven(hintTornWrite)
	case forgotSession(f, h):
		return hintForgottenSession + " " + hintReplaySessions
	case f.Checker == cause.DurabilityChecker:
		return hintForDurability(f, h)
	case f.Checker == cause.VersionsChecker && spansRestart(f, h):
		return guide.Unproven(hintVersionsGoOn + " " + hintReplayOrder)
	}
	return ""
}

// hintForReplay returns the hint for answers of one server that contradict each other across a restart, or "".
func hintForReplay(f check.Finding, h history.History) string {
	switch {
	case f.Checker != cause.LinearizabilityChecker:
	case spansRestart(f, h):
		return "Your store was restarted between these requests. " + guide.Unproven(hintReplayOrder)
	case readOtherVersion(h): // f may blame a single request
		return hintVersionChanged
	}
	return ""
}

// restartsOf returns the instants at which the restarts of a single server began. A cluster has none.
func restartsOf(h history.History) (began []int64) {
	for _, e := range eventsOf(h, history.Sample) {
		if e.Text == cases.StartSample && h.Header.Column != feature.YourNodes {
			began = append(began, e.At-int64(e.Value*float64(time.Second)))
		}
	}
	if len(began) < 2 {
		return nil
	}
	return began[1:]
}

// spansRestart reports whether a single server was restarted between the operations that show f.
func spansRestart(f check.Finding, h history.History) bool {
	end := rafttrace.EndOf(h, f.Ops)
	return slices.ContainsFunc(restartsOf(h), func(restart int64) bool {
		return restart < end && slices.ContainsFunc(check.Cited(h, f), func(op history.Op) bool { return op.Call < restart })
	})
}

// liesBetweenRestarts reports whether a server that was restarted has contradicted itself within one of its lives.
func liesBetweenRestarts(f check.Finding, h history.History) bool {
	return len(f.Ops) > 1 && restartsOf(h) != nil && !spansRestart(f, h)
}

// hintForEnding returns the cause of a failure that only the last restart has brought out, or "".
func hintForEnding(f check.Finding, h history.History) string {
	isCluster := h.Header.Column == feature.YourNodes
	wrong := slices.Contains(wrongDataCheckers, f.Checker) || f.Cause == cause.RetryDiffers
	switch {
	case isCluster && forgotSession(f, h):
		return hintForgottenSession + " " + hintLoadEverything
	case f.Cause == cause.RetryDiffers && eventsOf(h, cause.SnapshotAtStart) != nil && isCluster:
		return hintKeepAnswers + " In this run, " + describeSnapshots(h, h)
	case isCluster && wrong:
		return guide.Unproven(withSizeHint(hintLoadEverything, f, h))
	case isCluster:
		return ""
	case f.Cause == cause.RetryDiffers:
		return hintKeepAnswers
	}
	return cmp.Or(hintForServer(f, h), hintForReplay(f, h))
}

// hintForCluster returns the cause of a wrong answer from a cluster, or "". An answer that was late, or
// did not come, has too many causes.
func (t *options) hintForCluster(own guide.Hints, f check.Finding, out rig.Outcome) string {
	h := out.History
	if !slices.Contains(wrongDataCheckers, f.Checker) {
		return ""
	}
	checked := rulesChecked(h)
	lost := hasViolation(out, cause.DurabilityChecker) || hasViolation(out, cause.VersionsChecker) // a version that is used twice is a lost write, too
	readAlone := slices.ContainsFunc(check.Cited(h, f), func(op history.Op) bool { return op.Phase == cause.PhaseAlone })
	blamesRead := slices.ContainsFunc(check.Cited(h, f), func(op history.Op) bool { return op.Kind == history.Get })
	staleRead := f.Checker == cause.LinearizabilityChecker && blamesRead
	suspectElection := t.mayElect() && lost && !checked
	ownAllowsElection := own.WrongData == hintQuorum || own.EndsInElection

	// The first row that applies gives the hint.
	for _, row := range []struct {
		applies bool
		hint    string
	}{
		{readAlone, hintReadBeforeReplay},
		{own.WrongData != "" && ownAllowsElection && suspectElection, guide.Unproven(own.WrongData + " " + hintStaleCandidate)},
		{own.WrongData != "", guide.Unproven(own.WrongData)},
		{!hadFault(h), checkerHints[f.Checker]},
		{own.Rule != "" && checked, hintNoRuleBroken},
		{own.Rule != "", hintMessagesUnread + " " + own.Rule},
		{suspectElection, guide.Unproven(hintQuorum + " " + hintStaleCandidate)},
		{lost, guide.Unproven(hintQuorum)},
		{staleRead, guide.Unproven(own.StaleRead)},
	} {
		if row.applies {
			return row.hint
		}
	}
	return ""
}

// rulesChecked reports whether the nodes' messages were checked against figure 2 throughout the run.
func rulesChecked(h history.History) bool {
	message := func(e history.Event) bool { return e.Kind == history.Message }
	gaveUp := func(e history.Event) bool { return e.Kind == history.Note && e.Node == raftwatch.Checker }
	return slices.ContainsFunc(h.Events, message) && !slices.ContainsFunc(h.Events, gaveUp)
}

// wrongDataCheckers holds the checkers that object to what an answer says, and not to when it came.
var wrongDataCheckers = []string{cause.DurabilityChecker, cause.LinearizabilityChecker, cause.VersionsChecker, cause.CounterChecker, cause.SessionsChecker, cause.RetriedChecker, cause.NumbersChecker, cause.BankChecker}

// forgotSession reports whether the store, after a fault, denied a session that it had opened.
func forgotSession(f check.Finding, h history.History) bool {
	denied := func(op history.Op) bool { return cause.SaysForgotten(op.Error) }
	return hadFault(h) && (f.Cause == cause.SessionForgotten || slices.ContainsFunc(h.Ops, denied))
}

// hintForDurability looks at the operations of a violation of durability: the read that went wrong and,
// if there is one, the write that it should have seen.
func hintForDurability(f check.Finding, h history.History) string {
	for _, op := range check.Cited(h, f) {
		switch {
		case op.Kind == history.Delete && readOtherVersion(h): // a replay that lacks a delete renumbers the later writes, too
			return guide.Unproven(hintLostDelete + " " + hintReplayOrder)
		case op.Kind == history.Delete:
			return guide.Unproven(hintLostDelete)
		case readUnwrittenValue(op, h):
			return hintMangledValue
		}
	}
	usual := guide.Unproven(withSizeHint(hintUnwritten, f, h))
	if readOtherVersion(h) {
		return guide.Before(hintVersionChanged, usual)
	}
	return usual
}

// withSizeHint adds to the usual hint for a lost write, if that write was large or came after a large one.
func withSizeHint(usual string, f check.Finding, h history.History) string {
	i := slices.IndexFunc(h.Ops, func(op history.Op) bool { return op.Kind == history.Put && slices.Contains(f.Ops, op.ID) })
	if f.Checker != cause.DurabilityChecker || i < 0 {
		return usual
	}
	lost := h.Ops[i]
	switch {
	case isLargeWrite(lost):
		return guide.Before("The value is large. "+hintLongRecord, usual)
	case slices.ContainsFunc(h.Ops, func(op history.Op) bool { return isLargeWrite(op) && op.Return < lost.Call }):
		return usual + " A large value was written earlier. " + hintLongRecord
	}
	return usual
}

func isLargeWrite(op history.Op) bool {
	return op.Kind == history.Put && op.Status == history.Done && len(op.Value) >= edgecase.UsualBuffer
}

// readOtherVersion reports whether a read gave a value another version than its only put had got before a restart.
func readOtherVersion(h history.History) bool {
	puts := map[history.Item][]history.Op{}
	for _, op := range h.Ops {
		if op.Kind == history.Put {
			item := history.Item{Key: op.Key, Value: op.Value}
			puts[item] = append(puts[item], op)
		}
	}
	isDone := func(op history.Op) bool { return op.Outcome == history.OK && op.Status == history.Done }
	return slices.ContainsFunc(h.Ops, func(read history.Op) bool {
		put := puts[history.Item{Key: read.Key, Value: read.Value}]
		differs := read.Kind == history.Get && isDone(read) && len(put) == 1 && isDone(put[0]) && put[0].Version != read.Version
		return differs && spansRestart(check.Finding{Ops: []int{put[0].ID, read.ID}}, h)
	})
}

// readUnwrittenValue reports whether read returned a value that nobody has put.
func readUnwrittenValue(read history.Op, h history.History) bool {
	put := map[string]bool{}
	for _, op := range h.Ops {
		if op.Kind == history.Put {
			put[op.Value] = true
		}
		for _, w := range op.Writes {
			put[w.Value] = put[w.Value] || !w.Deleted
		}
	}
	if read.Kind == history.Get && read.Status == history.Done {
		return !put[read.Value]
	}
	return slices.ContainsFunc(read.Items, func(it history.Item) bool { return !put[it.Value] })
}

// hadFault reports whether any fault was injected.
func hadFault(h history.History) bool { return eventsOf(h, history.Fault) != nil }

// endedBeforeFaults reports whether the operations that show f had ended before the run's first fault.
func endedBeforeFaults(f check.Finding, h history.History) bool {
	faults, end := eventsOf(h, history.Fault), rafttrace.EndOf(h, f.Ops)
	if faults == nil || end == 0 {
		return false
	}
	// An operation that was under way then may be what makes f inexplicable, so it must have ended too.
	meetsFault := func(op history.Op) bool { return op.Call <= end && max(op.Call, op.Return) >= faults[0].At }
	return end < faults[0].At && !slices.ContainsFunc(h.Ops, meetsFault)
}

// wroteToFullDisk reports whether the store was given writes while its disk filled up.
func wroteToFullDisk(h history.History) bool {
	full := slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Fault && e.Node == cause.Disk })
	return full && slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Phase == cause.PhaseFaults })
}

func hasViolation(out rig.Outcome, checker string) bool {
	return slices.ContainsFunc(out.Findings, func(f check.Finding) bool { return f.Checker == checker && f.Verdict == check.Violation })
}
