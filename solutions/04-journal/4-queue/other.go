//go:build solution

package queue

import "time"

func (q *Queue[T]) Enter(work T, size int, now time.Time) (*Place[T], error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.line.Len() > 0 && (q.bytes+size > q.config.Bytes || q.stuck(now)) {
		return nil, ErrFull
	}
	p := &Place[T]{work: work, size: size, since: now}
	p.at = q.line.PushBack(p)
	q.bytes += size
	q.signal()
	return p, nil
}

// stuck reports whether the first in line has waited too long.
func (q *Queue[T]) stuck(now time.Time) bool {
	first := q.line.Front()
	return first != nil && now.Sub(first.Value.(*Place[T]).since) > q.config.Wait
}

func (q *Queue[T]) late(now time.Time) (late []T) {
	for q.stuck(now) {
		p := q.line.Front().Value.(*Place[T])
		q.remove(p)
		late = append(late, p.work)
	}
	return late
}
