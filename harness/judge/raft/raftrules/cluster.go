package raftrules

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// playedCluster is the played nodes of a conversation, and the network between them and the node. They
// answer as right nodes do. A script decides whose timer runs out, and which messages are late or lost.
type playedCluster struct {
	peers []*peer
	watch *raftwatch.Watch // sees every message, those between two played nodes too
	loses func(*call) bool // picks the node's messages that are lost, unless the script takes care of them

	term      int                // the latest term in which a played node has led or asked, or the node has won
	leader    *peer              // the played node that has won that term, or nil
	nodeLeads bool               // whether the node is taken to lead that term
	base      raftwatch.Position // where the node's log ends when the script begins

	maxCommit    int // the highest commit index that the node may have
	nodeActivity activity
	hasChanged   bool // since its start, the node has changed its log or given a vote, or a reply has ended its term

	unanswered map[int]bool // the played nodes that have not replied since the node, as the leader, last wrote to them
	obstacle   string       // what it says about the node's design if its timer gets in the way now, in every attempt

	teachesDialect bool   // the node's requests are observed
	probedSnapshot []byte // an InstallSnapshot that is not the sample yet
	requestsSent   int
	guessed        guesses

	sentEntries map[raftwatch.Position]json.RawMessage // the entries that the node has made, as it has written them

	opening       []json.RawMessage // the entries with which a played leader begins a log
	playedEntries map[raftwatch.Position]playedEntry
	lastSent      raftwatch.Position // the last entry that a played leader has sent the node
}

// activity is what a node has been seen to do.
type activity struct {
	accepted  bool // it has acknowledged entries
	committed bool // it has committed entries as the leader

	showedWrite bool // a client's value was found in one of its entries
	restarted   bool // finish has restarted it
	readBack    bool // it has answered the reads after that
}

// addPeers makes the played nodes around the node with that number, unless they exist.
func (c *conversation) addPeers(id int) {
	if c.watch != nil {
		return
	}
	c.watch = raftwatch.NewWatch(history.NewRecorder(history.Header{}), c.clusterSize)
	c.watch.LogsStartEmpty()
	c.unanswered = map[int]bool{}
	for other := 1; other <= c.clusterSize; other++ {
		if other != id {
			c.peers = append(c.peers, &peer{id: other, clusterSize: c.clusterSize, log: []int{0}})
		}
	}
}

func (c *conversation) firstPeer() *peer  { return c.peers[0] }
func (c *conversation) secondPeer() *peer { return c.peers[1] }
func (c *conversation) lastPeer() *peer   { return c.peers[len(c.peers)-1] }

// peer returns the played node with that number.
func (c *conversation) peer(id int) *peer {
	return c.peers[slices.IndexFunc(c.peers, func(p *peer) bool { return p.id == id })]
}

// peerWith returns a played node whose log has entry, or nil.
func (c *conversation) peerWith(entry raftwatch.Position) *peer {
	if i := slices.IndexFunc(c.peers, func(p *peer) bool { return p.hasEntry(entry) }); i >= 0 {
		return c.peers[i]
	}
	return nil
}

// mostUpToDate returns the first of the played nodes whose logs are the most up to date.
func (c *conversation) mostUpToDate() *peer {
	return slices.MaxFunc(c.peers, func(p, q *peer) int { return p.lastEntry().Compare(q.lastEntry()) })
}

func (c *conversation) countPeers(counts func(*peer) bool) int { return slicesx.Count(c.peers, counts) }

// The values for playedCluster.loses.
func nothing(*call) bool      { return false }
func everything(*call) bool   { return true }
func hasEntries(m *call) bool { return len(m.Entries) > 0 }

// settle answers or loses a message that the script has left alone. A request for votes is always lost,
// because the script decides when the node wins.
func (c *conversation) settle(m *call) {
	switch {
	case m == nil || m.handled:
	case m.isKind(raftwatch.RequestVote) || c.loses(m):
		m.drop()
	default:
		m.answer()
	}
}

