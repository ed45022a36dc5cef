// Package replication answers: how does a second disk come to hold the same as the first?
//
// One node leads. It alone takes writes, and puts them into an order: its log. It sends the
// entries to the others, which append them if what they have before is the same; otherwise
// they say where they had better begin. What enough disks have is committed. Only then it is
// applied, and answered.
//
// How many disks are enough is a choice, and a trade. One: nobody is waited for, and what the
// leader has answered dies with its disk. All: nothing dies, but a single node that is away
// stops the writes. Between them, a majority.
//
// An operator says which node leads. The later epoch wins, and a node that hears of it obeys.
// So a leader that has been replaced is no danger once it hears of that. Until then it is:
// step 07.
package replication

import (
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
)

// Config says how a node takes part.
type Config struct {
	Peers []node.ID         // the other nodes
	New   *machine.Settings // of a history that this node is to begin; nil: it begins none
	Acks  int               // disks that must have an entry before it counts, the leader's among them, or All; 0 is a majority
}

// All is the number of disks of all nodes that count, however many these are.
const All = -1

// Replication is the module.
//
// While this node leads, pending has the writes that are not answered, in the order of their
// entries.
type Replication struct {
	*node.Replica
	Out       *node.Outbox
	Followers []*Follower
	Acks      int
	Batch     int           // bytes of entries that a follower is sent before it has answered, about
	Gather    time.Duration // for how long the next entries wait for that: few large messages cost less than many small ones (Nagle's algorithm)
	Refuse    error         // if it is set, no write is taken

	// Later steps set these three. In step 05 every disk counts, no follower is behind the
	// beginning of the log, and a lease never ends.
	Counts func(*Follower) bool // step 06: reports whether a follower's disk counts; a learner's does not
	Behind func(*Follower)      // step 06: is called with a follower that needs entries from before the log begins
	Lease  time.Duration        // step 07: how long a leader that was followed answers reads without asking again

	pending []Write
	backlog int // bytes of pending
	reads   []Read
	full    bool          // there is no room on this disk
	heard   time.Duration // when the leader of this epoch was last heard; 0: not yet
	foreign node.ID       // leads another history than the one on this disk
	lost    string        // says what was committed, and is not there any more

	leading
	following
	reading
}

// New makes the module. A node that led when it was stopped leads on, unless its log was torn.
func New(r *node.Replica, out *node.Outbox, c Config) (*Replication, error) {
	m := &Replication{Replica: r, Out: out, Acks: c.Acks, Batch: 1 << 20, Gather: 5 * time.Millisecond, Lease: 1 << 62}
	m.Counts, m.Behind = func(*Follower) bool { return true }, func(*Follower) {}
	m.SetFollowers(c.Peers)
	switch {
	case c.New != nil:
		return m, m.newHistory(*c.New)
	case r.Leads:
		m.BecomeLeader(r.Epoch, nil)
	}
	return m, nil
}

// newHistory begins a new history, which this node leads. Its first entry is the settings.
func (r *Replication) newHistory(s machine.Settings) error {
	if r.Log.Last().Index > 0 {
		return errors.New("a new history needs an empty disk; this one has one already, so leave -new away")
	}
	name := binary.LittleEndian.AppendUint64(nil, r.Env.Rand())
	s.Incarnation = base32.StdEncoding.EncodeToString(binary.LittleEndian.AppendUint64(name, r.Env.Rand()))[:12]
	s, err := s.Complete()
	r.BecomeLeader(r.Epoch.Next(r.Self), machine.AppendSettings(nil, s))
	return err
}

// Promote makes this node lead, in an epoch later than all that it has heard of. What its log
// does not have is lost.
func (r *Replication) Promote() error {
	switch {
	case r.Leads:
		return fmt.Errorf("%v leads already, in epoch %v", r.Self, r.Epoch)
	case r.Log.Last().Index == 0:
		return fmt.Errorf("%v has nothing on its disk: to promote it would be to lose everything", r.Self)
	}
	r.BecomeLeader(r.Epoch.Next(r.Self), nil)
	return nil
}

// ObserveEpoch is told every epoch that comes by. A node that hears of a later one follows it.
// What it was about to say in the earlier one is not said: when the turn ends it may not be
// true any more.
func (r *Replication) ObserveEpoch(e node.Epoch) {
	if e > r.Epoch {
		r.StepDown()
		r.Epoch, r.Out.Messages = e, nil
	}
}

