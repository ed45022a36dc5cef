package raftrules

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// maxBodySize is the size of the largest message or reply that is read.
const maxBodySize = 4 << 20

// peerPorts is the ports of the played nodes, for one start of the node. It hears what the node sends.
type peerPorts struct {
	c     *conversation
	node  int
	calls chan *call

	mu                sync.Mutex
	term              int   // the latest term that the node is known to have
	preVotes          int   // how many it has asked for since its last election
	whyUnreadable     error // why a message with a known name was not understood
	unknownRequestErr error // which other request it has sent
}

// call is a message from the node, which waits for its reply.
type call struct {
	raftwatch.Message
	to       int
	body     []byte
	received time.Time

	ports         *peerPorts
	senderWaiting context.Context // ends when the node stops waiting
	arrived       func()
	response      chan []byte // nil loses the message
	handled       bool        // it has been answered, lost or held

	watched   *raftwatch.Call
	delivered bool            // its receiver has acted on it, and the next two fields are set
	reply     raftwatch.Reply // which may not have reached the node yet
	receiver  peer            // its state then
}

// openPeerPorts opens a port for each played node and returns their addresses.
func (c *conversation) openPeerPorts(id int) map[int]string {
	c.peerPorts = &peerPorts{c: c, node: id, calls: make(chan *call, 256), term: c.term}
	peers := map[int]string{}
	for peer := 1; peer <= c.clusterSize; peer++ {
		if peer == id {
			continue
		}
		addr, serve, err := c.network.listen(c.ctx, c.peerPorts.handler(peer))
		if err != nil {
			c.end(Unknown, "%v", err)
		}
		c.tasks.Go(serve)
		peers[peer] = addr
	}
	return peers
}

func (p *peerPorts) handler(peer int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		m := p.readMessage(peer, r)
		if m == nil { // it may be a client's request, passed on
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		p.enqueue(m)
		var reply []byte
		select {
		case reply = <-m.response:
		case <-m.senderWaiting.Done():
		}
		if reply == nil {
			panic(http.ErrAbortHandler) // hangs up
		}
		w.Header().Set("Content-Type", "application/json")
		w.Write(reply)
	}
}

// readMessage returns nil, and notes why, unless r is one of the messages on the pages.
func (p *peerPorts) readMessage(peer int, r *http.Request) *call {
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBodySize))
	if err != nil {
		panic(http.ErrAbortHandler) // the node has hung up
	}
	name, isMessage := strings.CutPrefix(r.URL.Path, raftwatch.Path)
	message, err := raftwatch.Read(name, body)
	m := &call{
		Message: message, to: peer, body: body, received: time.Now(),
		ports: p, senderWaiting: r.Context(), response: make(chan []byte, 1),
	}
	known := m.FromLeader() || m.isKind(raftwatch.RequestVote) || m.isPreVote()

	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case !isMessage || !known:
		p.unknownRequestErr = fmt.Errorf("it sends %.10s %.40q", r.Method, r.URL.Path)
		return nil
	case err != nil:
		p.whyUnreadable = err
		return nil
	}
	m.arrived = p.c.recordMessage(p.node, peer, m.String())
	return m
}

// enqueue hands m to the conversation, but grants a pre-vote at once: it binds nobody. Some nodes
// expect the voter's own term in that reply and some the term that they asked about, so the rounds
// take turns.
func (p *peerPorts) enqueue(m *call) {
	if !m.isPreVote() {
		p.noteTerm(m.Term)
		select {
		case p.calls <- m:
		case <-m.senderWaiting.Done():
		}
		return
	}
	p.mu.Lock()
	term := p.term
	if p.preVotes/(p.c.clusterSize-1)%2 == 1 {
		term = max(term, m.Term)
	}
	p.preVotes++
	p.mu.Unlock()
	m.reply = raftwatch.Reply{Term: term, Success: true}
	m.receiver = peer{term: term, log: []int{0}} // only the conversation may look at the played node
	m.respond()
}

