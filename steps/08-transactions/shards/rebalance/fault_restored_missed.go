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
	Move  Move   `json:"move"`           // the latest move known to that group; if Phase is "", only Move.ShardMap is set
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
// reached p.Phase. It returns "" if that group has had no part in the move so far.
func (p Progress) lastPhaseOf(group string) Phase {
	for _, phase := range slices.Backward(phases[:p.Phase.index()+1]) {
		if p.Move.Where(phase).Name == group {
			return phase
		}
	}
	return ""
}

// stateOf returns the state that the named group should have by now. That is its state after all earlier moves,
// and after its own part in p.Move up to p.Phase.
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

// hasMissed compares this group's state with p, the progress that another group has reported. It reports whether
// this group has missed a move or a phase, or whether the two groups belong to different stores.
//
// The caller must fetch p first and read s afterwards. Otherwise s could look incomplete just because it is older.
func (s State) hasMissed(p Progress) bool { return s.lacks(p) || s.knowsOtherMove(p) }

// lacks is like hasMissed, but does not notice two different moves with the same number. It reports whether the
// other group's progress p shows a move or phase that is missing from this group's log. It also returns true if the
// two groups belong to different stores.
func (s State) lacks(p Progress) bool {
	return s.isForeign(p) || s.lacksPhaseOf(p) || s.lacksMoveBefore(p)
}

// knowsOtherMove reports whether this group's latest move and p.Move are different moves with the same number.
// Each of the two groups has then missed the other's move.
//
// Say the group that plans moves is restored from a backup, and so forgets move 7. If the groups that remember
// move 7 are down, it plans a new move 7.
//
// The moves' key ranges are not compared, because the freeze phase can shrink the range of one and the same move.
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

// lacksMoveBefore reports whether this group has lost all or part of a move earlier than p.Move, the move that another
// group has reported. All earlier moves are finished. So if this group has not heard of p.Move, there are three signs
// of a loss:
//   - This group is the first in the shard map. That group plans every move, so it should know p.Move.
//   - This group is still in the middle of an earlier move.
//   - This group does not serve the key range that the moves should have left it with.
//
// Otherwise nothing is lost: a group need not know of moves in which it had no part.
func (s State) lacksMoveBefore(p Progress) bool {
	hasHeard := s.progress().Move.Number() >= p.Move.Number()
	plansEveryMove := s.Group == s.ShardMap.Groups[0].Name
	inEarlierMove := s.Frozen || s.Phase == Copy
	hasOtherKeys := s.served() != p.stateOf(s.Group).served()
	return !hasHeard && (plansEveryMove || inEarlierMove || hasOtherKeys)
}

// prefers chooses between two progress reports from other groups. It reports whether p says more than q about what
// this group has missed. A report from this group's own store beats a report from another store. Otherwise, the
// report with the later move or phase wins.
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

// canClearMissed reports whether s.Missed can be cleared, because this group turns out to have missed nothing.
// The map parameter holds the latest progress of each group that answered, by group name.
//
// s.Missed can become obsolete in two ways. The group that reported it may have belonged to another store, and
// joined this store since. Or the groups that knew of the move may have been restored from backups too.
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
