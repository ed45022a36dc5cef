package cases

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/rig"
)

// loseReplies loses a few replies at a time. In the end it loses all of them, for so long that a
// client gives up.
func loseReplies(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	faults := r.SpreadFaults(4, workers*each, rig.Fault{Node: "link", Text: "the reply to a write is lost", Do: func() {
		r.DropReply(2) // net/http may retry once by itself; then it is our client's turn
	}})
	late := workers * each * 9 / 10
	r.LoadContended(workers, 2, each, rig.Keys(3), append(faults,
		rig.Fault{At: late, Node: "link", Text: "every reply to a client's writes is lost until it gives up", Do: func() { dropAllReplies(r) }},
		rig.Fault{At: late, Node: "server", Text: "replies to a client's writes are lost, and its session is forgotten", Do: func() { evictSessions(r) }})...)
}

// dropAllReplies loses every reply to one worker's writes until the worker gives up on a write.
func dropAllReplies(r *rig.Run) {
	p := r.TheServer().Proxy(r.SomeWorker().N)
	before := r.Rec.Counts().Unknown
	r.ExpectInTime("retried", before == 0, "the replies that were lost one at a time left %d operations unknown: a retry should have settled them", before)
	p.DropReply(1<<20, "PUT", "DELETE")
	defer p.DropReply(0)
	r.Await("a client gives up", func() bool { return r.Rec.Counts().Unknown > before })
}

// FewSessions is the number of sessions that the server remembers: enough for the workers.
const FewSessions = 8

// evictSessions loses the replies to one worker's writes and makes the server forget the worker's session
// before a retry gets through.
func evictSessions(r *rig.Run) {
	p := r.DropReply(1 << 20)
	defer p.DropReply(0)
	for range FewSessions {
		status, err := r.RawRequest(r.TheServer().Addr, "POST /sessions HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\n\r\n")
		if err != nil || status != 201 {
			r.Must(fmt.Errorf("open a session: status %d%s", status, rig.ErrSuffix(err)))
		}
	}
}

// dropAndKillKept loses the replies to a client's write until the server has been killed. The
// client retries, and a new process must know the answer.
func dropAndKillKept(r *rig.Run) {
	const workers = 4
	each := r.Scaled(30)
	r.LoadContended(workers, 2, each, rig.Keys(3), r.SpreadFaults(4, workers*each, rig.Fault{
		Node: "server", Text: "the replies to a client are lost; then kill -9, and restart", Do: func() { DropUntilKilled(r) },
	})...)
	checkRetried(r)
}

func DropUntilKilled(r *rig.Run) {
	link := r.DropReply(1 << 20)
	link.Freeze() // so that the client finds nobody before the restart
	r.RecordRestart(r.KillAndRestart)
	r.Must(link.Pass())
}

// checkRetried checks the writes that were under way when the server was killed. They were retried with
// the new process, which must know their sessions. A client that gave up before then proves
// nothing.
func checkRetried(r *rig.Run) {
	told := 0
	for _, op := range r.Rec.History().Ops {
		across := slices.ContainsFunc(r.Restarts, func(w rig.Span) bool { return op.Call < w.From && op.Return > w.To })
		switch {
		case !across || op.Kind == history.Get || op.Kind == history.Scan:
		case op.Outcome == history.OK:
			told++
		case strings.Contains(op.Error, "forgotten"):
			r.Expect("retried", false, "a write that was sent again after the restart got the answer: %s", op.Error)
		}
	}
	if told > 0 {
		r.Expect("retried", true, "%d writes were sent before the server was killed and retried after its restart, and their clients learnt the outcome", told)
	}
}
