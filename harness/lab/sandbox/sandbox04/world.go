// Package sandbox04 plays the moves of make sandbox-4: step 04, on a simulated disk whose syncs the reader ends.
package sandbox04

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/lab/sandbox/ledger"
	"zeyrho/harness/lab/story"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/settle"
	"zeyrho/harness/util/stacktrace"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/04-journal/store"
)

const forever = 1000 * time.Hour // the clock is stopped, so nobody waits too long in the queue

// world is the store, its disk and its clients. Between moves, all other goroutines are blocked.
type world struct {
	story     *story.Story
	harms     []string          // what the current move has done, which is told after its answers
	outsiders map[string]string // the goroutines that no move waits for
	disk      *memdisk.Disk
	store     *durable.Store // nil while it is down
	endSync   chan struct{}  // a sync is under way until it receives from this
	syncs     atomic.Int32   // how many syncs have begun during this move
	syncing   atomic.Int32   // how many are under way
	waiting   []*call        // in the order of their requests
	ledger    *ledger.Ledger
}

// call is a client's request that the store is working on.
type call struct {
	*ledger.Request
	isWrite bool
	answer  chan func() // gets the function that enters the answer in the ledger
}

// NewPlayer returns the player of a store that has an empty disk, and has not been started.
func NewPlayer(s *story.Story) story.Player {
	runtime.GOMAXPROCS(1)
	settle.StartCollector()
	w := &world{story: s, disk: memdisk.New(), outsiders: settle.Goroutines()}
	w.ledger = ledger.New(w.hurt, s.Show)
	s.Paint(w.paint)
	return func(client string, words []string) error {
		err := w.move(client, storyrun.Unquoted(words))
		for _, harm := range w.harms {
			s.Show("%s", storyrun.HarmMark+harm)
		}
		w.harms = nil
		return err
	}
}

func (w *world) hurt(format string, args ...any) {
	w.harms = append(w.harms, fmt.Sprintf(format, args...))
}

var (
	requests = []string{"put", "get", "delete"}
	verbs    = append([]string{"sync", "kill", "power-loss", "start"}, requests...)
)

// check refuses words that are no move.
func check(client string, words []string) error {
	switch verb := words[0]; {
	case !slices.Contains(verbs, verb):
		return fmt.Errorf("%w: %.40q is not a move", story.ErrMisread, verb)
	case client == "" && !slices.Contains(requests, verb) && len(words) > 1:
		return fmt.Errorf("%w: %s takes no arguments", story.ErrMisread, verb)
	case client == "" && !slices.Contains(requests, verb):
		return nil
	case client == "", !isRequest(words):
		return fmt.Errorf("%w. Usage:\n  Alice: put KEY VALUE [if absent]\n  Alice: get KEY\n  Alice: delete KEY", story.ErrMisread)
	}
	return kv.CheckKey(words[1])
}

func isRequest(words []string) bool {
	if words[0] == "put" {
		return len(words) == 3 || len(words) == 5 && words[3] == "if" && words[4] == "absent"
	}
	return slices.Contains(requests, words[0]) && len(words) == 2
}

func (w *world) move(client string, words []string) error {
	if err := check(client, words); err != nil {
		return err
	}
	switch verb := words[0]; {
	case verb == "power-loss":
		w.stop(w.disk.After(nil))
	case verb == "start":
		return w.start()
	case w.store == nil:
		return errors.New("the store is down: start it first")
	case verb == "kill":
		w.stop(w.disk.Clone())
	case verb == "sync" && w.syncing.Load() == 0:
		return errors.New("no sync is in progress")
	case verb == "sync":
		w.endSync <- struct{}{}
		w.run(nil)
	default:
		return w.ask(client, words)
	}
	return nil
}

// start opens the store by the step's own recipe. The syncs of a start end by themselves.
func (w *world) start() error {
	if w.store != nil {
		return errors.New("the store is already running")
	}
	w.story.Accept(verbs, requests)
	s, err := store.Open(w.disk, store.Config{Queue: queue.Config{Wait: forever}})
	if err != nil {
		return fmt.Errorf("the store refuses to start: %w", err)
	}
	w.store, w.endSync = s, make(chan struct{})
	w.disk.Before = func(op memdisk.Op) {
		if op.Kind == memdisk.Sync {
			w.syncs.Add(1)
			w.syncing.Add(1)
			<-w.endSync
			w.syncing.Add(-1)
		}
	}
	w.run(nil)
	w.ledger.Audit(w.machine().Get, "the store lacks it")
	return nil
}

// stop abandons the store's goroutines wherever they are.
func (w *world) stop(left *memdisk.Disk) {
	for _, c := range w.waiting {
		w.story.Show("%s gets no answer", c.Client)
	}
	w.disk, w.store, w.waiting = left, nil, nil
	w.syncing.Store(0)
}

func (w *world) ask(client string, words []string) error {
	if slices.ContainsFunc(w.waiting, func(c *call) bool { return c.Client == client }) {
		return fmt.Errorf("%s is still waiting for an answer; let somebody else ask", client)
	}
	s, c := w.store, &call{isWrite: words[0] != "get", answer: make(chan func(), 1)}
	if c.isWrite {
		command := kv.Delete(words[1])
		if words[0] == "put" {
			command = kv.Put(words[1], []byte(words[2]))
		}
		if len(words) > 3 {
			command = command.IfAbsent()
		}
		c.Request = w.ledger.Write(client, command)
		go func() {
			result, err := s.Do(context.Background(), command)
			c.answer <- func() { w.ledger.Wrote(c.Request, result, err) }
		}()
	} else {
		c.Request = w.ledger.Read(client, words[1])
		go func() {
			it, err := s.Get(context.Background(), words[1])
			c.answer <- func() { w.ledger.Found(c.Request, it, err) }
		}()
	}
	w.waiting = append(w.waiting, c)
	w.run(c)
	return nil
}

// run lets the store work until it is blocked, and tells what has happened. asked is the move's request, or nil.
func (w *world) run(asked *call) {
	settle.Wait(w.outsiders)
	var still []*call
	for _, c := range w.waiting {
		select {
		case enter := <-c.answer:
			enter()
			w.story.Answer(c.Client, c.Heard)
		default:
			still = append(still, c)
		}
	}
	w.waiting = still

	switch queued, _ := w.store.Queued(); {
	case !slices.Contains(still, asked):
	case queued > 0 && asked.isWrite:
		w.story.Show("%s waits in the queue", asked.Client)
	default:
		w.story.Show("%s waits", asked.Client)
	}
	if w.syncs.Swap(0) > 0 {
		w.story.Show("the store starts a sync")
	}
	if len(still) > 0 && w.syncing.Load() == 0 {
		w.hurt("%s has no answer, but the store %s.", still[0].Client, cmp.Or(stacktrace.Locked(settle.Stacks()), "has stopped working"))
	}
}
