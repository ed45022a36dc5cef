package clustersim

import "time"

// clock is a node's idea of the time. It may run fast, run slow or stop, but it goes back only
// between two processes. It uses only integers, so that it behaves the same on every machine.
type clock struct {
	since time.Duration // the world's time when the rate was last set
	read  time.Duration // what the clock showed then
	rate  int64         // speed in millionths: 1,000,000 is correct, 0 is stopped
}

const right = 1_000_000

// at returns what the clock shows when the world's time is now.
func (c *clock) at(now time.Duration) time.Duration {
	return c.read + (now-c.since)*time.Duration(c.rate)/right
}

// when returns the world's time at which the clock will show t, if it ever will.
func (c *clock) when(t, now time.Duration) (at time.Duration, ok bool) {
	if t <= c.at(now) {
		return now, true
	}
	if c.rate == 0 || t-c.read > time.Hour {
		return 0, false
	}
	rate := time.Duration(c.rate)
	return c.since + ((t-c.read)*right+rate-1)/rate, true
}

// set changes the clock's rate from now on.
func (c *clock) set(rate int64, now time.Duration) {
	c.read, c.since, c.rate = c.at(now), now, rate
}

// setClockBack sets the clock back by d, or as far as it can go while it stays above 0. It returns
// how far that was. The times that the invariants have noted move with it.
func (h *host) setClockBack(d time.Duration) time.Duration {
	d = min(d, h.clock.at(h.w.now)-ms)
	h.clock.read -= d

	s := h.w.invariants.of(h)
	s.first -= d
	s.lately -= d
	s.refused = nil
	return d
}
