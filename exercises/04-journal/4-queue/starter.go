//go:build starter

package queue

import "time"

// Enter puts work of size bytes at the end of the queue.
//
// EXERCISE 4.4: this version has room for everybody.
func (q *Queue[T]) Enter(work T, size int, now time.Time) (*Place[T], error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p := &Place[T]{work: work, size: size, since: now}
	p.at = q.line.PushBack(p)
	q.bytes += size
	q.signal()
	return p, nil
}

// late removes and returns the work that has waited too long.
//
// EXERCISE 4.4: nobody is ever too late.
func (q *Queue[T]) late(now time.Time) []T { return nil }
