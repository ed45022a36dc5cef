package raftrules

import (
	"slices"

	"zeyrho/harness/internal/yours/raftwatch"
)

// peer is a played node in a random conversation: a right Raft without commands, timers or a disk. It
// is what keeps a seed from choosing a message that no right node could send.
type peer struct {
	id, size       int
	term, votedFor int
	log            []int // the term of each entry, from index 0
	commit         int

	votes map[int]bool // while it is a candidate: who has voted for it
	match map[int]int  // while it leads: the last entry that each other node has acknowledged
}

func (p *peer) leads() bool { return p.match != nil }

func (p *peer) quorum() int { return p.size/2 + 1 }

func (p *peer) at(index int) raftwatch.Position { return at(index, p.log[index]) }

func (p *peer) last() raftwatch.Position { return p.at(len(p.log) - 1) }

func (p *peer) has(entry raftwatch.Position) bool {
	return entry.Index < len(p.log) && p.at(entry.Index) == entry
}

func (p *peer) observe(term int) {
	if term > p.term {
		p.term, p.votedFor = term, 0
		p.votes, p.match = nil, nil
	}
}

// campaign makes p a candidate in a later term, as if its timer had run out often enough.
func (p *peer) campaign(term int) raftwatch.Message {
	p.observe(term)
	p.votedFor, p.votes = p.id, map[int]bool{p.id: true}
	return voteRequest(p.term, p.last())
}

// propose appends that many entries to the leader's log.
func (p *peer) propose(count int) { p.log = append(p.log, slices.Repeat([]int{p.term}, count)...) }

// entries returns the leader's AppendEntries for its entries after prev, up to last. A leader may send
// any stretch of its log.
func (p *peer) entries(prev, last int) raftwatch.Message {
	m := inTerm(p.term, heartbeat(p.at(prev), p.commit))
	for index := prev + 1; index <= last; index++ {
		m.Entries = append(m.Entries, p.at(index))
	}
	return m
}

// receive is figure 2 for a request. An InstallSnapshot needs the log that its snapshot stands for.
func (p *peer) receive(from int, m raftwatch.Message, covered []int) raftwatch.Reply {
	p.observe(m.Term)
	r := raftwatch.Reply{Term: p.term}
	switch {
	case m.Term < p.term:
	case m.Kind == raftwatch.RequestVote:
		r.Success = p.vote(from, m.Last)
	case m.Kind == raftwatch.InstallSnapshot:
		p.votes = nil
		if !p.has(m.Last) {
			p.log = slices.Clone(covered)
		}
		p.commit, r.Success = max(p.commit, m.Last.Index), true
	default:
		p.votes = nil
		r.Success = p.append(m)
	}
	return r
}

func (p *peer) vote(candidate int, last raftwatch.Position) bool {
	free := p.votedFor == 0 || p.votedFor == candidate
	if !free || last.Before(p.last()) {
		return false
	}
	p.votedFor = candidate
	return true
}

func (p *peer) append(m raftwatch.Message) bool {
	if !p.has(m.Prev) {
		return false
	}
	for _, e := range m.Entries {
		if !p.has(e) {
			p.log = append(p.log[:e.Index], e.Term)
		}
	}
	p.commit = max(p.commit, min(m.Commit, m.End().Index))
	return true
}

// hear is figure 2 for the reply to m. It reports whether p has just won an election.
func (p *peer) hear(from int, m raftwatch.Message, r raftwatch.Reply) (won bool) {
	p.observe(r.Term)
	switch {
	case !r.Success || m.Term != p.term:
	case m.FromLeader() && p.leads():
		p.match[from] = max(p.match[from], m.End().Index)
		p.advanceCommit()
	case m.Kind == raftwatch.RequestVote && p.votes != nil:
		p.votes[from] = true
		if len(p.votes) >= p.quorum() {
			p.votes, p.match = nil, map[int]int{}
			return true
		}
	}
	return false
}

func (p *peer) advanceCommit() {
	for index := p.commit + 1; index < len(p.log); index++ {
		copies := 1
		for _, match := range p.match {
			if match >= index {
				copies++
			}
		}
		if copies >= p.quorum() && p.log[index] == p.term {
			p.commit = index
		}
	}
}
