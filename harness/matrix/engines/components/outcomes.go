package components

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"time"

	"zeyrho/harness/util/poll"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/session"
)

// tryFate is what happens to one try of a write.
type tryFate struct {
	text    string
	status  int    // 0 if no answer comes
	code    string // the code of the problem; "" if the answer is not from our server
	doubt   bool   // the try may have been applied
	again   bool   // another try may have better luck
	settles string // the outcome, if this answer is final whatever came before
}

const (
	refusedConnection = "finds nobody listening"
	metSilence        = "meets silence"
	sessionForgotten  = "session-forgotten"
)

var fates = []tryFate{
	{text: refusedConnection, again: true},
	{text: "loses its connection", doubt: true, again: true},
	{text: metSilence, doubt: true, again: true},
	{status: 204, settles: "done, version 7"},
	{status: 412, code: "conflict", settles: "conflict, version 7"},
	{status: 422, code: "number-reused", settles: failed},
	{status: 400, code: "invalid"},
	{status: 413, code: "too-large"},
	{status: 500, code: "failed"},
	{status: 500, code: "unknown", doubt: true},
	{status: 409, code: "request-superseded", doubt: true},
	{status: 410, code: sessionForgotten, doubt: true},
	{status: 410, code: sessionForgotten, doubt: true},
	{status: 408, code: "slow-request", again: true},
	{status: 503, code: "overloaded", again: true},
	{status: 503, code: "overloaded", again: true},
	{status: 503, code: "draining", again: true},
	{status: 503, code: "in-progress", doubt: true, again: true},
	{status: 502, doubt: true, again: true},
	{status: 404, doubt: true},
}

func (f tryFate) String() string {
	if f.status == 0 {
		return f.text
	}
	return strings.TrimSpace(fmt.Sprintf("is answered with %d %s", f.status, f.code))
}

// unreliable plays the network and the server for a client, which calls RoundTrip in the round's own
// goroutine.
type unreliable struct {
	*round
	config   client.Config
	sessions int
	used     session.Identity // the highest identity that a write has had
	attempt                   // the call that is under way
}

// attempt is what the client knows about a call after its tries so far.
type attempt struct {
	reads bool
	id    session.Identity // zero if it needs a new one
	tries int
	last  tryFate
	ended time.Time // when the last try ended
	maybe bool
}

func retries(r *round) {
	const ms = time.Millisecond
	u := &unreliable{round: r}
	u.config = client.Config{
		Attempts: pick(r, 1, 2, 4, 8), TryTimeout: 100 * ms, Timeout: pick(r, 250*ms, time.Minute, time.Minute),
		Backoff: 10 * ms, MaxBackoff: pick(r, 10*ms, 40*ms),
		Wrap: func(http.RoundTripper) http.RoundTripper { return u },
	}
	r.tell("a client with %d tries of %v each, and %v for all", u.config.Attempts, u.config.TryTimeout, u.config.Timeout)
	c, err := client.New(nowhere, u.config)
	r.must("making a client", err)
	for range 25 {
		u.attempt = attempt{reads: r.oneIn(5)}
		began := time.Now()
		what, got := u.call(c)
		took := time.Since(began)
		r.need(took <= u.config.Timeout, "%s takes %v, but the client's Timeout is %v", what, took, u.config.Timeout)
		r.need(!u.last.again || u.tries == u.config.Attempts || took == u.config.Timeout, "%s is given up after %d tries and %v, although the last try %v", what, u.tries, took, u.last)
		r.same(fmt.Sprintf("%s whose last try %v", what, u.last), got, u.outcome())
	}
}

// call has the client read or write, and returns the outcome.
func (u *unreliable) call(c *client.Client) (what, got string) {
	if u.reads {
		u.tell("a get begins")
		it, err := c.Get(context.Background(), "a")
		return "a get", outcome(kv.Result{Status: kv.Done, Version: it.Version}, err)
	}
	u.tell("a put begins")
	return "a put", outcome(c.Do(context.Background(), kv.Put("a", nil)))
}

func (a attempt) outcome() string {
	switch {
	case a.last.settles != "":
		return a.last.settles
	case a.maybe:
		return unknown
	case a.last.status == 400 || a.last.status == 413:
		return invalid
	}
	return failed
}

