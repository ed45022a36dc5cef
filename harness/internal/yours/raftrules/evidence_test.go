package raftrules

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/yours/raftwatch"
)

// The tests in this file hold the judge to its own rules: a ✓ needs evidence, and a ✗ must not be the judge's doing.

// both returns a change that makes two changes.
func both(first, second func(*raft)) func(*raft) {
	return func(n *raft) {
		first(n)
		second(n)
	}
}

func onABusyMachine(n *raft) { n.starved = true }

// editReplies makes the node pass each reply to an AppendEntries through edit.
func editReplies(edit func(n *raft, reply []byte) []byte) func(*raft) {
	return func(n *raft) {
		n.do.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != raftwatch.Path+string(raftwatch.AppendEntries) {
				n.ServeHTTP(w, r)
				return
			}
			recorder := httptest.NewRecorder()
			n.ServeHTTP(recorder, r)
			n.run(func() { w.Write(edit(n, recorder.Body.Bytes())) })
		})
	}
}

// withLogEnd makes a follower say where its log ends, in a field that the pages do not know.
var withLogEnd = editReplies(func(n *raft, reply []byte) []byte {
	o := parseObject(reply)
	o["Tail"] = encodeJSON(n.lastIndex())
	return encodeJSON(o)
})

func withNoOp(n *raft) {
	n.do.lead = func() {
		n.lead()
		n.propose("", make(chan int, 1))
	}
}

// withPreVote makes a node campaign only once a peer has agreed.
func withPreVote(n *raft) {
	n.do.campaign = func() {
		n.resetTimer()
		if len(n.followers) == 0 {
			n.campaign()
		}
		deadline, a := n.deadline, n.voteRequest()
		a.Term++
		for _, f := range n.followers {
			n.after(0, func() {
				if r, _ := n.rpc(f.addr, raftwatch.PreVote, a); r.Success && n.deadline == deadline {
					n.campaign()
				}
			})
		}
	}
}

func TestOtherRightNodesGetNoRedLine(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*raft){
		"a no-op entry and a further field": both(withNoOp, withLogEnd),
		"a pre-vote and short timeouts":     both(withPreVote, func(n *raft) { n.timeout = 150 * time.Millisecond }),
	} {
		t.Run(name, func(t *testing.T) {
			results, err := askAll(t, 7, change)
			require.NoError(t, err)
			for _, r := range results {
				assert.False(t, r.Verdict == Broken || r.BlocksGreenVerdict(), "%s %s: %s", r.Verdict, r.Name, r.Observed)
			}
		})
	}
}

func TestWhatCannotBeAskedIsNotGreen(t *testing.T) {
	t.Parallel()
	cutsLate := func(n *raft) { n.snapshotEvery = 500 }
	neverCommits := commitIf(func(*raft, int) bool { return false })
	waitsForReplies := func(n *raft) {
		busy := map[*follower]bool{}
		n.do.sendHeartbeat = func(f *follower) {
			if !busy[f] {
				busy[f] = true
				n.sendHeartbeat(f)
				busy[f] = false
			}
		}
	}
	for _, c := range []struct {
		rule    string
		change  func(*raft)
		verdict Verdict
		open    bool
		why     string
	}{
		{neverRed, cutsLate, Skipped, false, "is not cut within 200 writes"},
		{"cutting keeps what is not committed", cutsLate, Skipped, false, "is not cut within 200 writes"},
		{"a snapshot keeps the term of its last entry", cutsLate, Skipped, false, "is not cut within 200 writes"},
		{"a late snapshot takes nothing away", cutsLate, Skipped, false, "needs a leader that sends its snapshot"},
		{"one slow reply stops no heartbeat", waitsForReplies, Skipped, false, "advice: "},
		{"an earlier term is not committed by counting", withNoOp, Skipped, false, "begins its term with an entry"},
		{"two disks of three are enough", both(neverCommits, withLogEnd), Skipped, false, cannotFillInReason},
		{"a refusal is no vote", withoutElections, Skipped, true, "needs elections"},
		{"one disk is not enough", neverCommits, Skipped, true, "needs a leader that commits"},
		{"an earlier term is not committed by counting", neverCommits, Skipped, true, "needs a leader that commits"},
		{"one disk is not enough", commitAfter(3 * time.Second), Unknown, true, "longer than the judge had watched it"},
		{"a lost election is followed by another", both(oneElectionOnly, onABusyMachine), Unknown, true, "too busy to tell"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			result := askOne(t, c.rule, c.change)
			assert.Equal(t, c.verdict, result.Verdict)
			assert.Equal(t, c.open, result.BlocksGreenVerdict())
			assert.Contains(t, result.Observed, c.why)
		})
	}
}

