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
	tally *tally // of its latest candidacy
}

// tally is who has answered a candidate.
type tally struct {
	candidate string
	term      int
	yes, no   []string
}

func (t *tally) won() bool { return len(t.yes) >= quorum }

type game struct {
	cards       []*card
	committed   []entry
	tallies     []*tally // of every candidacy so far
	chairsAfter *card    // the last card on one side of the partition; nil if there is none
}

// clone returns a copy whose cards stay as they are now.
func (g *game) clone() *game {
	copied := *g
	copied.cards = nil
	for _, c := range g.cards {
		copied.cards = append(copied.cards, new(*c))
	}
	return &copied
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
func (g *game) timeOut(c *card) {
	c.term++
	c.role, c.vote = candidate, c.name
	c.tally = &tally{candidate: c.name, term: c.term, yes: []string{c.name}}
	g.tallies = append(g.tallies, c.tally)
}

// ask applies rules 3 and 4.
func (c *card) ask(voters ...*card) {
	for _, v := range voters {
		if v.hears(c) && v.vote == "" && !c.isBehind(v) {
			v.vote = c.name
			c.tally.yes = append(c.tally.yes, v.name)
		} else {
			c.tally.no = append(c.tally.no, v.name)
		}
	}
	if c.role == candidate && c.tally.won() {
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
