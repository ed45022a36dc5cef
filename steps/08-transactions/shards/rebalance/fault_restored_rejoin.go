package rebalance

import (
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
)

// Rejoin is a log entry about moves that this group has missed. It does one of three things: it records a missed move
// in State.Missed, it clears that field, or it makes the group catch up with the missed moves. Compare and
// CheckRejoin create these entries.
type Rejoin struct {
	// Missed is another group's progress report, which shows the move that this group has missed. If Missed is zero,
	// the entry clears State.Missed, but only if State.Missed was reported by a group of another store.
	Missed   Progress `json:"missed,omitzero"`
	Withdraw bool     `json:"withdraw,omitempty"` // whether to clear State.Missed, because the group turns out to have missed nothing
	Accept   bool     `json:"accept,omitempty"`   // whether an operator has agreed to change the group's key range

	// Later releases added the flags below, each to change how the entry is applied. In an older log entry the flags
	// are false, so replaying that entry has the same effect as it had originally.
	Wait  bool `json:"wait,omitempty"`  // if set, record the missed move and wait for an operator, even if the move did not affect this group's keys
	Label bool `json:"label,omitempty"` // if set, label each quarantined key with the store that it came from

	OtherMove bool `json:"other_move,omitempty"` // if set, Missed.Move counts as missed even if this group knows a different move with the same number

	LeaveAside bool `json:"leave_aside,omitempty"` // if set, a key leaves quarantine only when the group returns to the store that the key came from
	Return     bool `json:"return,omitempty"`      // if set without LeaveAside, a key with no store label leaves quarantine when the group owns its range again
}

// catchUpEntry returns the entry that makes a group catch up with the moves that it has missed. The parameter own is
// the group's state, and the parameter missed is the progress that another group has reported.
func catchUpEntry(own State, missed Progress) Rejoin {
	otherMove := !own.isForeign(missed) && own.knowsOtherMove(missed)
	return Rejoin{Missed: missed, Accept: true, Label: true, LeaveAside: true, OtherMove: otherMove}
}

// CheckRejoin returns the entry that a group must log when an operator tells it to rejoin its store. The parameter own
// is the group's state, in which Missed must be set. Missed may be out of date, so CheckRejoin fetches the other
// groups' states again.
func CheckRejoin(own State, ask Ask) (Rejoin, error) {
	if !own.isForeign(own.Missed) {
		return checkMissed(own, ask)
	}

	// own.Missed was reported by a group of another store. That group may have joined our store since, so fetch its
	// state again. Otherwise this group could join the store that the other group has just left, and the two groups
	// would still be in different stores.
	g, _ := own.ShardMap.Named(own.Missed.Group)
	other, err := ask(g, false)
	if err != nil || !own.isForeign(other.progress()) {
		return Rejoin{}, err
	}
	return catchUpEntry(own, other.progress()), nil
}

// checkMissed is the part of CheckRejoin for a group that has missed a move of its own store. It confirms that
// another group still knows of the move. The other groups may have been restored from backups too since
// State.Missed was set, and then no log has the move. Catching up with such a move would change the key ranges
// without moving the keys.
func checkMissed(own State, ask Ask) (Rejoin, error) {
	var missed Progress
	var silent error
	for _, g := range own.groupsToAsk() {
		other, err := ask(g, false)
		if err != nil {
			silent = fmt.Errorf("%w rejoin: no group that answers knows of move %d, but group %q may; start it, on empty directories if its own are lost: %v",
				kv.ErrInvalid, own.Missed.Move.Number(), g.Name, err)
			continue
		}
		switch p := other.progress(); {
		// Group g was started on another store's directories. Its own directories may contain the move, so this
		// answer proves nothing: treat it as no answer.
		case other.Joined() && own.isForeign(p):
			silent = fmt.Errorf("%w rejoin: group %q may know of move %d, but runs on the directories of another store; start it on its own, or on empty ones if those are lost",
				kv.ErrInvalid, g.Name, own.Missed.Move.Number())
		case other.Joined() && own.hasMissed(p) && own.prefers(p, missed):
			missed = p
		}
		if missed.Group != "" && !own.prefers(own.Missed, missed) { // the answers confirm own.Missed, or show even later progress
			return catchUpEntry(own, missed), nil
		}
	}

	switch {
	case silent != nil:
		return Rejoin{}, silent
	case missed.Group == "":
		return Rejoin{Missed: own.Missed, Withdraw: true}, nil
	default:
		return catchUpEntry(own, missed), nil
	}
}

