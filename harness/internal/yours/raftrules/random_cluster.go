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
	checker *raftwatch.Watch
	peers   []*peer
	base    *raftwatch.Message // the store's snapshot, once the peers' logs begin with its entries

	sent      []*raftwatch.Call // the peers' requests to the node, any of which may still arrive
	pending   []exchange        // the node's requests on their way to the peers
	held      []exchange        // the peers' replies on their way to the node
	maxCommit int               // the highest commit index that the node may have

	seen   activity
	breach *raftwatch.Breach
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
	k := &cluster{conversation: c, checker: raftwatch.NewWatch(history.NewRecorder(history.Header{}), c.size)}
	for other := 1; other <= c.size; other++ {
		if other != id {
			k.peers = append(k.peers, &peer{id: other, size: c.size, log: []int{0}})
		}
	}
	return k
}

func (k *cluster) peer(id int) *peer {
	return k.peers[slices.IndexFunc(k.peers, func(p *peer) bool { return p.id == id })]
}

// check ends the conversation if the last message has broken a rule.
func (k *cluster) check() {
	if err := k.checker.Err(); err != nil {
		k.end(Skipped, "%v", err)
	}
	b := k.checker.Breach()
	switch {
	case b == nil:
	case b.Node != k.id: // the peers keep the rules, unless they have been lied to
		k.end(Unknown, "the judge's own nodes could not go on: %s", b.Text)
	default:
		k.breach, k.restsOnClock = b, b.Timed()
		k.end(Broken, "is %s, one of %d. %s", raftwatch.Name(k.id), k.size, b.Text)
	}
}

// exchangeBetween passes m from one peer to another, and the reply back.
func (k *cluster) exchangeBetween(from, to *peer, m raftwatch.Message) {
	watched := k.checker.Sent(from.id, to.id, m)
	watched.Delivering()
	k.replied(watched, to.receive(from.id, m, nil))
}

// deliver passes a peer's request to the node, and the reply back. It reports whether the node accepted it.
func (k *cluster) deliver(watched *raftwatch.Call) bool {
	watched.Delivering()
	r := k.send(watched.From, watched.Message)
	k.seen.accepted = k.seen.accepted || r.Success && len(watched.Entries) > 0

	// Such a node may answer with its commit index, and take none of the entries.
	mayHaveSkipped := k.repliesHaveExtraFields() && watched.Kind == raftwatch.AppendEntries && watched.Prev.Index < k.maxCommit
	k.maxCommit = max(k.maxCommit, watched.Commit, watched.Last.Index)
	if mayHaveSkipped && r.Success {
		watched.Answered(r)
		k.check()
		return true
	}
	k.replied(watched, r)
	return r.Success
}

// replied passes the reply to a peer's request back to that peer.
func (k *cluster) replied(watched *raftwatch.Call, r raftwatch.Reply) {
	watched.Answered(r)
	watched.Heard()
	k.check()
	if k.peer(watched.From).hear(watched.To, watched.Message, r) {
		k.rec.Event(history.Event{Kind: history.Note, Node: raftwatch.Name(watched.From), Text: fmt.Sprint("wins the election of term ", watched.Term)})
	}
}

// listen takes the node's requests for that long, or until done returns true after one of them.
func (k *cluster) listen(limit time.Duration, done func(*call) bool) {
	k.within(limit, func(m *call) bool {
		if m == nil {
			return false
		}
		k.take(m)
		return done(m)
	})
}

// takeQueued takes the requests that the node has sent so far.
func (k *cluster) takeQueued() {
	for len(k.played.calls) > 0 {
		k.take(<-k.played.calls)
	}
}

// take puts a request of the node on its way.
func (k *cluster) take(m *call) {
	const room = 16
	campaigns := m.is(raftwatch.RequestVote) && m.Term > k.checker.Term(k.id)
	k.pending = append(k.pending, exchange{wire: m.hold(), watched: k.checker.Sent(k.id, m.to, m.Message)})
	if campaigns || k.checker.Broken() {
		m.arrived() // so that the transcript shows it, even if nobody answers
	}
	k.check()

	k.seen.committed = k.seen.committed || m.Commit > k.maxCommit
	k.maxCommit = max(k.maxCommit, m.Commit)
	if len(k.pending) > room {
		k.pending[0].wire.drop()
		k.pending = k.pending[1:]
	}
}

// answer has a peer receive a request of the node. It returns false if no peer can.
func (k *cluster) answer(x *exchange) bool {
	m := x.wire.Message
	var covered []int
	if m.Kind == raftwatch.InstallSnapshot { // it is committed, so some peer has its entries
		i := slices.IndexFunc(k.peers, func(p *peer) bool { return p.has(m.Last) })
		if i < 0 || m.Partial {
			x.wire.drop()
			return false
		}
		covered = k.peers[i].log[:m.Last.Index+1]
	}
	x.watched.Delivering()
	p := k.peer(x.wire.to)
	x.reply = p.receive(k.id, m, covered)
	x.logEnd = p.last().Index
	x.watched.Answered(x.reply)
	k.check()
	return true
}

// release passes a peer's reply to the node, if it still waits.
func (k *cluster) release(x exchange) {
	if x.wire.awaited() {
		x.watched.Heard()
		x.wire.answerAs(x.logEnd, x.reply)
	}
}
