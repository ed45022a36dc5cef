package raft

import (
	"time"

	"zeyrho/steps/05-replication/replication"
)

// Timer is a node's election timer. It expires when the node has gone too long without a leader.
type Timer struct {
	Deadline time.Duration // when it expires

	node      *replication.Replication
	timeout   time.Duration // the shortest election timeout
	heartbeat time.Duration // when the leader had last been heard from, as of the latest Reset
}

// NewTimer returns a running timer.
func NewTimer(node *replication.Replication, timeout time.Duration) *Timer {
	t := &Timer{node: node, timeout: timeout}
	t.Reset()
	return t
}

// Reset restarts the timer, with a random length between one timeout and two.
//
// Say n2 and n3 time out at the same moment. Each votes for itself, and neither wins: a split vote.
// With equal timeouts, that would happen again in every term.
func (t *Timer) Reset() {
	jitter := time.Duration(t.node.Env.Rand() % uint64(t.timeout))
	t.Deadline = t.node.Now + t.timeout + jitter
	t.heartbeat = t.node.Heard()
}

// Tick resets the timer if this node is the leader, or has heard from the leader since the last reset.
func (t *Timer) Tick() {
	if t.node.Leads || t.node.Heard() > t.heartbeat {
		t.Reset()
	}
}

// Expire makes the deadline now.
func (t *Timer) Expire() { t.Deadline = t.node.Now }

// Expired reports whether the deadline has passed.
func (t *Timer) Expired() bool { return t.node.Now >= t.Deadline }
