package election_test

// These tests hold for any right election, whatever its nodes say and in whatever order. They judge
// exercise 7.9. The rules that apply in all of them are listed above the type trial.

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
	"zeyrho/steps/07-failover/election"
)

// manyRounds is how many timeouts an election may take if few nodes can win it. The others may get
// in their way again and again.
const manyRounds = 200

func TestANodeThatHearsNoLeaderAsksForVotes(t *testing.T) {
	trials(t, 3, func(w *trial) {
		n2 := w.Members[1]
		term := n2.Term
		w.stop(1, 3)
		for _, what := range []string{"has not asked", "got no answer and has not asked again"} {
			w.asked = nil
			w.run(4 * timeout)
			for _, id := range n2.Others() {
				if !slices.ContainsFunc(w.asked, func(m node.Message) bool { return m.To == id }) {
					w.fail("n2 has heard no leader for four timeouts and %s: %v got no VoteRequest.\nWhenever its timer runs out, a node asks every other voter.", what, id)
				}
			}
		}
		if len(w.asked) > 2*40 {
			w.fail("n2 sent %d requests in four timeouts, which leaves the voters no time to answer.\nReset the timer when you ask.", len(w.asked))
		}
		for _, m := range w.asked {
			q := m.Body.(election.VoteRequest)
			ownTerm := q.Term > term && q.Term.Leader() == 2
			ownLog := q.Last == n2.Log.Last() && q.ClusterID == n2.Log.ClusterID && q.Disk == n2.HardState.Disk
			if !ownTerm || !ownLog {
				w.fail("n2 asks with %+v.\nA request names a later term that the candidate may lead, its disk, the end of its log and its cluster.", q)
			}
		}
	})
}

func TestNobodyAsksWhileTheLeaderIsHeard(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.run(6 * timeout)
		if len(w.asked) > 0 {
			w.fail("%v asked for votes, although n1 leads and every heartbeat arrives.\nA follower resets its timer whenever Heard has moved on, and a leader does not ask.", w.asked[0].From)
		}
	})
}

func TestTheSurvivorsElectALeaderInTime(t *testing.T) {
	for _, dead := range [][]node.ID{{1}, {1, 4}} {
		trials(t, 2*len(dead)+1, func(w *trial) {
			w.stop(dead...)
			w.serves(10, "A voter answers with a Vote that repeats the request, and a quorum is enough: the dead never answer.\nObserveTerm drops the messages that wait, so call it before Send.")
			w.run(2 * timeout)
			leader := w.serves(10, "There was a leader, but it did not last.")
			term := leader.Term
			w.run(4 * timeout)
			if !leader.Leads || leader.Term != term {
				w.fail("%v was elected for term %v. Nothing has failed since, and yet its term is over.\nA leader neither becomes a candidate nor steps down while a quorum follows it.", leader.ID, term)
			}
		})
	}
}

func TestAClusterThatRestartsElectsALeader(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.stop(1, 2, 3)
		w.start(1, 2, 3)
		w.serves(10, "A node that has never heard a leader needs a timer, too: set it in New.")
	})
}

func TestAMinorityElectsNobody(t *testing.T) {
	for _, dead := range [][]node.ID{{1, 4}, {1, 4, 5}} {
		w := newTrial(t, len(dead)+2, 1)
		w.stop(dead...)
		w.run(10 * timeout)
	}
}

func TestALogThatLacksAWriteGetsNoVote(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.isolate(3)
		w.serves(1, "n1 should still lead.")
		w.stop(1)
		w.onlyCandidate(3)
		w.run(8 * timeout)
		w.heal()
		w.serves(manyRounds, "Only n2 can win. A voter that says no must not reset its timer, or n3 keeps n2 from ever asking.")
	})
}

// n1 has many entries that were never acknowledged. The log of the other survivor is shorter, but
// it has a write from a later term.
func TestTheLongestLogIsNotTheMostUpToDate(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.isolate(1)
		w.Turn(w.Members[0], script.Fill(20, 1)...)
		w.deliver()
		w.stop(1)
		leader := w.serves(10, "n2 and n3 have the same log, so either may lead.")
		w.stop(leader.ID)
		w.start(1)
		w.onlyCandidate(1)
		w.run(8 * timeout)
		w.heal()
		w.serves(manyRounds, "n1 must vote for a shorter log if that log ends in a later term.")
	})
}

func TestAVoteHoldsThroughAPowerFailure(t *testing.T) {
	w := newTrial(t, 3, 1)
	w.stop(1, 2)
	w.run(3 * timeout)
	term := later(w.Members[2].Term, 100, 2)
	if !w.ask(3, w.request(term, 3)) {
		w.fail("n3 hears no leader, and n2 asks for a later term with the same log. n3 has no reason to say no.")
	}
	w.stop(3)
	w.start(3)
	if w.Members[2].Term < term {
		w.fail("n3 voted for term %v, lost power and is back in term %v.\nA vote must be on the disk before it is sent.", term, w.Members[2].Term)
	}
	w.run(3 * timeout)
	w.ask(3, w.request(term-1, 3)) // the same number, led by n1
}

