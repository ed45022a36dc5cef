package check

import (
	"maps"
	"slices"

	"zeyrho/harness/rig/history"
)

// pruning is what the replies reveal about the order of the operations on one key, before any order is
// tried. It leaves a search with little to find out: mostly, when the writes of unknown outcome
// happened.
//
//   - Versions grow. So a named version comes after all smaller named versions, and it is not
//     replaced until everybody who saw it has looked.
//   - A write of unknown outcome that nobody can notice may as well never have happened.
//   - Of two such writes that are alike, the first to be called may as well be the first to have
//     happened.
//
// So if there is any order at all, there is one that follows these rules. (The tests compare
// the result with a search that prunes nothing.)
type pruning struct {
	namedVersions     map[uint64]*versionFacts
	versions          []uint64    // the keys of namedVersions, sorted
	hasDeletes        bool        // an unconditional delete was done
	hasAbsences       bool        // somebody saw the key absent, or required it to be
	hasGuessedVersion bool        // a write of unknown outcome requires a version that nobody else names
	writers           map[int]int // how many writes of each value have an unknown version
	reads             map[int]int // how many versions of each value were read that belong to such writes
}

// versionFacts is what is known about a version.
type versionFacts struct {
	done      bool // it belongs to a write that is known to be done
	read      bool // somebody read it and got value
	value     int
	timesSeen int // how many operations saw it
}

// writeClass groups writes of unknown outcome that are interchangeable: it matters how many of them
// happened, but not which.
type writeClass int

const (
	uniqueWrite       writeClass = iota // like no other
	plainDelete                         // unconditional deletes
	unreadPut                           // unconditional puts of values that nobody read
	unreadPutIfAbsent                   // the same, but only if the key is absent
	writeClassCount   = iota
)

// newPruning works out the pruning for ops, which must be in the order of their calls, and gives each
// operation its part.
func newPruning(ops []regOp) {
	p := &pruning{namedVersions: make(map[uint64]*versionFacts), writers: make(map[int]int), reads: make(map[int]int)}
	absent := 0
	for i := range ops {
		o := &ops[i]
		o.pruning = p
		switch {
		case o.Outcome == history.Unknown:
		case o.Status == history.Absent || o.Status == history.Conflict && o.Version == 0:
			o.turn = absent
			absent++
		case o.Status == history.Done && o.Kind != history.Get:
			p.factsOf(o.Version).done = true
		default:
			m := p.factsOf(o.Version)
			o.turn = m.timesSeen
			m.timesSeen++
			if o.Kind == history.Get {
				m.read, m.value = true, o.value
			}
		}
	}
	p.hasAbsences = absent > 0
	for i := range ops {
		p.noteCondition(&ops[i])
	}
	p.versions = slices.Sorted(maps.Keys(p.namedVersions))
	p.classifyWrites(ops)
}

func (p *pruning) factsOf(v uint64) *versionFacts {
	m := p.namedVersions[v]
	if m == nil {
		m = &versionFacts{}
		p.namedVersions[v] = m
	}
	return m
}

// noteCondition adds to the pruning what o's condition reveals.
func (p *pruning) noteCondition(o *regOp) {
	known := o.Outcome == history.OK && o.Status == history.Done
	switch {
	case o.If == nil:
		p.hasDeletes = p.hasDeletes || known && o.Kind == history.Delete
	case *o.If == 0:
		p.hasAbsences = true
	case known:
		p.factsOf(*o.If)
	case o.Outcome == history.Unknown && p.namedVersions[*o.If] == nil:
		p.hasGuessedVersion = true
	}
	if m := p.namedVersions[o.Version]; m != nil {
		o.versionTaken = m.done
	}
	if o.If != nil && p.namedVersions[*o.If] != nil {
		o.conditionTaken = p.namedVersions[*o.If].done
	}
}

// classifyWrites finds out which writes of unknown outcome are alike.
func (p *pruning) classifyWrites(ops []regOp) {
	for _, o := range ops {
		if o.Kind == history.Put && o.Outcome == history.Unknown {
			p.writers[o.value]++
		}
	}
	for _, m := range p.namedVersions {
		if m.read && !m.done {
			p.reads[m.value]++
		}
	}
	for i := range ops {
		o := &ops[i]
		if o.Outcome != history.Unknown {
			continue
		}
		nobody := p.reads[o.value] == 0
		switch {
		case o.Kind == history.Delete && o.If == nil:
			o.class = plainDelete
		case o.Kind == history.Put && nobody && o.If == nil:
			o.class = unreadPut
		case o.Kind == history.Put && nobody && *o.If == 0:
			o.class = unreadPutIfAbsent
		}
	}
}

// assignTurns gives each write of unknown outcome its turn among those in ops that are alike.
func assignTurns(ops []regOp) {
	var count [writeClassCount]int
	for i := range ops {
		if o := &ops[i]; o.Outcome == history.Unknown {
			o.turn = count[o.class]
			count[o.class]++
		}
	}
}

// versionBefore returns the greatest named version below v, or 0.
func (p *pruning) versionBefore(v uint64) uint64 {
	i, _ := slices.BinarySearch(p.versions, v)
	if i == 0 {
		return 0
	}
	return p.versions[i-1]
}

// allReadersDone reports whether every operation that sees r's current state has had its turn.
func (p *pruning) allReadersDone(r register) bool {
	m := p.namedVersions[r.version]
	return !r.exists || r.version == 0 || m == nil || r.turn == m.timesSeen
}

// isWorthTrying reports whether it makes a difference if o, a write of unknown outcome, happens to r
// now. A put is noticed if its version is the next to be named, or if a delete finds something. A
// delete is noticed by operations that find nothing.
func (p *pruning) isWorthTrying(r register, o regOp) bool {
	switch {
	case p.hasGuessedVersion:
		return true
	case o.class != uniqueWrite && o.turn != r.writesByClass[o.class]:
		return false
	case o.Kind == history.Delete:
		return p.hasAbsences
	}
	if p.hasDeletes && !r.exists && p.reads[o.value] < p.writers[o.value] {
		return true
	}
	floor := r.versionFloor
	if o.If != nil {
		floor = max(floor, *o.If)
	}
	i, _ := slices.BinarySearch(p.versions, floor+1)
	if i == len(p.versions) {
		return false
	}
	m := p.namedVersions[p.versions[i]]
	return !m.done && (!m.read || m.value == o.value)
}
