package rig

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/excerpt"
)

// Request is a request as you would type it for curl.
type Request struct {
	Method, Path string
	Body         string
	Header       string // one extra header, or ""
}

// String returns the curl command for q, assuming that the store listens on port 7070.
func (q Request) String() string {
	line := "curl -i"
	if q.Method != http.MethodGet {
		line += " -X " + q.Method
	}
	line += fmt.Sprintf(" 'http://127.0.0.1:7070%s'", q.Path)
	if q.Header != "" {
		line += fmt.Sprintf(" -H '%s'", q.Header)
	}
	if q.Method == http.MethodPut || q.Method == http.MethodPost {
		line += " -d " + Quoted(q.Body)
	}
	return line
}

// Reply is what came back: an answer, or an error that says why there is none.
type Reply struct {
	*http.Response
	Text   string
	Err    error
	Waited time.Duration // since the request was first sent
}

// OK reports whether the server did what it was asked.
func (a Reply) OK() bool { return a.Err == nil && a.StatusCode < 300 }

// String describes the reply in one line.
func (a Reply) String() string {
	if a.Err != nil {
		return "nothing: " + a.Err.Error()
	}
	text := excerpt.Line(a.Status)
	if tag := a.Header.Get("ETag"); tag != "" {
		text += ", ETag: " + excerpt.Line(tag)
	}
	if a.Text != "" {
		text += ", and the body " + QuoteShort(a.Text)
	}
	return text
}

// Curl is send, with a client's timeout.
func (r *Run) Curl(q Request, addr string) Reply {
	return r.Send(ClientTimeout+r.Adapter.StartSlack(), q, addr)
}

// CurlLeader is curl for the server, or for whichever node leads. It retries after a 503, which is
// safe: a store may need a moment after it has started, or for an election. A leader that is deposed
// answers 500, "it may have happened", so a cluster is also asked again if that can do no harm.
func (r *Run) CurlLeader(q Request) (a Reply) {
	servers := []*Server{r.TheServer()}
	retried := []int{http.StatusServiceUnavailable}
	if c, ok := r.OnlyCluster(); ok {
		if q.Path == "/sessions" || strings.HasPrefix(q.Header, "Idempotency-Key") {
			retried = append(retried, http.StatusInternalServerError)
		}
		for _, n := range c.Nodes {
			if n != servers[0] && !n.Process.Ended() {
				servers = append(servers, n)
			}
		}
	}
	began := time.Now()
	r.Within(OpTimeout, "", func() bool {
		return slices.ContainsFunc(servers, func(s *Server) bool {
			a = r.Curl(q, s.Addr)
			return a.Err != nil || !slices.Contains(retried, a.StatusCode)
		})
	})
	a.Waited = time.Since(began)
	return a
}

// Send asks a server over HTTP and waits up to limit for the whole answer.
func (r *Run) Send(limit time.Duration, q Request, addr string) Reply {
	began := time.Now()
	ctx, cancel := context.WithTimeout(r.Ctx, limit)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, q.Method, "http://"+addr+q.Path, strings.NewReader(q.Body))
	if err != nil {
		return Reply{Err: err}
	}
	if name, value, ok := strings.Cut(q.Header, ": "); ok {
		req.Header.Set(name, value)
	}
	resp, err := r.httpClient.Do(req)
	if err != nil {
		return Reply{Err: RewordHTTPError(err)}
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, longestAnswer+1))
	if len(body) > longestAnswer {
		return Reply{Err: fmt.Errorf("the answer began with %s and went on for more than %d MiB; no answer in the protocol is that long", excerpt.Line(resp.Status), longestAnswer>>20)}
	}
	if errors.Is(err, context.DeadlineExceeded) && resp.ContentLength < 0 && resp.TransferEncoding == nil {
		err = fmt.Errorf("the answer began with %s but never ended; it needs a Content-Length, or the server must close the connection after it", excerpt.Line(resp.Status))
	}
	return Reply{resp, string(body), excerpt.Error(err), time.Since(began)}
}

// longestAnswer is how many bytes of an answer are read. The longest right one is a full page of a
// list, at about 13 MiB.
const longestAnswer = 16 << 20

// LimitedReader reads from a connection on which only short answers are due.
func LimitedReader(c net.Conn) *bufio.Reader { return bufio.NewReader(io.LimitReader(c, 1<<20)) }

