package raftrules

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/internal/yours/raftwatch"
)

// The moves in this file belong to a played leader or candidate: they send the node a message.

// postRaw sends m as node from and returns the answer as it comes.
func (c *conversation) postRaw(from int, m raftwatch.Message) (status int, body []byte, err error) {
	ctx, cancel := context.WithTimeout(c.ctx, maxWait)
	defer cancel()
	return c.exchange(ctx, http.MethodPost, "http://"+c.nodes+raftwatch.Path+string(m.Kind), string(c.encodeRequest(from, m)))
}

// send sends m as node from and returns the reply.
func (c *conversation) send(from int, m raftwatch.Message) raftwatch.Reply {
	arrived := c.recordMessage(from, c.nodeID, m.String())
	status, body, err := c.postRaw(from, m)
	arrived()
	if errors.Is(err, context.DeadlineExceeded) {
		c.failureUnrelated = true
		c.endOnTimeout("does not reply to this " + string(m.Kind))
	}
	if err != nil {
		c.watchMessages(func(*call) {}) // it may be about to exit, which says more
		c.failUnrelated("hung up on this %s instead of replying", m.Kind)
	}
	if status != http.StatusOK {
		c.failUnrelated("answered POST %s%s with status %d", raftwatch.Path, m.Kind, status)
	}
	r, err := m.ReadReply(body)
	if err != nil {
		c.replyUnreadable = true
		c.failUnrelated("answered this %s with %.60q, which the judge cannot read as %v", m.Kind, body, err)
	}
	c.recordMessage(c.nodeID, from, r.Describe(m))()
	c.playedPeers.noteTerm(r.Term)
	return r
}

// beginNewTerm moves the played nodes to a term that the node has not seen and returns it. It is 0 at
// the stages without terms.
func (c *conversation) beginNewTerm() int {
	c.startAsFollower()
	c.nodeLeads = false
	if c.hasTerms() {
		c.term = (c.term/termJump + 1) * termJump
	}
	return c.term
}

// sendAsLeader sends m as the leader of the played nodes' term, and reports whether the node accepts it. If
// the node's timer has taken it past that term, the played leader is elected again.
func (c *conversation) sendAsLeader(m raftwatch.Message) bool {
	for range maxAttempts {
		m.Term = c.term
		r := c.send(c.firstPeer(), m)
		if r.Term <= m.Term || !c.hasTerms() {
			return r.Success
		}
		c.term = r.Term
		c.beginNewTerm()
	}
	c.abandonForTimer()
	return false
}

// entryAt returns the position of an entry.
func entryAt(index, term int) raftwatch.Position { return raftwatch.Position{Index: index, Term: term} }

// logStart is the position before the first entry.
var logStart raftwatch.Position

// appendRequest returns an AppendEntries with count entries of a term, which follow prev.
func (c *conversation) appendRequest(prev raftwatch.Position, count, term int) raftwatch.Message {
	c.skipUnlessPrerequisite(c.hasSample(entrySample), "a leader that sends entries, to see how your store writes them")
	m := raftwatch.Message{Kind: raftwatch.AppendEntries, Prev: prev}
	for i := range count {
		m.Entries = append(m.Entries, entryAt(prev.Index+1+i, term))
	}
	return m
}

// maxBatch is the most entries that the judge puts into one message.
const maxBatch = 64

// sendEntries has the node append count entries of a term after prev. It returns the last of them.
func (c *conversation) sendEntries(prev raftwatch.Position, count, term int) raftwatch.Position {
	for entries := range slices.Chunk(c.appendRequest(prev, count, term).Entries, maxBatch) {
		m := raftwatch.Message{Kind: raftwatch.AppendEntries, Prev: prev, Entries: entries}
		c.require(c.sendAsLeader(m), "refused entries after %v, although its log reaches that far", prev)
		prev = m.End()
	}
	return prev
}

// heartbeat returns an AppendEntries without entries.
func heartbeat(prev raftwatch.Position, commit int) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.AppendEntries, Prev: prev, Commit: commit}
}

// hasEntry reports whether the node says that its log holds an entry.
func (c *conversation) hasEntry(entry raftwatch.Position) bool {
	return c.sendAsLeader(heartbeat(entry, 0))
}

// inTerm returns m with its term set.
func inTerm(term int, m raftwatch.Message) raftwatch.Message {
	m.Term = term
	return m
}

// voteRequest returns a RequestVote from a candidate whose log ends at last.
func voteRequest(term int, last raftwatch.Position) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.RequestVote, Term: term, Last: last}
}

// grantsVote reports whether the node votes for a candidate in the played nodes' term. A node may ignore
// candidates while it believes in a leader (section 6 of the paper), so they ask until it listens.
func (c *conversation) grantsVote(candidate int, last raftwatch.Position) bool {
	for began := time.Now(); time.Since(began) < maxWait; {
		r := c.send(candidate, voteRequest(c.term, last))
		if r.Term > c.term {
			c.abandonForTimer()
		}
		if r.Success || r.Term == c.term {
			return r.Success
		}
		c.watchMessages(func(*call) {})
	}
	c.endOnTimeout("does not adopt the later term of a RequestVote")
	return false
}

// awaitSampleSnapshot waits for the store's own InstallSnapshot and returns it.
func (c *conversation) awaitSampleSnapshot() raftwatch.Message {
	<-c.snapshotTaken
	c.skipUnlessApplicable(c.snapshot != nil, "needs a leader that sends its snapshot")
	c.skipUnlessApplicable(!c.snapshot.Partial, "needs a snapshot that fits into one message")
	return c.snapshot.Message
}
