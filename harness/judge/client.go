package judge

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/real"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

// Client runs a shell for a store that somebody else has written, like step 03's shell
// for its own server. The clients in try are such shells, each in a process that can be
// paused. With -keep, it is the store's subreaper instead; see real.Keep.
func Client(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("client", "A shell for a store of your own; try starts it.")
	connect := fs.String("connect", "http://127.0.0.1:7070", "the nodes, `URL[,URL...]`")
	timeout := fs.Duration("timeout", 2*time.Second, "time allowed for a request, with all its tries")
	plain := fs.Bool("plain", false, "use no sessions and never send a write twice")
	budget := fs.Int64("budget", 0, "for try: refuse answers once they add up to this many `bytes`; 0 means no limit")
	keep := fs.Bool("keep", false, "for try: run the command after -- and end all its processes when try ends")
	if err := cmdline.ParseFlags(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	if *keep {
		return cmdline.ExitOK, real.Keep(ctx, fs.Args())
	}
	if fs.NArg() > 0 {
		return cmdline.ExitUsage, fmt.Errorf("unexpected argument %q; see -h", fs.Arg(0))
	}
	nodes := saved.List(*connect)
	adapter := &protocolAdapter{nodes: nodes, sessionless: *plain, byteBudget: *budget}
	s, err := client.New(nodes[0], client.Config{
		Timeout: *timeout, TryTimeout: min(3*time.Second, *timeout/2), MaxBackoff: 200 * time.Millisecond, Attempts: 1000,
		Wrap: func(transport http.RoundTripper) http.RoundTripper {
			transport.(*http.Transport).IdleConnTimeout = curl.IdleLimit
			adapter.transport = transport
			return adapter
		},
	})
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer s.Close()
	shell.Shell{Store: adaptedStore{s, adapter}}.Run(ctx)
	return cmdline.ExitOK, nil
}

func addrOf(url string) string { return strings.TrimPrefix(url, "http://") }

// protocolAdapter stands between step 03's client and a store that knows the protocol's statuses
// and ETags, but not the Problem bodies that our servers add. It handles one request at a
// time.
//
// Invariant: while plain is true, no write is sent twice or with an identity.
type protocolAdapter struct {
	transport   http.RoundTripper
	nodes       []string
	currentNode int  // the node to ask; moves on to the next after a 503 or no answer
	sessionless bool // the store has no sessions, or they must not be used

	byteBudget    int64 // the limit on received; 0 means none
	bytesReceived int64 // bytes in the bodies of all answers so far

	actual      string // what has happened in place of the latest refusal; see adaptedStore
	acceptedKey string // the Idempotency-Key of the latest write that got 2xx, 404 or 412
}

const sessions = "/sessions"

// problemCodes maps the protocol's statuses to the codes that step 03's server uses.
var problemCodes = map[int]server.Code{
	http.StatusNotFound:           server.CodeNotFound,
	http.StatusConflict:           server.CodeSuperseded,
	http.StatusGone:               server.CodeForgotten,
	http.StatusPreconditionFailed: server.CodeConflict,
	http.StatusServiceUnavailable: server.CodeOverloaded,
}

// RoundTrip implements http.RoundTripper.
func (t *protocolAdapter) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.sessionless && r.URL.Path == sessions {
		return jsonResponse(r, http.StatusCreated, map[string]any{"session": "none"}), nil
	}
	r = r.Clone(r.Context())
	r.Header.Del("User-Agent") // step 03's client names itself
	curl.AddDefaultHeaders(r.Header, r.Method)
	r.URL.Host = addrOf(t.nodes[t.currentNode%len(t.nodes)])
	once := t.sessionless && r.Method != http.MethodGet
	if once {
		r.Header.Del("Idempotency-Key")
	}
	resp, err := t.send(r)
	if key := r.Header.Get("Idempotency-Key"); key != "" && err == nil && isResult(resp.StatusCode) {
		t.acceptedKey = key
	}
	if err == nil && resp.StatusCode >= 300 {
		resp, err = t.addProblemBody(r, resp, once)
	}
	if err != nil || resp.StatusCode == http.StatusServiceUnavailable {
		t.currentNode++
	}
	if dial, ok := errors.AsType[*net.OpError](err); once && err != nil && !(ok && dial.Op == "dial") {
		t.awaitStore(r)
		t.actual = "no answer came: " + err.Error()
		return jsonResponse(r, http.StatusInternalServerError, map[string]any{"code": server.CodeUnknown}), nil
	}
	if err == nil && resp.StatusCode == http.StatusOK && r.Method != http.MethodGet && r.URL.Path != sessions { // most frameworks answer 200 by default
		resp.StatusCode = http.StatusNoContent
	}
	return resp, err
}

