package pipeline

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"runtime"
	"sync"
	"time"
)

const (
	// small is the most bytes of address and body for a request that travels with others, and
	// smallHeader the most for its header. A full message of such requests stays below maxBytes.
	small       = 1 << 10
	smallHeader = 512
	// usualHead is enough bytes for the line and the header of most requests.
	usualHead = 256
	// lanes is how many messages are in flight at a time: one can be filled while another is answered.
	lanes = 2
	// messageTimeout is how long a message may occupy its lane.
	messageTimeout = 10 * time.Second
)

// ErrClosed is the error for a request to a Pipeline that has been closed.
var ErrClosed = errors.New("the pipeline is closed")

// Pipeline is a transport that any number of clients in one process can share. It does on the wire
// what group commit does on the disk: while a few messages are in flight, requests wait, and the
// next message takes all the waiting requests.
//
// It needs nodes of step 07 or 08. Make it with New, and give it to each client:
//
//	shared := pipeline.New()
//	defer shared.Close()
//	c, err := route.Dial(nodes, replication.Leader, client.Config{Wrap: shared.Wrap})
//
// It also serves as the Transport of an http.Client.
type Pipeline struct {
	wire   *http.Transport
	open   context.Context // ends with Close
	close  context.CancelFunc
	mu     sync.Mutex
	queues map[string]chan call // keyed by method and server, so reads do not wait for disks
}

// New returns a pipeline that has no connection yet.
func New() *Pipeline {
	p := &Pipeline{
		wire:   &http.Transport{MaxIdleConnsPerHost: 4 * lanes, ResponseHeaderTimeout: messageTimeout, DisableCompression: true},
		queues: map[string]chan call{},
	}
	p.open, p.close = context.WithCancel(context.Background())
	return p
}

// Wrap returns p, in place of a client's own transport. It is meant for client.Config.
func (p *Pipeline) Wrap(http.RoundTripper) http.RoundTripper { return p }

// Close ends the pipeline's goroutines and connections. A request in a message that is in flight
// fails, and may have happened.
func (p *Pipeline) Close() {
	p.close()
	p.wire.CloseIdleConnections()
}

// call is a request that travels with others.
type call struct {
	*http.Request
	text []byte      // the request as it is sent: a lane must not read a body whose owner may have given up
	end  chan result // buffered, so sending the result never blocks
}

type result struct {
	answer *http.Response
	err    error
}

// RoundTrip implements http.RoundTripper. For a request that travels with others, rely on only one
// hook of an httptrace.ClientTrace: GotConn is called as soon as the request may have been sent. That
// is when it joins a message, even if the server then turns out to be unreachable.
func (p *Pipeline) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.open.Err() != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, ErrClosed
	}
	if !shares(r) {
		return p.wire.RoundTrip(r)
	}
	text := bytes.NewBuffer(make([]byte, 0, usualHead+r.ContentLength))
	if err := r.Write(text); err != nil { // this closes the body
		return nil, err
	}
	c := call{r, text.Bytes(), make(chan result, 1)}
	select {
	case p.queue(r.Method, r.URL.Host) <- c:
	case <-p.open.Done():
		return nil, ErrClosed
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{})
	}
	select {
	case got := <-c.end:
		return got.answer, got.err
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

// shares reports whether r travels with others.
func shares(r *http.Request) bool {
	unknownLength := r.ContentLength <= 0 && r.Body != nil && r.Body != http.NoBody
	isSmall := int64(len(r.URL.RequestURI()))+r.ContentLength <= small && headerSize(r.Header) <= smallHeader
	return r.URL.Scheme == "http" && canShare(r) && !unknownLength && isSmall
}

// headerSize returns how many bytes h takes on the wire.
func headerSize(h http.Header) (n int) {
	for name, values := range h {
		for _, value := range values {
			n += len(name) + len(": ") + len(value) + len("\r\n")
		}
	}
	return n
}

// queue returns the channel on which requests wait for a lane.
func (p *Pipeline) queue(method, server string) chan call {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := p.queues[method+server]
	if q == nil {
		q = make(chan call)
		p.queues[method+server] = q
		for range lanes {
			go p.runLane(q)
		}
	}
	return q
}

// runLane is a lane: it sends all waiting requests, again and again.
func (p *Pipeline) runLane(q chan call) {
	for {
		var calls []call
		select {
		case first := <-q:
			calls = append(calls, first)
		case <-p.open.Done():
			return
		}
		runtime.Gosched() // clients that were answered, or are about to ask, may come along
		for more := true; more && len(calls) < maxRequests; {
			select {
			case c := <-q:
				calls = append(calls, c)
			default:
				more = false
			}
		}
		left, err := p.post(calls)
		for _, c := range left {
			c.end <- result{err: err}
		}
	}
}

// post sends a message and hands each call its answer. On an error, it returns the calls that are
// still unanswered.
func (p *Pipeline) post(calls []call) (left []call, err error) {
	texts := make([][]byte, len(calls))
	for i, c := range calls {
		texts[i] = c.text
	}
	body := bytes.NewReader(bytes.Join(texts, nil))
	ctx, cancel := context.WithTimeout(p.open, messageTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+calls[0].URL.Host+"/pipeline", body)
	if err != nil {
		return calls, err
	}
	message, err := p.wire.RoundTrip(r)
	if err != nil {
		return calls, err
	}
	defer message.Body.Close()
	if message.StatusCode == http.StatusNotFound {
		return calls, errors.New("the server does not accept batched requests; only nodes of steps 07 and 08 do")
	}
	if message.StatusCode != http.StatusOK {
		return calls, fmt.Errorf("the message was refused: %s", message.Status)
	}
	in := bufio.NewReader(message.Body)
	for ; len(calls) > 0; calls = calls[1:] {
		answer, err := http.ReadResponse(in, calls[0].Request)
		if err != nil {
			return calls, fmt.Errorf("incomplete response: %w", err)
		}
		text, err := readBody(answer) // so that the next answer can be read
		if err != nil {
			return calls, fmt.Errorf("incomplete response: %w", err)
		}
		answer.Body = io.NopCloser(bytes.NewReader(text))
		calls[0].end <- result{answer: answer}
	}
	in.Peek(1) // read to the end, so that the connection can be reused
	return nil, nil
}

// readBody reads an answer's body. Most are tiny, and io.ReadAll would take 512 bytes for each.
func readBody(answer *http.Response) ([]byte, error) {
	if answer.ContentLength < 0 || answer.ContentLength > small {
		return io.ReadAll(answer.Body)
	}
	body := make([]byte, answer.ContentLength)
	_, err := io.ReadFull(answer.Body, body)
	return body, err
}
