package cases

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/rig"
)

// restartGap judges how long nobody was served during a restart. Some stores take longer to start
// than ours; the history says how long.
func restartGap(h *history.History) check.Finding {
	longest := 0.0
	for _, e := range h.Events {
		if e.Kind == history.Sample && e.Text == rig.StartSample {
			longest = max(longest, e.Value)
		}
	}
	return check.Gap("faults", 2*time.Second+time.Duration(longest*float64(time.Second)))(h)
}

// RestartUnderLoad stops and restarts the server three times under load. Each time, the requests that are half
// sent when the signal arrives must be answered. Step 03 loses its data with every restart, but
// that is another scenario's question. Step 04 must keep it.
func RestartUnderLoad(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	r.Load("faults", workers, rig.MixedOps(each, rig.Keys(4)), r.SpreadFaults(3, workers*each, rig.Fault{
		Node: "server", Text: "SIGTERM in the middle of requests, and restart", Do: func() {
			RestartGently(r, r.TheServer(), r.Sys.Restart, r.Adapter.WriteStatuses()...)
		},
	})...)
	r.CheckRecovery(workers, append(rig.Keys(4), "half")...)
	CheckUnknownOutcomes(r, workers)
}

// CheckUnknownOutcomes checks the operations that were left unknown. An idle connection may be closed at
// the very moment when a request is on its way (RFC 9112, section 9.5), and nobody can tell that
// apart from a request that was accepted. So each client may have one unknown operation during each
// restart, and none at any other time.
func CheckUnknownOutcomes(r *rig.Run, workers int) {
	inside, outside := 0, 0
	for _, op := range r.Rec.History().Ops {
		switch {
		case op.Outcome != history.Unknown:
		case slices.ContainsFunc(r.Restarts, func(w rig.Span) bool { return op.Call < w.To && op.Return > w.From }):
			inside++
		default:
			outside++
		}
	}
	ok := outside == 0 && inside <= workers*len(r.Restarts)
	r.ExpectInTime("drain", ok, "operations left unknown: %d during a restart, %d at other times", inside, outside)
}

// RestartGently sends a server the first halves of some requests, tells it to stop, and sends the
// second halves. It expects each answer to have one of the statuses in want.
func RestartGently(r *rig.Run, s *rig.Server, restart func(), want ...int) {
	const requests = 5
	var halves []*rig.PartialPut
	starting := time.Now()
	if r.Adapter.StartSlack() > 0 { // a reader's store may listen before it is ready; ours may not
		starting = starting.Add(rig.OpTimeout)
	}
	for range requests {
		op := history.Op{Kind: history.Put, Key: "half", Value: strings.Repeat("d", 64<<10)}
		call := r.Rec.Client().Begin(op)
		h, refused, err := r.HalfPut(s.Addr, op.Value)
		for refused == http.StatusServiceUnavailable && len(halves) == 0 && time.Now().Before(starting) {
			r.Sleep(20 * time.Millisecond)
			h, refused, err = r.HalfPut(s.Addr, op.Value)
		}
		if slices.Contains(want, refused) { // a follower answered without reading the rest
			call.End(rig.AnswerOf(refused, ""))
			continue
		}
		if err != nil || refused != 0 {
			r.Must(fmt.Errorf("a put before the restart: refused with %d%s", refused, rig.ErrSuffix(err)))
		}
		h.Call = call
		halves = append(halves, h)
	}
	r.RecordRestart(func() {
		r.Must(s.Process.Terminate())
		err := r.Until("the server refuses newcomers", func() bool { return !rig.Accepts(s.Addr) })
		r.ExpectInTime("drain", err == nil, "the server was told to stop (SIGTERM) and accepts no new connections%s", rig.ErrSuffix(err))
		for _, h := range halves {
			status, err := h.Finish()
			if slices.Contains(r.Adapter.WriteStatuses(), status) {
				status = http.StatusNoContent
			}
			h.Call.End(rig.AnswerOf(status, h.Etag))
			r.Expect("drain", err == nil && slices.Contains(want, status), "a request that was half sent at SIGTERM got the answer %d%s", status, rig.ErrSuffix(err))
		}
		r.Adapter.CheckCleanExit(s)
		s.Kill()
		restart()
	})
}