func TestAnAnswerThatComesTwiceCountsOnce(t *testing.T) {
	trials(t, 5, func(w *trial) {
		// n4 helps with a pre-vote, if there is one, but only n3 gets the real request.
		w.stop(1, 5)
		w.Say("(every message arrives twice, but n4 gets no real request)")
		w.network = func(m node.Message) int {
			q, asks := m.Body.(election.VoteRequest)
			if asks && (m.From != 2 || m.To == 4 && !q.PreVote) {
				return 0
			}
			return 2
		}
		w.run(10 * timeout)
	})
}

// withholdVotes lets only n2 ask and keeps the real votes from it. The returned slice grows by
// every vote that is withheld.
func (w *trial) withholdVotes() *[]node.Message {
	var held []node.Message
	w.stop(1)
	w.Say("(only the requests of n2 arrive, and the votes are slow)")
	w.lose(func(m node.Message) bool {
		_, asks := m.Body.(election.VoteRequest)
		_, yes := realYes(m)
		if yes {
			held = append(held, m)
		}
		return yes || asks && m.From != 2
	})
	return &held
}

// awaitVotes waits until held has n votes. n3 gets a turn only when a message arrives, so that its
// own candidacies do not get in the way.
func (w *trial) awaitVotes(held *[]node.Message, n int) {
	for end := w.Now + 30*timeout; w.Now < end && len(*held) < n; w.Now += tick {
		w.Turn(w.Members[1])
		w.deliver()
	}
	if len(*held) < n {
		w.fail("n2 is the only candidate, and n3 does not vote for it.\nA candidate that is not elected asks again, for a term after the latest that a voter knows.")
	}
}

func TestAVoteForAnEarlierRequestDoesNotCount(t *testing.T) {
	trials(t, 3, func(w *trial) {
		held := w.withholdVotes()
		w.awaitVotes(held, 2)
		w.Say("(the first vote arrives)")
		w.arrive((*held)[0])
	})
}

func TestAVoteIsVoidOnceALaterTermHasBegun(t *testing.T) {
	trials(t, 3, func(w *trial) {
		held := w.withholdVotes()
		w.awaitVotes(held, 1)
		n2 := w.Members[1]
		vote, _ := realYes((*held)[0])
		w.Turn(n2, func() { n2.Replication.ObserveTerm(vote.Term.Next(3)) })
		w.Say("(the vote arrives)")
		w.arrive((*held)[0])
	})
}

// Only n2 has the log to win, and n3 is a thousand terms ahead.
func TestACandidateLearnsOfLaterTerms(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.isolate(3)
		w.serves(1, "n1 should still lead.")
		w.stop(1)
		n3 := w.Members[2]
		w.Turn(n3, func() { n3.Replication.ObserveTerm(later(n3.Term, 1000, 1)) })
		w.heal()
		w.serves(manyRounds, "n3 refuses every term that n2 asks for. Vote.Known says how far it has got: ask for a term after that.\nWithout a pre-vote, also learn from the requests that you refuse.")
	})
}

func TestWhateverHappensNoWriteIsLost(t *testing.T) {
	for seed := range uint64(12) {
		w := newTrial(t, 3+2*int(seed%2), seed)
		rng := rand.New(rand.NewPCG(seed, 7))
		var slow []node.Message
		var away node.ID
		w.network = func(m node.Message) int {
			if m.From == away || m.To == away {
				return 0
			}
			if !isRoutine(m) && rng.IntN(3) == 0 {
				slow = append(slow, m)
				return rng.IntN(2)
			}
			return min(1, rng.IntN(10))
		}
		for range 60 {
			m := w.Members[rng.IntN(len(w.Members))]
			leader := w.Leader()
			switch what := rng.IntN(6); {
			case m.Node == nil:
				w.start(m.ID)
			case what == 0:
				w.stop(m.ID)
			case what == 1 && leader != nil:
				away = leader.ID
				w.Say("(only %v is cut off)", away)
			case leader != nil:
				w.write(leader)
			}
			for range 4 {
				w.run(2 * tick)
				if len(slow) > 0 {
					i := rng.IntN(len(slow))
					w.arrive(slow[i])
					slow = slices.Delete(slow, i, i+1)
				}
			}
		}
		w.heal()
		for _, m := range w.Members {
			if m.Node == nil {
				w.start(m.ID)
			}
		}
		w.serves(manyRounds, "All faults are over. Does a node wait for an answer that was lost?")
	}
}

