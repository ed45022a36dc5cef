package rebalance

import (
	"cmp"
	"slices"
)

// A move relies on every group remembering its phases. A group that is restored from a copy, or
// forced to carry on without its majority, may not. It would serve keys it has given away.
//
// The group cannot tell from its own log. But there is one move at a time, and its phases have one
// order. So if another group knows that move 7 has got as far as take, then the source's freeze has
// happened, and so has every phase of moves 1 to 6. This file makes that comparison.

// Progress is how far the moves of a store have got, as one group knows.
type Progress struct {
	Group string `json:"group"`          // the group that says so
	Move  Move   `json:"move"`           // the latest move; only its ShardMap if the group has heard of no phase
	Phase Phase  `json:"step,omitempty"` // the latest phase of that move
}

// progress returns what this group knows about the store's moves.
func (s State) progress() Progress {
	if s.Phase == "" || s.Move.Number() < s.ShardMap.Number {
		return Progress{Group: s.Group, Move: Move{ShardMap: s.ShardMap}}
	}
	return Progress{Group: s.Group, Move: s.Move, Phase: s.Phase}
}

// lastPhaseOf returns the last phase up to p.Phase that a group applies, or "" if there is none.
func (p Progress) lastPhaseOf(group string) Phase {
	for _, phase := range slices.Backward(phases[:p.Phase.index()+1]) {
		if p.Move.Where(phase).Name == group {
			return phase
		}
	}
	return ""
}

// stateOf returns the state of a group that has applied all its phases up to p.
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

// isForeign reports whether p is about another store than this group's.
func (s State) isForeign(p Progress) bool { return !s.ShardMap.sameStore(p.Move.ShardMap) }

// hasMissed reports whether this group's log lacks something that p proves, or belongs to another
// store. The state s must not be older than p.
func (s State) hasMissed(p Progress) bool { return s.lacks(p) || s.knowsOtherMove(p) }

// lacks is hasMissed as far as the store's name and the moves' numbers tell.
func (s State) lacks(p Progress) bool {
	return s.isForeign(p) || s.lacksPhaseOf(p) || s.lacksMoveBefore(p)
}

// knowsOtherMove reports whether this group and p mean different moves by one number. A first group that
// was restored gives a number out again, unless a group that remembers it answers. Each side then lacks
// the other's move. Spans are not compared, because a freeze may narrow them.
func (s State) knowsOtherMove(p Progress) bool {
	own := s.progress()
	if own.Phase == "" || p.Phase == "" || own.Move.Number() != p.Move.Number() {
		return false
	}
	return own.Move.Goal != p.Move.Goal || own.Move.Source != p.Move.Source || own.Move.Destination != p.Move.Destination
}

// lacksPhaseOf reports whether p proves a phase of this group that its log does not have.
func (s State) lacksPhaseOf(p Progress) bool {
	n, due := p.Move.Number(), p.lastPhaseOf(s.Group)
	knowsLaterMove := s.progress().Move.Number() > n
	return due != "" && !s.reached(n, due) && !knowsLaterMove
}

// lacksMoveBefore reports whether this group's state cannot be right, given that all moves before that
// of p are over. A group need not have heard of moves in which it had no part.
func (s State) lacksMoveBefore(p Progress) bool {
	hasHeard := s.progress().Move.Number() >= p.Move.Number()
	plansEveryMove := s.Group == s.ShardMap.Groups[0].Name
	inEarlierMove := s.Frozen || s.Phase == Copy
	hasOtherKeys := s.served() != p.stateOf(s.Group).served()
	return !hasHeard && (plansEveryMove || inEarlierMove || hasOtherKeys)
}

// prefers reports whether p says more about what this group has missed than q does. Its own store
// comes before any other, and then later progress before earlier.
func (s State) prefers(p, q Progress) bool {
	if q.Group == "" {
		return true
	}
	if s.isForeign(p) != s.isForeign(q) {
		return s.isForeign(q)
	}
	return cmp.Or(p.Move.Number()-q.Move.Number(), p.Phase.index()-q.Phase.index()) > 0
}

// Compare returns the entry that a group, whose state is own, must log after it has seen the states
// of others, and reports whether there is one. The state own must not be older than theirs. They may be
// out of date, unless the entry is to Withdraw: the caller must then ask them again.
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
		isStranger := own.isForeign(p) && !inShardMap // it claims nothing here
		if !isStranger && own.hasMissed(p) && own.prefers(p, missed) {
			missed, due = p, true
		}
	}

	if !due && own.noteIsVoid(said) {
		return Rejoin{Missed: own.Missed, Withdraw: true}, true
	}
	return Rejoin{Missed: missed, Wait: true, OtherMove: own.knowsOtherMove(missed)}, due
}

// noteIsVoid reports whether what the groups have said shows that this group has missed nothing after all.
// The group that gave rise to the record has then come over to this store, or has been restored too.
func (s State) noteIsVoid(said map[string]Progress) bool {
	agrees := func(group string) bool {
		p, answered := said[group]
		return answered && !s.hasMissed(p)
	}
	if s.Missed.Group == "" || !agrees(s.Missed.Group) {
		return false
	}
	return s.isForeign(s.Missed) || !slices.ContainsFunc(s.mayRemember(), func(g Group) bool { return !agrees(g.Name) })
}

// mayRemember returns the other groups that may know of the move in this group's record. The group that gave
// rise to the record comes first.
func (s State) mayRemember() []Group {
	source, _ := s.Missed.Move.ShardMap.Named(s.Missed.Group)
	source.Name = s.Missed.Group // it may have no share

	all := []Group{source}
	for _, g := range slices.Concat(s.ShardMap.Groups, s.Missed.Move.ShardMap.Groups) {
		if g.Name != s.Group && !slices.ContainsFunc(all, func(listed Group) bool { return listed.Name == g.Name }) {
			all = append(all, g)
		}
	}
	return all
}
