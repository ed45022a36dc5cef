// Package ledger keeps what the clients of a sandbox have asked and heard, and says when one has been hurt.
// check.Linearizable decides that, and the ledger puts it into words. It imports no step but the first.
package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/steps/01-map/kv"
)

// Ledger is a history of requests. Only those whose outcome is history.OK bind the store.
type Ledger struct {
	hurt, say func(format string, args ...any)
	requests  map[string][]*Request // by key
	clock     int64                 // ticks at each request and each answer, because the store's clock may stand still
	unchecked map[string]bool       // the keys that the checker has given up on
}

// New returns a ledger that calls hurt with a sentence for each harm, and say with any other remark.
func New(hurt, say func(format string, args ...any)) *Ledger {
	return &Ledger{hurt: hurt, say: say, requests: map[string][]*Request{}, unchecked: map[string]bool{}}
}

// Request is an operation of the history, and what its client has said and heard.
type Request struct {
	Client string
	Heard  string // "" until it is answered

	op     history.Op
	words  string
	result kv.Result // the first answer to a write
	isLost bool      // whether the last audit has told of its loss
}

func (r *Request) String() string {
	return fmt.Sprintf("%s heard %s for “%s”", r.Client, r.Heard, r.words)
}

func (r *Request) isDoneWrite() bool { return r.op.Kind != history.Get && r.op.Status == history.Done }

// isBooking reports whether r is an acknowledged write of a key that had to be absent.
func (r *Request) isBooking() bool { return r.isDoneWrite() && r.op.If != nil && *r.op.If == 0 }

// Write notes that a client sends a command.
func (l *Ledger) Write(client string, c kv.Command) *Request {
	op := history.Op{Kind: history.Put, Key: c.Key, Value: string(c.Value)}
	words := fmt.Sprintf("put %s %.40s", c.Key, c.Value)
	if c.Op == kv.OpDelete {
		op.Kind, words = history.Delete, "delete "+c.Key
	}
	if c.If.Checked {
		op.If = new(uint64(c.If.Version))
	}
	return l.begin(client, op, words)
}

// Read notes that a client asks for a key.
func (l *Ledger) Read(client, key string) *Request {
	return l.begin(client, history.Op{Kind: history.Get, Key: key}, "get "+key)
}

// AllowStale lets a read show any moment of the past. What it shows must still not be lost.
func (r *Request) AllowStale() { r.op.Call = 0 }

func (l *Ledger) begin(client string, op history.Op, words string) *Request {
	l.clock++
	id := len(l.requests[op.Key])
	op.ID, op.Client, op.Call, op.Outcome = id, id, l.clock, history.Unknown
	r := &Request{Client: client, op: op, words: words}
	l.requests[op.Key] = append(l.requests[op.Key], r)
	return r
}

// Wrote notes the answer to a write, or to a retry of it.
func (l *Ledger) Wrote(r *Request, result kv.Result, err error) {
	if r.Heard != "" {
		if result == r.result {
			return
		}
		l.hurt("%s's retry was taken for a new request. The first answer had been %s.", r.Client, r.Heard)
		r = l.begin(r.Client, r.op, r.words)
	}

	r.result = result
	switch {
	case err != nil:
		r.fail(err)
	case result.Status == kv.Done:
		l.answer(r, "ok", history.Done, result.Version)
	case result.Status == kv.Conflict:
		l.answer(r, "conflict", history.Conflict, result.Version)
	case result.Status == kv.NotFound:
		l.answer(r, "not found", history.Absent, result.Version)
	default:
		r.Heard = "an empty answer"
	}
	l.judge(r)
}

// Found notes the answer to a read.
func (l *Ledger) Found(r *Request, it kv.Item, err error) {
	if err != nil {
		r.fail(err)
		return
	}
	l.answerRead(r, it)
	l.judge(r)
}

func (r *Request) fail(err error) {
	r.Heard = "error: " + err.Error()
	if !errors.Is(err, kv.ErrUnknown) {
		r.op.Outcome = history.Fail
	}
}

