package twophase_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// log stands in for a group in tests: it applies entries directly to a twophase.Map, without nodes or replication.
type log struct {
	*twophase.Map
	t        *testing.T
	numbered bool // whether add treats requests as having an Idempotency-Key
}

func newLog(t *testing.T) log { return log{Map: twophase.NewMap(tree.New()), t: t} }

// add applies what as the next entry. It is a two-phase commit request if it has a field "do", and otherwise
// an ordinary transaction.
func (l log) add(what string) kv.Result {
	l.t.Helper()
	if strings.Contains(what, `"do"`) {
		p, err := twophase.Parse([]byte(what))
		require.NoError(l.t, err)
		p.Numbered = l.numbered
		what = string(p.Record())
	}
	r, err := l.Change(l.Applied()+1, []byte(what))
	require.NoError(l.t, err)
	return r
}

func (l log) put(key, value string) kv.Result {
	return l.Apply(kv.Entry{Version: l.Applied() + 1, Command: kv.Put(key, []byte(value))})
}

func TestAPrepareHoldsWhatItHasSeenAndWillWrite(t *testing.T) {
	l := newLog(t)
	for _, key := range []string{"seen", "list/1", "put", "gone"} {
		l.put(key, "old")
	}
	r := l.add(`{"id":"T","do":"prepare","primary":"h","txn":{"at":4,"if":{"seen":1},"ranges":[{"prefix":"list/","count":1}],"put":{"put":"new"},"delete":["gone"]}}`)
	require.Equal(t, kv.Done.String(), r.Status.String())
	for key, held := range map[string]bool{"seen": true, "list/1": true, "list/2": true, "put": true, "gone": true, "free": false, "list": false} {
		before := l.Get(key)
		check := func(request string, r kv.Result) {
			switch deferred := twophase.WasDeferred(r); {
			case held && !deferred:
				t.Fatalf("A prepared transaction has locked the key %q. So %s that writes it must be deferred, but the answer is %q.", key, request, answer(r))
			case deferred && !held:
				t.Fatalf("Nobody has locked the key %q, but %s that writes it is deferred.", key, request)
			}
		}
		check("a put", l.put(key, "x"))
		check("a transaction", l.add(fmt.Sprintf(`{"put":{"other":"","%s":"y"}}`, key)))
		check("a primary's commit", l.add(fmt.Sprintf(`{"id":"%s","do":"commit","txn":{"put":{"%[1]s":"z"}}}`, key)))
		check("another prepare", l.add(fmt.Sprintf(`{"id":"second %s","do":"prepare","primary":"h","txn":{"put":{"%[1]s":"z"}}}`, key)))
		if held {
			require.Equal(t, before, l.Get(key))
		}
	}
	readers := map[string]bool{"seen": false, "list/1": false, "put": true, "gone": true}
	for key, waits := range readers {
		require.Equal(t, waits, l.Open.InTheWay(mvcc.Txn{If: map[string]kv.Version{key: 0}}) != nil, "reading %s", key)
	}
	require.Equal(t, kv.Done.String(), l.add(`{"id":"T","do":"commit"}`).Status.String())
	require.Equal(t, "new", string(l.Get("put").Value))
	require.False(t, l.Get("gone").Exists())
	require.Equal(t, kv.Done.String(), l.put("seen", "x").Status.String())
}

// restored returns a copy of l that is rebuilt from a snapshot, as after a restart.
func (l log) restored() log {
	l.Map = twophase.NewMap(tree.Restore(l.Applied(), l.Freeze().All()).Thaw())
	return l
}

