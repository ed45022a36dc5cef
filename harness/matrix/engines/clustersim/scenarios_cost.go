package clustersim

import (
	"fmt"
	"time"

	"zeyrho/harness/rig/feature"
)

var costScenarios = []Scenario{
	{
		Name:     "months-of-writes",
		Question: "The same keys are written over and over: does the size of the store limit how much a node keeps, and how much it reads when it starts?",
		Broken:   map[string]string{"05": "cost"}, Fixed: map[string]string{"05": "06"},
		Why:    "The log keeps every write for ever, although the store holds few keys. Without log compaction it only grows.",
		Judges: append(standardExcept("gap"), "cost"), Needs: []string{"restarts"},
		generate: (*generator).months,
	},
	{
		Name:     "late-joiner",
		Question: "A new node joins while writes go on: how much must it be sent?",
		Broken:   map[string]string{"05": "cost"}, Fixed: map[string]string{"05": "06"},
		Why:    "It does catch up. But it is sent every entry that was ever written, however little of that is still in the store.",
		Judges: append(standardExcept(), "cost"), Needs: []string{"join"},
		alsoNeeds: inColumns(feature.Snapshots.Columns(), "snapshots fetched"),
		generate:  (*generator).lateJoiner,
	},
	{
		Name:     "broken-transfer",
		Question: "A snapshot transfer is interrupted by kills, a power failure and a broken link: does it end up with the same data as the others?",
		Judges:   standardCheckers, Needs: []string{"join", "snapshots fetched", "snapshots made", atTrigger(Kill), atTrigger(Power), atTrigger(Cut)},
		columns:  feature.Snapshots.Columns(),
		generate: (*generator).brokenTransfer,
	},
	{
		Name:     "overload",
		Question: "Clients send five times the load that the cluster can handle, and they retry: what is the throughput during the overload, and after it?",
		Judges:   append(standardExcept(), "goodput", "bounds"), Needs: []string{"refused"},
		generate: (*generator).overload,
	},
}

// months writes the same few hundred keys over and over, and restarts nodes at the end.
func (g *generator) months() {
	g.cluster(3, 2)
	g.Segment, g.Snapshot, g.Keep = 16<<10, 16<<10, 25
	g.Work.Clients, g.Work.Keys, g.Work.Rate, g.Work.Writes, g.Work.Size = 100, 25, 250, 90, 50
	g.Times.Faults = Span(60 * sec)
	g.at(57*sec, Fault{Kind: Kill, Node: follower, For: Span(500 * ms)})
	g.at(59*sec, Fault{Kind: Kill, Node: leader, For: Span(500 * ms)})
}

// overload asks for more than can be done and keeps the queues short.
func (g *generator) overload() {
	g.Work.Clients, g.Work.Keys, g.Work.Size, g.Work.Writes = 100, 3, 2000, 90
	g.Work.Rate, g.Work.Rush = 250, 6
	// Even the shortest queue is long enough for the slowest disk to keep up before the rush.
	g.Sync, g.Queue = Span(g.between(10*ms, 30*ms)), (24+g.rng.IntN(40))<<10
	g.Times = Times{WarmUp: Span(2 * sec), Faults: Span(6 * sec), Settle: Span(2 * sec), Live: Span(3 * sec)}
}

// lateJoiner has a node join late. It is one of the original members or, from step 06 on, a
// learner.
func (g *generator) lateJoiner() {
	g.cluster(3, 2)
	g.Late = 1
	if feature.Learners.In(g.Column) && g.rng.IntN(2) == 0 {
		g.Learners, g.Late = 1, 0
	}
	g.Work.Rate, g.Work.Size, g.Keep = 400, 100, 20
	g.Times.Faults = Span(25 * sec)
	joins, at := fmt.Sprintf("n%d", g.Nodes+g.Learners), g.between(14*sec, 16*sec)
	g.at(at, Fault{Kind: Join, Node: joins})
	if g.rng.IntN(2) == 0 {
		slow := Fault{Kind: SlowLink, Node: joins, Size: 20 + g.rng.IntN(200), For: forGood}
		g.at(at, slow)
		// If the log is cut faster than the node's answers can arrive, it can never catch up.
		g.Snapshot = max(g.Snapshot, g.written(2*time.Duration(slow.Size)*usual))
	}
	g.swarm(badLinks[:3])
	if g.rng.IntN(2) == 0 { // snapshots are due as fast as they can be written, and sending one takes longer
		g.Jobs = Span(g.between(700*ms, 1200*ms))
		g.Snapshot = g.written(g.Jobs.time())
	}
	if g.mustMeetNeeds() && !feature.Snapshots.In(g.Column) { // with large files, the whole log is within the allowed cost
		g.Segment, g.Snapshot = 4<<10, 8<<10
	}
}

