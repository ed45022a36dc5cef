package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/plainraft"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/raft"
)

// n3 is a candidate in term 2, and then something happens.
func TestWhatEndsACandidacy(t *testing.T) {
	reply := func(v *voter, term uint64, granted bool) {
		v.arrive(node.Message{From: 1, To: 3, Body: election.RequestVoteReply{Request: v.request(2, 3, 3), Term: term, VoteGranted: granted}})
	}
	win := func(v *voter) {
		v.cast[ballot{3, 2}] = 3
		reply(v, 2, true)
	}
	for _, c := range []struct {
		event  string
		happen func(*voter)
		want   raft.Role
	}{
		{"a refusal", func(v *voter) { reply(v, 2, false) }, raft.Candidate},
		{"a rival's request", func(v *voter) { v.reply() }, raft.Candidate},
		{"the old leader's heartbeat", func(v *voter) { v.heartbeat(3, node.NewTerm(1, 1)) }, raft.Candidate},
		{"a majority", win, raft.Leader},
		{"the winner's heartbeat", func(v *voter) { v.heartbeat(3, node.NewTerm(2, 1)) }, raft.Follower},
		{"a later term", func(v *voter) { reply(v, 3, false) }, raft.Follower},
		{"a restart", func(v *voter) { v.stop(3); v.start(3) }, raft.Follower},
		{"a restart, and then a late vote", func(v *voter) { v.stop(3); v.start(3); reply(v, 2, true) }, raft.Follower},
		{"a majority, and then it steps down", func(v *voter) { win(v); v.Members[2].Replication.StepDown() }, raft.Follower},
	} {
		t.Run(c.event, func(t *testing.T) {
			v := newVoter(t)
			role := func() raft.Role { return v.nodes[3].Elector.(*plainraft.Elector).Raft.Role() }
			require.Equal(t, raft.Follower, role())
			v.Now += 2 * timeout
			v.Turn(v.Members[2])
			require.Equal(t, raft.Candidate, role())

			c.happen(v)
			require.Equal(t, c.want, role())
		})
	}
}
