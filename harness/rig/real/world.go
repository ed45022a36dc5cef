// Package real starts processes, injects faults into them and into the links between them, and cleans up
// afterwards.
//
// A World owns processes and proxies on the loopback interface. A Process is one program, with its
// output kept. A Client is a step's shell at the end of a pipe, which takes one operation at a
// time. A Proxy is a link that can be cut, frozen, slowed or made to lose a reply. Builder builds
// the programs, and Film makes the disk images that a power loss could leave behind. Nothing here
// knows about scenarios or judges a history.
package real

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
)

// ErrClosed is returned when something is started in a world that was closed.
var ErrClosed = errors.New("the world is closed")

// World owns every process and every proxy of a run.
//
// Invariants:
//   - When Close returns, everything started in the world is dead and has been waited for.
//   - Nothing is started once it is closed.
//
// If the harness itself dies, each subreaper kills its program; see Spec.Keeper. Linux kills the other
// processes, though not their children. macOS has no such feature. There, a harness leaves those
// behind if it is killed with SIGKILL, or if it panics outside the goroutine that defers Close.
// (Clients end with their pipe.)
//
// A World is safe for use by several goroutines.
type World struct {
	mu     sync.Mutex
	closed bool
	things []closer
	starts chan func() // run by the one thread that starts processes
	once   sync.Once
}

// closer is something that a world owns: kill tells it to end, and end waits until it has.
type closer interface {
	kill()
	end()
}

// NewWorld returns an empty world, which closes itself when ctx ends. The caller must defer Close,
// so that a panic leaves no process behind either.
func NewWorld(ctx context.Context) *World {
	w := &World{starts: make(chan func())}
	go w.starter(context.AfterFunc(ctx, w.Close))
	return w
}

// starter starts all processes from one thread. On Linux, a child is killed as soon as the thread
// that started it ends, even if the process lives on. So that thread must live as long as the
// world. It stays locked on purpose: it ends with this goroutine.
func (w *World) starter(stopWatchingContext func() bool) {
	defer stopWatchingContext()
	runtime.LockOSThread()
	for start := range w.starts {
		start()
	}
}

// own runs start in the starter's thread. If that succeeds, it adds thing to the world.
func (w *World) own(thing closer, start func() error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return ErrClosed
	}
	started := make(chan error)
	w.starts <- func() { started <- start() }
	err := <-started
	if err == nil {
		w.things = append(w.things, thing)
	}
	return err
}

// disown forgets something that has ended by itself.
func (w *World) disown(c closer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.things = slices.DeleteFunc(w.things, func(thing closer) bool { return thing == c })
}

// Close kills whatever still runs and returns when it is gone. It may be
// called more than once.
func (w *World) Close() {
	w.once.Do(w.close)
}

func (w *World) close() {
	w.mu.Lock()
	w.closed = true
	things := slices.Clone(w.things)
	w.mu.Unlock()
	for _, thing := range things {
		thing.kill()
	}
	for _, thing := range things {
		thing.end()
	}
	close(w.starts)
}
