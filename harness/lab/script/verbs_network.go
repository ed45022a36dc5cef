package script

import (
	"errors"
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
)

func (s Line) stabilize() {
	if !s.Has("quietly") {
		s.Stabilize()
		return
	}
	var n int
	s.showing(onlyAnswers, func() { n = s.Stabilize() })
	s.Say("(%d messages)", n)
}

func (w *World) showNetwork() {
	for _, m := range w.InFlight {
		w.Say("%v → %v: %s", m.From, m.To, w.describe(m))
	}
	if len(w.InFlight) == 0 {
		w.Say("no messages in flight")
	} else {
		w.Say("(%d in flight)", len(w.InFlight))
	}
}

func (w *World) deliverOldest() error {
	if len(w.InFlight) == 0 {
		return errors.New("no messages in flight")
	}
	m := w.takeOldest()
	w.Say("%v receives from %v: %s", m.To, m.From, w.describe(m))
	w.Arrive(m)
	return nil
}

// take removes the message that the line refers to from the network.
func (s Line) take(from *Member) (node.Message, error) {
	if to := s.Member(2); to != nil {
		if m, ok := s.Take(from.ID, to.ID, s.Has("last")); ok {
			return m, nil
		}
	}
	return node.Message{}, errors.New("there is no such message")
}

func (s Line) deliver(from *Member) error {
	m, err := s.take(from)
	if err != nil {
		return err
	}
	if s.Member(2).Node == nil {
		s.sayLost(m)
	}
	if s.Has("copy") {
		s.InFlight = append(s.InFlight, m)
	}
	if s.Has("twice") {
		s.Arrive(m, m)
	} else {
		s.Arrive(m)
	}
	return nil
}

func (s Line) drop(from *Member) error {
	m, err := s.take(from)
	for more := err; more == nil; m, more = s.take(from) {
		s.sayLost(m)
		if !s.Has("all") {
			break
		}
	}
	return err
}

// sayLost tells a narrator of a message that was in flight, and will not arrive.
func (w *World) sayLost(m node.Message) {
	if n := w.narrator(); n != nil {
		n.Sent(m, true)
	}
}

// changeLinks carries out "cut" or "heal".
func (s Line) changeLinks() error {
	var named []node.ID
	for _, name := range s.Words[1:] {
		m := s.member(name)
		if m == nil {
			return errNoLeader
		}
		if slices.Contains(named, m.ID) {
			return fmt.Errorf("%v is listed twice", m.ID)
		}
		named = append(named, m.ID)
	}
	switch len(named) {
	case 0:
		s.Cuts = nil
		return nil
	case 1:
		named = append(named, 0)
	}

	for _, other := range named[1:] {
		link := [2]node.ID{named[0], other}
		if s.Word(0) == "cut" {
			s.Cuts = append(s.Cuts, link)
		} else {
			s.heal(link)
		}
	}
	return nil
}

// heal keeps only the cuts between nodes that link does not join.
func (w *World) heal(link [2]node.ID) {
	var left [][2]node.ID
	for _, m := range w.Members {
		for _, other := range m.Others() {
			if m.ID < other && w.isCut(m.ID, other) && !joins(link, m.ID, other) {
				left = append(left, [2]node.ID{m.ID, other})
			}
		}
	}
	w.Cuts = left
}

func (w *World) isCut(a, b node.ID) bool {
	return slices.ContainsFunc(w.Cuts, func(link [2]node.ID) bool { return joins(link, a, b) })
}

// joins reports whether link is between a and b. At its second end, 0 stands for any node.
func joins(link [2]node.ID, a, b node.ID) bool {
	return (link[0] == a || link[0] == b) && (link[1] == 0 || link[1] == a || link[1] == b)
}
