package clustersim

import (
	"fmt"
	"time"

	"zeyrho/harness/rig/feature"
)

var plainScenarios = []Scenario{
	{
		Name: "baseline", Question: "Nothing goes wrong: does a cluster behave like a single store?",
		Judges: standardCheckers, generate: func(g *generator) { g.anyAcks(); g.handOver() },
	},
	{
		Name:     "bad-network",
		Question: "Messages get lost, arrive twice, arrive late or stop for a while, and followers are restarted: do all nodes end up with the same data?",
		Judges:   standardCheckers, Needs: []string{"loss", "batches", "twice", "late", "cut", "flap", "split", "slow-link", "kill", "restarts", "messages lost", "messages twice"},
		generate: func(g *generator) {
			g.anyAcks()
			g.swarm(badLinks, []faultSpec{{kind: Kill, who: follower, most: 3, length: span(50*ms, 2*sec), ops: 20}}, batches)
			g.Batch = g.rng.IntN(2) * (50 + g.rng.IntN(500)) // so that catching up takes many messages
		},
	},
	{
		Name: "one-way-split", Refuses: true,
		Question: "A network partition lets messages through in only one direction, or only by way of one node: is any answer wrong?",
		Judges:   standardCheckers, Needs: []string{"cut", "deaf", "mute", "bridge"},
		Elected:  []string{"peace", "gap"},
		generate: (*generator).oneWaySplit,
	},
	{
		Name:     "lost-reply",
		Question: "Answers are lost and clients ask again: is everything done exactly once?",
		Judges:   standardCheckers, Needs: []string{"lose-reply", "replies lost", "lose-request", "requests lost"},
		generate: func(g *generator) { g.Work.Numbered = 100; g.anyAcks(); g.swarm(badClients, badClients) },
	},
	{
		Name:     "lost-reply-and-kill",
		Question: "Answers are lost, nodes are killed, and clients ask again, perhaps at another node: is everything done exactly once?",
		Judges:   standardCheckers, Needs: []string{"lose-reply", "replies lost", "kill"},
		generate: func(g *generator) { g.Work.Numbered = 100; g.anyAcks(); g.swarm(badClients, kills) },
	},
	{
		Name:     "clock-jumps",
		Question: "Clocks run fast, run slow or stop: does it matter?",
		Judges:   standardCheckers, Needs: []string{"drift", "freeze"},
		alsoNeeds: inColumns(electing, "new-flags"),
		generate:  (*generator).clockJumps,
	},
	{
		Name:     "follower-reads",
		Question: "Clients ask followers for data they have not seen yet: do they see what everybody else sees?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later,
		Why:      "A stale read: a follower answers from its own copy, and the leader may have moved on. A client that carries along what it has seen never goes back in time (monotonic reads), but it may miss a write that others already know about.",
		Judges:   append(standardExcept("linearizability"), "linearizability at every node"),
		generate: (*generator).followerReads,
	},
}

// handOver promotes followers in the middle of everything, provided that every node has every
// acknowledged write. Nothing is then lost or done twice. The previous leader is no danger, since
// it too must acknowledge every new write.
func (g *generator) handOver() {
	if g.Acks < g.Nodes {
		return
	}
	for range 1 + g.rng.IntN(8) {
		g.at(g.between(0, g.Times.Faults.time()), Fault{Kind: Promote, Node: follower})
	}
}

// oneWaySplit breaks links in one direction. Where nodes elect, it sometimes builds a special case:
// the leader, n1, reaches everybody, but hears too few of them, or does not hear the control plane.
// Other nodes could lead, and soon one must.
func (g *generator) oneWaySplit() {
	g.anyAcks()
	if !g.elects() || g.rng.IntN(3) > 0 || g.mustMeetNeeds() {
		g.Gap = g.Times.Faults // there may be nobody who could lead
		g.swarm(oneWay)
		return
	}
	g.cluster(5, 0)
	unheard := []string{"n3", "n4", "n5"}
	if feature.ControlPlane.In(g.Column) && g.rng.IntN(2) == 0 {
		unheard = []string{controller}
	}
	for _, name := range unheard {
		g.at(sec, Fault{Kind: Cut, Node: name, To: "n1", For: Span(6 * sec)})
	}
}

// clockJumps gives the nodes bad clocks. Where a leader can have a lease, most seeds aim at that.
func (g *generator) clockJumps() {
	g.anyAcks()
	variants := []func(){g.wildClocks}
	switch {
	case g.votes():
		variants = []func(){g.wildClocks, g.frozenLeader, g.driftingLeases, g.newFlags, g.forgetful}
	case g.elects():
		variants = []func(){g.driftingLeases, g.wildClocks}
	}
	g.oneOf(variants...)
}

