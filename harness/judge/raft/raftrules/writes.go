package raftrules

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// This file judges the answers to clients, in every conversation: what was acknowledged is there, and what was
// refused never shows. It looks at the played nodes' logs as well as at later reads.

// The rules about answers.
var (
	ruleAcknowledged   = raftwatch.Rule{Task: "05.5", Name: "an acknowledged write is not lost"}
	ruleReadsCommitted = raftwatch.Rule{Task: "05.5", Name: "a read returns only committed data"}
	ruleRefused        = raftwatch.Rule{Task: "07.6", Name: "a write that gets 503 never happens"}
	ruleReadsValue     = raftwatch.Rule{Task: "07.6", Name: "a client gets the result of its own request"}
)

const (
	acknowledgedAdvice   = "Answer a client only when its own entry is committed, and keep that entry through every restart and snapshot"
	readsCommittedAdvice = "Apply an entry only once it is committed, also after a restart: the last entries of a log may still be replaced"
	refusedAdvice        = "503 means that nothing has happened, or ever will. An entry that has left your log may be in a snapshot, or on another node that can still commit it. Answer Unknown (500)"
	readsValueAdvice     = "Another leader may put its own entry at the index for which a client waits. That entry's result is not the client's"
)

// write is the only write to its key, and what has come of it.
type write struct {
	*request
	marks   [][]byte             // an entry that holds the value has one of these
	entries []raftwatch.Position // the entries in which the node has sent it
	reads   []*request

	// beforeSample means that the sample snapshot has come to stand for the log of that time. It lacks the key, so reads prove nothing.
	beforeSample bool
}

// markOf returns how the value of a conversation's n-th write begins. The number is in the middle, because encodings cuts off both ends.
func markOf(n int) string { return fmt.Sprintf("write-no-%d-of-a-client", n) }

// encodings returns the forms in which JSON may hold a text: as it is, in base64, and in base64 inside a command that is in base64.
func encodings(text string) [][]byte {
	all := [][]byte{[]byte(text)}
	for range 2 {
		for _, form := range all {
			for skipped := range 3 { // base64 takes three bytes at a time, and the text may begin at any of them
				whole := (len(form) - skipped) / 3 * 3
				all = append(all, base64.StdEncoding.AppendEncode(nil, form[skipped:skipped+whole]))
			}
		}
	}
	return all
}

// noteEntries keeps the entries that the node has made, so that played leaders can pass them on, and finds the writes in them.
func (c *conversation) noteEntries(m *call) {
	isOfItsTerm := func(e raftwatch.Position) bool { return e.Term == m.Term || e.Term == 0 }
	isNew := func(e raftwatch.Position) bool {
		_, isPlayed := c.playedEntries[e]
		return c.sentEntries[e] == nil && (isOfItsTerm(e) || !isPlayed)
	}
	if !slices.ContainsFunc(m.Entries, isNew) {
		return
	}
	for i, body := range m.entryBodies() {
		e := m.Entries[i]
		if !isNew(e) {
			continue
		}
		c.sentEntries[e] = body
		if isOfItsTerm(e) {
			c.hasChanged = true
			c.findWritesIn(e, body)
		}
	}
}

func (c *conversation) findWritesIn(entry raftwatch.Position, body json.RawMessage) {
	for _, w := range c.writes {
		if slices.ContainsFunc(w.marks, func(mark []byte) bool { return bytes.Contains(body, mark) }) {
			w.entries = append(w.entries, entry)
			c.nodeActivity.showedWrite = true
		}
	}
}

// checkAnswers returns the first rule that the answers so far have broken, or nil.
func (c *conversation) checkAnswers() (first *raftwatch.Breach) {
	for _, w := range c.writes {
		first = cmp.Or(first, c.checkCopies(w))
		for _, read := range w.reads {
			first = cmp.Or(first, c.checkRead(w, read))
		}
	}
	return first
}

// checkCopies compares the answer to w with the logs of the played nodes.
func (c *conversation) checkCopies(w *write) *raftwatch.Breach {
	switch outcome := w.outcome(); {
	case len(w.entries) == 0:
	case outcome == history.OK && !slices.ContainsFunc(w.entries, c.mayBeOnQuorum):
		return c.breachOf(ruleAcknowledged, "has acknowledged the %s, but no quorum has its entry %v. %s", w.name, w.entries[0], acknowledgedAdvice)
	case outcome == history.Fail:
		if i := slices.IndexFunc(w.entries, c.isCommitted); i >= 0 {
			return c.breachOf(ruleRefused, "has answered the %s with 503, but its entry %v is committed. %s", w.name, w.entries[i], refusedAdvice)
		}
	}
	return nil
}

// checkRead compares a read with the write to its key.
func (c *conversation) checkRead(w *write, read *request) *raftwatch.Breach {
	if read.outcome() != history.OK || w.beforeSample {
		return nil
	}
	showsItEarlier := func(r *request) bool {
		return r.outcome() == history.OK && r.op.Status == history.Done && r.op.Return < read.op.Call
	}
	switch found := read.op.Status == history.Done; {
	case found && read.op.Value != w.value:
		return c.breachOf(ruleReadsValue, "answers a %s with %.24q, which nobody has written there. %s", read.name, read.op.Value, readsValueAdvice)
	case found && w.outcome() == history.Fail:
		return c.breachOf(ruleRefused, "has answered the %s with 503, but a GET finds that key. %s", w.name, refusedAdvice)
	case found && len(w.entries) > 0 && !slices.ContainsFunc(w.entries, c.mayBeOnQuorum):
		return c.breachOf(ruleReadsCommitted, "finds the key %q, but no quorum has its entry %v. %s", w.key, w.entries[0], readsCommittedAdvice)
	case !found && (showsItEarlier(w.request) || slices.ContainsFunc(w.reads, showsItEarlier)):
		return c.breachOf(ruleAcknowledged, "has told a client that %q is written, but a later GET does not find that key. %s", w.key, acknowledgedAdvice)
	}
	return nil
}

// breachOf returns a breach by the node. The text continues its name.
func (c *conversation) breachOf(r raftwatch.Rule, format string, args ...any) *raftwatch.Breach {
	return &raftwatch.Breach{Rule: r, Node: c.nodeID, Text: raftwatch.NodeName(c.nodeID) + " " + fmt.Sprintf(format, args...)}
}

// mayBeOnQuorum reports whether a quorum has entry, if the node has it.
func (c *conversation) mayBeOnQuorum(entry raftwatch.Position) bool {
	return 1+c.countPeers(func(p *peer) bool { return p.hasEntry(entry) }) >= c.firstPeer().quorum()
}

func (c *conversation) isCommitted(entry raftwatch.Position) bool {
	return slices.ContainsFunc(c.peers, func(p *peer) bool { return p.commitIndex >= entry.Index && p.hasEntry(entry) })
}

// commitRefusedWrite lets a played node commit a write that the node has refused, if one can. After a right 503, none can.
func (c *conversation) commitRefusedWrite() {
	for _, w := range c.writes {
		if w.outcome() != history.Fail || !c.holdsElections {
			continue
		}
		for _, p := range c.peers {
			if slices.ContainsFunc(w.entries, p.hasEntry) && c.canWinAlone(p) {
				c.electAmongPeers(p, c.latestTerm()+1)
				p.propose(1)
				c.replicateAmongPeers(p)
				return
			}
		}
	}
}
