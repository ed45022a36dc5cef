package raftwatch

import (
	"time"

	"zeyrho/harness/rig/topology"
)

// rules holds what the messages so far prove, and checks each new one against that.
//
// A node may be slow, and its messages may be seen in another order than it wrote them. So every rule
// is causal: a node has acted without evidence, or against its own earlier word. No rule says that a
// node did not act in time. Where the messages leave something open, no rule is broken.
type rules struct {
	group   topology.Group
	nodes   map[int]*nodeState
	leaders map[int]int        // keyed by term
	terms   map[int]*termState // keyed by number

	membersChange bool // nobody knows what a quorum is, because the members may have changed
	startedEmpty  bool // every entry in any log was made while the watch looked on

	maxCommit       int                // the last index that some leader was entitled to commit
	committed       map[int]commitment // keyed by index
	leaderRestarted bool               // whether a leader without terms has just restarted
}

// termState is what is known about one term.
type termState struct {
	votedFor map[int]int   // keyed by voter
	votes    map[vote]bool // those that have reached their candidate, apart from its own
	termAt   map[int]int   // for each index, the term of the leader's entry there
	sentUpTo map[int]int   // for each follower, the last index that the leader has sent it
	acked    map[int]int   // for each follower, the last index that the leader knows it to have

	announcedCommit int      // the highest commit index that the leader has sent
	inherited       Position // the last entry of an earlier term that the leader has named
}

type vote struct{ voter, candidate int }

// commitment says that an entry of term entry was committed by the leader of term by.
type commitment struct{ entryTerm, leaderTerm int }

// nodeState is what is known about one node.
type nodeState struct {
	term        int // it has seen this term
	termAtStart int // it had seen this term when it was last started

	// Its log holds acked, which it acknowledged in term ackedInTerm. Only a later leader may replace that
	// entry, so acked is zero once such a leader has written to the node.
	acked       Position
	ackedInTerm int

	leaderTerm  int         // the latest term of a leader that has written to it
	commit      int         // the highest commit index that it may have heard of
	mayHaveUpTo map[int]int // for each term, the last index of an entry that it may have; anyTerm if the term was not given

	heartbeatStreak int   // how many of its leader's messages it has accepted without a pause
	lastHeartbeat   int64 // when the last of them was sent
	slowUntil       int64 // until then, it may begin an election that it decided on earlier
}

// anyTerm stands for the term of an entry whose message does not give one.
const anyTerm = 0

// minElectionTimeout is shorter than any sensible election timeout. The paper's shortest is 150 ms.
const minElectionTimeout = 100 * time.Millisecond

func newRules(g topology.Group) *rules {
	r := &rules{group: g, nodes: map[int]*nodeState{}, leaders: map[int]int{}, terms: map[int]*termState{}, committed: map[int]commitment{}}
	for i := 1; i <= g.Nodes; i++ {
		r.nodes[i] = &nodeState{mayHaveUpTo: map[int]int{}}
	}
	return r
}

func (r *rules) term(n int) *termState {
	if r.terms[n] == nil {
		r.terms[n] = &termState{votedFor: map[int]int{}, votes: map[vote]bool{}, termAt: map[int]int{}, sentUpTo: map[int]int{}, acked: map[int]int{}}
	}
	return r.terms[n]
}

func (r *rules) noteRestart(node int, wiped bool) {
	r.nodes[node].heartbeatStreak = 0
	r.nodes[node].termAtStart = r.nodes[node].term
	r.leaderRestarted = r.leaderRestarted || r.leaders[0] == node
	if !wiped {
		return
	}

	r.nodes[node] = &nodeState{mayHaveUpTo: r.nodes[node].mayHaveUpTo} // it may have been given a copy of another disk
	for _, t := range r.terms {
		delete(t.votedFor, node)
	}
}
