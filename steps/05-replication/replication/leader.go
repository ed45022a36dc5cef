package replication

import (
	"cmp"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// Follower is what a leader knows about another node. The leader sends it entries as they come.
// While an answer is outstanding, new entries gather for a moment and go together; see
// Replication.Gather. If a message is lost, the follower refuses the next and says where to resume.
type Follower struct {
	ID      node.ID
	Match   uint64 // its disk has the leader's log up to this index
	Disk    uint64 // the number of that disk; 0 until it has answered
	Full    bool   // whether that disk is full
	Foreign bool   // whether that disk holds a different history

	next    uint64        // the index of the next entry to send
	flight  int           // bytes sent since it last acknowledged everything; 0 if nothing is outstanding
	again   time.Duration // when next was last reset because it refused a message
	sent    time.Duration // when it was last sent anything
	contact time.Duration // when the latest message that it answered was sent
}

const heartbeat = 50 * time.Millisecond // the longest silence of a leader

// Contact returns the latest moment at which f is known to have still followed this leader, or 0 if
// it has not answered yet.
func (f *Follower) Contact() time.Duration { return f.contact }

// SetFollowers sets the nodes to which the log is sent. It keeps what is known about those that
// stay.
func (r *Replication) SetFollowers(ids []node.ID) {
	var all []*Follower
	for _, id := range ids {
		f := &Follower{ID: id, next: r.Log.Last().Index + 1}
		if i := slices.IndexFunc(r.Followers, func(f *Follower) bool { return f.ID == id }); i >= 0 {
			f = r.Followers[i]
		}
		all = append(all, f)
	}
	r.Followers = all
}

// leading is what a node remembers about its own reign.
type leading struct {
	// began is the index of the reign's first entry. Once that entry is applied, so is every write
	// that was ever acknowledged and not lost.
	began uint64
}

// BecomeLeader makes this node the leader of e, which must be one of its own epochs. It appends
// first even if that is empty, so that the log conflicts with any log that has a longer tail from
// the previous epoch.
func (r *Replication) BecomeLeader(e node.Epoch, first []byte) {
	r.ObserveEpoch(e)
	r.Leads, r.Torn = true, false
	for _, f := range r.Followers {
		*f = Follower{ID: f.ID, next: r.Log.Last().Index + 1}
	}
	r.began = r.Log.Append(r.Epoch, first).Index
}

func (r *Replication) receiveAck(from node.ID, a Ack) {
	i := slices.IndexFunc(r.Followers, func(f *Follower) bool { return f.ID == from })
	foreign := a.ClusterID != "" && a.ClusterID != r.Log.ClusterID
	if i >= 0 {
		r.Followers[i].Foreign = foreign
	}
	if foreign {
		return
	}
	r.ObserveEpoch(a.Epoch)
	if !r.Leads || a.Epoch != r.Epoch || i < 0 {
		return
	}
	f := r.Followers[i]
	if a.Disk != f.Disk {
		if a.Sent < f.contact {
			return // a late answer, from the previous disk
		}
		f.Disk, f.Match = a.Disk, 0 // whatever was on the previous disk is gone
	}
	f.Full, f.contact = a.Full, max(f.contact, a.Sent)
	switch {
	case a.OK:
		f.Match = max(f.Match, a.At.Index)
		if f.next <= f.Match+1 {
			f.next, f.flight = f.Match+1, 0
		}
	case a.Sent >= f.again:
		f.next, f.flight, f.again = r.Log.UpTo(a.At).Index+1, 0, r.Now
		f.Match = min(f.Match, a.At.Index) // Match goes back if the end of its log has rotted
	}
	if f.next < r.Log.First() && !f.Full { // only in step 06, which cuts the front of the log
		r.Behind(f)
	}
}

// ship sends every follower the entries it lacks, or a heartbeat.
func (r *Replication) ship() {
	for _, f := range r.Followers {
		m := Append{
			Epoch: r.Epoch, ClusterID: r.Log.ClusterID, Prev: r.Log.At(f.next - 1),
			Committed: r.Committed, Last: r.Log.Last().Index, Sent: r.Now,
		}
		if f.next >= r.Log.First() && f.next <= m.Last && r.ready(f) && !f.Full && !f.Foreign {
			m.Entries = r.From(f.next, r.Batch-f.flight)
			for _, e := range m.Entries {
				f.flight += len(e.Record) + 16
			}
		}
		if len(m.Entries) > 0 || r.Now >= f.sent+heartbeat || f.contact >= f.sent && r.doubts(f.sent) {
			r.Send(f.ID, m)
			f.sent, f.next = r.Now, f.next+uint64(len(m.Entries))
		}
	}
	r.Out.Busy = len(r.pending) > 8 && !slices.ContainsFunc(r.Followers, r.ready) // with only a few writers, waiting would waste time
}

// ready reports whether f may be sent more entries now.
func (r *Replication) ready(f *Follower) bool {
	return f.flight == 0 || f.flight < r.Batch && (r.Now >= f.sent+r.Gather || !r.Counts(f))
}

// commit commits the entries that enough disks have. The leader's own disk counts: it will have
// synced before anything leaves the outbox. Only an entry of the leader's own epoch is committed by
// counting, and it takes all earlier entries with it. An older entry may be on many disks and still
// be cut off by a leader whose log is worth more (Raft, section 5.4.2).
func (r *Replication) commit() {
	index := reached(r, r.Log.Last().Index, func(f *Follower) uint64 { return f.Match })
	if r.Log.At(index).Epoch == r.Epoch {
		r.Commit(index)
	}
}

// FollowedAt returns the latest moment at which enough nodes to acknowledge a write still followed
// this leader. If "enough" is a majority, no later leader can have committed anything before then.
func (r *Replication) FollowedAt() time.Duration {
	return reached(r, r.Now, func(f *Follower) time.Duration { return f.contact })
}

// reached returns the furthest point that enough nodes have reached, counting the leader.
func reached[T cmp.Ordered](r *Replication, own T, of func(*Follower) T) (far T) {
	all := []T{own}
	for _, f := range r.Followers {
		if r.Counts(f) {
			all = append(all, of(f))
		}
	}
	if n := r.Quorum(len(all)); n <= len(all) {
		slices.Sort(all)
		far = all[len(all)-n]
	}
	return far
}
