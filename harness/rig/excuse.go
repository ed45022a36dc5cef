package rig

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// A violation complains either of a wrong answer or of a missing one. A wrong answer is wrong on any
// machine. A missing answer proves nothing if those who had to give it were held up while it was due. So every
// such complaint carries its wait, and wait.explainedBy alone compares that with the measured hold-ups.

// minHoldUp is the shortest hold-up that can explain anything.
const minHoldUp = 250 * time.Millisecond

// wait is a time in which an answer was due and did not come.
type wait struct {
	from, to time.Duration

	// lostLeader means that a leader was deposed at some moment of the wait. A short hold-up is enough for that.
	lostLeader bool

	// hasPlayedPeers means that the judge may be playing other nodes, so even a single server can lose an election.
	hasPlayedPeers bool
}

// explainedBy returns for how long somebody was held up during w, or 0 if that was too short to be the cause.
//
// If the violation is planned, only the harness counts: a store that hangs may well make others wait.
func (w wait) explainedBy(h *history.History, planned bool) time.Duration {
	needed := max(minHoldUp, (w.to-w.from)/4) // a hiccup does not explain a long wait
	switch {
	case w.lostLeader:
		needed = minHoldUp
	case w.metElection(h):
		needed, w.from = minHoldUp, w.from-ClientTimeout
	case w.mayMeetElection(h): // a prompt 500 or 503 may come from a leader that was deposed unseen
		w.from = min(w.from, w.to-ClientTimeout)
	}

	held, programs := heldUp(h, w)
	if !planned {
		held = max(held, programs)
	}
	if held <= needed {
		return 0
	}
	return held
}

// mayMeetElection reports whether the store has other nodes, real or played, that could depose its leader.
func (w wait) mayMeetElection(h *history.History) bool {
	return w.hasPlayedPeers || h.Header.Column != feature.YourServer
}

// metElection reports whether w is the wait for one request, during which a node took over. The hold-up that
// has deposed the previous leader may be short, and may have ended just before w.
func (w wait) metElection(h *history.History) bool {
	return w.to-w.from < OpTimeout && slices.ContainsFunc(h.Events, func(e history.Event) bool {
		at := time.Duration(e.At)
		return e.Kind == history.Leads && w.from < at && at < w.to+ClientTimeout
	})
}

// excuse makes f inconclusive if it is a violation that has waits, and a hold-up explains each of them.
func excuse(h *history.History, f check.Finding, waits []wait, planned bool) check.Finding {
	if f.Verdict != check.Violation || len(waits) == 0 {
		return f
	}
	var longest time.Duration
	for _, w := range waits {
		held := w.explainedBy(h, planned)
		if held == 0 {
			return f
		}
		longest = max(longest, held)
	}
	f.Verdict, f.Cause = check.Inconclusive, cause.Busy
	f.Reason = fmt.Sprintf("this machine was too busy: the harness or one of its processes got no CPU time for %.1f s. That may explain this: %s", longest.Seconds(), f.Reason)
	return f
}

func isExcused(f check.Finding) bool { return f.Cause == cause.Busy }

// withoutExplainedWaits returns h without the missing answers that a hold-up explains.
func withoutExplainedWaits(h history.History, planned string) history.History {
	rest := h
	rest.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
		return e.Kind == history.Broken && e.Late && waitBefore(e).explainedBy(&h, e.Node == planned) > 0
	})
	rest.Ops = slices.Clone(h.Ops)
	for i, op := range h.Ops {
		if unanswered(op) && waitFor(op).explainedBy(&h, planned == cause.AnsweredChecker) > 0 {
			rest.Ops[i].Error = check.CutShort
		}
	}
	return rest
}

// waitsOf returns the waits that a checker's finding complains of, or nil if it complains of anything else.
func waitsOf(h *history.History, f check.Finding) (waits []wait) {
	if f.Verdict != check.Violation {
		return nil
	}
	if len(f.Waits) > 0 {
		return slicesx.Map(f.Waits, func(w [2]int64) wait { return wait{from: time.Duration(w[0]), to: time.Duration(w[1])} })
	}
	isAssertion := func(e history.Event) bool { return e.Kind == history.Broken && e.Node == f.Checker }
	if i := slices.IndexFunc(h.Events, isAssertion); i >= 0 {
		return waitsOfEvent(h.Events[i])
	}
	for _, op := range check.Cited(*h, f) {
		if !unanswered(op) {
			return nil
		}
		waits = append(waits, waitFor(op))
	}
	return waits
}

func waitsOfEvent(e history.Event) []wait {
	if !e.Late {
		return nil
	}
	return []wait{waitBefore(e)}
}

// ComplainsOfOutage reports whether f says only that the store has ended, has refused a request, or was late.
func ComplainsOfOutage(h *history.History, f check.Finding) bool {
	return slices.Contains([]string{cause.CrashChecker, cause.OverdueChecker, cause.AnsweredChecker}, f.Checker) || waitsOf(h, f) != nil
}

// waitBefore returns the wait that e tells of.
func waitBefore(e history.Event) wait {
	end := time.Duration(e.At) - seconds(e.Ago)
	return wait{from: end - seconds(e.Value), to: end, lostLeader: e.Code == cause.Deposed}
}

func waitFor(op history.Op) wait {
	return wait{from: time.Duration(op.Call), to: time.Duration(max(op.Call, op.Return))}
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// always is the whole run. A hold-up may have begun before the run's clock.
var always = wait{from: math.MinInt64, to: math.MaxInt64}

// heldUp returns for how much of w the harness did not run, and for how much the programs did not.
// The two may cover the same time.
func heldUp(h *history.History, w wait) (harness, programs time.Duration) {
	for _, e := range h.Events {
		if e.Kind != history.HeldUp {
			continue
		}
		held := waitBefore(e)
		during := max(0, min(held.to, w.to)-max(held.from, w.from))
		if e.Node == "" {
			harness += during
		} else {
			programs += during
		}
	}
	return harness, programs
}

// unanswered reports whether op ended without an answer. A refusal is an answer, unless it says “try
// again” and the client did so until its time was up.
func unanswered(op history.Op) bool {
	return op.Outcome == history.Unknown || op.Outcome == history.Fail && GaveUp(op)
}

// GaveUp reports whether op, which did not succeed, may have ended because its client's time was up.
func GaveUp(op history.Op) bool {
	return time.Duration(op.Return-op.Call) >= time.Second || namesTimeout(op.Error)
}

// namesTimeout reports whether the text of an error says that time ran out. Errors from a client's
// process arrive as text, so errors.Is would not do.
func namesTimeout(text string) bool {
	return strings.Contains(text, context.DeadlineExceeded.Error()) || strings.Contains(text, os.ErrDeadlineExceeded.Error())
}
