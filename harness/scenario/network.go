package scenario

import (
	"errors"
	"fmt"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/real"
)

// The scenarios of this file disturb the link between clients and a server.

// theServer returns the system of steps 03 and 04, or the leader of a cluster.
func (r *Run) theServer() *oneServer {
	if c, ok := r.sys.(*cluster); ok {
		return c.node(c.leader)
	}
	return r.sys.(*oneServer)
}

// someWorker draws one of the workers that are at work. It does not draw the
// same one twice, if there is another: misfortunes that all hit one client are
// as good as a single long one, which it need not bear.
func (r *Run) someWorker() *worker {
	r.mu.Lock()
	var others []*worker
	again := false
	for _, w := range r.bodies {
		switch {
		case !w.busy || w.proc == nil || w.proc.Ended():
		case w == r.drew:
			again = true
		default:
			others = append(others, w)
		}
	}
	if len(others) > 0 {
		r.drew, again = others[r.rng.IntN(len(others))], true
	}
	w := r.drew
	r.mu.Unlock()
	if !again {
		r.must(errors.New("no client is running"))
	}
	return w
}

// dropReply loses the next n replies to writes of some worker, and waits until
// that has happened. It returns the worker's link.
func (r *Run) dropReply(n int) *real.Proxy {
	p := r.theServer().proxy(r.someWorker().n)
	r.drop(p, n, "PUT", "DELETE")
	return p
}

// drop loses the next n replies on a link, and waits until that has happened to some.
func (r *Run) drop(p *real.Proxy, n int, methods ...string) {
	before := p.Counts().Dropped
	p.DropReply(n, methods...)
	r.must(r.within(patience, "replies are lost", func() bool { return p.Counts().Dropped >= before+min(n, 2) }))
}

func lostReply() Scenario {
	return Scenario{
		Name:     "lost-reply",
		Question: "The reply to a write gets lost and the client tries again: is the write applied once?",
		Cells: each([]string{"03", "04"}, Cell{
			World: Real, Expect: Pass, Run: loseReplies, Flags: []string{"-sessions", fmt.Sprint(fewSessions)},
			Checkers: with(atomically(), check.Witness("retried"), check.Once, living(4), check.Counter("counter"), check.Coverage(check.Need{Unknown: 1, Faults: []string{"the reply", "every reply"}})),
		}),
	}
}

// loseReplies loses single replies, and in the end all of them for so long that
// a client gives up.
func loseReplies(r *Run) {
	const workers = 4
	each := r.scaled(30)
	faults := r.spread(4, workers*each, Fault{Node: "link", Text: "the reply to a write is lost", Do: func() {
		r.dropReply(2) // net/http may send once more by itself; then it is our client's turn
	}})
	late := workers * each * 9 / 10
	r.contest(workers, 2, each, keys(3), append(faults,
		Fault{At: late, Node: "link", Text: "every reply to a client's writes is lost until it gives up", Do: r.silence},
		Fault{At: late, Node: "server", Text: "replies to a client's writes are lost, and its session is forgotten", Do: r.forget})...)
}

// silence loses every reply to the writes of one worker until it has given up
// on one.
func (r *Run) silence() {
	p := r.theServer().proxy(r.someWorker().n)
	before := r.rec.Counts().Unknown
	r.expect("retried", before == 0, "the replies that were lost one at a time left %d operations unknown: to ask again should have told", before)
	p.DropReply(1<<20, "PUT", "DELETE")
	defer p.DropReply(0)
	r.await("a client gives up", func() bool { return r.rec.Counts().Unknown > before })
}

// fewSessions is how many sessions the server remembers, enough for the workers.
const fewSessions = 8

// forget loses replies to the writes of one worker, and has the server forget
// its session before it can ask again.
func (r *Run) forget() {
	p := r.dropReply(1 << 20)
	defer p.DropReply(0)
	for range fewSessions {
		status, err := r.rawRequest(r.theServer().addr, "POST /sessions HTTP/1.1\r\nHost: h\r\nContent-Length: 0\r\n\r\n")
		if err != nil || status != 201 {
			r.must(fmt.Errorf("open a session: status %d%s", status, orNothing(err)))
		}
	}
}

// stopMidRequest stops a worker's process when half of a request has gone out.
// The buffers of the system may hold the other half, and would deliver it while
// the client stands still, so its link freezes with it. Pass ends that.
func (r *Run) stopMidRequest(w *worker) *real.Proxy {
	p := r.theServer().proxy(w.n)
	p.Trickle(real.ToServer, 400<<10) // so that a large put takes longer than what follows
	r.idle(300 * time.Millisecond)
	c := w.current()
	if c == nil {
		r.must(fmt.Errorf("client %d has no process", w.n))
	}
	p.Freeze(real.ToServer)
	r.must(c.Stop())
	r.expect("paused", true, "client %d stands still in the middle of a large put", w.n)
	return p
}
