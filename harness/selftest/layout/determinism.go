package layout

import (
	"slices"

	"zeyrho/harness/matrix/determinism"
)

// DriverPackages are the packages from step 05 on that hold the clocks, goroutines and sockets that
// nodes must not have.
var DriverPackages = []string{
	"steps/05-replication/api",
	"steps/05-replication/host",
	"steps/05-replication/origin",
	"steps/05-replication/route",
	"steps/05-replication/transport",
	"steps/06-catchup/host",
	"steps/07-failover/host",
	"steps/07-failover/pipeline",
	"steps/08-transactions/internal/manual",
	"steps/08-transactions/internal/envelope",
	"steps/08-transactions/internal/fence",
	"steps/08-transactions/internal/unsent",
	"steps/08-transactions/shards/internal/addressbook",
	"steps/08-transactions/shards/internal/groupserver",
	"steps/08-transactions/shards/partition",
	"steps/08-transactions/twophase/coordinator",
	"steps/08-transactions/txn",
	"steps/08-transactions/wire",
}

// NodesAreKnown is the rule that every package from step 05 on is listed as either part of a node
// or a driver.
func NodesAreKnown(t *Tree) (found []string) {
	var seen []string
	for _, f := range t.Go {
		dir := f.Dir()
		if f.Test() || f.program() || stepOf(f.Path) < "05" || slices.Contains(seen, dir) {
			continue
		}
		seen = append(seen, dir)
		node := slices.ContainsFunc(determinism.NodePackages, func(p determinism.Package) bool { return p.Dir == dir })
		if !node && !slices.Contains(DriverPackages, dir) {
			found = append(found, dir+": does it run within the turns of a node? Name it in harness/matrix/determinism if so, or else in DriverPackages, in harness/selftest/layout/determinism.go")
		}
	}
	return found
}
