package replication

import (
	"cmp"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// Follower is what a leader knows of another node. It is sent what comes. Until it has answered,
// the next entries gather for a moment and go together: see Replication.Gather. If something is
// lost on the way it refuses what comes next, and says from where on it needs everything again.
type Follower struct {
	ID      node.ID
	Match   uint64 // its disk has everything up to there
	Disk    uint64 // the number of that disk; 0: it has not answered yet
	Full    bool   // there is no room on it
	Foreign bool   // it has another history

	next    uint64        // what it is to be sent next
	flight  int           // bytes that it was sent since it had answered all; 0: it has
	again   time.Duration // when it was last sent something again: it had refused what came before
	sent    time.Duration // when it was last sent anything
	contact time.Duration // it has followed this leader after that moment
}

const heartbeat = 50 * time.Millisecond // the longest silence of a leader

// Contact returns the last moment after which the follower has followed this leader; 0: it has
// not.
func (f *Follower) Contact() time.Duration { return f.contact }

// SetFollowers says to which nodes everything is sent. What is known of those that stay is
// kept.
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

// leading is what a node remembers of its own reign.
type leading struct {
	began uint64 // the entry with which it began: when that is applied, so is everything that was ever acknowledged and is not lost
}

// BecomeLeader makes this node lead an epoch, which must be its own. It begins with an entry, also
// if that has nothing to say: so the log differs from one with a longer end of the epoch before.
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
			return // it is late, and from the disk before
		}
		f.Disk, f.Match = a.Disk, 0 // what was on the other one is gone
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
		f.Match = min(f.Match, a.At.Index) // it had more, if the end of its log has rotted
	}
	if f.next < r.Log.First() && !f.Full { // only in step 06, which cuts the front of the log
		r.Behind(f)
	}
}

// ship sends every follower what it lacks, or a sign of life.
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
	r.Out.Busy = len(r.pending) > 8 && !slices.ContainsFunc(r.Followers, r.ready) // a few writers would only lose time
}

// ready says whether a follower is to be sent more, if there is more.
func (r *Replication) ready(f *Follower) bool {
	return f.flight == 0 || f.flight < r.Batch && (r.Now >= f.sent+r.Gather || !r.Counts(f))
}

// commit commits what enough disks have. This one counts, too: when anybody hears of it, it
// has synced. Only an entry of the leader's own epoch is counted, and with it all before: an
// older one may be on many disks, and still be cut by a leader whose log is worth more (Raft,
// section 5.4.2).
func (r *Replication) commit() {
	index := reached(r, r.Log.Last().Index, func(f *Follower) uint64 { return f.Match })
	if r.Log.At(index).Epoch == r.Epoch {
		r.Commit(index)
	}
}

// FollowedAt returns a moment after which as many nodes have followed this leader as must acknowledge
// a write. If that is a majority, no other node can have committed anything before that moment.
func (r *Replication) FollowedAt() time.Duration {
	return reached(r, r.Now, func(f *Follower) time.Duration { return f.contact })
}

// reached returns the furthest point that enough nodes have reached, this one included.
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