// wildClocks lets at least one clock run fast, one run slow and one stop.
func (g *generator) wildClocks() {
	g.swarm(badClocks, badClocks)
	g.often(1, faultSpec{kind: Drift, who: "any", size: [2]int{10_000, 100_000}, length: span(sec, 5*sec)})
	g.often(1, faultSpec{kind: Drift, who: "any", size: [2]int{-100_000, -10_000}, length: span(sec, 5*sec)})
	g.often(1, faultSpec{kind: Freeze, who: "any", length: span(100*ms, sec)})
}

// frozenLeader cuts off a leader whose clock has stopped. As far as it can tell, no time has passed
// since the others last followed it.
func (g *generator) frozenLeader() {
	g.Work.Cold, g.Work.Rate, g.Work.Clients = 80, 400, 10
	g.freezeLeader(sec, 5*sec)
	g.at(sec+g.between(0, 100*ms), Fault{Kind: Split, Node: leader, Size: 1, For: Span(4 * sec)})
}

// freezeLeader stops the leader's clock, so that no timeout makes it step down. It has no lease,
// which would promise nothing with such a clock.
func (g *generator) freezeLeader(at, length time.Duration) {
	g.Lease = 0
	g.Work.Numbered = 100 // only a client that retries its write will find the new leader
	g.at(at, Fault{Kind: Freeze, Node: leader, For: Span(length)})
}

// forgetful restarts n2, on which the lease of n1 depends, and cuts n1 off. By then n3 has not
// heard from a leader for a while, and it becomes a candidate. Its log is complete, because n2's
// disk was full and all writes had to wait.
func (g *generator) forgetful() {
	g.cluster(3, 0)
	g.Work.Cold, g.Work.Rate, g.Work.Clients = 80, 400, 10
	g.Work.Keys, g.Work.Writes, g.Work.Numbered = 1, 10, 100
	g.Lease = Span(400 * ms)
	at := g.between(sec, 3*sec)
	g.at(at-650*ms, Fault{Kind: DiskFull, Node: "n2", For: Span(640 * ms)})
	g.at(at-600*ms, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(3 * sec)})
	g.at(at, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(2 * sec)})
	g.at(at, Fault{Kind: Kill, Node: "n2", For: Span(10 * ms)})
}

// newFlags takes a long lease away from a cluster, node by node, the leader last. Before its turn
// comes, the leader is cut off: either just as its followers restart, or once their promises from
// before have run out.
func (g *generator) newFlags() {
	g.cluster(3, 0)
	g.Timeout, g.Lease = Span(2*sec), Span(1800*ms)
	g.Work.Cold, g.Work.Rate, g.Work.Clients = 80, 400, 10
	g.Work.Keys, g.Work.Writes, g.Work.Numbered = 1, 10, 100

	g.at(sec, Fault{Kind: NewFlags, Node: "n2", For: Span(10 * ms)})
	g.at(sec, Fault{Kind: NewFlags, Node: "n3", For: Span(10 * ms)})
	cut := []time.Duration{sec, 3500 * ms}[g.Seed%2]
	g.at(cut, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(3 * sec)})
	g.at(7*sec, Fault{Kind: NewFlags, Node: "n1", For: Span(10 * ms)})
}

// driftingLeases lets the clocks differ by as much as is allowed, and cuts the leader off a few times.
// Just before a cut, the leader may be paused with a request for its lease in flight, or the control
// plane may be restarted.
func (g *generator) driftingLeases() {
	const most = 100_000 // see controlplane.Config
	g.driftBounded, g.Work.Cold, g.Work.Rate, g.Work.Clients = true, 80, 400, 10
	g.Lease = Span(400 * ms)
	if feature.ControlPlane.In(g.Column) { // so that an answer is often in flight
		g.Lease = 0
		g.at(0, Fault{Kind: SlowLink, Node: controller, Size: 20, For: g.Times.Faults})
	}
	fast := fmt.Sprintf("n%d", 1+g.rng.IntN(g.Nodes)) // this node, or the control plane, does not wait long enough
	for _, name := range []string{controller, "n1", "n2", "n3", "n4", "n5"} {
		size := -most
		if name == controller || name == fast {
			size = most
		}
		g.at(0, Fault{Kind: Drift, Node: name, Size: size, For: g.Times.Faults})
	}
	g.dropImpossibleFaults() // there may be only three nodes
	for n := range 4 {
		at := time.Duration(n)*2*sec + g.between(0, 200*ms)
		g.at(at+g.between(2*ms, 20*ms), Fault{Kind: Split, Node: leader, Size: 1, For: Span(1500 * ms)})
		switch g.rng.IntN(3) {
		case 0:
			g.at(at, Fault{Kind: Pause, Node: leader, For: Span(g.between(600*ms, sec))})
		case 1:
			g.at(at, Fault{Kind: Kill, Node: controller, For: Span(5 * ms)})
		}
	}
}

// followerReads has clients read at any node. In the steps where a node can make sure that it is up
// to date, they ask it to.
func (g *generator) followerReads() {
	g.Work.Session, g.Work.Stale = 60, 0
	if g.elects() {
		g.Work.Session, g.Work.Anywhere = 0, 60
	}
	g.swarm(badLinks)
}
