package raftrules

import (
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// randomConversation is a conversation that a seed draws, and the messages that are on their way in it. It ends as soon as a rule is broken.
type randomConversation struct {
	*conversation
	baseSnapshot *raftwatch.Message // the store's snapshot, once the peers' logs begin with its entries

	peerRequests    []*raftwatch.Call // the peers' requests to the node, any of which may still arrive
	pendingRequests []*call           // the node's requests on their way to the peers
	heldReplies     []*call           // the peers' replies on their way to the node
}

func newRandomConversation(c *conversation) *randomConversation {
	c.endsAtBreach = true
	return &randomConversation{conversation: c}
}

// takeRequestsFor takes the node's requests for that long, or until done returns true after one of them.
func (k *randomConversation) takeRequestsFor(limit time.Duration, done func(*call) bool) {
	k.happensWithin(limit, func(m *call) bool {
		if m == nil {
			return false
		}
		k.takeRequest(m)
		return done(m)
	})
}

// takeQueued takes the requests that the node has sent so far.
func (k *randomConversation) takeQueued() {
	for len(k.peerPorts.calls) > 0 {
		m := <-k.peerPorts.calls
		k.noteRequest(m)
		k.takeRequest(m)
	}
}

// takeRequest puts a request of the node on its way.
func (k *randomConversation) takeRequest(m *call) {
	const room = 16
	k.pendingRequests = append(k.pendingRequests, m.hold())
	if m.isKind(raftwatch.RequestVote) && m.Term > k.term {
		k.term = m.Term
		m.arrived() // so that the transcript shows it, even if nobody answers
	}

	if len(k.pendingRequests) > room {
		k.pendingRequests[0].drop()
		k.pendingRequests = k.pendingRequests[1:]
	}
}
