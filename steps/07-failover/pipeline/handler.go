// Package pipeline answers: if a sync can be shared by many writes, can a message be
// shared by many requests?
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
// [Handler] is the server's half, and [Pipeline] the client's.
package pipeline

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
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

	// maxMessages is how many messages a server answers at once. Each may hold the answers to all its
	// requests, of up to 64 KiB. Further messages wait briefly and are then refused, since their
	// requests can travel alone. They do not wait for a client that reads nothing to be cut off.
	maxMessages = 32
)

// Handler answers messages and leaves everything else to inner. It also passes the requests in a
// message to inner, side by side, as if each had come alone. inner must answer as a server.Server
// does: with one call of WriteHeader, and with Content-Length if there is a body.
func Handler(inner http.Handler) http.Handler {
	slots := make(chan struct{}, maxMessages)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.EscapedPath() != "/pipeline" {
			inner.ServeHTTP(w, r)
			return
		}
		if r.Method != http.MethodPost {
			server.WrongMethod(r, "POST").ServeHTTP(w, r)
			return
		}
		requests, err := read(r, bufio.NewReader(http.MaxBytesReader(w, r.Body, maxBytes)))
		if err != nil {
			server.NewProblem(http.StatusBadRequest, server.CodeInvalid, "nothing was done: request %d: %v", len(requests)+1, err).ServeHTTP(w, r)
			return
		}
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-time.After(time.Second):
			server.NewProblem(http.StatusServiceUnavailable, server.CodeOverloaded, "nothing was done: too many messages").ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/http")
		answer(w, inner, requests)
	})
}

// Takes reports whether a request can share a message.
func Takes(r *http.Request) bool {
	if path := r.URL.EscapedPath(); !strings.HasPrefix(path, "/kv/") {
		return path == "/txn" && r.Method == http.MethodPost
	}
	return slices.Contains([]string{http.MethodGet, http.MethodPut, http.MethodDelete}, r.Method)
}

// read returns the requests in a message. On an error, it returns those before the bad request.
func read(r *http.Request, in *bufio.Reader) (requests []*http.Request, err error) {
	for {
		if _, err := in.Peek(1); err == io.EOF {
			return requests, nil
		}
		q, err := http.ReadRequest(in)
		switch {
		case err != nil:
			return requests, err
		case len(requests) == maxRequests:
			return requests, fmt.Errorf("a message has at most %d", maxRequests)
		case q.ContentLength < 0 || q.ContentLength > maxBody:
			return requests, fmt.Errorf("its Content-Length is %d", q.ContentLength)
		case !Takes(q):
			return requests, fmt.Errorf("%s %.80q has to travel by itself: a message takes only GET, PUT and DELETE of /kv/{key}, and POST /txn", q.Method, q.URL.EscapedPath())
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

// answer runs all requests at the same time and sends the answers in order.
func answer(w io.Writer, inner http.Handler, requests []*http.Request) {
	out := bufio.NewWriterSize(w, 16<<10)
	turn := make(chan struct{})
	close(turn)
	var failed any
	for _, r := range requests {
		a := &answerWriter{out: out, header: make(http.Header), turn: turn}
		done := make(chan struct{})
		start(func() {
			defer close(done)
			defer func() {
				v := recover()
				<-a.turn
				if v != nil { // a later answer would be mistaken for the missing answer
					failed = fmt.Sprintf("%v\n%s", v, debug.Stack())
					out.Reset(io.Discard)
				}
			}()
			inner.ServeHTTP(a, r)
		})
		turn = done
	}
	<-turn
	if failed != nil {
		panic(failed) // on this goroutine net/http recovers it, as for any request
	}
	out.Flush() // if this fails, the client has gone or been cut off
}

// idleWorkers hands work to an idle goroutine that has run before.
var idleWorkers = make(chan func())

// start calls f in a goroutine. A new goroutine has to grow its stack several times to serve a
// request, which costs as much as a tenth of a read. So goroutines are kept for a while and reused.
func start(f func()) {
	select {
	case idleWorkers <- f:
	default:
		go func() {
			for end := time.After(10 * time.Second); ; {
				f()
				select {
				case f = <-idleWorkers:
				case <-end:
					return
				}
			}
		}()
	}
}

// answerWriter writes one answer of a message, once all earlier answers have been written.
type answerWriter struct {
	out    *bufio.Writer
	header http.Header
	turn   <-chan struct{}
}

func (a *answerWriter) Header() http.Header { return a.header }

func (a *answerWriter) WriteHeader(status int) {
	<-a.turn
	fmt.Fprintf(a.out, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	a.header.Write(a.out)
	a.out.WriteString("\r\n")
}

func (a *answerWriter) Write(b []byte) (int, error) { return a.out.Write(b) }
