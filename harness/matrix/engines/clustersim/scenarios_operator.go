package clustersim

import (
	"fmt"
	"time"

	"zeyrho/harness/rig/feature"
)

// Scenarios whose operator types any command at any moment: see operator_shell.go.

var operatorScenarios = []Scenario{
	{
		Name: "operator-promotes", columns: feature.Without(feature.Failover, Columns()),
		Question: "An operator fences, promotes, kills and wipes nodes at any moment: is a write lost that nobody chose to give up?",
		Judges:   standardExcept("linearizability", "session"), // a replaced leader serves stale reads: see split
		Needs:    []string{string(promoteLongest), refusedPromotion, string(fenceNode), string(wipe), "kill", "pause", "new leaders"},
		Quick:    12, generate: (*generator).operatorPromotes,
	},
	{
		Name: "operator-replaces", columns: feature.Failover.Columns(),
		Question: "An operator adds, removes and brings back nodes at any moment, and leaders die in the middle of it: is anything lost, and does a running majority carry on?",
		Judges:   standardCheckers,
		Needs:    []string{string(addMember), string(removeMember), string(wipe), "disk-gone", "new leaders", leavingLeader},
		Quick:    8, generate: (*generator).operatorReplaces,
	},
}

// leavingLeader is the name under which a run counts the reigns of nodes that are being removed.
const leavingLeader = "leaving node leads"

// The faults begin with an opening, which sets up a moment that chance would seldom find. Drawn commands follow.
const (
	opening  = 4 * sec
	commands = 6 * sec
)

// atShell begins a plan for one to five nodes and a light load.
func (g *generator) atShell() {
	g.Operator = atShell
	g.cluster(1+int(g.Seed%5), 0)
	g.Work.Clients, g.Work.Rate, g.Work.Keys, g.Work.Size, g.Work.Cold = 4, 40, 2, 20, 50
	g.Snapshot, g.Keep = int64(1+g.rng.IntN(32))<<10, 1+g.rng.IntN(20)
	g.Times.Faults, g.Times.Settle = Span(opening+commands), Span(3*sec)
}

// reckless reports whether this plan may have commands that are known to lose writes. Only one in four
// may: after such a command, fewer promises are checked.
func (g *generator) reckless() bool { return g.Seed%4 == 0 }

// anyNode draws a node, which need not be running or a member.
func (g *generator) anyNode() string {
	if g.rng.IntN(4) == 0 {
		return leader
	}
	return fmt.Sprintf("n%d", 1+g.rng.IntN(g.Nodes+g.Learners))
}

// downtime draws how long a node is away.
func (g *generator) downtime() Span { return Span(g.between(50*ms, 2*sec)) }

// typeAtRandom draws a few moments after from, and lets the operator type one of the choices at each.
// Every other command meets with a mishap.
func (g *generator) typeAtRandom(from time.Duration, choices []func(at time.Duration)) {
	for range 3 + g.rng.IntN(10) {
		at := g.between(from, g.Times.Faults.time())
		choices[g.rng.IntN(len(choices))](at)
		if g.rng.IntN(2) == 0 {
			g.mishap(at)
		}
	}
	if from == 0 { // an opening needs its messages on time
		g.swarm(badLinks[:3])
	}
}

// anyStep returns the commands that the shells of all steps have.
func (g *generator) anyStep() []func(time.Duration) {
	return []func(time.Duration){
		func(at time.Duration) { g.at(at, Fault{Kind: Kill, Node: g.anyNode(), For: g.downtime()}) },
		func(at time.Duration) { g.at(at, Fault{Kind: Pause, Node: g.anyNode(), For: g.downtime()}) },
		func(at time.Duration) { g.at(at, Fault{Kind: Split, Node: g.anyNode(), Size: 1, For: g.downtime()}) },
		func(at time.Duration) { g.at(at, Fault{Kind: DiskGone, Node: g.anyNode(), For: g.downtime()}) },
		func(at time.Duration) { g.at(at, Fault{Kind: PowerAll, For: Span(300 * ms)}) },
	}
}

