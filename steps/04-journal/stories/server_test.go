package stories_test

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/cast/slowdisk"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/support/dump"
)

// server is step 04's store on a simulated disk, through all its restarts.
type server struct {
	cast   *cast.Cast
	queue  queue.Config
	disk   *slowdisk.Disk
	engine *durable.Engine
	store  *durable.Store // nil if it has refused to open
}

func start(c *cast.Cast) *server { return startWith(c, queue.Config{}) }

func startWith(c *cast.Cast, q queue.Config) *server {
	s := &server{cast: c, queue: q}
	c.Paint(s.paint)
	s.open(slowdisk.New(c))
	return s
}

// open wires up the store as store.Open does, but without randomness. It reports whether the store has opened.
func (s *server) open(d *slowdisk.Disk) bool {
	s.disk, s.store = d, nil
	e, err := durable.OpenEngine(d, durable.Config{Incarnation: "s", Journal: journal.Config{ID: 1}})
	if err != nil {
		s.cast.ShowWrapped(err.Error())
		return false
	}
	d.Watch()
	store := durable.NewStore(e, durable.StoreConfig{Queue: s.queue})
	s.cast.T.Cleanup(func() { store.Close() })
	s.engine, s.store = e, store
	return true
}

// restart abandons the store wherever it is, and opens another on what is left of its disk.
func (s *server) restart(why string, left func() *slowdisk.Disk) {
	s.cast.Then(why+", and the store restarts", func() {
		if s.open(left()) {
			s.cast.ShowWrapped("found: " + s.store.Found().String())
		}
	})
}

func (s *server) garbled(text string) func() *slowdisk.Disk {
	return func() *slowdisk.Disk { return s.disk.Garbled(text) }
}

func (s *server) ask(client string, r cast.Request) {
	if s.store == nil {
		r.Send = func(context.Context) (string, error) { return "error: the store has refused to open", nil }
	}
	s.cast.Ask(client, r)
}

func (s *server) get(client, seat string) { s.ask(client, cast.Get(s.store, seat)) }

func (s *server) book(client, seat string) {
	s.ask(client, cast.Write(s.store.Do, cast.Book(seat, client)))
}

func (s *server) bookOnce(client, seat string, id session.Identity) {
	store := s.store
	once := func(ctx context.Context, c kv.Command) (kv.Result, error) { return store.DoOnce(ctx, id, c) }
	r := cast.Write(once, cast.Book(seat, client))
	r.Words += fmt.Sprintf(" (request %s)", id)
	s.ask(client, r)
}

// firstOfSession opens a session and returns the identity of its first request. It calls the engine
// directly, while the store is idle, because Store.OpenSession would give the session a random name.
func (s *server) firstOfSession() session.Identity {
	s.cast.Move("Alice opens a session")
	answers, err := s.engine.Commit([]machine.Request{{OpenSession: true, Tag: 1}})
	if err != nil {
		s.cast.T.Fatal(err)
	}
	return session.Identity{Session: answers[0].Session, Number: 1}
}

func (s *server) slowSync() { s.cast.Then("the disk becomes slow to sync", s.disk.Syncing.Arm) }

// endSync ends one sync, and holds up the next.
func (s *server) endSync() {
	s.cast.Then("one sync ends", func() {
		s.disk.Syncing.Arm()
		s.disk.Syncing.Resume()
	})
}

// dump shows the log's frames and entries.
func (s *server) dump() {
	s.cast.Move("dump the log")
	var text strings.Builder
	if err := dump.Journal(&text, s.disk.Killed(), machine.Describe); err != nil && !errors.Is(err, dump.ErrBad) {
		s.cast.ShowWrapped(err.Error())
	}
	for line := range strings.SplitSeq(text.String(), "\n") {
		if frameOrEntry, ok := strings.CutPrefix(line, "  "); ok {
			s.cast.Show("%s", frameOrEntry)
		}
	}
}

// pauseInMap stops the next command inside the map.
func (s *server) pauseInMap() *cast.Pause {
	pause := s.cast.NewPause()
	pause.Arm()
	m := story.Peek[*machine.Machine](s.engine, "machine.Machine")
	m.Map = slowMap{m.Map, pause}
	return pause
}

type slowMap struct {
	machine.Map
	pause *cast.Pause
}

func (m slowMap) Apply(e kv.Entry) kv.Result {
	m.pause.Here()
	return m.Map.Apply(e)
}
