package clustersim

import "time"

var clockScenarios = []Scenario{{
	Name:     "clock-set-back",
	Question: "Nodes restart with their clocks set back, and messages from before the restart arrive late: does a replaced leader mistake them for proof that it still leads?",
	Judges:   standardExcept("linearizability", "session"), // a replaced leader serves stale reads: see split
	Elected:  []string{"linearizability", "session", "linearizability at every node"},
	Needs:    []string{"set-back", "hold", "split"},
	generate: func(g *generator) {
		g.cluster(3, 0)
		if !g.elects() {
			g.lateWitness()
			return
		}
		g.Work.Session, g.Work.Stale, g.Work.Anywhere = 0, 0, 60
		g.Work.Keys, g.Work.Clients, g.Work.Cold = 1, 10, 90
		g.Times.Faults = Span(7 * sec)
		g.setBackFollower(0)
		g.setBackLeader(3 * sec)
	},
}}

// lateWitness restarts n1 while Acks to it are in flight. n2 replaces it, and is then wiped. When the Acks
// arrive, the clock of n1 has just passed their time again, and the new disk of n2 is waiting for a witness.
func (g *generator) lateWitness() {
	g.Operator = atShell
	g.Times.Faults, g.Times.Settle = Span(4*sec), Span(3*sec)
	for nth := 1; nth <= 4; nth++ { // some are from n3
		g.at(0, Fault{Kind: Hold, When: Trigger{Event: sends + "AppendEntriesReply (Success)", Nth: nth}, For: Span(2200 * ms)})
	}
	g.at(110*ms, Fault{Kind: Cut, Node: "n1", To: "n3"})
	g.at(300*ms, Fault{Kind: setBack, Node: "n1", Size: 1800, For: Span(10 * ms)})
	g.at(300*ms, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(800 * ms)})
	g.at(400*ms, Fault{Kind: promoteLongest, Node: "n1"})
	g.at(sec, Fault{Kind: wipe, Node: "n2", For: Span(200 * ms)})
}

// setBackFollower restarts n3 twice, while the leader's answers to it are under way on a slow link.
// It takes 2.5 seconds.
func (g *generator) setBackFollower(at time.Duration) {
	g.at(at, Fault{Kind: SlowLink, Node: "n1", To: "n3", Size: 100 + g.rng.IntN(300), For: Span(2500 * ms)})
	g.at(at+sec, Fault{Kind: setBack, Node: "n3", Size: 900, For: Span(10 * ms)})
	g.at(at+2*sec, Fault{Kind: setBack, Node: "n3", Size: 900, For: Span(10 * ms)})
}

// setBackLeader restarts n1, which leads again while messages of its earlier term are still under
// way. Once they have been answered, it is cut off and replaced. It takes 4 seconds.
func (g *generator) setBackLeader(at time.Duration) {
	for nth := 1; nth <= 2; nth++ {
		g.at(at, Fault{Kind: Hold, When: Trigger{Event: sends + "AppendEntries (Entries)", Nth: nth}, For: Span(1800 * ms)})
	}
	g.at(at+100*ms, Fault{Kind: setBack, Node: "n1", Size: 4000, For: Span(10 * ms)})
	g.at(at+200*ms, Fault{Kind: Cut, Node: "n2", To: "n3", For: Span(1500 * ms)})
	g.at(at+200*ms, Fault{Kind: Cut, Node: "n3", To: "n2", For: Span(1500 * ms)})
	g.at(at+1400*ms, Fault{Kind: Campaign, Node: "n1"})
	g.at(at+2*sec, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(2 * sec)})
}
