package strip

import (
	"slices"

	"zeyrho/harness/lab/story/diagram"
)

// This file works out what the signs of a strip say, from its logs and its answers alone.

// committed reports whether any node has committed e. The others may not have heard of that yet.
func (f Frame) committed(e diagram.Entry) bool {
	return slices.ContainsFunc(f.Logs, func(n diagram.Log) bool { return e.Index <= n.Commit && slices.Contains(n.Entries, e) })
}

// refused reports whether e is a booking whose condition has failed.
func (f Frame) refused(e diagram.Entry) bool {
	wasRefused := func(r Request) bool { return r.Client == e.Content && r.Heard == "conflict" }
	return slices.Contains(f.Answers, Answer{e.Content, "conflict"}) || slices.ContainsFunc(f.Requests, wasRefused)
}

// buyers returns the customers who were told that the seat is theirs, in that order.
func (f Frame) buyers() (names []string) {
	for _, a := range f.Answers {
		if a.Word == "ok" || a.Word == "done" {
			names = append(names, a.Customer)
		}
	}
	return names
}

// soldAgain reports whether a customer got a seat that somebody else had already got.
func (f Frame) soldAgain(customer string) bool { return slices.Index(f.buyers(), customer) > 0 }

// lost reports whether a customer's booking was acknowledged, and every leader lacks it.
// While nobody leads, it is too early to say.
func (f Frame) lost(customer string) bool {
	leads := func(n diagram.Log) bool { return n.Role == diagram.Leader }
	keeps := func(n diagram.Log) bool {
		return leads(n) && slices.ContainsFunc(n.Entries, func(e diagram.Entry) bool { return e.Content == customer })
	}
	return slices.Contains(f.buyers(), customer) && slices.ContainsFunc(f.Logs, leads) && !slices.ContainsFunc(f.Logs, keeps)
}

// before returns the frame that frame i is compared with.
func (s Strip) before(i int) Frame {
	if i == 0 && s.Before != nil {
		return *s.Before
	}
	return s.Frames[max(0, i-1)]
}

// erased returns the entries that a node had in the previous frame, and no longer has in frame i.
func (s Strip) erased(i, node int) []diagram.Entry {
	now := s.Frames[i].Logs[node]
	kept := func(e diagram.Entry) bool { return e.Index <= now.Compacted || slices.Contains(now.Entries, e) }
	return slices.DeleteFunc(slices.Clone(s.before(i).Logs[node].Entries), kept)
}

// Harmful reports whether the seat is sold twice, a booking is lost, or a committed entry is erased.
func (s Strip) Harmful() bool {
	for i, f := range s.Frames {
		if len(f.buyers()) > 1 || slices.ContainsFunc(f.buyers(), f.lost) {
			return true
		}
		for node := range f.Logs {
			if slices.ContainsFunc(s.erased(i, node), s.before(i).committed) {
				return true
			}
		}
	}
	return false
}