// written returns roughly how many bytes of log are written in the time t.
func (g *generator) written(t time.Duration) int64 {
	const around = 50 // overhead per value
	return int64(g.Work.Rate*g.Work.Writes/100*(g.Work.Size+around)) * int64(t/ms) / 1000
}

// brokenTransfer adds a node that must be sent a lot of data and makes the transfer go wrong.
func (g *generator) brokenTransfer() {
	g.cluster(3, 2)
	g.Learners = g.rng.IntN(2)
	g.Late = 1 - g.Learners
	joins := fmt.Sprintf("n%d", g.Nodes+g.Learners)
	g.Snapshot, g.Keep, g.Segment = int64(32+g.rng.IntN(200))<<10, 1+g.rng.IntN(20), 32<<10
	g.Work.Clients, g.Work.Keys, g.Work.Size, g.Work.Rate, g.Work.Writes = 20, 50, 2000, 200, 80
	g.at(3*sec, Fault{Kind: Join, Node: joins})
	g.Times.Faults = Span(10 * sec)
	both := []faultSpec{
		{kind: Kill, who: joins, most: 6, length: span(20*ms, 300*ms), ops: 40},
		{kind: Power, who: joins, most: 6, length: span(20*ms, 300*ms), ops: 40},
		{kind: Kill, who: leader, most: 3, length: span(20*ms, 300*ms), ops: 40},
		{kind: Power, who: leader, most: 3, length: span(20*ms, 300*ms), ops: 40},
		{kind: SlowLink, who: joins, most: 3, size: [2]int{20, 200}, length: span(500*ms, 3*sec)},
		{kind: DiskFull, who: joins, most: 2, size: [2]int{1, 20}, ops: 20},
		{kind: DiskError, who: joins, most: 2, size: [2]int{1, 2}, ops: 20},
	}
	if g.mustMeetNeeds() {
		g.interruptTransfer()
		return
	}
	g.swarm(badLinks, both, both, takeovers, batches)
	switch g.rng.IntN(6) {
	case 0, 1: // writing and reading a snapshot are slow
		g.Jobs = Span(g.between(200*ms, 600*ms))
	case 2: // an entry is longer than a journal file, and longer than a part of a snapshot
		g.Work.Clients, g.Work.Keys, g.Work.Size, g.Work.Rate = 5, 10, 100_000, 20
	case 3:
		g.comesBack()
		return
	case 4:
		g.overtaken()
		return
	}
	for i := range g.Faults {
		if f := &g.Faults[i]; f.Node == joins && f.Kind != Join {
			f.At = Span(3*sec + f.At.time()/4) // during the snapshot transfer
		}
	}
}

// interruptTransfer sets off a fault each time a node asks for a piece of a snapshot.
func (g *generator) interruptTransfer() {
	interruptions := []Fault{
		{Kind: Kill, Node: self},
		{Kind: Power, Node: self},
		{Kind: Cut, Node: peer, To: self},
		{Kind: Kill, Node: peer},
	}
	for i, which := range g.rng.Perm(len(interruptions)) {
		f := interruptions[which]
		f.When, f.For = Trigger{Event: sends + "ChunkRequest", Nth: i + 1}, Span(g.between(20*ms, 300*ms))
		g.at(3*sec, f)
	}
}

// comesBack keeps a follower away until the leader stops waiting for it, so it is sent a snapshot.
// While it reads the snapshot, the leader is restarted and finds more of the log on its disk than
// it had kept in use. So the follower gets entries after all.
func (g *generator) comesBack() {
	const back = 13 * sec
	g.Late, g.Learners, g.Faults = 0, 0, nil
	g.Work.Keys, g.Work.Size = 5, 100
	g.Jobs, g.Snapshot, g.Segment = Span(g.between(600*ms, 800*ms)), g.written(5*sec), 4<<20
	g.Times.Faults = Span(back + 3*sec)
	g.at(200*ms, Fault{Kind: Kill, Node: "n3", For: Span(back - 200*ms)})
	g.at(back+g.Jobs.time()+g.between(150*ms, 500*ms), Fault{Kind: Kill, Node: leader, For: Span(g.between(10*ms, 100*ms))})
}

// overtaken gives a follower a slow disk and cuts it off again and again. So it is sent the
// leader's snapshot while it is still writing an older one of its own.
func (g *generator) overtaken() {
	g.Late, g.Learners, g.Faults = 0, 0, nil
	g.Snapshot, g.Keep, g.Segment, g.Jobs = 4<<10, 1, 4<<10, Span(50*ms)
	g.Work.Clients, g.Work.Keys, g.Work.Size, g.Work.Rate = 10, 5, 60, 300
	g.at(0, Fault{Kind: SlowDisk, Node: "n3", Size: 20 + g.rng.IntN(20), For: g.Times.Faults})
	for at := g.between(0, sec); at < 8*sec; at += g.between(sec, 2*sec) {
		g.at(at, Fault{Kind: Split, Node: "n3", Size: 1, For: Span(g.between(300*ms, 600*ms))})
	}
}
