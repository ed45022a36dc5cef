// Package store is the recipe of step 07. It takes the nodes of step 06 and makes them agree on who
// the members are. They either elect their leader or let a control plane name it.
package store

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/reads"
)

// Open opens the node whose disk is d, in the world of env.
func Open(c Config, env node.Env, d disk.Disk) (*Node, error) {
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	if c.Lease < 0 || c.Lease >= c.Timeout || c.Lease > 0 && c.Failover == ByControlPlane {
		return nil, fmt.Errorf("cannot use a read lease of %v: a lease needs elections, and must be shorter than the election timeout of %v by more than the clocks may drift apart", c.Lease, c.Timeout)
	}
	stored := catchup.NewStored(d, c.Catchup)
	replica, err := node.Open(env, c.Self, d, node.Config{
		Journal: journal.Config{SegmentSize: cmp.Or(c.SegmentSize, 4<<20)},
		NewMap:  stored.NewMap, Snapshot: stored, Other: stored.Other,
		Step: cmp.Or(c.Step, 7), From: 7,
	})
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
	if c.New == nil && r.Log.Last().Index > 0 && len(n.Members.All()) == 0 { // its epoch file may be too old to say so
		return nil, errors.Join(node.WrongStep(6), replica.Close())
	}
	if c.Failover == ByControlPlane {
		n.Agent = controlplane.NewAgent(n.Members, c.Plane)
		n.Succession = n.Agent
	} else {
		r.Lease = c.Lease
		n.Election = election.New(n.Members, c.Timeout)
		n.Succession = n.Election
	}
	n.Modules = []node.Module{n.Members, n.Succession, reads.New(r), r, n.Catchup}
	return n, nil
}
