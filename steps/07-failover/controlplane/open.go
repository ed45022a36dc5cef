package controlplane

import (
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/store"
)

// Open opens the control plane on the disk d, where it stores only its term.
func Open(c Config, env node.Env, d disk.Disk) (*node.Node, error) {
	replica, err := node.Open(env, c.ID, d, node.Config{Step: 7, OldestStep: 7})
	if err != nil {
		return nil, err
	}

	out := new(node.Outbox)
	plane := NewPlane(replica, out, c)
	return &node.Node{Replica: replica, Out: out, Modules: []node.Module{plane}}, nil
}

// Agents returns a function for store.Config.NewElector. A server that is configured with this function holds no
// elections. Instead it runs an Agent, which follows the control plane's orders.
func Agents(c Config) func(*store.Node) store.Elector {
	return func(n *store.Node) store.Elector { return NewAgent(n.Members, c, n.Lease.BoundUntil()) }
}