func (l *Ledger) answerRead(r *Request, it kv.Item) {
	r.op.Value = string(it.Value)
	if it.Exists() {
		l.answer(r, strconv.Quote(r.op.Value), history.Done, it.Version)
	} else {
		l.answer(r, "not found", history.Absent, it.Version)
	}
}

func (l *Ledger) answer(r *Request, heard string, status history.Status, version kv.Version) {
	l.clock++
	r.Heard = heard
	r.op.Outcome, r.op.Return, r.op.Status, r.op.Version = history.OK, l.clock, status, uint64(version)
}

// judge tells of the harm if no single map could have given r's answer.
func (l *Ledger) judge(r *Request) {
	if r.op.Outcome != history.OK || !l.isViolated(r.op.Key) {
		return
	}
	switch earlier := l.witness(r); {
	case r.op.Call == 0: // it may show a write that forgive has struck out
	case earlier == nil:
		l.hurt("%v, which no order of the requests explains.", r)
	case r.isDoneWrite() && r.op.If == nil && earlier.isLost: // it only repeats a lost version, which nobody sees
	case r.isBooking() && earlier.isBooking() && r.Client != earlier.Client:
		l.hurt("%s and %s have both heard ok for %s.", earlier.Client, r.Client, r.op.Key)
	case r.isDoneWrite() && earlier.isDoneWrite():
		l.hurt("Conflicting writes: %v, and %v from a store that lacked the first.", earlier, r)
	case r.op.Kind == history.Get && !earlier.isLost:
		l.hurt("A stale read: %v, although %v.", r, earlier)
	default:
		l.hurt("%v, although %v.", r, earlier)
	}
	l.forgive(r)
}

// Audit reads each key from a map that must explain all answers so far, so that a loss is told before a
// client meets it. without ends that sentence, as in "n3 leads without it".
func (l *Ledger) Audit(get func(key string) kv.Item, without string) {
	for _, key := range slices.Sorted(maps.Keys(l.requests)) {
		requests := l.requests[key]
		look := l.Read("", key)
		l.answerRead(look, get(key))
		if lost := l.witness(look); lost != nil {
			isLost := l.isViolated(key)
			if isLost && !lost.isLost {
				l.hurt("A write is lost: %v, but %s.", lost, without)
			}
			lost.isLost = isLost
		}
		l.requests[key] = requests // no client has heard the look
	}
}

// witness returns the answer that r is held against, or nil. That is the one with the highest version, and
// the write rather than a read of it.
func (l *Ledger) witness(r *Request) (best *Request) {
	for _, other := range l.requests[r.op.Key] {
		switch {
		case other == r, other.op.Outcome != history.OK:
		case best == nil, other.op.Version > best.op.Version:
			best = other
		case other.op.Version == best.op.Version && other.isDoneWrite():
			best = other
		case other.op.Version == 0 && other.op.Call > best.op.Return && best.op.Kind != history.Delete:
			best = other // it has seen a delete whose own client heard nothing
		}
	}
	return best
}

// forgive makes the history linearizable again, so that later requests are not blamed for r. An answer that
// has changed nothing is forgotten. A write stays, in place of the answers that it contradicts.
func (l *Ledger) forgive(r *Request) {
	if r.isDoneWrite() {
		r.op.If = nil
		for _, other := range l.requests[r.op.Key] {
			isEarlierWrite := other.isDoneWrite() && other.op.Version < r.op.Version
			if other != r && other.op.Outcome == history.OK && !isEarlierWrite {
				other.op.Outcome = history.Fail
			}
		}
	}
	if l.isViolated(r.op.Key) {
		r.op.Outcome = history.Fail
	}
}

func (l *Ledger) isViolated(key string) bool {
	var h history.History
	for _, r := range l.requests[key] {
		h.Ops = append(h.Ops, r.op)
	}
	finding := check.Linearizable(time.Second)(&h)
	if finding.Verdict == check.Inconclusive && !l.unchecked[key] {
		l.unchecked[key] = true
		l.say("from now on the sandbox may miss harm to %s: too many requests overlap", key)
	}
	return finding.Verdict == check.Violation
}
