//go:build !nohttp

package rig

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// This file sends requests that do not come from a worker.

// requester is the part of a Run that sends them.
type requester struct {
	// Requests records whatever is sent through Send; see History. It is nil unless Job.RecordsRequests is set.
	Requests *curl.Log

	client *curl.Client
	once   *curl.Log // records the requests of PutOnce and GetOnce
}

func newRequester(r *Run) requester {
	q := requester{client: curl.New(), once: curl.NewLog(r.Rec)}
	if r.job.RecordsRequests {
		q.Requests = curl.NewLog(r.asides)
	}
	return q
}

func (q requester) close() { q.client.Close() }

// Send sends q to addr, once, and waits up to limit for the whole answer.
func (r *Run) Send(limit time.Duration, q curl.Request, addr string) curl.Reply {
	return r.client.Recording(r.Requests).SendWithin(r.Ctx, limit, q, addr)
}

// Curl is Send, with a client's timeout.
func (r *Run) Curl(q curl.Request, addr string) curl.Reply {
	return r.Send(ClientTimeout+r.Slack(), q, addr)
}

// CurlLeader is Curl for the server, or for whichever node leads. It retries after a 503, which is
// safe: a store may need a moment after it has started, or for an election. A leader that is deposed
// answers 500, "it may have happened", so a cluster is also asked again if that can do no harm.
func (r *Run) CurlLeader(q curl.Request) curl.Reply {
	retried := []int{http.StatusServiceUnavailable}
	isRepeatable := q.Path == "/sessions" || strings.HasPrefix(q.Header, "Idempotency-Key")
	if _, isCluster := r.OnlyCluster(); isCluster && isRepeatable {
		retried = append(retried, http.StatusInternalServerError)
	}

	leader := r.TheServer()
	followers := slices.DeleteFunc(r.RunningServers(), func(s *Server) bool { return s == leader })
	servers := append([]*Server{leader}, followers...)
	settles := func(_ *Server, a curl.Reply) bool { return a.Err != nil || !slices.Contains(retried, a.StatusCode) }
	return r.AskInTurn(q, func() []*Server { return servers }, ClientTimeout, OpTimeout, settles)
}

// AskInTurn sends q to one of servers after another, round after round, until a reply settles it or limit has passed.
// It waits for each reply for patience, and the store's slack. It returns the last one.
func (r *Run) AskInTurn(q curl.Request, servers func() []*Server, patience, limit time.Duration, settles func(*Server, curl.Reply) bool) curl.Reply {
	a, began := curl.Reply{Err: errors.New("every node is down")}, time.Now()
	r.Within(limit, "", func() bool {
		return slices.ContainsFunc(servers(), func(s *Server) bool {
			a = r.Send(patience+r.Slack(), q, s.Addr)
			return settles(s, a)
		})
	})
	a.Waited = time.Since(began)
	return a
}

// PutOnce sends one write as part of the current phase, and reports whether it was acknowledged.
func (r *Run) PutOnce(patience time.Duration, addr, key, value string) bool {
	q := curl.Request{Method: http.MethodPut, Path: curl.KeyPath(key), Body: value}
	a := r.client.Recording(r.once).SendWithin(r.Ctx, patience, q, addr)
	return a.OK() && a.Version() > 0
}

// GetOnce sends one read as part of the current phase, and reports whether it was served.
func (r *Run) GetOnce(patience time.Duration, addr, key string) bool {
	q := curl.Request{Method: http.MethodGet, Path: curl.KeyPath(key)}
	a := r.client.Recording(r.once).SendWithin(r.Ctx, patience, q, addr)
	return a.OK() || a.Err == nil && a.StatusCode == http.StatusNotFound
}

// ExpectReply is like Expect, for a reply that came at the given time. If it settles nothing, the store was only late.
func (r *Run) ExpectReply(checker string, a curl.Reply, came time.Time, ok bool, format string, args ...any) {
	if isCutShort := a.Err != nil && r.isOutOfTime(); ok || !isCutShort {
		r.RecordObservation(LateIfIndefinite(a, came, history.Event{Node: checker}), ok, format, args...)
	}
}

// LateIfIndefinite returns e, marked with the wait for a if a settles nothing. That wait ended at the given time.
func LateIfIndefinite(a curl.Reply, ended time.Time, e history.Event) history.Event {
	if a.IsDefinite() {
		return e
	}
	return Overdue{Since: ended.Add(-a.Waited), Until: ended}.mark(e)
}
