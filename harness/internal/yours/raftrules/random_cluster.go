package raftrules

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/yours/raftwatch"
)

// cluster is the node of a random conversation, its played peers, and the messages between them.
// Every message passes through checker, those between two peers too.
type cluster struct {
	*conversation
	checker      *raftwatch.Watch
	peers        []*peer
	baseSnapshot *raftwatch.Message // the store's snapshot, once the peers' logs begin with its entries

	peerRequests    []*raftwatch.Call // the peers' requests to the node, any of which may still arrive
	pendingRequests []exchange        // the node's requests on their way to the peers
	heldReplies     []exchange        // the peers' replies on their way to the node
	maxCommit       int               // the highest commit index that the node may have

	nodeActivity activity
	breach       *raftwatch.Breach
}

// exchange is a request of the node, and then its reply.
type exchange struct {
	wire    *call
	watched *raftwatch.Call
	reply   raftwatch.Reply
	logEnd  int // where the peer's log ended when it replied
}

// activity is what a node has been seen to do.
type activity struct {
	accepted  bool // it has acknowledged entries
	committed bool // it has committed entries as the leader
}

func newCluster(c *conversation, id int) *cluster {
	k := &cluster{conversation: c, checker: raftwatch.NewWatch(history.NewRecorder(history.Header{}), c.clusterSize)}
	for other := 1; other <= c.clusterSize; other++ {
		if other != id {
			k.peers = append(k.peers, &peer{id: other, clusterSize: c.clusterSize, log: []int{0}})
		}
	}
	return k
}

func (k *cluster) peer(id int) *peer {
	return k.peers[slices.IndexFunc(k.peers, func(p *peer) bool { return p.id == id })]
}

// endIfRuleBroken ends the conversation if the last message has broken a rule.
func (k *cluster) endIfRuleBroken() {
	if err := k.checker.Err(); err != nil {
		k.end(Skipped, "%v", err)
	}
	b := k.checker.Breach()
	switch {
	case b == nil:
	case b.Node != k.nodeID: // the peers keep the rules, unless they have been lied to
		k.end(Unknown, "the judge's own nodes could not go on: %s", b.Text)
	default:
		k.breach, k.restsOnClock = b, b.RestsOnClock()
		k.end(Broken, "is %s, one of %d. %s", raftwatch.NodeName(k.nodeID), k.clusterSize, b.Text)
	}
}

// exchangeBetween passes m from one peer to another, and the reply back.
func (k *cluster) exchangeBetween(from, to *peer, m raftwatch.Message) {
	watched := k.checker.RecordSent(from.id, to.id, m)
	watched.RecordDelivery()
	k.returnReplyToPeer(watched, to.handleRequest(from.id, m, nil))
}

// deliverToNode passes a peer's request to the node, and the reply back. It reports whether the node accepted it.
func (k *cluster) deliverToNode(watched *raftwatch.Call) bool {
	watched.RecordDelivery()
	r := k.send(watched.From, watched.Message)
	k.nodeActivity.accepted = k.nodeActivity.accepted || r.Success && len(watched.Entries) > 0

	// Such a node may answer with its commit index, and take none of the entries.
	mayHaveSkipped := k.repliesHaveExtraFields() && watched.Kind == raftwatch.AppendEntries && watched.Prev.Index < k.maxCommit
	k.maxCommit = max(k.maxCommit, watched.Commit, watched.Last.Index)
	if mayHaveSkipped && r.Success {
		watched.RecordReply(r)
		k.endIfRuleBroken()
		return true
	}
	k.returnReplyToPeer(watched, r)
	return r.Success
}

// returnReplyToPeer passes the reply to a peer's request back to that peer.
func (k *cluster) returnReplyToPeer(watched *raftwatch.Call, r raftwatch.Reply) {
	watched.RecordReply(r)
	watched.RecordReplyArrived()
	k.endIfRuleBroken()
	if k.peer(watched.From).handleReply(watched.To, watched.Message, r) {
		k.rec.Event(history.Event{Kind: history.Note, Node: raftwatch.NodeName(watched.From), Text: fmt.Sprint("wins the election of term ", watched.Term)})
	}
}

// takeRequestsFor takes the node's requests for that long, or until done returns true after one of them.
func (k *cluster) takeRequestsFor(limit time.Duration, done func(*call) bool) {
	k.happensWithin(limit, func(m *call) bool {
		if m == nil {
			return false
		}
		k.takeRequest(m)
		return done(m)
	})
}

// takeQueued takes the requests that the node has sent so far.
func (k *cluster) takeQueued() {
	for len(k.playedPeers.calls) > 0 {
		k.takeRequest(<-k.playedPeers.calls)
	}
}

// takeRequest puts a request of the node on its way.
func (k *cluster) takeRequest(m *call) {
	const room = 16
	campaigns := m.isKind(raftwatch.RequestVote) && m.Term > k.checker.Term(k.nodeID)
	k.pendingRequests = append(k.pendingRequests, exchange{wire: m.hold(), watched: k.checker.RecordSent(k.nodeID, m.to, m.Message)})
	if campaigns || k.checker.Broken() {
		m.arrived() // so that the transcript shows it, even if nobody answers
	}
	k.endIfRuleBroken()

	k.nodeActivity.committed = k.nodeActivity.committed || m.Commit > k.maxCommit
	k.maxCommit = max(k.maxCommit, m.Commit)
	if len(k.pendingRequests) > room {
		k.pendingRequests[0].wire.drop()
		k.pendingRequests = k.pendingRequests[1:]
	}
}

// answerRequest has a peer receive a request of the node. It returns false if no peer can.
func (k *cluster) answerRequest(x *exchange) bool {
	m := x.wire.Message
	var covered []int
	if m.Kind == raftwatch.InstallSnapshot { // it is committed, so some peer has its entries
		i := slices.IndexFunc(k.peers, func(p *peer) bool { return p.hasEntry(m.Last) })
		if i < 0 || m.Partial {
			x.wire.drop()
			return false
		}
		covered = k.peers[i].log[:m.Last.Index+1]
	}
	x.watched.RecordDelivery()
	p := k.peer(x.wire.to)
	x.reply = p.handleRequest(k.nodeID, m, covered)
	x.logEnd = p.lastEntry().Index
	x.watched.RecordReply(x.reply)
	k.endIfRuleBroken()
	return true
}

// releaseReply passes a peer's reply to the node, if it still waits.
func (k *cluster) releaseReply(x exchange) {
	if x.wire.isAwaited() {
		x.watched.RecordReplyArrived()
		x.wire.answerAs(x.logEnd, x.reply)
	}
}
