package store

import (
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// GroupOf returns the name of the group whose data n has, or "" if it has not joined any. It must
// be called before n runs. The log has not been applied by then, so GroupOf looks through it.
func GroupOf(n *store.Node) (string, error) {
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
