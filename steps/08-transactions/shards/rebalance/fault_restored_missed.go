package rebalance

import (
	"cmp"
	"slices"
)

// A move relies on every group remembering its phases. A group may forget some if it is restored from a
// backup, or forced to continue without its majority. It would then serve keys that it has given away.
//
// The group cannot detect this from its own log. But there is only one move at a time, and its phases happen in a
// fixed order. So if another group knows that move 7 has reached the phase "take", then the earlier phase "freeze"
// has happened, and so has every phase of moves 1 to 6. This file compares a group's state with what the other
// groups know.

// Progress is the latest move and phase that one group knows of.
type Progress struct {
	Group string `json:"group"`          // the group that reported this progress
	Move  Move   `json:"move"`           // the latest move; if the group knows of no phase, only Move.ShardMap is set
	Phase Phase  `json:"step,omitempty"` // the latest phase of that move
}

// progress returns the latest move and phase that this group knows of.
func (s State) progress() Progress {
	if s.Phase == "" || s.Move.Number() < s.ShardMap.Number {
		return Progress{Group: s.Group, Move: Move{ShardMap: s.ShardMap}}
	}
	return Progress{Group: s.Group, Move: s.Move, Phase: s.Phase}
}

// lastPhaseOf returns the latest phase of p.Move that the named group must have applied, given that the move has
// reached p.Phase. It returns "" if none of the phases so far runs at that group.
func (p Progress) lastPhaseOf(group string) Phase {
	for _, phase := range slices.Backward(phases[:p.Phase.index()+1]) {
		if p.Move.Where(phase).Name == group {
			return phase
		}
	}
	return ""
}

// stateOf returns the state that the named group would have if it had applied its phases of every move, up to p.Phase of p.Move.
func (p Progress) stateOf(group string) State {
	if p.Phase == "" {
		return State{Group: group, ShardMap: p.Move.ShardMap}
	}

	s := State{Group: group, ShardMap: p.Move.before(), Move: p.Move, Phase: cmp.Or(p.lastPhaseOf(group), Plan)}
	s.Frozen = s.Phase == Freeze
	if s.Phase.index() >= Take.index() || p.Phase == Done {
		s.ShardMap = p.Move.ShardMap
	}
	return s
}

// isForeign reports whether the group that reported p belongs to a different store from this group.
func (s State) isForeign(p Progress) bool { return !s.ShardMap.sameStore(p.Move.ShardMap) }

// hasMissed reports whether p, another group's progress, shows that this group's log lacks a move or a phase, or belongs
// to a different store. The caller must have read s later than it read p; otherwise s might merely be out of date.
func (s State) hasMissed(p Progress) bool { return s.lacks(p) || s.knowsOtherMove(p) }

// lacks reports whether p, another group's progress, comes from a different store, or shows a move or phase that is
// missing from this group's log. Unlike hasMissed, it does not notice two different moves with the same number.
func (s State) lacks(p Progress) bool {
	return s.isForeign(p) || s.lacksPhaseOf(p) || s.lacksMoveBefore(p)
}

// knowsOtherMove reports whether this group and the group that reported p know two different moves with the same
// number. That happens when the group that plans moves is restored from a backup and reuses a move number, because no
// group that remembers the number answers. Each group then lacks the other's move. The moves' key ranges are not compared,
// because the freeze phase may shrink a range.
func (s State) knowsOtherMove(p Progress) bool {
	own := s.progress()
	if own.Phase == "" || p.Phase == "" || own.Move.Number() != p.Move.Number() {
		return false
	}
	return own.Move.Goal != p.Move.Goal || own.Move.Source != p.Move.Source || own.Move.Destination != p.Move.Destination
}

// lacksPhaseOf reports whether this group has lost a phase of p.Move: another group's progress, p, proves that this
// group once applied the phase, but this group's log no longer has it.
func (s State) lacksPhaseOf(p Progress) bool {
	n, due := p.Move.Number(), p.lastPhaseOf(s.Group)
	knowsLaterMove := s.progress().Move.Number() > n
	return due != "" && !s.reached(n, due) && !knowsLaterMove
}

