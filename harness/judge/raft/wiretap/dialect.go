package wiretap

import (
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/mapping"
	"zeyrho/harness/judge/raft/raftwatch"
)

// Dialect remembers, from one run of a store to the next, whether it sends the messages of the pages.
// The first bytes that any of its nodes sends decide, unless they pass a client's request on. Silence
// decides nothing, since a busy machine may cause it. The zero Dialect does not know yet.
type Dialect struct {
	Map mapping.Map // translates the store's messages to those of the pages

	anyPath bool // every POST is taken for a message
	known   atomic.Int32
}

const (
	dialectUnknown int32 = iota
	dialectOurs
	dialectForeign
)

// IsForeign reports whether the store is known to speak something else.
func (d *Dialect) IsForeign() bool { return d.known.Load() == dialectForeign }

// SetForeign records that the store's messages cannot be read, whatever their first bytes say.
func (d *Dialect) SetForeign() { d.known.Store(dialectForeign) }

// clientRequestStart matches the beginning of a client's request.
var clientRequestStart = regexp.MustCompile(`^(GET|PUT|POST|DELETE) /(kv|sessions|txn)\b`)

// learn decides by the first bytes of a connection.
func (d *Dialect) learn(first []byte) {
	switch {
	case clientRequestStart.Match(first):
	case d.beginsMessage(first):
		d.known.CompareAndSwap(dialectUnknown, dialectOurs)
	default:
		d.known.CompareAndSwap(dialectUnknown, dialectForeign)
	}
}

// beginsMessage reports whether a message may begin with these bytes. They may end in the middle of its path.
func (d *Dialect) beginsMessage(first []byte) bool {
	rest, isPost := strings.CutPrefix(string(first[:min(len(first), prefixLength)]), "POST ")
	fits := func(path string) bool {
		return strings.HasPrefix(rest, path[:min(len(path), prefixLength-len("POST "))])
	}
	return isPost && (d.anyPath || fits(raftwatch.Path) || slices.ContainsFunc(d.Map.Paths(), fits))
}

// prefixLength is how many bytes decide. No request in HTTP is shorter.
const prefixLength = len("POST /sessions ")

// awaitFirstBytes waits until one end of the connection speaks, and learns from that. In some protocols
// the receiver speaks first. It reports whether the connection goes on.
func (r *relay) awaitFirstBytes() bool {
	const peekTimeout = 100 * time.Millisecond
	for wait := time.Second; r.dialect.known.Load() == dialectUnknown; wait = peekTimeout {
		first, err := r.sender.peek(prefixLength, wait)
		if len(first) > 0 {
			r.dialect.learn(first)
			return true
		}
		if err != nil || !r.connect() {
			return false
		}

		greeting, err := r.receiver.peek(1, peekTimeout)
		if len(greeting) > 0 {
			r.dialect.learn(greeting)
		} else if err != nil {
			return false
		}
	}
	return true
}
