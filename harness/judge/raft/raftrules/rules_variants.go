package raftrules

import (
	"cmp"
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
)

// Some mistakes show only with certain numbers. Half of the nodes is a quorum to a formula that is right for
// three and five, and text sorts as numbers do until 9 becomes 10. Others show only while a node is behind with
// its work, or if a second message arrives between its check and its write. So some rules are asked again in those circumstances.

// variant is a further conversation about a rule. It has no line of its own.
type variant struct {
	suffix      string // follows the rule's name
	advice      string // takes the place of its sentence
	clusterSize int    // 0 means the rule's
	script      func(*conversation)
}

func inEvenClusters(script func(*conversation)) []variant {
	const advice = "Your node follows this rule in a cluster of three. A quorum is more than half of all nodes, your own included: two of two, and three of four."
	return []variant{{" (in a cluster of two)", advice, 2, script}, {" (in a cluster of four)", advice, 4, script}}
}

func fromNineToTen(script func(*conversation)) []variant {
	const advice = `Your node follows this rule with other numbers. Check whether it sorts or compares them as text, where "10" comes before "9".`
	return []variant{{" (where 9 becomes 10)", advice, 0, script}}
}

func whileEntriesWait(script func(*conversation)) []variant {
	const advice = "Your node follows this rule when it is idle. If it applies entries in the background, some may be waiting when a snapshot arrives. The snapshot includes them, so drop them."
	return []variant{{" (while entries wait to be applied)", advice, 0, script}}
}

func atTheSameMoment(scripts ...func(*conversation)) (variants []variant) {
	const advice = "Your node follows this rule if messages come one at a time. Nothing may come between a handler's check and its write: hold the lock throughout, and put no await between them."
	for _, script := range scripts {
		variants = append(variants, variant{" (with two messages at once)", advice, 0, script})
	}
	return variants
}

// as returns the rule that v asks.
func (r rule) as(v variant) rule {
	return rule{
		stage: r.stage, task: r.task, name: r.name + v.suffix, sentence: v.advice,
		script: v.script, clusterSize: cmp.Or(v.clusterSize, r.clusterSize), hasNoEnding: true,
	}
}

// mergeVariants puts a variant that has failed in the place of its rule's line. It does nothing while a written
// rule is broken, since that mistake may be the cause, rather than the circumstances.
func (s *suite) mergeVariants(asked []rule, all round) {
	for i, r := range asked {
		for j, v := range r.variants {
			if slices.ContainsFunc(all.written, isBroken) || all.written[i].Verdict == Skipped {
				break
			}
			result := &all.variants[i][j]
			if result.Verdict == Unknown { // see askRules
				*result = s.askRule(s.ctx, r.as(v))
			}
			if all.written[i].Verdict != Kept && result.Rule == v.advice { // that advice says that the plain rule is kept
				result.Rule = r.sentence
			}
			if result.Verdict == Broken || result.Verdict == Unknown {
				all.written[i] = *result
			}
		}
	}
}

// isForMinority reports whether m goes to one of the played nodes that, with the node, are one short of a quorum.
func (c *conversation) isForMinority(m *call) bool {
	return slices.Contains(c.peers[:c.firstPeer().quorum()-2], c.peer(m.to))
}

func askHalfTheDisksAreNotEnough(c *conversation) {
	c.loses = func(m *call) bool { return hasEntries(m) && !c.isForMinority(m) }
	c.makeLeader()
	write := c.awaitWhileWriting(sendsNothingComplaint, c.extendsFirstPeer)
	c.requireNoCommitAfter(c.base.Index, write, "only half of the nodes have it")
}

func askHalfTheVotesAreNotEnough(c *conversation) {
	c.startForElection()
	var term int
	c.awaitOrFail(noElectionComplaint, func(m *call) bool {
		c.requireNotLeading(m)
		if !m.isKind(raftwatch.RequestVote) || m.to != c.firstPeer().id || !m.isAwaited() {
			return false
		}
		term = m.Term
		return !c.isForMinority(m) || m.answer()
	})
	c.requireNoLeadership(term, "leads term %d with the votes of only half of the nodes", term)
}

func askKeepsTenthEntry(c *conversation) {
	last := c.beginTermWithEntries(8)
	for n := 9; n <= 11; n++ { // a log in segments may begin a new one only between appends
		last = c.sendEntries(last, c.entry(n))
	}
	c.restartNode(c.nodeID)
	c.require(c.hasEntry(last), "acknowledged entry %v, but does not have it after a restart", last)
	c.sendEntries(last, c.newEntry())
}

// askCountsNinthEntry has the leader's log end at 10, one follower's at 9, and the other's at 0.
func askCountsNinthEntry(c *conversation) {
	for last := c.leadWithOneWrite(); last.Index < 8; {
		last = c.commitWrite()
	}
	acknowledged, second := c.acknowledgeEarlierWrite()
	c.requireNoCommitAfter(acknowledged, second, "no follower has that entry")
}