// noteTerm notes that the node has reached a term.
func (p *peerPorts) noteTerm(term int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if term > p.term {
		p.term, p.preVotes = term, 0
	}
}

// misfits returns why one of the node's messages was not understood, and names a request of the node that is not on
// the pages. Either may be nil.
func (p *peerPorts) misfits() (unreadable, unknown error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.whyUnreadable, p.unknownRequestErr
}

// describeMisfit returns a sentence about a message that the node has sent but no played node could take, or "". It may
// be the very message that a conversation is waiting for. The text follows a sentence, and lacks its full stop.
func (p *peerPorts) describeMisfit() string {
	if p == nil {
		return ""
	}
	switch unreadable, unknown := p.misfits(); {
	case unreadable != nil:
		return fmt.Sprintf(". It did send a message that the judge cannot read. %v", unreadable)
	case unknown != nil && strings.Contains(unknown.Error(), raftwatch.Path):
		return fmt.Sprintf(". But %v, and the standard format has no such message", unknown)
	}
	return ""
}

// recordMessage records that a message has left. Call arrived unless it is lost.
func (c *conversation) recordMessage(from, to int, text string) (arrived func()) {
	return c.rec.Lasting(history.Event{Kind: history.Message, Node: raftwatch.NodeName(from), To: raftwatch.NodeName(to), Text: text})
}

// recordNote adds a line about a node to the transcript.
func (c *conversation) recordNote(node int, format string, args ...any) {
	c.rec.Event(history.Event{Kind: history.Note, Node: raftwatch.NodeName(node), Text: fmt.Sprintf(format, args...)})
}

// isKind reports whether there is a message, and it is of that kind.
func (m *call) isKind(kind raftwatch.Kind) bool { return m != nil && m.Kind == kind }

func (m *call) isPreVote() bool {
	return m.Kind == raftwatch.PreVote || strings.Contains(raftwatch.FoldName(string(m.Kind)), "prevote")
}

// hold keeps the node waiting for the reply to m.
func (m *call) hold() *call {
	m.handled = true
	return m
}

// isAwaited reports whether the node still waits for the reply.
func (m *call) isAwaited() bool { return m.senderWaiting.Err() == nil }

// entryBodies returns the entries of m as the node has written them.
func (m *call) entryBodies() (bodies []json.RawMessage) {
	_ = json.Unmarshal(parseObject(m.body).get("entries"), &bodies) // it has been read before, and may be missing
	return bodies[:min(len(bodies), len(m.Entries))]
}

// answer lets m reach its played node, unless it has, and the reply reach the node. It reports whether m was accepted.
func (m *call) answer() bool {
	c := m.ports.c
	if !c.deliverToPeer(m) {
		return false
	}
	if m.isAwaited() {
		m.watched.RecordReplyArrived()
	}
	filled := m.respond()
	delete(c.unanswered, m.to)
	if m.reply.Term <= m.Term { // a later term deposes a node, whatever else it is told
		c.guessed.note(filled, m.FromLeader() && m.reply.Success)
	}
	return m.reply.Success
}

// respond sends m.reply, and returns its further fields.
func (m *call) respond() []filledField {
	at := situation{Message: m.Message, from: m.ports.node, to: m.to, receiver: m.receiver}
	if form := m.ports.c.replyForm(replyKindOf(at, m.reply)); len(form.fields) > 0 { // a request may have megabytes
		at.request = parseObject(m.body)
	}
	body, filled := m.ports.c.encodeReply(at, m.reply)

	m.handled = true
	m.arrived()
	heard := m.ports.c.recordMessage(m.to, m.ports.node, m.reply.Describe(m.Message)+describeFields(filled))
	if m.isAwaited() {
		heard()
	}
	m.response <- body
	return filled
}

// drop hangs up on m. It does so after a while, or a node that tries again at once would keep a
// processor busy.
func (m *call) drop() { m.dropAfter(2 * pollInterval) }

func (m *call) dropAfter(delay time.Duration) {
	m.handled = true
	time.AfterFunc(delay, func() { m.response <- nil })
}