// RoundTrip checks a try, and draws its fate.
func (u *unreliable) RoundTrip(q *http.Request) (*http.Response, error) {
	u.checkPause()
	opens, f := q.URL.Path == "/sessions", pick(u.round, fates...)
	if opens && !u.oneIn(3) {
		u.sessions++
		u.tell("session s%d is opened", u.sessions)
		return answer(tryFate{status: 201}, fmt.Sprintf(`{"session": "s%d"}`, u.sessions)), nil
	}
	if u.reads && u.oneIn(3) {
		f = tryFate{status: 200, settles: "done, version 7"}
	} else if opens || u.reads {
		f.doubt, f.settles = false, "" // no command is on its way
	}
	sends := pick(u.round, 1, 1, 1, 1, 2)
	if f.text == refusedConnection {
		sends = pick(u.round, 0, 0, 0, 1)
	}
	u.tries++
	u.tell("try %d, %s %s, is sent %d times and %v", u.tries, q.URL.Path, q.Header.Get("Idempotency-Key"), sends, f)
	u.last = f
	if !opens && !u.reads {
		u.checkIdentity(q.Header.Get("Idempotency-Key"))
		u.learn(sends)
	}
	defer func() { u.ended = time.Now() }()
	return u.deliver(q.Context(), f, sends)
}

// checkPause checks that the client may try again, and that it has waited neither too little nor too long.
func (u *unreliable) checkPause() {
	if u.tries == 0 {
		return
	}
	u.need(u.last.again && u.tries < u.config.Attempts, "the client tries again after try %d of %d, which %v", u.tries, u.config.Attempts, u.last)
	least, most := time.Duration(1), min(u.config.Backoff<<(u.tries-1), u.config.MaxBackoff)
	switch {
	case u.last.code == sessionForgotten:
		least = 0
	case u.last.code == "overloaded":
		least, most = time.Second, time.Second
	case u.last.code == "draining":
		least, most = 2*time.Second, 2*time.Second // a server may ask for no more than that
	}
	pause := time.Since(u.ended)
	u.need(least <= pause && pause <= most, "the client waits %v after try %d, which %v, but should wait between %v and %v", pause, u.tries, u.last, least, most)
}

func (u *unreliable) checkIdentity(key string) {
	id, err := session.ParseIdentity(key)
	u.need(err == nil, "a write is sent with the Idempotency-Key %q: %v", key, err)
	if u.id != (session.Identity{}) {
		u.need(id == u.id, "a write was sent as %v and is now sent as %v, so it may be applied twice", u.id, id)
		return
	}
	u.need(id.Session == session.ID(fmt.Sprint("s", u.sessions)), "a write is sent as %v, but the client's session is s%d", id, u.sessions)
	u.need(id.Session != u.used.Session || id.Number > u.used.Number, "a new write is sent as %v, but %v has been used", id, u.used)
	u.id, u.used = id, id
}

// learn notes what the last try of a write leaves open. An answer covers only the last send.
func (u *unreliable) learn(sends int) {
	u.maybe = u.maybe || sends > 1 || sends > 0 && u.last.status == 0
	if u.last.code == sessionForgotten && !u.maybe {
		u.id, u.last.again = session.Identity{}, true
		return
	}
	u.maybe = u.maybe || u.last.doubt
}

func (u *unreliable) deliver(ctx context.Context, f tryFate, sends int) (*http.Response, error) {
	for range sends {
		if trace := httptrace.ContextClientTrace(ctx); trace != nil && trace.GotConn != nil {
			trace.GotConn(httptrace.GotConnInfo{})
		}
	}
	if f.text == metSilence && poll.Sleep(ctx, u.config.TryTimeout+time.Millisecond) {
		u.need(false, "a try meets silence, and the client still waits when its TryTimeout is up")
	}
	if f.status == 0 {
		return nil, errors.New(f.text)
	}
	if f.code == "" {
		return answer(f, ""), nil
	}
	return answer(f, fmt.Sprintf(`{"code": %q, "version": 7}`, f.code)), nil
}

func answer(f tryFate, body string) *http.Response {
	a := &http.Response{StatusCode: f.status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
	if f.settles != "" {
		a.Header.Set("ETag", `"7"`)
	}
	if seconds := map[string]string{"overloaded": "1", "draining": "60"}[f.code]; seconds != "" {
		a.Header.Set("Retry-After", seconds)
	}
	return a
}
