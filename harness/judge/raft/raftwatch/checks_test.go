package raftwatch_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/topology"
)

// A boundary is a script that breaks a rule if it is given the number bad, and none if it is given good.
type boundary struct {
	name      string
	bad, good int
	node      int    // the node at fault
	words     string // a part of the complaint
	script    func(p *play, n int)
}

// testBoundaries plays both sides of each boundary, each time on a new cluster.
func testBoundaries(t *testing.T, newCluster func() *play, all []boundary) {
	for _, b := range all {
		t.Run(b.name, func(t *testing.T) {
			red, green := newCluster(), newCluster()
			b.script(red, b.bad)
			require.NotNil(t, red.Breach())
			assert.Contains(t, red.Breach().Text, b.words)
			assert.Equal(t, b.node, red.Breach().Node)

			b.script(green, b.good)
			assert.Nil(t, green.Breach())
			assert.NoError(t, green.Err())
		})
	}
}

func newPlay(g topology.Group) *play {
	p := new(play)
	p.rec = history.NewRecorderBy(history.Header{}, func() int64 { return int64(p.now) })
	p.Watch = raftwatch.NewGroupWatch(p.rec, g)
	return p
}

// inTerm1 returns three nodes, of which n1 leads term 1 and has copied entries 1 to 3 to n2.
func inTerm1() *play {
	p := newPlay(topology.NewGroup("", 3))
	p.vote(1, 2, 1, at(0, 0))
	p.call(1, 2, appending(1, at(0, 0), 0, at(1, 1), at(2, 1), at(3, 1)), true)
	p.now += time.Second
	return p
}

// withoutTerms is inTerm1 for stages 05 and 06.
func withoutTerms() *play {
	p := newPlay(topology.NewGroup("", 3))
	p.call(1, 2, appending(0, at(0, 0), 0, at(1, 0), at(2, 0), at(3, 0)), true)
	return p
}

func asking(term int, last raftwatch.Position) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.RequestVote, Term: term, Last: last}
}

func snapshot(term int, last raftwatch.Position) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.InstallSnapshot, Term: term, Last: last}
}

// answer delivers m and has it answered with reply, which is lost.
func (p *play) answer(from, to int, m raftwatch.Message, reply raftwatch.Reply) *raftwatch.Call {
	c := p.RecordSent(from, to, m)
	c.RecordDelivery()
	c.RecordReply(reply)
	return c
}

// beat has n2 accept heartbeats, the given number of milliseconds apart.
func (p *play) beat(times, apart int) {
	for range times {
		p.now += time.Duration(apart) * time.Millisecond
		p.call(1, 2, appending(1, at(3, 1), 3), true)
	}
}

