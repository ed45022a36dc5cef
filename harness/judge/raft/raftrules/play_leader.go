package raftrules

import (
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// The moves in this file belong to a played leader or candidate: they send the node a message.

// entryAt returns the position of an entry.
func entryAt(index, term int) raftwatch.Position { return raftwatch.Position{Index: index, Term: term} }

// logStart is the position before the first entry.
var logStart raftwatch.Position

// inTerm returns m with its term set.
func inTerm(term int, m raftwatch.Message) raftwatch.Message {
	m.Term = term
	return m
}

// heartbeat returns an AppendEntries without entries.
func heartbeat(prev raftwatch.Position, commit int) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.AppendEntries, Prev: prev, Commit: commit}
}

// voteRequest returns a RequestVote from a candidate whose log ends at last.
func voteRequest(term int, last raftwatch.Position) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.RequestVote, Term: term, Last: last}
}

// nextTerm returns a term that the node has not seen. It is 0 at the stages without terms.
func (c *conversation) nextTerm() int {
	if !c.hasTerms() {
		return 0
	}
	return (max(c.term, c.latestPeerTerm())/termJump + 1) * termJump
}

func (c *conversation) latestPeerTerm() (latest int) {
	for _, p := range c.peers {
		latest = max(latest, p.term)
	}
	return latest
}

// latestTerm returns the latest term that any node has shown.
func (c *conversation) latestTerm() int { return max(c.watch.Term(c.nodeID), c.latestPeerTerm()) }

// canWinAlone reports whether the played nodes would elect p without the node's vote.
func (c *conversation) canWinAlone(p *peer) bool {
	return c.countPeers(func(voter *peer) bool { return !p.lastEntry().Before(voter.lastEntry()) }) >= p.quorum()
}

// electAmongPeers lets p, which can win alone, win a term that no played node has reached. The node does not hear of it.
func (c *conversation) electAmongPeers(p *peer, term int) {
	c.campaignAmong(c.peersAfter(p), p, term)
	c.noteVictory(p)
}

func (c *conversation) noteVictory(p *peer) {
	c.recordNote(p.id, "wins the election of term %d", p.term)
}

// replicateAmongPeers has leader copy its whole log to the other played nodes.
func (c *conversation) replicateAmongPeers(leader *peer) {
	for _, follower := range c.peersAfter(leader) {
		c.exchangeBetween(leader, follower, leader.appendRequest(0, leader.lastEntry().Index))
	}
}

// beginElection moves on to a term that the node has not seen, and that nobody has won.
func (c *conversation) beginElection() {
	c.startAsFollower()
	c.term, c.leader, c.nodeLeads = c.nextTerm(), nil, false
}

// campaign lets the timer of p run out until it is a candidate in term, and returns its request for votes.
func (c *conversation) campaign(p *peer, term int) raftwatch.Message {
	if p.term >= term && p.votedFor != p.id { // it has heard of the node's elections
		c.abandonForTimer()
	}
	if p.term < term {
		c.watch.RecordRestart(p.id, false) // to the watch, that explains a timer that runs out at any moment
		p.campaign(term)
	}
	return voteRequest(term, p.lastEntry())
}

// campaignAmong is like campaign, and lets the request reach those played nodes.
func (c *conversation) campaignAmong(voters []*peer, p *peer, term int) raftwatch.Message {
	m := c.campaign(p, term)
	for _, voter := range voters {
		c.exchangeBetween(p, voter, m)
	}
	return m
}

// grantsVote reports whether the node votes for p in the latest term.
func (c *conversation) grantsVote(p *peer) bool {
	return c.askUntilHeard(func() raftwatch.Reply { return c.send(p, c.campaign(p, c.term)) })
}

// grantsVoteAfterRestart is like grantsVote, but restarts the node first.
func (c *conversation) grantsVoteAfterRestart(p *peer) bool {
	c.restartNode(c.nodeID)
	c.obstacle = "your node is in a later term as soon as it has restarted, so nobody can ask for the same vote again"
	granted := c.grantsVote(p)
	c.obstacle = ""
	return granted
}

