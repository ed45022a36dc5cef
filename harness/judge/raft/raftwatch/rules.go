package raftwatch

import (
	"cmp"
	"errors"
	"time"

	"zeyrho/harness/util/slicesx"
)

// This file and named_entries.go hold the checks. What they remember is in state.go.

// checkRequest checks a request.
func (r *rules) checkRequest(c *Call) *Breach {
	switch {
	case c.FromLeader():
		r.nodes[c.From].term = max(r.nodes[c.From].term, c.Term)
		return cmp.Or(r.checkLeader(c), r.checkEntries(c), r.checkLeadersLog(c), r.checkCommit(c), r.checkNamedEntries(c))
	case c.Kind == RequestVote && c.Term == 0:
		c.watch.stopChecking(errors.New("RequestVote has no field Term"))
	case c.Kind == RequestVote:
		defer func() { r.nodes[c.From].term = max(r.nodes[c.From].term, c.Term) }()
		return cmp.Or(r.checkCandidate(c), r.checkVote(c.From, c.From, c.Term), r.checkNamedEntries(c))
	}
	return nil
}

// countMembers returns how many members are either self or among the others.
func (r *rules) countMembers(self int, among func(member int) bool) int {
	return slicesx.Count(r.group.Members, func(member int) bool { return member == self || among(member) })
}

// votesFor returns how many members' votes a candidate may have in a term, its own included.
func (r *rules) votesFor(candidate, term int) int {
	return r.countMembers(candidate, func(voter int) bool { return r.term(term).votes[vote{voter, candidate}] })
}

// mayHaveWon reports whether a candidate may have a quorum of a term's votes.
func (r *rules) mayHaveWon(candidate, term int) bool {
	return r.membersChange || r.votesFor(candidate, term) >= r.group.Quorum()
}

// checkLeader checks that the sender of c has won its term.
func (r *rules) checkLeader(c *Call) *Breach {
	leader, known := r.leaders[c.Term]
	if !known {
		r.leaders[c.Term] = c.From
	}

	switch {
	case c.Term == 0: // before stage 07 there are no elections
		if known && leader != c.From {
			c.watch.stopChecking(errors.New("AppendEntries has no field Term, yet several nodes send it"))
		}
		return nil
	case known && leader != c.From:
		return ruleLeadsByQuorum.breachBy("%s acts as the leader of term %d, but %s leads that term. A term has at most one leader. A node needs a quorum of that term's votes to lead, and a leader that sees a later term must step down",
			NodeName(c.From), c.Term, NodeName(leader))
	case !known && !r.mayHaveWon(c.From, c.Term):
		return ruleLeadsByQuorum.breachBy("%s acts as the leader of term %d, with %d of %d votes in that term. A node needs a quorum of that term's votes to lead, and a leader that sees a later term must step down",
			NodeName(c.From), c.Term, r.votesFor(c.From, c.Term), len(r.group.Members))
	default:
		return nil
	}
}

// checkEntries checks that c shows a stretch of its sender's log, which only grows while the sender leads.
// Otherwise a follower would be blamed for believing it.
func (r *rules) checkEntries(c *Call) *Breach {
	if c.LeftOut > 0 {
		return ruleSendsInOrder.breachBy("%s sends entries after %v, and leaves out entry %d. A follower puts them into its log one after another. End the message at the first entry that does not fit",
			NodeName(c.From), c.Prev, c.LeftOut)
	}
	for _, e := range c.namedEntries() {
		if earlier := r.term(c.Term).termAt[e.Index]; e.Index > 0 && e.Term != anyTerm && earlier != anyTerm && earlier != e.Term {
			return ruleCarriesTerms.breachBy("%s leads term %d and names its entry %v, but has called it %v before. A leader never changes its log. PrevLogTerm is the term of the entry at PrevLogIndex, and each entry keeps the term in which it was made. If its log has that index twice, it has appended without truncating: a follower must drop the entries that conflict",
				NodeName(c.From), c.Term, e, Position{e.Index, earlier})
		}
	}
	return nil
}

