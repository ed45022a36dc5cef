package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"

	"zeyrho/steps/01-map/kv"
)

// This file sheds load: a server that has too much to do refuses a request at once, with 503, before
// it can have any effect. There are two limits. askStore bounds how many requests are in the store at
// a time, and the function room bounds how many large bodies are in memory. readBody checks both while it reads
// the value of a put. The limit on connections is in conns.go.
//
// Each limit is a semaphore: a buffered channel with one value for each slot in use. A request
// acquires a slot by sending to the channel, and releases it by receiving.

// errBusy is the 503 error for a request that finds no free slot in a semaphore.
var errBusy = problemOf(kv.ErrOverloaded)

// askStore runs f, a function that calls the store. If too many requests are in flight, it returns errBusy
// instead.
//
// The parameter held lists any other semaphores in which the request already has a slot. askStore puts that list
// into f's context, so that ReleaseSlotsWhile can release those slots too.
func (s *Server) askStore(r *http.Request, f func(context.Context) error, held ...chan struct{}) error {
	select {
	case s.inflight <- struct{}{}:
	default:
		return errBusy
	}
	defer func() { <-s.inflight }()
	c := connOf(r)
	s.conns.serving(c)
	defer s.conns.served(c)
	ctx, cancel := context.WithTimeout(r.Context(), s.config.Timeout)
	defer cancel()
	return f(context.WithValue(ctx, slotsKey{}, append(held, s.inflight)))
}

var small = 64 << 10 // a body of up to this many bytes does not count towards the limit Config.Transfers

// room bounds the memory that large bodies take. A body over 64 KiB needs a slot of the given semaphore,
// which the caller releases by calling the returned function. There are Config.Transfers slots for
// incoming bodies (s.bodies) and as many for outgoing ones (s.answers).
//
// If no slot is free, the request is refused. The server never aborts a transfer to free a slot: that would waste
// the work done so far, and the disconnected client would only start again.
//
// As a result, clients that send slowly on purpose can keep others from sending large bodies, until the slow
// requests time out. Likewise, clients that read slowly can keep others from getting large answers and scans.
// Small bodies are not affected. Real systems prevent this by requiring a minimum transfer rate.
func room(slots chan struct{}, size int) (leave func(), err error) {
	if size <= small {
		return func() {}, nil
	}
	select {
	case slots <- struct{}{}:
		return func() { <-slots }, nil
	default:
		return nil, errBusy
	}
}

// readBody reads and returns the body of r, and sets r.Body to http.NoBody. If the server is already too busy,
// readBody returns an error without reading the body. (askStore checks again later, because the server may become
// too busy while the body is arriving.)
func (s *Server) readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	if err := checkWhole(r.Header); err != nil {
		return nil, err
	}
	size := r.ContentLength
	switch {
	case size > kv.MaxValue:
		return nil, tooLarge()
	case len(s.inflight) == cap(s.inflight):
		return nil, errBusy
	}
	if size < 0 { // a chunked body's size is not known in advance, so assume the maximum
		size = kv.MaxValue
	}
	leave, err := room(s.bodies, int(size))
	if err != nil {
		return nil, err
	}
	defer leave()
	var body []byte
	if r.ContentLength >= 0 {
		body = make([]byte, size)
		_, err = io.ReadFull(r.Body, body)
	} else {
		body, err = io.ReadAll(http.MaxBytesReader(w, r.Body, kv.MaxValue))
	}
	if err != nil {
		return nil, bodyError(err)
	}
	r.Body = http.NoBody
	return body, nil
}

func tooLarge() *Problem {
	return NewProblem(http.StatusRequestEntityTooLarge, CodeTooLarge, "the request body exceeds the limit of %d bytes", kv.MaxValue)
}

func bodyError(err error) *Problem {
	switch _, large := errors.AsType[*http.MaxBytesError](err); {
	case large:
		return tooLarge()
	case errors.Is(err, os.ErrDeadlineExceeded):
		return NewProblem(http.StatusRequestTimeout, CodeSlow, "timed out reading the request body")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return NewProblem(http.StatusRequestTimeout, CodeSlow, "the request body is incomplete")
	}
	return invalid("body: %v", err)
}
