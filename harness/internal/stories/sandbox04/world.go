package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/internal/stories/ledger"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/sys/settle"
	"zeyrho/harness/internal/sys/stacktrace"
	"zeyrho/harness/internal/text/plain"
	"zeyrho/harness/simdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/04-journal/store"
)

const (
	redraw   = ""               // the move that only draws the picture
	patience = 5 * time.Second  // with a move, which takes a millisecond unless the store loops
	forever  = 1000 * time.Hour // the clock is stopped, so nobody waits too long in the queue
)

var clientMove = regexp.MustCompile(`^([\pL\d]+): (get [^\pZ\pC"]+|put [^\pZ\pC"]+ [^\pZ\pC"]+(?: if absent)?)$`)

// world is the store, its disk and its clients. Between moves, all other goroutines are blocked.
type world struct {
	said, harm string            // what the current move prints
	outsiders  map[string]string // the goroutines that no move waits for
	disk       *simdisk.Disk
	store      *durable.Store // nil while it is down
	endSync    chan struct{}  // a sync is under way until it receives from this
	syncs      atomic.Int32   // how many syncs have begun during this move
	syncing    atomic.Int32   // how many are under way
	waiting    []*call        // in the order of their requests
	ledger     *ledger.Ledger
}

// call is a client's request that the store is working on.
type call struct {
	*ledger.Request
	isWrite bool
	answer  chan func() // gets the function that enters the answer in the ledger
}

// play starts a new store, makes the moves, and prints what the last one does.
func play(moves []string) error {
	runtime.GOMAXPROCS(1)
	settle.StartCollector()
	w := &world{disk: simdisk.New()}
	w.ledger = ledger.New(w.hurt, w.say)
	moves = append([]string{"start"}, moves...)
	results := make(chan error)
	go func() {
		w.outsiders = settle.Goroutines()
		for _, move := range moves {
			results <- w.tell(move)
		}
	}()
	for range moves {
		select {
		case err := <-results:
			if err != nil {
				return err
			}
		case <-time.After(patience):
			return fmt.Errorf("that move never ends: the store %s", stacktrace.Spinning(settle.Stacks()))
		}
	}
	fmt.Print(cmp.Or(plain.Printable(w.said+w.harm), "  nothing changes\n"))
	return nil
}

// tell makes a move, and draws the picture if that has changed.
func (w *world) tell(move string) error {
	w.said, w.harm = "", ""
	before := w.picture()
	err := w.move(storyrun.Tidy(move))
	if after := w.picture(); after != before || move == redraw {
		w.said += after
	}
	return err
}

func (w *world) hurt(format string, args ...any) {
	w.harm += storyrun.HarmMark + fmt.Sprintf(format, args...) + "\n"
}

func (w *world) say(format string, args ...any) { w.said += "  " + fmt.Sprintf(format, args...) + "\n" }

func (w *world) move(line string) error {
	words := clientMove.FindStringSubmatch(line)
	switch {
	case line == redraw:
	case line == "power-loss":
		w.stop(w.disk.After(nil))
	case line == "start":
		return w.start()
	case line != "kill" && line != "sync" && words == nil:
		return fmt.Errorf("%q is not a move; these are:\n%s", line, help)
	case w.store == nil:
		return errors.New("the store is down: start it first")
	case line == "kill":
		w.stop(w.disk.Clone())
	case line == "sync" && w.syncing.Load() == 0:
		return errors.New("the store has not asked for a sync")
	case line == "sync":
		w.endSync <- struct{}{}
		w.run(nil)
	default:
		return w.ask(words[1], words[2])
	}
	return nil
}

// start opens the store by the step's own recipe. The syncs of a start end by themselves.
func (w *world) start() error {
	if w.store != nil {
		return errors.New("the store is running")
	}
	s, err := store.Open(w.disk, store.Config{Queue: queue.Config{Wait: forever}})
	if err != nil {
		return fmt.Errorf("the store refuses to start: %w", err)
	}
	w.store, w.endSync = s, make(chan struct{})
	w.disk.Before = func(op simdisk.Op) {
		if op.Kind == simdisk.Sync {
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
func (w *world) stop(left *simdisk.Disk) {
	for _, c := range w.waiting {
		w.say("%s gets no answer", c.Client)
	}
	w.disk, w.store, w.waiting = left, nil, nil
	w.syncing.Store(0)
}

func (w *world) ask(client, request string) error {
	if slices.ContainsFunc(w.waiting, func(c *call) bool { return c.Client == client }) {
		return fmt.Errorf("%s is still waiting for an answer; let somebody else ask", client)
	}
	words, s := strings.Fields(request), w.store
	c := &call{isWrite: words[0] == "put", answer: make(chan func(), 1)}
	if c.isWrite {
		command := kv.Put(words[1], []byte(words[2]))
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
			w.say("%s hears %s", c.Client, c.Heard)
		default:
			still = append(still, c)
		}
	}
	w.waiting = still

	switch queued, _ := w.store.Queued(); {
	case !slices.Contains(still, asked):
	case queued > 0 && asked.isWrite:
		w.say("%s waits in the queue", asked.Client)
	default:
		w.say("%s waits", asked.Client)
	}
	if w.syncs.Swap(0) > 0 {
		w.say("the store asks for a sync")
	}
	if len(still) > 0 && w.syncing.Load() == 0 {
		w.hurt("%s has no answer, but the store %s.", still[0].Client, cmp.Or(stacktrace.Locked(settle.Stacks()), "has stopped working"))
	}
}