// checkLeadersLog notes the entries that c names, and checks that none replaces a committed entry.
func (r *rules) checkLeadersLog(c *Call) *Breach {
	t := r.term(c.Term)
	t.sentUpTo[c.To] = max(t.sentUpTo[c.To], c.End().Index)

	var breach *Breach
	for _, e := range c.namedEntries() {
		if e.Term == anyTerm {
			continue
		}
		t.termAt[e.Index] = e.Term
		if e.Term < c.Term && e.Index > t.inherited.Index {
			t.inherited = e
		}
		was, is := r.committed[e.Index]
		is = is && e.Index <= r.term(was.leaderTerm).announcedCommit // a leader may send an entry before its own disk has it
		if is && was.entryTerm != e.Term && was.leaderTerm <= c.Term && breach == nil {
			breach = ruleKeepsCommitted.breachBy("%s leads term %d and has entry %v, but entry %v was committed in term %d. A committed entry never changes: a node whose log lacks it must not win an election, and a follower must drop the entries that conflict with its leader's",
				NodeName(c.From), c.Term, e, Position{e.Index, was.entryTerm}, was.leaderTerm)
		}
	}
	return breach
}

// checkCommit checks that c calls nothing committed that no leader was entitled to commit. A snapshot
// holds only committed entries.
func (r *rules) checkCommit(c *Call) *Breach {
	commit := max(c.Commit, c.Last.Index)
	t := r.term(c.Term)
	t.announcedCommit = max(t.announcedCommit, commit)
	if r.membersChange || r.group.Quorum() == 1 { // no reply shows a quorum: the leader's word counts, and binds later leaders
		r.commitUpTo(commit, c.Term, true)
		return nil
	}
	if c.Term == 0 && r.leaderRestarted { // a leader that nobody can replace may trust its own log
		r.maxCommit = max(r.maxCommit, commit)
		r.leaderRestarted = commit == 0
	}
	if commit <= r.maxCommit {
		r.noteOwnCopy(c, commit)
		return nil
	}

	if copies := r.countCopies(c, commit); copies < r.group.Quorum() {
		return ruleCommitsOnQuorum.breachBy("%s says that entry %d is committed, but only %d of %d nodes are known to have it, and a quorum is %d. A leader may commit an entry only when a quorum has acknowledged it. Each node counts once, and a reply acknowledges only what its own message carried",
			NodeName(c.From), commit, copies, len(r.group.Members), r.group.Quorum())
	}
	return ruleCommitsOwnTerm.breachBy("%s leads term %d and says that entry %v is committed, because a quorum has it. An entry of an earlier term can be overwritten even on a quorum (figure 8 of the Raft paper). A leader may commit by counting only an entry of its own term",
		NodeName(c.From), c.Term, Position{commit, t.termAt[commit]})
}

// noteOwnCopy notes that the sender of c has the entry that it calls committed, if its own copy was
// needed for the quorum. That binds it like an acknowledgement.
func (r *rules) noteOwnCopy(c *Call, commit int) {
	k, t := r.nodes[c.From], r.term(c.Term)
	if c.Term > 0 && c.Term >= k.leaderTerm && t.termAt[commit] == c.Term && r.countCopies(c, commit) == r.group.Quorum() {
		k.acked, k.ackedInTerm, k.leaderTerm = Position{commit, c.Term}, c.Term, c.Term
	}
}

// countCopies returns how many members the sender of c, a leader, knows to have its entry at index, itself included.
func (r *rules) countCopies(c *Call, index int) int {
	return r.countMembers(c.From, func(follower int) bool {
		acked, replied := r.term(c.Term).acked[follower]
		return replied && acked >= index
	})
}

// checkVote notes a vote, and checks that the voter has given no other in that term.
func (r *rules) checkVote(voter, candidate, term int) *Breach {
	t := r.term(term)
	earlier, voted := t.votedFor[voter]
	t.votedFor[voter] = candidate
	if !voted || earlier == candidate {
		return nil
	}
	return ruleOneVote.breachBy("%s votes for %s in term %d, but has already voted for %s in that term. A node has one vote per term. It must remember that it voted, even after a restart",
		NodeName(voter), NodeName(candidate), term, NodeName(earlier))
}

