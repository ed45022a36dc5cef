package components

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing/synctest"

	"zeyrho/harness/rig/limits"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/03-server/store"
)

func overTheWire(r *round) {
	r.tell("a client and a server of step 03")
	s := serve(store.Open(store.Config{}), server.Config{})
	c, m := s.client(r), newNaiveMap()
	r.likeAMap(c, m)
	if r.n == 0 {
		r.write(c, m, kv.Put("large", tooLarge[:kv.MaxValue]))
		r.get(c, m, "large")
		r.scan(c, m, kv.Range{Prefix: "large"})
	}
	c.Close()
	s.close(r)
}

// failingStore fails the commands for the key "fail" with the error that their value names.
type failingStore struct{ server.Store }

// storeErrors holds errors of a store, by the answer that each must be turned into.
var storeErrors = []struct {
	err    error
	answer string
}{
	{errors.New("no"), "500 failed"},
	{kv.ErrUnknown, "500 unknown"},
	{fmt.Errorf("%w: %w", kv.ErrUnknown, context.DeadlineExceeded), "500 unknown"},
	{fmt.Errorf("%w: %w", kv.ErrUnknown, kv.ErrOverloaded), "500 unknown"},
	{fmt.Errorf("%w: %w", session.ErrInProgress, kv.ErrOverloaded), "503 in-progress, Retry-After 1"},
	{kv.ErrInvalid, "400 invalid"},
	{kv.ErrOverloaded, "503 overloaded, Retry-After 1"},
	{context.DeadlineExceeded, "503 overloaded, Retry-After 1"},
	{context.Canceled, "503 overloaded, Retry-After 1"},
}

func (s failingStore) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	if c.Key == "fail" {
		return kv.Result{}, storeErrors[c.Value[0]].err
	}
	return s.Store.Do(ctx, c)
}

// httpRun is a server that gets one request at a time, as from curl.
type httpRun struct {
	*round
	wire   *http.Transport
	m      *naiveMap
	table  naiveTable
	askers askers
}

func requests(r *round) {
	h := &httpRun{round: r, m: newNaiveMap(), table: naiveTable{room: 1 + r.IntN(3)}}
	r.tell("a server with room for %d sessions", h.table.room)
	// Nearly every body counts as large, and there is one place for it. So a place that is not given
	// back makes a later request fail.
	small := limits.Values{}
	small.AtMost("server.small", 1)
	small.Set()
	r.tell("it has one place each way for large transfers; %s", small.Note())
	s := serve(failingStore{store.Open(store.Config{Sessions: h.table.room})}, server.Config{Transfers: 1})
	h.wire = &http.Transport{DialContext: s.dial, DisableCompression: true}
	for range 100 {
		pick(r, h.open, h.change, h.change, h.change, h.change, h.get, h.get, h.get)()
	}
	if r.n == 0 {
		h.refusals()
	}
	synctest.Wait()
	c := s.client(r)
	r.scan(c, h.m, kv.Range{})
	c.Close()
	h.wire.CloseIdleConnections()
	s.close(r)
}

// expect sends a request such as "GET /kv/a", whose answer must sum up to want. It returns that answer's body.
func (h *httpRun) expect(want, line string, body []byte, headers ...string) []byte {
	what := strings.Join(append([]string{line}, headers...), ", ")
	h.tell("%s", what)
	method, path, _ := strings.Cut(line, " ")
	q, err := http.NewRequest(method, nowhere+path, bytes.NewReader(body))
	h.must("making a request", err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		q.Header.Add(name, value)
	}
	synctest.Wait() // the server is done with the previous request
	a, err := h.wire.RoundTrip(q)
	h.must(line, err)
	defer a.Body.Close()
	answer, err := io.ReadAll(a.Body)
	h.must("reading the answer to "+line, err)
	h.need(a.Header.Get("Cache-Control") == "no-store", "the answer to %s does not forbid caches to keep it", line)
	h.same(what, sumUp(a, answer), want)
	return answer
}

// sumUp returns the status of an answer and whatever else programs rely on.
func sumUp(a *http.Response, body []byte) string {
	text := fmt.Sprint(a.StatusCode)
	var p server.Problem
	if a.Header.Get("Content-Type") == "application/problem+json" && json.Unmarshal(body, &p) == nil {
		text += " " + string(p.Code)
	}
	if p.Version != nil {
		text += fmt.Sprint(", version ", *p.Version)
	}
	for _, name := range []string{"ETag", "Retry-After", "Allow"} {
		if value := a.Header.Get(name); value != "" {
			text += ", " + name + " " + value
		}
	}
	return text
}

func (h *httpRun) open() {
	var a struct{ Session session.ID }
	h.must("reading a new session", json.Unmarshal(h.expect("201", "POST /sessions", nil), &a))
	h.askers.opened(h.round, a.Session)
	h.table.open(a.Session)
}

