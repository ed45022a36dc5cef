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
// The functions here count each request's tries that are in flight, so that DoOnce never says "it did not
// happen" about a retry whose original may still be applied.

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

// markDecided stops counting jobs as in flight once their commit has returned. err is the commit's error;
// if it wraps kv.ErrUnknown, the jobs may be in the journal, so they stay counted.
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

// countInFlight adjusts, by 1 or -1, the number of tries of j's request that are in flight. A request without a session
// and sequence number is not counted.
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
