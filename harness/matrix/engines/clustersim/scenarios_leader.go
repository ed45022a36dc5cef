package clustersim

import (
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/rig/feature"
)

const stale = "Split brain: a leader that does not know it has been replaced still answers reads from its old data. Those are stale reads."

var leaderScenarios = []Scenario{
	{
		Name:     "leader-dies",
		Question: "The leader is gone for good, and no operator intervenes: are writes accepted again?",
		Broken:   map[string]string{"05": "liveness", "06": "liveness"}, Fixed: later,
		Why:    "Nothing is lost and no answer is wrong, but the leader has no successor until a person names one.",
		Judges: standardCheckers, Needs: []string{"disk-gone", "new leaders"},
		Elected:  []string{"gap"},
		generate: (*generator).leaderDies,
	},
	{
		Name:     "wrong-promotion",
		Question: "The leader is gone for good, and the operator picks the wrong successor: is every acknowledged write still there?",
		Broken:   map[string]string{"05": "durability", "06": "durability"}, Fixed: later,
		Why:    "A majority had every acknowledged write, but the follower that was promoted was not part of it. Nobody compared the logs.",
		Judges: strings.Fields("empty undisturbed durability liveness replicas convergence"), Needs: []string{"disk-gone", "new leaders"},
		alsoNeeds: inColumns(feature.Failover.Columns(), "campaign"),
		generate:  (*generator).wrongPromotion,
	},
	{
		Name:     "leader-paused",
		Question: "The leader is paused, another node takes its place, and the old leader wakes up: does it return stale data?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later, Why: stale,
		Judges: standardExcept("session", "liveness"), Needs: []string{"pause", "new leaders"},
		generate: (*generator).leaderPaused,
	},
	{
		Name:     "split",
		Question: "A network partition leaves the leader in the minority, and the majority gets a new leader: does everybody see the same data?",
		Broken:   map[string]string{"05": "linearizability", "06": "linearizability"}, Fixed: later, Why: stale,
		Judges: standardExcept("session"), Needs: []string{"split", "new leaders"},
		Quick: 2, generate: (*generator).split,
	},
	{
		Name: "rolling-restart", columns: feature.Failover.Columns(),
		Question: "One leader after another is asked to hand over and is then restarted: does anybody have to wait long?",
		Judges:   append(standardExcept(), "gap"), Needs: []string{"hand-over", atTrigger(Kill), "restarts", "new leaders"},
		Quick: 2, generate: (*generator).rolling,
	},
	{
		Name:     "bad-link",
		Question: "One node's links fail in one direction, or intermittently: do the others carry on, and do they keep their leader unless it is that node?",
		Judges:   append(standardExcept(), "gap", "seated"), Needs: []string{"deaf", "mute", "flap", "cut"},
		columns:  feature.Failover.Columns(),
		generate: (*generator).badLink,
	},
	{
		Name:     "membership-change",
		Question: "Nodes join, leave and are replaced while leaders die and network partitions come and go: does everybody see the same data, and is anything lost?",
		Judges:   standardCheckers, Needs: []string{"join", "leave", "leaders lost", "new leaders", "disk-gone", "split"},
		columns:  feature.Failover.Columns(),
		generate: (*generator).membershipChange,
	},
	{
		Name: "reigns", columns: feature.Failover.Columns(),
		Question: "Leaders are killed, cut off and replaced as fast as they appear, members come and go, and the load is light: is anything lost?",
		Judges:   standardCheckers, Needs: []string{"kill", "leaders lost", "split", "new leaders", "join", "leave", "hand-over", "disk-gone"},
		Quick: 5, generate: (*generator).manyReigns,
	},
	{
		Name:     "everything",
		Question: "Links, processes, disks and clocks all fail, while nodes join and leaders are replaced: is anything lost?",
		Judges:   standardCheckers,
		Needs:    []string{"loss", "split", "kill", "power", "failed-sync", "drift", "join", "new leaders", "tails cut", "torn tails", "ended by the disk"},
		Quick:    3, generate: (*generator).everything,
	},
}

// manyReigns does its worst to leaders. The clients do little, so that many seeds take little time.
func (g *generator) manyReigns() {
	g.cluster(3+2*g.rng.IntN(2), 0)
	g.Learners = g.rng.IntN(3)
	g.Work.Clients, g.Work.Rate, g.Work.Keys, g.Work.Size, g.Work.Cold = 4, 40, 2, 20, 50
	g.Snapshot, g.Keep = int64(1+g.rng.IntN(8))<<10, 1+g.rng.IntN(20)
	g.Times.WarmUp, g.Times.Settle = Span(500*ms), Span(2*sec)
	for n := range g.Learners {
		g.at(g.between(0, 5*sec), Fault{Kind: Join, Node: fmt.Sprintf("n%d", g.Nodes+n+1), Size: 1})
		g.at(g.between(0, 8*sec), Fault{Kind: Leave, Node: g.name("any"), For: Span(g.between(0, 3*sec))})
	}
	ends := []faultSpec{
		{kind: Kill, who: leader, most: 5, length: span(10*ms, sec), ops: 10},
		{kind: Power, who: leader, most: 5, length: span(10*ms, sec), ops: 10},
		{kind: Pause, who: leader, most: 4, length: span(100*ms, 1500*ms)},
		{kind: Split, who: leader, most: 4, size: [2]int{1, 2}, length: span(300*ms, 2*sec)},
		{kind: Mute, who: leader, most: 2, length: span(300*ms, 2*sec)},
		{kind: Deaf, who: leader, most: 2, length: span(300*ms, 2*sec)},
	}
	if g.mustMeetNeeds() {
		g.at(0, Fault{Kind: HandOver, Node: leader})
		g.replaceMember()
	}
	g.swarm(ends, badLinks, kills, powers, pauses, handOvers, lostDisks, badClocks)
	if feature.ControlPlane.In(g.Column) {
		g.swarm(lostPlanes)
	}
}

