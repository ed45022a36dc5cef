package durable

import (
	"errors"
	"fmt"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/queue"
)

// A request is in flight from when it enters the queue until it is withdrawn, refused or applied.
// A client may retry a request while its first try is still in flight. If the retry is refused, DoOnce must
// not answer "it did not happen", because the first try may still be applied. So the functions in this file
// count how many tries of each request are in flight.

// enqueue adds j to the queue, unless the queue is full.
func (s *Store) enqueue(j *job) (*queue.Place[*job], error) {
	size := j.request.Size()
	s.countInFlight(j, 1)
	place, err := s.queue.Enter(j, size, time.Now())
	if err != nil {
		s.countInFlight(j, -1)
	}
	return place, err
}

// withdraw removes j from the queue. It returns false if j has already left it.
func (s *Store) withdraw(j *job, place *queue.Place[*job]) bool {
	if !s.queue.Leave(place) {
		return false
	}
	s.countInFlight(j, -1)
	return true
}

// markDecided stops counting the given jobs as in flight. It is called once their commit has returned, with
// the commit's error. If that error wraps kv.ErrUnknown, the jobs may be in the journal, so they stay counted.
func (s *Store) markDecided(jobs []*job, err error) {
	if errors.Is(err, kv.ErrUnknown) {
		return
	}
	for _, j := range jobs {
		s.countInFlight(j, -1)
	}
}

// refuseLate refuses requests that have waited too long in the queue. It has a goroutine of
// its own, so it keeps working while the commit loop (Store.run) is stuck on a disk that hangs.
func (s *Store) refuseLate() {
	ticker := time.NewTicker(max(s.config.Queue.Wait/4, time.Millisecond))
	defer ticker.Stop()
	for {
		select {
		case now := <-ticker.C:
			s.refuse(s.queue.Late(now))
		case <-s.done:
			return
		}
	}
}

// refuse answers jobs that have waited too long in the queue with kv.ErrOverloaded.
func (s *Store) refuse(late []*job) {
	for _, j := range late {
		s.countInFlight(j, -1)
		j.finish(machine.Answer{}, fmt.Errorf("timed out after %v in the queue: %w", s.config.Queue.Wait, kv.ErrOverloaded))
	}
}

// countInFlight updates the count of in-flight tries of j's request. The parameter by is the amount to add: 1 or -1.
// A request without a session and sequence number is not counted.
func (s *Store) countInFlight(j *job, by int) {
	id := j.request.Identity
	if id == (session.Identity{}) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inFlight[id] += by
	if s.inFlight[id] == 0 {
		delete(s.inFlight, id)
	}
}

// isInFlight reports whether any try of the request with this identity is queued or being written.
func (s *Store) isInFlight(id session.Identity) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.inFlight[id] > 0
}