func TestABadLinkUnseatsNobody(t *testing.T) {
	trials(t, 3, func(w *trial) {
		n1 := w.Members[0]
		term := n1.Term
		w.Say("(n1 and n3 cannot hear each other)")
		w.lose(func(m node.Message) bool { return m.From != 2 && m.To != 2 })
		w.run(6 * timeout)
		w.heal()
		w.run(timeout)
		if !n1.Leads || n1.Term != term {
			w.fail("n1 and n2 were a healthy quorum, and n3 has ended n1's term.\nAsk for a pre-vote before you enter a term, and say no while you hear a leader.")
		}
	})
}

func TestALeaderWithoutAQuorumStepsDown(t *testing.T) {
	w := newTrial(t, 5, 1)
	w.stop(3, 4, 5)
	w.run(3 * timeout)
	if w.Members[0].Leads {
		w.fail("Only one node of four has followed n1 for three timeouts, and n1 still leads and keeps its clients waiting.\nStep down when FollowedAt is more than a timeout ago.")
	}
}

func TestANodeThatHasJustStartedDoesNotVote(t *testing.T) {
	w := newTrial(t, 3, 1)
	w.stop(3)
	w.start(3)
	if w.ask(3, w.request(w.Members[2].Term.Next(2), 3)) {
		w.fail("n3 followed n1 a moment ago, restarted and voted at once. n1 may still answer reads under its lease.\nFor its first timeout, a node behaves as if it had a leader.")
	}
}

func TestAnotherClusterGetsNoVote(t *testing.T) {
	w := newTrial(t, 3, 1)
	w.stop(1, 2)
	w.run(3 * timeout)
	q := w.request(w.Members[2].Term.Next(2), 3)
	q.ClusterID = "another"
	if w.ask(3, q) {
		w.fail("n3 voted for a node of another cluster, whose positions mean nothing here.\nCompare ClusterID first.")
	}
}

func TestALearnerDoesNotAsk(t *testing.T) {
	w := newTrial(t, 3, 1)
	learner := catchup.Change{Member: snapshot.Member{ID: 3, Peer: "host3:1"}}
	w.Turn(w.Members[0], func() { require.NoError(t, w.nodes[1].Members.Change(learner)) })
	w.run(timeout)
	w.stop(1, 2)
	w.run(6 * timeout)
	if len(w.asked) > 0 {
		w.fail("n3 is no longer a voter, so it cannot lead, and yet it asks for votes.\nCheck Counts before you ask.")
	}
}

func TestAnOperatorCanAskForAHandover(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.run(timeout)
		n2 := w.Members[1]
		w.Turn(n2, w.Promote(n2))
		if !w.until(timeout/2, func() bool { return n2.Leads }) {
			w.fail("An operator promoted n2, and half a timeout later it does not lead.\nPromote sends a TransferRequest, the leader calls Transfer, and TimeoutNow starts an election in which nobody waits for the old leader.")
		}
	})
}

func TestANodeThatRetiresDoesNotAsk(t *testing.T) {
	w := newTrial(t, 3, 1)
	w.Turn(w.Members[1], func() { w.nodes[2].Election().Retire(func() {}) })
	w.stop(1, 3)
	w.run(6 * timeout)
	if len(w.asked) > 0 {
		w.fail("n2 is about to be stopped, and it asks for votes.\nCheck retired before you ask.")
	}
}

func TestANodeWithAFullDiskLetsTheOthersGoFirst(t *testing.T) {
	trials(t, 3, func(w *trial) {
		w.Members[2].Disk.Fill(true)
		w.run(timeout)
		w.stop(1)
		w.until(10*timeout, func() bool { return len(w.asked) > 0 })
		if len(w.asked) == 0 || w.asked[0].From != 2 {
			w.fail("n3 has a full disk and could not write as a leader, so n2 should have asked first.\nWith a full disk, wait longer than any other node does.")
		}
	})
}

func TestATornLogMakesNoQuorum(t *testing.T) {
	w := newTrial(t, 3, 1)
	w.serves(1, "n1 should still lead.")
	w.stop(1)
	w.do("rot n3", "restart n3")
	if w.until(30*timeout, func() bool { return w.Leader() != nil }) {
		w.fail("n3 has lost the end of its log, and its vote made a quorum. It cannot tell who lacks a write that it acknowledged.\nPut Torn into your answers, and ask torn.Conclusive before you lead.")
	}
	w.do("restart n1")
	w.serves(manyRounds, "All three are up, and two of them have whole logs.")
}

func TestTornLogsWillDoIfThereAreNoOthers(t *testing.T) {
	for _, third := range []string{"rot n3", "wipe n3"} {
		w := newTrial(t, 3, 1)
		w.serves(1, "n1 should still lead.")
		w.do("crash n1", "rot n2", third, "restart n1", "restart n2", "restart n3")
		w.serves(manyRounds, "Every voter is up, so no log that is more up to date will turn up. If all of them say yes, that is conclusive. An empty log says yes to any cluster.")
	}
}

// do carries out lines of a conversation.
func (w *trial) do(lines ...string) {
	for _, line := range lines {
		require.NoError(w.t, w.Do(script.Line{Words: strings.Fields(line)}))
	}
}