// mishap strikes in the middle of a command: some nodes stop hearing the leader, and a node is paused,
// killed, gone for good, or left with a torn log.
func (g *generator) mishap(at time.Duration) {
	for n := range g.Nodes + g.Learners {
		if g.rng.IntN(2) == 0 {
			g.at(at, Fault{Kind: Cut, Node: leader, To: fmt.Sprintf("n%d", n+1), For: g.downtime()})
		}
	}
	blows := []Fault{{Kind: Pause, For: g.downtime()}, {Kind: Kill, For: g.downtime()}, {Kind: DiskGone}, {Kind: RotEnd, For: g.downtime()}}
	if g.Acks == 1 && !g.elects() { // the frame that rots could be the only copy of a write, which no operator can save
		blows = blows[:3]
	}
	blow := blows[g.rng.IntN(len(blows))]
	blow.Node = []string{leader, g.anyNode()}[g.rng.IntN(2)]
	g.at(at+g.between(0, 20*ms), blow)
}

// operatorPromotes draws the commands of steps 05 and 06.
func (g *generator) operatorPromotes() {
	g.atShell()
	g.Work.Patience = Span(150 * ms) // so that a leader that is cut off gets many writes
	from := g.openPromotions()

	longest := func(at time.Duration, hidden string) {
		delay := Span(g.rng.IntN(2)) * Span(g.between(0, 200*ms))
		g.at(at, Fault{Kind: promoteLongest, Node: hidden, For: delay})
	}
	choices := append(g.anyStep(),
		func(at time.Duration) { longest(at, "") },
		func(at time.Duration) { longest(at, leader) },
		func(at time.Duration) {
			g.at(at, Fault{Kind: fenceNode, Node: g.anyNode()})
			longest(at+g.between(0, 500*ms), "")
		},
		func(at time.Duration) { // two operators at once
			longest(at, leader)
			longest(at+g.between(0, 300*ms), g.anyNode())
		},
	)
	if feature.Learners.In(g.Column) {
		g.Learners = g.rng.IntN(3)
		choices = append(choices, func(at time.Duration) { g.at(at, Fault{Kind: addMember, Node: g.anyNode(), To: leader}) })
	}
	if g.reckless() {
		choices = append(choices,
			func(at time.Duration) { g.at(at, Fault{Kind: promoteLongest, Node: g.anyNode(), Size: 1}) },
			func(at time.Duration) { g.at(at, Fault{Kind: Promote, Node: g.anyNode()}) },
			func(at time.Duration) { g.at(at, Fault{Kind: wipe, Node: g.anyNode(), For: g.downtime()}) },
		)
	}
	g.typeAtRandom(from, choices)

	// Leaders are cut off, go on taking writes and are replaced, often before the last has returned.
	for at := from + g.between(0, sec); at < g.Times.Faults.time(); at += g.between(200*ms, 1500*ms) {
		g.at(at, Fault{Kind: Split, Node: leader, Size: 1, For: Span(g.between(500*ms, 2*sec))})
		at += g.between(0, 800*ms)
		longest(at, leader)
	}
}

// openPromotions plans the opening of this seed, if it has one, and returns when the drawn commands may begin.
func (g *generator) openPromotions() time.Duration {
	openings := [16]func(){ // a quick run has the seeds 1 to 12
		1:  g.missedTerm,
		2:  g.wipedWitness,
		3:  g.asynchronousLeader,
		4:  g.twoOfFiveAnswer,
		5:  g.longLogOfEarlierTerm,
		6:  g.overtakenBeforeFence,
		7:  g.halfFilledWitness,
		8:  g.forgottenFence,
		9:  g.unheardLeader,
		10: g.lateHeartbeat,
		12: g.wipedBetweenFences,
	}
	switch n := g.Seed % 16; {
	case openings[n] != nil:
		g.cluster(3, 0) // unless the opening says otherwise
		openings[n]()
		return opening
	case n == 11 || n == 13:
		g.anyAcks()
	}
	return 0
}

