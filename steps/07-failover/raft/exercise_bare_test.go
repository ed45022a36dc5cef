package raft_test

import (
	"errors"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/raft"
	"zeyrho/steps/07-failover/store"
)

// bare runs Raft without its wrapper: no pre-vote, no check quorum, no fault handling. It borrows only the
// wrapper's message types, so that a trial reads the same messages with and without it.
type bare struct {
	node  *store.Node
	raft  *raft.Raft
	timer *raft.Timer
}

func newBare(n *store.Node) store.Elector {
	b := &bare{node: n, timer: raft.NewTimer(n.Catchup.Replication, timeout)}
	b.raft = raft.New(n.Catchup.Replication, b, b.timer)
	return b
}

func (b *bare) Tick() {
	b.timer.Tick()
	b.raft.Tick()
}

func (b *bare) Handle(input any) {
	m, _ := input.(node.Message)
	switch body := m.Body.(type) {
	case election.RequestVote:
		reply := b.raft.HandleRequestVote(body.RequestVote)
		b.node.Catchup.Replication.Send(m.From, election.RequestVoteReply{Request: body, RequestVoteReply: reply})
	case election.RequestVoteReply:
		b.raft.HandleRequestVoteReply(m.From, body.RequestVoteReply)
	}
}

func (b *bare) Broadcast(args raft.RequestVote) {
	for _, voter := range b.node.Members.Voters() {
		if voter.ID != b.node.Self {
			b.node.Catchup.Replication.Send(voter.ID, election.RequestVote{RequestVote: args})
		}
	}
}

func (b *bare) IsMajority(votes map[node.ID]bool) bool {
	voters, granted := b.node.Members.Voters(), 0
	for _, voter := range voters {
		if votes[voter.ID] {
			granted++
		}
	}
	return 2*granted > len(voters)
}

func (b *bare) Promote() error            { return errors.ErrUnsupported }
func (b *bare) Transfer(...node.ID) error { return errors.ErrUnsupported }
func (b *bare) Refusal() error            { return nil }
func (b *bare) Retire(done func())        { done() }