func TestChecksOfALeader(t *testing.T) {
	testBoundaries(t, inTerm1, []boundary{
		{"one leader per term", 3, 1, 3, "but n1 leads", func(p *play, leader int) { p.RecordSent(leader, 2, appending(1, at(0, 0), 0)) }},
		{"a refusal is not a vote", 0, 1, 2, "with 1 of 3 votes", func(p *play, granted int) {
			p.call(2, 3, asking(2, at(3, 1)), granted == 1)
			p.RecordSent(2, 3, appending(2, at(3, 1), 0))
		}},
		{"a message leaves out no entry", 5, 0, 1, "leaves out entry 5", func(p *play, leftOut int) {
			m := appending(1, at(3, 1), 0, at(4, 1), at(5, 1))
			m.LeftOut = leftOut
			p.RecordSent(1, 2, m)
		}},
		{"a leader gives an entry one term", 2, 1, 1, "has called it 3@1 before", func(p *play, term int) {
			p.vote(1, 2, 2, at(3, 1))
			p.RecordSent(1, 2, appending(2, at(3, 1), 0))
			p.RecordSent(1, 3, appending(2, at(3, term), 0))
		}},
		{"a commit index needs a quorum", 4, 3, 1, "only 1 of 3", func(p *play, commit int) { p.RecordSent(1, 2, appending(1, at(3, 1), commit, at(4, 1))) }},
		{"a snapshot needs a quorum", 4, 3, 1, "only 1 of 3", func(p *play, last int) { p.RecordSent(1, 3, snapshot(1, at(last, 1))) }},
		{"a reply acknowledges only its own message", 5, 4, 1, "only 1 of 3", func(p *play, commit int) {
			p.RecordSent(1, 2, appending(1, at(3, 1), 3, at(4, 1), at(5, 1)))
			p.call(1, 2, appending(1, at(3, 1), 3, at(4, 1)), true)
			p.RecordSent(1, 2, appending(1, at(5, 1), commit))
		}},
		{"a reply with a number acknowledges at most what was sent", 6, 5, 1, "only 1 of 3", func(p *play, commit int) {
			reply, _ := raftwatch.Message{}.ReadReply([]byte(`{"Term":1,"Success":true,"MatchIndex":5}`))
			p.RecordSent(1, 2, appending(1, at(3, 1), 3, at(4, 1), at(5, 1)))
			p.answer(1, 2, appending(1, at(3, 1), 3), reply).RecordReplyArrived()
			p.RecordSent(1, 2, appending(1, at(5, 1), commit))
		}},
		{"only its own term is committed by counting", 1, 3, 1, "figure 8", func(p *play, term int) {
			p.vote(1, 2, 3, at(3, 1))
			p.call(1, 2, appending(3, at(3, 1), 3, at(4, term)), true)
			p.RecordSent(1, 2, appending(3, at(4, term), 4))
		}},
		{"a committed entry stays", 2, 1, 2, "never changes", func(p *play, term int) {
			p.RecordSent(1, 3, appending(1, at(3, 1), 3))
			p.vote(2, 3, 2, at(3, 1))
			p.RecordSent(2, 3, appending(2, at(3, term), 0))
		}},
		{"a deposed leader need not have a committed entry", 3, 1, 1, "never changes", func(p *play, term int) {
			p.vote(2, 3, 2, at(3, 1))
			p.call(2, 3, appending(2, at(0, 0), 0, at(1, 1), at(2, 1), at(3, 1), at(4, 2)), true)
			p.RecordSent(2, 3, appending(2, at(4, 2), 4))
			p.call(1, 3, raftwatch.Message{Kind: raftwatch.PreVote, Term: 3}, true)
			p.RecordSent(1, 3, appending(term, at(3, 1), 0, at(4, 1)))
		}},
	})
}

func TestChecksOfACandidate(t *testing.T) {
	testBoundaries(t, inTerm1, []boundary{
		{"asking is voting for itself", 2, 3, 3, "has already voted for n2", func(p *play, term int) {
			p.vote(2, 3, 2, at(3, 1))
			p.RecordSent(3, 1, asking(term, at(0, 0)))
		}},
		{"its term outlives a restart", 4, 5, 2, "before its restart", func(p *play, term int) {
			p.RecordSent(2, 3, asking(5, at(3, 1)))
			p.RecordRestart(2, false)
			p.RecordSent(2, 3, asking(term, at(3, 1)))
		}},
		{"a restarted leader needs a new term", 1, 2, 1, "before its restart", func(p *play, term int) {
			p.RecordRestart(1, false)
			p.RecordSent(1, 3, asking(term, at(3, 1)))
		}},
		{"its term is not before its last entry's", 2, 4, 2, "has been in term 3, and has entry 4@3", func(p *play, term int) {
			p.vote(1, 2, 3, at(3, 1))
			p.RecordSent(2, 3, asking(term, at(4, 3)))
		}},
		{"its last entry is of an earlier term", 2, 1, 2, "not its current term", func(p *play, term int) { p.RecordSent(2, 3, asking(2, at(3, term))) }},
		{"its last entry is not of the future", 3, 1, 2, "not its current term", func(p *play, term int) { p.RecordSent(2, 3, asking(2, at(3, term))) }},
		{"it has what it acknowledged", 2, 3, 2, "but it has acknowledged", func(p *play, last int) { p.RecordSent(2, 3, asking(2, at(last, 1))) }},
	})
}

