package clustersim

import (
	"time"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/memdisk"
)

var diskScenarios = []Scenario{
	{
		Name:     "kill-restart",
		Question: "Nodes are killed in the middle of anything, and restarted: is every acknowledged write still there?",
		Judges:   standardCheckers, Needs: []string{"kill", "restarts"},
		generate: func(g *generator) { g.anyAcks(); g.swarm(badLinks, kills, kills, pauses) },
	},
	{
		Name:     "power-loss",
		Question: "The power fails at any moment, at one node or at all of them: is every acknowledged write still there?",
		Judges:   standardCheckers, Needs: []string{"power", "power-all", "torn tails"},
		generate: func(g *generator) {
			g.anyAcks()
			g.Segment, g.Snapshot, g.Keep = 2<<10, int64(4+g.rng.IntN(16))<<10, 1+g.rng.IntN(20) // so that there are always files to publish
			g.swarm(badLinks, powers, publishing)
			if g.mustMeetNeeds() {
				g.tearWrites(0)
			}
		},
	},
	{
		Name:     "disk-gone",
		Question: "The leader's disk is gone for good, and another node becomes the leader: is every acknowledged write still there?",
		Judges:   standardCheckers, Needs: []string{"disk-gone", "new leaders"},
		generate: (*generator).diskGone,
	},
	{
		Name: "disk-errors", Refuses: true,
		Question: "Disks fail, fill up or slow down: is anybody told that a write succeeded when it did not?",
		Judges:   standardCheckers, Needs: []string{"disk-error", "disk-full", "short-write", "failed-sync", "slow-disk", "ended by the disk"},
		alsoNeeds: inColumns(feature.Without(feature.Failover, Columns()), "stranger"),
		generate: func(g *generator) {
			if g.anyAcks(); g.rng.IntN(4) == 0 && !g.mustMeetNeeds() {
				g.heldUp()
				return
			}
			g.swarm(badDisks, badDisks, g.wrongDisks())
		},
	},
	{
		Name: "bit-rot", Refuses: true,
		Question: "A bit flips in synced data: does the node report it, and does it recover from the others?",
		Judges:   standardCheckers, Needs: []string{"rot", "rot-end", "damage refused"},
		generate: (*generator).bitRot,
	},
	{
		Name:     "torn-log",
		Question: "A minority is away, and another node comes back with a torn log: does the majority carry on whenever it safely can, and only then?",
		Judges:   standardCheckers, Needs: []string{"disk-gone", "tear", "power", "rot-end", "torn tails"},
		Quick: 2, columns: feature.Failover.Columns(), generate: (*generator).tornLog,
	},
	{
		Name: "gray-node", Refuses: true,
		Question: "One node has a slow disk or slow links: are the others held up, is anything lost, and how much is sent again?",
		Judges:   append(standardExcept(), "gap", "pace", "resent"), Needs: []string{"slow-disk", "slow-link", "pause"},
		Elected:  []string{"seated"},
		generate: (*generator).grayNode,
	},
}

// tearWrites cuts a follower's power again and again, after it has written entries and before it has
// synced them. Each write covers several sectors, of which the disk may keep only some.
func (g *generator) tearWrites(from time.Duration) {
	const beforeTheSync = 2 // unless reads come in between
	g.Work.Size, g.Segment, g.readsNoLog = 2*memdisk.Sector, 64<<10, true
	for n := range 24 {
		entries := Trigger{Event: receives + "AppendEntries (Entries)", Nth: 1 + 5*n}
		g.at(from, Fault{Kind: Power, Node: self, When: entries, Op: beforeTheSync, For: Span(g.between(ms, 50*ms))})
	}
}

// diskGone destroys the leader's disk and calls in an operator.
func (g *generator) diskGone() {
	g.cluster(3, 2)
	at := g.between(sec, 4*sec)
	back := g.between(0, 3*sec)
	if g.rng.IntN(3) == 0 {
		back = 0
	}
	g.at(at, Fault{Kind: DiskGone, Node: leader, For: Span(back)})
	g.at(at+g.between(200*ms, sec), Fault{Kind: Takeover})
	g.swarm(badClients, badLinks[:3])
}

// bitRot flips a bit, and calls in an operator in case the bit was the leader's.
func (g *generator) bitRot() {
	g.Segment = int64(1+g.rng.IntN(16)) << 10
	if g.Seed%3 == 2 {
		g.rottenCommit()
		return
	}
	at := g.between(2*sec, 5*sec)
	g.at(at, Fault{Kind: Rot, Node: g.name("any"), For: Span(g.between(50*ms, sec))})
	g.at(at+g.between(sec, 2*sec), Fault{Kind: Takeover})
	g.swarm(badLinks[:3])
}

