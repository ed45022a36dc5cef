package raft_test

import (
	"testing"

	"zeyrho/harness/lab/plainraft"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/raft"
)

// voter is n3, in term 1 of a cluster whose other nodes are down. No time passes.
type voter struct {
	*trial
	args raft.RequestVote // at first, n2's request in term 2 with a log that equals n3's
}

func newVoter(t *testing.T) *voter {
	w := newTrial(t, 3, 1, false)
	w.stop(1, 2)
	return &voter{trial: w, args: w.request(2, 2, 3).RequestVote}
}

// reply sends the request to n3, and returns its reply.
func (v *voter) reply() (reply raft.RequestVoteReply) {
	v.InFlight = nil
	v.Arrive(node.Message{From: v.args.CandidateID, To: 3, Body: election.RequestVote{RequestVote: v.args}})
	for _, m := range v.InFlight {
		if r, ok := m.Body.(election.RequestVoteReply); ok {
			reply = r.RequestVoteReply
		}
	}
	return reply
}

func (v *voter) grants(although string) {
	v.t.Helper()
	if !v.reply().VoteGranted {
		v.t.Fatalf("n3 refused %v its vote, although %s.", v.args.CandidateID, although)
	}
}

func (v *voter) refuses(although string) {
	v.t.Helper()
	if v.reply().VoteGranted {
		v.t.Fatalf("n3 voted for %v, although %s.", v.args.CandidateID, although)
	}
}

func (v *voter) isIn(want uint64, rule string) {
	v.t.Helper()
	if got := v.nodes[3].Term.Number(); got != want {
		v.t.Fatalf("After its reply, n3 is in term %d, and should be in term %d: %s.", got, want, rule)
	}
}

// resetsTimer sends the request, and reports whether n3 has reset its election timer.
func (v *voter) resetsTimer() bool {
	timer := v.nodes[3].Elector.(*plainraft.Elector).Timer
	v.Turn(v.Members[2])
	before := timer.Deadline
	v.reply()
	return timer.Deadline != before
}

// The solution of exercise 7.1 goes by the names of these subtests.
func TestTheVotersRules(t *testing.T) {
	t.Run("entering", func(t *testing.T) {
		v := newVoter(t)
		v.reply()
		v.isIn(2, "a voter must enter the term, or it goes on following the old leader")

		v.args.Term, v.args.LastLog = 3, node.Position{}
		v.reply()
		v.isIn(3, "a node enters a later term, even if it refuses the candidate")
	})

	t.Run("term", func(t *testing.T) {
		v := newVoter(t)
		v.args.Term = 5
		v.grants("the term is later, and their logs are equal")
		v.args.Term = 4
		v.refuses("it had already entered a later term")
		v.isIn(5, "a term never goes back")
	})

	t.Run("once", func(t *testing.T) {
		v := newVoter(t)
		v.grants("the term is later, and their logs are equal")
		v.args.CandidateID = 1
		v.refuses("it has already voted for n2 in that term. Keep the vote in VotedFor")
		v.args.CandidateID = 2
		v.grants("n2 already has that vote, and only asks again")
		v.args.Term, v.args.CandidateID = 3, 1
		v.grants("a new term brings a new vote")
	})

	t.Run("log", func(t *testing.T) {
		v := newVoter(t)
		own := v.args.LastLog
		v.args.CandidateID, v.args.LastLog = 1, node.Position{Index: own.Index - 1, Term: own.Term}
		v.refuses("n1 lacks n3's last entry, which may be an acknowledged write")
		v.args.LastLog = node.Position{Index: own.Index + 10}
		v.refuses("n1's log ends in an earlier term. It is longer, but length only breaks a tie")

		v.args.CandidateID, v.args.LastLog = 2, own
		v.grants("their logs are equal, and n3 has only refused others in this term")
		v.args.Term, v.args.LastLog = 3, node.Position{Index: own.Index + 1, Term: own.Term}
		v.grants("n2's log is longer, and ends in the same term")
		v.args.Term, v.args.LastLog = 4, node.Position{Index: own.Index - 1, Term: own.Term.Next(2)}
		v.grants("n2's log ends in a later term. It is shorter, but length only breaks a tie")
	})

	t.Run("reply", func(t *testing.T) {
		v := newVoter(t)
		for _, asked := range []uint64{5, 4} {
			v.args.Term = asked
			if got := v.reply().Term; got != 5 {
				t.Fatalf("n3 is in term 5, and its reply to a request of term %d says %d. Every reply carries the voter's current term.", asked, got)
			}
		}
	})

	t.Run("candidate", func(t *testing.T) {
		v := newVoter(t)
		n3 := v.Members[2]
		v.Now += 2 * timeout
		v.Turn(n3) // it becomes a candidate in term 2
		v.cast[ballot{3, 2}] = 3
		v.refuses("it is a candidate in that term, and has voted for itself")
		v.arrive(node.Message{From: 1, To: 3, Body: election.RequestVoteReply{Request: v.request(2, 3, 3), Term: 2, VoteGranted: true}})
		if !n3.Leads {
			t.Fatal("n3 gave up its candidacy when n2 asked in the same term. Enter only a term that is later.")
		}
	})

	t.Run("timer", func(t *testing.T) {
		v := newVoter(t)
		if !v.resetsTimer() {
			t.Fatal("n3 voted, and did not reset its election timer. It may run against n2 before n2 has had time to win.")
		}
		v.args.Term, v.args.LastLog = 3, node.Position{}
		if v.resetsTimer() {
			t.Fatal("n3 refused, and reset its election timer. A candidate that cannot win would keep n3 from ever timing out.")
		}
	})
}
