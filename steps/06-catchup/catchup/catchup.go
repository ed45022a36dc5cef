// Package catchup answers: how does a node that is new, or was away for a year, catch up with the
// others while they carry on?
//
// It gets a snapshot, and then the entries that came after. So every node makes a snapshot now and
// then, and cuts off the front of its log, which the snapshot stands for. How much a node keeps on
// its disk, and has to read when it starts, then depends on the size of the store and not on its
// age.
//
// The node that needs a snapshot asks for it piece by piece and asks again if no answer comes.
// Once it has all the pieces and the checksums are right, it continues from the snapshot. The
// sender keeps no record of the transfer. But while a follower needs the current snapshot, the
// sender puts off making the next.
//
// A node that joins is a learner: it gets everything, but the leader does not count its disk.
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
	Every int64                 // bytes of log between snapshots, or the last snapshot's size if that is more; 0 means 8 MiB
	Keep  uint64                // how many entries a cut spares, for followers that are a little behind
	Join  bool                  // whether this node is a learner
	Map   func(*tree.Map) Map   // makes the map from its keys; nil means the tree itself
	Table func(node.ID, string) // is called with each member and its peer address
}

// Map is a machine's map that can be frozen for a snapshot.
type Map interface {
	machine.Map
	Freeze() *tree.Frozen
}

// Catchup is the node.Module that makes and transfers snapshots. It must come after the replication
// module, which it needs. Stored is separate because the replica needs it before either module
// exists.
type Catchup struct {
	*replication.Replication
	*Stored
	Status Status
	Coming Want // the part of the incoming snapshot that this node still lacks

	writing bool
	since   int64 // the value of Bytes when the last snapshot was begun or installed

	into     disk.File // the file for the incoming snapshot
	asked    time.Duration
	checking bool // whether a snapshot, incoming or outgoing, is being read and checked
}

// Status describes a node's snapshots.
type Status struct {
	Written, Fetched int           // how many this node has written, and fetched from others
	Paused, Took     time.Duration // how long the last snapshot held up the node, and how long it took to write
	Failed           error         // why the last snapshot failed; nil if it did not
}

const (
	pieceBytes = 256 << 10
	overdue    = time.Second      // how long to wait for a piece before asking again
	idle       = 10 * time.Second // a node that is silent for this long is considered down
)

// New returns the module.
func New(r *replication.Replication, s *Stored) *Catchup {
	c := &Catchup{Replication: r, Stored: s}
	voters := r.Followers // not "all but the learners": a learner whose entry is cut off is forgotten, yet keeps answering
	r.Counts = func(f *replication.Follower) bool { return slices.Contains(voters, f) && !c.isMember(f.ID) }
	r.Behind = func(f *replication.Follower) { c.Send(f.ID, c.offer()) }
	s.Changed = c.introduce
	c.introduce()
	return c
}

// Tick implements node.Module. It makes a snapshot when the log has grown enough. It does so
// earlier if there would be no space for the snapshot later: the log could then never be cut and
// would fill the disk.
func (c *Catchup) Tick() {
	grown := c.Bytes - c.since
	due := grown >= max(c.Every, c.size) && !c.needed() || grown >= c.Every && c.Full(c.size+grown+c.Every)
	if due && !c.writing && c.Applied > c.at.Index && !c.Full(c.size+grown) {
		c.save()
	}
}

// needed reports whether a follower needs the current snapshot. If new snapshots replaced it faster
// than they can be sent, none would ever arrive. But the log must not grow for ever. Once it is
// four times as long as usual, needed gives up: this follower could not keep up with the log
// either.
func (c *Catchup) needed() bool {
	return c.Bytes-c.since < 4*max(c.Every, c.size) && slices.ContainsFunc(c.Followers, func(f *replication.Follower) bool {
		return c.hears(f) && !f.Full && f.Match+1 < c.Log.First()
	})
}

// save makes a snapshot of the applied state. Freezing the map takes no time to speak of; writing
// it down happens in the background.
func (c *Catchup) save() {
	began := c.Env.Now()
	s := snapshot.State{Base: c.Log.BaseAt(c.Applied), Members: c.Members, Sessions: c.Machine.Export(), Map: c.Machine.Map.(Map).Freeze()}
	c.writing, c.since, c.Status.Paused = true, c.Bytes, c.Env.Now()-began
	var size int64
	var err error
	c.Env.Start(func() { size, err = snapshot.Write(c.disk, snapshot.Written, s) }, func() {
		c.writing, c.Status.Took, c.Status.Failed = false, c.Env.Now()-began, err
		if err != nil {
			c.disk.Remove(snapshot.Written) // it may be what filled the disk
			return
		}
		if !c.Log.Has(s.Position) || s.Index <= c.at.Index {
			return // its last entry has been cut off, or the leader has sent a later snapshot
		}
		before := c.at.Index
		c.publish(snapshot.Written, s.Position, size)
		c.Status.Written++
		c.compact(before)
	})
}

// Promote makes this node the leader, unless it is a learner. A learner's disk is never counted, so
// it may lack acknowledged writes.
func (c *Catchup) Promote() error {
	if c.Join || c.isMember(c.Self) {
		return errors.New("this node is a learner, and cannot lead")
	}
	return c.Replication.Promote()
}
