package clustersim

import (
	"strings"
	"time"

	"zeyrho/harness/rig/feature"
	"zeyrho/steps/07-failover/controlplane"
)

// Scenarios for the control plane's weaker modes, and for what it can never do.

var (
	plane  = feature.ControlPlane.Columns()
	mended = map[string]string{"07-controlplane": "07"}
)

var stageScenarios = []Scenario{
	{
		Name:     "any-successor",
		Question: "The leader is gone for good, and the control plane picks any server as its successor: is every acknowledged write still there?",
		Broken:   map[string]string{"07-controlplane": "durability"}, Fixed: mended,
		Why:    "The server that the control plane picked lacked writes that two others had acknowledged. The next mode fences the old leader first, and picks the server whose log is most up to date.",
		Judges: strings.Fields("empty undisturbed durability liveness replicas convergence"), Needs: []string{"disk-gone", "new leaders"},
		columns: plane, generate: func(g *generator) { g.Stage = controlplane.Any; g.successor() },
	},
	{
		Name:     "fenced-leader",
		Question: "A leader has been replaced and does not know it: does it return stale data?",
		Broken:   map[string]string{"07-controlplane": "linearizability"}, Fixed: mended,
		Why:    "The old leader is fenced and can no longer write, but it still answers with stale reads. In the default mode, a quorum must confirm each read (ReadIndex).",
		Judges: standardExcept("session", "liveness"), Needs: []string{"pause", "new leaders"},
		columns: plane, generate: func(g *generator) { g.Stage = controlplane.Longest; g.leaderPaused() },
	},
	{
		Name:     "plane-dies",
		Question: "The leader is gone for good, and there is no control plane to replace it: are writes accepted again?",
		Broken:   map[string]string{"07-controlplane": "liveness"}, Fixed: mended,
		Why:    "The control plane is a single point of failure: nobody is left to say who leads next. The nodes can work that out by themselves, in an election.",
		Judges: standardCheckers, Needs: []string{"disk-gone", "leaders lost"},
		columns: feature.Failover.Columns(), generate: (*generator).planeDies,
	},
}

// successor makes one of three nodes lag and then destroys the leader's disk. It returns the time
// of that loss. There are many keys, so that the lost writes are not all overwritten at once.
func (g *generator) successor() time.Duration {
	g.cluster(3, 0)
	g.Work.Writes, g.Work.Keys, g.Work.Rate, g.Work.Clients = 50, 100, 60, 6
	at := g.between(3*sec, 6*sec)
	g.at(at-g.between(sec, 2*sec), Fault{Kind: Cut, Node: leader, To: laggard, For: Span(8 * sec)})
	g.at(at, Fault{Kind: DiskGone, Node: leader})
	return at
}

// planeDies destroys the control plane, if there is one, and then the leader.
func (g *generator) planeDies() {
	g.Operator = AtLast
	at := g.between(sec, 3*sec)
	g.at(at, Fault{Kind: DiskGone, Node: controller})
	g.at(at+g.between(0, 3*sec), Fault{Kind: DiskGone, Node: leader})
}
