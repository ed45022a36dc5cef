package session_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

func done(v kv.Version) kv.Result { return kv.Result{Status: kv.Done, Version: v} }

func TestARecordedRequestIsNeverFreshAgain(t *testing.T) {
	table := session.NewTable("inc", 10)
	first := session.Identity{Session: table.Open(1), Number: 1}
	_, fresh, err := table.Answer(first)
	require.NoError(t, err)
	require.True(t, fresh, "a session's first request is fresh")

	table.Record(first, done(7))
	r, fresh, err := table.Answer(first)
	require.NoError(t, err)
	require.False(t, fresh, "a recorded request is not fresh")
	require.Equal(t, done(7), r, "the answer that was given the first time")

	third := session.Identity{Session: first.Session, Number: 3} // numbers may have gaps
	_, fresh, _ = table.Answer(third)
	require.True(t, fresh, "request 3 comes after request 1. Numbers may have gaps, so any higher number is fresh")
	table.Record(third, done(8))
	for _, old := range []uint64{1, 2} {
		_, fresh, err = table.Answer(session.Identity{Session: first.Session, Number: old})
		require.ErrorIs(t, err, session.ErrSuperseded, "request 3 was recorded after request 1, and now request %d arrives", old)
		require.ErrorIs(t, err, kv.ErrUnknown)
		require.False(t, fresh, "a superseded request is not fresh")
	}
	table.Record(first, done(9)) // too late, so it has no effect
	r, _, err = table.Answer(third)
	require.NoError(t, err)
	require.True(t, r == done(8), "Record must ignore request 1, which is not fresh, but now request 3 is answered with %+v", r)
}

func TestAFateThatNobodyKnowsStaysUnknown(t *testing.T) {
	table := session.NewTable("inc", 10)
	id := session.Identity{Session: table.Open(1), Number: 1}
	table.Record(id, kv.Result{})
	_, fresh, err := table.Answer(id)
	require.False(t, fresh)
	require.ErrorIs(t, err, kv.ErrUnknown, "the zero Result in a slot means that nobody knows the outcome")
	require.NotErrorIs(t, err, session.ErrForgotten)
}

func TestTheStillestSessionIsForgottenFirst(t *testing.T) {
	table := session.NewTable("inc", 3)
	a, b, c := table.Open(1), table.Open(2), table.Open(3)
	table.Record(session.Identity{Session: a, Number: 1}, done(1))
	table.Answer(session.Identity{Session: b, Number: 1}) // Answer does not change the eviction order
	d := table.Open(4)
	require.Equal(t, 3, table.Len())
	_, _, err := table.Answer(session.Identity{Session: b, Number: 1})
	require.ErrorIs(t, err, session.ErrForgotten, "this session was idle longest, since only Record moves one to the back, so it has been forgotten")
	require.ErrorIs(t, err, kv.ErrUnknown)
	for _, id := range []session.ID{a, c, d} {
		_, fresh, err := table.Answer(session.Identity{Session: id, Number: 2})
		require.NoError(t, err)
		require.True(t, fresh)
	}
}

func TestNamesOfTwoIncarnationsNeverMeet(t *testing.T) {
	old := session.NewTable(session.NewIncarnation(), 10)
	again := session.NewTable(session.NewIncarnation(), 10)
	require.NotEqual(t, old.Open(1), again.Open(1))
	_, _, err := again.Answer(session.Identity{Session: old.Open(2), Number: 1})
	require.ErrorIs(t, err, session.ErrForgotten)
}

func TestATagThatComesAgainOpensTheSameSession(t *testing.T) {
	table := session.NewTable("inc", 2)
	id := session.Identity{Session: table.Open(35), Number: 1}
	require.EqualValues(t, "inc-z", id.Session)
	table.Record(id, done(7))
	other := table.Open(1<<64 - 1)
	require.EqualValues(t, "inc-3w5e11264sgsf", other)
	before := table.Export()
	require.Equal(t, id.Session, table.Open(35))
	require.Equal(t, before, table.Export(), "nobody is forgotten, and nothing is fresh again")
}

func TestAnIdentityIsReadAsItIsWritten(t *testing.T) {
	id := session.Identity{Session: "ABC-12", Number: 34}
	require.Equal(t, "ABC-12/34", id.String())
	back, err := session.ParseIdentity(id.String())
	require.NoError(t, err)
	require.Equal(t, id, back)
	for _, bad := range []string{"", "/", "a", "a/", "/1", "a/0", "a/-1", "a/+1", "a/1/2", "a/x", "a/18446744073709551616",
		string(slices.Repeat([]byte("a"), 100)) + "/1"} {
		_, err := session.ParseIdentity(bad)
		require.ErrorIs(t, err, kv.ErrInvalid, bad)
	}
}

