package cluster07

import (
	"fmt"

	"zeyrho/harness/lab/plainraft"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/raft"
)

// After "cluster raft=plain", the nodes run plain Raft: see package plainraft. Without a pre-vote, any
// timer that fires deposes the leader. So a timer fires only if a move names its node, or lets time pass.

// plainElector returns the elector of a running node, or nil unless it runs plain Raft.
func (w *Cluster) plainElector(m *script.Member) *plainraft.Elector {
	e, _ := w.Nodes[m.ID].Elector.(*plainraft.Elector)
	return e
}

// checkTimer returns an error if m's timer cannot expire now.
func (w *Cluster) checkTimer(m *script.Member) error {
	switch {
	case m.Node == nil:
		return fmt.Errorf("%v is down", m.ID)
	case m.IsPaused():
		return fmt.Errorf("%v is paused", m.ID)
	}
	return w.plainElector(m).CheckTimer()
}

// expireTimer is plain Raft's "timeout". No time passes, so the other nodes' timers stay as they are.
func (w *Cluster) expireTimer(m *script.Member) error {
	if err := w.checkTimer(m); err != nil {
		return err
	}
	w.Turn(m, func() { w.plainElector(m).Promote() }) // checkTimer has ruled out its errors
	return nil
}

// electPlainly is plain Raft's "elect": one timeout, its requests and their replies.
func (w *Cluster) electPlainly(m *script.Member) error {
	if err := w.checkTimer(m); err != nil {
		return err
	}
	w.holdElection(m)
	return nil
}

// role names a candidate of plain Raft in a picture.
func (w *Cluster) role(m *script.Member) string {
	if e := w.plainElector(m); e != nil && e.Raft.Role() == raft.Candidate {
		return string(raft.Candidate)
	}
	return ""
}

// timerHold is a node's first module. It postpones a timer that is overdue, as after a pause, until time passes again.
type timerHold struct {
	world   *script.World
	replica *node.Replica
	timer   *raft.Timer
}

// Handle implements node.Module.
func (timerHold) Handle(any) {}

// Tick implements node.Module.
func (h timerHold) Tick() {
	if h.timer.Expired() && !h.world.IsPassing() {
		h.timer.Deadline = h.replica.Now + 1
	}
}
