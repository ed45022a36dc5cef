package node

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// Loop is the event loop that runs a node in a real process, as opposed to a simulation. A Node has no goroutine,
// clock or input queue of its own, so Loop supplies them. Each iteration, called a turn, handles one batch of
// inputs and syncs the disk. Whatever arrives during a sync becomes the next batch.
type Loop struct {
	Room int           // how many bytes of requests may wait in the queue
	Wait time.Duration // how long a request may wait in the queue

	began  time.Time
	inbox  chan *arrival
	queued atomic.Int64 // total size of the requests in inbox
	jobs   sync.WaitGroup
	ended  chan struct{} // closed when Run has stopped taking inputs
	err    error         // why Run stopped
}

// arrival is an input that waits in the loop's queue.
type arrival struct {
	input   any
	size    int         // the input's size in bytes
	request bool        // true for a client's request, false for a message
	urgent  bool        // whether the node must handle the input at once; false for a write, which can wait to share a sync
	claimed atomic.Bool // set when the node takes the input or the client withdraws it
}

// claim reports whether the caller is the first to claim the input. The node calls claim before it handles the
// input, and a client calls claim to withdraw the input. Only one of them can succeed.
func (a *arrival) claim() bool { return a.claimed.CompareAndSwap(false, true) }

// gathering is the next batch of inputs, while Loop.gather collects it.
type gathering struct {
	inputs []any
	size   int  // the inputs' total size in bytes
	urgent bool // whether the batch must be handled now, without waiting for more writes
}

const (
	maxInbox = 16 << 10
	tick     = 10 * time.Millisecond // how often the loop runs the node when no input arrives
)

var turnBytes = 512 << 10 // roughly the most bytes of input in one batch, so that new messages don't wait long

// NewLoop returns a Loop, which is also the Env for a node. The node itself is passed to Run later.
func NewLoop() *Loop {
	return &Loop{
		Room:  8 << 20,
		Wait:  time.Second,
		began: time.Now(),
		inbox: make(chan *arrival, maxInbox),
		ended: make(chan struct{}),
	}
}

// Now implements Env. The clock is monotonic: setting the system's time does not move it.
//
// It starts at the wall-clock time, not at zero, so that a restarted node does not reuse earlier times. That
// matters because a reply echoes the time at which the original message was sent. If times were reused, a reply to
// a message from before the restart could look recent.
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
// Each iteration is one turn: handle a batch of inputs, sync, and only then send the replies and messages.
func (l *Loop) Run(ctx context.Context, n *Node, send func(Message)) error {
	defer l.jobs.Wait()
	defer close(l.ended)
	ticks := time.NewTicker(tick)

	var inputs []any // the first batch is empty; it lets the modules set themselves up
	for ctx.Err() == nil {
		out := n.Handle(inputs)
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
		inputs = l.gather(ctx, ticks.C, moreToApply, out.Busy)
	}

	l.err = errors.New("the node is closed")
	return nil
}

// gather returns the next batch of inputs. It normally waits for an input or a tick. If the parameter urgent is
// true, it does not wait.
//
// The parameter busy is true if the leader cannot send more entries to its followers yet. A new write could not be
// sent anyway, so gather then goes on collecting writes until a tick or an urgent input arrives, or the batch is
// full.
func (l *Loop) gather(ctx context.Context, ticks <-chan time.Time, urgent, busy bool) []any {
	batch := gathering{urgent: urgent}
	for {
		if !batch.urgent {
			select {
			case a := <-l.inbox:
				l.take(a, &batch)
			case <-ticks:
				batch.urgent = true
			case <-ctx.Done():
				return batch.inputs
			}
		}
		runtime.Gosched() // let requests that are about to arrive share this sync

		for len(l.inbox) > 0 && batch.size < turnBytes {
			l.take(<-l.inbox, &batch)
		}
		if !busy || batch.urgent || batch.size >= turnBytes {
			return batch.inputs
		}
	}
}

// take adds a dequeued input to the batch. It skips an input that its client has withdrawn.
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
