package clustersim

import (
	"fmt"

	"zeyrho/harness/rig/feature"
)

// The plans of the scenario membership-change.

// membershipChange alternates between drawn changes and three special cases.
func (g *generator) membershipChange() {
	g.oneOf(g.turnover, g.learnerMoves, g.turnover, g.twoAtOnce, g.turnover, g.oneTooMany)
}

// turnover has nodes join and leave one after another, while others die, lose their disks or cannot
// reach each other.
func (g *generator) turnover() {
	g.Learners = g.rng.IntN(3)
	g.Times.Faults = Span(12 * sec)
	for n := range g.Learners {
		at := g.between(0, 8*sec)
		g.at(at, Fault{Kind: Join, Node: fmt.Sprintf("n%d", g.Nodes+n+1), Size: 1})
		if g.rng.IntN(3) > 0 { // the newcomer replaces a member
			g.at(at+g.between(0, 3*sec), Fault{Kind: Leave, Node: g.name("any"), For: Span(g.between(0, 3*sec))})
		}
	}
	g.replaceMember()
	g.often(2, faultSpec{kind: Kill, who: leader, length: span(500*ms, 2*sec)})
	g.at(g.between(2*sec, 8*sec), Fault{Kind: Split, Node: "n1", Size: 1 + g.rng.IntN(2), For: Span(g.between(500*ms, 2*sec))})
	g.swarm(badLinks, kills, pauses, handOvers, lostDisks)
	if feature.ControlPlane.In(g.Column) {
		g.swarm(lostPlanes)
	}
}

// oneTooMany asks to remove one of three nodes when another is gone for good.
func (g *generator) oneTooMany() {
	g.cluster(3, 0)
	g.at(sec, Fault{Kind: DiskGone, Node: "n3"})
	g.at(3*sec, Fault{Kind: Leave, Node: "n2", Size: 1})
}

// learnerMoves restarts a learner at another address.
func (g *generator) learnerMoves() {
	g.cluster(3, 0)
	g.Learners = 1
	g.at(sec, Fault{Kind: Join, Node: "n4"})
	g.at(g.between(3*sec, 5*sec), Fault{Kind: Move, Node: "n4", For: Span(sec)})
	g.at(7*sec, Fault{Kind: HandOver, Node: leader}) // the next leader knows the address only from its log
	g.swarm(badLinks[:3])
}

// twoAtOnce adds two nodes to a cluster of three. While they catch up, they and the leader, n1, are
// cut off from the other two, which may elect a new leader. So n1 must not let both newcomers count
// and then carry on without the others.
func (g *generator) twoAtOnce() {
	g.cluster(3, 0)
	g.Learners, g.Keep, g.Jobs = 2, 1, Span(200*ms)
	g.Snapshot = 8 << 10 // so that they need one, and are still reading it when the links are cut
	g.at(sec, Fault{Kind: Join, Node: "n4", Size: 1})
	g.at(sec, Fault{Kind: Join, Node: "n5", Size: 1})
	at := sec + g.between(100*ms, 200*ms)
	for _, here := range []string{"n1", "n4", "n5"} {
		for _, there := range []string{"n2", "n3", controller} {
			if there == controller && !feature.ControlPlane.In(g.Column) {
				continue
			}
			g.at(at, Fault{Kind: Cut, Node: here, To: there, For: Span(3 * sec)})
			g.at(at, Fault{Kind: Cut, Node: there, To: here, For: Span(3 * sec)})
		}
	}
}
