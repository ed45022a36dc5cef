//go:build solution

package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// Follower is what a leader knows about another node. flight lists the messages that the node has
// not acknowledged yet, oldest first.
type Follower struct {
	ID         node.ID
	NextIndex  uint64 // the index of the next entry to send it
	MatchIndex uint64 // it has persisted the leader's log up to this index
	Paused     bool   // whether it must get only heartbeats

	known   uint64 // how far its log went when it last answered, or so we assume
	flight  []sent
	spoke   time.Duration // when it was last sent anything
	rewound time.Duration // when it last had to be sent something again
	contact time.Duration // when the latest message that it answered was sent
}

// sent is a message with entries.
type sent struct {
	last  uint64 // the index of its last entry
	bytes int
}

type leaderState struct {
	noop uint64 // the index of the entry with which this node began to lead
}

const heartbeat = 50 * time.Millisecond

// Contact returns the latest moment at which f is known to have still followed this leader.
func (f *Follower) Contact() time.Duration { return f.contact }

// upTo returns the last entry that the follower has or is being sent.
func (f *Follower) upTo() uint64 {
	if n := len(f.flight); n > 0 {
		return f.flight[n-1].last
	}
	return f.known
}

// room returns how many more bytes the follower may be sent.
func (f *Follower) room(r *Replication) int {
	if f.Paused || len(f.flight) > 0 && r.IsVoter(f.ID) && r.Now < f.spoke+r.Gather {
		return 0
	}
	room := r.Batch
	for _, s := range f.flight {
		room -= s.bytes
	}
	return room
}

// SetFollowers sets the nodes to which the log is sent.
func (r *Replication) SetFollowers(ids []node.ID) {
	before := r.Followers
	r.Followers = nil
	for _, id := range ids {
		f := &Follower{ID: id, known: r.Log.Last().Index}
		for _, old := range before {
			if old.ID == id {
				f = old
			}
		}
		r.Followers = append(r.Followers, f)
	}
}

// BecomeLeader makes this node lead a term.
func (r *Replication) BecomeLeader(e node.Term, first []byte) {
	r.ObserveTerm(e)
	for _, f := range r.Followers {
		*f = Follower{ID: f.ID, known: r.Log.Last().Index}
	}
	r.Leads, r.leading.noop = true, r.Log.Append(r.Term, first).Index
}

func (r *Replication) sendEntries() {
	for _, f := range r.Followers {
		after := f.upTo()
		var entries []node.Entry
		if room := f.room(r); room > 0 && after >= r.Log.First()-1 && after < r.Log.Last().Index {
			entries = r.From(after+1, room)
			s := sent{last: after + uint64(len(entries))}
			for _, e := range entries {
				s.bytes += len(e.Record) + 16
			}
			f.flight = append(f.flight, s)
		}
		readWaits := f.contact >= f.spoke && r.readNeedsConfirmation(f.spoke)
		if entries == nil && r.Now < f.spoke+heartbeat && !readWaits {
			continue
		}
		f.spoke = r.Now
		r.Send(f.ID, AppendEntries{
			Term: r.Term, Sent: r.Now,
			Prev: r.Log.At(after), Entries: entries, LeaderLast: r.Log.Last().Index, LeaderCommit: r.CommitIndex,
		})
	}
}

func (r *Replication) handleAppendEntriesReply(from node.ID, a AppendEntriesReply) {
	r.ObserveTerm(a.Term)
	for _, f := range r.Followers {
		if f.ID == from && r.Leads && a.Term == r.Term {
			r.learn(f, a)
		}
	}
}

// learn takes in what a follower says about its log.
func (r *Replication) learn(f *Follower, a AppendEntriesReply) {
	f.contact = max(f.contact, a.Sent)
	if a.Success {
		f.MatchIndex = max(f.MatchIndex, a.At.Index)
		f.known = max(f.known, f.MatchIndex)
		for len(f.flight) > 0 && f.flight[0].last <= f.MatchIndex {
			f.flight = f.flight[1:]
		}
	} else if a.Sent >= f.rewound {
		f.known, f.flight, f.rewound = r.Log.UpTo(a.At).Index, nil, r.Now
		f.MatchIndex = min(f.MatchIndex, a.At.Index)
	}
	f.NextIndex = f.upTo() + 1
}

// advanceCommitIndex tries the entries of this term, newest first.
func (r *Replication) advanceCommitIndex() {
	for index := r.Log.Last().Index; index > r.CommitIndex && r.Log.At(index).Term == r.Term; index-- {
		if r.enough(func(f *Follower) bool { return f.MatchIndex >= index }) {
			r.Commit(index)
			return
		}
	}
}

// enough reports whether this node and the followers that satisfy have make a quorum.
func (r *Replication) enough(have func(*Follower) bool) bool {
	disks, n := 1, 1
	for _, f := range r.Followers {
		if r.IsVoter(f.ID) {
			disks++
			if have(f) {
				n++
			}
		}
	}
	return n >= r.Quorum(disks)
}