// rottenCommit lets the leader's last frame rot, which only n2 has too. Neither n1 nor n3 may lead.
// The load is light and the links are usually good, so that the frame has been committed by then.
func (g *generator) rottenCommit() {
	g.cluster(3, 2)
	g.Work.Rate = 40
	at := g.between(sec, 2*sec)
	g.at(at-400*ms, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(400 * ms)})
	if g.elects() { // at every other seed, n2 stays away for long
		away := []time.Duration{g.between(6*sec, 7*sec), g.between(sec, 6*sec)}[g.Seed%2]
		g.at(at, Fault{Kind: Pause, Node: "n2", For: Span(away)})
	}
	g.at(at, Fault{Kind: RotEnd, Node: "n1", For: Span(50 * ms)})
	g.at(at+g.between(sec, 2*sec), Fault{Kind: Takeover})
	if g.Seed%4 == 3 {
		g.swarm(badLinks[:3])
	}
}

// tornLog alternates between a majority that must carry on and one that must wait.
func (g *generator) tornLog() { g.oneOf(g.rottenAck, g.ordinaryTears) }

// rottenAck lets n1 commit one frame with n2 alone. That frame rots at n2, and n1 stays away for a
// while. The logs of n2 and n3 are then alike, and neither may lead.
func (g *generator) rottenAck() {
	g.cluster(3, 2)
	g.Work.Writes = 80
	at := g.between(sec, 2*sec)
	g.at(at, Fault{Kind: Cut, Node: "n1", To: "n2", For: Span(200 * ms)}) // the entries of this time will arrive together
	g.at(at, Fault{Kind: Cut, Node: "n1", To: "n3", For: Span(sec)})

	acknowledged := Trigger{Event: "sends AppendEntriesReply (Success)"}
	g.at(at+200*ms, Fault{Kind: RotEnd, Node: "n2", When: acknowledged, For: Span(100 * ms)})
	acknowledged.Delay = Span(20 * ms)
	g.at(at+200*ms, Fault{Kind: Pause, Node: "n1", When: acknowledged, For: Span(4 * sec)})
}

// ordinaryTears leaves a bare majority, and tears its logs one after another. A follower may be left
// with anything. The leader is left with less than the header of a frame: more zeros would look like
// rot, and then the majority must wait.
func (g *generator) ordinaryTears() {
	const frameHeader = 32
	for range g.Nodes - g.Acks {
		g.at(g.between(0, 200*ms), Fault{Kind: DiskGone, Node: follower})
	}

	tears := []Fault{
		{Kind: Tear, Node: follower, Size: frameHeader + g.rng.IntN(100)},
		{Kind: Tear, Node: leader, Size: 1 + g.rng.IntN(frameHeader-1)},
		{Kind: Power, Node: follower, Op: 1 + g.rng.IntN(4)},
	}
	for i, which := range g.rng.Perm(len(tears)) {
		f := tears[which]
		f.For = Span(g.between(700*ms, sec)) // long enough for a leader to lose its quorum
		g.at(500*ms+time.Duration(i)*3*sec, f)
	}
}

// wrongDisks returns the faults of a disk that stays full for a long time, or that belongs to
// another cluster. The second is left out where nodes elect: with such a disk, a node would quite
// rightly lead a cluster of its own.
func (g *generator) wrongDisks() []faultSpec {
	full := faultSpec{kind: DiskFull, who: "any", most: 1, length: span(500*ms, 5*sec)}
	if g.elects() {
		return []faultSpec{full}
	}
	return []faultSpec{full, {kind: Stranger, who: follower, most: 1, length: span(500*ms, 4*sec)}}
}

// heldUp fills both followers' disks for more than a second. Writes wait for them, clients wait for
// the writes, and the leader stays.
func (g *generator) heldUp() {
	g.cluster(3, 2)
	g.Work.Patience = Span(3 * sec)
	for _, name := range []string{"n2", "n3"} {
		g.at(g.between(sec, 1200*ms), Fault{Kind: DiskFull, Node: name, For: Span(g.between(1500*ms, 2500*ms))})
	}
}

// grayNode slows down one node, usually a follower. Or it pauses a node again and again, for about
// as long as an election timeout.
func (g *generator) grayNode() {
	if g.Seed%3 == 0 {
		for at := sec; at < 7*sec; at += g.between(sec, 1200*ms) {
			g.at(at, Fault{Kind: Pause, Node: "n2", For: Span(g.between(500*ms, sec))})
		}
		return
	}
	who := follower
	if g.rng.IntN(4) == 0 {
		who = leader
	}
	f := Fault{Kind: SlowDisk, Node: who, Size: 10 + g.rng.IntN(20), For: Span(6 * sec)}
	if g.Seed%3 == 2 {
		f.Kind, f.Size = SlowLink, 100+g.rng.IntN(100)
		g.at(sec, Fault{Kind: Loss, Size: 5, For: f.For}) // a loss must not cause everything in flight to be sent twice
	}
	g.at(sec, f)
}