// checkCandidate checks what a candidate says about its log, and that it had a reason to begin.
func (r *rules) checkCandidate(c *Call) *Breach {
	k := r.nodes[c.From]
	leftItsLeader := c.Term > k.ackedInTerm
	hasWon := r.mayHaveWon(c.From, c.Term)
	switch {
	case hasWon && c.Last.Term == c.Term && c.Term > k.termAtStart: // a late request names its first entry as the leader
		return nil
	case c.Term < k.termAtStart || c.Term == k.termAtStart && c.Last.Term >= c.Term:
		return ruleTermsOnlyGrow.breachBy("%s asks for votes in term %d, but was in term %d before its restart. A node must remember its term, and its vote in that term: persist both before you send or answer anything",
			NodeName(c.From), c.Term, k.termAtStart)
	case c.Term < c.Last.Term && c.Last.Term <= k.term:
		return ruleTermsOnlyGrow.breachBy("%s has been in term %d, and has entry %v, but asks for votes in term %d. %s", NodeName(c.From), k.term, c.Last, c.Term, growTermAdvice)
	case c.Last.Term >= c.Term:
		return ruleDescribesLog.breachBy("%s asks for votes in term %d, and says that its last entry is %v. That term has no entries yet. LastLogTerm is the term of the candidate's last entry, not its current term",
			NodeName(c.From), c.Term, c.Last)
	case leftItsLeader && k.acked.Term != anyTerm && c.Last.Before(k.acked):
		return ruleKeepsEntries.breachBy("%s says that its log ends at %v, but it has acknowledged entry %v. %s", NodeName(c.From), c.Last, k.acked, keepEntriesAdvice)
	case c.Term == k.ackedInTerm+1 && c.Term > k.term && k.heartbeatStreak >= 3 && c.sentAt-k.lastHeartbeat < int64(minElectionTimeout) && c.sentAt >= k.slowUntil:
		return ruleResetsTimer.breachBy("%s starts an election, although its leader's messages kept arriving and it accepted the last one only %v ago. Every message from the leader must reset the election timer",
			NodeName(c.From), time.Duration(c.sentAt-k.lastHeartbeat).Round(time.Millisecond))
	default:
		return nil
	}
}

const keepEntriesAdvice = "A follower must keep what it has acknowledged, even across a restart. Messages may arrive out of order, so it may truncate its log only at a conflicting entry (same index, different term)"

// noteDelivery notes what the receiver of c may have from now on, and what it is known to have so far.
func (r *rules) noteDelivery(c *Call) {
	k := r.nodes[c.To]
	c.receiver = *k
	if !c.IsRaft() { // it may tell the node to take over
		k.heartbeatStreak = 0
	}
	if !c.FromLeader() {
		return
	}

	k.leaderTerm = max(k.leaderTerm, c.Term)
	k.commit = max(k.commit, c.Commit, c.Last.Index)
	if c.Term > k.ackedInTerm {
		k.acked = Position{}
	}
	k.mayHaveUpTo[anyTerm] = max(k.mayHaveUpTo[anyTerm], c.Last.Index)
	for _, e := range c.Entries {
		k.mayHaveUpTo[e.Term] = max(k.mayHaveUpTo[e.Term], e.Index)
	}
}

// checkReply checks a reply.
func (r *rules) checkReply(c *Call) *Breach {
	if c.Kind != RequestVote && !c.FromLeader() {
		return nil
	}
	k := r.nodes[c.To]
	k.term = max(k.term, c.reply.Term)
	if !c.reply.Success {
		return cmp.Or(checkTerm(c), r.checkRefusal(c))
	}

	k.term = max(k.term, c.Term)
	if c.receiver.term > c.Term {
		return ruleTermsOnlyGrow.breachBy("%s has been in term %d, and accepts %s's %s of term %d. A node must refuse every message of an earlier term, and must remember its term after a restart",
			NodeName(c.To), c.receiver.term, NodeName(c.From), c.Kind, c.Term)
	}
	if c.Kind == RequestVote {
		return cmp.Or(checkTerm(c), r.checkVote(c.To, c.From, c.Term), r.checkUpToDate(c))
	}
	breach := cmp.Or(checkTerm(c), r.checkPrev(c))
	k.noteAccepted(c)
	return breach
}

// checkTerm checks that a reply has no earlier term than its sender had before. A reply need not have one.
func checkTerm(c *Call) *Breach {
	if c.reply.Term == 0 || c.reply.Term >= c.receiver.term {
		return nil
	}
	return ruleTermsOnlyGrow.breachBy("%s has been in term %d, and now replies with term %d. %s", NodeName(c.To), c.receiver.term, c.reply.Term, growTermAdvice)
}

const growTermAdvice = "A node's term never decreases. Adopt the term of a message, a reply or a snapshot only if it is later than yours, and remember it after a restart"

