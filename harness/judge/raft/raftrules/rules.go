package raftrules

// rule is a rule of Raft, and the conversation that asks a node about it.
type rule struct {
	stage, task int // where the pages from scratch make it hold
	name        string
	script      func(*conversation)
	sentence    string

	variants    []variant
	clusterSize int // 0 means three

	takesSnapshot bool // its conversation yields the sample of a snapshot
	askedOnce     bool // it is not asked again on a log that is only a snapshot: it makes its own log, is not about the log, or is slow
	waitsLong     bool // it may take longer than the others, so it begins first, and has no ending
	hasNoEnding   bool // its node is not restarted at the end, to save time

	// isHabit reports whether a Raft from elsewhere may break the rule without harm. It is nil for a rule of the paper.
	isHabit func(*suite, Result) bool
}

// keepsRunning reports whether the node has broken the rule without ending.
func keepsRunning(_ *suite, r Result) bool { return !r.failureUnrelated }

// sendsWholeTails reports whether the store's own leader has never called more committed than its message held.
func sendsWholeTails(s *suite, _ Result) bool { return !s.commitsBeyondMessages.Load() }

// rules holds the rules in the order of the pages.
var rules = []rule{
	{stage: 5, task: 3, name: "a follower keeps what it acknowledges", script: askKeepsEntries, variants: fromNineToTen(askKeepsTenthEntry),
		sentence: "Success means that the entries are on the follower's disk. The leader relies on that copy, even after a restart."},
	{stage: 5, task: 3, name: "a log has no gaps", script: askLeavesNoGaps,
		sentence: "Refuse a message, with or without entries, unless your log reaches its PrevLogIndex. That makes the leader lower nextIndex."},
	{stage: 5, task: 3, name: "a duplicate message is appended only once", script: askDuplicateCountsOnce, variants: atTheSameMoment(askOverlappingCopiesCountOnce),
		sentence: "A leader that gets no reply sends the same entries again. Skip the ones you already have and append the rest."},
	{stage: 5, task: 3, name: "a delayed message does not truncate the log", script: askLateMessageRemovesNothing,
		sentence: "Messages can arrive out of order. Don't truncate after a delayed message: the leader has already counted the later entries."},
	{stage: 5, task: 3, name: "a follower commits only what it has", script: askCommitsOnlyWhatItHas, isHabit: sendsWholeTails,
		sentence: "LeaderCommit may be far ahead of a follower that is catching up. Commit no further than the last entry that the message covers."},
	{stage: 5, task: 4, name: "the leader sends its entries until they arrive", script: askLeaderSendsEntries, askedOnce: true,
		sentence: "The leader sends each entry to every follower, and retries until it gets a reply."},
	{stage: 5, task: 4, name: "the leader decrements nextIndex after a rejection", script: askGoesBackWhenRefused,
		sentence: "nextIndex is only a guess. After a refusal, move it back until it meets the end of the follower's log."},
	{stage: 5, task: 5, name: "one disk is not enough", script: askOneDiskIsNotEnough, variants: inEvenClusters(askHalfTheDisksAreNotEnough),
		sentence: "An entry is committed, and its client answered, only when a quorum has it. Otherwise it is lost if the leader's disk fails. Credit a follower only with the entries in messages it has acknowledged."},
	{stage: 5, task: 5, name: "two disks of three are enough", script: askTwoDisksAreEnough, askedOnce: true,
		sentence: "The leader and one follower are a quorum. A leader that waits for every follower stops when any node dies."},
	{stage: 5, task: 5, name: "the leader counts only what it has sent", script: askCountsOnlyWhatItSent, variants: fromNineToTen(askCountsNinthEntry),
		sentence: "A reply acknowledges only the entries in the message it answers. Set matchIndex from that message, because the log may have grown since."},
	{stage: 5, task: 5, name: "an entry is committed while later ones wait", script: askCommitsWhileOthersWait,
		sentence: "Count the replicas of every entry after commitIndex. Under load, the last entry is never on a quorum."},
	{stage: 5, task: 5, name: "a follower that lags gets every entry, large or small", script: askSendsMixedSizes, askedOnce: true,
		sentence: "A message holds consecutive entries of the log. End it at the first entry that does not fit, but send at least one."},

	{stage: 6, task: 2, name: "the log is compacted", script: askLogIsCut, askedOnce: true},
	{stage: 6, task: 2, name: "compaction keeps uncommitted entries", script: askCutKeepsUncommitted,
		sentence: "A snapshot replaces the committed entries only. Keep every entry after it: the leader may have counted them."},
	{stage: 6, task: 3, name: "the leader sends a snapshot after compaction", script: askSendsSnapshot, takesSnapshot: true, askedOnce: true,
		sentence: "If a follower lacks entries that are no longer in the log, the leader must send its snapshot until it arrives, and continue from there."},
	{stage: 6, task: 3, name: "a follower just behind the snapshot receives it", script: askSendsSnapshotJustBehindCut, askedOnce: true,
		sentence: "Each AppendEntries names the preceding entry. If that entry is no longer in the log, send the snapshot."},
	{stage: 6, task: 3, name: "a snapshot replaces the log and the store", script: askInstallsSnapshot, variants: whileEntriesWait(askSnapshotOvertakesEntries), askedOnce: true,
		sentence: "A follower that accepts a snapshot must persist it, then reset both its log and its store from it."},
	{stage: 6, task: 3, name: "a node passes on the snapshot that it was sent", script: askPassesOnSnapshot, clusterSize: 5, askedOnce: true,
		sentence: "A follower may lead next. Keep the snapshot that you install, with the index and the term of its last entry, for those that are further behind."},
	{stage: 6, task: 3, name: "a delayed snapshot does not truncate the log", script: askLateSnapshotRemovesNothing, askedOnce: true,
		variants: atTheSameMoment(askAppendDuringSnapshot(0), askAppendDuringSnapshot(1), askAppendDuringSnapshot(2)),
		sentence: "If your log already has the snapshot's last entry, change nothing and reply with success. The leader may have counted the entries after it."},
	{stage: 6, task: 3, name: "entries that a snapshot covers are skipped", script: askSkipsCoveredEntries, askedOnce: true,
		sentence: "A late message may begin before your snapshot ends. Skip the entries that the snapshot covers, and append the rest."},

	{stage: 7, task: 2, name: "an earlier term is refused", script: askRefusesEarlierTerms, askedOnce: true,
		sentence: "Refuse a leader of an earlier term, and reply with your own term so that it learns it has been replaced."},
	{stage: 7, task: 2, name: "the term survives a restart", script: askTermSurvivesRestart, variants: fromNineToTen(askTenthTermSurvivesRestart), askedOnce: true,
		sentence: "Persist every new term before you reply. A node that forgets its term obeys a deposed leader."},
	{stage: 7, task: 3, name: "one vote per term", script: askOneVotePerTerm, variants: atTheSameMoment(askOneVoteForTwoAtOnce), askedOnce: true,
		sentence: "A node votes for at most one candidate per term, and never in a past term. Otherwise a term can have two leaders."},
	{stage: 7, task: 3, name: "a later term clears votedFor", script: askLaterTermFreesVote, askedOnce: true,
		sentence: "A node gets a new vote in each term. Clear votedFor whenever you move to a later term."},
	{stage: 7, task: 3, name: "the vote survives a restart", script: askVoteSurvivesRestart, askedOnce: true,
		sentence: "Persist the vote before you reply. A node that forgets it can vote twice, and then a term has two leaders."},
	{stage: 7, task: 4, name: "a node that hears no leader asks for votes, and wins", script: askWinsElection, askedOnce: true,
		sentence: "When its timer runs out, a node asks for votes in the next term. Once it has a quorum, it becomes the leader and sends heartbeats."},
	{stage: 7, task: 4, name: "a node without peers elects itself", script: askLoneNodeElectsItself, isHabit: keepsRunning, askedOnce: true,
		sentence: "Its own vote is a quorum of one. Check for a quorum without waiting for a reply."},
	{stage: 7, task: 4, name: "a heartbeat resets the timer", script: askHeartbeatResetsTimer, askedOnce: true,
		sentence: "Reset the election timer on every message from the current leader. Otherwise followers depose a healthy leader."},
	{stage: 7, task: 4, name: "a refused vote does not reset the timer", script: askRefusedVoteLeavesTimer, askedOnce: true,
		sentence: "Reset the timer only for a vote that you grant. Otherwise a candidate that cannot win holds back those that can."},
	{stage: 7, task: 4, name: "votes are requested in parallel", script: askRequestsVotesAtOnce, askedOnce: true,
		sentence: "Send each RequestVote in a thread of its own. Otherwise one silent node makes every election time out."},
	{stage: 7, task: 4, name: "a lost election is followed by another", script: askRetriesLostElection, askedOnce: true,
		sentence: "A candidate's timer runs too. If no node wins, it begins another election in the next term."},
	{stage: 7, task: 4, name: givesVotersTime, script: askWaitsForVotes, askedOnce: true,
		sentence: "Reset the timer when you become a candidate. Otherwise the next election begins before a vote for this one can arrive. If you do, check the unit of your timeout: it must be at least 150 ms."},
	{stage: 7, task: 4, name: "the election timeout is random", script: askTimeoutIsRandom, isHabit: keepsRunning, askedOnce: true, waitsLong: true,
		sentence: "Draw a new random timeout at each reset. Otherwise two candidates that split the vote do so again and again. If you do, check the unit of the random part: it must be a few hundred milliseconds."},
	{stage: 7, task: 4, name: "a healthy leader does not start an election", script: askFollowedLeaderStays, askedOnce: true,
		sentence: "Only followers and candidates time out. A leader that starts an election forces every waiting client to retry."},
	{stage: 7, task: 4, name: "a candidate needs a quorum, counted afresh in each term", script: askCandidateNeedsQuorum, variants: inEvenClusters(askHalfTheVotesAreNotEnough), askedOnce: true,
		sentence: "A candidate leads only with the votes of a quorum in one term. Start counting again in each election."},
	{stage: 7, task: 4, name: "a refusal does not count as a vote", script: askRefusalIsNoVote, askedOnce: true,
		sentence: "Count a reply to RequestVote only if it says Success."},
	{stage: 7, task: 4, name: "a vote from an earlier term does not count", script: askIgnoresOldVote, askedOnce: true,
		sentence: "A vote counts only while you are a candidate in the term that you asked about. Compare that with your own term when the reply arrives, not with the reply's term. In the next term, that voter may vote for another node."},
	{stage: 7, task: 4, name: "a candidate has used its own vote", script: askCandidateUsedOwnVote, askedOnce: true,
		sentence: "A candidate votes for itself, and persists that vote like any other."},
	{stage: 7, task: 4, name: "a candidate follows the winner", script: askFollowsWinner, askedOnce: true,
		sentence: "An AppendEntries of the candidate's own term means that another node has won. The candidate becomes a follower."},
	{stage: 7, task: 4, name: "a later term in a request deposes a leader", script: askDeposedByRequest, askedOnce: true,
		sentence: "A node that sees a later term adopts it and becomes a follower, whichever message brings it. Otherwise a node leads a term that it never won."},
	{stage: 7, task: 4, name: "a later term in a reply deposes a leader", script: askDeposedByReply, askedOnce: true,
		sentence: "The rule for later terms holds for replies too. That is how a node that was cut off learns that its term is over."},
	{stage: 7, task: 4, name: "a slow reply does not hold up heartbeats", script: askSlowReplyStopsNoHeartbeat, askedOnce: true},
	{stage: 7, task: 5, name: "entries and messages carry their terms", script: askEntriesCarryTerms,
		sentence: "A leader puts its term into each new entry, and the term of the entry at PrevLogIndex into PrevLogTerm."},
	{stage: 7, task: 5, name: "a candidate says where its log ends", script: askCandidateDescribesLog,
		sentence: "LastLogIndex and LastLogTerm describe the candidate's last entry. That entry's term is not the current term."},
	{stage: 7, task: 5, name: "a snapshot keeps the term of its last entry", script: askSnapshotKeepsTerm, clusterSize: 5,
		sentence: "When you compact the log, keep the term of the last entry that you drop. With any other term, your log looks older or newer than it is, and the wrong candidate wins."},
	{stage: 7, task: 6, name: "the previous entry must match in its term", script: askComparesPrevTerm, clusterSize: 5,
		sentence: "Two leaders may have put different entries at one index. Refuse a message, even a heartbeat, unless your entry at PrevLogIndex has PrevLogTerm."},
	{stage: 7, task: 6, name: "another leader's entries are replaced", script: askReplacesEntries, clusterSize: 5,
		sentence: "At the first entry whose term differs from the leader's, truncate your log, on disk as well. Then append the leader's entries."},
	{stage: 7, task: 6, name: "a snapshot replaces another leader's entries", script: askSnapshotReplacesEntries, askedOnce: true, clusterSize: 5,
		sentence: "Keep your log, or any of it, only if it has the snapshot's last entry, with the same index and the same term. Otherwise the snapshot replaces it all."},
	{stage: 7, task: 6, name: "a refused message commits nothing", script: askRefusalCommitsNothing,
		sentence: "Look at LeaderCommit only after the logs have matched. Until then, your entries at those indexes may not be the leader's."},
	{stage: 7, task: 6, name: "a refusal acknowledges nothing", script: askRefusalAcknowledgesNothing, clusterSize: 5,
		sentence: "Raise matchIndex only for a reply that says Success, and only to the end of its message. A follower's log may be long and still be another leader's."},
	{stage: 7, task: 6, name: "a follower commits only entries that match", script: askCommitsWhatIsVouchedFor, isHabit: sendsWholeTails,
		sentence: "Commit up to LeaderCommit, but not past the last entry that the message covers. Later entries may be another leader's."},
	{stage: 7, task: 6, name: "a commit index never goes back", script: askCommitNeverGoesBack, isHabit: keepsRunning,
		sentence: "A late message may have a lower LeaderCommit. A node that goes back to it applies entries twice."},
	{stage: 7, task: 6, name: "a deposed leader does not guess", script: askDeposedLeaderDoesNotGuess, askedOnce: true,
		sentence: "The next leader may keep a waiting client's entry or replace it. A leader that steps down answers its clients Unknown (500) and forgets them."},
	{stage: 7, task: 6, name: "a disconnected client does not block the node", script: askGoneClientBlocksNobody, askedOnce: true, waitsLong: true,
		sentence: "A client may be gone by the time its entry is committed. Never block on delivering its result, and forget the client afterwards."},
	{stage: 7, task: 6, name: "a reply from an earlier term does not count", script: askIgnoresOldReply, askedOnce: true, clusterSize: 5,
		sentence: "If your term changed while you waited, drop the reply. Another leader may have changed either log since."},
	{stage: 7, task: 7, name: "only a log that is up to date gets the vote", script: askVoterComparesLogs, variants: fromNineToTen(askVoterComparesNineAndTen), clusterSize: 5,
		sentence: "Compare the candidate's last entry with the last entry of your log, committed or not. The later term wins; if the terms are equal, the longer log wins."},
	{stage: 7, task: 8, name: "an old term's entry is not committed by counting", script: askFigure8,
		sentence: "Count replicas only for entries of the leader's own term. An earlier entry can be overwritten even on a quorum (figure 8 of the paper)."},
	{stage: 7, task: 8, name: "a new leader forgets old acknowledgements", script: askForgetsOldAcks, askedOnce: true, clusterSize: 5,
		sentence: "On winning, set every matchIndex to 0 and every nextIndex past the log's end. Other leaders may have changed the logs since."},
	{stage: 7, task: 8, name: "a new leader's first read sees every committed write", script: askFirstReadIsFresh, askedOnce: true,
		sentence: "A new leader knows what is committed only once it has committed an entry of its own term. A read must go through the log, or wait for that."},
}
