package controlplane

import (
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/store"
)

// Open opens the control plane whose disk is d. The term is all it has to remember.
func Open(c Config, env node.Env, d disk.Disk) (*node.Node, error) {
	replica, err := node.Open(env, c.ID, d, node.Config{Step: 7, OldestStep: 7})
	if err != nil {
		return nil, err
	}

	out := new(node.Outbox)
	plane := NewPlane(replica, out, c)
	return &node.Node{Replica: replica, Out: out, Modules: []node.Module{plane}}, nil
}

// Agents returns the store.Config.NewElector of a server that obeys the plane, and holds no election.
func Agents(c Config) func(*store.Node) store.Elector {
	return func(n *store.Node) store.Elector { return NewAgent(n.Members, c, n.Lease.BoundUntil()) }
}
