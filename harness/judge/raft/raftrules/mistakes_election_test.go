package raftrules

import (
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// voteIf replaces the comparison of logs.
func voteIf(wrong func(n *raft, a voteArgs) bool) func(*raft) {
	return func(n *raft) { n.do.isUpToDate = func(a voteArgs) bool { return wrong(n, a) } }
}

// afterFollowing lets a node do more whenever it hears from a leader. before is a copy of the node from just before.
func afterFollowing(wrong func(n *raft, before raft)) func(*raft) {
	return func(n *raft) {
		n.do.follow = func(term int) bool {
			before := *n
			follows := n.follow(term)
			wrong(n, before)
			return follows
		}
	}
}

// afterCampaigning is like afterFollowing, for the start of an election.
func afterCampaigning(wrong func(n *raft, before raft)) func(*raft) {
	return func(n *raft) {
		n.do.campaign = func() {
			before := *n
			n.campaign()
			wrong(n, before)
		}
	}
}

// withTimeouts replaces a candidate's timeout.
func withTimeouts(draw func(*raft) time.Duration) func(*raft) {
	return afterCampaigning(func(n *raft, _ raft) { n.deadline = time.Now().Add(draw(n)) })
}

// afterVoteRequest is like afterFollowing, for a RequestVote.
func afterVoteRequest(wrong func(n *raft, before raft)) func(*raft) {
	return func(n *raft) {
		n.do.onVoteRequest = func(a voteArgs) reply {
			before := *n
			r := n.onVoteRequest(a)
			wrong(n, before)
			return r
		}
	}
}

// ignoreTermOfReply makes a node overlook the term in the replies to one kind of request.
func ignoreTermOfReply(ignored raftwatch.Kind) func(*raft) {
	return func(n *raft) {
		n.do.call = func(f *follower, kind raftwatch.Kind, args any) (reply, bool) {
			if kind == ignored {
				return n.rpc(f.addr, kind, args)
			}
			return n.call(f, kind, args)
		}
	}
}

// heartbeatsOnlyTo makes a leader neglect all followers but one.
func heartbeatsOnlyTo(i int) func(*raft) {
	return func(n *raft) {
		n.do.sendHeartbeat = func(f *follower) {
			if f == n.followers[i] {
				n.sendHeartbeat(f)
			}
		}
	}
}

// stopHeartbeatsAfter makes a leader fall silent after count heartbeats.
func stopHeartbeatsAfter(count int) func(*raft) {
	return func(n *raft) {
		left := count
		n.do.sendHeartbeat = func(f *follower) {
			left--
			if left >= 0 {
				n.sendHeartbeat(f)
			}
		}
	}
}

func keepRole(n *raft, before raft) { n.role = before.role }

func forgetSavedVote(n *raft, _ raft) { n.disk.votedFor = 0 }

func oneElectionOnly(n *raft) {
	n.do.campaign = func() {
		if n.role == following {
			n.campaign()
		}
	}
}

var electionMistakes = map[string][]mistake{
	"an earlier term is refused": {
		{"an old leader is followed", "accepted this AppendEntries of term 200", func(n *raft) {
			n.do.follow = func(term int) bool { return n.follow(max(term, n.term)) }
		}},
		{"an old snapshot is accepted", "accepted this InstallSnapshot of term 200", func(n *raft) {
			n.do.onSnapshot = func(a snapshotArgs) reply {
				return n.onSnapshot(snapshotArgs{Term: n.term, LastIncluded: a.LastIncluded})
			}
		}},
		{"the reply repeats the request's term", "its reply says term 200", func(n *raft) {
			n.do.onAppend = func(a appendArgs) reply { return reply{Term: a.Term, Success: n.onAppend(a).Success} }
		}},
	},
	"the term survives a restart": {
		{"it is not saved", "of term 100, after a restart", func(n *raft) { n.do.saveVote = func() {} }},
	},
	"one vote per term": {
		{"no vote is granted", "refused the first candidate of term 100", voteIf(func(*raft, voteArgs) bool { return false })},
		{"the vote is not noted", "voted for two candidates in term 100", afterVoteRequest(func(n *raft, _ raft) { n.votedFor = 0 })},
		{"a heartbeat clears it", "after a heartbeat from the winner", afterFollowing(func(n *raft, _ raft) { n.votedFor = 0 })},
		{"an earlier term gets it", "accepted this RequestVote of term 200", func(n *raft) {
			n.do.onVoteRequest = func(a voteArgs) reply {
				a.Term = max(a.Term, n.term)
				return n.onVoteRequest(a)
			}
		}},
		{"candidates are ignored", "does not adopt the later term", func(n *raft) {
			n.do.onVoteRequest = func(voteArgs) reply { return n.reply(false) }
		}},
	},
	"a later term clears votedFor": {
		{"the vote is kept", "voted in term 100, and refused", func(n *raft) {
			n.do.observe = func(term int) {
				votedFor := n.votedFor
				n.observe(term)
				n.votedFor = votedFor
			}
		}},
	},
	"the vote survives a restart": {
		{"it is not saved", "with a restart in between", afterVoteRequest(forgetSavedVote)},
	},
	"a node that hears no leader asks for votes, and wins": {
		{"there is no timer", "never requests a vote", func(n *raft) { n.do.tick = func() {} }},
		{"votes are not counted", "asks for votes, but never sends a heartbeat", func(n *raft) { n.do.countVote = func() {} }},
		{"it wins and says nothing", "and then sends nothing", stopHeartbeatsAfter(0)},
		{"the first follower is forgotten", "heartbeats to both followers", heartbeatsOnlyTo(1)},
		{"the second follower is forgotten", "heartbeats to both followers", heartbeatsOnlyTo(0)},
		{"heartbeats are sent once", "heartbeats to both followers", stopHeartbeatsAfter(4)},
	},
	"a node without peers elects itself": {
		{"it waits for a reply", "has no peers", func(n *raft) {
			if len(n.followers) == 0 {
				n.do.countVote = func() {}
			}
		}},
	},
	"a heartbeat resets the timer": {
		{"it does not", "of a heartbeat that it had accepted", afterFollowing(func(n *raft, before raft) { n.deadline = before.deadline })},
	},
	"a refused vote does not reset the timer": {
		{"it does", "never starts an election while", afterVoteRequest(func(n *raft, _ raft) { n.resetTimer() })},
	},
	"votes are requested in parallel": {
		{"they are asked in turn", "waits for a silent node's reply", func(n *raft) {
			n.do.requestVotes = func(a voteArgs) {
				n.after(0, func() {
					for _, f := range n.followers {
						n.requestVote(f, a)
					}
				})
			}
		}},
	},
	"a lost election is followed by another": {
		{"a candidate has no timer", "never starts another election", oneElectionOnly},
	},
	"a candidate gives the voters time": {
		{"its timer is not reset", "elections within", afterCampaigning(func(n *raft, before raft) { n.deadline = before.deadline })},
	},
	"the election timeout is random": {
		{"it is fixed", "14 times out of 14 began its next election after the same time, about 410 ms", withTimeouts(func(*raft) time.Duration { return 405 * time.Millisecond })},
		{"it is drawn once", "after the same time", func(n *raft) {
			drawn := n.timeout + time.Duration(n.rng.Int64N(int64(n.timeout)))
			withTimeouts(func(*raft) time.Duration { return drawn })(n)
		}},
	},
	"a healthy leader does not start an election": {
		{"its timer runs", "began an election while it led", func(n *raft) {
			n.do.tick = func() {
				if time.Now().After(n.deadline) {
					n.campaign()
				}
			}
		}},
		{"it falls silent", "has won, but does not keep sending heartbeats", stopHeartbeatsAfter(10)},
	},
	"a candidate needs a quorum, counted afresh in each term": {
		{"its own vote is enough", "leads term 1, although no other node has voted", func(n *raft) { n.do.countVote = n.lead }},
		{"votes add up", "leads term 2, although no other node has voted", afterCampaigning(func(n *raft, before raft) {
			n.votes = before.votes
			n.countVote()
		})},
	},
	"a refusal does not count as a vote": {
		{"every reply counts", "leads term 1, although", func(n *raft) {
			n.do.isVote = func(_ voteArgs, _ reply, sameTerm bool) bool { return sameTerm }
		}},
	},
	"a vote from an earlier term does not count": {
		{"the term is not compared", "although no other node has voted", func(n *raft) {
			n.do.isVote = func(_ voteArgs, r reply, _ bool) bool { return r.Success && n.role == campaigning }
		}},
	},
	"a candidate has used its own vote": {
		{"it is not noted", "is a candidate in term 1, and voted for another", afterCampaigning(func(n *raft, _ raft) { n.votedFor = 0 })},
		{"it is not saved", "and voted for another after a restart", afterCampaigning(forgetSavedVote)},
	},
	"a candidate follows the winner": {
		{"it refuses the winner", "refused the leader of that term", func(n *raft) {
			n.do.follow = func(term int) bool { return (n.role != campaigning || term > n.term) && n.follow(term) }
		}},
	},
	"a later term in a request deposes a leader": {
		{"it votes and goes on leading", "in this RequestVote, and acts as the leader", afterVoteRequest(keepRole)},
		{"it follows and goes on leading", "in this AppendEntries, and acts as the leader", afterFollowing(keepRole)},
	},
	"a later term in a reply deposes a leader": {
		{"a leader ignores it", "the replies to its AppendEntries have a later one", ignoreTermOfReply(raftwatch.AppendEntries)},
		{"a candidate ignores it", "the replies to its RequestVote have a later one", ignoreTermOfReply(raftwatch.RequestVote)},
		{"it takes the term and goes on leading", "in a reply, and acts as the leader", func(n *raft) {
			n.do.observe = func(term int) { n.term = max(n.term, term) }
		}},
	},
	"a slow reply does not hold up heartbeats": {
		{"no heartbeat follows", "has won, but does not keep sending heartbeats", stopHeartbeatsAfter(2)},
	},
	"a candidate says where its log ends": {
		{"LastLogTerm is the current term", "says that its log ends with entry 2 of term 201", func(n *raft) {
			n.do.voteRequest = func() voteArgs {
				return voteArgs{Term: n.term, CandidateID: n.id, LastLogIndex: n.lastIndex(), LastLogTerm: n.term}
			}
		}},
		{"LastLogIndex is the log's length", "says that its log ends with entry 3 of term 100", func(n *raft) {
			n.do.voteRequest = func() voteArgs {
				return voteArgs{Term: n.term, CandidateID: n.id, LastLogIndex: len(n.log), LastLogTerm: n.at(n.lastIndex()).Term}
			}
		}},
	},
	"only a log that is up to date gets the vote": {
		{"only lengths are compared", "voted for a longer log that ends in an earlier term", voteIf(func(n *raft, a voteArgs) bool { return a.LastLogIndex >= n.lastIndex() })},
		{"only terms are compared", "voted for a shorter log that ends in the same term", voteIf(func(n *raft, a voteArgs) bool { return a.LastLogTerm >= n.at(n.lastIndex()).Term })},
		{"an equal log is refused", "refused a log like its own", voteIf(func(n *raft, a voteArgs) bool { return n.isUpToDate(a) && a.LastLogIndex != n.lastIndex() })},
		{"both must be at least its own", "refused a shorter log that ends in a later term", voteIf(func(n *raft, a voteArgs) bool { return n.isUpToDate(a) && a.LastLogIndex >= n.lastIndex() })},
	},
}
