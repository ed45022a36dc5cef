package wiretap

import (
	"bytes"
	"regexp"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/yours/raftwatch"
)

// Dialect remembers, from one run of a store to the next, whether it sends the messages of the pages.
// The first bytes that any of its nodes sends decide, unless they pass a client's request on. Silence
// decides nothing, since a busy machine may cause it. The zero Dialect does not know yet.
type Dialect struct{ known atomic.Int32 }

const (
	dialectUnknown int32 = iota
	dialectOurs
	dialectForeign
)

// IsForeign reports whether the store is known to speak something else.
func (d *Dialect) IsForeign() bool { return d.known.Load() == dialectForeign }

// clientRequestStart matches the beginning of a client's request.
var clientRequestStart = regexp.MustCompile(`^(GET|PUT|POST|DELETE) /(kv|sessions|txn)\b`)

// learn decides by the first bytes of a connection.
func (d *Dialect) learn(first []byte) {
	switch {
	case bytes.HasPrefix(first, []byte("POST "+raftwatch.Path)):
		d.known.CompareAndSwap(dialectUnknown, dialectOurs)
	case !clientRequestStart.Match(first):
		d.known.CompareAndSwap(dialectUnknown, dialectForeign)
	}
}

// awaitFirstBytes waits until one end of the connection speaks, and learns from that. In some protocols
// the receiver speaks first. It reports whether the connection goes on.
func (r *relay) awaitFirstBytes() bool {
	const (
		prefixLength = len("POST /sessions ") // to tell; no request in HTTP is shorter
		peekTimeout  = 100 * time.Millisecond
	)
	for wait := time.Second; r.dialect.known.Load() == dialectUnknown; wait = peekTimeout {
		first, open := r.sender.peek(prefixLength, wait)
		if len(first) > 0 {
			r.dialect.learn(first)
			return true
		}
		if !open || !r.connect() {
			return false
		}

		greeting, open := r.receiver.peek(1, peekTimeout)
		if len(greeting) > 0 {
			r.dialect.learn(greeting)
		} else if !open {
			return false
		}
	}
	return true
}
