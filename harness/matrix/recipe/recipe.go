// Package recipe opens a node of any column of the matrix, from step 05 on.
//
// Each step has its own recipe, with its own types. The simulator, the playground and the search
// all open their nodes here, so this is the only place that knows which recipe goes with a column.
package recipe

import (
	"slices"
	"time"

	"zeyrho/harness/lab/plainraft"
	"zeyrho/harness/rig/feature"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	five "zeyrho/steps/05-replication/store"
	"zeyrho/steps/06-catchup/catchup"
	six "zeyrho/steps/06-catchup/store"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/reads"
	seven "zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards"
)

// Config holds the settings of every step. A step ignores the settings that it has no use for.
type Config struct {
	Self        node.ID
	Peers       []node.ID
	New         *machine.Settings // if not nil, this node begins a new cluster
	SegmentSize int64

	Acks    int                 // how many disks must have a write; used only without failover
	Catchup catchup.Config      // used only with snapshots
	Timeout time.Duration       // the election timeout; used only with failover
	Lease   time.Duration       // the read lease; used only with failover
	Plane   controlplane.Config // used only with a control plane

	PlainRaft bool // whether the nodes run package raft without package election; used only where they elect

	ForceNew string // the ID of a cluster to give up; used only with failover
}

// Node is an open node with its modules.
type Node struct {
	*node.Node
	Replication *replication.Replication
	Guard       *guard.Guard
	Catchup     *catchup.Catchup // nil without snapshots
	Failover    *seven.Node      // nil without failover
	Promote     func() error     // makes the node lead, or try to; nil with a control plane
}

// Open opens the node of column whose disk is d. The column must be a cluster.
func Open(column string, c Config, env node.Env, d disk.Disk) (*Node, error) {
	if feature.Failover.In(column) {
		return openWithFailover(column, c, env, d)
	}

	r := replication.Config{Peers: c.Peers, New: c.New, Acks: c.Acks}
	if feature.Snapshots.In(column) {
		n, err := six.Open(six.Config{Self: c.Self, SegmentSize: c.SegmentSize, Replication: r, Catchup: c.Catchup}, env, d)
		if err != nil {
			return nil, err
		}
		return &Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Catchup: n.Catchup, Promote: n.Catchup.Promote}, nil
	}

	n, err := five.Open(five.Config{Self: c.Self, SegmentSize: c.SegmentSize, Replication: r}, env, d)
	if err != nil {
		return nil, err
	}
	return &Node{Node: &n.Node, Replication: n.Replication, Guard: n.Guard, Promote: n.Replication.Promote}, nil
}

func openWithFailover(column string, c Config, env node.Env, d disk.Disk) (*Node, error) {
	config := seven.Config{
		Self: c.Self, Peers: c.Peers, New: c.New, SegmentSize: c.SegmentSize,
		Catchup: c.Catchup, Timeout: c.Timeout, Lease: c.Lease, ForceNew: c.ForceNew,
	}
	if feature.ControlPlane.In(column) {
		config.NewElector = controlplane.Agents(c.Plane)
	} else if c.PlainRaft {
		config = plainraft.Configure(config)
	}
	open := seven.Open
	if feature.Transactions.In(column) {
		open = shards.Open
	}
	n, err := open(config, env, d)
	if err != nil {
		return nil, err
	}
	opened := &Node{Node: &n.Node, Replication: n.Catchup.Replication, Guard: n.Guard, Catchup: n.Catchup, Failover: n}
	if !feature.ControlPlane.In(column) {
		opened.Promote = n.Elector.Promote
	}
	return opened, nil
}

// Levels returns the read levels that the nodes of a column offer. The caller must not modify the
// slice.
func Levels(column string) []replication.Level {
	if feature.Failover.In(column) {
		return append(slices.Clip(replication.Levels), reads.Linearizable)
	}
	return replication.Levels
}
