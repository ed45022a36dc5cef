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
	// A request is batched only if its URL and body together fit in smallBytes, and its headers fit in
	// smallHeaderBytes. These limits keep even a batch of maxRequests requests below maxBytes.
	smallBytes       = 1 << 10
	smallHeaderBytes = 512
	// usualHeadBytes is the buffer space reserved for a request's first line and headers. It is enough for most requests.
	usualHeadBytes = 256
	// sendersPerQueue is how many goroutines send the batches of one queue. With two, a batch can be
	// filled while another is in flight.
	sendersPerQueue = 2
	// batchTimeout is how long a sender waits for the response to a batch.
	batchTimeout = 10 * time.Second
)

// ErrClosed is the error for a request to a Pipeline that has been closed.
var ErrClosed = errors.New("the pipeline is closed")

// Pipeline is an http.RoundTripper that batches the requests of any number of clients in one process.
// It works like group commit: new requests wait while earlier batches are in flight, and the next batch
// takes all the waiting requests.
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
	open   context.Context // cancelled by Close
	close  context.CancelFunc
	mu     sync.Mutex
	queues map[string]chan call // one queue per HTTP method and server, so that a read is never batched with a write and delayed by its sync
}

// New returns a pipeline that has no connection yet.
func New() *Pipeline {
	p := &Pipeline{
		wire:   &http.Transport{MaxIdleConnsPerHost: 4 * sendersPerQueue, ResponseHeaderTimeout: batchTimeout, DisableCompression: true},
		queues: map[string]chan call{},
	}
	p.open, p.close = context.WithCancel(context.Background())
	return p
}

// Wrap ignores a client's own transport and returns p instead. Use it as client.Config.Wrap.
func (p *Pipeline) Wrap(http.RoundTripper) http.RoundTripper { return p }

// Close stops the pipeline's goroutines and closes its connections. A request whose batch is in flight
// returns an error, although the server may have executed it.
func (p *Pipeline) Close() {
	p.close()
	p.wire.CloseIdleConnections()
}

// call is a request that will be sent in a batch.
type call struct {
	*http.Request
	text []byte      // the serialised request; the batch uses this copy, because Body must not be read after RoundTrip has returned
	end  chan result // receives the response or error; buffered, so the sending goroutine never blocks
}

type result struct {
	answer *http.Response
	err    error
}

// RoundTrip implements http.RoundTripper.
//
// For a batched request, the only httptrace.ClientTrace hook that can be relied on is GotConn. RoundTrip calls
// that hook when the request joins a batch, because from then on the request may reach the server. So GotConn
// is called even if the server later turns out to be unreachable.
func (p *Pipeline) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.open.Err() != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, ErrClosed
	}
	if !shouldBatch(r) {
		return p.wire.RoundTrip(r)
	}
	text := bytes.NewBuffer(make([]byte, 0, usualHeadBytes+r.ContentLength))
	if err := r.Write(text); err != nil { // Write also closes r.Body, as a RoundTripper must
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

// shouldBatch reports whether r is sent in a batch: it must be batchable, small, and of known length.
func shouldBatch(r *http.Request) bool {
	unknownLength := r.ContentLength <= 0 && r.Body != nil && r.Body != http.NoBody
	isSmall := int64(len(r.URL.RequestURI()))+r.ContentLength <= smallBytes && headerSize(r.Header) <= smallHeaderBytes
	return r.URL.Scheme == "http" && isBatchable(r) && !unknownLength && isSmall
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

// queue returns the channel on which requests with this method and server wait for a sender. On first
// use it creates the channel and starts its senders.
func (p *Pipeline) queue(method, server string) chan call {
	p.mu.Lock()
	defer p.mu.Unlock()
	q := p.queues[method+server]
	if q == nil {
		q = make(chan call)
		p.queues[method+server] = q
		for range sendersPerQueue {
			go p.runSender(q)
		}
	}
	return q
}

// runSender takes the requests that wait in q, sends them as one batch, and repeats until the pipeline is closed.
func (p *Pipeline) runSender(q chan call) {
	for {
		var calls []call
		select {
		case first := <-q:
			calls = append(calls, first)
		case <-p.open.Done():
			return
		}
		runtime.Gosched() // yield, so that clients that are about to send a request can join this batch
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

// post sends the calls as one batch and delivers each call's response. On an error, it returns the
// calls that have no response yet.
func (p *Pipeline) post(calls []call) (left []call, err error) {
	texts := make([][]byte, len(calls))
	for i, c := range calls {
		texts[i] = c.text
	}
	body := bytes.NewReader(bytes.Join(texts, nil))
	ctx, cancel := context.WithTimeout(p.open, batchTimeout)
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
		text, err := readBody(answer) // read the whole body now, because the next response follows it in the same stream
		if err != nil {
			return calls, fmt.Errorf("incomplete response: %w", err)
		}
		answer.Body = io.NopCloser(bytes.NewReader(text))
		calls[0].end <- result{answer: answer}
	}
	in.Peek(1) // read to the end, so that the connection can be reused
	return nil, nil
}

// readBody reads the body of a response. For a small body of known length, it allocates exactly that many
// bytes. io.ReadAll would allocate at least 512.
func readBody(answer *http.Response) ([]byte, error) {
	if answer.ContentLength < 0 || answer.ContentLength > smallBytes {
		return io.ReadAll(answer.Body)
	}
	body := make([]byte, answer.ContentLength)
	_, err := io.ReadFull(answer.Body, body)
	return body, err
}