func askTenthTermSurvivesRestart(c *conversation) {
	c.startAsFollower()
	c.electPeerIn(c.firstPeer(), 9)
	late := c.dispatch(c.leader, inTerm(c.term, heartbeat(c.base, 0)))
	c.deliverToNode(late)
	c.showLaterTerm()
	c.requireRefusal(late.Duplicate(), "")
	c.restartNode(c.nodeID)
	c.requireRefusal(late.Duplicate(), ", after a restart")
}

// askVoterComparesNineAndTen has the node's log end at 10@10, and its rivals' at 10@9 and 9@10.
func askVoterComparesNineAndTen(c *conversation) {
	c.startAsFollower()
	earlier, leader, shorter := c.peers[0], c.peers[1], c.peers[2]
	c.electPeerIn(earlier, 9)
	c.entry(10)
	c.electPeerIn(leader, 10)
	c.replicateTo(shorter, c.entry(9))
	own := c.sendEntries(c.base, c.entry(10))
	for _, rival := range []*peer{earlier, shorter} {
		c.beginElection()
		c.require(!c.grantsVote(rival), "has a log that ends at %v, and voted for one that ends at %v", own, rival.lastEntry())
	}
}

// askSnapshotOvertakesEntries sends a snapshot as soon as the node has heard that its whole log is committed. The judge
// cannot look into a snapshot, but a restart shows what it holds.
func askSnapshotOvertakesEntries(c *conversation) {
	c.skipUnlessPrerequisite(c.holdsElections, "elections") // otherwise it takes a restart to read the node's store
	snapshot := c.startBehindSnapshot()
	last := c.sendEntries(logStart, c.entry(-1))
	c.sendAsLeader(heartbeat(last, last.Index))
	c.installSnapshot(snapshot)

	before := c.readAsLeader(sampleKey).version
	c.restartNode(c.nodeID)
	after := c.readAsLeader(sampleKey).version
	c.require(before == after, "heard that entry %d is committed, and at once got a snapshot up to entry %d. Then it had %q at version %d, but at version %d after a restart",
		last.Index, snapshot.Last.Index, sampleKey, before, after)
}

// overlapRounds is how often two messages are sent at once. Only chance decides whether they meet inside the node.
const overlapRounds = 10

// beginAsLeader has the played leader send m, and does not wait for the reply.
func (c *conversation) beginAsLeader(m raftwatch.Message) (awaitReply func() raftwatch.Reply) {
	return c.beginDelivery(c.dispatch(c.leader, inTerm(c.term, m)))
}

// askOverlappingCopiesCountOnce sends an entry, and at the same moment that entry and the next. A node that finds it
// missing both times appends it twice, or truncates its log after it has acknowledged the next.
func askOverlappingCopiesCountOnce(c *conversation) {
	const sent = "was sent the same entry in two messages at once"
	c.beginNewTerm()
	last := c.base
	for round := range overlapRounds {
		prev, first := last, c.entry(2*round+1)
		last = c.entry(2*round + 2)
		short, long := c.beginAsLeader(c.appendRequest(prev, first)), c.beginAsLeader(c.appendRequest(prev, last))
		short()
		if !long().Success { // its timer may have run out
			c.sendEntries(prev, last)
		}
		c.require(c.hasEntry(last), "%s, and no longer has entry %d, which it acknowledged", sent, last.Index)
		c.require(!c.hasEntry(c.entry(2*round+3)), "%s, and claims to have an entry %d", sent, last.Index+1)
	}
	if c.replicates {
		c.requireEachEntryOnce(sent, last)
	}
}

// askAppendDuringSnapshot returns a script that sends a snapshot which the node needs, and meanwhile the entries that make
// it needless. They must arrive just after the node has checked its log, so the snapshot gets a head start, in round trips.
func askAppendDuringSnapshot(headStart int) func(*conversation) {
	return func(c *conversation) {
		snapshot := c.startBehindSnapshot()
		prev := c.sendEntries(logStart, c.entry(-1))
		beyond := c.entry(2) // in a reply, the index of entry 1 could also mean that the node has taken nothing
		m := c.appendRequest(prev, beyond)
		installed := c.beginAsLeader(snapshot)
		for range headStart {
			c.hasEntry(prev)
		}
		r := c.replyToLeader(m)
		installed()
		acknowledged := r.Success && !r.MayStopShort(m, snapshot.Last.Index)
		c.require(!acknowledged || c.hasEntry(beyond), "acknowledged entry %d while a snapshot up to entry %d was arriving, and no longer has it", beyond.Index, snapshot.Last.Index)
	}
}

func askOneVoteForTwoAtOnce(c *conversation) {
	ask := func(p *peer) func() raftwatch.Reply { return c.beginDelivery(c.dispatch(p, c.campaign(p, c.term))) }
	for range overlapRounds {
		c.beginElection()
		c.askUntilHeard(func() raftwatch.Reply {
			awaitFirst, awaitSecond := ask(c.firstPeer()), ask(c.secondPeer())
			first, second := awaitFirst(), awaitSecond()
			c.require(!first.Success || !second.Success, "was asked by two candidates at once, and voted for both in term %d", c.term)
			return first
		})
	}
}