// noteRequest notes that the node has sent m.
func (c *conversation) noteRequest(m *call) {
	m.watched = c.watch.RecordSent(c.nodeID, m.to, m.Message)
	if m.Commit > c.maxCommit {
		c.nodeActivity.committed, c.maxCommit = true, m.Commit
	}
	if m.FromLeader() {
		c.unanswered[m.to] = true
	}
	if c.teachesDialect {
		c.observeRequest(m)
	}
	if m.isKind(raftwatch.AppendEntries) && m.Commit > m.End().Index {
		c.commitsBeyondMessages.Store(true)
	}
	c.noteEntries(m)
	if c.breach == nil && c.watch.Broken() {
		m.arrived() // so that the transcript shows it, even if nobody answers
	}
	c.review()
}

// deliverToPeer lets m reach its played node, unless it has, and keeps the reply back. If that cannot be,
// it loses m and returns false.
func (c *conversation) deliverToPeer(m *call) bool {
	if m.hold().delivered {
		return true
	}
	p, request := c.peer(m.to), m.Message
	var covered []int
	if m.isKind(raftwatch.InstallSnapshot) { // it is committed, so some played node has its entries
		source := c.peerWith(m.Last)
		if source == nil {
			m.drop()
			return false
		}
		covered = source.log[:m.Last.Index+1]
	}
	if m.isKind(raftwatch.RequestVote) && !c.entriesHaveTerms() { // such a store says nothing about its log yet
		request.Last = p.lastEntry()
	}

	if lost, found := p.committedEntryReplacedBy(request); found {
		m.arrived()
		c.failUnrelated("leads, and replaces entry %v, which is committed", lost)
	}

	m.watched.RecordDelivery()
	m.reply = p.handleRequest(c.nodeID, request, covered)
	m.delivered, m.receiver = true, p.clone()
	c.hasChanged = c.hasChanged || m.reply.Term > m.Term
	m.watched.RecordReply(m.reply)
	c.review()
	return true
}

// exchangeBetween passes m from one played node to another, and the reply back.
func (c *conversation) exchangeBetween(from, to *peer, m raftwatch.Message) {
	watched := c.watch.RecordSent(from.id, to.id, m)
	watched.RecordDelivery()
	c.returnReply(watched, to.handleRequest(from.id, m, nil))
}

// returnReply passes the reply to a played node's request back to that node.
func (c *conversation) returnReply(watched *raftwatch.Call, r raftwatch.Reply) {
	watched.RecordReply(r)
	watched.RecordReplyArrived()
	c.peer(watched.From).handleReply(watched.To, watched.Message, r)
	c.review()
}

// dispatch lets a played node send the node m, which does not arrive yet.
func (c *conversation) dispatch(from *peer, m raftwatch.Message) *raftwatch.Call {
	c.prepareEntries(from, m)
	watched := c.watch.RecordSent(from.id, c.nodeID, m)
	c.review()
	return watched
}

// deliverToNode lets a dispatched request arrive, and passes the reply back.
func (c *conversation) deliverToNode(watched *raftwatch.Call) raftwatch.Reply {
	return c.beginDelivery(watched)()
}

// beginDelivery is like deliverToNode, but does not wait. So another request can arrive while the node works on this one.
func (c *conversation) beginDelivery(watched *raftwatch.Call) (awaitReply func() raftwatch.Reply) {
	watched.RecordDelivery()
	awaitPost := c.beginPost(watched.From, watched.Message)
	return func() raftwatch.Reply { return c.takeReply(watched, awaitPost()) }
}

// takeReply notes the node's reply to a request, and passes it back.
func (c *conversation) takeReply(watched *raftwatch.Call, r raftwatch.Reply) raftwatch.Reply {
	if !c.hasTerms() {
		r.Term = 0
	}
	c.nodeActivity.accepted = c.nodeActivity.accepted || r.Success && len(watched.Entries) > 0
	isHeartbeat := watched.Kind == raftwatch.AppendEntries && len(watched.Entries) == 0
	c.hasChanged = c.hasChanged || r.Success && !isHeartbeat

	mayHaveSkipped := r.MayStopShort(watched.Message, c.maxCommit)
	c.maxCommit = max(c.maxCommit, watched.Commit, watched.Last.Index)
	if mayHaveSkipped && r.Success {
		watched.RecordReply(r)
		c.review()
	} else {
		c.returnReply(watched, r)
	}
	return r
}