// replaceMember destroys a follower's disk. Then a new node joins, and a member leaves.
func (g *generator) replaceMember() {
	g.Learners++
	g.at(0, Fault{Kind: DiskGone, Node: follower, For: Span(100 * ms)})
	g.at(100*ms, Fault{Kind: Join, Node: fmt.Sprintf("n%d", g.Nodes+g.Learners), Size: 1})
	g.at(sec, Fault{Kind: Leave, Node: "n2", For: Span(g.between(0, 3*sec))})
}

// leaderDies removes the leader for good. Where nodes elect, no other fault gets in their way, and
// they must have a new leader within ten election timeouts.
func (g *generator) leaderDies() {
	if g.elects() {
		g.Gap = Span(5 * sec)
		g.at(g.between(500*ms, 2*sec), Fault{Kind: DiskGone, Node: leader, Op: g.rng.IntN(20)})
		g.swarm(badClients)
		return
	}
	g.Operator = AtLast
	g.at(g.between(sec, 6*sec), Fault{Kind: DiskGone, Node: leader})
	g.swarm(badLinks)
}

// rolling has the leader hand over a few times, and restarts it soon after it has stepped down. Or it
// kills the chosen successor during the handover.
func (g *generator) rolling() {
	if g.Seed%2 == 0 {
		g.cluster(3, 0)
		g.Work.Writes = 100 // reads would be answered anyway
		g.at(sec, Fault{Kind: SlowLink, Node: "n1", Size: 50, For: Span(sec)})
		g.at(sec, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(300 * ms)})
		g.at(1200*ms, Fault{Kind: HandOver, Node: "n1"}) // it picks n2, whose log is longer
		g.at(1200*ms+g.between(ms, 30*ms), Fault{Kind: Kill, Node: "n2", For: Span(5 * sec)})
		return
	}
	for n := range 5 {
		at := time.Duration(n)*1500*ms + g.between(0, 200*ms)
		g.at(at, Fault{Kind: HandOver, Node: leader})
		steppedDown := Trigger{Event: ceasesToLead, Delay: Span(g.between(200*ms, 500*ms))}
		g.at(at, Fault{Kind: Kill, Node: self, When: steppedDown, For: Span(g.between(50*ms, 300*ms))})
	}
}

// badLink gives one node bad links to all the others, for a long time. The control plane may still
// hear a leader whose links are bad.
func (g *generator) badLink() {
	who := []string{leader, follower}[g.rng.IntN(2)]
	kind := []Kind{Deaf, Mute, Flap, Cut}[g.Seed%4]
	const long = Span(6 * sec)
	if kind == Deaf || kind == Mute {
		g.at(sec, Fault{Kind: kind, Node: who, For: long})
		return
	}
	if who == follower {
		who = "n3" // n1 leads; see checkLeaderChurn
	}
	for n := range g.Nodes {
		other := fmt.Sprintf("n%d", n+1)
		g.at(sec, Fault{Kind: kind, Node: who, To: other, For: long})
		g.at(sec, Fault{Kind: kind, Node: other, To: who, For: long})
	}
}

// wrongPromotion has the operator choose the follower that lags. Where nodes elect, the operator can
// only ask. That happens as the other follower stops waiting for the leader, and so is free to vote.
func (g *generator) wrongPromotion() {
	at := g.successor()
	if g.elects() {
		g.Times.Faults += Span(4 * sec)
		g.at(at+electionTimeout, Fault{Kind: Campaign, Node: laggard})
	} else {
		g.at(at+g.between(200*ms, sec), Fault{Kind: Promote, Node: laggard})
	}
	if g.elects() && g.Seed%2 == 0 { // messages between the survivors take longer than an election
		g.at(at-sec, Fault{Kind: SlowLink, Node: laggard, Size: 500 + g.rng.IntN(1500), For: Span(8 * sec)})
	}
	g.swarm(badClients)
}

