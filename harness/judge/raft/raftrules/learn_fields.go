package raftrules

import (
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/slicesx"
)

// This file collects the observations from which fields.go works out what further fields mean.

// observeRequest learns from a request of the node that leads while the dialect is learnt.
func (c *conversation) observeRequest(m *call) {
	const enough = 50
	kind := sampleKindOf(m.Message)
	if m.isKind(raftwatch.InstallSnapshot) || len(c.requestsSeen[kind]) == enough {
		return
	}
	seen := observation{situation{Message: m.Message, from: c.nodeID, to: m.to}, parseObject(m.body)}
	c.requestsSeen[kind] = append(c.requestsSeen[kind], seen)
	c.requestForms[kind] = form{fields: furtherFields(c.requestsSeen[kind], knownInRequests, field.meaningInRequests)}
}

// needsProbes reports whether the store may have further fields that are not understood yet.
func (s *suite) needsProbes() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.replyForms {
		if len(f.fields) > 0 {
			return true
		}
	}
	for _, f := range s.requestForms {
		if slices.ContainsFunc(f.fields, func(one field) bool { return one.meaning == nil }) {
			return true
		}
	}
	return s.AnyRaft
}

// probe is a conversation that judges nothing. A played twin gets the same requests as the node, so the judge knows
// the state in which the node has written each reply.
type probe struct {
	*conversation
	twin   *peer
	sender int
	seen   map[replyKind][]observation
}

// learnReplies runs script on two new nodes with different numbers, and learns from their replies.
func (s *suite) learnReplies(script func(*probe)) {
	probes := slicesx.MapConcurrently([]int{2, 3}, func(id int) *probe {
		p := &probe{s.newConversation(s.ctx), &peer{id: id, log: []int{0}}, 1, map[replyKind][]observation{}}
		defer p.close()
		p.skipsQueue = true
		p.run(func(*conversation) {
			p.startNode(id)
			script(p)
		})
		return p
	})

	s.mu.Lock()
	defer s.mu.Unlock()
	for kind, seen := range probes[0].seen {
		s.replyForms[kind] = newReplyForm(append(seen, probes[1].seen[kind]...))
	}
}

// ask sends m, and reports whether the node replies as its twin does. Only such a reply is kept.
func (p *probe) ask(m raftwatch.Message) bool {
	q, _ := p.encodeRequest(p.sender, m)
	a := p.client.SendWithin(p.ctx, maxWait, q, p.nodes)
	p.skipUnlessApplicable(a.Err == nil, "no reply")
	got, replied := replyIn(a, m)
	want := p.twin.handleRequest(p.sender, m, slices.Repeat([]int{m.Last.Term}, m.Last.Index+1))
	if !replied || got.Success != want.Success || p.holdsElections && got.Term != want.Term {
		return false
	}
	s := situation{Message: m, from: p.sender, to: p.nodeID, request: parseObject([]byte(q.Body)), receiver: p.twin.clone()}
	kind := replyKindOf(s, want)
	p.seen[kind] = append(p.seen[kind], observation{s, parseObject([]byte(a.Text))})
	return true
}

// askInNewTerm has the other played node send m, in a term that the node's timer cannot have reached.
func (p *probe) askInNewTerm(m raftwatch.Message) bool {
	p.changeSender()
	return p.ask(inTerm(max(m.Term, p.twin.term)+termJump+p.nodeID, m))
}

func (p *probe) changeSender() {
	if p.holdsElections {
		p.sender = p.peersAfter(p.peer(p.sender))[0].id
	}
}

// offer sends the entries of leader after prev, up to last.
func (p *probe) offer(leader *peer, prev, last int) bool {
	m := leader.appendRequest(prev, last)
	p.prepareEntries(leader, m)
	return p.askInNewTerm(m)
}

// logOf returns a played node with that many entries of each term.
func (p *probe) logOf(each int, terms ...int) *peer {
	leader := &peer{log: []int{0}}
	for _, term := range terms {
		if p.holdsElections {
			leader.term = term
		}
		leader.propose(each)
	}
	return leader
}

// provokeReplies has the node give each kind of reply, but that to a snapshot. The numbers are chosen so
// that no two quantities agree throughout.
func (p *probe) provokeReplies() {
	if !p.hasSample(entrySample) || p.refusesCopies {
		p.provokeVotes()
		return
	}
	run := 4 * p.nodeID // entries in each term
	leader := p.logOf(run, 10, 20, 30, 40, 50)
	end := 4 * run

	p.offer(leader, run, run)
	for _, stretch := range [][2]int{{0, 0}, {0, run + 2}, {run + 2, end}, {run, 2 * run}, {run, end}, {run + 1, run + 1}, {run, end}, {end, end}} {
		leader.commitIndex = min(stretch[0], run-3)
		if !p.offer(leader, stretch[0], stretch[1]) {
			p.mindsGuesses.Store(true)
		}
	}
	p.offer(leader, end+3, end+5)
	if !p.holdsElections {
		return
	}

	for range 2 {
		p.changeSender()
		p.ask(inTerm(p.twin.term-termJump/2, heartbeat(leader.entryAt(run), 0)))
	}
	p.provokeVotes()
	if p.entriesHaveTerms() { // last, and from the end: some followers cut their logs as they refuse
		earlier, later := p.logOf(run, 10, 20, 25, 25, 25), p.logOf(run, 10, 60, 60)
		p.offer(earlier, end+2, end+2)
		p.offer(earlier, end-2, end)
		p.offer(later, 2*run+3, 2*run+4)
		p.offer(later, run+2, run+2)
	}
}

func (p *probe) provokeVotes() {
	if !p.holdsElections {
		return
	}
	last := p.twin.lastEntry()
	m := voteRequest(0, entryAt(2*last.Index, last.Term+p.nodeID))
	for began := time.Now(); !p.askInNewTerm(m); p.watchMessages(func(*call) {}) { // see askUntilHeard
		if time.Since(began) > maxWait/2 {
			p.mindsGuesses.Store(true)
			return
		}
	}
	for range 2 {
		p.askInNewTerm(m)
		p.changeSender()
		p.ask(inTerm(p.twin.term, m))
		p.ask(inTerm(p.twin.term-termJump/2, m))
		p.changeSender()
	}
}

// learnSnapshotReply learns how the store acknowledges the snapshot that the node has sent. The node keeps leading meanwhile.
func (c *conversation) learnSnapshotReply(snapshot *call) {
	if snapshot.Partial || !c.needsProbes() {
		return
	}
	var learnt atomic.Bool
	c.tasks.Go(func() {
		defer learnt.Store(true)
		c.learnReplies(func(p *probe) {
			p.probedSnapshot = snapshot.body
			p.askInNewTerm(snapshot.Message)
		})
	})
	c.happensWithin(maxWait, func(*call) bool { return learnt.Load() })
}
