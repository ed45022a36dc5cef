package models_test

import (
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
