package clustersim

import (
	"fmt"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/replication"
)

// figure8Scenarios aims at the rule that a leader commits only an entry of its own term by counting
// (Raft, section 5.4.2 and figure 8). Random faults almost never get there: the leader must die after a
// follower has its old entries, and before that follower has the no-op entry that comes after them.
func figure8Scenarios() []Scenario {
	return []Scenario{{
		Name:     "figure-8",
		Question: "A leader replicates entries from an earlier term to a majority and dies, and its successor replaces them: is a write lost that a client has already read?",
		Judges:   append([]string{simcheck.SeenWrites}, standardCheckers...), Needs: []string{majorityOverruled}, Quick: 3,
		columns: electing,
		Client:  writeOrWatch, generate: (*generator).figure8,
	}}
}

// majorityOverruled counts the cuts that remove an entry which was on a majority of the disks.
const majorityOverruled = "cuts of what a majority had"

// figure8 has three nodes, each of which ends up with another log.
func (g *generator) figure8() {
	g.cluster(3, 0)
	g.Work.Clients, g.Work.Rate, g.Work.Numbered = 10, 50, 0
	g.Batch = 1          // one entry per message, so that the no-op entry arrives long after the old ones
	g.Snapshot = 1 << 20 // a snapshot would carry them all at once
	g.Times = Times{WarmUp: Span(500 * ms), Faults: Span(9 * sec), Settle: Span(3 * sec), Live: Span(2 * sec)}

	// The first leader is cut off, and logs writes that nobody else gets.
	const firstIsBack = 3 * sec
	g.at(0, Fault{Kind: Split, Node: leader, Size: 1, For: Span(firstIsBack)})

	// The second is cut off as it wins, so only its own log has an entry of its term.
	g.at(0, Fault{Kind: Split, Node: self, Size: 1, For: Span(6 * sec), When: Trigger{Event: beginsToLead}})

	// The first is elected again, copies a few of its old entries to the third node, and dies. When the
	// second is back, its later term wins the third node's vote, and it replaces those entries.
	g.at(firstIsBack, Fault{Kind: Kill, Node: self, When: Trigger{Event: receives + "AppendEntriesReply (Success)", Nth: 3}})
}

// writeOrWatch has one client at each node list the keys that the node has applied. The others write new keys.
//
// The writers cannot show the loss: a deposed leader has told them that their writes may have happened.
func writeOrWatch(c *Client) {
	if c.Number >= c.client.w.plan.Nodes {
		c.Put(fmt.Sprintf("order-%d-%d", c.Number, c.Round), "paid")
		return
	}
	c.client.at = c.client.w.hosts[c.Number]
	c.wait(func(then func()) { c.client.ask(history.Op{Kind: history.Scan}, replication.Stale, 0, then) })
}
