package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// tick is how much time passes between two turns of a node that waits.
const tick = 10 * time.Millisecond

func (s Line) pass() error {
	if s.Word(1) == "until" {
		return s.until()
	}
	d, _ := time.ParseDuration(s.Word(1)) // parse has checked it
	s.Pass(d)
	return nil
}

// Wait carries out "wait until …" or "wait TIME", which ends early once another node leads.
func (s Line) Wait() error {
	if s.Word(1) == "until" {
		return s.until()
	}
	d, _ := time.ParseDuration(s.Word(1)) // parse has checked it
	if d > time.Minute && s.Audience != nil {
		return errors.New("in a story, wait takes at most a minute")
	}
	had := s.Leader()
	s.WithoutHeartbeats(func() {
		for end := s.Now + d; s.Now < end && (s.Leader() == had || s.Leader() == nil); {
			s.Pass(tick)
			s.Stabilize()
		}
	})
	return nil
}

// until carries out "wait until n1 sends n2 Offer", or the same with "pass". A script that waits for
// its message need not know a timer's length, or how many other messages come first.
func (s Line) until() error {
	from, to, kind := s.Member(2), s.Member(4), s.Word(5)
	if from == nil || to == nil {
		return errNoLeader
	}

	const maxSteps = 1000 // each is a message or a tick
	var others []string
	for range maxSteps {
		older := s.advance(s.Word(0) == "wait")
		for _, m := range s.InFlight[older:] {
			if m.From != from.ID || m.To != to.ID {
				continue
			}
			if kindOf(m.Body) == kind {
				return nil
			}
			others = append(others, kindOf(m.Body))
		}
	}

	if len(others) == 0 {
		return fmt.Errorf("no message from %v to %v gets on its way", from.ID, to.ID)
	}
	slices.Sort(others)
	return fmt.Errorf("%v sends %v no %.60s, only %s", from.ID, to.ID, kind, strings.Join(slices.Compact(others), ", "))
}

// advance delivers the oldest message, if there is one and it may, and otherwise lets a tick pass.
// It returns how many of the messages in flight were sent before that.
func (w *World) advance(mayDeliver bool) (older int) {
	older = len(w.InFlight)
	if !mayDeliver || older == 0 {
		w.Pass(tick)
		return older
	}
	w.Arrive(w.takeOldest())
	return older - 1
}

// kindOf returns the name of a message's type, such as "Append".
func kindOf(body any) string {
	_, name, _ := strings.Cut(fmt.Sprintf("%T", body), ".")
	return name
}
