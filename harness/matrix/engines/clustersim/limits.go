package clustersim

import (
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/limits"
)

// hasSmallLimits reports whether the runs of a cell draw their limits. A cell that is red as planned
// tells its narrative with the real ones. And what something costs is promised only for the real ones.
func (s Scenario) hasSmallLimits(column string) bool {
	aboutCost := func(checker string) bool { return checker == "cost" || checker == "goodput" || checker == "capacity" }
	return s.Broken[column] == "" && !slices.ContainsFunc(s.Judges, aboutCost)
}

// smallLimits makes some of the steps' limits small: see package limits. They come from a random
// source of their own, so the rest of a plan is the same in every program.
func (g *generator) smallLimits() {
	small := limits.Draw(g.Seed, g.Scenario+g.Column).Only(limitsOf(g.Column)...)

	// Each piece takes a round trip, and a snapshot must arrive before the next is due.
	const pieces = 8
	w := g.Work
	small.AtLeast("catchup.pieceBytes", (w.Clients+clientsAKey-1)/clientsAKey*w.Keys*w.Size/pieces)

	// A read snapshot must outlive a few writes, or no transaction would ever end.
	small.AtLeast("mvcc.maxWritten", 256<<10)

	// These limit how much a node gets done. A few clients do not notice, but a crowd would starve.
	if w.Clients > clientsAKey {
		delete(small, "node.applyBytes")
		delete(small, "replication.maxBacklog")
	}

	if g.readsNoLog {
		delete(small, "node.maxRecent")
	}

	// A node with little memory reads its journal in every turn, and must find its place quickly.
	if _, forgetful := small["node.maxRecent"]; forgetful {
		small.AtMost("journal.spacing", 512)
	}

	if len(small) > 0 {
		g.Limits = small
	}
}

// limitsOf returns the limits that matter in a column. This world has its own loop and no servers.
func limitsOf(column string) []string {
	names := strings.Fields("journal node.applyBytes node.frameBytes node.maxRecent guard.compareBytes replication.maxBacklog")
	if feature.Snapshots.In(column) {
		names = append(names, "catchup", "snapshot")
	}
	if feature.Failover.In(column) {
		names = append(names, "members")
	}
	if feature.Transactions.In(column) {
		names = append(names, "mvcc", "twophase.maxPast")
	}
	return names
}

// refusing are the limits at which a node refuses work. They are small only during the faults: at any
// other time, every request must be served.
var refusing = []string{"replication.maxBacklog", "mvcc.maxWritten"}

// setLimits gives the process the limits of the present phase.
func (w *world) setLimits() {
	small := maps.Clone(limits.Values(w.plan.Limits))
	if !w.rush {
		maps.DeleteFunc(small, func(name string, _ int) bool { return slices.Contains(refusing, name) })
	}
	small.Set()
}
