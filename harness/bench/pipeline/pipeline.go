// Package pipeline answers: if a sync can be shared by many writes, can a message be
// shared by many requests?
//
// With HTTP/1.1, as Go's client speaks it, every request needs a connection to itself until it is
// answered. It costs each end one system call to read and one to write. For a small read, that is
// half of the leader's work.
//
// So the clients of one process can share a Pipeline. It does on the wire what package queue does
// on the disk: while a few messages are under way, requests wait, and the next message takes all
// the waiting requests.
//
// harness/lab/pipeline is the server's half and defines the message format.
package pipeline

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"runtime"
	"sync"
	"time"

	"zeyrho/harness/lab/pipeline"
)

const (
	most  = 128     // requests in a message
	small = 1 << 10 // largest body, in bytes; a request with a larger body travels alone
	lanes = 2       // messages under way at a time: one can be filled while another is answered
)

// Pipeline is a transport that any number of clients can share, for as long as the process
// lives. Make it with New.
type Pipeline struct {
	wire   *http.Transport
	mu     sync.Mutex
	queues map[string]chan call // keyed by method and server, so reads do not wait for disks
}

// New returns a pipeline that has no connection yet.
func New() *Pipeline {
	return &Pipeline{
		wire:   &http.Transport{MaxIdleConnsPerHost: 4 * lanes, ResponseHeaderTimeout: 10 * time.Second, DisableCompression: true},
		queues: map[string]chan call{},
	}
}

// call is a request that travels with others.
type call struct {
	*http.Request
	end chan result // buffered, so sending the result never blocks
}

type result struct {
	answer *http.Response
	err    error
}

// RoundTrip implements http.RoundTripper. For a request that travels with others, it calls only the
// GotConn hook of an httptrace.ClientTrace, as soon as the request may have been sent.
func (p *Pipeline) RoundTrip(r *http.Request) (*http.Response, error) {
	if !pipeline.Takes(r) || r.ContentLength > small {
		return p.wire.RoundTrip(r)
	}
	c := call{r, make(chan result, 1)}
	select {
	case p.queue(r.Method, r.URL.Host) <- c:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	if trace := httptrace.ContextClientTrace(r.Context()); trace != nil {
		trace.GotConn(httptrace.GotConnInfo{})
	}
	select {
	case got := <-c.end:
		return got.answer, got.err
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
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
			go p.carry(q)
		}
	}
	return q
}

// carry is a lane: it sends all waiting requests, again and again.
func (p *Pipeline) carry(q chan call) {
	for first := range q {
		runtime.Gosched() // clients that were answered, or are about to ask, may come along
		calls := []call{first}
		for more := true; more && len(calls) < most; {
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
	var body bytes.Buffer
	for _, c := range calls {
		if err := c.Write(&body); err != nil {
			return calls, err
		}
	}
	r, err := http.NewRequest(http.MethodPost, "http://"+calls[0].URL.Host+"/pipeline", &body)
	if err != nil {
		return calls, err
	}
	message, err := p.wire.RoundTrip(r)
	if err != nil {
		return calls, err
	}
	defer message.Body.Close()
	if message.StatusCode != http.StatusOK {
		return calls, fmt.Errorf("the message was refused: %s", message.Status)
	}
	in := bufio.NewReader(message.Body)
	for ; len(calls) > 0; calls = calls[1:] {
		answer, err := http.ReadResponse(in, calls[0].Request)
		if err != nil {
			return calls, fmt.Errorf("the answer broke off: %w", err)
		}
		text, err := io.ReadAll(answer.Body) // so that the next answer can be read
		if err != nil {
			return calls, fmt.Errorf("the answer broke off: %w", err)
		}
		answer.Body = io.NopCloser(bytes.NewReader(text))
		calls[0].end <- result{answer: answer}
	}
	in.Peek(1) // read to the end, so that the connection can be reused
	return nil, nil
}
