package node

import (
	"fmt"
	"strconv"
	"strings"
)

// ID names a node within its cluster. Zero means no node.
type ID uint16

// String returns the name of the node, such as n1.
func (id ID) String() string { return "n" + strconv.Itoa(int(id)) }

// ParseID parses a node's number, with or without the leading n.
func ParseID(text string) (ID, error) {
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "n"), 10, 16)
	if err != nil || n == 0 {
		return 0, fmt.Errorf("%q is not the number of a node, which is 1 or more", text)
	}
	return ID(n), nil
}

// Term is the time in office of one leader, as in Raft. Later terms are greater.
//
// The leader is part of the number, so two nodes can never lead the same term. If n2 and n3 are
// both promoted after term 1, they get 2.n2 and 2.n3, and 2.n3 is the later. (Raft leaves the
// leader out of its terms and lets a vote decide who gets one.)
type Term uint64

// leaderBits is how many of a Term's lowest bits hold its leader. The others hold its number.
const leaderBits = 16

func (t Term) number() uint64 { return uint64(t >> leaderBits) }

func makeTerm(number uint64, leader ID) Term { return Term(number<<leaderBits) | Term(leader) }

// Leader returns the node that leads the term.
func (t Term) Leader() ID { return ID(t) }

// Next returns the term after t that is led by leader.
func (t Term) Next(leader ID) Term { return makeTerm(t.number()+1, leader) }

// String returns the number and the leader, such as 2.n3.
func (t Term) String() string {
	if t == 0 {
		return "0"
	}
	return strconv.FormatUint(t.number(), 10) + "." + t.Leader().String()
}

// Position is a place in the log: an entry's index and the term in which it was written. Two logs
// that share a position are identical up to it.
type Position struct {
	Index uint64
	Term  Term
}

// String returns the index and the term, such as 41@2.n3.
func (p Position) String() string { return strconv.FormatUint(p.Index, 10) + "@" + p.Term.String() }

// ParsePosition is the inverse of Position.String.
func ParsePosition(text string) (p Position, err error) {
	var number, leader uint64
	fmt.Sscanf(text, "%d@%d.n%d", &p.Index, &number, &leader)
	p.Term = makeTerm(number, ID(leader))

	wellFormed := p.String() == text // this also catches whatever Sscanf could not read
	leaderless := p.Term > 0 && p.Term.Leader() == 0
	if !wellFormed || leaderless {
		return Position{}, fmt.Errorf("%.60q is not a position, such as 41@2.n3", text)
	}
	return p, nil
}

// Before reports whether a log that ends at p is less up to date than one that ends at q. The log
// with the later last term is more up to date; within a term, the longer log is.
func (p Position) Before(q Position) bool {
	if p.Term != q.Term {
		return p.Term < q.Term
	}
	return p.Index < q.Index
}
