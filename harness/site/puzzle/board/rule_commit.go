//go:build board

package main

import "fmt"

// Some rules for a commit differ from Raft's and are safe. An entry cannot be lost if every node has it, or if every
// quorum has a copy and no term lies between the entry's and the leader's.
var commitAttacker = attacker{
	possible: "1 <= copies && copies <= nodes && 1 <= entryTerm && entryTerm <= currentTerm",
	small:    situation{9, 9, 6, 6},
	playable: situation{21, 21, 120, 120},

	fit: func(s situation) situation {
		copies, entryTerm := max(s[0], 1), max(s[2], 1)
		return situation{copies, max(s[1], copies), entryTerm, max(s[3], entryTerm)}
	},
	size: func(s situation) int {
		nodes := s[1]
		if nodes < 3 || nodes%2 == 0 { // the reader knows clusters of three and five
			nodes += 9
		}
		return s[0] + 4*nodes + s[2] + s[3]
	},
	plan: func(hers *formula, s situation) (int, func(*game)) {
		copies, nodes, entryTerm, currentTerm := s[0], s[1], s[2], s[3]
		quorum := nodes/2 + 1
		switch {
		case !hers.holds(s):
			// Copies are counted up one by one, so one yes on the way to a quorum is enough.
			if copies == quorum && !hers.holds(situation{max(copies-1, 1), nodes, entryTerm, currentTerm}) {
				return nodes, func(g *game) { g.waitInVain(quorum, currentTerm) }
			}
		case nodes-copies >= quorum:
			return nodes, func(g *game) { g.overwrite(s, false) }
		case nodes >= 3 && copies < nodes && entryTerm+1 < currentTerm:
			return nodes, func(g *game) { g.overwrite(s, true) }
		}
		return 0, nil
	},
}

func namesOf(machines []*machine) string {
	if len(machines) == 0 {
		return "no other node"
	}
	var names []string
	for _, m := range machines {
		names = append(names, m.name)
	}
	return listed(names)
}

// waitInVain leaves a leader with a bare quorum. Its heartbeats keep it in office, so the rule's answer never changes.
func (g *game) waitInVain(quorum, term int) {
	n1, followers, down := g.machines[0], g.machines[1:quorum], g.machines[quorum:]
	g.campaign(n1, term)
	for _, m := range down {
		g.play("kill " + m.name)
	}
	g.position("n1 leads term %d. Nodes that are up: %d of %d.", term, quorum, len(g.machines))
	g.book("Alice", n1)
	g.send(n1, followers...)
	g.blame("Every node that is up has the booking. How many nodes may a cluster of this size lose, and still go on?")
	g.scene("Alice books at n1, and her booking reaches %s.", namesOf(followers))
	g.order(1, n1)
	g.send(n1, followers...)
	g.scene("Carol orders a meal, and gets no answer either.")
	if n1.leads() && n1.node.commitIndex == 0 && len(g.calls) == 0 {
		g.verdict.Says = "A majority is up and has Alice's booking, but she waits for ever."
	}
}

// overwrite lets n1 commit Alice's booking in the situation s, and then elects the last node, which lacks it.
// In figure 8, that rival wins with an entry of a term between the booking's and n1's.
func (g *game) overwrite(s situation, isFigure8 bool) {
	copies, entryTerm, currentTerm := s[0], s[2], s[3]
	n1, followers, rival := g.machines[0], g.machines[1:copies], g.machines[len(g.machines)-1]
	hint := "The nodes without the booking can elect a leader among themselves. How many copies would prevent that, in a cluster of any size?"
	if isFigure8 {
		hint = fmt.Sprintf("Voters compare last terms, and don't count copies. Which entry of n1's would have outranked %s's?", rival.name)
	}

	g.campaign(n1, entryTerm)
	if entryTerm == currentTerm {
		g.position("n1 leads term %d, in a cluster of %d.", entryTerm, len(g.machines))
		g.book("Alice", n1)
		g.send(n1, followers...)
		g.blame(hint)
		g.scene("Alice books at n1, and her booking reaches %s.", namesOf(followers))
	} else {
		g.strandBooking(rival, isFigure8)
		g.campaign(n1, currentTerm)
		g.scene("n1 wins term %d.", currentTerm)
		g.send(n1, followers...)
		text := fmt.Sprintf("n1 copies Alice's booking to %s.", namesOf(followers))
		if copies == 1 {
			g.order(1, n1)
			text = "Carol orders a meal, so n1 looks at its log again."
		}
		g.blame(hint)
		g.scene("%s", text)
	}

	g.play("cut n1")
	g.scene("n1 is cut off.")
	g.campaign(rival, g.latestTerm()+1)
	g.scene("%s wins term %d, without Alice's booking.", rival.name, rival.node.currentTerm)
	g.sellAgain(rival)
	if !g.happened[soldTwice] && g.heard["Bob"] == answers[OK] {
		g.askOldLeader(n1, rival)
	}
}

// strandBooking leaves Alice's booking on the disk of n1, which no longer leads.
func (g *game) strandBooking(rival *machine, isFigure8 bool) {
	n1, term := g.machines[0], g.latestTerm()
	g.book("Alice", n1)
	g.play("kill n1")
	g.play("start n1")
	text := fmt.Sprintf("n1 took Alice's booking in term %d, and restarted before it could send it.", term)
	if isFigure8 {
		g.campaign(rival, term+1)
		g.order(1, rival)
		text += fmt.Sprintf(" %s leads term %d, and has not yet sent an order for a meal.", rival.name, term+1)
	}
	g.position("%s", text)
}

// askOldLeader shows Bob the map that has applied Alice's booking. She herself has never had an answer.
func (g *game) askOldLeader(n1, rival *machine) {
	g.play("heal n1")
	g.send(rival, n1)
	g.scene("n1 is back, and takes %s's log.", rival.name)
	g.campaign(n1, g.latestTerm()+1)
	g.scene("n1 wins term %d.", n1.node.currentTerm)

	var done <-chan Result
	n1.turn(func(n *Node) { done = n.propose(Command{Op: "get", Key: "seat"}) })
	g.settle()
	g.send(n1, g.machines...)
	if len(done) > 0 && string((<-done).Value) == "Alice" {
		g.verdict.Says = "Bob hears “ok” for the seat, and later that Alice has it."
		g.current.Lines = append(g.current.Lines, Line{Text: "Bob hears “Alice”.", IsHarm: true})
	}
	g.scene("Bob asks n1 who has the seat.")
}
