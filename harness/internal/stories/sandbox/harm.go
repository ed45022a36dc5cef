package sandbox

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/replication"
)

// ledger is the history of the clients' requests. check.Linearizable decides whether it shows harm, and
// the ledger puts that into words.
type ledger struct {
	Harm []string // what the current move has shown, a sentence each

	client   string // who makes the current move, or ""
	requests []*request
	clock    int64    // ticks at each request and each answer, because the nodes' clock may stand still
	lostKeys []string // the keys whose loss has been told
}

// request is an operation of the history, and what its client has said and heard.
type request struct {
	history.Op
	identity             session.Identity
	result               kv.Result // the first answer to a write
	client, words, heard string
}

func (r *request) String() string {
	return fmt.Sprintf("%s heard %s for “%s”", r.client, r.heard, r.words)
}

var statuses = map[kv.Status]history.Status{kv.Done: history.Done, kv.Conflict: history.Conflict, kv.NotFound: history.Absent}

// WatchWrite notes a write, and returns one whose answer is noted too.
func (l *ledger) WatchWrite(w replication.Write) replication.Write {
	if w.Request.OpenSession {
		return w
	}
	r, reply := l.beginWrite(w.Request), w.Reply
	w.Reply = func(a replication.Result) {
		reply(a)
		isRefused := a.Err != nil && !errors.Is(a.Err, kv.ErrUnknown)
		switch {
		case isRefused && r.identity.Session == "": // in a session, another attempt may succeed
			r.Outcome = history.Fail
		case a.Err != nil, r.client == "": // nobody hears the answers to "fill"
		case r.heard == "":
			r.result, r.Status, r.Version = a.Result, statuses[a.Result.Status], uint64(a.Result.Version)
			l.end(r, map[kv.Status]string{kv.Done: "ok", kv.Conflict: "conflict", kv.NotFound: "not found"}[a.Result.Status])
		case r.result != a.Result:
			l.tell("%s's retry was taken for a new request. The first answer had been %s.", r.client, r.heard)
			l.forgive(r.Key)
		}
	}
	return w
}

// beginWrite notes a write. A retry is the same operation as its first attempt.
func (l *ledger) beginWrite(w machine.Request) *request {
	isSame := func(r *request) bool { return w.Identity.Session != "" && r.identity == w.Identity }
	if i := slices.IndexFunc(l.requests, isSame); i >= 0 {
		return l.requests[i]
	}

	c := w.Command
	op := history.Op{Kind: history.Put, Key: c.Key, Value: string(c.Value)}
	words := fmt.Sprintf("put %s %.40s", c.Key, c.Value)
	if c.Op == kv.OpDelete {
		op.Kind, words = history.Delete, "delete "+c.Key
	}
	if c.If.Checked {
		op.If = new(uint64(c.If.Version))
	}
	r := l.begin(op, words)
	r.identity = w.Identity
	return r
}

// WatchRead notes a read of key, and returns one whose answer is noted too.
func (l *ledger) WatchRead(q replication.Read, key string) replication.Read {
	r, look, reply := l.begin(history.Op{Kind: history.Get, Key: key}, "get "+key), q.Look, q.Reply
	if q.Level == replication.Stale || q.Level == replication.Session {
		r.Call = 0 // it may show any moment of the past
	}
	var it kv.Item
	q.Look = func(m *machine.Machine) {
		look(m)
		it = m.Get(key)
	}
	q.Reply = func(s replication.Shown) {
		reply(s)
		if s.Err == nil {
			l.end(r, r.finds(it))
		}
	}
	return q
}

// finds makes it the answer to a read, and returns that in words.
func (r *request) finds(it kv.Item) string {
	r.Status, r.Value, r.Version = history.Done, string(it.Value), uint64(it.Version)
	if !it.Exists() {
		r.Status = history.Absent
		return "not found"
	}
	return strconv.Quote(r.Value)
}

