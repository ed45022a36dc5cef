package rebalance

import (
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
)

// Rejoin is the log entry with which a group records that it has missed a move (in State.Missed), clears that
// record, or catches up with the missed moves. Compare and CheckRejoin create these entries.
type Rejoin struct {
	Missed   Progress `json:"missed,omitzero"`    // the other group's progress, which shows the missed move; zero clears a State.Missed that came from another store
	Withdraw bool     `json:"withdraw,omitempty"` // whether to clear State.Missed, which has proved wrong
	Accept   bool     `json:"accept,omitempty"`   // whether an operator has agreed to change the group's key range

	// The flags below were added by later releases. Older entries lack them, and so replay as they first ran.
	Wait  bool `json:"wait,omitempty"`  // only set State.Missed and wait for an operator, even if the missed move left this group's keys alone
	Label bool `json:"label,omitempty"` // label quarantined keys with the store that they come from

	OtherMove bool `json:"other_move,omitempty"` // a different move with the same number as Missed.Move also counts as a missed move

	LeaveAside bool `json:"leave_aside,omitempty"` // release a quarantined key only if the group returns to the store that the key came from
	Return     bool `json:"return,omitempty"`      // if LeaveAside is false: release quarantined keys that have no store label when the group regains their range
}

// catchUpEntry returns the entry that makes a group catch up with the moves that it has missed. The parameter own is
// the group's state, and the parameter missed is the progress that another group has reported.
func catchUpEntry(own State, missed Progress) Rejoin {
	otherMove := !own.isForeign(missed) && own.knowsOtherMove(missed)
	return Rejoin{Missed: missed, Accept: true, Label: true, LeaveAside: true, OtherMove: otherMove}
}

// CheckRejoin returns the entry that a group must log when an operator tells it to rejoin. The parameter own is the
// group's state, with own.Missed set. That field may be out of date, so CheckRejoin fetches the other groups' states again.
func CheckRejoin(own State, ask Ask) (Rejoin, error) {
	if !own.isForeign(own.Missed) {
		return checkMissed(own, ask)
	}

	// The group that reported own.Missed belonged to another store, but may have joined ours since, so fetch its
	// state again. Otherwise this group could join that group's former store, and the two would merely swap stores.
	g, _ := own.ShardMap.Named(own.Missed.Group)
	other, err := ask(g, false)
	if err != nil || !own.isForeign(other.progress()) {
		return Rejoin{}, err
	}
	return catchUpEntry(own, other.progress()), nil
}

// checkMissed is the part of CheckRejoin for a group that has missed a move of its own store. It confirms that
// another group still knows of the move, because the others may have been restored too since State.Missed was
// set. A move that is in no group's log must not be adopted: the key ranges would change, but the keys would
// not move.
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
		// Group g is running on another store's data. Its real data may contain the move, so treat g as not having answered.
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

// applyRejoin sets or clears State.Missed, or catches up with the missed moves. Catching up needs an
// operator's consent, because the operator may still find the right directories, or restore the other groups
// too. Until then, the group only stops serving the disputed keys.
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

	// Defer the entry while a prepared transaction has locked keys that the group would lose, because that
	// transaction must still be able to commit here. applyFreeze waits for the same reason.
	if slices.ContainsFunc(m.Open, func(p twophase.Request) bool { return !noted.Serves(*p.Txn) }) {
		m.save(v, noted)
		return kv.Result{}
	}
	return m.catchUp(v, r)
}

// withdraws reports whether r, an entry that clears State.Missed, refers to the current value of s.Missed. It is false
// if r was meant to clear an earlier value, which has since been replaced.
func (r Rejoin) withdraws(s State) bool {
	if r.Missed.Group == "" {
		return s.isForeign(s.Missed)
	}
	return !s.prefers(s.Missed, r.Missed) && !s.prefers(r.Missed, s.Missed)
}

// catchUp gives this group the state that it would have if it had missed no move. It deletes no value:
// the keys that it may no longer serve are quarantined.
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
