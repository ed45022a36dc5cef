package world

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/feature"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// request is something that the client has asked for. The client never retries.
type request struct {
	read    bool
	text    string // x=1
	via     node.ID
	absent  bool // whether a read has found no value
	asked   time.Duration
	told    time.Duration // when the answer arrived; 0 until then
	err     error
	entry   node.Position // an acknowledged write's place in the log
	lost    bool
	until   time.Duration // when the client gives up
	expects *request      // if this is a read, the last write to its key acknowledged before it

	// With two groups:
	id   string          // the transaction's name
	dies twophase.Action // the part after which the client dies
	dead bool
}

func (w *World) waits() bool {
	return slices.ContainsFunc(w.asked, func(q *request) bool { return q.told == 0 && w.Now <= q.until })
}

// ask sends a request to a node, or to nobody if there is none.
func (w *World) ask(q *request, s *server, in func(answer func(error, func())) any) {
	q.asked, q.until = w.Now, w.Now+patience
	w.asked = append(w.asked, q)
	if s == nil {
		q.told, q.err = w.Now, errors.New("nobody leads")
		w.tell("no", "The client asks for “%s”, but nobody leads.", q.text)
		return
	}
	q.via = s.ID
	answer := func(err error, heard func()) {
		kind := "ok"
		if err != nil {
			kind = "no"
		}
		w.send(&parcel{from: s.ID, label: label{kind, q.text, q.entry.Term}, arrive: func() {
			if w.Now <= q.until {
				q.told, q.err = w.Now, err
				w.tell(kind, "The client hears from %v: %s.", s.ID, q)
				heard()
			}
		}})
	}
	w.send(&parcel{to: s.ID, label: label{"ask", q.text, 0}, arrive: func() { s.tell(in(answer)) }})
}

// write asks for keys to be written: one, or several in a transaction of step 08.
func (w *World) write(s *server, pairs []string) error {
	r := machine.Request{}
	put := map[string]mvcc.Value{}
	for _, pair := range pairs {
		key, value, _ := strings.Cut(pair, "=")
		put[key] = mvcc.Value(value)
		r.Command = kv.Put(key, []byte(value))
	}
	if len(pairs) > 1 {
		if !feature.Transactions.In(w.column()) {
			return errors.New("only a store with transactions can write several keys at once")
		}
		r = machine.Request{Change: mvcc.Txn{Put: put}.Record()}
	}
	q := &request{text: strings.Join(pairs, " ")}
	w.ask(q, s, func(answer func(error, func())) any {
		return replication.Write{Request: r, Reply: func(a replication.Result) {
			q.entry = a.At
			answer(a.Err, func() {})
		}}
	})
	return nil
}

// read asks a node for a key, as it is now.
func (w *World) read(s *server, key string) {
	q := &request{read: true, text: key + "?"}
	for _, o := range w.asked {
		if !o.read && o.told > 0 && o.err == nil && !o.lost && strings.Contains(" "+o.text, " "+key+"=") &&
			(q.expects == nil || q.expects.entry.Before(o.entry)) {
			q.expects = o
		}
	}
	w.ask(q, s, func(answer func(error, func())) any {
		stale := false
		return replication.Read{
			Level: replication.Leader, Deadline: w.Now + patience,
			View: func(m *machine.Machine) {
				q.found(key, m.Get(key))
				stale = q.expects != nil && (s.LastApplied < q.expects.entry.Index || !s.Log.Has(q.expects.entry))
			},
			Reply: func(shown replication.ReadResult) {
				answer(shown.Err, func() {
					if stale && shown.Err == nil && !q.expects.lost {
						q.lost = true
						w.tell("broken", "%v answered %s, but %s had already been acknowledged.", s.ID, q.text, q.expects.text)
					}
				})
			},
		}
	})
}

// found notes what a read has found.
func (q *request) found(key string, it kv.Item) {
	q.text, q.absent = itemText(key, it), it.Version == 0
}

func itemText(key string, it kv.Item) string {
	if it.Version == 0 {
		return key + " not found"
	}
	return key + "=" + string(it.Value)
}

// guard checks that every acknowledged write is still in the latest leader's log. Whoever leads,
// some disk must have it.
func (w *World) guard() {
	for _, q := range w.asked {
		if q.read || q.lost || q.told == 0 || q.err != nil || q.entry.Index == 0 {
			continue
		}
		switch l := w.leader(w.group(q.entry.Term.Leader())); {
		case l != nil && q.entry.Term <= l.Term && !l.Log.Has(q.entry):
			q.lost = true
			w.tell("broken", "%s is lost. %v acknowledged it, but %v took over without it.", q.text, q.via, l.ID)
		case !w.survives(q.entry):
			q.lost = true
			w.tell("broken", "%s is lost. Its last copy was destroyed.", q.text)
		}
	}
}

// survives reports whether some disk has an entry, or may still get it.
func (w *World) survives(entry node.Position) bool {
	return slices.ContainsFunc(w.flying, func(p *parcel) bool { return p.carriesData() && !p.lost }) ||
		slices.ContainsFunc(w.servers, func(s *server) bool {
			if s.Node != nil {
				return s.Log.Has(entry) || s.works > 0 || slices.ContainsFunc(s.inbox, func(input any) bool {
					m, _ := input.(node.Message)
					return describe(m).carriesData()
				})
			}
			i := int(entry.Index) - int(s.was.First)
			return i < 0 || i < len(s.was.Log) && s.was.Log[i].Term == entry.Term.String()
		})
}

// outcome returns what the client knows about a request: see Request.Kind.
func (w *World) outcome(q *request) string {
	switch {
	case q.lost:
		return "lost"
	case errors.Is(q.err, kv.ErrUnknown):
		return "unknown"
	case q.err != nil:
		return "no"
	case q.told > 0:
		return "ok"
	case w.Now <= q.until:
		return "waiting"
	case q.read:
		return "no"
	}
	return "unknown"
}

// isBack reports whether a lost write is in the leader's log again, because a node that had kept it leads.
func (w *World) isBack(q *request) bool {
	if q.read || !q.lost {
		return false
	}
	l := w.leader(w.group(q.entry.Term.Leader()))
	return l != nil && l.Log.Has(q.entry)
}

// report returns a sentence on what has become of a request.
func (w *World) report(q *request) string {
	what := "The write"
	if q.read {
		what = "The read"
	}
	switch outcome := w.outcome(q); {
	case outcome == "waiting":
		return "The client is waiting for an answer."
	case outcome == "no" && q.err != nil:
		return fmt.Sprintf("%s was refused: %v.", what, q.err)
	case outcome == "no", outcome == "unknown":
		return what + " got no answer."
	case q.absent:
		return "The client read, and found no value."
	case q.read:
		return "The client read " + q.text + "."
	}
	return q.text + " was acknowledged."
}

// String describes the answer to a request.
func (q *request) String() string {
	switch {
	case errors.Is(q.err, kv.ErrUnknown):
		return q.text + " may have happened"
	case q.err != nil:
		return fmt.Sprintf("“%s” is refused (%v)", q.text, q.err)
	case q.read:
		return q.text
	}
	return q.text + " is written"
}
