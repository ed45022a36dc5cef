package models_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// Outcomes are compared as strings, which a failing test also prints. These are the outcomes without a result.
const (
	forgotten  = "session forgotten"
	superseded = "superseded"
	reused     = "number reused"
	inProgress = "in progress"
	unknown    = "it may have happened"
	invalid    = "invalid"
	overloaded = "overloaded"
	failed     = "it did not happen"
)

// outcome puts the answer to a command into words.
func outcome(r kv.Result, err error) string {
	switch {
	case err == nil:
		return fmt.Sprintf("%v, version %d", r.Status, r.Version)
	case errors.Is(err, session.ErrReused) && !errors.Is(err, kv.ErrUnknown):
		return reused
	case errors.Is(err, kv.ErrUnknown):
		return doubt(err)
	case errors.Is(err, kv.ErrInvalid):
		return invalid
	case errors.Is(err, kv.ErrOverloaded):
		return overloaded
	}
	return failed
}

// doubt describes an error that leaves a command's outcome unknown.
func doubt(err error) string {
	switch {
	case errors.Is(err, session.ErrForgotten):
		return forgotten
	case errors.Is(err, session.ErrSuperseded):
		return superseded
	case errors.Is(err, session.ErrInProgress):
		return inProgress
	}
	return unknown
}

// words returns a command as text. Different commands of one run give different texts.
func words(c kv.Command) string {
	text := fmt.Sprintf("delete %.20q", c.Key)
	if c.Op != kv.OpDelete {
		text = fmt.Sprintf("put %.20q %.12q (%d bytes)", c.Key, c.Value, len(c.Value))
	}
	if c.If.Checked {
		text += fmt.Sprintf(" if %d", c.If.Version)
	}
	return text
}

// naiveMap is the model of every store.
type naiveMap struct {
	items map[string]kv.Item
	last  kv.Version
}

func newNaiveMap() *naiveMap { return &naiveMap{items: map[string]kv.Item{}} }

func (m *naiveMap) do(c kv.Command) kv.Result {
	m.last++
	old := m.items[c.Key].Version
	switch {
	case c.If.Checked && c.If.Version != old:
		return kv.Result{Status: kv.Conflict, Version: old}
	case c.Op == kv.OpPut:
		m.items[c.Key] = kv.Item{Key: c.Key, Value: c.Value, Version: m.last}
	case old == 0:
		return kv.Result{Status: kv.NotFound}
	default:
		delete(m.items, c.Key)
	}
	return kv.Result{Status: kv.Done, Version: m.last}
}

// sorted returns the items in the order of their keys.
func (m *naiveMap) sorted() (items []kv.Item) {
	for _, key := range slices.Sorted(maps.Keys(m.items)) {
		items = append(items, m.items[key])
	}
	return items
}

// command draws a command for one of the keys. Its condition, if it has one, holds half of the time.
func (m *naiveMap) command(r *round, keys ...string) kv.Command {
	key := pick(r, keys...)
	c := kv.Put(key, fmt.Appendf(nil, "v%d%s", r.IntN(1e6), strings.Repeat(".", pick(r, 0, 3, 40, 150))))
	switch r.IntN(8) {
	case 0, 1:
		c = kv.Delete(key)
	case 2:
		c.Value = nil
	}
	if r.oneIn(3) {
		now := m.items[key].Version
		c = c.IfVersion(pick(r, now, now, 0, now+1))
	}
	return c
}

// naiveTable is the model of a session table.
type naiveTable struct {
	room  int
	slots []naiveSlot // in the order of eviction
}

type naiveSlot struct {
	id      session.ID
	number  uint64
	command string
	outcome string
}

// numbered is a command with its identity. A command that is not numbered has the zero identity.
type numbered struct {
	id      session.Identity
	command kv.Command
}

func (q numbered) String() string {
	if q.id.Number == 0 {
		return words(q.command)
	}
	return fmt.Sprintf("%s as %v", words(q.command), q.id)
}

func (t *naiveTable) open(id session.ID) {
	t.slots = append(t.slots, naiveSlot{id: id})
	t.slots = t.slots[max(0, len(t.slots)-t.room):]
}

func (t *naiveTable) find(id session.ID) int {
	return slices.IndexFunc(t.slots, func(s naiveSlot) bool { return s.id == id })
}

// known returns the outcome that q must get without being applied, or "" if q is fresh.
func (t *naiveTable) known(q numbered) string {
	switch i := t.find(q.id.Session); {
	case q.id.Number == 0:
		return ""
	case i < 0:
		return forgotten
	case q.id.Number > t.slots[i].number:
		return ""
	case q.id.Number < t.slots[i].number:
		return superseded
	case words(q.command) != t.slots[i].command:
		return reused
	default:
		return t.slots[i].outcome
	}
}

func (t *naiveTable) record(q numbered, outcome string) {
	if i := t.find(q.id.Session); i >= 0 {
		t.slots = append(slices.Delete(t.slots, i, i+1), naiveSlot{q.id.Session, q.id.Number, words(q.command), outcome})
	}
}

// apply returns the outcome of q, and applies it to m if it is fresh.
func (t *naiveTable) apply(m *naiveMap, q numbered) string {
	if known := t.known(q); known != "" {
		return known
	}
	result := outcome(m.do(q.command), nil)
	t.record(q, result)
	return result
}

// askers are clients with sessions, some of whom repeat themselves or reuse their numbers.
type askers struct {
	ids  []session.ID // every session that has been issued
	sent []numbered
}

// opened notes a new session.
func (a *askers) opened(r *round, id session.ID) {
	require.True(r.t, id != "" && !slices.Contains(a.ids, id), "a new session is called %q, but it needs a name that no session has had", id)
	a.ids = append(a.ids, id)
}

// next returns a random numbered request: a new one, a duplicate of a recent one, or a different
// command under a used number.
func (a *askers) next(r *round, m *naiveMap) numbered {
	q := numbered{command: m.command(r, "a", "b", "c")}
	q.id = session.Identity{Session: "nobody", Number: uint64(len(a.sent) + 1)}
	if len(a.ids) > 0 {
		q.id.Session = pick(r, a.ids[max(0, len(a.ids)-4):]...)
	}
	if len(a.sent) > 0 && r.oneIn(2) {
		old := pick(r, a.sent[max(0, len(a.sent)-3):]...)
		q = pick(r, old, old, old, numbered{old.id, q.command})
	}
	a.sent = append(a.sent, q)
	return q
}
