package main

import "slices"

// This file works out what the signs of a strip say, from its logs and its answers alone.

// committed reports whether any node has committed e. The others may not have heard of that yet.
func (f frame) committed(e logEntry) bool {
	return slices.ContainsFunc(f.logs, func(n nodeLog) bool { return slices.Contains(n.Entries[:n.Commit], e) })
}

// refused reports whether e is a booking whose condition has failed.
func (f frame) refused(e logEntry) bool {
	return slices.Contains(f.answers, answer{e.Content, "conflict"})
}

// buyers returns the customers who were told that the seat is theirs, in that order.
func (f frame) buyers() (names []string) {
	for _, a := range f.answers {
		if a.word == "ok" || a.word == "done" {
			names = append(names, a.customer)
		}
	}
	return names
}

// soldAgain reports whether a customer got a seat that somebody else had already got.
func (f frame) soldAgain(customer string) bool { return slices.Index(f.buyers(), customer) > 0 }

// lost reports whether a customer's booking was acknowledged, and every leader lacks it.
// While nobody leads, it is too early to say.
func (f frame) lost(customer string) bool {
	leads := func(n nodeLog) bool { return n.Role == leader }
	keeps := func(n nodeLog) bool {
		return leads(n) && slices.ContainsFunc(n.Entries, func(e logEntry) bool { return e.Content == customer })
	}
	return slices.Contains(f.buyers(), customer) && slices.ContainsFunc(f.logs, leads) && !slices.ContainsFunc(f.logs, keeps)
}

// before returns the frame that frame i is compared with. In the first, nothing counts as new.
func (s strip) before(i int) frame { return s.frames[max(0, i-1)] }

// erased returns the entries that a node had in the previous frame, and no longer has in frame i.
func (s strip) erased(i, node int) []logEntry {
	kept := func(e logEntry) bool { return slices.Contains(s.frames[i].logs[node].Entries, e) }
	return slices.DeleteFunc(slices.Clone(s.before(i).logs[node].Entries), kept)
}

// harmful reports whether the seat is sold twice, a booking is lost, or a committed entry is erased.
func (s strip) harmful() bool {
	for i, f := range s.frames {
		if len(f.buyers()) > 1 || slices.ContainsFunc(f.buyers(), f.lost) {
			return true
		}
		for node := range f.logs {
			if slices.ContainsFunc(s.erased(i, node), s.before(i).committed) {
				return true
			}
		}
	}
	return false
}
