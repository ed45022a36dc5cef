package replication

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// Flow control: how much a leader sends to a follower, and when. A mistake here makes the store
// slow or stops it, but loses nothing.

const (
	heartbeat       = 50 * time.Millisecond // the longest silence of a leader
	messageOverhead = 16                    // roughly how many bytes a message needs for an entry, apart from its record
	fewWriters      = 8                     // with no more pending writes than this, letting writes gather would waste time
)

// takeBatch returns the entries to send to f now, from f.nextIndex on, and counts them as in flight.
func (r *Replication) takeBatch(f *Follower) []node.Entry {
	nextInLog := r.Log.First() <= f.nextIndex && f.nextIndex <= r.Log.Last().Index
	takesEntries := !f.Full && !f.Foreign
	if !nextInLog || !takesEntries || !r.ready(f) {
		return nil
	}

	entries := r.From(f.nextIndex, r.Batch-f.inFlight)
	for _, e := range entries {
		f.inFlight += len(e.Record) + messageOverhead
	}
	return entries
}

// ready reports whether f may be sent more entries now. While earlier entries are unanswered, new
// ones must fit into Batch and, if f is a voter, wait for Gather to pass.
func (r *Replication) ready(f *Follower) bool {
	if f.inFlight == 0 {
		return true
	}
	hasRoom := f.inFlight < r.Batch
	gathered := r.Now >= f.sent+r.Gather
	return hasRoom && (gathered || !r.Counts(f))
}

// heartbeatDue reports whether f must get a message now, even without entries.
func (r *Replication) heartbeatDue(f *Follower) bool {
	longSilence := r.Now >= f.sent+heartbeat
	answered := f.contact >= f.sent
	readWaits := answered && r.readNeedsProof(f.sent) // step 07: a read need not wait for the next heartbeat
	return longSilence || readWaits
}

// gatherWritesIfBusy lets new writes wait for one larger turn while no follower could be sent them.
func (r *Replication) gatherWritesIfBusy() {
	r.Out.Busy = len(r.pending) > fewWriters && !slices.ContainsFunc(r.Followers, r.ready)
}

// reportIfBehind calls Behind if f needs entries from before the log begins. That happens only from
// step 06 on, which cuts the front of the log.
func (r *Replication) reportIfBehind(f *Follower) {
	if f.nextIndex < r.Log.First() && !f.Full {
		r.Behind(f)
	}
}