func TestChecksOfWhatANodeSaysAboutItsLog(t *testing.T) {
	testBoundaries(t, inTerm1, []boundary{
		{"an entry does not take the term in which it is cut", 2, 1, 2, "no such entry: n1, which led term 2, had entry 3@1", func(p *play, term int) {
			p.vote(1, 2, 2, at(3, 1))
			p.call(1, 2, appending(2, at(3, 1), 0), true)
			p.RecordSent(2, 3, asking(3, at(3, term)))
		}},
		{"it has only what it was sent", 4, 3, 2, "nobody has ever sent it", func(p *play, last int) {
			p.LogsStartEmpty()
			p.RecordSent(2, 3, asking(2, at(last, 1)))
		}},
	})
}

func TestChecksOfTheElectionTimer(t *testing.T) {
	const words = "must reset the election timer"
	timeOut := func(p *play, term int) { p.RecordSent(2, 3, asking(term, at(3, 1))) }
	testBoundaries(t, inTerm1, []boundary{
		{"after a silence", 99, 100, 2, words, func(p *play, silence int) {
			p.beat(3, 50)
			p.now += time.Duration(silence) * time.Millisecond
			timeOut(p, 2)
		}},
		{"after few heartbeats", 3, 2, 2, words, func(p *play, times int) { p.beat(times, 50); timeOut(p, 2) }},
		{"after rare heartbeats", 100, 101, 2, words, func(p *play, apart int) { p.beat(3, apart); timeOut(p, 2) }},
		{"in a later election", 2, 3, 2, words, func(p *play, term int) { p.beat(3, 50); timeOut(p, term) }},
		{"in a term that it has heard of", 1, 2, 2, words, func(p *play, heardOf int) {
			p.beat(3, 50)
			p.answer(1, 2, appending(1, at(9, 1), 3), raftwatch.Reply{Term: heardOf})
			timeOut(p, 2)
		}},
		{"after a restart", 3, 2, 2, words, func(p *play, node int) { p.beat(3, 50); p.RecordRestart(node, false); timeOut(p, 2) }},
		{"after a hold-up", 3, 2, 2, words, func(p *play, node int) { p.beat(3, 50); p.SlowUntil(node, int64(p.now)); timeOut(p, 2) }},
	})
}

