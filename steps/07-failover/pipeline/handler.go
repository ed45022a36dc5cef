// Package pipeline batches many HTTP requests into one message, as group commit batches many writes
// into one sync.
//
//	POST /pipeline        200; the body holds requests for /kv/{key} or /txn, one after the
//	                      other, as they would be sent alone (RFC 9112, section 10.2:
//	                      application/http), and the response's body holds their answers
//
// To try it:
//
//	printf 'GET /kv/a HTTP/1.1\r\nHost: x\r\n\r\nGET /kv/b HTTP/1.1\r\nHost: x\r\n\r\n' |
//	  curl --data-binary @- http://127.0.0.1:7007/pipeline
//
// The answers come in the order of the requests. But the requests are carried out at the same time,
// so a GET that follows a PUT need not see it. And requests that travel together arrive together: a
// quick answer waits for the slowest in its message.
//
// Why bother? With HTTP/1.1, as Go's client speaks it, every request needs a connection to itself
// until it is answered. It costs each end one system call to read and one to write. For a small
// read, that is half of the leader's work.
//
// A message is no way around the server's limits. Each request in it has the usual limits on its
// headers and on the requests in flight. A message of more than 64 KiB takes one of the server's
// places for a large body, and so do its answers once they add up to that much.
//
// [Handler] is the server's half, and [Pipeline] the client's.
package pipeline

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"zeyrho/steps/03-server/server"
)

const (
	// Limits for a message and for each body in it.
	maxRequests = 128
	maxBytes    = 256 << 10
	maxBody     = 64 << 10

	// maxMessages is how many messages a server unpacks and answers at once. Further messages wait
	// briefly and are then refused, since their requests can travel alone. They do not wait for a
	// client that reads nothing to be cut off.
	maxMessages = 32
)

// Handler answers messages and leaves everything else to inner. It also passes the requests in a
// message to inner, side by side, as if each had come alone. inner must answer as a server.Server
// does: with one call of WriteHeader, and with Content-Length if there is a body.
func Handler(inner http.Handler) http.Handler {
	slots := make(chan struct{}, maxMessages)
	idle := make(workers)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.EscapedPath() != "/pipeline" {
			inner.ServeHTTP(w, r)
			return
		}
		if r.Method != http.MethodPost {
			server.WrongMethod(r, "POST").ServeHTTP(w, r)
			return
		}

		message, refusal := admit(w, r, slots)
		if refusal != nil {
			refusal.ServeHTTP(w, r)
			return
		}
		defer func() { <-slots }()

		requests, err := unpack(r, message)
		if err != nil {
			invalid("request %d: %.300v", len(requests)+1, err).ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/http")
		answer(w, idle, inner, requests)
	})
}

func invalid(format string, args ...any) *server.Problem {
	return server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "nothing was done: "+format, args...)
}

// admit reads a message and takes one of the slots for it, or returns why it cannot.
//
// The slot comes last, so that a client that sends slowly holds none. Until then the message stays
// as it came: parsed, its headers can take fifteen times as much memory.
func admit(w http.ResponseWriter, r *http.Request, slots chan<- struct{}) ([]byte, *server.Problem) {
	size := r.ContentLength
	if size > maxBytes {
		return nil, unreadable(&http.MaxBytesError{Limit: maxBytes})
	}
	if size < 0 { // sent in chunks, so the size is known only at the end
		size = maxBytes
	}
	leave, refusal := server.RoomForBody(r.Context(), int(size))
	if refusal != nil {
		return nil, refusal
	}
	defer leave()

	message := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead)) // it will never grow
	if _, err := message.ReadFrom(http.MaxBytesReader(w, r.Body, maxBytes)); err != nil {
		return nil, unreadable(err)
	}

	select {
	case slots <- struct{}{}:
		return message.Bytes(), nil
	case <-time.After(time.Second):
		return nil, server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "nothing was done: too many messages")
	}
}

// unreadable returns the answer to a message that could not be read to its end.
func unreadable(err error) *server.Problem {
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, io.ErrUnexpectedEOF) {
		return server.NewProblem(http.StatusRequestTimeout, server.CodeSlow, "nothing was done: the message was incomplete or timed out")
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return invalid("%v: a message has at most %d bytes", err, maxBytes)
	}
	return invalid("%v", err)
}

// canShare reports whether a request can share a message.
func canShare(r *http.Request) bool {
	if path := r.URL.EscapedPath(); !strings.HasPrefix(path, "/kv/") {
		return path == "/txn" && r.Method == http.MethodPost
	}
	return slices.Contains([]string{http.MethodGet, http.MethodPut, http.MethodDelete}, r.Method)
}

// unpack returns the requests in the message that r brought. On an error, it returns those before
// the bad request.
func unpack(r *http.Request, message []byte) (requests []*http.Request, err error) {
	source := bytes.NewReader(message)
	in := bufio.NewReader(source)
	for {
		unread := source.Len() + in.Buffered()
		if unread == 0 {
			return requests, nil
		}
		if !headerFits(message[len(message)-unread:]) {
			return requests, fmt.Errorf("its headers take more than %d bytes", server.MaxHeader)
		}

		q, err := http.ReadRequest(in)
		switch {
		case err != nil:
			return requests, err
		case len(requests) == maxRequests:
			return requests, fmt.Errorf("a message has at most %d", maxRequests)
		case q.ContentLength < 0 || q.ContentLength > maxBody:
			return requests, fmt.Errorf("its Content-Length is %d", q.ContentLength)
		case !canShare(q):
			return requests, fmt.Errorf("%s %.80q cannot be batched: a message takes only GET, PUT and DELETE of /kv/{key}, and POST /txn", q.Method, q.URL.EscapedPath())
		}
		body := make([]byte, q.ContentLength)
		if _, err := io.ReadFull(q.Body, body); err != nil {
			return requests, err
		}
		q.Body = io.NopCloser(bytes.NewReader(body))
		q.RemoteAddr = r.RemoteAddr
		requests = append(requests, q.WithContext(r.Context()))
	}
}

// headerFits reports whether the request at the start of text is within the server's limit on
// headers. They end with an empty line.
func headerFits(text []byte) bool {
	if len(text) <= server.MaxHeader {
		return true
	}
	allowed := text[:server.MaxHeader]
	return bytes.Contains(allowed, []byte("\n\r\n")) || bytes.Contains(allowed, []byte("\n\n"))
}
