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
	Echo         uint64            // the ReplyHeader.Process of the latest reply that the leader accepted from this follower, or 0: see mayPredateProcess
	Replacements node.Replacements `cbor:",omitzero"`
}

// ReplyHeader holds the fields that the guard adds to an AppendEntriesReply, in node.Message.Header.
type ReplyHeader struct {
	ClusterID    string            // the cluster whose log is on the follower's disk; "" if the disk is empty
	Disk         uint64            // the random ID of the follower's disk
	Full         bool              // whether the follower's disk is full
	Last         node.Position     // the index and term of the follower's last entry
	Differs      bool              // whether the leader sent an entry of its own term that the follower already has, but with different contents
	Forgetful    bool              // whether the follower's disk is new or restored, so that it may once have been in a later term than it reports
	Process      uint64            // the follower's incarnation number, an ID that changes whenever the follower restarts
	Echo         uint64            // the AppendHeader.Process of the message being answered, or 0: see mayPredateRestart
	Replacements node.Replacements `cbor:",omitzero"`

	Lease time.Duration `cbor:",omitzero"` // step 07: how long the read lease that this reply grants lasts, counted from when the AppendEntries was sent
}

// Kinds lists the Go types of the guard's two headers, so that the transport can encode them.
var Kinds = []reflect.Type{reflect.TypeFor[AppendHeader](), reflect.TypeFor[ReplyHeader]()}

// addHeaders adds a header to each of replication's messages in the outbox that has none yet.
func (g *Guard) addHeaders() {
	out := g.Replication.Out.Messages
	for i, m := range out {
		if m.Header != nil {
			continue
		}
		switch body := m.Body.(type) {
		case replication.AppendEntries:
			out[i].Header = g.appendHeader(m.To, body)
		case replication.AppendEntriesReply: // in step 06, the acknowledgement of a snapshot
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
// next stop. It adds up the disk's ID, the log's last index and the time, because any earlier run differed in at
// least one of them. It is never 0: a leader sends 0 in AppendHeader.Echo until it has heard from the node.
func processNumber(r *node.Replica, last uint64) uint64 {
	return (r.Disk + last + uint64(r.Now)) | 1<<63
}

// mayPredateProcess reports whether an AppendEntries may have been sent before this node last started.
//
// Such a message may have been meant for an earlier run of the node, even one with another disk. Say a
// heartbeat that gives the leader's last index as 2 is delayed, while n2 acknowledges entries 3 to 5
// and is then wiped. If n2 believed that heartbeat, it would think that it had caught up at entry 2.
//
// So each reply carries the follower's incarnation number, which changes at every restart, and each
// AppendEntries echoes the number that the leader last heard. If a follower finds its current number
// there, the message was sent after the follower started.
func (g *Guard) mayPredateProcess(h AppendHeader) bool {
	return h.Echo != g.process
}

// mayPredateRestart reports whether a reply may answer a message that this leader sent before it restarted.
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
