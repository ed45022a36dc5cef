package script

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"zeyrho/steps/05-replication/node"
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
func (s Line) Wait() (err error) {
	if s.Word(1) == "until" {
		s.WithoutHeartbeats(func() { err = s.until() })
		return err
	}
	d, _ := time.ParseDuration(s.Word(1)) // parse has checked it
	if d > time.Minute && s.Audience != nil {
		return errors.New("wait takes at most a minute here")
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

// until carries out "wait until n1 sends n2 SnapshotOffer", or the same with "pass". A script that waits for
// its message need not know a timer's length, or how many other messages come first.
func (s Line) until() error {
	from, to, kind := s.Member(2), s.Member(4), MessageType(s.Word(5))
	if from == nil || to == nil {
		return errNoLeader
	}

	isAwaited := func(m node.Message) bool { return m.From == from.ID && m.To == to.ID && kindOf(m.Body) == kind }
	const maxSteps = 1000 // each is a message or a tick
	began := s.Now
	for range maxSteps {
		older := s.advance(s.Word(0) == "wait")
		if slices.ContainsFunc(s.InFlight[older:], isAwaited) {
			return nil
		}
	}
	return fmt.Errorf("after %v, no new %s is in flight from %v to %v", (s.Now - began).Round(time.Second), kind, from.ID, to.ID)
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

// messageKinds names the types of message that a script can wait for.
var messageKinds = []string{"AppendEntries", "AppendEntriesReply", "SnapshotOffer", "ChunkRequest", "Chunk", "RequestVote", "RequestVoteReply", "ReadIndex"}

// kindOf returns the name of a message's type, such as "AppendEntries".
func kindOf(body any) string {
	_, name, _ := strings.Cut(fmt.Sprintf("%T", body), ".")
	return name
}
