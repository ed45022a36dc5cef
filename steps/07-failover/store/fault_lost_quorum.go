package store

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"

	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// When a quorum is gone for good, no rule can choose a leader safely. An operator can still
// decide to carry on with what one node has: see Config.ForceNew. That node does not take over the
// old cluster, which may be alive after all. It leaves that cluster and begins a new one with the same keys.
//
// The new cluster has a new ID, so neither cluster accepts the other's entries. The node's disk gets
// a new ID, so the old cluster cannot count its vote. And the sessions are dropped: what they
// remember of a client's last request may be out of date.

// forceNew makes n the only member of a new cluster. It closes n, and returns the reopened node.
func forceNew(n *Node, c Config, env node.Env, d disk.Disk) (*Node, error) {
	if err := errors.Join(n.breakAway(d), n.Close()); err != nil {
		return nil, fmt.Errorf("force a new cluster: %w", err)
	}

	c.ForceNew = ""
	n, err := Open(c, env, d)
	if err != nil {
		return nil, err
	}
	n.Forced = true
	return n, nil
}

// breakAway replaces n's log with a snapshot that belongs to a new cluster. The snapshot is published last.
// If the power fails before then, the next start repeats the whole operation.
func (n *Node) breakAway(d disk.Disk) error {
	n.Disk = n.Env.Rand() | 1
	if err := n.applyWholeLog(); err != nil {
		return err
	}

	sessions := n.Machine.Export()
	s := snapshot.State{
		Base:     n.Log.BaseAt(n.LastApplied),
		Members:  []snapshot.Member{{ID: n.Self, Voter: true, Disk: n.Disk}},
		Sessions: session.State{Incarnation: newClusterID(n.Env), Limit: sessions.Limit},
		Map:      n.Machine.Map.(catchup.Map).Freeze(),
	}
	if _, err := snapshot.Write(d, snapshot.Written, s); err != nil {
		return err
	}
	return snapshot.Publish(d, snapshot.Written, s.Index)
}

// applyWholeLog applies every entry in the log, even those not known to be committed, because the old
// leader may have acknowledged them. It also syncs the node's state to disk.
func (n *Node) applyWholeLog() error {
	n.Commit(n.Log.Last().Index)
	for {
		n.Apply(func(node.Position, machine.Answer) {})
		if err := n.Sync(); err != nil || n.LastApplied == n.CommitIndex {
			return err
		}
	}
}

func newClusterID(env node.Env) string {
	random := binary.LittleEndian.AppendUint64(nil, env.Rand())
	return base32.StdEncoding.EncodeToString(random)[:12]
}
