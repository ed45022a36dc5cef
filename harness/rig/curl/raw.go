package curl

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"time"

	"zeyrho/harness/rig/describe"
)

// This file writes to a connection itself, for what no HTTP client would do: send nonsense, stop
// halfway, or leave without the answer.

const (
	// rawTimeout is how long such a connection may last, unless its caller extends that.
	rawTimeout = 5 * time.Second
	// connectTimeout ends an attempt to connect to a port that may be closed. In WSL2 with mirrored
	// networking, a closed port does not refuse.
	connectTimeout = time.Second
)

// Dial connects to addr. Both the attempt and the connection time out after five seconds.
func Dial(ctx context.Context, addr string) (net.Conn, error) {
	c, err := (&net.Dialer{Timeout: rawTimeout}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return c, c.SetDeadline(time.Now().Add(rawTimeout))
}

// limitedReader reads from a connection on which only short answers are due.
func limitedReader(c net.Conn) *bufio.Reader { return bufio.NewReader(io.LimitReader(c, 1<<20)) }

// readAnswer reads past interim answers, such as 100 Continue, unless their status is among the awaited.
func readAnswer(in *bufio.Reader, awaited ...int) (*http.Response, error) {
	for {
		resp, err := http.ReadResponse(in, nil)
		if err != nil || !IsInterim(resp.StatusCode) || slices.Contains(awaited, resp.StatusCode) {
			return resp, err
		}
	}
}

// IsInterim reports whether another answer follows one with this status.
func IsInterim(status int) bool {
	return status < http.StatusOK && status != http.StatusSwitchingProtocols
}

// Raw sends bytes and returns the status of the answer.
func Raw(ctx context.Context, addr, text string) (int, error) {
	c, err := Dial(ctx, addr)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	if _, err := io.WriteString(c, text); err != nil {
		return 0, err
	}
	resp, err := readAnswer(limitedReader(c))
	if err != nil {
		return 0, describe.ErrorExcerpt(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode, nil
}

// Accepts reports whether anything accepts connections at addr.
func Accepts(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, connectTimeout)
	if err == nil {
		c.Close()
	}
	return err == nil
}

// Knock is Accepts, but also sends a request and reads the answer in the background. Some servers take
// it badly if a client says nothing or hangs up.
func Knock(addr string) bool {
	c, err := net.DialTimeout("tcp", addr, connectTimeout)
	if err != nil {
		return false
	}
	go func() {
		defer c.Close()
		c.SetDeadline(time.Now().Add(rawTimeout))
		answersPing(c, addr, "Connection: close\r\n")
	}()
	return true
}

// PartialPut is a put that has been half sent.
type PartialPut struct {
	ETag string // the answer's, once Finish has returned

	conn net.Conn
	in   *bufio.Reader
	rest string
}

// HalfPut asks for permission to write a large value to the key half (Expect: 100-continue), as a polite
// client does. If the server refuses, HalfPut returns the status of the refusal. Otherwise the server now
// knows about the request, and HalfPut sends half of the value. A slow server gets slack on top of each wait.
func HalfPut(ctx context.Context, addr, value string, slack time.Duration) (h *PartialPut, refused int, err error) {
	c, err := Dial(ctx, addr)
	if err != nil {
		return nil, 0, err
	}
	h = &PartialPut{conn: c, in: limitedReader(c), rest: value[len(value)/2:]}
	fmt.Fprintf(c, "%sContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", Head(http.MethodPut, "/kv/half", addr), len(value))
	c.SetReadDeadline(time.Now().Add(slack + time.Second))
	status, err := h.status(http.StatusContinue)
	if errors.Is(err, os.ErrDeadlineExceeded) { // the server need not reply: after a while, the client may go ahead
		status, err = http.StatusContinue, nil
	}
	c.SetDeadline(time.Now().Add(rawTimeout + slack))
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
	h.conn.SetDeadline(time.Now().Add(2 * rawTimeout))
	if _, err := io.WriteString(h.conn, h.rest); err != nil {
		return 0, err
	}
	return h.status()
}

// status reads an answer, as readAnswer does. A 503 must say when to retry.
func (h *PartialPut) status(awaited ...int) (int, error) {
	resp, err := readAnswer(h.in, awaited...)
	if err != nil {
		return 0, describe.ErrorExcerpt(err)
	}
	if resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("Retry-After") == "" {
		return 0, errors.New("a 503 without Retry-After")
	}
	h.ETag = resp.Header.Get("ETag")
	return resp.StatusCode, resp.Body.Close()
}
