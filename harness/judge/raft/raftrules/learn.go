package raftrules

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/poll"
)

// startRule is the rule that every other builds on. It gets a line only if it is broken.
var startRule = rule{stage: 5, task: 2, name: "a node of three starts", sentence: "A node listens on its PORT, whether or not the others are there."}

// learnDialect finds out the store's dialect from two nodes. One gets to lead and is given a write. The
// other is sent what the first sends, to see how the store replies. If a node does not start, learn
// returns that result.
func (s *suite) learnDialect() ([]Result, error) {
	follower, leader := s.newConversation(s.ctx), s.newConversation(s.ctx)
	defer follower.close()
	defer leader.close()
	leader.yieldsSamples, leader.teachesDialect = true, true

	follower.run(func(c *conversation) { c.startNode(2) })
	if follower.verdict != Kept {
		return []Result{follower.result(startRule)}, nil
	}
	answer := follower.postRaw(1, heartbeat(logStart, 0))
	if lacksRoute(answer) {
		return nil, ForeignProtocolError{"POST " + raftwatch.Path + string(raftwatch.AppendEntries)}
	}

	var terms []int // of the sampled log
	leader.run(func(c *conversation) {
		c.startNode(1)
		if first := c.collectSamples(follower); first != nil {
			terms = c.sampleEntries(first)
		}
	})
	if leader.verdict != Kept {
		return []Result{leader.result(startRule)}, nil
	}
	err, unknown := leader.peerPorts.misfits()
	if !s.sendsHeartbeats && !s.holdsElections { // otherwise it may send further messages
		err = cmp.Or(err, unknown)
	}
	if err != nil && !s.replicates {
		return nil, ForeignProtocolError{fmt.Sprintf("messages in the standard format (%v)", err)}
	}
	if !s.replicates {
		s.entryFromFiles(leader.node.Dir())
	}
	s.learnReply(follower, ackSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump})
	if !s.hasSample(ackSample) && !s.replicates {
		lacks := "replies in the standard format"
		if answer.Err == nil && answer.StatusCode >= http.StatusBadRequest {
			lacks += fmt.Sprintf(" (it answers a heartbeat with %s)", raftwatch.DescribeHTTPError(answer.StatusCode, []byte(answer.Text)))
		}
		return nil, ForeignProtocolError{lacks}
	}
	if _, unknown := leader.peerPorts.misfits(); !s.replicates && unknown == nil { // perhaps no write has reached it
		if leader.run((*conversation).awaitPort); leader.verdict != Kept {
			return []Result{leader.result(startRule)}, nil
		}
	}
	s.tryCopies(follower, terms)
	if s.needsProbes() {
		s.learnReplies((*probe).provokeReplies)
	}
	return nil, nil
}

// collectSamples lets the node lead and keeps a sample of each message up to the first with an entry,
// which it returns. It returns nil if none comes.
func (c *conversation) collectSamples(follower *conversation) (first *call) {
	began := time.Now()
	var write *request
	var done time.Time // when the write was answered, although no entry has been sent
	hasHungUp := c.watchHangUps()
	c.happensWithin(maxWait, func(m *call) bool {
		switch {
		case hasHungUp(m):
		case m.isKind(raftwatch.RequestVote):
			if !c.holdsElections {
				c.holdsElections, c.electionTimeout = true, time.Since(began)
			}
			c.keepSample(requestVoteSample, m.body)
			c.learnReply(follower, voteSample, raftwatch.Message{Kind: raftwatch.RequestVote, Term: termJump})
			m.answer()
		case m.isKind(raftwatch.AppendEntries):
			c.sendsHeartbeats = true
			c.keepSample(sampleKindOf(m.Message), m.body)
			c.learnReply(follower, refusalSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump, Prev: raftwatch.Position{Index: 1, Term: 1}})
			c.learnReply(follower, ackSample, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 2 * termJump})
			if len(m.entryBodies()) > 0 {
				c.replicates, first = true, m
				return true
			}
		}
		write = c.retryWrite(write)
		if write.succeeded() && done.IsZero() {
			done = time.Now()
		}
		unreadable, _ := c.peerPorts.misfits()
		return unreadable != nil || !done.IsZero() && time.Since(done) > time.Second
	})
	return first
}

// watchHangUps returns a function that reports whether the node has hung up right after a message, until it
// has once waited for a reply. If it never does, no rule can be judged, and the conversation ends.
func (c *conversation) watchHangUps() func(*call) bool {
	const moment, enough = 20 * time.Millisecond, 3
	hasWaited, hangUps := false, 0
	return func(m *call) bool {
		if m == nil || hasWaited || time.Since(m.received) > moment { // by now, any node may have given up
			return false
		}
		poll.Sleep(m.senderWaiting, moment)
		if hasWaited = m.isAwaited(); hasWaited {
			return false
		}
		if hangUps++; hangUps == enough {
			c.end(Unknown, "your node closes its side of the connection right after each request, so the judge cannot tell "+
				"how long your node waits. Call shutdown or close only after the reply, or after your timeout")
		}
		return true
	}
}

// learnReply keeps the follower's reply to m as a sample, unless there is one. It also gives a provisional form.
func (s *suite) learnReply(follower *conversation, kind sampleKind, m raftwatch.Message) {
	if s.hasSample(kind) {
		return
	}
	q, _ := follower.encodeRequest(1, m)
	a := follower.beginRPC(q)()
	if _, replied := replyIn(a, m); !replied {
		return
	}
	s.keepSample(kind, []byte(a.Text))

	at := situation{Message: m, from: 1, to: follower.nodeID, request: parseObject([]byte(q.Body)), receiver: peer{log: []int{0}}}
	right := at.receiver.handleRequest(1, m, nil)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replyForms[replyKindOf(at, right)] = newReplyForm([]observation{{at, parseObject([]byte(a.Text))}})
}

// entryFromFiles looks for a sample of an entry in a log with one line of JSON for each. The pages
// have a follower take entries before they have a leader send any.
func (s *suite) entryFromFiles(dir string) {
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
