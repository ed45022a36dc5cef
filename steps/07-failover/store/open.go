// Package store is the recipe of step 07. It takes the nodes of step 06 and makes them agree on who
// the members are. They either elect their leader or let a control plane name it.
package store

import (
	"errors"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/internal/lease"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/reads"
)

// Open opens the node whose disk is d, in the world of env.
func Open(c Config, env node.Env, d disk.Disk) (*Node, error) {
	c = c.withDefaults()
	if err := c.checkLease(); err != nil {
		return nil, err
	}

	stored := catchup.NewStored(d, c.Catchup)
	replica, err := node.Open(env, c.Self, d, c.replica(stored))
	if err != nil {
		return nil, err
	}
	replica.Leads = false // the others may have moved on without it

	n := &Node{Node: node.Node{Replica: replica, Out: new(node.Outbox)}}
	r, err := replication.New(replica, n.Out, replication.Config{Peers: c.Peers, New: c.New})
	if err != nil {
		return nil, errors.Join(err, replica.Close())
	}
	n.Catchup = catchup.New(r, stored)
	n.Members = members.New(n.Catchup, c.Peers)

	if c.New == nil && n.hasLogOfEarlierStep() {
		return nil, errors.Join(node.WrongStep(6), replica.Close())
	}

	if c.ForceNew != "" && c.ForceNew == r.Log.ClusterID {
		return forceNew(n, c, env, d)
	}

	if c.Failover == ByControlPlane {
		n.Agent = controlplane.NewAgent(n.Members, c.Plane)
		n.Succession = n.Agent
	} else {
		r.Lease = 0 // until the followers grant one
		n.Election = election.New(n.Members, c.Timeout)
		n.Succession = n.Election
	}
	n.BoundUntil = replica.Now + replica.LeaseBound
	leases := lease.New(r, c.Lease, c.Timeout)

	// The modules tick in this order, so r ships in the same turn what those before it have appended.
	n.Modules = []node.Module{n.Members, n.Succession, reads.New(r), leases, r, n.Catchup}
	return n, nil
}