// missedTerm replaces the leader while n3 is down. Then the new leader is paused and replaced in its turn.
// It wakes up while n3 has heard nothing of its successor.
func (g *generator) missedTerm() {
	g.at(0, Fault{Kind: Kill, Node: "n3", For: Span(1100 * ms)})
	g.at(100*ms, Fault{Kind: fenceNode, Node: "n1"})
	g.at(200*ms, Fault{Kind: promoteLongest})
	g.at(sec, Fault{Kind: Pause, Node: leader, For: Span(500 * ms)})
	g.at(1200*ms, Fault{Kind: Mute, Node: self, When: Trigger{Event: beginsToLead}, For: Span(2 * sec)})
	g.at(1300*ms, Fault{Kind: promoteLongest})
}

// wipedWitness lets n3 miss some writes. Then the leader stops, and n2, which has them, is wiped.
func (g *generator) wipedWitness() {
	g.at(0, Fault{Kind: Kill, Node: "n3", For: Span(1100 * ms)})
	g.at(sec, Fault{Kind: Kill, Node: "n1", For: Span(2 * sec)})
	g.at(sec, Fault{Kind: wipe, Node: "n2", For: Span(100 * ms)})
	g.at(1300*ms, Fault{Kind: promoteLongest})
}

// halfFilledWitness is like wipedWitness, but n2 has a part of the log again when the leader stops.
func (g *generator) halfFilledWitness() {
	g.Snapshot, g.Batch = 1<<20, 64 // so that a new disk fills slowly
	g.at(0, Fault{Kind: Kill, Node: "n3", For: Span(1600 * ms)})
	g.at(sec, Fault{Kind: wipe, Node: "n2", For: Span(ms)})
	g.at(sec, Fault{Kind: SlowLink, Node: "n1", To: "n2", Size: 100, For: Span(sec)})
	g.at(1500*ms, Fault{Kind: Kill, Node: "n1", For: Span(2 * sec)})
	g.at(1900*ms, Fault{Kind: promoteLongest})
}

// forgottenFence replaces n1 while it is cut off. Then n2, which has fenced it, is wiped and meets only n1.
func (g *generator) forgottenFence() {
	g.at(0, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(sec)})
	g.at(200*ms, Fault{Kind: promoteLongest, Node: "n1"})
	g.at(900*ms, Fault{Kind: Split, Node: "n3", Size: 1, For: Span(2 * sec)})
	g.at(900*ms, Fault{Kind: wipe, Node: "n2", For: Span(200 * ms)})
}

// wipedBetweenFences wipes n2 after its fence, while that of n3 is on its way. So n3 is a witness for the
// new disk, and n1 has a quorum when n3 is about to be promoted.
func (g *generator) wipedBetweenFences() {
	g.at(0, Fault{Kind: promoteLongest, Node: "n1", For: Span(600 * ms)})
	g.at(500*ms, Fault{Kind: Cut, Node: "n2", To: "n1", For: Span(300 * ms)})
	g.at(750*ms, Fault{Kind: wipe, Node: "n2", For: Span(ms)})
	g.at(1150*ms, Fault{Kind: Split, Node: "n3", Size: 1, For: Span(2 * sec)})
}

// lateHeartbeat wipes n2 while the leader is paused. The first message that the new disk gets is more than a
// second old, and knows nothing of the writes that n2 has acknowledged since.
func (g *generator) lateHeartbeat() {
	g.Snapshot, g.Batch = 1<<20, 64 // so that a new disk fills slowly
	for nth := 1; nth <= 4; nth++ { // some are for n3
		g.at(0, Fault{Kind: Repeat, When: Trigger{Event: "sends AppendEntries", Nth: nth}, For: Span(1500 * ms)})
	}
	g.at(sec, Fault{Kind: Pause, Node: "n1", For: Span(1500 * ms)})
	g.at(1100*ms, Fault{Kind: wipe, Node: "n2", For: Span(ms)})
}

