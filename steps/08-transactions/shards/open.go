// Package shards wires up a node of a sharded store, by wrapping step 08's transactional store.
//
// Its map has three layers. Each checks an entry, and passes it on to the next:
//
//	rebalance.Map  checks that this group serves the entry's keys
//	twophase.Map   checks that no prepared transaction has locked them
//	mvcc.Map       checks that they have not changed since they were read, and writes
//
// partition.Serve wraps the server in the same way. README.md is a lab, and the core is in these files:
//
//	partition/client.go   sends a key to its group, and follows it if it has moved
//	rebalance/request.go  sends the phases of a move
//	rebalance/check.go    checks that the previous phase has happened
//	rebalance/phases.go   applies a phase
//	rebalance/map.go      lets a group write only the keys that it serves
package shards

import (
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/tree"
	failover "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/store"
)

// Open is like store.Open, but wraps the map so that the node can belong to a group. It can open any data
// directory of step 08.
func Open(c failover.Config, env node.Env, d disk.Disk) (*failover.Node, error) {
	c.Catchup.Map = func(t *tree.Map) catchup.Map { return rebalance.NewMap(t) }
	return store.Open(c, env, d)
}

// GroupOf returns the name of the group that node n belongs to, or "" if it has not joined any. It must be called
// before n runs. The log has not been applied by then, so GroupOf searches the log for the group's Join entry.
func GroupOf(n *failover.Node) (string, error) {
	if n.Machine != nil {
		if s := rebalance.In(n.Machine.Map); s.Joined() {
			return s.Group, nil
		}
	}

	for next := n.Log.First(); next <= n.Log.Last().Index; {
		entries, err := n.Log.From(next, 1<<20)
		if err != nil {
			return "", err
		}
		for _, e := range entries {
			q, err := machine.ReadRequest(e.Record) // not every entry is a request
			if name := rebalance.JoinedAs(q.Change); err == nil && name != "" {
				return name, nil
			}
		}
		next += uint64(len(entries))
	}
	return "", nil
}