func tag(v kv.Version) string { return fmt.Sprintf(`"%d"`, v) }

func (h *httpRun) change() {
	q := numbered{command: h.m.command(h.round, "a", "b", "c")}
	var headers []string
	if h.oneIn(2) {
		q = h.askers.next(h.round, h.m)
		headers = append(headers, fmt.Sprintf(pick(h.round, "Idempotency-Key: %v", `Idempotency-Key: "%v"`), q.id))
	}
	if c := q.command.If; c.Checked && c.Version == 0 {
		headers = append(headers, "If-None-Match: *")
	} else if c.Checked {
		headers = append(headers, "If-Match: "+tag(c.Version))
	}
	method := "PUT"
	if q.command.Op == kv.OpDelete {
		method = "DELETE"
	}
	h.expect(answerTo(h.table.apply(h.m, q)), method+" /kv/"+url.PathEscape(q.command.Key), q.command.Value, headers...)
}

// answerTo returns the summary of the answer that stands for an outcome.
func answerTo(outcome string) string {
	switch status, version, _ := strings.Cut(outcome, ", version "); status {
	case "done":
		return `204, ETag "` + version + `"`
	case "conflict":
		return "412 conflict, version " + version
	case forgotten:
		return "410 session-forgotten"
	case superseded:
		return "409 request-superseded"
	case reused:
		return "422 number-reused"
	}
	return "404 not-found"
}

// get reads a key, with the conditions that RFC 9110 allows.
func (h *httpRun) get() {
	key := pick(h.round, "a", "b", "c")
	it := h.m.items[key]
	own, other := tag(it.Version), tag(it.Version+1)
	found, known, conflict := "200, ETag "+own, "304, ETag "+own, fmt.Sprint("412 conflict, version ", it.Version)
	c := pick(h.round, [][2]string{
		{"Origin: http://page", found},
		{"If-Match: " + own, found},
		{"If-Match: *", found},
		{"If-Match: " + other + ", " + own, found},
		{"If-Match: " + other, conflict},
		{"If-Match: W/" + own, conflict},
		{"If-None-Match: " + other, found},
		{"If-None-Match: *", known},
		{"If-None-Match: " + own, known},
		{"If-None-Match: " + other + ", W/" + own, known},
	}...)
	header, want := c[0], c[1]
	if !it.Exists() {
		want = "404 not-found"
	}
	value := h.expect(want, "GET /kv/"+key, nil, header)
	h.need(want != found || bytes.Equal(value, it.Value), "GET /kv/%s gives %.20q, but %.20q was put", key, value, it.Value)
	if want == found {
		h.expect(want, "HEAD /kv/"+key, nil, header)
	}
}

// refusals sends requests that must change nothing.
func (h *httpRun) refusals() {
	for i, e := range storeErrors {
		h.tell("the store's next error is: %v", e.err)
		h.expect(e.answer, "PUT /kv/fail", []byte{byte(i)})
	}
	for _, headers := range [][]string{
		{`If-Match: "1"`, "If-None-Match: *"}, {`If-Match: "1"`, `If-Match: "2"`}, {`If-None-Match: "1"`},
		{`If-Match: W/"1"`}, {"If-Match: 1"}, {`If-Match: "01"`}, {"If-Match: *"}, {"Content-Range: bytes 0-1/2"},
		{"Idempotency-Key: s/0"}, {"Idempotency-Key: /1"}, {"Idempotency-Key: s/1", "Idempotency-Key: s/2"},
		{"Idempotency-Key: " + strings.Repeat("s", 65) + "/1"},
	} {
		h.expect("400 invalid", "PUT /kv/a", nil, headers...)
	}
	for _, line := range []string{"PUT /kv/a?b", "PUT /kv/a?", "GET /kv?prefix=a&prefix=b", "GET /kv?from=a", "GET /kv?prefix=%zz"} {
		h.expect("400 invalid", line, nil)
	}
	h.expect("415 encoded", "PUT /kv/a", nil, "Content-Encoding: gzip")
	h.expect("403 cross-origin", "DELETE /kv/a", nil, "Sec-Fetch-Site: same-origin")
	h.expect("403 cross-origin", "POST /sessions", nil, "Origin: http://page")
	h.expect("404 no-such-path", "GET /kvs", nil)
	h.expect("405 method-not-allowed, Allow GET, HEAD, PUT, DELETE", "POST /kv/a", nil)
	h.expect("405 method-not-allowed, Allow GET, HEAD", "DELETE /kv", nil)
	h.expect("405 method-not-allowed, Allow POST", "GET /sessions", nil)
	h.expect("200", "GET /kv?limit=0", nil)
}
