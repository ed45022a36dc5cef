package heldwrites

import (
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// This file decides whether some order of a case's writes explains their answers and its keys. Unlike the checker of
// linearizability, it sees a transaction as a whole, and knows the order within a session. Reads are left to the checkers.

// outcome is what a client knows about its write.
type outcome int

const (
	unknown   outcome = iota
	refused           // it did not happen
	changed           // 2xx
	unchanged         // 404 or 412
)

func outcomeOf(a curl.Reply) outcome {
	switch {
	case a.LeavesUnknown():
		return unknown
	case a.OK():
		return changed
	case a.StatusCode == http.StatusNotFound, a.StatusCode == http.StatusPreconditionFailed:
		return unchanged
	}
	return refused
}

func (o outcome) isSettled() bool { return o == changed || o == unchanged }

// write is a request and its outcome.
type write struct {
	requests.Request
	outcome outcome
	version uint64 // 0 if no answer has named it
}

// state holds the items of a case, by key. A version of 0 is a new one that nobody has been told.
type state map[string]history.Item

// apply returns the state after w, and the outcome that w must then have.
func (s state) apply(w write) (state, outcome) {
	txn := w.Txn()
	for key, version := range txn.If {
		if item, exists := s[key]; exists != (version != 0) || item.Version != uint64(version) {
			return s, unchanged
		}
	}
	if _, exists := s[w.Key]; !exists && w.Verb == requests.Delete && !w.InTxn {
		return s, unchanged
	}
	next := state{}
	maps.Copy(next, s)
	for key, value := range txn.Put {
		next[key] = history.Item{Key: key, Value: value, Version: w.version}
	}
	for _, key := range txn.Delete {
		delete(next, key)
	}
	return next, changed
}

// canBecome reports whether the writes, in some order, have their outcomes and lead from s to seen.
func (s state) canBecome(seen state, writes []write) bool {
	if len(writes) == 0 {
		return maps.EqualFunc(s, seen, func(want, got history.Item) bool {
			return want.Value == got.Value && (want.Version == 0 || want.Version == got.Version)
		})
	}
	for i, w := range writes {
		rest := slices.Delete(slices.Clone(writes), i, i+1)
		if slices.ContainsFunc(rest, w.mustFollow) {
			continue
		}
		if !w.outcome.isSettled() && s.canBecome(seen, rest) {
			return true
		}
		next, due := s.apply(w)
		if (w.outcome == unknown || w.outcome == due) && next.canBecome(seen, rest) {
			return true
		}
	}
	return false
}

func (w write) mustFollow(other write) bool {
	return w.InSession && w.Session == other.Session && other.Number < w.Number
}