// asynchronousLeader cuts off a leader that acknowledges writes by itself. A majority answers, and lacks them.
func (g *generator) asynchronousLeader() {
	g.cluster(3, 1)
	g.at(0, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(2 * sec)})
	g.at(sec, Fault{Kind: promoteLongest, Node: "n1"})
}

// unheardLeader promotes n3, and replaces it before any node has heard of its term. Then it is heard,
// and its successor is not.
func (g *generator) unheardLeader() {
	g.at(0, Fault{Kind: Cut, Node: "n1", To: "n2", For: Span(400 * ms)})
	g.at(200*ms, Fault{Kind: Mute, Node: self, When: Trigger{Event: beginsToLead}, For: Span(sec)})
	g.at(300*ms, Fault{Kind: promoteLongest, Node: "n1"})
	g.at(900*ms, Fault{Kind: Mute, Node: self, When: Trigger{Event: beginsToLead}, For: Span(2 * sec)})
	g.at(sec, Fault{Kind: promoteLongest, Node: "n3"})
}

// twoOfFiveAnswer leaves the operator with n2 and n3, of which n2 has missed some writes. The shell
// must refuse.
func (g *generator) twoOfFiveAnswer() {
	g.cluster(5, 0)
	g.at(0, Fault{Kind: Kill, Node: "n2", For: Span(1100 * ms)})
	for _, name := range []string{"n1", "n4", "n5"} {
		g.at(sec, Fault{Kind: Kill, Node: name, For: Span(2 * sec)})
	}
	g.at(1300*ms, Fault{Kind: promoteLongest})
}

// longLogOfEarlierTerm cuts off n1, whose log grows with writes that it cannot commit. Its successor commits
// a few and stops. Then n1 has the longest log, and lacks those.
func (g *generator) longLogOfEarlierTerm() {
	g.at(0, Fault{Kind: Split, Node: "n1", Size: 1, For: Span(3500 * ms)})
	g.at(2500*ms, Fault{Kind: promoteLongest, Node: "n1"})
	g.at(2800*ms, Fault{Kind: Kill, Node: leader, For: Span(sec)})
	g.at(2900*ms, Fault{Kind: promoteLongest})
}

// overtakenBeforeFence lets n2 be ahead of n3 when the shell looks. While the fences are on their way,
// the leader reaches only n3, and commits more writes with it.
func (g *generator) overtakenBeforeFence() {
	g.at(0, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(600 * ms)})
	g.at(500*ms, Fault{Kind: promoteLongest, Node: "n1", For: Span(500 * ms)})
	g.at(600*ms, Fault{Kind: Cut, Node: "n1", To: "n2", For: Span(2 * sec)})
}

