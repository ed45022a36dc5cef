package components

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"testing/synctest"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/session"
)

// call is a request that a goroutine of its own is waiting for.
type call struct {
	numbered
	giveUp func()
	answer chan string
}

// start calls ask in a new goroutine, and returns when everything has come to rest.
func start(ctx context.Context, q numbered, ask func(context.Context) string) *call {
	ctx, cancel := context.WithCancel(ctx)
	c := &call{q, cancel, make(chan string, 1)}
	go func() { c.answer <- ask(ctx) }()
	synctest.Wait()
	return c
}

const noAnswer = "no answer yet"

// heard takes the answer that c has got.
func (c *call) heard() string {
	select {
	case a := <-c.answer:
		return a
	default:
		return noAnswer
	}
}

// slowStore carries out a command only when it is told how. The channel for that is in the context.
type slowStore struct{ kv.Store }

type verdictKey struct{}

func (s slowStore) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	select {
	case err := <-ctx.Value(verdictKey{}).(chan error):
		if err != nil {
			return kv.Result{}, err
		}
		return s.Store.Do(ctx, c)
	case <-ctx.Done():
		return kv.Result{}, ctx.Err()
	}
}

// flight is a request that a slowStore is working on, and at most one more of its session.
type flight struct {
	*call
	verdict chan error
	next    *flight
}

// sessionRun is a session.Store in front of a slowStore.
type sessionRun struct {
	*round
	store   *session.Store
	inner   *session.Table
	m       *naiveMap
	table   naiveTable
	askers  askers
	flights []*flight
}

func sessions(r *round) {
	s := &sessionRun{round: r, m: newNaiveMap(), table: naiveTable{room: 1 + r.IntN(4)}}
	r.tell("a table with room for %d sessions, in front of a slow store", s.table.room)
	s.inner = session.NewTable("s", s.table.room)
	s.store = session.NewStore(slowStore{locked.NewMap()}, s.inner)
	for range 80 {
		pick(r, s.open, s.ask, s.ask, s.ask, s.ask, s.land, s.land, s.land, s.giveUp)()
		s.compareTables()
	}
	for len(s.flights) > 0 {
		s.land()
	}
	r.scan(s.store, s.m, kv.Range{})
}

func (s *sessionRun) open() {
	id, err := s.store.OpenSession(context.Background())
	s.must("opening a session", err)
	s.tell("session %s is opened", id)
	s.askers.opened(s.round, id)
	s.table.open(id)
}

func (s *sessionRun) ask() {
	q := s.askers.next(s.round, s.m)
	i := slices.IndexFunc(s.flights, func(f *flight) bool { return f.id.Session == q.id.Session })
	if i >= 0 && s.flights[i].next != nil {
		return // nobody says which of two that wait comes first
	}
	s.tell("a client asks: %v", q)
	f := &flight{verdict: make(chan error, 1)}
	f.call = start(context.WithValue(context.Background(), verdictKey{}, f.verdict), q, func(ctx context.Context) string {
		return outcome(s.store.DoOnce(ctx, q.id, q.command))
	})
	switch {
	case !s.fresh(f):
	case i >= 0:
		s.flights[i].next = f
	default:
		s.flights = append(s.flights, f)
	}
}

// fresh reports whether f has to be applied. Otherwise it must have got its answer from the table.
func (s *sessionRun) fresh(f *flight) bool {
	known := s.table.known(f.numbered)
	s.same(f.String(), f.heard(), cmp.Or(known, noAnswer))
	return known == ""
}

// land lets the store finish a command: it succeeds, fails, or ends with an unknown outcome.
func (s *sessionRun) land() {
	if len(s.flights) == 0 {
		return
	}
	i := s.IntN(len(s.flights))
	f, err := s.flights[i], pick(s.round, nil, nil, nil, kv.ErrUnknown, errors.New("no"))
	s.flights = slices.Delete(s.flights, i, i+1)
	want := outcome(kv.Result{}, err)
	if err == nil {
		want = outcome(s.m.do(f.command), nil)
	}
	s.tell("the store finishes %v: %s", f, want)
	f.verdict <- err
	synctest.Wait()
	s.same(f.String(), f.heard(), want)
	if want != failed {
		s.table.record(f.numbered, want)
	}
	if f.next != nil && s.fresh(f.next) {
		s.flights = append(s.flights, f.next)
	}
}

// giveUp has the clients of a session leave. That ends a wait, but no command that has begun.
func (s *sessionRun) giveUp() {
	if len(s.flights) == 0 {
		return
	}
	f := pick(s.round, s.flights...)
	s.tell("the clients of session %s give up", f.id.Session)
	f.giveUp()
	synctest.Wait()
	s.same(f.String()+", whose client left while the store worked on it", f.heard(), noAnswer)
	if f.next == nil {
		return
	}
	f.next.giveUp()
	synctest.Wait()
	want := failed
	if f.next.String() == f.String() {
		want = inProgress
	}
	s.same(f.next.String()+", which gave up waiting for "+f.String(), f.next.heard(), want)
	f.next = nil
}

// compareTables checks the order of forgetting, in the table and in a copy made by Export and Import.
func (s *sessionRun) compareTables() {
	imported, err := session.Import(s.inner.Export())
	s.must("importing what the table has exported", err)
	s.need(s.store.Sessions() == len(s.table.slots), "the table holds %d sessions, but should hold %d", s.store.Sessions(), len(s.table.slots))
	for i, slot := range s.inner.Export().Slots {
		want := s.table.slots[i].id
		s.need(slot.ID == want, "session %s is number %d to be forgotten, but by the order of their last requests that is %s", slot.ID, i+1, want)
	}
	for _, q := range s.askers.sent[max(0, len(s.askers.sent)-3):] {
		result, fresh, err := imported.Answer(q.id.Of(q.command))
		got := outcome(result, err)
		if fresh {
			got = "fresh"
		}
		s.same(q.String()+", looked up in an imported copy of the table", got, cmp.Or(s.table.known(q), "fresh"))
	}
}
