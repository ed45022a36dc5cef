package store

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/pace"
)

// watchDisks makes an elected leader hand over when its disk is slow or full: see package pace.
func (n *Node) watchDisks(timeout time.Duration) {
	if e := n.Election(); e != nil {
		at := slices.Index(n.Modules, node.Module(e))
		n.Modules = slices.Insert(n.Modules, at, node.Module(pace.New(e, timeout)))
	}
}
