package raftrules

import (
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
)

// peer is a played node: a right Raft without commands, timers or a disk. It is what keeps a script or a
// seed from choosing a message that no right node could send.
type peer struct {
	id, clusterSize int
	term, votedFor  int
	log             []int // the term of each entry, from index 0
	commitIndex     int

	votes      map[int]bool // while it is a candidate: who has voted for it
	matchIndex map[int]int  // while it leads: the last entry that each other node has acknowledged
}

// clone returns the state of p as a follower, which later messages do not change.
func (p *peer) clone() peer {
	return peer{id: p.id, term: p.term, votedFor: p.votedFor, log: slices.Clone(p.log), commitIndex: p.commitIndex}
}

func (p *peer) leads() bool { return p.matchIndex != nil }

func (p *peer) quorum() int { return p.clusterSize/2 + 1 }

func (p *peer) entryAt(index int) raftwatch.Position { return entryAt(index, p.log[index]) }

func (p *peer) lastEntry() raftwatch.Position { return p.entryAt(len(p.log) - 1) }

// hasEntry goes by the index alone if a term is missing, as it is until a store has come to task 07.5.
func (p *peer) hasEntry(entry raftwatch.Position) bool {
	return entry.Index < len(p.log) && (p.log[entry.Index] == entry.Term || p.log[entry.Index] == 0 || entry.Term == 0)
}

// committedEntryReplacedBy returns an entry that p knows to be committed, and would lose by accepting m.
func (p *peer) committedEntryReplacedBy(m raftwatch.Message) (lost raftwatch.Position, found bool) {
	i := slices.IndexFunc(m.Entries, func(e raftwatch.Position) bool {
		return e.Index <= min(p.commitIndex, p.lastEntry().Index) && !p.hasEntry(e)
	})
	if i < 0 || m.Term < p.term || !p.hasEntry(m.Prev) {
		return lost, false
	}
	return p.entryAt(m.Entries[i].Index), true
}

func (p *peer) observeTerm(term int) {
	if term > p.term {
		p.term, p.votedFor = term, 0
		p.votes, p.matchIndex = nil, nil
	}
}

// campaign makes p a candidate in a later term, as if its timer had run out often enough.
func (p *peer) campaign(term int) raftwatch.Message {
	p.observeTerm(term)
	p.votedFor, p.votes = p.id, map[int]bool{p.id: true}
	return voteRequest(p.term, p.lastEntry())
}

// propose appends that many entries to the leader's log.
func (p *peer) propose(count int) { p.log = append(p.log, slices.Repeat([]int{p.term}, count)...) }

// appendRequest returns the leader's AppendEntries for its entries after prev, up to last. A leader may send
// any stretch of its log.
func (p *peer) appendRequest(prev, last int) raftwatch.Message {
	m := inTerm(p.term, heartbeat(p.entryAt(prev), p.commitIndex))
	for index := prev + 1; index <= last; index++ {
		m.Entries = append(m.Entries, p.entryAt(index))
	}
	return m
}

// handleRequest is figure 2 for a request. An InstallSnapshot needs the log that its snapshot stands for.
func (p *peer) handleRequest(from int, m raftwatch.Message, covered []int) raftwatch.Reply {
	p.observeTerm(m.Term)
	r := raftwatch.Reply{Term: p.term}
	switch {
	case m.Term < p.term:
	case m.Kind == raftwatch.RequestVote:
		r.Success = p.handleRequestVote(from, m.Last)
	case m.Partial:
		p.votes, r.Success = nil, true
	case m.Kind == raftwatch.InstallSnapshot:
		p.votes = nil
		if !p.hasEntry(m.Last) {
			p.log = slices.Clone(covered)
		}
		p.commitIndex, r.Success = max(p.commitIndex, m.Last.Index), true
	default:
		p.votes = nil
		r.Success = p.handleAppend(m)
	}
	return r
}

func (p *peer) handleRequestVote(candidate int, last raftwatch.Position) bool {
	free := p.votedFor == 0 || p.votedFor == candidate
	if !free || last.Before(p.lastEntry()) {
		return false
	}
	p.votedFor = candidate
	return true
}

func (p *peer) handleAppend(m raftwatch.Message) bool {
	if !p.hasEntry(m.Prev) {
		return false
	}
	for _, e := range m.Entries {
		if !p.hasEntry(e) {
			p.log = append(p.log[:e.Index], e.Term)
		}
	}
	p.commitIndex = max(p.commitIndex, min(m.Commit, m.End().Index))
	return true
}

// handleReply is figure 2 for the reply to m.
func (p *peer) handleReply(from int, m raftwatch.Message, r raftwatch.Reply) {
	p.observeTerm(r.Term)
	switch {
	case !r.Success || m.Term != p.term:
	case m.FromLeader() && p.leads():
		p.matchIndex[from] = max(p.matchIndex[from], m.End().Index)
		p.advanceCommit()
	case m.Kind == raftwatch.RequestVote && p.votes != nil:
		p.votes[from] = true
		if len(p.votes) >= p.quorum() {
			p.votes, p.matchIndex = nil, map[int]int{}
		}
	}
}

func (p *peer) advanceCommit() {
	for index := p.commitIndex + 1; index < len(p.log); index++ {
		copies := 1
		for _, match := range p.matchIndex {
			if match >= index {
				copies++
			}
		}
		if copies >= p.quorum() && p.log[index] == p.term {
			p.commitIndex = index
		}
	}
}
