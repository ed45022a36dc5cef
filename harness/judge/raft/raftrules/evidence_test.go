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

	"zeyrho/harness/judge/raft/raftwatch"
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

// withField gives a follower's replies a field that the pages do not know.
func withField(name string, value func(*raft) int) func(*raft) {
	return editReplies(func(n *raft, reply []byte) []byte {
		o := parseObject(reply)
		o[name] = encodeJSON(value(n))
		return encodeJSON(o)
	})
}

// withLogEnd makes a follower say where its log ends.
var withLogEnd = withField("Tail", (*raft).lastIndex)

func withNoOp(n *raft) {
	n.do.lead = func() {
		n.lead()
		n.propose(entry{}, make(chan int, 1))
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
	for name, change := range rightNodes {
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
	refusesLargeValues := func(n *raft) {
		n.do.propose = func(command entry, client chan int) {
			if len(command.Value) > kibibyte {
				client <- http.StatusInternalServerError
				return
			}
			n.propose(command, client)
		}
	}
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
		{neverRed, cutsLate, Skipped, false, "is not compacted within 200 writes"},
		{"compaction keeps uncommitted entries", cutsLate, Skipped, false, "is not compacted within 200 writes"},
		{"a snapshot keeps the term of its last entry", cutsLate, Skipped, false, "is not compacted within 200 writes"},
		{"a delayed snapshot does not truncate the log", cutsLate, Skipped, false, "needs a leader that sends its snapshot"},
		{"a follower that lags gets every entry, large or small", refusesLargeValues, Skipped, false, "answers a large write with 500"},
		{"entries that a snapshot covers are skipped", both(skipCoveredMessages, withLogEnd), Skipped, false, "a further field of its reply may say so"},
		{"entries that a snapshot covers are skipped", refuseIf(func(n *raft, a appendArgs) bool { return a.PrevLogIndex < n.firstIndex() }), Skipped, false, "refuses a message"},
		{"a slow reply does not hold up heartbeats", waitsForReplies, Skipped, false, "advice: "},
		{"an old term's entry is not committed by counting", withNoOp, Skipped, false, "begins its term with an entry"},
		{"two disks of three are enough", both(neverCommits, withOddField), Skipped, false, cannotFillInReason},
		{"a candidate has used its own vote", withTermsOfItsOwn, Skipped, false, "as soon as it has restarted"},
		{"a candidate has used its own vote", both(withTermsOfItsOwn, onABusyMachine), Unknown, true, "timer kept firing"},
		{"a refusal does not count as a vote", withoutElections, Skipped, true, "needs elections"},
		{"one disk is not enough", neverCommits, Skipped, true, "needs a leader that commits"},
		{"an old term's entry is not committed by counting", neverCommits, Skipped, true, "needs a leader that commits"},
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

func TestANodeThatStallsOnceIsAskedAgainOnlyOnABusyMachine(t *testing.T) {
	t.Parallel()
	stallsOnce := func(stalled *atomic.Bool) func(*raft) {
		return both(withoutElections, func(n *raft) {
			n.do.onAppend = func(a appendArgs) reply {
				const ofAWrittenRule = 9 // see askCommitsOnlyWhatItHas
				if a.LeaderCommit == ofAWrittenRule && a.end() == 1 && !stalled.Swap(true) {
					n.hang()
				}
				return n.onAppend(a)
			}
		})
	}

	var stalled atomic.Bool
	results, err := askAll(t, 5, both(stallsOnce(&stalled), onABusyMachine))
	require.NoError(t, err)
	assert.True(t, stalled.Load())
	assert.Empty(t, notKept(results))

	results, err = askAll(t, 5, stallsOnce(new(atomic.Bool)))
	require.NoError(t, err)
	assert.Contains(t, notKept(results)[0], "✗ 05.3 a follower commits only what it has: does not reply")
}

func TestARunThatEndsEarlyBlamesNoNode(t *testing.T) {
	t.Parallel()
	neverReplies := answerAppends(func(n *raft, _ http.ResponseWriter) { <-n.ctx.Done() })
	for _, budget := range []time.Duration{maxWait / 2, 3 * maxWait / 2} { // during the first wait, and before it can be repeated
		inSuite(t, 5, both(withoutElections, neverReplies), func(t *testing.T, s *suite) {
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
			{{Verdict: Kept, nodeActivity: activity{accepted: true}}, {Verdict: Kept, nodeActivity: activity{committed: true}}},
		},
		Unknown: {
			{{Verdict: Kept, nodeActivity: activity{accepted: true}}},
			{{Verdict: Kept, nodeActivity: activity{committed: true}}},
			{{Verdict: Kept, nodeActivity: all}, {Verdict: Unknown, nodeActivity: all}},
		},
		Skipped: {
			{{Verdict: Kept, nodeActivity: all}, {Verdict: Skipped, nodeActivity: all}},
		},
	} {
		for _, trials := range tried {
			assert.Equal(t, want, new(suite).summariseTrials(trials).Verdict, "%+v", trials)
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
		"POST /rpc/AppendEntries":     func(n *raft) { n.do.handler = http.NotFoundHandler() },
		`it sends POST "/rpc/Ballot"`: sendsOnly("Ballot", 1),
		`has no field "lastposition"`: sendsOnly(raftwatch.RequestVote, map[string]int{"Term": 1, "LastPosition": 1}),
		"replies in the standard format": both(func(n *raft) { n.do.tick = func() {} }, editReplies(func(_ *raft, reply []byte) []byte {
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

func TestANodeThatHangsUpAfterEachMessageIsToldSo(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 7, func(n *raft) {
		n.do.requestVotes = func(args voteArgs) {
			ctx, hangUp := context.WithTimeout(n.ctx, 2*latency)
			url := "http://" + n.followers[0].addr + raftwatch.Path + string(raftwatch.RequestVote)
			request := httptest.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(encodeJSON(args)))
			go func() {
				defer hangUp()
				n.network.RoundTrip(request)
			}()
		}
	})
	require.NoError(t, err)
	require.Len(t, results, 1)
	assert.Equal(t, Unknown, results[0].Verdict)
	assert.Contains(t, results[0].Observed, "closes its side of the connection")
}

// withCheckQuorum makes a leader step down, in its term, unless a quorum has replied of late. A node that hears a leader ignores candidates.
func withCheckQuorum(n *raft) {
	heard, heardLeader := map[*follower]time.Time{}, time.Time{}
	n.do.lead = func() {
		n.lead()
		for _, f := range n.followers {
			heard[f] = time.Now()
		}
	}
	n.do.call = func(f *follower, kind raftwatch.Kind, args any) (reply, bool) {
		r, ok := n.call(f, kind, args)
		if ok {
			heard[f] = time.Now()
		}
		return r, ok && (n.role == leading || kind == raftwatch.RequestVote)
	}
	n.do.tick = func() {
		live := slices.DeleteFunc(slices.Clone(n.followers), func(f *follower) bool { return time.Since(heard[f]) > 2*n.timeout })
		if n.role == leading && 1+len(live) < n.quorum() {
			n.role = following
			n.releaseClients()
		}
		n.tick()
	}
	n.do.follow = func(term int) bool {
		if term >= n.term {
			heardLeader = time.Now()
		}
		return n.follow(term)
	}
	n.do.onVoteRequest = func(a voteArgs) reply {
		if a.Term > n.term && (n.role == leading || time.Since(heardLeader) < n.timeout) {
			return n.reply(false)
		}
		return n.onVoteRequest(a)
	}
}

// oneEntryAtATime makes a leader send at most one entry in a message, and go back by one after a refusal.
func oneEntryAtATime(n *raft) {
	n.do.nextAppend = func(f *follower) appendArgs {
		a := n.nextAppend(f)
		a.Entries = a.Entries[:min(1, len(a.Entries))]
		return a
	}
	n.do.onAppendReply = func(f *follower, a appendArgs, r reply) {
		if f.nextIndex = max(1, a.PrevLogIndex); r.Success {
			n.onAppendReply(f, a, r)
		}
	}
}

// withWholeTails makes a leader send all that a follower may lack with each heartbeat, and a follower rely on that.
func withWholeTails(n *raft) {
	n.do.sendHeartbeat = func(f *follower) {
		if n.role == leading {
			n.replicate(f)
		}
	}
	n.do.learnCommit = func(a appendArgs) { n.commit(min(a.LeaderCommit, n.lastIndex())) }
}

// withEntriesInHeartbeats leaves a leader no message that arrives while its entries are lost.
func withEntriesInHeartbeats(n *raft) {
	withWholeTails(n)
	n.do.learnCommit = n.learnCommit
	n.timeout = 150 * time.Millisecond
}

// withTermsOfItsOwn makes a node campaign only in terms that no other node would, and skip some at each start.
func withTermsOfItsOwn(n *raft) {
	n.do.campaign = func() {
		for (n.term+1-n.id)%(len(n.followers)+1) != 0 {
			n.term++
		}
		n.campaign()
	}
	n.do.start = func() {
		n.start()
		n.observe(n.term + 2)
	}
}

func TestALeaderThatStepsDownIsElectedAgainToShowThatNoClientHoldsItUp(t *testing.T) {
	t.Parallel()
	result := askOne(t, "a disconnected client does not block the node", both(withCheckQuorum, withEntriesInHeartbeats))
	assert.Equal(t, Kept, result.Verdict, result.Observed)
}

// rightNodes holds right nodes that differ from the pages' node.
var rightNodes = map[string]func(*raft){
	"a no-op entry and a further field":                   both(withNoOp, withLogEnd),
	"a check of the quorum, and entries in heartbeats":    both(withCheckQuorum, withEntriesInHeartbeats),
	"terms of its own, and a hint that the judge guesses": both(withTermsOfItsOwn, withHints(halfWay)),
	"a pre-vote and short timeouts":                       both(withPreVote, func(n *raft) { n.timeout = 150 * time.Millisecond }),
	"a check of the quorum, and one entry at a time":      both(withCheckQuorum, oneEntryAtATime),
	"a candidate that checks only the term, and a leader that begins after its commit index": func(n *raft) {
		n.do.isVote = func(a voteArgs, r reply, _ bool) bool { return r.Success && n.term == a.Term }
		n.do.lead = func() {
			n.lead()
			for _, f := range n.followers {
				f.nextIndex = n.commitIndex + 1
			}
		}
	},
}

// The watch sees the played nodes' messages as it sees the node's. So it would object to a cluster that cannot exist.
func TestTheWrittenConversationsKeepTheRulesOfRaft(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stage  int
		change func(*raft)
	}{"ours": {7, unchanged}, "a no-op entry": {7, withNoOp}, "no elections": {6, withoutElections}} {
		t.Run(name, func(t *testing.T) {
			inSuite(t, c.stage, c.change, func(t *testing.T, s *suite) {
				_, err := s.learnDialect()
				require.NoError(t, err)
				s.askRule(s.ctx, rules[slices.IndexFunc(rules, func(r rule) bool { return r.takesSnapshot })])
				for _, r := range rules {
					if r.stage <= c.stage {
						assertPlayedNodesKeepTheRules(t, s, r)
					}
					if r.stage <= c.stage && !r.askedOnce {
						assertPlayedNodesKeepTheRules(t, s, r.onSnapshot())
					}
				}
			})
		})
	}
}

func assertPlayedNodesKeepTheRules(t *testing.T, s *suite, r rule) {
	script := r.script
	r.script = func(c *conversation) {
		defer func() {
			if c.watch != nil {
				assert.Nil(t, c.watch.Breach(), r.name)
				assert.NoError(t, c.watch.Err(), r.name)
			}
		}()
		script(c)
	}
	result := s.askRule(s.ctx, r)
	assert.False(t, result.Verdict == Broken || result.BlocksGreenVerdict(), "%s %s: %s", result.Verdict, r.name, result.Observed)
}

func TestAHabitIsAdviceForAnyRaftUnlessItDoesHarm(t *testing.T) {
	t.Parallel()
	const vouched = "07.6 a follower commits only entries that match"
	askAnyRaft := func(change func(*raft)) []Result {
		return askSome(t, Judge{Stage: 7, AnyRaft: true}, change, "only entries that match", "decrements nextIndex")
	}
	lines := notKept(askAnyRaft(withWholeTails))
	require.Len(t, lines, 1)
	assert.Contains(t, lines[0], "– "+vouched+": advice: ")

	lines = notKept(askAnyRaft(func(n *raft) {
		withWholeTails(n)
		n.do.sendHeartbeat = n.sendHeartbeat
	}))
	assert.Contains(t, lines[0], "✗ "+vouched)
}

func TestTheRulesThatNeedASnapshotAreAskedAfterAStall(t *testing.T) {
	t.Parallel()
	var stalled atomic.Bool
	results := askSome(t, Judge{Stage: 6}, both(withoutElections, both(installIf(func(n *raft, e entry) bool { return e.Index > n.commitIndex }), func(n *raft) {
		onABusyMachine(n)
		n.do.propose = func(command entry, client chan int) {
			if n.lastIndex() == 30 && !stalled.Swap(true) {
				n.hang()
			}
			n.propose(command, client)
		}
	})), "a delayed snapshot")
	assert.True(t, stalled.Load())
	assert.Contains(t, notKept(results)[0], "✗ 06.3 a delayed snapshot does not truncate the log")
}

func TestALongTestReportsItsProgress(t *testing.T) {
	t.Parallel()
	inSuite(t, 5, unchanged, func(t *testing.T, s *suite) {
		var reports [][2]int
		s.Progress = func(done, begun int) { reports = append(reports, [2]int{done, begun}) }
		stop := s.reportProgress()
		s.newConversation(s.ctx).close()
		s.newConversation(s.ctx).cancel()
		wait(s.ctx, progressInterval*5/2)
		stop()
		assert.Equal(t, [][2]int{{1, 2}, {1, 2}}, reports)
	})
}

func TestAFurtherFieldExcusesOnlyWhatItCanExplain(t *testing.T) {
	t.Parallel()
	result := askOne(t, "a snapshot replaces the log and the store", both(withLogEnd, func(n *raft) {
		n.do.install = func(snapshot entry) {
			n.install(snapshot)
			n.do.answer = func(chan int, int) {}
		}
	}))
	assert.Equal(t, Broken, result.Verdict, result.Observed)
}

// With several writers, such a leader passes its limit by a few entries, so the sample snapshot ends too late.
func TestALeaderThatCommitsABatchAtOnceIsAskedJustBehindItsCut(t *testing.T) {
	t.Parallel()
	const name = "a follower just behind the snapshot receives it"
	commitsBatches := func(n *raft) {
		n.snapshotEvery = 98
		n.do.advanceCommit = func() {
			for index := n.lastIndex(); index > n.commitIndex; index-- {
				if n.mayCommit(index) {
					n.commit(index)
				}
			}
		}
	}
	result := askOne(t, name, commitsBatches)
	assert.Equal(t, Kept, result.Verdict, result.Observed)
	for _, m := range replicationMistakes[name] {
		assert.Equal(t, Broken, askOne(t, name, both(commitsBatches, m.change)).Verdict, m.name)
	}
}

func TestDelaysDoNotMakeATimeoutRandom(t *testing.T) {
	t.Parallel()
	const name = "the election timeout is random"
	between := func(shortest, longest time.Duration) func(*raft) {
		return withTimeouts(func(n *raft) time.Duration { return shortest + time.Duration(n.rng.Int64N(int64(longest-shortest)+1)) })
	}
	asksLate := func(n *raft) {
		n.do.requestVotes = func(a voteArgs) {
			n.after(time.Duration(n.rng.Int64N(int64(200*time.Millisecond))), func() { n.requestVotes(a) })
		}
	}
	const ms = time.Millisecond
	assert.Equal(t, Unknown, askOne(t, name, both(between(400*ms, 400*ms), asksLate)).Verdict, "fixed, and delayed")
	assert.Equal(t, Kept, askOne(t, name, both(between(400*ms, 800*ms), asksLate)).Verdict, "random, and delayed")
	assert.Equal(t, Kept, askOne(t, name, between(150*ms, 300*ms)).Verdict, "the narrowest range")
	assert.Equal(t, Kept, askOne(t, name, between(1850*ms, 2000*ms)).Verdict, "the longest timeouts")
}

func TestHeartbeatsDoNotRuleOutABusyMachine(t *testing.T) {
	t.Parallel()
	const name = "an entry is committed while later ones wait"
	commitsOnlyItsLast := func(n *raft) {
		n.do.mayCommit = func(index int) bool { return n.mayCommit(n.lastIndex()) && n.mayCommit(index) }
	}
	assert.Equal(t, Broken, askOne(t, name, commitsOnlyItsLast).Verdict)
	assert.Equal(t, Unknown, askOne(t, name, both(commitsOnlyItsLast, onABusyMachine)).Verdict)
}

func TestTheTermOfASnapshotThatNeverComesIsNotTested(t *testing.T) {
	t.Parallel()
	result := askOne(t, "a snapshot keeps the term of its last entry", func(n *raft) {
		n.do.sendSnapshot = func(f *follower) {
			if len(n.followers) == 2 { // so that there is a sample
				n.sendSnapshot(f)
			}
		}
	})
	assert.Equal(t, Skipped, result.Verdict, result.Observed)
}

func TestASnapshotMayHoldTheMembers(t *testing.T) {
	t.Parallel()
	const name = "a node passes on the snapshot that it was sent"
	afterInstall := func(change func(*raft)) func(*raft) {
		return func(n *raft) {
			n.do.install = func(snapshot entry) {
				n.install(snapshot)
				change(n)
			}
		}
	}
	neverStands := func(n *raft) { n.do.campaign = func() {} }
	belongsToThree := func(n *raft) {
		n.do.sendSnapshot = func(*follower) {} // the followers that need it are no members
		if n.id > sampleClusterSize {
			neverStands(n)
		}
	}

	result := askOne(t, name, afterInstall(belongsToThree))
	assert.Equal(t, Skipped, result.Verdict, result.Observed)
	assert.Contains(t, result.Observed, "holds the list of members")
	assert.Equal(t, Broken, askOne(t, name, afterInstall(neverStands)).Verdict)
}