// send lets a played node send the node m, and returns the reply.
func (c *conversation) send(from *peer, m raftwatch.Message) raftwatch.Reply {
	return c.deliverToNode(c.dispatch(from, m))
}

// post sends m over the network and returns the reply. It ends the conversation if there is none.
func (c *conversation) post(from int, m raftwatch.Message) raftwatch.Reply {
	return c.beginPost(from, m)()
}

// beginPost is like post, but does not wait.
func (c *conversation) beginPost(from int, m raftwatch.Message) (awaitReply func() raftwatch.Reply) {
	q, filled := c.encodeRequest(from, m)
	if c.mindsGuesses.Load() {
		c.guessed.note(filled, true)
	}
	arrived := c.recordMessage(from, c.nodeID, c.describeRequest(m)+describeFields(filled))
	awaitAnswer := c.beginRPC(q)
	return func() raftwatch.Reply {
		a := awaitAnswer()
		arrived()
		return c.readReply(from, m, a)
	}
}

// readReply returns the reply in the node's answer to m. It ends the conversation if there is none.
func (c *conversation) readReply(from int, m raftwatch.Message, a curl.Reply) raftwatch.Reply {
	if errors.Is(a.Err, context.DeadlineExceeded) {
		c.failureUnrelated = true
		c.endOnTimeout("does not reply to this " + string(m.Kind))
	}
	if a.Err != nil {
		c.loses = everything
		c.watchMessages(func(*call) {}) // it may be about to exit, which says more
		c.failUnrelated("hung up on this %s instead of replying", m.Kind)
	}
	if a.StatusCode != http.StatusOK {
		c.routeMissing = lacksRoute(a)
		c.failUnrelated("answered POST %s%s with %s", raftwatch.Path, m.Kind, raftwatch.DescribeHTTPError(a.StatusCode, []byte(a.Text)))
	}
	r, err := m.ReadReply([]byte(a.Text))
	if err != nil {
		c.replyUnreadable = true
		c.failUnrelated("answered this %s with %.60q, which the judge cannot read as %v", m.Kind, a.Text, err)
	}
	c.recordMessage(c.nodeID, from, r.Describe(m))()
	c.peerPorts.noteTerm(r.Term)
	return r
}

// lacksRoute reports whether a has the status for an unknown path or method.
func lacksRoute(a curl.Reply) bool {
	return a.Err == nil && slices.Contains([]int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, a.StatusCode)
}

// replyIn returns the reply in the node's answer to m, and reports whether there is one.
func replyIn(a curl.Reply, m raftwatch.Message) (raftwatch.Reply, bool) {
	r, err := m.ReadReply([]byte(a.Text))
	return r, err == nil && a.Err == nil && a.StatusCode == http.StatusOK
}

// postRaw is like post, but returns the answer as it comes.
func (c *conversation) postRaw(from int, m raftwatch.Message) curl.Reply {
	q, _ := c.encodeRequest(from, m)
	return c.beginRPC(q)()
}

// beginRPC sends q to the node's port for other nodes, and does not wait. A node that never answers is examined.
func (c *conversation) beginRPC(q curl.Request) (await func() curl.Reply) {
	addr, answered := c.nodes, make(chan curl.Reply, 1)
	c.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(c.ctx, maxWait)
		defer cancel()
		a := c.client.Send(ctx, q, addr)
		if a.Err != nil {
			a = curl.Reply{Err: cmp.Or(ctx.Err(), a.Err)}
		}
		answered <- a
	})
	return func() curl.Reply {
		a := <-answered
		if errors.Is(a.Err, context.DeadlineExceeded) {
			c.examineWith(q)
		}
		return a
	}
}