// StepDown ends the reign of this node, if there was one. Nobody knows what becomes of the
// writes that wait: the next leader may have them in its log.
func (r *Replication) StepDown() {
	for _, w := range r.pending {
		r.answer(w, Result{Answer: machine.Answer{Err: ErrDeposed}})
	}
	r.Leads, r.pending, r.backlog = false, nil, 0
	r.heard, r.foreign, r.following = 0, 0, following{}
}

// Handle implements node.Module.
func (r *Replication) Handle(input any) {
	switch in := input.(type) {
	case Write:
		r.write(in)
	case Read:
		if slices.Contains(Levels, in.Level) { // else another module knows what it is
			in.Came = r.Now
			r.reads = append(r.reads, in)
		}
	case node.Message:
		switch m := in.Body.(type) {
		case Append:
			r.Send(in.From, r.receiveAppend(m))
		case Ack:
			r.receiveAck(in.From, m)
		}
	}
}

// Send puts a message into the outbox.
func (r *Replication) Send(to node.ID, body any) {
	r.Out.Messages = append(r.Out.Messages, node.Message{From: r.Self, To: to, Body: body})
}

// maxBacklog is how many bytes of writes may wait for the disks of others.
const maxBacklog = 8 << 20

func (r *Replication) write(w Write) {
	size, err := w.Request.Size(), r.Refuse
	switch {
	case !r.Leads:
		err = NotLeader(r.Leader())
	case r.full:
		err = errors.New("there is no room left on the disk of this node")
	case r.backlog > 0 && r.backlog+size > maxBacklog:
		err = fmt.Errorf("%w: the disks of others are awaited", kv.ErrOverloaded)
	}
	if err != nil {
		r.answer(w, Result{Answer: machine.Answer{Err: err}})
		return
	}
	w.index = r.Log.Append(r.Epoch, machine.AppendRequest(nil, w.Request)).Index
	r.pending, r.backlog = append(r.pending, w), r.backlog+size
}

func (r *Replication) answer(w Write, a Result) {
	r.Out.Replies = append(r.Out.Replies, func() { w.Reply(a) })
}

// Tick implements node.Module: what enough disks have is committed, applied and answered, and
// the followers are sent what they lack.
func (r *Replication) Tick() {
	r.full = r.Full(0)
	if r.Leads {
		r.commit()
	}
	r.Apply(func(p node.Position, a machine.Answer) {
		if len(r.pending) > 0 && r.pending[0].index == p.Index {
			w := r.pending[0]
			r.pending, r.backlog = r.pending[1:], r.backlog-w.Request.Size()
			r.answer(w, Result{a, p})
		}
	})
	if r.Leads {
		r.ship()
	}
	r.answerReads()
}

// Leader returns the node that leads, as far as this one knows, or 0.
func (r *Replication) Leader() node.ID {
	if !r.Leads && r.heard == 0 {
		return 0
	}
	return r.Epoch.Leader()
}

// Pending returns how many writes wait for other disks.
func (r *Replication) Pending() int { return len(r.pending) }

// Heard returns when the leader of this epoch was last heard, or 0.
func (r *Replication) Heard() time.Duration { return r.heard }

// Quorum returns how many of so many disks must have an entry.
func (r *Replication) Quorum(disks int) int {
	switch r.Acks {
	case All:
		return disks
	case 0:
		return disks/2 + 1
	}
	return r.Acks
}

// Alarm says what an operator must know, or "".
func (r *Replication) Alarm() string {
	const mixed = "one of the two is not of this cluster"
	for _, f := range r.Followers {
		if f.Foreign && r.Leads {
			return fmt.Sprintf("another history is on the disk of %v: %s", f.ID, mixed)
		}
	}
	switch {
	case r.foreign != 0:
		return fmt.Sprintf("%v leads another history than the one on this disk: %s", r.foreign, mixed)
	case r.lost != "":
		return r.lost
	case r.Torn && r.Leader() == 0:
		return "the end of its log was torn, and was cut off. It may have been acknowledged: then other nodes have it"
	case r.full:
		return "there is hardly any space left on this disk, so this node writes nothing new: free some, and it goes on"
	}
	return ""
}
