package main

import (
	"cmp"
	"slices"
)

const (
	quorum = 3
	noOp   = "no-op"
)

type role string

const (
	follower  role = "follower"
	candidate role = "candidate"
	leader    role = "leader"
	dead      role = "dead"
)

type entry struct {
	term    int
	command string
}

// card is a player's card, and what the player keeps in mind.
type card struct {
	name  string
	term  int
	vote  string  // empty if it has not voted in this term
	log   []entry // never changed in place, so cards can share it
	role  role
	votes int // how many it has won as a candidate
}

type game struct {
	cards       []*card
	committed   []entry
	chairsAfter *card // the last card on one side of the partition; nil if there is none
}

// hears applies rule 1 to a request and its reply. It reports whether c handles the request.
func (c *card) hears(sender *card) bool {
	current := sender.term >= c.term
	c.takeTerm(sender.term)
	sender.takeTerm(c.term)
	return current
}

func (c *card) takeTerm(term int) {
	if term > c.term {
		c.term, c.vote, c.role = term, "", follower
	}
}

// timeOut applies rule 2.
func (c *card) timeOut() {
	c.term++
	c.role, c.vote, c.votes = candidate, c.name, 1
}

// ask applies rules 3 and 4.
func (c *card) ask(voters ...*card) {
	for _, v := range voters {
		if v.hears(c) && v.vote == "" && !c.isBehind(v) {
			v.vote = c.name
			c.votes++
		}
	}
	if c.role == candidate && c.votes >= quorum {
		c.role = leader
		c.write(noOp)
	}
}

func (c *card) isBehind(other *card) bool {
	return cmp.Or(cmp.Compare(c.lastTerm(), other.lastTerm()), cmp.Compare(len(c.log), len(other.log))) < 0
}

func (c *card) lastTerm() int { return c.log[len(c.log)-1].term }

func (c *card) write(command string) {
	c.log = append(slices.Clone(c.log), entry{c.term, command})
}

// showLog applies rules 5 and 6. A leader's log always ends in its own term, so whoever follows it
// ends up with the same log, and a quorum of copies commits all of it.
func (g *game) showLog(from *card, to ...*card) {
	for _, c := range to {
		if !c.hears(from) {
			return
		}
		c.role, c.log = follower, from.log
	}
	if 1+len(to) >= quorum {
		g.committed = from.log
	}
}

// isCommitted reports whether e, at position i of some log, is committed.
func (g *game) isCommitted(i int, e entry) bool {
	return i < len(g.committed) && g.committed[i] == e
}