func TestANodeThatStallsOnceIsAskedAgain(t *testing.T) {
	t.Parallel()
	var stalled atomic.Bool
	results, err := askAll(t, 5, both(withoutElections, func(n *raft) {
		n.do.onAppend = func(a appendArgs) reply {
			const ofAWrittenRule = 9 // see askCommitsOnlyWhatItHas
			if a.LeaderCommit == ofAWrittenRule && a.end() == 1 && !stalled.Swap(true) {
				n.hang()
			}
			return n.onAppend(a)
		}
	}))
	require.NoError(t, err)
	assert.True(t, stalled.Load())
	assert.Empty(t, notKept(results))
}

func TestARunThatEndsEarlyBlamesNoNode(t *testing.T) {
	t.Parallel()
	neverReplies := answerAppends(func(n *raft, _ http.ResponseWriter) { <-n.ctx.Done() })
	for _, budget := range []time.Duration{maxWait / 2, 3 * maxWait / 2} { // during the first wait, and before it can be repeated
		inSession(t, 5, both(withoutElections, neverReplies), func(t *testing.T, s *session) {
			ctx, cancel := context.WithTimeout(s.ctx, budget)
			defer cancel()
			s.ctx = ctx
			results, err := s.askAll()
			require.NoError(t, err)
			assert.Equal(t, Unknown, results[0].Verdict, "after %v: %s", budget, results[0].Observed)
		})
	}
}

func TestTheRandomLineNeedsEvidence(t *testing.T) {
	all := activity{accepted: true, committed: true}
	for want, tried := range map[Verdict][][]trial{
		Kept: {
			{{Result: Result{Verdict: Kept}, nodeActivity: activity{accepted: true}}, {Result: Result{Verdict: Kept}, nodeActivity: activity{committed: true}}},
		},
		Unknown: {
			{{Result: Result{Verdict: Kept}, nodeActivity: activity{accepted: true}}},
			{{Result: Result{Verdict: Kept}, nodeActivity: activity{committed: true}}},
			{{Result: Result{Verdict: Kept}, nodeActivity: all}, {Result: Result{Verdict: Unknown}, nodeActivity: all}},
		},
		Skipped: {
			{{Result: Result{Verdict: Kept}, nodeActivity: all}, {Result: Result{Verdict: Skipped}, nodeActivity: all}},
		},
	} {
		for _, trials := range tried {
			assert.Equal(t, want, new(session).summariseTrials(trials).Verdict, "%+v", trials)
		}
	}
}

func TestAStoreWithOtherMessagesIsForeign(t *testing.T) {
	t.Parallel()
	sendsOnly := func(kind raftwatch.Kind, args any) func(*raft) {
		return func(n *raft) {
			n.do.requestVotes = func(voteArgs) { n.after(0, func() { n.rpc(n.followers[0].addr, kind, args) }) }
		}
	}
	foreign := map[string]func(*raft){
		"POST /rpc/AppendEntries":      func(n *raft) { n.do.handler = http.NotFoundHandler() },
		`it sends POST "/rpc/Ballot"`:  sendsOnly("Ballot", 1),
		`have no field "lastposition"`: sendsOnly(raftwatch.RequestVote, map[string]int{"Term": 1, "LastPosition": 1}),
		"replies like those on the pages": both(func(n *raft) { n.do.tick = func() {} }, editReplies(func(_ *raft, reply []byte) []byte {
			return bytes.Replace(reply, []byte("Success"), []byte("Fine"), 1)
		})),
	}
	for _, lacks := range slices.Sorted(maps.Keys(foreign)) {
		_, err := askAll(t, 7, foreign[lacks])
		var got ForeignProtocolError
		require.ErrorAs(t, err, &got, lacks)
		assert.Contains(t, got.Lacks, lacks)
	}
}