// RewordHTTPError rewords an error from the HTTP client for somebody who is writing a server.
func RewordHTTPError(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("no answer came in time: %w", context.DeadlineExceeded)
	case errors.Is(err, io.EOF), strings.Contains(err.Error(), "connection reset"), strings.Contains(err.Error(), "closed idle"):
		return errors.New("the connection was closed before an answer came (a server that means to close it must say Connection: close in the previous answer)")
	}
	return excerpt.Error(err)
}

// Dial connects to addr. Both the attempt and the connection time out after opTimeout.
func (r *Run) Dial(addr string) (net.Conn, error) {
	c, err := (&net.Dialer{Timeout: OpTimeout}).DialContext(r.Ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return c, c.SetDeadline(time.Now().Add(OpTimeout))
}

// RawRequest sends bytes and returns the status of the answer.
func (r *Run) RawRequest(addr, text string) (int, error) {
	c, err := r.Dial(addr)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	if _, err := io.WriteString(c, text); err != nil {
		return 0, err
	}
	resp, err := http.ReadResponse(LimitedReader(c), nil)
	if err != nil {
		return 0, excerpt.Error(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode, nil
}

// ConnectTimeout ends an attempt to connect to a port that may be closed. In WSL2 with mirrored
// networking, a closed port does not refuse.
const ConnectTimeout = time.Second

// Accepts reports whether anything accepts connections at addr.
func Accepts(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, ConnectTimeout)
	if err == nil {
		c.Close()
	}
	return err == nil
}

// PartialPut is a put that has been half sent.
type PartialPut struct {
	conn net.Conn
	in   *bufio.Reader
	rest string
	Etag string        // the answer's ETag
	Call *history.Call // nil unless the put is recorded
}

// HalfPut asks for permission to send a large value (Expect: 100-continue), as a polite client
// does. If the server refuses, halfPut returns the status of the refusal. Otherwise the server now
// knows about the request, and halfPut sends half of the value.
func (r *Run) HalfPut(addr, value string) (h *PartialPut, refused int, err error) {
	c, err := r.Dial(addr)
	if err != nil {
		return nil, 0, err
	}
	h = &PartialPut{conn: c, in: LimitedReader(c), rest: value[len(value)/2:]}
	fmt.Fprintf(c, "PUT /kv/half HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", addr, len(value))
	c.SetReadDeadline(time.Now().Add(r.Adapter.StartSlack() + time.Second))
	status, err := h.status()
	if errors.Is(err, os.ErrDeadlineExceeded) { // the server need not reply: after a while, the client may go ahead
		status, err = http.StatusContinue, nil
	}
	c.SetDeadline(time.Now().Add(OpTimeout + r.Adapter.StartSlack()))
	if err != nil || status != http.StatusContinue {
		c.Close()
		return nil, status, err
	}
	_, err = io.WriteString(c, value[:len(value)/2])
	return h, 0, err
}

// Finish sends the other half and returns the status of the answer.
func (h *PartialPut) Finish() (int, error) {
	defer h.conn.Close()
	h.conn.SetDeadline(time.Now().Add(2 * OpTimeout))
	if _, err := io.WriteString(h.conn, h.rest); err != nil {
		return 0, err
	}
	return h.status()
}

// status reads an answer. A 503 must say when to retry.
func (h *PartialPut) status() (int, error) {
	resp, err := http.ReadResponse(h.in, nil)
	if err != nil {
		return 0, excerpt.Error(err)
	}
	if resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("Retry-After") == "" {
		return 0, errors.New("a 503 without Retry-After")
	}
	h.Etag = resp.Header.Get("ETag")
	return resp.StatusCode, resp.Body.Close()
}

// Put writes to the server and returns the status of the answer. It returns 0 if there is no
// answer, or if a 503 does not say when to retry.
func (r *Run) Put(key, value string) int {
	a := r.Send(OpTimeout, Request{Method: http.MethodPut, Path: "/kv/" + key, Body: value}, r.TheServer().Addr)
	if a.Err != nil || a.StatusCode == http.StatusServiceUnavailable && a.Header.Get("Retry-After") == "" {
		return 0
	}
	return a.StatusCode
}

// AnswerOf translates the response to a put into an answer for the history.
func AnswerOf(status int, etag string) history.Answer {
	version, err := strconv.ParseUint(strings.Trim(etag, `"`), 10, 64)
	switch {
	case status == http.StatusNoContent && err == nil:
		return history.Answer{Outcome: history.OK, Status: history.Done, Version: version}
	case status >= 300:
		return history.Answer{Outcome: history.Fail, Error: http.StatusText(status)}
	}
	return history.Answer{Outcome: history.Unknown, Error: "no answer"}
}