// askUntilHeard reports whether the node grants the request that ask sends. A node may ignore candidates while it
// believes in a leader (section 6 of the paper), so the request is repeated until it listens.
func (c *conversation) askUntilHeard(ask func() raftwatch.Reply) bool {
	for began := time.Now(); time.Since(began) < maxWait; {
		r := ask()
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

// beginNewTerm lets a played node win a term that the node has not seen, and returns that term.
func (c *conversation) beginNewTerm() int {
	c.startAsFollower()
	c.electPeer(c.mostUpToDate())
	return c.term
}

// electPeer is like beginNewTerm, for a certain played node.
func (c *conversation) electPeer(p *peer) { c.electPeerIn(p, c.nextTerm()) }

// electPeerIn lets p win term, with the votes of the other played nodes. Term 0 needs none.
func (c *conversation) electPeerIn(p *peer, term int) {
	c.term, c.leader, c.nodeLeads = term, p, false
	if term == 0 {
		p.matchIndex = map[int]int{}
		return
	}
	c.campaignAmong(c.peersAfter(p), p, term)
	if !p.leads() || p.term != term { // an election of the node has upset the script's order
		c.abandonForTimer()
	}
}

// peersAfter returns the other played nodes, beginning with the next after p.
func (c *conversation) peersAfter(p *peer) []*peer {
	i := slices.Index(c.peers, p)
	return slices.Concat(c.peers[i+1:], c.peers[:i])
}

// keepLeading has the played leader elected again, if the node's timer has taken it past its term.
func (c *conversation) keepLeading() {
	if !c.leader.leads() {
		c.electPeer(c.leader)
	}
}

// entry returns the played leader's n-th entry after c.base. It appends entries until it has that many.
func (c *conversation) entry(n int) raftwatch.Position {
	c.keepLeading()
	index := c.base.Index + n
	c.leader.propose(max(0, index-c.leader.lastEntry().Index))
	return c.leader.entryAt(index)
}

// newEntry has the played leader append an entry, and returns it.
func (c *conversation) newEntry() raftwatch.Position {
	return c.entry(c.leader.lastEntry().Index + 1 - c.base.Index)
}

// replicateTo has the played leader copy its log up to last to another played node.
func (c *conversation) replicateTo(follower *peer, last raftwatch.Position) {
	c.exchangeBetween(c.leader, follower, c.leader.appendRequest(0, last.Index))
}

// commitUpTo has the played leader commit last, a new entry, without the node. It returns last.
func (c *conversation) commitUpTo(last raftwatch.Position) raftwatch.Position {
	for range 2 { // the second time, they learn that it is committed
		for _, follower := range c.peersAfter(c.leader)[:c.leader.quorum()-1] {
			c.replicateTo(follower, last)
		}
	}
	return last
}

// appendRequest returns the played leader's AppendEntries for its entries after prev, up to last. It calls
// nothing committed: a leader may say less than it knows.
func (c *conversation) appendRequest(prev, last raftwatch.Position) raftwatch.Message {
	c.skipUnlessPrerequisite(c.hasSample(entrySample), "a leader that sends entries, to see how your store writes them")
	m := c.leader.appendRequest(prev.Index, last.Index)
	m.Commit = 0
	return m
}

// sendAsLeader has the played leader send m, and reports whether the node accepts it.
func (c *conversation) sendAsLeader(m raftwatch.Message) bool { return c.replyToLeader(m).Success }

// replyToLeader is like sendAsLeader, but returns the reply.
func (c *conversation) replyToLeader(m raftwatch.Message) raftwatch.Reply {
	if c.drawn.commitsLater && c.holdsElections && m.Commit > c.maxCommit {
		c.electPeer(c.leader)
	}
	for range maxAttempts {
		c.keepLeading()
		if r := c.send(c.leader, inTerm(c.term, m)); r.Term <= c.term {
			return r
		}
	}
	c.abandonForTimer()
	return raftwatch.Reply{}
}

// maxBatch is the most entries that the judge puts into one message.
const maxBatch = 64

// sendEntries has the node append the played leader's entries after prev, up to last. It returns last.
func (c *conversation) sendEntries(prev, last raftwatch.Position) raftwatch.Position {
	for prev.Index < last.Index {
		m := c.appendRequest(prev, c.leader.entryAt(min(last.Index, prev.Index+maxBatch)))
		c.require(c.sendAsLeader(m), "refused entries after %v, although its log reaches that far", prev)
		prev = m.End()
	}
	return last
}

// beginTermWithEntries is like beginNewTerm, and has the node append the leader's first n entries. It returns the last.
func (c *conversation) beginTermWithEntries(n int) raftwatch.Position {
	c.beginNewTerm()
	return c.sendEntries(c.base, c.entry(n))
}

// hasEntry reports whether the node says that its log holds an entry. Only a leader that has the entry can ask.
func (c *conversation) hasEntry(entry raftwatch.Position) bool {
	if !c.leader.hasEntry(entry) {
		c.electPeer(c.peerWith(entry))
	}
	return c.sendAsLeader(heartbeat(entry, 0))
}
