//go:build board

package main

import "fmt"

const soldTwice = "the seat was sold twice"

// ballot is a node's right to vote in one term.
type ballot struct {
	voter *machine
	term  int
}

// hurt records a harm, unless one of its kind has already happened. The kind is a fact.
func (b *board) hurt(kind, format string, args ...any) {
	if !b.happened[kind] {
		b.happened[kind] = true
		b.harms = append(b.harms, b.spell(fmt.Sprintf(format, args...)))
		b.lines = append(b.lines, Line{Text: b.harms[len(b.harms)-1], IsHarm: true})
	}
}

func (b *board) noteTicket(r request) {
	b.happened[r.client+" has a ticket"], b.happened["somebody has a ticket"] = true, true
	b.tickets = append(b.tickets, r.client)
	if b.ticket == nil {
		b.ticket = &r
		return
	}
	b.hurt(soldTwice, "%s and %s both heard “ok” for the same seat.", b.ticket.client, r.client)
}

func (b *board) noteSeat(m *machine) {
	b.happened["a map gave the seat to "+m.seat()] = true
	if b.seated == "" {
		b.seated, b.seatedBy = m.seat(), m.name
	}
	if m.seat() != b.seated {
		b.hurt("two maps disagreed", "%s gave the seat to %s, but %s gave it to %s.", b.seatedBy, b.seated, m.name, m.seat())
	}
}

func (b *board) noteVote(m *machine) {
	key, vote := ballot{m, m.node.currentTerm}, m.node.votedFor
	if vote == 0 {
		return
	}
	if earlier := b.votes[key]; earlier != 0 && earlier != vote {
		b.hurt("a node voted twice", "%s voted twice in term %d.", m.name, key.term)
	}
	b.votes[key] = vote
}

// isOld reports whether m leads a term that had ended when the seat was sold.
func (b *board) isOld(m *machine) bool {
	return b.ticket != nil && m.leads() && m.node.currentTerm < b.ticket.term
}

// checkFreeSeat judges a read at which m has said that the seat is free.
func (b *board) checkFreeSeat(client string, m *machine) {
	switch {
	case b.isOld(m):
		b.hurt("an old leader answered", "%s heard that the seat is free, after %s heard “ok” for it.", client, b.ticket.client)
	case b.ticket != nil:
		b.hurt("a new leader answered", "%s heard “free” from a newer leader, which is missing %s's booking or hasn't applied it.", client, b.ticket.client)
	}
}

func (b *board) checkLeaders() {
	for i, m := range b.machines {
		if !m.leads() {
			continue
		}
		if b.ticket != nil && !b.isOld(m) && !m.has(b.ticket.client) {
			b.hurt("a booking was lost", "%s is the leader, but is missing %s's confirmed booking.", m.name, b.ticket.client)
		}
		for _, other := range b.machines[:i] {
			if b.hasTerms && other.leads() && other.node.currentTerm == m.node.currentTerm {
				b.hurt("a term had two leaders", "%s and %s are both leaders in term %d.", other.name, m.name, m.node.currentTerm)
			}
		}
	}
}
