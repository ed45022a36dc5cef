package rebalance

import "zeyrho/steps/01-map/kv"

// This file replays log entries that were written by older releases.

// appliesTo reports whether a group in state s has missed the move in r.Missed.
//
// It differs from hasMissed in one case: the group knows of a different move with the same number. appliesTo
// counts that as a missed move only if r.OtherMove is set. Older releases did not detect this case and never set
// the flag, and replaying their entries must give the same result as it did then.
func (r Rejoin) appliesTo(s State) bool {
	return s.lacks(r.Missed) || r.OtherMove && s.knowsOtherMove(r.Missed)
}

// In older releases, a group released keys from quarantine, and served them again, when it was given their key
// range by a move (at the phase "take") or by a rejoin. Now such keys stay in quarantine, and new entries have the
// flag "leave_aside" to say so. An old entry, without the flag, must still release the keys when it is replayed,
// because clients might already have read them.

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

// bringBack replays the phase "take" as an older release ran it. It releases a key from quarantine if the key came
// from this store and lies in the range that is moving to this group (next.Move.Span). The group then serves the
// key again. bringBack updates *next, and returns the commands that remove the released keys from the quarantine.
func (m *Map) bringBack(next *State) (deletes []kv.Command) {
	next.Move.bringsBack = false
	rule := func(key, label string) (bool, string) {
		return label == next.ShardMap.label() && next.Move.Span.Holds(key), label
	}
	next.Aside, deletes = m.rebuildQuarantine(rule, nil)
	return deletes
}

// olderQuarantineRule returns the rule that older releases used to choose which keys a rejoin releases from
// quarantine. The rule is needed to replay their entries, which lack the flag LeaveAside.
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
