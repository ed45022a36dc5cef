package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/sys/settle"
	"zeyrho/harness/internal/sys/stacktrace"
	"zeyrho/harness/internal/text/plain"
	"zeyrho/harness/simdisk"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/04-journal/store"
)

const (
	redraw   = ""               // the move that only draws the picture
	patience = 5 * time.Second  // with a move, which takes a millisecond unless the store loops
	forever  = 1000 * time.Hour // the clock is stopped, so nobody waits too long in the queue
)

var clientMove = regexp.MustCompile(`^([\pL\d]+) ?: ?(get [^\pZ\pC"]+|put [^\pZ\pC"]+ [^\pZ\pC"]+(?: if absent)?)$`)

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
	judge      judge
}

// play starts a new store, makes the moves, and prints what the last one does.
func play(moves []string) error {
	runtime.GOMAXPROCS(1)
	settle.StartCollector()
	w := &world{disk: simdisk.New(), judge: judge{calls: map[string][]*call{}}}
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
	err := w.move(move)
	if after := w.picture(); after != before || move == redraw {
		w.said += after
	}
	return err
}

func (w *world) hurt(format string, args ...any) {
	w.harm += "✗ " + fmt.Sprintf(format, args...) + ".\n"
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
	w.judge.starts = append(w.judge.starts, s.Stats().Last)
	w.run(nil)
	w.audit()
	return nil
}

// stop abandons the store's goroutines wherever they are.
func (w *world) stop(left *simdisk.Disk) {
	for _, c := range w.waiting {
		w.say("%s gets no answer", c.client)
	}
	w.disk, w.store, w.waiting = left, nil, nil
	w.syncing.Store(0)
}

func (w *world) ask(client, request string) error {
	if slices.ContainsFunc(w.waiting, func(c *call) bool { return c.client == client }) {
		return fmt.Errorf("%s is still waiting for an answer; let somebody else ask", client)
	}
	words := strings.Fields(request)
	c := &call{client: client, request: request, op: history.Op{Kind: history.Kind(words[0]), Key: words[1]}}
	w.judge.begin(c)
	w.waiting = append(w.waiting, c)
	if c.op.Kind == history.Get {
		go c.get(w.store)
	} else {
		go c.put(w.store, words[2], len(words) > 3)
	}
	w.run(c)
	return nil
}

// run lets the store work until it is blocked, and tells what has happened. asked is the move's request, or nil.
func (w *world) run(asked *call) {
	settle.Wait(w.outsiders)
	var still []*call
	for _, c := range w.waiting {
		if !c.answered.Load() {
			still = append(still, c)
			continue
		}
		w.say("%s hears %s", c.client, c.answer)
		if although := w.judge.end(c); although != "" {
			w.hurt("%s hears %s, %s", c.client, c.answer, although)
			w.judge.forgive(c)
		}
	}
	w.waiting = still

	switch queued, _ := w.store.Queued(); {
	case !slices.Contains(still, asked):
	case queued > 0 && asked.op.Kind == history.Put:
		w.say("%s waits in the queue", asked.client)
	default:
		w.say("%s waits", asked.client)
	}
	if w.syncs.Swap(0) > 0 {
		w.say("the store asks for a sync")
	}
	if len(still) > 0 && w.syncing.Load() == 0 {
		w.hurt("%s has no answer, but the store %s", still[0].client, cmp.Or(stacktrace.Locked(settle.Stacks()), "has stopped working"))
	}
}

// audit reads every key that clients have used, so that a lost write shows before somebody asks for it.
func (w *world) audit() {
	for _, key := range slices.Sorted(maps.Keys(w.judge.calls)) {
		c := &call{op: history.Op{Kind: history.Get, Key: key}}
		w.judge.begin(c)
		c.get(w.store)
		if although := w.judge.end(c); although != "" {
			w.hurt("Now %s is %s, %s", key, strings.Replace(c.answer, "not found", "gone", 1), although)
		}
		c.op.Outcome = history.Unknown // no client has heard it
	}
}