func (l *ledger) begin(op history.Op, words string) *request {
	l.clock++
	op.ID, op.Client, op.Call, op.Outcome = len(l.requests), len(l.requests), l.clock, history.Unknown
	r := &request{Op: op, client: l.client, words: words}
	l.requests = append(l.requests, r)
	return r
}

// end notes that r has been answered, and tells of the harm if no single map could have answered so.
func (l *ledger) end(r *request, heard string) {
	earlier := l.lastAnswered(r.Key)
	l.clock++
	r.Outcome, r.Return, r.heard = history.OK, l.clock, heard
	if l.isLinearizable(r.Key) {
		return
	}

	switch {
	case earlier == nil:
		l.tell("%v, which no order of the requests explains.", r)
	case r.isBooking() && earlier.isBooking() && r.client != earlier.client:
		l.tell("%s and %s have both heard ok for %s.", earlier.client, r.client, r.Key)
	case r.isDoneWrite() && earlier.isDoneWrite():
		l.tell("Conflicting writes: %v, and %v from a node that lacked the first.", earlier, r)
	case r.Kind == history.Get && !slices.Contains(l.lostKeys, r.Key):
		l.tell("A stale read: %v, although %v.", r, earlier)
	default:
		l.tell("%v, although %v.", r, earlier)
	}
	l.forgive(r.Key)
}

func (r *request) isDoneWrite() bool { return r.Kind != history.Get && r.Status == history.Done }

// isBooking reports whether r is an acknowledged write of a key that had to be absent.
func (r *request) isBooking() bool { return r.isDoneWrite() && r.If != nil && *r.If == 0 }

// lastAnswered returns the last acknowledged write of key, or else any request for it that was answered, or nil.
func (l *ledger) lastAnswered(key string) *request {
	var write, other *request
	for _, r := range l.requests {
		switch {
		case r.Key != key || r.Outcome != history.OK:
		case r.isDoneWrite() && (write == nil || r.Return > write.Return):
			write = r
		default:
			other = r
		}
	}
	return cmp.Or(write, other)
}

func (l *ledger) isLinearizable(key string, more ...history.Op) bool {
	h := history.History{Ops: more}
	for _, r := range l.requests {
		if r.Key == key {
			h.Ops = append(h.Ops, r.Op)
		}
	}
	return check.Linearizable(time.Second)(&h).Verdict != check.Violation
}

// forgive forgets the answers about key, so that one harm is not blamed on every later request. Its writes may still show.
func (l *ledger) forgive(key string) {
	for _, r := range l.requests {
		switch {
		case r.Key != key || r.Outcome != history.OK:
		case r.isDoneWrite():
			r.Outcome, r.Status, r.Version, r.If = history.Unknown, "", 0, nil
		default:
			r.Outcome = history.Fail
		}
	}
	l.lostKeys = slices.DeleteFunc(l.lostKeys, func(lost string) bool { return lost == key })
}

func (l *ledger) tell(format string, args ...any) {
	l.Harm = append(l.Harm, fmt.Sprintf(format, args...))
}

// End ends a move. Once the latest leader has applied its whole log, its map must explain all answers so
// far. So End reads that map as a client would, and a loss is told before anybody has asked.
func (n *Narrator) End() {
	m := n.world.Leader()
	if m == nil || m.Epoch < n.lastLead || m.Machine == nil || m.Applied < m.Log.Last().Index {
		return
	}
	for _, r := range n.requests {
		if r.Outcome != history.OK || slices.Contains(n.lostKeys, r.Key) {
			continue
		}
		id, now := len(n.requests), n.clock+1
		look := request{Op: history.Op{ID: id, Client: id, Kind: history.Get, Key: r.Key, Call: now, Return: now, Outcome: history.OK}}
		look.finds(m.Machine.Get(r.Key))
		if !n.isLinearizable(r.Key, look.Op) {
			n.tell("A write is lost: %v, but %v leads without it.", n.lastAnswered(r.Key), m.ID)
			n.lostKeys = append(n.lostKeys, r.Key)
		}
	}
}
