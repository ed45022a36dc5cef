package rebalance

import "zeyrho/steps/01-map/kv"

// This file replays the entries that older programs have logged.

// concerns is hasMissed for an entry of the log. Older programs did not compare moves, and a replay must do
// what they did.
func (r Rejoin) concerns(s State) bool {
	return s.lacks(r.Missed) || r.OtherMove && s.knowsOtherMove(r.Missed)
}

// A take or a rejoin that lacks the flag "leave_aside" brings back the keys that were quarantined, if it
// gives the group their range. No new entry lacks it. But clients may have seen those keys, so the replay
// of an old log must decide as the first run did.

// storedEntry is an Entry as the log holds it.
type storedEntry struct {
	Entry
	LeaveAside bool `json:"leave_aside,omitempty"` // only in a take
}

func (e Entry) stored() storedEntry { return storedEntry{Entry: e, LeaveAside: e.Do == Take} }

func (s storedEntry) entry() Entry {
	s.Move.bringsBack = s.Do == Take && !s.LeaveAside
	return s.Entry
}

// bringBack brings back the keys that were quarantined in this store, and whose range the move in next has
// returned. It updates next, and returns the commands that delete them from the list.
func (m *Map) bringBack(next *State) (deletes []kv.Command) {
	next.Move.bringsBack = false
	rule := func(key, label string) (bool, string) {
		return label == next.ShardMap.label() && next.Move.Span.Holds(key), label
	}
	next.Aside, deletes = m.sortAside(rule, nil)
	return deletes
}

// olderAsideRule is asideRule for an entry without LeaveAside.
func (r Rejoin) olderAsideRule(now, next State) asideRule {
	oldStore, newStore := now.ShardMap.label(), next.ShardMap.label()
	return func(key, label string) (bool, string) {
		had, has := now.served().Holds(key), next.served().Holds(key)
		if label == "" {
			return r.Return && has && !had, label
		}
		return has && label == newStore && (!had || label != oldStore), label
	}
}