// operatorReplaces draws the commands of step 07.
func (g *generator) operatorReplaces() {
	g.atShell()
	g.Learners = g.rng.IntN(3)
	from := opening
	switch g.Seed % 8 {
	case 1:
		g.memberReturns()
	case 2:
		g.halfRemoved()
	case 3:
		g.removedAmongNewDisks()
	default:
		from = 0
	}

	asked := func() string { return []string{leader, leader, g.anyNode()}[g.rng.IntN(3)] }
	add := func(at time.Duration, name string, voter int) {
		g.at(at, Fault{Kind: addMember, Node: name, To: asked(), Size: voter})
	}
	remove := func(at time.Duration, name string) {
		g.at(at, Fault{Kind: removeMember, Node: name, To: asked(), For: Span(g.between(0, 2*sec))})
	}
	choices := append(g.anyStep(),
		func(at time.Duration) { add(at, g.anyNode(), 1) },
		func(at time.Duration) { add(at, g.anyNode(), 0) },
		func(at time.Duration) { remove(at, g.anyNode()) },
		func(at time.Duration) { // replace, by a new node or by the same
			add(max(0, at-g.between(0, sec)), g.anyNode(), 1)
			remove(at, g.anyNode())
		},
		func(at time.Duration) { // remove, and bring back
			name := g.anyNode()
			remove(at, name)
			add(at+g.between(0, sec), name, 1)
		},
		func(at time.Duration) { g.at(at, Fault{Kind: Campaign, Node: g.anyNode()}) },
		func(at time.Duration) { g.at(at, Fault{Kind: Retire, Node: g.anyNode(), For: g.downtime()}) },
	)
	if g.reckless() {
		choices = append(choices,
			func(at time.Duration) {
				g.at(at, Fault{Kind: wipe, Node: g.anyNode(), For: Span(g.rng.IntN(2)) * g.downtime()})
			},
			func(at time.Duration) { g.at(at, Fault{Kind: forceNew}) },
		)
	}
	g.typeAtRandom(from, choices)
}

// memberReturns removes a node and adds it again. Then all nodes restart, and find both changes in their logs.
// That node is the first to answer the next leader, and the two are not yet a quorum.
func (g *generator) memberReturns() {
	g.cluster(4+g.rng.IntN(2), 0)
	g.Snapshot = 1 << 20
	name := fmt.Sprintf("n%d", g.Nodes)
	g.at(0, Fault{Kind: removeMember, Node: name, To: leader})
	g.at(200*ms, Fault{Kind: wipe, Node: name, For: Span(100 * ms)})
	g.at(500*ms, Fault{Kind: addMember, Node: name, To: leader, Size: 1})
	g.at(2*sec, Fault{Kind: PowerAll, For: Span(100 * ms)})

	g.at(2400*ms, Fault{Kind: Kill, Node: name, For: Span(100 * ms)}) // puts off its candidacy
	for from := 1; from < g.Nodes; from++ {
		for to := 1; to < g.Nodes; to++ {
			if from != to {
				g.at(2*sec, Fault{Kind: SlowLink, Node: fmt.Sprint("n", from), To: fmt.Sprint("n", to), Size: 20, For: Span(2 * sec)})
			}
		}
	}
}

// halfRemoved removes one of four voters. Only that node hears of it before the leader is gone for good.
func (g *generator) halfRemoved() {
	g.cluster(4, 0)
	g.at(sec, Fault{Kind: Cut, Node: "n1", To: "n2", For: Span(sec)})
	g.at(sec, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(sec)})
	g.at(sec, Fault{Kind: removeMember, Node: "n4", To: "n1"})
	g.at(sec+100*ms, Fault{Kind: DiskGone, Node: "n1"})
}

// removedAmongNewDisks removes n2 while n3 and n4 have new disks, so that n1 is the only voter. n3 catches
// up, and n4 is left with a log that still names n2. Then n1 is away for a while, and n2 lacks writes.
func (g *generator) removedAmongNewDisks() {
	g.cluster(4, 0)
	g.Snapshot, g.Batch = 1<<20, 64 // so that a new disk fills slowly
	g.at(0, Fault{Kind: SlowLink, Node: "n1", To: "n3", Size: 100, For: Span(sec)})
	g.at(0, Fault{Kind: SlowLink, Node: "n1", To: "n4", Size: 100, For: Span(sec)})
	g.at(0, Fault{Kind: wipe, Node: "n3", For: Span(ms)})
	g.at(200*ms, Fault{Kind: wipe, Node: "n4", For: Span(ms)})
	g.at(700*ms, Fault{Kind: Cut, Node: "n1", To: "n4", For: Span(3 * sec)})
	g.at(700*ms, Fault{Kind: removeMember, Node: "n2", To: "n1"})
	g.at(2*sec, Fault{Kind: Kill, Node: "n1", For: Span(2 * sec)})
}
