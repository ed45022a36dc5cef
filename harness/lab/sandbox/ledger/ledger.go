// Package ledger keeps what the clients of a sandbox have asked and heard, and says when one has been hurt:
// when no single map could have given those answers. It imports no step but the first.
//
// It goes by what a sandbox shows. So, unlike package check, it compares no versions unless a request names one.
package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// Ledger is a history of requests.
type Ledger struct {
	hurt, say func(format string, args ...any)
	keys      map[string]*history
	clock     int64 // ticks at each request and each answer, because the store's clock may stand still
}

// history holds the requests for one key, in the order in which they were sent.
type history struct {
	requests    []*Request
	lost        *Request // the answer whose loss the last audit has told
	hasForgiven bool     // whether forgive has struck out earlier answers
	isUnchecked bool     // whether the search has given up on this key
}

// New returns a ledger that calls hurt with a sentence for each harm, and say with any other remark.
func New(hurt, say func(format string, args ...any)) *Ledger {
	return &Ledger{hurt: hurt, say: say, keys: map[string]*history{}}
}

// The answers, apart from a value and an error.
const (
	ok       = "ok"
	conflict = "conflict"
	notFound = "not found"
)

// Request is what a client has said and heard.
type Request struct {
	Client string
	Heard  string // "" until it is answered

	key      string
	command  *kv.Command // nil for a read
	sent     int64       // 0 for a read that may show any moment of the past
	answered int64       // 0 while it may or may not have happened
	version  kv.Version  // of a write that was acknowledged
	attempts int         // how many have not been refused; with 0, it has not happened
}

func (r *Request) String() string {
	return fmt.Sprintf("%s heard %s for “%s”", r.Client, shortened(r.Heard), r.words())
}

func shortened(text string) string {
	if short := fmt.Sprintf("%.40s", text); short != text {
		return short + "…"
	}
	return text
}

// inFull is String with the condition "if absent", for a request whose answer rests on that.
func (r *Request) inFull() string {
	if r.needsAbsence() {
		return strings.TrimSuffix(r.String(), "”") + " if absent”"
	}
	return r.String()
}

func (r *Request) words() string {
	words := "get " + r.key
	if c := r.command; c != nil {
		words = fmt.Sprintf("put %s %s", c.Key, shortened(string(c.Value)))
		if c.Op == kv.OpDelete {
			words = "delete " + c.Key
		}
		if c.If.Checked && c.If.Version != 0 {
			words += fmt.Sprint(" if ", c.If.Version)
		}
	}
	return words
}

func (r *Request) isDoneWrite() bool { return r.command != nil && r.Heard == ok }

func (r *Request) needsAbsence() bool {
	return r.command != nil && r.command.If.Checked && r.command.If.Version == 0
}

// isBooking reports whether r is an acknowledged write of a key that had to be absent.
func (r *Request) isBooking() bool { return r.isDoneWrite() && r.needsAbsence() }

// Write notes that a client sends a command.
func (l *Ledger) Write(client string, c kv.Command) *Request {
	r := l.Read(client, c.Key)
	r.command = &c
	return r
}

// Read notes that a client asks for a key.
func (l *Ledger) Read(client, key string) *Request {
	l.clock++
	if l.keys[key] == nil {
		l.keys[key] = &history{}
	}
	r := &Request{Client: client, key: key, sent: l.clock, attempts: 1}
	l.keys[key].requests = append(l.keys[key].requests, r)
	return r
}

// AllowStale lets a read show any moment of the past. What it shows must still not be lost.
func (r *Request) AllowStale() { r.sent = 0 }

// Retry notes that a write is sent again, as the same request of a session.
func (l *Ledger) Retry(r *Request) {
	if r.answered != 0 {
		return
	}
	if r.attempts == 0 {
		l.clock++
		r.sent = l.clock
	}
	r.attempts++
}

