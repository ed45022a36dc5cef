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

// answer runs all requests at the same time and sends the answers in order.
func answer(w io.Writer, idle workers, inner http.Handler, requests []*http.Request) {
	out := bufio.NewWriterSize(w, 16<<10)
	room := new(answerRoom)
	defer room.leave()

	turn := make(chan struct{})
	close(turn)
	var failed any
	for _, r := range requests {
		a := &answerWriter{request: r, out: out, room: room, header: make(http.Header), turn: turn}
		done := make(chan struct{})
		idle.start(func() {
			defer close(done)
			defer func() {
				v := recover()
				<-a.turn
				if v != nil { // a later answer would be mistaken for the missing answer
					failed = fmt.Sprintf("%v\n%s", v, debug.Stack())
					out.Reset(io.Discard)
				}
			}()
			a.serve(inner)
		})
		turn = done
	}
	<-turn
	if failed != nil {
		panic(failed) // on this goroutine net/http recovers it, as for any request
	}
	out.Flush() // if this fails, the client has gone or been cut off
}

// workers is a goroutine pool.
type workers chan func()

// start calls f in a goroutine. A new goroutine has to grow its stack several times to serve a
// request, which costs as much as a tenth of a read. So goroutines are kept for a while and reused.
func (idle workers) start(f func()) {
	select {
	case idle <- f:
	default:
		go func() {
			for end := time.After(10 * time.Second); ; {
				f()
				select {
				case f = <-idle:
				case <-end:
					return
				}
			}
		}()
	}
}

// answerRoom bounds the values that wait for their turn in one message. One by one they may be
// small, but a client that reads nothing makes the server hold them all.
type answerRoom struct {
	mu       sync.Mutex
	size     int    // of all values so far
	giveBack func() // nil until they have needed a place
}

// take makes room for a value of size bytes, or returns the refusal.
func (m *answerRoom) take(ctx context.Context, size int) (refusal *server.Problem) {
	if size > maxBody {
		return nil // the server has given it a place of its own
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.size+size > maxBody && m.giveBack == nil {
		m.giveBack, refusal = server.RoomForAnswer(ctx, m.size+size)
		if refusal != nil {
			return refusal
		}
	}
	m.size += size
	return nil
}

// leave must be called once all answers have been written.
func (m *answerRoom) leave() {
	if m.giveBack != nil {
		m.giveBack()
	}
}

// answerWriter writes one answer of a message, once all earlier answers have been written.
type answerWriter struct {
	request *http.Request
	out     *bufio.Writer
	room    *answerRoom
	header  http.Header
	turn    <-chan struct{}
	refusal *server.Problem // if not nil, the value has found no room and is dropped
}

// serve lets inner answer. A refusal waits for its turn only after inner has let go of the value.
func (a *answerWriter) serve(inner http.Handler) {
	inner.ServeHTTP(a, a.request)

	if refusal := a.refusal; refusal != nil {
		a.refusal = nil
		clear(a.header)
		refusal.ServeHTTP(a, a.request)
	}
}

func (a *answerWriter) Header() http.Header { return a.header }

func (a *answerWriter) WriteHeader(status int) {
	bringsValue := a.request.Method == http.MethodGet && status == http.StatusOK
	if bringsValue {
		size, _ := strconv.Atoi(a.header.Get("Content-Length"))
		a.refusal = a.room.take(a.request.Context(), size)
		if a.refusal != nil {
			return
		}
	}

	<-a.turn
	fmt.Fprintf(a.out, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	a.header.Write(a.out)
	a.out.WriteString("\r\n")
}

func (a *answerWriter) Write(b []byte) (int, error) {
	if a.refusal != nil {
		return len(b), nil
	}
	return a.out.Write(b)
}
