package sim

import (
	"zeyrho/harness/internal/limits"
)

// smallLimits makes some of the steps' limits small: see package limits. They come from a random
// source of their own, so the rest of a plan is the same in every program.
func (g *generator) smallLimits() {
	small := limits.Draw(g.Seed, g.Scenario+g.Column)
	small = small.Only("journal", "node", "replication", "catchup", "snapshot", "members", "mvcc", "twophase")
	delete(small, "node.turnBytes") // this world has its own loop

	// Each piece takes a round trip, and a snapshot must arrive before the next is due.
	const pieces = 8
	w := g.Work
	small.AtLeast("catchup.pieceBytes", (w.Clients+clientsAKey-1)/clientsAKey*w.Keys*w.Size/pieces)

	// These limit how much a node gets done. A few clients do not notice, but a crowd would starve.
	if w.Clients > clientsAKey {
		delete(small, "node.applyBytes")
		delete(small, "replication.maxBacklog")
	}

	// A node with little memory reads its journal in every turn, and must find its place quickly.
	if _, forgetful := small["node.maxRecent"]; forgetful {
		small.AtMost("journal.spacing", 512)
	}

	if len(small) > 0 {
		g.Limits = small
	}
}