// lacksMoveBefore reports whether this group has lost all or part of a move that came before p.Move, which another group
// has reported. All earlier moves are finished, so this group must not be in the middle of one, and must have the key
// range that they produced. Only the first group in the shard map, which plans the moves, has to know them all. Any
// other group need not know the moves in which it had no part.
func (s State) lacksMoveBefore(p Progress) bool {
	hasHeard := s.progress().Move.Number() >= p.Move.Number()
	plansEveryMove := s.Group == s.ShardMap.Groups[0].Name
	inEarlierMove := s.Frozen || s.Phase == Copy
	hasOtherKeys := s.served() != p.stateOf(s.Group).served()
	return !hasHeard && (plansEveryMove || inEarlierMove || hasOtherKeys)
}

// prefers reports whether p is better evidence than q of which moves this group has missed; both come from other groups.
// Progress from this group's own store beats progress from another store. Otherwise, the later move or phase wins.
func (s State) prefers(p, q Progress) bool {
	if q.Group == "" {
		return true
	}
	if s.isForeign(p) != s.isForeign(q) {
		return s.isForeign(q)
	}
	return cmp.Or(p.Move.Number()-q.Move.Number(), p.Phase.index()-q.Phase.index()) > 0
}

// Compare checks whether a group has missed a move, by comparing its state (the parameter own) with the states of
// other groups. If State.Missed has to be set or cleared, it returns the entry to log, and true.
//
// The caller must have read the other groups' states first, and the group's own state afterwards. The other states may be
// stale. But if the returned entry clears State.Missed (Withdraw is set), the caller must fetch fresh ones and compare again.
func Compare(own State, others []State) (Rejoin, bool) {
	said := map[string]Progress{}
	missed, due := own.Missed, false
	for _, other := range others {
		if !other.Joined() || other.Group == own.Group {
			continue
		}
		p := other.progress()
		said[p.Group] = p
		_, inShardMap := own.ShardMap.Named(p.Group)
		isStranger := own.isForeign(p) && !inShardMap // a group of another store matters only if our shard map lists it
		if !isStranger && own.hasMissed(p) && own.prefers(p, missed) {
			missed, due = p, true
		}
	}

	if !due && own.canClearMissed(said) {
		return Rejoin{Missed: own.Missed, Withdraw: true}, true
	}
	return Rejoin{Missed: missed, Wait: true, OtherMove: own.knowsOtherMove(missed)}, due
}

// canClearMissed reports whether this group turns out to have missed nothing after all. The parameter said holds
// the progress that each group has reported. The result is true when the group that reported s.Missed has since
// joined this store, or has been restored from a backup too.
func (s State) canClearMissed(said map[string]Progress) bool {
	agrees := func(group string) bool {
		p, answered := said[group]
		return answered && !s.hasMissed(p)
	}
	if s.Missed.Group == "" || !agrees(s.Missed.Group) {
		return false
	}
	return s.isForeign(s.Missed) || !slices.ContainsFunc(s.groupsToAsk(), func(g Group) bool { return !agrees(g.Name) })
}

// groupsToAsk returns the other groups that may know of the move in s.Missed. The group that reported that
// move comes first.
func (s State) groupsToAsk() []Group {
	source, _ := s.Missed.Move.ShardMap.Named(s.Missed.Group)
	source.Name = s.Missed.Group // Named returns no name if the shard map does not list the group

	all := []Group{source}
	for _, g := range slices.Concat(s.ShardMap.Groups, s.Missed.Move.ShardMap.Groups) {
		if g.Name != s.Group && !slices.ContainsFunc(all, func(listed Group) bool { return listed.Name == g.Name }) {
			all = append(all, g)
		}
	}
	return all
}
