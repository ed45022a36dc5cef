// Package catchup answers: how does a node that is new, or was away for a year, come to hold
// what the others hold, while they go on?
//
// It is sent a snapshot, and then the entries that came after. So every node makes a snapshot
// of itself now and then, and cuts off the front of its log, which the snapshot stands for.
// What a node has on its disk, and reads when it starts, is bounded by what is in the store,
// and not by what ever was.
//
// The node that needs a snapshot asks for it, piece by piece, and asks again if no answer
// comes. The one that sends it keeps no account of that; but while somebody needs its snapshot,
// it puts off the next one. When all of it is there, and its checksums are right, the
// node goes on from it.
//
// A node that joins is a learner: it is sent everything, and does not count when the leader
// counts disks.
package catchup

import (
	"errors"
	"slices"
	"time"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/06-catchup/tree"
)

// Config says when snapshots are made.
type Config struct {
	Every int64                 // bytes of log that are worth one; or as many as the last one has, if that is more. 0 is 8 MiB
	Keep  uint64                // entries that stay in the log all the same, for followers that are a little behind
	Join  bool                  // this node is a learner
	Map   func(*tree.Map) Map   // makes the map out of its keys; nil: it is the tree itself
	Table func(node.ID, string) // is told where a member hears others
}

// Map is a machine's map, of which a snapshot can be made.
type Map interface {
	machine.Map
	Freeze() *tree.Frozen
}

// Catchup is the module. It comes behind that of replication, which it needs; but its replica
// needs Stored first.
type Catchup struct {
	*replication.Replication
	*Stored
	Status Status
	Coming Want // what this node lacks of the snapshot that it is being sent

	writing bool
	since   int64 // bytes of log that were applied when the last snapshot was begun

	into     disk.File // for what comes
	asked    time.Duration
	checking bool // a snapshot is being read: what came, or what is sent
}

// Status is what there is to say about snapshots.
type Status struct {
	Written, Fetched int           // by this node, and from others
	Paused, Took     time.Duration // how long the last one kept the node from its work, and how long it took to be written
	Failed           error         // why the last one did not come about; nil: it did
}

const (
	pieceBytes = 256 << 10
	overdue    = time.Second      // an answer
	idle       = 10 * time.Second // a node that is not heard for so long is down
)

// New makes the module.
func New(r *replication.Replication, s *Stored) *Catchup {
	c := &Catchup{Replication: r, Stored: s}
	voters := r.Followers // one that has joined may be forgotten, with the end of a log, and goes on to answer
	r.Counts = func(f *replication.Follower) bool { return slices.Contains(voters, f) && !c.isMember(f.ID) }
	r.Behind = func(f *replication.Follower) { c.Send(f.ID, c.offer()) }
	s.Changed = c.introduce
	c.introduce()
	return c
}

// Tick implements node.Module: a snapshot is made when there is enough log; or earlier, if later
// there would be no room for it. The log would stay then, and fill the disk.
func (c *Catchup) Tick() {
	grown := c.Bytes - c.since
	due := grown >= max(c.Every, c.size) && !c.needed() || grown >= c.Every && c.Full(c.size+grown+c.Every)
	if due && !c.writing && c.Applied > c.at.Index && !c.Full(c.size+grown) {
		c.save()
	}
}

// needed says whether a follower needs the snapshot that is there. If later ones took its
// place, and came faster than they can be sent, none would arrive. But the log must not grow for
// ever: if it has become so long meanwhile, this follower could not keep up with it either.
func (c *Catchup) needed() bool {
	return c.Bytes-c.since < 4*max(c.Every, c.size) && slices.ContainsFunc(c.Followers, func(f *replication.Follower) bool {
		return c.hears(f) && !f.Full && f.Match+1 < c.Log.First()
	})
}

// save makes a snapshot of what has been applied. To freeze the map takes no time to speak of;
// to write it down is done elsewhere.
func (c *Catchup) save() {
	began := c.Env.Now()
	s := snapshot.State{Base: c.Log.BaseAt(c.Applied), Members: c.Members, Sessions: c.Machine.Export(), Map: c.Machine.Map.(Map).Freeze()}
	c.writing, c.since, c.Status.Paused = true, c.Bytes, c.Env.Now()-began
	var size int64
	var err error
	c.Env.Start(func() { size, err = snapshot.Write(c.disk, snapshot.Written, s) }, func() {
		c.writing, c.Status.Took, c.Status.Failed = false, c.Env.Now()-began, err
		if err != nil {
			c.disk.Remove(snapshot.Written) // it may be what fills the disk
			return
		}
		if !c.Log.Has(s.Position) || s.Index <= c.at.Index {
			return // it was cut off meanwhile, or the leader has sent a later one
		}
		before := c.at.Index
		c.publish(snapshot.Written, s.Position, size)
		c.Status.Written++
		c.compact(before)
	})
}

// Promote makes this node the leader, unless it is a learner: that may lack what has been
// acknowledged, and nobody counts it.
func (c *Catchup) Promote() error {
	if c.Join || c.isMember(c.Self) {
		return errors.New("this node is a learner, and cannot lead")
	}
	return c.Replication.Promote()
}