func TestChecksOfAReply(t *testing.T) {
	// replyInTerm takes n2 to term 3, and has it answer m in the term that the script is given.
	replyInTerm := func(m raftwatch.Message, success bool) func(*play, int) {
		return func(p *play, term int) {
			p.vote(1, 2, 3, at(3, 1))
			p.answer(1, 2, m, raftwatch.Reply{Term: term, Success: success})
		}
	}
	testBoundaries(t, inTerm1, []boundary{
		{"the term of a refusal", 2, 3, 2, "now replies with term 2", replyInTerm(appending(1, at(3, 1), 0), false)},
		{"the term of a vote", 2, 3, 2, "now replies with term 2", replyInTerm(asking(4, at(3, 1)), true)},
		{"the term of an acknowledgement, if any", 2, 0, 2, "now replies with term 2", replyInTerm(appending(3, at(3, 1), 0), true)},
		{"an earlier term is refused", 1, 0, 2, "and accepts n1's", func(p *play, accepted int) {
			p.RecordSent(2, 3, asking(2, at(3, 1)))
			p.answer(1, 2, appending(1, at(3, 1), 3), raftwatch.Reply{Term: 2, Success: accepted == 1})
		}},
		{"one vote per term", 1, 2, 2, "has already voted for n1", func(p *play, term int) { p.vote(3, 2, term, at(3*(term-1), term-1)) }},
		{"a shorter log gets no vote", 2, 3, 2, "up to date", func(p *play, last int) { p.vote(3, 2, 2, at(last, 1)) }},
		{"a longer log of an earlier term gets no vote", 1, 2, 2, "up to date", func(p *play, term int) {
			p.vote(1, 2, 2, at(3, 1))
			p.call(1, 2, appending(2, at(3, 1), 0, at(4, 2)), true)
			p.vote(3, 2, 3, at(9, term))
		}},
		{"a late request for a vote is not compared", 2, 1, 2, "up to date", func(p *play, term int) { p.vote(1, 2, term, at(0, 0)) }},
		{"the previous entry was sent", 4, 3, 2, "must check PrevLogIndex", func(p *play, prev int) { p.call(1, 2, appending(1, at(prev, 1), 0), true) }},
		{"entry 1 need not be sent", 2, 1, 3, "nobody has ever sent", func(p *play, prev int) { p.call(1, 3, appending(1, at(prev, 1), 0), true) }},
		{"the previous entry has the right term", 2, 1, 2, "must check PrevLogIndex", func(p *play, term int) {
			p.vote(1, 2, 2, at(3, 1))
			p.call(1, 2, appending(2, at(3, term), 0), true)
		}},
		{"a snapshot stands for its entries", 2, 3, 3, "nobody has ever sent", func(p *play, last int) {
			p.call(1, 3, snapshot(1, at(last, 1)), true)
			p.call(1, 3, appending(1, at(3, 1), 0), true)
		}},
		{"an acknowledged entry is not denied", 3, 4, 2, "only at a conflicting entry", func(p *play, prev int) { p.call(1, 2, appending(1, at(prev, 1), 0), false) }},
		{"a committed entry may be denied", 2, 3, 2, "although it has acknowledged", func(p *play, commit int) { p.call(1, 2, appending(1, at(3, 1), commit), false) }},
		{"a refusal may be about the term", 1, 2, 2, "although it has acknowledged", func(p *play, term int) {
			p.answer(1, 2, appending(1, at(3, 1), 0), raftwatch.Reply{Term: term})
		}},
	})
}

func TestWhatBindsANodeToAnEntry(t *testing.T) {
	const words = "but it has acknowledged"
	withNumber, _ := raftwatch.Message{}.ReadReply([]byte(`{"Term":1,"Success":true,"MatchIndex":4}`))
	testBoundaries(t, inTerm1, []boundary{
		{"a shorter message takes nothing back", 2, 3, 2, words, func(p *play, last int) {
			p.call(1, 2, appending(1, at(1, 1), 0), true)
			p.RecordSent(2, 3, asking(2, at(last, 1)))
		}},
		{"entries that overlap the commit index", 3, 4, 2, words, func(p *play, last int) {
			p.call(1, 2, appending(1, at(2, 1), 3, at(3, 1), at(4, 1)), true)
			p.RecordSent(2, 3, asking(2, at(last, 1)))
		}},
		{"a reply with a number may be about the commit index", 0, 3, 2, words, func(p *play, commit int) {
			p.answer(1, 2, appending(1, at(2, 1), commit, at(3, 1), at(4, 1)), withNumber)
			p.RecordSent(2, 3, asking(2, at(3, 1)))
		}},
		{"a later leader may have cut its log", 1, 2, 2, words, func(p *play, reached int) {
			p.vote(3, 1, 2, at(2, 1))
			p.RecordSent(3, reached, appending(2, at(2, 1), 0, at(3, 2))).RecordDelivery()
			p.RecordSent(2, 3, asking(3, at(2, 1)))
		}},
		{"a leader's own copy, if the quorum needed it", 2, 3, 1, words, func(p *play, follower int) {
			p.call(1, follower, appending(1, at(0, 0), 0, at(1, 1), at(2, 1), at(3, 1)), true)
			p.RecordSent(1, 2, appending(1, at(3, 1), 3))
			p.RecordSent(1, 2, asking(2, at(2, 1)))
		}},
		{"a late request was written before the entry", 2, 1, 1, words, func(p *play, term int) {
			p.RecordSent(1, 2, appending(1, at(3, 1), 3))
			p.RecordSent(1, 3, asking(term, at(0, 0)))
		}},
		{"a later leader may overtake a request for a vote", 1, 2, 2, "up to date", func(p *play, reached int) {
			p.vote(3, 1, 2, at(2, 1))
			slow := p.RecordSent(1, 2, asking(3, at(2, 1)))
			slow.RecordDelivery()
			p.RecordSent(3, reached, appending(2, at(2, 1), 0, at(3, 2))).RecordDelivery()
			slow.RecordReply(raftwatch.Reply{Term: 3, Success: true})
		}},
	})
}

