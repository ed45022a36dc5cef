package store

import (
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/members"
)

// Failover says who chooses the leader.
type Failover string

// The two designs.
const (
	ByElection     Failover = "election"
	ByControlPlane Failover = "controlplane"
)

// Config says how a node stores its data and what part it plays. A zero field means the default.
type Config struct {
	Self        node.ID
	Step        node.Step         // default 7; a later step that builds on this package passes its own
	SegmentSize int64             // the size of a journal file, in bytes; default 4 MiB
	New         *machine.Settings // if not nil, this node begins a history with these settings
	Peers       []node.ID         // the other first members of a new history
	Catchup     catchup.Config
	Failover    Failover            // default ByElection
	Timeout     time.Duration       // how long a leader may be silent; default 500 ms
	Lease       time.Duration       // how long an elected leader answers reads without checking that it still leads
	Plane       controlplane.Config // used only with ByControlPlane
}

// Node is a node of this step with its modules.
type Node struct {
	node.Node
	Catchup    *catchup.Catchup
	Members    *members.Members
	Election   *election.Election  // nil if the control plane decides
	Agent      *controlplane.Agent // nil if the nodes decide
	Succession Succession          // whichever of the two is not nil
}

// Succession is the module that makes sure there is a leader. Its methods must be called in a turn,
// and do not wait for the outcome.
type Succession interface {
	node.Module
	Promote() error               // makes this node the leader, if possible
	Transfer(to ...node.ID) error // hands over to another node
	Retire(done func())           // hands over if need be, and calls done once this node may be stopped
}

// OpenPlane opens the control plane whose disk is d. The epoch is all it has to remember.
func OpenPlane(c controlplane.Config, env node.Env, d disk.Disk) (*node.Node, error) {
	replica, err := node.Open(env, c.ID, d, node.Config{Step: 7, From: 7})
	if err != nil {
		return nil, err
	}
	out := new(node.Outbox)
	return &node.Node{Replica: replica, Out: out, Modules: []node.Module{controlplane.NewPlane(replica, out, c)}}, nil
}
