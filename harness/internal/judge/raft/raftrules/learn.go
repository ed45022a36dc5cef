package raftrules

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"time"

	"zeyrho/harness/internal/judge/raft/raftwatch"
)

// startRule is the rule that every other builds on. It gets a line only if it is broken.
var startRule = rule{stage: 5, piece: 2, name: "a node of three starts", sentence: "A node listens on its PORT, whether or not the others are there."}

// learnDialect finds out the store's dialect from two nodes. One gets to lead and is given a write. The
// other is sent what the first sends, to see how the store replies. If a node does not start, learn
// returns that result.
func (s *session) learnDialect() ([]Result, error) {
	follower, leader := s.newConversation(s.ctx), s.newConversation(s.ctx)
	defer follower.close()
	defer leader.close()
	leader.yieldsSamples = true

	follower.run(func(c *conversation) { c.startNode(2) })
	if follower.verdict != Kept {
		return []Result{follower.result(startRule)}, nil
	}
	status, _, _ := follower.postRaw(1, raftwatch.Message{Kind: raftwatch.AppendEntries})
	if status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented {
		return nil, ForeignProtocolError{"POST " + raftwatch.Path + string(raftwatch.AppendEntries)}
	}

	leader.run(func(c *conversation) {
		c.startNode(1)
		c.collectSamples(follower)
	})
	if leader.verdict != Kept {
		return []Result{leader.result(startRule)}, nil
	}
	err := leader.peerPorts.unreadableMessage()
	if !s.sendsHeartbeats && !s.holdsElections { // otherwise it may send further messages
		err = cmp.Or(err, leader.peerPorts.unknownRequest())
	}
	if err != nil && !s.replicates {
		return nil, ForeignProtocolError{fmt.Sprintf("messages like those on the pages (%v)", err)}
	}
	if !s.replicates {
		s.entryFromFiles(leader.node.Dir())
	}
	s.learnReply(follower, ackSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump})
	if !s.hasSample(ackSample) && !s.replicates {
		return nil, ForeignProtocolError{"replies like those on the pages"}
	}
	if s.replicates && s.holdsElections && s.repliesHaveExtraFields() {
		s.learnLogEnds(follower)
	}
	return nil, nil
}

// collectSamples lets the node lead and keeps a sample of each message up to the first with an entry.
func (c *conversation) collectSamples(follower *conversation) {
	began := time.Now()
	var write *request
	var done time.Time // when the write was answered, although no entry has been sent
	sampled := 0       // the index of the entry that has become the sample
	c.happensWithin(maxWait, func(m *call) bool {
		switch {
		case m.isKind(raftwatch.RequestVote):
			if !c.holdsElections {
				c.holdsElections, c.electionTimeout = true, time.Since(began)
			}
			c.keepSample(requestVoteSample, m.body)
			c.learnReply(follower, voteSample, raftwatch.Message{Kind: raftwatch.RequestVote, Term: termJump})
			m.answer()
		case m.isKind(raftwatch.AppendEntries):
			c.sendsHeartbeats = true
			c.keepSample(appendSample, m.body)
			c.learnReply(follower, refusalSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump, Prev: raftwatch.Position{Index: 1, Term: 1}})
			c.learnReply(follower, ackSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump})
			if entries := m.entryBodies(); len(entries) > 0 {
				c.keepSample(entrySample, entries[len(entries)-1])
				c.replicates, sampled = true, m.End().Index
				return true
			}
		}
		write = c.retryWrite(write)
		if write.succeeded() && done.IsZero() {
			done = time.Now()
		}
		return c.peerPorts.unreadableMessage() != nil || !done.IsZero() && time.Since(done) > time.Second
	})
	if c.replicates {
		c.learnCounters(sampled)
	}
}

// learnCounters compares the sample, which is the entry at index, with a later entry.
func (c *conversation) learnCounters(index int) {
	sample := c.copySample(entrySample)
	c.put()
	c.happensWithin(initialWatchTime, func(m *call) bool {
		if m == nil || m.End().Index <= index || len(m.entryBodies()) == 0 {
			return false
		}
		bodies := m.entryBodies()
		c.counters = map[string]int{}
		for name, value := range parseObject(bodies[len(bodies)-1]) {
			var before, after int
			if json.Unmarshal(sample[name], &before) == nil && json.Unmarshal(value, &after) == nil && after-before == m.End().Index-index {
				c.counters[raftwatch.FoldName(name)] = before - index
			}
		}
		return true
	})
}

// learnReply keeps the follower's reply to m as a sample, unless there is one.
func (s *session) learnReply(follower *conversation, kind sampleKind, m raftwatch.Message) {
	if s.hasSample(kind) {
		return
	}
	status, body, err := follower.postRaw(1, m)
	if _, unread := m.ReadReply(body); err == nil && unread == nil && status == http.StatusOK {
		s.keepSample(kind, body)
	}
}

// learnLogEnds finds the fields in which a follower says where its log ends, whether or not it matches the
// leader's that far. A name does not tell that from the last index that matches.
func (s *session) learnLogEnds(follower *conversation) {
	const last, old = 7, 2 * termJump
	leader := &peer{term: old, log: []int{0}}
	leader.propose(last)
	follower.postRaw(1, leader.appendRequest(0, last))
	_, body, _ := follower.postRaw(1, inTerm(old+termJump, heartbeat(entryAt(1, old), 0))) // no reply has no fields

	s.mu.Lock()
	defer s.mu.Unlock()
	s.logEndFields = map[string]int{}
	for name, value := range parseObject(body) {
		var index int
		if json.Unmarshal(value, &index) == nil && (index == last || index == last+1) {
			s.logEndFields[raftwatch.FoldName(name)] = index - last
		}
	}
}

// entryFromFiles looks for a sample of an entry in a log with one line of JSON for each. The pages
// have a follower take entries before they have a leader send any.
func (s *session) entryFromFiles(dir string) {
	files := os.DirFS(dir)
	names, _ := fs.Glob(files, "*") // fails only for a bad pattern
	for _, name := range names {
		if info, err := fs.Stat(files, name); err != nil || !info.Mode().IsRegular() || info.Size() > maxBodySize {
			continue
		}
		text, _ := fs.ReadFile(files, name) // a file that cannot be read has no sample
		for line := range bytes.Lines(text) {
			if string(parseObject(line).get("index")) == "1" {
				s.keepSample(entrySample, line)
			}
		}
	}
}
