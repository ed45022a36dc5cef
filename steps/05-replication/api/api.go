// Package api answers: how do people use a store that is several servers, when they may talk to
// any of them?
//
// It is what package server of step 03 serves, on a node: every request becomes an input of the
// node, and what the node says becomes an answer of HTTP. What is new to clients is this:
//
//	307 not-leader       another server has to be asked, which Location names
//	503 no-leader        no node leads, as far as this server knows; come again
//	503 not-yet          this server is behind what was asked for; come again
//	409 history-changed  what this client has seen is not part of the history any more
//
// A read takes a level: GET /kv/k?read=LEVEL. With "leader", which is the default, it sees every
// write that was acknowledged before. With "session" it is answered by any server, and sees at
// least what the client has seen: every answer has a header Position, which the client gives back
// as &seen=POSITION. With "stale" it sees whatever the server has, and a header Lag says how old
// that may be.
package api

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// The codes of problems, beside those of package server.
const (
	CodeNotLeader server.Code = "not-leader"
	CodeNoLeader  server.Code = "no-leader"
	CodeNotYet    server.Code = "not-yet"
	CodeVanished  server.Code = "history-changed"
)

// Store is a server.Store on a node.
type Store struct {
	Loop      *node.Loop
	ClientURL func(node.ID) string // where clients reach another node, or ""
	Levels    []replication.Level  // of reading, beside those that package replication knows
}

// patience is how long a read waits for the node to catch up. Its client may come again.
const patience = 2 * time.Second

// Look answers a read with what look finds in the machine. When it returns, look has ended, or is
// never called: a client may leave before its turn comes.
func (s *Store) Look(ctx context.Context, look func(*machine.Machine)) error {
	asks, once := exchangeOf(ctx), new(sync.Once)
	shown, err := node.Ask(ctx, s.Loop, func(reply func(replication.Shown)) any {
		return replication.Read{
			Level: asks.level, Seen: asks.seen, Until: s.Loop.Now() + patience,
			Look:  func(m *machine.Machine) { once.Do(func() { look(m) }) },
			Reply: reply,
		}
	})
	once.Do(func() {})
	if err = errors.Join(err, shown.Err); err == nil {
		asks.tell(shown)
	}
	if errors.Is(err, kv.ErrUnknown) { // a read leaves no doubt behind
		err = fmt.Errorf("%w: %v", replication.ErrNotYet, err)
	}
	return s.Problem(err)
}

// Get implements kv.Store.
func (s *Store) Get(ctx context.Context, key string) (it kv.Item, err error) {
	if err := kv.CheckKey(key); err != nil {
		return it, err
	}
	err = s.Look(ctx, func(m *machine.Machine) { it = m.Get(key) })
	return it, err
}

// Scan implements kv.Store.
func (s *Store) Scan(ctx context.Context, r kv.Range) (p kv.Page, err error) {
	if err := r.Check(); err != nil {
		return p, err
	}
	err = s.Look(ctx, func(m *machine.Machine) { p = m.Scan(r) })
	return p, err
}

// Write carries out a request that is well formed; once, if it is numbered.
func (s *Store) Write(ctx context.Context, q machine.Request) (machine.Answer, error) {
	r, err := node.Submit(ctx, s.Loop, q.Size(), func(reply func(replication.Result)) any {
		return replication.Write{Request: q, Reply: reply}
	})
	if err = errors.Join(err, r.Err); err == nil {
		exchangeOf(ctx).tell(replication.Shown{At: r.At})
	}
	forgotten := errors.Is(err, session.ErrForgotten) || errors.Is(err, session.ErrSuperseded)
	if errors.Is(err, kv.ErrUnknown) && !forgotten && (q.OpenSession || q.Identity.Number > 0) {
		err = fmt.Errorf("%w: %v", session.ErrInProgress, err) // it may be asked again without harm, and whichever node leads then knows
	}
	return r.Answer, s.Problem(err)
}

// Do implements kv.Store.
func (s *Store) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	return s.DoOnce(ctx, session.Identity{}, c)
}

// DoOnce implements server.Store.
func (s *Store) DoOnce(ctx context.Context, id session.Identity, c kv.Command) (kv.Result, error) {
	if err := c.Check(); err != nil {
		return kv.Result{}, err
	}
	a, err := s.Write(ctx, machine.Request{Identity: id, Command: c})
	return a.Result, err
}

// OpenSession implements server.Store.
func (s *Store) OpenSession(ctx context.Context) (session.ID, error) {
	a, err := s.Write(ctx, machine.Request{OpenSession: true, Tag: rand.Uint64()})
	return a.Session, err
}

// Problem puts what a node says into the words of HTTP. What it does not know, package server
// does.
func (s *Store) Problem(err error) error {
	leader, elsewhere := errors.AsType[replication.NotLeader](err)
	switch {
	case elsewhere:
		if url := s.ClientURL(node.ID(leader)); url != "" {
			p := server.NewProblem(http.StatusTemporaryRedirect, CodeNotLeader, "%v, at %s", err, url)
			p.Elsewhere = url
			return p
		}
		p := server.NewProblem(http.StatusServiceUnavailable, CodeNoLeader, "%v", err)
		if leader != 0 {
			p.Detail += ", and where clients reach that is not known here yet"
		}
		p.Header = http.Header{"Retry-After": {"0"}} // there may be one at any moment
		return p
	case errors.Is(err, replication.ErrVanished):
		return server.NewProblem(http.StatusConflict, CodeVanished, "%v", err)
	case errors.Is(err, replication.ErrNotYet):
		return server.NewProblem(http.StatusServiceUnavailable, CodeNotYet, "%v", err)
	}
	return err
}