// noteAccepted notes that the node has accepted c from its leader.
func (k *nodeState) noteAccepted(c *Call) {
	if c.Term < k.leaderTerm { // a later leader may have replaced these entries since
		return
	}
	if c.Term > k.ackedInTerm {
		k.acked, k.ackedInTerm = Position{}, c.Term
	}
	if !c.Partial && !c.reply.MayStopShort(c.Message, k.commit) && c.End().Index > k.acked.Index {
		k.acked = c.End()
	}

	if paused := c.watch.rec.Now()-k.lastHeartbeat > int64(minElectionTimeout); paused {
		k.heartbeatStreak = 0
	}
	k.heartbeatStreak++
	k.lastHeartbeat = max(k.lastHeartbeat, c.sentAt)
}

// checkUpToDate checks that a voter's log is not ahead of the candidate's.
func (r *rules) checkUpToDate(c *Call) *Breach {
	had := c.receiver.acked
	stillHas := r.nodes[c.To].leaderTerm == c.receiver.ackedInTerm
	isLate := c.Term == c.receiver.ackedInTerm // the candidate has won since, and sent that entry
	if had.Term == anyTerm || !stillHas || isLate || !c.Last.Before(had) {
		return nil
	}
	return ruleComparesLogs.breachBy("%s has acknowledged entry %v, and votes for %s, whose log ends at %v. A node may vote only for a log that is at least as up to date as its own. Compare the terms of the last entries first; the length counts only if they are equal",
		NodeName(c.To), had, NodeName(c.From), c.Last)
}

// checkPrev checks that a follower can have the entry that an accepted AppendEntries builds on.
func (r *rules) checkPrev(c *Call) *Breach {
	if c.Kind != AppendEntries || r.mayHave(c.To, c.Prev) {
		return nil
	}

	rule, advice := ruleNoGaps, "A follower must refuse entries that would leave a gap"
	if c.Term > 0 {
		rule, advice = ruleMatchesPrev, "A follower must check PrevLogIndex and PrevLogTerm in every AppendEntries, heartbeats too. It must compare terms, not only indexes, and refuse entries that would leave a gap"
	}
	return rule.breachBy("%s accepts a message that builds on entry %v, but nobody has ever sent it that entry. %s", NodeName(c.To), c.Prev, advice)
}

// checkRefusal checks that a follower does not deny an entry that it has acknowledged to the same
// leader. It may deny entries that it can have put into a snapshot.
func (r *rules) checkRefusal(c *Call) *Breach {
	k, had := r.nodes[c.To], c.receiver
	sameLeader := c.Term == had.ackedInTerm && c.Term == c.reply.Term && c.Term == k.leaderTerm
	if c.Kind != AppendEntries || !sameLeader || c.Prev.Index > had.acked.Index || c.Prev.Index <= k.commit {
		return nil
	}

	rule := keepEntriesAdvice
	if c.Term == 0 {
		rule = "A follower must keep what it has acknowledged, even across a restart, and even if messages are delayed or duplicated. If it gets an entry twice, it must keep it once"
	}
	return ruleKeepsEntries.breachBy("%s refuses a message that builds on entry %v, although it has acknowledged that entry. %s", NodeName(c.To), c.Prev, rule)
}

// noteReplyArrived notes what a reply entitles its receiver to.
func (r *rules) noteReplyArrived(c *Call) {
	if !c.reply.Success {
		return
	}
	t := r.term(c.Term)
	if c.Kind == RequestVote || c.Kind == PreVote {
		t.votes[vote{c.To, c.From}] = true
	}
	if !c.FromLeader() || r.membersChange {
		return
	}

	acked, saysMore := c.End().Index, len(c.reply.extraNumbers) > 0
	if saysMore {
		acked = t.sentUpTo[c.To]
	}
	t.acked[c.To] = max(t.acked[c.To], acked)
	for index := acked; index > r.maxCommit; index-- {
		ownTerm := t.termAt[index] == c.Term || t.termAt[index] == anyTerm
		copies := r.countCopies(c, index)
		if ownTerm && copies >= r.group.Quorum() || copies == len(r.group.Members) { // the paper allows the second, too
			r.commitUpTo(index, c.Term, t.termAt[index] == c.Term && !saysMore)
		}
	}
}

// commitUpTo notes that the leader of a term may commit the entries up to index. If that is certain,
// and not merely possible, they must never change once it has announced them.
func (r *rules) commitUpTo(index, term int, certain bool) {
	for ; r.maxCommit < index; r.maxCommit++ {
		if entry, named := r.term(term).termAt[r.maxCommit+1]; named && certain {
			r.committed[r.maxCommit+1] = commitment{entry, term}
		}
	}
}
