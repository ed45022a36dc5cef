package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// Hooks are the places where steps 06 and 07 add to this module. Step 05 changes none of them, so
// skip this file until then.
type Hooks struct {
	// Step 06 has learners, and cuts the front of the log.
	Counts func(*Follower) bool // reports whether a follower is a voter
	Behind func(*Follower)      // is called with a follower that needs entries from before the log begins

	// Step 07 changes leaders and members.
	Refuse        error              // if not nil, every write is refused with this error
	Hold          func(Write) bool   // reports whether it has taken a write over, to refuse it or to hand it in again later
	HasVotingDisk func(node.ID) bool // reports whether the log names a disk of this node as a voter; nil if voters are not disks

	// Step 07 makes a leader confirm that it still leads: see confirm.go.
	Lease time.Duration // how long after FollowedAt a leader answers reads without asking again
	Grant time.Duration // the Lease in this node's answers to a leader
}

// forever is a lease that never ends. It leaves room for a time to be added to it.
const forever = 1 << 62

// noHooks returns the hooks of step 05. Every node is a voter, no write is held back, and a leader
// believes for ever that it leads.
func noHooks() Hooks {
	return Hooks{
		Counts: func(*Follower) bool { return true },
		Behind: func(*Follower) {},
		Hold:   func(Write) bool { return false },
		Lease:  forever,
	}
}
