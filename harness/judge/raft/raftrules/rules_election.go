package raftrules

import (
	"cmp"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// showLaterTerm lets the second played node win the very next term, and the node hear of it.
func (c *conversation) showLaterTerm() {
	c.electPeerIn(c.secondPeer(), c.term+1)
	c.hasEntry(c.base)
}

// requireRefusal lets a message of an earlier term arrive, and requires that the node refuses it.
func (c *conversation) requireRefusal(late *raftwatch.Call, when string) {
	r := c.deliverToNode(late)
	c.require(!r.Success, "had seen term %d, and accepted this %s of term %d%s", c.term, late.Kind, late.Term, when)
	c.require(r.Term >= c.term, "had seen term %d, and its reply says term %d%s", c.term, r.Term, when)
}

// dispatchHeartbeat begins a term, whose leader sends a heartbeat that does not arrive yet.
func (c *conversation) dispatchHeartbeat() *raftwatch.Call {
	term := c.beginNewTerm()
	return c.dispatch(c.leader, inTerm(term, heartbeat(c.base, 0)))
}

func askRefusesEarlierTerms(c *conversation) {
	withSnapshot := c.hasWholeSnapshot()
	c.startAsFollower()
	if withSnapshot && c.base == logStart {
		c.commitSnapshot(c.firstPeer())
	}
	late := []*raftwatch.Call{c.dispatchHeartbeat()}
	if withSnapshot {
		late = append(late, c.dispatch(c.leader, inTerm(c.term, c.snapshot.Message)))
	}
	c.showLaterTerm()
	for _, m := range late {
		c.requireRefusal(m, "")
	}
}

func askTermSurvivesRestart(c *conversation) {
	late := c.dispatchHeartbeat()
	c.showLaterTerm()
	c.restartNode(c.nodeID)
	c.requireRefusal(late, ", after a restart")
}

// voteOnce has the node vote for the first played node in a new term.
func (c *conversation) voteOnce() {
	c.beginElection()
	c.require(c.grantsVote(c.firstPeer()), "refused the first candidate of term %d, whose log is as up to date as its own", c.term)
}

func askOneVotePerTerm(c *conversation) {
	c.voteOnce()
	c.require(!c.grantsVote(c.secondPeer()), "voted for two candidates in term %d", c.term)
	c.send(c.firstPeer(), inTerm(c.term, heartbeat(c.base, 0)))
	c.require(!c.grantsVote(c.secondPeer()), "voted again in term %d, after a heartbeat from the winner", c.term)

	c.beginElection()
	late := c.dispatch(c.firstPeer(), c.campaign(c.firstPeer(), c.term))
	c.showLaterTerm()
	c.requireRefusal(late, "")
}

func askLaterTermFreesVote(c *conversation) {
	c.voteOnce()
	before := c.term
	c.beginElection()
	c.require(c.grantsVote(c.secondPeer()), "voted in term %d, and refused the first candidate of term %d", before, c.term)
}

func askVoteSurvivesRestart(c *conversation) {
	c.voteOnce()
	c.require(!c.grantsVoteAfterRestart(c.secondPeer()), "voted for two candidates in term %d, with a restart in between", c.term)
}

func askWinsElection(c *conversation) {
	if !c.holdsElections {
		c.startNode(1)
		c.awaitElection(0, noElectionComplaint)
		c.end(Unknown, "this machine was too slow: at first your node seemed to hold no elections")
	}
	c.electNode()
	heard := map[int]int{}
	c.awaitOrFail("has won, but does not keep sending heartbeats to both followers", func(m *call) bool {
		if c.isFromCurrentLeader(m) {
			heard[m.to]++
		}
		return heard[c.firstPeer().id] > 2 && heard[c.secondPeer().id] > 2
	})
}

func askLoneNodeElectsItself(c *conversation) {
	c.skipUnlessPrerequisite(c.holdsElections, "elections")
	c.openPeerPorts(1) // nobody is told where they are
	c.startInClusterOf(1, nil)
	c.awaitAcknowledgedWrite("has no peers, yet does not accept a write", func(*call) {})
}

// shortestTimeout is less than any sensible election timeout. The paper's begin at 150 ms.
const shortestTimeout = 120 * time.Millisecond

// askHeartbeatResetsTimer blames the node for an election only if it certainly began soon after a
// heartbeat that the node had accepted, and only the second time.
func askHeartbeatResetsTimer(c *conversation) {
	c.startForElection()
	enough := min(max(time.Second, 2*c.electionTimeout), maxWait)
	early := 0
	for range 2 * maxAttempts {
		quiet, leftTerm := c.sendHeartbeats(enough)
		if !leftTerm {
			return
		}
		if quiet < shortestTimeout {
			early++
		}
		c.require(early < 2, "began an election within %d ms of a heartbeat that it had accepted", quiet.Milliseconds()+1)
	}
	c.end(Unknown, "this machine was too busy to send heartbeats in time")
}

// sendHeartbeats sends heartbeats in a new term, for that long or until the node has left the term. Then
// quiet is the longest that the node can have gone without one.
func (c *conversation) sendHeartbeats(long time.Duration) (quiet time.Duration, leftTerm bool) {
	term := c.beginNewTerm()
	var accepted time.Time // when the last heartbeat left that the node accepted
	leftTerm = c.happensWithin(long, func(m *call) bool {
		if m != nil {
			return m.Term > term
		}
		sent := time.Now()
		if c.send(c.leader, inTerm(term, heartbeat(c.base, 0))).Term > term {
			return true
		}
		accepted = sent
		return false
	})
	return time.Since(accepted), leftTerm
}

// askRefusedVoteLeavesTimer stays in one term, because some right Rafts reset the timer in each new one.
func askRefusedVoteLeavesTimer(c *conversation) {
	c.startForElection()
	c.voteOnce()
	c.awaitOrFail("never starts an election while a candidate keeps asking, although it refuses that candidate", func(m *call) bool {
		if m != nil {
			return m.Term > c.term
		}
		r := c.send(c.secondPeer(), c.campaign(c.secondPeer(), c.term))
		c.skipUnlessPrerequisite(!r.Success, "one vote per term")
		return r.Term > c.term
	})
}

func askRequestsVotesAtOnce(c *conversation) {
	c.startForElection()
	asked := map[int]*call{} // the latest RequestVote to each played node
	both := 0                // how many polls the node has spent waiting for both
	c.awaitOrFail("waits for a silent node's reply before it asks the other node", func(m *call) bool {
		if m.isKind(raftwatch.RequestVote) {
			asked[m.to] = m.hold()
		}
		a, b := asked[c.firstPeer().id], asked[c.secondPeer().id]
		if m == nil && a != nil && b != nil && a.Term == b.Term && a.isAwaited() && b.isAwaited() {
			both++
		}
		return both > 1
	})
}

// noSecondElectionComplaint is what a node does wrong if it stays a candidate in one term for ever.
const noSecondElectionComplaint = "got no votes, but never starts another election"

func askRetriesLostElection(c *conversation) {
	c.startForElection()
	var first int
	c.awaitOrFail(noSecondElectionComplaint, func(m *call) bool {
		if !m.isKind(raftwatch.RequestVote) {
			c.skipUnlessPrerequisite(m == nil, "a candidate that waits for a quorum")
			return false
		}
		first = cmp.Or(first, max(m.Term, c.term+1))
		return m.Term > first
	})
}

// skipIfLeadsUnelected leaves a node that leads without a vote to the rule about quorums, whose advice fits. m may be nil.
func (c *conversation) skipIfLeadsUnelected(m *call) {
	c.skipUnlessPrerequisite(m == nil || !m.FromLeader(), "a candidate that waits for a quorum")
}

// askWaitsForVotes counts elections since before the start, so no delay of the judge can make them seem close.
func askWaitsForVotes(c *conversation) {
	c.startForElection()
	first := c.awaitRequestVote(c.term, noElectionComplaint, c.skipIfLeadsUnelected)
	terms := map[int]bool{}
	count := func(m *call) {
		c.skipIfLeadsUnelected(m)
		if m.isKind(raftwatch.RequestVote) {
			terms[m.Term] = true
		}
		took := time.Since(c.started)
		c.require(len(terms) <= 1+int(took/shortestTimeout), "began %d elections within %d ms of its start", len(terms), took.Milliseconds())
	}
	c.awaitOrFail(noSecondElectionComplaint, func(m *call) bool {
		count(m)
		return m.isKind(raftwatch.RequestVote) && m.Term > first.Term
	})
	c.watchMessages(count)
}

// askFollowedLeaderStays takes a leader's election for a mistake only if the machine was not held up, since
// a leader may give up if its followers seem to be silent.
func askFollowedLeaderStays(c *conversation) {
	c.startForElection()
	c.electNode()
	long, led := min(max(time.Second, 2*c.electionTimeout), maxWait-time.Second), time.Now()
	c.nodeLeads = false // its election is the point here, and no disturbance
	c.awaitOrFail("has won, but does not keep sending heartbeats", func(m *call) bool {
		if m.isKind(raftwatch.RequestVote) && m.Term > c.term {
			c.endIfHeldUp(time.Now(), time.Now(), "stopped leading") // a short hold-up just before is enough for that
			c.end(Broken, "began an election while it led, although both followers had acknowledged every message")
		}
		return c.isFromCurrentLeader(m) && time.Since(led) > long
	})
}

func askCandidateNeedsQuorum(c *conversation) {
	c.startForElection()
	first := c.awaitElection(c.term, noElectionComplaint)
	first.drop()
	second := c.awaitElection(first.Term, noSecondElectionComplaint)
	second.drop()
	c.requireNoLeadership(second.Term, leadsWithoutVotesComplaint, second.Term)
}

// loseElection waits for the node's next election, and lets the first played node win that term. It returns a request of the node.
func (c *conversation) loseElection() *call {
	c.startForElection()
	asked := c.awaitElection(c.term, noElectionComplaint)
	c.electPeerIn(c.firstPeer(), asked.Term)
	return asked
}

func askRefusalIsNoVote(c *conversation) {
	c.loseElection().answer()
	c.requireNoLeadership(c.term, leadsWithoutVotesComplaint, c.term)
}

func askIgnoresOldVote(c *conversation) {
	c.startForElection()
	old := c.awaitElection(c.term, noElectionComplaint)
	next := c.awaitElection(old.Term, noSecondElectionComplaint)
	for i := 1; i < maxAttempts && !old.isAwaited(); i++ { // the node gave up on that reply first, but its next timeout may be shorter
		old, next = next, c.awaitElection(next.Term, noSecondElectionComplaint)
	}
	c.skipUnlessApplicable(old.isAwaited(), "your node stops waiting for a vote before it begins the next election")
	next.drop()
	c.skipUnlessPrerequisite(old.answer(), "a candidate that says where its log ends")
	c.requireNoLeadership(next.Term, leadsWithoutVotesComplaint, next.Term)
}

func askCandidateUsedOwnVote(c *conversation) {
	c.startForElection()
	c.term = c.awaitElection(c.term, noElectionComplaint).Term
	c.require(!c.grantsVote(c.secondPeer()), "is a candidate in term %d, and voted for another", c.term)
	c.require(!c.grantsVoteAfterRestart(c.secondPeer()), "was a candidate in term %d, and voted for another after a restart", c.term)
}

// askFollowsWinner cannot see the node's role: no quorum is left for it in that term.
func askFollowsWinner(c *conversation) {
	c.loseElection().drop()
	r := c.send(c.leader, inTerm(c.term, heartbeat(c.base, 0)))
	if r.Term > c.term {
		c.abandonForTimer()
	}
	c.require(r.Success, "is a candidate in term %d, and refused the leader of that term", c.term)
}

// askDeposedByRequest allows a leader to ignore the candidate altogether, and stay in its term.
func askDeposedByRequest(c *conversation) {
	c.startForElection()
	c.loses = everything
	for _, request := range []raftwatch.Message{voteRequest(0, c.base), heartbeat(c.base, 0)} {
		c.electNode()
		term := c.beginNewTerm()
		if c.send(c.leader, inTerm(term, request)).Term < term {
			c.hasEntry(c.base)
		}
		c.requireNoLeadership(term, "saw term %d in this %s, and acts as the leader of that term, which it never won", term, request.Kind)
	}
}

func askDeposedByReply(c *conversation) {
	c.startForElection()
	c.loses = everything
	late := c.dispatchHeartbeat()
	c.deliverToNode(late)
	c.electNode()
	for _, kind := range []raftwatch.Kind{raftwatch.AppendEntries, raftwatch.RequestVote} {
		term := c.beginNewTerm()
		c.awaitOrFail("stays in its term, although the replies to its "+string(kind)+" have a later one", func(m *call) bool {
			if m == nil { // a message of a term that is over changes nothing, and its reply shows the node's term
				return c.deliverToNode(late.Duplicate()).Term >= term
			}
			if m.isKind(kind) && m.Term < term {
				m.answer()
			}
			return false
		})
		if kind == raftwatch.AppendEntries {
			c.requireNoLeadership(term, "saw term %d in a reply, and acts as the leader of that term, which it never won", term)
		}
	}
}

// askSlowReplyStopsNoHeartbeat is advice: a store that breaks it is safe, and only has needless elections.
func askSlowReplyStopsNoHeartbeat(c *conversation) {
	c.startForElection()
	c.electNode()
	var slow *call
	var held time.Time
	c.awaitOrFail("has won, but does not keep sending heartbeats", func(m *call) bool {
		switch {
		case !c.isFor(c.firstPeer(), m):
		case slow != nil:
			return true
		default:
			slow, held = m.hold(), time.Now()
		}
		return false
	})
	if time.Since(held) > 3*initialWatchTime && !slow.isAwaited() {
		c.end(Skipped, "advice: a follower that hears nothing while its reply is late deposes a healthy leader. Send heartbeats from a loop of their own (task 05.4)")
	}
}

// requireLastEntry requires that the node's next election says that its log ends at last.
func (c *conversation) requireLastEntry(last raftwatch.Position) {
	says := c.awaitElection(c.term, noElectionComplaint).Last
	c.require(says == last, "says that its log ends with entry %d of term %d, but it ends with entry %d of term %d", says.Index, says.Term, last.Index, last.Term)
}

func askCandidateDescribesLog(c *conversation) {
	c.startForElection()
	last := c.base
	if last == logStart {
		c.beginNewTerm()
		last = c.entry(2)
		c.beginNewTerm()
		c.sendEntries(logStart, last)
	}
	c.requireLastEntry(last)
}

func askVoterComparesLogs(c *conversation) {
	c.startAsFollower()
	own := c.base
	ask := func(candidate *peer, what string) {
		c.beginElection()
		if candidate.lastEntry().Before(own) {
			c.require(!c.grantsVote(candidate), "has a log that ends at %v, and voted for %s", own, what)
		} else {
			c.require(c.grantsVote(candidate), "has a log that ends at %v, and refused %s", own, what)
		}
	}
	if own != logStart {
		ask(c.lastPeer(), "a shorter log that ends in the same term")
	}

	longer, equal, shorter := c.peers[0], c.peers[1], c.peers[2]
	c.electPeer(longer)
	c.replicateTo(equal, c.entry(1))
	c.entry(9)
	c.electPeer(equal)
	c.replicateTo(shorter, c.entry(2))
	own = c.sendEntries(c.base, c.entry(4))
	ask(longer, "a longer log that ends in an earlier term")
	ask(shorter, "a shorter log that ends in the same term")
	ask(equal, "a log like its own")
	c.electPeer(shorter)
	c.newEntry()
	ask(shorter, "a shorter log that ends in a later term")
}