// The test applies the old actions (promise, decide, cancel, keep, forget) in pairs, and checks each result,
// and whether the key gets written.
func TestOlderEntriesKeepTheirMeaning(t *testing.T) {
	const txn = `,"txn":{"put":{"k":"1"}}`
	more := map[string]string{"promise": `,"home":"h"` + txn, "decide": txn}
	do := func(l log, do string) kv.Result {
		r, err := l.Change(l.Applied()+1, twophase.OldRecord(fmt.Appendf(nil, `{"id":"T","do":%q%s}`, do, more[do])))
		require.NoError(t, err)
		return r
	}
	written := map[string]bool{"decide": true}
	all := []string{"promise", "decide", "cancel"}
	for _, first := range all {
		for _, second := range all {
			l := newLog(t)
			require.Equal(t, kv.Done.String(), do(l, first).Status.String())
			r := do(l, second)
			if first == second {
				require.Equal(t, kv.Done.String(), r.Status.String(), "%s twice", first)
			} else {
				require.Equal(t, kv.Result{Status: kv.Conflict, Version: 1}, r, "%s, then %s", first, second)
			}
			require.Equal(t, written[first], l.Get("k").Exists(), "%s, then %s", first, second)
		}
		for end, writes := range map[string]bool{"keep": first == "promise" || written[first], "forget": written[first]} {
			l := newLog(t)
			do(l, first)
			for range 2 {
				require.Equal(t, kv.Done.String(), do(l, end).Status.String(), "%s, then %s", first, end)
				require.Equal(t, writes, l.Get("k").Exists(), "%s, then %s", first, end)
				require.Empty(t, l.Open)
				noteStays := end == "keep" && first != "promise"
				require.Equal(t, noteStays, l.Get("\xffT").Exists(), "%s, then %s", first, end)
			}
		}
	}
}

func TestAPrepareOutlivesASnapshot(t *testing.T) {
	before := newLog(t)
	before.put("k", "old")
	before.add(`{"id":"T","do":"prepare","primary":"h","txn":{"if":{"k":1},"put":{"k":"new"}}}`)
	before.add(`{"id":"U","do":"abort"}`)
	after := before.restored()
	for _, l := range []log{before, after} {
		require.Zero(t, l.put("k", "x").Status)
		require.Equal(t, 1, l.Len())
		require.Equal(t, map[string]any{"prepared": 1}, l.Status())
		require.Equal(t, kv.Conflict.String(), l.add(`{"id":"U","do":"commit","txn":{}}`).Status.String())
		require.Equal(t, kv.Done.String(), l.add(`{"id":"T","do":"commit"}`).Status.String())
		require.Equal(t, "new", string(l.Get("k").Value))
	}
}

// Clients never see transaction records, either in a scan or as the reason for a conflict.
func TestNotesAreHidden(t *testing.T) {
	l := newLog(t)
	l.put("j", "")
	l.put("k", "")
	l.add(`{"id":"T","do":"abort"}`)
	for _, c := range []struct {
		r    kv.Range
		keys int
		more bool
	}{
		{kv.Range{}, 2, false}, {kv.Range{Limit: 2}, 2, false}, {kv.Range{Limit: 1}, 1, true}, {kv.Range{After: "j", Limit: 1}, 1, false},
		{kv.Range{After: "k"}, 0, false}, {kv.Range{Prefix: "\xff"}, 0, false}, {kv.Range{After: "\xff"}, 0, false},
	} {
		p := twophase.Scan(l, c.r)
		require.Equal(t, []any{c.keys, c.more}, []any{len(p.Items), p.More}, "%+v", c.r)
	}
	require.Equal(t, kv.Done.String(), l.add(`{"at":2,"ranges":[{"count":2}],"put":{"l":""}}`).Status.String())
}

// A deferred request is retried with the same Idempotency-Key, so the session table must not store its empty result.
func TestARequestThatIsDeferredKeepsItsNumber(t *testing.T) {
	l := newLog(t)
	m := machine.New(machine.Settings{Incarnation: "x", Sessions: 10}, l)
	l.add(`{"id":"T","do":"prepare","primary":"h","txn":{"put":{"k":"1"}}}`)
	id := session.Identity{Session: m.Apply(0, machine.Request{OpenSession: true}).Session, Number: 1}
	for _, q := range []machine.Request{{Identity: id, Command: kv.Put("k", nil)}, {Identity: id, Change: []byte(`{"put":{"k":"2"}}`)}} {
		a := m.Apply(uint64(l.Applied())+1, q)
		require.NoError(t, a.Err)
		require.Zero(t, a.Result)
	}
	l.add(`{"id":"T","do":"forget"}`)
	for range 2 {
		a := m.Apply(uint64(l.Applied())+1, machine.Request{Identity: id, Change: []byte(`{"put":{"k":"2"}}`)})
		require.Equal(t, kv.Result{Status: kv.Done, Version: 5}, a.Result)
	}
}

