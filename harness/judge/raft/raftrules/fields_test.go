package raftrules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
)

// envelope holds the further fields of a request or a reply that say which call it belongs to.
type envelope struct {
	Src, Dst string `json:",omitempty"`
	Ticket   int    `json:",omitempty"`
}

// hints holds the further fields of a reply that are about the log.
type hints struct {
	Upto, Back, BackTerm, Settled int `json:",omitempty"`
}

// withEnvelopes makes a node end if a message is not for it, or a reply is not that of its call.
func withEnvelopes(n *raft) {
	name := func(id int) string { return fmt.Sprint("node-", id-1) }
	sealed := func(request envelope, r reply) reply {
		if request == (envelope{}) { // the judge's first, which only finds out whether there is such a path
			return n.reply(false)
		}
		if request.Dst != name(n.id) || request.Src == name(n.id) {
			panic(fmt.Sprint("a stray request: ", request))
		}
		r.envelope = envelope{request.Dst, request.Src, request.Ticket}
		return r
	}
	n.do.onAppend = func(a appendArgs) reply { return sealed(a.envelope, n.onAppend(a)) }
	n.do.onSnapshot = func(a snapshotArgs) reply { return sealed(a.envelope, n.onSnapshot(a)) }
	n.do.onVoteRequest = func(a voteArgs) reply { return sealed(a.envelope, n.onVoteRequest(a)) }

	tickets := 1000
	n.do.call = func(f *follower, kind raftwatch.Kind, args any) (reply, bool) {
		tickets += 7
		want := envelope{name(f.id), name(n.id), tickets}
		o := parseObject(encodeJSON(args))
		o["Src"], o["Dst"], o["Ticket"] = encodeJSON(want.Dst), encodeJSON(want.Src), encodeJSON(tickets)
		r, ok := n.call(f, kind, o)
		if ok && r.envelope != want {
			panic(fmt.Sprint("a stray reply: ", r.envelope, want))
		}
		return r, ok
	}
}

// withSetOfVoters makes a candidate count the voters by the names in their replies.
func withSetOfVoters(name func(id int) string) func(*raft) {
	return func(n *raft) {
		n.do.onVoteRequest = func(a voteArgs) reply {
			r := n.onVoteRequest(a)
			r.Src = name(n.id)
			return r
		}
		votedIn := map[string]int{}
		n.do.isVote = func(a voteArgs, r reply, sameTerm bool) bool {
			if !n.isVote(a, r, sameTerm) || r.Src == name(n.id) || votedIn[r.Src] == a.Term {
				return false
			}
			votedIn[r.Src] = a.Term
			return true
		}
	}
}

// withHints makes a leader believe how far a follower says that the logs match, and where to go back to.
func withHints(back func(n *raft, a appendArgs) int) func(*raft) {
	return func(n *raft) {
		n.do.onAppend = func(a appendArgs) reply {
			r := n.onAppend(a)
			r.Settled = n.commitIndex
			if r.Success {
				r.Upto = a.end()
			} else if r.Term == a.Term {
				r.Back, r.BackTerm = back(n, a), n.at(min(a.PrevLogIndex, n.lastIndex())).Term
			}
			return r
		}
		n.do.onAppendReply = func(f *follower, _ appendArgs, r reply) {
			if !r.Success {
				f.nextIndex = r.Back
				return
			}
			f.matchIndex, f.nextIndex = r.Upto, r.Upto+1
			n.do.advanceCommit()
		}
	}
}

func afterCommit(n *raft, _ appendArgs) int { return n.commitIndex + 1 }

func halfWay(n *raft, a appendArgs) int { return min(a.PrevLogIndex, n.lastIndex())/2 + 1 }

func startOfTerm(n *raft, a appendArgs) int {
	if a.PrevLogIndex > n.lastIndex() {
		return n.lastIndex() + 1
	}
	return n.firstIndex() + slices.IndexFunc(n.log, func(e entry) bool { return e.Term == n.at(a.PrevLogIndex).Term })
}

// withOddField gives a follower's replies a field whose meaning the judge cannot work out.
var withOddField = withField("Odd", func(n *raft) int { return -n.lastIndex() })

func TestANodeMayRelyOnFurtherFields(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*raft){
		"envelopes":                 withEnvelopes,
		"hints and a set of voters": both(withHints(startOfTerm), withSetOfVoters(raftwatch.NodeName)),
	} {
		t.Run(name, func(t *testing.T) {
			results := askSome(t, Judge{Stage: 7}, change, "refus", "snapshot", "gets the vote", "two disks")
			assert.Empty(t, notKept(results))
		})
	}
}

func TestAPlayedFollowerGivesTheHintThatTheStoreWould(t *testing.T) {
	t.Parallel()
	refusal := situation{Message: inTerm(9, heartbeat(entryAt(6, 8), 0)), receiver: peer{log: []int{0, 1, 1, 1, 1, 7, 7, 7}, commitIndex: 2}}
	for want, back := range map[string]func(*raft, appendArgs) int{
		" (Back 3, BackTerm 7, Settled 2)":            afterCommit,
		" (Back 5, BackTerm 7, Settled 2)":            startOfTerm,
		" (Back 1 as a guess, BackTerm 7, Settled 2)": halfWay,
	} {
		inSuite(t, 7, withHints(back), func(t *testing.T, s *suite) {
			_, err := s.learnDialect()
			require.NoError(t, err)
			_, filled := s.encodeReply(refusal, raftwatch.Reply{Term: 9})
			assert.Equal(t, want, describeFields(filled))
		})
	}
}

func TestAGuessExcusesOnlyWhatItCanCause(t *testing.T) {
	t.Parallel()
	byLetter := withSetOfVoters(func(id int) string { return string(rune('a' + id)) })
	result := askOne(t, "a refusal acknowledges nothing", byLetter)
	assert.Contains(t, result.Observed, cannotFillInReason+"Src")
	assert.True(t, result.IsExcused())
	assert.False(t, result.Verdict == Broken || result.BlocksGreenVerdict())

	result = askOne(t, "one disk is not enough", both(byLetter, commitIf(func(*raft, int) bool { return true })))
	assert.Equal(t, Broken, result.Verdict, result.Observed)
	assert.Contains(t, strings.Join(Transcript("", result.Events), "\n"), `(Src "c" as a guess)`)

	result = askOne(t, "two disks of three are enough", both(withLogEnd, commitIf(func(*raft, int) bool { return false })))
	assert.Equal(t, Broken, result.Verdict, "a field that is understood excuses nothing")
}
