package rig

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/curl"
)

// A violation complains either of a wrong answer or of a missing one. A wrong answer is wrong on any
// machine. A missing answer proves nothing if those who had to give it did not get a processor. No
// checker knows about that: every finding passes through excuseIfStarved.

// minHoldUp is the shortest hold-up that can explain anything: every bound is a second or more.
const minHoldUp = 250 * time.Millisecond

// wait is a time in which an answer was due and did not come.
type wait struct{ from, to time.Duration }

// excuseIfStarved makes f inconclusive if it complains only of missing answers, and somebody was held
// up while they were due. reported is the event behind f, if f does not come from a checker.
//
// A planned violation is excused only if the harness itself did not run: a store that hangs may well
// make others wait.
func excuseIfStarved(h *history.History, f check.Finding, reported *history.Event, planned bool) check.Finding {
	if f.Verdict != check.Violation {
		return f
	}
	waits, missing := missingAnswers(h, f, reported)
	if !missing {
		return f
	}

	var held time.Duration
	if reported == nil { // a checker's complaint may go back to any moment of the run
		run := wholeRun(h)
		harness, programs := heldUp(h, run)
		held = harness
		if programs > run.to/2 && !planned { // programs wait now and then on any machine
			held += programs
		}
	}
	for _, w := range waits {
		// A leader that is held up is deposed a moment later, so a short wait looks further back.
		harness, programs := heldUp(h, wait{min(w.from, w.to-ClientTimeout), w.to})
		if planned {
			programs = 0
		}
		if d := max(harness, programs); d > (w.to-w.from)/4 { // a hiccup does not explain a long wait
			held = max(held, d)
		}
	}

	if held > minHoldUp {
		f.Verdict = check.Inconclusive
		f.Reason = fmt.Sprintf("this machine was too busy to tell: the harness, or what it had started, did not run for %.1f s. Otherwise this would be a violation: %s", held.Seconds(), f.Reason)
	}
	return f
}

// timingCheckers lists the checkers that measure time or count answers and never look at what an answer says.
var timingCheckers = []string{cause.GapChecker, cause.LivenessChecker, "convergence", "reign", "shed", "paused"}

// missingAnswers reports whether f complains of nothing but missing answers. It returns the waits
// for them, as far as they are known.
func missingAnswers(h *history.History, f check.Finding, reported *history.Event) (waits []wait, only bool) {
	if reported != nil {
		return []wait{waitBefore(*reported)}, reported.Late
	}

	timed := slices.Contains(timingCheckers, f.Checker)
	for _, e := range h.Events {
		switch {
		case e.Kind == history.Phase && e.Text == check.Liveness && f.Checker == cause.LivenessChecker:
			waits = append(waits, wait{time.Duration(e.At), time.Duration(e.At) + OpTimeout})
		case e.Kind != history.Broken || e.Node != f.Checker:
		case e.Late || timed:
			waits = append(waits, waitBefore(e))
		default:
			return nil, false
		}
	}
	for _, op := range h.Ops {
		switch {
		case !slices.Contains(f.Ops, op.ID):
		case unanswered(op) || timed && op.Outcome == history.OK:
			waits = append(waits, wait{time.Duration(op.Call), time.Duration(max(op.Call, op.Return))})
		default:
			return nil, false
		}
	}
	return waits, timed || len(waits) > 0
}

// waitBefore returns the wait that e ended. It began e.Value seconds earlier, if e says so.
func waitBefore(e history.Event) wait {
	return wait{time.Duration(e.At) - seconds(e.Value), time.Duration(e.At)}
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func wholeRun(h *history.History) (run wait) {
	run.from = math.MinInt64 // a hold-up may have begun before the run's clock
	for _, e := range h.Events {
		run.to = max(run.to, time.Duration(e.At))
	}
	return run
}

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

// ShowsNoAnswer reports whether something that an assertion quotes is the lack of an answer. A
// prompt 503 is an answer: its sender was running. It counts only if it says that another node is missing.
func ShowsNoAnswer(quoted any) bool {
	if a, ok := quoted.(curl.Reply); ok && a.Err == nil {
		unavailable := a.StatusCode == http.StatusServiceUnavailable && (a.Waited >= minHoldUp || missesPeer(a))
		return unavailable || a.StatusCode == http.StatusGatewayTimeout
	}
	return namesTimeout(fmt.Sprint(quoted))
}

// missesPeer reports whether one of our nodes has refused because it has not heard from another.
func missesPeer(a curl.Reply) bool {
	var problem struct{ Code string }
	return json.Unmarshal([]byte(a.Text), &problem) == nil && (problem.Code == "no-leader" || problem.Code == "not-yet")
}

// namesTimeout reports whether the text of an error says that time ran out. Errors from a client's
// process arrive as text, so errors.Is would not do.
func namesTimeout(text string) bool {
	return slices.ContainsFunc([]string{context.DeadlineExceeded.Error(), os.ErrDeadlineExceeded.Error(), inVain},
		func(words string) bool { return strings.Contains(text, words) })
}
