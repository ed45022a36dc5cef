package clustersim

import "time"

// plainRaftScenarios shows that package raft is safe without package election. A pre-vote stops almost
// every candidate with an outdated log before it reaches Raft, and so hides a voter that ignores the log.
var plainRaftScenarios = []Scenario{{
	Name:     "plain-raft",
	Question: "The nodes run Raft without pre-vote, check quorum or leader stickiness, and candidates with outdated logs depose leaders: is anything lost?",
	Judges:   standardExcept(), Needs: []string{outdatedCandidates, "leaders lost"},
	columns:  []string{"07-election"},
	generate: (*generator).plainRaft,
}}

// outdatedCandidates counts the real requests for a vote that a node refuses, and whose log is behind its own.
const outdatedCandidates = "candidates with an outdated log"

// plainRaft cuts off one node after another, for long enough that it misses writes and starts elections
// in vain. It comes back with the latest term and an outdated log, while other faults strike at random.
// No disk loses what it has synced, because Figure 2 assumes that.
func (g *generator) plainRaft() {
	g.Raft, g.Lease = Plain, 0
	g.Work.Clients, g.Work.Rate = 4, 60
	g.Times = Times{WarmUp: Span(500 * ms), Faults: Span(8 * sec), Settle: Span(4 * sec), Live: Span(2 * sec)}

	for at := time.Duration(0); at < 6*sec; at += 2 * sec {
		away := g.between(1100*ms, 1600*ms)
		g.at(at, Fault{Kind: Split, Node: follower, Size: 1, For: Span(away)})
		g.at(at+away-g.between(0, 400*ms), Fault{Kind: Kill, Node: leader, For: Span(g.between(100*ms, sec))})
	}
	g.swarm(badLinks, oneWay, kills, powers, pauses)
}
