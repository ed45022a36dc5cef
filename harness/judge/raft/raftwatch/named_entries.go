package raftwatch

// This file checks what a node says about its own log against what it can hold.

// namedEntries returns the entries that the sender of m claims to have. Some are zero.
func (m Message) namedEntries() []Position { return append([]Position{m.Prev, m.Last}, m.Entries...) }

// checkNamedEntries checks that each entry that c names was made by the leader of its term, and has reached the sender.
func (r *rules) checkNamedEntries(c *Call) *Breach {
	for _, e := range c.namedEntries() {
		maker, known := r.leaders[e.Term]
		if e.Index == 0 || e.Term == anyTerm || !known {
			continue
		}
		if inherited := r.term(e.Term).inherited; e.Index <= inherited.Index {
			return ruleCarriesTerms.breachBy("%s says that it has entry %v, but there is no such entry: %s, which led term %d, had entry %v. %s",
				NodeName(c.From), e, NodeName(maker), e.Term, inherited, namingAdvice)
		}
		if r.startedEmpty && !r.mayHave(c.From, e) {
			return ruleCarriesTerms.breachBy("%s says that it has entry %v, but nobody has ever sent it that entry. %s", NodeName(c.From), e, namingAdvice)
		}
	}
	return nil
}

const namingAdvice = "An entry keeps the index and the term with which it was made. That also holds for the last entry of a snapshot, and after a restart"

// mayHave reports whether a node can have made an entry, or has been sent it. Any node may have entry 1, because some
// programs write it before they start.
func (r *rules) mayHave(node int, e Position) bool {
	hasWon := r.mayHaveWon(node, e.Term) // it may have made the entry without sending it in that term
	if e.Index <= 1 || r.leaders[e.Term] == node || hasWon {
		return true
	}
	for term, last := range r.nodes[node].mayHaveUpTo {
		fits := term == e.Term || term == anyTerm || e.Term == anyTerm
		if fits && last >= e.Index {
			return true
		}
	}
	return false
}