func TestWhatIsNoPartIsRefused(t *testing.T) {
	good := map[string]string{"id": `"T"`, "do": `"prepare"`, "primary": `"a"`, "txn": `{"put":{"k":"1"}}`}
	text := func(change ...string) []byte {
		all := maps.Clone(good)
		for i := 0; i < len(change); i += 2 {
			all[change[i]] = change[i+1]
		}
		var members []string
		for name, value := range all {
			if value != "" {
				members = append(members, fmt.Sprintf("%q:%s", name, value))
			}
		}
		return []byte("{" + strings.Join(members, ",") + "}")
	}
	p, err := twophase.Parse(text())
	require.NoError(t, err)
	require.Equal(t, twophase.Request{ID: "T", Do: twophase.Prepare, Primary: "a", Txn: &mvcc.Txn{Put: map[string]mvcc.Value{"k": mvcc.Value("1")}}}, p)
	for _, change := range [][]string{
		{"id", ""}, {"id", `""`}, {"id", "7"}, {"id", `"` + strings.Repeat("x", kv.MaxKey) + `"`}, {"do", ""}, {"do", `"Prepare"`}, {"do", `"break"`},
		{"primary", ""}, {"txn", ""}, {"txn", "null"}, {"Txn", `{}`}, {"at", "1"}, {"txn", `{"puts":{}}`}, {"txn", `{"put":{"":"1"}}`},
		{"do", `"commit"`}, {"do", `"abort"`, "primary", ""}, {"do", `"abort"`, "txn", ""},
		{"do", `"promise"`}, {"home", `"a"`}, {"do", `"cancel"`, "primary", "", "txn", ""}, // only older logs have these words
	} {
		_, err := twophase.Parse(text(change...))
		require.ErrorIs(t, err, kv.ErrInvalid, "%.100q", change)
	}
	_, err = twophase.Parse(text("txn", fmt.Sprintf(`{"at": 1, "ranges": [{"count": %d}]}`, mvcc.MaxScanned+1)))
	require.ErrorIs(t, err, mvcc.ErrTooLarge)
}

// A primary keeps a transaction record for every coordinator that has died. A read of an old snapshot searches
// those records for prepared transactions, and must not have to decode them all.
func TestNotesOfTheDeadAreNotRead(t *testing.T) {
	l := newLog(t)
	then := l.Freeze()
	none := testing.AllocsPerRun(10, func() { twophase.PreparedIn(then) })
	for i := range 100 {
		l.add(fmt.Sprintf(`{"id":"T%d","do":"abort"}`, i))
		l.add(fmt.Sprintf(`{"id":"D%d","do":"commit","txn":{}}`, i))
	}
	then = l.Freeze()
	require.Equal(t, none, testing.AllocsPerRun(10, func() { twophase.PreparedIn(then) }), "nothing is decoded")

	l.add(`{"id":"T","do":"prepare","primary":"h","txn":{"put":{"k":"v"}}}`)
	require.Len(t, twophase.PreparedIn(l.Freeze()), 1)
}

func TestARecordWithAnUnknownActionIsNotApplied(t *testing.T) {
	m := twophase.NewMap(tree.New())
	_, err := m.Change(1, []byte(`part {"id":"T","do":"ponder"}`))
	require.ErrorIs(t, err, machine.ErrRecord)
}

// Two transactions may use a key at the same time only if neither writes it.
func TestEveryUseOfAKeyMeetsEveryLockOnIt(t *testing.T) {
	writes := map[string]bool{
		`{"if":{"k":1}}`: false, `{"at":1,"ranges":[{"prefix":"k","count":1}]}`: false,
		`{"put":{"k":"new"}}`: true, `{"delete":["k"]}`: true,
	}
	for prepared := range writes {
		for use := range writes {
			for _, form := range []string{`%s`, `{"id":"U","do":"commit","txn":%s}`, `{"id":"U","do":"prepare","primary":"h","txn":%s}`} {
				l := newLog(t)
				l.put("k", "old")
				require.Equal(t, kv.Done, l.add(fmt.Sprintf(`{"id":"T","do":"prepare","primary":"h","txn":%s}`, prepared)).Status)
				r := l.add(fmt.Sprintf(form, use))
				require.Equal(t, writes[prepared] || writes[use], twophase.WasDeferred(r), "%s is prepared, then "+form, prepared, use)
				require.Equal(t, "old", string(l.Get("k").Value))
			}
		}
	}
}