func TestChecksWithoutTerms(t *testing.T) {
	testBoundaries(t, withoutTerms, []boundary{
		{"no gaps", 4, 3, 2, ". A follower must refuse entries that would leave a gap", func(p *play, prev int) { p.call(1, 2, appending(0, at(prev, 0), 0), true) }},
		{"no denial", 3, 4, 2, "delayed or duplicated", func(p *play, prev int) { p.call(1, 2, appending(0, at(prev, 0), 0), false) }},
		{"a restarted leader may trust its log", 2, 1, 1, "only 1 of 3", func(p *play, node int) {
			p.RecordRestart(node, false)
			p.RecordSent(1, 2, appending(0, at(3, 0), 0))
			p.RecordSent(1, 2, appending(0, at(3, 0), 4, at(4, 0)))
		}},
		{"but only once", 5, 4, 1, "only 1 of 3", func(p *play, commit int) {
			p.RecordRestart(1, false)
			p.RecordSent(1, 2, appending(0, at(3, 0), 4, at(4, 0)))
			p.RecordSent(1, 2, appending(0, at(4, 0), commit, at(5, 0)))
		}},
	})
}

func TestMessagesThatLackTheirTermEndTheChecks(t *testing.T) {
	for _, m := range []raftwatch.Message{asking(0, at(3, 0)), appending(0, at(0, 0), 0)} {
		p := withoutTerms()
		p.RecordSent(2, 3, m)
		assert.ErrorContains(t, p.Err(), string(m.Kind)+" has no field Term")
		assert.Nil(t, p.Breach())
	}
}

func TestAQuorumIsMostOfTheMembers(t *testing.T) {
	threeOfFive := func() *play { return newPlay(topology.Group{Nodes: 5, Members: []int{1, 2, 3}}) }
	testBoundaries(t, threeOfFive, []boundary{
		{"a vote", 4, 2, 1, "with 1 of 3 votes", func(p *play, voter int) {
			p.vote(1, voter, 1, at(0, 0))
			p.RecordSent(1, 2, appending(1, at(0, 0), 0))
		}},
		{"its own vote", 4, 1, 4, "with 1 of 3 votes", func(p *play, candidate int) {
			p.vote(candidate, 2, 1, at(0, 0))
			p.RecordSent(candidate, 2, appending(1, at(0, 0), 0))
		}},
		{"a copy", 4, 2, 1, "only 1 of 3", func(p *play, follower int) {
			p.call(1, follower, appending(0, at(0, 0), 0, at(1, 0)), true)
			p.RecordSent(1, 2, appending(0, at(1, 0), 1))
		}},
	})
	testBoundaries(t, func() *play { return newPlay(topology.NewGroup("", 5)) }, []boundary{
		{"each of five members votes once", 2, 3, 1, "with 2 of 5 votes", func(p *play, voter int) {
			p.vote(1, 2, 1, at(0, 0))
			p.vote(1, voter, 1, at(0, 0))
			p.RecordSent(1, 2, appending(1, at(0, 0), 0))
		}},
		{"each of five members has one copy", 2, 3, 1, "only 2 of 5", func(p *play, follower int) {
			p.call(1, 2, appending(0, at(0, 0), 0, at(1, 0)), true)
			p.call(1, follower, appending(0, at(0, 0), 0, at(1, 0)), true)
			p.RecordSent(1, 2, appending(0, at(1, 0), 1))
		}},
	})
}
