package heldwrites

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// call is a request that is sent during a fault, and so need not be answered.
type call struct {
	requests.Request
	isSent, hasEnded atomic.Bool
	giveUp           func()     // hangs up, and returns once the call has ended
	reply            curl.Reply // set once it has ended
}

var errGaveUp = errors.New("the client gave up")

// start sends c in the background, to the first of the nodes. After a 503 it goes on to the next.
func (t *test) start(c *call, nodes ...int) {
	addrs := slicesx.Map(nodes, func(n int) string { return t.Node(n).Addr })
	ctx, cancel := context.WithCancel(t.R.Ctx)
	var sending sync.WaitGroup
	c.giveUp = func() {
		cancel()
		sending.Wait()
	}
	sending.Go(func() {
		defer c.hasEnded.Store(true)
		for i, addr := range addrs {
			trace := &httptrace.ClientTrace{WroteRequest: func(w httptrace.WroteRequestInfo) {
				if w.Err == nil && i == len(addrs)-1 {
					c.isSent.Store(true)
				}
			}}
			c.reply = t.client.Send(httptrace.WithClientTrace(ctx, trace), c.HTTP(), addr)
			if !c.reply.HasStatus(http.StatusServiceUnavailable) {
				break
			}
		}
		if c.reply.Err == nil {
			c.isSent.Store(true)
		} else if ctx.Err() != nil {
			c.reply.Err = errGaveUp
		}
	})
}

// calls are the writes of a round, or some of its rivals.
type calls []*call

// open returns how many of them wait for their answer.
func (all calls) open() int {
	return slicesx.Count(all, func(c *call) bool { return !c.hasEnded.Load() })
}

func (all calls) haveEnded() bool { return all.open() == 0 }

func (all calls) areSent() bool {
	return !slices.ContainsFunc(all, func(c *call) bool { return !c.isSent.Load() && !c.hasEnded.Load() })
}

// askAgain is ask for the retry of a write of c. It adds the answer to the narrative of c.
func (t *test) askAgain(c *testCase, name string, q requests.Request) (a curl.Reply, ok bool) {
	if t.failed.Load() {
		return a, false
	}
	a = t.R.Curl(q.HTTP(), t.Node(t.Leader).Addr)
	if !a.IsDefinite() {
		t.insisting.Lock()
		defer t.insisting.Unlock()
		if t.failed.Load() {
			return a, false
		}
		a = t.Store.Ask(q.HTTP())
	}
	c.tell(name+" again", a)
	if !a.IsDefinite() {
		t.fail(complaintAbout(a), c.describe("a retry got no definite answer, although a quorum was running and connected again."))
	}
	return a, a.IsDefinite()
}

// ask sends q while a quorum is up and connected. The test fails unless the answer is definite.
func (t *test) ask(q curl.Request) (a curl.Reply, ok bool) {
	if t.failed.Load() {
		return a, false
	}
	a = t.Store.Ask(q)
	if !a.IsDefinite() {
		t.failRequest(q, a, "an answer, since a quorum is running and connected")
	}
	return a, a.IsDefinite()
}

// require is ask for a request that must succeed.
func (t *test) require(q curl.Request) (a curl.Reply, ok bool) {
	a, ok = t.ask(q)
	if ok && !a.OK() {
		t.failRequest(q, a, "a success")
	}
	return a, ok && a.OK()
}

func (t *test) failRequest(q curl.Request, a curl.Reply, expected string) {
	t.fail(complaintAbout(a), fmt.Sprintf("a request failed while no message was held.\nasked:      %s\nanswered:   %s\nexpected:   %s", q, a, expected))
}

func complaintAbout(a curl.Reply) history.Event {
	return rig.LateIfIndefinite(a, time.Now(), history.Event{Code: fixture.CauseOf(a)})
}

// list returns the items whose keys begin with prefix.
func (t *test) list(prefix string) (all []history.Item) {
	first := requests.Request{Verb: requests.List, Key: prefix}.HTTP()
	for q, after := first, ""; ; q.Path = first.Path + "&after=" + url.QueryEscape(after) {
		a, _ := t.require(q)
		t.exitIfFailed()
		items, more, ok := a.Page()
		if !ok || more && (len(items) == 0 || items[len(items)-1].Key <= after) {
			t.failRequest(q, a, "the next page of the list")
		}
		all = append(all, items...)
		if !more || t.failed.Load() {
			return all
		}
		after = items[len(items)-1].Key
	}
}

// sideBySide calls do for each item, as several clients. It ends the run if the test has failed.
func sideBySide[T any](t *test, items []T, do func(T)) {
	const clients = 16
	pairwise.SideBySide(clients, items, do)
	t.exitIfFailed()
}

// sessionPool holds the last write of each idle session. A session is reused only for a write of the same form, so that
// the test's ending, which retries each session's last write, meets every form.
type sessionPool struct {
	mu   sync.Mutex
	idle map[requests.Form][]requests.Request
}

func (p *sessionPool) putBack(last requests.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle[last.Form] = append(p.idle[last.Form], last)
}

func (p *sessionPool) take(form requests.Form) (last requests.Request, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle := p.idle[form]
	if len(idle) == 0 {
		return last, false
	}
	p.idle[form] = idle[1:]
	return idle[0], true
}

// inSession returns q with a session and a number, if its form has them.
func (t *test) inSession(q requests.Request) requests.Request {
	if !q.InSession {
		return q
	}
	last, ok := t.sessions.take(q.Form)
	if !ok {
		last.Session = t.openSession()
	}
	q.Session, q.Number = last.Session, last.Number+1
	return q
}

func (t *test) openSession() string {
	q := curl.Request{Method: http.MethodPost, Path: "/sessions"}
	var opened struct{ Session string }
	if a, ok := t.require(q); ok && json.Unmarshal([]byte(a.Text), &opened) != nil {
		t.failRequest(q, a, `201 Created, and {"session":"NAME"}`)
	}
	return opened.Session
}
