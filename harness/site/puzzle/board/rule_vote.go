//go:build board

package main

import "fmt"

// Every rule for the vote that differs from Raft's can be broken on three nodes. If it accepts a log that is behind,
// that log can lack a booking. If it only refuses more than Raft does, two logs refuse each other.
var voteAttacker = attacker{
	possible: "(theirLastTerm > 0) == (theirLength > 0) && (myLastTerm > 0) == (myLength > 0)",
	small:    situation{6, 6, 6, 6},
	playable: situation{120, 1200, 120, 1200},

	fit: func(s situation) situation {
		for _, i := range []int{0, 2} {
			if s[i] > 0 || s[i+1] > 0 { // only an empty log has no last term
				s[i], s[i+1] = max(s[i], 1), max(s[i+1], 1)
			}
		}
		return s
	},
	size: func(s situation) int {
		theirs, mine := logEnds(s)
		size := s[0] + s[1] + s[2] + s[3]
		if theirs.length == mine.length && theirs != mine { // it would suggest that > is the cure for >=
			size += 2
		}
		return size
	},
	plan: func(hers *formula, s situation) (int, func(*game)) {
		theirs, mine := logEnds(s)
		switch {
		case hers.holds(s):
			return 3, func(g *game) { g.electLogThatIsBehind(mine, theirs) }
		case hers.holds(situation{s[2], s[3], s[0], s[1]}): // it refuses the log that is ahead, and accepts the other
			return 3, func(g *game) { g.electLogThatIsBehind(theirs, mine) }
		}
		return 3, func(g *game) { g.failElections(theirs, mine) }
	},
}

// logEnd is all that a voter knows about a log.
type logEnd struct{ term, length int }

func logEnds(s situation) (theirs, mine logEnd) { return logEnd{s[0], s[1]}, logEnd{s[2], s[3]} }

// makeLogs gives n1 and n2 the log ahead, which ends with Alice's booking, and n3 the log behind.
// It needs no votes but those between empty logs.
func (g *game) makeLogs(ahead, behind logEnd) {
	n1, n2, n3 := g.machines[0], g.machines[1], g.machines[2]
	var before string
	if behind.length > 0 && behind.term < ahead.term {
		g.campaign(n3, behind.term)
		g.order(behind.length, n3)
		before = fmt.Sprintf("When n3 led term %d, it took orders for meals, but could not send them. Now ", behind.term)
	}
	g.campaign(n1, ahead.term)
	if behind.term == ahead.term && behind != ahead {
		g.order(behind.length, n1)
		g.send(n1, n2, n3)
	}
	g.order(ahead.length-1-n1.log.Last().Index, n1)
	g.book("Alice", n1)
	g.send(n1, n2)
	if behind == ahead {
		g.send(n1, n3)
		g.position("n1 leads term %d. Alice has heard “ok”, and every node has her booking.", ahead.term)
		return
	}
	g.position("%sn1 leads term %d. Alice has heard “ok”, but n3 lacks her booking.", before, ahead.term)
}

func (g *game) crashLeader() {
	g.play("kill n1")
	g.scene("n1 crashes.")
}

func (g *game) electLogThatIsBehind(ahead, behind logEnd) {
	g.makeLogs(ahead, behind)
	g.crashLeader()
	n3 := g.machines[2]
	g.campaign(n3, g.latestTerm()+1)
	switch {
	case behind.term == ahead.term:
		g.blame("Both logs end in the same term, so the terms can't tell them apart. What can?")
	case behind.length >= ahead.length:
		g.blame("A leader that reaches nobody can make its log as long as it likes. What shows that Alice's booking is newer than n3's entries?")
	default:
		g.blame("n2 has an entry that n3 lacks. Which of the numbers could have told n2?")
	}
	g.scene("n3 asks for n2's vote.")
	g.sellAgain(n3)
}

// failElections lets each node that is up ask the others. Without a leader no log changes, so neither do the answers.
func (g *game) failElections(ahead, behind logEnd) {
	n1, n2, n3 := g.machines[0], g.machines[1], g.machines[2]
	candidates, says := []*machine{n3, n2}, "n2 and n3 are a majority, but they refuse each other for ever. Nobody can book."
	if ahead.length == 0 {
		candidates, says = []*machine{n1, n3, n2}, "All nodes are up, but they refuse each other for ever. Nobody can book."
		g.position("The cluster is new. Every log is empty, and nobody leads.")
	} else {
		g.makeLogs(ahead, behind)
		g.crashLeader()
	}

	hint := "n2 has Alice's booking, and n3 lacks it. So which of the two must be able to win?"
	if ahead == behind {
		hint = "The logs are the same. What could a vote for an equal log lose?"
	} else if behind.length > ahead.length {
		hint = "One log is longer, and the other ends in a later term. Which has Alice's booking? Let that comparison decide, and the other only break a tie."
	}
	for _, m := range candidates {
		g.campaign(m, g.latestTerm()+1)
		if m.leads() {
			return
		}
		if m == n2 {
			g.blame(hint)
		}
		g.current.Lines = append(g.current.Lines, Line{Text: fmt.Sprintf("%s has only its own vote in term %d", m.name, m.node.currentTerm)})
		g.scene("%s asks for votes.", m.name)
	}
	g.book("Bob", n2)
	g.scene("Bob tries to book at n2.")
	g.verdict.Says = says
}
