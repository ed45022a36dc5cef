//go:build !nohttp

package cases

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// StartSample is the name of the sample that records how many seconds a start took.
const StartSample = "start"

// RollingRestart stops a busy server gently.
func RollingRestart(d Drain) Case {
	return Case{
		Name:     "rolling-restart",
		Asks:     "A busy server is asked to stop (SIGTERM) and is then restarted: does it answer every request it accepted?",
		Run:      d.restartUnderLoad,
		Checkers: workload.With(DrainCheckers(), check.Durable, workload.Linearizable, check.Versions),
	}
}

// DrainCheckers returns the checkers for a server that answers every request it has accepted.
func DrainCheckers() []check.Checker {
	return []check.Checker{workload.AnsweredWithoutFaults, check.Witness("drain"), check.Coverage(check.Need{OK: 100, Faults: []string{"SIGTERM"}}), restartGap, workload.Liveness(4)}
}

// restartGap judges how long nobody was served during a restart. Some stores take longer to start
// than ours; the history says how long.
func restartGap(h *history.History) check.Finding {
	longest := 0.0
	for _, e := range h.Events {
		if e.Kind == history.Sample && e.Text == StartSample {
			longest = max(longest, e.Value)
		}
	}
	return check.Gap("faults", 2*time.Second+time.Duration(longest*float64(time.Second)))(h)
}

// Drain says what is demanded of a server that is asked to stop.
type Drain struct {
	WriteStatuses []int             // the HTTP statuses that mean a write was done
	CheckExit     func(*rig.Server) // waits for its exit, and records under the checker drain whether that was right
}

// restartUnderLoad stops and restarts the server three times under load. Each time, the requests that are half
// sent when the signal arrives must be answered. Step 03 loses its data with every restart, but
// that is for another test to find. Step 04 must keep it.
func (d Drain) restartUnderLoad(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	var restarts []Span
	r.Load("faults", workers, workload.MixedOps(each, workload.Keys(4)), workload.SpreadFaults(r, 3, workers*each, rig.Fault{
		Node: "server", Text: "SIGTERM in the middle of requests, and restart", Do: func() {
			restarts = append(restarts, d.Restart(r.TheServer(), d.WriteStatuses...))
		},
	})...)
	workload.CheckRecovery(r, workers, append(workload.Keys(4), "half")...)
	CheckUnknownOutcomes(r, workers, restarts)
}

// CheckUnknownOutcomes checks the operations that were left unknown. An idle connection may be closed at
// the very moment when a request is on its way (RFC 9112, section 9.5), and nobody can tell that
// apart from a request that was accepted. So each client may have one unknown operation during each
// restart, and none at any other time.
func CheckUnknownOutcomes(r *rig.Run, workers int, restarts []Span) {
	var inside, outside []history.Op
	for _, op := range r.Rec.History().Ops {
		switch {
		case op.Outcome != history.Unknown:
		case slices.ContainsFunc(restarts, func(w Span) bool { return op.Call < w.to && op.Return > w.from }):
			inside = append(inside, op)
		default:
			outside = append(outside, op)
		}
	}
	tooMany := outside
	if len(inside) > workers*len(restarts) {
		// The unknown outcomes that are allowed come at once, so the surplus is those that took longest.
		slices.SortFunc(inside, func(a, b history.Op) int { return cmp.Compare(a.Return-a.Call, b.Return-b.Call) })
		tooMany = slices.Concat(outside, inside[workers*len(restarts):])
	}
	r.ExpectNoneUnanswered("drain", tooMany, "operations with an unknown outcome: %d during a restart, %d at other times", len(inside), len(outside))
}

// Restart sends a server the first halves of some requests, tells it to stop, sends the second halves, and starts
// it again. It expects each answer to have one of the statuses in want, and returns when the server was away.
func (d Drain) Restart(s *rig.Server, want ...int) Span {
	r := s.R
	puts := beginPuts(s, want)
	return timed(r, func() {
		r.Must(s.Process.Terminate())
		err := r.Until("the server refuses new connections", func() bool { return !curl.Accepts(s.Addr) })
		r.ExpectAwaited("drain", err, "the server was told to stop (SIGTERM) and accepts no new connections%s", describe.ErrorSuffix(err))
		for _, put := range puts {
			status, err := put.Finish()
			if slices.Contains(d.WriteStatuses, status) {
				status = http.StatusNoContent
			}
			put.call.End(curl.AnswerOf(status, put.ETag))
			r.ExpectResult("drain", err, err == nil && slices.Contains(want, status), "a request that was half sent at SIGTERM got the answer %d%s", status, describe.ErrorSuffix(err))
		}
		d.CheckExit(s)
		s.Kill()
		s.Start()
	})
}

// openPut is a put that has been half sent, and its place in the history.
type openPut struct {
	*curl.PartialPut
	call *history.Call
}

// beginPuts sends s the first halves of some puts. It leaves out those that get a status in want at once.
func beginPuts(s *rig.Server, want []int) (puts []openPut) {
	const requests = 5
	r, starting := s.R, time.Now()
	if r.Slack() > 0 { // a reader's store may listen before it is ready; ours may not
		starting = starting.Add(rig.OpTimeout)
	}
	for range requests {
		op := history.Op{Kind: history.Put, Key: "half", Value: strings.Repeat("d", 64<<10)}
		call := r.Rec.Client().Begin(op)
		h, refused, err := curl.HalfPut(r.Ctx, s.Addr, op.Value, r.Slack())
		for refused == http.StatusServiceUnavailable && len(puts) == 0 && time.Now().Before(starting) {
			r.Sleep(20 * time.Millisecond)
			h, refused, err = curl.HalfPut(r.Ctx, s.Addr, op.Value, r.Slack())
		}
		if slices.Contains(want, refused) { // a follower answered without reading the rest
			call.End(curl.AnswerOf(refused, ""))
			continue
		}
		if err != nil || refused != 0 {
			r.Must(fmt.Errorf("a put before the restart: refused with %d%s", refused, describe.ErrorSuffix(err)))
		}
		puts = append(puts, openPut{h, call})
	}
	return puts
}
