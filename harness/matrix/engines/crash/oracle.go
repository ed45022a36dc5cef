package crash

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/machine"
)

// oracle is the view from outside: who asked for what, and who was told what.
//
// To learn what a log adds up to, it asks a state machine without a disk. So it misses bugs in
// package machine, except one: a request that is sent again must get its first answer.
//
// Invariant: safe ≤ acked ≤ len(log).
type oracle struct {
	settings machine.Settings
	log      []entry
	acked    int // entries that must survive the end of the process
	safe     int // entries that must survive a power failure
	model    *machine.Machine
	clients  [clients]client
}

// entry is a request and its result.
type entry struct {
	client int
	machine.Request
	answer machine.Answer
	items  []kv.Item // the store's contents afterwards
}

func (e entry) String() string { return name(e.client) + ": " + short(e.Request.String()) }

// client is what a client remembers.
type client struct {
	session session.ID
	number  uint64
	last    *machine.Request // its last numbered request
	told    *machine.Answer  // the answer to last; nil until there is one
	seen    []kv.Item
}

// cut keeps only the first n entries, and forgets any answers to the others.
func (b *oracle) cut(n int) {
	b.log, b.model = b.log[:n:n], machine.New(b.settings, kv.NewMap())
	for i, e := range b.log {
		b.model.Apply(uint64(i+2), e.Request)
	}
	b.acked, b.safe = min(b.acked, n), min(b.safe, n)
	for i := range b.clients {
		c := &b.clients[i]
		if !slices.ContainsFunc(b.log, func(e entry) bool { return c.last != nil && e.Identity == c.last.Identity }) {
			c.told = nil
		}
	}
}

// after returns what a store with the first n entries holds.
func (b *oracle) after(n int) []kv.Item {
	if n == 0 {
		return nil
	}
	return b.log[n-1].items
}

// add writes a request down, in the form in which the store gets it. It returns false if the request
// makes no sense, as in a plan that was cut down.
func (b *oracle) add(q Request) bool {
	c, e := &b.clients[q.Client], entry{client: q.Client}
	switch q.Do {
	case "open":
		e.OpenSession, e.Tag = true, uint64(len(b.log)+1)
	case "put":
		e.Command = kv.Put(q.Key, []byte(q.Value+strings.Repeat(".", max(0, q.Size-len(q.Value)))))
	case "delete":
		e.Command = kv.Delete(q.Key)
	case "again":
		if c.last == nil {
			return false
		}
		e.Request = *c.last
	}
	if q.If {
		e.Command = e.Command.IfVersion(inproc.Find(c.seen, q.Key).Version)
	}
	if q.Numbered && c.session != "" {
		c.number++
		e.Identity = session.Identity{Session: c.session, Number: c.number}
		c.last, c.told = &e.Request, nil
	}
	e.answer = b.model.Apply(uint64(len(b.log)+2), e.Request)
	e.items = b.model.Scan(kv.Range{}).Items
	b.log = append(b.log, e)
	return true
}

// told puts an answer into words.
func told(a machine.Answer) string {
	switch {
	case a.Err != nil:
		return fmt.Sprintf("“%v”", a.Err)
	case a.Session != "":
		return fmt.Sprintf("“session %s is open”", a.Session)
	}
	return fmt.Sprintf("“%v, version %d”", a.Result.Status, a.Result.Version)
}

// check compares the answers to the last entries with the right ones, and passes them to the
// clients.
func (b *oracle) check(answers []machine.Answer) error {
	for i, e := range b.log[len(b.log)-len(answers):] {
		c, want := &b.clients[e.client], e.answer
		numbered := c.last != nil && e.Identity == c.last.Identity && !errors.Is(want.Err, session.ErrForgotten)
		if numbered && c.told != nil {
			want = *c.told
		}
		if fmt.Sprint(answers[i]) != fmt.Sprint(want) {
			return fmt.Errorf("%v is told %s instead of %s", e, told(answers[i]), told(want))
		}
		if numbered {
			c.told = &want
		}
		if e.OpenSession {
			c.session = want.Session
		}
		c.seen = b.after(len(b.log))
	}
	return nil
}

// compare checks a store that holds items and says it has n entries. It must have at least the
// first must entries.
func (b *oracle) compare(n, must int, items []kv.Item) error {
	if n < 0 || n > len(b.log) || !same(items, b.after(n)) {
		return fmt.Errorf("the store says it has %d requests and holds %s, but no prefix of the log produces that state", n, list(items))
	}
	if n >= must {
		return nil
	}
	for n < must-1 && same(b.after(n+1), items) {
		n++ // skip to an entry whose loss shows
	}
	e := b.log[n]
	if same(b.after(n+1), items) {
		return fmt.Errorf("%v was acknowledged, but is gone from the log; this time it had changed no key", e)
	}
	return fmt.Errorf("%v was acknowledged or read, but is gone: now %s", e, list([]kv.Item{inproc.Find(items, e.Command.Key)}))
}

// compareSessions checks that a store which has applied the whole log remembers the right sessions,
// and each client's last request.
func (b *oracle) compareSessions(e *durable.Engine) error {
	if has, want := e.Stats().Sessions, b.model.Sessions(); has != want {
		return fmt.Errorf("the store knows %d sessions, but replaying its log gives %d", has, want)
	}
	for i, c := range b.clients {
		if c.last == nil {
			continue
		}
		id := c.last.Identity.WithChecksum(c.last.Command)
		if got, want := remembered(e.Answer(id)), remembered(b.model.Answer(id)); got != want {
			return fmt.Errorf("the store says of %s's request %v that %s, but by its log %s", name(i), id, got, want)
		}
	}
	return nil
}

// remembered puts what a session table knows about a request into words.
func remembered(r kv.Result, fresh bool, err error) string {
	switch {
	case fresh:
		return "it is new"
	case err != nil:
		return "it is refused (" + err.Error() + ")"
	}
	return fmt.Sprintf("its answer was %v, version %d", r.Status, r.Version)
}

func same(a, b []kv.Item) bool {
	return slices.EqualFunc(a, b, func(a, b kv.Item) bool {
		return a.Key == b.Key && a.Version == b.Version && bytes.Equal(a.Value, b.Value)
	})
}

func list(items []kv.Item) string {
	all := make([]string, len(items))
	for i, it := range items {
		if all[i] = it.Key + " is absent"; it.Exists() {
			all[i] = short(fmt.Sprintf("%s = %.40q (version %d)", it.Key, it.Value, it.Version))
		}
	}
	return strings.Join(all, ", ")
}

// short leaves out a value's padding.
func short(text string) string {
	head, tail, long := strings.Cut(text, "....")
	if !long {
		return text
	}
	return head + "…" + strings.TrimLeft(tail, ".")
}