// naive is a Table written without a thought for speed: it lists every event so far and
// searches the list.
type naive struct {
	limit  int
	events []event // oldest first
}

type event struct {
	id     session.Identity // a Number of 0 means that the session was opened
	result kv.Result
}

func (n *naive) last(id session.ID) (at int, e event) {
	at = -1
	for i, x := range n.events {
		if x.id.Session == id {
			at, e = i, x
		}
	}
	return at, e
}

func (n *naive) answer(id session.Identity) (kv.Result, string) {
	at, e := n.last(id.Session)
	switch {
	case at < 0:
		return kv.Result{}, "forgotten"
	case id.Number > e.id.Number:
		return kv.Result{}, "fresh"
	case id.Number < e.id.Number:
		return kv.Result{}, "superseded"
	}
	return e.result, "kept"
}

func (n *naive) open(id session.ID) {
	var alive []session.ID // in the order of eviction
	for i, e := range n.events {
		if at, _ := n.last(e.id.Session); at == i {
			alive = append(alive, e.id.Session)
		}
	}
	if len(alive) == n.limit {
		n.events = slices.DeleteFunc(n.events, func(e event) bool { return e.id.Session == alive[0] })
	}
	n.events = append(n.events, event{id: session.Identity{Session: id}})
}

func (n *naive) record(id session.Identity, r kv.Result) {
	if _, what := n.answer(id); what == "fresh" {
		n.events = append(n.events, event{id, r})
	}
}

func ask(table *session.Table, id session.Identity) (kv.Result, string) {
	r, fresh, err := table.Answer(id)
	switch {
	case fresh:
		return r, "fresh"
	case err == nil:
		return r, "kept"
	case errors.Is(err, session.ErrForgotten):
		return r, "forgotten"
	}
	return r, "superseded"
}

func TestTheTableDoesWhatANaiveOneDoes(t *testing.T) {
	for seed := range uint64(200) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		limit := 1 + rnd.IntN(4)
		table, model := session.NewTable("inc", limit), &naive{limit: limit}
		ids := []session.ID{"stranger-1"}
		for step := range 100 {
			id := session.Identity{Session: ids[rnd.IntN(len(ids))], Number: 1 + rnd.Uint64N(6)}
			switch rnd.IntN(4) {
			case 0:
				name := table.Open(rnd.Uint64())
				require.NotContains(t, ids, name)
				ids = append(ids, name)
				model.open(name)
			default:
				r := done(kv.Version(step + 1))
				table.Record(id, r)
				model.record(id, r)
			}
			for _, name := range ids {
				id := session.Identity{Session: name, Number: 1 + rnd.Uint64N(6)}
				wantR, want := model.answer(id)
				gotR, got := ask(table, id)
				require.Equal(t, want, got, "seed %d, step %d, request %s", seed, step, id)
				require.Equal(t, wantR, gotR, "seed %d, step %d, request %s", seed, step, id)
			}
			require.LessOrEqual(t, table.Len(), limit)
		}
	}
}

func TestANumberIsForOneRequest(t *testing.T) {
	table := session.NewTable("inc", 10)
	id := session.Identity{Session: table.Open(1), Number: 1}
	first := kv.Put("k", []byte("1"))
	for _, r := range []kv.Result{done(7), {Status: kv.Conflict}, {}} {
		table.Record(id.WithChecksum(first), r)
		for what, other := range map[string]kv.Command{
			"key": kv.Put("l", []byte("1")), "value": kv.Put("k", []byte("2")), "none": kv.Put("k", nil),
			"operation": kv.Delete("k"), "condition": first.IfAbsent(), "version": first.IfVersion(1),
			"border": kv.Put("k1", nil),
		} {
			got, fresh, err := table.Answer(id.WithChecksum(other))
			require.ErrorIs(t, err, session.ErrReused, "the same number with another checksum is not a retry (changed: %s)", what)
			require.NotErrorIs(t, err, kv.ErrUnknown, "it certainly did not happen")
			require.Zero(t, got)
			require.False(t, fresh)
		}
		got, fresh, err := table.Answer(id.WithChecksum(first))
		require.Equal(t, r, got)
		require.False(t, fresh)
		require.Equal(t, r == kv.Result{}, err != nil)
		id.Number++
	}
}
