package cases

import (
	"errors"
	"slices"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
)

// loseReplies loses a few replies at a time. In the end it loses all of them, for so long that a
// client gives up.
func loseReplies(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	faults := workload.SpreadFaults(r, 4, workers*each, rig.Fault{Node: "link", Text: "the reply to a write is lost", Do: func() {
		dropReplies(r, 2) // net/http may retry once by itself; then it is our client's turn
	}})
	late := workers * each * 9 / 10
	workload.LoadContended(r, workers, 2, each, workload.Keys(3), append(faults,
		rig.Fault{At: late, Node: "link", Text: "every reply to a client's writes is lost until it gives up", Do: func() { dropAllReplies(r) }},
		rig.Fault{At: late, Node: "server", Text: "replies to a client's writes are lost, while new sessions may crowd out its own", Do: func() { evictSessions(r) }})...)
}

// dropAllReplies loses every reply to one worker's writes until the worker gives up on a write.
func dropAllReplies(r *rig.Run) {
	p, now := r.TheServer().Proxy(r.SomeWorker().N), r.Rec.Now()
	isUnderWay := func(op history.Op) bool {
		return op.Call < now && op.Outcome == history.Unknown && op.Return <= op.Call
	}
	r.Await("the retries so far end", func() bool { return !slices.ContainsFunc(r.Rec.History().Ops, isUnderWay) })
	unknown := slices.DeleteFunc(r.Rec.History().Ops, func(op history.Op) bool { return !endedUnknown(op) })
	before := r.Rec.Counts().Unknown
	const text = "the replies that were lost one at a time left %d operations with an unknown outcome: a retry should have resolved them"
	if slices.ContainsFunc(unknown, endedUnknownEarly) {
		r.Expect(cause.RetriedChecker, false, text, len(unknown))
	} else {
		r.ExpectNoneUnanswered(cause.RetriedChecker, unknown, text, len(unknown))
	}
	p.DropReply(1<<20, "PUT", "DELETE")
	defer p.DropReply(0)
	r.Await("a client gives up", func() bool { return r.Rec.Counts().Unknown > before })
}

// endedUnknown reports whether op has ended without an outcome. One that is under way has none either.
func endedUnknown(op history.Op) bool {
	return op.Outcome == history.Unknown && op.Return > op.Call && op.Error != check.CutShort
}

// endedUnknownEarly reports whether op ended without an outcome although its client had time left. A busy
// machine does not explain that.
func endedUnknownEarly(op history.Op) bool { return endedUnknown(op) && !rig.GaveUp(op) }

// FewSessions is the number of sessions that the server remembers: enough for the workers.
const FewSessions = 8

// evictSessions loses the replies to one worker's writes and makes the server forget the worker's session
// before a retry gets through.
func evictSessions(r *rig.Run) {
	p := dropReplies(r, 1<<20)
	defer p.DropReply(0)
	openSessions(r, FewSessions)
}

// loseRepliesAndKill loses the replies to a client's write until the server has been killed. The
// client retries, and a new process must know the answer.
func loseRepliesAndKill(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	var restarts []Span
	workload.LoadContended(r, workers, 2, each, workload.Keys(3), workload.SpreadFaults(r, 4, workers*each, rig.Fault{
		Node: "server", Text: "the replies to a client are lost; then kill -9, and restart", Do: func() { restarts = append(restarts, DropUntilKilled(r)) },
	})...)
	checkRetried(r, restarts)
}

// DropUntilKilled loses the replies to one client, and then kills and restarts the server. It returns when the server was away.
func DropUntilKilled(r *rig.Run) Span {
	link := dropReplies(r, 1<<20)
	link.Freeze() // so that the client finds nobody before the restart
	away := timed(r, r.KillAndRestart)
	r.Must(link.Pass())
	return away
}

// checkRetried checks the writes that were under way when the server was killed. They were retried with
// the new process, which must know their sessions. A client that gave up before then proves
// nothing.
func checkRetried(r *rig.Run, restarts []Span) {
	told := 0
	for _, op := range r.Rec.History().Ops {
		across := slices.ContainsFunc(restarts, func(w Span) bool { return op.Call < w.from && op.Return > w.to })
		switch {
		case !across || op.Kind == history.Get || op.Kind == history.Scan:
		case op.Outcome == history.OK:
			told++
		case cause.SaysForgotten(op.Error):
			r.ExpectResult(cause.RetriedChecker, errors.New(op.Error), false, "a write that was sent again after the restart got the answer: %s", op.Error)
		}
	}
	if told > 0 {
		r.Expect(cause.RetriedChecker, true, "%d writes were sent before the server was killed and retried after its restart, and their clients learnt the outcome", told)
	}
}

// dropReplies loses the next n replies to some worker's writes; see drop. It returns the worker's link.
func dropReplies(r *rig.Run, n int) *real.Proxy {
	p := r.TheServer().Proxy(r.SomeWorker().N)
	drop(r, p, n, "PUT", "DELETE")
	return p
}

// drop loses the next n replies on a link. It returns once two have been lost.
func drop(r *rig.Run, p *real.Proxy, n int, methods ...string) {
	before := p.Counts().Dropped
	p.DropReply(n, methods...)
	r.Must(r.Within(rig.OpTimeout, "replies are lost", func() bool { return p.Counts().Dropped >= before+2 }))
}
