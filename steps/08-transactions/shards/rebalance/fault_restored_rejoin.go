package rebalance

import (
	"fmt"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/twophase"
)

// Rejoin is the entry with which a group records what it has missed, withdraws that record, or catches up.
// Compare and CheckRejoin make it.
type Rejoin struct {
	Missed   Progress `json:"missed,omitzero"`    // zero withdraws any record of another store
	Withdraw bool     `json:"withdraw,omitempty"` // whether the record of Missed is void
	Accept   bool     `json:"accept,omitempty"`   // whether a person has agreed to change the group's share

	// Older entries lack these, and keep their meaning.
	Wait  bool `json:"wait,omitempty"`  // whether to wait for a person even if no key is disputed
	Label bool `json:"label,omitempty"` // whether keys that are quarantined are labelled with their store

	OtherMove bool `json:"other_move,omitempty"` // whether it counts that the group knows another move by Missed's number

	LeaveAside bool `json:"leave_aside,omitempty"` // whether keys stay aside unless the group returns to their store
	Return     bool `json:"return,omitempty"`      // without LeaveAside, whether keys without a label return with their range
}

// accepting returns the entry with which a group, whose state is own, catches up with missed.
func accepting(own State, missed Progress) Rejoin {
	otherMove := !own.isForeign(missed) && own.knowsOtherMove(missed)
	return Rejoin{Missed: missed, Accept: true, Label: true, LeaveAside: true, OtherMove: otherMove}
}

// CheckRejoin returns the entry that a group, whose state is own and has a warning, must log when a
// person tells it to rejoin. The warning may be out of date, so it asks the other groups again.
func CheckRejoin(own State, ask Ask) (Rejoin, error) {
	if !own.isForeign(own.Missed) {
		return checkMissed(own, ask)
	}

	// The other group may have come over to this store, and the two must not change places.
	g, _ := own.ShardMap.Named(own.Missed.Group)
	other, err := ask(g, false)
	if err != nil || !own.isForeign(other.progress()) {
		return Rejoin{}, err
	}
	return accepting(own, other.progress()), nil
}

// checkMissed is CheckRejoin for a group that has gone back in time. The others may have been restored
// since it made its record. A move that no log has must not come back: it would come without its keys.
func checkMissed(own State, ask Ask) (Rejoin, error) {
	var missed Progress
	var silent error
	for _, g := range own.mayRemember() {
		other, err := ask(g, false)
		if err != nil {
			silent = fmt.Errorf("%w rejoin: no group that answers knows of move %d, but group %q may; start it, on empty directories if its own are lost: %v",
				kv.ErrInvalid, own.Missed.Move.Number(), g.Name, err)
			continue
		}
		switch p := other.progress(); {
		case other.Joined() && own.isForeign(p): // its own directories may be elsewhere, and know of the move
			silent = fmt.Errorf("%w rejoin: group %q may know of move %d, but runs on the directories of another store; start it on its own, or on empty ones if those are lost",
				kv.ErrInvalid, g.Name, own.Missed.Move.Number())
		case other.Joined() && own.hasMissed(p) && own.prefers(p, missed):
			missed = p
		}
		if missed.Group != "" && !own.prefers(own.Missed, missed) { // the record is confirmed
			return accepting(own, missed), nil
		}
	}

	switch {
	case silent != nil:
		return Rejoin{}, silent
	case missed.Group == "":
		return Rejoin{Missed: own.Missed, Withdraw: true}, nil
	default:
		return accepting(own, missed), nil
	}
}

// applyRejoin records what this group has missed, or catches up with it. A person must agree to that, who
// may still find the right directories, or restore the other groups too. Until then, the group only
// stops serving the disputed keys.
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
	case !r.concerns(now), !r.Accept && !now.prefers(r.Missed, now.Missed):
		return m.repeat(v)
	case !r.Accept && (r.Wait || now.isForeign(r.Missed) || len(noted.disputed()) > 0):
		return m.save(v, noted)
	}

	// As with a freeze, a prepared transaction must still be able to commit here.
	if slices.ContainsFunc(m.Open, func(p twophase.Request) bool { return !noted.Serves(*p.Txn) }) {
		m.save(v, noted)
		return kv.Result{}
	}
	return m.catchUp(v, r)
}

// withdraws reports whether r is about the record that s has, and not about another.
func (r Rejoin) withdraws(s State) bool {
	if r.Missed.Group == "" {
		return s.isForeign(s.Missed)
	}
	return !s.prefers(s.Missed, r.Missed) && !s.prefers(r.Missed, s.Missed)
}

// catchUp gives this group the state that it would have if it had missed nothing. It deletes no value:
// the keys that it may no longer serve are quarantined.
func (m *Map) catchUp(v kv.Version, r Rejoin) kv.Result {
	next := r.Missed.stateOf(m.State.Group)
	now := max(v, r.Missed.Move.Clock+1) // as in a take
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
	next.Aside, unlisted = m.sortAside(r.asideRule(m.State, next), strays)
	return m.writeState(now, next, append(deletes, unlisted...)...)
}

// itemsOutside returns the items that are neither hidden nor in share.
func (m *Map) itemsOutside(share Span) (items []Item) {
	for _, span := range (Span{}).without(share) {
		items = append(items, m.itemsIn(span)...)
	}
	return items
}

// Strays returns how many keys this group would quarantine if it rejoined. It must have a warning.
func (m *Map) Strays() int {
	due := m.State.due()
	inTransit := slices.DeleteFunc(m.InTransit(), func(it Item) bool { return due.Holds(it.Key) })
	return len(m.itemsOutside(due)) + len(inTransit)
}
