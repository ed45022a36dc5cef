package guard

import (
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// AppendHeader holds the fields that the guard adds to an AppendEntries, in node.Message.Header.
type AppendHeader struct {
	ClusterID    string
	PrevSum      uint32            // a checksum of the contents of the entry at AppendEntries.Prev; 0 means none
	Process      uint64            // the leader's incarnation number, an ID that changes whenever the leader restarts
	Echo         uint64            // the follower's incarnation number (ReplyHeader.Process) as the leader last heard it, or 0: see mayPredateProcess
	Replacements node.Replacements `cbor:",omitzero"`
}

// ReplyHeader holds the fields that the guard adds to an AppendEntriesReply, in node.Message.Header.
type ReplyHeader struct {
	ClusterID    string            // the cluster whose log is on the follower's disk; "" if the disk is empty
	Disk         uint64            // the random ID of the follower's disk
	Full         bool              // whether the follower's disk is full
	Last         node.Position     // the index and term of the follower's last entry
	Differs      bool              // whether the leader reused a log position: it sent an entry of its own term, and the follower has different contents at that index and term
	Forgetful    bool              // whether the follower may have forgotten a later term than the one it reports, because its disk is new or was restored from a backup
	Process      uint64            // the follower's incarnation number, an ID that changes whenever the follower restarts
	Echo         uint64            // the leader's incarnation number (AppendHeader.Process), copied from the message being answered, or 0: see mayPredateRestart
	Replacements node.Replacements `cbor:",omitzero"`

	// Lease is the length of the read lease that this reply grants to the leader (step 07 only). The lease
	// begins at the time when the leader sent the AppendEntries.
	Lease time.Duration `cbor:",omitzero"`
}

// Kinds lists the Go types of the guard's two headers, so that the transport can encode them.
var Kinds = []reflect.Type{reflect.TypeFor[AppendHeader](), reflect.TypeFor[ReplyHeader]()}

// addHeaders adds a header to each AppendEntries and AppendEntriesReply in the outbox, unless the message already has one.
func (g *Guard) addHeaders() {
	out := g.Replication.Out.Messages
	for i, m := range out {
		if m.Header != nil {
			continue
		}
		switch body := m.Body.(type) {
		case replication.AppendEntries:
			out[i].Header = g.appendHeader(m.To, body)
		case replication.AppendEntriesReply: // only step 06 sends a reply without a header, to acknowledge a snapshot
			out[i].Header = g.replyHeader(0)
		}
	}
}

func (g *Guard) appendHeader(to node.ID, m replication.AppendEntries) AppendHeader {
	return AppendHeader{
		ClusterID:    g.replica.Log.ClusterID,
		PrevSum:      g.prevSum(m),
		Process:      g.process,
		Echo:         g.processes[to],
		Replacements: g.replica.Replacements,
	}
}

// replyHeader returns the header for a reply. The parameter echo is the AppendHeader.Process of the
// AppendEntries that is being answered, or 0 if there is none.
func (g *Guard) replyHeader(echo uint64) ReplyHeader {
	return ReplyHeader{
		ClusterID:    g.replica.Log.ClusterID,
		Disk:         g.replica.Disk,
		Full:         g.full,
		Last:         g.replica.Log.Last(),
		Forgetful:    g.mayHaveForgottenFence(),
		Process:      g.process,
		Echo:         echo,
		Replacements: g.replica.Replacements,
	}
}

// processNumber returns the node's incarnation number, which identifies one run of the node, from a start to the
// next stop. The number is the sum of the disk's ID, the log's last index and the time, because any two runs differ
// in at least one of these. The number is never 0, because 0 in AppendHeader.Echo means that the leader has not
// heard from the node yet.
func processNumber(r *node.Replica, last uint64) uint64 {
	return (r.Disk + last + uint64(r.Now)) | 1<<63
}

// mayPredateProcess reports whether an AppendEntries may have been sent before this node last started.
//
// Such a message may have been meant for an earlier run of the node, perhaps with a different disk. Say
// a heartbeat to n2 says that the leader's log ends at entry 2, and that heartbeat is delayed. Meanwhile
// n2 acknowledges entries 3 to 5, and then its disk is wiped. If n2 now believed the old heartbeat, n2
// would think that it had caught up as soon as it had entry 2.
//
// So each reply carries the follower's incarnation number, which changes at every restart, and each
// AppendEntries echoes the number that the leader last heard. If a follower finds its current number
// there, the message was sent after the follower started.
func (g *Guard) mayPredateProcess(h AppendHeader) bool {
	return h.Echo != g.process
}

// mayPredateRestart reports whether a reply could be the answer to a message from before this leader's last restart.
//
// A reply repeats the time at which its AppendEntries was sent. That tells the leader that the follower
// still accepted it as leader at that time. But a clock can be set back across a restart. Say the
// leader n1 sends a heartbeat at 10:05 and restarts. Its clock now shows 10:00, and it resumes leading.
// The reply from n2 is delayed, and arrives when n1's clock shows 10:05 again. n1 would conclude that
// n2 accepts it as leader right now, although n2 may have moved to a later term minutes ago.
//
// So each AppendEntries carries the leader's incarnation number, which changes at every restart, and the reply
// echoes it. A leader trusts the time in a reply only if the reply has the leader's current number and term.
func (g *Guard) mayPredateRestart(a reply) bool {
	return a.Echo != g.process
}
