package store

import (
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/controlplane"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/members"
)

// Node is a node of this step with its modules.
type Node struct {
	node.Node
	Catchup    *catchup.Catchup
	Members    *members.Members
	Election   *election.Election  // nil if the control plane decides
	Agent      *controlplane.Agent // nil if the nodes decide
	Succession Succession          // whichever of the two is not nil
	Forced     bool                // whether Config.ForceNew took effect at this start
	BoundUntil time.Duration       // when any read lease that it granted before this start has run out
}

// Succession is the module that makes sure there is a leader. Its methods must be called in a turn,
// and do not wait for the outcome.
type Succession interface {
	node.Module
	Promote() error               // makes this node the leader, if possible
	Transfer(to ...node.ID) error // hands over to another node
	Retire(done func())           // hands over if need be, and calls done once this node may be stopped
}

// OpenPlane opens the control plane whose disk is d. The term is all it has to remember.
func OpenPlane(c controlplane.Config, env node.Env, d disk.Disk) (*node.Node, error) {
	replica, err := node.Open(env, c.ID, d, node.Config{Step: 7, OldestStep: 7})
	if err != nil {
		return nil, err
	}

	out := new(node.Outbox)
	plane := controlplane.NewPlane(replica, out, c)
	return &node.Node{Replica: replica, Out: out, Modules: []node.Module{plane}}, nil
}