// applyRejoin applies a Rejoin entry: it sets or clears State.Missed, or catches up with the missed moves.
// Catching up needs an operator's consent, because the operator may prefer another fix: finding this group's
// up-to-date directories, or restoring the other groups too. Until the operator decides, the group just stops
// serving the keys whose owner is in dispute.
func (m *Map) applyRejoin(v kv.Version, r Rejoin) kv.Result {
	now := m.State
	noted := now
	noted.Missed = r.Missed

	switch {
	case !now.Joined():
		return m.refuse(v)
	case r.Withdraw, r.Missed.Group == "":
		if now.Missed.Group != "" && r.withdraws(now) {
			now.Missed = Progress{}
			return m.save(v, now)
		}
		return m.repeat(v)
	case !r.appliesTo(now), !r.Accept && !now.prefers(r.Missed, now.Missed):
		return m.repeat(v)
	case !r.Accept && (r.Wait || now.isForeign(r.Missed) || len(noted.disputed()) > 0):
		return m.save(v, noted)
	}

	// Don't catch up yet if a prepared transaction has locked keys that the group would lose. That transaction
	// must still be able to commit in this group. applyFreeze waits for the same reason.
	if slices.ContainsFunc(m.Open, func(p twophase.Request) bool { return !noted.Serves(*p.Txn) }) {
		m.save(v, noted)
		return kv.Result{}
	}
	return m.catchUp(v, r)
}

// withdraws reports whether the entry r should clear s.Missed. It returns false if s.Missed has been replaced
// since r was created, because r was meant to clear the earlier value.
func (r Rejoin) withdraws(s State) bool {
	if r.Missed.Group == "" {
		return s.isForeign(s.Missed)
	}
	return !s.prefers(s.Missed, r.Missed) && !s.prefers(r.Missed, s.Missed)
}

// catchUp gives this group the state that it would have if it had missed no move. No value is deleted:
// keys that the group no longer owns are quarantined (kept, but not served).
func (m *Map) catchUp(v kv.Version, r Rejoin) kv.Result {
	next := r.Missed.stateOf(m.State.Group)
	now := max(v, r.Missed.Move.Clock+1) // make this group's versions jump past those of the move's source group, as applyTake does
	next.Ahead = m.State.Ahead + now - v
	next.Changed = now

	share := next.served()
	strays := m.itemsOutside(share)
	deletes := m.clearTransit()
	for _, it := range strays {
		deletes = append(deletes, kv.Delete(it.Key))
	}
	for _, it := range m.InTransit() {
		if share.Holds(it.Key) {
			m.insert(it.Key, it)
		} else {
			strays = append(strays, it)
		}
	}

	if r.Label {
		for i := range strays {
			strays[i].Key += m.State.ShardMap.label()
		}
	}
	var unlisted []kv.Command
	next.Aside, unlisted = m.rebuildQuarantine(r.quarantineRule(m.State, next), strays)
	return m.writeState(now, next, append(deletes, unlisted...)...)
}

// itemsOutside returns the clients' items whose keys lie outside the given key range.
func (m *Map) itemsOutside(share Span) (items []Item) {
	for _, span := range (Span{}).without(share) {
		items = append(items, m.itemsIn(span)...)
	}
	return items
}

// Strays returns how many keys this group would quarantine if it caught up with the moves that it has missed. Call it
// only if State.Missed is set.
func (m *Map) Strays() int {
	due := m.State.expectedRange()
	inTransit := slices.DeleteFunc(m.InTransit(), func(it Item) bool { return due.Holds(it.Key) })
	return len(m.itemsOutside(due)) + len(inTransit)
}
