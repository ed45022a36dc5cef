package rebalance

import "zeyrho/steps/01-map/kv"

// This file replays log entries that were written by older releases.

// appliesTo reports whether a group in state s has missed the move in r.Missed. It is like hasMissed, but treats a
// different move with the same number as missed only if r.OtherMove is set. Older releases did not compare moves, and
// their entries must replay as they first ran.
func (r Rejoin) appliesTo(s State) bool {
	return s.lacks(r.Missed) || r.OtherMove && s.knowsOtherMove(r.Missed)
}

// In older releases, a group served its quarantined keys again if a move (at the phase "take") or a rejoin gave it
// their key range. New entries have the flag "leave_aside", which keeps those keys in quarantine. But clients may
// have seen the keys that came back, so an entry without the flag must still replay as it first ran.

// storedEntry is an Entry as it is stored in the log, with a flag that tells new entries from those of older releases.
type storedEntry struct {
	Entry
	LeaveAside bool `json:"leave_aside,omitempty"` // keep quarantined keys in quarantine; set only in the phase "take"
}

func (e Entry) stored() storedEntry { return storedEntry{Entry: e, LeaveAside: e.Do == Take} }

func (s storedEntry) entry() Entry {
	s.Move.bringsBack = s.Do == Take && !s.LeaveAside
	return s.Entry
}

// bringBack replays the phase "take" as an older release ran it. The group serves again those keys that were
// quarantined in this store and lie in the range that next.Move gives it. bringBack updates *next, and returns the
// commands that delete those keys from the quarantine.
func (m *Map) bringBack(next *State) (deletes []kv.Command) {
	next.Move.bringsBack = false
	rule := func(key, label string) (bool, string) {
		return label == next.ShardMap.label() && next.Move.Span.Holds(key), label
	}
	next.Aside, deletes = m.rebuildQuarantine(rule, nil)
	return deletes
}

// olderQuarantineRule returns the rule by which an older release decided which quarantined keys are served again
// after a rejoin. It applies to entries without the flag LeaveAside.
func (r Rejoin) olderQuarantineRule(now, next State) quarantineRule {
	oldStore, newStore := now.ShardMap.label(), next.ShardMap.label()
	return func(key, label string) (bool, string) {
		had, has := now.served().Holds(key), next.served().Holds(key)
		if label == "" {
			return r.Return && has && !had, label
		}
		return has && label == newStore && (!had || label != oldStore), label
	}
}
