// Package curl sends single HTTP requests to a store, and quotes them as curl commands for a verdict.
//
// Every request that a test makes up by itself goes through a Client. Workloads use step 03's client instead,
// because they need its sessions and retries.
package curl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"zeyrho/harness/rig/describe"
)

// Request is a request as you would type it for curl.
type Request struct {
	Method, Path string
	Body         string
	Header       string // extra headers, one on each line, such as `If-Match: "3"`
}

// JSONHeader is the header of a request whose body is JSON.
const JSONHeader = "Content-Type: application/json"

// Ping returns a read that every store can answer and that changes nothing.
func Ping() Request { return Request{Method: http.MethodGet, Path: "/kv?limit=1"} }

// Reply is what came back: an answer, or an error that says why there is none.
type Reply struct {
	*http.Response
	Text   string
	Err    error
	Waited time.Duration // since the request was first sent
}

// OK reports whether the server did what it was asked.
func (a Reply) OK() bool { return a.Err == nil && a.StatusCode < 300 }

// HasStatus reports whether the server has answered, and with this status.
func (a Reply) HasStatus(status int) bool { return a.Err == nil && a.StatusCode == status }

// IsDefinite reports whether the reply settles its request, so that there is no point in asking again.
func (a Reply) IsDefinite() bool {
	return a.Err == nil && (a.StatusCode < http.StatusInternalServerError || a.StatusCode == http.StatusNotImplemented)
}

// String describes the reply in one line.
func (a Reply) String() string {
	if a.Err != nil && a.Response != nil {
		return "only a part: " + a.Err.Error()
	}
	if a.Err != nil {
		return "nothing: " + a.Err.Error()
	}
	text := describe.Excerpt(a.Status)
	if tag := a.Header.Get("ETag"); tag != "" {
		text += ", ETag: " + describe.Excerpt(tag)
	}
	if a.Text != "" {
		text += ", and the body " + describe.QuotedExcerpt(a.Text)
	}
	if a.Request != nil && a.Request.Response != nil {
		text += fmt.Sprintf(" (after a redirect to %s, which curl follows with -L)", describe.Excerpt(a.Request.URL.String()))
	}
	return text
}

// Client sends requests. It is safe for concurrent use, and ignores any HTTP proxy in the environment.
type Client struct {
	http http.Client
	log  *Log // nil unless it records
	to   Recipient
}

// IdleLimit is how long a client keeps a connection that it does not use. Many servers hang up after a few
// seconds of silence, and a write that is sent at that very moment gets no answer.
const IdleLimit = time.Second

// New returns a client that keeps its connections open and follows redirects. Close it when done.
func New() *Client {
	return Over(&http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: IdleLimit, DisableCompression: true})
}

// OneShot returns a client that opens a new connection for each request, as curl does.
func OneShot() *Client {
	return Over(&http.Transport{DisableKeepAlives: true, DisableCompression: true})
}

// Over returns a client that sends its requests through transport and follows redirects. Like curl, the transport
// should not ask for compression.
func Over(transport http.RoundTripper) *Client {
	return &Client{http: http.Client{Transport: transport}}
}

// WithoutRedirects returns a client like c that takes a redirect for the answer.
func (c *Client) WithoutRedirects() *Client {
	copied := *c
	copied.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &copied
}

// Close closes the connections that are idle.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// LongestAnswer is how many bytes of an answer are read. The longest right one is a full page of a
// list, at about 13 MiB.
const LongestAnswer = 16 << 20

// SendWithin is Send, and waits no longer than limit.
func (c *Client) SendWithin(ctx context.Context, limit time.Duration, q Request, addr string) Reply {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return c.Send(ctx, q, addr)
}

// Send sends q to addr, once, and waits for the whole answer.
func (c *Client) Send(ctx context.Context, q Request, addr string) Reply {
	recordAnswer := c.log.begin(q, c.to)
	a := c.send(ctx, q, addr)
	recordAnswer(a)
	return a
}

func (c *Client) send(ctx context.Context, q Request, addr string) Reply {
	began := time.Now()
	var reused atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { reused.Store(c.Reused) }})
	req, err := http.NewRequestWithContext(ctx, q.Method, "http://"+addr+q.Path, strings.NewReader(q.Body))
	if err != nil {
		return Reply{Err: err}
	}
	req.Header = q.headers()
	AddDefaultHeaders(req.Header, q.Method)
	resp, err := c.http.Do(req)
	if err != nil {
		return Reply{Err: reword(err, reused.Load()), Waited: time.Since(began)}
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(io.LimitReader(resp.Body, LongestAnswer+1))
	if len(body) > LongestAnswer {
		return Reply{Err: fmt.Errorf("the answer began with %s and went on for more than %d MiB; no answer in the protocol is that long", describe.Excerpt(resp.Status), LongestAnswer>>20)}
	}
	if errors.Is(err, context.DeadlineExceeded) && resp.ContentLength < 0 && resp.TransferEncoding == nil {
		err = fmt.Errorf("the answer began with %s but never ended; it needs a Content-Length, or the server must close the connection after it", describe.Excerpt(resp.Status))
	}
	return Reply{resp, string(body), describe.ErrorExcerpt(err), time.Since(began)}
}

// ErrClosed is the error of a request whose connection was closed before any answer.
var ErrClosed = errors.New("the connection was closed before an answer came")

// KeepAliveRule follows ErrClosed if the connection had carried an earlier answer.
const KeepAliveRule = " (a server that means to close it must say Connection: close in the previous answer)"

// reword rewords an error from net/http for somebody who is writing a server.
func reword(err error, connectionReused bool) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	closedWhileIdle := strings.Contains(err.Error(), "closed idle") // net/http does not export that error
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no answer came in time: %w", context.DeadlineExceeded)
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), closedWhileIdle:
		if connectionReused {
			return fmt.Errorf("%w%s", ErrClosed, KeepAliveRule)
		}
		return ErrClosed
	}
	return describe.ErrorExcerpt(err)
}