// isResult reports whether a status says that the store has evaluated a write.
func isResult(status int) bool {
	return status < 300 || status == http.StatusNotFound || status == http.StatusPreconditionFailed
}

// send passes r on to the store and counts the answer against the budget.
func (t *protocolAdapter) send(r *http.Request) (*http.Response, error) {
	resp, err := t.transport.RoundTrip(r)
	if err != nil {
		return nil, describe.ErrorExcerpt(err)
	}
	if t.byteBudget > 0 && resp.StatusCode < 300 { // translate shortens the others
		resp.Body = countedBody{resp.Body, t}
	}
	return resp, nil
}

// countedBody is the body of an answer that counts against t's budget.
type countedBody struct {
	io.ReadCloser
	adapter *protocolAdapter
}

func (b countedBody) Read(p []byte) (int, error) {
	if b.adapter.bytesReceived > b.adapter.byteBudget {
		return 0, fmt.Errorf("the store's answers add up to more than %d bytes, far more than was written", b.adapter.byteBudget)
	}
	n, err := b.ReadCloser.Read(p)
	b.adapter.bytesReceived += int64(n)
	return n, err
}

// addProblemBody gives an unsuccessful answer the Problem body that step 03's client expects.
func (t *protocolAdapter) addProblemBody(r *http.Request, resp *http.Response, once bool) (*http.Response, error) {
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if err != nil {
		return nil, err
	}
	status := resp.StatusCode
	if r.URL.Path == sessions && stages.Lacks(status) {
		t.sessionless = true
		return t.RoundTrip(r)
	}
	t.actual = t.describeRefusal(r, status, strings.TrimSpace(string(body)))
	var p server.Problem
	_ = json.Unmarshal(body, &p) // if the body is not a Problem, the code stays empty
	switch {
	case status < 400: // a redirect to the leader; we try the next node instead
		t.actual = fmt.Sprintf("the last answer was a redirect (%d %s)", status, http.StatusText(status))
		status, p.Code = http.StatusServiceUnavailable, server.CodeOverloaded
	case status == http.StatusNotFound && r.Method == http.MethodDelete && r.Header.Get("If-Match") != "":
		// RFC 9110, section 13.2.1, asks for 404 where we answer 412. Both say that the key is absent.
		return jsonResponse(r, http.StatusPreconditionFailed, map[string]any{"code": server.CodeConflict, "version": 0}), nil
	case p.Code != "":
		p.Code = server.Code(describe.Excerpt(string(p.Code)))
	case once && problemCodes[status] == "" && status >= 500:
		p.Code = server.CodeUnknown
	default:
		p.Code = problemCodes[status]
	}
	if v, err := server.ParseETag(resp.Header.Get("ETag")); err == nil {
		p.Version = &v
	}
	out := jsonResponse(r, status, map[string]any{"code": p.Code, "version": cmp.Or(p.Version, new(kv.Version))})
	out.Header = resp.Header
	return out, nil
}

// awaitStore waits until the store answers again or r's context ends. That way, a client whose
// write has an unknown outcome does not rush on to its next request.
func (t *protocolAdapter) awaitStore(r *http.Request) {
	client := curl.Over(t.transport).WithoutRedirects()
	for i := 0; r.Context().Err() == nil; i++ {
		a := client.Send(r.Context(), curl.Ping(), addrOf(t.nodes[(t.currentNode+i)%len(t.nodes)]))
		if a.Err == nil && a.StatusCode == http.StatusOK {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// jsonResponse builds a response such as step 03's server might give.
func jsonResponse(r *http.Request, status int, body map[string]any) *http.Response {
	text, _ := json.Marshal(body)
	return &http.Response{
		Status: fmt.Sprint(status), StatusCode: status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{}, Body: io.NopCloser(bytes.NewReader(text)), Request: r,
	}
}
