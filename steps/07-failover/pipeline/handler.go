// Package pipeline sends many HTTP requests as one batch, much as group commit puts many writes into
// one sync. Error texts call a batch a "message".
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
// The responses come in the order of the requests. But the requests run concurrently, so a GET that
// follows a PUT need not see it. And the responses of a batch arrive together, so a fast request waits
// for the slowest one.
//
// Batching saves system calls. With Go's HTTP/1.1 client, a request occupies a connection until it is
// answered, and costs each end one system call to read and one to write. For a small read, that is half
// of the leader's work.
//
// A batch cannot bypass the server's limits. Each request in it is subject to the usual limits on
// header size and on requests in flight. A batch of more than 64 KiB takes one of the server's slots
// for large bodies, and so do its responses once they add up to that much.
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
	// The limits on a batch: its number of requests, its size in bytes, and the size of each request's body.
	maxRequests = 128
	maxBytes    = 256 << 10
	maxBody     = 64 << 10

	// maxBatches is how many batches a server handles at once. A further batch waits up to a second for a free slot,
	// and is then refused; its requests can still be sent one by one. A longer wait might not help: a client that has
	// stopped reading its responses holds its slot until the server disconnects that client.
	maxBatches = 32
)

// Handler serves POST /pipeline, and passes every other request to the wrapped handler, inner. The requests
// in a batch are passed to inner too, concurrently, as if each had arrived alone. inner must respond as a
// server.Server does: with one call of WriteHeader, and with Content-Length if there is a body.
func Handler(inner http.Handler) http.Handler {
	slots := make(chan struct{}, maxBatches)
	pool := make(workerPool)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.EscapedPath() != "/pipeline" {
			inner.ServeHTTP(w, r)
			return
		}
		if r.Method != http.MethodPost {
			server.WrongMethod(r, "POST").ServeHTTP(w, r)
			return
		}

		batch, refusal := admit(w, r, slots)
		if refusal != nil {
			refusal.ServeHTTP(w, r)
			return
		}
		defer func() { <-slots }()

		requests, err := parseBatch(r, batch)
		if err != nil {
			invalid("request %d: %.300v", len(requests)+1, err).ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/http")
		serveBatch(w, pool, inner, requests)
	})
}

func invalid(format string, args ...any) *server.Problem {
	return server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "nothing was done: "+format, args...)
}

// admit reads the body of a batch and takes one of the server's maxBatches slots for it, or returns an error response.
//
// It takes the slot only after reading the body, so that a slow sender does not hold a slot. The caller parses the
// batch only once it has the slot, because parsed headers can take fifteen times as much memory as their text.
func admit(w http.ResponseWriter, r *http.Request, slots chan<- struct{}) ([]byte, *server.Problem) {
	size := r.ContentLength
	if size > maxBytes {
		return nil, readProblem(&http.MaxBytesError{Limit: maxBytes})
	}
	if size < 0 { // the body is chunked and its size unknown, so assume the maximum
		size = maxBytes
	}
	leave, refusal := server.RoomForBody(r.Context(), int(size))
	if refusal != nil {
		return nil, refusal
	}
	defer leave()

	batch := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead)) // large enough that ReadFrom never reallocates
	if _, err := batch.ReadFrom(http.MaxBytesReader(w, r.Body, maxBytes)); err != nil {
		return nil, readProblem(err)
	}

	select {
	case slots <- struct{}{}:
		return batch.Bytes(), nil
	case <-time.After(time.Second):
		return nil, server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "nothing was done: too many messages")
	}
}

// readProblem returns the error response for a batch whose body could not be read completely.
func readProblem(err error) *server.Problem {
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, io.ErrUnexpectedEOF) {
		return server.NewProblem(http.StatusRequestTimeout, server.CodeSlow, "nothing was done: the message was incomplete or timed out")
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return invalid("%v: a message has at most %d bytes", err, maxBytes)
	}
	return invalid("%v", err)
}

// isBatchable reports whether a request with r's method and path may be part of a batch.
func isBatchable(r *http.Request) bool {
	if path := r.URL.EscapedPath(); !strings.HasPrefix(path, "/kv/") {
		return path == "/txn" && r.Method == http.MethodPost
	}
	return slices.Contains([]string{http.MethodGet, http.MethodPut, http.MethodDelete}, r.Method)
}

// parseBatch parses the requests in batch, which is the body of r. On an error, it also returns the
// requests before the malformed one.
func parseBatch(r *http.Request, batch []byte) (requests []*http.Request, err error) {
	source := bytes.NewReader(batch)
	in := bufio.NewReader(source)
	for {
		unread := source.Len() + in.Buffered()
		if unread == 0 {
			return requests, nil
		}
		if !headerFits(batch[len(batch)-unread:]) {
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
		case !isBatchable(q):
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

// headerFits reports whether the headers of the request at the start of text are within the server's
// size limit, that is, whether the empty line that ends them comes early enough.
func headerFits(text []byte) bool {
	if len(text) <= server.MaxHeader {
		return true
	}
	allowed := text[:server.MaxHeader]
	return bytes.Contains(allowed, []byte("\n\r\n")) || bytes.Contains(allowed, []byte("\n\n"))
}
