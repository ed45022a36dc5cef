package stories_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"zeyrho/harness/lab/cast"
	"zeyrho/harness/lab/story"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/mapped"
)

// drawnLock is a slowLock that knows who holds it, and who waits for it.
type drawnLock struct {
	slowLock
	cast *cast.Cast

	guard                     sync.Mutex
	latest                    string // the client whose request began last
	paused                    string // the client that is paused while it holds the lock, if any
	readers, writers, waiting []string
}

func newDrawnLock(c *cast.Cast, slow slowLocks) *drawnLock {
	l := &drawnLock{slowLocks: slow, cast: c}
	c.Paint(l.paint)
	return l
}

// ask is like Cast.Ask, but also records the client's name. Each request reaches the lock before the
// next begins, so the lock can attribute it to that client.
func (l *drawnLock) ask(client string, r cast.Request) {
	l.cast.Ask(client, cast.Request{Words: r.Words, Send: func(ctx context.Context) (string, error) {
		l.note(func() { l.latest = client })
		return r.Send(ctx)
	}})
}

func (l *drawnLock) note(change func()) {
	l.guard.Lock()
	change()
	l.guard.Unlock()
}

func (l *drawnLock) take(lock func(), holders *[]string) {
	var client string
	l.note(func() {
		client = l.latest
		l.waiting = append(l.waiting, client)
	})
	lock()
	l.note(func() {
		l.waiting = slices.DeleteFunc(l.waiting, func(w string) bool { return w == client })
		*holders = append(*holders, client)
	})
	l.cast.Look()

	l.note(func() { l.paused = cmp.Or(l.paused, client) })
	l.holding.Here()
	l.note(func() {
		if l.paused == client {
			l.paused = ""
		}
	})
}

// release unlocks, and removes the most recent holder from the picture. Any earlier holder is paused,
// so it cannot be the one that unlocks.
func (l *drawnLock) release(unlock func(), holders *[]string) {
	l.note(func() { *holders = (*holders)[:max(len(*holders)-1, 0)] })
	unlock()
}

func (l *drawnLock) Lock()    { l.take(l.mu.Lock, &l.writers) }
func (l *drawnLock) RLock()   { l.take(l.mu.RLock, &l.readers) }
func (l *drawnLock) Unlock()  { l.release(l.slowLock.Unlock, &l.writers) }
func (l *drawnLock) RUnlock() { l.release(l.slowLock.RUnlock, &l.readers) }

func (l *drawnLock) paint(p *story.Picture) {
	l.guard.Lock()
	defer l.guard.Unlock()
	lane := func(name string, clients []string, box story.Box) {
		lane := story.Lane{Owner: "the lock", Name: name}
		for _, box.Text = range clients {
			box.Note = ""
			if box.Text == l.paused {
				box.Note = "paused"
			}
			lane.Boxes = append(lane.Boxes, box)
		}
		p.Lanes = append(p.Lanes, lane)
	}
	lane("readers", l.readers, story.Box{Hue: 1})
	lane("writer", l.writers, story.Box{Hue: 5, Style: story.Held})
	lane("waiting", l.waiting, story.Box{Style: story.Pending})
}

// processes draws the shared file between two processes, and how far each has replayed it.
func processes(hers, his *mapped.Store) func(*story.Picture) {
	return func(p *story.Picture) {
		file := story.Lane{Owner: "the shared file", Name: "log"}
		log := mapped.NewReader(story.Peek[mapped.Memory](hers, "mem"))
		for e, ok, _ := log.Next(); ok; e, ok, _ = log.Next() {
			text := fmt.Sprintf("put %s %s", e.Command.Key, e.Command.Value)
			file.Boxes = append(file.Boxes, story.Box{Text: text, Note: fmt.Sprint("entry ", e.Version), Hue: 1})
		}
		p.Lanes = slices.Concat(process("Alice's process", hers), []story.Lane{file}, process("Bob's process", his))
	}
}

func process(name string, s *mapped.Store) []story.Lane {
	m := story.Peek[*kv.Map](s, "m")
	replayed := story.Lane{Owner: name, Name: "replayed"}
	if m.Applied() > 0 {
		replayed.Boxes = []story.Box{{Text: fmt.Sprint("up to entry ", m.Applied())}}
	}
	keys := story.Lane{Owner: name, Name: "own map"}
	for _, it := range m.Scan(kv.Range{}).Items {
		keys.Boxes = append(keys.Boxes, story.Box{Text: fmt.Sprintf("%s: %s", it.Key, it.Value), Hue: 3})
	}
	return []story.Lane{replayed, keys}
}
