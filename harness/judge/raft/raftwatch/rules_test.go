package raftwatch_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// play is a cluster whose messages a test makes up.
type play struct {
	*raftwatch.Watch
	rec *history.Recorder
	now time.Duration
}

func at(index, term int) raftwatch.Position { return raftwatch.Position{Index: index, Term: term} }

// call sends m, and the receiver answers in the same term.
func (p *play) call(from, to int, m raftwatch.Message, success bool) {
	c := p.RecordSent(from, to, m)
	c.RecordDelivery()
	c.RecordReply(raftwatch.Reply{Term: m.Term, Success: success})
	c.RecordReplyArrived()
}

func (p *play) vote(candidate, voter, term int, last raftwatch.Position) {
	p.call(candidate, voter, raftwatch.Message{Kind: raftwatch.RequestVote, Term: term, Last: last}, true)
}

func appending(term int, prev raftwatch.Position, commit int, entries ...raftwatch.Position) raftwatch.Message {
	return raftwatch.Message{Kind: raftwatch.AppendEntries, Term: term, Prev: prev, Commit: commit, Entries: entries}
}

// breach plays script on the cluster of inTerm1, and returns the rule that was broken, or "".
func breach(script func(*play)) string {
	p := inTerm1()
	script(p)

	for _, e := range p.rec.History().Events {
		if e.Kind == history.Broken {
			return e.Text
		}
	}
	return ""
}

// heartbeats has n2 accept four heartbeats, 50 ms apart, and begin an election some time after.
func heartbeats(after time.Duration) func(*play) {
	return func(p *play) {
		for range 4 {
			p.now += 50 * time.Millisecond
			p.call(1, 2, appending(1, at(3, 1), 3), true)
		}
		p.now += after
		p.vote(2, 3, 2, at(3, 1))
	}
}

// leftOver gives n1 an entry 4 that nobody else has, and elects it again in term 3. It copies that
// entry to n2.
func leftOver(p *play) {
	p.vote(1, 2, 3, at(4, 1))
	p.call(1, 2, appending(3, at(3, 1), 3, at(4, 1)), true)
}

func TestEachRuleIsNamedWhenItIsBroken(t *testing.T) {
	for want, script := range map[string]func(*play){
		"n3 acts as the leader of term 1, but n1 leads": func(p *play) { p.RecordSent(3, 2, appending(1, at(0, 0), 0)) },
		"leader of term 2, with 1 of 3 votes":           func(p *play) { p.RecordSent(1, 2, appending(2, at(3, 1), 0)) },
		"has already voted for n1": func(p *play) {
			p.RecordRestart(2, false)
			p.vote(3, 2, 1, at(0, 0))
		},
		"n2 has been in term 2, and accepts": func(p *play) {
			p.vote(2, 3, 2, at(3, 1))
			p.call(1, 2, appending(1, at(3, 1), 3), true)
		},
		"was in term 5 before its restart": func(p *play) {
			p.vote(2, 3, 5, at(3, 1))
			p.RecordRestart(2, false)
			p.vote(2, 1, 4, at(3, 1))
		},
		"now replies with term 2": func(p *play) {
			p.vote(2, 3, 3, at(3, 1))
			late := p.RecordSent(1, 2, appending(1, at(3, 1), 3))
			late.RecordDelivery()
			late.RecordReply(raftwatch.Reply{Term: 2})
		},
		"at least as up to date": func(p *play) { p.vote(3, 2, 2, at(2, 1)) },
		"n1 has acknowledged entry 3@1, and votes for n3": func(p *play) {
			p.RecordSent(1, 2, appending(1, at(3, 1), 3))
			p.vote(3, 1, 2, at(0, 0))
		},
		"not its current term":              func(p *play) { p.vote(2, 3, 2, at(3, 2)) },
		"but it has acknowledged entry 3@1": func(p *play) { p.vote(2, 3, 2, at(2, 1)) },
		"although it has acknowledged":      func(p *play) { p.call(1, 2, appending(1, at(3, 1), 0), false) },
		"nobody has ever sent it":           func(p *play) { p.call(1, 3, appending(1, at(3, 1), 3), true) },
		"only 1 of 3 nodes":                 func(p *play) { p.RecordSent(1, 2, appending(1, at(3, 1), 4, at(4, 1))) },
		"figure 8": func(p *play) {
			leftOver(p)
			p.RecordSent(1, 2, appending(3, at(4, 1), 4))
		},
		"A committed entry never changes": func(p *play) {
			p.RecordSent(1, 3, appending(1, at(3, 1), 3))
			p.vote(2, 3, 2, at(3, 1))
			p.RecordSent(2, 3, appending(2, at(2, 1), 0, at(3, 2)))
		},
		"must reset the election timer": heartbeats(10 * time.Millisecond),
	} {
		require.Contains(t, breach(script), want)
	}
}

