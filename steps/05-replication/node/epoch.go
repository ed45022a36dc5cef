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

// Epoch is the reign of one leader. Later epochs are greater.
//
// The leader is part of the number, so two nodes can never lead the same epoch. If n2 and n3 are
// both promoted after epoch 1, they get 2.n2 and 2.n3, and 2.n3 is the later. (Raft calls an epoch
// a term, leaves the leader out, and lets a vote decide who gets it.)
type Epoch uint64

// Leader returns the node that leads the epoch.
func (e Epoch) Leader() ID { return ID(e) }

// Next returns the epoch after e that is led by leader.
func (e Epoch) Next(leader ID) Epoch { return (e>>16+1)<<16 | Epoch(leader) }

// String returns the number and the leader, such as 2.n3.
func (e Epoch) String() string {
	if e == 0 {
		return "0"
	}
	return strconv.FormatUint(uint64(e>>16), 10) + "." + e.Leader().String()
}

// Position is a place in the log: an entry's index and the epoch in which it was written. Two logs
// that share a position are identical up to it.
type Position struct {
	Index uint64
	Epoch Epoch
}

// String returns the index and the epoch, such as 41@2.n3.
func (p Position) String() string { return strconv.FormatUint(p.Index, 10) + "@" + p.Epoch.String() }

// ParsePosition is the inverse of Position.String.
func ParsePosition(text string) (p Position, err error) {
	var number, leader uint64
	fmt.Sscanf(text, "%d@%d.n%d", &p.Index, &number, &leader)
	p.Epoch = Epoch(number<<16 | leader)
	if p.String() != text || p.Epoch > 0 && p.Epoch.Leader() == 0 {
		return Position{}, fmt.Errorf("%.60q is not a position, such as 41@2.n3", text)
	}
	return p, nil
}

// Before reports whether a log that ends at p is worth less than one that ends at q. The later last
// epoch is worth more; within an epoch, the longer log is.
func (p Position) Before(q Position) bool {
	return p.Epoch < q.Epoch || p.Epoch == q.Epoch && p.Index < q.Index
}
