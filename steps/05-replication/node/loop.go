package node

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/steps/01-map/kv"
)

// Loop drives a node in the real world. It has the goroutine, the clock and the queue that the node
// lacks. Whatever arrives during a sync becomes the next batch.
type Loop struct {
	Room int           // how many bytes of requests may wait in the queue
	Wait time.Duration // how long a request may wait there

	began  time.Time
	inbox  chan *arrival
	queued atomic.Int64 // total size of the requests in inbox
	jobs   sync.WaitGroup
	ended  chan struct{} // closed when Run has stopped taking inputs
	err    error         // why it stopped
}

// arrival is an input waiting for its turn.
type arrival struct {
	input   any
	size    int         // the input's size in bytes
	request bool        // true for a client's request, false for a message
	urgent  bool        // false for a write, which can wait for others to share its sync
	claimed atomic.Bool // set when the node takes the input or the client withdraws it
}

// claim reports whether the caller is the first to claim a: the node, to take it, or the client, to
// withdraw it.
func (a *arrival) claim() bool { return a.claimed.CompareAndSwap(false, true) }

// gathering holds the inputs for the next turn.
type gathering struct {
	inputs []any
	size   int  // the inputs' total size in bytes
	urgent bool // whether the turn must begin without waiting for more writes
}

const (
	maxInbox  = 16 << 10
	turnBytes = 512 << 10             // roughly the most input per turn: the node is deaf while a turn lasts
	tick      = 10 * time.Millisecond // the time between turns when nothing arrives
)

// NewLoop returns a loop that has no node yet. A Loop is an Env.
func NewLoop() *Loop {
	return &Loop{
		Room:  8 << 20,
		Wait:  time.Second,
		began: time.Now(),
		inbox: make(chan *arrival, maxInbox),
		ended: make(chan struct{}),
	}
}

// Now implements Env. The clock starts at the time of day rather than at zero, so that two
// processes do not read the same times: replies repeat the time of the message they answer. After
// the start it only counts, so setting the time of day does not move it.
func (l *Loop) Now() time.Duration {
	return time.Duration(l.began.UnixNano()) + time.Since(l.began)
}

// Rand implements Env.
func (l *Loop) Rand() uint64 { return rand.Uint64() }

// Start implements Env.
func (l *Loop) Start(work, done func()) {
	l.jobs.Go(func() {
		work()
		select {
		case l.inbox <- &arrival{input: done}:
		case <-l.ended:
		}
	})
}

// Run drives n until ctx ends or the disk fails. Before it returns, it waits for the jobs that may
// still be using the disk.
//
// Each round waits for an input or a tick, takes whatever else is queued, runs a turn, syncs, and
// lets the replies and messages out. The conditions on urgent and Busy only save syncs: while the
// leader could not send new writes on anyway, they gather for one larger turn.
func (l *Loop) Run(ctx context.Context, n *Node, send func(Message)) error {
	defer l.jobs.Wait()
	defer close(l.ended)

	var out Outbox
	batch := gathering{urgent: true}
	firstTurn := true
	ticks := time.NewTicker(tick)

	for ctx.Err() == nil {
		if !batch.urgent {
			select {
			case a := <-l.inbox:
				l.take(a, &batch)
			case <-ticks.C:
				batch.urgent = true
			case <-ctx.Done():
			}
		}
		runtime.Gosched() // let requests that are about to arrive share this sync

		// In its first turn, a node only sets itself up: in step 07, the members precede any write.
		for !firstTurn && len(l.inbox) > 0 && batch.size < turnBytes {
			l.take(<-l.inbox, &batch)
		}
		if out.Busy && !batch.urgent && batch.size < turnBytes {
			continue // gather writes until a follower answers or the next tick comes
		}

		out = n.Handle(batch.inputs)
		if l.err = n.Sync(); l.err != nil {
			return l.err // no reply and no message may leave now
		}

		for _, reply := range out.Replies {
			reply()
		}
		for _, m := range out.Messages {
			send(m)
		}

		moreToApply := n.LastApplied < n.CommitIndex
		batch = gathering{urgent: moreToApply}
		firstTurn = false
	}

	l.err = errors.New("the node is closed")
	return nil
}

// take adds a, which has left the queue, to the batch, unless its client has withdrawn it.
func (l *Loop) take(a *arrival, batch *gathering) {
	if a.request {
		l.queued.Add(-int64(a.size))
	}
	if !a.claim() {
		return
	}

	batch.inputs = append(batch.inputs, a.input)
	batch.size += a.size
	if a.urgent {
		batch.urgent = true
	}
}

// Tell queues a message of size bytes for the next turn. It reports whether there was room.
func (l *Loop) Tell(m Message, size int) bool {
	return l.enter(&arrival{input: m, size: size, urgent: true})
}

func (l *Loop) enter(a *arrival) bool {
	select {
	case l.inbox <- a:
		return true
	default:
		return false
	}
}

// admit queues a request. It reports whether there was room.
func (l *Loop) admit(a *arrival) bool {
	room := int64(max(l.Room, a.size)) // a write that is alone may exceed Room
	queued := l.queued.Add(int64(a.size))
	if queued <= room && l.enter(a) {
		return true
	}
	l.queued.Add(-int64(a.size))
	return false
}

// Queued returns the number of waiting inputs and the total size of the requests among them.
func (l *Loop) Queued() (inputs int, bytes int64) { return len(l.inbox), l.queued.Load() }

// Ask gives the node an input and waits for the answer. The function input builds the input around
// the reply function that delivers the answer.
//
// An error that wraps kv.ErrUnknown means that the outcome is unknown. After any other error, the
// node has never heard of the input.
func Ask[T any](ctx context.Context, l *Loop, input func(reply func(T)) any) (T, error) {
	return await(ctx, l, &arrival{request: true, urgent: true}, input)
}

// Submit is Ask for a write of size bytes, which may wait for other writes to share its sync.
func Submit[T any](ctx context.Context, l *Loop, size int, input func(reply func(T)) any) (T, error) {
	return await(ctx, l, &arrival{request: true, size: size}, input)
}

// await queues a request and waits for its answer. A client that gives up races with the node to
// claim the request. If the client wins, the node will skip it, so it did not happen. If the node
// has won, it may have happened.
func await[T any](ctx context.Context, l *Loop, a *arrival, input func(reply func(T)) any) (answer T, err error) {
	answers := make(chan T, 1)
	a.input = input(func(t T) { answers <- t })
	if !l.admit(a) {
		return answer, fmt.Errorf("the queue is full: %w", kv.ErrOverloaded)
	}

	late := time.NewTimer(l.Wait)
	defer late.Stop()
	for {
		select {
		case answer = <-answers:
			return answer, nil
		case <-late.C:
			if a.claim() {
				return answer, fmt.Errorf("it has waited for %v in the queue: %w", l.Wait, kv.ErrOverloaded)
			}
			continue // too late to withdraw it: the node has taken it
		case <-ctx.Done():
			err = context.Cause(ctx)
		case <-l.ended:
			err = l.err
		}

		// The client has left or the node has ended. The outcome is known only if the node never
		// took the input, or has answered.
		if a.claim() {
			return answer, fmt.Errorf("while it waited in the queue: %w", err)
		}
		select {
		case answer = <-answers: // it arrived at the last moment
			return answer, nil
		default:
			return answer, fmt.Errorf("%w: %w", kv.ErrUnknown, err)
		}
	}
}