func TestWhatARightRaftMayDoBreaksNoRule(t *testing.T) {
	read := func(name, body string) raftwatch.Message {
		m, err := raftwatch.Read(name, []byte(body))
		require.NoError(t, err)
		return m
	}
	for name, script := range map[string]func(*play){
		"an election after a silence": heartbeats(150 * time.Millisecond),
		"a vote is repeated":          func(p *play) { p.vote(1, 2, 1, at(0, 0)) },
		"a no-op entry commits an earlier term": func(p *play) {
			leftOver(p)
			p.call(1, 2, appending(3, at(4, 1), 3, at(5, 3)), true)
			p.RecordSent(1, 2, appending(3, at(5, 3), 5))
		},
		"an entry that every node has is committed": func(p *play) {
			leftOver(p)
			p.call(1, 3, appending(3, at(0, 0), 3, at(1, 1), at(2, 1), at(3, 1), at(4, 1)), true)
			p.RecordSent(1, 2, appending(3, at(4, 1), 4))
		},
		"a leader loses an entry that it had sent before it had synced it": func(p *play) {
			p.RecordRestart(1, false)
			p.vote(3, 1, 2, at(2, 1))
			p.RecordSent(3, 1, appending(2, at(2, 1), 0, at(3, 2)))
		},
		"a leader has made an entry, but sent nothing in that term": func(p *play) {
			p.vote(2, 3, 2, at(3, 1))
			p.vote(2, 3, 3, at(4, 2))
			p.call(2, 1, appending(3, at(3, 1), 0, at(4, 2)), true)
			p.vote(1, 2, 4, at(4, 2))
			p.call(1, 2, appending(4, at(4, 2), 0), true)
		},
		"a pre-vote binds nobody": func(p *play) {
			p.call(3, 2, raftwatch.Message{Kind: raftwatch.PreVote, Term: 2}, true)
			p.call(1, 2, appending(1, at(3, 1), 3), true)
		},
		"a message is answered before a later term, and seen after": func(p *play) {
			slow := p.RecordSent(1, 2, appending(1, at(3, 1), 3))
			slow.RecordDelivery()
			p.vote(2, 3, 2, at(3, 1))
			slow.RecordReply(raftwatch.Reply{Term: 1, Success: true})
		},
		"a later leader has replaced an acknowledged entry": func(p *play) {
			p.RecordSent(1, 3, appending(1, at(0, 0), 0)).RecordDelivery()
			lost := p.RecordSent(1, 3, appending(1, at(0, 0), 3, at(1, 1), at(2, 1), at(3, 1), at(4, 1), at(5, 1)))
			lost.RecordDelivery()
			lost.RecordReply(raftwatch.Reply{Term: 1, Success: true})
			p.RecordRestart(1, true)
			p.vote(2, 1, 2, at(3, 1))
			p.RecordSent(2, 3, appending(2, at(3, 1), 3, at(4, 2))).RecordDelivery()
			p.vote(3, 2, 3, at(4, 2))
		},
		"a burnt disk has forgotten its vote": func(p *play) {
			p.RecordRestart(2, true)
			p.vote(3, 2, 1, at(0, 0))
		},
		"a follower denies what is in its snapshot": func(p *play) {
			p.call(1, 2, appending(1, at(3, 1), 3), true)
			p.call(1, 2, appending(1, at(2, 1), 3), false)
		},
		"a follower answers with its commit index, and takes no entries": func(p *play) {
			p.call(1, 2, appending(1, at(3, 1), 3), true)
			reply, err := raftwatch.Message{}.ReadReply([]byte(`{"Term":1,"Success":true,"MatchIndex":3}`))
			require.NoError(t, err)
			c := p.RecordSent(1, 2, appending(1, at(2, 1), 3, at(3, 1), at(4, 1)))
			c.RecordDelivery()
			c.RecordReply(reply)
			p.call(1, 2, appending(1, at(4, 1), 3, at(5, 1)), false)
		},
		"a follower has only the first chunk of a snapshot": func(p *play) {
			p.call(1, 3, read("InstallSnapshot", `{"Term":1,"LastIncludedIndex":3,"LastIncludedTerm":1,"Done":false}`), true)
			p.RecordSent(3, 2, raftwatch.Message{Kind: raftwatch.RequestVote, Term: 2})
		},
		"a request with a further flag wins real votes": func(p *play) {
			p.call(2, 3, read("RequestVote", `{"Term":2,"LastLogIndex":3,"LastLogTerm":1,"Transfer":true}`), true)
			p.RecordSent(2, 3, appending(2, at(3, 1), 3))
		},
		"a leader hands over": func(p *play) {
			for range 4 {
				p.call(1, 2, appending(1, at(3, 1), 3), true)
			}
			p.call(1, 2, read("TimeoutNow", `{"Term":1}`), true)
			p.vote(2, 3, 2, at(3, 1))
		},
		"a request for a vote is written after the no-op entry": func(p *play) {
			p.vote(2, 3, 2, at(3, 1))
			p.RecordSent(2, 1, raftwatch.Message{Kind: raftwatch.RequestVote, Term: 2, Last: at(4, 2)})
		},
		"the votes could not be read": func(p *play) {
			p.StopOnUnreadable(errors.New("a reply is not JSON"))
			p.RecordSent(2, 3, appending(2, at(3, 1), 0))
		},
	} {
		t.Run(name, func(t *testing.T) { require.Empty(t, breach(script)) })
	}
}
