package pipeline

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"strconv"
	"sync"
	"time"

	"zeyrho/steps/03-server/server"
)

// serveBatch runs all requests of a batch concurrently, and writes their responses to w in the order of the requests.
func serveBatch(w io.Writer, pool workerPool, inner http.Handler, requests []*http.Request) {
	out := bufio.NewWriterSize(w, 16<<10)
	budget := new(responseBudget)
	defer budget.release()

	previousDone := make(chan struct{})
	close(previousDone)
	var failed any
	for _, r := range requests {
		a := &orderedWriter{request: r, out: out, budget: budget, header: make(http.Header), previousDone: previousDone}
		done := make(chan struct{})
		pool.start(func() {
			defer close(done)
			defer func() {
				v := recover()
				<-a.previousDone
				if v != nil { // the handler panicked, so drop the later responses: the client would match them to the wrong requests
					failed = fmt.Sprintf("%v\n%s", v, debug.Stack())
					out.Reset(io.Discard)
				}
			}()
			a.serve(inner)
		})
		previousDone = done
	}
	<-previousDone
	if failed != nil {
		panic(failed) // re-panic on the handler's goroutine, where net/http recovers it
	}
	out.Flush() // an error only means that the connection is closed
}

// workerPool is a pool of goroutines. The idle ones wait on the channel for a function to run.
type workerPool chan func()

// start runs f on an idle goroutine of the pool, or on a new one if none is idle. Each goroutine is reused
// for about ten seconds. Reuse saves time: a new goroutine must grow its stack several times to serve a request,
// and that takes up to a tenth of the time of a read.
func (pool workerPool) start(f func()) {
	select {
	case pool <- f:
	default:
		go func() {
			for end := time.After(10 * time.Second); ; {
				f()
				select {
				case f = <-pool:
				case <-end:
					return
				}
			}
		}()
	}
}

// responseBudget limits the memory used by the responses of one batch. Each value may be small, but if the client
// doesn't read the responses, the server holds all the values at once. The server allows only a few large responses
// at a time, and each takes a slot. A batch must take such a slot once its values add up to more than maxBody.
type responseBudget struct {
	mu          sync.Mutex
	size        int    // the total size of the batch's values so far, in bytes
	releaseSlot func() // gives back the batch's slot for a large response; nil while the batch holds no slot
}

// reserve adds a value of size bytes to the budget. It returns an error response if the batch now needs
// one of the server's slots for large responses, and none is free.
func (m *responseBudget) reserve(ctx context.Context, size int) (refusal *server.Problem) {
	if size > maxBody {
		return nil // a value this large already takes one of the server's large-response slots by itself, so don't count it twice
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.size+size > maxBody && m.releaseSlot == nil {
		m.releaseSlot, refusal = server.RoomForAnswer(ctx, m.size+size)
		if refusal != nil {
			return refusal
		}
	}
	m.size += size
	return nil
}

// release gives back the server's slot for large responses, if the batch holds one. Call it after all responses have been written.
func (m *responseBudget) release() {
	if m.releaseSlot != nil {
		m.releaseSlot()
	}
}

// orderedWriter is the http.ResponseWriter for one request of a batch. It keeps the responses in order: its writes
// block until the channel previousDone is closed, which happens when all earlier responses have been written.
type orderedWriter struct {
	request      *http.Request
	out          *bufio.Writer
	budget       *responseBudget
	header       http.Header
	previousDone <-chan struct{}
	refusal      *server.Problem // the error to send in place of the response, if the value did not fit in the memory budget; otherwise nil
}

// serve passes the request to the wrapped handler. If the response's value exceeds the batch's memory budget,
// serve sends an error instead. Sending blocks until the earlier responses have been written. So serve lets the
// handler return first, and the value's memory can be freed during that wait.
func (a *orderedWriter) serve(inner http.Handler) {
	inner.ServeHTTP(a, a.request)

	if refusal := a.refusal; refusal != nil {
		a.refusal = nil
		clear(a.header)
		refusal.ServeHTTP(a, a.request)
	}
}

func (a *orderedWriter) Header() http.Header { return a.header }

func (a *orderedWriter) WriteHeader(status int) {
	hasValue := a.request.Method == http.MethodGet && status == http.StatusOK
	if hasValue {
		size, _ := strconv.Atoi(a.header.Get("Content-Length"))
		a.refusal = a.budget.reserve(a.request.Context(), size)
		if a.refusal != nil {
			return
		}
	}

	<-a.previousDone
	fmt.Fprintf(a.out, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	a.header.Write(a.out)
	a.out.WriteString("\r\n")
}

func (a *orderedWriter) Write(b []byte) (int, error) {
	if a.refusal != nil {
		return len(b), nil
	}
	return a.out.Write(b)
}
