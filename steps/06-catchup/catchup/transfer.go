package catchup

import (
	"errors"
	"fmt"
	"reflect"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// Offer announces the leader's snapshot to a follower that needs it.
type Offer struct {
	Epoch node.Epoch
	At    node.Position
	Size  int64
}

// Want asks for the offered snapshot's bytes, starting at Offset.
type Want struct {
	Offer
	Offset int64
}

// Piece is the reply to a Want.
type Piece struct {
	Want
	Data []byte
}

// Kinds lists this package's message types.
var Kinds = []reflect.Type{reflect.TypeFor[Offer](), reflect.TypeFor[Want](), reflect.TypeFor[Piece]()}

// offer describes this node's snapshot, for followers that need entries the log no longer has.
func (c *Catchup) offer() Offer { return Offer{c.Epoch, c.at, c.size} }

// Handle implements node.Module.
func (c *Catchup) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case Offer:
		switch {
		case in.Epoch != c.Epoch || c.Leads || c.checking:
		case c.Log.Has(in.At): // this node has got that far by now
			c.Send(m.From, c.Ack(0, true, in.At))
		case in.At.Index < c.Log.First()-1: // this node's own snapshot is not from the leader's history
			c.DiscardAfter(0)
		case c.Full(in.Size - c.Coming.Offset):
			c.Status.Failed = fmt.Errorf("there is no room on the disk for the %d bytes of the one that %v has", in.Size, m.From)
		case c.Coming.Offer != in:
			c.expect(in)
			c.ask(m.From)
		case c.Now-c.asked > overdue:
			c.ask(m.From)
		}
	case Want:
		if in.Offer == c.offer() {
			c.send(m.From, in)
		}
	case Piece:
		c.take(m.From, in)
	}
}

// take writes down a piece of the incoming snapshot and asks for the next. Pieces may arrive twice,
// late, or from a previous leader.
func (c *Catchup) take(from node.ID, p Piece) {
	if c.into != nil && p.Want == c.Coming {
		c.Fail(c.into.Append(p.Data))
		c.Coming.Offset += int64(len(p.Data))
		c.askOrInstall(from)
	}
}

// send sends a piece. With the first piece, it also checks the whole snapshot. If that is damaged,
// the node must end, because the entries it stands for are nowhere else on the disk.
func (c *Catchup) send(to node.ID, w Want) {
	name := snapshot.Name(w.At.Index)
	f, err := c.disk.Open(name)
	if err != nil {
		return
	}
	defer f.Close()
	data := make([]byte, min(pieceBytes, max(0, w.Size-w.Offset)))
	if n, _ := f.ReadAt(data, w.Offset); n == len(data) {
		c.Send(to, Piece{w, data})
	}
	if w.Offset == 0 && !c.checking { // the Want may be repeated while the check runs
		c.checking = true
		c.Env.Start(func() { _, _, err = snapshot.Read(c.disk, name) }, func() {
			c.checking = false
			if errors.Is(err, snapshot.ErrDamaged) {
				c.Fail(err)
			}
		})
	}
}

// expect starts an empty file for the snapshot that o offers.
func (c *Catchup) expect(o Offer) {
	if c.into != nil {
		c.into.Close()
	}
	var err error
	c.into, err = node.Create(c.disk, snapshot.Received)
	c.Fail(err)
	c.Coming = Want{Offer: o}
}

// askOrInstall asks for the next piece or, if none is missing, installs the snapshot.
func (c *Catchup) askOrInstall(from node.ID) {
	if c.Coming.Offset == c.Coming.Size {
		c.install()
	} else {
		c.ask(from)
	}
}

// ask asks for the next piece.
func (c *Catchup) ask(from node.ID) {
	c.asked = c.Now
	c.Send(from, c.Coming)
}

// install checks the snapshot that has arrived and makes the node continue from it.
func (c *Catchup) install() {
	var s snapshot.State
	var err error
	into, came := c.into, c.Coming
	c.into, c.checking = nil, true
	c.Env.Start(func() {
		s, _, err = snapshot.Read(c.disk, snapshot.Received)
		err = errors.Join(err, into.Sync(), into.Close())
	}, func() {
		c.checking, c.Coming = false, Want{}
		c.Status.Failed = err
		if err != nil || c.Epoch != came.Epoch || c.Log.Has(s.Position) {
			return // damaged, no longer needed, or from a previous leader, whose history may differ
		}
		c.publish(snapshot.Received, s.Position, came.Size)
		m, err := c.restore(s)
		c.Fail(err)
		c.Install(s.Base, m)
		c.since, c.Status.Fetched = c.Bytes, c.Status.Fetched+1
		c.introduce()
	})
}

// publish replaces the previous snapshot with file, which must be on the disk.
func (c *Catchup) publish(file string, at node.Position, size int64) {
	c.Fail(snapshot.Publish(c.disk, file, at.Index))
	c.at, c.size = at, size
}

// Saved returns the position and size of the snapshot on the disk, or zeros if there is none.
func (c *Catchup) Saved() (at node.Position, size int64) { return c.at, c.size }
