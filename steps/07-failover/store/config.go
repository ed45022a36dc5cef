package store

import (
	"cmp"
	"fmt"
	"time"

	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
)

// Config holds a node's settings for storage, membership and failover. A zero field means the default.
type Config struct {
	Self        node.ID
	Step        node.Step         // the step number recorded in the data directory; default 7, and step 08 passes its own
	SegmentSize int64             // the size of a journal file, in bytes; default 4 MiB
	New         *machine.Settings // if not nil, this node begins a cluster with these settings
	Peers       []node.ID         // the other initial members of a new cluster
	Catchup     catchup.Config
	Timeout     time.Duration // the election timeout: how long a leader may be silent before it is replaced; default 500 ms
	Lease       time.Duration // the maximum length of a read lease, both when this node grants one as a follower and when it uses one as the leader

	// NewElector creates a module that chooses the leader in place of elections, such as the agent of a control plane.
	// If NewElector is nil, the nodes elect their leader.
	NewElector func(*Node) Elector

	// ForceNew is the ID of a cluster that has permanently lost its quorum. If this node's disk belongs to that
	// cluster, the node becomes the only member of a new cluster. Any writes that the node lacks are lost.
	// On any other disk, ForceNew does nothing.
	ForceNew string
}

// withDefaults returns c with the defaults of this package filled in.
func (c Config) withDefaults() Config {
	c.Step = cmp.Or(c.Step, 7)
	c.SegmentSize = cmp.Or(c.SegmentSize, 4<<20)
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	return c
}

// checkLease returns an error if c.Lease is unsafe: a read lease needs elections, and must be shorter than the election timeout.
func (c Config) checkLease() error {
	endsInTime := 0 <= c.Lease && c.Lease < c.Timeout
	lacksElections := c.Lease > 0 && c.NewElector != nil
	if !endsInTime || lacksElections {
		return fmt.Errorf("cannot use a read lease of %v: a lease needs elections, and must be shorter than the election timeout of %v by more than the clocks may drift apart", c.Lease, c.Timeout)
	}
	return nil
}

// replica returns the configuration of the node's replica, which loads its snapshot from the given snapshot store.
func (c Config) replica(stored *catchup.SnapshotStore) node.Config {
	return node.Config{
		Journal:           journal.Config{SegmentSize: c.SegmentSize},
		NewMap:            stored.NewMap,
		Snapshot:          stored,
		ApplyMemberChange: stored.ApplyMemberChange,
		Step:              c.Step,
		OldestStep:        7,
	}
}
