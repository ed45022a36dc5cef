package clustersim

import (
	"strings"

	"zeyrho/harness/rig/feature"
)

// stressScenarios are for those who have time.
var stressScenarios = []Scenario{
	{
		Name: "follower-paused", Stress: true,
		Question: "One follower is paused for a while: do the others carry on, and does it catch up?",
		Judges:   append(standardExcept(), "gap"), Needs: []string{"pause"},
		generate: func(g *generator) { g.at(2*sec, Fault{Kind: Pause, Node: follower, For: Span(3 * sec)}) },
	},
	{
		Name: "careless", Stress: true, columns: feature.Without(feature.Failover, Columns()),
		Question: "Any node may be made leader at any time, whatever it lacks: do all nodes end up with the same data, and is every answer correct?",
		Judges:   strings.Fields("empty undisturbed liveness replicas convergence"), Needs: []string{"appointed", "applied tails cut"},
		generate: (*generator).careless,
	},
}

// careless promotes any node it likes, more often than not one that lags.
func (g *generator) careless() {
	g.anyAcks()
	g.Work.Session, g.Work.Cold = 40, 50
	g.swarm(badLinks, oneWay[1:], badClients, kills, powers, pauses, badDisks[:1])
	for range 2 + g.rng.IntN(8) {
		f := Fault{Kind: Promote, Node: g.name("any")}
		if g.rng.IntN(2) == 0 {
			f.Node = laggard
		}
		g.at(g.between(0, g.Times.Faults.time()), f)
	}
	if g.mustMeetNeeds() { // first of all, n3 is promoted although it lacks entries that the others have applied
		for i := range g.Faults {
			g.Faults[i].At = max(g.Faults[i].At, Span(sec))
		}
		g.Acks = min(g.Acks, g.Nodes-1)
		g.at(0, Fault{Kind: Split, Node: "n3", Size: 1, For: Span(400 * ms)})
		g.at(300*ms, Fault{Kind: Promote, Node: "n3"})
	}
}