// Wrote notes the answer to a write, or to a retry of it.
func (l *Ledger) Wrote(r *Request, result kv.Result, err error) {
	heard := map[kv.Status]string{kv.Done: ok, kv.Conflict: conflict, kv.NotFound: notFound}[result.Status]
	switch {
	case r.answered != 0 && (err != nil || heard == r.Heard):
	case r.answered != 0:
		l.hurt("%s's retry was treated as a new request. The first answer had been %s.", r.Client, r.Heard)
		l.Wrote(l.Write(r.Client, *r.command), result, nil)
	case err != nil:
		r.fail(err)
		if !l.isExplained(r.key) {
			l.hurt("%s's “%s” was refused, although an earlier answer showed that it took effect.", r.Client, r.words())
			r.attempts++
		}
	case heard == "":
		r.Heard = "an empty answer"
	default:
		r.version = result.Version
		l.answer(r, heard)
		l.judge(r)
	}
}

// Found notes the answer to a read.
func (l *Ledger) Found(r *Request, it kv.Item, err error) {
	if err != nil {
		r.fail(err)
		return
	}
	l.answer(r, shown(it))
	l.judge(r)
}

func shown(it kv.Item) string {
	if it.Exists() {
		return strconv.Quote(string(it.Value))
	}
	return notFound
}

func (r *Request) fail(err error) {
	r.Heard = "error: " + err.Error()
	if !errors.Is(err, kv.ErrUnknown) {
		r.attempts--
	}
}

func (l *Ledger) answer(r *Request, heard string) {
	l.clock++
	r.Heard, r.answered = heard, l.clock
}

// judge reports harm if no single map could have given r's answer.
func (l *Ledger) judge(r *Request) {
	earlier, isWrong := l.witness(r)
	if !isWrong {
		return
	}
	switch h, refused := l.keys[r.key], l.refusedCause(r); {
	case r.sent == 0 && h.hasForgiven: // it may show a write that forgive has struck out
	case refused != nil && h.lost == nil:
		l.hurt("%v, although %s's “%s” was refused.", r.inFull(), refused.Client, refused.words())
	case earlier == nil:
		l.hurt("%v, which no order of the requests explains.", r.inFull())
	case r.isBooking() && earlier.isBooking() && r.Client != earlier.Client:
		l.hurt("%s and %s both heard ok for %s.", earlier.Client, r.Client, r.key)
	case r.isDoneWrite() && earlier.isDoneWrite():
		l.hurt("Conflicting writes: %v, and %v from a store that lacked the first.", earlier, r.inFull())
	case r.command == nil && h.lost == nil:
		l.hurt("A stale read: %v, although %v.", r, earlier)
	default:
		l.hurt("%v, although %v.", r.inFull(), earlier)
	}
	l.forgive(r)
}

// refusedCause returns a write that was refused, and would explain r's answer if it had happened, or nil.
func (l *Ledger) refusedCause(r *Request) *Request {
	for _, other := range l.keys[r.key].requests {
		if other.command == nil || other.attempts > 0 || other.answered != 0 {
			continue
		}
		other.attempts = 1
		explains := l.isExplained(r.key)
		other.attempts = 0
		if explains {
			return other
		}
	}
	return nil
}

// forgive removes requests from the history until a single map could have given the remaining answers.
// Otherwise the harm that r has shown would be reported again for every later request.
// An answer that has changed nothing is forgotten. A write stays, in place of the answers that it contradicts.
func (l *Ledger) forgive(r *Request) {
	h := l.keys[r.key]
	if !r.isDoneWrite() {
		r.attempts = 0
	}
	for _, other := range slices.Backward(h.requests) {
		if other != r && other.answered != 0 && !l.isExplained(r.key) {
			other.attempts, h.hasForgiven = 0, true
		}
	}
	if !l.isExplained(r.key) {
		r.attempts = 0
	}
}

// Audit reads each key from a map that must explain all answers so far, so that a loss is told before a
// client meets it. without ends that sentence, as in "the store lacks it".
func (l *Ledger) Audit(get func(key string) kv.Item, without string) {
	for _, key := range slices.Sorted(maps.Keys(l.keys)) {
		h, look := l.keys[key], l.Read("", key)
		l.answer(look, shown(get(key)))
		lost, _ := l.witness(look)
		switch {
		case lost == nil || lost == h.lost:
		case lost.isDoneWrite() && lost.command.Op == kv.OpDelete:
			l.hurt("A deleted key is back: %v, but %s holds %s again.", lost, key, shortened(look.Heard))
		default:
			l.hurt("A write is lost: %v, but %s.", lost, without)
		}
		h.lost, h.requests = lost, h.requests[:len(h.requests)-1] // no client has heard the look
	}
}
