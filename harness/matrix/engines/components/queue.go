package components

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/04-journal/queue"
)

// naiveQueue is the model of a queue.
type naiveQueue[T comparable] struct {
	queue.Config
	line []waiter[T]
}

type waiter[T any] struct {
	work  T
	size  int
	since time.Time
}

func (q *naiveQueue[T]) bytes() (sum int) {
	for _, w := range q.line {
		sum += w.size
	}
	return sum
}

func (q *naiveQueue[T]) overdue(now time.Time) bool {
	return len(q.line) > 0 && now.Sub(q.line[0].since) > q.Wait
}

func (q *naiveQueue[T]) enter(work T, size int, now time.Time) bool {
	if q.overdue(now) || len(q.line) > 0 && q.bytes()+size > q.Bytes {
		return false
	}
	q.line = append(q.line, waiter[T]{work, size, now})
	return true
}

func (q *naiveQueue[T]) leave(work T) bool {
	before := len(q.line)
	q.line = slices.DeleteFunc(q.line, func(w waiter[T]) bool { return w.work == work })
	return len(q.line) < before
}

func (q *naiveQueue[T]) late(now time.Time) (late []T) {
	for q.overdue(now) {
		late, q.line = append(late, q.line[0].work), q.line[1:]
	}
	return late
}

func (q *naiveQueue[T]) take(items, bytes int) (work []T) {
	for len(q.line) > 0 && len(work) < items && (len(work) == 0 || q.line[0].size <= bytes) {
		bytes -= q.line[0].size
		work, q.line = append(work, q.line[0].work), q.line[1:]
	}
	return work
}

// sameLength checks what a queue says of its length.
func (q *naiveQueue[T]) sameLength(r *round, items, bytes int) {
	r.need(items == len(q.line) && bytes == q.bytes(), "the queue says that it holds %d requests of %d bytes, but it should hold %d of %d", items, bytes, len(q.line), q.bytes())
}

// queueRun is a queue whose work is numbered from 0.
type queueRun struct {
	*round
	queue  *queue.Queue[int]
	naive  naiveQueue[int]
	places []*queue.Place[int]
	now    time.Time
}

// queueing uses sizes and times of a few units, so that they often meet the bounds exactly.
func queueing(r *round) {
	c := queue.Config{Bytes: 1 + r.IntN(12), Wait: time.Duration(1+r.IntN(4)) * time.Second}
	r.tell("a queue for %d bytes and %v", c.Bytes, c.Wait)
	q := &queueRun{round: r, queue: queue.New[int](c), naive: naiveQueue[int]{Config: c}, now: time.Unix(0, 0)}
	for range 100 {
		pick(r, q.enter, q.enter, q.enter, q.enter, q.leave, q.take, q.late, q.tick, q.tick)()
		items, bytes := q.queue.Len()
		q.naive.sameLength(r, items, bytes)
		r.need(items == 0 || len(q.queue.Ready()) > 0, "%d requests are in the queue, but Ready has no value, so nobody will come for them", items)
	}
}

func (q *queueRun) tick() {
	q.tell("a second passes")
	q.now = q.now.Add(time.Second)
}

func (q *queueRun) enter() {
	work, size := len(q.places), 1+q.IntN(5)
	q.tell("request %d comes, with %d bytes", work, size)
	place, err := q.queue.Enter(work, size, q.now)
	if !q.naive.enter(work, size, q.now) {
		q.need(err != nil, "request %d is let in, although it does not fit or the oldest request is overdue", work)
		return
	}
	q.must(fmt.Sprintf("entering request %d", work), err)
	q.places = append(q.places, place)
}

func (q *queueRun) leave() {
	if len(q.places) == 0 {
		return
	}
	work := max(0, len(q.places)-1-q.IntN(4))
	q.tell("request %d leaves", work)
	q.same(fmt.Sprintf("was request %d still in the queue when it left", work), fmt.Sprint(q.queue.Leave(q.places[work])), fmt.Sprint(q.naive.leave(work)))
}

func (q *queueRun) late() {
	q.tell("late requests are removed")
	q.same("the late requests", fmt.Sprint(q.queue.Late(q.now)), fmt.Sprint(q.naive.late(q.now)))
}

func (q *queueRun) take() {
	select {
	case <-q.queue.Ready():
	default:
	}
	items, bytes := 1+q.IntN(4), 1+q.IntN(8)
	q.tell("up to %d requests and %d bytes are taken", items, bytes)
	work, late := q.queue.Take(items, bytes, q.now)
	q.same("the requests that Take finds late", fmt.Sprint(late), fmt.Sprint(q.naive.late(q.now)))
	q.same("the requests that Take takes", fmt.Sprint(work), fmt.Sprint(q.naive.take(items, bytes)))
}
