package stories_test

import (
	"context"
	"fmt"

	"zeyrho/harness/lab/cast"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
	"zeyrho/steps/03-server/session"
)

// store is step 03's store, with room for two sessions. They are named s-1, s-2 and so on.
type store struct {
	*session.Store
	cast *cast.Cast
	slow *cast.Pause // reached when the map has applied a command and has not yet returned

	copies *copies
}

func newStore(c *cast.Cast) *store {
	m := watchedMap{locked.NewMap(), c, c.NewPause(), &copies{}}
	s := &store{session.NewStore(m, session.NewTable("s", 2)), c, m.slow, m.copies}
	c.Paint(s.paint)
	return s
}

func (s *store) openSession() session.ID {
	id, err := s.OpenSession(s.cast.T.Context())
	if err != nil {
		s.cast.T.Fatal(err)
	}
	return id
}

func (s *store) newcomer(name string) {
	s.cast.Then(name+" opens a session", func() { s.openSession() })
}

// numbered returns the request that sends a command under a session's number.
func (s *store) numbered(in session.ID, number uint64, command kv.Command) cast.Request {
	id := session.Identity{Session: in, Number: number}
	r := cast.Write(func(ctx context.Context, c kv.Command) (kv.Result, error) {
		ctx, leave := s.copies.enter(ctx)
		defer leave()
		s.cast.Look()
		s.copies.mayWait(ctx)
		return s.DoOnce(ctx, id, c)
	}, command)
	r.Words += fmt.Sprintf(" (request %s)", id)
	return r
}

// losingReply returns a request that is executed like r, but whose reply is lost.
func (s *store) losingReply(r cast.Request) cast.Request {
	return cast.Request{Words: r.Words, Send: func(ctx context.Context) (string, error) {
		reply, _ := r.Send(ctx)
		s.copies.lose(reply)
		s.cast.Show("network: the reply is lost")
		<-ctx.Done()
		return "", ctx.Err()
	}}
}

// watchedMap prints every command that reaches the map. Like any store that can be slow, it gives up
// when its context has ended.
type watchedMap struct {
	kv.Store
	cast *cast.Cast
	slow *cast.Pause

	copies *copies
}

func (m watchedMap) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	m.copies.atMap(ctx)
	r, err := m.Store.Do(ctx, c)
	m.cast.Show("map: %s", cast.Outcome(r))
	m.slow.Here()
	if ctx.Err() != nil {
		return kv.Result{}, kv.ErrUnknown
	}
	return r, err
}