// leaderPaused pauses the leader a few times, and appoints a successor during each pause. Where
// nodes vote, its clock may be paused too, as in a virtual machine. In some seeds, clients reach it again
// before the other nodes do, so that a stale read does not depend on luck.
func (g *generator) leaderPaused() {
	g.Work.Cold = 60
	g.swarm(badLinks[:3])
	at := Span(0)
	for range 4 {
		at += Span(g.between(300*ms, sec))
		pause := g.between(900*ms, 1500*ms)
		frozen := g.votes() && g.Seed%2 == 1
		if frozen {
			g.freezeLeader(at.time(), pause)
		}
		if frozen || !g.votes() && g.mustMeetNeeds() {
			g.at(at.time(), Fault{Kind: Split, Node: leader, Size: 1, For: Span(pause + 200*ms)})
		}
		g.at(at.time(), Fault{Kind: Pause, Node: leader, For: Span(pause)})
		g.at(at.time()+g.between(300*ms, 600*ms), Fault{Kind: Appoint, Node: leader})
		at += Span(pause)
	}
}

// lateAnswers mutes the leader, n1, while it still hears n3. But n3's messages are so late that a
// whole election fits into the delay.
func (g *generator) lateAnswers() {
	g.cluster(3, 0)
	g.Work.Cold, g.Work.Rate, g.Work.Clients, g.Work.Keys = 80, 400, 10, 2
	g.Lease = Span(300 * ms)
	const long = Span(7 * sec)
	g.at(0, Fault{Kind: Cut, Node: "n2", To: "n1", For: long})
	for n := range time.Duration(15) { // gradually, so that n1 never notices a gap
		g.at(n*200*ms, Fault{Kind: SlowLink, Node: "n3", To: "n1", Size: 400, For: long})
	}
	g.at(g.between(3*sec, 4*sec), Fault{Kind: Mute, Node: "n1", For: Span(3 * sec)})
}

// split cuts the leader off, alone or with others, and gives the rest a new leader. Where nodes
// vote, the old leader may be slow to notice.
func (g *generator) split() {
	if g.votes() && g.Seed%2 == 0 {
		g.lateAnswers()
		return
	}
	g.Work.Cold, g.Segment = 60, 512 // so that the entries the leader must take back span several files
	g.swarm(badLinks[:3])
	at := g.between(500*ms, 2*sec)
	minority := 1 + g.rng.IntN(g.Nodes/2)
	if g.votes() && g.Seed%4 == 1 {
		minority = 1 // a follower would keep sending clients back to the old leader
		g.Work.Clients, g.Work.Keys, g.Work.Writes = 10, 2, 20
		g.freezeLeader(at, 3*sec)
	}
	g.at(at, Fault{Kind: Split, Node: leader, Size: minority, For: Span(g.between(3*sec, 5*sec))})
	g.at(at+g.between(700*ms, 1500*ms), Fault{Kind: Appoint, Node: leader})
	g.at(7500*ms, Fault{Kind: Kill, Node: "n1", For: Span(200 * ms)}) // probably the old leader: can it read the log it has kept?
}

// everything draws from all the faults, while learners join, and perhaps a late voter.
func (g *generator) everything() {
	if g.mustMeetNeeds() {
		g.oneOfEach()
		return
	}
	g.Late = g.rng.IntN(2)
	if feature.Learners.In(g.Column) {
		g.Learners = g.rng.IntN(3)
	}
	for n := g.Nodes - g.Late; n < g.Nodes+g.Learners; n++ {
		g.at(g.between(0, 5*sec), Fault{Kind: Join, Node: fmt.Sprintf("n%d", n+1)})
	}
	if g.elects() {
		g.swarm(handOvers, lostDisks)
	}
	if feature.ControlPlane.In(g.Column) {
		g.swarm(lostPlanes)
	}
	g.swarm(badLinks, oneWay, badClients, kills, powers, pauses, badDisks, badClocks, takeovers,
		[]faultSpec{{kind: DiskGone, who: "any", most: 1, length: span(200*ms, 3*sec)}, {kind: Rot, who: "any", most: 1, length: span(100*ms, sec)}})
}

// oneOfEach spreads its faults out, so that none finds its victim down already.
func (g *generator) oneOfEach() {
	g.Late, g.Snapshot = 1, 8<<20          // a snapshot would replace the end of a log before it is cut
	g.Work.Clients, g.Work.Writes = 10, 90 // so that a leader that is cut off still gets writes
	g.Times.Faults = Span(10 * sec)
	g.at(0, Fault{Kind: Loss, Size: 1 + g.rng.IntN(200), For: Span(2 * sec)})
	g.at(0, Fault{Kind: Drift, Node: "n1", Size: 100_000, For: g.Times.Faults})
	g.at(0, Fault{Kind: Join, Node: fmt.Sprintf("n%d", g.Nodes)})
	g.at(300*ms, Fault{Kind: Kill, Node: "n2", For: Span(100 * ms)})
	g.at(600*ms, Fault{Kind: FailedSync, Node: "n2", Size: 4})
	g.at(2500*ms, Fault{Kind: Split, Node: leader, Size: 1, For: Span(2 * sec)})
	g.at(3*sec, Fault{Kind: Takeover})
	g.tearWrites(5 * sec)
}
